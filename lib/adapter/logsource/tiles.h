/* Reads the audit log's hash tiles and entry bundles from a log source, for building proofs.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/logsource/logsource.h"
#include "tlog/proof.h"

/* Returns a tile reader for cs_tlog_prove_* that borrows 's'. If a partial tile has been
 * replaced by the full tile, it reads the full one (tlog-tiles, "Partial Tiles"). The reader
 * returns CS_INVALID for a truncated tile, and passes on the source's errors. */
struct cs_tlog_tiles cs_log_source_tiles(struct cs_log_source *s);
/* Fetches the tile or bundle 't' into *out. Falls back to the full one if the partial one no
 * longer exists. */
enum cs_rc cs_log_source_tile(struct cs_log_source *s, struct cs_tlog_tile t, struct cs_buf *out,
                              struct cs_err *err) CS_MUST_CHECK;

/* The entries of one bundle. */
struct cs_log_entries {
    struct cs_bytes list[CS_TLOG_TILE];
    unsigned n;
};
/* Fetches bundle number 'bundle' of a log of 'size' leaves into *bytes, and fills *out with
 * views into that buffer. Returns CS_INVALID if the bundle is damaged. */
enum cs_rc cs_log_source_bundle(struct cs_log_source *s, uint64_t bundle, uint64_t size,
                                struct cs_buf *bytes, struct cs_log_entries *out,
                                struct cs_err *err) CS_MUST_CHECK;
/* The size of the largest possible bundle. */
enum { CS_LOG_BUNDLE_BYTES = CS_TLOG_TILE * (CS_TLOG_ENTRY_MAX + 2) };
/* Appends entry number 'index' of a log of 'size' leaves to *out. Returns CS_INVALID if its
 * bundle is damaged or 'index' is past the end. */
enum cs_rc cs_log_source_entry(struct cs_log_source *s, uint64_t index, uint64_t size,
                               struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
