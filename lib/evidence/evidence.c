/* Runs the steps in order and, only when all hold, makes a cs_authorized.
 * SPDX-License-Identifier: Apache-2.0 */
#include "evidence/evidence.h"

#include "base/mem.h"
#include "chain.h"
#include "codec/message.h"

#include <string.h>

/* The manifest of the largest artifact we accept (20,000 items, all signed) takes about 60 MiB when
 * parsed. */
enum { EVIDENCE_ARENA = 256 << 20, EVIDENCE_MAX_BUNDLE = 8 << 20 };

struct cs_authorized {
    struct cs_arena *arena;
    struct cs_bytes bundle; /* this and the manifest are the copies that were verified */
    struct cs_bytes manifest;
    struct chain c;
    struct cs_bytes *certificates;
    struct chain_items items;
};

void cs_authorized_free(struct cs_authorized *a)
{
    if (a == NULL)
        return;
    cs_arena_free(a->arena);
    cs_free(a);
}

void cs_authorized_freep(struct cs_authorized **a)
{
    cs_authorized_free(*a);
    *a = NULL;
}

static enum cs_rc run_chain(struct chain *c, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    CS_TRY(cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, c->q->bundle, c->arena, &m,
                             err));
    c->bundle = (const Cs__Evidence__EvidenceBundle *)m;
    CS_TRY(chain_request(c, err));
    CS_TRY(chain_policy(c, err));
    CS_TRY(chain_certificate(c, err));
    CS_TRY(chain_floor(c, err));
    CS_TRY(chain_content(c, err));
    CS_TRY(chain_authorization(c, err));
    CS_TRY(chain_approvals(c, err));
    CS_TRY(chain_times(c, err));
    return chain_grounds(c, err);
}

static enum cs_rc fill_certificates(struct cs_authorized *a, struct cs_err *err)
{
    const Cs__Config__Certificate *cert = a->c.certificate;
    a->certificates = cs_arena_alloc(a->arena, cert->n_chain * sizeof(*a->certificates));
    if (a->certificates == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for the certificate chain");
    for (size_t i = 0; i < cert->n_chain; i++)
        a->certificates[i] = cs_field_bytes(&cert->chain[i]);
    return CS_OK;
}

/* The question's bytes are copied first: what was verified is what is answered from. */
static enum cs_rc copy_bytes(struct cs_arena *arena, struct cs_bytes *b, struct cs_err *err)
{
    const void *p = cs_arena_memdup(arena, b->ptr, b->len);
    if (p == NULL)
        return cs_err_code(err, CS_LIMIT, "evidence.too_large",
                           "the evidence is too large (%zu bytes)", b->len);
    *b = cs_bytes(p, b->len);
    return CS_OK;
}

enum cs_rc cs_evidence_verify(struct cs_opener *opener, const struct cs_trust *trust,
                              const struct cs_evidence_question *q, struct cs_authorized **out,
                              struct cs_err *err)
{
    struct cs_evidence_question mine = *q;
    CS_AUTO(cs_authorized) a = cs_calloc(1, sizeof(*a));
    if (a == NULL || (a->arena = cs_arena_new(EVIDENCE_ARENA)) == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for evidence");
    if (q->bundle.len > EVIDENCE_MAX_BUNDLE)
        return cs_err_code(err, CS_LIMIT, "evidence.too_large",
                           "the evidence is too large (%zu bytes)", q->bundle.len);
    CS_TRY(copy_bytes(a->arena, &mine.bundle, err));
    CS_TRY(copy_bytes(a->arena, &mine.manifest, err));
    a->bundle = mine.bundle;
    a->manifest = mine.manifest;
    a->c = (struct chain){.opener = opener, .trust = trust, .q = &mine, .arena = a->arena};
    CS_TRY(run_chain(&a->c, err));
    CS_TRY(chain_fill_items(&a->c, &a->items, err));
    CS_TRY(fill_certificates(a, err));
    a->c.q = NULL;     /* lived on this stack */
    a->c.trust = NULL; /* and opener: the caller's, who may let them go now */
    a->c.opener = NULL;
    *out = CS_STEAL(a);
    return CS_OK;
}

enum cs_rc cs_evidence_verify_again(struct cs_opener *opener, const struct cs_trust *trust,
                                    const struct cs_authorized *a, int64_t now_ms,
                                    struct cs_err *err)
{
    const struct cs_evidence_question q = {.bundle = a->bundle,
                                           .manifest = a->manifest,
                                           .pool = cs_authorized_pool(a),
                                           .request_id = cs_authorized_request_id(a),
                                           .now_ms = now_ms};
    CS_AUTO(cs_authorized) again = NULL;
    return cs_evidence_verify(opener, trust, &q, &again, err);
}

const char *cs_authorized_request_id(const struct cs_authorized *a)
{
    return a->c.request->request_id;
}

const char *cs_authorized_organization_id(const struct cs_authorized *a)
{
    return a->c.request->organization_id;
}

const char *cs_authorized_pool(const struct cs_authorized *a)
{
    return a->c.policy->pool;
}

const char *cs_authorized_policy_id(const struct cs_authorized *a)
{
    return a->c.policy->id;
}

uint64_t cs_authorized_policy_revision(const struct cs_authorized *a)
{
    return a->c.policy->revision;
}

const char *cs_authorized_project_id(const struct cs_authorized *a)
{
    return a->c.policy->project_id;
}

const char *cs_authorized_token_id(const struct cs_authorized *a)
{
    return a->c.request->submitter->token_id;
}

bool cs_authorized_key_shared(const struct cs_authorized *a)
{
    return a->c.floor.shared;
}

const char *cs_authorized_certificate_id(const struct cs_authorized *a)
{
    return a->c.certificate->id;
}

uint32_t cs_authorized_key_uses_per_hour(const struct cs_authorized *a)
{
    return a->c.floor.uses_per_hour;
}

uint32_t cs_authorized_policy_signatures_per_hour(const struct cs_authorized *a)
{
    return a->c.policy->signatures_per_hour;
}

struct cs_bytes cs_authorized_artifact_sha256(const struct cs_authorized *a)
{
    if (a->c.request->artifact == NULL)
        return cs_bytes(NULL, 0);
    return cs_field_bytes(&a->c.request->artifact->sha256);
}

uint64_t cs_authorized_artifact_size(const struct cs_authorized *a)
{
    return a->c.request->artifact == NULL ? 0 : a->c.request->artifact->size;
}

const char *cs_authorized_key_label(const struct cs_authorized *a)
{
    return a->c.certificate->key_label;
}

struct cs_bytes cs_authorized_key_spki_sha256(const struct cs_authorized *a)
{
    return cs_field_bytes(&a->c.policy->key_spki_sha256);
}

size_t cs_authorized_chain(const struct cs_authorized *a, const struct cs_bytes **chain)
{
    *chain = a->certificates;
    return a->c.certificate->n_chain;
}

size_t cs_authorized_items(const struct cs_authorized *a, const struct cs_authorized_item **items)
{
    *items = a->items.at;
    return a->items.n;
}

size_t cs_authorized_together(const struct cs_authorized *a, unsigned level, size_t from,
                              size_t out[CS_SIGNED_TOGETHER])
{
    size_t n = 0;
    for (size_t i = from; i < a->items.n && n < CS_SIGNED_TOGETHER; i++) {
        if (a->items.at[i].level == level && a->items.at[i].same_as == i)
            out[n++] = i;
    }
    return n;
}

unsigned cs_authorized_levels(const struct cs_authorized *a)
{
    unsigned n = 0;
    for (size_t i = 0; i < a->items.n; i++)
        n = a->items.at[i].level >= n ? a->items.at[i].level + 1 : n;
    return n;
}

const struct cs_manifest_links *cs_authorized_links(const struct cs_authorized *a)
{
    return &a->items.links;
}

const Cs__Evidence__Manifest *cs_authorized_manifest(const struct cs_authorized *a)
{
    return a->c.manifest;
}

const Cs__Common__HashPayload *cs_authorized_hash(const struct cs_authorized *a)
{
    return a->c.request->hash;
}

const Cs__Common__Artifact *cs_authorized_artifact(const struct cs_authorized *a)
{
    return a->c.request->artifact;
}

void cs_authorized_job_id(const struct cs_authorized *a, char out[CS_UUID_TEXT])
{
    cs_evidence_job_id(a->c.request->request_id, a->c.body->round, out);
}

struct cs_bytes cs_authorized_body_sha256(const struct cs_authorized *a)
{
    return cs_bytes(a->c.body_sha256, sizeof(a->c.body_sha256));
}

int64_t cs_authorized_signing_time_ms(const struct cs_authorized *a)
{
    return a->c.authorization->signing_time_ms;
}

bool cs_authorized_timestamp_required(const struct cs_authorized *a)
{
    return strcmp(a->c.policy->timestamp_policy, "none") != 0;
}

size_t cs_authorized_approvals(const struct cs_authorized *a)
{
    return a->c.approvals;
}
