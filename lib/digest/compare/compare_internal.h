/* Declares the state and helpers that the source files of cs_compare() share. Internal to
 * lib/digest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "digest/compare/compare.h"
#include "digest/formats/zip.h"
#include "digest/signature.h"

enum { MAX_SIGNERS = 16 };

/* The state of one comparison. */
struct comparing {
    const struct cs_compare *how;
    struct cs_compare_result result;
    /* Path of the file being compared. */
    struct cs_buf path;
    size_t directories_left;
    unsigned depth;
    struct cs_buf signers[MAX_SIGNERS]; /* DER certificates of the signers seen so far */
    size_t n_signers;
    uint8_t *chunks; /* two read buffers of SECOND_CHUNK bytes */
};

/* Reports a difference in the file at c->path. 'offset' is -1 if it has no position. */
void comparing_report_difference(struct comparing *c, const char *what, int64_t offset);
/* Reports a new signature for the file at c->path. 'signer' is a DER certificate. */
void comparing_report_signature(struct comparing *c, enum cs_compared_as as, const char *what,
                                struct cs_bytes signer, int64_t timestamp_ms);
/* Handles the failure 'rc' with the error 'why'. CS_INVALID, CS_DENIED and CS_UNSUPPORTED mean that
 * the file cannot be examined: they are reported as a difference, and the result is CS_OK. Any
 * other failure is copied to 'err' and returned. */
enum cs_rc comparing_handle_error(struct comparing *c, enum cs_rc rc, const struct cs_err *why,
                                  struct cs_err *err);
/* Appends the name of an archive entry to c->path. Returns the previous length of the path. */
size_t comparing_enter(struct comparing *c, struct cs_bytes name);
/* Restores c->path to the length that comparing_enter() returned. */
void comparing_leave(struct comparing *c, size_t before);

/* Stores in *out the length of the common prefix of 'f' and 's', up to 'most' bytes. */
enum cs_rc comparing_common_prefix(struct comparing *c, const struct cs_file_slice *f,
                                   const struct cs_file_slice *s, uint64_t most, uint64_t *out,
                                   struct cs_err *err) CS_MUST_CHECK;

/* Two files of the same signable format that first differ at offset 'at'. */
struct comparing_pair {
    const struct second_format *format;
    const struct cs_file_slice *before;
    const struct cs_file_slice *after;
    uint64_t at;
};
/* Compares any two files, descending into containers, and reports the findings. Sets *same if the
 * files are byte-identical. */
enum cs_rc comparing_files(struct comparing *c, const struct cs_file_slice *f,
                           const struct cs_file_slice *s, bool *same,
                           struct cs_err *err) CS_MUST_CHECK;
/* Compares two files of a signable format. Reports each new signature and any other change. */
enum cs_rc comparing_signed(struct comparing *c, const struct comparing_pair *of,
                            struct cs_err *err) CS_MUST_CHECK;
/* The result of comparing two containers apart from the files in them, which are compared and
 * reported separately. */
enum comparing_inside {
    COMPARING_UNREAD, /* the container cannot be read, so nothing was compared */
    /* The containers differ in their list of files or in their metadata. */
    COMPARING_OTHER,
    /* The containers and all their files are the same. */
    COMPARING_SAME,
    COMPARING_CHANGED_INSIDE /* the containers are the same, but some files in them differ */
};
/* Compares the files in two containers of a signable format (CAB, MSI, MSIX), and then the
 * containers themselves. */
enum cs_rc comparing_inside(struct comparing *c, const struct comparing_pair *of,
                            enum comparing_inside *out, struct cs_err *err) CS_MUST_CHECK;
/* Checks whether the new entry 'e' of the signed archive is a detached signature of an entry that
 * existed before, and reports it if so. Otherwise it is reported as a difference, but only if
 * 'last' is set: during the first pass, a later entry may still supply the signer's certificate. */
enum cs_rc comparing_added_entry(struct comparing *c, struct second_zip *z, struct second_entry *e,
                                 bool last, struct cs_err *err) CS_MUST_CHECK;

/* Adds a DER certificate to the known signers. Returns false if there is no space for it. */
bool comparing_add_signer(struct comparing *c, struct cs_bytes der);
/* Fills 'out' with what the SignedData claims about itself (certificate, algorithm, padding,
 * timestamp), so that it can be verified against those claims. out->leaf points into the buffer
 * 'leaf'. Returns false if the signer's certificate is missing or the algorithm is unknown. */
bool comparing_read_claim(PKCS7 *p7, struct cs_buf *leaf, struct cs_second_signature *out);
