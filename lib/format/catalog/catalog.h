/* Declares the parser for Windows security catalogs. A catalog is a PKCS #7 SignedData (RFC 2315,
 * section 9), with or without a signer, whose content is a list of file hashes. Private to
 * lib/format/catalog.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "format/single_signature.h"

enum { CATALOG_HEAD = 6 /* longest DER tag and length, in bytes */ };

/* The byte range [at, end) of the file. */
struct catalog_span {
    uint64_t at;
    uint64_t end;
};

/* The positions of the fields of the SignedData. */
struct catalog_layout {
    struct catalog_span head;    /* version and digest algorithms */
    struct catalog_span content; /* the element that holds the list; signing preserves it */
    struct catalog_span list;    /* the contents of the list, which the signature covers */
    struct catalog_span tail;    /* certificates, revocation lists, signers */
    bool is_signed;
};

/* Validates the outer structure of the catalog 'f' and locates its fields. Returns CS_INVALID with
 * catalog.not_catalog, catalog.truncated, catalog.trailing_data or catalog.signature. */
enum cs_rc catalog_read_layout(const struct cs_file_slice *f, struct catalog_layout *out,
                               struct cs_err *err) CS_MUST_CHECK;
/* Implements signed_format.describe: reports the number of members and the hash algorithms that
 * identify them. Returns CS_INVALID ("catalog.damaged") if the list cannot be parsed. */
enum cs_rc catalog_describe(const struct cs_file_slice *f, const struct signed_file *is,
                            struct cs_arena *a, struct cs_inspected *out,
                            struct cs_err *err) CS_MUST_CHECK;

/* Parses the DER tag and length at the start of the n bytes at 'p', and stores the content length
 * in *length. Returns the size of the tag and length, or 0 if they are not valid DER. */
size_t catalog_parse_header(const uint8_t *p, size_t n, uint64_t *length);
/* Sets *value to the contents of the first element of 'in' and advances 'in' past the element.
 * Returns false if its tag is not 'tag' or it does not end within 'in'. */
bool catalog_read_element(const struct cs_file_slice *f, struct catalog_span *in, unsigned tag,
                          struct catalog_span *value);
/* Returns the tag of the first element of 'in', or 0 if 'in' is empty or cannot be read. */
unsigned catalog_peek_tag(const struct cs_file_slice *f, const struct catalog_span *in);
