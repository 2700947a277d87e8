/* Reads trust registries from cs.config; see registry_feed.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "topics/registry_feed.h"

#include "base/clock.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "base/wait.h"
#include "connections/connections.h"
#include "trust/registry_record.h"

enum {
    RECORDS = 64,
    POLL_MS = 200,
    ARENA = 4 << 20,
    PING_MS = 5000,
    STALLED_MS = 10000 /* a sync fails if no record arrives for this long */
};

static const char topic[] = "cs.config";

struct registry_feed {
    struct cs_reloader *live; /* owns this feed */
    struct cs_kafka_consumer *consumer;
    /* Asks for the topic's end and sends nothing. On the consumer's connection, each such request
     * would wait behind a fetch. */
    struct cs_kafka_producer *producer;
    struct cs_arena *arena;
    struct cs_periodic *thread;
    pthread_mutex_t lock; /* guards 'next' */
    pthread_cond_t advanced;
    int64_t next; /* the records below this offset have been offered to the reloader */
};

static void offer_record(struct registry_feed *f, const struct cs_record *r)
{
    struct cs_bytes envelope;
    if (cs_registry_record_read(r->value, f->arena, &envelope) != CS_REGISTRY_RECORD_NONE)
        cs_reloader_offer(f->live, envelope, topic);
    cs_arena_reset(f->arena);
}

static int64_t poll_topic(void *feed)
{
    struct registry_feed *f = feed;
    const struct cs_bus_consumer *c = cs_kafka_consumer_port(f->consumer);
    struct cs_record records[RECORDS];
    struct cs_err err = {0};
    size_t n = 0;
    if (c->poll(c->self, records, RECORDS, POLL_MS, &n, &err) != CS_OK) {
        cs_log_warn("trust.poll", CS_KERR(&err));
        return STALLED_MS;
    }
    for (size_t i = 0; i < n; i++)
        offer_record(f, &records[i]);
    if (n > 0) {
        pthread_mutex_lock(&f->lock);
        f->next = records[n - 1].offset + 1;
        pthread_cond_broadcast(&f->advanced);
        pthread_mutex_unlock(&f->lock);
    }
    return 0;
}

static enum cs_rc wait_for_offset(struct registry_feed *f, int64_t end, struct cs_err *err)
{
    bool advancing = true;
    pthread_mutex_lock(&f->lock);
    while (f->next < end && advancing)
        advancing = cs_cond_wait(&f->advanced, &f->lock, cs_monotonic_ms() + STALLED_MS);
    const int64_t next = f->next;
    pthread_mutex_unlock(&f->lock);
    if (next >= end)
        return CS_OK;
    return cs_err_set(err, CS_RETRY,
                      "reading stopped at offset %lld of %lld; check that Kafka's ACLs allow this "
                      "daemon to read the topic",
                      (long long)next, (long long)end);
}

static enum cs_rc read_to_end(struct registry_feed *f, struct cs_err *err)
{
    int64_t first = 0;
    int64_t end = 0;
    CS_TRY(cs_kafka_producer_ping(f->producer, PING_MS, err));
    CS_TRY(cs_kafka_producer_range(f->producer, topic, 0, &first, &end, err));
    return first == end ? CS_OK : wait_for_offset(f, end, err);
}

static enum cs_rc sync_feed(void *feed, struct cs_err *err)
{
    struct cs_err why = {0};
    if (read_to_end(feed, &why) == CS_OK)
        return CS_OK;
    return cs_err_code(err, CS_RETRY, "trust.unavailable",
                       "cannot check cs.config in Kafka for a newer trust registry: %.400s",
                       why.msg);
}

static void close_feed(void *feed)
{
    struct registry_feed *f = feed;
    cs_periodic_stop(f->thread);
    cs_kafka_consumer_close(f->consumer);
    cs_kafka_producer_close(f->producer);
    cs_arena_free(f->arena);
    pthread_cond_destroy(&f->advanced);
    pthread_mutex_destroy(&f->lock);
    cs_free(f);
}

/* Reading a registry twice is harmless, so the feed starts again wherever the topic begins now. */
static bool restart_at_first_offset(void *ctx, const struct cs_kafka_lost *what)
{
    (void)ctx, (void)what;
    return true;
}

static enum cs_rc start_feed(const struct cs_options *options, struct cs_reloader *live,
                             struct cs_err *err)
{
    const struct cs_bus_position start = {.topic = topic, .start = CS_BUS_BEGINNING};
    struct cs_kafka_options kafka = cs_connection_kafka(options, "countersign-registry");
    struct registry_feed *f = cs_calloc(1, sizeof(*f));
    if (f == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    f->live = live;
    pthread_mutex_init(&f->lock, NULL);
    cs_cond_init(&f->advanced);
    cs_reloader_set_source(
        live, &(struct cs_registry_source){.self = f, .sync = sync_feed, .close = close_feed});
    f->arena = cs_arena_new(ARENA);
    if (f->arena == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    kafka.lost = restart_at_first_offset;
    CS_TRY(cs_kafka_producer_open(&kafka, &f->producer, err));
    CS_TRY(cs_kafka_consumer_assign(&kafka, &start, 1, &f->consumer, err));
    return cs_periodic_start(poll_topic, f, &f->thread, err);
}

enum cs_rc cs_registry_feed_open(const struct cs_options *options,
                                 const struct cs_reloader_options *files, struct cs_reloader **out,
                                 struct cs_err *err)
{
    CS_AUTO(cs_reloader) live = NULL;
    struct cs_reloader_options o = *files;
    struct cs_err why = {0};
    o.allow_unlisted_key = true;
    CS_TRY(cs_reloader_open(&o, &live, err));
    CS_TRY(start_feed(options, live, err));
    if (!cs_reloader_key_is_listed(live) && cs_reloader_sync(live, &why) != CS_OK)
        cs_log_warn("trust.sync", CS_KS("code", why.code), CS_KERR(&why));
    CS_TRY(cs_reloader_check_key(live, err));
    *out = CS_STEAL(live);
    return CS_OK;
}
