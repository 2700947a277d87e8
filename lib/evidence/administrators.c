/* Counts the administrators' signatures on a revision, and decides whether they suffice for it
 * to take effect.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "evidence/evidence.h"

#include "proto/config.pb-c.h"

#include <string.h>

enum { MAX_SIGNERS = 8 };

/* Returns true if the signature covers exactly this body, and its key is registered, was valid
 * at 'at_ms' and may sign for this organization. */
static bool is_valid_signature(const struct cs_trust *trust, const char *kind,
                               const Cs__Config__ConfigChanged *cc, int64_t at_ms,
                               const Cs__Config__AdministratorSignature *s,
                               struct cs_trust_key *key)
{
    if (cs_trust_administrator_key(trust, s->key_id, at_ms, key, NULL) != CS_OK)
        return false;
    if (key->organization[0] != '\0' && strcmp(key->organization, cc->organization_id) != 0)
        return false;
    return cs_revision_check(key->public_key, kind, cs_field_bytes(&cc->body),
                             cs_field_bytes(&s->sig));
}

static bool same_person(const struct cs_trust_key *a, const struct cs_trust_key *b)
{
    return memcmp(a->public_key, b->public_key, sizeof(a->public_key)) == 0 ||
           strcmp(a->name, b->name) == 0;
}

static void list_names(const struct cs_trust_key *seen, unsigned n,
                       char names[CS_ADMINISTRATOR_NAMES])
{
    size_t at = 0;
    names[0] = '\0';
    for (unsigned i = 0; i < n; i++) {
        if (cs_strf(names + at, CS_ADMINISTRATOR_NAMES - at, NULL, "%s%.60s", i == 0 ? "" : ", ",
                    seen[i].name) != CS_OK) {
            names[at] = '\0';
            return;
        }
        at += strlen(names + at);
    }
}

unsigned cs_evidence_administrators(const struct cs_trust *trust, const char *kind,
                                    const Cs__Config__ConfigChanged *cc, int64_t at_ms,
                                    char names[CS_ADMINISTRATOR_NAMES])
{
    struct cs_trust_key seen[MAX_SIGNERS];
    unsigned n = 0;
    if (cc->header != NULL)
        at_ms = cc->header->occurred_at_ms;
    for (size_t i = 0; i < cc->n_signatures && n < MAX_SIGNERS; i++) {
        bool duplicate = false;
        if (!is_valid_signature(trust, kind, cc, at_ms, cc->signatures[i], &seen[n]))
            continue;
        for (unsigned k = 0; k < n && CS_GUARD("administrator-distinct"); k++)
            duplicate = duplicate || same_person(&seen[k], &seen[n]);
        n += duplicate ? 0 : 1;
    }
    if (names != NULL)
        list_names(seen, n, names);
    return n;
}

unsigned cs_evidence_wanted(const struct cs_floor *floor)
{
    if (floor->administrator_signatures == 0 &&
        floor->min_assurance > (int)CS__TRUST__ASSURANCE__ASSURANCE_SESSION)
        return 1;
    return floor->administrator_signatures;
}

unsigned cs_evidence_missing(const struct cs_trust *trust, const Cs__Config__ConfigChanged *cc,
                             const Cs__Config__SigningPolicy *p, int64_t at_ms)
{
    struct cs_floor floor;
    if (cs_trust_floor(trust, cc->organization_id, p->pool, cs_field_bytes(&p->key_spki_sha256),
                       &floor, NULL) != CS_OK)
        return 0;
    const unsigned wanted = cs_evidence_wanted(&floor);
    const unsigned have =
        wanted == 0 ? 0 : cs_evidence_administrators(trust, "SigningPolicy", cc, at_ms, NULL);
    return have < wanted ? wanted - have : 0;
}

bool cs_evidence_late(const Cs__Config__ConfigChanged *cc, const Cs__Config__SigningPolicy *p,
                      int64_t at_ms)
{
    if (cc->header != NULL)
        at_ms = cc->header->occurred_at_ms;
    return p->not_after_ms > 0 && at_ms > p->not_after_ms;
}

static enum cs_rc late_error(const Cs__Config__ConfigChanged *cc,
                             const Cs__Config__SigningPolicy *p, struct cs_err *err)
{
    char day[CS_TIME_TEXT];
    cs_time_format(p->not_after_ms, day);
    return cs_err_code(
        err, CS_DENIED, "evidence.policy_late",
        "revision %llu of signing policy '%.100s' expired because it was not applied by %.10s; "
        "create the change again and have the administrators sign it",
        (unsigned long long)cc->revision, p->slug, day);
}

enum cs_rc cs_evidence_binds(const struct cs_trust *trust, const Cs__Config__ConfigChanged *cc,
                             const Cs__Config__SigningPolicy *p, int64_t at_ms, struct cs_err *err)
{
    struct cs_floor floor;
    char names[CS_ADMINISTRATOR_NAMES] = "";
    char key[2 * 8 + 1] = "";
    if (cs_trust_floor(trust, cc->organization_id, p->pool, cs_field_bytes(&p->key_spki_sha256),
                       &floor, NULL) != CS_OK)
        return CS_OK;
    if (CS_GUARD("evidence-policy-late") && cs_evidence_late(cc, p, at_ms))
        return late_error(cc, p, err);
    const unsigned wanted = cs_evidence_wanted(&floor);
    const unsigned have =
        wanted == 0 ? 0 : cs_evidence_administrators(trust, "SigningPolicy", cc, at_ms, names);
    if (!CS_GUARD("evidence-administrators") || have >= wanted)
        return CS_OK;
    if (p->key_spki_sha256.len >= 8)
        cs_hex_encode(p->key_spki_sha256.data, 8, key);
    return cs_err_code(
        err, CS_DENIED, "evidence.administrator_signatures",
        "revision %llu of signing policy '%.100s' cannot take effect: the minimum key policy of "
        "its key (%s...) requires %u administrator signatures, but it has %u%s%s%s; collect the "
        "missing signatures with 'countersign policy sign'%s",
        (unsigned long long)cc->revision, p->slug, key, wanted, have, have > 0 ? " (" : "", names,
        have > 0 ? ")" : "",
        cc->n_signatures > have
            ? ". If an administrator's key is new, run 'countersign trust publish' instead"
            : "");
}
