/* Stores copies of leaves in an arena.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_leaf_cache.h"

#include "base/mem.h"
#include "codec/message.h"

#include "proto/audit.pb-c.h"

enum { ARENA = 1 << 30 };

enum cs_rc audit_leaf_cache_init(struct audit_leaf_cache *k, struct cs_err *err)
{
    *k = (struct audit_leaf_cache){.a = cs_arena_new(ARENA)};
    return k->a != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

void audit_leaf_cache_done(struct audit_leaf_cache *k)
{
    cs_arena_free(k->a);
    cs_free(k->leaves);
    *k = (struct audit_leaf_cache){.a = NULL};
}

void audit_leaf_cache_clear(struct audit_leaf_cache *k)
{
    k->n = 0;
    cs_arena_reset(k->a);
}

enum cs_rc audit_leaf_cache_add(struct audit_leaf_cache *k, const struct audit_leaf *l,
                                struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    const void *copy = cs_arena_memdup(k->a, l->bytes.ptr, l->bytes.len);
    if (copy == NULL)
        return cs_err_set(err, CS_LIMIT, "too many records to hold in memory");
    CS_TRY(cs_message_unpack(&cs__audit__log_entry__descriptor, cs_bytes(copy, l->bytes.len), k->a,
                             &m, err));
    if (k->n == k->room) {
        struct audit_cached_leaf *grown = cs_realloc(k->leaves, 2 * k->room + 64, sizeof(*grown));
        if (grown == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        k->leaves = grown;
        k->room = 2 * k->room + 64;
    }
    k->leaves[k->n++] =
        (struct audit_cached_leaf){.index = l->index, .entry = (const Cs__Audit__LogEntry *)m};
    return CS_OK;
}
