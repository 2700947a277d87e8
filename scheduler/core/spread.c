/* Jobs that are out, by partition; see spread.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "spread.h"

#include "model/ids.h"

#include <string.h>

static unsigned mark_of(const char *text)
{
    return cs_murmur2(text, strlen(text));
}

void spread_answered(struct spread *s, const char *request_id)
{
    const unsigned request = mark_of(request_id);
    for (size_t i = 0; i < s->n; i++) {
        if (s->out[i].request == request) {
            s->out[i] = s->out[--s->n];
            return;
        }
    }
}

bool spread_has(const struct spread *s, struct cs_bytes request_id)
{
    const unsigned request = cs_murmur2(request_id.ptr, request_id.len);
    size_t i = 0;
    while (i < s->n && s->out[i].request != request)
        i++;
    return i < s->n;
}

/* Their answers may have gone to another scheduler. */
static void forget_old(struct spread *s, int64_t now_ms)
{
    for (size_t i = s->n; i-- > 0;) {
        if (now_ms - s->out[i].at_ms > SPREAD_MEMORY_MS)
            s->out[i] = s->out[--s->n];
    }
}

/* Among equals the request's id chooses, as it does for every other record. */
static int emptiest(const struct spread *s, const struct spread_job *job, int partitions)
{
    unsigned load[SPREAD_PARTITIONS] = {0};
    const unsigned n = partitions < SPREAD_PARTITIONS ? (unsigned)partitions : SPREAD_PARTITIONS;
    const unsigned first = (job->request >> 16) % n; /* ids of one moment share their low bits */
    unsigned best = first;
    for (size_t i = 0; i < s->n; i++)
        load[s->out[i].partition] += s->out[i].topic == job->topic;
    for (unsigned i = 1; i < n; i++) {
        if (load[(first + i) % n] < load[best])
            best = (first + i) % n;
    }
    return (int)best;
}

int spread_send(struct spread *s, const char *request_id, const char *topic, int partitions,
                int64_t now_ms)
{
    struct spread_job job = {mark_of(request_id), mark_of(topic), s->last.partition, now_ms};
    spread_answered(s, request_id); /* a batch that is done again */
    if (job.topic != s->last.topic || now_ms != s->last.at_ms || s->run == SPREAD_RUN) {
        forget_old(s, now_ms);
        job.partition = emptiest(s, &job, partitions);
        s->run = 0;
    }
    s->run++;
    s->last = job;
    if (s->n < SPREAD_JOBS)
        s->out[s->n++] = job;
    return job.partition;
}
