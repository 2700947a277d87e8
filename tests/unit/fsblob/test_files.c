/* Tests the files of the file system store: their modes, access by several users, and drafts.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/fsblob/fsblob.h"
#include "base/file.h"
#include "base/str.h"

#include <cmocka.h>
#include <grp.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define UPLOAD "11111111-1111-8111-8111-111111111111"

enum { SHARED_GROUP = 61000, FIRST_USER = 61001, SECOND_USER = 61002 };

struct store {
    char dir[200];
    struct cs_blobs *b;
};

static const char *path_of(const struct store *s, const char *name)
{
    static char path[400];
    snprintf(path, sizeof(path), "%s/blobs/%s", s->dir, name);
    return path;
}

static int begin(void **state)
{
    static struct store s;
    struct cs_err err = {0};
    umask(077);
    harness_tmpdir(s.dir, sizeof(s.dir));
    assert_ok(cs_blobs_open(path_of(&s, ""), &s.b, &err), &err);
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
    CS_AUTO_BUF got = CS_BUF_INIT(64);
    assert_ok(cs_blob_get(s->b, name, &got, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&got), cs_bytes_str(want)));
}

static unsigned mode_of(const struct store *s, const char *name)
{
    struct stat st;
    assert_int_equal(stat(path_of(s, name), &st), 0);
    return st.st_mode & 07777;
}

static enum cs_rc write_every_kind_of_file(struct cs_blobs *b, struct cs_err *err)
{
    struct cs_blob_upload u;
    uint64_t size = 0;
    CS_TRY(cs_blobs_mark(b, "0123456789abcdef", err));
    CS_TRY(cs_folder_mark(b, "org/request", err));
    CS_TRY(cs_blob_put(b, "org/request/aa", cs_bytes_str("text"), NULL, err));
    CS_TRY(cs_blob_upload_open(b, UPLOAD, &u, &size, err));
    cs_blob_upload_close(b, &u);
    return CS_OK;
}

static void sets_modes_whatever_the_umask(void **state)
{
    static const char *const folders[] = {"", "drafts", "unclaimed", "org", "org/request"};
    static const char *const files[] = {"org/request/aa", "unclaimed/org_request",
                                        "drafts/upload-" UPLOAD};
    struct store *s = *state;
    struct cs_err err = {0};
    assert_ok(write_every_kind_of_file(s->b, &err), &err);
    for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]); i++)
        assert_int_equal(mode_of(s, folders[i]), 02770);
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
        assert_int_equal(mode_of(s, files[i]), 0660);
}

static void keeps_modes_of_an_existing_store(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    CS_AUTO(cs_blobs) again = NULL;
    assert_int_equal(chmod(path_of(s, ""), 0750), 0);
    assert_int_equal(mkdir(path_of(s, "org"), 0700), 0);
    assert_ok(cs_blobs_open(path_of(s, ""), &again, &err), &err);
    assert_ok(write_every_kind_of_file(again, &err), &err);
    assert_int_equal(mode_of(s, ""), 0750);
    assert_int_equal(mode_of(s, "org") & 0777, 0700);
}

static enum cs_rc use_files_of_first_user(struct cs_blobs *b, struct cs_err *err)
{
    CS_TRY(write_every_kind_of_file(b, err));
    CS_TRY(cs_blob_share(b, "org/request/aa", "org/linked/aa", err));
    CS_TRY(cs_blob_share(b, "old", "org/copied/aa", err));
    return cs_blob_remove(b, "org/request/aa", err);
}

/* The child enters the store's parent first, because it may not search the folders above. */
static void run_as(uid_t user, const struct store *s,
                   enum cs_rc (*action)(struct cs_blobs *b, struct cs_err *err))
{
    int status = 0;
    const pid_t pid = fork();
    if (pid == 0) {
        const gid_t group = SHARED_GROUP;
        struct cs_blobs *b = NULL;
        struct cs_err err = {0};
        const bool ok = chdir(s->dir) == 0 && setgroups(1, &group) == 0 && setgid(user) == 0 &&
                        setuid(user) == 0 && cs_blobs_open("blobs", &b, &err) == CS_OK &&
                        action(b, &err) == CS_OK;
        fputs(err.msg, stderr);
        _exit(ok ? 0 : 1);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_int_equal(status, 0);
}

static void serves_two_users_with_one_group(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    if (geteuid() != 0 || chown(path_of(s, ""), 0, SHARED_GROUP) != 0)
        skip();
    assert_int_equal(chmod(s->dir, 0755), 0);
    assert_int_equal(rmdir(path_of(s, "drafts")), 0);
    assert_ok(cs_file_write_atomic(path_of(s, "old"), "old", 3, 0640, &err), &err);
    assert_int_equal(chmod(path_of(s, "old"), 0640), 0);
    run_as(FIRST_USER, s, write_every_kind_of_file);
    run_as(SECOND_USER, s, use_files_of_first_user);
    assert_blob(s, "org/linked/aa", "text");
    assert_blob(s, "org/copied/aa", "old");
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

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(sets_modes_whatever_the_umask), TEST(keeps_modes_of_an_existing_store),
        TEST(serves_two_users_with_one_group), TEST(killed_writer_leaves_no_blob),
        TEST(keeps_reserved_drafts_longer)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
