/* Reads input from a terminal prompt or from a script's standard input.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdbool.h>
#include <stddef.h>

/* Reads one line from standard input, without its line ending. On a terminal, first prints
 * 'question' to stderr, and turns off echo if 'secret' is set. Returns CS_INVALID (a usage
 * error) if there is no line or it is too long. */
enum cs_rc cli_prompt(const char *question, bool secret, char *out, size_t size,
                      struct cs_err *err) CS_MUST_CHECK;
