/* Declares the route handlers in github/. core/route_table.h lists their paths and what they
 * need. Each handle_ function must answer its call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct call;

/* --- github.c --------------------------------------------------------------------------------- */

/* Submits an artifact of a GitHub Actions workflow run. */
void handle_github_submit(struct call *c);
