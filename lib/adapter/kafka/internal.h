/* Shared by the files of this folder.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"

#include <librdkafka/rdkafka.h>
#include <pthread.h>

/* The last TLS or login failure: the first member of every client's opaque. Any thread. */
struct kafka_trouble {
    pthread_mutex_t lock;
    int64_t at_ms; /* monotonic; 0: never */
    bool login;    /* SASL failed, not TLS */
    char text[320];
};
void kafka_trouble_init(struct kafka_trouble *t);
void kafka_trouble_done(struct kafka_trouble *t);

/* The name of a static member of a group. Whoever holds it has it alone on this machine; the next
 * process that asks after its death gets it. */
struct kafka_member {
    int fd; /* -1: none */
    size_t stable;
    char name[200];
};
/* False: this machine has no such locks; then members are dynamic. */
bool kafka_member_take(struct kafka_member *m, const struct cs_kafka_options *o);
/* Another machine has the name: a new one, for this process only. */
void kafka_member_rename(struct kafka_member *m);
void kafka_member_done(struct kafka_member *m);

/* Partitions that stand still because their next offset is not there. */
struct kafka_lost_one {
    char topic[128];
    int partition;
    int64_t wanted; /* negative: none was asked for */
    int64_t since_ms;
    bool told;
    bool gone_on;
};
struct kafka_lost {
    struct kafka_lost_one *all;
    size_t n;
    int64_t next_look_ms;
    char *given_up;
    bool kept_elsewhere; /* the owner says where partitions start */
    bool (*tell)(void *ctx, const struct cs_kafka_lost *what);
    void *ctx;
};
void kafka_lost_add(struct kafka_lost *l, const char *topic, int partition, int64_t wanted);
/* It is read again, or somebody else's. */
void kafka_lost_remove(struct kafka_lost *l, const char *topic, int partition);
void kafka_lost_done(struct kafka_lost *l);
/* Whether reading goes on, and where. The first and next offset are as the broker has them now. */
bool kafka_lost_judge(struct kafka_lost *l, struct kafka_lost_one *o, int64_t low, int64_t high,
                      int64_t *go_on_at);
enum { KAFKA_LAG, KAFKA_DELAY, KAFKA_LOST };

/* See cs_kafka_alarmed. 'for_ms' 0: until it is taken back. Any thread. */
void kafka_alarm_on(enum cs_kafka_alarm kind, const char *topic, int partition, int64_t for_ms,
                    const char *text);
void kafka_alarm_off(enum cs_kafka_alarm kind, const char *topic, int partition);
/* A topic that the brokers take no records of ours for; false: there is none. */
bool kafka_refused_topic(char *topic, size_t size);

/* TLS, or the reason why there must be some. Sets the log callback's and the verifier's part. */
enum cs_rc kafka_tls(rd_kafka_conf_t *conf, const struct cs_kafka_options *o,
                     struct cs_err *err) CS_MUST_CHECK;
/* Adds the SASL login to 'conf', if 'o' has one. Call it after kafka_tls. */
enum cs_rc kafka_sasl(rd_kafka_conf_t *conf, const struct cs_kafka_options *o,
                      struct cs_err *err) CS_MUST_CHECK;
/* librdkafka's log lines about TLS and SASL end up in the client's trouble. */
void kafka_tls_heard(const rd_kafka_t *rk, const char *message);
/* Returns CS_RETRY for a request that failed with 'e'. If the TLS handshake ("kafka.tls") or the
 * login ("kafka.login") failed recently, the error reports that cause and gives advice. */
enum cs_rc kafka_unanswered(const rd_kafka_t *rk, rd_kafka_resp_err_t e, struct cs_err *err);

/* The files of a client's certificates, and when they were last looked at. */
struct kafka_files {
    struct cs_tls_copy copy;
    struct cs_tls_stamp stamp;
    int64_t next_look_ms;
};
enum cs_rc kafka_files_init(struct kafka_files *f, const struct cs_tls *t,
                            struct cs_err *err) CS_MUST_CHECK;
/* True once for each change, at most one look a second. */
bool kafka_files_changed(struct kafka_files *f);

/* As rd_kafka_new. */
rd_kafka_t *kafka_new(rd_kafka_type_t type, rd_kafka_conf_t *conf, char *why, size_t size);
/* A configuration with what producers and consumers have in common. CS_INVALID names the setting.
 */
enum cs_rc kafka_conf(const struct cs_kafka_options *o, rd_kafka_conf_t **out,
                      struct cs_err *err) CS_MUST_CHECK;
enum cs_rc kafka_set(rd_kafka_conf_t *conf, const char *name, const char *value,
                     struct cs_err *err) CS_MUST_CHECK;
enum cs_rc kafka_set_int(rd_kafka_conf_t *conf, const char *name, int value,
                         struct cs_err *err) CS_MUST_CHECK;
/* librdkafka's error -> our class. */
enum cs_rc kafka_rc(rd_kafka_resp_err_t e);
/* The first record of that time (ms) or later; negative: there is none. RD_KAFKA_OFFSET_BEGINNING
 * and _END are times, too. */
rd_kafka_resp_err_t kafka_offset_at(rd_kafka_t *rk, const char *topic, int partition, int64_t which,
                                    int64_t *out, int timeout_ms);
/* The brokers refused to give out what it was to read, and nothing came since. */
bool kafka_consumer_denied(const struct cs_kafka_consumer *c);
/* First (unless 'low' is NULL) and next offset of a partition, from its leader as it is now. Waits
 * up to four times as long. */
rd_kafka_resp_err_t kafka_offsets(rd_kafka_t *rk, const char *topic, int partition, int64_t *low,
                                  int64_t *high, int timeout_ms);
/* A client for one administrative question; kafka_admin_close. */
enum cs_rc kafka_admin_client(const struct cs_kafka_options *o, rd_kafka_t **out,
                              struct cs_err *err) CS_MUST_CHECK;
void kafka_admin_close(rd_kafka_t *rk);

/* Gives the settings of a topic to 'take', and returns its answer. CS_RETRY: nobody tells. */
typedef enum cs_rc kafka_take_configs(void *ctx, const rd_kafka_ConfigEntry_t **entries, size_t n,
                                      struct cs_err *err);
enum cs_rc kafka_topic_configs(rd_kafka_t *rk, const char *topic, kafka_take_configs *take,
                               void *ctx, struct cs_err *err);
