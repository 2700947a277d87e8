/* Which partition of their topic the jobs of hash requests go to: the one with the fewest that are
 * not answered, of those that have not been slow lately. What is known of them is a hint: lost or
 * wrong, it costs speed alone. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum { SPREAD_JOBS = 1024, SPREAD_PARTITIONS = 256, SPREAD_RUN = 22, SPREAD_MEMORY_MS = 60000 };
/* Slow is who takes TIMES as long as the quickest, and MARGIN more; that is known for LATELY. */
enum { SPREAD_TIMES = 3, SPREAD_MARGIN_MS = 10, SPREAD_LATELY_MS = 5000, SPREAD_PACES = 64 };

/* Begins as zeros. */
struct spread {
    struct spread_job {
        unsigned request;
        unsigned topic;
        int partition;
        int64_t at_ms;
        bool heard;
    } out[SPREAD_JOBS], last;
    struct spread_pace {
        unsigned topic;
        int partition;
        int64_t took_ms;
        int64_t at_ms;
    } paces[SPREAD_PACES];
    size_t n;
    unsigned run; /* jobs that went where the last one did */
};

/* Jobs of one moment stay together, SPREAD_RUN at most: they are signed as a list. */
int spread_send(struct spread *s, const char *request_id, const char *topic, int partitions,
                int64_t now_ms);
/* Its signature has come, by the key of a record; it may wait to be applied. */
void spread_heard(struct spread *s, struct cs_bytes request_id, int64_t now_ms);
/* Its job is out no more. */
void spread_answered(struct spread *s, const char *request_id);
/* Whether it is, by the key of a record. */
bool spread_has(const struct spread *s, struct cs_bytes request_id);
