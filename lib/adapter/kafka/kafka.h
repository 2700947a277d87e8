/* Apache Kafka by librdkafka behind port/bus.h. Nothing but this folder includes rdkafka.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/metric.h"
#include "base/tls.h"
#include "port/bus.h"

#include <stdatomic.h>

/* An offset that was to be read next, and what Kafka has instead. */
struct cs_kafka_lost {
    const char *topic;
    int partition;
    int64_t wanted;
    int64_t low;
    int64_t high;
};

/* A SASL login. It is used if any member is neither NULL nor empty. Opening a client returns
 * CS_INVALID for incomplete settings ("kafka.sasl"), and for a login to another machine without TLS
 * unless 'plain' explicitly allows it ("kafka.plain"). A request fails with CS_RETRY
 * ("kafka.login") while the brokers reject the login. */
struct cs_kafka_sasl {
    const char *mechanism; /* PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512 */
    const char *user;
    const char *password;
};

struct cs_kafka_options {
    const char *bootstrap; /* "host:port,host:port" */
    const char *client_id;
    int message_timeout_ms; /* producers: after this a record is in doubt; default 8000 */
    int linger_ms;          /* producers: how long a record waits for others, or for a flush */
    int session_timeout_ms; /* consumers; default 45000 */
    int together_ms; /* consumers: how long a record may wait for others to be read with; each read
                      * costs a broker as much as hundreds of records. 0: it does not wait */
    const char *group; /* consumers: group id; NULL: explicit positions */
    /* Members of a group: what this process is called among its equals, "" when that does not
     * matter. It is a static member then, under a name that it has again after a restart and that
     * no other process on this machine has. NULL: a dynamic member. */
    const char *instance;
    /* Consumers, when an offset is not there: topics whose records expire are read on where they
     * begin, and so is each TOPIC/PARTITION@OFFSET in 'given_up' (by commas); others stand still
     * until it is there. All are alarmed (CS_KAFKA_LOST). 'lost' decides instead when it is set:
     * true goes on at 'low'. Called while polling. */
    const char *given_up;
    bool (*lost)(void *ctx, const struct cs_kafka_lost *what);
    void *lost_ctx;
    /* Certificates that change are read again without a failed send or poll. CS_INVALID
     * ("kafka.plain") without TLS to another machine, if 'plain' refuses that. */
    struct cs_tls tls;
    enum cs_plain plain;
    struct cs_kafka_sasl sasl;
};

struct cs_kafka_producer;
/* Idempotent, acks=all, linger 0; acknowledgements are served by a thread of its own. After a fatal
 * error that a new client does not cure every send answers CS_FATAL, and CS_KAFKA_FATAL is alarmed.
 */
enum cs_rc cs_kafka_producer_open(const struct cs_kafka_options *o, struct cs_kafka_producer **out,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Flushes up to 10 s, then closes. */
void cs_kafka_producer_close(struct cs_kafka_producer *p);
void cs_kafka_producer_freep(struct cs_kafka_producer **p);
const struct cs_bus_producer *cs_kafka_producer_port(struct cs_kafka_producer *p);
/* CS_OK when the cluster answers within timeout_ms. */
enum cs_rc cs_kafka_producer_ping(struct cs_kafka_producer *p, int timeout_ms,
                                  struct cs_err *err) CS_MUST_CHECK;

/* How often group consumers check for new partitions, and how often a producer should. */
enum { CS_KAFKA_PARTITIONS_MS = 3000 };
/* Asks the brokers for the partitions of the topics that this producer uses. The port's
 * partitions() then returns the higher count for each topic for which 'may_grow' returns true.
 * Other topics keep their first count, so that a key stays in its partition. Returns CS_RETRY if
 * no broker responds. Any thread may call it. */
enum cs_rc cs_kafka_producer_refresh(struct cs_kafka_producer *p,
                                     bool (*may_grow)(const char *topic),
                                     struct cs_err *err) CS_MUST_CHECK;

/* What lastingly goes wrong between this process and Kafka, of all its clients. */
enum cs_kafka_alarm {
    CS_KAFKA_FATAL,   /* a client is broken for good: the process has to end */
    CS_KAFKA_REFUSED, /* the brokers take no records of ours for a topic */
    CS_KAFKA_LOST     /* an offset that was to be read next is gone */
};
/* The first of its kind, in words; false: there is none. Any thread. */
bool cs_kafka_alarmed(enum cs_kafka_alarm kind, char *why, size_t size);

struct cs_kafka_pulse;
/* Asks the brokers whether they are there, by a client of its own. 'o' is borrowed. One thread. */
enum cs_rc cs_kafka_pulse_open(const struct cs_kafka_options *o, struct cs_kafka_pulse **out,
                               struct cs_err *err) CS_MUST_CHECK;
void cs_kafka_pulse_close(struct cs_kafka_pulse *p);
void cs_kafka_pulse_freep(struct cs_kafka_pulse **p);
/* CS_OK when a broker answers within timeout_ms. CS_CONFLICT ("kafka.replaced") when it is of
 * another cluster than the one that answered first. */
enum cs_rc cs_kafka_pulse_ask(struct cs_kafka_pulse *p, int timeout_ms,
                              struct cs_err *err) CS_MUST_CHECK;
/* Ends the alarm CS_KAFKA_REFUSED of a topic that the brokers take records for again. Writes none.
 */
void cs_kafka_pulse_refused(struct cs_kafka_pulse *p, int timeout_ms);

/* The next offset that a partition will give out, as the broker has it now. */
enum cs_rc cs_kafka_producer_end(struct cs_kafka_producer *p, const char *topic, int partition,
                                 int64_t *end, struct cs_err *err) CS_MUST_CHECK;
/* The same with the first one that it still has. */
enum cs_rc cs_kafka_producer_range(struct cs_kafka_producer *p, const char *topic, int partition,
                                   int64_t *first, int64_t *end, struct cs_err *err) CS_MUST_CHECK;
/* The first record that is not older than 'time_ms'; without one, the next offset. */
enum cs_rc cs_kafka_producer_since(struct cs_kafka_producer *p, const char *topic, int partition,
                                   int64_t time_ms, int64_t *next,
                                   struct cs_err *err) CS_MUST_CHECK;

/* Of the process's consumers, for a daemon's metrics. */
extern struct cs_metric cs_kafka_metrics[];

struct cs_kafka_consumer;
/* Group consumer of the topics (range assignor, offsets committed only by commit()). 'rb' may be
 * NULL; it is copied, its ctx must outlive the consumer. */
enum cs_rc cs_kafka_consumer_join(const struct cs_kafka_options *o, const char *const *topics,
                                  size_t n, const struct cs_bus_rebalance *rb,
                                  struct cs_kafka_consumer **out, struct cs_err *err) CS_MUST_CHECK;
/* No group: exactly these positions. */
enum cs_rc cs_kafka_consumer_assign(const struct cs_kafka_options *o,
                                    const struct cs_bus_position *positions, size_t n,
                                    struct cs_kafka_consumer **out,
                                    struct cs_err *err) CS_MUST_CHECK;
void cs_kafka_consumer_close(struct cs_kafka_consumer *c);
void cs_kafka_consumer_freep(struct cs_kafka_consumer **c);
const struct cs_bus_consumer *cs_kafka_consumer_port(struct cs_kafka_consumer *c);
/* As the port's commit, without waiting some milliseconds for the answer: a later poll takes it.
 * commit_failed tells once that one of them was refused. The polling thread. */
void cs_kafka_consumer_commit_later(struct cs_kafka_consumer *c, const char *topic, int partition,
                                    int64_t next);
bool cs_kafka_consumer_commit_failed(struct cs_kafka_consumer *c);
/* Where the group goes on in a partition; -1: it has committed nothing there. The polling thread,
 * or any before the first poll. */
enum cs_rc cs_kafka_consumer_committed(struct cs_kafka_consumer *c, const char *topic,
                                       int partition, int64_t *next,
                                       struct cs_err *err) CS_MUST_CHECK;

/* Some of a partition: offsets from 'next' on, below 'end'. */
struct cs_kafka_stretch {
    const char *topic;
    int partition;
    int64_t next;
    int64_t end;
};
struct cs_kafka_taker {
    enum cs_rc (*take)(void *ctx, const struct cs_record *r, struct cs_err *err);
    void *ctx;
    const atomic_bool *stop; /* ends the reading: CS_RETRY */
};
/* Gives out every record of n stretches, each partition's in order, and moves 'next'. The taker's
 * failure ends it. CS_RETRY when Kafka gives out nothing for long; CS_DENIED: its ACLs. */
enum cs_rc cs_kafka_read(const struct cs_kafka_options *o, struct cs_kafka_stretch *s, size_t n,
                         const struct cs_kafka_taker *to, struct cs_err *err) CS_MUST_CHECK;

enum { CS_KAFKA_CLUSTER = 64 };
/* The id of the cluster that answers: one that was made anew has another. CS_RETRY. */
enum cs_rc cs_kafka_cluster_id(const struct cs_kafka_options *o, char out[CS_KAFKA_CLUSTER],
                               struct cs_err *err) CS_MUST_CHECK;

/* Whether cs.config, which is kept for ever and never empty once it was used, has no record.
 * CS_RETRY.
 */
enum cs_rc cs_kafka_is_empty(const struct cs_kafka_options *o, bool *out,
                             struct cs_err *err) CS_MUST_CHECK;

/* Names of all topics that start with 'prefix', with their partition counts, one call per topic. */
enum cs_rc cs_kafka_topics(const struct cs_kafka_options *o, const char *prefix,
                           void (*each)(void *ctx, const char *topic, int partitions), void *ctx,
                           struct cs_err *err) CS_MUST_CHECK;

struct cs_kafka_topic {
    const char *name;
    int partitions;
    int replication;
    int min_insync;
    int64_t retention_ms; /* -1: for ever */
    bool may_grow;        /* add partitions also to a topic that has had records */
};
/* Creates what is missing, adds partitions where there are fewer. CS_CONFLICT ("kafka.partitions")
 * when the topic has had records: a key's next one would lie under another number than those before
 * it. */
enum cs_rc cs_kafka_topic_apply(const struct cs_kafka_options *o, const struct cs_kafka_topic *t,
                                bool *created, struct cs_err *err) CS_MUST_CHECK;
/* Returns the longest segment.ms for a topic, or 0 if its records never expire. Kafka deletes only
 * whole segments, and by default it writes to one segment for seven days. */
int64_t kafka_segment_ms(const struct cs_kafka_topic *t);
/* Brings retention, segment.ms, cleanup policy and min.insync.replicas of a topic that exists to
 * what 't' says; its other settings stay. 'changes' tells in words what was changed, "" when
 * nothing was. */
enum cs_rc cs_kafka_topic_settle(const struct cs_kafka_options *o, const struct cs_kafka_topic *t,
                                 char *changes, size_t size, struct cs_err *err) CS_MUST_CHECK;
/* CS_OK when no group reads now, and each that has committed offsets of topics with this prefix has
 * read them to their ends; else CS_CONFLICT ("kafka.not_drained") names group, topic and why. */
enum cs_rc cs_kafka_drained(const struct cs_kafka_options *o, const char *prefix,
                            struct cs_err *err) CS_MUST_CHECK;
/* Whether the cluster has the topic at least as strong as 't' says. CS_NOT_FOUND, or CS_INVALID
 * ("kafka.weak_topic") that names the setting. */
enum cs_rc cs_kafka_topic_check(const struct cs_kafka_options *o, const struct cs_kafka_topic *t,
                                struct cs_err *err) CS_MUST_CHECK;
/* Returns CS_INVALID ("kafka.long_segments") if the topic's segments are too long for its records
 * to expire in time. This costs only disk space, so the daemons do not check it. */
enum cs_rc cs_kafka_topic_check_expiry(const struct cs_kafka_options *o,
                                       const struct cs_kafka_topic *t,
                                       struct cs_err *err) CS_MUST_CHECK;

/* For countersign-recover. Waits for members whose session ends; CS_CONFLICT ("kafka.in_use") names
 * a group that has others. */
enum cs_rc cs_kafka_unused(const struct cs_kafka_options *o, struct cs_err *err) CS_MUST_CHECK;
/* Deletes the records below each position's offset. */
enum cs_rc cs_kafka_delete_below(const struct cs_kafka_options *o, const struct cs_bus_position *p,
                                 size_t n, struct cs_err *err) CS_MUST_CHECK;
/* A group without members goes on at these offsets. */
enum cs_rc cs_kafka_group_goes_on(const struct cs_kafka_options *o, const char *group,
                                  const struct cs_bus_position *p, size_t n,
                                  struct cs_err *err) CS_MUST_CHECK;
