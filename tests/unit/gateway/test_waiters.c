/* Tests that waiting calls wake on an event, on timeout and at shutdown.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/clock.h"
#include "requests/waiters.h"

#include <cmocka.h>
#include <pthread.h>
#include <stdatomic.h>

enum { LONG_MS = 20000, CLIENTS = 10 };

static struct waiters *w;
static atomic_int waiting;
static atomic_int unanswered;

static int begin(void **state)
{
    (void)state;
    w = waiters_new();
    atomic_store(&waiting, 0);
    atomic_store(&unanswered, 0);
    return w == NULL;
}

static int end(void **state)
{
    (void)state;
    waiters_free(w);
    return 0;
}

static void *wait_long(void *arg)
{
    struct waiter *me = waiter_new(w, "key");
    if (arg != NULL)
        waiter_be_patient(me);
    atomic_fetch_add(&waiting, 1);
    if (!waiter_wait(w, me, LONG_MS))
        atomic_fetch_add(&unanswered, 1);
    waiter_free(w, me);
    return NULL;
}

static bool all_wait(void *ctx)
{
    return atomic_load(&waiting) == *(const int *)ctx;
}

static void start(pthread_t *t, int n, bool patient)
{
    for (int i = 0; i < n; i++)
        assert_int_equal(pthread_create(&t[i], NULL, wait_long, patient ? w : NULL), 0);
    assert_true(harness_wait(all_wait, &n, 10000));
}

static void join(const pthread_t *t, int n)
{
    for (int i = 0; i < n; i++)
        pthread_join(t[i], NULL);
}

static void shutdown_wakes_all_waiters(void **state)
{
    pthread_t t[CLIENTS];
    (void)state;
    start(t, CLIENTS, false);
    assert_false(waiters_ended(w));
    const int64_t began = cs_monotonic_ms();
    waiters_end(w);
    join(t, CLIENTS);
    assert_true(cs_monotonic_ms() - began < LONG_MS / 4);
    assert_int_equal(atomic_load(&unanswered), CLIENTS);
    assert_true(waiters_ended(w));
    wait_long(NULL); /* no new wait starts after shutdown */
    assert_int_equal(atomic_load(&unanswered), CLIENTS + 1);
}

/* A signature in progress at shutdown is still returned. */
static void patient_waiter_gets_events_after_shutdown(void **state)
{
    pthread_t t;
    (void)state;
    start(&t, 1, true);
    waiters_end(w);
    waiters_wake(w, "key", cs_bytes_str("news"));
    join(&t, 1);
    assert_int_equal(atomic_load(&unanswered), 0);
}

static void patient_waiter_times_out(void **state)
{
    pthread_t t;
    (void)state;
    start(&t, 1, true);
    const int64_t began = cs_monotonic_ms();
    waiters_end(w);
    join(&t, 1);
    assert_int_equal(atomic_load(&unanswered), 1);
    assert_in_range(cs_monotonic_ms() - began, 1000, LONG_MS / 4);
}

static void event_wakes_only_its_key(void **state)
{
    struct waiter *one = waiter_new(w, "one");
    struct waiter *two = waiter_new(w, "two");
    (void)state;
    waiters_wake(w, "two", cs_bytes_str("news"));
    assert_true(waiter_wait(w, two, LONG_MS));
    assert_true(cs_bytes_eq(waiter_last(two), cs_bytes_str("news")));
    assert_false(waiter_wait(w, one, 1));
    waiter_free(w, one);
    waiter_free(w, two);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(shutdown_wakes_all_waiters), TEST(patient_waiter_gets_events_after_shutdown),
        TEST(patient_waiter_times_out), TEST(event_wakes_only_its_key)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
