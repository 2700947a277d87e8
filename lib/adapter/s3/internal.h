/* Declares the client's state and the request function that all S3 operations share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/s3/credentials.h"
#include "adapter/s3/response.h"
#include "adapter/s3/s3.h"

enum { CS_S3_MAX_IDLE = 16, CS_S3_MAX_URL = 32 * 1024, CS_S3_MAX_PARALLEL = 16 };

struct cs_s3 {
    char scheme[8];
    char host[360]; /* the Host header */
    char bucket[64];
    bool path_style;
    char prefix[512]; /* "", or a text that ends with a slash */
    char region[64];
    char location[600];
    char ca_file[PATH_MAX];
    struct cs_curl_settings connection;
    int attempts;
    int64_t retry_window_ms;
    uint64_t multipart_above_bytes;
    uint64_t part_bytes;
    int parallel_parts;
    struct cs_s3_credentials credentials;

    pthread_mutex_t lock; /* protects the members below */
    struct cs_curl_client *idle[CS_S3_MAX_IDLE];
    size_t n_idle;
};

/* Returns an idle HTTP client or a new one, or NULL if out of memory. */
struct cs_curl_client *cs_s3_acquire_client(struct cs_s3 *s3);
/* Keeps 'client' and its connection for a later request, or frees it. */
void cs_s3_release_client(struct cs_s3 *s3, struct cs_curl_client *client);
/* Validates 'key', and appends it to 'out' with the prefix, percent-encoded. */
enum cs_rc cs_s3_add_key(const struct cs_s3 *s3, const char *key, struct cs_buf *out,
                         struct cs_err *err) CS_MUST_CHECK;

/* Receives a piece of a successful response. It may read the headers from 'client'. */
typedef enum cs_rc cs_s3_receiver(void *ctx, const struct cs_curl_client *client,
                                  struct cs_bytes piece, struct cs_err *err);

/* One S3 operation. */
struct cs_s3_request {
    const char *method;
    const char *key;        /* NULL: the request is for the bucket */
    const char *query;      /* from cs_s3_add_parameter; may be NULL */
    const char *permission; /* the IAM action that the operation needs */
    bool slow;              /* the server may work for minutes before it responds */

    bool if_absent;
    const char *range; /* this header and the next two may be NULL */
    const char *copy_source;
    const char *copy_range;

    struct cs_s3_body body; /* for PUT and POST */
    uint64_t body_offset;   /* where the body begins in body.fd */

    struct cs_buf *response; /* receives the body of a successful response; may be NULL */
    cs_s3_receiver *receive; /* replaces 'response'; its last piece is empty */
    void *ctx;
    struct cs_s3_info *info; /* receives the response's headers; may be NULL */
};

/* Counts the failed tries of one request. It starts zeroed. */
struct cs_s3_tries {
    int failures;
    int64_t first_failure_ms;
};

/* Appends "name=value" to 'query', unless 'value' is NULL. The caller adds names in ascending
 * order, as the signature requires. 'query' stays NUL-terminated. */
enum cs_rc cs_s3_add_parameter(struct cs_buf *query, const char *name, const char *value,
                               struct cs_err *err) CS_MUST_CHECK;
/* Fills *out from the headers of the current response of 'client'. */
void cs_s3_read_info(const struct cs_curl_client *client, struct cs_s3_info *out);
/* Sends 'request' once. Sets *temporary to whether another try may succeed. */
enum cs_rc cs_s3_try(struct cs_s3 *s3, const struct cs_s3_request *request, bool *temporary,
                     struct cs_err *err) CS_MUST_CHECK;
/* Records a failed try. Returns false if no try is left, or else pauses and returns true. */
bool cs_s3_back_off(const struct cs_s3 *s3, struct cs_s3_tries *tries);
/* Sends 'request', and repeats it after temporary failures. */
enum cs_rc cs_s3_send(struct cs_s3 *s3, const struct cs_s3_request *request,
                      struct cs_err *err) CS_MUST_CHECK;

/* A response that reports an error. */
struct cs_s3_refusal {
    long status;
    struct cs_s3_server_error error;
};
/* Returns true if the same request may succeed shortly. */
bool cs_s3_refusal_is_temporary(const struct cs_s3_refusal *refusal);
/* Returns true if the server does not know the access key, or considers it expired. */
bool cs_s3_refusal_is_about_key(const struct cs_s3_refusal *refusal);
/* Fills *err with one of the errors that s3.h lists, and returns its class. */
enum cs_rc cs_s3_explain_refusal(const struct cs_s3 *s3, const struct cs_s3_request *request,
                                 const struct cs_s3_refusal *refusal, struct cs_err *err);

/* Aborts one multipart upload. */
enum cs_rc cs_s3_abort_upload(struct cs_s3 *s3, const char *key, const char *id,
                              struct cs_err *err) CS_MUST_CHECK;
