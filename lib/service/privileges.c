/* Checks that root can be dropped; see privileges.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "service/privileges.h"

#include <errno.h>
#include <grp.h>
#include <sys/wait.h>
#include <unistd.h>

enum { UNPRIVILEGED_ID = 65534 };

/* A trial covers both missing capabilities and a user namespace that maps only root. */
enum cs_rc cs_privileges_check(struct cs_err *err)
{
    int status = 0;
    if (geteuid() != 0)
        return CS_OK;
    const pid_t child = fork();
    if (child == 0)
        _exit(setgroups(0, NULL) != 0 || setgid(UNPRIVILEGED_ID) != 0 ||
              setuid(UNPRIVILEGED_ID) != 0);
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    if (status == 0)
        return CS_OK;
    return cs_err_code(err, CS_DENIED, "sandbox.root",
                       "the process runs as root but cannot switch to another user, so it cannot "
                       "confine its parsers; run it as an ordinary user, which needs no "
                       "capabilities, or grant CAP_SETUID and CAP_SETGID");
}
