/* Wiring, and the thread that reads cs.events.
 * SPDX-License-Identifier: Apache-2.0 */
#include "notifier.h"

#include "alerts/admin_alerts.h"
#include "alerts/alert_poller.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/message.h"
#include "connections/blob_store.h"
#include "connections/connections.h"
#include "crypto/hash.h"
#include "delivery_reports.h"
#include "doctor/schema_watch.h"
#include "events.h"
#include "mail/sender.h"
#include "metrics.h"
#include "notifier_context.h"
#include "restore/applied_offsets.h"
#include "topics/registry_feed.h"
#include "webhook/sender.h"
#include "webhook/subscribers.h"

#include "proto/audit.pb-c.h"

#include <string.h>
#include <time.h>

enum {
    TOGETHER_MS = 200, /* mails may wait that long */
    RECORDS = 1000,
    POLL_MS = 250,
    ARENA = 32 << 20,
    ACK_MS = 10000,
    MAX_QUARANTINED = 40960
};

struct reading {
    struct notifier *n;
    struct cs_db *db;
    struct cs_opener *opener;
    struct cs_arena *a;
};

/* Told to operators; then the next event. */
static enum cs_rc quarantine(struct reading *r, const struct cs_record *rec,
                             const struct cs_err *why, struct cs_err *err)
{
    Cs__Audit__Quarantined m = CS__AUDIT__QUARANTINED__INIT;
    union {
        const void *in;
        void *out;
    } topic = {.in = rec->topic}, code = {.in = why->code}, reason = {.in = why->msg},
      value = {.in = rec->value.ptr}, reader = {.in = "notifier"};
    uint8_t sha256[CS_SHA256_SIZE];
    struct cs_bytes bytes;
    cs_log_error("record.quarantined", CS_KS("topic", rec->topic),
                 CS_KI("partition", rec->partition), CS_KI("offset", rec->offset),
                 CS_KS("code", why->code), CS_KERR(why));
    cs_sha256(rec->value.ptr, rec->value.len, sha256);
    m.topic = topic.out;
    m.partition = rec->partition;
    m.offset = rec->offset;
    m.reader = reader.out;
    m.code = code.out;
    m.reason = reason.out;
    m.at_ms = cs_now_ms();
    m.value_sha256 = (ProtobufCBinaryData){.data = sha256, .len = sizeof(sha256)};
    if (rec->value.len <= MAX_QUARANTINED)
        m.value = (ProtobufCBinaryData){.data = value.out, .len = rec->value.len};
    CS_TRY(cs_message_pack(&m.base, r->a, &bytes, err));
    struct reader to_tell = {.n = r->n, .db = r->db, .opener = r->opener, .a = r->a};
    const enum cs_rc told = notice_quarantined(&to_tell, why->code, bytes, err);
    if (notifier_is_transient(told)) /* first, so that a repeat writes no second record */
        return told;
    const struct cs_publication e = {.topic = "cs.quarantine",
                                     .key = "notifier",
                                     .sealed_type = "cs.audit.Quarantined",
                                     .sealed = bytes};
    CS_TRY(cs_publish_wait(r->n->publisher, &e, ACK_MS, err));
    cs_metric_add(&notifier_metrics[NOTIFIER_QUARANTINED], CS_NO_LABEL, 1);
    return CS_OK;
}

static enum cs_rc apply(struct reading *r, const struct cs_record *rec, struct cs_err *err)
{
    struct cs_event e;
    struct cs_err why = {0};
    cs_arena_reset(r->a);
    if (cs_is_padding(rec->key, rec->value) || events_pass_by(rec->value, r->a))
        return CS_OK;
    if (r->db == NULL)
        CS_TRY(notifier_open_db(r->n, &r->db, err));
    enum cs_rc rc = cs_open(r->opener, rec->value, rec->topic, rec->partition, r->a, &e, &why);
    if (rc == CS_OK)
        rc = events_apply(r->n, r->db, &e, r->a, &why);
    if (rc == CS_OK)
        return CS_OK;
    if (!notifier_is_transient(rc))
        return quarantine(r, rec, &why, err);
    *err = why;
    return rc;
}

/* The event stays in hand until it is done: none is skipped. False when the notifier stops first.
 */
static bool apply_for_sure(struct reading *r, const struct cs_record *rec)
{
    for (int64_t wait = 100; !atomic_load(&r->n->stop); wait = wait < 5000 ? wait * 2 : 5000) {
        struct cs_err err = {0};
        const int64_t began = cs_monotonic_us();
        const enum cs_rc rc = apply(r, rec, &err);
        cs_metric_since(&notifier_metrics[NOTIFIER_EVENT_SECONDS], CS_NO_LABEL, began);
        cs_app_check(r->n->app, "events", rc == CS_OK, rc == CS_OK ? "" : err.msg);
        if (rc == CS_OK)
            return true;
        cs_metric_add(&notifier_metrics[NOTIFIER_EVENTS_AGAIN],
                      CS_LABEL(err.code[0] != '\0' ? err.code : cs_rc_name(rc)), 1);
        cs_log_warn("event.again", CS_KI("offset", rec->offset), CS_KERR(&err));
        if (r->db != NULL)
            cs_ignore(cs_db_ping(r->db, NULL), "the next attempt reports it");
        notifier_pause(wait);
    }
    return false;
}

static void read_events(struct reading *r)
{
    static struct cs_record records[RECORDS];
    const struct cs_bus_consumer *c = cs_kafka_consumer_port(r->n->consumer);
    while (!atomic_load(&r->n->stop)) {
        struct cs_err err = {0};
        size_t n = 0;
        const enum cs_rc rc = c->poll(c->self, records, RECORDS, POLL_MS, &n, &err);
        cs_app_check(r->n->app, "kafka", rc == CS_OK, rc == CS_OK ? "" : err.msg);
        if (rc == CS_FATAL) {
            cs_app_fail(r->n->app, &err);
            return;
        }
        for (size_t i = 0; i < n && apply_for_sure(r, &records[i]); i++)
            progress_applied(r->n, records[i].partition, records[i].offset + 1);
        progress_commit(r->n, n == 0);
    }
    progress_commit(r->n, true);
}

static void *reader_run(void *arg)
{
    struct notifier *n = arg;
    struct reading r = {.n = n, .opener = cs_opener_follow(n->live), .a = cs_arena_new(ARENA)};
    struct cs_err err = {0};
    if (r.opener == NULL || r.a == NULL) {
        cs_err_set(&err, CS_NOMEM, "out of memory");
        cs_app_fail(n->app, &err);
    } else if (notifier_registry(n) && progress_await_catchup(n)) {
        read_events(&r);
    }
    cs_db_close(r.db);
    cs_opener_free(r.opener);
    cs_arena_free(r.a);
    return NULL;
}

static enum cs_rc read_secret(struct notifier *n, struct cs_err *err)
{
    const char *path = cs_option_text(n->options, "secret_file");
    CS_AUTO_BUF b = CS_BUF_INIT(1024);
    CS_TRY(cs_file_read(path, &b, err));
    if (b.len != sizeof(n->secret))
        return cs_err_set(err, CS_INVALID,
                          "secret_file %s must contain exactly 32 bytes, but contains %zu", path,
                          b.len);
    memcpy(n->secret, b.ptr, sizeof(n->secret));
    cs_wipe(b.ptr, b.len);
    return CS_OK;
}

static enum cs_rc find_host(struct notifier *n, struct cs_err *err)
{
    const char *p = strstr(n->public_url, "://");
    if (p == NULL)
        return cs_err_set(err, CS_INVALID,
                          "public_url '%s' is not a URL; use the form https://sign.example.com",
                          n->public_url);
    p += 3;
    const bool v6 = *p == '[';
    const size_t length = v6 ? strcspn(p, "]") + 1 : strcspn(p, ":/");
    CS_TRY(cs_strf(n->host, sizeof(n->host), err, "%.*s", (int)length, p));
    CS_TRY(cs_strf(n->ids, sizeof(n->ids), err, "%s", n->host));
    for (char *c = n->ids; v6 && *c != '\0'; c++)
        *c = strchr("[]:", *c) != NULL ? '-' : *c;
    return CS_OK;
}

static enum cs_rc open_bus(struct notifier *n, struct cs_err *err)
{
    static const char *const topics[] = {"cs.events"};
    const struct cs_options *o = n->options;
    struct cs_kafka_options k = cs_connection_kafka(o, "countersign-notifier");
    k.group = "notifier";
    k.together_ms = TOGETHER_MS;
    CS_TRY(cs_kafka_producer_open(&k, &n->producer, err));
    const struct cs_publisher_options p = {.bus = cs_kafka_producer_port(n->producer),
                                           .live = n->live,
                                           .environment = cs_reloader_environment(n->live),
                                           .producer_id = "notifier",
                                           .instance_id = cs_option_text(o, "service.instance")};
    CS_TRY(cs_publisher_open(&p, &n->publisher, err));
    const struct cs_bus_rebalance rb = {
        .ctx = n, .assigned = progress_assigned, .revoked = progress_revoked};
    return cs_kafka_consumer_join(&k, topics, 1, &rb, &n->consumer, err);
}

static enum cs_rc open_webhooks(struct notifier *n, struct cs_err *err)
{
    const struct cs_options *o = n->options;
    const struct cs_webhooks_options w = {
        .networks = cs_option_text(o, "webhook.networks"),
        .allow_plain = cs_option_number(o, "webhook.allow_plain") != 0,
        .tls = {.on = true, .ca_file = cs_option_text(o, "webhook.ca_file")},
        .timeout_ms = cs_option_number(o, "webhook.timeout")};
    n->hooks = hook_list_new();
    return n->hooks == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                            : cs_webhooks_open(&w, &n->webhooks, err);
}

/* A thread starts after the threads that it wakes, and notifier_drain() stops it before them. */
static enum cs_rc start_threads(struct notifier *n, struct cs_err *err)
{
    static void *(*const work[])(void *) = {reader_run, hooks_run};
    n->reporter = reporter_new(n);
    n->sender = sender_new(n);
    n->poller = alert_poller_new(n);
    if (n->reporter == NULL || n->sender == NULL || n->poller == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_periodic_start(reporter_tick, n->reporter, &n->reports, err));
    CS_TRY(cs_periodic_start(sender_tick, n->sender, &n->mails, err));
    CS_TRY(cs_periodic_start(alert_poller_tick, n->poller, &n->alerts, err));
    for (; n->n_threads < sizeof(work) / sizeof(work[0]); n->n_threads++) {
        const int failed = pthread_create(&n->threads[n->n_threads], NULL, work[n->n_threads], n);
        if (failed != 0)
            return cs_err_set(err, CS_FATAL, "cannot create a thread: %s", strerror(failed));
    }
    return CS_OK;
}

enum cs_rc notifier_start(struct cs_app *app, void **state, struct cs_err *err)
{
    struct notifier *n = cs_calloc(1, sizeof(*n));
    if (n == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *state = n;
    n->app = app;
    n->options = cs_app_options(app);
    n->public_url = cs_option_text(n->options, "public_url");
    pthread_mutex_init(&n->progress.lock, NULL);
    cs_app_check(app, "kafka", false, "not connected yet");
    cs_app_check(app, "registry", false,
                 "the trust registry has not been compared with the published version yet");
    CS_TRY(cs_topics_watch_start(app, &n->topics, err));
    CS_TRY(cs_schema_watch_start(app, &n->schema, err));
    CS_TRY(find_host(n, err));
    CS_TRY(read_secret(n, err));
    const struct cs_reloader_options live = {.root_path = cs_option_text(n->options, "trust.root"),
                                             .registry_path =
                                                 cs_option_text(n->options, "trust.registry"),
                                             .key_path = cs_option_text(n->options, "service.key"),
                                             .role = CS_ROLE_NOTIFIER,
                                             .pool = ""};
    CS_TRY(cs_registry_feed_open(n->options, &live, &n->live, err));
    CS_TRY(cs_connection_blobs(n->options, CS_BLOBS_READ, &n->blobs, err));
    CS_TRY(open_webhooks(n, err));
    CS_TRY(open_bus(n, err));
    return start_threads(n, err);
}

void notifier_drain(void *state)
{
    struct notifier *n = state;
    atomic_store(&n->stop, true);
    if (n->webhooks != NULL)
        cs_webhooks_wake(n->webhooks);
    while (n->n_threads > 0)
        pthread_join(n->threads[--n->n_threads], NULL);
    cs_periodic_stop(CS_STEAL(n->alerts));
    cs_periodic_stop(CS_STEAL(n->mails));
    cs_periodic_stop(CS_STEAL(n->reports));
}

void notifier_stop(void *state)
{
    struct notifier *n = state;
    if (n == NULL)
        return;
    cs_topics_watch_stop(n->topics);
    cs_schema_watch_stop(n->schema);
    notifier_drain(n);
    alert_poller_free(n->poller);
    sender_free(n->sender);
    reporter_free(n->reporter);
    cs_kafka_consumer_close(n->consumer);
    cs_db_close(n->progress.db);
    cs_webhooks_close(n->webhooks);
    hook_list_free(n->hooks);
    pthread_mutex_destroy(&n->progress.lock);
    cs_publisher_close(n->publisher);
    cs_kafka_producer_close(n->producer);
    cs_blobs_close(n->blobs);
    cs_reloader_close(n->live);
    cs_wipe(n->secret, sizeof(n->secret));
    cs_free(n);
}
