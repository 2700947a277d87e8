/* Selects and opens the artifact store's adapter; see blob_store.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "connections/blob_store.h"

#include "adapter/fsblob/fsblob.h"

enum cs_rc cs_connection_blobs(const struct cs_options *o, enum cs_blob_access access,
                               struct cs_blobs **out, struct cs_err *err)
{
    const char *directory = cs_option_text(o, "blob.directory");
    if (directory[0] == '\0')
        return cs_err_code(err, CS_INVALID, "blob.options",
                           "no artifact store is configured; set blob.directory or blob.s3.url");
    return access == CS_BLOBS_SIGNATURES ? cs_blobs_attach(directory, out, err)
                                         : cs_blobs_open(directory, out, err);
}
