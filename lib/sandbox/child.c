/* Starts and ends children; see sandbox.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sandbox/sandbox.h"

#include "base/clock.h"
#include "base/guard.h"
#include "internal.h"
#include "sandbox/pinned_programs.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_FDS = 8, FIRST_SPARE = 32 };

void sandbox_be_child(const int *fds, size_t n, pid_t parent)
{
    int spare[MAX_FDS + 1];
    for (size_t i = 0; i < n; i++)
        spare[i] = fcntl(fds[i], F_DUPFD, FIRST_SPARE);
    for (size_t i = 0; i < n; i++) {
        if (spare[i] < 0 || dup2(spare[i], (int)i) < 0)
            _exit(126);
    }
    if (close_range((unsigned)n, ~0U, 0) != 0)
        _exit(126);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent)
        _exit(126);
}

/* Between fork and exec: only async-signal-safe calls. */
static void become(const char *path, int program, const char *const argv[], const int *fds,
                   size_t n, pid_t parent)
{
    int kept[MAX_FDS + 1];
    sigset_t none;
    union {
        const char *const *in;
        char *const *out; /* execve's prototype predates const */
    } args = {.in = argv};
    for (size_t i = 0; i < n; i++)
        kept[i] = fds[i];
    kept[n] = program;
    sandbox_be_child(kept, program < 0 ? n : n + 1, parent);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    signal(SIGPIPE, SIG_DFL);
    if (program < 0)
        execve(path, args.out, cs_guard_environment());
    else if (fcntl((int)n, F_SETFD, FD_CLOEXEC) == 0)
        fexecve((int)n, args.out, cs_guard_environment());
    _exit(127);
}

enum cs_rc cs_child_spawn(const char *path, const char *const argv[], const int *fds, size_t n,
                          struct cs_child *out, struct cs_err *err)
{
    const pid_t parent = getpid();
    if (n > MAX_FDS)
        return cs_err_set(err, CS_FATAL, "too many file descriptors for a child process (%zu)", n);
    const int program = cs_program_replaced(path);
    const pid_t pid = fork();
    if (pid < 0)
        return cs_err_set(err, CS_RETRY, "fork: %s", strerror(errno));
    if (pid == 0)
        become(path, program, argv, fds, n, parent);
    out->pid = pid;
    return CS_OK;
}

static enum cs_rc judge(int status, struct cs_err *err)
{
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0)
        return CS_OK;
    if (WIFEXITED(status))
        return cs_err_code(err, CS_RETRY, "parser.failed",
                           "the child process exited with status %d", WEXITSTATUS(status));
    return cs_err_code(err, CS_INVALID, "parser.limits",
                       "the sandboxed parser failed or exceeded its limits (%s)",
                       WTERMSIG(status) == SIGSYS    ? "forbidden system call"
                       : WTERMSIG(status) == SIGXCPU ? "processor time"
                       : WTERMSIG(status) == SIGXFSZ ? "output size"
                       : WTERMSIG(status) == SIGKILL ? "time or memory"
                                                     : "crash");
}

enum cs_rc cs_child_wait(struct cs_child *c, int timeout_ms, struct cs_err *err)
{
    int status = 0;
    const int pidfd = (int)syscall(SYS_pidfd_open, c->pid, 0);
    struct pollfd p = {.fd = pidfd, .events = POLLIN};
    const int64_t deadline = cs_monotonic_ms() + timeout_ms;
    int ready = 0;
    do {
        const int64_t left = deadline - cs_monotonic_ms();
        ready = poll(&p, 1, left > 0 ? (int)left : 0);
    } while (ready < 0 && errno == EINTR);
    if (ready == 0)
        kill(c->pid, SIGKILL);
    if (pidfd >= 0)
        close(pidfd);
    const pid_t pid = c->pid;
    c->pid = 0;
    while (waitpid(pid, &status, 0) < 0) {
        if (errno != EINTR)
            return cs_err_set(err, CS_RETRY, "waitpid: %s", strerror(errno));
    }
    return judge(status, err);
}

void cs_child_kill(struct cs_child *c)
{
    if (c->pid <= 0)
        return;
    kill(c->pid, SIGKILL);
    while (waitpid(c->pid, NULL, 0) < 0 && errno == EINTR)
        continue;
    c->pid = 0;
}
