/* Tests that a blob is reported as stored only after fsync has succeeded.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/fsblob/fsblob.h"

#include <cmocka.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

static bool broken;

/* Replaces the C library's fsync to simulate a failing disk. */
int fsync(int fd)
{
    (void)fd;
    if (!broken)
        return 0;
    errno = EIO;
    return -1;
}

static void fails_commit_when_fsync_fails(void **state)
{
    char dir[256];
    struct cs_err err = {0};
    CS_AUTO(cs_blobs) b = NULL;
    CS_AUTO_BUF back = CS_BUF_INIT(64);
    (void)state;
    harness_tmpdir(dir, sizeof(dir));
    assert_ok(cs_blobs_open(dir, &b, &err), &err);
    broken = true;
    assert_rc(CS_RETRY, cs_blob_put(b, "a/b", cs_bytes_str("text"), NULL, &err));
    assert_non_null(strstr(err.msg, "fsync"));
    assert_rc(CS_NOT_FOUND, cs_blob_get(b, "a/b", &back, &err));
    broken = false;
    assert_ok(cs_blob_put(b, "a/b", cs_bytes_str("text"), NULL, &err), &err);
    assert_ok(cs_blob_get(b, "a/b", &back, &err), &err);
    harness_tmpdir_remove(dir);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(fails_commit_when_fsync_fails)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
