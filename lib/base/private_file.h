/* Checks that the file of a private key is not open to other users.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdbool.h>
#include <sys/stat.h>

/* Returns whether a file with this owner, group and mode may hold a private key. Either only its
 * owner has access, or root owns it and one of this process's groups may read it. Packages and
 * Kubernetes Secrets use the second form, so that a daemon cannot replace its own key. */
bool cs_private_file_allowed(const struct stat *st);

/* Applies that rule to 'path', following symbolic links. Returns CS_NOT_FOUND if the file does not
 * exist, and CS_DENIED, with the remedy, if it is open to other users or cannot be reached. */
enum cs_rc cs_private_file_check(const char *path, struct cs_err *err) CS_MUST_CHECK;
