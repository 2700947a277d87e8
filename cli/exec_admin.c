/* Finds and executes countersign-admin.
 * SPDX-License-Identifier: Apache-2.0 */
#include "exec_admin.h"

#include "base/str.h"
#include "output.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#define ADMIN "countersign-admin"

static bool find_next_to_self(char out[PATH_MAX])
{
    char own[PATH_MAX];
    const ssize_t n = readlink("/proc/self/exe", own, sizeof(own) - 1);
    if (n <= 0)
        return false;
    own[n] = '\0';
    const int directory = (int)(cs_path_name(own) - own);
    return cs_strf(out, PATH_MAX, NULL, "%.*s" ADMIN, directory, own) == CS_OK &&
           access(out, F_OK) == 0;
}

void exec_admin(const char *what, char **argv, struct cs_err *err)
{
    char path[PATH_MAX];
    const bool beside = find_next_to_self(path);
    execvp(beside ? path : ADMIN, argv);
    /* execvp also fails with EACCES if a directory on the PATH is not searchable. */
    if (beside || (errno != ENOENT && errno != EACCES))
        cli_usage_error(err, "cannot start %.300s: %s", beside ? path : ADMIN, strerror(errno));
    else
        cli_usage_error(
            err,
            "'%s' needs " ADMIN
            ", which is not in the directory of countersign or on the PATH; install the "
            "package " ADMIN ", or build it "
            "from source: cmake --preset release && cmake --build build/release "
            "--target admin && cmake --install build/release --component admin",
            what);
}
