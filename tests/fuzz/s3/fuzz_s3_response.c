/* Fuzzes the parsers of S3 and STS responses and of the credentials file. A value that goes back
 * into a request header must be safe there.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/credentials.h"
#include "adapter/s3/response.h"
#include "fuzz/fuzz.h"

static void require(bool condition)
{
    if (!condition)
        abort();
}

static enum cs_rc check_entry(void *ctx, const struct cs_s3_entry *entry, struct cs_err *err)
{
    (void)ctx;
    (void)err;
    require(entry->key[0] != '\0' && strlen(entry->key) < CS_S3_KEY_SIZE);
    return CS_OK;
}

static enum cs_rc check_upload(void *ctx, const struct cs_s3_upload *upload, struct cs_err *err)
{
    (void)ctx;
    (void)err;
    require(upload->key[0] != '\0' && upload->id[0] != '\0');
    return CS_OK;
}

static void check_key(const struct cs_s3_access_key *key)
{
    require(key->id[0] != '\0' && key->secret[0] != '\0');
    require(cs_s3_is_header_safe(key->id) && cs_s3_is_header_safe(key->session_token));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_bytes input = cs_bytes(data, size);
    struct cs_s3_server_error error;
    struct cs_s3_access_key key;
    struct cs_s3_page page;
    struct cs_err err;
    char value[CS_S3_ETAG_SIZE];
    int64_t expires_ms = 0;
    if (cs_s3_parse_error(input, &error))
        require(strchr(error.message, '\n') == NULL);
    if (cs_s3_parse_value(input, "ETag", value, sizeof(value), &err) == CS_OK)
        require(cs_s3_is_header_safe(value));
    if (cs_s3_parse_session(input, &key, &expires_ms, &err) == CS_OK)
        check_key(&key);
    if (cs_s3_parse_credentials(input, &key, &err) == CS_OK)
        check_key(&key);
    if (cs_s3_parse_objects(input, check_entry, NULL, &page, &err) == CS_OK)
        require(page.truncated == (page.token[0] != '\0'));
    if (cs_s3_parse_uploads(input, check_upload, NULL, &page, &err) == CS_OK)
        require(page.truncated == (page.token[0] != '\0'));

    char *header = fuzz_line(&input);
    uint64_t first = 0;
    uint64_t total = 0;
    if (cs_s3_parse_content_range(header, &first, &total))
        require(first < total);
    cs_s3_parse_http_date(header);
    free(header);
    return 0;
}
