/* Starts sandboxed children quickly through a fork server. Loading a program and its libraries
 * takes several times longer than a child's work on a small file. The fork server is that program,
 * already loaded. It never reads an artifact, and forks one child per request.
 * SPDX-License-Identifier: Apache-2.0
 *
 * All children of one server share the same address space layout, which weakens ASLR. So the server
 * is replaced after CS_FORK_SERVER_CHILDREN children, and the caller must end it after a child has
 * crashed. */
#pragma once
#include "sandbox/sandbox.h"

/* The children that one server forks, and the descriptors that one child can receive. */
enum { CS_FORK_SERVER_CHILDREN = 256, CS_FORK_SERVER_FDS = 5 };

/* A fork server for one program, used by one thread. Initialize it with zeros. The server
 * process exits when that thread does. */
struct cs_fork_server {
    struct cs_child process;
    int sock;
    unsigned born;
};

/* Works like cs_child_spawn for a program with exactly one argument, and starts the server if
 * needed. The new process is the caller's own child, which the caller waits for or kills. If the
 * server cannot be used, executes the program directly. */
enum cs_rc cs_fork_server_spawn(struct cs_fork_server *n, const char *const argv[], const int *fds,
                                size_t n_fds, struct cs_child *out,
                                struct cs_err *err) CS_MUST_CHECK;
/* Kills the server process. The next cs_fork_server_spawn starts a new one. */
void cs_fork_server_end(struct cs_fork_server *n);

/* The child program calls this first in main(), with its argument. Returns the argument that the
 * process should act on. If the program was started as a fork server, this calls 'prepare' once
 * and returns only in the forked children. */
const char *cs_fork_server_main(const char *argument, void (*prepare)(void));
