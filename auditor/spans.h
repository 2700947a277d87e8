/* Adds the last span to a request's trace, for the record that became a leaf of the log. Only
 * the auditor's main thread may call these functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "port/bus.h"

/* Starts a span for the record if it carries a trace context. Does nothing if no trace collector
 * is configured. */
void spans_note(const struct cs_record *r, uint64_t leaf, struct cs_arena *a);
/* Ends all open spans. Call this when a checkpoint covers their leaves. */
void spans_end(void);
