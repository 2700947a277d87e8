/* Feeds the log's records to the final states, the key index and the usage counts; see index.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "index.h"

#include "base/file.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/message.h"
#include "tlog/entry.h"

#include "proto/audit.pb-c.h"

#include <string.h>

enum { USES_MAX = 8 << 20, BUNDLE_MAX = CS_TLOG_TILE * (CS_TLOG_ENTRY_MAX + 2), ARENA = 4 << 20 };

struct index {
    struct event_decoder *events;
    struct final_states *finals;
    struct key_index *places;
    struct key_usage uses;
    char uses_path[512];
};

enum cs_rc index_add(struct index *x, const struct cs_record *r, uint64_t leaf, struct cs_err *err)
{
    struct cs_event e;
    CS_TRY(key_index_add(x->places, r, leaf, err));
    /* Only the key index lacks this leaf, because it was lost or does not reach this far. */
    if (leaf < final_states_through(x->finals) && leaf < x->uses.through)
        return CS_OK;
    if (!event_decoder_decode(x->events, r, &e))
        return CS_OK;
    if (leaf >= final_states_through(x->finals))
        CS_TRY(final_states_add(x->finals, &e, leaf, err));
    return leaf >= x->uses.through ? key_usage_add(&x->uses, &e, err) : CS_OK;
}

enum cs_rc index_commit(struct index *x, uint64_t size, struct cs_err *err)
{
    x->uses.through = size;
    CS_TRY(key_index_commit(x->places, err));
    return final_states_commit(x->finals, size, err);
}

enum cs_rc index_save(struct index *x, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(USES_MAX);
    CS_TRY(key_usage_format(&x->uses, &text, err));
    return cs_file_write_atomic(x->uses_path, text.ptr, text.len, 0644, err);
}

static enum cs_rc add_entry(struct index *x, struct cs_bytes entry, uint64_t leaf,
                            struct cs_arena *a, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    cs_arena_reset(a);
    CS_TRY(cs_message_unpack(&cs__audit__log_entry__descriptor, entry, a, &m, err));
    const Cs__Audit__LogEntry *l = (const Cs__Audit__LogEntry *)m;
    const struct cs_record r = {.topic = l->topic,
                                .partition = l->partition,
                                .offset = l->offset,
                                .key = cs_bytes(l->key.data, l->key.len),
                                .value = cs_bytes(l->value.data, l->value.len)};
    return index_add(x, &r, leaf, err);
}

static enum cs_rc add_bundle(struct index *x, struct store *store, uint64_t from,
                             struct cs_buf *bytes, struct cs_arena *a, struct cs_err *err)
{
    struct cs_bytes entries[CS_TLOG_TILE];
    const uint64_t bundle = from / CS_TLOG_TILE;
    size_t n = 0;
    CS_TRY(store_read_bundle(store, bundle, bytes, entries, &n, err));
    for (size_t i = from % CS_TLOG_TILE; i < n; i++)
        CS_TRY(add_entry(x, entries[i], bundle * CS_TLOG_TILE + i, a, err));
    return CS_OK;
}

static enum cs_rc catch_up(struct index *x, struct store *store, struct cs_err *err)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(BUNDLE_MAX);
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    const uint64_t size = store_size(store);
    const uint64_t done[] = {final_states_through(x->finals), x->uses.through,
                             key_index_through(x->places)};
    uint64_t from = size;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < sizeof(done) / sizeof(done[0]); i++)
        from = done[i] < from ? done[i] : from;
    while (from < size) {
        CS_TRY(add_bundle(x, store, from, &bytes, a, err));
        from = (from / CS_TLOG_TILE + 1) * CS_TLOG_TILE;
    }
    return index_commit(x, size, err);
}

/* A damaged file is derived from the log again. The baselines of the HSM's counters are then
 * lost, which is logged. */
static enum cs_rc load_uses(struct index *x, uint64_t size, struct cs_err *err)
{
    struct cs_err why = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(USES_MAX);
    const enum cs_rc rc = cs_file_read(x->uses_path, &text, err);
    if (rc == CS_NOT_FOUND)
        return CS_OK;
    CS_TRY(rc);
    if (key_usage_parse(cs_buf_view(&text), &x->uses, &why) == CS_OK && x->uses.through <= size)
        return CS_OK;
    key_usage_done(&x->uses);
    cs_log_error("uses.lost", CS_KS("file", x->uses_path), CS_KERR(&why));
    return CS_OK;
}

static enum cs_rc open_indexes(struct index *x, const struct index_options *o, struct store *store,
                               struct cs_err *err)
{
    CS_TRY(cs_strf(x->uses_path, sizeof(x->uses_path), err, "%s/uses", o->directory));
    CS_TRY(event_decoder_open(o->root, o->registry, &x->events, err));
    if (o->newer != NULL)
        CS_TRY(event_decoder_use(x->events, o->newer, err));
    CS_TRY(final_states_open(o->directory, store_size(store), &x->finals, err));
    /* An empty index of final states means that the log was rebuilt (which deletes that file) or
     * replaced. The old key index would then hide records, so it is reset too. */
    const uint64_t known = final_states_through(x->finals) == 0 ? 0 : store_size(store);
    CS_TRY(key_index_open(o->directory, known, &x->places, err));
    CS_TRY(load_uses(x, store_size(store), err));
    return catch_up(x, store, err);
}

enum cs_rc index_open(const struct index_options *o, struct store *store, struct index **out,
                      struct cs_err *err)
{
    struct index *x = cs_calloc(1, sizeof(*x));
    if (x == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = open_indexes(x, o, store, err);
    if (rc != CS_OK)
        index_close(x);
    else
        *out = x;
    return rc;
}

void index_close(struct index *x)
{
    if (x == NULL)
        return;
    event_decoder_close(x->events);
    final_states_close(x->finals);
    key_index_close(x->places);
    key_usage_done(&x->uses);
    cs_free(x);
}

uint64_t index_registry(const struct index *x)
{
    return event_decoder_registry(x->events);
}

const struct final_states *index_finals(const struct index *x)
{
    return x->finals;
}

const struct key_index *index_places(const struct index *x)
{
    return x->places;
}

struct key_usage *index_uses(struct index *x)
{
    return &x->uses;
}
