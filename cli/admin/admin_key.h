/* Opens the Ed25519 keys that the administrative commands sign with. A key is in a file,
 * optionally encrypted, or in a PKCS #11 token. This module also obtains the passphrase or PIN.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/sign.h"

/* An open key. If it is in an HSM token, the token stays open until the key is closed. */
struct cli_signer;

/* Where to find a key and its passphrase. All strings are borrowed. */
struct cli_signer_options {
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
enum cs_rc cli_signer_open(const struct cli_signer_options *o, struct cli_signer **out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Closes the key and wipes its PIN. Accepts NULL. */
void cli_signer_close(struct cli_signer *s);
/* Closes *s and sets it to NULL, for CS_AUTO. */
void cli_signer_freep(struct cli_signer **s);

/* Returns the signing key, which is borrowed from 's'. */
const struct cs_signing_key *cli_signer_key(const struct cli_signer *s);
/* Returns whether admin_key_open generated the key. */
bool cli_signer_is_new(const struct cli_signer *s);
/* Returns whether a new key file was saved without a passphrase. */
bool cli_signer_is_plain(const struct cli_signer *s);
/* Returns the HSM token's error if it failed to sign. Call it after signing and before using the
 * signature. */
enum cs_rc cli_signer_check(const struct cli_signer *s, struct cs_err *err) CS_MUST_CHECK;

/* Parses a public key in the form that an administrator sends to the holder of the root key:
 * "countersign-public-key:v1:" followed by base64url. The prefix is optional. Returns CS_INVALID
 * for other text. */
enum cs_rc cli_public_key_parse(const char *text, uint8_t out[CS_ED25519_PUBLIC],
                                struct cs_err *err) CS_MUST_CHECK;
/* Appends a public key in the form that cli_public_key_parse reads. */
enum cs_rc cli_public_key_format(const uint8_t public_key[CS_ED25519_PUBLIC], struct cs_buf *out,
                                 struct cs_err *err) CS_MUST_CHECK;
