/* Messages to bytes and back: bounded, canonical, valid UTF-8; memory from an arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"
#include "base/uuid.h"

struct ProtobufCMessage;
struct Cs__Common__Header;
struct ProtobufCMessageDescriptor;

enum {
    CS_ENVELOPE_MAX = 60 * 1024, /* bytes of one Kafka value */
    CS_MESSAGE_MAX =
        CS_ENVELOPE_MAX - 1024, /* fits into one, whatever signs it in whatever batch */
    CS_SCHEMA_VERSION = 7       /* what we write, and the newest min_reader_version we understand */
};

/* Serializes into the arena. CS_NOMEM. */
enum cs_rc cs_message_pack(const struct ProtobufCMessage *m, struct cs_arena *a,
                           struct cs_bytes *out, struct cs_err *err) CS_MUST_CHECK;

/* Parses into the arena; the result lives as long as it. CS_INVALID ("message.malformed") for bytes
 * that are not this message, text that is not UTF-8 or holds a NUL, and non-canonical encodings
 * (unknown fields are kept). */
enum cs_rc cs_message_unpack(const struct ProtobufCMessageDescriptor *d, struct cs_bytes bytes,
                             struct cs_arena *a, struct ProtobufCMessage **out,
                             struct cs_err *err) CS_MUST_CHECK;

/* The id of the event of 'type' that 'cause' makes happen for the ordinal-th time: a re-run after a
 * crash derives the same one. */
void cs_event_id_derive(const char *cause, const char *type, uint64_t ordinal,
                        char out[CS_UUID_TEXT]);

/* The header, which is field 1 of every event's payload; NULL when the message has none. Borrowed
 * from 'm'. */
struct Cs__Common__Header *cs_message_header(const struct ProtobufCMessage *m);

/* Test builds only: what the next build would write. With CS_NEXT_SCHEMA in the environment an
 * event about to be packed gets a field that nobody here knows, and its header another one and the
 * next schema_version. A production build contains no trace of it. */
#ifdef CS_TEST_BUILD
void cs_message_next_schema(struct ProtobufCMessage *m);
#else
static inline void cs_message_next_schema(struct ProtobufCMessage *m)
{
    (void)m;
}
#endif
