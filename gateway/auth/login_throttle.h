/* Limits failed sign-in attempts per account, per client address and per pair of both. All
 * gateways share the counters in Redis.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Returns whether another attempt is allowed. Otherwise it answers 429, or 503 while Redis is
 * unavailable. 'account' is the text that the user entered, whether or not such an account
 * exists. */
bool login_throttle_allow(struct call *c, const char *account);
/* Counts one failed attempt. */
void login_throttle_count_failure(struct call *c, const char *account);
