/* Tests which unclaimed blob folders are swept and which are kept.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/fsblob/fsblob.h"
#include "base/str.h"

#include <cmocka.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { HOUR_MS = 3600 * 1000 };
static const char blob[] = "org/request/aa";
static const char folder[] = "org/request";

struct store {
    char dir[200];
    struct cs_blobs *b;
    int asked;
    enum cs_folder_fate fate;
    bool commits_again; /* commit the blob again during the sweep */
};
static struct store s;

static int begin(void **state)
{
    struct cs_err err = {0};
    (void)state;
    s = (struct store){.fate = CS_FOLDER_FORSAKEN};
    harness_tmpdir(s.dir, sizeof(s.dir));
    assert_ok(cs_blobs_open(s.dir, &s.b, &err), &err);
    assert_ok(cs_folder_mark(s.b, folder, &err), &err);
    assert_ok(cs_blob_put(s.b, blob, cs_bytes_str("text"), NULL, &err), &err);
    return 0;
}

static int end(void **state)
{
    (void)state;
    cs_blobs_close(s.b);
    harness_tmpdir_remove(s.dir);
    return 0;
}

static void commit_again(void)
{
    struct cs_err err = {0};
    bool existed = false;
    assert_ok(cs_blob_put(s.b, blob, cs_bytes_str("text"), &existed, &err), &err);
    assert_true(existed);
}

/* Replaces the C library's renameat to let another writer win the race. */
int renameat(int from_dir, const char *from, int to_dir, const char *to)
{
    if (s.commits_again) {
        s.commits_again = false;
        commit_again();
    }
    return (int)syscall(SYS_renameat2, from_dir, from, to_dir, to, 0);
}

static void make_old(const char *name)
{
    char path[300];
    const struct timespec old[2] = {{.tv_sec = 1000000000}, {.tv_sec = 1000000000}};
    assert_ok(cs_strf(path, sizeof(path), NULL, "%s/%s", s.dir, name), &(struct cs_err){0});
    assert_int_equal(utimensat(AT_FDCWD, path, old, 0), 0);
}

static bool is_there(const char *name)
{
    char path[300];
    assert_ok(cs_strf(path, sizeof(path), NULL, "%s/%s", s.dir, name), &(struct cs_err){0});
    return access(path, F_OK) == 0;
}

static enum cs_folder_fate decide_fate(void *ctx, const char *what)
{
    (void)ctx;
    assert_string_equal(what, folder);
    s.asked++;
    return s.fate;
}

static int sweep(void)
{
    return cs_folders_sweep(s.b, HOUR_MS, decide_fate, NULL);
}

static void all_old(void)
{
    make_old("unclaimed/org_request");
    make_old(blob);
}

static void deletes_abandoned_folder(void **state)
{
    (void)state;
    all_old();
    assert_int_equal(sweep(), 1);
    assert_false(is_there(folder));
    assert_false(is_there("unclaimed/org_request"));
    assert_int_equal(sweep(), 0);
    assert_int_equal(s.asked, 1);
}

static void ignores_recent_mark(void **state)
{
    struct cs_err err = {0};
    (void)state;
    assert_int_equal(sweep(), 0);
    all_old();
    assert_ok(cs_folder_mark(s.b, folder, &err), &err); /* a retry renews the mark */
    assert_int_equal(sweep(), 0);
    assert_int_equal(s.asked, 0);
    assert_true(is_there(blob));
}

static void keeps_owned_or_undecided_folder(void **state)
{
    (void)state;
    all_old();
    s.fate = CS_FOLDER_LATER;
    assert_int_equal(sweep(), 0);
    assert_true(is_there(blob) && is_there("unclaimed/org_request"));
    s.fate = CS_FOLDER_OWNED;
    assert_int_equal(sweep(), 0);
    assert_true(is_there(blob));
    assert_false(is_there("unclaimed/org_request"));
}

static void ignores_unmarked_folder(void **state)
{
    (void)state;
    all_old();
    cs_folder_unmark(s.b, folder);
    assert_int_equal(sweep(), 0);
    assert_int_equal(s.asked, 0);
    assert_true(is_there(blob));
}

/* Commits the blob again before the age check, and then between the check and the rename. */
static void keeps_recommitted_blob(void **state)
{
    (void)state;
    all_old();
    commit_again();
    assert_int_equal(sweep(), 0);
    assert_true(is_there(blob));
    assert_int_equal(cs_folder_mark(s.b, folder, NULL), CS_OK);
    all_old();
    s.commits_again = true;
    assert_int_equal(sweep(), 0);
    assert_false(s.commits_again);
    assert_true(is_there(blob));
}

static void stores_blob_again_after_sweep(void **state)
{
    struct cs_err err = {0};
    bool existed = true;
    (void)state;
    all_old();
    assert_int_equal(sweep(), 1);
    assert_ok(cs_blob_put(s.b, blob, cs_bytes_str("text"), &existed, &err), &err);
    assert_false(existed);
    assert_true(is_there(blob));
}

static void rejects_invalid_folder_names(void **state)
{
    static const char *const names[] = {"org", "org/request/aa", "../x", "a_b/c", ""};
    (void)state;
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        assert_rc(CS_INVALID, cs_folder_mark(s.b, names[i], &(struct cs_err){0}));
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(deletes_abandoned_folder),        TEST(ignores_recent_mark),
        TEST(keeps_owned_or_undecided_folder), TEST(ignores_unmarked_folder),
        TEST(keeps_recommitted_blob),          TEST(stores_blob_again_after_sweep),
        TEST(rejects_invalid_folder_names)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
