/* Polls MariaDB for revoked tokens and disabled users that are not on cs.config yet. A
 * revocation thus takes effect on every gateway within a second, even without Kafka.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

struct gateway;
struct revocations;

/* Starts the polling thread. If *out was set, the caller stops it even after a failure. */
enum cs_rc revocations_start(struct gateway *g, struct revocations **out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Stops the thread and frees its state. Accepts NULL. */
void revocations_stop(struct revocations *r);
/* Makes the thread poll immediately. Any thread may call it. */
void revocations_poll_now(struct revocations *r);
