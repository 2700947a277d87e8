/* Loads what a signing request recorded about its files. The sources are the request's record, its
 * manifest and the signer's blobs, which outlive the artifacts. If the artifact store lacks the
 * blobs, as after a restore, they are read from the audit log.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/file_verdict.h"
#include "requests/requests.h"

/* The size of an arena that holds the files of the largest request. */
enum { RECORDED_FILES_ARENA = 512 << 20 };

/* The artifact, followed by the files inside it. */
struct recorded_files {
    struct recorded_file *of;
    size_t n;
};

/* Fills *out for a request that has an artifact, allocating in the arena. Returns CS_RETRY while
 * the artifact store or the audit log is unavailable. Records that are gone for good are left out.
 */
enum cs_rc recorded_files_load(struct gateway *g, const struct found_request *f, struct cs_arena *a,
                               struct recorded_files *out, struct cs_err *err) CS_MUST_CHECK;
