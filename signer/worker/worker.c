/* Wiring and threads of the worker; see worker.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "worker.h"

#include "base/clock.h"
#include "base/failpoint.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "connections/blob_store.h"
#include "connections/connections.h"
#include "inspect/children.h"
#include "inspect/roots.h"
#include "keyd_launch.h"
#include "keyd_socket.h"
#include "lease_feed.h"
#include "metrics.h"
#include "readiness.h"
#include "recent_ids.h"
#include "result_replay.h"
#include "self_test.h"
#include "topics/registry_feed.h"
#include "worker_context.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#define HASHES_LANE "fast" /* where the scheduler sends hash requests */
enum { POLL_RECORDS = 256, POLL_MS = 100, REVOKE_MS = 10000 };
enum { RECENT_JOBS = 4096 };
/* What was done since the last commit comes again after a crash; each costs Kafka as much as
 * hundreds of records. */
enum { COMMIT_MS = 500 };

static enum cs_rc commit_offset(void *ctx, const char *topic, int partition, int64_t next)
{
    struct worker *w = ctx;
    struct cs_err err = {0};
    const struct cs_bus_consumer *c = cs_kafka_consumer_port(w->consumer);
    CS_FAILPOINT("signer.offset.before_commit");
    const enum cs_rc rc = c->commit(c->self, topic, partition, next, &err);
    CS_FAILPOINT("signer.offset.committed");
    if (rc != CS_OK)
        cs_log_warn("commit.failed", CS_KS("topic", topic), CS_KI("partition", partition),
                    CS_KERR(&err));
    return rc;
}

/* Kafka takes some milliseconds for each partition, and the next job would wait that long. */
static enum cs_rc commit_later(void *ctx, const char *topic, int partition, int64_t next)
{
    const struct worker *w = ctx;
    CS_FAILPOINT("signer.offset.before_commit");
    cs_kafka_consumer_commit_later(w->consumer, topic, partition, next);
    CS_FAILPOINT("signer.offset.committed");
    return CS_OK;
}

static void note_failed_commits(const struct worker *w)
{
    if (w->consumer != NULL && cs_kafka_consumer_commit_failed(w->consumer))
        queue_doubt_commits(w->queue);
}

static void assigned(void *ctx, struct cs_bus_position *p, size_t n)
{
    (void)p, (void)n;
    result_replay_on_assign(((struct worker *)ctx)->recall);
}

static void revoked(void *ctx, const struct cs_bus_position *p, size_t n, bool lost)
{
    struct worker *w = ctx;
    for (size_t i = 0; i < n; i++)
        queue_revoke(w->queue, p[i].topic, p[i].partition, lost ? 0 : REVOKE_MS,
                     lost ? NULL : commit_offset, w);
}

static void take_records(struct worker *w, const struct cs_record *records, size_t n)
{
    struct cs_err err = {0};
    for (size_t i = 0; i < n; i++) {
        if (strcmp(records[i].topic, w->hashes_topic) == 0)
            result_replay_read(w->recall, &records[i]);
        while (queue_add(w->queue, &records[i], &err) != CS_OK && !atomic_load(&w->stop))
            usleep(100000); /* no memory: what is in hand frees some */
    }
    queue_offer(w->queue);
}

static enum cs_rc join_group(struct worker *w, struct cs_err *err)
{
    char group[100];
    CS_TRY(cs_strf(group, sizeof(group), err, "signer-%s", w->pool));
    struct cs_kafka_options k = cs_connection_kafka(w->options, "countersign-signer");
    k.group = group;
    const struct cs_bus_rebalance rb = {.ctx = w, .assigned = assigned, .revoked = revoked};
    return cs_kafka_consumer_join(&k, w->topic_list, w->n_topics, &rb, &w->consumer, err);
}

/* The registry file may be older than the published registry. Returns false if the signer stops
 * first. */
static bool wait_for_registry(struct worker *w)
{
    struct cs_err err = {0};
    while (!atomic_load(&w->stop)) {
        if (cs_reloader_sync(w->live, &err) == CS_OK)
            return true;
        cs_app_check(w->app, "kafka", false, err.msg);
        usleep(POLL_MS * 1000);
    }
    return false;
}

/* A signer outside the consumer group has no partitions, so the pool's other signers get all jobs.
 * Returns false if the signer stops first. */
static bool join_after_self_test(struct worker *w)
{
    struct cs_err err = {0};
    while (!self_test_wait(w->self_test, POLL_MS)) {
        if (atomic_load(&w->stop))
            return false;
        cs_app_check(w->app, "kafka", false, "not accepting jobs until the self-test passes");
    }
    if (join_group(w, &err) == CS_OK)
        return true;
    cs_app_fail(w->app, &err);
    return false;
}

static void *consume(void *arg)
{
    struct worker *w = arg;
    struct cs_record records[POLL_RECORDS];
    int64_t committed_ms = 0;
    if (!wait_for_registry(w) || !join_after_self_test(w))
        return NULL;
    const struct cs_bus_consumer *c = cs_kafka_consumer_port(w->consumer);
    while (!atomic_load(&w->stop)) {
        struct cs_err err = {0};
        size_t n = 0;
        const size_t held = queue_held(w->queue);
        const size_t room = held < WORKER_HELD ? WORKER_HELD - held : 1;
        const enum cs_rc rc =
            c->poll(c->self, records, room < POLL_RECORDS ? room : POLL_RECORDS, POLL_MS, &n, &err);
        cs_app_check(w->app, "kafka", rc == CS_OK, rc == CS_OK ? "" : err.msg);
        if (rc == CS_FATAL) {
            cs_app_fail(w->app, &err);
            break;
        }
        take_records(w, records, n);
        note_failed_commits(w);
        cs_metric_set(&signer_metrics[SIGNER_HELD], CS_NO_LABEL, (int64_t)queue_held(w->queue));
        if ((n > 0 || queue_held(w->queue) > 0) && cs_monotonic_ms() - committed_ms < COMMIT_MS)
            continue;
        queue_commit(w->queue, commit_later, w);
        committed_ms = cs_monotonic_ms();
    }
    return NULL;
}

static void hand_done(struct hand *h)
{
    cs_opener_free(h->opener);
    cs_fork_server_end(&h->parsers);
    cs_fork_server_end(&h->digests);
    cs_arena_free(h->arena);
}

enum cs_rc worker_open_tsa(const struct cs_options *options, struct cs_tsa **out,
                           struct cs_err *err)
{
    const struct cs_tsa_options o = {.urls = cs_option_text(options, "tsa.urls"),
                                     .ca_file = cs_option_text(options, "tsa.ca_file"),
                                     .policy = cs_option_text(options, "tsa.policy"),
                                     .timeout_ms = (int)cs_option_number(options, "tsa.timeout"),
                                     .parallel = (int)cs_option_number(options, "tsa.parallel"),
                                     .per_second = (int)cs_option_number(options, "tsa.per_second"),
                                     .intervals = cs_option_text(options, "tsa.intervals"),
                                     .tls = cs_connection_tls(options, "tsa.tls_", true),
                                     .plain = cs_connection_plain(options, "tsa.allow_plain")};
    return cs_tsa_open(&o, out, err);
}

static enum cs_rc hand_init(struct hand *h, struct worker *w, struct cs_err *err)
{
    *h = (struct hand){
        .w = w, .opener = cs_opener_follow(w->live), .arena = cs_arena_new(WORKER_JOB_ARENA)};
    if (h->opener == NULL || h->arena == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return CS_OK;
}

/* False once the queue was stopped. */
static bool one_job(struct hand *h)
{
    struct job *j = queue_take(h->w->queue);
    if (j == NULL)
        return false;
    cs_metric_add(&signer_metrics[SIGNER_RUNNING], CS_NO_LABEL, 1);
    jobs_run(h, j);
    cs_metric_add(&signer_metrics[SIGNER_RUNNING], CS_NO_LABEL, -1);
    return true;
}

static bool some_hashes(struct hand *h)
{
    struct job *jobs[HASHES_TOGETHER];
    const size_t n = queue_take_some(h->w->queue, jobs, hashes_room(h->w));
    if (n == 0)
        return false;
    cs_metric_add(&signer_metrics[SIGNER_RUNNING], CS_NO_LABEL, (int64_t)n);
    const size_t left = hashes_run(h, jobs, n);
    for (size_t i = 0; i < left; i++)
        jobs_run(h, jobs[i]);
    cs_metric_add(&signer_metrics[SIGNER_RUNNING], CS_NO_LABEL, -(int64_t)n);
    return true;
}

static void *work(struct worker *w, bool (*next)(struct hand *h))
{
    struct hand h;
    struct cs_err err = {0};
    if (hand_init(&h, w, &err) != CS_OK) {
        cs_app_fail(w->app, &err);
    } else {
        while (next(&h))
            continue;
    }
    hand_done(&h);
    return NULL;
}

static void *work_on_files(void *worker)
{
    return work(worker, one_job);
}

static void *work_on_hashes(void *worker)
{
    return work(worker, some_hashes);
}

static enum cs_rc add_topic(struct worker *w, struct cs_err *err, const char *kind,
                            const char *lane, size_t lane_len)
{
    if (w->n_topics == WORKER_TOPICS)
        return cs_err_set(err, CS_INVALID, "lanes: at most %d lanes are allowed",
                          WORKER_TOPICS - 1);
    char *name = w->topics[w->n_topics];
    CS_TRY(cs_strf(name, sizeof(w->topics[0]), err, "cs.%s.%s%s%.*s", kind, w->pool,
                   lane_len > 0 ? "." : "", (int)lane_len, lane));
    w->topic_list[w->n_topics++] = name;
    return CS_OK;
}

/* Preference: the first lane, then inspections, then the other lanes. */
static enum cs_rc choose_topics(struct worker *w, struct cs_err *err)
{
    const char *lanes = cs_option_text(w->options, "lanes");
    bool inspections = cs_option_number(w->options, "inspections") != 0;
    for (const char *p = lanes; *p != '\0';) {
        const size_t n = strcspn(p, ",");
        if (n > 0)
            CS_TRY(add_topic(w, err, "jobs", p, n));
        p += n + (p[n] == ',' ? 1 : 0);
        if (inspections)
            CS_TRY(add_topic(w, err, "inspections", "", 0));
        inspections = false;
    }
    if (inspections)
        CS_TRY(add_topic(w, err, "inspections", "", 0));
    if (w->n_topics == 0)
        return cs_err_set(err, CS_INVALID,
                          "the signer has nothing to do; set lanes or enable inspections");
    w->queue = queue_new(w->topic_list, w->n_topics);
    w->canceled = recent_ids_new(RECENT_JOBS);
    w->answered = recent_ids_new(RECENT_JOBS);
    w->recall = result_replay_new(w);
    if (w->queue == NULL || w->canceled == NULL || w->answered == NULL || w->recall == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_strf(w->hashes_topic, sizeof(w->hashes_topic), err, "cs.jobs.%s.%s", w->pool,
                   HASHES_LANE));
    const long processors = sysconf(_SC_NPROCESSORS_ONLN);
    queue_set_apart(w->queue, w->hashes_topic, processors > 1 ? (size_t)processors - 1 : 1,
                    cs_option_number(w->options, "files.give_way"));
    return CS_OK;
}

static enum cs_rc open_trust(struct worker *w, struct cs_err *err)
{
    const struct cs_options *o = w->options;
    CS_TRY(cs_strf(w->producer_id, sizeof(w->producer_id), err, "signer/%s", w->pool));
    CS_TRY(child_path("countersign-parser", w->parser_path, sizeof(w->parser_path), err));
    CS_TRY(child_path("countersign-digest", w->digest_path, sizeof(w->digest_path), err));
    const struct cs_reloader_options live = {.root_path = cs_option_text(o, "trust.root"),
                                             .registry_path = cs_option_text(o, "trust.registry"),
                                             .key_path = cs_option_text(o, "service.key"),
                                             .role = CS_ROLE_SIGNER,
                                             .pool = w->pool};
    CS_TRY(cs_registry_feed_open(o, &live, &w->live, err));
    CS_TRY(roots_open(cs_option_text(o, "signer.trusted_roots"), cs_option_text(o, "tsa.ca_file"),
                      &w->roots, err));
    return cs_connection_blobs(o, CS_BLOBS_SIGNATURES, &w->blobs, err);
}

static enum cs_rc open_bus(struct worker *w, struct cs_err *err)
{
    const struct cs_options *o = w->options;
    const struct cs_kafka_options k = cs_connection_kafka(o, "countersign-signer");
    CS_TRY(cs_kafka_producer_open(&k, &w->producer, err));
    const struct cs_publisher_options p = {.bus = cs_kafka_producer_port(w->producer),
                                           .live = w->live,
                                           .environment = cs_reloader_environment(w->live),
                                           .producer_id = w->producer_id,
                                           .instance_id = cs_option_text(o, "service.instance")};
    return cs_publisher_open(&p, &w->publisher, err);
}

static bool is_canceled(void *worker, const char *job_id)
{
    return jobs_was_canceled(worker, job_id);
}

static enum cs_rc use_keyd_service(const struct worker *w, struct keyd_client_options *k,
                                   struct cs_err *err)
{
    struct sockaddr_un address;
    k->socket = cs_option_text(w->options, "keyd.socket");
    if (keyd_pin_file(w->options)[0] != '\0' || cs_option_text(w->options, "keyd.key")[0] != '\0')
        cs_log_warn("keyd.options_ignored",
                    CS_KS("msg", "keyd.socket is set, so the signer ignores keyd.key, pkcs11.* and "
                                 "softkeys.*; move them to the key daemon's configuration"));
    return keyd_socket_address(k->socket, &address, err);
}

static enum cs_rc use_own_keyd(const struct worker *w, struct keyd_client_options *k,
                               struct cs_err *err)
{
    static struct keyd_launch launch;
    static char room[KEYD_PATH];
    const struct cs_options *o = w->options;
    CS_TRY(cs_strf(room, sizeof(room), err, "%s", cs_blobs_draft_directory(w->blobs)));
    CS_TRY(keyd_launch_prepare(o, room, &launch, err));
    k->path = launch.command.path;
    k->argv = launch.command.argv;
    k->environment = launch.command.environment;
    k->init_args = launch.command.init_args;
    return CS_OK;
}

static enum cs_rc open_keyd(struct worker *w, struct cs_err *err)
{
    const struct cs_options *o = w->options;
    struct keyd_client_options k = {.pool = w->pool,
                                    .publisher = w->publisher,
                                    .bus = cs_kafka_producer_port(w->producer),
                                    .lease = lease_feed_newest,
                                    .canceled = is_canceled,
                                    .lease_ctx = w,
                                    .live = w->live,
                                    .timeout_ms = cs_option_number(o, "keyd.timeout"),
                                    .processes = (size_t)cs_option_number(o, "keyd.processes")};
    CS_TRY(cs_option_text(o, "keyd.socket")[0] != '\0' ? use_keyd_service(w, &k, err)
                                                       : use_own_keyd(w, &k, err));
    return keyd_client_open(&k, &w->keyd, err);
}

/* Hashes have threads of their own, so that none waits for a file to end; two for each keyd, which
 * signs one list while the other one's announcement is on its way. */
static enum cs_rc start_threads(struct worker *w, struct cs_err *err)
{
    const size_t files = (size_t)cs_option_number(w->options, "concurrency");
    while (w->n_threads < files + 2 * keyd_client_count(w->keyd)) {
        if (pthread_create(&w->threads[w->n_threads], NULL,
                           w->n_threads < files ? work_on_files : work_on_hashes, w) != 0)
            return cs_err_set(err, CS_FATAL, "cannot start a thread: %s", strerror(errno));
        w->n_threads++;
    }
    if (pthread_create(&w->consumer_thread, NULL, consume, w) != 0)
        return cs_err_set(err, CS_FATAL, "cannot start a thread: %s", strerror(errno));
    w->consuming = true;
    return CS_OK;
}

enum cs_rc worker_start(struct cs_app *app, void **state, struct cs_err *err)
{
    struct worker *w = cs_calloc(1, sizeof(*w));
    if (w == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *state = w;
    w->app = app;
    w->options = cs_app_options(app);
    w->pool = cs_option_text(w->options, "pool");
    cs_app_check(app, "kafka", false, "not connected yet");
    CS_TRY(cs_topics_watch_start(app, &w->topics_watch, err));
    cs_tsa_global();
    CS_TRY(worker_open_tsa(w->options, &w->tsa, err));
    CS_TRY(choose_topics(w, err));
    CS_TRY(open_trust(w, err));
    CS_TRY(self_test_start(w, &w->self_test, err));
    CS_TRY(open_bus(w, err));
    CS_TRY(open_keyd(w, err));
    CS_TRY(lease_feed_start(w, &w->leases, err));
    CS_TRY(readiness_start(w, &w->missing, err));
    return start_threads(w, err);
}

static void end_threads(struct worker *w)
{
    for (size_t i = 0; i < w->n_threads; i++)
        pthread_join(w->threads[i], NULL);
    w->n_threads = 0;
    atomic_store(&w->stop, true);
    if (w->consuming)
        pthread_join(w->consumer_thread, NULL);
    w->consuming = false;
}

/* No new job is begun; what is in hand is finished and committed; then the group is left. */
void worker_drain(void *state)
{
    struct worker *w = state;
    queue_stop(w->queue);
    end_threads(w);
    note_failed_commits(w);
    queue_commit(w->queue, commit_offset, w);
}

void worker_stop(void *state)
{
    struct worker *w = state;
    if (w == NULL)
        return;
    atomic_store(&w->stopping, true);
    cs_topics_watch_stop(w->topics_watch);
    if (w->queue != NULL)
        queue_stop(w->queue);
    end_threads(w);
    self_test_stop(w->self_test);
    readiness_stop(w->missing);
    lease_feed_stop(w->leases);
    cs_kafka_consumer_close(w->consumer);
    keyd_client_close(w->keyd);
    cs_publisher_close(w->publisher);
    cs_kafka_producer_close(w->producer);
    cs_tsa_close(w->tsa);
    cs_blobs_close(w->blobs);
    roots_close(w->roots);
    cs_reloader_close(w->live);
    queue_free(w->queue);
    recent_ids_free(w->canceled);
    recent_ids_free(w->answered);
    result_replay_free(w->recall);
    cs_free(w);
}
