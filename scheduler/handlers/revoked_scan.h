/* Periodically searches for requests whose authorization was revoked (revoked_policy.h).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Fails such requests in the owned partitions. It searches every three seconds, or sooner if the
 * last search reached its limit. */
enum cs_rc revoked_run(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
