/* Hashes and verifies sign-in credentials. Passwords are normalized by GnuTLS (RFC 8265) and hashed
 * with libsodium's Argon2id. Authenticator codes (TOTP, RFC 6238) are verified by liboath.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* The size of a hash string, and the minimum and maximum length of a password in characters. */
enum { CS_PASSWORD_HASH = 128, CS_PASSWORD_MIN = 12, CS_PASSWORD_MAX = 256 };

/* Checks that a user may choose 'password'. Returns CS_INVALID with "password.short",
 * "password.long" or "password.text" (a forbidden character). */
enum cs_rc cs_password_validate(const char *password, struct cs_err *err) CS_MUST_CHECK;
/* Writes a hash string that includes its salt and cost parameters. A call takes 64 MiB and about
 * 60 ms, so callers that serve unauthenticated clients must limit concurrent calls. Returns
 * CS_INVALID ("password.long", "password.text") or CS_NOMEM. */
enum cs_rc cs_password_hash(const char *password, char out[CS_PASSWORD_HASH],
                            struct cs_err *err) CS_MUST_CHECK;
/* Returns true if 'password' matches 'hash', however the keyboard composed its characters. A
 * NULL or empty 'hash' never matches, but takes just as long to check. */
bool cs_password_verify(const char *password, const char *hash);

/* The size of a TOTP secret in bytes, and the buffer size for its base32 form. */
enum { CS_TOTP_SECRET = 20, CS_TOTP_TEXT = 33 };

/* Encodes 'secret' in base32, the form that users type into an authenticator app. */
void cs_totp_text(const uint8_t secret[CS_TOTP_SECRET], char out[CS_TOTP_TEXT]);
/* Returns true if 'code' is the six-digit code for the time step of 'now_ms', or for the step
 * before or after it. Spaces are ignored. Sets *step to the matching step, which the caller uses
 * to reject a code that was already used. */
bool cs_totp_verify(const uint8_t secret[CS_TOTP_SECRET], const char *code, int64_t now_ms,
                    uint64_t *step);
