/* Stores users' sign-in credentials in MariaDB, sealed with the gateway's keys. Functions that
 * take a call need c->db (except account_user) and allocate results in the call's arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "proto/accounts.pb-c.h"

/* Reads the user's account. A user without one gets an empty account of version 0. Returns
 * CS_DENIED if no gateway wrote the row for this user. */
enum cs_rc account_read(struct call *c, const char *user_id, Cs__Accounts__Account **out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Stores 'm', which came from account_read, as the next version. This invalidates all earlier
 * password links. Returns CS_CONFLICT "account.changed" if another call wrote the account first. */
enum cs_rc account_write(struct call *c, Cs__Accounts__Account *m,
                         struct cs_err *err) CS_MUST_CHECK;
/* Like account_write, but also records that an invitation for the new version is open until
 * 'until_s'. */
enum cs_rc account_invite(struct call *c, Cs__Accounts__Account *m, int64_t until_s,
                          struct cs_err *err) CS_MUST_CHECK;
/* Deletes the user's account and linked identities. Also returns CS_OK if the database does not
 * have these tables yet. */
enum cs_rc account_erase(struct cs_db *db, const char *user_id, struct cs_err *err) CS_MUST_CHECK;

/* Returns the account's passkey with this credential id, or NULL. */
const Cs__Accounts__Passkey *account_passkey(const Cs__Accounts__Account *m,
                                             struct cs_bytes credential_id);
/* Returns whether the account has an authenticator app or a passkey. */
bool account_has_second_factor(const Cs__Accounts__Account *m);
/* Removes the authenticator app, the recovery codes and all passkeys from 'm'. The caller writes
 * the account, and then calls passkey_publish. */
void account_clear_second_factors(Cs__Accounts__Account *m);

/* Finds the account that is linked to this OpenID identity. Returns CS_NOT_FOUND if there is
 * none. */
enum cs_rc account_of_identity(struct call *c, const char *issuer, const char *subject,
                               Cs__Accounts__Account **out, struct cs_err *err) CS_MUST_CHECK;

/* The maximum number of users that one e-mail address resolves to. */
enum { ACCOUNTS_MAX = 4 };
/* A user who may sign in. */
struct account_person {
    const char *user_id;
    const struct Cs__Config__User *user;
};
/* Finds the users with this e-mail address who may sign in, and stores their number in *n. If
 * 'organization_id' is NULL, it searches all organizations. */
enum cs_rc account_find_by_email(struct call *c, const char *address, const char *organization_id,
                                 struct account_person out[ACCOUNTS_MAX], size_t *n,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Returns the user if they may sign in now. Returns NULL for an unknown user, a CI user, and a
 * user who is disabled or whose disabling is pending. */
const struct Cs__Config__User *account_user(struct call *c, const char *user_id);
