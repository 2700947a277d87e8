/* Shared by the files of this folder.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/fsblob/fsblob.h"

enum { BLOB_PATH = 512 };

struct cs_blobs {
    char directory[256];
};

/* Where a blob or a folder of them is. CS_INVALID ("blob.name") for a name that is none of ours. */
enum cs_rc cs_blob_path(const struct cs_blobs *b, const char *name, char out[BLOB_PATH],
                        struct cs_err *err) CS_MUST_CHECK;
