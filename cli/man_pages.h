/* Generates man pages from the command table.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* Writes countersign.1 and one page per command, such as countersign-trust-init.1, into
 * 'directory'. Creates the directory if necessary. */
enum cs_rc man_pages_write(const char *directory, struct cs_err *err) CS_MUST_CHECK;
