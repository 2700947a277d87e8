/* Tests the signer's artifact store, sandbox and key daemon, so that a fault of the installation
 * never fails a request. The results are the /readyz checks "artifacts", "sandbox" and "keyd".
 * Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "worker_context.h"

struct self_test;

/* Starts a thread that runs all tests now, every second while one fails, and occasionally after
 * that. The caller passes *out to self_test_stop, also after an error. */
enum cs_rc self_test_start(struct worker *w, struct self_test **out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Stops the thread and frees 't', which may be NULL. */
void self_test_stop(struct self_test *t);

/* Waits up to 'timeout_ms' until the tests have passed. Returns true if they have. */
bool self_test_wait(struct self_test *t, int64_t timeout_ms);

/* Checks whether the installation caused the error *err of a job that started at 'started_ms'
 * (monotonic). If so, replaces *err with a CS_RETRY error that names the fault and returns true. */
bool self_test_explains(struct self_test *t, int64_t started_ms, struct cs_err *err);
