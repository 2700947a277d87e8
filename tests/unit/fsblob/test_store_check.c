/* Tests which directories a signer accepts as its artifact store.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/fsblob/fsblob.h"
#include "base/file.h"
#include "base/str.h"

#include <cmocka.h>
#include <unistd.h>

#define OURS "0123456789abcdef"

static char parent[200];
static struct cs_blobs *store;

static const char *path_of(const char *name)
{
    static char path[400];
    struct cs_err err = {0};
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/store/%s", parent, name), &err);
    return path;
}

static int set_up(void **state)
{
    struct cs_err err = {0};
    (void)state;
    harness_tmpdir(parent, sizeof(parent));
    assert_ok(cs_blobs_attach(path_of(""), &store, &err), &err);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    cs_blobs_close(store);
    harness_tmpdir_remove(parent);
    return 0;
}

static void add_directory(const char *name)
{
    struct cs_err err = {0};
    assert_ok(cs_mkdir_p(path_of(name), 0700, &err), &err);
}

static void assert_rejected(const char *code)
{
    struct cs_err err = {0};
    assert_rc(CS_RETRY, cs_blobs_check(store, OURS, &err));
    assert_string_equal(err.code, code);
}

static void assert_accepted(void)
{
    struct cs_err err = {0};
    assert_ok(cs_blobs_check(store, OURS, &err), &err);
    assert_int_equal(rmdir(path_of("drafts")), 0); /* the check left no file behind */
}

static void rejects_missing_or_empty_directory(void **state)
{
    (void)state;
    assert_rejected("blob.not_mounted");
    assert_int_not_equal(access(path_of(""), F_OK), 0);
    add_directory("lost+found");
    add_directory("drafts");
    add_directory("signatures");
    assert_rejected("blob.not_mounted");
}

static void accepts_new_store_with_marker(void **state)
{
    struct cs_err err = {0};
    (void)state;
    assert_ok(cs_blobs_mark(store, OURS, &err), &err);
    assert_accepted();
    assert_true(cs_blobs_empty(store));
}

static void accepts_unmarked_store_with_requests(void **state)
{
    static const char *const names[] = {"11111111-1111-8111-8111-111111111111", "evidence"};
    (void)state;
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        add_directory(names[i]);
        assert_accepted();
        assert_int_equal(rmdir(path_of(names[i])), 0);
    }
}

static void rejects_store_of_another_installation(void **state)
{
    struct cs_err err = {0};
    (void)state;
    add_directory("evidence");
    assert_ok(cs_blobs_mark(store, "fedcba9876543210", &err), &err);
    assert_rejected("blob.other_installation");
    assert_ok(cs_blobs_mark(store, OURS, &err), &err);
    assert_accepted();
}

static void rejects_store_that_cannot_be_written(void **state)
{
    struct cs_err err = {0};
    (void)state;
    assert_ok(cs_blobs_mark(store, OURS, &err), &err);
    assert_ok(cs_file_write_atomic(path_of("drafts"), "x", 1, 0600, &err), &err);
    assert_rejected("blob.store");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        TEST(rejects_missing_or_empty_directory), TEST(accepts_new_store_with_marker),
        TEST(accepts_unmarked_store_with_requests), TEST(rejects_store_of_another_installation),
        TEST(rejects_store_that_cannot_be_written)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
