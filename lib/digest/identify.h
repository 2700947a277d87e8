/* Computes the digests by which a file is traced back to its signing request. It does not validate
 * signatures or certificates.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "digest/digest.h"

enum { CS_IDENTITY_DIGESTS = 4, CS_IDENTITY_SIGNATURES = 32 };

/* An Authenticode digest, of 'len' bytes. */
struct cs_identity_digest {
    uint8_t bytes[CS_SECOND_IMAGE_MAX];
    size_t len;
};

/* The digests of one file. */
struct cs_identity {
    uint8_t sha256[32]; /* of the whole file */
    /* The Authenticode digests of the file as it is now: with SHA-256, SHA-384 and SHA-512,
     * and with SHA-1 if a signature uses that. There are none if the file has no signable format.
     */
    struct cs_identity_digest digests[CS_IDENTITY_DIGESTS];
    size_t n_digests;
    /* The SHA-256 of each embedded signature's value, as the key daemon records it. An unreadable
     * signature is listed with the hash of its bytes. */
    uint8_t signatures[CS_IDENTITY_SIGNATURES][32];
    size_t n_signatures;
};

/* Fills *out for any file. It also finds the signature of a program or script that was damaged or
 * extended after signing. 'room' is scratch space, which installers need. Fails only if the file
 * cannot be read, or if memory or scratch space runs out. */
enum cs_rc cs_second_identify(const struct cs_file_slice *f, struct cs_spool *room,
                              struct cs_identity *out, struct cs_err *err) CS_MUST_CHECK;
