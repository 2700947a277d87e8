/* Chooses the partition for the job of a hash request. It picks the partition with the fewest
 * unanswered jobs among those that have not been slow recently. The statistics are only a hint:
 * if they are lost or wrong, signing is slower but still correct.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* The limits on tracked jobs, on partitions and on consecutive jobs for one partition, and the
 * time after which an unanswered job is forgotten. */
enum {
    PICK_PARTITION_JOBS = 1024,
    PICK_PARTITION_MAX = 256,
    PICK_PARTITION_RUN = 22,
    PICK_PARTITION_MEMORY_MS = 60000
};
/* A partition is slow if its latency exceeds PICK_PARTITION_SLOW_FACTOR times that of the
 * fastest plus PICK_PARTITION_MARGIN_MS. A measurement is valid for PICK_PARTITION_RECENT_MS. */
enum {
    PICK_PARTITION_SLOW_FACTOR = 3,
    PICK_PARTITION_MARGIN_MS = 10,
    PICK_PARTITION_RECENT_MS = 5000,
    PICK_PARTITION_LATENCIES = 64
};

/* The outstanding jobs and the recent latency of each partition. Requests and topics are stored
 * as hashes. A zeroed struct is ready for use. */
struct partition_picker {
    struct outstanding_job {
        unsigned request;
        unsigned topic;
        int partition;
        int64_t at_ms;
        bool heard;
    } out[PICK_PARTITION_JOBS], last;
    struct partition_latency {
        unsigned topic;
        int partition;
        int64_t took_ms;
        int64_t at_ms;
    } paces[PICK_PARTITION_LATENCIES];
    size_t n;
    unsigned run; /* consecutive jobs sent to last.partition */
};

/* Returns the partition for the request's job and records the job as outstanding. Up to
 * PICK_PARTITION_RUN consecutive jobs with the same topic and 'now_ms' go to one partition, so
 * that the signer can sign them as a batch. */
int pick_partition_for_job(struct partition_picker *s, const char *request_id, const char *topic,
                           int partitions, int64_t now_ms);
/* Records that the request's result has arrived, and updates the partition's latency. The result
 * may not have been applied yet. 'request_id' is the key of the Kafka record. */
void pick_partition_record_result(struct partition_picker *s, struct cs_bytes request_id,
                                  int64_t now_ms);
/* Forgets the request's job, which is no longer outstanding. */
void pick_partition_forget_job(struct partition_picker *s, const char *request_id);
/* Returns whether the request has an outstanding job. 'request_id' is the key of a Kafka record. */
bool pick_partition_has_job(const struct partition_picker *s, struct cs_bytes request_id);
