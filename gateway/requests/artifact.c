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

static void record_download(struct call *c, const Cs__Store__RequestRecord *r)
{
    const char *file = c->route.id == ROUTE_SIGNED     ? "signed"
                       : c->route.id == ROUTE_SETTINGS ? "build-settings"
                                                       : "unsigned";
    if (strcmp(http_method(c->http), "HEAD") != 0)
        activity_record_download(c, r, file);
}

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
                       const Cs__Common__Artifact *artifact, uint64_t size)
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
    record_download(c, record);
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

static void send_artifact(struct call *c, const Cs__Store__RequestRecord *record,
                          const Cs__Common__Artifact *artifact)
{
    struct cs_err err = {0};
    struct cs_blob_info info;
    const enum cs_rc rc = cs_blob_stat(c->g->blobs, artifact->blob, &info, &err);
    if (rc == CS_OK)
        send_range(c, record, artifact, info.size);
    else
        answer_unreadable(c, rc, &err);
}

static const Cs__Common__Artifact *artifact_of(enum route_id route, const struct found_request *f)
{
    if (route == ROUTE_SIGNED)
        return f->r->signed_artifact;
    return route == ROUTE_SETTINGS ? f->request->build_settings : f->request->artifact;
}

/* Jenkins asks for the file however the request ended: this is all that its log shows. */
static void answer_none(struct call *c, const struct found_request *f)
{
    const Cs__Events__State state = request_state(f);
    const char *page = request_page(c, NULL, c->route.request);
    const char *why = f->r == NULL || f->r->failure == NULL ? "" : f->r->failure->message;
    if (c->route.id == ROUTE_SIGNED && request_final(state))
        answer_problem(c, 400, "artifact.not_ready", NULL,
                       "nothing was signed; see %s for the cause, fix it and submit the file "
                       "again; the request status is %s%s%s",
                       page, request_status(state), why[0] == '\0' ? "" : ": ", why);
    else
        answer_problem(c, 400, "artifact.not_ready", NULL,
                       "the artifact is not available; the request status is %s%s",
                       request_status(state),
                       c->route.id == ROUTE_SIGNED ? "; try again when it is Completed" : "");
}

void handle_artifact_download(struct call *c)
{
    struct found_request f;
    if (!request_load(c, &f))
        return;
    call_release_db(c);
    const Cs__Common__Artifact *artifact = f.r == NULL ? NULL : artifact_of(c->route.id, &f);
    if (artifact != NULL)
        send_artifact(c, f.r, artifact);
    else if (c->route.id != ROUTE_SETTINGS && hash_payload_has(&f, c->route.id == ROUTE_SIGNED))
        hash_payload_send(c, &f, c->route.id == ROUTE_SIGNED);
    else
        answer_none(c, &f);
}
