/* Searches the audit log's bundles for events; see log_positions.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "log_positions.h"

#include "adapter/logsource/key_index.h"
#include "adapter/logsource/tiles.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "tlog/checkpoint.h"

#include "proto/audit.pb-c.h"

#include <string.h>

enum {
    ENTRY_ARENA = 4 << 20,
    NEARBY_BUNDLES = 64 /* read on each side of an event's expected position */
};

struct search {
    struct cs_log_source *log;
    uint64_t size;
    struct cs_log_key_index index;
    struct cs_buf bundle;
    struct cs_arena *a; /* reset for each entry */
    struct log_position *wanted;
    size_t n;
};

static void match_entry(struct search *s, const Cs__Audit__LogEntry *entry, uint64_t leaf)
{
    const Cs__Common__Header *h = NULL;
    for (size_t i = 0; i < s->n; i++) {
        struct log_position *w = &s->wanted[i];
        if (w->found || w->key == NULL ||
            !cs_bytes_eq(cs_field_bytes(&entry->key), cs_bytes_str(w->key)))
            continue;
        h = h != NULL ? h : cs_envelope_header(cs_field_bytes(&entry->value), s->a);
        if (h == NULL)
            return;
        w->found = w->event_id != NULL ? strcmp(h->event_id, w->event_id) == 0
                                       : strcmp(h->event_type, w->type) == 0;
        w->leaf = leaf;
        w->at_ms = w->found ? h->occurred_at_ms : w->at_ms;
    }
}

/* Matches a bundle against all wanted events, and sets *newest_ms to its latest time. */
static enum cs_rc read_bundle(struct search *s, uint64_t bundle, int64_t *newest_ms,
                              struct cs_err *err)
{
    struct cs_log_entries entries;
    CS_TRY(cs_log_source_bundle(s->log, bundle, s->size, &s->bundle, &entries, err));
    *newest_ms = 0;
    for (unsigned i = 0; i < entries.n; i++) {
        ProtobufCMessage *m = NULL;
        cs_arena_reset(s->a);
        if (cs_message_unpack(&cs__audit__log_entry__descriptor, entries.list[i], s->a, &m, NULL) !=
            CS_OK)
            continue;
        const Cs__Audit__LogEntry *entry = (const Cs__Audit__LogEntry *)m;
        *newest_ms = entry->timestamp_ms > *newest_ms ? entry->timestamp_ms : *newest_ms;
        match_entry(s, entry, bundle * CS_TLOG_TILE + i);
    }
    return CS_OK;
}

/* A busy user's key is in thousands of bundles. The log is roughly in the order of time, so a
 * binary search finds the neighborhood, which is then read outward. */
static enum cs_rc find_one(struct search *s, const struct log_position *w, struct cs_err *err)
{
    int64_t newest_ms = 0;
    CS_TRY(cs_log_key_index_find(&s->index, w->key, s->size, err));
    const uint64_t *bundles = s->index.bundles;
    size_t low = 0;
    size_t high = s->index.n;
    while (high - low > 2 && !w->found) {
        const size_t middle = low + (high - low - 1) / 2;
        CS_TRY(read_bundle(s, bundles[middle], &newest_ms, err));
        if (newest_ms < w->at_ms)
            low = middle + 1;
        else
            high = middle + 1;
    }
    for (size_t step = 0; step < NEARBY_BUNDLES && !w->found; step++) {
        if (low + step < s->index.n)
            CS_TRY(read_bundle(s, bundles[low + step], &newest_ms, err));
        if (step < low && !w->found)
            CS_TRY(read_bundle(s, bundles[low - step - 1], &newest_ms, err));
    }
    return CS_OK;
}

static enum cs_rc find_all(struct search *s, struct cs_err *err)
{
    struct cs_checkpoint point;
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    CS_TRY(cs_log_source_fetch(s->log, "checkpoint", &note, err));
    CS_TRY(cs_checkpoint_open(cs_buf_view(&note), NULL, &point, err));
    s->size = point.head.size;
    for (size_t i = 0; i < s->n; i++) {
        if (s->wanted[i].key != NULL && !s->wanted[i].found)
            CS_TRY(find_one(s, &s->wanted[i], err));
    }
    return CS_OK;
}

enum cs_rc log_positions_find(struct call *c, struct log_position *wanted, size_t n,
                              struct cs_err *err)
{
    const char *url = cs_option_text(c->g->options, "log.url");
    const char *ca_file = cs_option_text(c->g->options, "log.ca_file");
    CS_AUTO(cs_log_source) log = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(ENTRY_ARENA);
    if (url[0] == '\0')
        return cs_err_set(err, CS_NOT_FOUND, "the gateway has no audit log URL (log.url)");
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_log_source_open(url, *ca_file == '\0' ? NULL : ca_file, &log, err));
    struct search s = {
        .log = log, .bundle = CS_BUF_INIT(CS_LOG_BUNDLE_BYTES), .a = a, .wanted = wanted, .n = n};
    cs_log_key_index_init(&s.index, log);
    const enum cs_rc rc = find_all(&s, err);
    cs_log_key_index_done(&s.index);
    cs_buf_done(&s.bundle);
    return rc;
}
