/* Declares the route handlers in http/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- files.c ---------------------------------------------------------------------------------- */

/* Serves a file of the web application. */
void handle_static_file(struct call *c);
/* Serves the OpenAPI description that this gateway was built with. */
void handle_openapi(struct call *c);
