/* Implements `countersign trust administrator remove`, and warns when too few administrators
 * remain.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "evidence/protection.h"
#include "trust.h"

#include <stdio.h>
#include <string.h>

static void warn_of_floor(const char *what, const char *name, const Cs__Trust__Floor *f,
                          unsigned have)
{
    const bool one = f->administrator_signatures == 0 &&
                     f->min_assurance > CS__TRUST__ASSURANCE__ASSURANCE_SESSION;
    const unsigned need = one ? 1 : f->administrator_signatures;
    if (have < need)
        fprintf(stderr,
                "countersign: warning: the minimum key policy of %s %s requires %u administrator "
                "signatures, but only %u administrators remain; its signing policies cannot be "
                "changed until you add more with 'countersign trust administrator add'\n",
                what, name, need, have);
}

void trust_warn_too_few_admins(const struct trust_store *s)
{
    const Cs__Trust__Registry *r = &s->registry;
    const int64_t now = cs_now_ms();
    const unsigned all = cs_enrolled_administrators(r, "", now);
    if (all == 0)
        fputs("countersign: warning: no administrator remains who can sign a signing policy change "
              "or thaw a protected key\n",
              stderr);
    for (size_t i = 0; i < r->n_pool_floors; i++)
        warn_of_floor("pool", r->pool_floors[i]->pool, r->pool_floors[i]->floor, all);
    for (size_t i = 0; i < r->n_key_floors; i++)
        warn_of_floor("key", r->key_floors[i]->label, r->key_floors[i]->floor,
                      cs_enrolled_administrators(r, r->key_floors[i]->organization_id, now));
}

bool trust_is_administrator(const struct trust_store *s, const char *key_id)
{
    const Cs__Trust__Registry *r = &s->registry;
    for (size_t i = 0; i < r->n_administrator_keys; i++) {
        if (strcmp(r->administrator_keys[i]->key_id, key_id) == 0)
            return true;
    }
    return false;
}

/* Revokes every key with this administrator name, or the one key with this id. */
static enum cs_rc remove_person(struct trust_store *s, const char *name, int64_t at_ms,
                                struct cs_err *err)
{
    const Cs__Trust__Registry *r = &s->registry;
    const char *what = NULL;
    bool removed = false;
    for (size_t i = 0; i < r->n_administrator_keys; i++) {
        const Cs__Trust__AdministratorKey *k = r->administrator_keys[i];
        if ((strcmp(k->name, name) != 0 && strcmp(k->key_id, name) != 0) || k->revoked_at_ms != 0)
            continue;
        CS_TRY(trust_store_revoke(s, k->key_id, at_ms, &what, err));
        removed = true;
    }
    return removed ? CS_OK
                   : cs_err_set(err, CS_NOT_FOUND,
                                "the trust registry has no administrator '%s' with a valid key; "
                                "'countersign trust show' lists the administrators",
                                name);
}

static enum cs_rc remove_administrator(const struct cli_args *args, struct trust_store *s,
                                       struct cs_err *err)
{
    int64_t at = 0;
    CS_TRY(trust_revoked_from(args, &at, err));
    CS_TRY(trust_open(args, s, err));
    CS_TRY(remove_person(s, cli_word(args), at, err));
    CS_TRY(trust_store_save(s, err));
    trust_print_revoked(args, s, cs_arena_printf(s->arena, "administrator %s", cli_word(args)), at);
    trust_warn_too_few_admins(s);
    return CS_OK;
}

int trust_run_administrator_remove(const struct cli_args *args)
{
    return trust_run(args, remove_administrator);
}
