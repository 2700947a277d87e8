/* POST SigningRequests: a multipart body that streams into the artifact store while it is hashed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "core/multipart.h"
#include "crypto/hash.h"
#include "handlers.h"
#include "hash_payload.h"
#include "http/answer.h"
#include "keys/freeze.h"
#include "metrics.h"
#include "quota.h"
#include "requests/blob_reply.h"
#include "requests/requests.h"
#include "storage/request_queries.h"
#include "submit_url.h"

#include "proto/events.pb-c.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

/* One text; what all of them may have together, core/event_size.c says. */
enum { MAX_TEXT = 16 * 1024, MAX_FIELD_NAME = 256, MAX_PAIRS = 64 };
enum { MAX_SETTINGS = SUBMISSION_OVERHEAD - (1 << 20) };
static const char settings_field[] = "Origin.BuildData.BuildSettingsFile";

struct upload {
    struct multipart mp;
    struct submission s;
    struct call *c;
    char field[MAX_FIELD_NAME];
    bool in_artifact;
    struct cs_buf text; /* of the field in hand; not all of it when it is too long */
    uint64_t text_size;
    bool in_settings;
    struct cs_buf settings; /* the build settings file, whatever its encoding */
    struct cs_blob_draft draft;
    bool drafted;
    struct cs_sha256_stream *hash;
    const char *awaited_name; /* of a file that comes later */
    const char *awaited_sha256;
    struct submit_url link;
    uint64_t limit;
    uint64_t received; /* of the body */
    struct cs_err err; /* why it cannot be accepted; answered at the end */
    char bad_field[MAX_FIELD_NAME];
};

static enum cs_rc wrong(struct upload *u, const char *field, struct cs_err *err, const char *code,
                        const char *what)
{
    cs_ignore(cs_strf(u->bad_field, sizeof(u->bad_field), NULL, "%s", field), "names are bounded");
    return cs_err_code(err, CS_INVALID, code, "%s: %s", field, what);
}

/* No system lets people see or type a control character in a name, and some do as it says. */
static enum cs_rc check_name(struct upload *u, const char *field, const char *name,
                             struct cs_err *err)
{
    char what[120];
    uint32_t cp = 0;
    for (size_t left = strlen(name), n = 0; left > 0; left -= n) {
        n = cs_utf8_next(name + strlen(name) - left, left, &cp);
        if (cp < ' ' || (cp >= 0x7f && cp < 0xa0)) {
            CS_TRY(cs_strf(what, sizeof(what), err,
                           "the file name contains a control character (U+%04X); rename the file",
                           cp));
            return wrong(u, field, err, "artifact.name", what);
        }
    }
    return CS_OK;
}

static enum cs_rc begin_settings(struct upload *u, const struct multipart_part *p,
                                 struct cs_err *err)
{
    if (u->s.settings_name != NULL)
        return wrong(u, settings_field, err, "settings.twice",
                     "this part appears twice; send it only once");
    CS_TRY(check_name(u, settings_field, p->file_name, err));
    u->in_settings = true;
    u->s.settings_name =
        cs_arena_strdup(u->c->a, p->file_name[0] != '\0' ? p->file_name : "BuildSettingsFile");
    return u->s.settings_name != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static const char *where_the_file_is(enum route_id route)
{
    if (route == ROUTE_LINKED)
        return "omit this part; the gateway downloads the file from the URL";
    return route == ROUTE_EXPECT ? "omit this part; upload the file to the uploadLink afterward"
                                 : "omit this part; the original request's file is used";
}

static enum cs_rc begin_artifact(struct upload *u, const struct multipart_part *p,
                                 struct cs_err *err)
{
    if (u->c->route.id != ROUTE_SUBMIT)
        return wrong(u, "Artifact", err, "artifact.unexpected", where_the_file_is(u->c->route.id));
    if (u->s.has_artifact)
        return wrong(
            u, "Artifact", err, "artifact.twice",
            "the request has two Artifact parts; send one file per request, or a ZIP archive");
    CS_TRY(check_name(u, "Artifact", p->file_name, err));
    CS_TRY(freeze_check_early(u->c, &u->s, err));
    CS_TRY(cs_strf(u->s.file_name, sizeof(u->s.file_name), err, "%s",
                   p->file_name[0] != '\0' ? p->file_name : "artifact"));
    u->s.has_artifact = true;
    u->in_artifact = true;
    u->hash = cs_sha256_stream_new();
    if (u->hash == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_blob_begin(u->c->g->blobs, &u->draft, err));
    u->drafted = true;
    return CS_OK;
}

static enum cs_rc part_begin(void *ctx, const struct multipart_part *p, struct cs_err *err)
{
    struct upload *u = ctx;
    u->in_artifact = false;
    u->in_settings = false;
    u->text.len = 0;
    u->text_size = 0;
    /* Names go into events as they are; nobody could read one that is not UTF-8. */
    if (!cs_utf8_valid(p->name, strlen(p->name)))
        return wrong(u, "name", err, "field.name",
                     "a part's name is not valid UTF-8; send it as UTF-8");
    CS_TRY(cs_strf(u->field, sizeof(u->field), err, "%s", p->name));
    if (strcasecmp(p->name, "Artifact") == 0)
        return begin_artifact(u, p, err);
    if (strcasecmp(p->name, settings_field) == 0)
        return begin_settings(u, p, err);
    return CS_OK;
}

static enum cs_rc part_data(void *ctx, struct cs_bytes piece, struct cs_err *err)
{
    struct upload *u = ctx;
    if (u->in_settings) {
        if (cs_buf_add(&u->settings, piece.ptr, piece.len, err) != CS_OK)
            return wrong(u, settings_field, err, "settings.too_large",
                         "the file is larger than the limit of 4 MB (4194304 bytes); send a "
                         "smaller file, or omit it");
        return CS_OK;
    }
    if (!u->in_artifact) {
        u->text_size += piece.len;
        return u->text_size > MAX_TEXT ? CS_OK : cs_buf_add(&u->text, piece.ptr, piece.len, err);
    }
    u->s.size += piece.len;
    if (u->s.size > u->limit)
        return cs_err_code(err, CS_LIMIT, "artifact.too_large",
                           "the artifact is larger than the limit of %llu bytes; make it smaller, "
                           "or ask an administrator to raise the limit",
                           (unsigned long long)u->limit);
    cs_sha256_stream_add(u->hash, piece.ptr, piece.len);
    return cs_blob_add(&u->draft, piece, u->s.size, err);
}

static enum cs_rc add_pair(struct upload *u, const char *key, const char *value,
                           Cs__Common__KeyValue **list, size_t *n, struct cs_err *err)
{
    Cs__Common__KeyValue *kv = cs_arena_alloc(u->c->a, sizeof(*kv));
    if (*n == MAX_PAIRS)
        return wrong(u, u->field, err, "field.too_many",
                     "too many fields of this kind; send at most 64");
    if (kv == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs__common__key_value__init(kv);
    kv->key = cs_arena_strdup(u->c->a, key);
    kv->value = cs_field_text(value);
    if (kv->key == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    list[(*n)++] = kv;
    return CS_OK;
}

/* "Parameters.name" or "Parameters[name]". */
static enum cs_rc parameter(struct upload *u, const char *value, struct cs_err *err)
{
    char name[MAX_FIELD_NAME];
    const char *from = u->field + strlen("Parameters");
    const size_t n = strlen(from);
    const bool dotted = n >= 2 && from[0] == '.';
    const bool bracketed = n >= 3 && from[0] == '[' && from[n - 1] == ']';
    if (!dotted && !bracketed)
        return wrong(u, u->field, err, "parameter.name",
                     "the field name must have the form Parameters.<name>");
    CS_TRY(
        cs_strf(name, sizeof(name), err, "%.*s", (int)(from[0] == '[' ? n - 2 : n - 1), from + 1));
    return add_pair(u, name, value, u->s.parameters, &u->s.n_parameters, err);
}

static enum cs_rc number(struct upload *u, const char *value, uint32_t *out, struct cs_err *err)
{
    char *end = NULL;
    const unsigned long v = strtoul(value, &end, 10);
    if (value[0] == '\0' || *end != '\0' || v > 30UL * 24 * 3600)
        return wrong(u, u->field, err, "field.number",
                     "must be a number of seconds, up to 30 days");
    *out = (uint32_t)v;
    return CS_OK;
}

static enum cs_rc boolean(struct upload *u, const char *value, bool *out, struct cs_err *err)
{
    *out = strcasecmp(value, "true") == 0;
    if (!*out && strcasecmp(value, "false") != 0 && value[0] != '\0')
        return wrong(u, u->field, err, "field.boolean", "must be true or false");
    return CS_OK;
}

static enum cs_rc link_part(struct upload *u, const char *value, struct cs_err *err)
{
    struct cs_err why = {0};
    char *name = cs_arena_strdup(u->c->a, u->field + strlen(SUBMIT_URL_PART));
    if (name == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (strcasecmp(name, "FileName") == 0)
        u->awaited_name = value[0] != '\0' ? value : NULL;
    else if (strcasecmp(name, "Sha256Hash") == 0)
        u->awaited_sha256 = value;
    else if (submit_url_add_field(&u->link, name, value, &why) != CS_OK)
        return wrong(u, u->field, err, why.code, why.msg);
    return CS_OK;
}

/* An empty value is the same as none. */
static enum cs_rc take_text(struct upload *u, const char *value, struct cs_err *err)
{
    struct submission *s = &u->s;
    const bool again = u->c->route.id == ROUTE_RESUBMIT;
    const bool awaited = u->c->route.id == ROUTE_EXPECT;
    const struct {
        const char *name;
        const char **to; /* NULL: not a part of this route */
    } texts[] = {{"ProjectSlug", &s->project_slug},
                 {"SigningPolicySlug", &s->policy_slug},
                 {"ArtifactConfigurationSlug", &s->configuration_slug},
                 {"SigningPolicyId", &s->policy_id},
                 {"ArtifactConfigurationId", &s->configuration_id},
                 {"Description", &s->description},
                 {"OriginalSigningRequestId", again ? &s->original : NULL},
                 {"UnsignedArtifactMetadata.FileName", awaited ? &u->awaited_name : NULL},
                 {"UnsignedArtifactMetadata.Sha256Hash", awaited ? &u->awaited_sha256 : NULL}};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        if (texts[i].to != NULL && strcasecmp(u->field, texts[i].name) == 0) {
            *texts[i].to = value[0] != '\0' ? value : NULL;
            return CS_OK;
        }
    }
    if (strncasecmp(u->field, "Parameters", 10) == 0)
        return parameter(u, value, err);
    if (strncasecmp(u->field, "Origin.", 7) == 0)
        return add_pair(u, u->field + 7, value, s->origin, &s->n_origin, err);
    if (strcasecmp(u->field, "IsFastSigningRequest") == 0)
        return boolean(u, value, &s->fast, err);
    if (strcasecmp(u->field, "CancellationTimeoutInSeconds") == 0)
        return number(u, value, &s->cancellation_timeout_s, err);
    return wrong(u, u->field, err, "field.unknown",
                 "unknown file part; send the file as the part Artifact");
}

static enum cs_rc too_long(struct upload *u, struct cs_err *err)
{
    char what[80];
    CS_TRY(cs_strf(what, sizeof(what), err,
                   "the text has %llu bytes; the limit is %d, so shorten it",
                   (unsigned long long)u->text_size, MAX_TEXT));
    return wrong(u, u->field, err, "field.too_long", what);
}

/* A field that a form left empty is no file. */
static void end_settings(struct upload *u)
{
    u->in_settings = false;
    u->s.settings = cs_buf_view(&u->settings);
    cs_sha256(u->settings.ptr, u->settings.len, u->s.settings_sha256);
    if (u->settings.len == 0)
        u->s.settings_name = NULL;
}

static enum cs_rc part_end(void *ctx, struct cs_err *err)
{
    struct upload *u = ctx;
    if (u->in_settings) {
        end_settings(u);
        return CS_OK;
    }
    if (u->in_artifact) {
        cs_sha256_stream_final(u->hash, u->s.sha256);
        u->in_artifact = false;
        return CS_OK;
    }
    if (u->text_size > MAX_TEXT)
        return too_long(u, err);
    const char *value = cs_arena_strndup(u->c->a, (const char *)u->text.ptr, u->text.len);
    if (value == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (strlen(value) != u->text.len || !cs_utf8_valid(value, u->text.len))
        return wrong(u, u->field, err, "field.text",
                     "the value is not valid UTF-8 text; send it as UTF-8");
    if (u->c->route.id == ROUTE_LINKED &&
        strncasecmp(u->field, SUBMIT_URL_PART, strlen(SUBMIT_URL_PART)) == 0)
        return link_part(u, value, err);
    return take_text(u, value, err);
}

static void submit_body(struct call *c, struct cs_bytes piece);
static void submit_gone(struct call *c);

static void answer_too_large(struct call *c, const struct upload *u)
{
    answer_problem(c, 413, "artifact.too_large", "Artifact",
                   "the artifact is larger than the limit of %llu bytes; make it smaller, or ask "
                   "an administrator to raise the limit",
                   (unsigned long long)u->limit);
}

static const struct body_sink submit_sink = {.body = submit_body, .gone = submit_gone};

void begin_submit(struct call *c)
{
    const uint64_t limit = quota_max_file_size(c);
    struct upload *u = cs_arena_alloc(c->a, sizeof(*u));
    if (u == NULL) {
        answer_later(c, "out of memory");
        return;
    }
    u->c = c;
    u->limit = limit;
    u->text = CS_BUF_INIT(MAX_TEXT);
    u->settings = CS_BUF_INIT(MAX_SETTINGS);
    u->s.draft = &u->draft;
    u->draft.fd = -1;
    c->upload = u;
    c->sink = &submit_sink;
    const struct multipart_sink sink = {
        .ctx = u, .begin = part_begin, .data = part_data, .end = part_end};
    if (CS_GUARD("gateway-artifact-size") &&
        http_content_length(c->http) > (int64_t)limit + SUBMISSION_OVERHEAD)
        answer_too_large(c, u);
    else if (multipart_init(&u->mp, http_header(c->http, "Content-Type"), &sink, &u->err) != CS_OK)
        answer_error(c, &u->err);
}

/* What nobody will sign is gone before its sender reads why. */
static void drop_draft(struct upload *u)
{
    if (u->drafted && u->draft.fd >= 0)
        cs_blob_abort(&u->draft);
    u->drafted = false;
}

/* After the first mistake the rest is read and dropped, so that the client gets its answer; of
 * what is too large, not all of it. */
static void submit_body(struct call *c, struct cs_bytes piece)
{
    struct upload *u = c->upload;
    u->received += piece.len;
    cs_metric_add(&gateway_metrics[GATEWAY_UPLOADED], CS_NO_LABEL, (int64_t)piece.len);
    if (u->received > u->limit + SUBMISSION_OVERHEAD) {
        drop_draft(u);
        answer_too_large(c, u);
        return;
    }
    if (atomic_load(&c->g->submit.abort_uploads)) {
        drop_draft(u);
        answer_later(c, "this gateway is shutting down");
        return;
    }
    if (u->err.rc != CS_OK)
        return;
    const enum cs_rc rc = multipart_feed(&u->mp, piece, &u->err);
    u->err.rc = rc;
    if (rc != CS_OK)
        drop_draft(u);
    if (rc == CS_LIMIT && strcmp(u->err.code, "artifact.too_large") == 0)
        answer_too_large(c, u);
    else if (strcmp(u->err.code, "signing.frozen") == 0)
        answer_problem(c, 403, u->err.code, NULL, "%s", u->err.msg);
    else if (rc == CS_LIMIT)
        answer_error(c, &u->err);
}

/* A file that comes later has its name and digest already. */
static bool announce(struct call *c, struct upload *u, const char *name, const char *sha256)
{
    struct cs_err err = {0};
    const bool digest =
        u->awaited_sha256 != NULL &&
        cs_hex_decode(u->awaited_sha256, u->s.sha256, sizeof(u->s.sha256), NULL) == CS_OK;
    const char *field = u->awaited_name == NULL ? name : digest ? NULL : sha256;
    if (field == NULL &&
        (check_name(u, name, u->awaited_name, &err) != CS_OK ||
         cs_strf(u->s.file_name, sizeof(u->s.file_name), &err, "%s", u->awaited_name) != CS_OK)) {
        answer_problem(c, 400, "artifact.name", name, "%s", err.msg);
        return false;
    }
    u->s.has_artifact = true;
    u->s.awaited = c->route.id == ROUTE_EXPECT;
    if (field != NULL)
        answer_problem(c, 400, "artifact.missing", field, "%s: %s is required", field,
                       field == name ? "the file name"
                                     : "the file's SHA-256 (64 hexadecimal digits)");
    return field == NULL;
}

static bool complete(struct call *c, struct upload *u)
{
    if (u->err.rc == CS_OK)
        u->err.rc = multipart_finish(&u->mp, &u->err);
    const char *field = u->bad_field[0] != '\0' ? u->bad_field : u->mp.bad_part;
    if (u->err.rc == CS_INVALID && field[0] != '\0') {
        answer_problem(c, 400, u->err.code, field, "%s", u->err.msg);
        return false;
    }
    if (u->err.rc != CS_OK) {
        answer_error(c, &u->err);
        return false;
    }
    if (c->route.id == ROUTE_RESUBMIT)
        return resubmit_fill(c, &u->s);
    if (c->route.id == ROUTE_EXPECT)
        return announce(c, u, "UnsignedArtifactMetadata.FileName",
                        "UnsignedArtifactMetadata.Sha256Hash");
    if (c->route.id == ROUTE_LINKED)
        return announce(c, u, SUBMIT_URL_PART "FileName", SUBMIT_URL_PART "Sha256Hash");
    if (!u->s.has_artifact) {
        answer_problem(c, 400, "artifact.missing", "Artifact",
                       "the request has no file; send it as the part Artifact");
        return false;
    }
    return true;
}

/* One that was found may have come further meanwhile. */
static Cs__Events__State state_of(struct call *c, const struct submitted *done)
{
    Cs__Events__State state = CS__EVENTS__STATE__STATE_RECEIVED;
    struct cs_db *db = NULL;
    Cs__Events__State stored = CS__EVENTS__STATE__STATE_UNSPECIFIED;
    if (!done->again || dbpool_take(c->g->db, &db, NULL) != CS_OK)
        return state;
    if (request_query_state(db, done->request_id, c->a, &stored, NULL) == CS_OK &&
        stored != CS__EVENTS__STATE__STATE_UNSPECIFIED)
        state = stored;
    dbpool_give(c->g->db, db);
    return state;
}

static void answer_created(struct call *c, const struct submitted *done)
{
    const Cs__Events__State state = state_of(c, done);
    json_t *j = json_pack("{s:s,s:s,s:s,s:s}", "signingRequestId", done->request_id, "status",
                          request_status(state), "workflowStatus", request_workflow_status(state),
                          "webLink", request_page(c, NULL, done->request_id));
    if (c->route.id == ROUTE_EXPECT)
        answer_set(j, "uploadLink", request_link(c, done->request_id, "/UploadUnsignedArtifact"));
    http_reply_header(c->http, "Location", request_link(c, done->request_id, ""));
    answer_json(c, 201, j);
}

/* IsFastSigningRequest: the signed file itself is the answer. */
static void answer_fast_file(struct call *c, struct submitted *done)
{
    struct cs_err err = {0};
    struct cs_blob_info info;
    struct cs_blob_stream *stream = NULL;
    const Cs__Events__RequestStateChanged *e = submission_result(c, done);
    if (e == NULL)
        return;
    if (e->signed_artifact == NULL ||
        cs_blob_stat(c->g->blobs, e->signed_artifact->blob, &info, &err) != CS_OK ||
        cs_blob_stream_open(c->g->blobs, e->signed_artifact->blob, 0, info.size, &stream, &err) !=
            CS_OK) {
        answer_later(c, "the signed file is not available yet");
        return;
    }
    http_reply_header(c->http, "Location", request_link(c, done->request_id, ""));
    answer_file_name(c, e->signed_artifact->file_name);
    blob_reply(c->http, 200, stream, 0, info.size);
}

/* A small JSON object is a hash to be signed when it is called payload.json; clients of fast
 * requests call it anything, or nothing. No format that we sign begins with a brace. */
static bool is_hash_payload(const struct upload *u)
{
    char begin[64];
    size_t at = 0;
    if ((!u->s.fast && strcasecmp(u->s.file_name, "payload.json") != 0) || u->s.size >= MAX_TEXT)
        return false;
    const ssize_t n = pread(u->draft.fd, begin, sizeof(begin), 0);
    if (n >= 3 && memcmp(begin, "\xef\xbb\xbf", 3) == 0) /* .NET writes a byte order mark */
        at = 3;
    while ((ssize_t)at < n && isspace((unsigned char)begin[at]))
        at++;
    return (ssize_t)at < n && begin[at] == '{';
}

void handle_submit(struct call *c)
{
    struct upload *u = c->upload;
    struct submitted done = {.request_id = ""};
    if (!complete(c, u)) {
        drop_draft(u);
        return;
    }
    if (u->drafted && is_hash_payload(u)) {
        struct submitted hash = {.request_id = ""};
        if (hash_payload_answer(c, &u->s, u->draft.fd, &hash))
            answer_created(c, &hash);
        drop_draft(u);
        return;
    }
    const bool accepted = c->route.id == ROUTE_LINKED
                              ? submit_url_accept(c, &u->link, &u->s, &done)
                              : submission_accept(c, &u->s, u->s.fast, &done);
    u->drafted = u->draft.fd >= 0;
    if (accepted) {
        if (u->s.fast)
            answer_fast_file(c, &done);
        else
            answer_created(c, &done);
    }
    waiter_free(c->g->requests.waiters, done.waiter);
    drop_draft(u);
}

static void submit_gone(struct call *c)
{
    struct upload *u = c->upload;
    drop_draft(u);
    cs_sha256_stream_free(u->hash);
    cs_buf_done(&u->text);
    cs_buf_done(&u->settings);
}
