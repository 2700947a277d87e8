/* The worker's side of keyd: starts one or several, or connects to the key daemon service, and
 * does so again when one ends. It publishes
 * keyd's events in the order in which it numbered them. While one use waits for Kafka or for its
 * signature to be durable, keyd does others. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/metric.h"
#include "publish/publish.h"

/* For the worker's metrics. */
extern struct cs_metric keyd_client_metrics[];

struct keyd_client;

/* The newest lease, in the arena; empty when none has come. Waits a little for one. */
typedef struct cs_bytes keyd_lease_source(void *ctx, struct cs_arena *a);
/* Whether the job was canceled, as far as the newest lease knows. */
typedef bool keyd_canceled(void *ctx, const char *job_id);

/* Borrowed. */
struct keyd_client_options {
    const char *socket; /* of the key daemon service; NULL: start keyd with the next four members */
    const char *path;   /* countersign-keyd */
    const char *const *argv; /* its flags, ended by NULL */
    const char *init_args;   /* pkcs11.init_args, passed at descriptor 4; may be NULL */
    const char *environment; /* pkcs11.environment, passed at descriptor 3; may be NULL */
    const char *pool;        /* that the service must serve */
    struct cs_publisher *publisher;
    const struct cs_bus_producer *bus;
    keyd_lease_source *lease;
    keyd_canceled *canceled; /* NULL: nothing is */
    void *lease_ctx;
    struct cs_reloader *live; /* its registries are passed on to keyd; may be NULL */
    int64_t timeout_ms;       /* of one answer; reading an artifact comes on top, by its size */
    size_t processes;         /* keyds, at most 16; 0: one */
};

enum cs_rc keyd_client_open(const struct keyd_client_options *o, struct keyd_client **out,
                            struct cs_err *err) CS_MUST_CHECK;
void keyd_client_close(struct keyd_client *c);
void keyd_client_freep(struct keyd_client **c);
/* How many keyds there are. */
size_t keyd_client_count(const struct keyd_client *c);

struct keyd_job {
    struct cs_bytes bundle;
    size_t carried; /* its first bytes, which came with the job and are in no blob */
    struct cs_bytes manifest;
    const char *request_id;
    const char *job_id;
    const char *item_id; /* the first of those that are signed together */
    int artifact;        /* descriptor, as it was submitted; -1: a hash request */
    /* Above the first level: */
    int current;                 /* descriptor, as it is now; 0 or -1: as submitted */
    const struct cs_bytes *made; /* keyd's envelopes for what was signed before */
    size_t n_made;
};

/* What keyd made of one job; in the order of the items that are signed together. */
struct keyd_made {
    const struct cs_bytes *signatures;
    const struct cs_bytes *digests; /* the format digests that they are over */
    size_t n;
    struct cs_bytes envelope; /* SignatureMade */
};

/* Called with the signatures and keyd's word for them: makes them durable. SignatureMade is on its
 * way to Kafka meanwhile; keyd_client_sign returns when both have ended. */
typedef enum cs_rc keyd_keeper(void *ctx, const struct keyd_made *made, struct cs_err *err);

/* Lets keyd try the PIN once more, and makes it initialize the HSM's module again before its next
 * use. Returns CS_RETRY if keyd is unavailable. */
enum cs_rc keyd_client_resume(struct keyd_client *c, struct cs_err *err) CS_MUST_CHECK;

/* SIGN, SigningStarted acknowledged, CONTINUE, then at once: kept, and SignatureMade acknowledged.
 * Errors are keyd's own, with their codes; CS_RETRY when keyd or Kafka is away, "keys.timeout" when
 * the token hangs (keyd is ended then, and started again by the next use), "keyd.in_hand" when the
 * same use is under way already. CS_DENIED "job.canceled": keyd released no signature. */
enum cs_rc keyd_client_sign(struct keyd_client *c, const struct keyd_job *job, keyd_keeper *keep,
                            void *ctx, struct cs_err *err) CS_MUST_CHECK;

/* What one signature took lately, in microseconds; 0: nobody knows yet. */
int64_t keyd_client_pace_us(struct keyd_client *c);

/* Called with the signatures and keyd's word for them, while that keyd can say nothing else: begins
 * to publish the event that carries the word, and waits for nothing. The client ends *out. */
typedef enum cs_rc keyd_carrier(void *ctx, const struct keyd_made *made, struct cs_publishing **out,
                                struct cs_err *err);

/* Hash requests whose events share a partition of cs.results, in one announcement and with one
 * answer: made->signatures are those of the jobs, in their order. All of them or none; what was
 * wrong with one says nothing of the others, so each is then asked for by itself. */
enum cs_rc keyd_client_sign_several(struct keyd_client *c, const struct keyd_job *jobs, size_t n,
                                    keyd_carrier *carry, void *ctx,
                                    struct cs_err *err) CS_MUST_CHECK;

/* Whether the finished artifact ('current') is the submitted one with what keyd made, and nothing
 * else; no key is used. CS_DENIED with the code of what is wrong. */
enum cs_rc keyd_client_check(struct keyd_client *c, const struct keyd_job *job,
                             struct cs_err *err) CS_MUST_CHECK;

/* Has each keyd start the HSM's PKCS #11 module, without logging in. Returns CS_RETRY
 * "keys.module" with the cause if one cannot, or an error of the connection to keyd. */
enum cs_rc keyd_client_start_module(struct keyd_client *c, struct cs_err *err) CS_MUST_CHECK;

/* Before anybody is asked to approve: whether the token has a key of that label with that public
 * half. Asked once for each key that is there; nothing is used. CS_NOT_FOUND "keys.not_found",
 * CS_DENIED "keyd.other_key"; what keyd and the token say. */
struct keyd_question {
    const char *request_id; /* this and the job are for the log */
    const char *job_id;
    const char *organization_id; /* whose label it is; may be NULL */
    const char *label;
    struct cs_bytes spki_sha256;
    bool anew; /* also when it was there before */
};
enum cs_rc keyd_client_look(struct keyd_client *c, const struct keyd_question *about,
                            struct cs_err *err) CS_MUST_CHECK;

/* A key that a gateway asked for. Borrowed. */
struct keyd_wanted {
    const char *key_id;
    const char *job_id;
    struct cs_bytes request;       /* envelope cs.commands.KeyRequested: all that keyd goes by */
    struct cs_bytes encrypted_pfx; /* the upload that the request names; empty unless it imports */
};
/* Made or found, KeyMaking acknowledged, certified, KeyMade acknowledged. Errors are keyd's own,
 * with their codes; CS_RETRY as for keyd_client_sign. What it is asked twice it does once. */
enum cs_rc keyd_client_make(struct keyd_client *c, const struct keyd_wanted *w,
                            struct cs_err *err) CS_MUST_CHECK;
