/* Probes whether Kafka is available to this process. The probe uses its own client, because a work
 * loop that hangs or waits shows nothing about the state of the broker.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"
#include "permissions.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/str.h"

#include <string.h>

struct cs_kafka_pulse {
    const struct cs_kafka_options *o;
    struct kafka_files files;
    rd_kafka_t *rk;                 /* NULL: the next probe creates it */
    char cluster[CS_KAFKA_CLUSTER]; /* ID of the first cluster that responded */
};

enum cs_rc cs_kafka_pulse_open(const struct cs_kafka_options *o, struct cs_kafka_pulse **out,
                               struct cs_err *err)
{
    CS_AUTO(cs_kafka_pulse) p = cs_calloc(1, sizeof(*p));
    if (p == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    p->o = o;
    CS_TRY(kafka_files_init(&p->files, &o->tls, err));
    *out = CS_STEAL(p);
    return CS_OK;
}

static void close_client(struct cs_kafka_pulse *p)
{
    if (p->rk != NULL)
        kafka_admin_close(p->rk);
    p->rk = NULL;
}

void cs_kafka_pulse_close(struct cs_kafka_pulse *p)
{
    if (p == NULL)
        return;
    close_client(p);
    cs_tls_copy_done(&p->files.copy);
    cs_free(p);
}

void cs_kafka_pulse_freep(struct cs_kafka_pulse **p)
{
    cs_kafka_pulse_close(*p);
    *p = NULL;
}

/* A different cluster at the same address lacks all the records that this process has read or
 * had acknowledged. */
static enum cs_rc check_same_cluster(struct cs_kafka_pulse *p, struct cs_err *err)
{
    enum cs_rc rc = CS_OK;
    char *id = rd_kafka_clusterid(p->rk, 0);
    if (id == NULL)
        return CS_OK;
    if (p->cluster[0] == '\0')
        cs_str_cut(p->cluster, sizeof(p->cluster), id);
    else if (strcmp(p->cluster, id) != 0 && CS_GUARD("kafka-replaced-running"))
        rc = cs_err_code(err, CS_CONFLICT, "kafka.replaced",
                         "the Kafka cluster was replaced (its ID is %s, but was %s); stop every "
                         "daemon and run countersign-recover",
                         id, p->cluster);
    rd_kafka_mem_free(p->rk, id);
    return rc;
}

static enum cs_rc request_metadata(struct cs_kafka_pulse *p, int timeout_ms, struct cs_err *err)
{
    const rd_kafka_metadata_t *md = NULL;
    if (p->rk == NULL)
        CS_TRY(kafka_admin_client(p->o, &p->rk, err));
    const rd_kafka_resp_err_t e = rd_kafka_metadata(p->rk, 0, NULL, &md, timeout_ms);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        return kafka_unanswered(p->rk, e, err);
    rd_kafka_metadata_destroy(md);
    return check_same_cluster(p, err);
}

/* One of several brokers may hang, and a client keeps using the broker that it knows. So the
 * second attempt uses a new client. */
enum cs_rc cs_kafka_pulse_ask(struct cs_kafka_pulse *p, int timeout_ms, struct cs_err *err)
{
    if (kafka_files_changed(&p->files))
        close_client(p);
    const enum cs_rc rc = request_metadata(p, timeout_ms / 2, err);
    if (rc == CS_OK || rc == CS_CONFLICT)
        return rc;
    close_client(p);
    return request_metadata(p, timeout_ms / 2, err);
}

/* --- probing for write permission ------------------------------------------------------------- */

struct delivery {
    bool reported;
    rd_kafka_resp_err_t e;
};

static void on_delivery(rd_kafka_t *rk, const rd_kafka_message_t *m, void *opaque)
{
    (void)rk;
    (void)opaque;
    *(struct delivery *)m->_private = (struct delivery){.reported = true, .e = m->err};
}

/* Configures a producer with acks=2, which the protocol does not allow. The broker checks the
 * client's permissions first, then rejects the request, so nothing is written. */
static enum cs_rc probe_conf(const struct cs_kafka_options *o, struct kafka_trouble *t,
                             rd_kafka_conf_t **out, struct cs_err *err)
{
    rd_kafka_conf_t *conf = NULL;
    CS_TRY(kafka_conf(o, &conf, err));
    enum cs_rc rc = kafka_set(conf, "acks", "2", err);
    if (rc == CS_OK)
        rc = kafka_set(conf, "retries", "0", err);
    if (rc != CS_OK) {
        rd_kafka_conf_destroy(conf);
        return rc;
    }
    rd_kafka_conf_set_opaque(conf, t);
    rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
    *out = conf;
    return CS_OK;
}

static struct delivery probe(rd_kafka_t *rk, const char *topic, int timeout_ms)
{
    struct delivery a = {0};
    const int64_t end = cs_monotonic_ms() + timeout_ms;
    const rd_kafka_vu_t parts[] = {{.vtype = RD_KAFKA_VTYPE_TOPIC, .u.cstr = topic},
                                   {.vtype = RD_KAFKA_VTYPE_PARTITION, .u.i32 = 0},
                                   {.vtype = RD_KAFKA_VTYPE_OPAQUE, .u.ptr = &a}};
    rd_kafka_error_t *e = rd_kafka_produceva(rk, parts, sizeof(parts) / sizeof(parts[0]));
    if (e != NULL) {
        rd_kafka_error_destroy(e);
        return a;
    }
    while (!a.reported && cs_monotonic_ms() < end)
        rd_kafka_poll(rk, 50);
    if (!a.reported) {
        rd_kafka_purge(rk, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
        while (!a.reported)
            rd_kafka_poll(rk, 50);
    }
    return a;
}

enum cs_rc cs_kafka_may_write(const struct cs_kafka_options *o, const char *topic, int timeout_ms,
                              struct cs_err *err)
{
    char why[256];
    rd_kafka_conf_t *conf = NULL;
    CS_CLEANUP(kafka_trouble_done) struct kafka_trouble t = {0};
    kafka_trouble_init(&t);
    CS_TRY(probe_conf(o, &t, &conf, err));
    rd_kafka_t *rk = kafka_set(conf, "allow.auto.create.topics", "false", NULL) == CS_OK
                         ? kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof(why))
                         : NULL;
    if (rk == NULL) {
        rd_kafka_conf_destroy(conf);
        return cs_err_set(err, CS_FATAL, "cannot create a Kafka producer");
    }
    const struct delivery a = probe(rk, topic, timeout_ms);
    rd_kafka_destroy(rk);
    if (a.reported &&
        (a.e == RD_KAFKA_RESP_ERR_INVALID_REQUIRED_ACKS || a.e == RD_KAFKA_RESP_ERR_NO_ERROR))
        return CS_OK;
    const rd_kafka_resp_err_t e = a.reported ? a.e : RD_KAFKA_RESP_ERR__TIMED_OUT;
    return cs_err_set(err, kafka_rc(e), "%s: %s", topic, rd_kafka_err2str(e));
}

/* A daemon that is not ready may get no work. It would then produce no record that shows that it
 * may write again, so a probe has to find that out. */
void cs_kafka_pulse_refused(struct cs_kafka_pulse *p, int timeout_ms)
{
    char topic[128];
    char why[256];
    struct cs_err err = {0};
    rd_kafka_conf_t *conf = NULL;
    struct kafka_trouble t = {0};
    if (!kafka_refused_topic(topic, sizeof(topic)) || probe_conf(p->o, &t, &conf, &err) != CS_OK)
        return;
    kafka_trouble_init(&t);
    rd_kafka_t *rk = kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof(why));
    if (rk == NULL) {
        rd_kafka_conf_destroy(conf);
    } else {
        const struct delivery a = probe(rk, topic, timeout_ms);
        if (a.reported &&
            (a.e == RD_KAFKA_RESP_ERR_INVALID_REQUIRED_ACKS || a.e == RD_KAFKA_RESP_ERR_NO_ERROR))
            kafka_alarm_off(CS_KAFKA_REFUSED, topic, 0);
        rd_kafka_destroy(rk);
    }
    kafka_trouble_done(&t);
}
