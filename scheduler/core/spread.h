/* Which partition of their topic the jobs of hash requests go to: the one with the fewest that are
 * not answered, so that a slow or dead signer gets less and a quick one more. What is known of them
 * is a hint: lost or wrong, it costs speed alone. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum { SPREAD_JOBS = 1024, SPREAD_PARTITIONS = 256, SPREAD_RUN = 22, SPREAD_MEMORY_MS = 60000 };

/* Begins as zeros. */
struct spread {
    struct spread_job {
        unsigned request;
        unsigned topic;
        int partition;
        int64_t at_ms;
    } out[SPREAD_JOBS], last;
    size_t n;
    unsigned run; /* jobs that went where the last one did */
};

/* Jobs of one moment stay together, SPREAD_RUN at most: they are signed as a list. */
int spread_send(struct spread *s, const char *request_id, const char *topic, int partitions,
                int64_t now_ms);
/* Its job is out no more. */
void spread_answered(struct spread *s, const char *request_id);
/* Whether it is, by the key of a record. */
bool spread_has(const struct spread *s, struct cs_bytes request_id);
