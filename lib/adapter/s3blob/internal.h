/* Declares what the source files of the S3 store share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/s3blob/s3blob.h"
#include "base/periodic.h"
#include "crypto/hash.h"
#include "port/blobs_adapter.h"

#include <pthread.h>
#include <stdatomic.h>

#define S3BLOB_WRITE_TEST "drafts/write-test-"

enum { S3BLOB_KEY = CS_BLOB_PATH_SIZE, S3BLOB_MARKER = 64, S3BLOB_DOWNLOADS = 4 };

/* A verified download that is kept for the next cs_blob_open of the same name. */
struct s3blob_download {
    char name[S3BLOB_KEY]; /* empty: the entry is free */
    int fd;
    uint64_t size;
    int64_t kept_ms; /* monotonic */
};

struct s3blob {
    struct cs_blobs port; /* its draft_directory is the spool */
    struct cs_s3 *s3;
    struct cs_s3 *quick; /* has short timeouts, for the start and the monitor */
    bool read_only;
    bool reserves;
    char marker[S3BLOB_MARKER]; /* empty: any marker */
    char write_test[S3BLOB_KEY];
    atomic_bool conditional;    /* the server was seen to honor If-None-Match */
    atomic_bool suspect;        /* a request has failed since the monitor last reached the server */
    _Atomic int64_t written_ms; /* monotonic: the last successful write */

    pthread_mutex_t lock; /* guards the members below */
    struct cs_periodic *monitor;
    struct cs_err outage; /* rc is CS_OK while the server is reachable */
    char unwritten_marker[S3BLOB_MARKER];
    struct s3blob_download downloads[S3BLOB_DOWNLOADS];
};

static inline struct s3blob *s3blob_of(struct cs_blobs *b)
{
    return (struct s3blob *)b;
}

/* --- monitor.c -------------------------------------------------------------------------------- */

/* Does the background work, and returns the delay until its next call. 'store' is a struct s3blob.
 */
int64_t s3blob_monitor(void *store);
/* Returns CS_RETRY during a known outage. */
enum cs_rc s3blob_available(struct s3blob *s, struct cs_err *err) CS_MUST_CHECK;
/* Converts the client's result 'why', whose rc the caller has set, to a result of the port. */
enum cs_rc s3blob_result(struct s3blob *s, const struct cs_err *why, struct cs_err *err);
/* As s3blob_result, for a request that reads the object 'name', which may be missing. */
enum cs_rc s3blob_read_result(struct s3blob *s, const char *name, const struct cs_err *why,
                              struct cs_err *err);

/* --- identity.c ------------------------------------------------------------------------------- */

/* Returns CS_RETRY unless the bucket has 'marker', or any marker if that is empty. */
enum cs_rc s3blob_check_marker(struct s3blob *s, const char *marker,
                               struct cs_err *err) CS_MUST_CHECK;
/* Uses 'client' to test If-None-Match and to write a marker that is due, unless that is done. */
enum cs_rc s3blob_prepare_writes(struct s3blob *s, struct cs_s3 *client,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Checks that the server accepts a write now. */
enum cs_rc s3blob_test_write(struct s3blob *s, struct cs_err *err) CS_MUST_CHECK;

/* --- write.c ---------------------------------------------------------------------------------- */

/* Stores an object. If 'existed' is NULL, an existing object is replaced; otherwise it is kept. */
enum cs_rc s3blob_write(struct s3blob *s, const char *key, struct cs_s3_body body, bool *existed,
                        struct cs_err *err) CS_MUST_CHECK;
/* Returns true and fills 'out' if the last part of 'name' is a SHA-256. */
bool s3blob_digest_of(const char *name, uint8_t out[CS_SHA256_SIZE]);

/* --- spool.c ---------------------------------------------------------------------------------- */

/* Keeps a second descriptor of the verified download 'fd'. May close the oldest download. */
void s3blob_keep_download(struct s3blob *s, const char *name, int fd, uint64_t size);
/* Removes the kept download of 'name' and returns its read-only descriptor, or returns -1. */
int s3blob_reuse_download(struct s3blob *s, const char *name, uint64_t *size);
/* Closes the downloads that were kept before 'before_ms' on the monotonic clock. */
void s3blob_drop_downloads(struct s3blob *s, int64_t before_ms);
/* Opens the file of 'fd' again, read-only and with its own position. Returns -1 on failure. */
int s3blob_reopen(int fd);

/* --- reserved.c ------------------------------------------------------------------------------- */

/* Uploads the blob 'name' if cs_blob_put_reserved has left it in the spool. */
enum cs_rc s3blob_upload_pending(struct s3blob *s, const char *name,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Does the same for all such blobs, and stops at the first failure. */
enum cs_rc s3blob_upload_all_pending(struct s3blob *s, struct cs_err *err) CS_MUST_CHECK;

/* --- the members of struct cs_blob_operations ------------------------------------------------- */

enum cs_rc s3blob_begin(struct cs_blobs *b, struct cs_blob_draft *out, struct cs_err *err);
enum cs_rc s3blob_commit(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                         bool *existed, struct cs_err *err);
enum cs_rc s3blob_put(struct cs_blobs *b, const char *name, struct cs_bytes bytes, bool *existed,
                      struct cs_err *err);
enum cs_rc s3blob_share(struct cs_blobs *b, const char *from, const char *to, struct cs_err *err);
enum cs_rc s3blob_remove(struct cs_blobs *b, const char *name, struct cs_err *err);
enum cs_rc s3blob_reserve(struct cs_blobs *b, const char *name, uint64_t size,
                          struct cs_blob_draft *out, struct cs_err *err);
enum cs_rc s3blob_put_reserved(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                               struct cs_bytes bytes, struct cs_err *err);
enum cs_rc s3blob_upload_open(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err);
enum cs_rc s3blob_upload_save(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err);
enum cs_rc s3blob_upload_join(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err);
void s3blob_upload_delete_pieces(struct cs_blobs *b, const struct cs_blob_upload *u);
enum cs_rc s3blob_stat(struct cs_blobs *b, const char *name, struct cs_blob_info *out,
                       struct cs_err *err);
enum cs_rc s3blob_get(struct cs_blobs *b, const char *name, struct cs_buf *out, struct cs_err *err);
enum cs_rc s3blob_get_start(struct cs_blobs *b, const char *name, struct cs_buf *out,
                            struct cs_err *err);
enum cs_rc s3blob_open(struct cs_blobs *b, const char *name, int *fd, uint64_t *size,
                       struct cs_err *err);
enum cs_rc s3blob_stream_open(struct cs_blobs *b, const char *name, uint64_t offset,
                              uint64_t length, struct cs_blob_stream **out, struct cs_err *err);
enum cs_rc s3blob_list(struct cs_blobs *b, const char *prefix, cs_blob_visitor *visit, void *ctx,
                       struct cs_err *err);
enum cs_rc s3blob_mark(struct cs_blobs *b, const char *installation, struct cs_err *err);
enum cs_rc s3blob_check(struct cs_blobs *b, const char *installation, struct cs_err *err);
bool s3blob_has_entry(struct cs_blobs *b, bool (*matches)(const char *name));
int s3blob_sweep(struct cs_blobs *b, int64_t max_age_ms);
enum cs_rc s3blob_folder_mark(struct cs_blobs *b, const char *mark, struct cs_err *err);
int s3blob_folders_sweep(struct cs_blobs *b, int64_t age_ms, cs_folder_classifier *classify,
                         void *ctx);
