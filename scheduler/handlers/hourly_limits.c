/* Enforces hourly limits for a whole pool; see hourly_limits.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "hourly_limits.h"

#include "base/guard.h"
#include "base/hex.h"
#include "base/log.h"
#include "codec/message.h"
#include "deferred_jobs.h"
#include "restore/published.h"
#include "storage/limit_queries.h"
#include "store/requests.h"
#include "txn/store.h"

#include <string.h>

#define RATE_LIMITED "keys.rate_limited"

/* The limits of one request. The key's comes first, so all schedulers lock them in one order. */
struct limits {
    struct limit {
        const char *id;
        const char *what; /* its name in messages */
        struct token_bucket bucket;
    } of[2];
    size_t n;
};

static enum cs_rc nomem(struct cs_err *err)
{
    return cs_err_set(err, CS_NOMEM, "out of memory");
}

/* As in keyd, each owner of a shared key has its own allowance. */
static enum cs_rc add_key_limit(struct batch *b, const Cs__Store__RequestRecord *r,
                                struct limits *l, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    struct cs_floor floor;
    char digest[2 * CS_SHA256_SIZE + 1];
    CS_TRY(cs_message_unpack(&cs__evidence__authorization_body__descriptor,
                             cs_field_bytes(&r->authorization_body), b->a, &m, err));
    const struct cs_bytes key =
        cs_field_bytes(&((const Cs__Evidence__AuthorizationBody *)m)->key_spki_sha256);
    if (key.len != CS_SHA256_SIZE ||
        cs_trust_floor(b->s->txn.trust, r->organization_id, r->pool, key, &floor, NULL) != CS_OK ||
        floor.uses_per_hour == 0)
        return CS_OK; /* keyd refuses a key that has no minimum key policy */
    cs_hex_encode(key.ptr, key.len, digest);
    const char *id = cs_arena_printf(b->a, "key:%s:%s:%s", r->pool, digest,
                                     floor.shared ? r->organization_id : "");
    l->of[l->n++] =
        (struct limit){id, "signing key", token_bucket_full(floor.uses_per_hour, b->now_ms)};
    return id != NULL ? CS_OK : nomem(err);
}

static enum cs_rc find_limits(struct batch *b, const Cs__Store__RequestRecord *r,
                              struct limits *out, struct cs_err *err)
{
    out->n = 0;
    CS_TRY(add_key_limit(b, r, out, err));
    if (r->signatures_per_hour == 0)
        return CS_OK;
    const char *id = cs_arena_printf(b->a, "policy:%s", r->policy_id);
    out->of[out->n++] =
        (struct limit){id, "signing policy", token_bucket_full(r->signatures_per_hour, b->now_ms)};
    return id != NULL ? CS_OK : nomem(err);
}

static bool has_table(struct batch *b)
{
    struct cs_schema_cache *table = &b->s->handlers.hourly_limits_table;
    if (cs_schema_refresh(table, b->s->db, CS_FEATURE_HOURLY_LIMITS, b->a) && !table->present)
        cs_log_warn("limits.off",
                    CS_KS("msg", "the database schema or grants are out of date; hourly limits "
                                 "count only for each signer until you run 'countersign-migrate "
                                 "up' and 'countersign-migrate grants'"));
    return table->present && deferred_jobs_enabled(b);
}

static enum cs_rc lock_buckets(struct batch *b, struct limits *l, struct cs_err *err)
{
    for (size_t i = 0; i < l->n; i++) {
        CS_TRY(limit_query_lock(b->s->db, l->of[i].id, b->a, &l->of[i].bucket, err));
        token_bucket_refill(&l->of[i].bucket, b->now_ms);
    }
    return CS_OK;
}

static uint32_t count_signatures(const Cs__Store__RequestRecord *r)
{
    return r->is_hash ? 1 : r->signatures;
}

static enum cs_rc make_reason(struct batch *b, char *message, Cs__Common__Failure **out,
                              struct cs_err *err)
{
    Cs__Common__Failure *f = cs_arena_alloc(b->a, sizeof(*f));
    if (f == NULL || message == NULL)
        return nomem(err);
    cs__common__failure__init(f);
    f->code = cs_field_text(RATE_LIMITED);
    f->message = message;
    *out = f;
    return CS_OK;
}

/* The text is the same as keyd's, because users need not know which of the two holds a request. */
static enum cs_rc check_buckets(struct batch *b, const struct limits *l, uint32_t n,
                                Cs__Common__Failure **wait, struct cs_err *err)
{
    for (size_t i = 0; i < l->n; i++) {
        const int64_t wait_ms = token_bucket_wait_ms(&l->of[i].bucket, n);
        if (wait_ms == 0 || !CS_GUARD("scheduler-hourly-limit"))
            continue;
        char *message =
            cs_arena_printf(b->a,
                            "the %s has reached its limit of %u signatures per hour; "
                            "the next signature is allowed in %lld s",
                            l->of[i].what, l->of[i].bucket.per_hour, (long long)wait_ms / 1000 + 1);
        return make_reason(b, message, wait, err);
    }
    return CS_OK;
}

enum cs_rc hourly_limits_apply(struct batch *b, const struct request *q, bool *out,
                               struct cs_err *err)
{
    struct limits l;
    CS_TRY(find_limits(b, q->r, &l, err));
    *out = l.n > 0;
    return CS_OK;
}

/* A restore repeats the published decision, because the counters of that moment are lost. */
enum cs_rc hourly_limits_charge(struct batch *b, struct request *q, Cs__Common__Failure **wait,
                                struct cs_err *err)
{
    const Cs__Events__RequestStateChanged *published = restore_published(b, q->r->request_id);
    const uint32_t n = count_signatures(q->r);
    struct limits l;
    *wait = NULL;
    if (published != NULL && published->state == CS__EVENTS__STATE__STATE_QUEUED &&
        strcmp(published->waiting_code, RATE_LIMITED) == 0 && deferred_jobs_enabled(b))
        return make_reason(b, cs_arena_strdup(b->a, published->waiting_message), wait, err);
    if (q->r->limits_charged || n == 0)
        return CS_OK;
    CS_TRY(find_limits(b, q->r, &l, err));
    if (l.n == 0 || !has_table(b))
        return CS_OK;
    CS_TRY(lock_buckets(b, &l, err));
    if (!b->restoring)
        CS_TRY(check_buckets(b, &l, n, wait, err));
    if (*wait != NULL)
        return CS_OK;
    for (size_t i = 0; i < l.n; i++) {
        token_bucket_charge(&l.of[i].bucket, n);
        CS_TRY(limit_query_save(b->s->db, l.of[i].id, &l.of[i].bucket, err));
    }
    q->r->limits_charged = true;
    q->dirty = true;
    return CS_OK;
}

/* After a cancellation or an expiry, a signer may still be using the key, so nothing is refunded.
 * Neither is a failed hash request, because results.c does not record whether its key was used.
 * keyd paces an archive that exceeds a limit, so its debt is for signatures not yet made. */
enum cs_rc hourly_limits_settle(struct batch *b, struct request *q, enum machine_event event,
                                struct cs_err *err)
{
    const uint32_t n = count_signatures(q->r);
    const bool ends = event == EV_FAIL || event == EV_CANCEL || event == EV_EXPIRE;
    bool used = true;
    struct limits l;
    if (!q->r->limits_charged || (!ends && event != EV_RETURN) || !has_table(b))
        return CS_OK;
    if (event == EV_RETURN || (event == EV_FAIL && !q->r->is_hash)) {
        CS_TRY(store_keys_used(b, err));
        CS_TRY(cs_request_key_used(b->s->db, q->r->request_id, b->a, &used, err));
    }
    if (used && !ends)
        return CS_OK;
    CS_TRY(find_limits(b, q->r, &l, err));
    CS_TRY(lock_buckets(b, &l, err));
    for (size_t i = 0; i < l.n; i++) {
        struct token_bucket *k = &l.of[i].bucket;
        if (!used)
            token_bucket_refund(k, n);
        else if (n > k->per_hour && k->allowance < 0)
            k->allowance = 0;
        CS_TRY(limit_query_save(b->s->db, l.of[i].id, k, err));
    }
    q->r->limits_charged = false;
    return CS_OK;
}
