/* Writes, copies and deletes the objects of the S3 store.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/hex.h"

#include <string.h>
#include <sys/stat.h>

bool s3blob_digest_of(const char *name, uint8_t out[CS_SHA256_SIZE])
{
    const char *slash = strrchr(name, '/');
    return slash != NULL && strlen(slash + 1) == 2 * (size_t)CS_SHA256_SIZE &&
           cs_hex_decode(slash + 1, out, CS_SHA256_SIZE, NULL) == CS_OK;
}

enum cs_rc s3blob_write(struct s3blob *s, const char *key, struct cs_s3_body body, bool *existed,
                        struct cs_err *err)
{
    struct cs_err why = {0};
    CS_TRY(s3blob_prepare_writes(s, s->s3, err));
    why.rc = cs_s3_put(s->s3, key, body, existed != NULL, &why);
    if (why.rc != CS_EXISTS)
        CS_TRY(s3blob_result(s, &why, err));
    if (why.rc == CS_OK)
        atomic_store(&s->written_ms, cs_monotonic_ms());
    if (existed != NULL)
        *existed = why.rc == CS_EXISTS;
    return CS_OK;
}

enum cs_rc s3blob_put(struct cs_blobs *b, const char *name, struct cs_bytes bytes, bool *existed,
                      struct cs_err *err)
{
    return s3blob_write(s3blob_of(b), name, cs_s3_bytes(bytes), existed, err);
}

enum cs_rc s3blob_commit(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                         bool *existed, struct cs_err *err)
{
    struct stat st;
    uint8_t sha256[CS_SHA256_SIZE];
    if (fstat(d->fd, &st) != 0)
        return cs_file_failed("blob.store", name, err);
    struct cs_s3_body body = cs_s3_file(d->fd, (uint64_t)st.st_size);
    if (s3blob_digest_of(name, sha256))
        body.sha256 = sha256;
    CS_TRY(s3blob_write(s3blob_of(b), name, body, existed, err));
    cs_blob_abort(d);
    return CS_OK;
}

/* Some servers ignore conditions on a copy. Two processes that copy at the same time write the same
 * contents, so checking beforehand is enough. */
enum cs_rc s3blob_share(struct cs_blobs *b, const char *from, const char *to, struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    struct cs_err why = {0};
    CS_TRY(s3blob_prepare_writes(s, s->s3, err));
    why.rc = cs_s3_head(s->s3, to, NULL, &why);
    if (why.rc == CS_NOT_FOUND)
        why.rc = cs_s3_copy(s->s3, from, to, &why);
    return s3blob_read_result(s, from, &why, err);
}

enum cs_rc s3blob_remove(struct cs_blobs *b, const char *name, struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    struct cs_err why = {0};
    CS_TRY(s3blob_available(s, err));
    why.rc = cs_s3_delete(s->s3, name, &why);
    return s3blob_result(s, &why, err);
}
