/* Parses SignedData (RFC 2315, RFC 5652) into its X.509 certificates and the rest, so that parsed
 * certificates can be cached. Internal to lib/digest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <openssl/pkcs7.h>
#include <openssl/x509.h>

struct second_signed_parts {
    unsigned char *rest; /* DER of everything but the X.509 certificates; their field remains */
    /* Length of 'rest' in bytes. */
    int n;
    /* In their original order; shared with the cache, so read-only. */
    STACK_OF(X509) * certificates;
};

/* Parses the SignedData in the n bytes at *der into 'out' and advances *der past it. Returns false
 * if it is not SignedData or a certificate cannot be parsed. */
bool second_signed_split(const uint8_t **der, size_t n, struct second_signed_parts *out);
/* Frees the members of 'a'. */
void second_signed_parts_done(struct second_signed_parts *a);
/* Parses SignedData like second_signed_split(), then reassembles it into one PKCS7 object, which
 * the caller frees. Returns NULL if the input is not valid SignedData. */
PKCS7 *second_signed_read(const uint8_t **der, size_t n);
