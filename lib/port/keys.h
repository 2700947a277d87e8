/* Signing keys that never leave their token. Only keyd and the key tool use this port.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdio.h>

enum cs_key_kind { CS_KEY_RSA, CS_KEY_EC };

/* A key that was found; owned by the token, valid until it is closed. */
struct cs_key {
    enum cs_key_kind kind;
    unsigned bits;
    struct cs_bytes spki; /* DER SubjectPublicKeyInfo */
    uint8_t spki_sha256[32];
};

/* "rsa-3072", "ec-p256": as its maker calls it. */
enum { CS_KEY_TYPE = 20 };
static inline const char *cs_key_type(const struct cs_key *k, char out[CS_KEY_TYPE])
{
    snprintf(out, CS_KEY_TYPE, "%s%u", k->kind == CS_KEY_RSA ? "rsa-" : "ec-p", k->bits);
    return out;
}

/* A key pair to be made. Borrowed. */
struct cs_key_wanted {
    const char *label;
    const char *type;             /* "rsa-3072", "rsa-4096", "ec-p256", "ec-p384" */
    const char *id;               /* at most CS_KEY_WANTED_ID letters: which making this is */
    struct evp_pkey_st *imported; /* a private key to store instead of generating one, or NULL */
};
enum { CS_KEY_WANTED_ID = 64 };

/* One key of the token; 'key' is NULL for one that cannot sign here (another algorithm, no public
 * half). Borrowed for the call. */
typedef void cs_key_seen(void *ctx, const char *label, const struct cs_key *key);

enum cs_scheme { CS_SCHEME_RSA_PKCS1, CS_SCHEME_RSA_PSS, CS_SCHEME_ECDSA };

struct cs_sign_input {
    enum cs_scheme scheme;
    const char *hash; /* sha256, ...; what the digest was made with */
    struct cs_bytes digest;
};

/* Errors: CS_NOT_FOUND "keys.not_found"; CS_DENIED "keys.pin_incorrect", "keys.pin_locked",
 * "keys.pin_expired" (never tried again until resume), "keys.operator" (somebody has to do
 * something to the token); CS_RETRY "keys.token" (gone, busy, device error); CS_UNSUPPORTED
 * "keys.unsupported" (this key or token never will); CS_FATAL "keys.bad_signature": the token
 * returned something that does not verify. */
struct cs_keys {
    void *self;
    enum cs_rc (*find)(void *self, const char *label, const struct cs_key **out,
                       struct cs_err *err);
    /* Appends the raw signature: RSA block, or ECDSA r||s of equal lengths. Verified before it is
     * returned. */
    enum cs_rc (*sign)(void *self, const struct cs_key *key, const struct cs_sign_input *in,
                       struct cs_buf *out, struct cs_err *err);
    /* An operator corrected the PIN: one more try is allowed. */
    void (*resume)(void *self);
    /* Makes the next find search the token again. A key that was found before signs only if it is
     * still the same key; otherwise sign returns an error. */
    void (*forget)(void *self);
    /* Makes a key pair that never leaves, and finds it. Asked again under the same id it finds the
     * same one. CS_EXISTS "keys.exists" when another key has the label; CS_INVALID "keys.type",
     * "keys.label". */
    enum cs_rc (*make)(void *self, const struct cs_key_wanted *w, const struct cs_key **out,
                       struct cs_err *err);
    /* Shows each private key. */
    enum cs_rc (*list)(void *self, cs_key_seen *each, void *ctx, struct cs_err *err);
    /* Starts the HSM's module without logging in; the other functions do so when necessary. All of
     * them return CS_RETRY "keys.module" if it cannot start. NULL if there is no module. */
    enum cs_rc (*start)(void *self, struct cs_err *err);
    /* Finalizes the module, so that the next use initializes it and sees new keys. Returns false
     * and does nothing during the pause after the last refresh, which resume ends. Keys that were
     * found before stay usable. NULL if there is no module. */
    bool (*refresh)(void *self);
};
