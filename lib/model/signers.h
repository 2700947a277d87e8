/* Defines the inputs and the result of validating a file's existing signatures.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* The size of the longest digest, that of an app package: "APPX" and up to five tags with a hash
 * each. */
enum { CS_FORMAT_DIGEST_MAX = 4 + 5 * (4 + 64) };

/* The digest that a signature of some file format covers. */
struct cs_format_digest {
    const char *algorithm; /* "sha256", ... */
    uint8_t bytes[CS_FORMAT_DIGEST_MAX];
    size_t len;
};

/* A trusted root certificate. Both members are borrowed DER. */
struct cs_root {
    struct cs_bytes subject; /* for lookup, so that only roots that a chain names are parsed */
    struct cs_bytes certificate;
};

/* The trusted roots and the current time, for validating existing signatures. */
struct cs_roots {
    const struct cs_root *code; /* roots for code-signing certificates */
    size_t n_code;
    const struct cs_root *stamp; /* roots for TSAs, whose chains may also end in a root of 'code' */
    size_t n_stamp;
    int64_t now_ms;
};

/* The result of validating one existing signature. */
struct cs_existing_signer {
    bool valid; /* digest and signature are correct; this implies no trust in the signer */
    /* Valid, and by a code-signing certificate that chains to a trusted root at the relevant
     * time. */
    bool trusted;
    const char *subject;
    const char *issuer;
    const char *root;       /* the configured root of its chain if trusted, otherwise "" */
    const char *hash;       /* such as "sha256"; "" if unknown */
    int64_t timestamp_ms;   /* 0 if there is no timestamp */
    const char *stamped_by; /* the TSA, if the timestamp is valid; otherwise "" */
    const char *detail;     /* why the signature is not trusted or the timestamp is not valid */
};
