/* Collects the keys that a thaw of a policy, project or organization releases; see thaw_scope.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "evidence/thaw_scope.h"

#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "crypto/hash.h"
#include "evidence/evidence.h"
#include "evidence/freeze.h"

#include <search.h>
#include <string.h>

/* One key that a policy has used. cs_thaw_scope_save writes these bytes as they are. */
struct policy_key {
    struct policy_key *next;
    char policy[CS_UUID_TEXT];
    char project[CS_UUID_TEXT];
    char organization[CS_UUID_TEXT];
    char pool[128];
    uint8_t spki_sha256[CS_SHA256_SIZE];
};

struct cs_thaw_scope {
    struct policy_key *first;
    void *index; /* a tsearch tree of the same entries, which finds duplicates */
};

static enum cs_rc fill_entry(const Cs__Config__ConfigChanged *m, const Cs__Config__SigningPolicy *p,
                             struct policy_key *out, struct cs_err *err)
{
    CS_TRY(cs_strf(out->policy, sizeof(out->policy), err, "%s", m->entity_id));
    CS_TRY(cs_strf(out->project, sizeof(out->project), err, "%s", p->project_id));
    CS_TRY(cs_strf(out->organization, sizeof(out->organization), err, "%s", m->organization_id));
    CS_TRY(cs_strf(out->pool, sizeof(out->pool), err, "%s", p->pool));
    if (p->key_spki_sha256.len == sizeof(out->spki_sha256))
        memcpy(out->spki_sha256, p->key_spki_sha256.data, sizeof(out->spki_sha256));
    return CS_OK;
}

static int compare(const void *left, const void *right)
{
    const struct policy_key *a = left;
    const struct policy_key *b = right;
    int order = strcmp(a->policy, b->policy);
    if (order == 0)
        order = strcmp(a->project, b->project);
    if (order == 0)
        order = strcmp(a->organization, b->organization);
    if (order == 0)
        order = strcmp(a->pool, b->pool);
    return order != 0 ? order : memcmp(a->spki_sha256, b->spki_sha256, sizeof(a->spki_sha256));
}

/* Removes a policy's entries. This runs only when a test disables the guard, so that only the
 * newest revision is considered. */
static void remove_policy(struct cs_thaw_scope *list, const char *policy)
{
    struct policy_key **at = &list->first;
    while (*at != NULL) {
        struct policy_key *r = *at;
        if (strcmp(r->policy, policy) == 0) {
            *at = r->next;
            tdelete(r, &list->index, compare);
            cs_free(r);
        } else {
            at = &r->next;
        }
    }
}

static enum cs_rc insert(struct cs_thaw_scope **list, const struct policy_key *entry,
                         struct cs_err *err)
{
    if (*list == NULL)
        *list = cs_calloc(1, sizeof(**list));
    if (*list != NULL && tfind(entry, &(*list)->index, compare) != NULL)
        return CS_OK;
    struct policy_key *kept = cs_memdup(entry, sizeof(*entry));
    if (*list == NULL || kept == NULL || tsearch(kept, &(*list)->index, compare) == NULL) {
        cs_free(kept);
        return cs_err_set(err, CS_NOMEM, "out of memory for the keys of signing policies");
    }
    kept->next = (*list)->first;
    (*list)->first = kept;
    return CS_OK;
}

enum cs_rc cs_thaw_scope_add(struct cs_thaw_scope **list, const struct cs_trust *trust,
                             const Cs__Config__ConfigChanged *m,
                             const Cs__Config__SigningPolicy *policy, struct cs_err *err)
{
    struct policy_key fresh = {0};
    if (cs_evidence_binds(trust, m, policy, 0, NULL) != CS_OK)
        return CS_OK;
    CS_TRY(fill_entry(m, policy, &fresh, err));
    if (!CS_GUARD("thaw-reach") && *list != NULL)
        remove_policy(*list, m->entity_id);
    return insert(list, &fresh, err);
}

void cs_thaw_scope_free(struct cs_thaw_scope *list)
{
    if (list != NULL)
        tdestroy(list->index, cs_free);
    cs_free(list);
}

static const struct policy_key *first_of(const struct cs_thaw_scope *list)
{
    return list == NULL ? NULL : list->first;
}

enum cs_rc cs_thaw_scope_save(const struct cs_thaw_scope *list, struct cs_buf *out,
                              struct cs_err *err)
{
    for (const struct policy_key *r = first_of(list); r != NULL; r = r->next) {
        struct policy_key copy = *r;
        copy.next = NULL;
        CS_TRY(cs_buf_add(out, &copy, sizeof(copy), err));
    }
    return CS_OK;
}

enum cs_rc cs_thaw_scope_restore(struct cs_bytes kept, struct cs_thaw_scope **list,
                                 struct cs_err *err)
{
    struct policy_key entry;
    if (kept.len % sizeof(entry) != 0)
        return cs_err_set(err, CS_INVALID,
                          "the stored list of policy keys has an invalid length (%zu bytes)",
                          kept.len);
    for (size_t at = 0; at < kept.len; at += sizeof(entry)) {
        memcpy(&entry, kept.ptr + at, sizeof(entry));
        CS_TRY(insert(list, &entry, err));
    }
    return CS_OK;
}

static bool covers(const struct policy_key *r, const Cs__Config__Freeze *f)
{
    if (CS_GUARD("thaw-own-organization") && strcmp(f->organization_id, r->organization) != 0)
        return false;
    if (strcmp(f->kind, "key") == 0) {
        char digest[2 * CS_SHA256_SIZE + 1];
        cs_hex_encode(r->spki_sha256, sizeof(r->spki_sha256), digest);
        return strcmp(f->target, digest) == 0;
    }
    if (strcmp(f->kind, "policy") == 0)
        return strcmp(f->target, r->policy) == 0;
    if (strcmp(f->kind, "project") == 0)
        return strcmp(f->target, r->project) == 0;
    return strcmp(f->kind, "organization") == 0 && strcmp(f->target, r->organization) == 0;
}

bool cs_thaw_scope_covers(const struct cs_thaw_scope *list, const Cs__Config__Freeze *freeze)
{
    const struct policy_key *r = first_of(list);
    while (r != NULL && !covers(r, freeze))
        r = r->next;
    return r != NULL;
}

unsigned cs_thaw_scope_signatures(const struct cs_thaw_scope *list, const struct cs_trust *trust,
                                  const Cs__Config__Freeze *freeze)
{
    for (const struct policy_key *r = first_of(list); r != NULL; r = r->next) {
        const struct cs_frozen_key key = {cs_bytes(r->spki_sha256, sizeof(r->spki_sha256)),
                                          r->pool};
        if (covers(r, freeze) && cs_thaw_signatures(trust, r->organization, &key, 1) > 0)
            return CS_THAW_SIGNATURES;
    }
    return 0;
}
