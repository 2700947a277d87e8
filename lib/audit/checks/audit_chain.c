/* Authorization; see audit_chain.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_chain.h"

#include "audit_released.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "crypto/hash.h"
#include "evidence/evidence.h"
#include "signature/signature.h"

#include "proto/common.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

enum { BLOB_MAX = 64 << 20, SUFFIX = 4096, READING_MS = 60000 };

enum kind { SEEN, NEEDED };

enum cs_rc audit_chain_init(struct audit_chain *c, struct audit_report *report,
                            struct cs_log_source *source, const struct audit_trust *trust,
                            struct cs_err *err)
{
    *c = (struct audit_chain){
        .report = report, .source = source, .trust = trust, .events = audit_disk_sort_new()};
    if (c->events == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(audit_policies_init(&c->policies, report, trust, err));
    c->announced = audit_released_new();
    if (c->announced == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return audit_frozen_init(&c->frozen, report, trust, err);
}

void audit_chain_done(struct audit_chain *c)
{
    audit_disk_sort_free(c->events);
    audit_policies_done(&c->policies);
    audit_frozen_done(&c->frozen);
    audit_table_free(c->announced);
}

enum cs_rc audit_blob(struct cs_log_source *source, struct cs_bytes sha256, struct cs_buf *out,
                      struct cs_err *err)
{
    char name[8 + 2 * CS_SHA256_SIZE + 1] = "bundles/";
    uint8_t digest[CS_SHA256_SIZE];
    if (sha256.len != CS_SHA256_SIZE)
        return cs_err_set(err, CS_INVALID, "invalid digest length: %zu bytes", sha256.len);
    cs_hex_encode(sha256.ptr, sha256.len, name + 8);
    const enum cs_rc rc = cs_log_source_fetch(source, name, out, err);
    if (rc == CS_NOT_FOUND && err != NULL)
        memcpy(err->details, name + 8, sizeof(name) - 8);
    CS_TRY(rc);
    cs_sha256(out->ptr, out->len, digest);
    if (CS_GUARD("audit-bundle-digest") && memcmp(digest, sha256.ptr, sizeof(digest)) != 0)
        return cs_err_code(err, CS_INVALID, "audit.blob_differs",
                           "the content of %s does not match the digest in its name", name);
    return CS_OK;
}

/* What the announcement carries of it, and the blob that it names. */
static enum cs_rc read_bundle(struct cs_log_source *source, const struct cs_use *use,
                              struct cs_buf *out, struct cs_err *err)
{
    CS_AUTO_BUF shared = CS_BUF_INIT(BLOB_MAX);
    uint8_t digest[CS_SHA256_SIZE];
    if (use->evidence.len == 0)
        return audit_blob(source, use->blob_sha256, out, err);
    CS_TRY(audit_blob(source, use->blob_sha256, &shared, err));
    CS_TRY(cs_buf_add(out, use->evidence.ptr, use->evidence.len, err));
    CS_TRY(cs_buf_add(out, shared.ptr, shared.len, err));
    cs_sha256(out->ptr, out->len, digest);
    if (CS_GUARD("audit-carried-digest") &&
        !cs_bytes_eq(cs_bytes(digest, sizeof(digest)), use->evidence_sha256))
        return cs_err_code(err, CS_DENIED, "evidence.changed",
                           "the evidence in the write-ahead record does not match its digest");
    return CS_OK;
}

static const char *const evidence_types[] = {
    "cs.commands.RequestSubmitted",   "cs.commands.DecisionSubmitted",
    "cs.results.InspectionCompleted", "cs.notices.InvitationCreated",
    "cs.events.RequestAuthorized",    "cs.config.ConfigChanged"};
enum { N_TYPES = sizeof(evidence_types) / sizeof(evidence_types[0]) };

/* N_TYPES for what evidence never holds. */
static size_t evidence_type(const char *type)
{
    size_t i = 0;
    while (i < N_TYPES && strcmp(evidence_types[i], type) != 0)
        i++;
    return i;
}

static enum cs_rc note_seen(struct audit_chain *c, const struct audit_place *where,
                            const struct cs_event *e, struct cs_err *err)
{
    struct audit_mark m = {.kind = SEEN, .at_ms = e->header->occurred_at_ms};
    cs_sha256(e->payload.ptr, e->payload.len, m.key);
    return audit_disk_sort_add(c->events, &m, where, err);
}

struct needed {
    uint8_t sha256[CS_SHA256_SIZE]; /* of the payload */
    size_t type;
};

struct audit_weighed {
    enum cs_rc rc;
    struct audit_weighed *next; /* of the next job that the same event tells of */
    const char *request;
    struct cs_err *why; /* NULL: it is allowed */
    bool differs;       /* from what the evidence authorizes */
    struct needed *needed;
    size_t n_needed;
    const char *policy;
    uint64_t revision;
    int64_t authorized_ms;
    struct audit_use_scope under;
    struct audit_key_use key_use;
};

/* The event in the evidence must be in the log, byte for byte. */
static enum cs_rc need(struct audit_weighed *w, const ProtobufCBinaryData *envelope,
                       struct cs_arena *a, struct cs_err *err)
{
    struct cs_raw_envelope raw;
    struct needed *n = &w->needed[w->n_needed];
    if (envelope->len == 0)
        return CS_OK;
    CS_TRY(cs_envelope_parse(cs_bytes(envelope->data, envelope->len), 0, a, &raw, err));
    n->type = evidence_type(raw.type);
    cs_sha256(raw.payload.ptr, raw.payload.len, n->sha256);
    w->n_needed++;
    return CS_OK;
}

static enum cs_rc need_all(struct audit_weighed *w, const Cs__Evidence__EvidenceBundle *b,
                           struct cs_arena *a, struct cs_arena *keep, struct cs_err *err)
{
    const ProtobufCBinaryData *const single[] = {&b->request, &b->inspection, &b->authorization,
                                                 &b->policy, &b->certificate};
    const size_t n = sizeof(single) / sizeof(single[0]);
    w->needed = cs_arena_alloc(keep, (n + b->n_invitations + b->n_decisions) * sizeof(*w->needed));
    if (w->needed == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n; i++)
        CS_TRY(need(w, single[i], a, err));
    for (size_t i = 0; i < b->n_invitations; i++)
        CS_TRY(need(w, &b->invitations[i], a, err));
    for (size_t i = 0; i < b->n_decisions; i++)
        CS_TRY(need(w, &b->decisions[i], a, err));
    return CS_OK;
}

/* The manifest is a blob of its own, named by the inspection. */
static enum cs_rc read_manifest(struct cs_log_source *source, const Cs__Evidence__EvidenceBundle *b,
                                struct cs_buf *out, struct cs_arena *a, struct cs_err *err)
{
    struct cs_raw_envelope raw;
    ProtobufCMessage *m = NULL;
    if (b->inspection.len == 0)
        return CS_OK; /* a hash request */
    CS_TRY(cs_envelope_parse(cs_bytes(b->inspection.data, b->inspection.len), 0, a, &raw, err));
    CS_TRY(
        cs_message_unpack(&cs__results__inspection_completed__descriptor, raw.payload, a, &m, err));
    const ProtobufCBinaryData *sha256 =
        &((const Cs__Results__InspectionCompleted *)m)->manifest_sha256;
    return audit_blob(source, cs_bytes(sha256->data, sha256->len), out, err);
}

/* NULL: there is none of that id. */
static const struct cs_authorized_item *find_item(const struct cs_authorized *authorized,
                                                  const char *item_id)
{
    const struct cs_authorized_item *items = NULL;
    const size_t n = cs_authorized_items(authorized, &items);
    for (size_t i = 0; i < n; i++) {
        if (strcmp(items[i].item_id, item_id) == 0)
            return &items[i];
    }
    return NULL;
}

/* The file is the approved one until something in it is signed; and what is beside it is over its
 * bytes, of which the log has this hash. */
static bool is_of_another_file(const struct cs_use *use, const struct cs_authorized *authorized,
                               const struct cs_authorized_item *item)
{
    CS_AUTO_BUF suffix = CS_BUF_INIT(SUFFIX);
    if (item->level == 0 && !cs_bytes_eq(item->file_sha256, use->file_sha256))
        return true;
    if (item->output == NULL || strcmp(item->digest_algorithm, "sha256") != 0)
        return false;
    return cs_signature_suffix(authorized, item, &suffix, NULL) != CS_OK ||
           (suffix.len == 0 && !cs_bytes_eq(use->file_sha256, use->digest));
}

/* An announcement that says what was hashed lets us make what the key got; those under the first
 * rules do not. */
static bool signs_other(const struct cs_use *use, const struct cs_authorized *authorized,
                        const struct cs_authorized_item *item)
{
    const struct cs_signature_of of = {
        .authorized = authorized, .item = item, .digest = use->digest};
    uint8_t digest[CS_SIGNATURE_DIGEST];
    uint8_t sha256[CS_SHA256_SIZE];
    size_t n = 0;
    const Cs__Evidence__Manifest *m = cs_authorized_manifest(authorized);
    if (use->digest.len == 0)
        return m != NULL && m->rules > 0;
    if ((item->digest.len > 0 && !cs_bytes_eq(item->digest, use->digest)) ||
        (item->content_sha256.len > 0 && !cs_bytes_eq(item->content_sha256, use->content_sha256)) ||
        is_of_another_file(use, authorized, item) ||
        cs_signature_digest(&of, digest, &n, NULL) != CS_OK)
        return true;
    cs_sha256(digest, n, sha256);
    return !cs_bytes_eq(cs_bytes(sha256, sizeof(sha256)), use->to_be_signed_sha256);
}

/* The use says what it rests on; it must be what the evidence authorizes. */
static bool use_differs(const struct cs_use *use, const struct cs_authorized *authorized)
{
    const struct cs_authorized_item *item = find_item(authorized, use->item_id);
    return CS_GUARD("audit-use-binding") &&
           (!cs_bytes_eq(cs_authorized_body_sha256(authorized), use->authorization_sha256) ||
            !cs_bytes_eq(cs_authorized_key_spki_sha256(authorized), use->key_spki_sha256) ||
            item == NULL || (CS_GUARD("audit-use-digest") && signs_other(use, authorized, item)));
}

static int64_t authorized_at(const Cs__Evidence__EvidenceBundle *b, struct cs_arena *a)
{
    struct cs_raw_envelope raw;
    ProtobufCMessage *m = NULL;
    if (cs_envelope_parse(cs_bytes(b->authorization.data, b->authorization.len), 0, a, &raw,
                          NULL) != CS_OK ||
        cs_message_unpack(&cs__events__request_authorized__descriptor, raw.payload, a, &m, NULL) !=
            CS_OK)
        return 0;
    return ((const Cs__Events__RequestAuthorized *)m)->header->occurred_at_ms;
}

/* What the uses of one job rest on. */
struct basis {
    const struct cs_event *e;
    struct cs_use first;
    struct cs_bytes bundle;
    const Cs__Evidence__EvidenceBundle *unpacked;
    struct cs_bytes manifest;
};

static void describe(const struct cs_authorized *a, struct audit_use_scope *out)
{
    const struct cs_bytes key = cs_authorized_key_spki_sha256(a);
    cs_str_cut(out->request, sizeof(out->request), cs_authorized_request_id(a));
    cs_str_cut(out->policy, sizeof(out->policy), cs_authorized_policy_id(a));
    cs_str_cut(out->project, sizeof(out->project), cs_authorized_project_id(a));
    cs_str_cut(out->organization, sizeof(out->organization), cs_authorized_organization_id(a));
    cs_str_cut(out->token, sizeof(out->token), cs_authorized_token_id(a));
    if (key.len == CS_SHA256_SIZE)
        cs_hex_encode(key.ptr, key.len, out->key);
}

static enum cs_rc ask_under(const struct audit_version *v, const struct basis *b, int64_t at_ms,
                            struct cs_authorized **out, struct cs_err *err)
{
    const struct cs_evidence_question q = {.bundle = b->bundle,
                                           .manifest = b->manifest,
                                           .pool = b->e->pool,
                                           .request_id = b->first.request_id,
                                           .now_ms = at_ms};
    return cs_evidence_verify(v->opener, v->trust, &q, out, err);
}

/* keyd asked before it read the artifact once more and wrote the event: so long ago at most. Of two
 * registries that followed each other within a moment only the later one may have been published: a
 * key that the former brought is in it, with the time from which it counts. */
static enum cs_rc ask(const struct audit_chain *c, const struct basis *b, int64_t at_ms,
                      struct cs_authorized **out, struct cs_err *err)
{
    const struct audit_version *v = audit_trust_at(c->trust, at_ms);
    const struct audit_version *newest = audit_trust_newest(c->trust);
    enum cs_rc rc = ask_under(v, b, at_ms, out, err);
    while (rc == CS_DENIED && strcmp(err->code, "trust.unknown_key") == 0 && v < newest)
        rc = ask_under(++v, b, at_ms, out, err);
    return rc;
}

static bool uses_differ(const struct basis *b, const struct cs_authorized *authorized)
{
    struct cs_use use;
    for (struct cs_uses at = {.job = b->first.job}; cs_uses_next(b->e->message, &at, &use);) {
        if (use.job != b->first.job)
            break;
        if (use_differs(&use, authorized))
            return true;
    }
    return false;
}

static bool predates_ownership(const ProtobufCBinaryData *envelope, struct cs_arena *a)
{
    const Cs__Common__Header *h = cs_envelope_header(cs_bytes(envelope->data, envelope->len), a);
    return h != NULL && h->schema_version <= CS_SCHEMA_BEFORE_OWNERSHIP;
}

/* During a rolling upgrade, a new keyd signs what an older gateway and scheduler allowed. Both must
 * be older, so that neither can turn its own violation into a warning. */
static enum cs_rc describe_key_use(const struct basis *b, const struct cs_authorized *authorized,
                                   struct audit_weighed *w, struct cs_arena *a,
                                   struct cs_arena *keep, struct cs_err *err)
{
    const char *certificate = cs_arena_strdup(keep, cs_authorized_certificate_id(authorized));
    w->key_use = (struct audit_key_use){
        .access = {.organization_id = w->under.organization,
                   .pool = b->e->pool,
                   .spki_sha256 = b->first.key_spki_sha256,
                   .certificate_id = certificate,
                   .at_ms = w->authorized_ms},
        .request_id = w->request,
        .signed_at_ms = b->e->header->occurred_at_ms,
        .before_ownership = b->e->header->schema_version <= CS_SCHEMA_BEFORE_OWNERSHIP ||
                            (predates_ownership(&b->unpacked->request, a) &&
                             predates_ownership(&b->unpacked->authorization, a))};
    return certificate != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* CS_DENIED: the chain does not hold. */
static enum cs_rc verify_chain(const struct audit_chain *c, const struct audit_thread_context *hand,
                               struct basis *b, struct audit_weighed *w, struct cs_arena *keep,
                               struct cs_err *err)
{
    struct cs_arena *a = hand->scratch;
    const int64_t at_ms = b->e->header->occurred_at_ms;
    CS_AUTO_BUF manifest = CS_BUF_INIT(BLOB_MAX);
    CS_AUTO(cs_authorized) authorized = NULL;
    ProtobufCMessage *m = NULL;
    CS_TRY(cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, b->bundle, a, &m, err));
    b->unpacked = (const Cs__Evidence__EvidenceBundle *)m;
    CS_TRY(read_manifest(hand->source, b->unpacked, &manifest, a, err));
    b->manifest = cs_buf_view(&manifest);
    enum cs_rc rc = ask(c, b, at_ms, &authorized, err);
    if (rc == CS_DENIED)
        rc = ask(c, b, at_ms - READING_MS, &authorized, err);
    CS_TRY(rc);
    w->differs = uses_differ(b, authorized);
    describe(authorized, &w->under);
    w->revision = cs_authorized_policy_revision(authorized);
    w->authorized_ms = authorized_at(b->unpacked, a);
    w->policy = cs_arena_strdup(keep, cs_authorized_policy_id(authorized));
    if (w->policy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(describe_key_use(b, authorized, w, a, keep, err));
    return need_all(w, b->unpacked, a, keep, err);
}

static enum cs_rc weigh(const struct audit_chain *c, const struct audit_thread_context *hand,
                        const struct basis *of, struct audit_weighed *w, struct cs_arena *keep,
                        struct cs_err *err)
{
    struct basis b = *of;
    CS_AUTO_BUF bundle = CS_BUF_INIT(BLOB_MAX);
    CS_TRY(read_bundle(hand->source, &b.first, &bundle, err));
    b.bundle = cs_buf_view(&bundle);
    return CS_GUARD("audit-chain") ? verify_chain(c, hand, &b, w, keep, err) : CS_OK;
}

/* Without memory for the result. */
static struct cs_err no_memory = {.rc = CS_NOMEM, .msg = "out of memory"};
static const struct audit_weighed unweighed = {.rc = CS_NOMEM, .why = &no_memory};

/* NULL without memory. */
static struct audit_weighed *weigh_job(const struct audit_chain *c,
                                       const struct audit_thread_context *hand,
                                       const struct basis *b, struct cs_arena *keep)
{
    struct cs_err why = {0};
    struct audit_weighed *w = cs_arena_alloc(keep, sizeof(*w));
    if (w == NULL || (w->request = cs_arena_strdup(keep, b->first.request_id)) == NULL)
        return NULL;
    w->rc = weigh(c, hand, b, w, keep, &why);
    if (w->rc != CS_OK && (w->why = cs_arena_memdup(keep, &why, sizeof(why))) == NULL)
        return NULL;
    return w;
}

const struct audit_weighed *audit_chain_weigh(const struct audit_chain *c,
                                              const struct audit_thread_context *hand,
                                              const struct cs_event *e, struct cs_arena *keep)
{
    struct cs_use use;
    size_t job = SIZE_MAX;
    struct audit_weighed *first = NULL;
    struct audit_weighed **last = &first;
    if (strcmp(e->type->name, "cs.results.SigningStarted") != 0)
        return NULL;
    for (struct cs_uses at = {0}; cs_uses_next(e->message, &at, &use); job = use.job) {
        if (use.job == job || (c->request != NULL && strcmp(c->request, use.request_id) != 0))
            continue;
        *last = weigh_job(c, hand, &(struct basis){.e = e, .first = use}, keep);
        if (*last == NULL)
            return &unweighed;
        last = &(*last)->next;
    }
    return first;
}

static void refused_finding(struct audit_chain *c, const struct audit_place *where,
                            const struct audit_weighed *w)
{
    const struct cs_err *why = w->why;
    if (w->rc == CS_NOT_FOUND && c->recovered != NULL && why->details[0] != '\0' &&
        audit_declared_loss_missing(c->recovered, where, why->details, NULL) == CS_OK)
        return; /* the log may still declare it lost */
    if (w->rc == CS_NOT_FOUND)
        audit_finding(c->report, AUDIT_INCOMPLETE, where, "audit.evidence_missing",
                      "the evidence for this signing operation is missing from the audit log: %s",
                      why->msg);
    else if (strcmp(why->code, "audit.blob_differs") == 0)
        audit_finding(c->report, AUDIT_INTEGRITY, where, why->code, "%s", why->msg);
    else
        audit_finding(c->report, AUDIT_UNAUTHORIZED, where,
                      why->code[0] != '\0' ? why->code : "audit.chain",
                      "request %.40s was signed without valid evidence: %s", w->request, why->msg);
}

static enum cs_rc take_use(struct audit_chain *c, const struct audit_place *where,
                           const struct cs_event *e, const struct audit_weighed *w,
                           struct cs_err *err)
{
    if (w->rc == CS_RETRY || w->rc == CS_NOMEM) {
        if (err != NULL)
            *err = *w->why;
        return w->rc;
    }
    if (w->differs)
        audit_finding(c->report, AUDIT_UNAUTHORIZED, where, "audit.use_differs",
                      "the signing operation used a different key, item or authorization than its "
                      "evidence allows");
    for (size_t i = 0; i < w->n_needed; i++) {
        struct audit_mark m = {
            .kind = NEEDED, .at_ms = e->header->occurred_at_ms, .detail = w->needed[i].type};
        memcpy(m.key, w->needed[i].sha256, sizeof(m.key));
        CS_TRY(audit_disk_sort_add(c->events, &m, where, err));
    }
    if (w->rc != CS_OK) {
        refused_finding(c, where, w);
        return CS_OK;
    }
    if (w->policy == NULL)
        return CS_OK; /* nobody asked for the chain */
    c->verified++;
    if (c->ownership != NULL)
        CS_TRY(audit_ownership_use(c->ownership, where, &w->key_use, err));
    const struct audit_authorization r = {
        .where = where, .policy = w->policy, .revision = w->revision, .at_ms = w->authorized_ms};
    CS_TRY(audit_policies_add_authorization(&c->policies, &r, err));
    CS_TRY(audit_released_announce(c->announced, e, &w->under, err));
    return audit_frozen_use(&c->frozen, where, &w->under, e->header->occurred_at_ms, err);
}

enum cs_rc audit_chain_take(struct audit_chain *c, const struct audit_place *where,
                            const struct cs_event *e, const struct audit_weighed *w,
                            struct cs_err *err)
{
    for (const struct audit_weighed *job = w; job != NULL; job = job->next)
        CS_TRY(take_use(c, where, e, job, err));
    if (w != NULL)
        return CS_OK;
    if (strcmp(e->type->name, "cs.results.SignatureMade") == 0)
        return audit_released_check(c->announced, &c->frozen, where, e, err);
    if (evidence_type(e->type->name) < N_TYPES)
        CS_TRY(note_seen(c, where, e, err));
    if (strcmp(e->type->name, "cs.config.ConfigChanged") != 0)
        return CS_OK;
    CS_TRY(audit_policies_event(&c->policies, e, err));
    return audit_frozen_event(&c->frozen, where, e, err);
}

enum cs_rc audit_chain_event(struct audit_chain *c, const struct audit_place *where,
                             const struct cs_event *e, struct cs_arena *a, struct cs_err *err)
{
    const struct audit_thread_context hand = {.source = c->source, .scratch = a};
    return audit_chain_take(c, where, e, audit_chain_weigh(c, &hand, e, a), err);
}

struct ending {
    struct audit_chain *c;
    int64_t settled_ms;
    bool seen;
    bool needed;
    struct audit_mark need; /* the first */
};

/* An event that a use rests on, and that did not come. */
static void judge_missing(struct ending *e)
{
    struct audit_chain *c = e->c;
    if (e->need.at_ms >= e->settled_ms) {
        c->pending++;
        return;
    }
    const struct audit_place where = audit_disk_sort_place(c->events, &e->need);
    const char *type = e->need.detail < N_TYPES ? evidence_types[e->need.detail] : "record";
    if (CS_GUARD("audit-evidence-logged") &&
        (c->recovered == NULL || !audit_declared_loss_explain_event(c->recovered, type)))
        audit_finding(
            c->report, AUDIT_INCOMPLETE, &where, "audit.event_not_logged",
            "this signing operation depends on a %s event that is missing from the audit log",
            type);
}

static void judge_event(void *ctx, const struct audit_mark *m, bool last)
{
    struct ending *e = ctx;
    e->seen = e->seen || m->kind == SEEN;
    if (m->kind == NEEDED && !e->needed) {
        e->needed = true;
        e->need = *m;
    }
    if (!last)
        return;
    if (e->needed && !e->seen)
        judge_missing(e);
    if (e->seen)
        audit_disk_sort_close(e->c->events, m);
    else
        audit_disk_sort_keep(e->c->events, &e->need);
    e->seen = false;
    e->needed = false;
}

enum cs_rc audit_chain_end(struct audit_chain *c, int64_t settled_ms, struct cs_err *err)
{
    struct ending e = {.c = c, .settled_ms = settled_ms};
    CS_TRY(audit_disk_sort_each(c->events, judge_event, &e, err));
    audit_policies_end(&c->policies);
    audit_frozen_end(&c->frozen, settled_ms);
    audit_fact(c->report, "chains", "%llu signing operation%s, authorized by policy and approvals",
               (unsigned long long)c->verified, c->verified == 1 ? "" : "s");
    if (c->pending > 0)
        audit_fact(c->report, "arriving",
                   "%llu events from the last minute are not in the audit log yet",
                   (unsigned long long)c->pending);
    return CS_OK;
}

/* --- for the next audit ----------------------------------------------------------------------- */

void audit_chain_remember(struct audit_chain *c)
{
    audit_disk_sort_enable_resume(c->events);
}

void audit_chain_state(struct audit_chain *c, struct audit_resume_file *s)
{
    audit_resume_file_bytes(s, &c->verified, sizeof(c->verified));
    audit_policies_state(&c->policies, s);
    audit_frozen_state(&c->frozen, s);
    audit_resume_file_table(s, c->announced);
    audit_disk_sort_state(c->events, s, SEEN);
}
