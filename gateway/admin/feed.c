/* What the gateway reads: the whole of cs.config, then it, cs.events and cs.results as they come.
 * SPDX-License-Identifier: Apache-2.0 */
#include "activity/follow.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "connections/connections.h"
#include "gateway.h"
#include "relay.h"
#include "requests/event_buffer.h"
#include "submit/hash_result.h"
#include "trust/registry_record.h"

#include "proto/events.pb-c.h"

#include <string.h>
#include <time.h>

enum {
    RECORDS = 256,
    POLL_MS = 200,
    ARENA = 8 << 20,
    MAX_PARTITIONS = 64,
    PING_MS = 2000,
    PUBLISH_MS = 1000
};

struct feed {
    struct gateway *g;
    struct cs_opener *opener;
    struct cs_arena *arena;
    struct cs_kafka_consumer *consumer;
    int64_t config_end;                 /* offset that cs.config had when we began */
    int64_t events_end[MAX_PARTITIONS]; /* the same of cs.events */
    int64_t next_ping_ms;
    unsigned judged; /* generation of the registry that the view was judged by */
    struct view
        *again; /* the view as the newest registry judges it, while it is read; NULL: none */
    unsigned published; /* generation of the registry that is on cs.config */
    int64_t next_publish_ms;
};

/* Between tries while Kafka is away. */
static void back_off(void)
{
    const struct timespec t = {.tv_nsec = 500000000L};
    nanosleep(&t, NULL);
}

/* A little before its end: whoever listened to another gateway goes on here. */
static enum cs_rc place_events(struct feed *f, int partition, struct cs_bus_position *out,
                               struct cs_err *err)
{
    struct gateway *g = f->g;
    int64_t first = 0;
    int64_t end = 0;
    CS_TRY(cs_kafka_producer_range(g->producer, "cs.events", partition, &first, &end, err));
    f->events_end[partition] = end;
    const int64_t from = end - EVENT_BUFFER_TAIL > first ? end - EVENT_BUFFER_TAIL : first;
    *out = (struct cs_bus_position){
        .topic = "cs.events", .partition = partition, .start = CS_BUS_OFFSET, .offset = from};
    event_buffer_begin(g->requests.events, partition, from);
    return CS_OK;
}

static enum cs_rc open_consumer(struct feed *f, struct cs_err *err)
{
    struct cs_bus_position p[2 * MAX_PARTITIONS + 1] = {
        {.topic = "cs.config", .start = CS_BUS_BEGINNING}};
    const struct cs_bus_producer *bus = cs_kafka_producer_port(f->g->producer);
    const struct cs_kafka_options k = cs_connection_kafka(f->g->options, "countersign-gateway");
    int events = 0;
    int64_t low = 0;
    CS_TRY(bus->partitions(bus->self, "cs.events", &events, err));
    CS_TRY(cs_reloader_sync(f->g->live, err));
    f->judged = cs_reloader_generation(f->g->live);
    size_t n = 1;
    for (int i = 0; i < events && i < MAX_PARTITIONS; i++) {
        CS_TRY(place_events(f, i, &p[n++], err));
        p[n++] =
            (struct cs_bus_position){.topic = "cs.results", .partition = i, .start = CS_BUS_END};
    }
    CS_TRY(cs_kafka_consumer_assign(&k, p, n, &f->consumer, err));
    atomic_store(&f->g->submit.partitions, events);
    const struct cs_bus_consumer *c = cs_kafka_consumer_port(f->consumer);
    return c->watermarks(c->self, "cs.config", 0, &low, &f->config_end, err);
}

static void take_config(struct feed *f, const struct cs_event *e)
{
    struct cs_err err = {0};
    if (strcmp(e->type->name, "cs.config.ConfigChanged") != 0)
        return;
    CS_AUTO(cs_trust) trust = cs_reloader_trust(f->g->live);
    const Cs__Config__ConfigChanged *m = (const Cs__Config__ConfigChanged *)e->message;
    if (view_apply(f->g->view, trust, m, &err) != CS_OK)
        cs_log_error("config.ignored", CS_KERR(&err));
    if (f->again != NULL && view_apply(f->again, trust, m, &err) != CS_OK)
        cs_log_warn("config.ignored", CS_KERR(&err));
}

/* What counted under the former registry may count no more: a thaw by an administrator whose key
 * was revoked, a revision under a gateway's stolen key. All of cs.config is read again, beside the
 * view that is in use. */
static void judge_again(struct feed *f)
{
    struct cs_err err = {0};
    const struct cs_bus_consumer *c = cs_kafka_consumer_port(f->consumer);
    const unsigned now = cs_reloader_generation(f->g->live);
    int64_t low = 0;
    int64_t end = 0;
    if (now == f->judged || !view_complete(f->g->view) || !CS_GUARD("gateway-judges-again"))
        return;
    struct view *fresh = view_new();
    if (fresh == NULL || c->watermarks(c->self, "cs.config", 0, &low, &end, &err) != CS_OK ||
        c->seek(c->self, "cs.config", 0, low, &err) != CS_OK) {
        cs_log_warn("config.judged_later", CS_KERR(&err));
        view_free(fresh);
        return;
    }
    view_free(f->again);
    f->again = fresh;
    f->config_end = end;
    f->judged = now;
}

static void take_over(struct feed *f)
{
    if (f->again != NULL)
        view_replace(f->g->view, f->again);
    f->again = NULL;
    view_set_complete(f->g->view);
}

static void take_event(struct feed *f, const struct cs_event *e)
{
    activity_follow_notify(f->g, e);
    if (strcmp(e->type->name, "cs.events.RequestStateChanged") == 0)
        waiters_wake(f->g->requests.waiters, e->header->aggregate_id, e->payload);
    else if (strcmp(e->type->name, "cs.events.DecisionRecorded") == 0)
        waiters_wake(f->g->requests.waiters, e->header->cause_event_id, e->payload);
}

static void keep_news(struct feed *f, const struct cs_record *r, const struct cs_event *e)
{
    struct event_buffer_item one = {.partition = r->partition, .offset = r->offset};
    if (e == NULL || strcmp(e->type->name, "cs.events.RequestStateChanged") != 0) {
        event_buffer_add(f->g->requests.events, r->partition, r->offset, NULL);
        return;
    }
    const Cs__Events__RequestStateChanged *m = (const Cs__Events__RequestStateChanged *)e->message;
    one.at_ms = e->header->occurred_at_ms;
    /* A waiting request stays queued while the scheduler retries its job; see request_state. */
    const bool retry = m->previous == CS__EVENTS__STATE__STATE_QUEUED &&
                       m->state == CS__EVENTS__STATE__STATE_SIGNING && m->waiting_code[0] != '\0';
    one.state = (int)(retry ? m->previous : m->state);
    const bool whole = cs_uuid_parse(m->organization_id, one.organization, NULL) == CS_OK &&
                       cs_uuid_parse(m->request_id, one.request, NULL) == CS_OK &&
                       cs_uuid_parse(m->project_id, one.project, NULL) == CS_OK &&
                       cs_uuid_parse(m->policy_id, one.policy, NULL) == CS_OK &&
                       m->submitter != NULL &&
                       cs_uuid_parse(m->submitter->user_id, one.submitter, NULL) == CS_OK;
    event_buffer_add(f->g->requests.events, r->partition, r->offset, whole ? &one : NULL);
}

/* Of before our start: it is read for those who listened elsewhere. */
static bool is_past(const struct feed *f, const struct cs_record *r)
{
    return strcmp(r->topic, "cs.events") == 0 && r->partition < MAX_PARTITIONS &&
           r->offset < f->events_end[r->partition];
}

static void take(struct feed *f, const struct cs_record *r)
{
    struct cs_err err = {0};
    struct cs_event e;
    const bool config = strcmp(r->topic, "cs.config") == 0;
    const bool passed = cs_is_padding(r->key, r->value) ||
                        cs_registry_record_is_bare(r->topic, r->value, f->arena) ||
                        (!config && strcmp(cs_envelope_peek(r->value, f->arena).type,
                                           "cs.events.RequestAuthorized") == 0);
    const enum cs_rc rc =
        passed ? CS_OK : cs_open(f->opener, r->value, r->topic, r->partition, f->arena, &e, &err);
    if (rc != CS_OK && !is_past(f, r)) /* keys of that time may count no more */
        cs_log_error("feed.ignored", CS_KS("topic", r->topic), CS_KI("offset", r->offset),
                     CS_KS("code", err.code), CS_KERR(&err));
    if (rc == CS_OK && config && !passed)
        take_config(f, &e);
    else if (rc == CS_OK && !passed)
        take_event(f, &e);
    if (!config)
        keep_news(f, r, rc == CS_OK && !passed ? &e : NULL);
    if (config && r->offset + 1 >= f->config_end)
        take_over(f);
}

/* With what is missing of the configuration meanwhile. */
static void say_away(struct gateway *g, const char *why)
{
    const int64_t waiting = relay_waiting(g->admin.relay);
    char text[200];
    if (waiting == 0 ||
        cs_strf(text, sizeof(text), NULL, "%lld configuration changes are waiting: %.120s",
                (long long)waiting, why) != CS_OK)
        cs_app_check(g->app, "kafka", false, why);
    else
        cs_app_check(g->app, "kafka", false, text);
}

static void ping(struct feed *f)
{
    struct cs_err err = {0};
    if (cs_monotonic_ms() < f->next_ping_ms)
        return;
    if (cs_kafka_producer_ping(f->g->producer, PING_MS, &err) == CS_OK)
        cs_app_check(f->g->app, "kafka", true, "");
    else
        say_away(f->g, err.msg);
    f->next_ping_ms = cs_monotonic_ms() + PING_MS;
}

/* Whoever verifies the log years later needs each registry that was in force. */
static void publish_registry(struct feed *f)
{
    struct cs_err err = {0};
    cs_reloader_poll(f->g->live);
    const unsigned now = cs_reloader_generation(f->g->live);
    if (now == f->published || cs_monotonic_ms() < f->next_publish_ms)
        return;
    f->next_publish_ms = cs_monotonic_ms() + PUBLISH_MS;
    const enum cs_rc rc = wiring_publish_registry(f->g, &err);
    if (rc == CS_OK)
        f->published = now;
    cs_app_check(f->g->app, "registry", rc == CS_OK, err.msg);
}

static void follow(struct feed *f)
{
    static struct cs_record records[RECORDS];
    const struct cs_bus_consumer *c = cs_kafka_consumer_port(f->consumer);
    if (f->config_end == 0)
        view_set_complete(f->g->view);
    while (!atomic_load(&f->g->stop)) {
        struct cs_err err = {0};
        size_t n = 0;
        if (c->poll(c->self, records, RECORDS, POLL_MS, &n, &err) != CS_OK)
            cs_log_warn("feed.poll", CS_KERR(&err));
        for (size_t i = 0; i < n; i++) {
            if (strcmp(records[i].topic, "cs.results") == 0)
                hash_result_consume(f->g->requests.waiters, f->opener, &records[i], f->arena);
            else
                take(f, &records[i]);
            cs_arena_reset(f->arena);
        }
        ping(f);
        publish_registry(f);
        judge_again(f);
        cs_app_check(f->g->app, "configuration", view_complete(f->g->view), "still loading");
    }
}

void *feed_run(void *arg)
{
    struct gateway *g = arg;
    struct feed f = {.g = g, .opener = cs_opener_follow(g->live), .arena = cs_arena_new(ARENA)};
    struct cs_err err = {0};
    if (f.opener == NULL || f.arena == NULL) {
        cs_err_set(&err, CS_NOMEM, "out of memory");
        cs_app_fail(g->app, &err);
    } else {
        while (!atomic_load(&g->stop) && open_consumer(&f, &err) != CS_OK) {
            cs_log_warn("feed.wait", CS_KERR(&err));
            cs_app_check(g->app, "kafka", false, err.msg);
            back_off();
        }
        if (f.consumer != NULL && !atomic_load(&g->stop))
            follow(&f);
    }
    view_free(f.again);
    cs_kafka_consumer_close(f.consumer);
    cs_opener_free(f.opener);
    cs_arena_free(f.arena);
    return NULL;
}
