/* Handles POST Files/VerifyUpload. Only the sandboxed digest program parses the file. The file has
 * no name in the artifact store, so it is gone when the call ends, even after a crash.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "handlers.h"
#include "http/answer.h"
#include "inspect/children.h"
#include "lookup.h"
#include "submit/quota.h"

#include "proto/files.pb-c.h"

#include <unistd.h>

enum { AT_ONCE = 2, TIMEOUT_MS = 120000, PROGRAM_PATH = 512 };

struct verify_upload {
    int fd;
    uint64_t received;
    uint64_t limit;
    struct cs_err err; /* the first error; the rest of the body is discarded */
};

static void upload_body(struct call *c, struct cs_bytes piece)
{
    struct verify_upload *u = c->upload;
    u->received += piece.len;
    if (u->received > u->limit)
        answer_problem(c, 413, "artifact.too_large", NULL,
                       "the file is larger than the limit of %llu bytes; use 'countersign verify'",
                       (unsigned long long)u->limit);
    else if (u->err.rc == CS_OK)
        u->err.rc = cs_fd_write_all(u->fd, piece.ptr, piece.len, &u->err);
}

static void upload_gone(struct call *c)
{
    struct verify_upload *u = c->upload;
    cs_close_fd(&u->fd);
}

void begin_verify_upload(struct call *c)
{
    static const struct body_sink sink = {.body = upload_body, .gone = upload_gone};
    struct verify_upload *u = cs_arena_alloc(c->a, sizeof(*u));
    if (u == NULL) {
        answer_later(c, "out of memory");
        return;
    }
    *u = (struct verify_upload){.fd = -1, .limit = quota_max_file_size(c)};
    c->upload = u;
    c->sink = &sink;
    u->err.rc = cs_blob_temporary_file(c->g->blobs, &u->fd, &u->err);
}

static enum cs_rc to_list(struct call *c, const ProtobufCBinaryData *from, size_t n,
                          const struct cs_bytes **out, struct cs_err *err)
{
    struct cs_bytes *list = cs_arena_alloc(c->a, (n + 1) * sizeof(*list));
    if (list == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n; i++)
        list[i] = cs_field_bytes(&from[i]);
    *out = list;
    return CS_OK;
}

static enum cs_rc identify(struct call *c, int fd, struct file_digests *out, struct cs_err *err)
{
    const Cs__Files__IdentifyRequest request = CS__FILES__IDENTIFY_REQUEST__INIT;
    struct ProtobufCMessage *m = NULL;
    char program[PROGRAM_PATH];
    CS_AUTO_FD room = -1;
    if (child_path("countersign-digest", program, sizeof(program), NULL) != CS_OK)
        return cs_err_set(err, CS_RETRY,
                          "this gateway cannot read uploads, because countersign-digest is not "
                          "installed beside it; use 'countersign verify'");
    CS_TRY(cs_blob_temporary_file(c->g->blobs, &room, err));
    const struct child_question q = {.path = program,
                                     .verb = "identify",
                                     .in = fd,
                                     .out = -1,
                                     .room = room,
                                     .message = &request.base,
                                     .answer = &cs__files__identify_answer__descriptor,
                                     .timeout_ms = TIMEOUT_MS};
    CS_TRY(child_ask(&q, c->a, &m, err));
    const Cs__Files__IdentifyAnswer *answer = (const Cs__Files__IdentifyAnswer *)m;
    *out = (struct file_digests){.sha256 = cs_field_bytes(&answer->sha256),
                                 .inspected = true,
                                 .n_digests = answer->n_digests,
                                 .n_signatures = answer->n_signatures};
    CS_TRY(to_list(c, answer->digests, answer->n_digests, &out->digests, err));
    return to_list(c, answer->signatures, answer->n_signatures, &out->signatures, err);
}

void handle_verify_upload(struct call *c)
{
    struct verify_upload *u = c->upload;
    struct file_digests file = {.inspected = true};
    if (atomic_fetch_add(&c->g->verify.parsers, 1) >= AT_ONCE)
        u->err.rc = cs_err_code(&u->err, CS_RETRY, "verify.busy",
                                "the gateway is busy reading other files");
    if (u->err.rc == CS_OK)
        u->err.rc = identify(c, u->fd, &file, &u->err);
    atomic_fetch_sub(&c->g->verify.parsers, 1);
    cs_close_fd(&u->fd);
    if (u->err.rc == CS_OK)
        u->err.rc = call_take_db(c, &u->err);
    if (u->err.rc == CS_OK)
        lookup_answer(c, &file);
    else
        answer_error(c, &u->err);
}
