/* Keeps a gateway whose clock is wrong from writing commands, which become evidence.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdint.h>

struct gateway;

/* Reads the database server's time and updates the readiness check "clock". A ticker calls it with
 * the struct gateway. Returns the milliseconds until the next call. */
int64_t clock_check_tick(void *gateway);
/* Returns CS_RETRY "clock.wrong" if this host's clock disagrees with the last reading. Returns
 * CS_OK without a recent reading, because the gateway accepts submissions while the database is
 * unavailable. Does no I/O. Any thread. */
enum cs_rc clock_check(struct gateway *g, struct cs_err *err) CS_MUST_CHECK;
