/* Connects to the key daemon service. The service greets each connection with its state, and
 * starts a key daemon process only when the first request arrives. A connection that sends nothing
 * is therefore a cheap health check. All functions are thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <sys/un.h>

/* Fills *out with the address of the socket at 'path'. Returns CS_INVALID if the path is too
 * long. */
enum cs_rc keyd_socket_address(const char *path, struct sockaddr_un *out,
                               struct cs_err *err) CS_MUST_CHECK;

/* Connects as a worker of 'pool', and stores the descriptor in *out. The caller closes it. Returns
 * CS_RETRY "keyd.unavailable" with the cause if the service does not answer, is not ready, serves
 * another pool or does not accept this user. */
enum cs_rc keyd_socket_connect(const char *path, const char *pool, int *out,
                               struct cs_err *err) CS_MUST_CHECK;

/* Checks that the service answers and is ready. Root and the service's own user may call this too.
 * Returns CS_RETRY "keyd.unavailable" with the cause. */
enum cs_rc keyd_socket_ping(const char *path, struct cs_err *err) CS_MUST_CHECK;
