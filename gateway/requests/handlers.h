/* Declares the route handlers in requests/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- list.c ----------------------------------------------------------------------------------- */

/* Lists the signing requests that the caller may see. */
void handle_request_list(struct call *c);

/* --- dashboard.c ------------------------------------------------------------------------------ */

/* Returns the dashboard's figures and the state of the set-up checklist. */
void handle_dashboard(struct call *c);

/* --- status.c --------------------------------------------------------------------------------- */

/* Returns a request in full. */
void handle_request_get(struct call *c);
/* Returns only the status of a request. */
void handle_status(struct call *c);

/* --- contents.c ------------------------------------------------------------------------------- */

/* Returns what a request's artifact contains. */
void handle_contents(struct call *c);

/* --- timeline.c ------------------------------------------------------------------------------- */

/* Returns a request's history. */
void handle_timeline(struct call *c);

/* --- receipt.c -------------------------------------------------------------------------------- */

/* Returns the audit receipt of a finished request. */
void handle_receipt(struct call *c);

/* --- artifact.c ------------------------------------------------------------------------------- */

/* Sends the signed artifact. */
void handle_signed_download(struct call *c);
/* Sends the artifact as it was submitted. */
void handle_unsigned_download(struct call *c);
/* Sends the build settings file. */
void handle_build_settings_download(struct call *c);

/* --- event_stream.c --------------------------------------------------------------------------- */

/* Streams the state changes of requests. */
void handle_event_stream(struct call *c);
