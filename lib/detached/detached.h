/* Builds detached signatures for the create-*-signature directives: CMS, raw and OpenPGP. The
 * functions use no files and no private keys, and the same inputs always give the same bytes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* The parameters of one signature. All pointers are borrowed. */
struct cs_detached {
    const char *hash; /* sha256, sha384, sha512 */
    /* digest of the file; for OpenPGP, of the file followed by cs_openpgp_suffix() */
    struct cs_bytes digest;
    int64_t signing_time_ms;      /* fixed by the job; 0 omits the signingTime attribute */
    const struct cs_bytes *chain; /* DER certificates, leaf first */
    size_t n_chain;
    /* RSA padding: "pkcs1", or "pss" with a salt as long as the hash. NULL or "" means "pkcs1". */
    const char *padding;
    /* Output encoding: "der" or "pem" for CMS, "ascii-armored" or "binary" for OpenPGP. NULL or ""
     * means the first of each pair. */
    const char *encoding;
};

/* Each directive has a pair of functions, which are called before and after the key is used.
 *
 * *_to_be_signed() appends to 'out' the bytes to hash with in->hash and then sign. If it appends
 * nothing, in->digest itself is signed.
 *
 * *_build() appends the output file to 'out'. 'signature' is an RSA signature or a DER
 * ECDSA-Sig-Value. 'token' is an RFC 3161 TimeStampToken over it, or empty; only CMS accepts one.
 *
 * Invalid parameters return CS_INVALID with "detached.hash" (unknown algorithm, wrong digest
 * length, or too short for the key), "detached.certificate", "detached.padding",
 * "detached.encoding", "detached.time", "detached.token" or "detached.asn1". */

/* The pair for create-cms-signature. The output is a SignedData (RFC 5652) with the whole chain and
 * no content, which `openssl cms -verify -binary -content FILE` verifies. */
enum cs_rc cs_cms_to_be_signed(const struct cs_detached *in, struct cs_buf *out,
                               struct cs_err *err) CS_MUST_CHECK;
enum cs_rc cs_cms_build(const struct cs_detached *in, struct cs_bytes signature,
                        struct cs_bytes token, struct cs_buf *out,
                        struct cs_err *err) CS_MUST_CHECK;

/* The pair for create-raw-signature. The output is the bare signature, which `openssl dgst -verify`
 * verifies. */
enum cs_rc cs_raw_to_be_signed(const struct cs_detached *in, struct cs_buf *out,
                               struct cs_err *err) CS_MUST_CHECK;
enum cs_rc cs_raw_build(const struct cs_detached *in, struct cs_bytes signature,
                        struct cs_bytes token, struct cs_buf *out,
                        struct cs_err *err) CS_MUST_CHECK;

/* create-gpg-signature produces a version 4 OpenPGP signature packet (RFC 9580) with an RSA, P-256
 * or P-384 key. The key's creation time is the start of its certificate's validity, so the
 * fingerprint depends on both the key and that time. */
/* Appends the bytes that must be hashed after the file to obtain in->digest, which this function
 * therefore ignores. */
enum cs_rc cs_openpgp_suffix(const struct cs_detached *in, struct cs_buf *out,
                             struct cs_err *err) CS_MUST_CHECK;
/* The pair for create-gpg-signature. */
enum cs_rc cs_openpgp_to_be_signed(const struct cs_detached *in, struct cs_buf *out,
                                   struct cs_err *err) CS_MUST_CHECK;
enum cs_rc cs_openpgp_build(const struct cs_detached *in, struct cs_bytes signature,
                            struct cs_bytes token, struct cs_buf *out,
                            struct cs_err *err) CS_MUST_CHECK;

/* Appends the digest that the key must sign to certify its own OpenPGP public key for 'user_id',
 * such as "Name <mail>". Ignores in->digest and the signing time. Returns CS_INVALID
 * ("detached.user_id") unless 'user_id' is one line of visible text of 1 to 1000 bytes. */
enum cs_rc cs_openpgp_key_digest(const struct cs_detached *in, const char *user_id,
                                 struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
/* Appends the public key file that verifies this key's OpenPGP signatures. 'signature' is the
 * signature over the result of cs_openpgp_key_digest() for the same arguments. */
enum cs_rc cs_openpgp_key_build(const struct cs_detached *in, const char *user_id,
                                struct cs_bytes signature, struct cs_buf *out,
                                struct cs_err *err) CS_MUST_CHECK;
