/* Decides what a file's digests prove about it, given what one signing request recorded.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdbool.h>

/* The digests of the file that is being verified. */
struct file_digests {
    struct cs_bytes sha256;
    bool inspected;                 /* the file was parsed, so the two lists below are complete */
    const struct cs_bytes *digests; /* Authenticode digests */
    size_t n_digests;
    const struct cs_bytes *signatures; /* SHA-256 of each embedded signature's value */
    size_t n_signatures;
};

/* One embedded signature that a request made. */
struct recorded_signature {
    struct cs_bytes digest; /* the Authenticode digest that was signed */
    struct cs_bytes sha256; /* of the signature value */
    const struct recorded_signature *next;
};

/* What a request did to a file. */
enum file_role {
    FILE_UNCHANGED, /* nothing; the artifact merely contained it */
    FILE_EMBEDDED,  /* embedded a signature */
    FILE_DETACHED,  /* wrote a detached signature for it */
    FILE_CONTAINER, /* signed files inside it */
    FILE_SIGNATURE  /* created it, as a detached signature */
};

/* What a request recorded about one of its files. Unknown digests are empty. */
struct recorded_file {
    const char *path;
    enum file_role role;
    bool completed;         /* the request completed */
    bool may_be_signed;     /* the submitted file had a signature, or was not examined for one */
    bool signatures_lost;   /* the record of a signature that the request made is missing */
    struct cs_bytes sha256; /* as submitted */
    struct cs_bytes digest; /* the Authenticode digest that inspection computed */
    struct cs_bytes signed_sha256;
    const struct recorded_signature *signatures;
};

/* The findings, from the weakest to the strongest. The strongest one over all requests counts. */
enum file_finding {
    FINDING_NONE,
    FINDING_UNSIGNED_CONTENT,   /* the same content, without any signature */
    FINDING_UNSIGNED,           /* the submitted file, without any signature */
    FINDING_OTHER_SIGNATURE,    /* the same content, with a signature from elsewhere */
    FINDING_NOT_INSPECTED,      /* the submitted file; its signature would have to be read */
    FINDING_SIGNATURES_LOST,    /* the same content, and the signature cannot be compared */
    FINDING_CONTENT_MODIFIED,   /* this request's signature on other content */
    FINDING_SIGNATURE_MODIFIED, /* this request's signature and content, but other bytes */
    FINDING_SIGNATURE,          /* this request's signature and content; no SHA-256 was recorded */
    FINDING_DETACHED,           /* the very file, for which the request made a detached signature */
    FINDING_EXACT               /* the very file that the request returned */
};

/* Compares a file with one recorded file. */
enum file_finding file_verdict_compare(const struct file_digests *file,
                                       const struct recorded_file *recorded);

/* A finding as the API reports it; see FileVerification in docs/openapi.yaml. */
struct file_verdict {
    const char *verdict;
    const char *reason;
    const char *message;
};

/* Returns the verdict for the strongest finding. While the index is incomplete, a finding that an
 * unindexed request could overturn becomes "inconclusive". */
struct file_verdict file_verdict_of(enum file_finding finding, bool inspected, bool index_complete);
