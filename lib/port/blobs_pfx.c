/* Stores and deletes encrypted PFX files in any artifact store; see blobs.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "port/blobs.h"

#include "base/log.h"
#include "base/str.h"

#define PREFIX "drafts/pfx-"

static enum cs_rc name_of(const char *key_id, char out[CS_BLOB_PATH_SIZE], struct cs_err *err)
{
    return cs_strf(out, CS_BLOB_PATH_SIZE, err, PREFIX "%s", key_id);
}

enum cs_rc cs_pfx_upload_put(struct cs_blobs *b, const char *key_id, struct cs_bytes envelope,
                             struct cs_err *err)
{
    char name[CS_BLOB_PATH_SIZE];
    CS_TRY(name_of(key_id, name, err));
    return cs_blob_put(b, name, envelope, NULL, err);
}

enum cs_rc cs_pfx_upload_get(struct cs_blobs *b, const char *key_id, struct cs_buf *out,
                             struct cs_err *err)
{
    char name[CS_BLOB_PATH_SIZE];
    CS_TRY(name_of(key_id, name, err));
    return cs_blob_get(b, name, out, err);
}

void cs_pfx_upload_delete(struct cs_blobs *b, const char *key_id)
{
    char name[CS_BLOB_PATH_SIZE];
    struct cs_err err = {0};
    if (name_of(key_id, name, &err) != CS_OK || cs_blob_remove(b, name, &err) != CS_OK)
        cs_log_warn("pfx.delete_failed", CS_KS("key", key_id), CS_KERR(&err));
}

struct sweep {
    struct cs_blobs *b;
    int64_t before_ms;
};

static enum cs_rc delete_if_old(void *ctx, const char *name, const struct cs_blob_info *info,
                                struct cs_err *err)
{
    const struct sweep *s = ctx;
    (void)err;
    if (info->modified_ms < s->before_ms)
        cs_pfx_upload_delete(s->b, name + sizeof(PREFIX) - 1);
    return CS_OK;
}

void cs_pfx_uploads_sweep(struct cs_blobs *b, int64_t before_ms)
{
    struct sweep s = {.b = b, .before_ms = before_ms};
    struct cs_err err = {0};
    cs_ignore(cs_blobs_list(b, PREFIX, delete_if_old, &s, &err), "the next sweep tries again");
}
