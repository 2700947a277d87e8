/* Implements failpoints, which crash a test build on demand; see failpoint.h. This file is empty in
 * production builds.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/failpoint.h"

#include <stdlib.h>

#ifdef CS_TEST_BUILD
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

void cs_failpoint(const char *name)
{
    static atomic_long passed;
    const char *wanted = getenv("CS_CRASH"); /* NOLINT(concurrency-mt-unsafe): no setenv */
    const size_t n = strlen(name);
    if (wanted == NULL || strncmp(wanted, name, n) != 0 || wanted[n] != ':')
        return;
    char *suffix = NULL;
    if (atomic_fetch_add(&passed, 1) + 1 != strtol(wanted + n + 1, &suffix, 10))
        return;
    dprintf(STDERR_FILENO, "failpoint %s\n", name);
    kill(getpid(), strcmp(suffix, ":stop") == 0 ? SIGSTOP : SIGKILL);
}
#endif
