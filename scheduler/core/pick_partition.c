/* Tracks outstanding hash jobs and latency per partition; see pick_partition.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "pick_partition.h"

#include "model/ids.h"

#include <string.h>

static unsigned hash_text(const char *text)
{
    return cs_murmur2(text, strlen(text));
}

void pick_partition_forget_job(struct partition_picker *s, const char *request_id)
{
    const unsigned request = hash_text(request_id);
    for (size_t i = 0; i < s->n; i++) {
        if (s->out[i].request == request) {
            s->out[i] = s->out[--s->n];
            return;
        }
    }
}

/* Returns the index of the request's job, or s->n if it has no outstanding job. */
static size_t find_job(const struct partition_picker *s, struct cs_bytes request_id)
{
    const unsigned request = cs_murmur2(request_id.ptr, request_id.len);
    size_t i = 0;
    while (i < s->n && s->out[i].request != request)
        i++;
    return i;
}

bool pick_partition_has_job(const struct partition_picker *s, struct cs_bytes request_id)
{
    return find_job(s, request_id) < s->n;
}

static bool is_recent(int64_t at_ms, int64_t now_ms)
{
    return now_ms - at_ms < PICK_PARTITION_RECENT_MS;
}

/* Updates the partition's average latency. A partition without an entry replaces the oldest
 * entry. */
static void record_latency(struct partition_picker *s, const struct outstanding_job *job,
                           int64_t now_ms)
{
    struct partition_latency *to = s->paces;
    int64_t took_ms = now_ms - job->at_ms;
    for (struct partition_latency *p = s->paces; p < s->paces + PICK_PARTITION_LATENCIES; p++) {
        if (p->topic == job->topic && p->partition == job->partition) {
            took_ms = is_recent(p->at_ms, now_ms) ? (took_ms + p->took_ms) / 2 : took_ms;
            to = p;
            break;
        }
        to = p->at_ms < to->at_ms ? p : to;
    }
    *to = (struct partition_latency){job->topic, job->partition, took_ms, now_ms};
}

void pick_partition_record_result(struct partition_picker *s, struct cs_bytes request_id,
                                  int64_t now_ms)
{
    const size_t i = find_job(s, request_id);
    if (i == s->n || s->out[i].heard)
        return;
    s->out[i].heard = true;
    record_latency(s, &s->out[i], now_ms);
}

/* Drops old jobs, whose results may have gone to another scheduler. */
static void forget_old(struct partition_picker *s, int64_t now_ms)
{
    for (size_t i = s->n; i-- > 0;) {
        if (now_ms - s->out[i].at_ms > PICK_PARTITION_MEMORY_MS)
            s->out[i] = s->out[--s->n];
    }
}

/* The load and latency of each partition of one topic. */
struct topic_stats {
    unsigned load[PICK_PARTITION_MAX];
    int64_t takes_ms[PICK_PARTITION_MAX]; /* recent latency, or a pending job's age if higher */
    bool answers[PICK_PARTITION_MAX];
};

static void collect_stats(const struct partition_picker *s, const struct outstanding_job *job,
                          struct topic_stats *o)
{
    for (const struct partition_latency *p = s->paces; p < s->paces + PICK_PARTITION_LATENCIES;
         p++) {
        if (p->topic == job->topic && is_recent(p->at_ms, job->at_ms)) {
            o->takes_ms[p->partition] = p->took_ms;
            o->answers[p->partition] = true;
        }
    }
    for (const struct outstanding_job *j = s->out; j < s->out + s->n; j++) {
        const int64_t age_ms = job->at_ms - j->at_ms;
        if (j->topic != job->topic || j->heard)
            continue;
        o->load[j->partition]++;
        if (is_recent(j->at_ms, job->at_ms) && age_ms > o->takes_ms[j->partition])
            o->takes_ms[j->partition] = age_ms;
    }
}

/* Returns the latency above which a partition is slow. If no partition has answered recently,
 * none is slow. */
static int64_t slow_above_ms(const struct topic_stats *o, unsigned n)
{
    int64_t limit_ms = INT64_MAX;
    for (unsigned p = 0; p < n; p++) {
        const int64_t ms = PICK_PARTITION_SLOW_FACTOR * o->takes_ms[p] + PICK_PARTITION_MARGIN_MS;
        if (o->answers[p] && ms < limit_ms)
            limit_ms = ms;
    }
    return limit_ms;
}

/* Ties are broken by the request ID, which also selects the partition of other records. */
static int least_loaded_partition(const struct partition_picker *s,
                                  const struct outstanding_job *job, int partitions)
{
    struct topic_stats o = {0};
    const unsigned n = partitions < PICK_PARTITION_MAX ? (unsigned)partitions : PICK_PARTITION_MAX;
    const unsigned first = (job->request >> 16) % n; /* IDs created together share their low bits */
    unsigned best = n;
    collect_stats(s, job, &o);
    const int64_t limit_ms = slow_above_ms(&o, n);
    for (unsigned i = 0; i < n; i++) {
        const unsigned p = (first + i) % n;
        if (o.takes_ms[p] <= limit_ms && (best == n || o.load[p] < o.load[best]))
            best = p;
    }
    return (int)(best < n ? best : first);
}

int pick_partition_for_job(struct partition_picker *s, const char *request_id, const char *topic,
                           int partitions, int64_t now_ms)
{
    struct outstanding_job job = {hash_text(request_id), hash_text(topic), s->last.partition,
                                  now_ms, false};
    pick_partition_forget_job(s, request_id); /* the batch may be a retry */
    if (job.topic != s->last.topic || now_ms != s->last.at_ms || s->run == PICK_PARTITION_RUN) {
        forget_old(s, now_ms);
        job.partition = least_loaded_partition(s, &job, partitions);
        s->run = 0;
    }
    s->run++;
    s->last = job;
    if (s->n < PICK_PARTITION_JOBS)
        s->out[s->n++] = job;
    return job.partition;
}
