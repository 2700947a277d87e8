/* Checks that a directory is the installation's artifact store, and that it works.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/file.h"
#include "base/guard.h"
#include "base/str.h"

#include <dirent.h>
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { TEST_BYTES = 4096 };

static enum cs_rc marker_path(const struct cs_blobs *b, const char *installation,
                              char out[BLOB_PATH], struct cs_err *err)
{
    return cs_strf(out, BLOB_PATH, err, "%s/" CS_BLOB_MARKER "%s", b->location, installation);
}

enum cs_rc cs_fsblob_mark(struct cs_blobs *b, const char *installation, struct cs_err *err)
{
    char path[BLOB_PATH];
    CS_TRY(marker_path(b, installation, path, err));
    return cs_fsblob_make_folder(b, path, err);
}

bool cs_fsblob_has_entry(struct cs_blobs *b, bool (*matches)(const char *name))
{
    const struct dirent *e = NULL;
    DIR *d = opendir(b->location);
    if (d == NULL)
        return false;
    do
        e = readdir(d);
    while (e != NULL && !matches(e->d_name));
    closedir(d);
    return e != NULL;
}

static enum cs_rc failed(const struct cs_blobs *b, const char *action, struct cs_err *err)
{
    const bool full = errno == ENOSPC || errno == EDQUOT;
    return cs_err_code(err, CS_RETRY, full ? CS_DISK_FULL : "blob.store",
                       "cannot %s the artifact store %s: %s. Check the volume's mount, "
                       "permissions and free space",
                       action, b->location, strerror(errno));
}

static enum cs_rc check_identity(struct cs_blobs *b, const char *installation, struct cs_err *err)
{
    char path[BLOB_PATH];
    CS_TRY(marker_path(b, installation, path, err));
    if (access(path, F_OK) == 0)
        return CS_OK;
    if (errno != ENOENT)
        return failed(b, "read", err);
    if (cs_fsblob_has_entry(b, cs_blob_is_marker))
        return cs_err_code(err, CS_RETRY, "blob.other_installation",
                           "the artifact store %s belongs to another installation. Correct "
                           "blob.directory, or create the directory " CS_BLOB_MARKER
                           "%s in it if both installations share it",
                           b->location, installation);
    if (cs_blobs_have_requests(b))
        return CS_OK;
    return cs_err_code(err, CS_RETRY, "blob.not_mounted",
                       "the artifact store %s is missing or empty. Mount the volume "
                       "that the gateways use, or correct blob.directory",
                       b->location);
}

/* Blobs are committed with link(2), which some network file systems lack. Both names are removed
 * at once, so that a crash leaves nothing behind. */
static enum cs_rc open_test_file(struct cs_blobs *b, int *out, struct cs_err *err)
{
    struct cs_blob_draft draft = {.fd = -1};
    char path[BLOB_PATH + 8];
    if (cs_fsblob_make_folder(b, b->draft_directory, NULL) != CS_OK ||
        cs_blob_begin(b, &draft, NULL) != CS_OK)
        return failed(b, "create a file in", err);
    *out = draft.fd;
    enum cs_rc rc = cs_strf(path, sizeof(path), err, "%s-link", draft.path);
    if (rc == CS_OK && link(draft.path, path) != 0)
        rc = failed(b, "create a hard link in", err);
    if (rc == CS_OK)
        unlink(path);
    unlink(draft.path);
    return rc;
}

static enum cs_rc check_access(struct cs_blobs *b, struct cs_err *err)
{
    uint8_t written[TEST_BYTES];
    uint8_t read_back[TEST_BYTES];
    CS_AUTO_FD fd = -1;
    memset(written, 'c', sizeof(written));
    CS_TRY(open_test_file(b, &fd, err));
    if (cs_fd_write_all(fd, written, sizeof(written), NULL) != CS_OK || fdatasync(fd) != 0)
        return failed(b, "write to", err);
    if (cs_fd_pread_full(fd, read_back, sizeof(read_back), 0, NULL) != CS_OK)
        return failed(b, "read from", err);
    void *map = mmap(NULL, sizeof(written), PROT_READ, MAP_PRIVATE, fd, 0);
    if (map == MAP_FAILED)
        return failed(b, "map a file of", err);
    const bool same = memcmp(map, written, sizeof(written)) == 0 &&
                      memcmp(read_back, written, sizeof(written)) == 0;
    munmap(map, sizeof(written));
    errno = EIO;
    return same ? CS_OK : failed(b, "read back what it wrote to", err);
}

enum cs_rc cs_fsblob_check(struct cs_blobs *b, const char *installation, struct cs_err *err)
{
    if (CS_GUARD("blob-store-identity"))
        CS_TRY(check_identity(b, installation, err));
    return check_access(b, err);
}
