/* Describes a build from the claims of its CI identity token, and matches it against the trust
 * rules of a signing policy. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/err.h"

#include "proto/config.pb-c.h"

#include <stdbool.h>

/* A build. No string is NULL. */
struct ci_build {
    const char *issuer;
    const char *repository; /* "acme/hello" */
    const char *repository_id;
    const char *branch; /* empty for a tag */
    const char *tag; /* empty for a branch; both are empty for a pull or merge request, whose code
                        is untrusted */
    const char *environment;
    const char *commit;
    const char *repository_url;
    const char *url;             /* the URL of the run */
    const char *event;           /* GitHub's event_name, GitLab's pipeline_source */
    const char *default_events;  /* what a rule without event= permits for this CI system */
    const char *workflow;        /* workflow_ref or ci_config_ref_uri */
    const char *job_workflow;    /* job_workflow_ref: differs in a reusable workflow */
    const char *workflow_prefix; /* prefix of both if the file is in the build's repository */
    bool ref_protected;
};

/* Gives access to the claims of a token. */
struct ci_claims {
    const char *(*get)(const void *self, const char *name); /* returns "" for a missing claim */
    const void *self;
};

/* Fills *out from verified claims of GitHub or GitLab. New strings are in the arena. Returns
 * CS_DENIED "identity.claims" if the claims are from neither system. */
enum cs_rc ci_claims_read(const struct ci_claims *claims, struct cs_arena *a, struct ci_build *out,
                          struct cs_err *err) CS_MUST_CHECK;
/* Returns the first trust rule of the policy that matches the build, or NULL. */
const Cs__Config__TrustedBuild *ci_claims_find_rule(const struct ci_build *b,
                                                    const Cs__Config__SigningPolicy *policy);
/* The parts of a rule, in the order in which they are compared with a build. */
enum build_part {
    BUILD_PART_REPOSITORY, /* and the issuer */
    BUILD_PART_REPOSITORY_ID,
    BUILD_PART_REF,
    BUILD_PART_ENVIRONMENT,
    BUILD_PART_WORKFLOW,
    BUILD_PART_PROTECTED,
    BUILD_PART_EVENT,
    BUILD_PART_NONE
};
/* Returns the first part of the rule that the build fails, or BUILD_PART_NONE if it matches. */
enum build_part ci_claims_mismatch(const Cs__Config__TrustedBuild *r, const struct ci_build *b);
/* Returns a sentence for the build log that says which part of the rule the build fails. Returns
 * "" if the rule matches or is for another repository, and NULL without memory. */
const char *ci_claims_mismatch_text(const Cs__Config__TrustedBuild *r, const struct ci_build *b,
                                    struct cs_arena *a);
/* Returns the text of a trust rule that matches exactly this build, without the user= part.
 * Returns NULL without memory. */
const char *ci_claims_suggest_rule(const struct ci_build *b, struct cs_arena *a);
/* Returns whether 'now' has a trust rule that 'before' lacks. 'before' is NULL for a new policy. */
bool ci_claims_rules_added(const Cs__Config__SigningPolicy *before,
                           const Cs__Config__SigningPolicy *now);
