/* Computes AWS Signature Version 4; see sigv4.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/sigv4.h"

#include "base/hex.h"
#include "base/str.h"
#include "crypto/hash.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

enum { HEX_SIZE = 2 * CS_SHA256_SIZE + 1, DAY_LENGTH = 8, MAX_CANONICAL = 32 * 1024 };

void cs_s3_access_key_wipe(struct cs_s3_access_key *key)
{
    cs_wipe(key, sizeof(*key));
}

void cs_s3_format_date(int64_t ms, char out[CS_S3_DATE_SIZE])
{
    const time_t seconds = (time_t)(ms / 1000);
    struct tm utc = {0};
    gmtime_r(&seconds, &utc);
    if (strftime(out, CS_S3_DATE_SIZE, "%Y%m%dT%H%M%SZ", &utc) == 0)
        out[0] = '\0';
}

enum cs_rc cs_s3_encode(struct cs_buf *out, const char *text, bool keep_slashes, struct cs_err *err)
{
    for (const unsigned char *c = (const unsigned char *)text; *c != '\0'; c++) {
        const bool plain = (*c >= 'a' && *c <= 'z') || (*c >= 'A' && *c <= 'Z') ||
                           (*c >= '0' && *c <= '9') || strchr("-._~", *c) != NULL ||
                           (keep_slashes && *c == '/');
        CS_TRY(plain ? cs_buf_add(out, c, 1, err) : cs_buf_addf(out, err, "%%%02X", *c));
    }
    return CS_OK;
}

/* Writes the digest of the canonical request to 'out', and the signed headers to 'names'. */
static enum cs_rc hash_request(const struct cs_s3_signed_request *r, struct cs_buf *names,
                               char out[HEX_SIZE], struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_CANONICAL);
    CS_TRY(cs_buf_addf(&text, err, "%s\n%s\n%s\n", r->method, r->path, r->query));
    for (size_t i = 0; i < r->n_headers; i++) {
        const struct cs_curl_header *h = &r->headers[i];
        if (h->value == NULL)
            continue;
        CS_TRY(cs_buf_addf(&text, err, "%s:%s\n", h->name, h->value));
        CS_TRY(cs_buf_addf(names, err, "%s%s", names->len == 0 ? "" : ";", h->name));
    }
    CS_TRY(cs_buf_addf(&text, err, "\n%.*s\n%s", (int)names->len, (const char *)names->ptr,
                       r->body_sha256));
    cs_sha256_hex(text.ptr, text.len, out);
    return CS_OK;
}

/* Applies HMAC to each step in turn, with the previous result as the key. */
static void chain_hmac(const char *secret, const struct cs_bytes *steps, size_t n,
                       char out[HEX_SIZE])
{
    char first_key[sizeof("AWS4") + sizeof(((struct cs_s3_access_key *)NULL)->secret)];
    uint8_t keys[2][CS_SHA256_SIZE];
    snprintf(first_key, sizeof(first_key), "AWS4%s", secret);
    struct cs_bytes key = cs_bytes_str(first_key);
    for (size_t i = 0; i < n; i++) {
        cs_hmac_plain(key, &steps[i], 1, keys[i % 2]);
        key = cs_bytes(keys[i % 2], CS_SHA256_SIZE);
    }
    cs_hex_encode(key.ptr, CS_SHA256_SIZE, out);
    cs_wipe(first_key, sizeof(first_key));
    cs_wipe(keys, sizeof(keys));
}

enum cs_rc cs_s3_sign(const struct cs_s3_signed_request *request,
                      const struct cs_s3_access_key *key, char out[CS_S3_AUTHORIZATION_SIZE],
                      struct cs_err *err)
{
    CS_AUTO_BUF names = CS_BUF_INIT(CS_S3_AUTHORIZATION_SIZE);
    char digest[HEX_SIZE];
    char scope[128];
    char to_sign[256];
    char signature[HEX_SIZE];
    CS_TRY(hash_request(request, &names, digest, err));
    CS_TRY(cs_strf(scope, sizeof(scope), err, "%.*s/%s/s3/aws4_request", DAY_LENGTH, request->date,
                   request->region));
    CS_TRY(cs_strf(to_sign, sizeof(to_sign), err, "AWS4-HMAC-SHA256\n%s\n%s\n%s", request->date,
                   scope, digest));
    const struct cs_bytes steps[] = {cs_bytes(request->date, DAY_LENGTH),
                                     cs_bytes_str(request->region), cs_bytes_str("s3"),
                                     cs_bytes_str("aws4_request"), cs_bytes_str(to_sign)};
    chain_hmac(key->secret, steps, sizeof(steps) / sizeof(steps[0]), signature);
    return cs_strf(out, CS_S3_AUTHORIZATION_SIZE, err,
                   "AWS4-HMAC-SHA256 Credential=%s/%s,SignedHeaders=%.*s,Signature=%s", key->id,
                   scope, (int)names.len, (const char *)names.ptr, signature);
}
