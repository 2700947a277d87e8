/* Checks a lease's age and order, and its freezes and revocations; see keyd_lease.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd_lease.h"

#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "crypto/hash.h"

#include "proto/leases.pb-c.h"

#include <string.h>

enum { ARENA = 1 << 20, TOKEN_ID = 16 };

static enum cs_rc check_time(const Cs__Leases__Lease *m, int64_t now_ms, struct cs_err *err)
{
    if (m->issued_at_ms > now_ms + KEYD_SKEW_MS)
        return cs_err_code(err, CS_RETRY, "keys.lease_clock",
                           "the newest lease is dated %lld ms in the future; signing is paused "
                           "until the signer's and the scheduler's clocks agree",
                           (long long)(m->issued_at_ms - now_ms));
    if (m->expires_at_ms - m->issued_at_ms > KEYD_LEASE_MS)
        return cs_err_code(err, CS_RETRY, "keys.no_lease",
                           "the newest lease is valid for %lld ms, but the maximum is %d ms",
                           (long long)(m->expires_at_ms - m->issued_at_ms), KEYD_LEASE_MS);
    if (now_ms >= m->expires_at_ms)
        return cs_err_code(err, CS_RETRY, "keys.no_lease",
                           "the newest lease expired %lld ms ago; check that a scheduler is "
                           "running and that the clocks are correct",
                           (long long)(now_ms - m->expires_at_ms));
    return CS_OK;
}

/* Rejects a lease that is older than one seen before, so that a replay cannot hide a freeze. */
static enum cs_rc check_order(struct keyd_lease *l, const Cs__Leases__Lease *m, struct cs_err *err)
{
    if (CS_GUARD("keyd-lease-order") && (m->epoch < l->epoch || m->config_head < l->head))
        return cs_err_code(err, CS_RETRY, "keys.lease_old",
                           "received an outdated lease (epoch %llu, configuration %llu) after a "
                           "newer one (epoch %llu, configuration %llu)",
                           (unsigned long long)m->epoch, (unsigned long long)m->config_head,
                           (unsigned long long)l->epoch, (unsigned long long)l->head);
    l->epoch = m->epoch;
    l->head = m->config_head;
    l->expires_at_ms = m->expires_at_ms;
    return CS_OK;
}

/* With an outdated trust registry, keyd would still trust keys that have since been revoked. */
static enum cs_rc check_registry(const struct keyd_lease *l, const Cs__Leases__Lease *m,
                                 struct cs_err *err)
{
    if (CS_GUARD("keyd-registry-age") && m->registry_version > l->registry_version)
        return cs_err_code(err, CS_RETRY, "trust.older",
                           "this signer's trust registry has version %llu, but the scheduler's has "
                           "version %llu; copy the newest registry.bin to the signer's machine",
                           (unsigned long long)l->registry_version,
                           (unsigned long long)m->registry_version);
    return CS_OK;
}

/* A scheduler of schema 6 or older names no organization, so its entries apply to all of them. */
static bool applies_to(const char *organization_id, const struct cs_scope *scope)
{
    return organization_id[0] == '\0' || strcmp(organization_id, scope->organization_id) == 0 ||
           !CS_GUARD("keyd-own-organization");
}

static bool freeze_covers(const Cs__Leases__Freeze *f, const struct cs_scope *scope)
{
    if (!applies_to(f->organization_id, scope))
        return false;
    const char *target = cs_scope_target(scope, f->kind);
    /* If the kind of freeze or the key is unknown, assume that the freeze applies. */
    return target == NULL || scope->key[0] == '\0' || strcmp(f->target, target) == 0;
}

static enum cs_rc frozen_error(const char *by, const char *reason, struct cs_err *err)
{
    return cs_err_code(err, CS_RETRY, "keys.frozen", "frozen by %.60s: %.300s", by, reason);
}

static enum cs_rc token_revoked_error(struct cs_err *err)
{
    return cs_err_code(err, CS_INVALID, "keys.token_revoked",
                       "the API token that submitted this request was revoked");
}

static enum cs_rc policy_revoked_error(const struct cs_scope *scope, struct cs_err *err)
{
    return cs_err_code(err, CS_INVALID, "keys.policy_revoked",
                       "the request was authorized under revision %llu of its signing policy, "
                       "which was revoked or was never valid; submit it again",
                       (unsigned long long)scope->policy_revision);
}

static const Cs__Leases__ScopeStatus *find_status(const Cs__Leases__Lease *m,
                                                  const struct cs_scope *scope)
{
    uint8_t id[CS_SCOPE_ID_SIZE];
    cs_scope_id(scope, id);
    for (size_t i = 0; i < m->n_scopes; i++) {
        const ProtobufCBinaryData *listed = &m->scopes[i]->scope_id;
        if (listed->len == sizeof(id) && memcmp(listed->data, id, sizeof(id)) == 0)
            return m->scopes[i];
    }
    return NULL;
}

/* The lease omits this organization's entries, so only an explicit ALLOWED permits signing. */
static enum cs_rc check_status(const Cs__Leases__Lease *m, const struct cs_scope *scope,
                               struct cs_err *err)
{
    const Cs__Leases__ScopeStatus *s = find_status(m, scope);
    const Cs__Leases__ScopeStatus__Status status =
        s == NULL ? CS__LEASES__SCOPE_STATUS__STATUS__UNSPECIFIED : s->status;
    if (status == CS__LEASES__SCOPE_STATUS__STATUS__FROZEN)
        return frozen_error(s->by, s->reason, err);
    if (status == CS__LEASES__SCOPE_STATUS__STATUS__TOKEN_REVOKED)
        return token_revoked_error(err);
    if (status == CS__LEASES__SCOPE_STATUS__STATUS__POLICY_REVOKED)
        return policy_revoked_error(scope, err);
    if (CS_GUARD("keyd-scope-status") && status != CS__LEASES__SCOPE_STATUS__STATUS__ALLOWED)
        return cs_err_code(err, CS_RETRY, "keys.no_lease",
                           "the scheduler's lease does not cover this request yet; signing "
                           "continues when it does, usually within a second");
    return CS_OK;
}

static enum cs_rc check_freezes(const Cs__Leases__Lease *m, const struct cs_scope *scope,
                                struct cs_err *err)
{
    for (size_t i = 0; i < m->n_freezes; i++) {
        const Cs__Leases__Freeze *f = m->freezes[i];
        if (!freeze_covers(f, scope))
            continue;
        if (f->placeholder)
            CS_TRY(check_status(m, scope, err));
        else if (CS_GUARD("keyd-freeze"))
            return frozen_error(f->by, f->reason, err);
    }
    return CS_OK;
}

/* Returns the organization of the revoked token at this index, or "" if the lease names none. */
static const char *token_owner(const Cs__Leases__Lease *m, size_t index)
{
    for (size_t i = 0; i < m->n_token_ranges; i++) {
        if (index < m->token_ranges[i]->count)
            return m->token_ranges[i]->organization_id;
        index -= m->token_ranges[i]->count;
    }
    return "";
}

static enum cs_rc check_token(const Cs__Leases__Lease *m, const struct cs_scope *scope,
                              struct cs_err *err)
{
    uint8_t want[TOKEN_ID];
    if (!cs_scope_token_bytes(scope->token_id, want))
        return CS_OK; /* submitted without a token */
    for (size_t i = 0; i < m->revoked_tokens.len / TOKEN_ID; i++) {
        if (memcmp(m->revoked_tokens.data + i * TOKEN_ID, want, sizeof(want)) == 0 &&
            applies_to(token_owner(m, i), scope) && CS_GUARD("keyd-revoked-token"))
            return token_revoked_error(err);
    }
    return CS_OK;
}

static enum cs_rc check_policy(const Cs__Leases__Lease *m, const struct cs_scope *scope,
                               struct cs_err *err)
{
    for (size_t i = 0; i < m->n_revoked_policies; i++) {
        const Cs__Leases__PolicyBar *b = m->revoked_policies[i];
        if (strcmp(b->policy_id, scope->policy_id) == 0 && applies_to(b->organization_id, scope) &&
            (scope->policy_revision < b->below || scope->policy_revision == b->misplaced) &&
            CS_GUARD("keyd-revoked-policy"))
            return policy_revoked_error(scope, err);
    }
    return CS_OK;
}

enum cs_rc keyd_lease_check_scope(const Cs__Leases__Lease *lease, const struct cs_scope *scope,
                                  struct cs_err *err)
{
    CS_TRY(check_token(lease, scope, err));
    CS_TRY(check_policy(lease, scope, err));
    return check_freezes(lease, scope, err);
}

static enum cs_rc check_lease(struct keyd_lease *l, const struct cs_event *e, int64_t now_ms,
                              struct cs_err *err)
{
    const Cs__Leases__Lease *m = (const Cs__Leases__Lease *)e->message;
    if (strcmp(e->type->name, "cs.leases.Lease") != 0)
        return cs_err_code(err, CS_DENIED, "keys.no_lease", "a %s event is not a lease",
                           e->type->name);
    if (CS_GUARD("keyd-lease-fresh"))
        CS_TRY(check_time(m, now_ms, err));
    CS_TRY(check_order(l, m, err));
    return check_registry(l, m, err);
}

static enum cs_rc check_use(const Cs__Leases__Lease *m, const struct cs_authorized *use,
                            struct cs_err *err)
{
    struct cs_scope scope = {.policy_revision = cs_authorized_policy_revision(use)};
    const struct cs_bytes key = cs_authorized_key_spki_sha256(use);
    cs_str_cut(scope.organization_id, CS_UUID_TEXT, cs_authorized_organization_id(use));
    cs_str_cut(scope.project_id, CS_UUID_TEXT, cs_authorized_project_id(use));
    cs_str_cut(scope.policy_id, CS_UUID_TEXT, cs_authorized_policy_id(use));
    cs_str_cut(scope.token_id, CS_UUID_TEXT, cs_authorized_token_id(use));
    if (key.len == CS_SHA256_SIZE)
        cs_hex_encode(key.ptr, key.len, scope.key);
    return keyd_lease_check_scope(m, &scope, err);
}

static enum cs_rc open_lease(struct cs_opener *opener, struct cs_bytes envelope, struct cs_arena *a,
                             struct cs_event *e, struct cs_err *err)
{
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for a lease");
    if (envelope.len == 0)
        return cs_err_code(err, CS_RETRY, "keys.no_lease",
                           "the signer has not received a lease from a scheduler yet, and cannot "
                           "sign without one");
    return cs_open(opener, envelope, "cs.leases", 0, a, e, err);
}

enum cs_rc keyd_lease_check(struct keyd_lease *l, struct cs_opener *opener,
                            struct cs_bytes envelope, const struct keyd_uses *uses, int64_t now_ms,
                            struct cs_err *err)
{
    struct cs_event e;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_TRY(open_lease(opener, envelope, a, &e, err));
    CS_TRY(check_lease(l, &e, now_ms, err));
    for (size_t i = 0; i < uses->n; i++)
        CS_TRY(check_use((const Cs__Leases__Lease *)e.message, uses->of[i], err));
    return CS_OK;
}

enum cs_rc keyd_lease_check_host(const struct keyd_lease *l, struct cs_opener *opener,
                                 struct cs_bytes envelope, int64_t now_ms, struct cs_err *err)
{
    struct cs_event e;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_TRY(open_lease(opener, envelope, a, &e, err));
    if (strcmp(e.type->name, "cs.leases.Lease") != 0)
        return CS_OK;
    CS_TRY(check_time((const Cs__Leases__Lease *)e.message, now_ms, err));
    return check_registry(l, (const Cs__Leases__Lease *)e.message, err);
}
