/* From signatures to the signed artifact: what goes into each file, the new artifact, the second
 * implementation's check, the blob.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/failpoint.h"
#include "base/file.h"
#include "base/file_slice.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/failure.h"
#include "codec/field.h"
#include "crypto/hash.h"
#include "digest_request.h"
#include "inspect/children.h"
#include "sign.h"
#include "signature/signature.h"

#include "proto/signer_internal.pb-c.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
    ASSEMBLE_TIMEOUT_MS = 600000,
    MAX_CONTAINER = 1 << 20,
    READ_CHUNK = 1 << 16,
    BLOB_NAME = 160
};

static enum cs_rc nomem(struct cs_err *err)
{
    return cs_err_set(err, CS_NOMEM, "out of memory");
}

/* --- a level ------------------------------------------------------------------------------------
 */

/* Puts the i-th item's signature where the child finds it. */
static enum cs_rc place(const struct signing *s, size_t i, struct cs_spool *room,
                        Cs__Signer__PlacedSignature **out, struct cs_err *err)
{
    CS_AUTO_BUF built = CS_BUF_INIT(MAX_CONTAINER);
    const struct signed_item *made = &s->made[i];
    const struct cs_signature_of of = {
        .authorized = s->authorized, .item = &s->items[i], .digest = made->digest};
    Cs__Signer__PlacedSignature *p = cs_arena_alloc(s->h->arena, sizeof(*p));
    if (p == NULL)
        return nomem(err);
    cs__signer__placed_signature__init(p);
    CS_TRY(cs_signature_build(&of, made->value, made->token, &built, err));
    p->item = (uint32_t)s->items[i].at;
    p->appended = i > 0 && s->items[i - 1].at == s->items[i].at;
    p->at = room->end;
    p->size = built.len;
    CS_TRY(cs_spool_add(room, built.ptr, built.len, err));
    *out = p;
    return CS_OK;
}

static enum cs_rc place_all(const struct signing *s, unsigned level, struct cs_spool *room,
                            Cs__Signer__AssembleRequest *q, struct cs_err *err)
{
    q->signatures = cs_arena_alloc(s->h->arena, s->n * sizeof(*q->signatures));
    if (q->signatures == NULL)
        return nomem(err);
    for (size_t i = 0; i < s->n; i++) {
        if (s->items[i].level == level)
            CS_TRY(place(s, i, room, &q->signatures[q->n_signatures++], err));
    }
    return CS_OK;
}

/* The artifact's own signature goes in without unpacking anything: then the room is a little
 * memory that is only read, and the child can write no more than a new file of about the
 * artifact's size. */
static bool is_own_signature(const struct signing *s, unsigned level)
{
    for (size_t i = 0; i < s->n; i++) {
        if (s->items[i].level == level && s->items[i].at != 0)
            return false;
    }
    return true;
}

static int for_reading(int room)
{
    char path[64];
    return cs_strf(path, sizeof(path), NULL, "/proc/self/fd/%d", room) == CS_OK
               ? open(path, O_RDONLY | O_CLOEXEC)
               : -1;
}

static enum cs_rc write_level(struct signing *s, unsigned level, int room_fd, struct cs_err *err)
{
    Cs__Signer__AssembleRequest q = CS__SIGNER__ASSEMBLE_REQUEST__INIT;
    struct cs_spool room = {.fd = room_fd};
    struct ProtobufCMessage *m = NULL;
    q.manifest = cs_field_data(s->manifest);
    CS_TRY(place_all(s, level, &room, &q, err));
    CS_AUTO_FD reading = is_own_signature(s, level) ? for_reading(room_fd) : -1;
    const struct child_question question = {.path = s->h->w->parser_path,
                                            .nursery = &s->h->parsers,
                                            .verb = "assemble",
                                            .in = s->current >= 0 ? s->current : s->artifact,
                                            .out = s->draft.fd,
                                            .room = reading >= 0 ? reading : room_fd,
                                            .message = &q.base,
                                            .answer = &cs__signer__assemble_answer__descriptor,
                                            .timeout_ms = ASSEMBLE_TIMEOUT_MS};
    CS_TRY(child_ask(&question, s->h->arena, &m, err));
    const Cs__Common__Failure *f = ((const Cs__Signer__AssembleAnswer *)m)->failure;
    return f == NULL ? CS_OK : cs_failure_err(f, CS_INVALID, err);
}

static enum cs_rc draft_level(struct signing *s, unsigned level, struct cs_err *err)
{
    struct cs_blob_draft room = {.fd = -1};
    CS_TRY(cs_blob_begin(s->h->w->blobs, &s->draft, err));
    s->drafted = true;
    CS_AUTO_FD memory = is_own_signature(s, level) ? memfd_create("signature", MFD_CLOEXEC) : -1;
    if (memory >= 0)
        return write_level(s, level, memory, err);
    CS_TRY(cs_blob_begin(s->h->w->blobs, &room, err));
    const enum cs_rc rc = write_level(s, level, room.fd, err);
    cs_blob_abort(&room);
    return rc;
}

static enum cs_rc level_name(const struct signing *s, unsigned level, char out[BLOB_NAME],
                             struct cs_err *err)
{
    return cs_strf(out, BLOB_NAME, err, "levels/%s-%u", s->job->job_id, level);
}

/* Commits the level and opens it. The draft is reused if it became the blob, which saves a remote
 * store the download. */
static enum cs_rc commit_level(struct signing *s, const char *name, int *fd, struct cs_err *err)
{
    uint64_t size = 0;
    bool existed = false;
    CS_AUTO_FD draft = cs_blobs_remote(s->h->w->blobs) ? for_reading(s->draft.fd) : -1;
    CS_FAILPOINT("signer.level.before_commit");
    CS_TRY(cs_blob_commit(s->h->w->blobs, &s->draft, name, &existed, err));
    s->drafted = false;
    CS_FAILPOINT("signer.level.committed");
    if (existed || draft < 0)
        return cs_blob_open(s->h->w->blobs, name, fd, &size, err);
    *fd = draft;
    draft = -1;
    return CS_OK;
}

/* What the next level is signed over must be the same in every try. */
static enum cs_rc open_level(struct signing *s, unsigned level, struct cs_err *err)
{
    char name[BLOB_NAME];
    uint64_t size = 0;
    int fd = -1;
    CS_TRY(level_name(s, level, name, err));
    enum cs_rc rc = cs_blob_open(s->h->w->blobs, name, &fd, &size, err);
    if (rc == CS_NOT_FOUND) {
        CS_TRY(draft_level(s, level, err));
        rc = commit_level(s, name, &fd, err);
    }
    CS_TRY(rc);
    cs_close_fd(&s->current);
    s->current = fd;
    return CS_OK;
}

enum cs_rc assemble_level(struct signing *s, unsigned level, struct cs_err *err)
{
    return level + 1 < cs_authorized_levels(s->authorized) ? open_level(s, level, err)
                                                           : draft_level(s, level, err);
}

void assemble_forget(struct signing *s)
{
    char name[BLOB_NAME];
    const unsigned levels = s->authorized == NULL ? 0 : cs_authorized_levels(s->authorized);
    for (unsigned level = 0; level + 1 < levels; level++) {
        if (level_name(s, level, name, NULL) == CS_OK)
            cs_ignore(cs_blob_remove(s->h->w->blobs, name, NULL), "the job is over without it");
    }
}

/* --- the end ------------------------------------------------------------------------------------
 */

/* The output is judged by code that did not write it. */
static enum cs_rc verify_here(const struct signing *s, struct cs_err *err)
{
    Cs__Signer__DigestRequest q = CS__SIGNER__DIGEST_REQUEST__INIT;
    struct digest_items items;
    struct ProtobufCMessage *m = NULL;
    struct digest_signature *made = cs_arena_alloc(s->h->arena, s->n * sizeof(*made));
    uint8_t *hashes = cs_arena_alloc(s->h->arena, s->n * CS_SHA256_SIZE);
    if (made == NULL || hashes == NULL)
        return nomem(err);
    for (size_t i = 0; i < s->n; i++) {
        uint8_t *sha256 = hashes + i * CS_SHA256_SIZE;
        cs_sha256(s->made[i].value.ptr, s->made[i].value.len, sha256);
        made[i] = (struct digest_signature){.value_sha256 = cs_bytes(sha256, CS_SHA256_SIZE),
                                            .digest = s->made[i].digest};
    }
    CS_TRY(digest_request_items(cs_authorized_manifest(s->authorized),
                                cs_authorized_links(s->authorized), s->h->arena, &items, err));
    CS_TRY(digest_request_verify(s->authorized, &items, made, s->h->arena, &q, err));
    const struct child_question question = {.path = s->h->w->digest_path,
                                            .nursery = &s->h->digests,
                                            .verb = "verify",
                                            .in = s->draft.fd,
                                            .out = s->artifact,
                                            .message = &q.base,
                                            .answer = &cs__signer__digest_answer__descriptor,
                                            .timeout_ms = ASSEMBLE_TIMEOUT_MS};
    CS_TRY(child_ask(&question, s->h->arena, &m, err));
    const Cs__Common__Failure *f = ((const Cs__Signer__DigestAnswer *)m)->failure;
    return f == NULL ? CS_OK : cs_err_code(err, CS_DENIED, f->code, "%.400s", f->message);
}

/* An artifact with several items is keyd's to judge, by what it made itself; a single file is
 * checked here, where several are at once. */
static enum cs_rc verify(const struct signing *s, struct cs_err *err)
{
    struct cs_err why = {0};
    const struct keyd_job job = {.bundle = s->bundle,
                                 .manifest = s->manifest,
                                 .request_id = s->job->request_id,
                                 .job_id = s->job->job_id,
                                 .item_id = s->items[0].item_id,
                                 .artifact = s->artifact,
                                 .current = s->draft.fd,
                                 .made = s->envelopes,
                                 .n_made = s->n_envelopes};
    const enum cs_rc rc = cs_authorized_manifest(s->authorized)->rules == 0
                              ? verify_here(s, &why)
                              : keyd_client_check(s->h->w->keyd, &job, &why);
    if (rc == CS_OK || (rc == CS_DENIED && !CS_GUARD("signer-verify-output")))
        return CS_OK;
    return cs_err_code(err, rc, why.code, "the signed file does not verify: %.400s", why.msg);
}

static enum cs_rc hash_file(int fd, uint8_t sha256[CS_SHA256_SIZE], uint64_t *size,
                            struct cs_err *err)
{
    CS_AUTO(cs_sha256_stream) stream = cs_sha256_stream_new();
    CS_CLEANUP(cs_free_voidp) uint8_t *chunk = cs_calloc(1, READ_CHUNK);
    if (stream == NULL || chunk == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (*size = 0;;) {
        const ssize_t n = pread(fd, chunk, READ_CHUNK, (off_t)*size);
        if (n < 0)
            return cs_err_set(err, CS_RETRY, "the signed file cannot be read back");
        if (n == 0)
            break;
        cs_sha256_stream_add(stream, chunk, (size_t)n);
        *size += (uint64_t)n;
    }
    cs_sha256_stream_final(stream, sha256);
    return CS_OK;
}

static enum cs_rc publish_blob(struct signing *s, Cs__Common__Artifact *out, struct cs_err *err)
{
    uint8_t sha256[CS_SHA256_SIZE];
    char hex[2 * CS_SHA256_SIZE + 1];
    CS_TRY(hash_file(s->draft.fd, sha256, &out->size, err));
    cs_hex_encode(sha256, sizeof(sha256), hex);
    out->sha256.data = cs_arena_memdup(s->h->arena, sha256, sizeof(sha256));
    out->sha256.len = sizeof(sha256);
    out->file_name = s->job->artifact->file_name;
    out->blob =
        cs_arena_printf(s->h->arena, "%s/%s/%s", s->job->organization_id, s->job->request_id, hex);
    if (out->sha256.data == NULL || out->blob == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_FAILPOINT("signer.artifact.before_commit");
    CS_TRY(cs_blob_commit(s->h->w->blobs, &s->draft, out->blob, NULL, err));
    s->drafted = false;
    CS_FAILPOINT("signer.artifact.committed");
    return CS_OK;
}

/* The result of a request that only verifies is the submitted file, if that is still intact. */
static enum cs_rc return_unchanged(const struct signing *s, Cs__Common__Artifact *out,
                                   struct cs_err *err)
{
    uint8_t sha256[CS_SHA256_SIZE];
    uint64_t size = 0;
    CS_TRY(hash_file(s->artifact, sha256, &size, err));
    if (!cs_bytes_eq(cs_bytes(sha256, sizeof(sha256)),
                     cs_authorized_artifact_sha256(s->authorized)))
        return cs_err_code(err, CS_DENIED, "artifact.changed",
                           "the artifact in the store does not match the one that was submitted");
    *out = *s->job->artifact;
    return CS_OK;
}

enum cs_rc assemble_end(struct signing *s, Cs__Common__Artifact *out, struct cs_err *err)
{
    if (s->n == 0)
        return return_unchanged(s, out, err);
    CS_TRY(verify(s, err));
    CS_TRY(signed_files_list(s, err));
    return publish_blob(s, out, err);
}
