/* Runs a function periodically on its own thread, and immediately on request.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdint.h>

struct cs_periodic;

/* Starts a thread that calls tick(ctx) now, and again after the number of milliseconds that each
 * call returns. Returns CS_NOMEM, or CS_FATAL if the thread cannot be created. */
enum cs_rc cs_periodic_start(int64_t (*tick)(void *ctx), void *ctx, struct cs_periodic **out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Starts the next call as soon as the current one, if any, has returned. Any thread may call it. */
void cs_periodic_wake(struct cs_periodic *t);
/* Waits for the current call, stops the thread and frees 't'. Accepts NULL. */
void cs_periodic_stop(struct cs_periodic *t);
