/* Declares what the source files of the blob store share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/fsblob/fsblob.h"

enum { BLOB_PATH = 512 };

/* An open blob store: the root directory under which all blobs are stored. */
struct cs_blobs {
    char directory[256];
};

/* Writes the file system path of the blob or folder 'name' to 'out'. Returns CS_INVALID
 * ("blob.name") if 'name' is not a valid blob name. */
enum cs_rc cs_blob_path(const struct cs_blobs *b, const char *name, char out[BLOB_PATH],
                        struct cs_err *err) CS_MUST_CHECK;
