/* What children that are started and those of a nursery have in common.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <sys/types.h>

/* In a new process: fds[i] becomes i, all others are closed, and it ends with its parent; or it
 * ends now. Async-signal-safe. */
void sandbox_be_child(const int *fds, size_t n, pid_t parent);
/* As root: an empty network and no IPC with others, unless it has that from its nursery. */
void sandbox_leave_namespaces(void);
/* The list of calls, for this process and those forked from it. Returns 0, or -errno. */
int sandbox_compile_filter(void);
