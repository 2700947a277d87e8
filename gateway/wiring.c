/* What the gateway and its bootstrap both open, and the gateway's start and end.
 * SPDX-License-Identifier: Apache-2.0 */
#include "activity/follow.h"
#include "activity/publish.h"
#include "admin/artifact_dry_run.h"
#include "admin/certificate_rollover.h"
#include "admin/config_restore.h"
#include "admin/config_writer.h"
#include "admin/outbox.h"
#include "admin/relay.h"
#include "auth/ci_identity.h"
#include "auth/oidc_providers.h"
#include "auth/revocations.h"
#include "auth/sealing_keys.h"
#include "auth/token_usage.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "base/str.h"
#include "clock_check.h"
#include "connections/blob_store.h"
#include "connections/connections.h"
#include "doctor/schema_watch.h"
#include "gateway.h"
#include "github/github.h"
#include "http/access_log.h"
#include "http/rate_limit.h"
#include "instance/signup_links.h"
#include "keys/pfx_import.h"
#include "pages_check.h"
#include "requests/event_buffer.h"
#include "requests/indexer.h"
#include "requests/search_index.h"
#include "storage/purge.h"
#include "storage/store_marker.h"
#include "store/cluster.h"
#include "store/registry.h"
#include "store/webhook_key.h"
#include "submit/hash_batch.h"
#include "submit/idempotency_writer.h"
#include "submit/url_download.h"
#include "topics/registry_feed.h"
#include "users/personal_text.h"
#include "verify/digest_index.h"

#include <errno.h>
#include <string.h>
#include <time.h>

enum { STEP_MS = 20, HEAR_MS = 2000, CUT_MS = 2000, STOP_MS = 5000 };
/* Passwords at once: each takes 64 MiB and a core for a moment. */
enum { HASHING = 4 };

static enum cs_rc open_publisher(struct gateway *g, struct cs_err *err)
{
    const struct cs_options *o = g->options;
    const struct cs_kafka_options k = cs_connection_kafka(o, "countersign-gateway");
    CS_TRY(cs_kafka_producer_open(&k, &g->producer, err));
    const struct cs_publisher_options p = {.bus = cs_kafka_producer_port(g->producer),
                                           .live = g->live,
                                           .environment = cs_reloader_environment(g->live),
                                           .producer_id = "gateway",
                                           .instance_id = cs_option_text(o, "service.instance")};
    CS_TRY(cs_publisher_open(&p, &g->publisher, err));
    const struct config_writer_options w = {.live = g->live,
                                            .instance = cs_option_text(o, "service.instance")};
    g->admin.writer = config_writer_new(&w);
    return g->admin.writer != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* A cache, if there is one; limits are kept without it, too. */
static enum cs_rc open_cache(struct gateway *g, struct cs_err *err)
{
    const struct cs_options *o = g->options;
    char prefix[128];
    CS_TRY(cs_strf(prefix, sizeof(prefix), err, "cs:%.100s:", cs_reloader_environment(g->live)));
    struct cs_redis_options r;
    CS_TRY(cs_connection_redis(o, prefix, &r, err));
    if (r.socket[0] != '\0' || r.host[0] != '\0') {
        g->redis = cs_redis_new(&r);
        if (g->redis == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        g->cache = cs_redis_port(g->redis);
        g->auth.sessions = cs_redis_sessions(g->redis);
    }
    g->http.call_limit =
        rate_limit_new(g->cache, "calls", cs_option_number(o, "limits.requests_per_minute"));
    g->approval.refusal_limit =
        rate_limit_new(g->cache, "refusals", cs_option_number(o, "limits.refusals_per_minute"));
    return g->http.call_limit != NULL && g->approval.refusal_limit != NULL
               ? CS_OK
               : cs_err_set(err, CS_NOMEM, "out of memory");
}

enum cs_rc wiring_open(struct gateway *g, const struct cs_options *o, struct cs_err *err)
{
    const struct cs_db_options db = cs_connection_mariadb(o);
    g->options = o;
    pthread_mutex_init(&g->admin.restore_lock, NULL);
    sem_init(&g->auth.password_slots, 0, HASHING);
    const struct cs_reloader_options live = {.root_path = cs_option_text(o, "trust.root"),
                                             .registry_path = cs_option_text(o, "trust.registry"),
                                             .key_path = cs_option_text(o, "service.key"),
                                             .role = CS_ROLE_GATEWAY,
                                             .pool = ""};
    CS_TRY(cs_registry_feed_open(o, &live, &g->live, err));
    CS_TRY(cs_connection_blobs(o, CS_BLOBS_FILES, &g->blobs, err));
    if (!cs_blobs_remote(g->blobs))
        store_marker_write(g);
    CS_TRY(open_cache(g, err));
    if (cs_option_text(o, "accounts.key")[0] != '\0')
        CS_TRY(sealing_keys_open(cs_option_text(o, "accounts.key"), &g->auth.sealing_keys, err));
    CS_TRY(
        oidc_providers_open(cs_option_text(o, "accounts.providers"), &g->auth.oidc_providers, err));
    CS_TRY(ci_identity_open(o, &g->auth.ci_issuers, err));
    g->db = dbpool_new(&db);
    g->submit.idempotency_writer = g->db == NULL ? NULL : idempotency_writer_new(g->db);
    g->view = view_new();
    g->requests.waiters = waiters_new();
    g->requests.events = event_buffer_new();
    g->auth.token_usage = token_usage_new();
    pthread_mutex_init(&g->submit.chains_lock, NULL);
    pthread_mutex_init(&g->keys.permitted_lock, NULL);
    g->submit.hash_batcher = hash_batch_new((int)cs_option_number(o, "hashes.gather"));
    if (g->submit.idempotency_writer == NULL || g->view == NULL || g->requests.waiters == NULL ||
        g->requests.events == NULL || g->auth.token_usage == NULL || g->submit.hash_batcher == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return open_publisher(g, err);
}

void wiring_close(struct gateway *g)
{
    config_writer_free(g->admin.writer);
    cs_publisher_close(g->publisher);
    cs_kafka_producer_close(g->producer);
    waiters_free(g->requests.waiters);
    event_buffer_free(g->requests.events);
    token_usage_free(g->auth.token_usage);
    hash_batch_free(g->submit.hash_batcher);
    view_free(g->view);
    idempotency_writer_free(g->submit.idempotency_writer);
    dbpool_free(g->db);
    rate_limit_free(g->http.call_limit);
    rate_limit_free(g->approval.refusal_limit);
    cs_redis_free(g->redis);
    sealing_keys_free(g->auth.sealing_keys);
    oidc_providers_free(g->auth.oidc_providers);
    ci_identity_close(g->auth.ci_issuers);
    cs_blobs_close(g->blobs);
    cs_reloader_close(g->live);
    sem_destroy(&g->auth.password_slots);
    pthread_mutex_destroy(&g->admin.restore_lock);
}

enum cs_rc wiring_same_kafka(struct gateway *g, struct cs_db *db, struct cs_err *err)
{
    const struct cs_kafka_options k = cs_connection_kafka(g->options, "countersign-gateway");
    if (atomic_load(&g->same_kafka))
        return CS_OK;
    const enum cs_rc rc = cs_cluster_same(db, &k, err);
    atomic_store(&g->same_kafka, rc == CS_OK);
    if (rc != CS_CONFLICT)
        return rc;
    cs_app_fail(g->app, err);
    err->rc = CS_DENIED;
    return CS_DENIED;
}

enum cs_rc wiring_publish_registry(struct gateway *g, struct cs_err *err)
{
    struct cs_db *db = NULL;
    enum cs_rc rc = dbpool_take(g->db, &db, err);
    if (rc == CS_OK)
        rc = wiring_same_kafka(g, db, err);
    if (rc == CS_OK)
        rc = config_restore(g, err);
    if (rc == CS_OK)
        rc = config_writer_registry(g->admin.writer, db, err);
    if (rc == CS_OK) /* now, so that a backup has the key of webhooks that are created after it */
        cs_ignore(cs_webhook_key_create(db, NULL), "the first webhook creates it otherwise");
    if (rc == CS_OK)
        rc = outbox_send(db, g->publisher, 0, err);
    if (rc == CS_CONFLICT) /* another gateway brings it */
        rc = CS_OK;
    dbpool_give(g->db, db);
    if (rc != CS_OK)
        cs_log_warn("config.relay", CS_KERR(err));
    return rc;
}

/* Whoever starts with an older registry than the published one ends at once, also without Kafka. */
static enum cs_rc check_registry(struct gateway *g, struct cs_err *err)
{
    struct cs_db *db = NULL;
    enum cs_rc rc = dbpool_take(g->db, &db, err);
    if (CS_GUARD("gateway-registry-no-way-back") && rc == CS_OK)
        rc = cs_registry_catch_up(db, g->live, err);
    dbpool_give(g->db, db);
    return rc;
}

static enum cs_rc open_http(struct gateway *g, struct cs_err *err)
{
    const struct cs_options *o = g->options;
    const struct http_options h = {
        .listen = cs_option_text(o, "listen"),
        .connections = (unsigned)cs_option_number(o, "limits.connections"),
        .idle_timeout_s = (unsigned)((cs_option_number(o, "idle_timeout") + 999) / 1000),
        .largest_body =
            (uint64_t)cs_option_number(o, "limits.artifact_bytes") + SUBMISSION_OVERHEAD,
        .tls = {.certificate = cs_option_text(o, "tls.certificate"),
                .key = cs_option_text(o, "tls.key"),
                .client_ca_file = cs_option_text(o, "tls.client_ca_file"),
                .crl_file = cs_option_text(o, "tls.client_crl_file"),
                .client_required = cs_option_number(o, "tls.client_required") != 0},
        .plain = cs_connection_plain(o, "tls.allow_plain")};
    g->http.service = (struct http_service){.ctx = g,
                                            .begin = dispatch_begin,
                                            .body = dispatch_body,
                                            .end = dispatch_end,
                                            .gone = dispatch_gone};
    return http_server_start(&h, &g->http.service, &g->http.server, err);
}

enum cs_rc gateway_start(struct cs_app *app, void **state, struct cs_err *err)
{
    struct gateway *g = cs_calloc(1, sizeof(*g));
    if (g == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *state = g;
    g->app = app;
    g->public_url = cs_option_text(cs_app_options(app), "public_url");
    cs_app_check(app, "kafka", false, "not connected yet");
    CS_TRY(cs_topics_watch_start(app, &g->topics, err));
    CS_TRY(cs_schema_watch_start(app, &g->schema, err));
    cs_app_check(app, "configuration", false, "not loaded yet");
    if (g->public_url[0] == '\0')
        return cs_err_set(
            err, CS_INVALID,
            "public_url is required; set it to the URL at which clients reach the gateway");
    CS_TRY(access_open(cs_app_options(app), &g->http.access, err));
    CS_TRY(url_downloads_open(cs_app_options(app), &g->submit.url_downloads, err));
    CS_TRY(github_check(cs_app_options(app), g->submit.url_downloads, err));
    CS_TRY(wiring_open(g, cs_app_options(app), err));
    g->users.person_keys = person_keys_new(g->db);
    if (g->users.person_keys == NULL)
        return cs_err_set(
            err, CS_NOMEM,
            "cannot create the cache of users' encryption keys: out of memory or threads");
    const enum cs_rc checked = check_registry(g, err);
    if (checked == CS_DENIED || (checked != CS_OK && strcmp(err->code, "db.unsupported") == 0))
        return checked;
    if (cs_blobs_remote(g->blobs))
        CS_TRY(cs_periodic_start(store_marker_tick, g, &g->storage.marker_thread, err));
    CS_TRY(cs_periodic_start(clock_check_tick, g, &g->clock_checker, err));
    pages_check_tick(g); /* before the first response, so that /readyz is never wrongly 200 */
    CS_TRY(cs_periodic_start(pages_check_tick, g, &g->pages_checker, err));
    CS_TRY(relay_start(g, &g->admin.relay, err));
    CS_TRY(revocations_start(g, &g->auth.revocations, err));
    CS_TRY(cs_periodic_start(activity_publish_tick, g, &g->activity.publish_thread, err));
    CS_TRY(cs_periodic_start(activity_follow_tick, g, &g->activity.follow_thread, err));
    if (pthread_create(&g->admin.feed_thread, NULL, feed_run, g) != 0)
        return cs_err_set(err, CS_FATAL, "cannot start a thread: %s", strerror(errno));
    g->admin.feed_started = true;
    g->admin.dry_runs =
        artifact_dry_run_open(cs_option_text(cs_app_options(app), "samples.trusted_roots"));
    CS_TRY(cs_periodic_start(purge_tick, g, &g->storage.purge_thread, err));
    CS_TRY(cs_periodic_start(signup_links_tick, g, &g->instance.links_thread, err));
    CS_TRY(cs_periodic_start(pfx_import_sweep_tick, g, &g->keys.pfx_sweep_thread, err));
    CS_TRY(cs_periodic_start(search_index_tick, g, &g->requests.search_index_thread, err));
    CS_TRY(cs_periodic_start(digest_index_tick, g, &g->verify.index_thread, err));
    CS_TRY(cs_periodic_start(indexer_tick, g, &g->requests.indexer_thread, err));
    CS_TRY(cs_periodic_start(token_usage_flush, g, &g->auth.token_usage_thread, err));
    CS_TRY(cs_periodic_start(certificate_rollover_tick, g, &g->admin.rollover_thread, err));
    return open_http(g, err);
}

typedef unsigned counted(const struct http_server *s);

/* Until it is none; twice in a row, for what was just accepted is counted a moment later. */
static void wait_none(const struct gateway *g, counted *count, int64_t until)
{
    const struct timespec step = {.tv_nsec = STEP_MS * 1000000L};
    for (int none = 0; none < 2 && cs_monotonic_ms() < until;) {
        nanosleep(&step, NULL);
        none = count(g->http.server) == 0 ? none + 1 : 0;
    }
}

/* No new connections, and nobody waits for news any longer. Who has just connected gets a moment to
 * say what for; browsers connect ahead and say nothing. Uploads may go on for most of the time
 * there is; then they are answered 503, so that the end is one that a client can read. */
void gateway_drain(void *state)
{
    struct gateway *g = state;
    const int64_t now = cs_monotonic_ms();
    const int64_t end = now + cs_option_number(g->options, "drain_timeout") - STOP_MS;
    if (g->http.server == NULL)
        return;
    http_server_quiesce(g->http.server);
    waiters_end(g->requests.waiters);
    event_buffer_close(g->requests.events);
    url_downloads_abort(g->submit.url_downloads);
    wait_none(g, http_server_unheard, now + HEAR_MS < end ? now + HEAR_MS : end);
    wait_none(g, http_server_active, end - CUT_MS);
    atomic_store(&g->submit.abort_uploads, true);
    wait_none(g, http_server_active, end);
}

void gateway_stop(void *state)
{
    struct gateway *g = state;
    if (g == NULL)
        return;
    cs_topics_watch_stop(g->topics);
    cs_schema_watch_stop(g->schema);
    atomic_store(&g->stop, true);
    http_server_stop(g->http.server);
    if (g->admin.feed_started)
        pthread_join(g->admin.feed_thread, NULL);
    cs_periodic_stop(g->activity.publish_thread);
    cs_periodic_stop(g->activity.follow_thread);
    cs_periodic_stop(g->storage.purge_thread);
    cs_periodic_stop(g->instance.links_thread);
    cs_periodic_stop(g->keys.pfx_sweep_thread);
    cs_periodic_stop(g->requests.search_index_thread);
    cs_periodic_stop(g->verify.index_thread);
    cs_periodic_stop(g->requests.indexer_thread);
    cs_periodic_stop(g->auth.token_usage_thread);
    cs_periodic_stop(g->admin.rollover_thread);
    cs_periodic_stop(g->storage.marker_thread);
    cs_periodic_stop(g->clock_checker);
    cs_periodic_stop(g->pages_checker);
    artifact_dry_run_close(g->admin.dry_runs);
    url_downloads_close(g->submit.url_downloads);
    person_keys_free(g->users.person_keys);
    revocations_stop(g->auth.revocations);
    relay_stop(g->admin.relay);
    wiring_close(g);
    cs_free(g);
}
