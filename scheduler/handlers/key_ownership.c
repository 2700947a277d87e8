/* Implements the scheduler's key ownership checks; see key_ownership.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "key_ownership.h"

#include "base/guard.h"
#include "codec/message.h"
#include "restore/published.h"
#include "transition.h"

/* Uses the registry file as it is now, because an assignment may be younger than the batch. */
static enum cs_rc check_now(struct batch *b, const struct cs_key_access *access,
                            struct cs_key_status *status, struct cs_err *err)
{
    struct sched *s = b->s;
    if (s->live != NULL)
        cs_reloader_poll_now(s->live);
    CS_AUTO(cs_trust) trust =
        s->live != NULL ? cs_reloader_trust(s->live) : cs_trust_ref(s->txn.trust);
    const enum cs_rc rc = cs_key_owners_check(s->db, trust, access, status, err);
    if (rc != CS_OK && s->live != NULL && cs_key_is_refusal(err->code))
        CS_TRY(cs_reloader_retry_if_newer(s->live, trust, err));
    return rc;
}

/* A restore decides nothing again: it repeats the refusal if one was published. */
static enum cs_rc repeat_decision(struct batch *b, struct request *q, bool *allowed,
                                  struct cs_err *err)
{
    const Cs__Events__RequestStateChanged *m = restore_published(b, q->r->request_id);
    *allowed = m == NULL || m->failure == NULL || !cs_key_is_refusal(m->failure->code);
    return *allowed ? CS_OK : batch_end(b, q, EV_FAIL, m->failure->code, m->failure->message, err);
}

static enum cs_rc check_request(struct batch *b, struct request *q,
                                const struct cs_key_access *access, bool *allowed,
                                struct cs_err *err)
{
    struct sched *s = b->s;
    struct cs_key_status status;
    struct cs_err why = {0};
    if (b->restoring)
        return repeat_decision(b, q, allowed, err);
    *allowed = !CS_GUARD("scheduler-key-owner") ||
               cs_key_cache_get(&s->handlers.permitted_keys, s->txn.trust, access, &status);
    if (*allowed)
        return CS_OK;
    const enum cs_rc rc = check_now(b, access, &status, &why);
    *allowed = rc == CS_OK;
    if (*allowed) {
        cs_key_cache_put(&s->handlers.permitted_keys, s->txn.trust, access, &status);
        return CS_OK;
    }
    if (!cs_key_is_refusal(why.code)) {
        *err = why;
        return rc;
    }
    const char *code = cs_arena_strdup(b->a, why.code);
    const char *message = cs_arena_strdup(b->a, why.msg);
    if (code == NULL || message == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return batch_end(b, q, EV_FAIL, code, message, err);
}

enum cs_rc key_ownership_check_certificate(struct batch *b, struct request *q,
                                           const Cs__Config__Certificate *certificate,
                                           bool *allowed, struct cs_err *err)
{
    const struct cs_key_access access = {.organization_id = q->r->organization_id,
                                         .pool = certificate->pool,
                                         .spki_sha256 = cs_field_bytes(&certificate->spki_sha256),
                                         .certificate_id = certificate->id};
    return check_request(b, q, &access, allowed, err);
}

enum cs_rc key_ownership_check_authorized(struct batch *b, struct request *q, bool *allowed,
                                          struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    *allowed = true;
    if (q->r->authorization_body.len == 0)
        return CS_OK;
    CS_TRY(cs_message_unpack(&cs__evidence__authorization_body__descriptor,
                             cs_field_bytes(&q->r->authorization_body), b->a, &m, err));
    const Cs__Evidence__AuthorizationBody *body = (const Cs__Evidence__AuthorizationBody *)m;
    const struct cs_key_access access = {.organization_id = q->r->organization_id,
                                         .pool = body->pool,
                                         .spki_sha256 = cs_field_bytes(&body->key_spki_sha256),
                                         .certificate_id = body->certificate_id};
    return check_request(b, q, &access, allowed, err);
}

enum cs_rc key_ownership_check_key_request(struct batch *b, const Cs__Commands__KeyRequested *m,
                                           struct cs_err *err)
{
    CS_AUTO_KEY_RECORDS records = {0};
    /* A gateway of an older version sends no ownership fields. */
    if (!m->existing || m->header->schema_version <= CS_SCHEMA_BEFORE_OWNERSHIP ||
        !CS_GUARD("scheduler-csr-owner"))
        return CS_OK;
    for (size_t i = 0; i < m->n_owned_keys; i++) {
        struct cs_key_status status;
        const struct cs_key_access access = {.organization_id = m->organization_id,
                                             .pool = m->pool,
                                             .spki_sha256 = cs_field_bytes(&m->owned_keys[i])};
        CS_TRY(check_now(b, &access, &status, err));
    }
    if (m->owned_keys_only)
        return CS_OK;
    CS_TRY(cs_key_owners_load(b->s->db, b->s->txn.trust, cs_bytes_str(m->label), &records, err));
    if (!cs_several_organizations(&records, m->header->occurred_at_ms))
        return CS_OK;
    return cs_err_code(err, CS_DENIED, CS_KEY_NOT_OWNED,
                       "The request assumes that the installation has one organization, but it has "
                       "several. Request the CSR again");
}
