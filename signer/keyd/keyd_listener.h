/* Accepts workers' connections on the key daemon's Unix socket, and supervises one key daemon
 * process for each.
 *
 * The kernel reports each peer's uid. Only the worker's user may send requests. Root and the
 * service's own user get the greeting, for health checks, and other users get a refusal. A worker
 * cannot signal another user's process, so it closes the connection to terminate one. The listener
 * kills a process that still runs two seconds later.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "keyd_launch.h"

#include <signal.h>

/* Asks a key daemon process to finish its pending operations and exit. */
#define KEYD_DRAIN_SIGNAL SIGUSR1

struct keyd_listener;

/* The settings of a listener. Pointers are borrowed until it is closed. */
struct keyd_listener_options {
    const char *path; /* of the socket */
    const char *pool;
    uid_t worker; /* the only user that may send requests */
    const struct keyd_command *command;
};

/* Creates the socket, and replaces one that a crashed service left behind. Returns CS_INVALID if
 * another service uses the path or the socket cannot be created. */
enum cs_rc keyd_listener_open(const struct keyd_listener_options *o, struct keyd_listener **out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Starts the thread that accepts connections. It reaps all children of this process. */
enum cs_rc keyd_listener_start(struct keyd_listener *l, struct cs_err *err) CS_MUST_CHECK;
/* Makes the listener refuse new connections with this text, or accept them again if it is empty.
 * Existing connections continue. Any thread may call it. */
void keyd_listener_set_problem(struct keyd_listener *l, const char *problem);
/* Removes the socket, and gives the processes 'timeout_ms' to finish their pending operations.
 * Returns when all have exited or were killed. */
void keyd_listener_drain(struct keyd_listener *l, int64_t timeout_ms);
/* Frees a listener that was drained or never started. Accepts NULL. */
void keyd_listener_close(struct keyd_listener *l);
