/* The idempotent producer: acks from all in-sync replicas, answers on a thread of its own.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

enum {
    CACHED_TOPICS = 64,
    METADATA_TIMEOUT_MS = 5000,
    REFRESH_TIMEOUT_MS = 1000, /* short, because the request delays a change of client */
    RENEW_FLUSH_MS = 2000,
    MESSAGE_TIMEOUT_MS = 8000,
    RIGHTS_MS = 2000,
    BUSY_MS = 200, /* between two looks at records that are late */
    IDLE_MS = 1000,
    CURES = 3 /* new clients, one after the other, until one record is acknowledged */
};

struct known_topic {
    char name[128];
    int partitions;
};

struct cs_kafka_producer {
    struct kafka_trouble trouble; /* first: see internal.h */
    pthread_rwlock_t swap;        /* held for writing while another client takes rk's place */
    rd_kafka_t *rk;
    rd_kafka_conf_t *again; /* how rk was made */
    struct kafka_files files;
    pthread_t thread;
    bool thread_started;
    atomic_bool stop;
    struct cs_bus_producer port;
    int64_t timeout_ms;
    int broken;       /* fatal errors since the last acknowledgement; of the serving thread */
    atomic_bool dead; /* for good: 'reason' says why */
    char reason[256];
    pthread_mutex_t lock; /* guards what follows */
    struct known_topic topics[CACHED_TOPICS];
    size_t n_topics;
    struct waiter *oldest; /* in the order of sending */
    struct waiter *newest;
};

/* Who waits for one record. */
struct waiter {
    struct waiter *older;
    struct waiter *newer;
    int64_t sent_ms;
    cs_bus_done *done;
    void *ctx;
};

static void waiter_add(struct cs_kafka_producer *p, struct waiter *w)
{
    pthread_mutex_lock(&p->lock);
    w->sent_ms = cs_monotonic_ms();
    w->older = p->newest;
    *(w->older != NULL ? &w->older->newer : &p->oldest) = w;
    p->newest = w;
    pthread_mutex_unlock(&p->lock);
}

static void waiter_remove(struct cs_kafka_producer *p, const struct waiter *w)
{
    pthread_mutex_lock(&p->lock);
    *(w->older != NULL ? &w->older->newer : &p->oldest) = w->newer;
    *(w->newer != NULL ? &w->newer->older : &p->newest) = w->older;
    pthread_mutex_unlock(&p->lock);
}

/* What a broker refuses for want of a right it refuses again and again: readiness has to say so. */
static void note_rights(struct cs_kafka_producer *p, const rd_kafka_message_t *m)
{
    char text[256];
    const char *topic = rd_kafka_topic_name(m->rkt);
    if (m->err == RD_KAFKA_RESP_ERR_NO_ERROR) {
        p->broken = 0;
        kafka_alarm_off(CS_KAFKA_REFUSED, topic, 0);
    } else if (kafka_rc(m->err) == CS_DENIED && CS_GUARD("kafka-refused-not-ready")) {
        snprintf(
            text, sizeof(text),
            "%s: the broker rejects this service's records: %s; run 'countersign-topics acl check'",
            topic, rd_kafka_err2str(m->err));
        kafka_alarm_on(CS_KAFKA_REFUSED, topic, 0, 0, text);
    }
}

static void delivered(rd_kafka_t *rk, const rd_kafka_message_t *m, void *opaque)
{
    (void)rk;
    struct waiter *w = m->_private;
    note_rights(opaque, m);
    if (w == NULL)
        return;
    waiter_remove(opaque, w);
    enum cs_rc rc = kafka_rc(m->err);
    if (rc != CS_OK && rc != CS_LIMIT)
        rc = CS_RETRY; /* possibly persisted: in doubt */
    if (w->done != NULL)
        w->done(w->ctx, rc, m->offset, m->err == 0 ? "" : rd_kafka_err2str(m->err));
    cs_free(w);
}

static enum cs_rc make_client(const struct cs_kafka_producer *p, rd_kafka_t **out,
                              struct cs_err *err)
{
    char why[256];
    rd_kafka_conf_t *conf = rd_kafka_conf_dup(p->again);
    *out = kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof(why));
    if (*out != NULL)
        return CS_OK;
    rd_kafka_conf_destroy(conf);
    return cs_err_set(err, CS_FATAL, "cannot create the Kafka producer: %s", why);
}

/* librdkafka lets a record that it gives up be overtaken by those behind it. So it gives up none:
 * when one has waited for too long, or was refused for good (enable.gapless.guarantee), all that is
 * under way fails together, and a fresh client goes on. */
static bool must_give_up(struct cs_kafka_producer *p)
{
    if (rd_kafka_fatal_error(p->rk, NULL, 0) != RD_KAFKA_RESP_ERR_NO_ERROR)
        return true;
    pthread_mutex_lock(&p->lock);
    const bool late = p->oldest != NULL && cs_monotonic_ms() - p->oldest->sent_ms > p->timeout_ms;
    pthread_mutex_unlock(&p->lock);
    return late && CS_GUARD("kafka-give-up-together");
}

/* A new client has a new producer id: that cures what went wrong with the numbers of the former one
 * (a broker that was killed), and a record that was refused. */
static bool curable(const struct cs_kafka_producer *p, rd_kafka_resp_err_t e)
{
    switch ((int)e) {
    case RD_KAFKA_RESP_ERR__GAPLESS_GUARANTEE:
        return true;
    case RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER:
    case RD_KAFKA_RESP_ERR_DUPLICATE_SEQUENCE_NUMBER:
    case RD_KAFKA_RESP_ERR_UNKNOWN_PRODUCER_ID:
    case RD_KAFKA_RESP_ERR__INCONSISTENT:
        return p->broken < CURES;
    default:
        return false;
    }
}

/* Without any right to write a producer gets no id, and asking again at once would change nothing.
 */
static void wait_for_rights(struct cs_kafka_producer *p)
{
    const int64_t until = cs_monotonic_ms() + RIGHTS_MS;
    kafka_alarm_on(CS_KAFKA_REFUSED, "", -1, 3 * RIGHTS_MS,
                   "the brokers reject all of this service's records: Cluster authorization "
                   "failed; run 'countersign-topics acl check'");
    while (!atomic_load(&p->stop) && cs_monotonic_ms() < until)
        rd_kafka_poll(p->rk, 100);
}

/* Whether the client is broken for good. Then everybody hears it, and the process is to end. */
static bool died(struct cs_kafka_producer *p)
{
    char why[200];
    const rd_kafka_resp_err_t e = rd_kafka_fatal_error(p->rk, why, sizeof(why));
    if (e == RD_KAFKA_RESP_ERR_NO_ERROR || !CS_GUARD("kafka-fatal-ends"))
        return false;
    if (e == RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED &&
        CS_GUARD("kafka-refused-not-ready")) {
        wait_for_rights(p);
        return false;
    }
    if (curable(p, e)) {
        p->broken++;
        return false;
    }
    snprintf(p->reason, sizeof(p->reason), "the Kafka producer failed permanently: %s: %s",
             rd_kafka_err2name(e), why);
    atomic_store(&p->dead, true);
    cs_log_error("kafka.fatal", CS_KS("msg", p->reason));
    kafka_alarm_on(CS_KAFKA_FATAL, "", 0, 0, p->reason);
    return true;
}

/* Senders wait until everybody has heard that his record was given up. */
static void give_up(struct cs_kafka_producer *p)
{
    struct cs_err err = {0};
    rd_kafka_t *fresh = NULL;
    pthread_rwlock_wrlock(&p->swap);
    rd_kafka_t *old = p->rk;
    rd_kafka_purge(old, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
    while (rd_kafka_outq_len(old) > 0)
        rd_kafka_poll(old, 100);
    const enum cs_rc rc = make_client(p, &fresh, &err);
    if (rc == CS_OK)
        p->rk = fresh;
    pthread_rwlock_unlock(&p->swap);
    if (rc != CS_OK) { /* certificates that are being replaced: again at the next look */
        cs_log_warn("kafka.not_replaced", CS_KERR(&err));
        return;
    }
    rd_kafka_destroy(old);
    cs_log_info("kafka.gave_up",
                CS_KS("msg", "records that Kafka did not acknowledge will be sent again"));
}

/* A client with the certificates that are there now takes over. Senders wait until everything
 * before them is acknowledged, so no two records change places. False: later. */
static bool renew(struct cs_kafka_producer *p)
{
    struct cs_err err = {0};
    rd_kafka_t *fresh = NULL;
    enum cs_rc rc = cs_tls_check(&p->files.copy.tls, "kafka.", &err);
    if (rc == CS_OK)
        rc = make_client(p, &fresh, &err);
    if (rc != CS_OK) {
        cs_log_warn("tls.not_renewed", CS_KS("link", "kafka"), CS_KERR(&err));
        return true; /* until they change again */
    }
    pthread_rwlock_wrlock(&p->swap);
    const bool empty = rd_kafka_flush(p->rk, RENEW_FLUSH_MS) == RD_KAFKA_RESP_ERR_NO_ERROR;
    rd_kafka_t *old = empty ? p->rk : fresh;
    if (empty)
        p->rk = fresh;
    pthread_rwlock_unlock(&p->swap);
    rd_kafka_destroy(old);
    if (empty)
        cs_log_info("tls.renewed", CS_KS("link", "kafka"), CS_KS("client", "producer"));
    return empty;
}

/* Acknowledgements are told on the serving thread, also while it swaps. */
static void hold(struct cs_kafka_producer *p)
{
    if (!p->thread_started || !pthread_equal(pthread_self(), p->thread))
        pthread_rwlock_rdlock(&p->swap);
}

static void let_go(struct cs_kafka_producer *p)
{
    if (!p->thread_started || !pthread_equal(pthread_self(), p->thread))
        pthread_rwlock_unlock(&p->swap);
}

static void abandon_all(void *self)
{
    struct cs_kafka_producer *p = self;
    hold(p);
    rd_kafka_purge(p->rk, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
    let_go(p);
}

static int look_again_ms(struct cs_kafka_producer *p)
{
    pthread_mutex_lock(&p->lock);
    const bool busy = p->oldest != NULL;
    pthread_mutex_unlock(&p->lock);
    return busy || p->timeout_ms < IDLE_MS ? BUSY_MS : IDLE_MS;
}

static void wake_server(struct cs_kafka_producer *p)
{
    hold(p);
    rd_kafka_queue_t *q = rd_kafka_queue_get_main(p->rk);
    rd_kafka_queue_yield(q);
    rd_kafka_queue_destroy(q);
    let_go(p);
}

static void *serve(void *arg)
{
    struct cs_kafka_producer *p = arg;
    bool due = false;
    while (!atomic_load(&p->stop)) {
        rd_kafka_poll(p->rk, look_again_ms(p)); /* only this thread changes rk */
        if (atomic_load(&p->dead))
            continue;
        if (died(p)) {
            abandon_all(p);
            continue;
        }
        if (must_give_up(p))
            give_up(p);
        due = kafka_files_changed(&p->files) || due;
        if (due)
            due = !renew(p);
    }
    return NULL;
}

static enum cs_rc send_record(void *self, const struct cs_record *r, cs_bus_done *done, void *ctx,
                              struct cs_err *err)
{
    struct cs_kafka_producer *p = self;
    if (atomic_load(&p->dead))
        return cs_err_set(err, CS_FATAL, "%s", p->reason);
    struct waiter *w = cs_calloc(1, sizeof(*w));
    if (w == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *w = (struct waiter){.done = done, .ctx = ctx};
    union {
        const uint8_t *in;
        void *out; /* copied (F_COPY), never written */
    } key = {.in = r->key.ptr}, value = {.in = r->value.ptr};
    const rd_kafka_vu_t parts[] = {
        {.vtype = RD_KAFKA_VTYPE_TOPIC, .u.cstr = r->topic},
        {.vtype = RD_KAFKA_VTYPE_PARTITION, .u.i32 = r->partition},
        {.vtype = RD_KAFKA_VTYPE_KEY, .u.mem = {.ptr = key.out, .size = r->key.len}},
        {.vtype = RD_KAFKA_VTYPE_VALUE, .u.mem = {.ptr = value.out, .size = r->value.len}},
        {.vtype = RD_KAFKA_VTYPE_TIMESTAMP, .u.i64 = r->timestamp_ms},
        {.vtype = RD_KAFKA_VTYPE_MSGFLAGS, .u.i = RD_KAFKA_MSG_F_COPY},
        {.vtype = RD_KAFKA_VTYPE_OPAQUE, .u.ptr = w}};
    hold(p);
    waiter_add(p, w);
    rd_kafka_error_t *e = rd_kafka_produceva(p->rk, parts, sizeof(parts) / sizeof(parts[0]));
    let_go(p);
    if (e == NULL)
        return CS_OK;
    const rd_kafka_resp_err_t code = rd_kafka_error_code(e);
    const enum cs_rc rc =
        cs_err_set(err, code == RD_KAFKA_RESP_ERR__FATAL ? CS_RETRY : kafka_rc(code), "%s: %s",
                   r->topic, rd_kafka_error_string(e)); /* broken: replaced in a moment */
    rd_kafka_error_destroy(e);
    waiter_remove(p, w);
    cs_free(w);
    return rc;
}

static int cached(struct cs_kafka_producer *p, const char *topic)
{
    int n = 0;
    pthread_mutex_lock(&p->lock);
    for (size_t i = 0; i < p->n_topics; i++) {
        if (strcmp(p->topics[i].name, topic) == 0)
            n = p->topics[i].partitions;
    }
    pthread_mutex_unlock(&p->lock);
    return n;
}

static void remember(struct cs_kafka_producer *p, const char *topic, int partitions)
{
    pthread_mutex_lock(&p->lock);
    if (p->n_topics < CACHED_TOPICS && strlen(topic) < sizeof(p->topics[0].name)) {
        struct known_topic *t = &p->topics[p->n_topics++];
        memcpy(t->name, topic, strlen(topic) + 1);
        t->partitions = partitions;
    }
    pthread_mutex_unlock(&p->lock);
}

static enum cs_rc ask_partitions(struct cs_kafka_producer *p, const char *topic, int *out,
                                 struct cs_err *err)
{
    const rd_kafka_metadata_t *md = NULL;
    rd_kafka_topic_t *t = rd_kafka_topic_new(p->rk, topic, NULL);
    if (t == NULL)
        return cs_err_set(err, CS_INVALID, "cannot open the topic %s", topic);
    rd_kafka_resp_err_t e = rd_kafka_metadata(p->rk, 0, t, &md, METADATA_TIMEOUT_MS);
    int n = 0;
    if (e == RD_KAFKA_RESP_ERR_NO_ERROR && md->topic_cnt == 1) {
        e = md->topics[0].err;
        n = md->topics[0].partition_cnt;
    }
    if (md != NULL)
        rd_kafka_metadata_destroy(md);
    rd_kafka_topic_destroy(t);
    if (e == RD_KAFKA_RESP_ERR__TRANSPORT || e == RD_KAFKA_RESP_ERR__TIMED_OUT)
        return kafka_unanswered(p->rk, e, err);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR || n == 0)
        return cs_err_set(err, e == 0 ? CS_NOT_FOUND : kafka_rc(e),
                          "cannot read the partitions of the topic %s: %s", topic,
                          rd_kafka_err2str(e));
    remember(p, topic, n);
    *out = n;
    return CS_OK;
}

static enum cs_rc count_partitions(void *self, const char *topic, int *out, struct cs_err *err)
{
    struct cs_kafka_producer *p = self;
    *out = cached(p, topic);
    if (*out > 0)
        return CS_OK;
    hold(p);
    const enum cs_rc rc = ask_partitions(p, topic, out, err);
    let_go(p);
    return rc;
}

static enum cs_rc flush_all(void *self, int timeout_ms, struct cs_err *err)
{
    struct cs_kafka_producer *p = self;
    hold(p);
    const rd_kafka_resp_err_t e = rd_kafka_flush(p->rk, timeout_ms);
    let_go(p);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        return cs_err_set(err, CS_RETRY, "cannot flush pending records to Kafka: %s",
                          rd_kafka_err2str(e));
    return CS_OK;
}

static enum cs_rc producer_conf(const struct cs_kafka_options *o, rd_kafka_conf_t **out,
                                struct cs_err *err)
{
    rd_kafka_conf_t *conf = NULL;
    CS_TRY(kafka_conf(o, &conf, err));
    enum cs_rc rc = kafka_set(conf, "enable.idempotence", "true", err);
    if (rc == CS_OK)
        rc = kafka_set(conf, "enable.gapless.guarantee", "true", err);
    if (rc == CS_OK)
        rc = kafka_set(conf, "acks", "all", err);
    if (rc == CS_OK)
        rc = kafka_set_int(conf, "linger.ms", o->linger_ms, err);
    if (rc == CS_OK)
        rc = kafka_set_int(conf, "message.timeout.ms",
                           CS_GUARD("kafka-give-up-together") ? 0 : o->message_timeout_ms, err);
    if (rc == CS_OK)
        rc = kafka_set_int(conf, "queue.buffering.max.messages", 100000, err);
    if (rc != CS_OK) {
        rd_kafka_conf_destroy(conf);
        return rc;
    }
    rd_kafka_conf_set_dr_msg_cb(conf, delivered);
    *out = conf;
    return CS_OK;
}

enum cs_rc cs_kafka_producer_open(const struct cs_kafka_options *o, struct cs_kafka_producer **out,
                                  struct cs_err *err)
{
    CS_AUTO(cs_kafka_producer) p = cs_calloc(1, sizeof(*p));
    if (p == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    kafka_trouble_init(&p->trouble);
    pthread_rwlock_init(&p->swap, NULL);
    pthread_mutex_init(&p->lock, NULL);
    p->timeout_ms = o->message_timeout_ms > 0 ? o->message_timeout_ms : MESSAGE_TIMEOUT_MS;
    CS_TRY(producer_conf(o, &p->again, err));
    rd_kafka_conf_set_opaque(p->again, p);
    CS_TRY(kafka_files_init(&p->files, &o->tls, err));
    CS_TRY(make_client(p, &p->rk, err));
    p->port = (struct cs_bus_producer){.self = p,
                                       .send = send_record,
                                       .partitions = count_partitions,
                                       .flush = flush_all,
                                       .abandon = abandon_all};
    if (pthread_create(&p->thread, NULL, serve, p) != 0)
        return cs_err_set(err, CS_FATAL, "cannot start the Kafka producer's thread");
    p->thread_started = true;
    *out = CS_STEAL(p);
    return CS_OK;
}

void cs_kafka_producer_close(struct cs_kafka_producer *p)
{
    if (p == NULL)
        return;
    if (p->rk != NULL)
        cs_ignore(flush_all(p, 10000, NULL), "the remaining records are reported below");
    atomic_store(&p->stop, true);
    if (p->thread_started) {
        wake_server(p);
        pthread_join(p->thread, NULL);
    }
    if (p->rk != NULL) {
        rd_kafka_purge(p->rk, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
        rd_kafka_poll(p->rk, 0); /* the purged ones hear about it */
        rd_kafka_destroy(p->rk);
    }
    if (p->again != NULL)
        rd_kafka_conf_destroy(p->again);
    cs_tls_copy_done(&p->files.copy);
    pthread_mutex_destroy(&p->lock);
    pthread_rwlock_destroy(&p->swap);
    kafka_trouble_done(&p->trouble);
    cs_free(p);
}

void cs_kafka_producer_freep(struct cs_kafka_producer **p)
{
    cs_kafka_producer_close(*p);
    *p = NULL;
}

const struct cs_bus_producer *cs_kafka_producer_port(struct cs_kafka_producer *p)
{
    return &p->port;
}

enum cs_rc cs_kafka_producer_ping(struct cs_kafka_producer *p, int timeout_ms, struct cs_err *err)
{
    const rd_kafka_metadata_t *md = NULL;
    enum cs_rc rc = CS_OK;
    hold(p);
    const rd_kafka_resp_err_t e = rd_kafka_metadata(p->rk, 0, NULL, &md, timeout_ms);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        rc = kafka_unanswered(p->rk, e, err);
    let_go(p);
    if (md != NULL)
        rd_kafka_metadata_destroy(md);
    return rc;
}

/* A count never shrinks, because a broker may not know the new partitions yet. */
static void raise_count(struct cs_kafka_producer *p, const char *topic, int partitions)
{
    int before = partitions;
    pthread_mutex_lock(&p->lock);
    for (size_t i = 0; i < p->n_topics; i++) {
        struct known_topic *t = &p->topics[i];
        if (strcmp(t->name, topic) == 0 && t->partitions < partitions) {
            before = t->partitions;
            t->partitions = partitions;
        }
    }
    pthread_mutex_unlock(&p->lock);
    if (before < partitions)
        cs_log_info("kafka.partitions_added", CS_KS("topic", topic), CS_KI("before", before),
                    CS_KI("partitions", partitions));
}

enum cs_rc cs_kafka_producer_refresh(struct cs_kafka_producer *p,
                                     bool (*may_grow)(const char *topic), struct cs_err *err)
{
    const rd_kafka_metadata_t *md = NULL;
    hold(p);
    const rd_kafka_resp_err_t e = rd_kafka_metadata(p->rk, 0, NULL, &md, REFRESH_TIMEOUT_MS);
    const enum cs_rc rc = e == RD_KAFKA_RESP_ERR_NO_ERROR ? CS_OK : kafka_unanswered(p->rk, e, err);
    let_go(p);
    if (md == NULL)
        return rc;
    for (int i = 0; i < md->topic_cnt; i++) {
        const rd_kafka_metadata_topic_t *t = &md->topics[i];
        if (t->err == RD_KAFKA_RESP_ERR_NO_ERROR && may_grow(t->topic))
            raise_count(p, t->topic, t->partition_cnt);
    }
    rd_kafka_metadata_destroy(md);
    return rc;
}

static enum cs_rc told(rd_kafka_resp_err_t e, const char *topic, int partition, struct cs_err *err)
{
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        return cs_err_set(err, kafka_rc(e), "cannot read the offsets of %s/%d: %s", topic,
                          partition, rd_kafka_err2str(e));
    return CS_OK;
}

enum cs_rc cs_kafka_producer_range(struct cs_kafka_producer *p, const char *topic, int partition,
                                   int64_t *first, int64_t *end, struct cs_err *err)
{
    hold(p);
    const rd_kafka_resp_err_t e =
        kafka_offsets(p->rk, topic, partition, first, end, METADATA_TIMEOUT_MS);
    let_go(p);
    return told(e, topic, partition, err);
}

enum cs_rc cs_kafka_producer_end(struct cs_kafka_producer *p, const char *topic, int partition,
                                 int64_t *end, struct cs_err *err)
{
    return cs_kafka_producer_range(p, topic, partition, NULL, end, err);
}

enum cs_rc cs_kafka_producer_since(struct cs_kafka_producer *p, const char *topic, int partition,
                                   int64_t time_ms, int64_t *next, struct cs_err *err)
{
    int64_t end = 0;
    int64_t at = 0;
    CS_TRY(cs_kafka_producer_end(p, topic, partition, &end, err));
    hold(p);
    const rd_kafka_resp_err_t e =
        kafka_offset_at(p->rk, topic, partition, time_ms, &at, METADATA_TIMEOUT_MS);
    let_go(p);
    CS_TRY(told(e, topic, partition, err));
    *next = at < 0 ? end : at;
    return CS_OK;
}
