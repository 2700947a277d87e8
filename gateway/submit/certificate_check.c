/* Validates certificates for configuration changes and submissions; see certificate_check.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "certificate_check.h"

#include "base/clock.h"
#include "base/guard.h"
#include "codec/field.h"
#include "config/certificate.h"
#include "crypto/certificate.h"
#include "http/answer.h"
#include "keys/key_ownership.h"

#include <string.h>

const char *certificate_check_change(struct call *c, const Cs__Config__Certificate *m,
                                     struct cs_err *err)
{
    struct view_entity e;
    struct cs_certificate_facts facts;
    const Cs__Config__Certificate *before = NULL;
    if (m->n_chain == 0)
        return "the certificate chain is empty";
    if (cs_certificate_describe(cs_field_bytes(&m->chain[0]), &facts, err) != CS_OK)
        return err->msg;
    if (!cs_bytes_eq(cs_field_bytes(&m->spki_sha256),
                     cs_bytes(facts.spki_sha256, sizeof(facts.spki_sha256))))
        return "spkiSha256 does not match the certificate's public key";
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, m->id, false, c->a, &e,
                 NULL) == CS_OK)
        before = (const Cs__Config__Certificate *)e.message;
    if (cs_certificate_revocation(before, m, cs_now_ms(), err) != CS_OK &&
        CS_GUARD("gateway-certificate-revocation"))
        return err->msg;
    if (cs_certificate_same(before, m) || cs_certificate_accept(m, cs_now_ms(), err) == CS_OK ||
        strcmp(err->code, "certificate.not_yet_valid") == 0) /* it may be added in advance */
        return NULL;
    return CS_GUARD("gateway-certificate") ? err->msg : NULL;
}

/* Returns advice for the submitter when the certificate can no longer sign. */
static const char *submitter_advice(struct call *c, const Cs__Config__Certificate *m)
{
    struct view_entity e;
    char from[CS_TIME_TEXT];
    if (m->successor_id[0] == '\0' ||
        view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, m->successor_id, false,
                 c->a, &e, NULL) != CS_OK)
        return "Ask an administrator to set a successor or choose another certificate for the "
               "signing policy, then submit the request again";
    cs_time_format(m->successor_from_ms, from);
    const char *text =
        m->successor_from_ms > cs_now_ms()
            ? cs_arena_printf(c->a,
                              "Its successor '%s' takes over at %s; submit the request again then",
                              e.slug, from)
            : cs_arena_printf(c->a,
                              "Its successor '%s' takes over within a minute, or after "
                              "administrators sign that change; submit the request again then",
                              e.slug);
    return text == NULL ? "Submit the request again later" : text;
}

static enum cs_rc check_chain_cached(struct gateway *g, const Cs__Config__Certificate *m,
                                     struct cs_err *err)
{
    pthread_mutex_lock(&g->submit.chains_lock);
    const enum cs_rc rc = cs_certificate_check(m, cs_now_ms(), &g->submit.valid_chains, err);
    pthread_mutex_unlock(&g->submit.chains_lock);
    return rc;
}

/* Returns false after it answered that the organization may not use the key. */
static bool may_use_key(struct call *c, const Cs__Config__Certificate *m, const char *field)
{
    struct cs_err err = {0};
    const char *alert = NULL;
    if (!CS_GUARD("gateway-submission-owner") ||
        key_ownership_check_certificate(c, m, &alert, &err) == CS_OK)
        return true;
    answer_problem(c, 400, err.code, field, "Certificate '%s' cannot sign. %s", m->slug, err.msg);
    return false;
}

bool certificate_check_submission(struct call *c, const Cs__Config__SigningPolicy *p, bool hash,
                                  const char *field)
{
    struct cs_err err = {0};
    struct cs_floor floor;
    struct view_entity e;
    if (!CS_GUARD("gateway-submission-certificate") ||
        view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, p->certificate_id, false,
                 c->a, &e, NULL) != CS_OK)
        return true; /* the scheduler reports the missing certificate */
    const Cs__Config__Certificate *m = (const Cs__Config__Certificate *)e.message;
    if (check_chain_cached(c->g, m, &err) != CS_OK && (!hash || cs_certificate_ended(&err))) {
        if (cs_certificate_standing(m, NULL) != CS_OK) {
            answer_problem(c, 400, err.code, field,
                           "certificate '%s' can no longer be used for signing: %s. %s", m->slug,
                           err.msg, submitter_advice(c, m));
            return false;
        }
        answer_problem(c, 400, err.code, field,
                       "signatures made with certificate '%s' would not verify: %s", m->slug,
                       err.msg);
        return false;
    }
    /* Two concurrent changes, or an older gateway, can leave a policy below the minimum. */
    if (p->quorum < m->minimum_approvals) {
        answer_problem(c, 400, "policy.below_minimum", field,
                       "certificate '%s' has a minimum of %u approvals, but the signing policy "
                       "requires %u; ask an administrator to raise the policy's required approvals",
                       m->slug, m->minimum_approvals, p->quorum);
        return false;
    }
    cs_reloader_poll_now(c->g->live); /* the minimum key policy may have just been set */
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    if (cs_trust_floor(trust, m->organization_id, m->pool, cs_field_bytes(&m->spki_sha256), &floor,
                       &err) == CS_OK)
        return may_use_key(c, m, field);
    answer_problem(
        c, 400, err.code, field,
        "certificate '%s' is not allowed for signing: %s. If it is the correct certificate for the "
        "key '%s', register it with 'countersign trust floor --certificate'",
        m->slug, err.msg, m->key_label);
    return false;
}
