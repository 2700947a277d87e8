/* Opens the artifact store that a program's options name (cs_options_blob): an S3 bucket if
 * blob.s3.url is set, and otherwise blob.directory.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/s3/s3.h"
#include "port/blobs.h"
#include "service/options.h"

/* How a program uses the store. */
enum cs_blob_access {
    CS_BLOBS_READ,      /* reads blobs into memory: the notifier and the auditor */
    CS_BLOBS_WRITE,     /* also writes blobs from memory: the scheduler */
    CS_BLOBS_FILES,     /* also uses drafts, so S3 requires blob.spool: the gateway */
    CS_BLOBS_SIGNATURES /* also reserves space, and never creates the directory: the signer */
};

/* Opens the store. 'o' must also have the option trust.root, which identifies the installation. An
 * unavailable S3 server is no error. Returns CS_INVALID for missing or wrong options, and for a
 * server that overwrites objects in spite of If-None-Match ("blob.unconditional"). */
enum cs_rc cs_connection_blobs(const struct cs_options *o, enum cs_blob_access access,
                               struct cs_blobs **out, struct cs_err *err) CS_MUST_CHECK;

/* Returns the settings from the options blob.s3.*. Its strings point into the options. */
struct cs_s3_settings cs_connection_s3(const struct cs_options *o);
