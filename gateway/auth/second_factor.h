/* Verifies authenticator (TOTP) codes and recovery codes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "accounts.h"

enum { RECOVERY_CODES = 10 };

/* Verifies 'code' and sets *out to the factor's name from model/factors.h, or to NULL if the
 * code is wrong or already used. A recovery code is removed from 'm', and the caller must then
 * write the account. Returns CS_RETRY while Redis is unavailable. */
enum cs_rc second_factor_verify(struct call *c, Cs__Accounts__Account *m, const char *code,
                                const char **out, struct cs_err *err) CS_MUST_CHECK;
