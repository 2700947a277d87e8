/* This module generates changes to a message from its descriptor. It visits every field, so new
 * fields are covered automatically. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

struct ProtobufCMessage;
struct ProtobufCMessageDescriptor;

/* What was done: "header.event_id", "changed". */
struct mutation {
    char path[160];  /* fields by their names, elements of lists as [0] and [1] */
    const char *how; /* changed, dropped, swapped, later, doubled, added, replaced */
};

/* Parses 'bytes' and makes the k-th change of it; 'other' is a like message of another request,
 * whose values are swapped in (empty: none is). NULL once there are no more changes. In the arena.
 */
struct ProtobufCMessage *mutate(const struct ProtobufCMessageDescriptor *d, struct cs_bytes bytes,
                                struct cs_bytes other, unsigned k, struct cs_arena *a,
                                struct mutation *out);
