/* Reads the list of topics that an installation needs from deploy/kafka/topics.yaml.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "base/arena.h"

/* A list of topics with their required settings. */
struct cs_topics {
    struct cs_kafka_topic *topics; /* in the arena */
    size_t n;
};

/* Parses the contents of topics.yaml into a list allocated in 'a'. A name that contains POOL is
 * expanded for each pool in the comma-separated list 'pools'. 'development' sets replication and
 * min_insync to 1. Returns CS_INVALID with the line of an error. */
enum cs_rc cs_topics_parse(struct cs_bytes text, const char *pools, bool development,
                           struct cs_arena *a, struct cs_topics *out,
                           struct cs_err *err) CS_MUST_CHECK;

/* Returns whether 'name' is a job topic: cs.inspections.POOL or cs.jobs.POOL.LANE. No daemon
 * derives the partition of a job from its key, so these topics may gain partitions at any time. */
bool cs_topic_holds_jobs(const char *name);
/* Sets the partition count of all job topics in 'list'. */
void cs_topics_set_job_partitions(struct cs_topics *list, int partitions);
