/* A software WebAuthn authenticator for unit tests. Its results are in the given arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "webauthn/webauthn.h"

#include <openssl/evp.h>

enum { FLAG_PRESENT = 0x01, FLAG_VERIFIED = 0x04, FLAG_CREDENTIAL = 0x40 };

/* The contents of one response. */
struct ceremony {
    const char *type;
    const char *relying_party;
    const char *origin;
    struct cs_bytes challenge;
    const char *more_members; /* JSON text that begins with a comma, or "" */
    uint8_t flags;
    struct cs_bytes credential; /* the end of the authenticator data */
};

/* Returns a valid assertion's contents for https://sign.example. */
struct ceremony authenticator_ceremony(struct cs_bytes challenge);
/* Returns the key's SubjectPublicKeyInfo. */
struct cs_bytes authenticator_public_key(EVP_PKEY *key, struct cs_arena *a);
/* Encodes the contents and signs them. */
struct cs_webauthn_response authenticator_respond(EVP_PKEY *key, const struct ceremony *c,
                                                  struct cs_arena *a);
