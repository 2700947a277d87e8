/* Signs requests with AWS Signature Version 4. libcurl 7.88 can do this too, but it sorts headers
 * wrongly if one name begins another, as the headers of a multipart copy do.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/curl/client.h"

enum { CS_S3_DATE_SIZE = 17, CS_S3_AUTHORIZATION_SIZE = 768 };

/* An access key. 'session_token' is "" unless the key is temporary. */
struct cs_s3_access_key {
    char id[160];
    char secret[256];
    char session_token[8192];
};
/* Overwrites 'key', for CS_CLEANUP. */
void cs_s3_access_key_wipe(struct cs_s3_access_key *key);

/* The parts of a request that the signature covers. */
struct cs_s3_signed_request {
    const char *method;
    const char *path;  /* percent-encoded */
    const char *query; /* percent-encoded "name=value" pairs, sorted by name; may be "" */
    /* The headers have lowercase names and are sorted. Those without a value are skipped. */
    const struct cs_curl_header *headers;
    size_t n_headers;
    const char *body_sha256; /* hexadecimal */
    const char *date;        /* from cs_s3_format_date */
    const char *region;
};

/* Writes the time 'ms' in the form "20130524T000000Z". */
void cs_s3_format_date(int64_t ms, char out[CS_S3_DATE_SIZE]);
/* Appends 'text' to 'out', percent-encoded. With 'keep_slashes', slashes are not encoded. */
enum cs_rc cs_s3_encode(struct cs_buf *out, const char *text, bool keep_slashes,
                        struct cs_err *err) CS_MUST_CHECK;
/* Writes the value of the Authorization header of 'request' to 'out'. */
enum cs_rc cs_s3_sign(const struct cs_s3_signed_request *request,
                      const struct cs_s3_access_key *key, char out[CS_S3_AUTHORIZATION_SIZE],
                      struct cs_err *err) CS_MUST_CHECK;
