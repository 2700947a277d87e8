/* countersign-parser: the only program that reads artifacts' insides. One job, confined, then gone.
 * "inspect" answers with a manifest, "assemble" writes a signature into a new file.
 * "pfx" reads a PFX file for keyd.
 * "suggest" returns an artifact configuration for a sample file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/file.h"
#include "child_io.h"
#include "codec/failure.h"
#include "codec/field.h"
#include "codec/message.h"
#include "format/format.h"
#include "pfx.h"
#include "plan/plan.h"
#include "plan/suggest.h"
#include "rebuild.h"

#include "proto/signer_internal.pb-c.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { ARENA_MAX = 512 << 20, SUGGESTION_MAX = 16 << 20 };

static const struct cs_root *root_list(Cs__Signer__Root *const *from, size_t n, struct cs_arena *a)
{
    struct cs_root *list = cs_arena_alloc(a, n * sizeof(*list) + 1);
    for (size_t i = 0; list != NULL && i < n; i++)
        list[i] = (struct cs_root){.subject = cs_field_bytes(&from[i]->subject),
                                   .certificate = cs_field_bytes(&from[i]->certificate)};
    return list;
}

static enum cs_rc read_roots(struct cs_arena *a, struct cs_roots *out, struct cs_err *err)
{
    struct stat st;
    struct ProtobufCMessage *m = NULL;
    if (fstat(CHILD_ROOTS, &st) != 0)
        return cs_err_set(err, CS_FATAL, "the parser did not receive the trusted roots");
    const size_t n = (size_t)st.st_size;
    uint8_t *bytes = cs_arena_alloc(a, n);
    if (bytes == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_fd_pread_full(CHILD_ROOTS, bytes, n, 0, err));
    CS_TRY(cs_message_unpack(&cs__signer__roots__descriptor, cs_bytes(bytes, n), a, &m, err));
    const Cs__Signer__Roots *roots = (const Cs__Signer__Roots *)m;
    *out = (struct cs_roots){.code = root_list(roots->code, roots->n_code, a),
                             .n_code = roots->n_code,
                             .stamp = root_list(roots->stamp, roots->n_stamp, a),
                             .n_stamp = roots->n_stamp,
                             .now_ms = cs_now_ms()};
    if (out->code == NULL || out->stamp == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return CS_OK;
}

static enum cs_rc inspect(struct cs_arena *a, struct cs_err *err)
{
    struct cs_roots roots;
    Cs__Signer__InspectAnswer answer = CS__SIGNER__INSPECT_ANSWER__INIT;
    struct cs_failure failure;
    struct ProtobufCMessage *job = NULL;
    struct cs_bytes manifest = {0};
    CS_TRY(child_begin(&cs__jobs__inspection_job__descriptor, a, &job, err));
    CS_TRY(read_roots(a, &roots, err));
    struct cs_spool room = {.fd = CHILD_ROOM, .max = child_room()};
    const struct cs_plan plan = {.artifact = CS_WHOLE(CHILD_IN),
                                 .job = (const Cs__Jobs__InspectionJob *)job,
                                 .roots = &roots,
                                 .room = &room,
                                 .limits = CS_PLAN_LIMITS(room.max)};
    const enum cs_rc rc = cs_plan_make(&plan, a, &manifest, err);
    if (rc == CS_RETRY || rc == CS_NOMEM || rc == CS_FATAL)
        return rc;
    if (rc != CS_OK) {
        cs_failure_of(err, "parser.failed", &failure);
        answer.failure = &failure.message;
    } else {
        answer.manifest.data = cs_arena_memdup(a, manifest.ptr, manifest.len);
        answer.manifest.len = manifest.len;
    }
    return child_answer(&answer.base, a, err);
}

static enum cs_rc suggest(struct cs_arena *a, struct cs_err *err)
{
    Cs__Signer__SuggestAnswer answer = CS__SIGNER__SUGGEST_ANSWER__INIT;
    struct cs_failure failure;
    struct ProtobufCMessage *m = NULL;
    CS_AUTO_BUF xml = CS_BUF_INIT(SUGGESTION_MAX);
    CS_TRY(child_begin(&cs__jobs__inspection_job__descriptor, a, &m, err));
    const Cs__Jobs__InspectionJob *job = (const Cs__Jobs__InspectionJob *)m;
    if (job->artifact == NULL)
        return cs_err_set(err, CS_FATAL, "the parser did not receive the file's name");
    struct cs_spool room = {.fd = CHILD_ROOM, .max = child_room()};
    const struct cs_suggest sample = {.artifact = CS_WHOLE(CHILD_IN),
                                      .name = job->artifact->file_name,
                                      .room = &room,
                                      .limits = CS_PLAN_LIMITS(room.max)};
    const enum cs_rc rc = cs_plan_suggest(&sample, a, &xml, err);
    if (rc == CS_RETRY || rc == CS_NOMEM || rc == CS_FATAL)
        return rc;
    if (rc != CS_OK) {
        cs_failure_of(err, "parser.failed", &failure);
        answer.failure = &failure.message;
    } else {
        answer.configuration_xml = cs_field_data(cs_buf_view(&xml));
    }
    return child_answer(&answer.base, a, err);
}

static enum cs_rc write_signed(const Cs__Signer__AssembleRequest *q, struct cs_arena *a,
                               struct cs_err *err)
{
    struct ProtobufCMessage *m = NULL;
    struct cs_spool out = {.fd = CHILD_OUT};
    struct cs_spool room = {.fd = CHILD_ROOM, .max = child_room()};
    const struct cs_file_slice all = cs_file_slice_of(CHILD_ROOM);
    struct rebuild_signature *signatures =
        cs_arena_alloc(a, (q->n_signatures + 1) * sizeof(*signatures));
    if (signatures == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < q->n_signatures; i++)
        signatures[i] = (struct rebuild_signature){
            .item = q->signatures[i]->item,
            .appended = q->signatures[i]->appended != 0,
            .bytes = cs_file_slice_within(&all, q->signatures[i]->at, q->signatures[i]->size)};
    room.end = all.size; /* behind the signatures */
    CS_TRY(cs_message_unpack(&cs__evidence__manifest__descriptor, cs_field_bytes(&q->manifest), a,
                             &m, err));
    const struct rebuild_plan plan = {.manifest = (const Cs__Evidence__Manifest *)m,
                                      .signatures = signatures,
                                      .n = q->n_signatures,
                                      .room = &room};
    return rebuild_run(&plan, CS_WHOLE(CHILD_IN), &out, err);
}

static enum cs_rc assemble(struct cs_arena *a, struct cs_err *err)
{
    Cs__Signer__AssembleAnswer answer = CS__SIGNER__ASSEMBLE_ANSWER__INIT;
    struct cs_failure failure;
    struct ProtobufCMessage *m = NULL;
    CS_TRY(child_begin(&cs__signer__assemble_request__descriptor, a, &m, err));
    const enum cs_rc rc = write_signed((const Cs__Signer__AssembleRequest *)m, a, err);
    if (rc == CS_RETRY || rc == CS_NOMEM || rc == CS_FATAL)
        return rc;
    if (rc != CS_OK) {
        cs_failure_of(err, "parser.failed", &failure);
        answer.failure = &failure.message;
    }
    return child_answer(&answer.base, a, err);
}

static enum cs_rc run_verb(const char *verb, struct cs_arena *a, struct cs_err *err)
{
    static const struct {
        const char *name;
        enum cs_rc (*run)(struct cs_arena *a, struct cs_err *err);
    } verbs[] = {{"inspect", inspect},
                 {"suggest", suggest},
                 {"assemble", assemble},
                 {"pfx", pfx_run},
                 {"self-test", child_self_test}};
    for (size_t i = 0; i < sizeof(verbs) / sizeof(verbs[0]); i++) {
        if (strcmp(verb, verbs[i].name) == 0)
            return verbs[i].run(a, err);
    }
    return CS_INVALID;
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    struct cs_arena *a = cs_arena_new(ARENA_MAX);
    if (a == NULL || argc != 2)
        return 2;
    const char *verb = child_verb(argv[1]);
    const enum cs_rc rc = run_verb(verb, a, &err);
    if (rc != CS_OK)
        fprintf(stderr, "countersign-parser %s: %s\n", verb, err.msg);
    _exit(rc == CS_OK ? 0 : 1); /* libraries that tidy up would take longer than the job */
}
