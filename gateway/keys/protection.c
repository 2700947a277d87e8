/* Computes and enforces the minimums of certificates; see protection.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "protection.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "codec/field.h"
#include "codec/message.h"
#include "config/fields.h"
#include "crypto/hash.h"
#include "evidence/evidence.h"
#include "evidence/protection.h"
#include "http/answer.h"
#include "model/assurance.h"

#include <string.h>

#define CERTIFICATE CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE
#define POLICY CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY

/* --- entities before and after the changes ---------------------------------------------------- */

/* The entities of one kind. The body of a deleted entity is NULL. */
struct entities {
    const char **ids;
    const ProtobufCMessage **bodies;
    size_t n;
};

/* Returns list->n if the list has no such entity. */
static size_t index_of(const struct entities *list, const char *id)
{
    size_t i = 0;
    while (i < list->n && strcmp(list->ids[i], id) != 0)
        i++;
    return i;
}

static enum cs_rc allocate(struct call *c, size_t capacity, struct entities *out,
                           struct cs_err *err)
{
    *out = (struct entities){.ids = cs_arena_alloc(c->a, (capacity + 1) * sizeof(*out->ids)),
                             .bodies = cs_arena_alloc(c->a, (capacity + 1) * sizeof(void *))};
    return out->ids != NULL && out->bodies != NULL ? CS_OK
                                                   : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc load_current(struct call *c, Cs__Config__EntityKind kind, struct entities *out,
                               struct cs_err *err)
{
    struct view_entity *all = NULL;
    size_t n = 0;
    CS_TRY(view_list(c->g->view, c->route.organization, kind, c->a, &all, &n, err));
    CS_TRY(allocate(c, n, out, err));
    for (; out->n < n; out->n++) {
        out->ids[out->n] = all[out->n].id;
        out->bodies[out->n] = all[out->n].deleted ? NULL : all[out->n].message;
    }
    return CS_OK;
}

/* An existing entity has the same index in 'before' and 'after'. New entities follow. */
static enum cs_rc load_changed(struct call *c, const struct changes *ch,
                               Cs__Config__EntityKind kind, struct entities *before,
                               struct entities *after, struct cs_err *err)
{
    CS_TRY(load_current(c, kind, before, err));
    CS_TRY(allocate(c, before->n + ch->n, after, err));
    for (; after->n < before->n; after->n++) {
        after->ids[after->n] = before->ids[after->n];
        after->bodies[after->n] = before->bodies[after->n];
    }
    for (size_t i = 0; i < ch->n; i++) {
        const Cs__Config__ConfigChanged *m = ch->list[i];
        ProtobufCMessage *body = NULL;
        if (m->kind != kind)
            continue;
        if (!m->deleted)
            CS_TRY(cs_message_unpack(view_descriptor(kind), cs_field_bytes(&m->body), c->a, &body,
                                     err));
        const size_t at = index_of(after, m->entity_id);
        after->ids[at] = m->entity_id;
        after->bodies[at] = body;
        after->n += at == after->n ? 1 : 0;
    }
    return CS_OK;
}

/* --- minimums --------------------------------------------------------------------------------- */

struct minimum {
    const Cs__Config__Certificate *certificate; /* NULL if it is deleted */
    const struct minimum *successor;            /* NULL if it has none */
    /* Among this certificate and its predecessors, the one with the highest minimum_approvals. */
    const Cs__Config__Certificate *strictest;
    bool registered;     /* the trust registry has a minimum key policy for the key */
    struct cs_floor key; /* that policy; without one, it requires nothing */
};

struct protection {
    struct entities certificates;
    struct minimum *minimums; /* one for each certificate */
};

static struct minimum *find_minimum(const struct protection *all, const char *certificate_id)
{
    const size_t at = index_of(&all->certificates, certificate_id);
    return at < all->certificates.n && all->certificates.bodies[at] != NULL ? &all->minimums[at]
                                                                            : NULL;
}

/* A renewal must not drop the minimum, so each certificate passes it on to all its successors.
 * The number of steps is limited because successors can form a cycle. */
static void inherit_minimums(const struct protection *all)
{
    for (size_t i = 0; i < all->certificates.n; i++) {
        const Cs__Config__Certificate *from = all->minimums[i].certificate;
        const struct minimum *next = all->minimums[i].successor;
        for (size_t steps = 0; next != NULL && steps < all->certificates.n; steps++) {
            if (from->minimum_approvals > next->strictest->minimum_approvals)
                all->minimums[next - all->minimums].strictest = from;
            next = next->successor;
        }
    }
}

static enum cs_rc compute_minimums(struct call *c, const struct cs_trust *trust,
                                   struct protection *all, struct cs_err *err)
{
    all->minimums = cs_arena_alloc(c->a, (all->certificates.n + 1) * sizeof(*all->minimums));
    if (all->minimums == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < all->certificates.n; i++) {
        const Cs__Config__Certificate *m =
            (const Cs__Config__Certificate *)all->certificates.bodies[i];
        struct minimum *one = &all->minimums[i];
        *one = (struct minimum){
            .certificate = m, .strictest = m, .key = {.hash_signing_allowed = true}};
        if (m == NULL)
            continue;
        one->successor = find_minimum(all, m->successor_id);
        one->registered = cs_trust_floor(trust, c->route.organization, m->pool,
                                         cs_field_bytes(&m->spki_sha256), &one->key, NULL) == CS_OK;
    }
    inherit_minimums(all);
    return CS_OK;
}

static struct cs_floor effective(const struct minimum *one)
{
    struct cs_floor floor = one->key;
    if (one->strictest->minimum_approvals > floor.min_quorum)
        floor.min_quorum = one->strictest->minimum_approvals;
    return floor;
}

/* --- reporting -------------------------------------------------------------------------------- */

const struct protection *protection_load(struct call *c)
{
    struct protection *all = cs_arena_alloc(c->a, sizeof(*all));
    cs_reloader_poll_now(c->g->live); /* the key may have just been protected */
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    return all != NULL && load_current(c, CERTIFICATE, &all->certificates, NULL) == CS_OK &&
                   compute_minimums(c, trust, all, NULL) == CS_OK
               ? all
               : NULL;
}

unsigned protection_enrolled_administrators(struct call *c)
{
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    return cs_enrolled_administrators(cs_trust_registry(trust), c->route.organization, cs_now_ms());
}

json_t *protection_describe(struct call *c, const struct protection *all,
                            const char *certificate_id)
{
    char spki[2 * CS_SHA256_SIZE + 1];
    const struct minimum *one = all == NULL ? NULL : find_minimum(all, certificate_id);
    if (one == NULL || !one->registered || one->certificate->spki_sha256.len != CS_SHA256_SIZE)
        return NULL;
    const struct cs_floor floor = effective(one);
    /* A hash cannot be approved, so a minimum of one approval rules out hash signing. */
    const bool hashes = floor.hash_signing_allowed && floor.min_quorum == 0;
    cs_hex_encode(one->certificate->spki_sha256.data, CS_SHA256_SIZE, spki);
    json_t *j =
        json_pack("{s:s,s:s,s:I,s:I,s:s,s:b,s:I,s:I,s:I}", "level",
                  cs_floor_protects(&floor) ? "protected" : "standard", "spkiSha256", spki,
                  "minimumApprovals", (json_int_t)floor.min_quorum, "keyMinimumApprovals",
                  (json_int_t)one->key.min_quorum, "minimumAssurance",
                  cs_assurance_name((unsigned)floor.min_assurance, "none"), "hashesAllowed", hashes,
                  "administratorSignatures", (json_int_t)cs_evidence_wanted(&floor),
                  "signaturesPerHour", (json_int_t)floor.uses_per_hour, "enrolledAdministrators",
                  (json_int_t)protection_enrolled_administrators(c));
    if (one->strictest != one->certificate && floor.min_quorum > one->key.min_quorum)
        answer_set(j, "inheritedFrom", one->strictest->slug);
    return j;
}

/* --- checking changes ------------------------------------------------------------------------- */

/* The organization before and after the changes, and the errors that were found so far. */
struct comparison {
    struct call *c;
    struct protection before;
    struct protection after;
    struct entities policies_before;
    struct entities policies_after;
    json_t *errors;
    const char *first_error;
};

/* Returns whether the policy signs with the certificate, now or after a rollover. */
static bool leads_to(const struct protection *all, const Cs__Config__SigningPolicy *policy,
                     const struct minimum *wanted)
{
    const struct minimum *one = find_minimum(all, policy->certificate_id);
    for (size_t steps = 0; one != NULL && one != wanted && steps < all->certificates.n; steps++)
        one = one->successor;
    return one == wanted;
}

/* The root key can raise a minimum above existing policies. Such a policy must not block other
 * changes that give it a new revision, such as the removal of an approver from a group. Returns
 * the shortfalls that the policy with this index already had, and that do not grow. */
static unsigned tolerated_shortfalls(const struct comparison *k, size_t at,
                                     const struct minimum *one)
{
    const Cs__Config__SigningPolicy *is =
        (const Cs__Config__SigningPolicy *)k->policies_after.bodies[at];
    const Cs__Config__SigningPolicy *was =
        at < k->policies_before.n ? (const Cs__Config__SigningPolicy *)k->policies_before.bodies[at]
                                  : NULL;
    const struct minimum *former = find_minimum(&k->before, one->certificate->id);
    if (was == NULL || former == NULL || !leads_to(&k->before, was, former))
        return 0;
    const struct cs_floor then = effective(former);
    const struct cs_floor now = effective(one);
    unsigned tolerated = cs_floor_shortfalls(&then, was);
    if (is->quorum < was->quorum || now.min_quorum > then.min_quorum)
        tolerated &= ~(unsigned)CS_SHORTFALL_APPROVALS;
    if (is->min_assurance < was->min_assurance || now.min_assurance > then.min_assurance)
        tolerated &= ~(unsigned)CS_SHORTFALL_ASSURANCE;
    return tolerated;
}

/* Returns the member of the call's body that the user must correct. */
static const char *field_for(const struct call *c, const Cs__Config__SigningPolicy *policy,
                             enum cs_shortfall shortfall)
{
    static const char *const of_certificate[] = {"minimumApprovals", "successor", "chain"};
    const int kind = c->route.kind == NULL ? 0 : c->route.kind->kind;
    if (kind == POLICY && shortfall == CS_SHORTFALL_APPROVALS)
        return "quorum";
    if (kind == POLICY)
        return shortfall == CS_SHORTFALL_ASSURANCE ? "assurance" : "hashes";
    for (size_t i = 0; kind == CERTIFICATE && i < sizeof(of_certificate) / sizeof(void *); i++) {
        if (json_object_get(c->json, of_certificate[i]) != NULL)
            return of_certificate[i];
    }
    return policy->slug;
}

static const char *explain(struct call *c, const Cs__Config__SigningPolicy *policy,
                           const struct minimum *one, enum cs_shortfall shortfall)
{
    struct view_entity project;
    const struct cs_floor floor = effective(one);
    const bool in_project = view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT,
                                     policy->project_id, true, c->a, &project, NULL) == CS_OK;
    const char *name = cs_arena_printf(c->a, "%s%s%.100s", in_project ? project.slug : "",
                                       in_project ? "/" : "", policy->slug);
    const char *noun = strcmp(one->certificate->id, policy->certificate_id) == 0
                           ? "certificate"
                           : "the successor certificate";
    if (name == NULL)
        return NULL;
    if (shortfall == CS_SHORTFALL_APPROVALS)
        return cs_arena_printf(c->a,
                               "%s '%s' requires at least %u approval%s, but signing policy '%s' "
                               "requires %u; raise the policy's required approvals",
                               noun, one->certificate->slug, floor.min_quorum,
                               floor.min_quorum == 1 ? "" : "s", name, policy->quorum);
    if (shortfall == CS_SHORTFALL_ASSURANCE)
        return cs_arena_printf(c->a,
                               "the key of %s '%s' requires the approval authentication '%s', but "
                               "signing policy '%s' accepts '%s'; choose a stronger authentication",
                               noun, one->certificate->slug,
                               cs_assurance_name((unsigned)floor.min_assurance, "?"), name,
                               cs_assurance_name(policy->min_assurance, "?"));
    return cs_arena_printf(c->a,
                           "the key of %s '%s' does not sign hashes, but signing policy '%s' "
                           "allows them; turn off hash signing in the policy",
                           noun, one->certificate->slug, name);
}

static void add_error(struct comparison *k, const Cs__Config__SigningPolicy *policy,
                      const struct minimum *one, enum cs_shortfall shortfall)
{
    const char *field = field_for(k->c, policy, shortfall);
    const char *why = explain(k->c, policy, one, shortfall);
    if (why == NULL)
        why = "a signing policy requires less than its certificate's minimum";
    if (k->first_error == NULL)
        k->first_error = why;
    if (json_object_get(k->errors, field) == NULL)
        json_object_set_new(k->errors, field, json_array());
    json_array_append_new(json_object_get(k->errors, field), json_string(why));
}

/* Reports each setting once, for the first certificate whose minimum it does not meet. */
static void check_policy(struct comparison *k, size_t at)
{
    static const enum cs_shortfall settings[] = {CS_SHORTFALL_APPROVALS, CS_SHORTFALL_ASSURANCE,
                                                 CS_SHORTFALL_HASHES};
    const Cs__Config__SigningPolicy *policy =
        (const Cs__Config__SigningPolicy *)k->policies_after.bodies[at];
    const struct minimum *one =
        policy == NULL ? NULL : find_minimum(&k->after, policy->certificate_id);
    unsigned reported = 0;
    for (size_t steps = 0; one != NULL && steps < k->after.certificates.n; steps++) {
        const struct cs_floor floor = effective(one);
        unsigned found = cs_floor_shortfalls(&floor, policy) & ~reported;
        if (found != 0)
            found &= ~tolerated_shortfalls(k, at, one);
        for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
            if ((found & settings[i]) != 0)
                add_error(k, policy, one, settings[i]);
        }
        reported |= found;
        one = one->successor;
    }
}

static enum cs_rc compare(struct comparison *k, const struct changes *ch, struct cs_err *err)
{
    struct call *c = k->c;
    cs_reloader_poll_now(c->g->live);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    CS_TRY(load_changed(c, ch, CERTIFICATE, &k->before.certificates, &k->after.certificates, err));
    CS_TRY(load_changed(c, ch, POLICY, &k->policies_before, &k->policies_after, err));
    CS_TRY(compute_minimums(c, trust, &k->before, err));
    CS_TRY(compute_minimums(c, trust, &k->after, err));
    for (size_t i = 0; i < k->policies_after.n; i++)
        check_policy(k, i);
    return CS_OK;
}

static bool affects_minimums(const struct changes *ch)
{
    for (size_t i = 0; i < ch->n; i++) {
        if (ch->list[i]->kind == CERTIFICATE || ch->list[i]->kind == POLICY)
            return true;
    }
    return false;
}

bool protection_check_changes(struct call *c, const struct changes *ch)
{
    struct cs_err err = {0};
    if (!affects_minimums(ch) || !CS_GUARD("gateway-policy-minimum"))
        return true;
    struct comparison k = {.c = c, .errors = json_object()};
    err.rc = compare(&k, ch, &err);
    if (err.rc == CS_OK && k.first_error != NULL) {
        answer_problem_with(c, 400, "policy.below_minimum", "errors", k.errors, k.first_error);
        return false;
    }
    json_decref(k.errors);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}
