/* Defines the state that the signer worker's modules share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "adapter/tsa/tsa.h"
#include "base/trace.h"
#include "keyd_client.h"
#include "port/blobs.h"
#include "publish/publish.h"
#include "queue.h"
#include "sandbox/fork_server.h"
#include "service/service.h"
#include "topics/watch.h"
#include "trust/opener.h"

#include <pthread.h>
#include <stdatomic.h>

enum { WORKER_TOPICS = 4, WORKER_THREADS = 128, WORKER_HELD = 1024, WORKER_JOB_ARENA = 512 << 20 };

struct recall;
struct recent;
struct lease_feed;
struct missing;
struct roots;
struct self_test;

struct worker {
    struct cs_app *app;
    struct cs_topics_watch *topics_watch;
    const struct cs_options *options;
    const char *pool;
    struct cs_reloader *live;
    struct cs_blobs *blobs;
    struct cs_tsa *tsa; /* all threads ask by this one: its limits are the signer's */
    struct cs_kafka_producer *producer;
    struct cs_kafka_consumer *consumer;
    struct cs_publisher *publisher;
    struct keyd_client *keyd;
    struct lease_feed *leases;
    struct missing *missing;
    struct roots *roots;
    struct self_test *self_test;
    struct queue *queue;
    struct recent *canceled; /* jobs, as cs.leases said */
    struct recent *answered; /* jobs of hash requests */
    struct recall *recall;
    char hashes_topic[128];
    char topics[WORKER_TOPICS][128];
    const char *topic_list[WORKER_TOPICS];
    size_t n_topics;
    char producer_id[80];
    char parser_path[512];
    char digest_path[512];
    pthread_t consumer_thread;
    bool consuming;
    pthread_t threads[WORKER_THREADS];
    size_t n_threads;
    atomic_bool stop;
    atomic_bool stopping; /* the drain is over or was skipped: jobs no longer wait for the store */
};

/* What one job thread has for itself. */
struct hand {
    struct worker *w;
    struct cs_opener *opener;
    struct cs_arena *arena; /* reset after each job */
    struct cs_span span;    /* of the job in hand */
    struct cs_fork_server parsers;
    struct cs_fork_server digests;
};

/* What was submitted. CS_NOT_FOUND "artifact.lost" when the store has it no more: that does not
 * pass, and only its submitter has it. */
enum cs_rc worker_open_artifact(const struct worker *w, const char *blob, int *fd, uint64_t *size,
                                struct cs_err *err) CS_MUST_CHECK;

/* jobs.c: does one job, and says to the queue what became of it. */
void jobs_run(struct hand *h, struct job *j);

bool jobs_was_canceled(const struct worker *w, const char *job_id);
/* Whether this job of a hash request was answered, here lately or by whoever had its partition
 * (result_replay.h): a scheduler that died or was restored sends some twice, and no blob keeps its
 * signature. */
bool jobs_was_answered(const struct worker *w, const struct cs_event *e);

/* What a job that is done leaves in log and metrics; the queue forgets it. */
struct result_of;
void jobs_done(const struct hand *h, struct job *j, const struct cs_event *e,
               const struct result_of *of, int64_t started_us);

/* hash_batch.c: signs hash requests that wait together, and says to the queue that they are done.
 * How many were not, for whatever reason: those stand first then, and jobs_run finds out about
 * each. */
enum { HASHES_TOGETHER = 22 /* whose evidence one announcement has room for, as a rule */ };
/* As many as the token signs within a moment: a slow one keeps nobody waiting for a whole list, and
 * several key daemons have some each. */
size_t hashes_room(const struct worker *w);
size_t hashes_run(struct hand *h, struct job **jobs, size_t n);

/* inspect.c */
enum cs_rc inspect_run(struct hand *h, const struct cs_event *e, struct cs_err *err) CS_MUST_CHECK;
/* keygen_job.c */
enum cs_rc key_run(struct hand *h, const struct cs_event *e, struct cs_err *err) CS_MUST_CHECK;
/* sign.c */
enum cs_rc sign_run(struct hand *h, const struct cs_event *e, struct cs_err *err) CS_MUST_CHECK;
