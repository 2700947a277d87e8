/* Marks blob folders that may never get an owner, and later deletes the abandoned ones; see
 * port/blobs.h. The mark of folder A/B is the empty file unclaimed/A_B. It needs no flush, and it
 * is created before the folder's blobs. SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/str.h"
#include "base/uuid.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum cs_rc cs_fsblob_folder_mark(struct cs_blobs *b, const char *mark, struct cs_err *err)
{
    char path[BLOB_PATH];
    char parent[BLOB_PATH];
    CS_TRY(cs_blob_path(b, mark, path, err));
    int fd = cs_fsblob_create_file(path, 0);
    if (fd < 0 && errno == ENOENT) {
        CS_TRY(cs_blob_path(b, "unclaimed", parent, err));
        CS_TRY(cs_fsblob_make_folder(b, parent, err));
        fd = cs_fsblob_create_file(path, 0);
    }
    if (fd < 0 || futimens(fd, NULL) != 0) {
        const enum cs_rc rc = cs_file_failed("blob.store", path, err);
        cs_close_fd(&fd);
        return rc;
    }
    cs_close_fd(&fd);
    return CS_OK;
}

static bool is_older(const struct stat *st, int64_t age_ms)
{
    return cs_now_ms() - (int64_t)st->st_mtime * 1000 > age_ms;
}

/* Deletes a blob that is older than 'age_ms'. Another process may commit the same blob again
 * right after the age check, which updates its time. So the blob is first moved to 'aside',
 * where no other process finds it, then checked again, and restored if it is now recent. */
static bool remove_blob(int folder, const char *name, const char *aside, int64_t age_ms)
{
    struct stat st;
    if (fstatat(folder, name, &st, AT_SYMLINK_NOFOLLOW) != 0 || !S_ISREG(st.st_mode) ||
        !is_older(&st, age_ms) || renameat(folder, name, AT_FDCWD, aside) != 0)
        return false;
    const bool expired = !CS_GUARD("blob-sweep-again") ||
                         (fstatat(AT_FDCWD, aside, &st, 0) == 0 && is_older(&st, age_ms));
    if (!expired && linkat(AT_FDCWD, aside, folder, name, 0) != 0 && errno != EEXIST)
        return false; /* the blob stays in drafts/ until that is swept */
    unlink(aside);
    return expired;
}

static int remove_folder(const struct cs_blobs *b, const char *name, int64_t age_ms)
{
    char path[BLOB_PATH];
    char aside[BLOB_PATH];
    char draft[CS_UUID_TEXT + 8];
    char id[CS_UUID_TEXT];
    int removed = 0;
    if (cs_blob_path(b, name, path, NULL) != CS_OK)
        return 0;
    DIR *dir = opendir(path);
    if (dir == NULL)
        return 0;
    for (const struct dirent *e = readdir(dir); e != NULL; e = readdir(dir)) {
        cs_uuid_random(id);
        if (e->d_name[0] != '.' && cs_strf(draft, sizeof(draft), NULL, "drafts/%s", id) == CS_OK &&
            cs_blob_path(b, draft, aside, NULL) == CS_OK)
            removed += remove_blob(dirfd(dir), e->d_name, aside, age_ms);
    }
    closedir(dir);
    rmdir(path); /* fails if the folder is not empty */
    return removed;
}

struct sweep {
    struct cs_blobs *b;
    int64_t age_ms;
    cs_folder_classifier *classify;
    void *ctx;
};

static int sweep_mark(const struct sweep *s, int marks, const char *mark)
{
    char folder[CS_BLOB_FOLDER_SIZE];
    struct stat st;
    if (!cs_folder_of_mark(mark, folder) || fstatat(marks, mark, &st, 0) != 0 ||
        !is_older(&st, s->age_ms))
        return 0;
    const enum cs_folder_fate fate = s->classify(s->ctx, folder);
    if (fate == CS_FOLDER_LATER)
        return 0;
    const int removed = fate == CS_FOLDER_OWNED ? 0 : remove_folder(s->b, folder, s->age_ms);
    if (fstatat(marks, mark, &st, 0) == 0 && is_older(&st, s->age_ms))
        unlinkat(marks, mark, 0);
    return removed;
}

int cs_fsblob_folders_sweep(struct cs_blobs *b, int64_t age_ms, cs_folder_classifier *classify,
                            void *ctx)
{
    const struct sweep s = {.b = b, .age_ms = age_ms, .classify = classify, .ctx = ctx};
    char path[BLOB_PATH];
    int removed = 0;
    if (cs_blob_path(b, "unclaimed", path, NULL) != CS_OK)
        return 0;
    DIR *dir = opendir(path);
    if (dir == NULL)
        return 0;
    for (const struct dirent *e = readdir(dir); e != NULL; e = readdir(dir))
        removed += sweep_mark(&s, dirfd(dir), e->d_name);
    closedir(dir);
    return removed;
}
