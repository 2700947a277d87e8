/* Finds installed files relative to the running executable; see install_paths.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/install_paths.h"

#include "base/str.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#define LIBEXEC "/libexec/countersign"

struct location {
    char directory[PATH_MAX]; /* of the running executable */
    int prefix_length;        /* how much of 'directory' is the prefix */
};

static enum cs_rc locate_executable(struct location *out, struct cs_err *err)
{
    const ssize_t n = readlink("/proc/self/exe", out->directory, sizeof(out->directory) - 1);
    if (n <= 0)
        return cs_err_set(err, CS_FATAL, "cannot read /proc/self/exe: %s; mount /proc",
                          strerror(errno));
    /* This also removes " (deleted)", which the kernel appends after a package upgrade. */
    char *name = memrchr(out->directory, '/', (size_t)n);
    if (name == NULL)
        return cs_err_set(err, CS_FATAL, "/proc/self/exe is not an absolute path");
    *name = '\0';
    const char *end = strrchr(out->directory, '/');
    if ((size_t)(name - out->directory) >= strlen(LIBEXEC) &&
        strcmp(name - strlen(LIBEXEC), LIBEXEC) == 0)
        end = name - strlen(LIBEXEC);
    out->prefix_length = end == NULL ? 0 : (int)(end - out->directory);
    return CS_OK;
}

enum cs_rc cs_install_data_path(const char *name, char *out, size_t size, struct cs_err *err)
{
    struct location self = {0};
    CS_TRY(locate_executable(&self, err));
    return cs_strf(out, size, err, "%.*s/share/countersign/%s", self.prefix_length, self.directory,
                   name);
}

enum cs_rc cs_install_program_path(const char *name, char *out, size_t size, struct cs_err *err)
{
    struct location self = {0};
    CS_TRY(locate_executable(&self, err));
    /* libexec comes first, because earlier releases installed the helper programs in bin, and
     * `cmake --install` does not delete those copies. */
    const char *const folders[] = {LIBEXEC, self.directory + self.prefix_length, "/bin"};
    for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]); i++) {
        CS_TRY(cs_strf(out, size, err, "%.*s%s/%s", self.prefix_length, self.directory, folders[i],
                       name));
        if (access(out, X_OK) == 0)
            return CS_OK;
    }
    return cs_err_set(err, CS_NOT_FOUND,
                      "%s is not in %.*s/bin or %.*s" LIBEXEC
                      "; install the Countersign package that contains it",
                      name, self.prefix_length, self.directory, self.prefix_length, self.directory);
}
