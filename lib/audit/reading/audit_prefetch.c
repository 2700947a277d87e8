/* Passes bundles from the worker threads to the verifying thread through a ring buffer.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_prefetch.h"

#include "adapter/logsource/tiles.h"
#include "base/mem.h"
#include "codec/message.h"
#include "tlog/edge.h"
#include "tlog/entry.h"

#include "proto/audit.pb-c.h"

#include <pthread.h>
#include <sched.h>
#include <string.h>

enum {
    THREADS = 16,
    TILE_BYTES = CS_TLOG_TILE * 32,
    BUNDLE_BYTES = CS_TLOG_TILE * (CS_TLOG_ENTRY_MAX + 2),
    LEAF_ARENA = 64 << 20, /* memory limit for one leaf */
    /* Past this much memory, the caller's thread parses the remaining leaves. */
    BUNDLE_ARENA = 16 << 20
};

struct worker {
    struct audit_prefetch *a;
    struct audit_thread_context hand;
    pthread_t thread;
};

struct audit_prefetch {
    struct audit_prefetch_plan plan;
    struct audit_thread_context mine; /* for the caller's thread */
    struct cs_arena *late;            /* for leaves that the caller's thread parses */
    struct cs_arena *judging;
    struct worker workers[THREADS];
    size_t n_workers;
    struct audit_bundle *ring;
    size_t n_ring;
    pthread_mutex_t lock; /* guards everything below */
    pthread_cond_t room;
    pthread_cond_t filled;
    uint64_t claimed; /* the next bundle to read */
    uint64_t given;   /* the next bundle to return; the caller is using the previous one */
    bool stopped;
    bool *full; /* indexed by ring slot */
};

/* Splits a bundle into entries and returns how many of the expected 'width' it has. A full
 * bundle may replace a partial one, because their first entries are the same. */
static unsigned split(struct cs_bytes all, unsigned width, struct cs_bytes entries[CS_TLOG_TILE])
{
    size_t at = 0;
    unsigned n = 0;
    if (cs_tlog_bundle_read(all, width, entries, NULL) == CS_OK ||
        cs_tlog_bundle_read(all, CS_TLOG_TILE, entries, NULL) == CS_OK)
        return width;
    for (; n < width && all.len - at >= 2; n++) {
        const size_t len = (size_t)all.ptr[at] << 8 | all.ptr[at + 1];
        if (all.len - at - 2 < len)
            break;
        entries[n] = cs_bytes(all.ptr + at + 2, len);
        at += 2 + len;
    }
    return n < width ? n : width - 1; /* trailing bytes: the last entry's end is uncertain */
}

static void parse_leaf(const struct audit_prefetch *a, const struct audit_thread_context *hand,
                       struct cs_arena *kept, struct audit_leaf *l)
{
    ProtobufCMessage *m = NULL;
    l->arena = kept;
    l->place = (struct audit_place){.has_leaf = true, .leaf = l->index};
    if (cs_message_unpack(&cs__audit__log_entry__descriptor, l->bytes, kept, &m, NULL) != CS_OK)
        return;
    l->entry = (const Cs__Audit__LogEntry *)m;
    l->place.topic = l->entry->topic;
    l->place.partition = l->entry->partition;
    l->place.offset = l->entry->offset;
    l->place.at_ms = l->entry->timestamp_ms;
    if (a->plan.prepare != NULL) {
        cs_arena_reset(hand->scratch);
        l->prepared = a->plan.prepare(a->plan.self, hand, l);
    }
}

static void read_entries(const struct audit_prefetch *a, const struct audit_thread_context *hand,
                         struct audit_bundle *b)
{
    struct cs_bytes entries[CS_TLOG_TILE];
    b->n = split(cs_buf_view(&b->bytes), b->width, entries);
    cs_arena_reset(b->kept);
    for (unsigned i = 0; i < b->n; i++) {
        b->leaves[i] =
            (struct audit_leaf){.index = b->index * CS_TLOG_TILE + i, .bytes = entries[i]};
        b->ready[i] = b->leaves[i].index >= a->plan.first && cs_arena_taken(b->kept) < BUNDLE_ARENA;
        if (b->leaves[i].index < a->plan.first)
            continue;
        b->hashes[i] = cs_tlog_leaf(entries[i]);
        if (b->ready[i])
            parse_leaf(a, hand, b->kept, &b->leaves[i]);
    }
}

static void fetch_bundle(const struct audit_prefetch *a, const struct audit_thread_context *hand,
                         uint64_t index, struct audit_bundle *b)
{
    const unsigned width = cs_tlog_width(a->plan.size, 0, index);
    const struct cs_tlog_tile entries = {.entries = true, .index = index, .width = width};
    const struct cs_tlog_tile hashes = {.index = index, .width = width};
    b->index = index;
    b->width = width;
    b->n = 0;
    b->err = (struct cs_err){0};
    b->rc = cs_log_source_tile(hand->source, entries, &b->bytes, &b->err);
    if (b->rc == CS_OK)
        read_entries(a, hand, b);
    if (b->rc == CS_OK && a->plan.tiles)
        b->tile_rc = cs_log_source_tile(hand->source, hashes, &b->tile, &b->tile_err);
}

static uint64_t bundles(const struct audit_prefetch *a)
{
    return a->plan.size / CS_TLOG_TILE + (a->plan.size % CS_TLOG_TILE != 0 ? 1 : 0);
}

static void *run_worker(void *self)
{
    const struct worker *w = self;
    struct audit_prefetch *a = w->a;
    pthread_mutex_lock(&a->lock);
    for (;;) {
        /* The caller is still using one slot of the ring. */
        while (!a->stopped && a->claimed < bundles(a) && a->claimed + 1 >= a->given + a->n_ring)
            pthread_cond_wait(&a->room, &a->lock);
        if (a->stopped || a->claimed >= bundles(a))
            break;
        const uint64_t index = a->claimed++;
        pthread_mutex_unlock(&a->lock);
        fetch_bundle(a, &w->hand, index, &a->ring[index % a->n_ring]);
        pthread_mutex_lock(&a->lock);
        a->full[index % a->n_ring] = true;
        pthread_cond_signal(&a->filled);
    }
    pthread_mutex_unlock(&a->lock);
    return NULL;
}

static size_t processors(void)
{
    cpu_set_t set;
    if (sched_getaffinity(0, sizeof(set), &set) != 0)
        return 1;
    const size_t n = (size_t)CPU_COUNT(&set);
    return n < THREADS ? n : THREADS;
}

/* Starts one worker per processor, or fewer if resources run out. */
static void start_workers(struct audit_prefetch *a)
{
    const size_t n = processors();
    while (a->n_workers < n && a->n_workers < bundles(a) - a->given) {
        struct worker *w = &a->workers[a->n_workers];
        w->a = a;
        w->hand.scratch = cs_arena_new(LEAF_ARENA);
        if (w->hand.scratch == NULL ||
            cs_log_source_again(a->plan.source, &w->hand.source, NULL) != CS_OK ||
            pthread_create(&w->thread, NULL, run_worker, w) != 0) {
            cs_arena_free(w->hand.scratch);
            cs_log_source_close(w->hand.source);
            break;
        }
        a->n_workers++;
    }
}

static enum cs_rc make_ring(struct audit_prefetch *a, struct cs_err *err)
{
    a->n_ring = 2 * processors() + 1;
    a->ring = cs_calloc(a->n_ring, sizeof(*a->ring));
    a->full = cs_calloc(a->n_ring, sizeof(*a->full));
    bool made = a->ring != NULL && a->full != NULL && a->mine.scratch != NULL && a->late != NULL &&
                a->judging != NULL;
    for (size_t i = 0; made && i < a->n_ring; i++) {
        a->ring[i].bytes = CS_BUF_INIT(BUNDLE_BYTES);
        a->ring[i].tile = CS_BUF_INIT(TILE_BYTES);
        a->ring[i].kept = cs_arena_new((size_t)BUNDLE_ARENA + LEAF_ARENA);
        made = a->ring[i].kept != NULL;
    }
    return made ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

enum cs_rc audit_prefetch_start(const struct audit_prefetch_plan *plan, struct audit_prefetch **out,
                                struct cs_err *err)
{
    struct audit_prefetch *a = cs_calloc(1, sizeof(*a));
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    a->plan = *plan;
    a->mine =
        (struct audit_thread_context){.source = plan->source, .scratch = cs_arena_new(LEAF_ARENA)};
    a->late = cs_arena_new(LEAF_ARENA);
    a->judging = cs_arena_new(LEAF_ARENA);
    a->given = a->claimed = plan->first / CS_TLOG_TILE;
    pthread_mutex_init(&a->lock, NULL);
    pthread_cond_init(&a->room, NULL);
    pthread_cond_init(&a->filled, NULL);
    const enum cs_rc rc = make_ring(a, err);
    if (rc != CS_OK) {
        audit_prefetch_stop(a);
        return rc;
    }
    start_workers(a);
    *out = a;
    return CS_OK;
}

void audit_prefetch_stop(struct audit_prefetch *a)
{
    if (a == NULL)
        return;
    pthread_mutex_lock(&a->lock);
    a->stopped = true;
    pthread_cond_broadcast(&a->room);
    pthread_mutex_unlock(&a->lock);
    for (size_t i = 0; i < a->n_workers; i++) {
        pthread_join(a->workers[i].thread, NULL);
        cs_log_source_close(a->workers[i].hand.source);
        cs_arena_free(a->workers[i].hand.scratch);
    }
    for (size_t i = 0; a->ring != NULL && i < a->n_ring; i++) {
        cs_buf_done(&a->ring[i].bytes);
        cs_buf_done(&a->ring[i].tile);
        cs_arena_free(a->ring[i].kept);
    }
    cs_free(a->ring);
    cs_free(a->full);
    cs_arena_free(a->mine.scratch);
    cs_arena_free(a->late);
    cs_arena_free(a->judging);
    pthread_mutex_destroy(&a->lock);
    pthread_cond_destroy(&a->room);
    pthread_cond_destroy(&a->filled);
    cs_free(a);
}

struct audit_bundle *audit_prefetch_next(struct audit_prefetch *a)
{
    const size_t at = a->given % a->n_ring;
    if (a->n_workers == 0) {
        fetch_bundle(a, &a->mine, a->given++, &a->ring[at]);
        return &a->ring[at];
    }
    pthread_mutex_lock(&a->lock);
    while (!a->full[at])
        pthread_cond_wait(&a->filled, &a->lock);
    a->full[at] = false;
    a->given++;
    pthread_cond_broadcast(&a->room);
    pthread_mutex_unlock(&a->lock);
    return &a->ring[at];
}

struct audit_leaf *audit_prefetch_leaf(struct audit_prefetch *a, struct audit_bundle *b, unsigned i)
{
    struct audit_leaf *l = &b->leaves[i];
    if (!b->ready[i]) {
        cs_arena_reset(a->late);
        parse_leaf(a, &a->mine, a->late, l);
    }
    cs_arena_reset(a->judging);
    l->arena = a->judging;
    return l;
}
