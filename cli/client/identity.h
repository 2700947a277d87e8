/* Computes the digests of a file on this machine.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "digest/identify.h"

/* Fills *out for the file at 'path'. Returns a usage error if that is not a readable file. */
enum cs_rc cli_identify(const char *path, struct cs_identity *out,
                        struct cs_err *err) CS_MUST_CHECK;
