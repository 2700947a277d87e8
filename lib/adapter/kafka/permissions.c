/* Tests the permissions of consumers; see permissions.h. liveness.c tests writing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "permissions.h"

#include "base/clock.h"
#include "internal.h"

enum { POLL_MS = 50 };

/* A consumer that never subscribes, and so never becomes a member of its group. */
struct probe {
    struct kafka_trouble trouble;
    rd_kafka_t *rk;
    rd_kafka_topic_partition_list_t *partition;
};

static void probe_done(struct probe *p)
{
    if (p->partition != NULL)
        rd_kafka_topic_partition_list_destroy(p->partition);
    if (p->rk != NULL)
        rd_kafka_destroy(p->rk);
    kafka_trouble_done(&p->trouble);
}

static enum cs_rc probe_init(struct probe *p, const struct cs_kafka_options *o, const char *group,
                             const char *topic, struct cs_err *err)
{
    const char *const settings[][2] = {{"group.id", group},
                                       {"enable.auto.commit", "false"},
                                       {"enable.partition.eof", "true"},
                                       {"allow.auto.create.topics", "false"},
                                       {"fetch.wait.max.ms", "10"}};
    char why[256] = "";
    rd_kafka_conf_t *conf = NULL;
    enum cs_rc rc = CS_OK;
    kafka_trouble_init(&p->trouble);
    CS_TRY(kafka_conf(o, &conf, err));
    for (size_t i = 0; rc == CS_OK && i < sizeof(settings) / sizeof(settings[0]); i++)
        rc = kafka_set(conf, settings[i][0], settings[i][1], err);
    rd_kafka_conf_set_opaque(conf, &p->trouble);
    p->rk = rc == CS_OK ? kafka_new(RD_KAFKA_CONSUMER, conf, why, sizeof(why)) : NULL;
    if (p->rk == NULL) {
        rd_kafka_conf_destroy(conf);
        return rc != CS_OK ? rc
                           : cs_err_set(err, CS_FATAL, "cannot create a Kafka consumer: %s", why);
    }
    p->partition = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(p->partition, topic, 0)->offset = RD_KAFKA_OFFSET_END;
    return CS_OK;
}

static enum cs_rc to_result(rd_kafka_resp_err_t e, const char *name, struct cs_err *err)
{
    if (e == RD_KAFKA_RESP_ERR_NO_ERROR || e == RD_KAFKA_RESP_ERR__PARTITION_EOF)
        return CS_OK;
    return cs_err_set(err, kafka_rc(e), "%s: %s", name, rd_kafka_err2str(e));
}

enum cs_rc cs_kafka_may_read(const struct cs_kafka_options *o, const char *topic, int timeout_ms,
                             struct cs_err *err)
{
    CS_CLEANUP(probe_done) struct probe p = {0};
    CS_TRY(probe_init(&p, o, "none", topic, err));
    CS_TRY(to_result(rd_kafka_assign(p.rk, p.partition), topic, err));
    for (const int64_t end = cs_monotonic_ms() + timeout_ms; cs_monotonic_ms() < end;) {
        rd_kafka_message_t *m = rd_kafka_consumer_poll(p.rk, POLL_MS);
        if (m == NULL)
            continue;
        const rd_kafka_resp_err_t e = m->err;
        rd_kafka_message_destroy(m);
        if (e == RD_KAFKA_RESP_ERR_NO_ERROR || e == RD_KAFKA_RESP_ERR__PARTITION_EOF ||
            e == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
            return to_result(e, topic, err);
    }
    return to_result(RD_KAFKA_RESP_ERR__TIMED_OUT, topic, err);
}

enum cs_rc cs_kafka_may_use_group(const struct cs_kafka_options *o, const char *group,
                                  const char *topic, int timeout_ms, struct cs_err *err)
{
    CS_CLEANUP(probe_done) struct probe p = {0};
    CS_TRY(probe_init(&p, o, group, topic, err));
    rd_kafka_resp_err_t e = RD_KAFKA_RESP_ERR__TIMED_OUT;
    const int64_t end = cs_monotonic_ms() + timeout_ms;
    /* A client that may not find the group's coordinator learns that only from its queue. */
    while (kafka_rc(e) == CS_RETRY && cs_monotonic_ms() < end) {
        e = rd_kafka_committed(p.rk, p.partition, 20 * POLL_MS);
        rd_kafka_message_t *m =
            e == RD_KAFKA_RESP_ERR_NO_ERROR ? NULL : rd_kafka_consumer_poll(p.rk, POLL_MS);
        if (m != NULL && m->err == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED)
            e = m->err;
        if (m != NULL)
            rd_kafka_message_destroy(m);
    }
    return to_result(e, group, err);
}
