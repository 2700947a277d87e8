/* Implements the two convenience functions for a single PE file; see digest.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "digest/digest.h"

enum cs_rc cs_second_pe_digest(const struct cs_file_slice *f, const char *algorithm,
                               struct cs_second_digest *out, struct cs_err *err)
{
    const struct cs_second_item item = {.format = "pe-file", .algorithm = algorithm};
    return cs_second_read(f, &item, 1, NULL, out, err);
}

enum cs_rc cs_second_pe_verify(const struct cs_file_slice *f, const struct cs_second_expect *want,
                               int64_t *timestamp_ms, struct cs_err *err)
{
    const struct cs_second_item item = {.format = "pe-file"};
    const struct cs_second_signature s = {.directive = "authenticode-sign",
                                          .algorithm = want->algorithm,
                                          .digest = want->digest,
                                          .leaf = want->leaf,
                                          .timestamp = want->timestamp,
                                          .append = want->append};
    const struct cs_second_claim claim = {
        .items = &item, .n = 1, .signatures = &s, .n_signatures = 1};
    return cs_second_verify(f, want->append ? want->submitted : f, &claim, NULL, timestamp_ms, err);
}
