/* Declares what the files of the GitHub connector share. The connector serves SignPath's GitHub
 * action. Error codes are listed in core/github_fixes.c, and strings live in the call's arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests/requests.h"
#include "submit/url_download.h"

/* The action's request. It is untrusted, and only determines what the gateway asks GitHub. */
struct github_request {
    const char *repository; /* "acme/hello" */
    int64_t run_id;
    int64_t artifact_id;
    const char *token; /* the GitHub token; sent only to github.api_url */
};

/* What GitHub reports about the run and the artifact. No string is NULL. */
struct github_build {
    const char *repository; /* URL of the repository's web page */
    const char *branch;     /* branch or tag; may be "" */
    bool ref_unknown;       /* GitHub did not confirm either a branch or a tag */
    bool event_untrusted;   /* an outsider can cause the run's event, so 'branch' proves nothing */
    const char *commit;
    const char *run; /* URL of the run's page, the same for every attempt */
    const char *event;
    const char *workflow;
    const char *artifact; /* the artifact's name */
    uint64_t size;
    bool has_digest;
    uint8_t sha256[32];
};

/* Checks that github.api_url is usable. Returns CS_INVALID, naming the option, if it is not. */
enum cs_rc github_check(const struct cs_options *o, struct url_downloads *r,
                        struct cs_err *err) CS_MUST_CHECK;
/* Detects that the GitHub action posted to the wrong route. It then answers with the correct
 * connector-url and returns true. */
bool github_reject_wrong_route(struct call *c);

/* Parses the call's body into *out, and its slugs and parameters into *s. Returns CS_INVALID for
 * a malformed body. */
enum cs_rc github_request_parse(struct call *c, struct github_request *out, struct submission *s,
                                struct cs_err *err) CS_MUST_CHECK;

/* Fetches the workflow run from GitHub's API. The caller releases *out. Returns CS_RETRY while
 * GitHub is unavailable or rate-limits the token; after a rate limit, the detail retry_s holds
 * the delay. */
enum cs_rc github_get_run(struct call *c, const struct github_request *o, json_t **out,
                          struct cs_err *err) CS_MUST_CHECK;
/* Like github_get_run, for the artifact's metadata. */
enum cs_rc github_get_artifact(struct call *c, const struct github_request *o, json_t **out,
                               struct cs_err *err) CS_MUST_CHECK;
/* Like github_get_run, for repos/OWNER/NAME/ followed by 'path'. */
enum cs_rc github_get_repository(struct call *c, const struct github_request *o, const char *path,
                                 json_t **out, struct cs_err *err) CS_MUST_CHECK;
/* Downloads the artifact into a draft blob, which the caller commits or aborts. */
enum cs_rc github_download(struct call *c, const struct github_request *o,
                           struct downloaded_file *out, struct cs_err *err) CS_MUST_CHECK;

/* Queries GitHub, checks the run and the artifact against the request, and fills *out. The run
 * must belong to the project's 'repository', unless that is "". */
enum cs_rc github_verify(struct call *c, const struct github_request *o, const char *repository,
                         struct github_build *out, struct cs_err *err) CS_MUST_CHECK;
/* Sets the submission's origin, description and verified_by from the build. */
enum cs_rc github_describe(struct call *c, const struct github_build *b, struct submission *s,
                           struct cs_err *err) CS_MUST_CHECK;

/* Verifies b->branch, which is kept only if the commit is on that branch. Otherwise it becomes
 * "refs/tags/NAME", or a text that says it may be either. For a run whose event is not in the
 * default list, it becomes "not verified (EVENT event on NAME)". */
enum cs_rc github_verify_ref(struct call *c, const struct github_request *o, struct github_build *b,
                             struct cs_err *err) CS_MUST_CHECK;

/* Looks for a request of any age that an earlier attempt of this run made for the same artifact
 * (s->sha256). Returns true and fills *out if a new request would have the same result. Also
 * returns false if the database is unavailable. */
bool github_rerun_find(struct call *c, const struct submission *s, const struct resolved *r,
                       const struct github_build *b, struct submitted *out);

/* Answers the action with the request and lines for the build log. It first waits up to 10 s for
 * the request to finish or to start waiting, and answers with an error if the request failed. */
void github_respond(struct call *c, const struct submission *s, const struct resolved *r,
                    const struct github_build *b, const struct submitted *done);
