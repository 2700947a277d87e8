/* Verifies WebAuthn registrations and assertions (Web Authentication Level 3, sections 7.1
 * and 7.2). It requires user verification, and checks neither attestations nor signature counters.
 * All functions are thread-safe and do no I/O. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum {
    CS_WEBAUTHN_MAX_CREDENTIAL_ID = 1023,
    CS_WEBAUTHN_MAX_PUBLIC_KEY = 600, /* enough for RSA-4096 */
    CS_WEBAUTHN_MAX_SIGNATURE = 512,
    CS_WEBAUTHN_MAX_DATA = 2048, /* of the client data, and of the authenticator data */
    CS_WEBAUTHN_FINGERPRINT = 33
};

/* The values that a response must be bound to. */
struct cs_webauthn_expected {
    const char *relying_party;
    const char *origin;
    struct cs_bytes challenge;
};

/* What the browser returned. A registration has no signature. */
struct cs_webauthn_response {
    struct cs_bytes authenticator_data;
    struct cs_bytes client_data_json;
    struct cs_bytes signature;
};

/* Verifies an assertion with 'public_key', a DER SubjectPublicKeyInfo. Returns CS_DENIED with a
 * code that names the failed check, such as "webauthn.origin". */
enum cs_rc cs_webauthn_verify_assertion(const struct cs_webauthn_expected *expected,
                                        const struct cs_webauthn_response *response,
                                        struct cs_bytes public_key,
                                        struct cs_err *err) CS_MUST_CHECK;
/* Verifies a registration, and that 'public_key' is a P-256, Ed25519 or RSA key of 2,048 to 4,096
 * bits. Sets *credential_id to a part of the authenticator data. Fails like
 * cs_webauthn_verify_assertion. */
enum cs_rc cs_webauthn_verify_registration(const struct cs_webauthn_expected *expected,
                                           const struct cs_webauthn_response *response,
                                           struct cs_bytes public_key,
                                           struct cs_bytes *credential_id,
                                           struct cs_err *err) CS_MUST_CHECK;
/* Writes the text by which people compare a passkey: the first 16 bytes of the SHA-256 of its
 * public key, in hexadecimal. */
void cs_webauthn_fingerprint(struct cs_bytes public_key, char out[CS_WEBAUTHN_FINGERPRINT]);
