/* Compares a user's e-mail address with earlier revisions; see address_history.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "address_history.h"

#include "codec/message.h"
#include "crypto/hash.h"
#include "crypto/mail_identity.h"
#include "storage/instance_queries.h"

static bool revision_has_address(struct call *c, struct cs_bytes body, const char *address)
{
    ProtobufCMessage *m = NULL;
    uint8_t hash[CS_SHA256_SIZE];
    if (cs_message_unpack(&cs__config__user__descriptor, body, c->a, &m, NULL) != CS_OK)
        return false;
    const Cs__Config__User *u = (const Cs__Config__User *)m;
    return cs_address_hash(cs_field_bytes(&u->address_salt), address, hash) &&
           cs_bytes_eq(cs_bytes(hash, sizeof(hash)), cs_field_bytes(&u->address_hash));
}

enum cs_rc address_kept_since(struct call *c, const char *user_id, uint64_t since,
                              const char **address, struct cs_err *err)
{
    struct cs_column current;
    struct cs_column bodies;
    *address = NULL;
    if (since == 0)
        return CS_OK;
    CS_TRY(cs_query_column(
        c->db, CS_QUERY("SELECT email FROM users_private WHERE user_id=?", CS_VT(user_id)), c->a,
        &current, err));
    CS_TRY(instance_query_bodies_since(c->db, user_id, since, c->a, &bodies, err));
    bool kept = current.n == 1 && bodies.n > 0;
    for (size_t i = 0; kept && i < bodies.n; i++)
        kept = revision_has_address(c, bodies.of[i], cs_column_text(&current, 0));
    if (kept)
        *address = cs_column_text(&current, 0);
    return CS_OK;
}
