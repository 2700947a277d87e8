/* Implements the fork server protocol: the parent sends an argument and descriptors, and receives a
 * process ID; see fork_server.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sandbox/fork_server.h"

#include "base/file.h"
#include "internal.h"

#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { ARGUMENT = 32, ANSWER_S = 20 };
static const char server_argument[] = "nursery";

/* The message that requests a child. */
struct spawn_request {
    char argument[ARGUMENT];
    _Alignas(struct cmsghdr) char rights[CMSG_SPACE(CS_FORK_SERVER_FDS * sizeof(int))];
    struct iovec text;
    struct msghdr m;
};

static void request_init(struct spawn_request *o, size_t n_fds)
{
    memset(o, 0, sizeof(*o));
    o->text = (struct iovec){.iov_base = o->argument, .iov_len = ARGUMENT - 1};
    o->m = (struct msghdr){.msg_iov = &o->text,
                           .msg_iovlen = 1,
                           .msg_control = o->rights,
                           .msg_controllen = CMSG_SPACE(n_fds * sizeof(int))};
}

/* --- the parent --------------------------------------------------------------------------------
 */

void cs_fork_server_end(struct cs_fork_server *n)
{
    if (n->process.pid > 0)
        close(n->sock);
    cs_child_kill(&n->process);
    n->born = 0;
}

static bool start_server(struct cs_fork_server *n, const char *path)
{
    const char *const argv[] = {path, server_argument, NULL};
    const struct timeval timeout = {.tv_sec = ANSWER_S};
    int pair[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0)
        return false;
    const int fds[] = {pair[1], STDERR_FILENO, STDERR_FILENO};
    const bool runs =
        setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout)) == 0 &&
        cs_child_spawn(path, argv, fds, 3, &n->process, NULL) == CS_OK;
    close(pair[1]);
    n->sock = pair[0];
    if (!runs)
        cs_close_fd(&n->sock);
    return runs;
}

static bool request_child(const struct cs_fork_server *n, const char *argument, const int *fds,
                          size_t n_fds, pid_t *out)
{
    struct spawn_request o;
    ssize_t got = 0;
    if (n_fds > CS_FORK_SERVER_FDS || strlen(argument) >= ARGUMENT)
        return false;
    request_init(&o, n_fds);
    memcpy(o.argument, argument, strlen(argument));
    struct cmsghdr *c = o.m.msg_control;
    *c = (struct cmsghdr){.cmsg_len = CMSG_LEN(n_fds * sizeof(int)),
                          .cmsg_level = SOL_SOCKET,
                          .cmsg_type = SCM_RIGHTS};
    memcpy(CMSG_DATA(c), fds, n_fds * sizeof(int));
    if (sendmsg(n->sock, &o.m, MSG_NOSIGNAL) < 0)
        return false;
    do
        got = recv(n->sock, out, sizeof(*out), 0);
    while (got < 0 && errno == EINTR);
    return got == sizeof(*out) && *out > 0;
}

enum cs_rc cs_fork_server_spawn(struct cs_fork_server *n, const char *const argv[], const int *fds,
                                size_t n_fds, struct cs_child *out, struct cs_err *err)
{
    pid_t pid = 0;
    if (n->born == CS_FORK_SERVER_CHILDREN)
        cs_fork_server_end(n);
    if ((n->process.pid > 0 || start_server(n, argv[0])) &&
        request_child(n, argv[1], fds, n_fds, &pid)) {
        n->born++;
        out->pid = pid;
        return CS_OK;
    }
    cs_fork_server_end(n);
    return cs_child_spawn(argv[0], argv, fds, n_fds, out, err);
}

/* --- the fork server -------------------------------------------------------------------------- */

/* Waits for a request and returns the number of descriptors received. Exits if the parent is
 * gone. */
static size_t receive_request(struct spawn_request *o, int fds[CS_FORK_SERVER_FDS])
{
    request_init(o, CS_FORK_SERVER_FDS);
    if (recvmsg(STDIN_FILENO, &o->m, 0) <= 0)
        _exit(0);
    struct cmsghdr *c = CMSG_FIRSTHDR(&o->m);
    if (c == NULL || c->cmsg_type != SCM_RIGHTS || (o->m.msg_flags & MSG_CTRUNC) != 0 ||
        c->cmsg_len > CMSG_LEN(CS_FORK_SERVER_FDS * sizeof(int)))
        _exit(1);
    memcpy(fds, CMSG_DATA(c), c->cmsg_len - CMSG_LEN(0));
    return (c->cmsg_len - CMSG_LEN(0)) / sizeof(int);
}

/* Returns true if the socket's peer is this process's parent. It is not if a wrapper script runs
 * between them, and the forked children would then belong to the script. */
static bool peer_is_parent(pid_t parent)
{
    struct ucred peer = {0};
    socklen_t size = sizeof(peer);
    return getsockopt(STDIN_FILENO, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
           peer.pid == parent;
}

/* Each child sends its own process ID, so no child can run without the parent learning of it. */
const char *cs_fork_server_main(const char *argument, void (*prepare)(void))
{
    static struct spawn_request o;
    const pid_t parent = getppid();
    if (strcmp(argument, server_argument) != 0)
        return argument;
    if (!peer_is_parent(parent) || prctl(PR_SET_DUMPABLE, 0) != 0 || sandbox_compile_filter() != 0)
        _exit(1);
    sandbox_leave_namespaces();
    prepare();
    for (;;) {
        int fds[CS_FORK_SERVER_FDS];
        size_t n = receive_request(&o, fds);
        const long born = syscall(SYS_clone, CLONE_PARENT | SIGCHLD, 0L, 0L, 0L, 0L);
        const pid_t me = getpid();
        if (born < 0 || (born == 0 && send(STDIN_FILENO, &me, sizeof(me), MSG_NOSIGNAL) < 0))
            _exit(1);
        if (born == 0) {
            sandbox_be_child(fds, n, parent);
            return o.argument;
        }
        while (n > 0)
            close(fds[--n]);
    }
}
