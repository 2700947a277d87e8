/* Waits for a signing request to finish, and shows meanwhile what it is waiting for.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "http.h"

/* Fetches the request's status document. The caller releases *out with json_decref. */
enum cs_rc waiting_status(struct cli_http *h, const char *id, json_t **out,
                          struct cs_err *err) CS_MUST_CHECK;
/* Waits until the request reaches a final state. *out receives its last status document, which
 * the caller owns. 'quiet' suppresses progress. Returns CS_CONFLICT ("timeout") after 'seconds'. */
enum cs_rc waiting_final(struct cli_http *h, const char *id, long seconds, bool quiet, json_t **out,
                         struct cs_err *err) CS_MUST_CHECK;
