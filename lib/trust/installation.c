/* Derives an installation's ID; see installation.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/installation.h"

#include "base/file.h"
#include "base/hex.h"
#include "crypto/hash.h"

#include <ctype.h>

enum { MAX_ROOT_FILE = 1 << 16 };

enum cs_rc cs_installation_id(const char *root_path, char out[CS_INSTALLATION_ID_TEXT],
                              struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_ROOT_FILE);
    uint8_t sha256[CS_SHA256_SIZE];
    size_t len = 0;
    CS_TRY(cs_file_read(root_path, &text, err));
    /* Copies of the file may differ in their line endings. */
    while (len < text.len && isgraph(text.ptr[len]))
        len++;
    cs_sha256(text.ptr, len, sha256);
    cs_hex_encode(sha256, CS_INSTALLATION_ID_TEXT / 2, out);
    return CS_OK;
}
