/* The connector of SignPath's GitHub action: what its files share. Failures have a code of
 * core/github_fixes.c; texts live in the call's arena. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests.h"
#include "retrieval.h"

/* What the action asks for: nothing of it is believed, it only says what GitHub is asked. */
struct github_order {
    const char *repository; /* "acme/hello" */
    int64_t run_id;
    int64_t artifact_id;
    const char *token; /* GitHub's: goes to github.api_url and nowhere else */
};

/* What GitHub says of them. Texts are never NULL. */
struct github_build {
    const char *repository; /* its page */
    const char *branch;     /* or tag; may be "" */
    bool ref_unknown;       /* GitHub does not say which of the two it is */
    bool event_untrusted;   /* an outsider can cause the run's event, so 'branch' proves nothing */
    const char *commit;
    const char *run; /* its page, the same for every attempt */
    const char *event;
    const char *workflow;
    const char *artifact; /* its name */
    uint64_t size;
    bool has_digest;
    uint8_t sha256[32];
};

/* github.c: whether github.api_url can be used; CS_INVALID names it. */
enum cs_rc github_check(const struct cs_options *o, struct retrievals *r,
                        struct cs_err *err) CS_MUST_CHECK;
/* True when the action calls another route than its own: it was told what connector-url is. */
bool github_misled(struct call *c);

/* github_order.c: the call's body; names and parameters go into *s. CS_INVALID. */
enum cs_rc github_order_read(struct call *c, struct github_order *out, struct submission *s,
                             struct cs_err *err) CS_MUST_CHECK;

/* github_api.c. CS_RETRY while GitHub is away or limits the token; the detail retry_s says how
 * long, if GitHub did. Documents are the caller's. */
enum cs_rc github_ask_run(struct call *c, const struct github_order *o, json_t **out,
                          struct cs_err *err) CS_MUST_CHECK;
enum cs_rc github_ask_artifact(struct call *c, const struct github_order *o, json_t **out,
                               struct cs_err *err) CS_MUST_CHECK;
/* 'path': what follows repos/OWNER/NAME/. */
enum cs_rc github_ask_repository(struct call *c, const struct github_order *o, const char *path,
                                 json_t **out, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc github_download(struct call *c, const struct github_order *o, struct retrieved_file *out,
                           struct cs_err *err) CS_MUST_CHECK;

/* github_origin.c: asks GitHub, and judges what it says against the order and the project's
 * repository ("": any). */
enum cs_rc github_verify(struct call *c, const struct github_order *o, const char *repository,
                         struct github_build *out, struct cs_err *err) CS_MUST_CHECK;
/* Origin, description and who vouches for them. */
enum cs_rc github_describe(struct call *c, const struct github_build *b, struct submission *s,
                           struct cs_err *err) CS_MUST_CHECK;

/* github_ref.c: b->branch stays only if the commit is on that branch; else it becomes
 * "refs/tags/NAME", or says that it may be either. For a run whose event is not in the default
 * list, it becomes "not verified (EVENT event on NAME)". */
enum cs_rc github_name_ref(struct call *c, const struct github_order *o, struct github_build *b,
                           struct cs_err *err) CS_MUST_CHECK;

/* github_earlier.c: the request of a former attempt of this run for the same artifact (s->sha256),
 * however old, unless a new one would come to something else. False, too, while nobody can know. */
bool github_earlier(struct call *c, const struct submission *s, const struct resolved *r,
                    const struct github_build *b, struct submitted *out);

/* github_answer.c: the request and lines for the build's log, once its file was inspected or a few
 * seconds are over; a refusal if it failed meanwhile. */
void github_answer(struct call *c, const struct submission *s, const struct resolved *r,
                   const struct github_build *b, const struct submitted *done);
