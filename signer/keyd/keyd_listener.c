/* Accepts connections and supervises their key daemon processes; see keyd_listener.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd_listener.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "keyd_socket.h"

#include "proto/signer_internal.pb-c.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    CONNECTIONS = 256,   /* health checks need a free slot too */
    LAST_CALL_MS = 2000, /* killing SoftHSM2 during a login would destroy its token */
    POLL_MS = 500,
    REFUSAL_LOG_MS = 10000,
    PROBLEM = 400,
    ARENA = 1 << 20
};

/* A slot is free if it has neither a socket nor a process. */
struct connection {
    int sock;           /* -1 after the worker has closed it */
    pid_t pid;          /* 0 until the first request arrives */
    int pidfd;          /* readable when the process has exited; -1: none */
    int64_t kill_at_ms; /* monotonic; 0: not planned */
};

struct keyd_listener {
    struct keyd_listener_options o;
    int lock_file;
    int sock;
    int wake;
    struct connection connections[CONNECTIONS];
    int64_t next_refusal_log_ms;
    pthread_t thread;
    atomic_llong drain_until_ms; /* monotonic; 0: not draining */
    pthread_mutex_t lock;        /* guards 'problem' */
    char problem[PROBLEM];
};

/* --- the socket ------------------------------------------------------------------------------- */

static enum cs_rc cannot_listen(const char *path, struct cs_err *err)
{
    return cs_err_set(err, CS_INVALID,
                      "cannot create keyd.socket %s: %s. Its directory must exist, and uid %u must "
                      "be able to write to it",
                      path, strerror(errno), (unsigned)geteuid());
}

/* The lock distinguishes the socket of a running service from one that a crash left behind. */
static enum cs_rc claim_path(struct keyd_listener *l, struct cs_err *err)
{
    char lock_path[KEYD_PATH];
    struct stat st;
    CS_TRY(cs_strf(lock_path, sizeof(lock_path), err, "%s.lock", l->o.path));
    l->lock_file = open(lock_path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (l->lock_file < 0)
        return cannot_listen(l->o.path, err);
    if (flock(l->lock_file, LOCK_EX | LOCK_NB) != 0)
        return cs_err_set(err, CS_INVALID,
                          "another key daemon is using keyd.socket %s; stop it, or choose another "
                          "path",
                          l->o.path);
    if (lstat(l->o.path, &st) != 0)
        return CS_OK;
    if (!S_ISSOCK(st.st_mode))
        return cs_err_set(err, CS_INVALID,
                          "keyd.socket %s exists and is not a socket; choose another path",
                          l->o.path);
    return unlink(l->o.path) == 0 ? CS_OK : cannot_listen(l->o.path, err);
}

/* Every user may connect. An unprivileged service cannot give the socket to the worker's user or
 * group, so the check of the peer's uid is the access control. */
static enum cs_rc open_socket(struct keyd_listener *l, struct cs_err *err)
{
    struct sockaddr_un address;
    CS_TRY(keyd_socket_address(l->o.path, &address, err));
    CS_TRY(claim_path(l, err));
    l->wake = eventfd(0, EFD_CLOEXEC);
    l->sock = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (l->wake < 0 || l->sock < 0 ||
        bind(l->sock, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        chmod(l->o.path, 0666) != 0 || listen(l->sock, SOMAXCONN) != 0)
        return cannot_listen(l->o.path, err);
    return CS_OK;
}

enum cs_rc keyd_listener_open(const struct keyd_listener_options *o, struct keyd_listener **out,
                              struct cs_err *err)
{
    struct keyd_listener *l = cs_calloc(1, sizeof(*l));
    if (l == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    l->o = *o;
    l->lock_file = l->sock = l->wake = -1;
    pthread_mutex_init(&l->lock, NULL);
    for (size_t i = 0; i < CONNECTIONS; i++)
        l->connections[i] = (struct connection){.sock = -1, .pidfd = -1};
    const enum cs_rc rc = open_socket(l, err);
    if (rc == CS_OK)
        *out = l;
    else
        keyd_listener_close(l);
    return rc;
}

void keyd_listener_close(struct keyd_listener *l)
{
    if (l == NULL)
        return;
    cs_close_fd(&l->sock);
    cs_close_fd(&l->wake);
    cs_close_fd(&l->lock_file);
    pthread_mutex_destroy(&l->lock);
    cs_free(l);
}

/* --- new connections -------------------------------------------------------------------------- */

void keyd_listener_set_problem(struct keyd_listener *l, const char *problem)
{
    pthread_mutex_lock(&l->lock);
    cs_str_cut(l->problem, sizeof(l->problem), problem);
    pthread_mutex_unlock(&l->lock);
}

static bool is_free(const struct connection *c)
{
    return c->sock < 0 && c->pid == 0;
}

static struct connection *find_free_slot(struct keyd_listener *l)
{
    for (size_t i = 0; i < CONNECTIONS; i++) {
        if (is_free(&l->connections[i]))
            return &l->connections[i];
    }
    return NULL;
}

/* Any local user can cause refusals, so they must not be able to fill the service log. */
static void log_refusal(struct keyd_listener *l, uid_t peer)
{
    if (cs_monotonic_ms() < l->next_refusal_log_ms)
        return;
    l->next_refusal_log_ms = cs_monotonic_ms() + REFUSAL_LOG_MS;
    cs_log_warn("keyd.peer_refused", CS_KI("uid", peer), CS_KI("worker_uid", l->o.worker));
}

/* Writes why the peer cannot be served, or "" if it can. */
static void describe_problem(struct keyd_listener *l, uid_t peer, char out[PROBLEM])
{
    if (CS_GUARD("keyd-peer-uid") && peer != l->o.worker && peer != 0 && peer != geteuid()) {
        log_refusal(l, peer);
        cs_ignore(cs_strf(out, PROBLEM, NULL,
                          "it does not accept connections from uid %u. Run the signer as the user "
                          "that keyd.worker_user names",
                          (unsigned)peer),
                  "the buffer is large enough");
        return;
    }
    pthread_mutex_lock(&l->lock);
    memcpy(out, l->problem, PROBLEM);
    pthread_mutex_unlock(&l->lock);
    if (out[0] == '\0' && find_free_slot(l) == NULL)
        cs_ignore(cs_strf(out, PROBLEM, NULL,
                          "it has reached its limit of %d connections. Lower keyd.processes",
                          CONNECTIONS),
                  "the buffer is large enough");
}

/* The buffer of a new socket has room for the greeting, so a peer cannot delay this. */
static enum cs_rc send_greeting(int sock, const Cs__Signer__KeydGreeting *greeting,
                                struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_bytes bytes;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_message_pack(&greeting->base, a, &bytes, err));
    return cs_frame_send_by(sock, bytes, NULL, cs_monotonic_ms() + POLL_MS, err);
}

static void accept_connection(struct keyd_listener *l)
{
    Cs__Signer__KeydGreeting greeting = CS__SIGNER__KEYD_GREETING__INIT;
    char problem[PROBLEM];
    struct cs_err err = {0};
    struct ucred peer;
    socklen_t size = sizeof(peer);
    CS_AUTO_FD sock = accept4(l->sock, NULL, NULL, SOCK_CLOEXEC);
    if (sock < 0 || getsockopt(sock, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0)
        return;
    describe_problem(l, peer.uid, problem);
    greeting.problem = problem;
    greeting.pool = cs_field_text(l->o.pool);
    greeting.accepts_requests =
        problem[0] == '\0' && (peer.uid == l->o.worker || !CS_GUARD("keyd-peer-uid"));
    struct connection *slot = find_free_slot(l);
    if (send_greeting(sock, &greeting, &err) != CS_OK || !greeting.accepts_requests || slot == NULL)
        return;
    slot->sock = sock;
    sock = -1;
}

/* --- processes -------------------------------------------------------------------------------- */

static void release_slot(struct connection *c)
{
    cs_close_fd(&c->sock);
    cs_close_fd(&c->pidfd);
    *c = (struct connection){.sock = -1, .pidfd = -1};
}

static void start_process(const struct keyd_listener *l, struct connection *c)
{
    struct cs_child child = {0};
    struct cs_err err = {0};
    if (keyd_launch_spawn(l->o.command, c->sock, &child, &err) != CS_OK) {
        cs_log_error("keyd.failed", CS_KERR(&err));
        release_slot(c);
        return;
    }
    c->pid = child.pid;
    c->pidfd = (int)syscall(SYS_pidfd_open, c->pid, 0); /* without it, POLL_MS bounds the delay */
}

/* Ends the connection for both sides. Its process may still finish the current HSM call. */
static void disconnect(struct connection *c)
{
    shutdown(c->sock, SHUT_RDWR);
    cs_close_fd(&c->sock);
    if (c->pid != 0)
        c->kill_at_ms = cs_monotonic_ms() + LAST_CALL_MS;
}

/* As process 1 of a container, the service also inherits the children of killed processes. */
static void reap_processes(struct keyd_listener *l)
{
    int status = 0;
    for (pid_t pid = waitpid(-1, &status, WNOHANG); pid > 0; pid = waitpid(-1, &status, WNOHANG)) {
        for (size_t i = 0; i < CONNECTIONS; i++) {
            if (l->connections[i].pid != pid)
                continue;
            if (WIFSIGNALED(status))
                cs_log_warn("keyd.killed", CS_KI("pid", pid), CS_KI("signal", WTERMSIG(status)));
            release_slot(&l->connections[i]);
        }
    }
}

static void enforce_deadlines(struct keyd_listener *l)
{
    const int64_t now_ms = cs_monotonic_ms();
    const int64_t drain_until_ms = atomic_load(&l->drain_until_ms);
    for (size_t i = 0; i < CONNECTIONS; i++) {
        struct connection *c = &l->connections[i];
        if (c->sock >= 0 && drain_until_ms != 0 && now_ms >= drain_until_ms)
            disconnect(c);
        if (c->kill_at_ms != 0 && now_ms >= c->kill_at_ms) {
            kill(c->pid, SIGKILL);
            c->kill_at_ms = 0;
        }
    }
}

static void begin_drain(struct keyd_listener *l)
{
    unlink(l->o.path);
    cs_close_fd(&l->sock);
    for (size_t i = 0; i < CONNECTIONS; i++) {
        if (l->connections[i].pid != 0)
            kill(l->connections[i].pid, KEYD_DRAIN_SIGNAL);
        else
            release_slot(&l->connections[i]);
    }
}

/* Once a process reads a connection, the listener watches only for its end. */
static void handle_events(struct keyd_listener *l)
{
    struct pollfd fds[2 + 2 * CONNECTIONS] = {{.fd = l->sock, .events = POLLIN},
                                              {.fd = l->sock < 0 ? -1 : l->wake, .events = POLLIN}};
    struct pollfd *sockets = fds + 2;
    struct pollfd *processes = sockets + CONNECTIONS;
    for (size_t i = 0; i < CONNECTIONS; i++) {
        const struct connection *c = &l->connections[i];
        sockets[i] =
            (struct pollfd){.fd = c->sock, .events = c->pid == 0 ? POLLIN | POLLRDHUP : POLLRDHUP};
        processes[i] = (struct pollfd){.fd = c->pidfd, .events = POLLIN};
    }
    if (poll(fds, sizeof(fds) / sizeof(fds[0]), POLL_MS) <= 0)
        return;
    for (size_t i = 0; i < CONNECTIONS; i++) {
        if (sockets[i].revents == POLLIN)
            start_process(l, &l->connections[i]);
        else if (sockets[i].revents != 0)
            disconnect(&l->connections[i]);
    }
    if (fds[1].revents != 0)
        begin_drain(l);
    else if (fds[0].revents != 0)
        accept_connection(l);
}

static bool is_finished(const struct keyd_listener *l)
{
    for (size_t i = 0; i < CONNECTIONS; i++) {
        if (!is_free(&l->connections[i]))
            return false;
    }
    return l->sock < 0;
}

static void *supervise(void *listener)
{
    struct keyd_listener *l = listener;
    while (!is_finished(l)) {
        handle_events(l);
        reap_processes(l);
        enforce_deadlines(l);
    }
    return NULL;
}

enum cs_rc keyd_listener_start(struct keyd_listener *l, struct cs_err *err)
{
    const int rc = pthread_create(&l->thread, NULL, supervise, l);
    return rc == 0 ? CS_OK : cs_err_set(err, CS_FATAL, "cannot start a thread: %s", strerror(rc));
}

void keyd_listener_drain(struct keyd_listener *l, int64_t timeout_ms)
{
    atomic_store(&l->drain_until_ms, cs_monotonic_ms() + timeout_ms);
    eventfd_write(l->wake, 1);
    pthread_join(l->thread, NULL);
}
