/* Checks that enough witnesses cosigned the log's checkpoint, or the separate checkpoint that
 * the log keeps for its witnesses.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/logsource/logsource.h"
#include "audit/audit_report.h"
#include "audit/audit_verify.h"
#include "tlog/checkpoint.h"

/* The tree head that witnesses cosigned. If 'other' is set, it differs from the current
 * checkpoint, and the caller must check that the log's tree contains it. */
struct audit_witnessed {
    bool other;
    struct cs_tlog_head head;
    struct cs_buf note; /* the caller initializes it with CS_NOTE_MAX and frees it */
};

/* Counts the cosignatures of q->witnesses on 'note', the log's checkpoint. If there are too few,
 * tries the log's "checkpoint.cosigned". A missed quorum or an invalid cosignature is a finding.
 * Returns CS_INVALID for a malformed witness key, and CS_RETRY if a read fails. */
enum cs_rc audit_witness(const struct audit_question *q, struct cs_log_source *source,
                         struct cs_bytes note, struct audit_report *report,
                         struct audit_witnessed *out, struct cs_err *err) CS_MUST_CHECK;
