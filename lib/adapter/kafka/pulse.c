/* Whether Kafka serves this process, asked from outside its work: a loop that hangs or waits says
 * nothing about the broker. SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/str.h"

#include <string.h>

struct cs_kafka_pulse {
    const struct cs_kafka_options *o;
    struct kafka_files files;
    rd_kafka_t *rk;                 /* NULL: made at the next question */
    char cluster[CS_KAFKA_CLUSTER]; /* that answered first */
};

enum cs_rc cs_kafka_pulse_open(const struct cs_kafka_options *o, struct cs_kafka_pulse **out,
                               struct cs_err *err)
{
    CS_AUTO(cs_kafka_pulse) p = cs_calloc(1, sizeof(*p));
    if (p == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    p->o = o;
    CS_TRY(kafka_files_init(&p->files, &o->tls, err));
    *out = CS_STEAL(p);
    return CS_OK;
}

static void forget_client(struct cs_kafka_pulse *p)
{
    if (p->rk != NULL)
        kafka_admin_close(p->rk);
    p->rk = NULL;
}

void cs_kafka_pulse_close(struct cs_kafka_pulse *p)
{
    if (p == NULL)
        return;
    forget_client(p);
    cs_tls_copy_done(&p->files.copy);
    cs_free(p);
}

void cs_kafka_pulse_freep(struct cs_kafka_pulse **p)
{
    cs_kafka_pulse_close(*p);
    *p = NULL;
}

/* Another cluster at the same address has none of what this process was told and acknowledged. */
static enum cs_rc same_cluster(struct cs_kafka_pulse *p, struct cs_err *err)
{
    enum cs_rc rc = CS_OK;
    char *id = rd_kafka_clusterid(p->rk, 0);
    if (id == NULL)
        return CS_OK;
    if (p->cluster[0] == '\0')
        cs_str_cut(p->cluster, sizeof(p->cluster), id);
    else if (strcmp(p->cluster, id) != 0 && CS_GUARD("kafka-replaced-running"))
        rc = cs_err_code(err, CS_CONFLICT, "kafka.replaced",
                         "another Kafka answers (%s, before it was %s): stop every daemon and run "
                         "countersign-recover",
                         id, p->cluster);
    rd_kafka_mem_free(p->rk, id);
    return rc;
}

static enum cs_rc ask(struct cs_kafka_pulse *p, int timeout_ms, struct cs_err *err)
{
    const rd_kafka_metadata_t *md = NULL;
    if (p->rk == NULL)
        CS_TRY(kafka_admin_client(p->o, &p->rk, err));
    const rd_kafka_resp_err_t e = rd_kafka_metadata(p->rk, 0, NULL, &md, timeout_ms);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        return kafka_unanswered(p->rk, e, err);
    rd_kafka_metadata_destroy(md);
    return same_cluster(p, err);
}

/* One broker of several may hang, and a client asks whom it knows: the second question comes from a
 * new client. */
enum cs_rc cs_kafka_pulse_ask(struct cs_kafka_pulse *p, int timeout_ms, struct cs_err *err)
{
    if (kafka_files_changed(&p->files))
        forget_client(p);
    const enum cs_rc rc = ask(p, timeout_ms / 2, err);
    if (rc == CS_OK || rc == CS_CONFLICT)
        return rc;
    forget_client(p);
    return ask(p, timeout_ms / 2, err);
}

/* --- refused records ------------------------------------------------------------------------ */

struct answer {
    bool came;
    rd_kafka_resp_err_t e;
};

static void heard(rd_kafka_t *rk, const rd_kafka_message_t *m, void *opaque)
{
    (void)rk;
    (void)opaque;
    *(struct answer *)m->_private = (struct answer){.came = true, .e = m->err};
}

/* Acknowledgements of two brokers, which the protocol does not know: a broker looks at the rights
 * first, then refuses the question, and writes nothing. */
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
    rd_kafka_conf_set_dr_msg_cb(conf, heard);
    *out = conf;
    return CS_OK;
}

static struct answer probe(rd_kafka_t *rk, const char *topic, int timeout_ms)
{
    struct answer a = {0};
    const int64_t end = cs_monotonic_ms() + timeout_ms;
    const rd_kafka_vu_t parts[] = {{.vtype = RD_KAFKA_VTYPE_TOPIC, .u.cstr = topic},
                                   {.vtype = RD_KAFKA_VTYPE_PARTITION, .u.i32 = 0},
                                   {.vtype = RD_KAFKA_VTYPE_OPAQUE, .u.ptr = &a}};
    rd_kafka_error_t *e = rd_kafka_produceva(rk, parts, sizeof(parts) / sizeof(parts[0]));
    if (e != NULL) {
        rd_kafka_error_destroy(e);
        return a;
    }
    while (!a.came && cs_monotonic_ms() < end)
        rd_kafka_poll(rk, 50);
    if (!a.came) {
        rd_kafka_purge(rk, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
        while (!a.came)
            rd_kafka_poll(rk, 50);
    }
    return a;
}

/* No record may be sent to a daemon that is not ready, so none would show that it may write again.
 */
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
        const struct answer a = probe(rk, topic, timeout_ms);
        if (a.came &&
            (a.e == RD_KAFKA_RESP_ERR_INVALID_REQUIRED_ACKS || a.e == RD_KAFKA_RESP_ERR_NO_ERROR))
            kafka_alarm_off(CS_KAFKA_REFUSED, topic, 0);
        rd_kafka_destroy(rk);
    }
    kafka_trouble_done(&t);
}
