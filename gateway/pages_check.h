/* Checks that the web application is installed. Without it, the link in every approval mail leads
 * to an error page.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/options.h"

/* Returns CS_NOT_FOUND if web.directory lacks the application or the decision page. An empty
 * web.directory passes, because the operator then chose to serve only the API. */
enum cs_rc pages_check(const struct cs_options *o, struct cs_err *err) CS_MUST_CHECK;

/* Updates the /readyz check "pages", which requires only the decision page. This is the function
 * for cs_periodic_start(). */
int64_t pages_check_tick(void *gateway);
