/* Deletes old temporary objects and the folders of submissions that never became requests.
 * SPDX-License-Identifier: Apache-2.0
 *
 * S3 cannot delete an object only if it is old. So a sweep first creates the folder's claim,
 * "drafts/sweep-A_B", and then checks the mark's age again. A writer first renews the mark, and
 * then checks for a claim. S3 reads are strongly consistent, so at least one of the two sees the
 * other's object and gives way. */
#include "internal.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/str.h"

#include <string.h>

enum {
    SWEEP_MS = 60 * 1000,     /* a sweep begins no deletion this long after its claim */
    CLAIM_MS = 30 * 60 * 1000 /* also covers timeouts and the clock skew that S3 allows */
};

struct sweep {
    struct s3blob *store;
    int64_t age_ms;
    cs_folder_classifier *classify;
    void *ctx;
    int64_t until_ms; /* monotonic */
    int removed;
};

static bool is_older(int64_t modified_ms, int64_t age_ms)
{
    return cs_now_ms() - modified_ms > age_ms;
}

static enum cs_rc delete_if_old(void *ctx, const char *name, const struct cs_blob_info *info,
                                struct cs_err *err)
{
    struct sweep *w = ctx;
    if (cs_monotonic_ms() > w->until_ms)
        return cs_err_set(err, CS_RETRY, "the sweep took too long");
    if (!is_older(info->modified_ms, w->age_ms))
        return CS_OK;
    CS_TRY(s3blob_remove(&w->store->port, name, err));
    w->removed += !cs_str_starts(name, S3BLOB_WRITE_TEST);
    return CS_OK;
}

int s3blob_sweep(struct cs_blobs *b, int64_t max_age_ms)
{
    struct sweep w = {.store = s3blob_of(b), .age_ms = max_age_ms, .until_ms = INT64_MAX};
    struct cs_err err = {0};
    if (s3blob_list(b, "drafts/", delete_if_old, &w, &err) == CS_OK &&
        s3blob_list(b, "levels/", delete_if_old, &w, &err) == CS_OK)
        cs_ignore(cs_s3_abort_uploads(w.store->s3, cs_now_ms() - max_age_ms, NULL, &err),
                  "the next sweep tries again");
    return w.removed;
}

/* --- marked folders --------------------------------------------------------------------------- */

static enum cs_rc claim_name(const char *mark, char out[S3BLOB_KEY], struct cs_err *err)
{
    return cs_strf(out, S3BLOB_KEY, err, "drafts/sweep-%s", mark + strlen(CS_BLOB_MARKS));
}

static enum cs_rc write_empty(struct s3blob *s, const char *key, bool *existed, struct cs_err *err)
{
    return s3blob_write(s, key, cs_s3_bytes(cs_bytes_str("")), existed, err);
}

static enum cs_rc check_no_claim(struct s3blob *s, const char *mark, struct cs_err *err)
{
    char claim[S3BLOB_KEY];
    struct cs_s3_info info = {0};
    struct cs_err why = {0};
    CS_TRY(claim_name(mark, claim, err));
    why.rc = cs_s3_head(s->s3, claim, &info, &why);
    if (why.rc == CS_NOT_FOUND)
        return CS_OK;
    CS_TRY(s3blob_result(s, &why, err));
    if (is_older(info.modified_ms, CLAIM_MS) || !CS_GUARD("s3blob-sweep-claim"))
        return CS_OK;
    return cs_err_code(err, CS_RETRY, "blob.store",
                       "the files of an earlier attempt are being deleted; try again");
}

/* Without a mark no sweep is deleting, because a sweep deletes the mark last. For the same reason
 * a sweep that has just finished may have deleted the renewed mark, so it is written once more. */
enum cs_rc s3blob_folder_mark(struct cs_blobs *b, const char *mark, struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    bool existed = false;
    CS_TRY(write_empty(s, mark, &existed, err));
    if (!existed)
        return CS_OK;
    CS_TRY(write_empty(s, mark, NULL, err));
    CS_TRY(check_no_claim(s, mark, err));
    return write_empty(s, mark, &existed, err);
}

static enum cs_rc delete_claimed_folder(struct sweep *w, const char *mark, const char *folder,
                                        struct cs_err *err)
{
    struct cs_blobs *b = &w->store->port;
    struct cs_blob_info info = {0};
    char prefix[S3BLOB_KEY];
    CS_TRY(s3blob_stat(b, mark, &info, err));
    if (!is_older(info.modified_ms, w->age_ms))
        return CS_OK;
    CS_TRY(cs_strf(prefix, sizeof(prefix), err, "%s/", folder));
    CS_TRY(s3blob_list(b, prefix, delete_if_old, w, err));
    return s3blob_remove(b, mark, err);
}

/* After a failure the claim stays, because the server may still carry out a deletion. The sweep of
 * "drafts/" removes it later. */
static enum cs_rc delete_folder(struct sweep *w, const char *mark, const char *folder,
                                struct cs_err *err)
{
    char claim[S3BLOB_KEY];
    bool existed = false;
    CS_TRY(claim_name(mark, claim, err));
    w->until_ms = cs_monotonic_ms() + SWEEP_MS;
    CS_TRY(write_empty(w->store, claim, &existed, err));
    if (existed)
        return CS_OK;
    const enum cs_rc rc = delete_claimed_folder(w, mark, folder, err);
    return rc == CS_OK || rc == CS_NOT_FOUND ? s3blob_remove(&w->store->port, claim, err) : rc;
}

static enum cs_rc sweep_mark(void *ctx, const char *mark, const struct cs_blob_info *info,
                             struct cs_err *err)
{
    struct sweep *w = ctx;
    char folder[CS_BLOB_FOLDER_SIZE];
    if (!cs_folder_of_mark(mark + strlen(CS_BLOB_MARKS), folder) ||
        !is_older(info->modified_ms, w->age_ms))
        return CS_OK;
    const enum cs_folder_fate fate = w->classify(w->ctx, folder);
    if (fate == CS_FOLDER_LATER)
        return CS_OK;
    return fate == CS_FOLDER_OWNED ? s3blob_remove(&w->store->port, mark, err)
                                   : delete_folder(w, mark, folder, err);
}

int s3blob_folders_sweep(struct cs_blobs *b, int64_t age_ms, cs_folder_classifier *classify,
                         void *ctx)
{
    struct sweep w = {.store = s3blob_of(b), .age_ms = age_ms, .classify = classify, .ctx = ctx};
    struct cs_err err = {0};
    cs_ignore(s3blob_list(b, CS_BLOB_MARKS, sweep_mark, &w, &err), "the next sweep tries again");
    return w.removed;
}
