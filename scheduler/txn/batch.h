/* One transaction: records in, changed requests and sealed events out. What handlers work with.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/trace.h"
#include "codec/field.h"
#include "core/machine.h"
#include "core/policy.h"
#include "scheduler.h"
#include "store.h"

#include "proto/config.pb-c.h"
#include "proto/evidence.pb-c.h"

struct recorded;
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

/* What the clock or a free place makes of one request, by itself: 'step', unless an earlier try of
 * this batch found that it cannot be done; then the request fails and says why. */
typedef enum cs_rc batch_stepper(struct batch *b, struct request *q, struct cs_err *err);
enum cs_rc batch_step(struct batch *b, const char *request_id, batch_stepper *step,
                      struct cs_err *err) CS_MUST_CHECK;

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

/* Moves the request if the table allows it and tells everybody; CS_INVALID when it does not. */
enum cs_rc batch_transition(struct batch *b, struct request *q, enum machine_event event,
                            struct cs_err *err) CS_MUST_CHECK;
/* The same for the ways to fail: keeps code and message for people. */
enum cs_rc batch_end(struct batch *b, struct request *q, enum machine_event event, const char *code,
                     const char *message, struct cs_err *err) CS_MUST_CHECK;
/* FAILED, as a signer put it: code, message and details. *why is of this batch. */
enum cs_rc batch_fail(struct batch *b, struct request *q, const Cs__Common__Failure *why,
                      struct cs_err *err) CS_MUST_CHECK;

/* The steps, by what makes them happen. */
enum cs_rc commands_apply(struct batch *b, const struct cs_event *e, int partition,
                          struct cs_err *err) CS_MUST_CHECK;
enum cs_rc results_apply(struct batch *b, const struct cs_event *e, int partition,
                         struct cs_err *err) CS_MUST_CHECK;
enum cs_rc notices_apply(struct batch *b, const struct cs_event *e, int partition,
                         struct cs_err *err) CS_MUST_CHECK;
enum cs_rc decisions_apply(struct batch *b, const struct cs_event *e,
                           struct cs_err *err) CS_MUST_CHECK;
/* A decision that the gateway refused at once: goes into the story, changes nothing. */
enum cs_rc decisions_refused(struct batch *b, const struct cs_event *e,
                             struct cs_err *err) CS_MUST_CHECK;
enum cs_rc timers_apply(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* This deadline, or the earlier one that the submitter set (CancellationTimeoutInSeconds). */
int64_t timers_deadline(const struct request *q, int64_t deadline_ms);

/* revoked_policy.c: ends it with "keys.policy_revoked" when it was authorized, is not signed, and a
 * newer revision of its policy revokes that; then all that nobody else tells so. */
enum cs_rc revoked_end(struct batch *b, struct request *q, bool *ended,
                       struct cs_err *err) CS_MUST_CHECK;
enum cs_rc revoked_run(struct batch *b, struct cs_err *err) CS_MUST_CHECK;

/* approval.c */
enum cs_rc approval_inspect(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc approval_begin(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc approval_authorize(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* Whether that user was disabled, or forgotten: such a one is asked nothing and decides nothing. */
enum cs_rc approval_is_gone(struct batch *b, const char *user_id, bool *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Checks again that the certificate is not revoked and that the organization owns the key. Sets
 * *out to false after it failed the request. */
enum cs_rc approval_stands(struct batch *b, struct request *q, bool *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Sends the invitations of an approver again under a new secret. */
enum cs_rc approval_want(struct batch *b, struct request *q, const char *approver_id,
                         unsigned generation, struct cs_err *err) CS_MUST_CHECK;
/* Asks the notifier once more for invitations that it never made; of two only one is taken. */
enum cs_rc approval_want_missing(struct batch *b, struct request *q,
                                 struct cs_err *err) CS_MUST_CHECK;
enum cs_rc approval_close(struct batch *b, struct request *q, Cs__Store__Invitation *inv,
                          const char *state, const char *reason, struct cs_err *err) CS_MUST_CHECK;

/* dispatch.c: QUEUED requests to the signers, as the meter allows: those of this batch before they
 * are written, when nobody else waits; then those that the database has. */
enum cs_rc dispatch_new(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc dispatch_run(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
/* A hash that its submitter waits for has no time in the queue that anybody would hear of: when it
 * is authorized, and there is a place for it, it is SIGNING (q->begun says so). dispatch_begun
 * makes the jobs, once the authorizations of the batch have their one signature. */
enum cs_rc dispatch_at_once(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc dispatch_begun(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
