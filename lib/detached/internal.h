/* Declares the parameter checks that all kinds of detached signature share. Private to
 * lib/detached.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "detached/detached.h"

#include <openssl/evp.h>
#include <openssl/x509.h>

/* Reports the last OpenSSL error, prefixed with 'what', as "detached.asn1". Returns CS_INVALID. */
enum cs_rc detached_asn1(struct cs_err *err, const char *what);

/* Returns the algorithm named by in->hash. If it is unsupported, returns NULL and sets
 * "detached.hash". */
const EVP_MD *detached_hash(const struct cs_detached *in, struct cs_err *err);
/* Checks that the digest has the length of a supported in->hash and that the padding is known.
 * Returns CS_INVALID with "detached.hash" or "detached.padding". */
enum cs_rc detached_check(const struct cs_detached *in, struct cs_err *err) CS_MUST_CHECK;
/* Returns true if in->padding is "pss". */
bool detached_is_pss(const struct cs_detached *in);
/* Sets *which to the index of in->encoding in 'of'; the default is 0. Returns CS_INVALID
 * ("detached.encoding") if it is neither. */
enum cs_rc detached_encoding(const struct cs_detached *in, const char *const of[2], size_t *which,
                             struct cs_err *err) CS_MUST_CHECK;
/* Returns CS_INVALID ("detached.token") unless 'token' is empty. */
enum cs_rc detached_no_token(struct cs_bytes token, struct cs_err *err) CS_MUST_CHECK;

/* Parses in->chain[i]; the caller frees the result. If it is missing or malformed, returns NULL and
 * sets "detached.certificate". */
X509 *detached_certificate(const struct cs_detached *in, size_t i, struct cs_err *err);
/* Frees *x; for use with CS_CLEANUP. */
void detached_x509_freep(X509 **x);
