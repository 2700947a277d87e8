/* Declares the helpers that request.c and self_signed.c use to sign X.509 structures with an
 * external key, such as one in an HSM.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/request.h"

#include <openssl/x509.h>

/* Parses the RSA or EC public key 'spki'. The caller frees *out. Returns CS_INVALID ("csr.key")
 * for any other input. */
enum cs_rc elsewhere_key(struct cs_bytes spki, EVP_PKEY **out, struct cs_err *err) CS_MUST_CHECK;
/* Adds the components of a text such as "CN=Example,C=AT" to the empty 'name'. Returns
 * CS_INVALID ("csr.subject") if the text is invalid. */
enum cs_rc elsewhere_name(const char *text, X509_NAME *name, struct cs_err *err) CS_MUST_CHECK;
/* Sets *out to the signature algorithm for 'key'. */
enum cs_rc elsewhere_algorithm(const EVP_PKEY *key, X509_ALGOR *out,
                               struct cs_err *err) CS_MUST_CHECK;
/* Has the external key of 'in' sign 'tbs', and stores the signature in *out. The caller must
 * verify it. */
enum cs_rc elsewhere_sign(const struct cs_csr *in, const EVP_PKEY *key, struct cs_bytes tbs,
                          ASN1_BIT_STRING *out, struct cs_err *err) CS_MUST_CHECK;
/* Sets *err to CS_FATAL ("csr.signature") for a signature that does not verify, and returns
 * that. */
enum cs_rc elsewhere_wrong(struct cs_err *err);
