/* Compares a file's digests with a request's records; see file_verdict.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "file_verdict.h"

static bool contains(const struct cs_bytes *list, size_t n, struct cs_bytes wanted)
{
    for (size_t i = 0; wanted.len > 0 && i < n; i++) {
        if (cs_bytes_eq(list[i], wanted))
            return true;
    }
    return false;
}

static enum file_finding compare_signatures(const struct file_digests *file,
                                            const struct recorded_file *recorded)
{
    enum file_finding finding = FINDING_NONE;
    for (const struct recorded_signature *s = recorded->signatures; s != NULL; s = s->next) {
        if (!contains(file->signatures, file->n_signatures, s->sha256))
            continue;
        if (contains(file->digests, file->n_digests, s->digest))
            return recorded->signed_sha256.len == 0 ? FINDING_SIGNATURE
                                                    : FINDING_SIGNATURE_MODIFIED;
        finding = s->digest.len == 0 ? FINDING_SIGNATURES_LOST : FINDING_CONTENT_MODIFIED;
    }
    return finding;
}

static bool has_same_content(const struct file_digests *file, const struct recorded_file *recorded)
{
    for (const struct recorded_signature *s = recorded->signatures; s != NULL; s = s->next) {
        if (contains(file->digests, file->n_digests, s->digest))
            return true;
    }
    return contains(file->digests, file->n_digests, recorded->digest);
}

/* Compares a file that has none of the request's signatures. */
static enum file_finding compare_content(const struct file_digests *file,
                                         const struct recorded_file *recorded, bool submitted)
{
    if (!submitted && !has_same_content(file, recorded))
        return FINDING_NONE;
    if (file->n_signatures > 0)
        return recorded->signatures_lost && !submitted ? FINDING_SIGNATURES_LOST
                                                       : FINDING_OTHER_SIGNATURE;
    if (!file->inspected && (recorded->may_be_signed || !submitted))
        return FINDING_NOT_INSPECTED;
    return submitted ? FINDING_UNSIGNED : FINDING_UNSIGNED_CONTENT;
}

enum file_finding file_verdict_compare(const struct file_digests *file,
                                       const struct recorded_file *recorded)
{
    const bool submitted = contains(&file->sha256, 1, recorded->sha256);
    if (recorded->completed && contains(&file->sha256, 1, recorded->signed_sha256))
        return FINDING_EXACT;
    if (recorded->completed && submitted && recorded->role == FILE_DETACHED)
        return FINDING_DETACHED;
    const enum file_finding by_signature =
        recorded->completed ? compare_signatures(file, recorded) : FINDING_NONE;
    return by_signature != FINDING_NONE ? by_signature : compare_content(file, recorded, submitted);
}

struct file_verdict file_verdict_of(enum file_finding finding, bool inspected, bool index_complete)
{
    static const struct file_verdict indexing = {
        "inconclusive", "indexing",
        "No signature was found so far, but some signing requests are not indexed yet. Try again "
        "later."};
    static const struct file_verdict by_sha256_only = {
        "inconclusive", "notInspected",
        "No request that you can read returned a file with this SHA-256. The file's signature must "
        "be read to find out more."};
    static const struct file_verdict verdicts[] = {
        [FINDING_NONE] = {"unknown", "noMatch",
                          "No request that you can read matches this file. Files that were signed "
                          "through hash signing cannot be found."},
        [FINDING_UNSIGNED_CONTENT] = {"unsigned", "sameContent",
                                      "A request contained the same content, but this copy has no "
                                      "signature."},
        [FINDING_UNSIGNED] = {"unsigned", "submittedFile",
                              "This is the file as it was submitted. It is not a signed result of "
                              "the request."},
        [FINDING_OTHER_SIGNATURE] = {"signedElsewhere", "otherSignature",
                                     "A request contained the same content, but no file request "
                                     "that you can read made this file's signature. The signature "
                                     "was not validated."},
        [FINDING_SIGNATURES_LOST] = {"inconclusive", "recordsMissing",
                                     "A request signed the same content, but the record of its "
                                     "signature is missing and cannot be compared."},
        [FINDING_CONTENT_MODIFIED] = {"modified", "contentChanged",
                                      "The file has a signature that was made here, but its "
                                      "content is not the content that was signed."},
        [FINDING_SIGNATURE_MODIFIED] = {"modified", "signatureAreaChanged",
                                        "The signed content and its signature are from here, but "
                                        "other bytes have changed. For example, another signature "
                                        "was added."},
        [FINDING_SIGNATURE] = {"signed", "digestAndSignature",
                               "The file's Authenticode digest and signature match the request. "
                               "The request did not record the signed file's SHA-256, so bytes "
                               "that the signature does not cover were not compared."},
        [FINDING_DETACHED] = {"signed", "detachedSignature",
                              "The request made a detached signature for exactly this file."},
        [FINDING_EXACT] = {"signed", "sha256",
                           "This is exactly the file that the request returned."}};
    if (!index_complete && finding < FINDING_CONTENT_MODIFIED)
        return indexing;
    if (finding == FINDING_NOT_INSPECTED || (finding == FINDING_NONE && !inspected))
        return by_sha256_only;
    return verdicts[finding];
}
