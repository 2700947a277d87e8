/* Builds SigningStarted and SignatureMade events that cover several signing operations.
 * SPDX-License-Identifier: Apache-2.0 */
#include "announced.h"

#include "codec/field.h"
#include "crypto/hash.h"
#include "evidence/evidence.h"
#include "harness/harness.h"
#include "signature/signature.h"
#include "trust/trust.h"

#include "proto/results.pb-c.h"

#include <cmocka.h>

enum { JOBS = 4, SEVERAL = 2 /* first reader version that supports them */ };

/* The items of one job that the current event covers. */
struct part {
    const struct announced_job *job;
    struct cs_authorized *authorized;
    const struct cs_authorized_item *items;
    size_t at[CS_SIGNED_TOGETHER];
    size_t n;
    size_t next; /* where the next event continues */
    uint64_t number;
};

static void *allocate(struct story *s, size_t n)
{
    void *p = cs_arena_alloc(s->a, n);
    assert_non_null(p);
    return p;
}

static ProtobufCBinaryData hash(struct story *s, struct cs_bytes b, const char *more)
{
    const struct cs_bytes parts[] = {b, cs_bytes_str(more)};
    uint8_t *out = allocate(s, CS_SHA256_SIZE);
    cs_sha256_parts(parts, 2, out);
    return (ProtobufCBinaryData){.data = out, .len = CS_SHA256_SIZE};
}

struct cs_authorized *announced_authorized(const struct story *s, struct cs_bytes bundle,
                                           struct cs_bytes manifest)
{
    CS_AUTO(cs_trust) trust = NULL;
    struct cs_err err = {0};
    struct cs_authorized *out = NULL;
    const struct cs_evidence_question q = {
        .bundle = bundle, .manifest = manifest, .now_ms = s->now_ms};
    assert_ok(cs_trust_parse(cs_bytes_str(s->root_text), s->registry, &trust, &err), &err);
    CS_AUTO(cs_opener) opener = cs_opener_new(trust);
    assert_non_null(opener);
    assert_ok(cs_evidence_verify(opener, trust, &q, &out, &err), &err);
    return out;
}

/* --- one event -------------------------------------------------------------------------------- */

/* Above level 0, a file's bytes differ from those submitted. */
static Cs__Results__ItemUse *use_of(struct story *s, const struct part *p, size_t i)
{
    const struct cs_authorized_item *it = &p->items[p->at[i]];
    uint8_t digest[CS_SIGNATURE_DIGEST];
    size_t n = 0;
    struct cs_err err = {0};
    Cs__Results__ItemUse *u = allocate(s, sizeof(*u));
    cs__results__item_use__init(u);
    u->item_id = cs_field_text(it->item_id);
    if (p->job->r->hash) {
        const ProtobufCBinaryData asked = hash(s, cs_bytes_str(p->job->r->id), "");
        u->to_be_signed_sha256 = hash(s, cs_field_bytes(&asked), "");
        return u;
    }
    u->content_sha256 = cs_field_data(it->content_sha256);
    u->file_sha256 =
        it->level == 0 ? cs_field_data(it->file_sha256) : hash(s, it->file_sha256, "signed");
    u->digest = it->digest.len > 0 ? cs_field_data(it->digest) : u->file_sha256;
    if (p->job->r->lie != NULL)
        p->job->r->lie(u);
    if (u->to_be_signed_sha256.len > 0)
        return u;
    const struct cs_signature_of of = {
        .authorized = p->authorized, .item = it, .digest = cs_field_bytes(&u->digest)};
    assert_ok(cs_signature_digest(&of, digest, &n, &err), &err);
    u->to_be_signed_sha256 = hash(s, cs_bytes(digest, n), "");
    return u;
}

static Cs__Results__JobUses *uses_of(struct story *s, const struct part *p)
{
    Cs__Results__JobUses *j = allocate(s, sizeof(*j));
    cs__results__job_uses__init(j);
    j->request_id = cs_field_text(p->job->r->id);
    j->job_id = cs_field_text(p->job->job_id);
    j->authorization_sha256 = cs_field_data(cs_authorized_body_sha256(p->authorized));
    j->evidence_sha256 = hash(s, p->job->bundle, p->job->r->other_evidence ? "other" : "");
    if (p->job->carried > 0) {
        const struct cs_bytes all = p->job->bundle;
        const size_t own = p->job->carried;
        j->evidence = cs_field_data(cs_bytes(all.ptr, own));
        j->shared_evidence_sha256 = hash(s, cs_bytes(all.ptr + own, all.len - own), "");
    }
    j->key_spki_sha256 = cs_field_data(cs_bytes(s->spki_sha256, sizeof(s->spki_sha256)));
    j->first_use_number = p->number;
    j->items = allocate(s, p->n * sizeof(*j->items));
    for (size_t i = 0; i < p->n; i++)
        j->items[j->n_items++] = use_of(s, p, i);
    return j;
}

static Cs__Results__JobSignatures *signatures_of(struct story *s, const struct part *p)
{
    Cs__Results__JobSignatures *j = allocate(s, sizeof(*j));
    cs__results__job_signatures__init(j);
    j->request_id = cs_field_text(p->job->r->id);
    j->job_id = cs_field_text(p->job->job_id);
    j->key_spki_sha256 = cs_field_data(cs_bytes(s->spki_sha256, sizeof(s->spki_sha256)));
    j->first_use_number = p->number;
    j->items = allocate(s, p->n * sizeof(*j->items));
    for (size_t i = 0; i < p->n; i++) {
        Cs__Results__ItemSignature *made = allocate(s, sizeof(*made));
        cs__results__item_signature__init(made);
        made->item_id = cs_field_text(p->items[p->at[i]].item_id);
        made->signature_sha256 = hash(s, cs_bytes_str("signature of "), made->item_id);
        j->items[j->n_items++] = made;
    }
    return j;
}

static struct cs_bytes emit_events(struct story *s, const struct part *parts, size_t n)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__SigningStarted started = CS__RESULTS__SIGNING_STARTED__INIT;
    Cs__Results__SignatureMade made = CS__RESULTS__SIGNATURE_MADE__INIT;
    Cs__Results__JobUses *uses[JOBS];
    Cs__Results__JobSignatures *signatures[JOBS];
    const struct story_request *r = parts[0].job->r;
    h.min_reader_version = SEVERAL;
    started.header = made.header = &h;
    started.keyd_boot_id = made.keyd_boot_id = s->boots[STORY_KEYD];
    started.jobs = uses;
    made.jobs = signatures;
    for (size_t i = 0; i < n; i++) {
        if (parts[i].n == 0)
            continue;
        uses[started.n_jobs++] = uses_of(s, &parts[i]);
        signatures[made.n_jobs++] = signatures_of(s, &parts[i]);
    }
    const struct cs_bytes first = story_emit(s, STORY_KEYD, "cs.results", &started.base, &h, r->id);
    if (r->hash)
        return r->other_cargo ? first
                              : story_cargo(s, STORY_KEYD, "cs.results", &made.base, &h, r->id);
    story_emit(s, STORY_KEYD, "cs.results", &made.base, &h, r->id);
    return (struct cs_bytes){0};
}

/* --- all events ------------------------------------------------------------------------------- */

/* Selects the items for the next event. Returns false if the level has none left. */
static bool select_items(struct story *s, struct part *parts, size_t n, unsigned level)
{
    size_t all = 0;
    for (size_t i = 0; i < n; i++) {
        struct part *p = &parts[i];
        p->n = cs_authorized_together(p->authorized, level, p->next, p->at);
        p->next = p->n == 0 ? p->next : p->at[p->n - 1] + 1;
        s->uses += p->n == 0 ? 0 : p->job->r->skip_uses;
        p->number = s->uses + 1;
        s->uses += p->n;
        all += p->n;
    }
    assert_true(all <= CS_SIGNED_TOGETHER);
    return all > 0;
}

struct cs_bytes announced_uses(struct story *s, const struct announced_job *jobs, size_t n)
{
    struct cs_bytes cargo = {0};
    struct part parts[JOBS];
    unsigned levels = 0;
    assert_true(n <= JOBS);
    for (size_t i = 0; i < n; i++) {
        parts[i] =
            (struct part){.job = &jobs[i],
                          .authorized = announced_authorized(s, jobs[i].bundle, jobs[i].manifest)};
        cs_authorized_items(parts[i].authorized, &parts[i].items);
        const unsigned its = cs_authorized_levels(parts[i].authorized);
        levels = its > levels ? its : levels;
    }
    for (unsigned level = 0; level < levels; level++) {
        for (size_t i = 0; i < n; i++)
            parts[i].next = 0;
        while (select_items(s, parts, n, level))
            cargo = emit_events(s, parts, n);
    }
    for (size_t i = 0; i < n; i++)
        cs_authorized_free(parts[i].authorized);
    return cargo;
}
