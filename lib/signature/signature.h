/* Maps each signing directive to the digest that the key signs and to the structure that is built
 * around the signature. keyd, the worker and the audit all use this module, so they agree byte for
 * byte: the same authorization and digest always give the same output.
 *
 * The functions that return enum cs_rc return CS_UNSUPPORTED ("signature.directive") for an unknown
 * directive, and pass on the errors of lib/authenticode and lib/detached.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/evidence.h"

/* The inputs of one signing operation. All pointers are borrowed. */
struct cs_signature_of {
    const struct cs_authorized *authorized;
    const struct cs_authorized_item *item;
    /* The digest that the directive requires, of the file in its state at the time of signing. */
    struct cs_bytes digest;
};

/* The size of the largest digest, in bytes. */
enum { CS_SIGNATURE_DIGEST = 64 };
/* Computes the digest that the key must sign, with the item's hash algorithm, and stores its length
 * in *n. Returns CS_INVALID ("signature.hash") if the algorithm is unusable. */
enum cs_rc cs_signature_digest(const struct cs_signature_of *s, uint8_t out[CS_SIGNATURE_DIGEST],
                               size_t *n, struct cs_err *err) CS_MUST_CHECK;
/* Appends to 'out' the Authenticode signature to embed, or the detached signature file. 'value' is
 * the key's output: an RSA signature, or an ECDSA signature in DER. 'token' is a timestamp token
 * over 'value', or empty. */
enum cs_rc cs_signature_build(const struct cs_signature_of *s, struct cs_bytes value,
                              struct cs_bytes token, struct cs_buf *out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Appends the bytes that must be hashed after the file to obtain cs_signature_of.digest. Only
 * OpenPGP has any. */
enum cs_rc cs_signature_suffix(const struct cs_authorized *authorized,
                               const struct cs_authorized_item *item, struct cs_buf *out,
                               struct cs_err *err) CS_MUST_CHECK;
/* Returns true if the item's directive supports a timestamp and the authorization requires one. */
bool cs_signature_stamped(const struct cs_authorized *authorized,
                          const struct cs_authorized_item *item);
