/* Implements the key ownership rule; see ownership.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/ownership.h"

#include "base/guard.h"
#include "codec/field.h"

#include "proto/trust.pb-c.h"

#include <string.h>

/* --- the registry ----------------------------------------------------------------------------- */

static bool contains(char *const *ids, size_t n, const char *id)
{
    for (size_t i = 0; i < n; i++) {
        if (strcmp(ids[i], id) == 0)
            return true;
    }
    return false;
}

Cs__Trust__KeyAssignment *cs_key_assignment(const Cs__Trust__Registry *registry,
                                            struct cs_bytes spki_sha256)
{
    for (size_t i = 0; i < registry->n_key_assignments; i++) {
        if (cs_bytes_eq(cs_field_bytes(&registry->key_assignments[i]->spki_sha256), spki_sha256))
            return registry->key_assignments[i];
    }
    return NULL;
}

bool cs_key_assigned_to(const Cs__Trust__KeyAssignment *assignment, const char *organization_id)
{
    return assignment != NULL &&
           contains(assignment->organization_ids, assignment->n_organization_ids, organization_id);
}

enum cs_key_registered cs_key_registered(const Cs__Trust__Registry *registry,
                                         struct cs_bytes spki_sha256, const char *organization_id)
{
    const Cs__Trust__KeyAssignment *assignment = cs_key_assignment(registry, spki_sha256);
    if (assignment != NULL)
        return cs_key_assigned_to(assignment, organization_id) ? CS_KEY_REGISTERED_OWN
                                                               : CS_KEY_REGISTERED_FOREIGN;
    for (size_t i = 0; i < registry->n_key_floors; i++) {
        const Cs__Trust__KeyFloor *floor = registry->key_floors[i];
        if (cs_bytes_eq(cs_field_bytes(&floor->spki_sha256), spki_sha256))
            return strcmp(floor->organization_id, organization_id) == 0 ? CS_KEY_REGISTERED_OWN
                                                                        : CS_KEY_REGISTERED_FOREIGN;
    }
    return CS_KEY_UNREGISTERED;
}

enum cs_rc cs_pool_check(const Cs__Trust__Registry *registry, const char *pool,
                         const char *organization_id, struct cs_err *err)
{
    for (size_t i = 0; i < registry->n_pool_restrictions; i++) {
        const Cs__Trust__PoolRestriction *r = registry->pool_restrictions[i];
        if (strcmp(r->pool, pool) == 0 && CS_GUARD("ownership-pool-restriction") &&
            !contains(r->organization_ids, r->n_organization_ids, organization_id))
            return cs_err_code(err, CS_DENIED, CS_KEY_POOL_RESTRICTED,
                               "This organization may not use the signer pool '%.100s'. Choose "
                               "another pool, or ask an operator to add the organization with "
                               "'countersign trust restrict'",
                               pool);
    }
    return CS_OK;
}

static bool pool_exists(const Cs__Trust__Registry *registry, const char *pool)
{
    for (size_t i = 0; i < registry->n_service_keys; i++) {
        if (strcmp(registry->service_keys[i]->pool, pool) == 0)
            return true;
    }
    return false;
}

/* --- the records ------------------------------------------------------------------------------ */

/* Returns the earliest record of any organization other than 'except', or NULL. */
static const struct cs_key_record *first_organization(const struct cs_key_records *records,
                                                      const char *except)
{
    const struct cs_key_record *first = NULL;
    for (size_t i = 0; i < records->n; i++) {
        const struct cs_key_record *r = &records->list[i];
        if (r->kind == CS_RECORD_ORGANIZATION && strcmp(r->id, except) != 0 &&
            (first == NULL || r->at_ms < first->at_ms))
            first = r;
    }
    return first;
}

bool cs_several_organizations(const struct cs_key_records *records, int64_t at_ms)
{
    const struct cs_key_record *first = first_organization(records, "");
    const struct cs_key_record *second =
        first == NULL ? NULL : first_organization(records, first->id);
    return second != NULL && (at_ms == 0 || second->at_ms <= at_ms);
}

/* An older keyd wrote the same event for a new key and for a CSR of an existing one. Only the
 * request tells them apart. */
static bool is_creation(const struct cs_key_records *records, const struct cs_key_record *made)
{
    if (!made->before_ownership)
        return made->created;
    for (size_t i = 0; i < records->n; i++) {
        const struct cs_key_record *r = &records->list[i];
        if (r->kind == CS_RECORD_KEY_REQUESTED && strcmp(r->id, made->id) == 0 &&
            strcmp(r->organization_id, made->organization_id) == 0)
            return true;
    }
    return false;
}

/* The inputs of one check, and the key's creation record if it has one. */
struct check {
    const Cs__Trust__Registry *registry;
    const struct cs_key_records *records;
    const struct cs_key_access *access;
    const struct cs_key_record *creation;
};

/* Returns whether the record registers a certificate for the key. Of the revisions that older
 * versions wrote, only the last one counts: it is the state at the upgrade. */
static bool is_certificate_of_key(const struct check *c, const struct cs_key_record *r)
{
    if (r->kind != CS_RECORD_CERTIFICATE || r->deleted ||
        !cs_key_record_has_key(r, c->access->spki_sha256))
        return false;
    for (size_t i = 0; r->before_ownership && i < c->records->n; i++) {
        const struct cs_key_record *later = &c->records->list[i];
        if (later->kind == CS_RECORD_CERTIFICATE && later->before_ownership &&
            later->revision > r->revision && strcmp(later->id, r->id) == 0 &&
            (c->access->at_ms == 0 || later->at_ms <= c->access->at_ms))
            return false;
    }
    return true;
}

static bool is_claim(const struct check *c, const struct cs_key_record *r)
{
    return is_certificate_of_key(c, r) &&
           (r->before_ownership || !cs_several_organizations(c->records, r->at_ms));
}

/* Returns whether the record is a certificate of an organization to which the registry assigns the
 * key. */
static bool is_registered_use(const struct check *c, const struct cs_key_record *r)
{
    return is_certificate_of_key(c, r) &&
           cs_key_registered(c->registry, c->access->spki_sha256, r->organization_id) ==
               CS_KEY_REGISTERED_OWN;
}

/* An imported key may have been in use before. Its import does not change its owner or its pool. */
static bool was_claimed_before(const struct check *c, const struct cs_key_record *import)
{
    for (size_t i = 0; i < c->records->n; i++) {
        const struct cs_key_record *r = &c->records->list[i];
        if (r->at_ms < import->at_ms && (is_claim(c, r) || is_registered_use(c, r)))
            return true;
    }
    return false;
}

static const struct cs_key_record *find_creation(const struct check *c)
{
    const struct cs_key_record *first = NULL;
    for (size_t i = 0; i < c->records->n; i++) {
        const struct cs_key_record *r = &c->records->list[i];
        if (r->kind == CS_RECORD_KEY_MADE && cs_key_record_has_key(r, c->access->spki_sha256) &&
            (first == NULL || r->at_ms < first->at_ms) && is_creation(c->records, r))
            first = r;
    }
    return first != NULL && first->imported && was_claimed_before(c, first) ? NULL : first;
}

/* --- the owner -------------------------------------------------------------------------------- */

/* Returns whether the organization owns the key, and notes the source of the answer in *status. */
static bool owns(const struct check *c, const char *organization_id, struct cs_key_status *status)
{
    const enum cs_key_registered registered =
        cs_key_registered(c->registry, c->access->spki_sha256, organization_id);
    if (registered != CS_KEY_UNREGISTERED) {
        status->basis = CS_KEY_BY_REGISTRY;
        return registered == CS_KEY_REGISTERED_OWN;
    }
    if (c->creation != NULL) {
        status->basis = CS_KEY_BY_CREATION;
        memcpy(status->request_id, c->creation->id, sizeof(status->request_id));
        return strcmp(c->creation->organization_id, organization_id) == 0;
    }
    bool own = false;
    bool others = false;
    for (size_t i = 0; i < c->records->n; i++) {
        const struct cs_key_record *r = &c->records->list[i];
        if (!is_claim(c, r))
            continue;
        if (strcmp(r->organization_id, organization_id) == 0)
            own = true;
        else
            others = true;
    }
    if (!own && !others)
        return !cs_several_organizations(c->records, c->access->at_ms);
    status->basis = CS_KEY_BY_CERTIFICATE;
    status->shared_since_upgrade = own && others;
    return own;
}

/* --- the pool --------------------------------------------------------------------------------- */

/* Returns the pool of the owners' first certificate, or NULL. A mistyped pool name does not bind
 * the key. Ties go by name, so that the order of the records does not matter. */
static const char *first_certificate_pool(const struct check *c)
{
    const struct cs_key_record *first = NULL;
    for (size_t i = 0; i < c->records->n; i++) {
        const struct cs_key_record *r = &c->records->list[i];
        struct cs_key_status unused = {0};
        const bool earlier = first == NULL || r->at_ms < first->at_ms ||
                             (r->at_ms == first->at_ms && strcmp(r->pool, first->pool) < 0);
        if (earlier && is_certificate_of_key(c, r) && pool_exists(c->registry, r->pool) &&
            owns(c, r->organization_id, &unused))
            first = r;
    }
    return first == NULL ? NULL : first->pool;
}

static bool used_pool_before_upgrade(const struct check *c)
{
    const struct cs_key_access *access = c->access;
    for (size_t i = 0; i < c->records->n; i++) {
        const struct cs_key_record *r = &c->records->list[i];
        if (r->before_ownership && is_certificate_of_key(c, r) &&
            strcmp(r->pool, access->pool) == 0 &&
            strcmp(r->organization_id, access->organization_id) == 0 &&
            (access->certificate_id == NULL || strcmp(r->id, access->certificate_id) == 0))
            return true;
    }
    return false;
}

static enum cs_rc check_key_pool(const struct check *c, struct cs_key_status *status,
                                 struct cs_err *err)
{
    const Cs__Trust__KeyAssignment *assignment =
        cs_key_assignment(c->registry, c->access->spki_sha256);
    const bool assigned = assignment != NULL && assignment->pool[0] != '\0';
    const char *pool = assigned              ? assignment->pool
                       : c->creation != NULL ? c->creation->pool
                                             : first_certificate_pool(c);
    if (pool == NULL || strcmp(pool, c->access->pool) == 0 || !CS_GUARD("ownership-pool"))
        return CS_OK;
    status->second_pool = !assigned && used_pool_before_upgrade(c);
    if (status->second_pool)
        return CS_OK;
    return cs_err_code(err, CS_DENIED, CS_KEY_OTHER_POOL,
                       "This key belongs to the signer pool '%.100s' and cannot be used through "
                       "'%.100s'. Choose the key's pool, or ask an operator to move the key with "
                       "'countersign trust assign --pool'",
                       pool, c->access->pool);
}

enum cs_rc cs_key_check(const Cs__Trust__Registry *registry, const struct cs_key_records *records,
                        const struct cs_key_access *access, struct cs_key_status *status,
                        struct cs_err *err)
{
    struct check c = {.registry = registry, .records = records, .access = access};
    c.creation = find_creation(&c);
    *status = (struct cs_key_status){.basis = CS_KEY_UNOWNED};
    if (!owns(&c, access->organization_id, status) && CS_GUARD("ownership-owner"))
        return cs_err_code(err, CS_DENIED, CS_KEY_NOT_OWNED,
                           "This organization does not own the certificate's key. If the key was "
                           "created directly in the HSM, ask an operator to assign it first: "
                           "countersign trust assign --certificate FILE --organization SLUG");
    CS_TRY(cs_pool_check(registry, access->pool, access->organization_id, err));
    return check_key_pool(&c, status, err);
}

bool cs_key_is_refusal(const char *code)
{
    return strcmp(code, CS_KEY_NOT_OWNED) == 0 || strcmp(code, CS_KEY_OTHER_POOL) == 0 ||
           strcmp(code, CS_KEY_POOL_RESTRICTED) == 0;
}

const char *cs_key_alert(const struct cs_key_status *status)
{
    if (status->shared_since_upgrade)
        return "Another organization also has a certificate for this key and can sign with it. Ask "
               "an operator to name the key's owner: countersign trust assign --certificate FILE "
               "--organization SLUG";
    if (status->second_pool)
        return "This certificate uses its key through a second signer pool, whose minimum key "
               "policy may be lower. Change the certificate's pool, or ask an operator to move the "
               "key: countersign trust assign --certificate FILE --organization SLUG --pool POOL";
    return NULL;
}
