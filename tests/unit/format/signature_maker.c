/* Creates Authenticode signatures with a key from a file; see signature_maker.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "signature_maker.h"

#include "authenticode/authenticode.h"

#include <openssl/pem.h>
#include <stdio.h>

enum { ROOM = 1 << 20 };

enum cs_rc signature_maker_key(const char *path, struct signature_maker *m, struct cs_err *err)
{
    FILE *pem = fopen(path, "re");
    m->key = pem == NULL ? NULL : PEM_read_PrivateKey(pem, NULL, NULL, NULL);
    if (pem != NULL)
        fclose(pem);
    return m->key != NULL ? CS_OK : cs_err_set(err, CS_INVALID, "%s is no key", path);
}

enum cs_rc signature_make(void *ctx, const struct cs_format_digest *digest, struct cs_buf *out,
                          struct cs_err *err)
{
    struct signature_maker *m = ctx;
    uint8_t value[1024];
    size_t n = sizeof(value);
    CS_AUTO_BUF signed_bytes = CS_BUF_INIT(ROOM);
    m->digest = *digest;
    const struct cs_authenticode params = {.type = cs_authenticode_type(m->format, m->name),
                                           .hash = m->hash,
                                           .digest = cs_bytes(digest->bytes, digest->len),
                                           .description = "A test",
                                           .description_url = "https://example.org/",
                                           .signing_time_ms = 1790000000000,
                                           .chain = &m->leaf,
                                           .n_chain = 1};
    CS_TRY(cs_authenticode_attributes(&params, &signed_bytes, err));
    EVP_MD_CTX *md = EVP_MD_CTX_new();
    const bool ok =
        EVP_DigestSignInit(md, NULL, EVP_get_digestbyname(m->hash), NULL, m->key) == 1 &&
        EVP_DigestSign(md, value, &n, signed_bytes.ptr, signed_bytes.len) == 1;
    EVP_MD_CTX_free(md);
    if (!ok)
        return cs_err_set(err, CS_INVALID, "the key does not sign");
    return cs_authenticode_build(&params, cs_bytes(value, n), cs_bytes(NULL, 0), out, err);
}
