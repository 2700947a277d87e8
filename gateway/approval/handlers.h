/* Declares the route handlers in approval/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- action.c --------------------------------------------------------------------------------- */

/* Approves, denies or cancels a request, or resends its approval mail, as the route id says. */
void handle_request_action(struct call *c);

/* --- decide.c --------------------------------------------------------------------------------- */

/* Approves or denies a request with the link and a code from the approval mail. */
void handle_decision(struct call *c);

/* --- preview.c -------------------------------------------------------------------------------- */

/* Returns what the decision page shows. It changes nothing. */
void handle_decision_preview(struct call *c);
