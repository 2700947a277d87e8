/* Connects to the key daemon service; see keyd_socket.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd_socket.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "codec/message.h"
#include "sandbox/sandbox.h"

#include "proto/signer_internal.pb-c.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { GREETING_MS = 10000, MAX_GREETING = 4096, ARENA = 1 << 20 };

enum cs_rc keyd_socket_address(const char *path, struct sockaddr_un *out, struct cs_err *err)
{
    *out = (struct sockaddr_un){.sun_family = AF_UNIX};
    if (cs_strf(out->sun_path, sizeof(out->sun_path), NULL, "%s", path) == CS_OK)
        return CS_OK;
    return cs_err_set(err, CS_INVALID, "keyd.socket %.200s is too long; the limit is %zu bytes",
                      path, sizeof(out->sun_path) - 1);
}

/* The socket is nonblocking, so a service that accepts no connections cannot block the caller. */
static enum cs_rc open_connection(const char *path, int *fd, struct cs_err *err)
{
    struct sockaddr_un address;
    CS_TRY(keyd_socket_address(path, &address, err));
    *fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (*fd < 0 || connect(*fd, (const struct sockaddr *)&address, sizeof(address)) != 0)
        return cs_err_set(err, CS_RETRY, "%s. Check that countersign-keyd is running",
                          strerror(errno));
    return CS_OK;
}

/* 'pool' is NULL for a ping. */
static enum cs_rc read_greeting(int fd, const char *pool, struct cs_err *err)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(MAX_GREETING);
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct ProtobufCMessage *m = NULL;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_frame_receive_by(fd, cs_monotonic_ms() + GREETING_MS, &bytes, err));
    CS_TRY(
        cs_message_unpack(&cs__signer__keyd_greeting__descriptor, cs_buf_view(&bytes), a, &m, err));
    const Cs__Signer__KeydGreeting *greeting = (const Cs__Signer__KeydGreeting *)m;
    if (greeting->problem[0] != '\0')
        return cs_err_set(err, CS_RETRY, "%.350s", greeting->problem);
    if (pool != NULL && !greeting->accepts_requests)
        return cs_err_set(err, CS_RETRY,
                          "it does not accept requests from uid %u. Run the signer as the user "
                          "that keyd.worker_user names",
                          (unsigned)geteuid());
    if (pool != NULL && strcmp(greeting->pool, pool) != 0)
        return cs_err_set(err, CS_RETRY,
                          "it serves pool '%.100s', but this signer belongs to pool '%.100s'. "
                          "Correct keyd.socket",
                          greeting->pool, pool);
    return CS_OK;
}

enum cs_rc keyd_socket_connect(const char *path, const char *pool, int *out, struct cs_err *err)
{
    CS_AUTO_FD fd = -1;
    struct cs_err why = {0};
    if (open_connection(path, &fd, &why) != CS_OK || read_greeting(fd, pool, &why) != CS_OK)
        return cs_err_code(err, CS_RETRY, "keyd.unavailable",
                           "the key daemon at %.108s is unavailable: %.350s", path, why.msg);
    *out = fd;
    fd = -1;
    return CS_OK;
}

enum cs_rc keyd_socket_ping(const char *path, struct cs_err *err)
{
    CS_AUTO_FD fd = -1;
    return keyd_socket_connect(path, NULL, &fd, err);
}
