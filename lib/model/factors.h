/* Names the authentication factors that a user can sign in with, as they appear in sessions, events
 * and web pages.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>

#define CS_FACTOR_PASSWORD "password"
#define CS_FACTOR_TOTP "totp"
#define CS_FACTOR_RECOVERY "recovery-code"
#define CS_FACTOR_IDENTITY "identity-provider"
#define CS_FACTOR_PASSKEY "passkey"

/* Returns whether any of the n factors can be neither obtained nor reset through the user's
 * mailbox. Only a session with such a factor adds security to a code sent by e-mail. */
bool cs_factors_strong(char *const *names, size_t n);
