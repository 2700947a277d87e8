/* Stores and deletes encrypted PFX files; see pfx_uploads.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/fsblob/pfx_uploads.h"

#include "base/log.h"
#include "base/str.h"
#include "internal.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>

#define FOLDER "drafts"
#define PREFIX "pfx-"

static enum cs_rc name_of(const char *key_id, char out[BLOB_PATH], struct cs_err *err)
{
    return cs_strf(out, BLOB_PATH, err, FOLDER "/" PREFIX "%s", key_id);
}

enum cs_rc cs_pfx_upload_put(struct cs_blobs *b, const char *key_id, struct cs_bytes envelope,
                             struct cs_err *err)
{
    char name[BLOB_PATH];
    CS_TRY(name_of(key_id, name, err));
    return cs_blob_put(b, name, envelope, NULL, err);
}

enum cs_rc cs_pfx_upload_get(struct cs_blobs *b, const char *key_id, struct cs_buf *out,
                             struct cs_err *err)
{
    char name[BLOB_PATH];
    CS_TRY(name_of(key_id, name, err));
    return cs_blob_get(b, name, out, err);
}

void cs_pfx_upload_delete(struct cs_blobs *b, const char *key_id)
{
    char name[BLOB_PATH];
    struct cs_err err = {0};
    if (name_of(key_id, name, &err) != CS_OK || cs_blob_remove(b, name, &err) != CS_OK)
        cs_log_warn("pfx.delete_failed", CS_KS("key", key_id), CS_KERR(&err));
}

void cs_pfx_uploads_sweep(struct cs_blobs *b, int64_t before_ms)
{
    char path[BLOB_PATH];
    DIR *dir = cs_blob_path(b, FOLDER, path, NULL) == CS_OK ? opendir(path) : NULL;
    if (dir == NULL)
        return;
    for (const struct dirent *e = readdir(dir); e != NULL; e = readdir(dir)) {
        struct stat st;
        if (cs_str_starts(e->d_name, PREFIX) &&
            fstatat(dirfd(dir), e->d_name, &st, AT_SYMLINK_NOFOLLOW) == 0 &&
            (int64_t)st.st_mtime * 1000 < before_ms)
            cs_pfx_upload_delete(b, e->d_name + sizeof(PREFIX) - 1);
    }
    closedir(dir);
}
