/* Verifies, announces, signs: the dialogue with the worker; see keyd.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd.h"

#include "base/clock.h"
#include "base/failpoint.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "crypto/hash.h"

#include "proto/evidence.pb-c.h"
#include "proto/results.pb-c.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

enum {
    MAX_SIGNATURE = 2048,
    MAX_SIGNED = 1 << 20,
    AT_ONCE = 16 /* signatures, before others get their turn */
};

/* A rotated registry or key takes effect without a restart, at the next request. */
static void renew_trust(struct keyd *k)
{
    cs_reloader_poll_now(k->live); /* two stats a signature: a revocation counts at once */
    cs_trust_free(k->trust);
    cs_signing_key_free(k->service_key);
    k->trust = cs_reloader_trust(k->live);
    k->service_key = cs_reloader_key(k->live);
    k->lease.registry_version = cs_trust_version(k->trust);
}

/* Without the file only limited keys and policies wait, and say so themselves. */
static void begin_limits(struct keyd *k)
{
    struct cs_err err = {0};
    if (keyd_limits_begin(&k->limits, cs_now_ms(), &err) != CS_OK)
        cs_log_warn("keyd.limits", CS_KERR(&err));
}

enum cs_rc keyd_init(struct keyd *k, const struct keyd_options *o, const struct cs_keys *keys,
                     struct cs_err *err)
{
    *k = (struct keyd){.o = *o, .keys = keys, .limits = {.file = o->limits_file}};
    cs_uuid_random(k->boot_id);
    keyd_pin_begin(k);
    CS_TRY(cs_strf(k->producer_id, sizeof(k->producer_id), err, "keyd/%s", o->pool));
    CS_TRY(keyd_registry_open(&k->o, &k->live, err));
    renew_trust(k);
    k->opener = cs_opener_follow(k->live);
    begin_limits(k);
    return k->opener != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static void forget(struct keyd_pending *p)
{
    for (size_t i = 0; i < p->n; i++)
        keyd_use_free(p->parts[i].use);
    cs_free(p->parts);
    cs_arena_free(p->signed_arena);
    *p = (struct keyd_pending){0};
}

void keyd_done(struct keyd *k)
{
    for (size_t i = 0; i < KEYD_PENDING; i++)
        forget(&k->pending[i]);
    for (size_t i = 0; i < KEYD_MAKINGS; i++)
        cs_free(k->makings[i].imported_certificates);
    cs_free(k->uses);
    keyd_limits_done(&k->limits);
    keyd_seen_forget(&k->seen);
    cs_fork_server_end(&k->digests);
    cs_opener_free(k->opener);
    cs_trust_free(k->trust);
    cs_signing_key_free(k->service_key);
    cs_reloader_close(k->live);
}

bool keyd_has_pending(const struct keyd *k)
{
    bool pending = false;
    for (size_t i = 0; i < KEYD_PENDING; i++)
        pending = pending || k->pending[i].n > 0;
    for (size_t i = 0; i < KEYD_MAKINGS; i++)
        pending = pending || k->makings[i].key_id[0] != '\0';
    return pending;
}

static struct keyd_pending *find_pending(struct keyd *k, const char *job_id, const char *item_id)
{
    for (size_t i = 0; i < KEYD_PENDING; i++) {
        struct keyd_pending *p = &k->pending[i];
        if (p->n > 0 && strcmp(p->parts[0].job_id, job_id) == 0 &&
            strcmp(p->parts[0].item_id, item_id) == 0)
            return p;
    }
    return NULL;
}

enum cs_rc keyd_next_uses(struct keyd *k, const struct cs_key *key, size_t n, uint64_t *out,
                          struct cs_err *err)
{
    size_t i = 0;
    while (i < k->n_uses && memcmp(k->uses[i].spki_sha256, key->spki_sha256, 32) != 0)
        i++;
    if (i == k->n_uses) {
        struct keyd_use_count *more = cs_realloc(k->uses, i + 1, sizeof(*more));
        if (more == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory for a key's usage counter");
        k->uses = more;
        k->n_uses++;
        more[i].uses = 0;
        memcpy(more[i].spki_sha256, key->spki_sha256, 32);
    }
    *out = k->uses[i].uses + 1;
    k->uses[i].uses += n;
    return CS_OK;
}

enum cs_rc keyd_seal(struct keyd *k, const struct keyd_about *about, ProtobufCMessage *m,
                     struct cs_arena *a, ProtobufCBinaryData *out, struct cs_err *err)
{
    Cs__Common__Header *h = cs_message_header(m);
    struct cs_bytes bytes;
    struct cs_bytes envelope;
    char cause[2 * CS_UUID_TEXT];
    char *event_id = cs_arena_alloc(a, CS_UUID_TEXT);
    if (event_id == NULL || about->partition < 0 || about->partition >= KEYD_PARTITIONS)
        return cs_err_set(err, CS_LIMIT,
                          "partition %d of cs.results is out of range, or memory is exhausted",
                          about->partition);
    CS_TRY(cs_strf(cause, sizeof(cause), err, "%s/%s", about->job_id, k->boot_id));
    cs_event_id_derive(cause, m->descriptor->name, about->use_number, event_id);
    h->event_id = event_id;
    h->event_type = cs_field_text(m->descriptor->name);
    h->environment = cs_field_text(cs_trust_environment(k->trust));
    h->aggregate_id = cs_field_text(about->aggregate_id);
    h->cause_event_id = cs_field_text(about->job_id);
    h->producer_id = k->producer_id;
    h->instance_id = cs_field_text(k->o.instance);
    h->boot_id = k->boot_id;
    h->boot_sequence = k->sequence[about->partition] + 1;
    h->topic = cs_field_text("cs.results");
    h->partition = about->partition;
    h->occurred_at_ms = about->at_ms != 0 ? about->at_ms : cs_now_ms();
    h->schema_version = CS_SCHEMA_VERSION;
    if (h->min_reader_version == 0)
        h->min_reader_version = 1;
    CS_TRY(cs_message_pack(m, a, &bytes, err));
    const struct cs_payload payload = {.type = m->descriptor->name, .bytes = bytes};
    CS_TRY(cs_envelope_seal(k->service_key, &payload, 1, a, &envelope, err));
    k->sequence[about->partition]++;
    *out = cs_field_data(envelope);
    return CS_OK;
}

static enum cs_rc nomem(struct cs_err *err)
{
    return cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc remember(struct keyd_part *p, const Cs__Signer__KeydRequest *q,
                           struct cs_err *err)
{
    cs_sha256(q->bundle.data, q->bundle.len, p->evidence_sha256);
    if (q->carried > q->bundle.len)
        return cs_err_code(err, CS_INVALID, "keyd.carried",
                           "the request embeds more bytes than the evidence contains");
    p->carried = cs_bytes(q->bundle.data, q->carried);
    if (q->carried > 0)
        cs_sha256(q->bundle.data + q->carried, q->bundle.len - q->carried, p->shared_sha256);
    if (!cs_uuid_valid(q->job_id))
        return cs_err_code(err, CS_INVALID, "keyd.job", "the job ID is not a UUID");
    CS_TRY(cs_strf(p->job_id, sizeof(p->job_id), err, "%s", q->job_id));
    return cs_strf(p->item_id, sizeof(p->item_id), err, "%s", q->item_id);
}

/* Asked when uses are announced, and again just before the key is used. */
static enum cs_rc may_sign(struct keyd *k, const Cs__Signer__KeydRequest *q,
                           const struct cs_authorized *const *uses, size_t n, struct cs_err *err)
{
    const struct keyd_uses all = {uses, n};
    return keyd_lease_check(&k->lease, k->opener, cs_bytes(q->lease.data, q->lease.len), &all,
                            cs_now_ms(), err);
}

static enum cs_rc may_sign_all(struct keyd *k, const Cs__Signer__KeydRequest *q,
                               const struct keyd_pending *p, struct cs_err *err)
{
    const struct cs_authorized *uses[KEYD_TOGETHER];
    for (size_t i = 0; i < p->n; i++)
        uses[i] = keyd_use_authorized(p->parts[i].use);
    return may_sign(k, q, uses, p->n, err);
}

/* A second job for the same authorization would be a second signature. */
static enum cs_rc check_job(const struct keyd_part *p, const struct cs_authorized *authorized,
                            struct cs_err *err)
{
    char only[CS_UUID_TEXT];
    cs_authorized_job_id(authorized, only);
    if (CS_GUARD("keyd-job") && strcmp(p->job_id, only) != 0)
        return cs_err_code(err, CS_DENIED, "keyd.job",
                           "job %s does not match the authorization, which is for job %s",
                           p->job_id, only);
    return CS_OK;
}

/* What is refused while clocks differ may be in order: to a clock that is ahead everything has
 * expired. The same holds while keyd lacks the scheduler's trust registry. So it is refused for
 * now, and not for good. */
static enum cs_rc refused(struct keyd *k, const Cs__Signer__KeydRequest *q, enum cs_rc rc,
                          struct cs_err *err)
{
    struct cs_err why = {0};
    const struct cs_bytes lease = cs_bytes(q->lease.data, q->lease.len);
    if (lease.len == 0 ||
        keyd_lease_check_host(&k->lease, k->opener, lease, cs_now_ms(), &why) != CS_RETRY)
        return rc;
    *err = why;
    return CS_RETRY;
}

/* One job, from its evidence to what the key would sign. */
static enum cs_rc begin_part(struct keyd *k, const Cs__Signer__KeydRequest *whole,
                             const Cs__Signer__KeydRequest *q, const int fds[2],
                             struct keyd_part *p, struct cs_err *err)
{
    const struct cs_evidence_question question = {.bundle = cs_bytes(q->bundle.data, q->bundle.len),
                                                  .manifest =
                                                      cs_bytes(q->manifest.data, q->manifest.len),
                                                  .pool = k->o.pool,
                                                  .request_id = q->request_id,
                                                  .now_ms = cs_now_ms()};
    CS_AUTO(cs_authorized) authorized = NULL;
    CS_TRY(remember(p, q, err));
    const enum cs_rc rc = cs_evidence_verify(k->opener, k->trust, &question, &authorized, err);
    if (rc != CS_OK)
        return refused(k, whole, rc, err);
    if (whole == q) /* before its artifact is read */
        CS_TRY(may_sign(k, q, (const struct cs_authorized *const *)&authorized, 1, err));
    CS_TRY(check_job(p, authorized, err));
    if (whole != q && (cs_authorized_hash(authorized) == NULL || keyd_limits_apply(authorized)))
        return cs_err_code(err, CS_RETRY, "keyd.alone",
                           "this job cannot be batched; it needs its own write-ahead record");
    const struct keyd_files files = {.fds = fds, .made = q->made, .n_made = q->n_made};
    return keyd_use_new(k, &authorized, p->item_id, &files, &p->use, err);
}

/* Before numbers are taken: an announcement that no record holds would leave a hole in them. */
static enum cs_rc check_carried(const struct keyd_pending *p, struct cs_err *err)
{
    size_t all = 0;
    for (size_t i = 0; i < p->n; i++)
        all += p->parts[i].carried.len;
    if (all > CS_CARRIED_MAX)
        return cs_err_code(
            err, CS_LIMIT, "keyd.carried",
            "the write-ahead record would contain %zu bytes of evidence; the limit is %d", all,
            CS_CARRIED_MAX);
    return CS_OK;
}

static enum cs_rc begin_parts(struct keyd *k, const Cs__Signer__KeydRequest *q, const int fds[2],
                              struct keyd_pending *p, struct cs_err *err)
{
    const size_t n = q->n_several > 0 ? q->n_several : 1;
    if (n > KEYD_TOGETHER)
        return cs_err_code(err, CS_LIMIT, "keyd.several", "the batch has %zu jobs; the limit is %d",
                           n, KEYD_TOGETHER);
    p->partition = q->partition;
    p->parts = cs_calloc(n, sizeof(*p->parts));
    if (p->parts == NULL)
        return nomem(err);
    while (p->n < n) {
        const size_t i = p->n++;
        CS_TRY(begin_part(k, q, q->n_several > 0 ? q->several[i] : q, fds, &p->parts[i], err));
    }
    CS_TRY(check_carried(p, err));
    return q->n_several > 0 ? may_sign_all(k, q, p, err) : CS_OK;
}

static enum cs_rc begin_use(struct keyd *k, const Cs__Signer__KeydRequest *q, const int fds[2],
                            struct keyd_pending *p, struct cs_arena *a,
                            Cs__Signer__KeydAnswer *answer, struct cs_err *err)
{
    renew_trust(k);
    p->registry_version = cs_trust_version(k->trust);
    CS_TRY(begin_parts(k, q, fds, p, err));
    for (size_t i = 0; i < p->n; i++) {
        struct keyd_part *part = &p->parts[i];
        const size_t n = keyd_use_count(part->use);
        CS_TRY(
            keyd_limits_consume(&k->limits, keyd_use_authorized(part->use), n, cs_now_ms(), err));
        CS_TRY(keyd_next_uses(k, keyd_use_key(part->use), n, &part->use_number, err));
    }
    CS_TRY(keyd_tell_started(k, p, a, answer, err));
    CS_FAILPOINT("signer.keyd.numbered");
    return CS_OK;
}

static enum cs_rc sign_request(struct keyd *k, const Cs__Signer__KeydRequest *q, const int fds[2],
                               struct cs_arena *a, Cs__Signer__KeydAnswer *answer,
                               struct cs_err *err)
{
    struct keyd_pending *slot = find_pending(k, q->job_id, q->item_id);
    for (size_t i = 0; slot == NULL && i < KEYD_PENDING; i++) {
        if (k->pending[i].n == 0)
            slot = &k->pending[i];
    }
    if (slot == NULL)
        return cs_err_code(err, CS_RETRY, "keyd.busy",
                           "the key daemon is busy: %d signing operations are pending",
                           KEYD_PENDING);
    forget(slot);
    const enum cs_rc rc = begin_use(k, q, fds, slot, a, answer, err);
    if (rc != CS_OK)
        forget(slot);
    return rc;
}

/* The lease that came with this request was verified once; until it expires, only the clock has to
 * be read. The monotonic deadline holds when the wall clock is set back during an HSM call. */
static bool lease_is_valid(const struct keyd *k, int64_t deadline_ms, int64_t now_ms)
{
    return !CS_GUARD("keyd-lease-fresh") ||
           (now_ms < k->lease.expires_at_ms && cs_monotonic_ms() < deadline_ms);
}

/* Signs a few items, while the lease is valid. Then keyd serves other jobs and gets a newer lease.
 */
static enum cs_rc sign_some(struct keyd *k, struct keyd_pending *p, int64_t deadline_ms,
                            struct cs_err *err)
{
    const size_t n = keyd_pending_count(p);
    if (p->signed_arena == NULL) {
        p->signed_arena = cs_arena_new(MAX_SIGNED);
        p->signatures = p->signed_arena == NULL
                            ? NULL
                            : cs_arena_alloc(p->signed_arena, n * sizeof(*p->signatures));
        if (p->signatures == NULL)
            return nomem(err);
    }
    for (size_t i = 0; i < AT_ONCE && p->n_signed < n; i++) {
        if (CS_GUARD("keyd-lease-each-signature") && !lease_is_valid(k, deadline_ms, cs_now_ms()))
            break;
        CS_AUTO_BUF signature = CS_BUF_INIT(MAX_SIGNATURE);
        const struct keyd_place one = keyd_pending_at(p, p->n_signed);
        CS_TRY(keyd_sign(k, one.part->use, one.item, &signature, err));
        const void *copy = cs_arena_memdup(p->signed_arena, signature.ptr, signature.len);
        if (copy == NULL)
            return nomem(err);
        p->signatures[p->n_signed++] = cs_field_data(cs_bytes(copy, signature.len));
    }
    return CS_OK;
}

static enum cs_rc copy_signatures(const struct keyd_pending *p, struct cs_arena *a,
                                  Cs__Signer__KeydAnswer *answer, struct cs_err *err)
{
    answer->signatures = cs_arena_alloc(a, p->n_signed * sizeof(*answer->signatures));
    for (size_t i = 0; answer->signatures != NULL && i < p->n_signed; i++) {
        const ProtobufCBinaryData *from = &p->signatures[i];
        const void *copy = cs_arena_memdup(a, from->data, from->len);
        if (copy == NULL)
            return nomem(err);
        answer->signatures[answer->n_signatures++] = cs_field_data(cs_bytes(copy, from->len));
    }
    if (answer->n_signatures == 0)
        return nomem(err);
    answer->signature = answer->signatures[0];
    return CS_OK;
}

/* Signatures leave keyd only under a valid lease. If the lease expired during the last HSM call,
 * a freeze may have taken effect since, and only a newer lease can show that. */
static bool may_release(const struct keyd *k, struct keyd_pending *p, int64_t deadline_ms)
{
    p->released_at_ms = cs_now_ms();
    return p->n_signed == keyd_pending_count(p) &&
           (!CS_GUARD("keyd-lease-release") || lease_is_valid(k, deadline_ms, p->released_at_ms));
}

/* A late lease or trust registry does not invalidate the signatures that were already made. */
static bool waits_for_lease(const struct keyd_pending *p, const struct cs_err *err)
{
    return CS_GUARD("keyd-lease-wait") && p->n_signed > 0 &&
           (strcmp(err->code, "keys.no_lease") == 0 || cs_str_starts(err->code, "keys.lease_") ||
            strcmp(err->code, "trust.older") == 0);
}

/* A registry that arrived after SIGN may revoke a key on which the evidence depends. */
static enum cs_rc may_continue(struct keyd *k, const Cs__Signer__KeydRequest *q,
                               struct keyd_pending *p, struct cs_err *err)
{
    renew_trust(k);
    CS_TRY(may_sign_all(k, q, p, err));
    if (p->registry_version == cs_trust_version(k->trust))
        return CS_OK;
    for (size_t i = 0; i < p->n; i++)
        CS_TRY(keyd_use_check_again(k, p->parts[i].use, err));
    p->registry_version = cs_trust_version(k->trust);
    return CS_OK;
}

/* Under a freeze or a revocation, keyd discards the signatures that it has not released. */
static enum cs_rc continue_request(struct keyd *k, const Cs__Signer__KeydRequest *q,
                                   struct cs_arena *a, Cs__Signer__KeydAnswer *answer,
                                   struct cs_err *err)
{
    struct keyd_pending *p = find_pending(k, q->job_id, q->item_id);
    if (p == NULL)
        return cs_err_code(err, CS_RETRY, "keyd.not_started",
                           "this signing operation has no write-ahead record");
    enum cs_rc rc = may_continue(k, q, p, err);
    const int64_t deadline_ms = cs_monotonic_ms() + k->lease.expires_at_ms - cs_now_ms();
    CS_FAILPOINT("signer.keyd.before_use");
    if (rc == CS_OK)
        rc = sign_some(k, p, deadline_ms, err);
    CS_FAILPOINT("signer.keyd.used");
    answer->more = rc == CS_OK ? !may_release(k, p, deadline_ms) : waits_for_lease(p, err);
    if (answer->more)
        return rc;
    if (rc == CS_OK)
        rc = copy_signatures(p, a, answer, err);
    if (rc == CS_OK)
        rc = keyd_tell_made(k, p, a, answer, err);
    forget(p);
    return rc;
}

/* The finished artifact is the submitted one and keyd's signatures, and nothing else. */
static enum cs_rc check_request(struct keyd *k, const Cs__Signer__KeydRequest *q, const int fds[2],
                                struct cs_err *err)
{
    const struct cs_evidence_question question = {.bundle = cs_field_bytes(&q->bundle),
                                                  .manifest = cs_field_bytes(&q->manifest),
                                                  .pool = k->o.pool,
                                                  .request_id = q->request_id,
                                                  .now_ms = cs_now_ms()};
    const struct keyd_files files = {.fds = fds, .made = q->made, .n_made = q->n_made};
    const struct keyd_digest *none = NULL;
    CS_AUTO(cs_authorized) authorized = NULL;
    renew_trust(k);
    const enum cs_rc rc = cs_evidence_verify(k->opener, k->trust, &question, &authorized, err);
    if (rc != CS_OK)
        return refused(k, q, rc, err);
    if (cs_authorized_manifest(authorized) == NULL)
        return cs_err_code(err, CS_INVALID, "keyd.artifact", "a hash request has no artifact");
    return keyd_check_artifact(k, authorized, cs_authorized_levels(authorized), &files, &none, err);
}

/* If the module failed to start again, keyd would have to discard its unreleased signatures, and
 * the job's next attempt would use the key a second time. */
static bool may_refresh(const struct keyd *k)
{
    for (size_t i = 0; i < KEYD_PENDING; i++) {
        if (CS_GUARD("keyd-refresh-waits") && k->pending[i].n_signed > 0)
            return false;
    }
    return k->keys->refresh != NULL && !keyd_pin_rejected(k);
}

bool keyd_refresh_keys(const struct keyd *k)
{
    return may_refresh(k) && k->keys->refresh(k->keys->self);
}

/* Runs before each request that searches for a key. */
static enum cs_rc prepare_token(struct keyd *k, struct cs_err *err)
{
    if (k->draining)
        return cs_err_code(err, CS_RETRY, "keyd.unavailable", "the key daemon is shutting down");
    CS_TRY(keyd_pin_check(k, err));
    if (k->refresh_due && may_refresh(k)) {
        k->refresh_due = false;
        k->keys->refresh(k->keys->self);
    }
    return CS_OK;
}

static enum cs_rc dispatch(struct keyd *k, const Cs__Signer__KeydRequest *q, const int fds[2],
                           struct cs_arena *a, Cs__Signer__KeydAnswer *answer, struct cs_err *err)
{
    struct keyd_pending *p = NULL;
    CS_TRY(keyd_registry_receive(k, q, err));
    switch (q->kind) {
    case CS__SIGNER__KEYD_REQUEST__KIND__SIGN:
        CS_TRY(prepare_token(k, err));
        return sign_request(k, q, fds, a, answer, err);
    case CS__SIGNER__KEYD_REQUEST__KIND__CONTINUE:
        return continue_request(k, q, a, answer, err);
    case CS__SIGNER__KEYD_REQUEST__KIND__ABANDON:
        p = find_pending(k, q->job_id, q->item_id);
        if (p != NULL)
            forget(p);
        return CS_OK;
    case CS__SIGNER__KEYD_REQUEST__KIND__RESUME:
        keyd_pin_resume(k);
        return CS_OK;
    case CS__SIGNER__KEYD_REQUEST__KIND__LOOK:
        CS_TRY(prepare_token(k, err));
        renew_trust(k);
        return keyd_look(k, q, err);
    case CS__SIGNER__KEYD_REQUEST__KIND__CHECK:
        return check_request(k, q, fds, err);
    case CS__SIGNER__KEYD_REQUEST__KIND__MAKE:
        CS_TRY(prepare_token(k, err));
        renew_trust(k);
        return keyd_make(k, q, a, answer, err);
    case CS__SIGNER__KEYD_REQUEST__KIND__CERTIFY:
        renew_trust(k);
        return keyd_certify(k, q, a, answer, err);
    case CS__SIGNER__KEYD_REQUEST__KIND__START:
        return k->keys->start == NULL ? CS_OK : k->keys->start(k->keys->self, err);
    case _CS__SIGNER__KEYD_REQUEST__KIND_IS_INT_SIZE:
    default:
        return cs_err_set(err, CS_INVALID, "unknown request type");
    }
}

void keyd_answer(struct keyd *k, const Cs__Signer__KeydRequest *q, const int fds[2],
                 struct cs_arena *a, Cs__Signer__KeydAnswer *answer)
{
    struct cs_err err = {0};
    const enum cs_rc rc = dispatch(k, q, fds, a, answer, &err);
    answer->rc = rc;
    if (rc == CS_OK)
        return;
    keyd_pin_note(k, &err);
    Cs__Common__Failure *f = cs_arena_alloc(a, sizeof(*f));
    if (f == NULL)
        return;
    cs__common__failure__init(f);
    f->code = cs_arena_strdup(a, err.code[0] != '\0' ? err.code : "keyd.failed");
    f->message = cs_arena_strdup(a, err.msg);
    answer->failure = f;
    cs_log_warn("keyd.refused", CS_KS("request", q->request_id), CS_KS("job", q->job_id),
                CS_KS("code", err.code), CS_KERR(&err));
}
