/* Parses the responses of S3 and STS. It performs no I/O, and treats its input as untrusted. A
 * function returns CS_RETRY ("s3.unavailable") if the response is malformed.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/s3/s3.h"
#include "adapter/s3/sigv4.h"

enum {
    CS_S3_MAX_RESPONSE = 8 * 1024 * 1024, /* of XML; a page of 1000 long keys needs less */
    CS_S3_TOKEN_SIZE = 4096               /* an upload ID or a continuation token */
};

/* Returns true if 'text' consists of printable ASCII without spaces, so a header can hold it. */
bool cs_s3_is_header_safe(const char *text);
/* Parses a Content-Range header such as "bytes 5-9/20". Returns false if it is malformed. */
bool cs_s3_parse_content_range(const char *text, uint64_t *first, uint64_t *total);
/* Returns the time in a Last-Modified header, or 0 if it is malformed. */
int64_t cs_s3_parse_http_date(const char *text);

/* The server's explanation of an error. A missing member is "". */
struct cs_s3_server_error {
    char code[64];
    char message[200];
    char region[64]; /* the bucket's region, if the request named another one */
};
/* Fills *out and returns true if 'xml' is an error document of S3 or STS. */
bool cs_s3_parse_error(struct cs_bytes xml, struct cs_s3_server_error *out);

/* Copies the text of the root element's child 'name' to 'out'. The text must be header-safe. */
enum cs_rc cs_s3_parse_value(struct cs_bytes xml, const char *name, char *out, size_t size,
                             struct cs_err *err) CS_MUST_CHECK;

/* Parses a response to AssumeRoleWithWebIdentity. */
enum cs_rc cs_s3_parse_session(struct cs_bytes xml, struct cs_s3_access_key *key,
                               int64_t *expires_ms, struct cs_err *err) CS_MUST_CHECK;

/* Says where the next page of a listing begins. */
struct cs_s3_page {
    bool truncated;               /* another page follows */
    char token[CS_S3_TOKEN_SIZE]; /* the continuation token, or the upload ID marker */
    char key[CS_S3_KEY_SIZE];     /* the key marker of a listing of uploads */
};

/* Parses a response to ListObjectsV2, and calls 'visit' with each entry and its full key. */
enum cs_rc cs_s3_parse_objects(struct cs_bytes xml, cs_s3_visitor *visit, void *ctx,
                               struct cs_s3_page *next, struct cs_err *err) CS_MUST_CHECK;

/* An unfinished multipart upload. */
struct cs_s3_upload {
    char key[CS_S3_KEY_SIZE];
    char id[CS_S3_TOKEN_SIZE];
    int64_t began_ms; /* 0: the server does not report it */
};
/* Receives one upload. Any result other than CS_OK ends the parsing. */
typedef enum cs_rc cs_s3_upload_visitor(void *ctx, const struct cs_s3_upload *upload,
                                        struct cs_err *err);
/* Parses a response to ListMultipartUploads, and calls 'visit' with each upload. */
enum cs_rc cs_s3_parse_uploads(struct cs_bytes xml, cs_s3_upload_visitor *visit, void *ctx,
                               struct cs_s3_page *next, struct cs_err *err) CS_MUST_CHECK;
