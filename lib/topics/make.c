/* Creates or updates one topic; see make.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "topics/make.h"

#include "base/str.h"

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

enum cs_rc cs_topics_make(const struct cs_kafka_options *o, const struct cs_kafka_topic *t,
                          char *changes, size_t size, struct cs_err *err)
{
    bool created = false;
    struct cs_err partitions = {0};
    const enum cs_rc rc = cs_kafka_topic_apply(o, t, &created, &partitions);
    changes[0] = '\0';
    if (rc != CS_OK && rc != CS_CONFLICT) {
        *err = partitions;
        return rc;
    }
    if (created) {
        CS_TRY(cs_strf(changes, size, err, "created with %d partitions", t->partitions));
        return wait_until_visible(o, t, err);
    }
    CS_TRY(cs_kafka_topic_settle(o, t, changes, size, err));
    if (rc == CS_OK)
        return wait_until_visible(o, t, err);
    *err = partitions;
    return rc;
}
