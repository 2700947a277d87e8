/* Creates the store's folders and files so that all members of its group can use them. The group
 * needs write access to files too: fs.protected_hardlinks requires it for a link to another user's
 * file, and so does updating that file's time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/file.h"
#include "base/log.h"
#include "base/str.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

enum { FOLDER_MODE = 02770, FILE_MODE = 0660, PARENT_MODE = 0750, MODE_BITS = 07777 };

/* Some file systems have fixed modes, so a failure to set the mode is no error. mkdir inherits the
 * set-group-ID bit, which systemd's RestrictSUIDSGID forbids a process to request. */
static enum cs_rc make_one_folder(const char *path, struct cs_err *err)
{
    struct stat st;
    if (mkdir(path, FOLDER_MODE & ACCESSPERMS) != 0)
        return errno == EEXIST ? CS_OK : cs_file_failed("blob.store", path, err);
    if (stat(path, &st) == 0 && (st.st_mode & MODE_BITS) != FOLDER_MODE &&
        chmod(path, FOLDER_MODE) != 0)
        cs_log_debug("blob.mode_not_set", CS_KS("path", path), CS_KS("reason", strerror(errno)));
    return CS_OK;
}

/* The directories above the store do not belong to it, and do not get its mode. */
static enum cs_rc make_root(const struct cs_blobs *b, struct cs_err *err)
{
    char parent[BLOB_PATH];
    CS_TRY(cs_strf(parent, sizeof(parent), err, "%s", b->location));
    char *slash = strrchr(parent, '/');
    if (slash != NULL && slash != parent) {
        *slash = '\0';
        CS_TRY(cs_mkdir_p(parent, PARENT_MODE, err));
    }
    return make_one_folder(b->location, err);
}

enum cs_rc cs_fsblob_make_folder(const struct cs_blobs *b, const char *path, struct cs_err *err)
{
    char partial[BLOB_PATH];
    struct stat st;
    if (stat(path, &st) == 0)
        return CS_OK;
    if (stat(b->location, &st) != 0)
        CS_TRY(make_root(b, err));
    CS_TRY(cs_strf(partial, sizeof(partial), err, "%s/", path));
    for (char *slash = strchr(partial + strlen(b->location) + 1, '/'); slash != NULL;
         slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        CS_TRY(make_one_folder(partial, err));
        *slash = '/';
    }
    return CS_OK;
}

int cs_fsblob_create_file(const char *path, int flags)
{
    const int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | flags, FILE_MODE);
    if (fd >= 0)
        fchmod(fd, FILE_MODE); /* fails for another user's file, which has the mode already */
    return fd;
}
