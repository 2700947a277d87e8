/* Normalizes the gateway URL that a user typed or pasted.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

enum { CLI_BASE_URL = 512 };

/* Writes the gateway's public URL to 'out'. Removes surrounding whitespace, trailing slashes,
 * and a trailing /Api or /Api/v1 in any letter case. Returns CS_INVALID (a usage error) if
 * 'typed' is not an HTTP or HTTPS URL. */
enum cs_rc cli_base_url(const char *typed, char out[CLI_BASE_URL],
                        struct cs_err *err) CS_MUST_CHECK;
