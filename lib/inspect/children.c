/* Starts children and speaks with them; see children.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "children.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/install_paths.h"
#include "base/log.h"
#include "base/str.h"
#include "codec/message.h"
#include "sandbox/pinned_programs.h"
#include "sandbox/sandbox.h"

#include <fcntl.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
    MAX_ANSWER = 16 << 20,
    MAX_SAID = 2048,
    LEAST_MS = 20000,
    UNPACK_MS = 60000,
    MIB_PER_SECOND = 4
};

/* Time by the size of what is read, at most what the caller gives. */
static int time_for(const struct child_question *q)
{
    struct stat st;
    const int64_t size = fstat(q->in, &st) == 0 && st.st_size > 0 ? st.st_size : 0;
    const int64_t ms =
        LEAST_MS + (q->room > 0 ? UNPACK_MS : 0) + size * 1000 / (MIB_PER_SECOND << 20);
    return ms < q->timeout_ms ? (int)ms : q->timeout_ms;
}

static enum cs_rc limits(struct cs_err *err, const char *how)
{
    return cs_err_code(err, CS_INVALID, "parser.limits",
                       "the sandboxed parser failed or exceeded its limits (%s)", how);
}

/* Whatever the child does with its socket, this ends in time. */
static enum cs_rc converse(int sock, int64_t deadline_ms, const struct child_question *q,
                           struct cs_arena *a, struct ProtobufCMessage **out, struct cs_err *err)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(MAX_ANSWER);
    struct cs_bytes question;
    CS_TRY(cs_message_pack(q->message, a, &question, err));
    enum cs_rc rc = cs_frame_send_by(sock, question, NULL, deadline_ms, err);
    if (rc == CS_OK)
        rc = cs_frame_receive_by(sock, deadline_ms, &bytes, err);
    if (rc == CS_LIMIT)
        return limits(err, "its response is larger than 16 MiB");
    if (rc != CS_OK && strcmp(err->code, "frame.deadline") == 0)
        return limits(err, "it did not respond in time");
    CS_TRY(rc);
    void *copy = cs_arena_memdup(a, bytes.ptr, bytes.len);
    if (copy == NULL && bytes.len > 0)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    rc = cs_message_unpack(q->answer, cs_bytes(copy, bytes.len), a, out, err);
    return rc == CS_INVALID ? limits(err, "its response is malformed") : rc;
}

/* What the child wrote to its standard error, for operators: bounded, and escaped by the log, so
 * that hostile bytes neither fill the disk nor forge lines. */
static void log_said(int from, const struct child_question *q)
{
    char text[MAX_SAID];
    const ssize_t n = read(from, text, sizeof(text) - 1);
    if (n <= 0)
        return;
    text[n] = '\0';
    cs_log_warn("child.said", CS_KS("child", q->path), CS_KS("verb", q->verb), CS_KS("text", text));
}

/* How it ended says more than the silence that it left. */
static enum cs_rc bury(struct cs_child *child, enum cs_rc rc, int64_t deadline_ms,
                       struct cs_err *err)
{
    struct cs_err why = {0};
    const int64_t left = deadline_ms - cs_monotonic_ms();
    if (rc != CS_OK && strcmp(err->code, "parser.limits") == 0) {
        cs_child_kill(child);
        return rc;
    }
    if (cs_child_wait(child, left > 0 ? (int)left : 0, &why) != CS_OK) {
        *err = why;
        return why.rc;
    }
    return rc == CS_RETRY ? limits(err, "it exited without a response") : rc;
}

static enum cs_rc spawn(const struct child_question *q, const int fds[5], struct cs_child *child,
                        struct cs_err *err)
{
    const char *const argv[] = {q->path, q->verb, NULL};
    const size_t n = q->room > 0 ? 5 : q->out >= 0 ? 4 : 3;
    return q->nursery != NULL ? cs_fork_server_spawn(q->nursery, argv, fds, n, child, err)
                              : cs_child_spawn(q->path, argv, fds, n, child, err);
}

enum cs_rc child_ask(const struct child_question *q, struct cs_arena *a,
                     struct ProtobufCMessage **out, struct cs_err *err)
{
    const int64_t deadline_ms = cs_monotonic_ms() + time_for(q);
    struct cs_child child = {0};
    int pair[2];
    int said[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
        return cs_err_set(err, CS_RETRY, "cannot create a socket pair for a child process");
    CS_AUTO_FD mine = pair[0];
    CS_AUTO_FD its = pair[1];
    if (pipe2(said, O_CLOEXEC | O_NONBLOCK) != 0)
        return cs_err_set(err, CS_RETRY, "cannot create a pipe for a child process");
    CS_AUTO_FD from = said[0];
    CS_AUTO_FD to = said[1];
    /* Descriptors keep their numbers, so what is not given is the log once more. */
    CS_TRY(
        spawn(q, (const int[]){q->in, its, to, q->out >= 0 ? q->out : to, q->room}, &child, err));
    cs_close_fd(&its);
    enum cs_rc rc = converse(mine, deadline_ms, q, a, out, err);
    rc = bury(&child, rc, deadline_ms, err);
    if (rc != CS_OK && q->nursery != NULL && CS_GUARD("nursery-ends"))
        cs_fork_server_end(
            q->nursery); /* a wrong guess at an address is of no use to the next one */
    log_said(from, q);
    return rc;
}

enum cs_rc child_path(const char *name, char *out, size_t size, struct cs_err *err)
{
    CS_TRY(cs_install_program_path(name, out, size, err));
    cs_program_pin(out);
    return CS_OK;
}
