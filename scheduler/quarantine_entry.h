/* Builds the record that the scheduler sends to cs.quarantine.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "port/bus.h"

/* A record that the scheduler cannot apply. */
struct quarantine_entry {
    const struct cs_record *record;
    const struct cs_err *why;
    int64_t at_ms;
    bool with_value; /* false: only the record's hash, so `quarantine retry` cannot resend it */
};

/* Logs the entry as an error, and serializes it into 'a'. Returns CS_NOMEM if 'a' is full. */
enum cs_rc quarantine_entry_report(const struct quarantine_entry *e, struct cs_arena *a,
                                   struct cs_bytes *out, struct cs_err *err) CS_MUST_CHECK;
