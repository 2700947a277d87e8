/* Downloads: signed and unsigned artifacts, ranges, HEAD.
 * SPDX-License-Identifier: Apache-2.0 */
#include "activity/record.h"
#include "blob_reply.h"
#include "core/range.h"
#include "handlers.h"
#include "http/answer.h"
#include "requests.h"
#include "submit/hash_payload.h"

#include <stdio.h>
#include <string.h>

static void answer_unreadable(struct call *c, enum cs_rc rc, const struct cs_err *err)
{
    if (rc == CS_NOT_FOUND)
        answer_problem(
            c, 410, "artifact.purged", NULL,
            "the artifact was deleted after its retention period; submit the file again");
    else
        answer_later(c, err->msg);
}

static void send_range(struct call *c, const Cs__Store__RequestRecord *record,
                       const Cs__Common__Artifact *artifact, const char *kind, uint64_t size)
{
    struct cs_err err = {0};
    struct cs_blob_stream *stream = NULL;
    uint64_t first = 0;
    uint64_t length = size;
    char etag[80];
    json_t *hex = answer_hex(&artifact->sha256);
    snprintf(etag, sizeof(etag), "\"%s\"", json_string_value(hex));
    json_decref(hex);
    /* RFC 9110, 13.1.5: a part of another file than the caller began with is of no use. */
    const char *same = http_header(c->http, "If-Range");
    const char *range =
        same == NULL || strcmp(same, etag) == 0 ? http_header(c->http, "Range") : NULL;
    const enum range_answer r = range_parse(range, size, &first, &length);
    http_reply_header(c->http, "Accept-Ranges", "bytes");
    if (r == RANGE_UNSATISFIABLE) {
        const char *all = cs_arena_printf(c->a, "bytes */%llu", (unsigned long long)size);
        http_reply_header(c->http, "Content-Range", all == NULL ? "" : all);
        answer_problem(c, 416, "range", NULL,
                       "the requested range is outside the artifact, which has %llu bytes",
                       (unsigned long long)size);
        return;
    }
    const enum cs_rc rc =
        cs_blob_stream_open(c->g->blobs, artifact->blob, first, length, &stream, &err);
    if (rc != CS_OK) {
        answer_unreadable(c, rc, &err);
        return;
    }
    if (strcmp(http_method(c->http), "HEAD") != 0)
        activity_record_download(c, record, kind);
    answer_file_name(c, artifact->file_name);
    http_reply_header(c->http, "ETag", etag);
    http_reply_header(c->http, "Cache-Control", "private");
    if (r == RANGE_PART) {
        const char *part =
            cs_arena_printf(c->a, "bytes %llu-%llu/%llu", (unsigned long long)first,
                            (unsigned long long)(first + length - 1), (unsigned long long)size);
        http_reply_header(c->http, "Content-Range", part == NULL ? "" : part);
    }
    blob_reply(c->http, r == RANGE_PART ? 206 : 200, stream, first, length);
}

/* 'kind' names the file in the audit log. */
static void send_artifact(struct call *c, const Cs__Store__RequestRecord *record,
                          const Cs__Common__Artifact *artifact, const char *kind)
{
    struct cs_err err = {0};
    struct cs_blob_info info;
    const enum cs_rc rc = cs_blob_stat(c->g->blobs, artifact->blob, &info, &err);
    if (rc == CS_OK)
        send_range(c, record, artifact, kind, info.size);
    else
        answer_unreadable(c, rc, &err);
}

static void answer_not_ready(struct call *c, const struct found_request *f, const char *advice)
{
    answer_problem(c, 400, "artifact.not_ready", NULL,
                   "the artifact is not available; the request status is %s%s",
                   request_status(request_state(f)), advice);
}

/* Jenkins asks for the file however the request ended: this is all that its log shows. */
static void answer_not_signed(struct call *c, const struct found_request *f)
{
    const Cs__Events__State state = request_state(f);
    const char *page = request_page(c, NULL, c->route.request);
    const char *why = f->r == NULL || f->r->failure == NULL ? "" : f->r->failure->message;
    if (request_final(state))
        answer_problem(c, 400, "artifact.not_ready", NULL,
                       "nothing was signed; see %s for the cause, fix it and submit the file "
                       "again; the request status is %s%s%s",
                       page, request_status(state), why[0] == '\0' ? "" : ": ", why);
    else
        answer_not_ready(c, f, "; try again when it is Completed");
}

void handle_signed_download(struct call *c)
{
    struct found_request f;
    if (!request_load(c, &f))
        return;
    call_release_db(c);
    if (f.r != NULL && f.r->signed_artifact != NULL)
        send_artifact(c, f.r, f.r->signed_artifact, "signed");
    else if (hash_payload_has(&f, true))
        hash_payload_send(c, &f, true);
    else
        answer_not_signed(c, &f);
}

void handle_unsigned_download(struct call *c)
{
    struct found_request f;
    if (!request_load(c, &f))
        return;
    call_release_db(c);
    if (f.r != NULL && f.request->artifact != NULL)
        send_artifact(c, f.r, f.request->artifact, "unsigned");
    else if (hash_payload_has(&f, false))
        hash_payload_send(c, &f, false);
    else
        answer_not_ready(c, &f, "");
}

void handle_build_settings_download(struct call *c)
{
    struct found_request f;
    if (!request_load(c, &f))
        return;
    call_release_db(c);
    if (f.r != NULL && f.request->build_settings != NULL)
        send_artifact(c, f.r, f.request->build_settings, "build-settings");
    else
        answer_not_ready(c, &f, "");
}
