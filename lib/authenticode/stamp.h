/* Validates the timestamp of an existing signature, which is either an RFC 3161 token or an older
 * PKCS #9 countersignature.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "authenticode/signature.h"

/* The result of validating a timestamp. */
struct stamp {
    int64_t time_ms; /* the time that it states; 0 if there is none */
    const char *by;  /* subject of the TSA if the timestamp is valid and trusted, or else "" */
    const char *why; /* why it was rejected; "" if it is valid or there is none */
};

/* Validates the timestamps of signer 'si' of 'p7'. Reports in *out the first valid one or, if none
 * is valid, the first one. */
void stamp_read(struct signature_judge *j, PKCS7 *p7, PKCS7_SIGNER_INFO *si, struct stamp *out);

/* Returns true if 'si' is a valid signature by 'cert' over its signed attributes, and their
 * messageDigest matches 'content'. Used for signatures and countersignatures. */
bool signature_verify_signer(PKCS7 *p7, PKCS7_SIGNER_INFO *si, X509 *cert, struct cs_bytes content);
/* Returns the name of 'algorithm' if it is SHA-1, SHA-256, SHA-384 or SHA-512, or else NULL. */
const char *signature_hash(const X509_ALGOR *algorithm);
