/* Opens and closes the S3 store; see s3blob.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"

#include <string.h>

enum { QUICK_ATTEMPTS = 2, QUICK_CONNECT_MS = 3000, QUICK_STALL_S = 5, QUICK_WINDOW_MS = 1000 };

static void close_store(struct cs_blobs *b)
{
    struct s3blob *s = s3blob_of(b);
    struct cs_err err = {0};
    pthread_mutex_lock(&s->lock);
    struct cs_periodic *monitor = CS_STEAL(s->monitor);
    pthread_mutex_unlock(&s->lock);
    cs_periodic_stop(monitor);
    if (atomic_load(&s->conditional) && !atomic_load(&s->suspect))
        cs_ignore(cs_s3_delete(s->quick, s->write_test, &err), "the sweep deletes it");
    s3blob_drop_downloads(s, INT64_MAX);
    cs_s3_free(s->quick);
    cs_s3_free(s->s3);
    pthread_mutex_destroy(&s->lock);
    cs_free(s);
}

static const struct cs_blob_operations operations = {.close = close_store,
                                                     .begin = s3blob_begin,
                                                     .commit = s3blob_commit,
                                                     .put = s3blob_put,
                                                     .share = s3blob_share,
                                                     .remove = s3blob_remove,
                                                     .reserve = s3blob_reserve,
                                                     .put_reserved = s3blob_put_reserved,
                                                     .upload_open = s3blob_upload_open,
                                                     .upload_save = s3blob_upload_save,
                                                     .upload_join = s3blob_upload_join,
                                                     .upload_delete_pieces =
                                                         s3blob_upload_delete_pieces,
                                                     .stat = s3blob_stat,
                                                     .get = s3blob_get,
                                                     .get_start = s3blob_get_start,
                                                     .open = s3blob_open,
                                                     .stream_open = s3blob_stream_open,
                                                     .list = s3blob_list,
                                                     .mark = s3blob_mark,
                                                     .check = s3blob_check,
                                                     .has_entry = s3blob_has_entry,
                                                     .sweep = s3blob_sweep,
                                                     .folder_mark = s3blob_folder_mark,
                                                     .folders_sweep = s3blob_folders_sweep};

static enum cs_rc configure(struct s3blob *s, const struct cs_s3blob_options *o, struct cs_err *err)
{
    char id[CS_UUID_TEXT];
    struct cs_s3_settings quick = o->s3;
    quick.attempts = QUICK_ATTEMPTS;
    quick.connect_timeout_ms = QUICK_CONNECT_MS;
    quick.stall_timeout_s = QUICK_STALL_S;
    quick.retry_window_ms = QUICK_WINDOW_MS;
    CS_TRY(cs_s3_new(&o->s3, &s->s3, err));
    CS_TRY(cs_s3_new(&quick, &s->quick, err));
    s->read_only = o->read_only;
    s->reserves = o->reserves;
    cs_uuid_random(id);
    CS_TRY(cs_strf(s->write_test, sizeof(s->write_test), err, S3BLOB_WRITE_TEST "%s", id));
    CS_TRY(
        cs_strf(s->port.location, sizeof(s->port.location), err, "%.255s", cs_s3_location(s->s3)));
    if (o->installation != NULL)
        CS_TRY(cs_strf(s->marker, sizeof(s->marker), err, CS_BLOB_MARKER "%s", o->installation));
    return cs_strf(s->port.draft_directory, sizeof(s->port.draft_directory), err, "%s",
                   o->spool == NULL ? "" : o->spool);
}

static enum cs_rc refuse_unconditional_server(struct s3blob *s, struct cs_err *err)
{
    struct cs_err why = {0};
    if (s3blob_prepare_writes(s, s->quick, &why) == CS_OK)
        return CS_OK;
    if (strcmp(why.code, "blob.unconditional") == 0)
        return cs_err_code(err, CS_INVALID, why.code, "%s", why.msg);
    cs_log_warn("blob.not_writable", CS_KERR(&why));
    return CS_OK;
}

enum cs_rc cs_s3blob_open(const struct cs_s3blob_options *o, struct cs_blobs **out,
                          struct cs_err *err)
{
    struct s3blob *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    s->port.operations = &operations;
    s->port.remote = true;
    pthread_mutex_init(&s->lock, NULL);
    CS_AUTO(cs_blobs) b = &s->port;
    CS_TRY(configure(s, o, err));
    if (!o->read_only)
        CS_TRY(refuse_unconditional_server(s, err));
    struct cs_periodic *monitor = NULL;
    CS_TRY(cs_periodic_start(s3blob_monitor, s, &monitor, err));
    pthread_mutex_lock(&s->lock);
    s->monitor = monitor;
    pthread_mutex_unlock(&s->lock);
    *out = CS_STEAL(b);
    return CS_OK;
}
