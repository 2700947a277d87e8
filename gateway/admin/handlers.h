/* Declares the route handlers in admin/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- configuration.c -------------------------------------------------------------------------- */

/* Returns all entities of the organization. */
void handle_configuration_get(struct call *c);
/* Applies a set of revisions that the client built. */
void handle_configuration_change(struct call *c);
/* Runs the checks of handle_configuration_change and returns the same errors, but saves nothing. */
void handle_configuration_dry_run(struct call *c);

/* --- entities.c ------------------------------------------------------------------------------- */

/* Lists the entities of the kind in the path. */
void handle_entity_list(struct call *c);
/* Creates an entity of the kind in the path. */
void handle_entity_create(struct call *c);
/* Returns one entity, or the organization. */
void handle_entity_get(struct call *c);
/* Changes one entity, or the organization. */
void handle_entity_update(struct call *c);
/* Deletes one entity. */
void handle_entity_delete(struct call *c);

/* --- activity.c ------------------------------------------------------------------------------- */

/* Lists the changes of all entities. */
void handle_activity(struct call *c);
/* Lists the changes of one entity, which may be deleted. */
void handle_entity_activity(struct call *c);

/* --- projects.c ------------------------------------------------------------------------------- */

/* Lists the projects that the caller may see. */
void handle_projects(struct call *c);
/* Lists the signing policies that the caller may see. */
void handle_signing_policies(struct call *c);

/* --- drafts.c --------------------------------------------------------------------------------- */

/* Lists the drafts, which wait for administrators' signatures. */
void handle_draft_list(struct call *c);
/* Returns the changes in one draft. */
void handle_draft_get(struct call *c);
/* Adds signatures to a draft, and applies it once it has enough. */
void handle_draft_sign(struct call *c);
/* Deletes a draft. */
void handle_draft_discard(struct call *c);

/* --- webhook_deliveries.c --------------------------------------------------------------------- */

/* Lists a webhook's recent deliveries. */
void handle_delivery_list(struct call *c);
/* Requests that a webhook delivery be sent again. */
void handle_redelivery(struct call *c);
/* Handles POST Webhooks/{id}/Test, which queues a test delivery. */
void handle_test_delivery(struct call *c);
/* Handles GET FailingWebhooks, which lists the webhooks whose latest delivery attempt failed. */
void handle_failing_webhooks(struct call *c);

/* --- policy_dry_run.c ------------------------------------------------------------------------- */

/* Shows how a policy change would have affected recent requests. */
void handle_policy_dry_run(struct call *c);

/* --- artifact_dry_run.c ----------------------------------------------------------------------- */

/* Prepares to receive the sample file for handle_artifact_dry_run. */
void begin_artifact_dry_run(struct call *c);
/* Tries an artifact configuration on a sample file. */
void handle_artifact_dry_run(struct call *c);
/* Generates an artifact configuration for the sample file that begin_artifact_dry_run received. */
void handle_artifact_suggestion(struct call *c);
