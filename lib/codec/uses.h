/* The uses of keys that one SigningStarted or SignatureMade tells of: one, as its own fields have
 * it, or many, of one request or of several; and those of KeyMaking and KeyMade, which count in the
 * same numbers. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

struct ProtobufCMessage;

/* Evidence and SignatureMade that other events carry: the version whose readers know it, and how
 * many bytes of evidence one event has room for. */
enum { CS_CARRIED_VERSION = 6, CS_CARRIED_MAX = 50 * 1024 };

/* Borrowed from the message. What the event does not say is empty. */
struct cs_use {
    size_t job; /* 0, 1...: uses of one job follow each other */
    const char *request_id;
    const char *job_id;
    const char *item_id;
    const char *boot; /* of the keyd */
    struct cs_bytes key_spki_sha256;
    uint64_t number; /* of this key in this boot */
    /* SigningStarted */
    struct cs_bytes authorization_sha256;
    struct cs_bytes evidence_sha256;
    struct cs_bytes evidence;    /* its first part, when that is in no blob */
    struct cs_bytes blob_sha256; /* of the blob that has the evidence, or the rest of it */
    struct cs_bytes to_be_signed_sha256;
    struct cs_bytes content_sha256; /* these three since there are several */
    struct cs_bytes file_sha256;
    struct cs_bytes digest;
    /* SignatureMade */
    struct cs_bytes signature_sha256;
};

/* for (struct cs_uses at = {0}; cs_uses_next(e->message, &at, &use);) */
struct cs_uses {
    size_t job;
    size_t item;
};
/* False after the last one, and for every other type of event. */
bool cs_uses_next(const struct ProtobufCMessage *m, struct cs_uses *at, struct cs_use *out);
/* How many it tells of. */
size_t cs_uses_count(const struct ProtobufCMessage *m);
/* How many of them are of that request, and the first of those. */
size_t cs_uses_of(const struct ProtobufCMessage *m, const char *request_id, struct cs_use *first);
/* Whether it says of them that they are about to be; else they were. */
bool cs_uses_announces(const struct ProtobufCMessage *m);

/* The SigningStarted or SignatureMade that an envelope holds, or that its SigningCompleted carries,
 * in the arena and not verified. NULL: there is none. */
const struct ProtobufCMessage *cs_uses_in(struct cs_bytes envelope, struct cs_arena *a);
/* Whether that tells of the request. It may stand under the key of another one. */
bool cs_uses_name(struct cs_bytes envelope, const char *request_id, struct cs_arena *a);
