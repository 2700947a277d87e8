/* Tests that the parser or the digest program can run in its sandbox.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* Has the program at 'path' hash a built-in sample. Returns CS_RETRY ("sandbox.unavailable") with
 * the cause and the remedy if it fails. Thread-safe. */
enum cs_rc sandbox_test(const char *path, struct cs_err *err) CS_MUST_CHECK;
