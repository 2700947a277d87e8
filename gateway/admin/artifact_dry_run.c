/* Handles POST ArtifactConfigurations/Trial and ArtifactConfigurations/Suggest. The file goes to
 * the signers' parser, in the same sandbox (signer/DESIGN.md). A trial's result is rendered like a
 * request's contents. Nothing is stored.
 * SPDX-License-Identifier: Apache-2.0 */
#include "artifact_dry_run.h"

#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/failure.h"
#include "core/multipart.h"
#include "handlers.h"
#include "http/answer.h"
#include "inspect/children.h"
#include "inspect/roots.h"
#include "requests/contents_json.h"
#include "submit/quota.h"
#include "summary/summary.h"

#include "proto/jobs.pb-c.h"
#include "proto/signer_internal.pb-c.h"

#include <stdatomic.h>
#include <string.h>
#include <strings.h>

enum {
    AT_ONCE = 2, /* each run takes a core and 256 MiB */
    MAX_TEXT = 1 << 20,
    MAX_PARAMETERS = 64,
    ARENA = 256 << 20,
    TIMEOUT_MS = 120000
};

struct artifact_dry_run {
    char parser[512];
    struct roots *roots;
    atomic_int busy;
};

struct artifact_dry_run *artifact_dry_run_open(const char *trusted_roots)
{
    struct cs_err err = {0};
    struct artifact_dry_run *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return NULL;
    if (child_path("countersign-parser", s->parser, sizeof(s->parser), &err) == CS_OK &&
        roots_open(trusted_roots, "", &s->roots, &err) == CS_OK)
        return s;
    cs_log_warn("samples.off", CS_KS("detail", err.msg));
    artifact_dry_run_close(s);
    return NULL;
}

void artifact_dry_run_close(struct artifact_dry_run *s)
{
    if (s == NULL)
        return;
    roots_close(s->roots);
    cs_free(s);
}

/* --- the body -----------------------------------------------------------------------------------
 */

struct sample {
    struct call *c;
    struct multipart mp;
    char part[MULTIPART_MAX_NAME];
    bool in_file;
    struct cs_buf text; /* the current form field */
    struct cs_blob_draft draft;
    uint64_t limit;
    uint64_t received;
    Cs__Jobs__InspectionJob job;
    Cs__Common__Artifact artifact;
    Cs__Common__KeyValue *parameters[MAX_PARAMETERS];
    struct contents_filter filter;
    struct cs_err err; /* the first error; the rest of the body is discarded */
};

static enum cs_rc part_begin(void *ctx, const struct multipart_part *p, struct cs_err *err)
{
    struct sample *s = ctx;
    s->in_file = strcasecmp(p->name, "Artifact") == 0;
    s->text.len = 0;
    memcpy(s->part, p->name, sizeof(s->part));
    if (!s->in_file)
        return CS_OK;
    if (s->draft.fd >= 0)
        return cs_err_code(err, CS_INVALID, "artifact.twice",
                           "the request has two Artifact parts; send only one");
    s->artifact.file_name =
        cs_arena_strdup(s->c->a, p->file_name[0] != '\0' ? p->file_name : "artifact");
    if (s->artifact.file_name == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    s->job.artifact = &s->artifact;
    return cs_blob_begin(s->c->g->blobs, &s->draft, err);
}

static enum cs_rc part_data(void *ctx, struct cs_bytes piece, struct cs_err *err)
{
    struct sample *s = ctx;
    if (!s->in_file)
        return cs_buf_add(&s->text, piece.ptr, piece.len, err);
    s->artifact.size += piece.len;
    return cs_fd_write_all(s->draft.fd, piece.ptr, piece.len, err);
}

static enum cs_rc add_parameter(struct sample *s, const char *name, char *value, struct cs_err *err)
{
    Cs__Common__KeyValue *kv = cs_arena_alloc(s->c->a, sizeof(*kv));
    char *key = cs_arena_strdup(s->c->a, name);
    if (s->job.n_parameters == MAX_PARAMETERS)
        return cs_err_code(err, CS_INVALID, "field.too_many",
                           "too many parameters; the limit is %d", MAX_PARAMETERS);
    if (kv == NULL || key == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs__common__key_value__init(kv);
    kv->key = key;
    kv->value = value;
    s->parameters[s->job.n_parameters++] = kv;
    return CS_OK;
}

static enum cs_rc part_end(void *ctx, struct cs_err *err)
{
    struct sample *s = ctx;
    if (s->in_file)
        return CS_OK;
    char *text = cs_arena_strndup(s->c->a, (const char *)s->text.ptr, s->text.len);
    if (text == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (strcasecmp(s->part, "Xml") == 0) {
        s->job.configuration_xml = cs_field_data(cs_bytes(text, s->text.len));
        return CS_OK;
    }
    if (strncasecmp(s->part, "Parameters.", 11) == 0)
        return add_parameter(s, s->part + 11, text, err);
    return cs_err_code(
        err, CS_INVALID, "field.unknown",
        "%s: unknown form part; the valid parts are Xml, Artifact and Parameters.<name>", s->part);
}

static void sample_body(struct call *c, struct cs_bytes piece)
{
    struct sample *s = c->upload;
    s->received += piece.len;
    if (s->received > s->limit + SUBMISSION_OVERHEAD && CS_GUARD("gateway-sample-size"))
        answer_problem(c, 413, "artifact.too_large", "Artifact",
                       "the file is larger than the limit of %llu bytes",
                       (unsigned long long)s->limit);
    else if (s->err.rc == CS_OK)
        s->err.rc = multipart_feed(&s->mp, piece, &s->err);
}

static void sample_gone(struct call *c)
{
    struct sample *s = c->upload;
    if (s->draft.fd >= 0)
        cs_blob_abort(&s->draft);
    cs_buf_done(&s->text);
}

static const struct body_sink sample_sink = {.body = sample_body, .gone = sample_gone};

void begin_artifact_dry_run(struct call *c)
{
    struct sample *s = cs_arena_alloc(c->a, sizeof(*s));
    if (s == NULL) {
        answer_later(c, "out of memory");
        return;
    }
    cs__jobs__inspection_job__init(&s->job);
    cs__common__artifact__init(&s->artifact);
    s->job.parameters = s->parameters;
    s->c = c;
    s->text = CS_BUF_INIT(MAX_TEXT);
    s->draft.fd = -1;
    s->limit = quota_max_file_size(c);
    c->upload = s;
    c->sink = &sample_sink;
    const struct multipart_sink sink = {
        .ctx = s, .begin = part_begin, .data = part_data, .end = part_end};
    if (c->g->admin.dry_runs == NULL)
        answer_later(c,
                     "this gateway cannot test sample files; see samples.off in its service log");
    else if (multipart_init(&s->mp, http_header(c->http, "Content-Type"), &sink, &s->err) != CS_OK)
        answer_error(c, &s->err);
}

/* --- the response ----------------------------------------------------------------------------- */

/* Runs the parser on the sample file. 'q' supplies the verb and the type of the response. */
static enum cs_rc run_parser(struct sample *s, struct child_question q, struct cs_arena *a,
                             struct ProtobufCMessage **out, struct cs_err *err)
{
    struct artifact_dry_run *all = s->c->g->admin.dry_runs;
    struct cs_blob_draft room = {.fd = -1};
    CS_AUTO_FD roots = -1;
    CS_TRY(roots_now(all->roots, &roots, err));
    CS_TRY(cs_blob_begin(s->c->g->blobs, &room, err));
    q.path = all->parser;
    q.in = s->draft.fd;
    q.out = roots;
    q.room = room.fd;
    q.message = &s->job.base;
    q.timeout_ms = TIMEOUT_MS;
    const enum cs_rc rc = child_ask(&q, a, out, err);
    cs_blob_abort(&room);
    return rc;
}

static enum cs_rc inspect_to_json(struct sample *s, struct cs_arena *a, json_t *j,
                                  struct cs_err *err)
{
    const struct child_question q = {.verb = "inspect",
                                     .answer = &cs__signer__inspect_answer__descriptor};
    struct ProtobufCMessage *m = NULL;
    struct cs_summary survey;
    CS_TRY(run_parser(s, q, a, &m, err));
    const Cs__Signer__InspectAnswer *answer = (const Cs__Signer__InspectAnswer *)m;
    if (answer->failure != NULL)
        return cs_failure_err(answer->failure, CS_INVALID, err);
    CS_TRY(cs_summary_read(cs_field_bytes(&answer->manifest), NULL, a, &survey, err));
    return contents_json_add(s->c, j, &survey, &s->filter, err);
}

static enum cs_rc suggest_to_json(struct sample *s, struct cs_arena *a, json_t *j,
                                  struct cs_err *err)
{
    const struct child_question q = {.verb = "suggest",
                                     .answer = &cs__signer__suggest_answer__descriptor};
    struct ProtobufCMessage *m = NULL;
    CS_TRY(run_parser(s, q, a, &m, err));
    const Cs__Signer__SuggestAnswer *answer = (const Cs__Signer__SuggestAnswer *)m;
    if (answer->failure != NULL)
        return cs_failure_err(answer->failure, CS_INVALID, err);
    json_t *xml =
        json_stringn((const char *)answer->configuration_xml.data, answer->configuration_xml.len);
    if (json_object_set_new(j, "xml", xml) != 0)
        return cs_err_code(err, CS_INVALID, "suggest.encoding",
                           "cannot generate a configuration because a file name in the sample is "
                           "not valid UTF-8; rename the file");
    return CS_OK;
}

static bool finish_body(struct sample *s)
{
    if (s->err.rc == CS_OK)
        s->err.rc = multipart_finish(&s->mp, &s->err);
    if (s->err.rc != CS_OK)
        answer_error(s->c, &s->err);
    return s->err.rc == CS_OK;
}

/* Answers the call with the members that 'fill' adds. At most AT_ONCE calls run the parser. */
static void answer_from_parser(struct sample *s,
                               enum cs_rc (*fill)(struct sample *, struct cs_arena *, json_t *,
                                                  struct cs_err *))
{
    struct call *c = s->c;
    struct cs_err err = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    if (a == NULL) {
        answer_later(c, "out of memory");
        return;
    }
    json_t *j = json_object();
    if (atomic_fetch_add(&c->g->admin.dry_runs->busy, 1) < AT_ONCE)
        err.rc = fill(s, a, j, &err);
    else
        cs_ignore(cs_err_code(&err, CS_RETRY, "sample.busy",
                              "the gateway is busy testing other sample files"),
                  "the error is reported below");
    atomic_fetch_sub(&c->g->admin.dry_runs->busy, 1);
    if (err.rc == CS_OK) {
        answer_json(c, 200, j);
        return;
    }
    json_decref(j);
    answer_error(c, &err);
}

void handle_artifact_dry_run(struct call *c)
{
    struct sample *s = c->upload;
    if (!finish_body(s))
        return;
    if (s->job.artifact == NULL || s->job.configuration_xml.len == 0)
        answer_problem(c, 400, "field.missing", s->job.artifact == NULL ? "Artifact" : "Xml",
                       "a required part is missing; send the file as the part Artifact and the "
                       "artifact configuration as the part Xml");
    else if (contents_json_read_filter(c, &s->filter))
        answer_from_parser(s, inspect_to_json);
}

void handle_artifact_suggestion(struct call *c)
{
    struct sample *s = c->upload;
    if (!finish_body(s))
        return;
    if (s->job.artifact == NULL)
        answer_problem(c, 400, "field.missing", "Artifact",
                       "a required part is missing; send the file as the part Artifact");
    else
        answer_from_parser(s, suggest_to_json);
}
