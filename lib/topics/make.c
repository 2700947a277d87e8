/* Creates or updates one topic; see make.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "topics/make.h"

#include "base/str.h"

#include <string.h>
#include <time.h>

enum { RETRIES = 10 };

/* Brokers pick up new topics and settings one after another. Waits briefly for them, because a
 * daemon that starts next would otherwise miss the change. */
static enum cs_rc wait_until_visible(const struct cs_kafka_options *o,
                                     const struct cs_kafka_topic *t, struct cs_err *err)
{
    const struct timespec pause = {.tv_nsec = 200000000L};
    enum cs_rc rc = cs_kafka_topic_check(o, t, err);
    for (int i = 0; i < RETRIES && rc != CS_OK; i++) {
        nanosleep(&pause, NULL);
        rc = cs_kafka_topic_check(o, t, err);
    }
    return rc;
}

struct partition_count {
    const char *topic;
    int partitions;
};

static void note_partitions(void *count, const char *topic, int partitions)
{
    struct partition_count *c = count;
    if (strcmp(topic, c->topic) == 0)
        c->partitions = partitions;
}

static enum cs_rc describe_partitions(const struct cs_kafka_topic *t, int before, char *changes,
                                      size_t size, struct cs_err *err)
{
    const size_t used = strlen(changes);
    if (before == 0 || before >= t->partitions)
        return CS_OK;
    return cs_strf(changes + used, size - used, err, "%spartitions raised from %d to %d",
                   used > 0 ? ", " : "", before, t->partitions);
}

enum cs_rc cs_topics_make(const struct cs_kafka_options *o, const struct cs_kafka_topic *t,
                          char *changes, size_t size, struct cs_err *err)
{
    bool created = false;
    struct cs_err partitions = {0};
    struct partition_count before = {.topic = t->name};
    changes[0] = '\0';
    CS_TRY(cs_kafka_topics(o, t->name, note_partitions, &before, err));
    const enum cs_rc rc = cs_kafka_topic_apply(o, t, &created, &partitions);
    if (rc != CS_OK && rc != CS_CONFLICT) {
        *err = partitions;
        return rc;
    }
    if (created) {
        CS_TRY(cs_strf(changes, size, err, "created with %d partitions", t->partitions));
        return wait_until_visible(o, t, err);
    }
    CS_TRY(cs_kafka_topic_settle(o, t, changes, size, err));
    if (rc != CS_OK) {
        *err = partitions;
        return rc;
    }
    CS_TRY(describe_partitions(t, before.partitions, changes, size, err));
    return wait_until_visible(o, t, err);
}
