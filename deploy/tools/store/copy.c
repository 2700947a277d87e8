/* Copies and verifies one blob; see copy.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "copy.h"

#include "base/hex.h"
#include "crypto/hash.h"

#include <string.h>

enum { PIECE_BYTES = 256 * 1024, DIGEST_DIGITS = 2 * CS_SHA256_SIZE };

/* A blob in one store. */
struct side {
    struct cs_blobs *store;
    const char *name;
    struct cs_blob_info info;
    char digest[DIGEST_DIGITS + 1];
};

static void close_stream(struct cs_blob_stream **stream)
{
    cs_blob_stream_close(*stream);
}

/* Computes the blob's digest, and appends its contents to 'draft' unless that is NULL. */
static enum cs_rc read_blob(struct side *blob, struct cs_blob_draft *draft, struct cs_err *err)
{
    CS_CLEANUP(close_stream) struct cs_blob_stream *stream = NULL;
    CS_AUTO(cs_sha256_stream) hash = cs_sha256_stream_new();
    CS_AUTO_BUF piece = CS_BUF_INIT(PIECE_BYTES);
    uint8_t digest[CS_SHA256_SIZE];
    if (hash == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_buf_reserve(&piece, PIECE_BYTES, err));
    if (blob->info.size > 0)
        CS_TRY(cs_blob_stream_open(blob->store, blob->name, 0, blob->info.size, &stream, err));
    for (uint64_t done = 0; done < blob->info.size;) {
        CS_TRY(cs_blob_stream_read(stream, piece.ptr, PIECE_BYTES, &piece.len, err));
        if (piece.len == 0)
            return cs_err_set(err, CS_RETRY, "the file in %s ended early",
                              cs_blobs_location(blob->store));
        done += piece.len;
        cs_sha256_stream_add(hash, piece.ptr, piece.len);
        if (draft != NULL)
            CS_TRY(cs_blob_add(draft, cs_buf_view(&piece), done, err));
    }
    cs_sha256_stream_final(hash, digest);
    cs_hex_encode(digest, sizeof(digest), blob->digest);
    return CS_OK;
}

static enum cs_rc read_source(struct side *source, struct cs_blob_draft *draft, struct cs_err *err)
{
    CS_TRY(read_blob(source, draft, err));
    const size_t n = strlen(source->name);
    const char *stated = source->name + (n < DIGEST_DIGITS ? n : n - DIGEST_DIGITS);
    if (strspn(stated, "0123456789abcdef") != DIGEST_DIGITS || strcmp(stated, source->digest) == 0)
        return CS_OK;
    return cs_err_set(err, CS_CONFLICT,
                      "the file in %s does not match the SHA-256 in its name; delete it there, and "
                      "restore it from a backup",
                      cs_blobs_location(source->store));
}

static enum cs_rc write_copy(struct side *source, struct side *target, struct cs_err *err)
{
    CS_CLEANUP(cs_blob_abort) struct cs_blob_draft draft = {.fd = -1};
    CS_TRY(cs_blob_begin(target->store, &draft, err));
    CS_TRY(read_source(source, &draft, err));
    return cs_blob_commit(target->store, &draft, target->name, NULL, err);
}

static enum cs_rc verify_copy(const struct side *source, struct side *target, struct cs_err *err)
{
    CS_TRY(cs_blob_stat(target->store, target->name, &target->info, err));
    CS_TRY(read_blob(target, NULL, err));
    if (strcmp(source->digest, target->digest) == 0)
        return CS_OK;
    return cs_err_set(err, CS_CONFLICT,
                      "the file in %s has other contents than the source; if the source is "
                      "right, delete the file in the target and run the command again",
                      cs_blobs_location(target->store));
}

enum cs_rc copy_blob(const struct copy_route *route, const char *name, struct copy_result *out,
                     struct cs_err *err)
{
    struct side source = {.store = route->source, .name = name};
    struct side target = {.store = route->target, .name = name};
    *out = (struct copy_result){.outcome = COPY_FOREIGN};
    enum cs_rc rc = cs_blob_stat(target.store, name, NULL, err);
    if (rc == CS_INVALID && strcmp(err->code, "blob.name") == 0)
        return CS_OK;
    /* The marker is written after the move, and a bucket without one reports no blob as missing. */
    const bool unmarked = rc == CS_RETRY && (strcmp(err->code, "blob.not_mounted") == 0 ||
                                             strcmp(err->code, "blob.other_installation") == 0);
    if (rc != CS_OK && rc != CS_NOT_FOUND && !unmarked)
        return rc;
    out->was_in_target = rc == CS_OK;
    out->outcome = out->was_in_target ? COPY_PRESENT : COPY_COPIED;
    rc = cs_blob_stat(source.store, name, &source.info, err);
    out->in_source = source.info;
    if (rc == CS_OK && route->dry_run && !out->was_in_target)
        return CS_OK;
    if (rc == CS_OK)
        rc = out->was_in_target ? read_source(&source, NULL, err)
                                : write_copy(&source, &target, err);
    if (rc == CS_NOT_FOUND) { /* the running installation deleted the blob */
        out->outcome = COPY_GONE;
        return CS_OK;
    }
    CS_TRY(rc);
    CS_TRY(verify_copy(&source, &target, err));
    out->in_target = target.info;
    return CS_OK;
}
