/* Tests that opening a long audit log reads only its recent part.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "index/key_index.h"
#include "log/store.h"
#include "story.h"

#include <cmocka.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum {
    BUNDLES = STORE_CHECKED_AT_ONCE + PLACES_SYNC_BUNDLES / 16,
    LEAVES = BUNDLES * CS_TLOG_TILE
};

static char directory[200];

static int make_directory(void **state)
{
    (void)state;
    harness_tmpdir(directory, sizeof(directory));
    return 0;
}

static int remove_directory(void **state)
{
    (void)state;
    harness_tmpdir_remove(directory);
    return 0;
}

static const char *path_of(const char *name)
{
    static char path[300];
    snprintf(path, sizeof(path), "%s/%s", directory, name);
    return path;
}

static void finds_a_missing_old_tile_after_the_start(void **state)
{
    CS_AUTO(story) story = story_new(1);
    const struct cs_signing_key *key = story->keys[STORY_AUDITOR];
    CS_AUTO(store) s = NULL;
    struct cs_err err = {0};
    (void)state;
    assert_ok(store_open(directory, "countersign/test", key, &s, &err), &err);
    for (int i = 0; i < LEAVES; i++)
        assert_ok(store_add(s, cs_bytes_str("entry"), &err), &err);
    assert_ok(store_commit(s, &err), &err);
    store_freep(&s);

    assert_int_equal(unlink(path_of("tile/entries/000")), 0);
    assert_ok(store_open(directory, "countersign/test", key, &s, &err), &err);
    assert_rc(CS_FATAL, store_check_files(s, &err));
    assert_non_null(strstr(err.msg, "tile/entries/000"));
    store_freep(&s);

    assert_int_equal(unlink(path_of("tile/1/000")), 0); /* a recent bundle completed it */
    assert_rc(CS_FATAL, store_open(directory, "countersign/test", key, &s, &err));
}

static uint64_t leaves_after_reopening(uint64_t log_size)
{
    struct key_index *p = NULL;
    struct cs_err err = {0};
    assert_ok(key_index_open(directory, log_size, &p, &err), &err);
    const uint64_t leaves = key_index_through(p);
    key_index_close(p);
    return leaves;
}

static void write_index(void)
{
    const struct cs_record r = {.topic = "cs.events", .key = cs_bytes_str("key")};
    struct key_index *p = NULL;
    struct cs_err err = {0};
    assert_ok(key_index_open(directory, 0, &p, &err), &err);
    for (uint64_t leaf = 0; leaf < LEAVES; leaf++) {
        assert_ok(key_index_add(p, &r, leaf, &err), &err);
        assert_ok(key_index_commit(p, &err), &err);
    }
    key_index_close(p);
}

static void checks_the_index_from_its_last_synced_block(void **state)
{
    (void)state;
    write_index();
    const int fd = open(path_of("places"), O_WRONLY);
    assert_int_equal(pwrite(fd, "damage", 6, 100), 6); /* shows whether old blocks are read */
    close(fd);
    assert_int_equal(leaves_after_reopening(LEAVES), LEAVES);
    assert_int_equal(unlink(path_of("places.synced")), 0);
    assert_true(leaves_after_reopening(LEAVES) < 100 * CS_TLOG_TILE);
}

static void rebuilds_an_index_that_is_cut_or_too_long(void **state)
{
    (void)state;
    write_index();
    assert_int_equal(truncate(path_of("places"), 100), 0);
    assert_in_range(leaves_after_reopening(LEAVES), 1, 100 * CS_TLOG_TILE);
    write_index();
    assert_int_equal(leaves_after_reopening(LEAVES - CS_TLOG_TILE), 0);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, make_directory, remove_directory)
    const struct CMUnitTest tests[] = {TEST(finds_a_missing_old_tile_after_the_start),
                                       TEST(checks_the_index_from_its_last_synced_block),
                                       TEST(rebuilds_an_index_that_is_cut_or_too_long)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
