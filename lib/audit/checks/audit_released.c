/* Pairs signatures with their announcements; see audit_released.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_released.h"

#include "base/str.h"
#include "codec/uses.h"

#include "proto/results.pb-c.h"

#include <string.h>

enum { KEY = 128, FIRST_SCHEMA_WITH_LEASE = 7 };

struct announcement {
    int64_t at_ms;
    struct audit_use_scope under;
};

struct audit_table *audit_released_new(void)
{
    return audit_table_new(sizeof(struct announcement));
}

/* A key daemon holds one operation per job and first item, so a repeated announcement replaces the
 * earlier one. */
static enum cs_rc key_of(const struct cs_use *first, char out[KEY], struct cs_err *err)
{
    return cs_strf(out, KEY, err, "%.40s %.40s %.40s", first->boot, first->job_id, first->item_id);
}

enum cs_rc audit_released_announce(struct audit_table *announced, const struct cs_event *e,
                                   const struct audit_use_scope *under, struct cs_err *err)
{
    struct cs_use first;
    char key[KEY];
    if (cs_uses_of(e->message, under->request, &first) == 0)
        return CS_OK;
    CS_TRY(key_of(&first, key, err));
    struct announcement *a = audit_table_add(announced, key, strlen(key), NULL);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *a = (struct announcement){.at_ms = e->header->occurred_at_ms, .under = *under};
    return CS_OK;
}

/* keyd reads both times from one clock, so this result does not depend on clock skew. */
static enum audit_lease lease_state(const struct cs_event *e)
{
    const Cs__Results__SignatureMade *m = (const Cs__Results__SignatureMade *)e->message;
    if (e->header->schema_version < FIRST_SCHEMA_WITH_LEASE)
        return AUDIT_LEASE_NOT_RECORDED;
    return e->header->occurred_at_ms < m->lease_expires_at_ms ? AUDIT_LEASE_VALID
                                                              : AUDIT_LEASE_EXPIRED;
}

enum cs_rc audit_released_check(struct audit_table *announced, struct audit_frozen *frozen,
                                const struct audit_place *where, const struct cs_event *e,
                                struct cs_err *err)
{
    struct cs_use use;
    char key[KEY];
    size_t job = SIZE_MAX;
    for (struct cs_uses at = {0}; cs_uses_next(e->message, &at, &use); job = use.job) {
        if (use.job == job)
            continue;
        CS_TRY(key_of(&use, key, err));
        const struct announcement *a = audit_table_get(announced, key, strlen(key));
        if (a == NULL)
            continue; /* audit_uses.c reports a missing announcement */
        const struct audit_release release = {.announced_ms = a->at_ms,
                                              .released_ms = e->header->occurred_at_ms,
                                              .lease = lease_state(e)};
        CS_TRY(audit_frozen_release(frozen, where, &a->under, &release, err));
        audit_table_remove(announced, key, strlen(key));
    }
    return CS_OK;
}
