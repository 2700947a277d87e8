/* Declares the route handlers in activity/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* Lists one page of the activity of the organization, of one entity or of one request. */
void handle_audit_events(struct call *c);
/* Reports whether the audit log is available and has a checkpoint that an auditor signed. */
void handle_audit_log_status(struct call *c);
