/* Waits for configuration changes that the gateway accepted while Kafka was unavailable.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "client/http.h"

/* 'answer' is the response to POST /Configuration. Returns at once if its changes are in force.
 * Otherwise prints a notice to stderr and polls the gateway. Returns CS_CONFLICT ("timeout",
 * exit status 4) after 'seconds'; the gateway keeps trying regardless. */
enum cs_rc config_pending_wait(struct cli_http *h, const json_t *answer, long seconds,
                               struct cs_err *err) CS_MUST_CHECK;
