/* Recognizes the two kinds of record on cs.config that carry a trust registry. Nothing is verified
 * here: only the root key's signature on the registry makes it valid, whatever record carried it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

/* The payload type of a registry's envelope. */
#define CS_REGISTRY_TYPE "cs.trust.Registry"

enum cs_registry_record {
    CS_REGISTRY_RECORD_NONE,
    CS_REGISTRY_RECORD_BARE,   /* the contents of registry.bin, from `countersign trust publish` */
    CS_REGISTRY_RECORD_GATEWAY /* a gateway's RegistryPublished event */
};

/* Returns the kind of the record 'value'. If it carries a registry, sets *envelope to that
 * registry, which points into 'value' or 'a'. */
enum cs_registry_record cs_registry_record_read(struct cs_bytes value, struct cs_arena *a,
                                                struct cs_bytes *envelope);
/* Returns whether 'value', a record of 'topic', is a bare registry. Such a record is not an event,
 * so readers of events skip it instead of passing it to cs_open(). */
bool cs_registry_record_is_bare(const char *topic, struct cs_bytes value, struct cs_arena *a);
