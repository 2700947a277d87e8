/* Tests that a slow or failing artifact store does not block the caller of the evidence writer.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/clock.h"
#include "handlers/evidence_writer.h"
#include "port/blobs_adapter.h"

#include <cmocka.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <unistd.h>

enum { DEADLINE_MS = 120000 };

static sem_t responses; /* each write waits for one */
static atomic_bool failing;
static atomic_int writes;
static struct cs_err err;

static enum cs_rc put(struct cs_blobs *b, const char *name, struct cs_bytes bytes, bool *existed,
                      struct cs_err *why)
{
    (void)b;
    sem_wait(&responses);
    *existed = false;
    writes += cs_bytes_eq(bytes, cs_bytes_str(name));
    return failing ? cs_err_code(why, CS_RETRY, "blob.store", "unavailable") : CS_OK;
}

static const struct cs_blob_operations operations = {.put = put};
static struct cs_blobs store = {.operations = &operations, .remote = true};

static struct evidence_writer *start(int64_t wait_ms)
{
    struct evidence_writer *w = NULL;
    writes = 0;
    sem_init(&responses, 0, 0);
    assert_ok(evidence_writer_start(&store, wait_ms, &w, &err), &err);
    return w;
}

static enum cs_rc store_blob(struct evidence_writer *w, const char *name)
{
    return evidence_writer_store(w, name, cs_bytes_str(name), &err);
}

static void wait_until_stored(struct evidence_writer *w, const char *name)
{
    const int64_t until_ms = cs_monotonic_ms() + DEADLINE_MS;
    while (store_blob(w, name) != CS_OK) {
        assert_true(cs_monotonic_ms() < until_ms);
        usleep(1000);
    }
}

static void finishes_slow_write_in_the_background(void **state)
{
    struct evidence_writer *w = start(10);
    (void)state;
    assert_rc(CS_RETRY, store_blob(w, "evidence/a"));
    assert_string_equal(err.code, "blob.slow");
    assert_rc(CS_RETRY, store_blob(w, "evidence/b"));
    sem_post(&responses);
    wait_until_stored(w, "evidence/a");
    assert_int_equal(writes, 1);
    evidence_writer_stop(w);
}

static void does_not_wait_after_a_failure(void **state)
{
    struct evidence_writer *w = start(INT32_MAX);
    (void)state;
    failing = true;
    sem_post(&responses);
    assert_rc(CS_RETRY, store_blob(w, "evidence/a"));
    assert_rc(CS_RETRY, store_blob(w, "evidence/a")); /* returns although the write hangs */
    assert_string_equal(err.code, "blob.store");
    failing = false;
    sem_post(&responses);
    wait_until_stored(w, "evidence/a");
    sem_post(&responses);
    assert_ok(store_blob(w, "evidence/b"), &err);
    assert_int_equal(writes, 3);
    evidence_writer_stop(w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(finishes_slow_write_in_the_background),
                                       cmocka_unit_test(does_not_wait_after_a_failure)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
