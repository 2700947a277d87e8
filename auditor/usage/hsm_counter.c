/* Runs the program that reads the HSM's usage counters; see hsm_counter.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "hsm_counter.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "base/str.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { ARGS = 16, TIMEOUT_MS = 10000, TEXT = 8192 };
enum { IDLE_MS = 3600 * 1000 }; /* any long time will do, because a request wakes the thread */

struct hsm_counter {
    char *words; /* the command line, split in place into argv */
    char *argv[ARGS + 1];
    struct cs_periodic *thread;
    pthread_mutex_t lock; /* guards all members below */
    enum hsm_counter_state state;
    struct hsm_counter_line lines[COUNTER_LINES];
    size_t n;
    char why[256];
};

enum cs_rc hsm_counter_parse(const char *text, struct hsm_counter_line lines[COUNTER_LINES],
                             size_t *n, struct cs_err *err)
{
    const char *p = text;
    *n = 0;
    for (; *p != '\0'; p += strcspn(p, "\n"), p += *p == '\n' ? 1 : 0) {
        struct hsm_counter_line l = {.key = "*"};
        char line[128];
        const size_t len = strcspn(p, "\n");
        snprintf(line, sizeof(line), "%.*s", (int)(len < sizeof(line) ? len : sizeof(line)), p);
        const char *number = line;
        if (line[0] != '\0' && strspn(line, "0123456789abcdef") == USES_KEY - 1 &&
            line[USES_KEY - 1] == ' ') {
            memcpy(l.key, line, USES_KEY - 1);
            l.key[USES_KEY - 1] = '\0';
            number = line + USES_KEY;
        }
        if (len >= sizeof(line) || !key_usage_parse_number(number, &l.uses) || *n == COUNTER_LINES)
            return cs_err_code(
                err, CS_INVALID, "counter.output",
                "expected a number, or lines with a key's digest and a number, not '%.60s'", line);
        lines[(*n)++] = l;
    }
    return *n > 0 ? CS_OK
                  : cs_err_code(err, CS_INVALID, "counter.output",
                                "the counter program printed nothing");
}

/* Reads the child's output until end of file or the timeout. */
static enum cs_rc read_output(int fd, struct cs_buf *out, struct cs_err *err)
{
    const int64_t end = cs_monotonic_ms() + TIMEOUT_MS;
    for (;;) {
        char some[1024];
        const int64_t left = end - cs_monotonic_ms();
        struct pollfd p = {.fd = fd, .events = POLLIN};
        if (left <= 0 || poll(&p, 1, (int)left) <= 0)
            return cs_err_set(err, CS_RETRY, "the counter program did not finish within %d s",
                              TIMEOUT_MS / 1000);
        const ssize_t n = read(fd, some, sizeof(some));
        if (n == 0)
            return CS_OK;
        if (n < 0)
            return cs_err_set(err, CS_RETRY, "%s", strerror(errno));
        CS_TRY(cs_buf_add(out, some, (size_t)n, err));
    }
}

static enum cs_rc spawn(struct hsm_counter *c, int out, pid_t *pid, struct cs_err *err)
{
    static char path[] = "PATH=/usr/local/bin:/usr/bin:/bin";
    char *env[] = {path, NULL};
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    sigset_t none;
    sigemptyset(&none);
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    const int rc = posix_spawnp(pid, c->argv[0], &files, &attributes, c->argv, env);
    posix_spawn_file_actions_destroy(&files);
    posix_spawnattr_destroy(&attributes);
    return rc == 0 ? CS_OK : cs_err_set(err, CS_INVALID, "%s: %s", c->argv[0], strerror(rc));
}

static enum cs_rc run_program(struct hsm_counter *c, struct cs_buf *out, struct cs_err *err)
{
    int pipes[2];
    int status = 0;
    pid_t pid = -1;
    if (pipe2(pipes, O_CLOEXEC) != 0)
        return cs_err_set(err, CS_RETRY, "%s", strerror(errno));
    enum cs_rc rc = spawn(c, pipes[1], &pid, err);
    close(pipes[1]);
    if (rc == CS_OK) {
        rc = read_output(pipes[0], out, err);
        if (rc != CS_OK)
            kill(pid, SIGKILL);
        if (waitpid(pid, &status, 0) != pid || (rc == CS_OK && status != 0))
            rc = cs_err_set(err, CS_RETRY, "%s exited with status %d", c->argv[0],
                            WIFEXITED(status) ? WEXITSTATUS(status) : -1);
    }
    close(pipes[0]);
    return rc;
}

static int64_t read_if_requested(void *arg)
{
    struct hsm_counter *c = arg;
    struct cs_err err = {0};
    struct hsm_counter_line lines[COUNTER_LINES];
    size_t n = 0;
    CS_AUTO_BUF text = CS_BUF_INIT(TEXT);
    pthread_mutex_lock(&c->lock);
    const bool requested = c->state == COUNTER_BUSY;
    pthread_mutex_unlock(&c->lock);
    if (!requested)
        return IDLE_MS;
    enum cs_rc rc = run_program(c, &text, &err);
    const char *printed = cs_buf_cstr(&text);
    if (rc == CS_OK)
        rc = hsm_counter_parse(printed == NULL ? "" : printed, lines, &n, &err);
    pthread_mutex_lock(&c->lock);
    memcpy(c->lines, lines, n * sizeof(lines[0]));
    c->n = n;
    cs_str_cut(c->why, sizeof(c->why), err.msg);
    c->state = rc == CS_OK ? COUNTER_READ : COUNTER_FAILED;
    pthread_mutex_unlock(&c->lock);
    return IDLE_MS;
}

enum cs_rc hsm_counter_start(const char *program, struct hsm_counter **out, struct cs_err *err)
{
    char *rest = NULL;
    size_t n = 0;
    *out = NULL;
    if (program[strspn(program, " \t")] == '\0')
        return CS_OK;
    struct hsm_counter *c = cs_calloc(1, sizeof(*c));
    if (c == NULL || (c->words = cs_strdup(program)) == NULL) {
        cs_free(c);
        return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    for (char *w = strtok_r(c->words, " \t", &rest); w != NULL && n < ARGS;
         w = strtok_r(NULL, " \t", &rest))
        c->argv[n++] = w;
    pthread_mutex_init(&c->lock, NULL);
    const enum cs_rc rc = cs_periodic_start(read_if_requested, c, &c->thread, err);
    if (rc != CS_OK) {
        hsm_counter_stop(c);
        return rc;
    }
    *out = c;
    return CS_OK;
}

void hsm_counter_stop(struct hsm_counter *c)
{
    if (c == NULL)
        return;
    cs_periodic_stop(c->thread);
    pthread_mutex_destroy(&c->lock);
    cs_free(c->words);
    cs_free(c);
}

void hsm_counter_request(struct hsm_counter *c)
{
    pthread_mutex_lock(&c->lock);
    c->state = COUNTER_BUSY;
    pthread_mutex_unlock(&c->lock);
    cs_periodic_wake(c->thread);
}

enum hsm_counter_state hsm_counter_result(struct hsm_counter *c,
                                          struct hsm_counter_line lines[COUNTER_LINES], size_t *n,
                                          char *why, size_t size)
{
    pthread_mutex_lock(&c->lock);
    const enum hsm_counter_state state = c->state;
    *n = c->n;
    memcpy(lines, c->lines, c->n * sizeof(lines[0]));
    snprintf(why, size, "%s", c->why);
    if (state == COUNTER_READ || state == COUNTER_FAILED)
        c->state = COUNTER_IDLE;
    pthread_mutex_unlock(&c->lock);
    return state;
}
