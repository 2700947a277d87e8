/* Monitors Kafka and reports a daemon's readiness; see watch.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "topics/watch.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "connections/connections.h"

#include <errno.h>
#include <stdatomic.h>
#include <string.h>

enum { MAX_FILE = 1 << 20, ARENA = 1 << 20, FIRST_PAUSE_MS = 250, LONGEST_PAUSE_MS = 5000 };
/* The sum is below 10 seconds, the promised time to detect a dead or hanging broker. */
enum { POLL_MS = 1500, TIMEOUT_MS = 5000 };
enum { NEVER_MS = 24 * 60 * 60 * 1000 }; /* the daemon is exiting */

struct cs_topics_watch {
    struct cs_app *app;
    struct cs_kafka_options kafka;
    struct cs_kafka_pulse *pulse;
    struct cs_arena *a;
    struct cs_topics topics;
    bool comparing;   /* the comparison with topics.file is still pending */
    int64_t retry_ms; /* the next pause while the comparison is pending */
    struct cs_periodic *thread;
    atomic_bool stop;
};

enum cs_rc cs_topics_read(const struct cs_options *o, struct cs_arena *a, struct cs_topics *out,
                          struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_FILE);
    CS_TRY(cs_file_read(cs_option_text(o, "topics.file"), &text, err));
    if (cs_topics_parse(cs_buf_view(&text), cs_option_text(o, "topics.pools"),
                        cs_option_number(o, "topics.development") != 0, a, out, err) != CS_OK)
        return cs_err_wrap(err, "%s", cs_option_text(o, "topics.file"));
    const int64_t job_partitions = cs_option_number(o, "topics.job_partitions");
    if (job_partitions > 0)
        cs_topics_set_job_partitions(out, (int)job_partitions);
    return CS_OK;
}

static enum cs_rc compare(const struct cs_topics_watch *w, struct cs_err *err)
{
    for (size_t i = 0; i < w->topics.n && !atomic_load(&w->stop); i++)
        CS_TRY(cs_kafka_topic_check(&w->kafka, &w->topics.topics[i], err));
    return CS_OK;
}

/* Returns false if the daemon must stop. */
static bool compare_once(struct cs_topics_watch *w)
{
    struct cs_err err = {0};
    const enum cs_rc rc = compare(w, &err);
    if (rc == CS_OK || !CS_GUARD("topics-strength")) {
        cs_app_check(w->app, "topics", true, "");
        w->comparing = false;
        return true;
    }
    if (rc != CS_RETRY) {
        cs_app_fail(w->app, &err);
        return false;
    }
    cs_app_check(w->app, "topics", false, err.msg);
    return true;
}

static void report_alarm(struct cs_topics_watch *w, enum cs_kafka_alarm kind, const char *check)
{
    char why[256] = "";
    const bool on = cs_kafka_alarmed(kind, why, sizeof(why));
    cs_app_check(w->app, check, !on, why);
}

/* Updates the broker, writes and offsets checks. Returns true if a broker responded. */
static bool probe_broker(struct cs_topics_watch *w)
{
    struct cs_err err = {0};
    const enum cs_rc rc = cs_kafka_pulse_ask(w->pulse, TIMEOUT_MS, &err);
    const bool ok = rc == CS_OK || !CS_GUARD("kafka-dead-not-ready");
    cs_app_check(w->app, "broker", ok, ok ? "" : err.msg);
    if (rc == CS_CONFLICT)
        cs_app_fail(w->app, &err);
    if (rc == CS_OK)
        cs_kafka_pulse_refused(w->pulse, TIMEOUT_MS / 5);
    report_alarm(w, CS_KAFKA_REFUSED, "writes");
    report_alarm(w, CS_KAFKA_LOST, "offsets");
    return rc == CS_OK;
}

static bool check_fatal_error(struct cs_topics_watch *w)
{
    struct cs_err err = {0};
    char why[256];
    if (!cs_kafka_alarmed(CS_KAFKA_FATAL, why, sizeof(why)))
        return false;
    cs_err_code(&err, CS_FATAL, "kafka.fatal", "%s", why);
    cs_app_fail(w->app, &err);
    return true;
}

/* Polling is needed because an unavailable broker sends no notification. */
static int64_t poll_broker(void *arg)
{
    struct cs_topics_watch *w = arg;
    if (check_fatal_error(w))
        return NEVER_MS;
    const bool responds = probe_broker(w);
    if (w->comparing && responds && !compare_once(w))
        return NEVER_MS;
    const int64_t pause_ms = w->comparing ? w->retry_ms : POLL_MS;
    w->retry_ms = 2 * w->retry_ms > LONGEST_PAUSE_MS ? LONGEST_PAUSE_MS : 2 * w->retry_ms;
    return pause_ms;
}

enum cs_rc cs_topics_watch_start(struct cs_app *app, struct cs_topics_watch **out,
                                 struct cs_err *err)
{
    const struct cs_options *o = cs_app_options(app);
    *out = NULL;
    struct cs_topics_watch *w = cs_calloc(1, sizeof(*w));
    if (w == NULL || (w->a = cs_arena_new(ARENA)) == NULL) {
        cs_free(w);
        return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    *out = w;
    w->app = app;
    w->kafka = cs_connection_kafka(o, "countersign-topics");
    /* The default file must not stop an installation that has never been compared with it. */
    w->comparing = cs_option_given(o, "topics.file") && cs_option_text(o, "topics.file")[0] != '\0';
    w->retry_ms = FIRST_PAUSE_MS;
    cs_app_check(app, "broker", false, "not checked yet");
    if (w->comparing) {
        cs_app_check(app, "topics", false, "not compared with topics.file yet");
        CS_TRY(cs_topics_read(o, w->a, &w->topics, err));
        /* Fewer job partitions only limit the number of signers. A daemon must also start between
         * a change of that setting and `countersign-topics apply`. */
        cs_topics_set_job_partitions(&w->topics, 1);
    }
    CS_TRY(cs_kafka_pulse_open(&w->kafka, &w->pulse, err));
    return cs_periodic_start(poll_broker, w, &w->thread, err);
}

void cs_topics_watch_stop(struct cs_topics_watch *w)
{
    if (w == NULL)
        return;
    atomic_store(&w->stop, true);
    cs_periodic_stop(w->thread);
    cs_kafka_pulse_close(w->pulse);
    cs_arena_free(w->a);
    cs_free(w);
}
