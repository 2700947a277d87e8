/* Signs the command line in through a browser on the same machine.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "http.h"

/* Prints a sign-in URL to stderr, waits up to ten minutes for the browser's redirect, and opens
 * a session. 'url' is the gateway's URL and 'provider' the identity provider's slug. *me
 * receives the gateway's response, which the caller owns. Returns CS_RETRY on timeout. */
enum cs_rc browser_login(struct cli_http *h, const char *url, const char *provider, json_t **me,
                         struct cs_err *err) CS_MUST_CHECK;
