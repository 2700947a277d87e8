/* Parses X.509 certificates into OpenSSL objects, and extracts their keys and names.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"
#include "crypto/certificate.h"

#include <openssl/x509.h>

/* The maximum size of a DER certificate in bytes. */
enum { CS_X509_MAX = 65536 };

/* Parses exactly one DER certificate, or returns NULL. The caller frees the result and must not
 * modify it, because recently parsed certificates are cached and shared. The cache exists
 * because OpenSSL takes several times longer to parse a certificate's key than to verify a
 * signature with it. Thread-safe. */
X509 *cs_x509_read(struct cs_bytes der);
/* Computes the SHA-256 hash of the SubjectPublicKeyInfo of 'x'. Returns false if it has none. */
bool cs_x509_key(const X509 *x, uint8_t sha256[32]);
/* Formats 'name' as in struct cs_certificate_facts. Returns CS_INVALID ("certificate.malformed")
 * on failure. */
enum cs_rc cs_x509_name(const X509_NAME *name, char out[CS_NAME_TEXT],
                        struct cs_err *err) CS_MUST_CHECK;
