/* Declares the independent verifier's reader for cabinet (CAB) files. Internal to lib/digest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "digest/walk.h"

/* Sizes in bytes: the fixed header, a folder record, and a reserved area that points to a
 * signature. */
enum { CAB_HEADER = 36, CAB_FOLDER = 8, CAB_AREA = 20 };

/* The parsed header of a cabinet. */
struct second_cab {
    uint8_t header[CAB_HEADER];
    uint32_t optional; /* bytes between the header and the first folder */
    uint32_t folders;  /* number of folders */
    /* Size of the cabinet without its signature. */
    uint32_t end;
    uint8_t area[CAB_AREA]; /* the reserved area; zeros if the cabinet is unsigned */
};

/* Hashes the content of a cabinet that contains items into 'to', and walks those items. 'item' is
 * the cabinet's own index. Needs w->room for decompression. */
enum cs_rc second_cab_hash_with_items(struct second_walk *w, size_t item,
                                      const struct cs_file_slice *f, const struct second_cab *c,
                                      const struct second_hashes *to,
                                      struct cs_err *err) CS_MUST_CHECK;
/* Appends the cabinet's files to 'out' as children of 'item'. Implements second_format.files. */
enum cs_rc second_cab_files(const struct cs_file_slice *f, const struct second_cab *c, size_t item,
                            struct second_found *out, struct cs_err *err) CS_MUST_CHECK;
/* Sets the error "digest.cab" with the message 'what' and the offset 'at'. Returns CS_INVALID. */
enum cs_rc second_cab_malformed(struct cs_err *err, uint64_t at, const char *what);

/* An LZX decompressor for one folder. */
struct second_lzx;
/* Creates a decompressor with a window of 15 to 21 bits. Returns NULL if out of memory. */
struct second_lzx *second_lzx_new(unsigned window_bits);
/* Frees the decompressor; NULL is allowed. */
void second_lzx_free(struct second_lzx *z);
/* Decompresses the folder's next block, which must consume exactly the n bytes of 'in' and produce
 * exactly 'size' bytes. Returns false if the block is corrupt. */
bool second_lzx_block(struct second_lzx *z, const uint8_t *in, size_t n, uint8_t *out,
                      size_t size) CS_MUST_CHECK;
