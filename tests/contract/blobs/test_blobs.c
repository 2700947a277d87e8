/* Tests the artifact store's contract: a blob appears completely or not at all, the first blob
 * stored under a name is kept, and no name can escape the store.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/fsblob/fsblob.h"
#include "base/file.h"
#include "base/str.h"

#include <cmocka.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { LARGE = 1 << 20, WRITERS = 4 };

struct store {
    char dir[200];
    struct cs_blobs *b;
};

static int begin(void **state)
{
    static struct store s;
    struct cs_err err = {0};
    char inner[256];
    harness_tmpdir(s.dir, sizeof(s.dir));
    assert_ok(cs_strf(inner, sizeof(inner), &err, "%s/blobs", s.dir), &err);
    assert_ok(cs_blobs_open(inner, &s.b, &err), &err);
    *state = &s;
    return 0;
}

static int end(void **state)
{
    struct store *s = *state;
    cs_blobs_close(s->b);
    harness_tmpdir_remove(s->dir);
    return 0;
}

static void assert_blob(struct store *s, const char *name, const char *want)
{
    struct cs_err err = {0};
    CS_AUTO_BUF got = CS_BUF_INIT(LARGE);
    assert_ok(cs_blob_get(s->b, name, &got, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&got), cs_bytes_str(want)));
}

static void keeps_first_blob_under_a_name(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    bool existed = true;
    assert_ok(cs_blob_put(s->b, "org/request/aa", cs_bytes_str("one"), &existed, &err), &err);
    assert_false(existed);
    assert_ok(cs_blob_put(s->b, "org/request/aa", cs_bytes_str("two"), &existed, &err), &err);
    assert_true(existed);
    assert_blob(s, "org/request/aa", "one");
    assert_ok(cs_blob_put(s->b, "empty", cs_bytes_str(""), &existed, &err), &err);
    assert_blob(s, "empty", "");
}

static void reports_missing_blob(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    uint64_t size = 0;
    int fd = -1;
    CS_AUTO_BUF got = CS_BUF_INIT(64);
    assert_rc(CS_NOT_FOUND, cs_blob_open(s->b, "nothing", &fd, &size, &err));
    assert_string_equal(err.code, "blob.missing");
    assert_rc(CS_NOT_FOUND, cs_blob_get(s->b, "nothing", &got, &err));
    assert_ok(cs_blob_remove(s->b, "nothing", &err), &err);
    assert_ok(cs_blob_put(s->b, "something", cs_bytes_str("x"), NULL, &err), &err);
    assert_ok(cs_blob_remove(s->b, "something", &err), &err);
    assert_rc(CS_NOT_FOUND, cs_blob_get(s->b, "something", &got, &err));
}

static void reads_oversized_blob_only_by_descriptor(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    uint64_t size = 0;
    int fd = -1;
    char piece[3] = "";
    CS_AUTO_BUF small = CS_BUF_INIT(3);
    assert_ok(cs_blob_put(s->b, "a", cs_bytes_str("12345"), NULL, &err), &err);
    assert_rc(CS_LIMIT, cs_blob_get(s->b, "a", &small, &err));
    assert_ok(cs_blob_open(s->b, "a", &fd, &size, &err), &err);
    assert_int_equal(size, 5);
    assert_int_equal(pread(fd, piece, 2, 3), 2);
    assert_string_equal(piece, "45");
    close(fd);
}

static void rejects_names_outside_the_store(void **state)
{
    static const char *const names[] = {
        "",  "/",   "/etc/passwd", "..",   "../outside", "a/../../outside", "a/..", ".", "a b",
        "A", "a\n", "a\\b",        "a%2e", "~"};
    struct store *s = *state;
    char secret[256];
    struct cs_err err = {0};
    assert_ok(cs_strf(secret, sizeof(secret), &err, "%s/outside", s->dir), &err);
    assert_ok(cs_file_write_atomic(secret, "secret", 6, 0600, &err), &err);
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        uint64_t size = 0;
        int fd = -1;
        CS_AUTO_BUF got = CS_BUF_INIT(4096);
        assert_rc(CS_INVALID, cs_blob_get(s->b, names[i], &got, &err));
        assert_rc(CS_INVALID, cs_blob_open(s->b, names[i], &fd, &size, &err));
        assert_rc(CS_INVALID, cs_blob_put(s->b, names[i], cs_bytes_str("x"), NULL, &err));
        assert_rc(CS_INVALID, cs_blob_remove(s->b, names[i], &err));
    }
    assert_int_equal(access(secret, F_OK), 0);
}

/* A writer that is killed leaves nothing under the name, and its draft is swept later. */
static void killed_writer_leaves_no_blob(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    int ready[2];
    char byte = 0;
    CS_AUTO_BUF got = CS_BUF_INIT(64);
    assert_int_equal(pipe(ready), 0);
    const pid_t pid = fork();
    if (pid == 0) {
        struct cs_blob_draft d;
        if (cs_blob_begin(s->b, &d, &err) != CS_OK || write(d.fd, "half", 4) != 4 ||
            write(ready[1], "x", 1) != 1)
            _exit(1);
        for (;;)
            pause();
    }
    assert_int_equal(read(ready[0], &byte, 1), 1);
    kill(pid, SIGKILL);
    waitpid(pid, NULL, 0);
    close(ready[0]);
    close(ready[1]);
    assert_rc(CS_NOT_FOUND, cs_blob_get(s->b, "name", &got, &err));
    assert_int_equal(cs_blobs_sweep(s->b, 3600 * 1000), 0); /* a recent draft may be in use */
    assert_int_equal(cs_blobs_sweep(s->b, -1000), 1);
    assert_ok(cs_blob_put(s->b, "name", cs_bytes_str("whole"), NULL, &err), &err);
    assert_blob(s, "name", "whole");
}

/* A canceled job may leave an artifact that is partly signed. It can be recreated, so it is
 * swept. */
static void sweeps_intermediate_artifacts(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    CS_AUTO_BUF got = CS_BUF_INIT(64);
    assert_ok(cs_blob_put(s->b, "levels/job-0", cs_bytes_str("half signed"), NULL, &err), &err);
    assert_ok(cs_blob_put(s->b, "signatures/job-0", cs_bytes_str("kept"), NULL, &err), &err);
    assert_int_equal(cs_blobs_sweep(s->b, 3600 * 1000), 0);
    assert_int_equal(cs_blobs_sweep(s->b, -1000), 1);
    assert_rc(CS_NOT_FOUND, cs_blob_get(s->b, "levels/job-0", &got, &err));
    assert_blob(s, "signatures/job-0", "kept");
}

/* A job that waits for a key or a TSA keeps the space that it reserved for its result. */
static void keeps_reserved_drafts_longer(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    struct cs_blob_draft d;
    const struct timespec day_old[2] = {{.tv_sec = time(NULL) - 86400},
                                        {.tv_sec = time(NULL) - 86400}};
    assert_ok(cs_blob_reserve(s->b, "org/later", 4096, &d, &err), &err);
    assert_int_equal(futimens(d.fd, day_old), 0);
    assert_int_equal(cs_blobs_sweep(s->b, 3600 * 1000 * 20), 0);
    assert_ok(cs_blob_put_reserved(s->b, &d, "org/later", cs_bytes_str("whole"), &err), &err);
    assert_blob(s, "org/later", "whole");
    assert_ok(cs_blob_reserve(s->b, "org/later", 4096, &d, &err), &err);
    assert_int_equal(futimens(d.fd, day_old), 0);
    assert_int_equal(cs_blobs_sweep(s->b, 3600 * 1000 / 2), 1);
    close(d.fd);
}

/* --- many writers, one name ---------------------------------------------------------------------
 */

struct race {
    struct store *s;
    uint8_t *bytes[WRITERS];
    atomic_int first;
    atomic_int failed;
};

static struct race race;

static void *write_one(void *arg)
{
    const size_t i = (size_t)(uintptr_t)arg;
    bool existed = false;
    if (cs_blob_put(race.s->b, "race", cs_bytes(race.bytes[i], LARGE), &existed, NULL) != CS_OK)
        atomic_fetch_add(&race.failed, 1);
    else if (!existed)
        atomic_fetch_add(&race.first, 1);
    return NULL;
}

static void one_concurrent_writer_wins(void **state)
{
    static uint8_t bytes[WRITERS][LARGE];
    pthread_t t[WRITERS];
    struct cs_err err = {0};
    CS_AUTO_BUF got = CS_BUF_INIT(2 * LARGE);
    race = (struct race){.s = *state};
    for (size_t i = 0; i < WRITERS; i++) {
        memset(bytes[i], (int)('a' + i), LARGE);
        race.bytes[i] = bytes[i];
    }
    for (size_t i = 0; i < WRITERS; i++)
        assert_int_equal(pthread_create(&t[i], NULL, write_one, (void *)(uintptr_t)i), 0);
    for (size_t i = 0; i < WRITERS; i++)
        pthread_join(t[i], NULL);
    assert_int_equal(atomic_load(&race.failed), 0);
    assert_int_equal(atomic_load(&race.first), 1);
    assert_ok(cs_blob_get(race.s->b, "race", &got, &err), &err);
    assert_int_equal(got.len, LARGE);
    for (size_t i = 0; i < got.len; i++)
        assert_int_equal(got.ptr[i], got.ptr[0]);
}

static void reserves_space_or_leaves_no_draft(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    struct cs_blob_draft d = {.fd = -1};
    struct stat st;
    assert_int_equal(cs_blob_reserve(s->b, "rooms/none", (uint64_t)1 << 60, &d, &err), CS_RETRY);
    assert_int_equal(d.fd, -1);
    assert_int_not_equal(stat(d.path, &st), 0);
    assert_ok(cs_blob_reserve(s->b, "rooms/one", 4096, &d, &err), &err);
    assert_int_equal(fstat(d.fd, &st), 0);
    assert_true(st.st_blocks * 512 >= 4096);
    assert_ok(cs_blob_put_reserved(s->b, &d, "rooms/one", cs_bytes_str("small"), &err), &err);
    assert_blob(s, "rooms/one", "small");
    cs_blob_abort(&d); /* the draft is already committed */
    assert_blob(s, "rooms/one", "small");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(keeps_first_blob_under_a_name),
        TEST(reports_missing_blob),
        TEST(reads_oversized_blob_only_by_descriptor),
        TEST(rejects_names_outside_the_store),
        TEST(killed_writer_leaves_no_blob),
        TEST(sweeps_intermediate_artifacts),
        TEST(keeps_reserved_drafts_longer),
        TEST(one_concurrent_writer_wins),
        TEST(reserves_space_or_leaves_no_draft),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
