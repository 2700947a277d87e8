/* Maps the error of a batch that must be retried to the readiness check that reports it. It does
 * no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* Returns "mariadb", "clock", "artifacts" (a full disk or an unreadable file in the artifact
 * store), or "scheduler" for any other error. Returns NULL for CS_CONFLICT, because a deadlock
 * or a concurrent change is not a fault. */
const char *readiness_cause(const struct cs_err *err);
