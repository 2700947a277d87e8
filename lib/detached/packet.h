/* Encodes OpenPGP packets (RFC 9580). Private to lib/detached.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "detached/detached.h"

#include <openssl/bn.h>

/* The packet types that we write. */
enum pgp_tag { PGP_SIGNATURE = 2, PGP_PUBLIC_KEY = 6, PGP_USER_ID = 13 };

/* Appends 'value' as a big-endian integer of 'bytes' bytes. */
enum cs_rc pgp_number(struct cs_buf *out, uint64_t value, unsigned bytes,
                      struct cs_err *err) CS_MUST_CHECK;
/* Appends 'n' as a multiprecision integer: its length in bits, then its bytes. Returns CS_INVALID
 * ("detached.asn1") if 'n' is NULL or longer than 1024 bytes. */
enum cs_rc pgp_mpi(struct cs_buf *out, const BIGNUM *n, struct cs_err *err) CS_MUST_CHECK;
/* Appends a packet with this tag and body. Returns CS_LIMIT if the body exceeds 65,535 bytes. */
enum cs_rc pgp_packet(struct cs_buf *out, enum pgp_tag tag, struct cs_bytes body,
                      struct cs_err *err) CS_MUST_CHECK;
/* Appends 'packets' as a file. Unless in->encoding is "binary", they are ASCII-armored with the
 * label 'kind', such as "SIGNATURE". */
enum cs_rc pgp_file(const struct cs_detached *in, const char *kind, struct cs_bytes packets,
                    struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;

/* Public-key algorithm IDs. */
enum pgp_algorithm { PGP_RSA = 1, PGP_ECDSA = 19 };
/* The version of keys and signatures, the size of a fingerprint, and the largest key packet
 * body. */
enum { PGP_VERSION = 4, PGP_FINGERPRINT = 20, PGP_KEY_BODY = 4096 };
/* An OpenPGP public key. */
struct pgp_key {
    enum pgp_algorithm algorithm;
    uint32_t created;   /* seconds since 1970 */
    struct cs_buf body; /* body of the public key packet */
    uint8_t fingerprint[PGP_FINGERPRINT];
};
/* Converts the key of the leaf certificate, using the start of its validity as the creation time.
 * Returns CS_INVALID if OpenPGP does not support the key, or the hash or padding with that key.
 * Release *out with pgp_key_done(). */
enum cs_rc pgp_key_read(const struct cs_detached *in, struct pgp_key *out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Frees the memory that 'k' holds. */
void pgp_key_done(struct pgp_key *k);

/* The signature types: over a file, or over a key and its user ID. */
enum pgp_type { PGP_BINARY = 0x00, PGP_CERTIFICATION = 0x13 };
/* The metadata that a signature covers. 'time' is in seconds since 1970. */
struct pgp_signed {
    const struct pgp_key *key;
    const char *hash;
    enum pgp_type type;
    uint32_t time;
};
/* Appends the bytes that are hashed after the signed data: the hashed fields of the signature, and
 * a trailer with their length. */
enum cs_rc pgp_suffix(const struct pgp_signed *s, struct cs_buf *out,
                      struct cs_err *err) CS_MUST_CHECK;
/* Appends the signature packet for 'signature', which the key computed over 'digest'. */
enum cs_rc pgp_signature(const struct pgp_signed *s, struct cs_bytes digest,
                         struct cs_bytes signature, struct cs_buf *out,
                         struct cs_err *err) CS_MUST_CHECK;
