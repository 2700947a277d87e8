/* Consumers: members of a group, or explicit positions. Offsets move only when commit() says so.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"

#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum { HELD_MAX = 4096, QUERY_TIMEOUT_MS = 5000, LONGEST_JOIN_MS = 30000, LAG_MS = 1000 };
enum { LOST_EVERY_MS = 1000, LEAVE_MS = 3000, TOGETHER_BYTES = 2 << 20 };

struct cs_metric cs_kafka_metrics[] = {
    [KAFKA_LAG] = {"cs_consumer_lag",
                   CS_GAUGE,
                   {"topic", "partition"},
                   "Records that this process has not read yet, for each partition that it owns.",
                   NULL},
    [KAFKA_DELAY] = {"cs_consumer_delay_seconds",
                     CS_SECONDS,
                     {"topic"},
                     "Time from a record's producer timestamp until a consumer group reads it.",
                     NULL},
    [KAFKA_LOST] = {"cs_consumer_offsets_lost_total",
                    CS_COUNTER,
                    {"topic", "partition"},
                    "Times that the next offset to read no longer existed in Kafka, which means "
                    "that records were lost.",
                    NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};

struct cs_kafka_consumer {
    struct kafka_trouble trouble; /* first: see internal.h */
    rd_kafka_t *rk;
    rd_kafka_conf_t *again;                  /* how rk was made */
    rd_kafka_topic_partition_list_t *wanted; /* topics of the group, or positions */
    bool grouped;
    bool joined;         /* the group has told what is ours */
    int64_t attached_ms; /* monotonic: since when rk is in use */
    bool sought;         /* and nothing read since: the position is not what rk says */
    struct kafka_files files;
    struct kafka_member member;
    struct kafka_lost lost;
    rd_kafka_topic_partition_list_t *starts; /* where the group's partitions were begun */
    rd_kafka_queue_t *queue;
    struct cs_bus_rebalance rb;
    int64_t lag_told_ms; /* monotonic */
    bool fenced;
    bool commit_failed;                 /* one that nobody waited for, and nobody has asked since */
    bool denied;                        /* and nothing came since */
    rd_kafka_message_t *held[HELD_MAX]; /* what the last poll lent out */
    size_t n_held;
    int event_fd;
    struct cs_bus_consumer port;
};

static int64_t start_offset(const struct cs_bus_position *p)
{
    switch (p->start) {
    case CS_BUS_BEGINNING:
        return RD_KAFKA_OFFSET_BEGINNING;
    case CS_BUS_END:
        return RD_KAFKA_OFFSET_END;
    case CS_BUS_OFFSET:
        return p->offset;
    case CS_BUS_COMMITTED:
        break;
    }
    return RD_KAFKA_OFFSET_STORED;
}

/* Lets the owner say where each partition starts; returns the positions it was shown. */
static void tell_assigned(struct cs_kafka_consumer *c, rd_kafka_topic_partition_list_t *list)
{
    struct cs_bus_position *ps = cs_calloc((size_t)list->cnt, sizeof(*ps));
    if (ps == NULL)
        return;
    for (int i = 0; i < list->cnt; i++)
        ps[i] = (struct cs_bus_position){.topic = list->elems[i].topic,
                                         .partition = list->elems[i].partition};
    if (c->rb.assigned != NULL)
        c->rb.assigned(c->rb.ctx, ps, (size_t)list->cnt);
    for (int i = 0; i < list->cnt; i++) {
        list->elems[i].offset = start_offset(&ps[i]);
        c->lost.kept_elsewhere |= ps[i].start == CS_BUS_OFFSET;
    }
    cs_free(ps);
}

/* --- how far behind -----------------------------------------------------------------------------
 */

static struct cs_labels lag_labels(const rd_kafka_topic_partition_t *p, char number[16])
{
    cs_ignore(cs_strf(number, 16, NULL, "%d", p->partition), "it fits");
    return CS_LABEL2(p->topic, number);
}

/* By what the last fetch said: asks nobody. */
static void tell_lag(struct cs_kafka_consumer *c)
{
    rd_kafka_topic_partition_list_t *list = NULL;
    char number[16];
    const int64_t now = cs_monotonic_ms();
    if (now - c->lag_told_ms < LAG_MS)
        return;
    c->lag_told_ms = now;
    if (rd_kafka_assignment(c->rk, &list) != RD_KAFKA_RESP_ERR_NO_ERROR)
        return;
    cs_ignore(rd_kafka_position(c->rk, list) == RD_KAFKA_RESP_ERR_NO_ERROR ? CS_OK : CS_RETRY,
              "a position that is unknown stays invalid");
    for (int i = 0; i < list->cnt; i++) {
        const rd_kafka_topic_partition_t *p = &list->elems[i];
        int64_t low = 0;
        int64_t high = 0;
        if (rd_kafka_get_watermark_offsets(c->rk, p->topic, p->partition, &low, &high) !=
                RD_KAFKA_RESP_ERR_NO_ERROR ||
            high < 0 || p->offset < 0) /* nothing read yet: unknown, which is not 0 */
            continue;
        const int64_t lag = high - p->offset;
        cs_metric_set(&cs_kafka_metrics[KAFKA_LAG], lag_labels(p, number), lag < 0 ? 0 : lag);
    }
    rd_kafka_topic_partition_list_destroy(list);
}

static void forget_lag(const rd_kafka_topic_partition_list_t *list)
{
    char number[16];
    for (int i = 0; i < list->cnt; i++)
        cs_metric_drop(&cs_kafka_metrics[KAFKA_LAG], lag_labels(&list->elems[i], number));
}

static void tell_revoked(struct cs_kafka_consumer *c, const rd_kafka_topic_partition_list_t *list)
{
    struct cs_bus_position *ps = cs_calloc((size_t)list->cnt, sizeof(*ps));
    if (ps == NULL)
        return;
    for (int i = 0; i < list->cnt; i++)
        ps[i] = (struct cs_bus_position){.topic = list->elems[i].topic,
                                         .partition = list->elems[i].partition};
    if (c->rb.revoked != NULL)
        c->rb.revoked(c->rb.ctx, ps, (size_t)list->cnt,
                      c->fenced || rd_kafka_assignment_lost(c->rk) != 0);
    cs_free(ps);
}

/* A group that has committed nothing yet begins at the beginning. When nobody answers now, the
 * partition stands still and lost.c finds out. */
static void begin_at_committed(const struct cs_kafka_consumer *c,
                               rd_kafka_topic_partition_list_t *list)
{
    rd_kafka_topic_partition_list_t *known = rd_kafka_topic_partition_list_new(list->cnt);
    for (int i = 0; i < list->cnt; i++) {
        if (list->elems[i].offset == RD_KAFKA_OFFSET_STORED)
            rd_kafka_topic_partition_list_add(known, list->elems[i].topic,
                                              list->elems[i].partition);
    }
    const bool answered = known->cnt > 0 && rd_kafka_committed(c->rk, known, QUERY_TIMEOUT_MS) ==
                                                RD_KAFKA_RESP_ERR_NO_ERROR;
    for (int i = 0; answered && i < known->cnt; i++) {
        const rd_kafka_topic_partition_t *k = &known->elems[i];
        if (k->err != RD_KAFKA_RESP_ERR_NO_ERROR)
            continue;
        if (k->offset < 0)
            cs_log_info("kafka.begins", CS_KS("topic", k->topic), CS_KI("partition", k->partition),
                        CS_KS("msg", "no offset has been committed yet"));
        cs_ignore(rd_kafka_topic_partition_list_set_offset(list, k->topic, k->partition,
                                                           k->offset < 0 ? RD_KAFKA_OFFSET_BEGINNING
                                                                         : k->offset) == 0
                      ? CS_OK
                      : CS_NOT_FOUND,
                  "the partition came from this list");
    }
    rd_kafka_topic_partition_list_destroy(known);
}

enum cs_rc cs_kafka_consumer_committed(struct cs_kafka_consumer *c, const char *topic,
                                       int partition, int64_t *next, struct cs_err *err)
{
    rd_kafka_topic_partition_list_t *known = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(known, topic, partition);
    rd_kafka_resp_err_t e = rd_kafka_committed(c->rk, known, QUERY_TIMEOUT_MS);
    if (e == RD_KAFKA_RESP_ERR_NO_ERROR)
        e = known->elems[0].err;
    const int64_t offset = known->elems[0].offset;
    rd_kafka_topic_partition_list_destroy(known);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        return cs_err_set(err, kafka_rc(e),
                          "cannot read the group's committed offset for %s/%d: %s", topic,
                          partition, rd_kafka_err2str(e));
    *next = offset < 0 ? -1 : offset;
    return CS_OK;
}

static void remember_starts(struct cs_kafka_consumer *c,
                            const rd_kafka_topic_partition_list_t *list)
{
    if (c->starts != NULL)
        rd_kafka_topic_partition_list_destroy(c->starts);
    c->starts = list == NULL ? NULL : rd_kafka_topic_partition_list_copy(list);
}

static void on_rebalance(rd_kafka_t *rk, rd_kafka_resp_err_t e,
                         rd_kafka_topic_partition_list_t *list, void *opaque)
{
    struct cs_kafka_consumer *c = opaque;
    if (e == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
        tell_assigned(c, list);
        c->joined = true;
        begin_at_committed(c, list);
        remember_starts(c, list);
        rd_kafka_assign(rk, list);
    } else {
        tell_revoked(c, list);
        forget_lag(list);
        for (int i = 0; i < list->cnt; i++)
            kafka_lost_remove(&c->lost, list->elems[i].topic, list->elems[i].partition);
        c->joined = false;
        rd_kafka_assign(rk, NULL);
    }
}

static void release(struct cs_kafka_consumer *c)
{
    for (size_t i = 0; i < c->n_held; i++)
        rd_kafka_message_destroy(c->held[i]);
    c->n_held = 0;
}

static struct cs_record record_of(const rd_kafka_message_t *m)
{
    rd_kafka_timestamp_type_t kind;
    return (struct cs_record){.topic = rd_kafka_topic_name(m->rkt),
                              .partition = m->partition,
                              .offset = m->offset,
                              .timestamp_ms = rd_kafka_message_timestamp(m, &kind),
                              .key = cs_bytes(m->key, m->key_len),
                              .value = cs_bytes(m->payload, m->len)};
}

/* CS_OK: keep the message. CS_NOT_FOUND: nothing to keep. Else the bus's trouble. */
static enum cs_rc sort_out(struct cs_kafka_consumer *c, const rd_kafka_message_t *m,
                           struct cs_err *err)
{
    if (m->err == RD_KAFKA_RESP_ERR_NO_ERROR)
        return CS_OK;
    if (m->err == RD_KAFKA_RESP_ERR__PARTITION_EOF)
        return CS_NOT_FOUND;
    if (m->err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET && m->rkt != NULL) {
        kafka_lost_add(&c->lost, rd_kafka_topic_name(m->rkt), m->partition, m->offset);
        return CS_NOT_FOUND;
    }
    const enum cs_rc rc = kafka_rc(m->err);
    if (rc == CS_FATAL) {
        c->fenced = true;
        return cs_err_set(err, CS_FATAL, "fatal Kafka consumer error: %s",
                          rd_kafka_message_errstr(m));
    }
    c->denied = c->denied || rc == CS_DENIED;
    if (rc == CS_DENIED)
        cs_log_warn(
            "kafka.denied", CS_KS("msg", rd_kafka_message_errstr(m)),
            CS_KS("advice",
                  "run 'countersign-topics acl check' to compare Kafka's ACLs with acl.yaml"));
    else
        cs_log_debug("kafka.consumer", CS_KS("msg", rd_kafka_message_errstr(m)));
    return CS_NOT_FOUND;
}

static void drain_event_fd(const struct cs_kafka_consumer *c)
{
    uint64_t n = 0;
    if (read(c->event_fd, &n, sizeof(n)) < 0)
        return; /* nothing signalled */
}

static void renew(struct cs_kafka_consumer *c);
static enum cs_rc rejoin(struct cs_kafka_consumer *c, struct cs_err *err);

/* --- offsets that are not there -------------------------------------------------------------- */

/* The next offset of each partition that is ours: where reading is, else where it was to begin. */
static rd_kafka_topic_partition_list_t *places(const struct cs_kafka_consumer *c)
{
    rd_kafka_topic_partition_list_t *list = NULL;
    if (rd_kafka_assignment(c->rk, &list) != RD_KAFKA_RESP_ERR_NO_ERROR)
        return NULL;
    cs_ignore(rd_kafka_position(c->rk, list) == RD_KAFKA_RESP_ERR_NO_ERROR ? CS_OK : CS_RETRY,
              "a position that is unknown stays invalid");
    for (int i = 0; i < list->cnt; i++) {
        rd_kafka_topic_partition_t *p = &list->elems[i];
        const rd_kafka_topic_partition_t *s =
            rd_kafka_topic_partition_list_find(c->starts, p->topic, p->partition);
        if (p->offset < 0 && s != NULL)
            p->offset = s->offset;
    }
    return list;
}

/* Only a new assignment moves a partition that stands still. In a group that is one of all its
 * partitions: each goes on where it is. */
static void move(struct cs_kafka_consumer *c, const rd_kafka_topic_partition_list_t *all,
                 const rd_kafka_topic_partition_list_t *moved)
{
    rd_kafka_error_t *e = NULL;
    for (int i = 0; i < moved->cnt; i++)
        cs_ignore(rd_kafka_topic_partition_list_set_offset(c->starts, moved->elems[i].topic,
                                                           moved->elems[i].partition,
                                                           moved->elems[i].offset) == 0
                      ? CS_OK
                      : CS_NOT_FOUND,
                  "the partition is no longer assigned");
    if (c->grouped) {
        rd_kafka_assign(c->rk, all);
        return;
    }
    e = rd_kafka_incremental_unassign(c->rk, moved);
    if (e == NULL)
        e = rd_kafka_incremental_assign(c->rk, moved);
    if (e != NULL) {
        cs_log_error("kafka.assign", CS_KS("msg", rd_kafka_error_string(e)));
        rd_kafka_error_destroy(e);
    }
}

/* Those that may go on, into 'moved'. */
static void judge_lost(struct cs_kafka_consumer *c, const rd_kafka_topic_partition_list_t *all,
                       rd_kafka_topic_partition_list_t *moved)
{
    for (size_t i = c->lost.n; i > 0; i--) {
        struct kafka_lost_one *o = &c->lost.all[i - 1];
        int64_t low = 0;
        int64_t high = 0;
        int64_t at = 0;
        rd_kafka_topic_partition_t *p =
            rd_kafka_topic_partition_list_find(all, o->topic, o->partition);
        if (p == NULL ||
            (p->offset >= 0 && p->offset != o->wanted)) { /* of an earlier assignment */
            kafka_lost_remove(&c->lost, o->topic, o->partition);
            continue;
        }
        if (kafka_offsets(c->rk, o->topic, o->partition, &low, &high, LOST_EVERY_MS) !=
            RD_KAFKA_RESP_ERR_NO_ERROR)
            return;
        if (!kafka_lost_judge(&c->lost, o, low, high, &at))
            continue;
        p->offset = at;
        rd_kafka_topic_partition_list_add(moved, o->topic, o->partition)->offset = at;
        kafka_lost_remove(&c->lost, o->topic, o->partition);
    }
}

static void look_for_lost(struct cs_kafka_consumer *c)
{
    if (c->lost.n == 0 || c->starts == NULL || cs_monotonic_ms() < c->lost.next_look_ms)
        return;
    rd_kafka_topic_partition_list_t *all = places(c);
    rd_kafka_topic_partition_list_t *moved = rd_kafka_topic_partition_list_new(1);
    if (all != NULL)
        judge_lost(c, all, moved);
    if (moved->cnt > 0)
        move(c, all, moved);
    if (all != NULL)
        rd_kafka_topic_partition_list_destroy(all);
    rd_kafka_topic_partition_list_destroy(moved);
    c->lost.next_look_ms = cs_monotonic_ms() + LOST_EVERY_MS;
}

/* A member that leaves while it is still being let in stays behind as a ghost that the group waits
 * for: the broker answers one request of a connection after the other. */
static bool may_renew(const struct cs_kafka_consumer *c)
{
    return !c->sought &&
           (!c->grouped || c->joined || cs_monotonic_ms() - c->attached_ms > LONGEST_JOIN_MS);
}

/* Lent out until the next poll. */
static struct cs_record hold(struct cs_kafka_consumer *c, rd_kafka_message_t *m)
{
    const struct cs_record r = record_of(m);
    if (c->grouped)
        cs_metric_observe(&cs_kafka_metrics[KAFKA_DELAY], CS_LABEL(r.topic),
                          (cs_now_ms() - r.timestamp_ms) * 1000);
    c->sought = c->denied = false;
    c->held[c->n_held++] = m;
    return r;
}

static enum cs_rc poll_records(void *self, struct cs_record *out, size_t max, int timeout_ms,
                               size_t *n, struct cs_err *err)
{
    struct cs_kafka_consumer *c = self;
    release(c);
    *n = 0;
    if (c->fenced)
        return cs_err_set(
            err, CS_FATAL,
            "Kafka fenced this consumer, because another process joined with the same member name");
    if (may_renew(c) && kafka_files_changed(&c->files))
        renew(c);
    look_for_lost(c);
    drain_event_fd(c);
    if (max > HELD_MAX)
        max = HELD_MAX;
    while (c->n_held < max) {
        rd_kafka_message_t *m = rd_kafka_consumer_poll(c->rk, c->n_held == 0 ? timeout_ms : 0);
        if (m == NULL)
            break;
        const enum cs_rc rc = sort_out(c, m, err);
        if (rc == CS_OK) {
            const size_t at = c->n_held;
            out[at] = hold(c, m);
            continue;
        }
        rd_kafka_message_destroy(m);
        if (rc == CS_FATAL)
            return rejoin(c, err);
        timeout_ms = 0;
    }
    *n = c->n_held;
    tell_lag(c);
    /* More may be waiting than max: keep the descriptor readable. */
    const uint64_t one = 1;
    if (c->n_held == max && write(c->event_fd, &one, sizeof(one)) < 0)
        return CS_OK;
    return CS_OK;
}

static enum cs_rc commit_next(void *self, const char *topic, int partition, int64_t next,
                              struct cs_err *err)
{
    struct cs_kafka_consumer *c = self;
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(list, topic, partition)->offset = next;
    const rd_kafka_resp_err_t e = rd_kafka_commit(c->rk, list, 0);
    rd_kafka_topic_partition_list_destroy(list);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        return cs_err_set(err, kafka_rc(e), "cannot commit the offset of %s/%d: %s", topic,
                          partition, rd_kafka_err2str(e));
    return CS_OK;
}

static void commit_answered(rd_kafka_t *rk, rd_kafka_resp_err_t e,
                            rd_kafka_topic_partition_list_t *list, void *opaque)
{
    struct cs_kafka_consumer *c = opaque;
    (void)rk;
    for (int i = 0; e == RD_KAFKA_RESP_ERR_NO_ERROR && i < list->cnt; i++)
        e = list->elems[i].err;
    if (e == RD_KAFKA_RESP_ERR_NO_ERROR)
        return;
    cs_log_warn("commit.failed", CS_KS("msg", rd_kafka_err2str(e)));
    c->commit_failed = true;
}

void cs_kafka_consumer_commit_later(struct cs_kafka_consumer *c, const char *topic, int partition,
                                    int64_t next)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(list, topic, partition)->offset = next;
    const rd_kafka_resp_err_t e = rd_kafka_commit_queue(c->rk, list, c->queue, commit_answered, c);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        commit_answered(c->rk, e, list, c);
    rd_kafka_topic_partition_list_destroy(list);
}

bool cs_kafka_consumer_commit_failed(struct cs_kafka_consumer *c)
{
    const bool failed = c->commit_failed;
    c->commit_failed = false;
    return failed;
}

static enum cs_rc query_watermarks(void *self, const char *topic, int partition, int64_t *low,
                                   int64_t *high, struct cs_err *err)
{
    struct cs_kafka_consumer *c = self;
    const rd_kafka_resp_err_t e =
        kafka_offsets(c->rk, topic, partition, low, high, QUERY_TIMEOUT_MS);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        return cs_err_set(err, kafka_rc(e), "cannot read the offsets of %s/%d: %s", topic,
                          partition, rd_kafka_err2str(e));
    return CS_OK;
}

static enum cs_rc seek_to(void *self, const char *topic, int partition, int64_t offset,
                          struct cs_err *err)
{
    struct cs_kafka_consumer *c = self;
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(list, topic, partition)->offset = offset;
    rd_kafka_error_t *e = rd_kafka_seek_partitions(c->rk, list, QUERY_TIMEOUT_MS);
    enum cs_rc rc = CS_OK;
    c->sought = true;
    if (c->starts != NULL)
        cs_ignore(rd_kafka_topic_partition_list_set_offset(c->starts, topic, partition, offset) == 0
                      ? CS_OK
                      : CS_NOT_FOUND,
                  "the partition is not assigned to this group");
    if (e != NULL)
        rc = cs_err_set(err, CS_RETRY, "cannot seek in %s/%d: %s", topic, partition,
                        rd_kafka_error_string(e));
    else if (list->elems[0].err != 0)
        rc = cs_err_set(err, CS_RETRY, "cannot seek in %s/%d: %s", topic, partition,
                        rd_kafka_err2str(list->elems[0].err));
    if (e != NULL)
        rd_kafka_error_destroy(e);
    rd_kafka_topic_partition_list_destroy(list);
    return rc;
}

bool kafka_consumer_denied(const struct cs_kafka_consumer *c)
{
    return c->denied;
}

static int event_fd(void *self)
{
    return ((struct cs_kafka_consumer *)self)->event_fd;
}

static enum cs_rc consumer_settings(rd_kafka_conf_t *conf, const struct cs_kafka_options *o,
                                    struct cs_err *err)
{
    CS_TRY(kafka_set(conf, "enable.auto.commit", "false", err));
    CS_TRY(kafka_set(conf, "enable.auto.offset.store", "false", err));
    CS_TRY(kafka_set(conf, "auto.offset.reset", "error", err)); /* lost.c decides */
    CS_TRY(
        kafka_set_int(conf, "fetch.wait.max.ms", o->together_ms > 0 ? o->together_ms : 250, err));
    CS_TRY(kafka_set_int(conf, "fetch.min.bytes", o->together_ms > 0 ? TOGETHER_BYTES : 1, err));
    CS_TRY(kafka_set(conf, "fetch.error.backoff.ms", "100", err));
    /* range: partitions with one number stay together; cooperative-sticky costs seconds here. */
    CS_TRY(kafka_set(conf, "partition.assignment.strategy", "range", err));
    CS_TRY(kafka_set(conf, "group.id", o->group != NULL ? o->group : "none", err));
    if (o->group != NULL && CS_GUARD("kafka-group-new-partitions")) {
        /* A member that sees new partitions starts a rebalance. The maximum age keeps its default,
         * which librdkafka would otherwise derive from the interval. */
        CS_TRY(
            kafka_set_int(conf, "topic.metadata.refresh.interval.ms", CS_KAFKA_PARTITIONS_MS, err));
        CS_TRY(kafka_set(conf, "metadata.max.age.ms", "900000", err));
    }
    if (o->session_timeout_ms > 0) {
        CS_TRY(kafka_set_int(conf, "session.timeout.ms", o->session_timeout_ms, err));
        CS_TRY(kafka_set_int(conf, "heartbeat.interval.ms", o->session_timeout_ms / 4, err));
    }
    return CS_OK;
}

static enum cs_rc make_client(const struct cs_kafka_consumer *c, rd_kafka_t **out,
                              struct cs_err *err)
{
    char why[256];
    rd_kafka_conf_t *conf = rd_kafka_conf_dup(c->again);
    *out = kafka_new(RD_KAFKA_CONSUMER, conf, why, sizeof(why));
    if (*out != NULL)
        return CS_OK;
    rd_kafka_conf_destroy(conf);
    return cs_err_set(err, CS_FATAL, "cannot create the Kafka consumer: %s", why);
}

static void attach(struct cs_kafka_consumer *c, rd_kafka_t *rk)
{
    static const uint64_t one = 1;
    c->rk = rk;
    c->joined = false;
    c->attached_ms = cs_monotonic_ms();
    rd_kafka_poll_set_consumer(rk);
    c->queue = rd_kafka_queue_get_consumer(rk);
    rd_kafka_queue_io_event_enable(c->queue, c->event_fd, &one, sizeof(one));
}

static enum cs_rc begin(struct cs_kafka_consumer *c, struct cs_err *err)
{
    if (!c->grouped)
        remember_starts(c, c->wanted);
    const rd_kafka_resp_err_t e =
        c->grouped ? rd_kafka_subscribe(c->rk, c->wanted) : rd_kafka_assign(c->rk, c->wanted);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        return cs_err_set(err, kafka_rc(e), "%s: %s", c->grouped ? "subscribe" : "assign",
                          rd_kafka_err2str(e));
    return CS_OK;
}

static void detach(struct cs_kafka_consumer *c)
{
    if (c->rk == NULL)
        return;
    rd_kafka_consumer_close(c->rk);
    if (c->queue != NULL)
        rd_kafka_queue_destroy(c->queue);
    rd_kafka_destroy(c->rk);
    c->rk = NULL;
    c->queue = NULL;
}

/* Where the explicit positions have got to. */
static void remember_positions(struct cs_kafka_consumer *c)
{
    rd_kafka_topic_partition_list_t *now = rd_kafka_topic_partition_list_copy(c->wanted);
    if (rd_kafka_position(c->rk, now) == RD_KAFKA_RESP_ERR_NO_ERROR) {
        for (int i = 0; i < now->cnt; i++) {
            if (now->elems[i].offset >= 0)
                c->wanted->elems[i].offset = now->elems[i].offset;
        }
    }
    rd_kafka_topic_partition_list_destroy(now);
}

/* A client with the certificates that are there now takes over where this one is: a group's member
 * leaves and joins again, with what a revocation means to its owner. */
static void renew(struct cs_kafka_consumer *c)
{
    struct cs_err err = {0};
    rd_kafka_t *rk = NULL;
    enum cs_rc rc = cs_tls_check(&c->files.copy.tls, "kafka.", &err);
    if (rc == CS_OK)
        rc = make_client(c, &rk, &err);
    if (rc != CS_OK) {
        cs_log_warn("tls.not_renewed", CS_KS("link", "kafka"), CS_KERR(&err));
        return;
    }
    if (!c->grouped)
        remember_positions(c);
    detach(c);
    attach(c, rk);
    if (begin(c, &err) != CS_OK)
        cs_log_warn("tls.not_renewed", CS_KS("link", "kafka"), CS_KERR(&err));
    else
        cs_log_info("tls.renewed", CS_KS("link", "kafka"), CS_KS("client", "consumer"));
}

/* Another machine has our name, or a copy of this one. It keeps it: this process goes on under a
 * new one instead of ending. */
static enum cs_rc rejoin(struct cs_kafka_consumer *c, struct cs_err *err)
{
    rd_kafka_t *rk = NULL;
    if (c->member.fd < 0 ||
        rd_kafka_fatal_error(c->rk, NULL, 0) != RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID)
        return CS_FATAL;
    cs_log_warn("kafka.name_taken", CS_KS("member", c->member.name),
                CS_KS("msg", "another machine has the same host name and service.instance; "
                             "continuing under a different member name"));
    kafka_member_rename(&c->member);
    CS_TRY(kafka_set(c->again, "group.instance.id", c->member.name, err));
    CS_TRY(make_client(c, &rk, err));
    detach(c); /* tells that the partitions are lost */
    c->fenced = false;
    attach(c, rk);
    return begin(c, err);
}

/* With a name that comes back the group waits for a process that died, and for nobody else: until
 * the session times out nothing is shared out anew. */
static enum cs_rc be_static(struct cs_kafka_consumer *c, const struct cs_kafka_options *o,
                            struct cs_err *err)
{
    if (!c->grouped || o->instance == NULL || !kafka_member_take(&c->member, o))
        return CS_OK;
    return kafka_set(c->again, "group.instance.id", c->member.name, err);
}

static enum cs_rc consumer_conf(struct cs_kafka_consumer *c, const struct cs_kafka_options *o,
                                struct cs_err *err)
{
    if (o->given_up != NULL && (c->lost.given_up = cs_strdup(o->given_up)) == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    c->lost.tell = o->lost;
    c->lost.ctx = o->lost_ctx;
    CS_TRY(kafka_conf(o, &c->again, err));
    CS_TRY(consumer_settings(c->again, o, err));
    CS_TRY(be_static(c, o, err));
    rd_kafka_conf_set_opaque(c->again, c);
    if (c->grouped)
        rd_kafka_conf_set_rebalance_cb(c->again, on_rebalance);
    return kafka_files_init(&c->files, &o->tls, err);
}

/* 'wanted' is taken. */
static enum cs_rc consumer_new(const struct cs_kafka_options *o, const struct cs_bus_rebalance *rb,
                               rd_kafka_topic_partition_list_t *wanted,
                               struct cs_kafka_consumer **out, struct cs_err *err)
{
    rd_kafka_t *rk = NULL;
    CS_AUTO(cs_kafka_consumer) c = cs_calloc(1, sizeof(*c));
    if (c == NULL) {
        rd_kafka_topic_partition_list_destroy(wanted);
        return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    kafka_trouble_init(&c->trouble);
    c->wanted = wanted;
    c->member.fd = -1;
    c->grouped = o->group != NULL;
    c->event_fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
    if (rb != NULL)
        c->rb = *rb;
    CS_TRY(consumer_conf(c, o, err));
    CS_TRY(make_client(c, &rk, err));
    attach(c, rk);
    c->port = (struct cs_bus_consumer){.self = c,
                                       .poll = poll_records,
                                       .commit = commit_next,
                                       .watermarks = query_watermarks,
                                       .seek = seek_to,
                                       .fd = event_fd};
    *out = CS_STEAL(c);
    return CS_OK;
}

enum cs_rc cs_kafka_consumer_join(const struct cs_kafka_options *o, const char *const *topics,
                                  size_t n, const struct cs_bus_rebalance *rb,
                                  struct cs_kafka_consumer **out, struct cs_err *err)
{
    CS_AUTO(cs_kafka_consumer) c = NULL;
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new((int)n);
    for (size_t i = 0; i < n; i++)
        rd_kafka_topic_partition_list_add(list, topics[i], RD_KAFKA_PARTITION_UA);
    CS_TRY(consumer_new(o, rb, list, &c, err));
    CS_TRY(begin(c, err));
    *out = CS_STEAL(c);
    return CS_OK;
}

/* "From the end" is a number from now on: a client that takes over later, or begins slowly, must
 * miss nothing. */
static void fix_ends(struct cs_kafka_consumer *c)
{
    for (int i = 0; i < c->wanted->cnt; i++) {
        rd_kafka_topic_partition_t *p = &c->wanted->elems[i];
        int64_t high = 0;
        if (p->offset != RD_KAFKA_OFFSET_END)
            continue;
        if (kafka_offsets(c->rk, p->topic, p->partition, NULL, &high, QUERY_TIMEOUT_MS) !=
            RD_KAFKA_RESP_ERR_NO_ERROR)
            return;
        p->offset = high;
    }
}

enum cs_rc cs_kafka_consumer_assign(const struct cs_kafka_options *o,
                                    const struct cs_bus_position *positions, size_t n,
                                    struct cs_kafka_consumer **out, struct cs_err *err)
{
    struct cs_kafka_options mine = *o;
    CS_AUTO(cs_kafka_consumer) c = NULL;
    mine.group = NULL;
    mine.instance = NULL;
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new((int)n);
    for (size_t i = 0; i < n; i++)
        rd_kafka_topic_partition_list_add(list, positions[i].topic, positions[i].partition)
            ->offset = start_offset(&positions[i]);
    CS_TRY(consumer_new(&mine, NULL, list, &c, err));
    fix_ends(c);
    CS_TRY(begin(c, err));
    *out = CS_STEAL(c);
    return CS_OK;
}

/* Closing alone keeps a static member's place until its session times out; nobody comes back for
 * it here, so the others may have the partitions at once. */
static void leave(struct cs_kafka_consumer *c)
{
    const int64_t until = cs_monotonic_ms() + LEAVE_MS;
    if (c->rk == NULL || c->member.fd < 0 || !c->joined || !CS_GUARD("kafka-leave"))
        return;
    rd_kafka_unsubscribe(c->rk);
    for (bool member = true; member && cs_monotonic_ms() < until;) {
        rd_kafka_message_t *m = rd_kafka_consumer_poll(c->rk, 20);
        if (m != NULL)
            rd_kafka_message_destroy(m);
        char *id = rd_kafka_memberid(c->rk);
        member = c->joined || (id != NULL && *id != '\0');
        rd_kafka_mem_free(c->rk, id);
    }
}

void cs_kafka_consumer_close(struct cs_kafka_consumer *c)
{
    if (c == NULL)
        return;
    release(c);
    leave(c);
    detach(c);
    remember_starts(c, NULL);
    kafka_member_done(&c->member);
    kafka_lost_done(&c->lost);
    if (c->again != NULL)
        rd_kafka_conf_destroy(c->again);
    rd_kafka_topic_partition_list_destroy(c->wanted);
    if (c->event_fd >= 0)
        close(c->event_fd);
    cs_tls_copy_done(&c->files.copy);
    kafka_trouble_done(&c->trouble);
    cs_free(c);
}

void cs_kafka_consumer_freep(struct cs_kafka_consumer **c)
{
    cs_kafka_consumer_close(*c);
    *c = NULL;
}

const struct cs_bus_consumer *cs_kafka_consumer_port(struct cs_kafka_consumer *c)
{
    return &c->port;
}
