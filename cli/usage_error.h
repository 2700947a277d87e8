/* Defines the error that reports a mistake on the command line.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* Sets a usage error: CS_INVALID with the code "usage", which exits with status 64. */
#define CLI_USAGE_CODE "usage"
#define cli_usage_error(err, ...) cs_err_code(err, CS_INVALID, CLI_USAGE_CODE, __VA_ARGS__)
