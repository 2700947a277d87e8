/* Implements the artifact store (port/blobs.h) in an S3 bucket. An object's key is the blob's name.
 * Drafts and downloads are unnamed files in a local spool directory.
 * SPDX-License-Identifier: Apache-2.0
 *
 * Every failure of the server, including a refusal, is CS_RETRY. A blob is reported as missing only
 * while the installation's marker is in the bucket. During an outage, calls fail at once, and a
 * background thread detects the server's return. */
#pragma once
#include "adapter/s3/s3.h"
#include "port/blobs.h"

struct cs_s3blob_options {
    struct cs_s3_settings s3;
    const char *installation; /* the ID in the marker; NULL: any marker is accepted */
    const char *spool;        /* created on first use; NULL or "": functions with drafts fail */
    bool read_only;           /* the credentials need not allow writes, so none is tested */
    bool reserves;            /* uploads what cs_blob_put_reserved has left in the spool */
};

/* Opens the store and copies the options. Unless 'read_only' is set, it writes one object twice,
 * and returns CS_INVALID ("blob.unconditional") if the server ignores If-None-Match. If the server
 * is unavailable, the store opens, and that test precedes the first write. */
enum cs_rc cs_s3blob_open(const struct cs_s3blob_options *o, struct cs_blobs **out,
                          struct cs_err *err) CS_MUST_CHECK;
