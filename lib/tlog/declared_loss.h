/* Defines the text in which countersign-recover declares the records that were lost with a Kafka
 * cluster. It lists every offset that holds padding (port/bus.h) instead of its record. The text is
 * signed as a note with the auditor's service key and published as the value of a record on
 * cs.quarantine, with the reader "auditor" and the code CS_DECLARED_LOSS.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#define CS_DECLARED_LOSS "audit.recovered"

/* An inclusive range of lost offsets in one partition. */
struct cs_declared_loss {
    char topic[128];
    int partition;
    int64_t first;
    int64_t last;
};

/* Appends a line for one range to 'text', after the header line if the buffer is empty. */
enum cs_rc cs_declared_loss_add(struct cs_buf *text, const struct cs_declared_loss *r,
                                struct cs_err *err) CS_MUST_CHECK;
/* Advances *text past the header line. Returns CS_INVALID "recovered.malformed" for any other text,
 * since the same key also signs other kinds of note. */
enum cs_rc cs_declared_loss_begin(struct cs_bytes *text, struct cs_err *err) CS_MUST_CHECK;
/* Parses the next range and advances *text, which must not be empty. Returns CS_INVALID for a
 * malformed line. Safe for untrusted input. */
enum cs_rc cs_declared_loss_next(struct cs_bytes *text, struct cs_declared_loss *out,
                                 struct cs_err *err) CS_MUST_CHECK;
