/* Verifies a gateway's AccountLinkIssued event and decrypts its link; see password_link.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "password_link.h"

#include "base/clock.h"
#include "codec/field.h"
#include "crypto/sealed.h"

#include "proto/commands.pb-c.h"
#include "proto/events.pb-c.h"

#include <string.h>

enum { MAX_LINK = 2048 };

static enum cs_rc unseal(struct reader *r, const Cs__Commands__AccountLinkIssued *m,
                         const char **out, struct cs_err *err)
{
    CS_AUTO(cs_signing_key) own = cs_reloader_key(r->n->live);
    CS_AUTO_BUF plain = CS_BUF_INIT(MAX_LINK);
    for (size_t i = 0; i < m->n_links; i++) {
        if (strcmp(m->links[i]->key_id, cs_signing_key_id(own)) != 0)
            continue;
        CS_TRY(cs_unseal_own(own, cs_field_bytes(&m->links[i]->sealed), &plain, err));
        *out = cs_arena_strndup(r->a, (const char *)plain.ptr, plain.len);
        return *out != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
    }
    return cs_err_code(
        err, CS_CONFLICT, "notifier.link",
        "the password link was encrypted for a different notifier key; request a new link");
}

enum cs_rc password_link_open(struct reader *r, const Cs__Events__AccountLinkToMail *m,
                              const char *user_id, struct password_link *out, struct cs_err *err)
{
    struct cs_event e;
    CS_TRY(cs_open(r->opener, cs_field_bytes(&m->link_envelope), NULL, -1, r->a, &e, err));
    if (strcmp(e.type->name, "cs.commands.AccountLinkIssued") != 0)
        return cs_err_code(err, CS_DENIED, "envelope.other_type", "unexpected event type %s",
                           e.type->name);
    const Cs__Commands__AccountLinkIssued *issued =
        (const Cs__Commands__AccountLinkIssued *)e.message;
    if (strcmp(issued->user_id, user_id) != 0)
        return cs_err_code(err, CS_DENIED, "notifier.link",
                           "the password link was issued for another user");
    if (cs_now_ms() >= issued->expires_at_ms)
        return cs_err_code(err, CS_CONFLICT, "notifier.link", "the password link has expired");
    *out =
        (struct password_link){.by = story_user(r, issued->by == NULL ? NULL : issued->by->user_id),
                               .expires_at_ms = issued->expires_at_ms,
                               .registration = strcmp(issued->organization_id, user_id) == 0};
    return unseal(r, issued, &out->url, err);
}

enum cs_rc password_link_registrant(struct reader *r, const char *link_id, const char **address,
                                    struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(link_id)};
    CS_TRY(cs_db_query(r->db, "SELECT email FROM signup_links WHERE link_id=?", v, 1, r->a, &rows,
                       err));
    if (rows.rows != 1)
        return cs_err_set(err, CS_NOT_FOUND, "the registration link was used or has expired");
    *address = cs_cell_text(&rows, 0, 0);
    return CS_OK;
}
