/* Checks that the bucket is the installation's artifact store, and that the server works as the
 * store requires.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/file.h"
#include "base/guard.h"
#include "base/str.h"

#include <string.h>

enum { SEARCH_PAGE = 20 };

struct search {
    bool (*matches)(const char *name);
};

static enum cs_rc stop_at_match(void *ctx, const struct cs_s3_entry *entry, struct cs_err *err)
{
    const struct search *search = ctx;
    char name[CS_S3_KEY_SIZE];
    CS_TRY(cs_strf(name, sizeof(name), err, "%.*s", (int)strcspn(entry->key, "/"), entry->key));
    return search->matches(name) ? cs_err_set(err, CS_EXISTS, "found %s", name) : CS_OK;
}

static enum cs_rc find_entry(struct s3blob *s, const char *prefix,
                             bool (*matches)(const char *name), bool *found, struct cs_err *err)
{
    struct search search = {.matches = matches};
    struct cs_err why = {0};
    const struct cs_s3_listing listing = {.prefix = prefix,
                                          .folders = true,
                                          .page_size = SEARCH_PAGE,
                                          .visit = stop_at_match,
                                          .ctx = &search};
    CS_TRY(s3blob_available(s, err));
    why.rc = cs_s3_list(s->s3, &listing, &why);
    *found = why.rc == CS_EXISTS;
    return *found ? CS_OK : s3blob_result(s, &why, err);
}

bool s3blob_has_entry(struct cs_blobs *b, bool (*matches)(const char *name))
{
    bool found = false;
    return find_entry(s3blob_of(b), NULL, matches, &found, NULL) == CS_OK && found;
}

enum cs_rc s3blob_check_marker(struct s3blob *s, const char *marker, struct cs_err *err)
{
    struct cs_err why = {0};
    bool any = false;
    why.rc = marker[0] == '\0' ? CS_NOT_FOUND : cs_s3_head(s->s3, marker, NULL, &why);
    if (why.rc != CS_NOT_FOUND)
        return s3blob_result(s, &why, err);
    CS_TRY(find_entry(s, CS_BLOB_MARKER, cs_blob_is_marker, &any, err));
    if (!any)
        return cs_err_code(err, CS_RETRY, "blob.not_mounted",
                           "the artifact store %s has no marker. Correct blob.s3.bucket and "
                           "blob.s3.prefix, or complete the move. In a new installation, start a "
                           "gateway",
                           s->port.location);
    if (marker[0] == '\0')
        return CS_OK;
    return cs_err_code(err, CS_RETRY, "blob.other_installation",
                       "the artifact store %s belongs to another installation. Correct "
                       "blob.s3.bucket and blob.s3.prefix",
                       s->port.location);
}

/* The first write may find the object of an earlier test whose response was lost. */
static enum cs_rc test_conditional_writes(struct s3blob *s, struct cs_s3 *client,
                                          struct cs_err *err)
{
    const struct cs_s3_body body = cs_s3_bytes(cs_bytes_str("test"));
    struct cs_err why = {0};
    why.rc = cs_s3_put(client, s->write_test, body, true, &why);
    if (why.rc == CS_OK)
        why.rc = cs_s3_put(client, s->write_test, body, true, &why);
    if (why.rc == CS_OK && CS_GUARD("s3blob-conditional-writes"))
        return cs_err_code(err, CS_RETRY, "blob.unconditional",
                           "the S3 server of %s ignores If-None-Match, so daemons could overwrite "
                           "each other's files. Upgrade the server, or use one that supports "
                           "conditional writes",
                           s->port.location);
    if (why.rc != CS_EXISTS)
        CS_TRY(s3blob_result(s, &why, err));
    atomic_store(&s->conditional, true);
    return CS_OK;
}

enum cs_rc s3blob_prepare_writes(struct s3blob *s, struct cs_s3 *client, struct cs_err *err)
{
    char marker[S3BLOB_MARKER];
    struct cs_err why = {0};
    CS_TRY(s3blob_available(s, err));
    if (!atomic_load(&s->conditional))
        CS_TRY(test_conditional_writes(s, client, err));
    pthread_mutex_lock(&s->lock);
    memcpy(marker, s->unwritten_marker, sizeof(marker));
    pthread_mutex_unlock(&s->lock);
    if (marker[0] == '\0')
        return CS_OK;
    why.rc = cs_s3_put(client, marker, cs_s3_bytes(cs_bytes_str("")), true, &why);
    if (why.rc != CS_EXISTS)
        CS_TRY(s3blob_result(s, &why, err));
    pthread_mutex_lock(&s->lock);
    if (strcmp(s->unwritten_marker, marker) == 0)
        s->unwritten_marker[0] = '\0';
    pthread_mutex_unlock(&s->lock);
    return CS_OK;
}

enum cs_rc s3blob_mark(struct cs_blobs *b, const char *installation, struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    char marker[S3BLOB_MARKER] = "";
    CS_TRY(cs_strf(marker, sizeof(marker), err, CS_BLOB_MARKER "%s", installation));
    pthread_mutex_lock(&s->lock);
    memcpy(s->unwritten_marker, marker, sizeof(marker));
    pthread_mutex_unlock(&s->lock);
    return s3blob_prepare_writes(s, s->quick, err);
}

enum cs_rc s3blob_test_write(struct s3blob *s, struct cs_err *err)
{
    return s3blob_write(s, s->write_test, cs_s3_bytes(cs_bytes_str("test")), NULL, err);
}

static enum cs_rc test_spool(struct s3blob *s, struct cs_err *err)
{
    struct cs_blob_draft draft;
    struct cs_err why = {0};
    CS_TRY(cs_blob_begin(&s->port, &draft, err));
    CS_AUTO_FD fd = draft.fd;
    if (cs_fd_write_all(fd, "test", 4, &why) != CS_OK)
        return cs_file_failed("blob.store", s->port.draft_directory, err);
    return CS_OK;
}

enum cs_rc s3blob_check(struct cs_blobs *b, const char *installation, struct cs_err *err)
{
    struct s3blob *s = s3blob_of(b);
    char marker[S3BLOB_MARKER];
    CS_TRY(cs_strf(marker, sizeof(marker), err, CS_BLOB_MARKER "%s", installation));
    CS_TRY(s->read_only ? s3blob_available(s, err) : s3blob_prepare_writes(s, s->s3, err));
    CS_TRY(s3blob_check_marker(s, marker, err));
    if (b->draft_directory[0] != '\0')
        CS_TRY(test_spool(s, err));
    if (s->read_only)
        return CS_OK;
    CS_TRY(s3blob_test_write(s, err));
    return s3blob_upload_all_pending(s, err);
}
