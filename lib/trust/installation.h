/* Derives an installation's ID from its trust root.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum { CS_INSTALLATION_ID_TEXT = 17 };

/* Writes 16 hexadecimal digits that are the same for all daemons with the trust root file at
 * 'root_path'. Returns the errors of cs_file_read. */
enum cs_rc cs_installation_id(const char *root_path, char out[CS_INSTALLATION_ID_TEXT],
                              struct cs_err *err) CS_MUST_CHECK;
