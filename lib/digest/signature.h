/* Verifies the signatures that a signing request produced, as a third party would: digest,
 * signature value, certificate and timestamp. Internal to lib/digest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "digest/formats/pe.h"

#include <openssl/asn1.h>
#include <openssl/pkcs7.h>
#include <openssl/x509.h>

/* Unless noted otherwise, the functions here return CS_DENIED with the error codes of
 * cs_second_verify() when a check fails. 'want' describes the expected signature. If
 * want->timestamp is set, *ms receives the time of the timestamp. Otherwise *ms is unchanged,
 * except that the raw and OpenPGP checks set it to 0. */

/* Verifies 'l', the new Authenticode signature in a file of the given format. */
enum cs_rc second_authenticode_check(const struct second_format *format,
                                     const struct second_listed *l,
                                     const struct cs_second_signature *want, int64_t *ms,
                                     struct cs_err *err) CS_MUST_CHECK;

/* These three functions verify a detached signature, one for each directive. 'file' is the
 * signature file, and every byte of it is checked. The caller has already checked that want->digest
 * is the digest of the signed item. */
enum cs_rc second_cms_check(struct cs_bytes file, const struct cs_second_signature *want,
                            int64_t *ms, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc second_raw_check(struct cs_bytes file, const struct cs_second_signature *want,
                            int64_t *ms, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc second_openpgp_check(struct cs_bytes file, const struct cs_second_signature *want,
                                int64_t *ms, struct cs_err *err) CS_MUST_CHECK;
/* Appends to 'out' the bytes that an OpenPGP signature hashes after the signed data: its own hashed
 * fields and a trailer with their length. */
enum cs_rc second_openpgp_suffix(struct cs_bytes file, struct cs_buf *out,
                                 struct cs_err *err) CS_MUST_CHECK;

/* Verifies SignedData that has one signer and signs a message with the given digest. It also
 * rejects any unexpected data in the fields that the signature does not cover. 'timestamp' is the
 * OID of the timestamp attribute. */
enum cs_rc second_signed_check(PKCS7 *p7, struct cs_bytes digest, const char *timestamp,
                               const struct cs_second_signature *want, int64_t *ms,
                               struct cs_err *err) CS_MUST_CHECK;
/* Verifies that 'der' is a signed TimeStampToken for the signature value 'value', and stores its
 * time in *ms. It does not check whether the TSA is trusted. */
enum cs_rc second_timestamp_check(const ASN1_STRING *der, struct cs_bytes value, int64_t *ms,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Checks that 'value' is the signature value that keyd produced, if want->value_sha256 is set. */
enum cs_rc second_value_check(const struct cs_second_signature *want, struct cs_bytes value,
                              struct cs_err *err) CS_MUST_CHECK;
/* Verifies that 'value' is a signature of want->digest by the key of want->leaf. */
enum cs_rc second_key_check(const struct cs_second_signature *want, struct cs_bytes value,
                            struct cs_err *err) CS_MUST_CHECK;

/* Decodes the base64 between "-----BEGIN label-----" and the END line into 'out'. Lines must have
 * 64 characters. If 'sum' is set, OpenPGP's blank line and checksum are required. Returns false if
 * the text is formatted in any other way. */
bool second_armor_read(struct cs_bytes text, const char *label, bool sum, struct cs_buf *out);
