/* Writes the digests of each request's files to the index; see digest_index.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "digest_index.h"

#include "base/clock.h"
#include "base/log.h"
#include "crypto/hash.h"
#include "recorded_files.h"
#include "storage/digest_queries.h"
#include "store/schema.h"

enum {
    EVERY_MS = 1000,
    BACKLOG_PAUSE_MS = 100,
    RETRY_MS = 10000,
    BUDGET_MS = 2000, /* per stage and call */
    BATCH_ARENA = 64 << 20,
    ROWS_MAX = 64 << 20
};

struct indexer {
    struct gateway *g;
    struct cs_db *db;
    bool complete; /* no request was left out */
};

/* The rows of one request. */
struct index_rows {
    const Cs__Store__RequestRecord *r;
    struct cs_arena *a;
    struct cs_buf *values; /* struct cs_value */
};

static enum cs_rc add_row(const struct index_rows *to, enum digest_kind kind,
                          struct cs_bytes digest, struct cs_err *err)
{
    if (kind == DIGEST_CONTENT && digest.len > 0) {
        uint8_t *sha256 = cs_arena_alloc(to->a, CS_SHA256_SIZE);
        if (sha256 == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        cs_sha256(digest.ptr, digest.len, sha256);
        digest = cs_bytes(sha256, CS_SHA256_SIZE);
    }
    const struct cs_value row[DIGEST_COLUMNS] = {CS_VT(to->r->organization_id), CS_VB(digest),
                                                 CS_VI(kind), CS_VI(to->r->submitted_at_ms),
                                                 CS_VT(to->r->request_id)};
    return digest.len == CS_SHA256_SIZE ? cs_buf_add(to->values, row, sizeof(row), err) : CS_OK;
}

static enum cs_rc add_file(const struct index_rows *to, const struct recorded_file *file,
                           struct cs_err *err)
{
    const bool detached = file->completed && file->role == FILE_DETACHED;
    CS_TRY(add_row(to, DIGEST_SUBMITTED_FILE, file->sha256, err));
    CS_TRY(add_row(to, DIGEST_SIGNED_FILE, detached ? file->sha256 : file->signed_sha256, err));
    CS_TRY(add_row(to, DIGEST_CONTENT, file->digest, err));
    for (const struct recorded_signature *s = file->signatures; s != NULL; s = s->next) {
        CS_TRY(add_row(to, DIGEST_SIGNATURE, s->sha256, err));
        if (!cs_bytes_eq(s->digest, file->digest))
            CS_TRY(add_row(to, DIGEST_CONTENT, s->digest, err));
    }
    return CS_OK;
}

/* A request whose files cannot be loaded is left for a later pass, and does not block others. */
static enum cs_rc index_request(struct indexer *x, struct cs_bytes record, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(RECORDED_FILES_ARENA);
    CS_AUTO_BUF values = CS_BUF_INIT(ROWS_MAX);
    struct found_request f = {0};
    struct recorded_files files = {.n = 0};
    struct cs_err why = {0};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (request_open(record, a, &f, &why) != CS_OK ||
        recorded_files_load(x->g, &f, a, &files, &why) != CS_OK) {
        if (x->complete)
            cs_log_warn("digests.skipped", CS_KS("request", f.r == NULL ? "" : f.r->request_id),
                        CS_KERR(&why));
        x->complete = false;
        return CS_OK;
    }
    const struct index_rows rows = {.r = f.r, .a = a, .values = &values};
    for (size_t i = 0; i < files.n; i++)
        CS_TRY(add_file(&rows, &files.of[i], err));
    const void *cells = values.ptr;
    const struct cs_table table = {cells, values.len / (DIGEST_COLUMNS * sizeof(struct cs_value)),
                                   DIGEST_COLUMNS};
    /* A request that is still being inspected has no manifest yet. */
    const enum digest_stage stage = request_final(f.r->state)      ? DIGEST_STAGE_DONE
                                    : f.r->manifest_sha256.len > 0 ? DIGEST_STAGE_OPEN
                                                                   : DIGEST_STAGE_NEW;
    return digest_query_store(x->db, &table, f.r->request_id, stage, err);
}

/* Indexes from the cursor on, and sets *more if the time ran out before the end. */
static enum cs_rc index_stage(struct indexer *x, struct digest_cursor *at, bool *more,
                              struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(BATCH_ARENA);
    const int64_t until_ms = cs_monotonic_ms() + BUDGET_MS;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (*more = true; *more && cs_monotonic_ms() < until_ms && !atomic_load(&x->g->stop);) {
        struct cs_rows rows;
        cs_arena_reset(a);
        CS_TRY(digest_query_pending(x->db, at, a, &rows, err));
        for (size_t i = 0; i < rows.rows && !atomic_load(&x->g->stop); i++)
            CS_TRY(index_request(x, cs_cell(&rows, i, 0), err));
        *more = rows.rows == DIGEST_BATCH_REQUESTS;
    }
    return CS_OK;
}

static enum cs_rc index_recent(struct indexer *x, const char *organization, struct cs_err *err)
{
    for (int stage = DIGEST_STAGE_NEW; stage <= DIGEST_STAGE_OPEN; stage++) {
        struct digest_cursor at = {.stage = (enum digest_stage)stage, .organization = organization};
        bool more = false;
        CS_TRY(index_stage(x, &at, &more, err));
        x->complete = x->complete && !more;
    }
    return CS_OK;
}

static enum cs_rc index_all(struct indexer *x, bool *more, struct cs_err *err)
{
    struct digest_cursor *backlog = &x->g->verify.backlog;
    CS_TRY(index_recent(x, NULL, err));
    CS_TRY(index_stage(x, backlog, more, err));
    if (!*more)
        *backlog = (struct digest_cursor){.stage = DIGEST_STAGE_BACKLOG};
    return CS_OK;
}

int64_t digest_index_tick(void *gateway)
{
    struct indexer x = {.g = gateway, .complete = true};
    struct cs_err err = {0};
    bool more = false;
    enum cs_rc rc = dbpool_take(x.g->db, &x.db, &err);
    if (rc == CS_OK)
        rc = index_all(&x, &more, &err);
    dbpool_give(x.g->db, x.db);
    if (rc != CS_OK && !x.g->verify.failing)
        cs_log_info("digests.later", CS_KERR(&err)); /* such as a database without the table */
    x.g->verify.failing = rc != CS_OK;
    if (rc != CS_OK)
        return RETRY_MS;
    return more ? BACKLOG_PAUSE_MS : x.complete ? EVERY_MS : RETRY_MS;
}

enum cs_rc digest_index_catch_up(struct call *c, bool *complete, struct cs_err *err)
{
    struct indexer x = {.g = c->g, .db = c->db, .complete = true};
    bool migrated = false;
    bool backlog = false;
    CS_TRY(cs_schema_has(c->db, CS_FEATURE_DIGEST_INDEX, c->a, &migrated, err));
    if (!migrated)
        return cs_err_code(err, CS_INVALID, "db.not_migrated",
                           "the database schema does not support verifying files yet; run "
                           "'countersign-migrate up' and 'countersign-migrate grants'");
    CS_TRY(index_recent(&x, c->route.organization, err));
    CS_TRY(digest_query_has_backlog(c->db, c->a, &backlog, err));
    *complete = x.complete && !backlog;
    return CS_OK;
}
