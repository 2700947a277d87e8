/* Tests that a daemon starts the version of a helper program that it pinned, even after the file is
 * replaced. /bin/true is the old version, and /bin/false is the new one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/file.h"
#include "sandbox/pinned_programs.h"
#include "sandbox/sandbox.h"

#include <cmocka.h>
#include <limits.h>
#include <stdio.h>

/* Like dpkg, this renames a new file over the old one. */
static void install_program(const char *source, const char *path)
{
    CS_AUTO_BUF program = CS_BUF_INIT(16 << 20);
    assert_int_equal(cs_file_read(source, &program, NULL), CS_OK);
    const struct cs_bytes bytes = cs_buf_view(&program);
    assert_int_equal(cs_file_write_atomic(path, bytes.ptr, bytes.len, 0755, NULL), CS_OK);
}

static bool exits_with_zero(const char *path)
{
    const char *const argv[] = {path, NULL};
    const int fds[] = {0, 1, 2};
    struct cs_child child = {0};
    struct cs_err err = {0};
    assert_int_equal(cs_child_spawn(path, argv, fds, 3, &child, &err), CS_OK);
    return cs_child_wait(&child, 60000, &err) == CS_OK;
}

static void starts_the_pinned_version_after_an_upgrade(void **state)
{
    char directory[256];
    char pinned[PATH_MAX];
    char other[PATH_MAX];
    (void)state;
    harness_tmpdir(directory, sizeof(directory));
    snprintf(pinned, sizeof(pinned), "%s/libexec/countersign", directory);
    assert_int_equal(cs_mkdir_p(pinned, 0755, NULL), CS_OK);
    snprintf(pinned, sizeof(pinned), "%s/libexec/countersign/pinned", directory);
    snprintf(other, sizeof(other), "%s/other", directory);
    install_program("/bin/true", pinned);
    install_program("/bin/true", other);
    cs_program_pin(pinned);
    cs_program_pin(other);
    assert_int_equal(cs_program_replaced(pinned), -1);
    assert_true(exits_with_zero(pinned));

    install_program("/bin/false", pinned);
    install_program("/bin/false", other);
    cs_program_pin(pinned);
    assert_true(exits_with_zero(pinned));
    assert_false(exits_with_zero(other));
    harness_tmpdir_remove(directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(starts_the_pinned_version_after_an_upgrade),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
