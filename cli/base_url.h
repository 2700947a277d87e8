/* The gateway's address, from whatever people have copied for it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

enum { CLI_BASE_URL = 512 };

/* Without blanks around it, and without /Api, /Api/v1 and slashes at its end, in any case: the
 * gateway's public URL. CS_INVALID, usage: it is no address of http or https. */
enum cs_rc cli_base_url(const char *typed, char out[CLI_BASE_URL],
                        struct cs_err *err) CS_MUST_CHECK;
