/* Defines the state of one transaction: the requests that it has read and the events that it emits.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/trace.h"
#include "codec/field.h"
#include "core/machine.h"
#include "core/policy.h"
#include "sched_context.h"

#include "proto/config.pb-c.h"
#include "proto/evidence.pb-c.h"

struct places;
struct shared;

/* A request as this batch sees it. Lives in the batch's arena. */
struct request {
    struct request *next;
    Cs__Store__RequestRecord *r;
    const Cs__Commands__RequestSubmitted *submitted;
    struct cs_bytes submitted_payload;
    bool begun; /* SIGNING since it was authorized, and its job is still to be made */
    int partition;
    uint64_t loaded_version; /* 0: not in the database yet */
    bool dirty;
    bool finished; /* became final in this batch, and is to be said so in the database */
    bool ended;    /* became final in this batch */
    char final_event_id[37];
};

/* An id that was looked for. */
struct known {
    struct known *next;
    const char *id;
    struct request *q; /* NULL: there is none */
};

/* A verified and decoded configuration revision. */
struct config_at {
    struct cs_bytes envelope;
    struct cs_bytes body;
    uint64_t revision;
    const ProtobufCMessage *entity;
    const Cs__Config__ConfigChanged *change;
};

/* An event on cs.events that an earlier scheduler published for the cause being replayed. */
struct recorded {
    struct recorded *next;
    struct cs_event event;
};

/* An entity as this batch sees it. */
struct configured {
    struct configured *next;
    const char *entity_id;
    Cs__Config__EntityKind kind;
    struct config_at at;
};

/* A request whose key was used: keyd has announced it. */
struct used {
    struct used *next;
    const char *request_id;
};

/* An event on its way to the outbox. */
struct emission {
    struct emission *next;
    const char *topic;
    int partition;
    int owner;
    const char *key;
    const char *type;
    const char *cause;
    struct cs_bytes payload;
    struct cs_bytes envelope;  /* sealed already, or raw (quarantine) */
    ProtobufCBinaryData *kept; /* gets the envelope when it is sealed; may be NULL */
    bool recorded;             /* Kafka has it already: not sent (restore.c) */
};

enum { BATCH_SPANS = 64, BATCH_FAULTS = 64, BATCH_BUCKETS = 256 };

/* Requests whose own step cannot be done, whoever asks for it: they fail, the others go on. */
struct faults {
    size_t n;
    struct fault {
        char request_id[37];
        bool stuck; /* not even its end can be told */
        struct cs_err why;
    } of[BATCH_FAULTS];
};

struct batch {
    struct sched *s;
    struct cs_arena *a;
    int64_t now_ms;
    const char *cause; /* event id of what is being applied */
    struct request *requests;
    struct known *known[BATCH_BUCKETS]; /* by id */
    struct configured *configured;
    struct places *places; /* dispatch.c */
    struct shared *shared; /* evidence.c */
    bool unsealed;         /* a record waits for an envelope */
    struct used *used;     /* not written yet */
    struct emission *emissions;
    struct emission **last;
    size_t n_emissions;
    bool dispatch_due;
    const char *about;           /* the request whose own step is being done */
    const struct faults *faults; /* of the tries before this one; may be NULL */
    bool restoring; /* done again as it was done before; what is among 'recorded' is not sent */
    const struct recorded *recorded;
    bool all_sent; /* whatever comes of it was sent then: nothing is sent */
    struct cs_span
        spans[BATCH_SPANS]; /* of the first events that are traced; ended by the commit */
    size_t n_spans;
};

void batch_begin(struct batch *b, struct sched *s);
/* CS_OK with *out NULL when there is no such request. */
enum cs_rc batch_request(struct batch *b, const char *request_id, struct request **out,
                         struct cs_err *err) CS_MUST_CHECK;
/* Reads those that will be asked for, all at once. */
enum cs_rc batch_read(struct batch *b, const char *const *ids, size_t n,
                      struct cs_err *err) CS_MUST_CHECK;
/* A new one, from its RequestSubmitted. */
enum cs_rc batch_new_request(struct batch *b, const struct cs_event *e, int partition,
                             struct request **out, struct cs_err *err) CS_MUST_CHECK;

/* Fills the header and queues the event. *envelope (may be NULL) is set by store_seal. */
enum cs_rc batch_emit(struct batch *b, struct request *q, const char *topic, ProtobufCMessage *m,
                      Cs__Common__Header *h, ProtobufCBinaryData *envelope,
                      struct cs_err *err) CS_MUST_CHECK;
/* Where an event goes, and what it is about when it is no request: a pool, say. 'id', its key,
 * lives as long as the batch; 'owner' is the partition of cs.commands that asked for it. */
struct about {
    const char *topic;
    const char *id;
    uint64_t version;
    const char *traceparent;
    int owner;
    unsigned place; /* 1 + its partition; 0: that of the id */
};
enum cs_rc batch_emit_about(struct batch *b, const struct about *about, ProtobufCMessage *m,
                            Cs__Common__Header *h, ProtobufCBinaryData *envelope,
                            struct cs_err *err) CS_MUST_CHECK;
/* An unsealed record for operators. */
enum cs_rc batch_emit_raw(struct batch *b, int owner, const char *topic, const char *key,
                          struct cs_bytes value, struct cs_err *err) CS_MUST_CHECK;
