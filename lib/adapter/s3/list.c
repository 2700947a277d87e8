/* Lists objects and unfinished multipart uploads, page by page; see s3.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/internal.h"
#include "base/str.h"

#include <string.h>

enum { MAX_PAGE_SIZE = 1000 };

static enum cs_rc fetch_page(struct cs_s3 *s3, const struct cs_buf *query, const char *permission,
                             struct cs_buf *response, struct cs_err *err)
{
    const struct cs_s3_request request = {.method = "GET",
                                          .query = (const char *)query->ptr,
                                          .permission = permission,
                                          .response = response};
    return cs_s3_send(s3, &request, err);
}

/* Replaces *page with 'next'. A server that repeats a page would keep the listing from ending. */
static enum cs_rc advance(struct cs_s3_page *page, const struct cs_s3_page *next,
                          struct cs_err *err)
{
    if (next->truncated && strcmp(page->token, next->token) == 0 &&
        strcmp(page->key, next->key) == 0)
        return cs_err_code(err, CS_RETRY, "s3.unavailable",
                           "the S3 server repeats a page of a listing");
    *page = *next;
    return CS_OK;
}

/* --- objects ---------------------------------------------------------------------------------- */

struct object_listing {
    struct cs_s3 *s3;
    const struct cs_s3_listing *listing;
    char prefix[CS_S3_KEY_SIZE];
    char start_after[CS_S3_KEY_SIZE];
    size_t left; /* entries until the limit */
};

static enum cs_rc visit_object(void *ctx, const struct cs_s3_entry *entry, struct cs_err *err)
{
    struct object_listing *l = ctx;
    if (l->left == 0 || !cs_str_starts(entry->key, l->prefix))
        return CS_OK;
    struct cs_s3_entry relative = *entry;
    relative.key += strlen(l->s3->prefix);
    /* Consoles represent a folder as an empty object whose key ends with a slash. */
    if (!entry->is_folder && entry->key[strlen(entry->key) - 1] == '/')
        return CS_OK;
    l->left--;
    return l->listing->visit(l->listing->ctx, &relative, err);
}

static enum cs_rc list_objects_page(struct object_listing *l, struct cs_s3_page *page,
                                    struct cs_err *err)
{
    CS_AUTO_BUF query = CS_BUF_INIT(CS_S3_MAX_URL);
    CS_AUTO_BUF response = CS_BUF_INIT(0);
    const bool first = page->token[0] == '\0';
    const size_t page_size = l->listing->page_size > 0 ? l->listing->page_size : MAX_PAGE_SIZE;
    CS_TRY(cs_s3_add_parameter(&query, "continuation-token", first ? NULL : page->token, err));
    CS_TRY(cs_s3_add_parameter(&query, "delimiter", l->listing->folders ? "/" : NULL, err));
    CS_TRY(cs_s3_add_parameter(&query, "list-type", "2", err));
    CS_TRY(cs_buf_addf(&query, err, "&max-keys=%zu", l->left < page_size ? l->left : page_size));
    CS_TRY(cs_s3_add_parameter(&query, "prefix", l->prefix, err));
    if (first && l->start_after[0] != '\0')
        CS_TRY(cs_s3_add_parameter(&query, "start-after", l->start_after, err));
    CS_TRY(fetch_page(l->s3, &query, "s3:ListBucket", &response, err));
    struct cs_s3_page next;
    CS_TRY(cs_s3_parse_objects(cs_buf_view(&response), visit_object, l, &next, err));
    return advance(page, &next, err);
}

enum cs_rc cs_s3_list(struct cs_s3 *s3, const struct cs_s3_listing *listing, struct cs_err *err)
{
    struct object_listing l = {
        .s3 = s3, .listing = listing, .left = listing->limit > 0 ? listing->limit : SIZE_MAX};
    CS_TRY(cs_strf(l.prefix, sizeof(l.prefix), err, "%s%s", s3->prefix,
                   listing->prefix == NULL ? "" : listing->prefix));
    if (listing->start_after != NULL && listing->start_after[0] != '\0')
        CS_TRY(cs_strf(l.start_after, sizeof(l.start_after), err, "%s%s", s3->prefix,
                       listing->start_after));
    struct cs_s3_page page = {.truncated = true};
    while (page.truncated && l.left > 0)
        CS_TRY(list_objects_page(&l, &page, err));
    return CS_OK;
}

/* --- unfinished uploads ----------------------------------------------------------------------- */

struct upload_sweep {
    struct cs_s3 *s3;
    int64_t before_ms;
    int aborted;
};

static enum cs_rc abort_if_old(void *ctx, const struct cs_s3_upload *upload, struct cs_err *err)
{
    struct upload_sweep *sweep = ctx;
    const char *prefix = sweep->s3->prefix;
    if (upload->began_ms <= 0 || upload->began_ms >= sweep->before_ms ||
        !cs_str_starts(upload->key, prefix))
        return CS_OK;
    const enum cs_rc rc =
        cs_s3_abort_upload(sweep->s3, upload->key + strlen(prefix), upload->id, err);
    sweep->aborted += rc == CS_OK ? 1 : 0;
    /* Another process may have aborted the upload first, and one failure must not block the rest.
     */
    return rc == CS_DENIED ? rc : CS_OK;
}

static enum cs_rc sweep_uploads_page(struct upload_sweep *sweep, struct cs_s3_page *page,
                                     struct cs_err *err)
{
    CS_AUTO_BUF query = CS_BUF_INIT(CS_S3_MAX_URL);
    CS_AUTO_BUF response = CS_BUF_INIT(0);
    const bool first = page->token[0] == '\0';
    CS_TRY(cs_s3_add_parameter(&query, "key-marker", first ? NULL : page->key, err));
    CS_TRY(cs_s3_add_parameter(&query, "prefix", sweep->s3->prefix, err));
    CS_TRY(cs_s3_add_parameter(&query, "upload-id-marker", first ? NULL : page->token, err));
    CS_TRY(cs_s3_add_parameter(&query, "uploads", "", err));
    CS_TRY(fetch_page(sweep->s3, &query, "s3:ListBucketMultipartUploads", &response, err));
    struct cs_s3_page next;
    CS_TRY(cs_s3_parse_uploads(cs_buf_view(&response), abort_if_old, sweep, &next, err));
    return advance(page, &next, err);
}

enum cs_rc cs_s3_abort_uploads(struct cs_s3 *s3, int64_t before_ms, int *aborted,
                               struct cs_err *err)
{
    struct upload_sweep sweep = {.s3 = s3, .before_ms = before_ms};
    struct cs_s3_page page = {.truncated = true};
    while (page.truncated)
        CS_TRY(sweep_uploads_page(&sweep, &page, err));
    if (aborted != NULL)
        *aborted = sweep.aborted;
    return CS_OK;
}
