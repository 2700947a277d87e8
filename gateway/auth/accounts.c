/* Reads, writes and finds sealed account rows; see accounts.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "accounts.h"

#include "base/guard.h"
#include "crypto/hash.h"
#include "crypto/mail_identity.h"
#include "sealing_keys.h"
#include "storage/revision_queries.h"

#include <string.h>

enum cs_rc account_read(struct call *c, const char *user_id, Cs__Accounts__Account **out,
                        struct cs_err *err)
{
    struct cs_rows rows;
    ProtobufCMessage *m = NULL;
    const struct cs_value v[] = {CS_VT(user_id)};
    CS_TRY(cs_db_query(c->db, "SELECT version, sealed FROM accounts WHERE user_id=?", v, 1, c->a,
                       &rows, err));
    if (rows.rows == 0) {
        Cs__Accounts__Account *none = cs_arena_alloc(c->a, sizeof(*none));
        if (none == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        cs__accounts__account__init(none);
        none->user_id = cs_field_text(user_id);
        *out = none;
        return CS_OK;
    }
    CS_TRY(sealing_keys_unseal(c->g->auth.sealing_keys, SEALED_ACCOUNT, cs_cell(&rows, 0, 1), c->a,
                               &m, err));
    Cs__Accounts__Account *found = (Cs__Accounts__Account *)m;
    if (strcmp(found->user_id, user_id) != 0 ||
        found->version != (uint64_t)cs_cell_int(&rows, 0, 0))
        return cs_err_code(err, CS_DENIED, "account.foreign",
                           "the database row belongs to another account");
    *out = found;
    return CS_OK;
}

/* --- writing ------------------------------------------------------------------------------------
 */

static void identity_sha256(const char *issuer, const char *subject, uint8_t out[CS_SHA256_SIZE])
{
    const struct cs_bytes parts[] = {cs_bytes_str(issuer), cs_bytes_str("\n"),
                                     cs_bytes_str(subject)};
    cs_sha256_parts(parts, 3, out);
}

static enum cs_rc write_identities(struct call *c, const Cs__Accounts__Account *m,
                                   struct cs_err *err)
{
    const struct cs_value old[] = {CS_VT(m->user_id)};
    CS_TRY(cs_db_exec(c->db, "DELETE FROM identities WHERE user_id=?", old, 1, NULL, err));
    for (size_t i = 0; i < m->n_identities; i++) {
        uint8_t sha256[CS_SHA256_SIZE];
        identity_sha256(m->identities[i]->issuer, m->identities[i]->subject, sha256);
        const struct cs_value v[] = {CS_VB(cs_bytes(sha256, sizeof(sha256))), CS_VT(m->user_id)};
        const enum cs_rc rc = cs_db_exec(
            c->db, "INSERT INTO identities(identity_sha256, user_id) VALUES(?,?)", v, 2, NULL, err);
        if (rc == CS_EXISTS)
            return cs_err_code(err, CS_CONFLICT, "account.identity_taken",
                               "this identity is already linked to another user");
        CS_TRY(rc);
    }
    return CS_OK;
}

static enum cs_rc write_row(struct call *c, const Cs__Accounts__Account *m, struct cs_bytes sealed,
                            struct cs_err *err)
{
    uint64_t changed = 1;
    const struct cs_value first[] = {CS_VT(m->user_id), CS_VI(m->version), CS_VB(sealed)};
    const struct cs_value next[] = {CS_VI(m->version), CS_VB(sealed), CS_VT(m->user_id),
                                    CS_VI(m->version - 1)};
    enum cs_rc rc =
        m->version == 1
            ? cs_db_exec(c->db, "INSERT INTO accounts(user_id, version, sealed) VALUES(?,?,?)",
                         first, 3, NULL, err)
            : cs_db_exec(c->db,
                         "UPDATE accounts SET version=?, sealed=? WHERE user_id=? AND "
                         "version=?",
                         next, 4, &changed, err);
    if (rc == CS_EXISTS || (rc == CS_OK && changed == 0 && CS_GUARD("gateway-account-version")))
        return cs_err_code(err, CS_CONFLICT, "account.changed",
                           "this account was just changed; reload it and try again");
    return rc;
}

static enum cs_rc write_account(struct call *c, Cs__Accounts__Account *m, struct cs_err *err)
{
    struct cs_bytes sealed;
    m->version++;
    enum cs_rc rc =
        sealing_keys_seal(c->g->auth.sealing_keys, SEALED_ACCOUNT, &m->base, c->a, &sealed, err);
    if (rc == CS_OK)
        rc = cs_db_begin(c->db, err);
    if (rc != CS_OK)
        return rc;
    rc = write_row(c, m, sealed, err);
    if (rc == CS_OK)
        rc = write_identities(c, m, err);
    if (rc == CS_OK)
        rc = cs_db_commit(c->db, err);
    if (rc != CS_OK)
        cs_db_rollback(c->db);
    return rc;
}

enum cs_rc account_write(struct call *c, Cs__Accounts__Account *m, struct cs_err *err)
{
    m->invited_until_s = 0;
    return write_account(c, m, err);
}

enum cs_rc account_invite(struct call *c, Cs__Accounts__Account *m, int64_t until_s,
                          struct cs_err *err)
{
    m->invited_until_s = until_s;
    return write_account(c, m, err);
}

enum cs_rc account_erase(struct cs_db *db, const char *user_id, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(user_id)};
    const enum cs_rc rc = cs_db_exec(db, "DELETE FROM accounts WHERE user_id=?", v, 1, NULL, err);
    if (rc == CS_INVALID) /* a database without 006_accounts.sql */
        return CS_OK;
    CS_TRY(rc);
    return cs_db_exec(db, "DELETE FROM identities WHERE user_id=?", v, 1, NULL, err);
}

/* --- second factors --------------------------------------------------------------------------- */

const Cs__Accounts__Passkey *account_passkey(const Cs__Accounts__Account *m,
                                             struct cs_bytes credential_id)
{
    for (size_t i = 0; i < m->n_passkeys; i++) {
        if (cs_bytes_eq(cs_field_bytes(&m->passkeys[i]->credential_id), credential_id))
            return m->passkeys[i];
    }
    return NULL;
}

bool account_has_second_factor(const Cs__Accounts__Account *m)
{
    return m->totp_secret.len > 0 || m->n_passkeys > 0;
}

void account_clear_second_factors(Cs__Accounts__Account *m)
{
    m->totp_secret = (ProtobufCBinaryData){0};
    m->n_recovery_sha256 = 0;
    m->n_passkeys = 0;
}

/* --- finding ------------------------------------------------------------------------------------
 */

static bool has_identity(const Cs__Accounts__Account *m, const char *issuer, const char *subject)
{
    for (size_t i = 0; i < m->n_identities; i++) {
        if (strcmp(m->identities[i]->issuer, issuer) == 0 &&
            strcmp(m->identities[i]->subject, subject) == 0)
            return true;
    }
    return false;
}

enum cs_rc account_of_identity(struct call *c, const char *issuer, const char *subject,
                               Cs__Accounts__Account **out, struct cs_err *err)
{
    uint8_t sha256[CS_SHA256_SIZE];
    struct cs_rows rows;
    Cs__Accounts__Account *m = NULL;
    identity_sha256(issuer, subject, sha256);
    const struct cs_value v[] = {CS_VB(cs_bytes(sha256, sizeof(sha256)))};
    CS_TRY(cs_db_query(c->db, "SELECT user_id FROM identities WHERE identity_sha256=?", v, 1, c->a,
                       &rows, err));
    if (rows.rows == 0)
        return cs_err_set(err, CS_NOT_FOUND, "no account is linked to this identity");
    CS_TRY(account_read(c, cs_cell_text(&rows, 0, 0), &m, err));
    if (!has_identity(m, issuer, subject) && CS_GUARD("gateway-identity"))
        return cs_err_set(err, CS_NOT_FOUND, "no account is linked to this identity");
    *out = m;
    return CS_OK;
}

const struct Cs__Config__User *account_user(struct call *c, const char *user_id)
{
    struct view_entity e;
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, user_id, false, c->a, &e,
                 NULL) != CS_OK ||
        e.ends)
        return NULL;
    const Cs__Config__User *u = (const Cs__Config__User *)e.message;
    return u->disabled || u->is_ci ? NULL : u;
}

/* The database row is only an index. The address hash in the signed configuration is
 * authoritative. */
static bool has_address(const Cs__Config__User *u, const char *address)
{
    uint8_t hash[CS_SHA256_SIZE];
    return !CS_GUARD("gateway-account-address") ||
           (cs_address_hash(cs_field_bytes(&u->address_salt), address, hash) &&
            cs_bytes_eq(cs_bytes(hash, sizeof(hash)), cs_field_bytes(&u->address_hash)));
}

enum cs_rc account_find_by_email(struct call *c, const char *address, const char *organization_id,
                                 struct account_person out[ACCOUNTS_MAX], size_t *n,
                                 struct cs_err *err)
{
    struct cs_column ids;
    *n = 0;
    CS_TRY(revision_query_users_by_email(c->db, address, organization_id, c->a, &ids, err));
    for (size_t i = 0; i < ids.n && *n < ACCOUNTS_MAX; i++) {
        const char *user_id = cs_column_text(&ids, i);
        const Cs__Config__User *u = account_user(c, user_id);
        if (u == NULL || !has_address(u, address) ||
            (organization_id != NULL && strcmp(u->organization_id, organization_id) != 0))
            continue;
        out[(*n)++] = (struct account_person){.user_id = user_id, .user = u};
    }
    return CS_OK;
}
