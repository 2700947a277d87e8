/* Records the SHA-256 that each file inside an artifact has after signing; see sign.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hex.h"
#include "base/log.h"
#include "base/str.h"
#include "codec/failure.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "digest_request.h"
#include "format/msix/contents.h"
#include "inspect/children.h"
#include "sign.h"
#include "signature/signature.h"

#include "proto/files.pb-c.h"

enum { TIMEOUT_MS = 600000, MAX_SIGNATURE = 1 << 20, BLOB_NAME = 160 };

static enum cs_rc add_file(struct cs_arena *a, Cs__Files__SignedFiles *to, const char *item_id,
                           struct cs_bytes sha256, struct cs_err *err)
{
    Cs__Files__SignedFile *f = cs_arena_alloc(a, sizeof(*f));
    const void *copy = cs_arena_memdup(a, sha256.ptr, sha256.len);
    if (f == NULL || copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs__files__signed_file__init(f);
    f->item_id = cs_field_text(item_id);
    f->sha256 = cs_field_data(cs_bytes(copy, sha256.len));
    to->files[to->n_files++] = f;
    return CS_OK;
}

static enum cs_rc read_digests(const struct signing *s, const struct digest_items *items,
                               const Cs__Signer__DigestAnswer **out, struct cs_err *err)
{
    Cs__Signer__DigestRequest q = CS__SIGNER__DIGEST_REQUEST__INIT;
    struct cs_blob_draft room = {.fd = -1};
    struct ProtobufCMessage *m = NULL;
    q.items = items->items;
    q.n_items = items->n;
    CS_TRY(cs_blob_begin(s->h->w->blobs, &room, err));
    const struct child_question question = {.path = s->h->w->digest_path,
                                            .nursery = &s->h->digests,
                                            .verb = "digest",
                                            .in = s->draft.fd,
                                            .out = -1,
                                            .room = room.fd,
                                            .message = &q.base,
                                            .answer = &cs__signer__digest_answer__descriptor,
                                            .timeout_ms = TIMEOUT_MS};
    const enum cs_rc rc = child_ask(&question, s->h->arena, &m, err);
    cs_blob_abort(&room);
    CS_TRY(rc);
    const Cs__Signer__DigestAnswer *answer = (const Cs__Signer__DigestAnswer *)m;
    if (answer->failure != NULL)
        return cs_failure_err(answer->failure, CS_INVALID, err);
    if (answer->n_digests != items->n)
        return cs_err_set(err, CS_INVALID, "the independent verifier omitted files");
    *out = answer;
    return CS_OK;
}

static enum cs_rc add_changed_files(const struct signing *s, Cs__Files__SignedFiles *to,
                                    struct cs_err *err)
{
    const Cs__Evidence__Manifest *m = cs_authorized_manifest(s->authorized);
    const Cs__Signer__DigestAnswer *answer = NULL;
    struct digest_items items;
    CS_TRY(digest_request_items(m, cs_authorized_links(s->authorized), s->h->arena, &items, err));
    if (items.n <= 1)
        return CS_OK;
    CS_TRY(read_digests(s, &items, &answer, err));
    for (size_t i = 1; answer != NULL && i < m->n_items; i++) {
        /* For an app package, the verifier hashes the catalog that it derives, not the signed one.
         */
        if (items.place[i] == SIZE_MAX ||
            cs_bytes_eq(cs_field_bytes(&m->items[i]->name), cs_bytes_str(CS_MSIX_CATALOG)))
            continue;
        const struct cs_bytes now = cs_field_bytes(&answer->digests[items.place[i]]->sha256);
        if (!cs_bytes_eq(now, cs_field_bytes(&m->items[i]->sha256)))
            CS_TRY(add_file(s->h->arena, to, m->items[i]->item_id, now, err));
    }
    return CS_OK;
}

static enum cs_rc add_detached_signature(const struct signing *s, size_t i,
                                         Cs__Files__SignedFiles *to, struct cs_err *err)
{
    CS_AUTO_BUF built = CS_BUF_INIT(MAX_SIGNATURE);
    uint8_t sha256[CS_SHA256_SIZE];
    const struct cs_signature_of of = {
        .authorized = s->authorized, .item = &s->items[i], .digest = s->made[i].digest};
    CS_TRY(cs_signature_build(&of, s->made[i].value, s->made[i].token, &built, err));
    cs_sha256(built.ptr, built.len, sha256);
    return add_file(s->h->arena, to, s->items[i].item_id, cs_bytes(sha256, sizeof(sha256)), err);
}

enum cs_rc signed_files_list(struct signing *s, struct cs_err *err)
{
    struct cs_err why = {0};
    const size_t n = cs_authorized_manifest(s->authorized)->n_items;
    Cs__Files__SignedFiles *list = &s->signed_files;
    cs__files__signed_files__init(list);
    list->files = cs_arena_alloc(s->h->arena, (n + s->n) * sizeof(*list->files));
    if (list->files == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < s->n; i++) {
        if (s->items[i].output != NULL)
            CS_TRY(add_detached_signature(s, i, list, err));
    }
    const enum cs_rc rc = add_changed_files(s, list, &why);
    if (rc == CS_RETRY || rc == CS_NOMEM)
        return cs_err_code(err, rc, why.code, "%s", why.msg);
    /* The artifact has passed its check, and its files can still be found by their signatures. */
    if (rc != CS_OK)
        cs_log_warn("signed_files.skipped", CS_KS("request", s->job->request_id), CS_KERR(&why));
    return CS_OK;
}

enum cs_rc signed_files_store(struct signing *s, Cs__Results__SigningCompleted *result,
                              struct cs_err *err)
{
    char hex[2 * CS_SHA256_SIZE + 1];
    char name[BLOB_NAME];
    char alias[BLOB_NAME];
    struct cs_bytes bytes;
    if (s->signed_files.n_files == 0)
        return CS_OK;
    uint8_t *sha256 = cs_arena_alloc(s->h->arena, CS_SHA256_SIZE);
    if (sha256 == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    s->signed_files.artifact_sha256 = result->signed_artifact->sha256;
    CS_TRY(cs_message_pack(&s->signed_files.base, s->h->arena, &bytes, err));
    cs_sha256(bytes.ptr, bytes.len, sha256);
    cs_hex_encode(sha256, CS_SHA256_SIZE, hex);
    CS_TRY(cs_strf(name, sizeof(name), err, "manifests/%s", hex));
    CS_TRY(cs_strf(alias, sizeof(alias), err, "signatures/%s-files", s->job->job_id));
    CS_TRY(cs_blob_put(s->h->w->blobs, name, bytes, NULL, err));
    CS_TRY(cs_blob_share(s->h->w->blobs, name, alias, err));
    result->signed_files_sha256 = cs_field_data(cs_bytes(sha256, CS_SHA256_SIZE));
    return CS_OK;
}
