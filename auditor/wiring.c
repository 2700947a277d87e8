/* Opens the auditor's parts and starts its thread; see auditor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "auditor.h"

#include "base/arena.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "connections/blob_store.h"
#include "connections/connections.h"
#include "metrics.h"
#include "topics/registry_feed.h"

#include <errno.h>
#include <string.h>

enum { EVENT_ARENA = 4 << 20 };

static enum cs_rc open_trust(struct auditor *a, const struct cs_options *o, struct cs_err *err)
{
    const struct cs_reloader_options live = {.root_path = cs_option_text(o, "trust.root"),
                                             .registry_path = cs_option_text(o, "trust.registry"),
                                             .key_path = cs_option_text(o, "service.key"),
                                             .role = CS_ROLE_AUDITOR,
                                             .pool = ""};
    CS_TRY(cs_registry_feed_open(o, &live, &a->live, err));
    a->key = cs_reloader_key(a->live);
    return cs_connection_blobs(o, CS_BLOBS_READ, &a->blobs, err);
}

/* It would take the word of keys that were taken out since. */
static enum cs_rc check_registry(const struct auditor *a, struct cs_err *err)
{
    const uint64_t logged = store_state(a->store)->registry;
    struct cs_err why = {0};
    CS_AUTO(cs_trust) before = cs_reloader_trust(a->live);
    if (cs_trust_version(before) < logged && cs_reloader_sync(a->live, &why) != CS_OK)
        cs_log_warn("trust.sync", CS_KS("code", why.code), CS_KERR(&why));
    CS_AUTO(cs_trust) trust = cs_reloader_trust(a->live);
    if (!CS_GUARD("auditor-registry-no-way-back"))
        return CS_OK;
    return cs_trust_not_older(trust, logged, err);
}

enum cs_rc auditor_origin(const struct cs_options *o, const char *environment,
                          char out[CS_NOTE_NAME], struct cs_err *err)
{
    const char *given = cs_option_text(o, "log.origin");
    return *given != '\0' ? cs_strf(out, CS_NOTE_NAME, err, "%s", given)
                          : cs_strf(out, CS_NOTE_NAME, err, "countersign/%s", environment);
}

static enum cs_rc open_log(struct auditor *a, const struct cs_options *o, struct cs_err *err)
{
    char origin[CS_NOTE_NAME];
    const char *directory = cs_option_text(o, "log.directory");
    CS_TRY(auditor_origin(o, cs_reloader_environment(a->live), origin, err));
    CS_TRY(store_open(directory, origin, a->key, &a->store, err));
    CS_TRY(check_registry(a, err));
    cs_log_info("log.opened", CS_KS("origin", origin), CS_KI("size", store_published(a->store)));
    const struct witnesses_options w = {.list = cs_option_text(o, "auditor.witnesses"),
                                        .ca_file = cs_option_text(o, "auditor.witness_ca_file"),
                                        .directory = directory,
                                        .interval_ms =
                                            (int)cs_option_number(o, "auditor.witness_interval")};
    CS_AUTO(cs_trust) trust = cs_reloader_trust(a->live);
    const struct index_options x = {.directory = directory,
                                    .root = cs_option_text(o, "trust.root"),
                                    .registry = cs_option_text(o, "trust.registry"),
                                    .newer = trust};
    CS_TRY(index_open(&x, a->store, &a->index, err));
    CS_TRY(witnesses_start(&w, &a->witnesses, err));
    const struct serve_options v = {.listen = cs_option_text(o, "log.listen"),
                                    .directory = directory,
                                    .store = a->store,
                                    .finals = index_finals(a->index),
                                    .places = index_places(a->index),
                                    .tls = {.certificate = cs_option_text(o, "log.tls_certificate"),
                                            .key = cs_option_text(o, "log.tls_key")}};
    return serve_start(&v, &a->serve, err);
}

static enum cs_rc open_bus(struct auditor *a, const struct cs_options *o, struct cs_err *err)
{
    a->kafka = cs_connection_kafka(o, "countersign-auditor");
    struct cs_kafka_options k = a->kafka;
    k.linger_ms = REPUBLISH_LINGER_MS;
    CS_TRY(cs_kafka_producer_open(&k, &a->producer, err));
    a->reconcile =
        (struct reconcile){.app = a->app,
                           .index = a->index,
                           .store = a->store,
                           .bus = cs_kafka_producer_port(a->producer),
                           .interval_ms = (int)cs_option_number(o, "auditor.use_counter_interval")};
    CS_TRY(hsm_counter_start(cs_option_text(o, "auditor.use_counter"), &a->reconcile.counter, err));
    return republish_open(cs_kafka_producer_port(a->producer), a->store, &a->republish, err);
}

enum cs_rc auditor_start(struct cs_app *app, void **state, struct cs_err *err)
{
    struct auditor *a = cs_calloc(1, sizeof(*a));
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *state = a;
    a->app = app;
    a->arena = cs_arena_new(EVENT_ARENA);
    if (a->arena == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_app_check(app, "kafka", false, "not connected yet");
    cs_metric_add(&auditor_metrics[AUDITOR_ALARMS], CS_LABEL("use_counter"), 0); /* see metric.h */
    cs_metric_add(&auditor_metrics[AUDITOR_ALARMS], CS_LABEL("witness"), 0);
    cs_metric_add(&auditor_metrics[AUDITOR_ALARMS], CS_LABEL("records_lost"), 0);
    cs_metric_set(&auditor_metrics[AUDITOR_BEYOND], CS_NO_LABEL, 0);
    cs_metric_set(&auditor_metrics[AUDITOR_AWAY], CS_NO_LABEL, 0);
    CS_TRY(cs_topics_watch_start(app, &a->topics, err));
    CS_TRY(open_trust(a, cs_app_options(app), err));
    CS_TRY(open_log(a, cs_app_options(app), err));
    CS_TRY(open_bus(a, cs_app_options(app), err));
    if (pthread_create(&a->thread, NULL, auditor_run, a) != 0)
        return cs_err_set(err, CS_FATAL, "cannot start a thread: %s", strerror(errno));
    a->started = true;
    return CS_OK;
}

/* The batch in hand is committed; what Kafka still holds is read after the next start. */
void auditor_drain(void *state)
{
    struct auditor *a = state;
    atomic_store(&a->stop, true);
    if (a->started)
        pthread_join(a->thread, NULL);
    a->started = false;
}

void auditor_stop(void *state)
{
    struct auditor *a = state;
    if (a == NULL)
        return;
    cs_topics_watch_stop(a->topics);
    auditor_drain(a);
    reconcile_done(&a->reconcile);
    cs_kafka_consumer_close(a->consumer);
    serve_stop(a->serve);
    witnesses_stop(a->witnesses);
    cs_kafka_producer_close(a->producer);
    republish_close(a->republish);
    index_close(a->index);
    store_close(a->store);
    cs_blobs_close(a->blobs);
    cs_signing_key_free(a->key);
    cs_reloader_close(a->live);
    cs_arena_free(a->arena);
    cs_free(a);
}
