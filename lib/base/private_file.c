/* Checks the owner and mode of a private key's file; see private_file.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/private_file.h"

#include "base/mem.h"

#include <errno.h>
#include <unistd.h>

static bool is_our_group(gid_t group)
{
    if (group == getegid())
        return true;
    const int count = getgroups(0, NULL);
    gid_t *groups = count > 0 ? cs_calloc((size_t)count, sizeof(*groups)) : NULL;
    const int n = groups == NULL ? 0 : getgroups(count, groups);
    bool found = false;
    for (int i = 0; i < n; i++)
        found = found || groups[i] == group;
    cs_free(groups);
    return found;
}

bool cs_private_file_allowed(const struct stat *st)
{
    const mode_t shared = st->st_mode & (S_IRWXG | S_IRWXO);
    return shared == 0 || (shared == S_IRGRP && st->st_uid == 0 && is_our_group(st->st_gid));
}

enum cs_rc cs_private_file_check(const char *path, struct cs_err *err)
{
    struct stat st;
    if (stat(path, &st) != 0)
        return errno == EACCES
                   ? cs_err_set(err, CS_DENIED,
                                "%s: the user with ID %u cannot reach the key file; check the "
                                "permissions of its directories",
                                path, (unsigned)geteuid())
                   : cs_err_set(err, CS_NOT_FOUND, "%s: the key file does not exist", path);
    if (!cs_private_file_allowed(&st))
        return cs_err_set(err, CS_DENIED,
                          "%s: other users can access this private key (mode %03o, owner %u, group "
                          "%u); run chmod 600, or use mode 440 with the owner root and a group of "
                          "this process",
                          path, (unsigned)st.st_mode & 0777U, (unsigned)st.st_uid,
                          (unsigned)st.st_gid);
    return CS_OK;
}
