/* Checks that this process can start confined child processes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* Returns CS_DENIED ("sandbox.root") if the process runs as root but cannot switch to an
 * unprivileged user, as its sandboxed children must. An ordinary user always passes. */
enum cs_rc cs_privileges_check(struct cs_err *err) CS_MUST_CHECK;
