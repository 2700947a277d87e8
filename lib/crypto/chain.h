/* Reads certificate chains in the forms that CAs deliver, and checks whether signatures made with a
 * chain will verify on other machines. The module uses no files and no network.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include <stdbool.h>

/* The limits on the certificates in a chain, and on the bytes in a certificate file. */
enum { CS_CHAIN_MAX = 8, CS_CHAIN_MAX_FILE = 1 << 20 };

/* A sorted chain: the signing certificate first, then the issuers. */
struct cs_chain {
    struct cs_bytes list[CS_CHAIN_MAX]; /* DER, in the arena */
    size_t n;
    size_t others;    /* number of certificates in the file that are not part of the chain */
    bool private_key; /* the file also contains a private key, which it should not */
};

/* Reads the contents of a certificate file into a sorted chain, allocated in 'a'. Accepts PEM
 * (with surrounding text, indentation, CRLF, a byte order mark or UTF-16), DER, PKCS #7 (.p7b,
 * as DER or PEM) and bare base64. Certificates may be in any order and may be repeated. Use
 * cs_chain_check to find out whether the chain is suitable for signing.
 *
 * Returns CS_LIMIT if the file is too large, or CS_INVALID with one of these codes:
 *   certificate.malformed: no readable certificate, or a PKCS #12 file
 *   certificate.ambiguous: several possible signing certificates, for different keys
 *   certificate.no_leaf: only CA certificates */
enum cs_rc cs_chain_read(struct cs_bytes file, struct cs_arena *a, struct cs_chain *out,
                         struct cs_err *err) CS_MUST_CHECK;

/* The period in which a verified chain is valid, and facts about its issuer. */
struct cs_chain_window {
    int64_t from_ms;
    int64_t until_ms;
    bool self_signed; /* the signing certificate is its own issuer */
    /* The signing certificate is alone and does not show whether a root issued it. */
    bool issuer_open;
};

/* Checks that a signature made at 'at_ms' verifies wherever the chain's root is trusted.
 * chain[0] is the signing certificate. The others are its issuers in any order, and the root may
 * be absent. Fills *window on success, unless it is NULL.
 *
 * Returns CS_INVALID with "certificate.expired", "certificate.not_yet_valid",
 * "certificate.purpose", "certificate.incomplete", "certificate.issuer" or
 * "certificate.malformed". The message names the certificate, the problem and the remedy. */
enum cs_rc cs_chain_check(const struct cs_bytes *chain, size_t n, int64_t at_ms,
                          struct cs_chain_window *window, struct cs_err *err) CS_MUST_CHECK;

/* Checks a newly configured chain. Works like cs_chain_check, but also returns
 * "certificate.incomplete" if issuer_open would be set. A user who is configuring the chain can
 * add the issuer, while a chain that is already in use keeps working. */
enum cs_rc cs_chain_accept(const struct cs_bytes *chain, size_t n, int64_t at_ms,
                           struct cs_err *err) CS_MUST_CHECK;

/* Returns true if 'err' reports an expired or not yet valid certificate. Other chain errors do
 * not apply to hash signing, because the submitter receives only the signature, without the
 * chain, and decides how to use it. */
bool cs_chain_out_of_time(const struct cs_err *err);

/* The number of entries in a cs_chain_memory. */
enum { CS_CHAIN_KNOWN = 16 };

/* A cache of successful checks, so that a chain is not verified for every signature. Initialize
 * it with zeros, and use it from one thread only. */
struct cs_chain_memory {
    struct {
        uint8_t sha256[32];
        struct cs_chain_window window;
    } known[CS_CHAIN_KNOWN];
};

/* Works like cs_chain_check, but returns CS_OK at once if 'memory' shows that this chain is
 * valid at 'at_ms'. */
enum cs_rc cs_chain_check_again(struct cs_chain_memory *memory, const struct cs_bytes *chain,
                                size_t n, int64_t at_ms, struct cs_err *err) CS_MUST_CHECK;
