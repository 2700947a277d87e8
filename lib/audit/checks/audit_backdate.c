/* Detects changes that were published after their signer's key was revoked.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_backdate.h"

#include "base/guard.h"

#include "proto/config.pb-c.h"

#include <string.h>

/* The largest allowed difference between two clocks of one installation. */
enum { SKEW_MS = 60000 };

typedef enum cs_rc find_key(const struct cs_trust *t, const char *key_id, int64_t at_ms,
                            struct cs_trust_key *out, struct cs_err *err);

static void record_registry(struct audit_backdate *b, const struct audit_place *where,
                            const struct cs_event *e)
{
    const Cs__Config__RegistryPublished *m = (const Cs__Config__RegistryPublished *)e->message;
    for (size_t i = 0; i < b->trust->n; i++) {
        const struct audit_version *v = &b->trust->versions[i];
        const struct cs_bytes known = cs_trust_registry_envelope(v->trust);
        if (!cs_bytes_eq(known, cs_bytes(m->registry_envelope.data, m->registry_envelope.len)) ||
            (b->published != NULL &&
             cs_trust_version(v->trust) <= cs_trust_version(b->published->trust)))
            continue;
        b->published = v;
        b->leaf = where->leaf;
    }
}

static void check_signer(struct audit_backdate *b, const struct audit_place *where,
                         const struct cs_event *e, const char *key_id, find_key *find)
{
    struct cs_trust_key key;
    struct cs_err why = {0};
    const int64_t revoked_ms = cs_trust_created_at_ms(b->published->trust);
    if (e->header->occurred_at_ms + SKEW_MS >= revoked_ms ||
        find(b->published->trust, key_id, INT64_MAX, &key, &why) == CS_OK ||
        strcmp(why.code, "trust.revoked_key") != 0 || !CS_GUARD("audit-backdated"))
        return;
    audit_finding(
        b->report, AUDIT_UNAUTHORIZED, where, "audit.backdated",
        "key %.32s signed this change with a time before the key's revocation, but trust registry "
        "version %llu had already revoked the key at leaf %llu; the change may be backdated",
        key_id, (unsigned long long)cs_trust_version(b->published->trust),
        (unsigned long long)b->leaf);
}

void audit_backdate_event(struct audit_backdate *b, const struct audit_place *where,
                          const struct cs_event *e)
{
    if (strcmp(e->type->name, "cs.config.RegistryPublished") == 0)
        record_registry(b, where, e);
    if (strcmp(e->type->name, "cs.config.ConfigChanged") != 0 || b->published == NULL)
        return;
    const Cs__Config__ConfigChanged *m = (const Cs__Config__ConfigChanged *)e->message;
    check_signer(b, where, e, e->key_id, cs_trust_service_key);
    for (size_t i = 0; i < m->n_signatures; i++)
        check_signer(b, where, e, m->signatures[i]->key_id, cs_trust_administrator_key);
}

void audit_backdate_state(struct audit_backdate *b, struct audit_resume_file *s)
{
    uint64_t place = b->published == NULL ? 0 : (uint64_t)(b->published - b->trust->versions) + 1;
    audit_resume_file_bytes(s, &place, sizeof(place));
    audit_resume_file_bytes(s, &b->leaf, sizeof(b->leaf));
    if (place > b->trust->n)
        audit_resume_file_fail(s);
    else
        b->published = place == 0 ? NULL : &b->trust->versions[place - 1];
}
