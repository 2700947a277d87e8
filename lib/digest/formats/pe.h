/* Declares the independent verifier's reader for PE images. Internal to lib/digest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "digest/list.h"

/* The file offsets of the parts of a PE image that signing changes. */
struct second_image {
    uint64_t checksum; /* the CheckSum field (4 bytes, derived) */
    uint64_t entry;    /* the certificate table's directory entry (8 bytes, derived) */
    uint64_t table; /* the certificate table, which ends the file; the file size if there is none */
    bool firmware;  /* the image is loaded by firmware, not by Windows */
};
/* Parses the headers of 'f' into 'im'. Returns CS_INVALID "digest.pe" if they are malformed. */
enum cs_rc second_image_read(const struct cs_file_slice *f, struct second_image *im,
                             struct cs_err *err) CS_MUST_CHECK;

/* Appends the contents of the certificate table to 'out'. Returns CS_DENIED "digest.signature" if
 * the table is too large or is not a sequence of entries. */
enum cs_rc second_list_read(const struct cs_file_slice *f, struct second_list *out,
                            struct cs_err *err) CS_MUST_CHECK;
