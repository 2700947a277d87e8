/* Declares the parser and writer for app packages and bundles (APPX, MSIX). Private to
 * lib/format/msix.
 * SPDX-License-Identifier: Apache-2.0
 *
 * A package is a ZIP archive whose signature is the entry AppxSignature.p7x. The signature covers a
 * list of hashes: of the entries, the central directory, the content types (ECMA-376-2), the block
 * map and, if present, the code integrity catalog. They are computed as signtool, osslsigncode and
 * jsign compute them. The block map, AppxBlockMap.xml, holds a hash of each 64 KiB block of each
 * file, so it must be updated when a file changes. */
#pragma once
#include "format/single_signature.h"
#include "format/zip/zip.h"

enum {
    MSIX_TEXT_MAX = 4 << 20,    /* largest part that is read as text */
    MSIX_BLOCKS_MAX = 32 << 20, /* largest block map; it grows with the package */
    MSIX_MAGIC = 4              /* length of the "PKCX" that precedes the signature */
};

/* An edit that signing applies to the file: the bytes [from, to) are replaced with 'now'. */
struct msix_cut {
    uint64_t from;
    uint64_t to;
    struct cs_bytes now;
};

/* A parsed package or bundle. */
struct msix_package {
    struct cs_entries entries;
    struct zip_end end;
    bool bundle;
    const struct cs_entry *types; /* [Content_Types].xml */
    const struct cs_entry *blocks;
    const struct cs_entry *manifest;
    const struct cs_entry *integrity; /* CodeIntegrity.cat, or NULL */
    const struct cs_entry *signature; /* AppxSignature.p7x, or NULL */
    struct cs_bytes text;             /* content of 'types' in the signed package */
    struct msix_cut cuts[4];          /* in file order */
    size_t n_cuts;
};

/* Finds the package's metadata entries in p->entries and stores them in 'p'. Returns CS_INVALID
 * with msix.not_msix if a required one is missing, or msix.name if one is not a file with the exact
 * name. */
enum cs_rc msix_find_parts(struct msix_package *p, struct cs_err *err) CS_MUST_CHECK;
/* Parses the package 'f' and computes the edits that signing needs, allocating in 'a'. Fails with
 * msix.not_msix, msix.name, msix.size, msix.content_types, msix.signature, or an error of
 * zip_list(). */
enum cs_rc msix_open(const struct cs_file_slice *f, struct cs_arena *a, struct msix_package *out,
                     struct cs_err *err) CS_MUST_CHECK;
/* Unpacks entry 'e' into 'a'. A NUL follows the bytes and is not included in out->len. Returns
 * CS_LIMIT ("msix.size") if the entry is larger than MSIX_TEXT_MAX. */
enum cs_rc msix_text(const struct cs_file_slice *f, const struct cs_entry *e, struct cs_arena *a,
                     struct cs_bytes *out, struct cs_err *err) CS_MUST_CHECK;

/* Works like msix_text(), but accepts an entry of any size and keeps only its first 'max' bytes. */
enum cs_rc msix_head(const struct cs_file_slice *f, const struct cs_entry *e, size_t max,
                     struct cs_arena *a, struct cs_bytes *out, struct cs_err *err) CS_MUST_CHECK;

/* An XML start tag. The pointers point into the scanned text. */
struct msix_tag {
    const char *name; /* local name, without the prefix; ends at 'from' */
    const char *from; /* start of the attributes, which end at 'to' */
    const char *to;
    unsigned depth; /* number of enclosing elements */
    /* its prefix differs from the root's, or it is not the root and declares a namespace */
    bool foreign;
};
/* An XML scanner. Set 'at' to the text and zero the other members. */
struct msix_xml_scanner {
    const char *at; /* position in the NUL-terminated text */
    unsigned depth;
    struct cs_bytes prefix; /* namespace prefix of the root element */
    bool over;              /* stopped at the end, at a DOCTYPE or at malformed XML */
};
/* Stores the next start tag in *out. Returns false if there is none. */
bool msix_tag_next(struct msix_xml_scanner *t, struct msix_tag *out);
/* Returns true if the tag has this local name and is not foreign. */
bool msix_tag_is(const struct msix_tag *t, const char *name);
/* Returns the decoded value of the attribute 'name', allocated in 'a'. Returns NULL if the
 * attribute is missing or contains an unknown entity, or if out of memory. */
const char *msix_attribute(const struct msix_tag *t, const char *name, struct cs_arena *a);

/* Implements signed_format.describe: reports the Name, Version, Publisher and architecture from the
 * manifest's Identity element. Returns CS_INVALID with msix.manifest, msix.block_map,
 * msix.cannot_append, or msix.hash if a requested algorithm differs from the block map's. */
enum cs_rc msix_describe(const struct cs_file_slice *f, const struct signed_file *is,
                         struct cs_arena *a, struct cs_inspected *out,
                         struct cs_err *err) CS_MUST_CHECK;

/* --- files in a package ----------------------------------------------------------------------- */

/* Finds the next tag from offset *at in a part that is edited in place. By the rules of
 * lib/digest/RULES.md, a tag runs from "<NAME " to the next '>'. Sets *tag and advances *at past
 * it, or returns false if there is none. */
bool msix_xml_find_tag(struct cs_bytes text, size_t *at, const char *name, struct cs_bytes *tag);
/* Returns the raw value of an attribute, without its quotes. ptr is NULL if it is missing. */
struct cs_bytes msix_xml_raw_value(struct cs_bytes tag, const char *name);
/* Decodes a raw attribute value into 'out' as a NUL-terminated path with '/' between folders,
 * replacing the contents of 'out'. Returns CS_LIMIT if it does not fit. */
enum cs_rc msix_xml_decode_path(struct cs_bytes value, struct cs_buf *out,
                                struct cs_err *err) CS_MUST_CHECK;

/* The private data of a listed package (cs_entries.own). 'package' has all entries of the archive.
 * The listing omits the signature and the code integrity catalog, which are dropped when a file
 * changes. */
struct msix_files {
    struct msix_package package;
    const struct cs_entry **listed;  /* indexed by ZIP entry number; NULL if omitted */
    const struct cs_entry **by_path; /* the n listed entries, sorted by path */
    size_t n;
};
/* Returns the listed entry with this path, or NULL. */
const struct cs_entry *msix_find(const struct msix_files *m, const char *path);

/* Returns true if 'e' is derived from the package's files, and so is regenerated or dropped when
 * one of them changes. */
bool msix_is_derived(const struct msix_package *p, const struct cs_entry *e);

/* The state of one entry in the repacked archive. */
struct msix_file_update {
    bool changed;
    bool told;       /* its block map element has been written */
    uint64_t size;   /* unpacked size */
    size_t header;   /* length of the local header */
    uint64_t data;   /* offset of the data, after that header */
    uint64_t packed; /* stored size */
    size_t block;    /* index of the first of its n blocks in 'blocks' below */
    size_t n;
    uint8_t hash[EVP_MAX_MD_SIZE]; /* hash of the whole file */
};
/* The state of all entries during a repack. 'files' is indexed by ZIP entry number. */
struct msix_update {
    const struct msix_files *inside;
    struct msix_file_update *files;
    struct cs_buf blocks; /* per block: its packed length (32 bits; 0 if stored) and its hash */
    size_t hash_size;
};
/* Appends to 'out' the block map 'text', with new elements for the changed files. Returns
 * CS_INVALID ("msix.block_map") if a changed file's element is missing or repeated, or an element
 * is not closed. */
enum cs_rc msix_update_block_map(struct msix_update *r, struct cs_bytes text, struct cs_buf *out,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Appends to 'out' the bundle manifest 'text', with the new offset and size of each package.
 * Returns CS_INVALID ("msix.manifest") unless it has numeric Offset and Size attributes for the
 * embedded packages, of which there must be at least one. */
enum cs_rc msix_update_bundle_manifest(const struct msix_update *r, struct cs_bytes text,
                                       struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;

/* The container operations of packages and bundles; see container.h. */
extern const struct cs_container msix_container;
/* Implements cs_container.repack. Returns CS_INVALID ("msix.part") for a change to package metadata
 * and CS_UNSUPPORTED ("msix.added") for an added file. */
enum cs_rc msix_repack(const struct cs_file_slice *in, const struct cs_entries *entries,
                       const struct cs_repack *with, struct cs_spool *to,
                       struct cs_err *err) CS_MUST_CHECK;
