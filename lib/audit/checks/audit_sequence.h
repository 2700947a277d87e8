/* Checks that no event of one request is missing. The scheduler numbers its events for each
 * request, and events carry the id of the event that caused them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_table.h"
#include "trust/opener.h"

/* The events of one request seen so far. */
struct audit_sequence {
    struct audit_table *ids;     /* ids of the events seen */
    struct audit_table *causes;  /* required event id -> type of the event it caused */
    struct audit_table *numbers; /* the scheduler's sequence numbers */
    uint64_t last;
    bool begun; /* the submission was seen */
    bool ended; /* a final state was seen */
};

/* Initializes an empty set. Returns CS_NOMEM without memory. */
enum cs_rc audit_sequence_init(struct audit_sequence *n, struct cs_err *err) CS_MUST_CHECK;
/* Frees the set's contents. */
void audit_sequence_done(struct audit_sequence *n);

/* Adds one event of the request, in any order. Returns CS_NOMEM without memory. */
enum cs_rc audit_sequence_add(struct audit_sequence *n, const struct cs_event *e,
                              struct cs_err *err) CS_MUST_CHECK;
/* Returns the first missing sequence number, or 0 if there is no gap. */
uint64_t audit_sequence_missing(const struct audit_sequence *n);
/* Returns the type of an event whose cause is missing, or NULL if there is none. */
const char *audit_sequence_uncaused(const struct audit_sequence *n);
