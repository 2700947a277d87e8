/* What the steps of one signing job share. Inside the worker only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/evidence.h"
#include "results.h"

#include "proto/evidence.pb-c.h"
#include "proto/files.pb-c.h"
#include "proto/jobs.pb-c.h"
#include "proto/results.pb-c.h"

/* One use of the key. */
struct signed_item {
    struct cs_bytes value;  /* what the key made; empty: nothing yet */
    struct cs_bytes digest; /* the format digest that it is over */
    struct cs_bytes token;  /* the timestamp over it; empty: none */
};

/* Everything borrowed from the hand's arena, but what 'owned' says. */
struct signing {
    pthread_mutex_t lock; /* while sign_level.c has threads: of everything here, and of the hand */
    struct hand *h;
    const Cs__Jobs__SigningJob *job;
    struct result_of of;
    struct cs_bytes bundle;
    struct cs_bytes manifest;
    struct cs_authorized *authorized; /* owned */
    const struct cs_authorized_item *items;
    size_t n;
    struct signed_item *made; /* by index in the items; those of one signature share the first's */
    struct cs_bytes *envelopes; /* keyd's words for them */
    size_t n_envelopes;
    size_t below;         /* of them, those for the levels below the one in hand */
    int64_t timestamp_ms; /* the latest one */
    const char *authority;
    int artifact; /* owned; -1: a hash request */
    int current;  /* owned; the artifact as it is below the level in hand; -1: as submitted */
    struct cs_blob_draft draft; /* of what is written */
    bool drafted;
    Cs__Files__SignedFiles signed_files;
};

/* How many bytes of the job's bundle its announcement has to carry. */
size_t sign_carried(const Cs__Jobs__SigningJob *job);
/* The job's bundle, in the hand's arena. *shared is the part that jobs of hash requests name by one
 * digest: read for the first of them, while it is empty. CS_DENIED "evidence...". */
enum cs_rc sign_evidence(struct hand *h, const Cs__Jobs__SigningJob *job, struct cs_bytes *shared,
                         struct cs_bytes *out, struct cs_err *err) CS_MUST_CHECK;

/* sign_level.c: signs and timestamps the items of a level, or finds what was made of them before.
 */
enum cs_rc made_level(struct signing *s, unsigned level, struct cs_err *err) CS_MUST_CHECK;

/* assemble.c: writes the artifact with the signatures of a level in it; s->current is the new one.
 */
enum cs_rc assemble_level(struct signing *s, unsigned level, struct cs_err *err) CS_MUST_CHECK;
/* When all levels are done: the check of the output, the blob. Fills 'out'. If nothing was to be
 * signed, that is the submitted artifact. */
enum cs_rc assemble_end(struct signing *s, Cs__Common__Artifact *out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Fills s->signed_files from the verified draft (signed_files.c). A file that cannot be read is
 * logged and left out; only a temporary fault is an error. */
enum cs_rc signed_files_list(struct signing *s, struct cs_err *err) CS_MUST_CHECK;
/* Stores s->signed_files, unless it is empty, and names the blob in 'result'. */
enum cs_rc signed_files_store(struct signing *s, Cs__Results__SigningCompleted *result,
                              struct cs_err *err) CS_MUST_CHECK;
/* Forgets what was only kept for another try of this job. */
void assemble_forget(struct signing *s);
