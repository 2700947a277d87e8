/* Looks up leaves in the log's index and verifies their inclusion proofs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_index_read.h"

#include "adapter/logsource/key_index.h"
#include "adapter/logsource/tiles.h"
#include "base/guard.h"
#include "base/mem.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "tlog/edge.h"

#include "proto/audit.pb-c.h"

#include <string.h>

enum { LEAF_ARENA = 64 << 20, TILES = 64 };
static const char registries[] = "cs.config.RegistryPublished";

/* A cached tile. Inclusion proofs read the same few tiles repeatedly. */
struct kept_tile {
    struct cs_tlog_tile t;
    struct cs_hash hashes[CS_TLOG_TILE];
};

struct audit_index_read {
    struct cs_log_source *source;
    struct cs_tlog_head head;
    struct cs_arena *arena;
    struct cs_log_key_index places;
    struct cs_buf bundle;
    struct kept_tile tiles[TILES];
    size_t n_tiles;
};

static enum cs_rc read_tile(void *self, const struct cs_tlog_tile *t, struct cs_hash *out,
                            struct cs_err *err)
{
    struct audit_index_read *p = self;
    const struct cs_tlog_tiles tiles = cs_log_source_tiles(p->source);
    for (size_t i = 0; i < p->n_tiles && i < TILES; i++) {
        const struct kept_tile *k = &p->tiles[i];
        if (k->t.level != t->level || k->t.index != t->index || k->t.width != t->width)
            continue;
        memcpy(out, k->hashes, t->width * sizeof(*out));
        return CS_OK;
    }
    CS_TRY(tiles.read(tiles.self, t, out, err));
    struct kept_tile *k = &p->tiles[p->n_tiles++ % TILES];
    k->t = *t;
    memcpy(k->hashes, out, t->width * sizeof(*out));
    return CS_OK;
}

static enum cs_rc prove(struct audit_index_read *p, const struct audit_leaf *l, struct cs_err *err)
{
    const struct cs_tlog_tiles tiles = {.self = p, .read = read_tile};
    const struct cs_hash leaf = cs_tlog_leaf(l->bytes);
    struct cs_tlog_proof proof;
    CS_TRY(cs_tlog_prove_inclusion(&tiles, l->index, p->head.size, &proof, err));
    return CS_GUARD("audit-pick-proof")
               ? cs_tlog_check_inclusion(&leaf, l->index, &p->head, &proof, err)
               : CS_OK;
}

/* --- leaves ----------------------------------------------------------------------------------- */

static bool is_registry(const Cs__Audit__LogEntry *e, struct cs_arena *a)
{
    struct cs_raw_envelope raw;
    return strcmp(e->topic, "cs.config") == 0 &&
           cs_envelope_parse(cs_bytes(e->value.data, e->value.len), 0, a, &raw, NULL) == CS_OK &&
           strcmp(raw.type, registries) == 0;
}

static bool wanted(const Cs__Audit__LogEntry *e, const char *key, struct cs_arena *a)
{
    if (strcmp(key, "cs.config") == 0)
        return strcmp(e->topic, key) == 0;
    if (strcmp(key, registries) == 0)
        return is_registry(e, a);
    return cs_bytes_eq(cs_bytes(e->key.data, e->key.len), cs_bytes_str(key)) ||
           cs_uses_name(cs_bytes(e->value.data, e->value.len), key, a);
}

/* Parses the leaf. Returns false if it is unreadable or does not match 'key'. */
static bool parse_if_wanted(struct audit_index_read *p, const char *key, struct audit_leaf *l)
{
    ProtobufCMessage *m = NULL;
    cs_arena_reset(p->arena);
    if (cs_message_unpack(&cs__audit__log_entry__descriptor, l->bytes, p->arena, &m, NULL) != CS_OK)
        return false;
    l->entry = (const Cs__Audit__LogEntry *)m;
    l->arena = p->arena;
    l->place = (struct audit_place){.has_leaf = true,
                                    .leaf = l->index,
                                    .topic = l->entry->topic,
                                    .partition = l->entry->partition,
                                    .offset = l->entry->offset,
                                    .at_ms = l->entry->timestamp_ms};
    return wanted(l->entry, key, p->arena);
}

enum cs_rc audit_index_read(struct audit_index_read *p, const char *key, void *self,
                            enum cs_rc (*fn)(void *self, const struct audit_leaf *l,
                                             struct cs_err *err),
                            struct cs_err *err)
{
    CS_TRY(cs_log_key_index_find(&p->places, key, p->head.size, err));
    for (size_t b = 0; b < p->places.n; b++) {
        struct cs_log_entries entries;
        const uint64_t bundle = p->places.bundles[b];
        CS_TRY(cs_log_source_bundle(p->source, bundle, p->head.size, &p->bundle, &entries, err));
        for (unsigned i = 0; i < entries.n; i++) {
            struct audit_leaf l = {.index = bundle * CS_TLOG_TILE + i, .bytes = entries.list[i]};
            if (!parse_if_wanted(p, key, &l))
                continue;
            CS_TRY(prove(p, &l, err));
            CS_TRY(fn(self, &l, err));
        }
    }
    return CS_OK;
}

/* --- opening ---------------------------------------------------------------------------------- */

static enum cs_rc collect_registry(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    struct audit_opened *o = self;
    return audit_trust_learn(&o->trust, cs_bytes(l->entry->value.data, l->entry->value.len),
                             l->arena, err);
}

/* Findings are left to a full read of the log. Here they only mean that the index is unusable. */
static enum cs_rc check_signature(struct audit_opened *o, const struct audit_question *q,
                                  struct cs_err *err)
{
    CS_AUTO(audit_report) silent = audit_report_new(stderr, true);
    if (silent == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(audit_signature(o, q, cs_buf_view(&o->note), silent, err));
    return audit_is_clean(silent)
               ? CS_OK
               : cs_err_set(err, CS_DENIED, "the checkpoint has no valid signature");
}

static enum cs_rc prepare(struct audit_index_read *p, const struct audit_question *q,
                          struct audit_opened *o, struct cs_err *err)
{
    CS_TRY(audit_open_begin(q, o, err));
    CS_TRY(cs_log_source_fetch(o->source, "checkpoint", &o->note, err));
    CS_TRY(cs_checkpoint_open(cs_buf_view(&o->note), NULL, &o->checkpoint, err));
    p->source = o->source;
    cs_log_key_index_init(&p->places, p->source);
    p->head = o->checkpoint.head;
    CS_TRY(audit_index_read(p, registries, o, collect_registry, err));
    CS_TRY(audit_registry(o, q, err));
    return check_signature(o, q, err);
}

enum cs_rc audit_index_read_open(const struct audit_question *q, struct audit_opened *o,
                                 struct audit_index_read **out, struct cs_err *err)
{
    CS_AUTO(audit_index_read) p = cs_calloc(1, sizeof(*p));
    memset(o, 0, sizeof(*o));
    if (p == NULL || (p->arena = cs_arena_new(LEAF_ARENA)) == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    p->bundle = CS_BUF_INIT(CS_LOG_BUNDLE_BYTES);
    CS_TRY(prepare(p, q, o, err));
    *out = CS_STEAL(p);
    return CS_OK;
}

void audit_index_read_close(struct audit_index_read *p)
{
    if (p == NULL)
        return;
    cs_arena_free(p->arena);
    cs_log_key_index_done(&p->places);
    cs_buf_done(&p->bundle);
    cs_free(p);
}

void audit_index_read_freep(struct audit_index_read **p)
{
    audit_index_read_close(*p);
    *p = NULL;
}

void audit_index_read_print_fallback(const struct audit_opened *o, const char *why)
{
    if (o->checkpoint.head.size > 0)
        fprintf(stderr, "countersign: %s; reading the whole audit log", why);
}
