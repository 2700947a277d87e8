/* Declares the route handlers in approval/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- action.c --------------------------------------------------------------------------------- */

/* Approves a request as the caller. */
void handle_request_approve(struct call *c);
/* Denies a request as the caller. */
void handle_request_deny(struct call *c);
/* Cancels a request, or a submission that still waits for its artifact. */
void handle_request_cancel(struct call *c);
/* Resends a request's approval mails. */
void handle_request_resend(struct call *c);

/* --- decide.c --------------------------------------------------------------------------------- */

/* Approves or denies a request with the link and a code from the approval mail. */
void handle_decision(struct call *c);

/* --- preview.c -------------------------------------------------------------------------------- */

/* Returns what the decision page shows. It changes nothing. */
void handle_decision_preview(struct call *c);
