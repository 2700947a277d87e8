/* Verifies the passkey assertion of an approval. The scheduler, keyd and the audit share this code.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"
#include "crypto/hash.h"

#include "proto/commands.pb-c.h"
#include "proto/config.pb-c.h"

/* The min_reader_version of events that a daemon without passkeys would misread. */
enum { CS_READER_PASSKEYS = 7 };

/* What an approver's passkey signs. */
struct cs_passkey_decision {
    struct cs_bytes authorization_sha256;
    const char *approver_id;
    Cs__Commands__Decision decision;
};

/* Computes the WebAuthn challenge for a decision (proto/INTERFACES.md, "Passkeys"). */
void cs_passkey_challenge(const struct cs_passkey_decision *d, uint8_t out[CS_SHA256_SIZE]);
/* Verifies that 'factor' is an assertion for 'd', made with one of the passkeys that 'policy' lists
 * for the approver. Returns CS_DENIED "evidence.passkey" with the reason otherwise. */
enum cs_rc cs_passkey_verify(const Cs__Config__SigningPolicy *policy,
                             const struct cs_passkey_decision *d,
                             const Cs__Commands__PasskeyFactor *factor,
                             struct cs_err *err) CS_MUST_CHECK;
/* Returns the passkey with this credential id that 'policy' lists for the approver, or NULL. */
const Cs__Config__Passkey *cs_passkey_find(const Cs__Config__SigningPolicy *policy,
                                           const char *approver_id, struct cs_bytes credential_id);
