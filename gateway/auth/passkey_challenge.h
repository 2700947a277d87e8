/* Issues and verifies the passkey challenges for signing in, confirming an identity and
 * registering. A challenge carries its own expiration and MAC, so issuing one stores nothing. Redis
 * records the challenges that were used. Approvals have their own challenge
 * (lib/evidence/passkey.h). SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "passkey_json.h"

#include "proto/accounts.pb-c.h"

/* What a challenge is valid for. The last two are also bound to the caller's session. */
enum passkey_purpose { PASSKEY_SIGN_IN, PASSKEY_SECOND_FACTOR, PASSKEY_CONFIRM, PASSKEY_REGISTER };

/* Sets *out to a prompt with a new challenge and the passkeys of 'account'. The account is NULL for
 * PASSKEY_SIGN_IN. Returns CS_INVALID "passkey.unavailable" if public_url rules passkeys out. */
enum cs_rc passkey_challenge_issue(struct call *c, enum passkey_purpose purpose,
                                   const Cs__Accounts__Account *account, json_t **out,
                                   struct cs_err *err) CS_MUST_CHECK;
/* Marks a challenge as used. Returns CS_DENIED "passkey.challenge" if it was issued for something
 * else, has expired or was already used, and CS_RETRY while Redis is unavailable. */
enum cs_rc passkey_challenge_consume(struct call *c, enum passkey_purpose purpose,
                                     const char *user_id, struct cs_bytes challenge,
                                     struct cs_err *err) CS_MUST_CHECK;
/* Verifies that 'response' is an assertion by one of the account's passkeys, and consumes its
 * challenge. Returns CS_DENIED with the reason, or CS_RETRY while Redis is unavailable. */
enum cs_rc passkey_challenge_verify(struct call *c, enum passkey_purpose purpose,
                                    const Cs__Accounts__Account *account,
                                    const struct passkey_response *response,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Verifies the body's "passkey" as the signed-in caller's confirmation of their identity. Returns
 * false after it answered the call. */
bool passkey_challenge_confirm(struct call *c, const Cs__Accounts__Account *account);
