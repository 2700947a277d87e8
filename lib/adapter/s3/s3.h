/* A client for one bucket of an S3-compatible object store. Every function except cs_s3_free is
 * thread-safe. The client keeps idle connections for later requests, and uses the process's proxy.
 * SPDX-License-Identifier: Apache-2.0
 *
 * A key is relative to the configured prefix, in arguments and in listings. It may not be empty or
 * contain an empty, "." or ".." path segment.
 *
 * Each request is repeated a limited number of times after a temporary failure. Errors:
 *   CS_NOT_FOUND "s3.missing"      the object does not exist
 *   CS_EXISTS    "s3.exists"       'if_absent' was set, and the object exists
 *   CS_RETRY     "s3.unavailable"  no connection, a timeout, a server error or a malformed response
 *   CS_RETRY     "s3.no_bucket"    the bucket does not exist
 *   CS_RETRY     "s3.credentials"  the credentials cannot be read or obtained
 *   CS_RETRY     "tls.refused"     the TLS connection failed
 *   CS_RETRY     "disk.full"       the server's storage or the local disk is full
 *   CS_DENIED    "s3.denied"       the server refuses; the message names the permission to grant
 *   CS_INVALID   "s3.range"        the range begins at or after the end of the object
 *   CS_INVALID   "s3.rejected"     any other refusal, such as a wrong region or a wrong digest
 *   CS_INVALID   "s3.key"          the key is not valid
 * An error that a callback returns is passed on unchanged. */
#pragma once
#include "base/buf.h"

enum {
    CS_S3_KEY_SIZE = 1025, /* the longest key including the prefix, and the final NUL */
    CS_S3_ETAG_SIZE = 128
};

/* The options blob.s3.*. NULL, "" and 0 select the default. cs_s3_new copies the strings. */
struct cs_s3_settings {
    const char *url;    /* the endpoint, such as "https://s3.eu-central-1.amazonaws.com" */
    const char *bucket; /* required */
    const char *prefix; /* a folder in the bucket, with or without the final slash */
    const char *region; /* default: "us-east-1" */
    bool path_style; /* address the bucket as URL/BUCKET; implied for an IP address and localhost */
    const char *ca_file; /* default: the system's CAs; applies to 'sts_url' too */
    bool allow_plain;    /* allow http:// for a host other than this machine */

    /* Credentials come from the first of these sources that is configured. The file has the format
     * of AWS's shared credentials; the client uses its profile "default" or its only profile. */
    const char *credentials_file;
    const char *role_arn;                /* default: the variable AWS_ROLE_ARN */
    const char *web_identity_token_file; /* default: the variable AWS_WEB_IDENTITY_TOKEN_FILE */
    const char *sts_url;                 /* default: the region's STS for AWS, otherwise 'url' */

    int attempts;               /* tries per request; default: 4, with 0.1 to 2 s between them */
    int64_t connect_timeout_ms; /* default: 5 s */
    int stall_timeout_s;        /* a request fails if no data moves for this long; default: 20 s */
    int64_t retry_window_ms;    /* tries end this long after the first failure; default: 10 s */
    uint64_t multipart_above_bytes; /* default: 64 MiB */
    uint64_t part_bytes;            /* default: 16 MiB; servers require at least 5 MiB */
    int parallel_parts;             /* default: 4 */
};

struct cs_s3;

/* Validates 'settings' and creates a client, without contacting a server or reading credentials.
 * Returns CS_INVALID with a message that names the wrong option. */
enum cs_rc cs_s3_new(const struct cs_s3_settings *settings, struct cs_s3 **out,
                     struct cs_err *err) CS_MUST_CHECK;
/* Closes the connections and frees 's3', which may be NULL. No request may be in progress. */
void cs_s3_free(struct cs_s3 *s3);
/* Frees *s3 and sets it to NULL, for CS_AUTO. */
void cs_s3_freep(struct cs_s3 **s3);
/* Returns "s3://BUCKET/PREFIX" for messages. The string belongs to the client. */
const char *cs_s3_location(const struct cs_s3 *s3);

/* --- writing ---------------------------------------------------------------------------------- */

/* The contents of a new object: 'bytes', or else the first 'size' bytes of the file 'fd'. */
struct cs_s3_body {
    struct cs_bytes bytes;
    bool from_file;
    int fd; /* read with pread, so its position does not matter and does not change */
    uint64_t size;
    const uint8_t *sha256; /* 32 bytes if the caller knows the digest; NULL: it is computed */
};

/* Returns a body that consists of 'bytes'. */
static inline struct cs_s3_body cs_s3_bytes(struct cs_bytes bytes)
{
    return (struct cs_s3_body){.bytes = bytes, .fd = -1};
}
/* Returns a body that consists of the first 'size' bytes of the file 'fd'. */
static inline struct cs_s3_body cs_s3_file(int fd, uint64_t size)
{
    return (struct cs_s3_body){.from_file = true, .fd = fd, .size = size};
}

/* Stores 'body' under 'key'. The object appears completely or not at all. A large body is uploaded
 * in parallel parts, with constant memory. With 'if_absent', an existing object is kept and the
 * result is CS_EXISTS. That is also the result if an earlier try of this call succeeded and its
 * response was lost, so a caller that must know who wrote the object compares the contents. */
enum cs_rc cs_s3_put(struct cs_s3 *s3, const char *key, struct cs_s3_body body, bool if_absent,
                     struct cs_err *err) CS_MUST_CHECK;
/* Copies an object of any size inside the server, and replaces an existing object 'to'. */
enum cs_rc cs_s3_copy(struct cs_s3 *s3, const char *from, const char *to,
                      struct cs_err *err) CS_MUST_CHECK;
/* Deletes an object. Succeeds if it does not exist. */
enum cs_rc cs_s3_delete(struct cs_s3 *s3, const char *key, struct cs_err *err) CS_MUST_CHECK;
/* Aborts the unfinished multipart uploads below the prefix that began before 'before_ms'. Sets
 * *aborted (which may be NULL) to their number. MinIO lists none, and removes them by itself. */
enum cs_rc cs_s3_abort_uploads(struct cs_s3 *s3, int64_t before_ms, int *aborted,
                               struct cs_err *err) CS_MUST_CHECK;

/* --- reading ---------------------------------------------------------------------------------- */

/* The properties of an object. */
struct cs_s3_info {
    uint64_t size;       /* of the whole object, even if a range was requested */
    int64_t modified_ms; /* by the server's clock; HEAD and GET give whole seconds */
    char etag[CS_S3_ETAG_SIZE];
};

/* Fills *out, which may be NULL. A response to HEAD has no body, so this function also returns
 * CS_NOT_FOUND if the bucket is missing. */
enum cs_rc cs_s3_head(struct cs_s3 *s3, const char *key, struct cs_s3_info *out,
                      struct cs_err *err) CS_MUST_CHECK;

/* Receives the next piece of an object. Any result other than CS_OK ends the download. */
typedef enum cs_rc cs_s3_sink(void *ctx, struct cs_bytes piece, struct cs_err *err);

/* A download. With 'offset' and 'length' zero, it covers the whole object. */
struct cs_s3_download {
    uint64_t offset;
    uint64_t length; /* 0: to the end; a range that extends past the end is shortened */
    cs_s3_sink *sink;
    void *ctx;
    struct cs_s3_info *info; /* may be NULL; is filled before the first call of 'sink' */
};

/* Passes the object to the sink in order, on the calling thread. An interrupted transfer continues
 * where it stopped, so the sink receives no byte twice. If the object is replaced in between, the
 * result is CS_RETRY. */
enum cs_rc cs_s3_get(struct cs_s3 *s3, const char *key, const struct cs_s3_download *download,
                     struct cs_err *err) CS_MUST_CHECK;
/* Appends the whole object to 'out'. Returns CS_LIMIT if it exceeds the buffer's maximum. After a
 * failure, 'out' has its previous length. */
enum cs_rc cs_s3_get_buf(struct cs_s3 *s3, const char *key, struct cs_buf *out,
                         struct cs_err *err) CS_MUST_CHECK;
/* Writes the whole object to 'fd' at its current position. Fills *info and the 32 bytes at 'sha256'
 * with the object's properties and digest. Both may be NULL. */
enum cs_rc cs_s3_get_file(struct cs_s3 *s3, const char *key, int fd, struct cs_s3_info *info,
                          uint8_t *sha256, struct cs_err *err) CS_MUST_CHECK;

/* --- listing ---------------------------------------------------------------------------------- */

/* One entry of a listing. Its key is valid during the call of the visitor. */
struct cs_s3_entry {
    const char *key;
    bool is_folder; /* only with 'folders': the key ends with a slash, and 'info' is zero */
    struct cs_s3_info info;
};

/* Receives one entry, and may call other functions of the client. Any result other than CS_OK ends
 * the listing. */
typedef enum cs_rc cs_s3_visitor(void *ctx, const struct cs_s3_entry *entry, struct cs_err *err);

/* Selects the entries of a listing. */
struct cs_s3_listing {
    const char *prefix;      /* only keys that begin with this text; NULL: all keys */
    const char *start_after; /* only keys that sort after this one; may be NULL */
    bool folders;            /* report each subfolder of 'prefix' once, instead of its objects */
    size_t limit;            /* stop after this many entries; 0: no limit */
    size_t page_size;        /* entries per request; 0: 1000 */
    cs_s3_visitor *visit;
    void *ctx;
};

/* Calls the visitor for each selected object, in the order of the keys' bytes. The folders of each
 * page follow its objects. */
enum cs_rc cs_s3_list(struct cs_s3 *s3, const struct cs_s3_listing *listing,
                      struct cs_err *err) CS_MUST_CHECK;
