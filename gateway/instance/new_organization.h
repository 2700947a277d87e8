/* Builds and stores a new organization with its first administrator. The 'bootstrap' command, the
 * first-run page, self-registration and instance administrators all use it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "admin/config_writer.h"
#include "gateway.h"
#include "http/json_fields.h"

/* The organization to create. All texts are borrowed. */
struct new_organization {
    const char *slug;
    const char *name;
    const char *user_slug;
    const char *user_name;
    const char *user_email;
    bool with_token; /* also create the API token 'bootstrap' for the administrator */

    /* new_organization_build sets these, in the call's arena. */
    const char *id;
    const Cs__Config__User *user;
    const char *token;
    Cs__Config__ConfigChanged *changes[3];
    size_t n_changes;
};

/* Reads and validates organizationName, organizationSlug, name and slug from a request body. It
 * also reads email, unless o->user_email is already set. */
void new_organization_read(struct json_fields *f, struct new_organization *o);
/* Validates the definition and builds its revisions. Nothing is stored. */
enum cs_rc new_organization_build(struct call *c, struct new_organization *o,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Stores the revisions in one transaction, from which they reach cs.config and the audit log. 'by'
 * is their author, or NULL for an operator's command. The caller holds instance_query_lock on
 * c->db. Returns CS_CONFLICT "organization.exists" if the slug is in use. */
enum cs_rc new_organization_store(struct call *c, struct new_organization *o,
                                  Cs__Common__Principal *by, struct cs_err *err) CS_MUST_CHECK;
/* Like new_organization_store, but takes and releases the lock itself. */
enum cs_rc new_organization_lock_and_store(struct call *c, struct new_organization *o,
                                           Cs__Common__Principal *by,
                                           struct cs_err *err) CS_MUST_CHECK;
/* Releases c->db and waits until this gateway serves the stored organization. Returns false if it
 * does not yet; the organization then appears once Kafka is available. */
bool new_organization_wait(struct call *c, const struct new_organization *o);
/* Answers the call with an error of these functions. */
void new_organization_answer_error(struct call *c, const struct cs_err *err);
