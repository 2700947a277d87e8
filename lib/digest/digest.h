/* A second opinion on artifacts and on what was made of them, by code that shares nothing with
 * lib/format or lib/authenticode but OpenSSL, zlib and lib/base: a bug would have to be made twice.
 * keyd's digest child, the check of every output and `countersign compare` use it. RULES.md is its
 * specification. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/file_slice.h"

/* What of an artifact matters: [0] is the file itself, then containers on the way to something that
 * is signed, and what is signed. An entry of which several digests are wanted is listed as often,
 * with the same format. */
struct cs_second_item {
    size_t in;             /* index of the container that holds it, smaller than its own; [0]: 0 */
    struct cs_bytes name;  /* as that container has it, byte for byte */
    const char *format;    /* "pe-file", "zip-file", "file"; else CS_UNSUPPORTED "format.unknown" */
    const char *algorithm; /* of the digest that a signature is over; NULL: none is wanted */
    bool plain;            /* that digest is of the file's bytes, whatever its format */
    struct cs_bytes suffix; /* hashed behind them (an OpenPGP signature's own fields) */
};

/* The longest digest: an app package's is a list of hashes with their names. */
enum { CS_SECOND_IMAGE_MAX = 4 + 5 * (4 + 64) };

struct cs_second_digest {
    uint64_t size;
    uint8_t sha256[32];                 /* of the whole file */
    uint8_t content[32];                /* C: what is left when signatures are taken away */
    uint8_t image[CS_SECOND_IMAGE_MAX]; /* what a signature is over: in a PE file Authenticode's
                            digest, else of all bytes */
    size_t image_len;                   /* 0: none was wanted */
    bool settled; /* what it says of the items in it is right, as in a signed file it has to be */
};

/* Reads the artifact front to back and fills out[0..n-1]. What has to be unpacked goes to the end
 * of 'room' and is taken back. CS_INVALID with the format's code ("digest.pe", "digest.zip"), entry
 * and offset for whatever has no place in the rules; CS_LIMIT ("unpack.entries", "unpack.depth",
 * "spool.full"); "digest.items" when the items themselves make no sense. */
enum cs_rc cs_second_read(const struct cs_file_slice *f, const struct cs_second_item *items,
                          size_t n, struct cs_spool *room, struct cs_second_digest *out,
                          struct cs_err *err) CS_MUST_CHECK;

/* A signature that is in an item now and was not before, or an output: a file beside the item that
 * was not there before. */
struct cs_second_signature {
    size_t item;
    const char *directive; /* "authenticode-sign"; "create-cms-signature",
                              "create-raw-signature", "create-gpg-signature" */
    const char *algorithm; /* hash */
    struct cs_bytes
        digest;           /* the format digest that keyd announced; of an output it may be empty */
    struct cs_bytes leaf; /* DER of the certificate whose key signed */
    const struct cs_bytes *chain; /* and of those that may come along; NULL: not known, so each */
    size_t n_chain;               /* that comes must have issued another one that does */
    struct cs_bytes value_sha256; /* of the raw signature that keyd says it made: another one is
                                     none of this request's; empty: not checked */
    const char *rsa_padding;      /* "pkcs1" (also NULL), "pss"; outputs only */
    const char *output;           /* name of the output in the item's container; NULL: the signature
                                     is in the item */
    bool timestamp;               /* exactly one, over this signature; else none may be there */
    bool append;                  /* what the submitted file was signed with is still there; else
                                     nothing else is */
};

/* What is claimed of a signed artifact. Borrowed. */
struct cs_second_claim {
    const struct cs_second_item *items; /* place, name and format count */
    size_t n;
    const struct cs_second_signature *signatures;
    size_t n_signatures;
};

/* CS_OK when 'f' is 'submitted' and these signatures, and nothing else: the same C, every derived
 * field right, every signature area parsed to its last byte into what was there and what is listed,
 * every output right. Else CS_DENIED with "digest.changed", "digest.signature",
 * "digest.certificate", "digest.timestamp", "digest.lost", "digest.output", naming the item; or
 * what cs_second_read says. timestamps_ms (one for each signature, or NULL): when; 0: none. */
enum cs_rc cs_second_verify(const struct cs_file_slice *f, const struct cs_file_slice *submitted,
                            const struct cs_second_claim *claim, struct cs_spool *room,
                            int64_t *timestamps_ms, struct cs_err *err) CS_MUST_CHECK;

/* The same for one PE file: for tests and benchmarks. */
enum cs_rc cs_second_pe_digest(const struct cs_file_slice *f, const char *algorithm,
                               struct cs_second_digest *out, struct cs_err *err) CS_MUST_CHECK;
struct cs_second_expect {
    const char *algorithm;
    struct cs_bytes digest;
    struct cs_bytes leaf;
    bool timestamp;
    bool append;
    const struct cs_file_slice *submitted; /* the file as it came; read only with 'append' */
};
enum cs_rc cs_second_pe_verify(const struct cs_file_slice *f, const struct cs_second_expect *want,
                               int64_t *timestamp_ms, struct cs_err *err) CS_MUST_CHECK;
