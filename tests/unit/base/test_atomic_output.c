/* Tests atomic output: a regular file is replaced as a whole, and any other destination is written
 * to but never replaced.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/atomic_output.h"
#include "base/file.h"
#include "base/str.h"

#include <cmocka.h>
#include <dirent.h>
#include <fcntl.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

struct fixture {
    char dir[256];
    char path[300];
    struct cs_buf got;
    struct cs_err err;
};

static const char *at(struct fixture *p, const char *name)
{
    assert_ok(cs_strf(p->path, sizeof(p->path), &p->err, "%s/%s", p->dir, name), &p->err);
    return p->path;
}

static int begin(void **state)
{
    static struct fixture p;
    p = (struct fixture){.got = CS_BUF_INIT(100)};
    harness_tmpdir(p.dir, sizeof(p.dir));
    *state = &p;
    return 0;
}

static int end(void **state)
{
    const struct fixture *p = *state;
    harness_tmpdir_remove(p->dir);
    return 0;
}

static void assert_holds(const char *path, const char *text)
{
    CS_AUTO_BUF b = CS_BUF_INIT(1000);
    struct cs_err err = {0};
    assert_ok(cs_file_read(path, &b, &err), &err);
    assert_string_equal(cs_buf_cstr(&b), text);
}

static size_t files_in(const char *dir)
{
    size_t n = 0;
    DIR *d = opendir(dir);
    assert_non_null(d);
    for (const struct dirent *e = readdir(d); e != NULL; e = readdir(d))
        n += e->d_name[0] != '.';
    closedir(d);
    return n;
}

static void write_text(const char *path, const char *text)
{
    struct cs_err err = {0};
    assert_ok(cs_file_write_atomic(path, text, strlen(text), 0600, &err), &err);
}

static void does_not_replace_device(void **state)
{
    struct fixture *p = *state;
    struct stat st;
    /* Write through a link in our own directory, so that a bug replaces the link and not the
     * machine's device. */
    assert_int_equal(symlink("/dev/full", at(p, "full")), 0);
    assert_rc(CS_RETRY, cs_file_write_atomic(p->path, "x", 1, 0600, &p->err));
    assert_non_null(strstr(p->err.msg, "No space left on device"));
    assert_int_equal(stat(p->path, &st), 0);
    assert_true(S_ISCHR(st.st_mode));
    assert_int_equal(symlink("/dev/null", at(p, "null")), 0);
    write_text(p->path, "nobody reads this");
    assert_int_equal(stat(p->path, &st), 0);
    assert_true(S_ISCHR(st.st_mode));
    assert_int_equal(files_in(p->dir), 2);
}

static void *read_all(void *arg)
{
    struct fixture *p = arg;
    char fifo[300];
    assert_ok(cs_strf(fifo, sizeof(fifo), NULL, "%s/pipe", p->dir), &p->err);
    return cs_file_read(fifo, &p->got, NULL) == CS_OK ? p : NULL;
}

static void writes_to_pipe(void **state)
{
    struct fixture *p = *state;
    struct stat st;
    pthread_t reader;
    void *got = NULL;
    assert_int_equal(mkfifo(at(p, "pipe"), 0600), 0);
    assert_int_equal(pthread_create(&reader, NULL, read_all, p), 0);
    write_text(at(p, "pipe"), "through the pipe");
    assert_int_equal(pthread_join(reader, &got), 0);
    assert_non_null(got);
    assert_string_equal(cs_buf_cstr(&p->got), "through the pipe");
    cs_buf_done(&p->got);
    assert_int_equal(lstat(p->path, &st), 0);
    assert_true(S_ISFIFO(st.st_mode));
}

static void writes_to_socket(void **state)
{
    struct fixture *p = *state;
    struct sockaddr_un a = {.sun_family = AF_UNIX};
    char got[20] = {0};
    assert_ok(cs_strf(a.sun_path, sizeof(a.sun_path), &p->err, "%s", at(p, "s")), &p->err);
    const int server = socket(AF_UNIX, SOCK_STREAM, 0);
    assert_int_equal(bind(server, (const struct sockaddr *)&a, sizeof(a)), 0);
    assert_int_equal(listen(server, 1), 0);
    write_text(p->path, "hello");
    const int one = accept(server, NULL, NULL);
    assert_int_equal(read(one, got, sizeof(got) - 1), 5);
    assert_string_equal(got, "hello");
    close(one);
    close(server);
}

/* With redirected standard output, the text already in the file is kept and the new text follows
 * it. */
static void writes_to_own_descriptors(void **state)
{
    struct fixture *p = *state;
    const int fd = open(at(p, "redirected"), O_WRONLY | O_CREAT, 0600);
    assert_int_equal(write(fd, "first ", 6), 6);
    const pid_t child = fork();
    if (child == 0) {
        dup2(fd, STDOUT_FILENO);
        const bool good = cs_file_write_atomic("/dev/stdout", "second ", 7, 0600, NULL) == CS_OK &&
                          cs_file_write_atomic("/dev/fd/1", "third", 5, 0600, NULL) == CS_OK;
        _exit(good ? 0 : 1);
    }
    int status = -1;
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, 0);
    close(fd);
    assert_holds(p->path, "first second third");
}

static void links_are_followed(void **state)
{
    struct fixture *p = *state;
    struct stat st;
    char link[300];
    assert_int_equal(mkdir(at(p, "sub"), 0700), 0);
    write_text(at(p, "sub/file"), "old");
    assert_int_equal(symlink("sub/file", at(p, "link")), 0);
    assert_ok(cs_strf(link, sizeof(link), &p->err, "%s/link2", p->dir), &p->err);
    assert_int_equal(symlink(p->path, link), 0);
    write_text(link, "new");
    assert_int_equal(lstat(link, &st), 0);
    assert_true(S_ISLNK(st.st_mode));
    assert_int_equal(lstat(at(p, "link"), &st), 0);
    assert_true(S_ISLNK(st.st_mode));
    assert_holds(at(p, "sub/file"), "new");
    assert_int_equal(files_in(at(p, "sub")), 1);

    assert_int_equal(symlink("sub/later", at(p, "dangling")), 0);
    write_text(p->path, "there now");
    assert_holds(at(p, "sub/later"), "there now");

    assert_int_equal(symlink("round", at(p, "round")), 0);
    assert_rc(CS_INVALID, cs_file_write_atomic(p->path, "x", 1, 0600, &p->err));
}

static void aborted_output_leaves_file_unchanged(void **state)
{
    struct fixture *p = *state;
    struct cs_atomic_output o;
    write_text(at(p, "file"), "old");
    assert_ok(cs_atomic_output_begin(&o, p->path, 0600, &p->err), &p->err);
    assert_int_equal(write(o.fd, "half", 4), 4);
    assert_holds(p->path, "old");
    assert_ok(cs_atomic_output_end(&o, false, &p->err), &p->err);
    assert_holds(p->path, "old");
    assert_int_equal(files_in(p->dir), 1);
}

static void names_may_be_as_long_as_the_file_system_allows(void **state)
{
    struct fixture *p = *state;
    char name[256];
    char path[600];
    memset(name, 'n', 255);
    name[255] = '\0';
    assert_ok(cs_strf(path, sizeof(path), &p->err, "%s/%s", p->dir, name), &p->err);
    write_text(path, "long");
    assert_holds(path, "long");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(does_not_replace_device, begin, end),
        cmocka_unit_test_setup_teardown(writes_to_pipe, begin, end),
        cmocka_unit_test_setup_teardown(writes_to_socket, begin, end),
        cmocka_unit_test_setup_teardown(writes_to_own_descriptors, begin, end),
        cmocka_unit_test_setup_teardown(links_are_followed, begin, end),
        cmocka_unit_test_setup_teardown(aborted_output_leaves_file_unchanged, begin, end),
        cmocka_unit_test_setup_teardown(names_may_be_as_long_as_the_file_system_allows, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
