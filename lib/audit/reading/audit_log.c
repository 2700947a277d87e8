/* Streaming through tiles; see audit_log.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_log.h"

#include "adapter/logsource/tiles.h"
#include "base/guard.h"
#include "base/mem.h"

#include <string.h>

enum { TILE_BYTES = CS_TLOG_TILE * 32 };

struct reading {
    const struct audit_walk *w;
    struct cs_tlog_edge edge;
    struct audit_prefetch *ahead;
    struct audit_bundle *bundle; /* the last one that was read */
    struct cs_buf tile;          /* of a higher level */
    size_t damages;
};

/* Whether anybody wants to know what is damaged. */
static bool is_heard(const struct audit_walk *w)
{
    return w->report != NULL || w->damages != NULL;
}

enum cs_rc audit_checkpoint(struct cs_log_source *source, const struct cs_note_key *key,
                            struct cs_checkpoint *out, struct cs_err *err)
{
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    CS_TRY(cs_log_source_fetch(source, "checkpoint", &note, err));
    return cs_checkpoint_open(cs_buf_view(&note), key, out, err);
}

/* Damage is reported and reading goes on where it can. */
static void damage(struct reading *r, const struct audit_place *where, const char *code,
                   const char *what)
{
    r->damages++;
    if (r->w->report != NULL)
        audit_finding(r->w->report, AUDIT_INTEGRITY, where, code, "%s", what);
}

/* The hashes of level 0 came with their bundle. */
static enum cs_rc fetch_tile(struct reading *r, struct cs_tlog_tile t, struct cs_bytes *out,
                             struct cs_err *err)
{
    enum cs_rc rc = CS_OK;
    if (t.level > 0 || r->bundle == NULL) {
        rc = cs_log_source_tile(r->w->source, t, &r->tile, err);
        *out = cs_buf_view(&r->tile);
        return rc;
    }
    rc = r->bundle->tile_rc;
    if (rc != CS_OK && err != NULL)
        *err = r->bundle->tile_err;
    *out = cs_buf_view(&r->bundle->tile);
    return rc;
}

/* Compares a tile of the log with what the entries hash to. */
static enum cs_rc compare(void *self, unsigned level, uint64_t index, const struct cs_hash *hashes,
                          struct cs_err *err)
{
    struct reading *r = self;
    char what[160];
    struct cs_bytes tile = cs_bytes(NULL, 0);
    const unsigned width = cs_tlog_width(r->w->head.size, level, index);
    const struct cs_tlog_tile t = {.level = level, .index = index, .width = width};
    if (!is_heard(r->w))
        return CS_OK;
    const enum cs_rc rc = fetch_tile(r, t, &tile, err);
    if (rc != CS_OK && rc != CS_NOT_FOUND && rc != CS_LIMIT)
        return rc;
    if (rc != CS_OK || tile.len < width * 32U) {
        snprintf(what, sizeof(what), "hash tile %llu of level %u is missing or truncated",
                 (unsigned long long)index, level);
        const struct audit_place first = {.has_leaf = true, .leaf = index << 8 << (8 * level)};
        damage(r, &first, "audit.tile_missing", what);
        return CS_OK;
    }
    for (unsigned i = 0; CS_GUARD("audit-tiles") && i < width; i++) {
        struct audit_place where = {.has_leaf = true, .leaf = ((index << 8) + i) << (8 * level)};
        if (memcmp(tile.ptr + i * 32U, hashes[i].b, 32) == 0)
            continue;
        if (level == 0 && r->bundle != NULL)
            where = r->bundle->leaves[i].place;
        snprintf(what, sizeof(what), "hash %u of tile %llu, level %u, does not match the entries",
                 i, (unsigned long long)index, level);
        damage(r, &where, "audit.tile_differs", what);
    }
    return CS_OK;
}

static void check_earlier(struct reading *r, const struct cs_tlog_head *old)
{
    if (old == NULL || old->size != r->edge.size)
        return;
    const struct cs_hash root = cs_tlog_edge_root(&r->edge);
    if (CS_GUARD("audit-earlier") && memcmp(root.b, old->root.b, sizeof(root.b)) != 0)
        damage(r, &(struct audit_place){.has_leaf = true, .leaf = old->size}, "audit.forked",
               "the leaves before this one do not match the earlier checkpoint: the audit log was "
               "rewritten");
}

static enum cs_rc one_leaf(struct reading *r, unsigned i, struct cs_err *err)
{
    const struct cs_tlog_sink sink = {.self = r, .full = compare};
    const struct audit_leaf *l = audit_prefetch_leaf(r->ahead, r->bundle, i);
    if (l->entry == NULL)
        damage(r, &l->place, "audit.entry", "the leaf is not a valid log entry");
    CS_TRY(r->w->leaf(r->w->self, l, err));
    CS_TRY(cs_tlog_edge_append(&r->edge, &r->bundle->hashes[i], &sink, err));
    check_earlier(r, r->w->earlier);
    check_earlier(r, r->w->cosigned);
    if (r->damages == 0) /* else it is no wonder */
        check_earlier(r, r->w->remembered);
    return CS_OK;
}

static enum cs_rc one_bundle(struct reading *r, struct cs_err *err)
{
    struct audit_bundle *b = r->bundle = audit_prefetch_next(r->ahead);
    const uint64_t begin = b->index * CS_TLOG_TILE;
    const struct audit_place where = {.has_leaf = true, .leaf = begin};
    if (b->rc == CS_NOT_FOUND || b->rc == CS_LIMIT) {
        damage(r, &where, "audit.bundle_missing", "the entry bundle is missing or too large");
        return cs_err_code(err, CS_INVALID, "audit.bundle_missing",
                           "the rest of the audit log cannot be read");
    }
    if (b->rc != CS_OK && err != NULL)
        *err = b->err;
    CS_TRY(b->rc);
    if (CS_GUARD("audit-bundle-whole") && b->n < b->width) {
        const struct audit_place first = {.has_leaf = true, .leaf = begin + b->n};
        damage(r, &first, "audit.bundle_damaged", "the entry bundle is truncated or damaged");
        return cs_err_code(err, CS_INVALID, "audit.bundle_damaged",
                           "the rest of the audit log cannot be read");
    }
    for (unsigned i = (unsigned)(r->edge.size - begin); i < b->n; i++)
        CS_TRY(one_leaf(r, i, err));
    if (r->w->progress != NULL)
        audit_progress(r->w->progress, r->w->what, r->edge.size, r->w->head.size);
    return CS_OK;
}

static void check_size(struct reading *r, const struct cs_tlog_head *old)
{
    const struct audit_place end = {.has_leaf = true, .leaf = r->w->head.size};
    if (CS_GUARD("audit-rolled-back") && old != NULL && old->size > r->w->head.size)
        damage(r, &end, "audit.rolled_back",
               "the checkpoint covers fewer leaves than the earlier checkpoint: the audit log was "
               "rolled back");
}

static enum cs_rc finish(struct reading *r, struct cs_err *err)
{
    for (unsigned level = 0; level < CS_TLOG_LEVELS; level++) {
        if (cs_tlog_edge_width(&r->edge, level) > 0)
            CS_TRY(compare(r, level, r->edge.size >> (8 * level) >> 8, r->edge.tiles[level], err));
    }
    const struct cs_hash root = cs_tlog_edge_root(&r->edge);
    const bool same = memcmp(root.b, r->w->head.root.b, sizeof(root.b)) == 0;
    if (CS_GUARD("audit-again") && r->w->again && !same)
        return cs_err_code(err, CS_INVALID, "audit.changed",
                           "the audit log's entries changed between two reads");
    if (CS_GUARD("audit-root") && !same)
        damage(r, NULL, "audit.root_differs",
               "the entries do not match the root hash in the signed checkpoint");
    check_size(r, r->w->earlier);
    if (r->damages == 0)
        check_size(r, r->w->remembered);
    return CS_OK;
}

static enum cs_rc read_all(struct reading *r, struct cs_err *err)
{
    while (r->edge.size < r->w->head.size) {
        if (one_bundle(r, err) == CS_OK)
            continue;
        /* What was reported as damage ends the reading, not the audit. */
        return !r->w->again && (strcmp(err->code, "audit.bundle_missing") == 0 ||
                                strcmp(err->code, "audit.bundle_damaged") == 0)
                   ? CS_OK
                   : err->rc;
    }
    return finish(r, err);
}

enum cs_rc audit_walk(const struct audit_walk *w, struct cs_err *err)
{
    struct reading *r = cs_calloc(1, sizeof(*r));
    if (r == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    r->w = w;
    r->tile = CS_BUF_INIT(TILE_BYTES);
    if (w->below != NULL)
        r->edge = *w->below;
    const struct audit_prefetch_plan plan = {.source = w->source,
                                             .size = w->head.size,
                                             .first = r->edge.size,
                                             .tiles = is_heard(w),
                                             .self = w->self,
                                             .prepare = w->prepare};
    enum cs_rc rc = audit_prefetch_start(&plan, &r->ahead, err);
    if (rc == CS_OK)
        rc = read_all(r, err);
    if (rc == CS_OK && w->end != NULL)
        *w->end = r->edge;
    if (w->damages != NULL)
        *w->damages = r->damages;
    audit_prefetch_stop(r->ahead);
    cs_buf_done(&r->tile);
    cs_free(r);
    return rc;
}
