/* Downloads artifacts. The target file appears only when it is complete and verified.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "http.h"

/* What to download. 'what' is "SignedArtifact" or "UnsignedArtifact" of request 'id', and 'path'
 * is the target file. 'quiet' suppresses the progress display. */
struct download {
    const char *id;
    const char *what;
    const char *path;
    bool quiet;
};

/* The size and digest of the written file, for --json. */
struct downloaded {
    int64_t size;
    char sha256[65];
};

/* Downloads the artifact and compares its SHA-256 with the gateway's ETag. Returns CS_RETRY
 * ("download.sha256") on a mismatch, CS_INVALID if the file cannot be written, or an error of
 * cli_http_call. */
enum cs_rc download_artifact(struct cli_http *h, const struct download *d, struct downloaded *out,
                             struct cs_err *err) CS_MUST_CHECK;

/* Writes the SHA-256 of an existing file as 64 lowercase hexadecimal digits. Returns CS_INVALID
 * if the file cannot be opened. */
enum cs_rc download_sha256(const char *path, char out[65], struct cs_err *err) CS_MUST_CHECK;
