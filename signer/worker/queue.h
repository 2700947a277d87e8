/* The worker's jobs: taken by lane, finished in any order, committed in order. Jobs that must wait
 * (timestamp authority down, token gone) stay here and come back. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/bus.h"

enum job_state { JOB_QUEUED, JOB_RUNNING, JOB_WAITING, JOB_DONE };

/* One record. Borrowed from the queue between take and finish or wait. */
struct job {
    struct job *next; /* of the same partition, by offset */
    struct track *track;
    int64_t offset;
    enum job_state state;
    int64_t not_before_ms;  /* monotonic */
    unsigned attempts;      /* times it had to wait */
    int64_t waits_since_ms; /* monotonic; 0: it has not had to */
    char reason[48];        /* why it waits; said once */
    struct cs_bytes value;  /* owned by the queue */
};

/* One partition. */
struct track {
    struct track *next;
    char topic[128];
    int partition;
    unsigned lane; /* index of its topic among the subscribed ones */
    struct job *first;
    struct job **last;
    unsigned taken;      /* when a job was last taken from it: partitions have their turns */
    int64_t next_offset; /* one past the newest job */
    int64_t committed;
    bool closing; /* nothing new is started */
    bool lost;    /* not ours any more: forgotten when its running jobs end */
};

struct queue;

/* 'topics' in order of preference; borrowed. */
struct queue *queue_new(const char *const *topics, size_t n);
void queue_free(struct queue *q);

/* Copies the record. */
enum cs_rc queue_add(struct queue *q, const struct cs_record *r, struct cs_err *err) CS_MUST_CHECK;
/* Jobs held, in any state but done. */
size_t queue_held(struct queue *q);
/* Blocks until a job may run; NULL once the queue was stopped. */
struct job *queue_take(struct queue *q);
/* Before any job is added: those of that topic are for queue_take_some, and for nobody else.
 * While they come, and 'few' others run (one less while they come without a pause), the next other
 * one begins 'way_ms' after the last at the soonest. */
void queue_set_apart(struct queue *q, const char *topic, size_t few, int64_t way_ms);
/* As queue_take, with those that wait behind it in its partition and were never tried, as many as
 * 'max': out[] and their number, 0 once the queue was stopped. */
size_t queue_take_some(struct queue *q, struct job **out, size_t max);
/* All that came together were added: whoever waits in queue_take_some is woken now. */
void queue_offer(struct queue *q);
void queue_finish(struct queue *q, struct job *j);
/* Puts it back for 'delay_ms'. 'reason' is copied; false when it is the same as before. */
bool queue_wait(struct queue *q, struct job *j, int64_t delay_ms, const char *reason);
/* What waits for this reason waits no longer. */
void queue_wake(struct queue *q, const char *reason);
/* No more jobs are handed out; those who wait in take get NULL. */
void queue_stop(struct queue *q);

typedef enum cs_rc queue_committer(void *ctx, const char *topic, int partition, int64_t next);
/* Calls 'commit' for each partition whose finished prefix has grown. From the polling thread. */
void queue_commit(struct queue *q, queue_committer *commit, void *ctx);
/* What 'commit' took may not have arrived: each partition is committed again, grown or not. */
void queue_doubt_commits(struct queue *q);
/* The partition goes: nothing new of it is started, what runs is waited for up to timeout_ms, what
 * is finished is committed (unless 'commit' is NULL), the rest is forgotten: its next owner does
 * it. */
void queue_revoke(struct queue *q, const char *topic, int partition, int timeout_ms,
                  queue_committer *commit, void *ctx);
/* Waits until nothing runs, at most timeout_ms. */
bool queue_idle(struct queue *q, int timeout_ms);
