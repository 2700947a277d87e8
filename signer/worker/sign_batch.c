/* Signs and timestamps a batch of items, and stores the results for later attempts; see
 * sign_batch.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sign_batch.h"
#include "base/clock.h"
#include "base/failpoint.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"
#include "base/trace.h"
#include "codec/field.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "crypto/hash.h"
#include "metrics.h"
#include "readiness.h"
#include "signature/signature.h"

#include "proto/signer_internal.pb-c.h"

#include <string.h>
#include <unistd.h>

enum {
    BLOB_NAME = 160,
    MAX_SIGNATURE_BLOB = 512 * 1024,
    MAX_TIMESTAMP_BLOB = 16 << 20,
    CLOCK_SKEW_MS = 2000,
    STORE_RETRY_US = 200000
};

static enum cs_rc signature_name(const struct signing *s, const struct sign_batch *t,
                                 const char *more, char out[BLOB_NAME], struct cs_err *err)
{
    return cs_strf(out, BLOB_NAME, err, "signatures/%s-%s%s", s->job->job_id,
                   s->items[t->at[0]].item_id, more);
}

static enum cs_rc nomem(struct cs_err *err)
{
    return cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc copy_to_arena(const struct signing *s, struct cs_bytes from,
                                ProtobufCBinaryData *out, struct cs_err *err)
{
    const void *p = cs_arena_memdup(s->h->arena, from.ptr, from.len);
    *out = cs_field_data(cs_bytes(p, from.len));
    return p != NULL || from.len == 0 ? CS_OK : nomem(err);
}

/* --- signatures ------------------------------------------------------------------------------- */

/* Records the signatures of a new or stored keyd response in s->made. Older versions stored a
 * single signature and no digest. */
static enum cs_rc record_signatures(struct signing *s, const struct sign_batch *t,
                                    const Cs__Signer__KeydAnswer *kept, struct cs_err *err)
{
    const bool older = kept->n_signatures == 0 && t->n == 1;
    if (!older && kept->n_signatures != t->n)
        return cs_err_code(err, CS_DENIED, "signature.changed",
                           "found %zu stored signatures, but expected %zu", kept->n_signatures,
                           t->n);
    for (size_t i = 0; i < t->n; i++) {
        struct signed_item *m = &s->made[t->at[i]];
        m->value = cs_field_bytes(older ? &kept->signature : &kept->signatures[i]);
        m->digest =
            i < kept->n_digests ? cs_field_bytes(&kept->digests[i]) : s->items[t->at[i]].digest;
    }
    s->envelopes[s->n_envelopes++] = cs_field_bytes(&kept->made);
    return CS_OK;
}

/* Records keyd's response and encodes the blob to store. The blob holds the signatures and
 * keyd's signed SignatureMade event. */
static enum cs_rc record_response(struct signing *s, const struct sign_batch *t,
                                  const struct keyd_made *made, struct cs_bytes *blob,
                                  struct cs_err *err)
{
    Cs__Signer__KeydAnswer *kept = cs_arena_alloc(s->h->arena, sizeof(*kept));
    ProtobufCBinaryData *lists = cs_arena_alloc(s->h->arena, 2 * made->n * sizeof(*lists));
    if (kept == NULL || lists == NULL)
        return nomem(err);
    cs__signer__keyd_answer__init(kept);
    kept->signatures = lists;
    kept->digests = lists + made->n;
    for (size_t i = 0; i < made->n; i++) {
        CS_TRY(copy_to_arena(s, made->signatures[i], &kept->signatures[kept->n_signatures++], err));
        CS_TRY(copy_to_arena(s, made->digests[i], &kept->digests[kept->n_digests++], err));
    }
    CS_TRY(copy_to_arena(s, made->envelope, &kept->made, err));
    kept->signature = kept->signatures[0];
    CS_TRY(record_signatures(s, t, kept, err));
    return cs_message_pack(&kept->base, s->h->arena, blob, err);
}

static bool is_hash(const struct signing *s)
{
    return cs_authorized_hash(s->authorized) != NULL;
}

/* The context of store_signatures. */
struct store_context {
    struct signing *s;
    const struct sign_batch *t;
    const char *name;
    struct cs_blob_draft room;
};

/* During an outage of a remote store the job stays in progress. If it went back to the scheduler,
 * another signer would not find the signatures and would use the key again. */
static enum cs_rc put_signatures(struct store_context *k, struct cs_bytes blob, struct cs_err *err)
{
    const struct worker *w = k->s->h->w;
    for (bool first = true;; first = false) {
        const enum cs_rc rc = cs_blob_put_reserved(w->blobs, &k->room, k->name, blob, err);
        if (rc != CS_RETRY || !cs_blobs_remote(w->blobs) || atomic_load(&w->stopping))
            return rc;
        if (first)
            cs_log_warn("signature.not_stored_yet", CS_KS("job", k->s->job->job_id), CS_KERR(err));
        usleep(STORE_RETRY_US);
    }
}

/* Stores the signatures before they are used, so that a redelivery or a TSA outage does not
 * cause a second signing operation. The signature of a hash request needs no blob, because
 * SigningCompleted holds it. */
static enum cs_rc store_signatures(void *ctx, const struct keyd_made *made, struct cs_err *err)
{
    struct store_context *k = ctx;
    struct cs_bytes blob;
    pthread_mutex_lock(&k->s->lock);
    const enum cs_rc rc = record_response(k->s, k->t, made, &blob, err);
    pthread_mutex_unlock(&k->s->lock);
    if (rc != CS_OK || is_hash(k->s) || !CS_GUARD("signer-signature-kept"))
        return rc;
    return put_signatures(k, blob, err);
}

static bool use_matches(const struct cs_use *use, const struct signing *s, size_t item,
                        const ProtobufCBinaryData *signature)
{
    uint8_t sha256[CS_SHA256_SIZE];
    cs_sha256(signature->data, signature->len, sha256);
    return strcmp(use->job_id, s->job->job_id) == 0 &&
           strcmp(use->item_id, s->items[item].item_id) == 0 &&
           cs_bytes_eq(cs_bytes(sha256, sizeof(sha256)), use->signature_sha256);
}

/* Checks that keyd's signed event lists exactly these signatures for exactly this job. */
static enum cs_rc verify_stored(const struct signing *s, const struct sign_batch *t,
                                const Cs__Signer__KeydAnswer *kept, int64_t *made_ms,
                                struct cs_err *err)
{
    struct cs_event e;
    struct cs_use use;
    size_t n = 0;
    bool same = true;
    CS_TRY(cs_open(s->h->opener, cs_field_bytes(&kept->made), NULL, -1, s->h->arena, &e, err));
    for (struct cs_uses at = {0}; same && cs_uses_next(e.message, &at, &use); n++)
        same = n < t->n &&
               use_matches(&use, s, t->at[n],
                           n < kept->n_signatures ? &kept->signatures[n] : &kept->signature);
    if (strcmp(e.type->name, "cs.results.SignatureMade") != 0 || !same || n != t->n)
        return cs_err_code(err, CS_DENIED, "signature.changed",
                           "a stored signature does not match the one that the key daemon made");
    *made_ms = e.header->occurred_at_ms;
    return CS_OK;
}

/* Returns whether a stored signature predates the current authorization. A restore can lose the
 * authorization under which it was made. The resubmitted request then has a new one with another
 * signing time. The margin is enough because leases require clocks to agree within half a
 * second. */
static bool predates_authorization(const struct signing *s, int64_t made_ms)
{
    return CS_GUARD("signer-former-life") && cs_authorized_hash(s->authorized) == NULL &&
           made_ms + CLOCK_SKEW_MS < cs_authorized_signing_time_ms(s->authorized);
}

/* Reads a blob that holds one message, and decodes it into the arena. */
static enum cs_rc read_stored(const struct signing *s, const char *name,
                              const ProtobufCMessageDescriptor *type, size_t max,
                              struct ProtobufCMessage **out, struct cs_err *err)
{
    CS_AUTO_BUF b = CS_BUF_INIT(max);
    CS_TRY(cs_blob_get(s->h->w->blobs, name, &b, err));
    const void *p = cs_arena_memdup(s->h->arena, b.ptr, b.len);
    return p == NULL ? nomem(err)
                     : cs_message_unpack(type, cs_bytes(p, b.len), s->h->arena, out, err);
}

/* Loads the signatures of an earlier attempt. Returns CS_NOT_FOUND if there are none to reuse. */
static enum cs_rc reuse_signatures(struct signing *s, const struct sign_batch *t,
                                   struct cs_err *err)
{
    struct ProtobufCMessage *m = NULL;
    int64_t made_ms = 0;
    char name[BLOB_NAME];
    CS_TRY(signature_name(s, t, "", name, err));
    CS_TRY(read_stored(s, name, &cs__signer__keyd_answer__descriptor, MAX_SIGNATURE_BLOB, &m, err));
    const Cs__Signer__KeydAnswer *kept = (const Cs__Signer__KeydAnswer *)m;
    CS_TRY(verify_stored(s, t, kept, &made_ms, err));
    if (predates_authorization(s, made_ms)) {
        CS_TRY(cs_blob_remove(s->h->w->blobs, name, err));
        return CS_NOT_FOUND;
    }
    return record_signatures(s, t, kept, err);
}

/* Reserves the blob's space before the key is used. Otherwise a full disk would waste one
 * signing operation on every retry. */
static enum cs_rc sign_with_keyd(struct signing *s, const struct sign_batch *t, struct cs_err *err)
{
    const struct keyd_job job = {.bundle = s->bundle,
                                 .carried = sign_carried(s->job),
                                 .manifest = s->manifest,
                                 .request_id = s->job->request_id,
                                 .job_id = s->job->job_id,
                                 .item_id = s->items[t->at[0]].item_id,
                                 .artifact = s->artifact,
                                 .current = s->current,
                                 .made = s->envelopes,
                                 .n_made = s->below};
    char name[BLOB_NAME];
    struct store_context k = {.s = s, .t = t, .name = name, .room = {.fd = -1}};
    CS_TRY(signature_name(s, t, "", name, err));
    if (!is_hash(s))
        CS_TRY(cs_blob_reserve(s->h->w->blobs, name, MAX_SIGNATURE_BLOB, &k.room, err));
    struct cs_span span = cs_span_child(&s->h->span, "key");
    pthread_mutex_unlock(&s->lock);
    const enum cs_rc rc = keyd_client_sign(s->h->w->keyd, &job, store_signatures, &k, err);
    pthread_mutex_lock(&s->lock);
    cs_span_end(&span, rc == CS_OK ? NULL : err->code);
    readiness_report_key(s->h->w->missing, cs_authorized_organization_id(s->authorized),
                         cs_authorized_key_label(s->authorized),
                         cs_authorized_key_spki_sha256(s->authorized), rc == CS_OK ? NULL : err);
    cs_blob_abort(&k.room);
    return rc;
}

enum cs_rc sign_batch_sign(struct signing *s, const struct sign_batch *t, struct cs_err *err)
{
    const enum cs_rc rc = reuse_signatures(s, t, err);
    return rc == CS_NOT_FOUND ? sign_with_keyd(s, t, err) : rc;
}

/* --- timestamps ---------------------------------------------------------------------------------
 */

/* The result of the job reports the latest timestamp in the artifact. */
static void record_latest_time(struct signing *s, int64_t time_ms, const char *authority)
{
    if (time_ms < s->timestamp_ms)
        return;
    s->timestamp_ms = time_ms;
    s->authority = authority;
}

/* Collects the signatures that need a timestamp. Some formats have no place for one. */
static size_t to_be_stamped(const struct signing *s, const struct sign_batch *t,
                            struct cs_bytes out[CS_SIGNED_TOGETHER])
{
    size_t n = 0;
    for (size_t i = 0; i < t->n; i++) {
        if (cs_signature_stamped(s->authorized, &s->items[t->at[i]]))
            out[n++] = s->made[t->at[i]].value;
    }
    return n;
}

/* Requests all timestamps in parallel, within the TSAs' rate limits. */
static enum cs_rc request_timestamps(struct signing *s, const struct cs_bytes *values, size_t n,
                                     struct cs_arena *a, struct cs_tsa_stamp *out,
                                     struct cs_err *err)
{
    struct cs_span span = cs_span_child(&s->h->span, "timestamp");
    const int64_t began = cs_monotonic_us();
    pthread_mutex_unlock(&s->lock);
    const enum cs_rc rc = cs_tsa_stamp_all(s->h->w->tsa, values, n, a, out, err);
    pthread_mutex_lock(&s->lock);
    cs_metric_since(&signer_metrics[SIGNER_TIMESTAMPS], CS_LABEL(rc == CS_OK ? "ok" : "failed"),
                    began);
    readiness_report_timestamp(s->h->w->missing, rc == CS_OK ? NULL : err);
    cs_span_end(&span, rc == CS_OK ? NULL : err->code);
    return rc;
}

static enum cs_rc record_timestamps(struct signing *s, const struct sign_batch *t,
                                    const struct cs_tsa_stamp *stamps, struct cs_err *err)
{
    for (size_t i = 0, k = 0; i < t->n; i++) {
        ProtobufCBinaryData token;
        if (!cs_signature_stamped(s->authorized, &s->items[t->at[i]]))
            continue;
        CS_TRY(copy_to_arena(s, stamps[k].token, &token, err));
        s->made[t->at[i]].token = cs_field_bytes(&token);
        record_latest_time(s, stamps[k].time_ms, stamps[k].authority);
        k++;
    }
    return CS_OK;
}

static void hash_values(const struct signing *s, const struct sign_batch *t,
                        uint8_t out[CS_SHA256_SIZE])
{
    struct cs_bytes parts[CS_SIGNED_TOGETHER];
    for (size_t i = 0; i < t->n; i++)
        parts[i] = s->made[t->at[i]].value;
    cs_sha256_parts(parts, t->n, out);
}

/* Stored timestamp tokens that belong to other signatures are deleted and reported as
 * CS_NOT_FOUND. */
static enum cs_rc reuse_timestamps(struct signing *s, const struct sign_batch *t, const char *name,
                                   struct cs_err *err)
{
    struct ProtobufCMessage *m = NULL;
    uint8_t values[CS_SHA256_SIZE];
    CS_TRY(read_stored(s, name, &cs__signer__kept_timestamps__descriptor, MAX_TIMESTAMP_BLOB, &m,
                       err));
    const Cs__Signer__KeptTimestamps *kept = (const Cs__Signer__KeptTimestamps *)m;
    hash_values(s, t, values);
    if (kept->n_tokens != t->n || kept->n_times_ms != 1 ||
        !cs_bytes_eq(cs_bytes(values, sizeof(values)), cs_field_bytes(&kept->signatures_sha256))) {
        CS_TRY(cs_blob_remove(s->h->w->blobs, name, err));
        return CS_NOT_FOUND;
    }
    for (size_t i = 0; i < t->n; i++)
        s->made[t->at[i]].token = cs_field_bytes(&kept->tokens[i]);
    record_latest_time(s, kept->times_ms[0], kept->authority);
    return CS_OK;
}

static enum cs_rc store_timestamps(struct signing *s, const struct sign_batch *t, const char *name,
                                   const struct cs_tsa_stamp *last, struct cs_err *err)
{
    Cs__Signer__KeptTimestamps kept = CS__SIGNER__KEPT_TIMESTAMPS__INIT;
    ProtobufCBinaryData tokens[CS_SIGNED_TOGETHER];
    uint8_t values[CS_SHA256_SIZE];
    struct cs_bytes bytes;
    bool existed = false;
    hash_values(s, t, values);
    for (size_t i = 0; i < t->n; i++)
        tokens[i] = cs_field_data(s->made[t->at[i]].token);
    kept.signatures_sha256 = cs_field_data(cs_bytes(values, sizeof(values)));
    kept.tokens = tokens;
    kept.n_tokens = t->n;
    int64_t time_ms = last->time_ms;
    kept.times_ms = &time_ms;
    kept.n_times_ms = 1;
    kept.authority = cs_field_text(last->authority);
    CS_TRY(cs_message_pack(&kept.base, s->h->arena, &bytes, err));
    CS_TRY(cs_blob_put(s->h->w->blobs, name, bytes, &existed, err));
    return existed ? reuse_timestamps(s, t, name, err) : CS_OK;
}

/* A single file under manifest rules 0 is finished right after its timestamp. With several files
 * every attempt must produce the same bytes, so the timestamp tokens are stored. */
static bool must_store_timestamps(const struct signing *s)
{
    return cs_authorized_manifest(s->authorized)->rules > 0;
}

enum cs_rc sign_batch_timestamp(struct signing *s, const struct sign_batch *t, struct cs_err *err)
{
    char name[BLOB_NAME];
    struct cs_bytes values[CS_SIGNED_TOGETHER];
    struct cs_tsa_stamp stamps[CS_SIGNED_TOGETHER] = {0};
    CS_TRY(signature_name(s, t, "-timestamps", name, err));
    const enum cs_rc kept =
        must_store_timestamps(s) ? reuse_timestamps(s, t, name, err) : CS_NOT_FOUND;
    const size_t n = to_be_stamped(s, t, values);
    if (kept != CS_NOT_FOUND || n == 0)
        return kept == CS_NOT_FOUND ? CS_OK : kept;
    CS_AUTO(cs_arena) a = cs_arena_new(MAX_TIMESTAMP_BLOB);
    if (a == NULL)
        return nomem(err);
    CS_TRY(request_timestamps(s, values, n, a, stamps, err));
    CS_TRY(record_timestamps(s, t, stamps, err));
    if (must_store_timestamps(s))
        CS_TRY(store_timestamps(s, t, name, &stamps[n - 1], err));
    CS_FAILPOINT("signer.artifact.timestamped");
    return CS_OK;
}
