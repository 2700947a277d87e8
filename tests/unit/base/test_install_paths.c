/* Tests lib/base/install_paths. The test copies itself into an installed layout and runs the copy.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/install_paths.h"
#include "base/str.h"
#include "harness/harness.h"

#include <limits.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

static char prefix[256];

/* The copy prints one path, or the error's message. */
static int print_path(const char *kind, const char *name, const char *self)
{
    char path[PATH_MAX];
    struct cs_err err = {0};
    if (strcmp(kind, "deleted") == 0 && unlink(self) != 0)
        return 1;
    const enum cs_rc rc = strcmp(kind, "data") == 0
                              ? cs_install_data_path(name, path, sizeof(path), &err)
                              : cs_install_program_path(name, path, sizeof(path), &err);
    fputs(rc == CS_OK ? path : err.msg, stdout);
    return 0;
}

static void install_copy(const char *folder, const char *name)
{
    char path[PATH_MAX];
    CS_AUTO_BUF self = CS_BUF_INIT(256 << 20);
    assert_int_equal(cs_file_read("/proc/self/exe", &self, NULL), CS_OK);
    const struct cs_bytes bytes = cs_buf_view(&self);
    snprintf(path, sizeof(path), "%s/%s", prefix, folder);
    assert_int_equal(cs_mkdir_p(path, 0755, NULL), CS_OK);
    snprintf(path, sizeof(path), "%s/%s/%s", prefix, folder, name);
    assert_int_equal(cs_file_write_atomic(path, bytes.ptr, bytes.len, 0755, NULL), CS_OK);
}

static const char *run_copy(const char *command)
{
    static char output[PATH_MAX];
    char line[PATH_MAX];
    snprintf(line, sizeof(line), "'%s'/%s", prefix, command);
    FILE *pipe = popen(line, "r");
    assert_non_null(pipe);
    output[fread(output, 1, sizeof(output) - 1, pipe)] = '\0';
    assert_int_equal(pclose(pipe), 0);
    return output;
}

static void expect_path(const char *command, const char *below_prefix)
{
    char expected[PATH_MAX];
    snprintf(expected, sizeof(expected), "%s/%s", prefix, below_prefix);
    assert_string_equal(run_copy(command), expected);
}

static int create_prefix(void **state)
{
    (void)state;
    char directory[sizeof(prefix)];
    char resolved[PATH_MAX];
    harness_tmpdir(directory, sizeof(directory));
    if (realpath(directory, resolved) == NULL || !cs_str_cut(prefix, sizeof(prefix), resolved))
        return -1;
    install_copy("bin", "daemon");
    install_copy("libexec/countersign", "helper");
    return 0;
}

static int remove_prefix(void **state)
{
    (void)state;
    harness_tmpdir_remove(prefix);
    return 0;
}

static void finds_data_from_bin_and_libexec(void **state)
{
    (void)state;
    expect_path("bin/daemon data sql", "share/countersign/sql");
    expect_path("libexec/countersign/helper data sql", "share/countersign/sql");
}

static void finds_programs_in_both_directories(void **state)
{
    (void)state;
    expect_path("bin/daemon program helper", "libexec/countersign/helper");
    expect_path("libexec/countersign/helper program daemon", "bin/daemon");
}

static void ignores_the_copy_of_an_earlier_release_in_bin(void **state)
{
    (void)state;
    install_copy("bin", "both");
    install_copy("libexec/countersign", "both");
    expect_path("bin/daemon program both", "libexec/countersign/both");
}

static void finds_a_program_in_its_own_directory(void **state)
{
    (void)state;
    install_copy("other", "daemon");
    install_copy("other", "neighbor");
    expect_path("other/daemon program neighbor", "other/neighbor");
}

static void works_after_the_executable_is_deleted(void **state)
{
    (void)state;
    install_copy("bin", "old");
    expect_path("bin/old deleted helper", "libexec/countersign/helper");
}

static void names_a_missing_program(void **state)
{
    (void)state;
    assert_non_null(strstr(run_copy("bin/daemon program absent"), "absent is not in "));
}

int main(int argc, char **argv)
{
    if (argc == 3)
        return print_path(argv[1], argv[2], argv[0]);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(finds_data_from_bin_and_libexec),
        cmocka_unit_test(finds_programs_in_both_directories),
        cmocka_unit_test(ignores_the_copy_of_an_earlier_release_in_bin),
        cmocka_unit_test(finds_a_program_in_its_own_directory),
        cmocka_unit_test(works_after_the_executable_is_deleted),
        cmocka_unit_test(names_a_missing_program),
    };
    return cmocka_run_group_tests(tests, create_prefix, remove_prefix);
}
