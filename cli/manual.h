/* The table of commands as man pages. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* Writes countersign.1 and a page for each command (countersign-trust-init.1) into a directory,
 * which is made if need be. */
enum cs_rc manual_write(const char *directory, struct cs_err *err) CS_MUST_CHECK;
