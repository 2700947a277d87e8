/* Verifies authenticator (TOTP) codes and recovery codes, and holds the rules for changing any
 * second factor.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "accounts.h"

enum { RECOVERY_CODES = 10 };

/* Verifies 'code' and sets *out to the factor's name from model/factors.h, or to NULL if the
 * code is wrong or already used. A recovery code is removed from 'm', and the caller must then
 * write the account. Returns CS_RETRY while Redis is unavailable. */
enum cs_rc second_factor_verify(struct call *c, Cs__Accounts__Account *m, const char *code,
                                const char **out, struct cs_err *err) CS_MUST_CHECK;

/* The next four functions return false after they answered the call. */

/* Reads the caller's own account. */
bool second_factor_read_account(struct call *c, Cs__Accounts__Account **out);
/* Checks that the caller's session used a second factor, if the account has one. */
bool second_factor_session_suffices(struct call *c, const Cs__Accounts__Account *m);
/* Checks that the caller's session may add a second factor to the account. */
bool second_factor_may_add(struct call *c, const Cs__Accounts__Account *m);
/* Checks that the organization allows the account as it is after a second factor was removed. */
bool second_factor_may_remain(struct call *c, const Cs__Accounts__Account *m);

/* Replaces the caller's session with one that also records 'factor'. The time of the sign-in
 * stays the same. */
enum cs_rc second_factor_renew_session(struct call *c, const char *factor,
                                       struct cs_err *err) CS_MUST_CHECK;
