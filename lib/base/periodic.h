/* Runs a function periodically on its own thread, and immediately on request.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdint.h>

struct ticker;

/* Starts a thread that calls tick(ctx) now, and again after the number of milliseconds that each
 * call returns. Returns CS_NOMEM, or CS_FATAL if the thread cannot be created. */
enum cs_rc ticker_start(int64_t (*tick)(void *ctx), void *ctx, struct ticker **out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Starts the next call as soon as the current one, if any, has returned. Any thread may call it. */
void ticker_wake(struct ticker *t);
/* Waits for the current call, stops the thread and frees 't'. Accepts NULL. */
void ticker_stop(struct ticker *t);
