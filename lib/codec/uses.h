/* Iterates over the signing operations (key uses) that an event records. SigningStarted is the
 * write-ahead record of operations, and SignatureMade reports that they are done. Each has two
 * forms: one operation in the message's own fields, or a list for one or more requests. KeyMaking
 * and KeyMade record operations too, and share the same numbering.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

struct ProtobufCMessage;

/* Other events can embed evidence or a SignatureMade. CS_CARRIED_VERSION is the reader version
 * that understands this, and CS_CARRIED_MAX is the number of bytes of evidence that fit into one
 * event. */
enum { CS_CARRIED_VERSION = 6, CS_CARRIED_MAX = 50 * 1024 };

/* One signing operation. Its members point into the message, and are empty if the event lacks
 * them. */
struct cs_use {
    size_t job; /* index of the job in the event; a job's operations are consecutive */
    const char *request_id;
    const char *job_id;
    const char *item_id;
    const char *boot; /* ID of keyd's process run */
    struct cs_bytes key_spki_sha256;
    uint64_t number; /* sequence number for this key in this process run */
    /* Only in SigningStarted: */
    struct cs_bytes authorization_sha256;
    struct cs_bytes evidence_sha256;
    struct cs_bytes evidence;    /* the first part of the evidence, if it is embedded */
    struct cs_bytes blob_sha256; /* the blob with the evidence, or with its remaining part */
    struct cs_bytes to_be_signed_sha256;
    struct cs_bytes content_sha256; /* this and the next two exist only in the list form */
    struct cs_bytes file_sha256;
    struct cs_bytes digest;
    /* Only in SignatureMade: */
    struct cs_bytes signature_sha256;
};

/* An iterator that starts zeroed:
 * for (struct cs_uses at = {0}; cs_uses_next(e->message, &at, &use);) */
struct cs_uses {
    size_t job;
    size_t item;
};
/* Fills *out with the next operation of 'm' and advances 'at'. Returns false after the last one,
 * and for any other type of event. */
bool cs_uses_next(const struct ProtobufCMessage *m, struct cs_uses *at, struct cs_use *out);
/* Returns the number of operations that 'm' records. */
size_t cs_uses_count(const struct ProtobufCMessage *m);
/* Returns the number of operations in 'm' that belong to 'request_id'. Stores the first of them,
 * if any, in *first. */
size_t cs_uses_of(const struct ProtobufCMessage *m, const char *request_id, struct cs_use *first);
/* Returns true if 'm' is a write-ahead record (SigningStarted or KeyMaking), as opposed to a
 * record of completed operations. */
bool cs_uses_is_write_ahead(const struct ProtobufCMessage *m);

/* Returns the SigningStarted or SignatureMade in 'envelope', or the SignatureMade embedded in
 * its SigningCompleted. The result is allocated in 'a' and is not verified. Returns NULL if
 * there is none. */
const struct ProtobufCMessage *cs_uses_in(struct cs_bytes envelope, struct cs_arena *a);
/* Returns true if the message that cs_uses_in finds records an operation of 'request_id'. The
 * Kafka key is not enough to decide this, because an event for several requests may have another
 * request's key. */
bool cs_uses_name(struct cs_bytes envelope, const char *request_id, struct cs_arena *a);
