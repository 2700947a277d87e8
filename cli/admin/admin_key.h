/* Opens the Ed25519 keys that the administrative commands sign with. A key is in a file,
 * optionally encrypted, or in a PKCS #11 token. This module also obtains the passphrase or PIN.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/sign.h"

/* An open key. If it is in an HSM token, the token stays open until the key is closed. */
struct admin_key;

/* Where to find a key and its passphrase. All strings are borrowed. */
struct admin_key_options {
    const char *where; /* a file, or "pkcs11:token=...;object=..." (RFC 7512) */
    /* Name of the variable with the passphrase, such as "COUNTERSIGN_ROOT_PASSPHRASE". NAME_FILE
     * may name a file instead. If neither is set, the terminal is prompted. */
    const char *passphrase;
    const char *what;      /* for messages, such as "the root key" */
    bool make;             /* generate the key if it does not exist */
    bool plain;            /* save a new key without a passphrase */
    bool plain_if_unasked; /* likewise, but only if there is no variable and no terminal */
};

/* Opens or generates the key. For a token, the module is the URI's module-path or
 * COUNTERSIGN_PKCS11_MODULE, and the PIN comes from the URI's pin-source,
 * COUNTERSIGN_PKCS11_PIN_FILE or the terminal. Returns CS_DENIED if the passphrase or PIN is
 * wrong or unavailable, CS_NOT_FOUND, CS_INVALID, or CS_RETRY if the token is absent. */
enum cs_rc admin_key_open(const struct admin_key_options *o, struct admin_key **out,
                          struct cs_err *err) CS_MUST_CHECK;
/* Closes the key and wipes its PIN. Accepts NULL. */
void admin_key_close(struct admin_key *s);
/* Closes *s and sets it to NULL, for CS_AUTO. */
void admin_key_freep(struct admin_key **s);

/* Returns the signing key, which is borrowed from 's'. */
const struct cs_signing_key *admin_key_signing_key(const struct admin_key *s);
/* Returns whether admin_key_open generated the key. */
bool admin_key_is_new(const struct admin_key *s);
/* Returns whether a new key file was saved without a passphrase. */
bool admin_key_is_plain(const struct admin_key *s);
/* Returns the HSM token's error if it failed to sign. Call it after signing and before using the
 * signature. */
enum cs_rc admin_key_check(const struct admin_key *s, struct cs_err *err) CS_MUST_CHECK;

/* Parses a public key in the form that an administrator sends to the holder of the root key:
 * "countersign-public-key:v1:" followed by base64url. The prefix is optional. Returns CS_INVALID
 * for other text. */
enum cs_rc cli_public_key_parse(const char *text, uint8_t out[CS_ED25519_PUBLIC],
                                struct cs_err *err) CS_MUST_CHECK;
/* Appends a public key in the form that cli_public_key_parse reads. */
enum cs_rc cli_public_key_format(const uint8_t public_key[CS_ED25519_PUBLIC], struct cs_buf *out,
                                 struct cs_err *err) CS_MUST_CHECK;
