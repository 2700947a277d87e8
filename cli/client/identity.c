/* Opens a file and its scratch space for lib/digest; see identity.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "identity.h"

#include "usage_error.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

enum cs_rc cli_identify(const char *path, struct cs_identity *out, struct cs_err *err)
{
    struct stat st;
    CS_AUTO_FD fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return cli_usage_error(err, "cannot open '%.200s': %s", path,
                               errno == ENOENT ? "no such file" : "the file is not readable");
    if (fstat(fd, &st) != 0 || !S_ISREG(st.st_mode))
        return cli_usage_error(err, "cannot read '%.200s': it is not a regular file", path);
    FILE *scratch = tmpfile();
    if (scratch == NULL)
        return cs_err_set(err, CS_FATAL, "cannot create a temporary file");
    struct cs_spool room = {.fd = fileno(scratch), .max = cs_unpacked_most((uint64_t)st.st_size)};
    const enum cs_rc rc = cs_second_identify(CS_WHOLE(fd), &room, out, err);
    fclose(scratch);
    return rc;
}
