/* Tests the worker's job queue. Jobs finish in any order but offsets are committed in order,
 * also while partitions are assigned, revoked and lost.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/clock.h"
#include "worker/queue.h"

#include <cmocka.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { WAY_MS = 100 };
static const char *const topics[] = {"fast", "normal", "bulk"};

/* The recorded commits, in order. */
struct commits {
    struct {
        char topic[16];
        int partition;
        int64_t next;
    } rows[64];
    size_t n;
    enum cs_rc answer;
};

static enum cs_rc commit(void *ctx, const char *topic, int partition, int64_t next)
{
    struct commits *c = ctx;
    assert_true(c->n < sizeof(c->rows) / sizeof(c->rows[0]));
    snprintf(c->rows[c->n].topic, sizeof(c->rows[0].topic), "%s", topic);
    c->rows[c->n].partition = partition;
    c->rows[c->n++].next = next;
    return c->answer;
}

static void add(struct queue *q, const char *topic, int partition, int64_t offset)
{
    struct cs_err err = {0};
    const struct cs_record r = {
        .topic = topic, .partition = partition, .offset = offset, .value = cs_bytes_str("job")};
    assert_ok(queue_add(q, &r, &err), &err);
}

static struct job *take(struct queue *q, const char *topic, int64_t offset)
{
    struct job *j = queue_take(q);
    assert_non_null(j);
    assert_string_equal(j->track->topic, topic);
    assert_int_equal(j->offset, offset);
    return j;
}

static void file_jobs_yield_briefly_to_hash_jobs(void **state)
{
    struct queue *q = queue_new(topics, 3);
    struct job *hash = NULL;
    (void)state;
    queue_set_apart(q, "fast", 1, WAY_MS);
    add(q, "fast", 0, 0);
    add(q, "normal", 0, 0);
    add(q, "normal", 0, 1);
    const int64_t began = cs_monotonic_ms();
    take(q, "normal", 0);
    assert_int_equal(queue_take_some(q, &hash, 1), 1);
    take(q, "normal", 1); /* starts although the first file is still running */
    assert_true(cs_monotonic_ms() - began >= WAY_MS);
    queue_free(q);
}

static void frequent_hash_jobs_delay_file_jobs(void **state)
{
    struct queue *q = queue_new(topics, 3);
    struct job *hashes[2];
    (void)state;
    queue_set_apart(q, "fast", 1, 20);
    for (int64_t o = 0; o < 2; o++) {
        add(q, "fast", 0, o);
        add(q, "normal", 0, o);
    }
    const int64_t began = cs_monotonic_ms();
    queue_finish(q, take(q, "normal", 0));
    assert_int_equal(queue_take_some(q, hashes, 2), 2);
    take(q, "normal", 1); /* delayed although no file is running */
    assert_true(cs_monotonic_ms() - began >= 20);
    queue_free(q);
}

static void repeats_unconfirmed_commit(void **state)
{
    struct queue *q = queue_new(topics, 3);
    struct commits c = {0};
    (void)state;
    add(q, "normal", 0, 7);
    queue_finish(q, take(q, "normal", 7));
    queue_commit(q, commit, &c);
    queue_doubt_commits(q);
    queue_commit(q, commit, &c);
    queue_commit(q, commit, &c);
    assert_int_equal(c.n, 2);
    assert_int_equal(c.rows[1].next, 8);
    queue_free(q);
}

/* A batch holds jobs of one partition that have not been tried yet. The partitions take turns. */
static void takes_hash_jobs_in_batches(void **state)
{
    static const char *const fast[] = {"jobs.fast", "jobs.normal"};
    (void)state;
    struct queue *q = queue_new(fast, 2);
    struct job *j[8];
    queue_set_apart(q, "jobs.fast", 4, WAY_MS);
    for (int64_t o = 0; o < 5; o++) {
        add(q, "jobs.fast", 0, o);
        add(q, "jobs.fast", 1, 10 + o);
    }
    add(q, "jobs.normal", 0, 20);
    add(q, "jobs.normal", 0, 21);
    assert_int_equal(queue_take_some(q, j, 3), 3);
    const int first = j[0]->track->partition;
    assert_int_equal(j[2]->track->partition, first);
    assert_int_equal(j[2]->offset, j[0]->offset + 2);
    assert_true(queue_wait(q, j[0], 0, "alone from now on"));
    assert_int_equal(queue_take_some(q, j, 8), 5);
    assert_int_equal(j[0]->track->partition, 1 - first);
    assert_int_equal(queue_take_some(q, j, 8), 1); /* the retried job comes alone */
    assert_int_equal(j[0]->attempts, 1);
    take(q, "jobs.normal", 20); /* although hashes wait in a preferred lane */
    assert_int_equal(queue_take_some(q, j, 8), 2);
    queue_stop(q);
    assert_int_equal(queue_take_some(q, j, 8), 0);
    queue_free(q);
}

/* Asserts that no job is handed out. It stops the queue to avoid blocking, so call it last. */
static void assert_nothing_runs(struct queue *q)
{
    queue_stop(q);
    assert_null(queue_take(q));
}

static void assert_committed(struct commits *c, size_t n, int64_t next)
{
    assert_int_equal(c->n, n);
    assert_int_equal(c->rows[n - 1].next, next);
}

static void only_the_finished_prefix_is_committed(void **state)
{
    (void)state;
    struct commits c = {.answer = CS_OK};
    struct queue *q = queue_new(topics, 3);
    for (int64_t o = 10; o < 14; o++)
        add(q, "normal", 0, o);
    struct job *j[4];
    for (int i = 0; i < 4; i++)
        j[i] = take(q, "normal", 10 + i);
    queue_finish(q, j[2]);
    queue_finish(q, j[1]);
    queue_commit(q, commit, &c);
    assert_int_equal(c.n, 0); /* 10 still runs */
    queue_finish(q, j[0]);
    queue_commit(q, commit, &c);
    assert_committed(&c, 1, 13);
    queue_commit(q, commit, &c);
    assert_int_equal(c.n, 1); /* nothing new */
    queue_finish(q, j[3]);
    queue_commit(q, commit, &c);
    assert_committed(&c, 2, 14);
    assert_int_equal(queue_held(q), 0);
    queue_free(q);
}

static void a_failed_commit_is_tried_again(void **state)
{
    (void)state;
    struct commits c = {.answer = CS_RETRY};
    struct queue *q = queue_new(topics, 3);
    add(q, "normal", 0, 5);
    queue_finish(q, take(q, "normal", 5));
    queue_commit(q, commit, &c);
    c.answer = CS_OK;
    queue_commit(q, commit, &c);
    assert_committed(&c, 2, 6);
    queue_commit(q, commit, &c);
    assert_int_equal(c.n, 2);
    queue_free(q);
}

/* Takes and finishes the next job while a commit is in progress. */
static enum cs_rc slow_commit(void *ctx, const char *topic, int partition, int64_t next)
{
    struct queue *q = ctx;
    (void)topic;
    (void)partition;
    if (next == 2)
        queue_finish(q, take(q, "normal", 2));
    return CS_OK;
}

static void jobs_continue_during_a_commit(void **state)
{
    struct commits c = {.answer = CS_OK};
    struct queue *q = queue_new(topics, 3);
    (void)state;
    alarm(30); /* ends the test if it deadlocks */
    add(q, "normal", 0, 1);
    add(q, "normal", 0, 2);
    queue_finish(q, take(q, "normal", 1));
    queue_commit(q, slow_commit, q);
    assert_int_equal(queue_held(q), 0);
    queue_commit(q, commit, &c);
    assert_committed(&c, 1, 3);
    alarm(0);
    queue_free(q);
}

static void commits_partitions_independently(void **state)
{
    (void)state;
    struct commits c = {.answer = CS_OK};
    struct queue *q = queue_new(topics, 3);
    add(q, "normal", 0, 1);
    add(q, "bulk", 0, 7);
    struct job *first = take(q, "normal", 1);
    queue_finish(q, take(q, "bulk", 7));
    queue_commit(q, commit, &c);
    assert_committed(&c, 1, 8);
    assert_string_equal(c.rows[0].topic, "bulk");
    queue_finish(q, first);
    queue_commit(q, commit, &c);
    assert_committed(&c, 2, 2);
    assert_string_equal(c.rows[1].topic, "normal");
    queue_free(q);
}

static void a_record_read_again_is_one_job(void **state)
{
    (void)state;
    struct queue *q = queue_new(topics, 3);
    add(q, "normal", 0, 1);
    add(q, "normal", 0, 2);
    add(q, "normal", 0, 1);
    add(q, "normal", 0, 2);
    assert_int_equal(queue_held(q), 2);
    queue_finish(q, take(q, "normal", 1));
    add(q, "normal", 0, 1);
    assert_int_equal(queue_held(q), 1);
    queue_finish(q, take(q, "normal", 2));
    assert_nothing_runs(q);
    queue_free(q);
}

static void full_fast_lane_starves_no_other_lane(void **state)
{
    (void)state;
    struct queue *q = queue_new(topics, 3);
    unsigned fast = 0;
    unsigned others = 0;
    for (int64_t o = 0; o < 40; o++)
        add(q, "fast", 0, o);
    for (int64_t o = 0; o < 5; o++) {
        add(q, "normal", 0, o);
        add(q, "bulk", 0, o);
    }
    for (int i = 0; i < 24; i++) {
        struct job *j = queue_take(q);
        fast += j->track->lane == 0;
        others += j->track->lane != 0;
        queue_finish(q, j);
    }
    assert_true(fast > others); /* preferred */
    assert_true(others >= 4);   /* but not exclusively */
    queue_free(q);
}

static void a_waiting_job_lets_others_pass_and_comes_back(void **state)
{
    (void)state;
    struct commits c = {.answer = CS_OK};
    struct queue *q = queue_new(topics, 3);
    add(q, "normal", 0, 1);
    add(q, "normal", 0, 2);
    struct job *j = take(q, "normal", 1);
    assert_true(queue_wait(q, j, 3600000, "tsa.unreachable"));
    queue_finish(q, take(q, "normal", 2));
    queue_commit(q, commit, &c);
    assert_int_equal(c.n, 0); /* the waiting job holds back the offset */
    assert_int_equal(queue_held(q), 1);
    add(q, "normal", 0, 3);
    struct job *third = take(q, "normal", 3);
    assert_true(queue_wait(q, third, 1, "keys.pin_incorrect"));
    third = take(q, "normal", 3); /* due after its delay, without any other event */
    assert_int_equal(third->attempts, 1);
    assert_false(
        queue_wait(q, third, 1, "keys.pin_incorrect")); /* the same reason is reported once */
    third = take(q, "normal", 3);
    assert_true(queue_wait(q, third, 1, "tsa.unreachable"));
    third = take(q, "normal", 3);
    assert_int_equal(third->attempts, 3);
    queue_finish(q, third);
    assert_nothing_runs(q); /* the first job's delay is not over */
    queue_free(q);
}

static void a_revoked_partition_commits_its_prefix_and_is_forgotten(void **state)
{
    (void)state;
    struct commits c = {.answer = CS_OK};
    struct queue *q = queue_new(topics, 3);
    for (int64_t o = 1; o < 6; o++)
        add(q, "normal", 4, o);
    add(q, "normal", 5, 1);
    queue_finish(q, take(q, "normal", 1)); /* the newest partition first */
    queue_finish(q, take(q, "normal", 1));
    queue_finish(q, take(q, "normal", 2));
    queue_revoke(q, "normal", 4, 1000, commit, &c);
    assert_committed(&c, 1, 3);
    assert_int_equal(c.rows[0].partition, 4);
    assert_int_equal(queue_held(q), 0);
    add(q, "normal", 4, 3); /* reassigned, from the committed offset */
    queue_finish(q, take(q, "normal", 3));
    assert_nothing_runs(q);
    queue_free(q);
}

struct finisher {
    struct queue *q;
    struct job *job;
};

static void *finish_it(void *arg)
{
    const struct finisher *f = arg;
    queue_finish(f->q, f->job);
    return NULL;
}

static void revocation_waits_for_running_jobs(void **state)
{
    (void)state;
    struct commits c = {.answer = CS_OK};
    struct queue *q = queue_new(topics, 3);
    pthread_t t;
    add(q, "normal", 0, 1);
    add(q, "normal", 0, 2);
    struct finisher f = {.q = q, .job = take(q, "normal", 1)};
    assert_int_equal(pthread_create(&t, NULL, finish_it, &f), 0);
    queue_revoke(q, "normal", 0, 60000, commit, &c);
    pthread_join(t, NULL);
    assert_committed(&c, 1, 2);
    assert_true(queue_idle(q, 0));
    assert_nothing_runs(q); /* job 2 was dropped for the next owner */
    queue_free(q);
}

/* No offset is committed for a lost partition, and its running jobs finish without effect. */
static void a_lost_partition_is_not_committed(void **state)
{
    (void)state;
    struct commits c = {.answer = CS_OK};
    struct queue *q = queue_new(topics, 3);
    add(q, "normal", 0, 1);
    add(q, "normal", 0, 2);
    struct job *slow = take(q, "normal", 1);
    queue_finish(q, take(q, "normal", 2));
    queue_revoke(q, "normal", 0, 0, NULL, NULL);
    assert_int_equal(queue_held(q), 0);
    assert_false(queue_idle(q, 0));
    add(q, "normal", 0, 1); /* reassigned while the old job still runs */
    queue_finish(q, slow);
    assert_true(queue_idle(q, 0));
    assert_int_equal(queue_held(q), 1);
    queue_commit(q, commit, &c);
    assert_int_equal(c.n, 0); /* finishing the old job does not finish the new one */
    queue_finish(q, take(q, "normal", 1));
    queue_commit(q, commit, &c);
    assert_committed(&c, 1, 2);
    queue_free(q);
}

/* With many threads and jobs that finish in any order, each job runs once and no commit passes
 * an unfinished job. */
enum { THREADS = 4, JOBS = 2000 };

struct storm {
    struct queue *q;
    pthread_mutex_t lock;
    unsigned done[JOBS];
};

static void *worker_thread(void *arg)
{
    struct storm *s = arg;
    for (struct job *j = queue_take(s->q); j != NULL; j = queue_take(s->q)) {
        if (j->offset % 7 == 0 && j->attempts == 0) {
            queue_wait(s->q, j, 1, "again");
            continue;
        }
        pthread_mutex_lock(&s->lock);
        s->done[j->offset]++;
        pthread_mutex_unlock(&s->lock);
        queue_finish(s->q, j);
    }
    return NULL;
}

static enum cs_rc check_commit(void *ctx, const char *topic, int partition, int64_t next)
{
    struct storm *s = ctx;
    (void)topic;
    (void)partition;
    pthread_mutex_lock(&s->lock);
    for (int64_t i = 0; i < next; i++) {
        if (s->done[i] != 1)
            fail_msg("offset %lld was committed and done %u times", (long long)i, s->done[i]);
    }
    pthread_mutex_unlock(&s->lock);
    return CS_OK;
}

static bool all_done(void *ctx)
{
    struct storm *s = ctx;
    queue_commit(s->q, check_commit, s);
    return queue_held(s->q) == 0;
}

static void concurrent_threads_keep_commit_order(void **state)
{
    (void)state;
    static struct storm s = {.lock = PTHREAD_MUTEX_INITIALIZER};
    pthread_t threads[THREADS];
    s.q = queue_new(topics, 3);
    for (int i = 0; i < THREADS; i++)
        assert_int_equal(pthread_create(&threads[i], NULL, worker_thread, &s), 0);
    for (int64_t o = 0; o < JOBS; o++)
        add(s.q, "fast", 0, o);
    assert_true(harness_wait(all_done, &s, 30000));
    queue_stop(s.q);
    for (int i = 0; i < THREADS; i++)
        pthread_join(threads[i], NULL);
    for (int i = 0; i < JOBS; i++)
        assert_int_equal(s.done[i], 1);
    queue_free(s.q);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(takes_hash_jobs_in_batches),
        cmocka_unit_test(only_the_finished_prefix_is_committed),
        cmocka_unit_test(file_jobs_yield_briefly_to_hash_jobs),
        cmocka_unit_test(frequent_hash_jobs_delay_file_jobs),
        cmocka_unit_test(repeats_unconfirmed_commit),
        cmocka_unit_test(a_failed_commit_is_tried_again),
        cmocka_unit_test(jobs_continue_during_a_commit),
        cmocka_unit_test(commits_partitions_independently),
        cmocka_unit_test(a_record_read_again_is_one_job),
        cmocka_unit_test(full_fast_lane_starves_no_other_lane),
        cmocka_unit_test(a_waiting_job_lets_others_pass_and_comes_back),
        cmocka_unit_test(a_revoked_partition_commits_its_prefix_and_is_forgotten),
        cmocka_unit_test(revocation_waits_for_running_jobs),
        cmocka_unit_test(a_lost_partition_is_not_committed),
        cmocka_unit_test(concurrent_threads_keep_commit_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
