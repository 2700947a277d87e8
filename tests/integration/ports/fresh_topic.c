/* Creates topics for tests; see fresh_topic.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fresh_topic.h"

#include "harness/harness.h"

#include "base/str.h"
#include "base/uuid.h"

#include <cmocka.h>

enum { WAIT_MS = 30000 };

struct topic_request {
    const struct cs_kafka_options *o;
    const struct cs_kafka_topic *t;
    unsigned tries;
    bool created;
};

/* A broker that a test has suspended creates no topics until its controller considers it alive
 * again. */
static bool try_create(void *ctx)
{
    struct topic_request *a = ctx;
    struct cs_err err = {0};
    a->tries++;
    const enum cs_rc rc = cs_kafka_topic_apply(a->o, a->t, &a->created, &err);
    assert_true(rc == CS_OK || rc == CS_RETRY);
    return rc == CS_OK;
}

/* A broker reports a new topic only a moment after creating it. */
static bool topic_matches(void *ctx)
{
    const struct topic_request *a = ctx;
    return cs_kafka_topic_check(a->o, a->t, NULL) == CS_OK;
}

void make_topic(const struct cs_kafka_options *o, const char *name, int partitions)
{
    struct cs_err err = {0};
    bool created = false;
    const struct cs_kafka_topic t = {.name = name,
                                     .partitions = partitions,
                                     .replication = 1,
                                     .min_insync = 1,
                                     .retention_ms = -1};
    struct topic_request a = {.o = o, .t = &t};
    assert_true(harness_wait(try_create, &a, WAIT_MS));
    assert_true(a.created || a.tries > 1);
    assert_true(harness_wait(topic_matches, &a, WAIT_MS));
    assert_ok(cs_kafka_topic_apply(o, &t, &created, &err), &err);
    assert_false(created);
}

void fresh_topic(struct kafka *k, const struct cs_kafka_options *o, int partitions)
{
    char id[CS_UUID_TEXT];
    struct cs_err err = {0};
    *k = (struct kafka){.o = *o};
    cs_uuid_random(id);
    assert_ok(cs_strf(k->topic, sizeof(k->topic), &err, "test-%s", id), &err);
    make_topic(o, k->topic, partitions);
    assert_ok(cs_kafka_producer_open(&k->o, &k->producer, &err), &err);
    k->out = cs_kafka_producer_port(k->producer);
}

int fresh_topic_end(void **state)
{
    const struct kafka *k = *state;
    cs_kafka_producer_close(k->producer);
    return 0;
}
