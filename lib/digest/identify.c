/* Computes a file's SHA-256, Authenticode digests and signature hashes; see identify.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "identify.h"

#include "base/mem.h"
#include "formats/pe.h"
#include "list.h"

#include <openssl/pkcs7.h>
#include <openssl/x509.h>
#include <string.h>

enum { SCRIPT_TAIL = 8 << 20 };

static const struct {
    const char *name;
    int nid;
} algorithms[CS_IDENTITY_DIGESTS] = {
    {"sha256", NID_sha256}, {"sha384", NID_sha384}, {"sha512", NID_sha512}, {"sha1", NID_sha1}};

/* A malformed file is an answer. Only a fault of this machine is an error. */
static bool is_fault(enum cs_rc rc)
{
    return rc == CS_RETRY || rc == CS_NOMEM || rc == CS_FATAL;
}

static enum cs_rc hash_file(const struct cs_file_slice *f, uint8_t out[32], struct cs_err *err)
{
    CS_CLEANUP(cs_free_voidp) uint8_t *chunk = cs_calloc(1, SECOND_CHUNK);
    EVP_MD_CTX *ctx = EVP_MD_CTX_new();
    enum cs_rc rc = CS_OK;
    if (chunk == NULL || ctx == NULL || EVP_DigestInit_ex(ctx, EVP_sha256(), NULL) != 1)
        rc = cs_err_set(err, CS_NOMEM, "out of memory");
    for (uint64_t at = 0; rc == CS_OK && at < f->size; at += SECOND_CHUNK) {
        const size_t n = f->size - at < SECOND_CHUNK ? (size_t)(f->size - at) : SECOND_CHUNK;
        rc = cs_file_slice_read(f, chunk, n, at, err);
        if (rc == CS_OK)
            EVP_DigestUpdate(ctx, chunk, n);
    }
    if (rc == CS_OK)
        EVP_DigestFinal_ex(ctx, out, NULL);
    EVP_MD_CTX_free(ctx);
    return rc;
}

/* Cuts off the data that follows the certificate table of a PE file. */
static struct cs_file_slice without_pe_suffix(const struct cs_file_slice *f)
{
    struct second_image im;
    uint8_t entry[8];
    if (second_image_read(f, &im, NULL) != CS_OK ||
        cs_file_slice_read(f, entry, sizeof(entry), im.entry, NULL) != CS_OK ||
        second_read_le(entry + 4, 4) == 0)
        return *f;
    return cs_file_slice_within(f, 0, second_read_le(entry, 4) + second_read_le(entry + 4, 4));
}

/* Cuts off the text that follows the signature block of a script, in ASCII or UTF-16. */
static struct cs_file_slice without_script_suffix(const struct cs_file_slice *f)
{
    static const char marker[] = "End signature block";
    const size_t n = f->size < SCRIPT_TAIL ? (size_t)f->size : SCRIPT_TAIL;
    CS_CLEANUP(cs_free_voidp) uint8_t *tail = cs_calloc(1, n + 1);
    if (tail == NULL || cs_file_slice_read(f, tail, n, f->size - n, NULL) != CS_OK)
        return *f;
    for (size_t unit = 1; unit <= 2; unit++) {
        uint8_t encoded[2 * sizeof(marker)] = {0};
        for (size_t i = 0; marker[i] != '\0'; i++)
            encoded[i * unit] = (uint8_t)marker[i];
        const uint8_t *at = memmem(tail, n, encoded, strlen(marker) * unit);
        const uint8_t *end = at == NULL ? NULL : memchr(at, '\n', n - (size_t)(at - tail));
        if (end != NULL)
            return cs_file_slice_within(f, 0, f->size - n + (size_t)(end - tail) + unit);
    }
    return *f;
}

/* Adds the signatures that 'format' finds, and marks the algorithms that they use. */
static enum cs_rc add_signatures(const struct second_format *format, const struct cs_file_slice *f,
                                 struct cs_identity *out, bool used[CS_IDENTITY_DIGESTS],
                                 struct cs_err *err)
{
    struct second_list list = {.n = 0};
    const enum cs_rc rc = format->signatures == NULL ? CS_OK : format->signatures(f, &list, err);
    for (size_t i = 0; i < list.n && out->n_signatures < CS_IDENTITY_SIGNATURES; i++) {
        uint8_t *hash = out->signatures[out->n_signatures++];
        memcpy(hash, list.at[i].id, sizeof(list.at[i].id));
        if (list.at[i].p7 == NULL)
            continue;
        const PKCS7_SIGNER_INFO *signer =
            sk_PKCS7_SIGNER_INFO_value(PKCS7_get_signer_info(list.at[i].p7), 0);
        EVP_Digest(signer->enc_digest->data, (size_t)signer->enc_digest->length, hash, NULL,
                   EVP_sha256(), NULL);
        for (size_t k = 0; k < CS_IDENTITY_DIGESTS; k++)
            used[k] = used[k] || OBJ_obj2nid(signer->digest_alg->algorithm) == algorithms[k].nid;
    }
    second_list_done(&list);
    return is_fault(rc) ? rc : CS_OK;
}

/* Format detection rejects a script whose text was damaged, but its signature is still readable. */
static enum cs_rc add_script_signatures(const struct cs_file_slice *f, struct cs_identity *out,
                                        bool used[CS_IDENTITY_DIGESTS], struct cs_err *err)
{
    static const struct second_format *const scripts[] = {&second_format_ps1, &second_format_ps1xml,
                                                          &second_format_vbs, &second_format_js,
                                                          &second_format_wsf};
    const struct cs_file_slice cut = without_script_suffix(f);
    for (size_t i = 0; out->n_signatures == 0 && i < sizeof(scripts) / sizeof(scripts[0]); i++)
        CS_TRY(add_signatures(scripts[i], &cut, out, used, err));
    return CS_OK;
}

static enum cs_rc add_digest(const struct cs_second_item *item, const struct cs_file_slice *f,
                             struct cs_spool *room, struct cs_identity *out, struct cs_err *err)
{
    struct cs_second_digest d = {.image_len = 0};
    const enum cs_rc rc = cs_second_read(f, item, 1, room, &d, err);
    if (rc != CS_OK || d.image_len == 0)
        return is_fault(rc) ? rc : CS_OK;
    struct cs_identity_digest *to = &out->digests[out->n_digests++];
    memcpy(to->bytes, d.image, d.image_len);
    to->len = d.image_len;
    return CS_OK;
}

enum cs_rc cs_second_identify(const struct cs_file_slice *f, struct cs_spool *room,
                              struct cs_identity *out, struct cs_err *err)
{
    struct cs_identity id = {.n_digests = 0};
    bool used[CS_IDENTITY_DIGESTS] = {true, true, true}; /* a request may have used any of these */
    const struct second_format *format = second_format_of(f);
    const struct cs_file_slice signed_part =
        format == &second_format_pe ? without_pe_suffix(f) : *f;
    CS_TRY(hash_file(f, id.sha256, err));
    CS_TRY(format != NULL ? add_signatures(format, &signed_part, &id, used, err)
                          : add_script_signatures(f, &id, used, err));
    for (size_t i = 0; format != NULL && format->signatures != NULL && i < CS_IDENTITY_DIGESTS;
         i++) {
        const struct cs_second_item item = {.format = format->name,
                                            .algorithm = algorithms[i].name};
        if (used[i])
            CS_TRY(add_digest(&item, f, room, &id, err));
    }
    cs_err_clear(err);
    *out = id;
    return CS_OK;
}
