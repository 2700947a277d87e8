/* Accepts encrypted PFX files for import, and deletes those that no signer has imported in time.
 * The gateway cannot decrypt them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "http/json_fields.h"

/* Decodes the member 'encryptedPfx' into the call's arena. Returns no bytes if it is absent, and
 * also records an error if it is not an encrypted PFX file. */
struct cs_bytes pfx_import_parse(struct json_fields *f);

/* Deletes the uploads whose import has timed out. This is a periodic.h callback; it returns the
 * milliseconds until the next call. */
int64_t pfx_import_sweep_tick(void *gateway);
