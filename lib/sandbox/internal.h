/* Declares the setup steps shared by children that are executed and children that a fork server
 * creates.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <sys/types.h>

/* Sets up a new child process: fds[i] becomes descriptor i, all other descriptors are closed,
 * and the process is killed when 'parent' exits. Exits the process on failure.
 * Async-signal-safe. */
void sandbox_be_child(const int *fds, size_t n, pid_t parent);
/* If running as root, moves the process into an empty network namespace and its own IPC
 * namespace. Does nothing if it already inherited them from its fork server. */
void sandbox_leave_namespaces(void);
/* Compiles the system call filter for this process and those forked from it. Returns 0 or
 * -errno. */
int sandbox_compile_filter(void);
