/* Tests that hash requests are batched only while many are in progress.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/clock.h"
#include "submit/hash_batch.h"

#include <cmocka.h>
#include <pthread.h>

enum { LONG_MS = 60000, MANY = 3 * HASH_BATCH_THRESHOLD, CROWD = 200 };

struct hash_batch_entry {
    struct hash_batch_queue *shore;
    pthread_t thread;
    unsigned sent;
    size_t with; /* the size of its batch */
};

static void send_all(void *const *riders, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        struct hash_batch_entry *r = riders[i];
        r->sent++;
        r->with = n;
    }
}

static void *ride(void *rider)
{
    hash_batch_add(((struct hash_batch_entry *)rider)->shore, rider, send_all);
    return NULL;
}

static void enter(struct hash_batcher *w, const char *policy, struct hash_batch_entry *all,
                  size_t n)
{
    for (size_t i = 0; i < n; i++)
        all[i] = (struct hash_batch_entry){.shore = hash_batch_enter(w, policy)};
}

static void leave(struct hash_batch_entry *all, size_t n)
{
    for (size_t i = 0; i < n; i++)
        hash_batch_leave(all[i].shore);
}

static void ride_at_once(struct hash_batch_entry *all, size_t n)
{
    for (size_t i = 0; i < n; i++)
        assert_int_equal(pthread_create(&all[i].thread, NULL, ride, &all[i]), 0);
    for (size_t i = 0; i < n; i++)
        pthread_join(all[i].thread, NULL);
}

static void ignores_load_of_another_policy(void **state)
{
    struct hash_batch_entry few[HASH_BATCH_THRESHOLD];
    struct hash_batch_entry others[MANY];
    struct hash_batcher *w = hash_batch_new(LONG_MS);
    const int64_t began = cs_monotonic_ms();
    (void)state;
    enter(w, "busy", others, MANY);
    enter(w, "quiet", few, HASH_BATCH_THRESHOLD);
    for (size_t i = 0; i < HASH_BATCH_THRESHOLD; i++) {
        ride(&few[i]);
        assert_int_equal(few[i].with, 1);
    }
    assert_true(cs_monotonic_ms() - began < LONG_MS);
    leave(few, HASH_BATCH_THRESHOLD);
    leave(others, MANY);
    hash_batch_free(w);
}

static void batches_a_third_of_the_requests(void **state)
{
    struct hash_batch_entry all[MANY];
    struct hash_batcher *w = hash_batch_new(LONG_MS);
    (void)state;
    enter(w, "busy", all, MANY);
    ride_at_once(all, MANY / 3);
    for (size_t i = 0; i < MANY / 3; i++)
        assert_int_equal(all[i].with, MANY / 3);
    leave(all, MANY);
    hash_batch_free(w);
}

static void sends_after_the_gather_timeout(void **state)
{
    struct hash_batch_entry all[MANY];
    struct hash_batcher *w = hash_batch_new(20);
    (void)state;
    enter(w, "busy", all, MANY);
    ride(&all[0]);
    assert_int_equal(all[0].with, 1);
    leave(all, MANY);
    hash_batch_free(w);
}

static void sends_each_request_once(void **state)
{
    struct hash_batch_entry all[CROWD];
    struct hash_batcher *w = hash_batch_new(20);
    (void)state;
    enter(w, "busy", all, CROWD);
    ride_at_once(all, CROWD);
    for (size_t i = 0; i < CROWD; i++) {
        assert_int_equal(all[i].sent, 1);
        assert_in_range(all[i].with, 1, HASH_BATCH_MAX);
    }
    leave(all, CROWD);
    hash_batch_free(w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(ignores_load_of_another_policy),
                                       cmocka_unit_test(batches_a_third_of_the_requests),
                                       cmocka_unit_test(sends_after_the_gather_timeout),
                                       cmocka_unit_test(sends_each_request_once)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
