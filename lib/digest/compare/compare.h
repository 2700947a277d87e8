/* Compares a file with its signed version and reports what signing changed. Unlike
 * cs_second_verify(), it needs no list of the expected signatures, only the two files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/file_slice.h"

/* The kind of a finding. */
enum cs_compared_as {
    CS_COMPARED_SIGNED,   /* the file has a new embedded signature */
    CS_COMPARED_DETACHED, /* the file is new, and is a detached signature of another file */
    CS_COMPARED_DIFFERENT /* any other difference */
};
/* One finding. All strings are safe to display and are valid only during the callback. */
struct cs_compared {
    enum cs_compared_as as;
    const char *path; /* such as "inner.zip/bin/a.exe"; "" for the outermost file */
    /* SIGNED: "replaced" if earlier signatures were removed, otherwise "". DETACHED: the name of
     * the file that it signs. DIFFERENT: a description of the difference. */
    const char *what;
    const char *signer;   /* the certificate's subject; "" if unknown */
    int64_t timestamp_ms; /* 0 if there is no timestamp */
    int64_t offset;       /* DIFFERENT: where the difference begins; -1 if not applicable */
};

/* The options of a comparison. */
struct cs_compare {
    /* Scratch space for extracted files. */
    struct cs_spool *room;
    /* DER certificates of possible signers, for signatures that carry no certificate (raw and
     * OpenPGP). */
    const struct cs_bytes *certificates;
    size_t n_certificates;
    void (*tell)(void *ctx, const struct cs_compared *c); /* called for each finding; may be NULL */
    void *ctx;
};
/* The totals of a comparison. */
struct cs_compare_result {
    uint64_t same;     /* number of byte-identical files */
    uint64_t found[3]; /* number of findings, indexed by enum cs_compared_as */
};
/* Compares 'f' with 'signed_file', passes each finding to how->tell and stores the totals in 'out'.
 * Returns CS_OK even if the files differ. Returns CS_LIMIT ("unpack.entries", "spool.full"),
 * CS_RETRY or CS_NOMEM if the comparison could not be completed. */
enum cs_rc cs_compare(const struct cs_file_slice *f, const struct cs_file_slice *signed_file,
                      const struct cs_compare *how, struct cs_compare_result *out,
                      struct cs_err *err) CS_MUST_CHECK;
