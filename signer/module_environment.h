/* Reads pkcs11.environment_file: environment variables for the PKCS #11 module.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* Sets one environment variable for each NAME=VALUE line of the file. The value is the rest of the
 * line, taken literally. Empty lines and lines that start with '#' are skipped. An empty path does
 * nothing. Errors name the line's number and never its text. Call it before any thread starts. */
enum cs_rc module_environment_load(const char *path, struct cs_err *err) CS_MUST_CHECK;
