/* Requests as the scheduler stored them, and what may be known before it has.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/authorize.h"
#include "core/disposition.h"
#include "gateway.h"

#include "proto/commands.pb-c.h"
#include "proto/store.pb-c.h"

#include <jansson.h>

struct found_request {
    const Cs__Store__RequestRecord *r;             /* NULL: submitted, not applied yet */
    const Cs__Commands__RequestSubmitted *request; /* opened from the record */
    bool lost;     /* it was submitted, and Kafka has nothing of it: see submission_is_lost */
    bool late;     /* ... because its file did not come in time */
    bool canceled; /* before its file came */
};
/* RECEIVED when it was not applied yet, FAILED when it is lost. */
Cs__Events__State request_state(const struct found_request *f);

/* lost_submissions.c: whether Kafka acknowledged a submission that it does not have: everything
 * that cs.commands holds was applied, and there is no such request. While nobody can know it is
 * not. Submitted again it is sent again, under the same id. */
bool submission_is_lost(struct gateway *g, struct cs_db *db, const char *request_id,
                        struct cs_arena *a);

/* Looks it up, whoever asks, with the scheduler's record: one that was submitted a moment ago is
 * waited for. Answers the call and returns false when it is unknown (403) or while nobody can know
 * (503). The call's connection (c->db) goes back while it waits for that: it may be another one
 * afterwards, or none. */
bool request_find(struct call *c, struct found_request *out);
/* What permissions go by; needs f->r. */
void request_subject(struct call *c, const struct found_request *f, struct subject *out);
/* Whether the caller may see it. */
bool request_readable(struct call *c, const struct found_request *f);
/* Looks it up and checks that the caller may see it. Answers the call and returns false when not:
 * 403 for unknown and foreign ones alike, 503 while nobody can know. */
bool request_load(struct call *c, struct found_request *out);
/* The public names of a state. */
const char *request_status(Cs__Events__State s);
const char *request_workflow_status(Cs__Events__State s);
bool request_final(Cs__Events__State s);
/* ".../Api/v1/ORG/SigningRequests/ID", in the call's arena. */
const char *request_link(struct call *c, const char *request_id, const char *suffix);
/* Where people look at it; 'organization' NULL: the call's own. */
const char *request_page(struct call *c, const char *organization, const char *request_id);
/* Publishes a command about a request (or about what else 'request_id' names); CS_RETRY in doubt.
 * Header fields but the event id are filled; event_id has room for CS_UUID_TEXT. */
enum cs_rc request_command(struct gateway *g, const char *request_id, ProtobufCMessage *m,
                           struct cs_err *err) CS_MUST_CHECK;

/* Where cs.commands ends now, in the partition of a request; and whether the scheduler has applied
 * everything before that: only then is it certain that a request it does not have will not come. */
struct commands_end {
    int partition;
    int64_t end;
};
enum cs_rc commands_end(struct gateway *g, const char *request_id, struct commands_end *out,
                        struct cs_err *err) CS_MUST_CHECK;
enum cs_rc commands_applied(struct cs_db *db, struct cs_arena *a, const struct commands_end *e,
                            bool *out, struct cs_err *err) CS_MUST_CHECK;

/* The scheduler's record of a request, of whatever organisation (NULL) or of this one.
 * CS_NOT_FOUND.
 */
enum cs_rc request_read(struct cs_db *db, const char *request_id, const char *organization_id,
                        struct cs_arena *a, struct found_request *out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Opens a row of the scheduler's records; in the arena. */
enum cs_rc request_open(struct cs_bytes record, struct cs_arena *a, struct found_request *out,
                        struct cs_err *err) CS_MUST_CHECK;

/* submission.c: from the fields of a submission to an event. */
struct submission {
    const char *project_slug;
    const char *policy_slug;
    const char *policy_id;
    const char *configuration_slug;
    const char *configuration_id;
    const char *description;
    bool fast;
    uint32_t cancellation_timeout_s;
    Cs__Common__KeyValue *parameters[64];
    size_t n_parameters;
    Cs__Common__KeyValue *origin[64];
    size_t n_origin;
    const char *verified_by;   /* who vouches for all of the origin; NULL: the sender stated it */
    bool awaited;              /* the artifact comes later: its name and digest are known */
    bool unfetched;            /* the same, but it is only asked whether it would be accepted */
    const char *original;      /* the request that this one repeats; its artifact is */
    const char *original_blob; /* this one */
    bool has_artifact;
    char file_name[DISPOSITION_FILE_NAME];
    uint64_t size;
    uint8_t sha256[32];
    struct cs_blob_draft *draft;         /* of the artifact */
    const Cs__Common__HashPayload *hash; /* instead of an artifact */
    const char *settings_name;           /* of the build settings file; NULL: none was sent */
    struct cs_bytes settings;
    uint8_t settings_sha256[32];
};
/* What its names mean. */
struct resolved {
    struct view_entity project;
    struct view_entity policy;
    struct view_entity certificate;   /* of the policy */
    struct view_entity configuration; /* of artifact requests */
};
struct submitted {
    char request_id[CS_UUID_TEXT];
    const Cs__Config__SigningPolicy *policy;
    struct waiter *waiter;          /* asked for with 'wait'; the caller frees it */
    struct hash_batch_queue *shore; /* of a hash that came in a wave; the caller leaves it */
    bool again;                     /* it was found, not made */
    int64_t wait_s;                 /* how long the caller is willing to (waitSeconds) */
};
/* resubmit.c: the artifact, its origin and parameters are those of another request, which the
 * caller may see. Answers and returns false when there is none. */
bool resubmit_fill(struct call *c, struct submission *s);

/* Whether the names that are there so far mean a policy that the caller may submit to: fills
 * out->project and out->policy, and answers nothing. */
bool submission_policy(struct call *c, const struct submission *s, struct resolved *out);
/* Finds what is named, and checks that the caller may submit to it; answers and returns false when
 * not. */
bool submission_resolve(struct call *c, const struct submission *s, struct resolved *out);
/* Answers the call and returns false when it cannot be accepted. Of one that is unfetched nothing
 * is kept: it is accepted only where it repeats another one (out->again). */
bool submission_accept(struct call *c, struct submission *s, bool wait, struct submitted *out);

/* Waits for the end of a fast request: its RequestStateChanged; NULL (and answered 503 or 400) when
 * it failed or took too long. */
const Cs__Events__RequestStateChanged *submission_result(struct call *c, struct submitted *s);

/* request_command in two steps, for several at once: on CS_OK *out has to be ended. */
enum cs_rc request_command_begin(struct gateway *g, const char *request_id, ProtobufCMessage *m,
                                 struct cs_publishing **out, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc request_command_end(struct cs_publishing *under_way, struct cs_err *err) CS_MUST_CHECK;
