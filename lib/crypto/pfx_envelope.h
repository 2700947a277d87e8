/* Encrypts a PFX file and its password so that only the key daemons of one signer pool can read
 * them. docs/how-to/admin/certificates.md specifies the format for other clients, and
 * web/src/lib/certificates/pfx.ts implements it with WebCrypto.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"
#include "crypto/key_agreement.h"

/* The limits in bytes, and on the number of recipients. */
enum {
    CS_PFX_MAX = 128 << 10,
    CS_PFX_PASSWORD_MAX = 1024,
    CS_PFX_ENVELOPE_MAX = 144 << 10,
    CS_PFX_RECIPIENTS_MAX = 255
};

/* Where the key is to go. The envelope opens only for the same three values. All are borrowed. */
struct cs_pfx_target {
    const char *organization_id;
    const char *pool;
    const char *label;
};

/* The contents of an envelope. Both members are borrowed. */
struct cs_pfx_contents {
    struct cs_bytes password; /* UTF-8, without NUL bytes */
    struct cs_bytes file;
};

/* Frees a buffer that holds a secret, after wiping it. */
void cs_secret_buf_done(struct cs_buf *b);
#define CS_AUTO_SECRET_BUF CS_CLEANUP(cs_secret_buf_done) struct cs_buf

/* Appends the X25519 form of an Ed25519 public key to 'recipients'. Returns CS_INVALID if it is not
 * a valid key. */
enum cs_rc cs_pfx_add_recipient(struct cs_bytes ed25519, struct cs_buf *recipients,
                                struct cs_err *err) CS_MUST_CHECK;

/* Appends an envelope to 'out'. 'recipients' holds X25519 public keys, one after the other. Returns
 * CS_INVALID if there is none, or if the contents exceed the limits. */
enum cs_rc cs_pfx_seal(const struct cs_pfx_target *target, struct cs_bytes recipients,
                       const struct cs_pfx_contents *contents, struct cs_buf *out,
                       struct cs_err *err) CS_MUST_CHECK;

/* Returns whether the bytes have an envelope's version and a plausible length. A plain PFX file
 * does not. */
bool cs_pfx_is_envelope(struct cs_bytes envelope);

/* Decrypts an envelope and appends its plaintext to 'plain'. Returns CS_INVALID
 * ("pfx.undecryptable") if it is damaged, or was made for another key or target. */
enum cs_rc cs_pfx_open(const struct cs_pfx_target *target, const struct cs_signing_key *key,
                       struct cs_bytes envelope, struct cs_buf *plain,
                       struct cs_err *err) CS_MUST_CHECK;

/* Splits the plaintext of an envelope. *out points into 'plain'. Returns CS_INVALID
 * ("pfx.malformed") if the lengths are inconsistent. */
enum cs_rc cs_pfx_split(struct cs_bytes plain, struct cs_pfx_contents *out,
                        struct cs_err *err) CS_MUST_CHECK;
