/* Stores evidence bundles as blobs, and splits those of hash requests in two; see evidence.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "evidence.h"

#include "base/hex.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "evidence_writer.h"
#include "store/revisions.h"
#include "txn/store.h"

#include <string.h>

enum { AUTHORIZATION_ROOM = 8 * 1024 };

/* The stored policy and certificate that hash requests share. They are the last fields of a
 * bundle, so appending their encoding to that of the other fields gives the whole bundle. */
struct shared {
    struct shared *next;
    Cs__Evidence__EvidenceBundle part;
    struct cs_bytes bytes;
    uint8_t sha256[CS_SHA256_SIZE];
};

/* The bundle does not contain the manifest, which is a separate blob. */
enum cs_rc evidence_bundle(struct batch *b, const struct request *q,
                           Cs__Evidence__EvidenceBundle **out, struct cs_err *err)
{
    const Cs__Store__RequestRecord *r = q->r;
    Cs__Evidence__EvidenceBundle *e = cs_arena_alloc(b->a, sizeof(*e));
    ProtobufCBinaryData *invitations =
        cs_arena_alloc(b->a, (r->n_votes + 1) * sizeof(*invitations));
    ProtobufCBinaryData *decisions = cs_arena_alloc(b->a, (r->n_votes + 1) * sizeof(*decisions));
    if (e == NULL || invitations == NULL || decisions == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs__evidence__evidence_bundle__init(e);
    e->invitations = invitations;
    e->decisions = decisions;
    for (size_t i = 0; i < r->n_votes; i++) {
        decisions[e->n_decisions++] = r->votes[i]->envelope;
        for (size_t k = 0; k < r->n_invitations; k++) {
            if (r->votes[i]->invitation_id[0] != '\0' &&
                strcmp(r->invitations[k]->invitation_id, r->votes[i]->invitation_id) == 0)
                invitations[e->n_invitations++] = r->invitations[k]->envelope;
        }
    }
    e->request = r->request_envelope;
    e->inspection = r->inspection_envelope;
    e->authorization = r->authorization_envelope;
    e->policy = r->policy_envelope;
    e->certificate = r->certificate_envelope;
    *out = e;
    return CS_OK;
}

static enum cs_rc store_blob(const struct sched *s, const char *name, struct cs_bytes bytes,
                             struct cs_err *err)
{
    struct cs_blob_info existing;
    if (s->evidence_writer != NULL)
        return evidence_writer_store(s->evidence_writer, name, bytes, err);
    if (cs_blob_stat(s->blobs, name, &existing, NULL) == CS_OK && existing.size == bytes.len)
        return CS_OK;
    return cs_blob_put(s->blobs, name, bytes, NULL, err);
}

static enum cs_rc store_bundle(struct batch *b, const uint8_t sha256[CS_SHA256_SIZE],
                               struct cs_bytes bytes, struct cs_err *err)
{
    char hex[2 * CS_SHA256_SIZE + 1];
    struct cs_err why = {0};
    cs_hex_encode(sha256, CS_SHA256_SIZE, hex);
    const char *name = cs_arena_printf(b->a, "evidence/%s", hex);
    if (name == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = store_blob(b->s, name, bytes, &why);
    if (rc == CS_OK)
        return CS_OK;
    return cs_err_code(
        err, rc, why.code[0] != '\0' ? why.code : "blob.store", /* selects the readiness check */
        "artifact store error: %s", why.msg);
}

static bool is_carried(const struct request *q)
{
    return q->r->is_hash && q->r->request_envelope.len + AUTHORIZATION_ROOM <= CS_CARRIED_MAX;
}

static bool bytes_equal(const ProtobufCBinaryData *a, const ProtobufCBinaryData *b)
{
    return cs_bytes_eq(cs_field_bytes(a), cs_field_bytes(b));
}

/* Checks the store once per batch instead of caching the result, because the store may have been
 * restored from a backup. */
static enum cs_rc store_shared_part(struct batch *b, const Cs__Store__RequestRecord *r,
                                    const struct shared **out, struct cs_err *err)
{
    struct shared *s = b->shared;
    while (s != NULL && !(bytes_equal(&s->part.policy, &r->policy_envelope) &&
                          bytes_equal(&s->part.certificate, &r->certificate_envelope)))
        s = s->next;
    if (s == NULL) {
        if ((s = cs_arena_alloc(b->a, sizeof(*s))) == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        cs__evidence__evidence_bundle__init(&s->part);
        s->part.policy = r->policy_envelope;
        s->part.certificate = r->certificate_envelope;
        CS_TRY(cs_message_pack(&s->part.base, b->a, &s->bytes, err));
        cs_sha256(s->bytes.ptr, s->bytes.len, s->sha256);
        CS_TRY(store_bundle(b, s->sha256, s->bytes, err));
        s->next = b->shared;
        b->shared = s;
    }
    *out = s;
    return CS_OK;
}

bool evidence_is_ready(struct batch *b, const struct request *q)
{
    const struct shared *s = NULL;
    struct cs_err err = {0};
    return is_carried(q) && store_shared_part(b, q->r, &s, &err) == CS_OK;
}

/* Reloads the certificate's envelope if the request kept only its revision. The authorization
 * covers exactly this envelope, so keyd detects a row that was altered. */
static enum cs_rc reload_certificate(struct batch *b, Cs__Store__RequestRecord *r,
                                     struct cs_err *err)
{
    struct cs_revision stored;
    if (r->certificate_envelope.len > 0 || r->certificate_revision == 0)
        return CS_OK;
    CS_TRY(cs_revision_envelope(b->s->db, r->certificate_id, r->certificate_revision, b->a, &stored,
                                err));
    if (!stored.found)
        return cs_err_code(err, CS_NOT_FOUND, "configuration.missing",
                           "the certificate that the request was authorized with no longer exists; "
                           "submit the request again");
    r->certificate_envelope = cs_field_data(stored.envelope);
    return CS_OK;
}

enum cs_rc evidence_store(struct batch *b, struct request *q, struct inline_evidence *out,
                          struct cs_err *err)
{
    Cs__Evidence__EvidenceBundle *e = NULL;
    const struct shared *s = NULL;
    struct cs_bytes parts[2] = {{0}};
    uint8_t *sha256 = cs_arena_alloc(b->a, CS_SHA256_SIZE);
    if (sha256 == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(store_seal(b, err));
    CS_TRY(reload_certificate(b, q->r, err));
    CS_TRY(evidence_bundle(b, q, &e, err));
    if (is_carried(q)) {
        CS_TRY(store_shared_part(b, q->r, &s, err));
        e->policy = e->certificate = (ProtobufCBinaryData){0};
        parts[1] = s->bytes;
    }
    CS_TRY(cs_message_pack(&e->base, b->a, &parts[0], err));
    cs_sha256_parts(parts, 2, sha256);
    *out = (struct inline_evidence){.own = {0}};
    if (s == NULL)
        CS_TRY(store_bundle(b, sha256, parts[0], err));
    else
        *out = (struct inline_evidence){parts[0], cs_bytes(s->sha256, sizeof(s->sha256))};
    q->r->evidence_sha256 = cs_field_data(cs_bytes(sha256, CS_SHA256_SIZE));
    return CS_OK;
}
