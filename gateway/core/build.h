/* A build, as the identity token of its CI system describes it, and whether a trust rule of a
 * signing policy means it. Pure. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/err.h"

#include "proto/config.pb-c.h"

#include <stdbool.h>

/* No text is NULL. */
struct build {
    const char *issuer;
    const char *repository; /* "acme/hello" */
    const char *repository_id;
    const char *branch; /* or */
    const char *tag; /* neither, for a pull or merge request: anybody may have written its code */
    const char *environment;
    const char *commit;
    const char *repository_url;
    const char *url;             /* of the run */
    const char *event;           /* GitHub's event_name, GitLab's pipeline_source */
    const char *default_events;  /* what a rule without event= permits for this CI system */
    const char *workflow;        /* workflow_ref or ci_config_ref_uri */
    const char *job_workflow;    /* job_workflow_ref: differs in a reusable workflow */
    const char *workflow_prefix; /* how both start if the file is in the build's repository */
    bool ref_protected;
};

struct build_claims {
    const char *(*get)(const void *self, const char *name); /* "": it has no such claim */
    const void *self;
};

/* From claims that were verified, GitHub's or GitLab's; new text is in the arena. CS_DENIED
 * "identity.claims": they are neither's. */
enum cs_rc build_read(const struct build_claims *claims, struct cs_arena *a, struct build *out,
                      struct cs_err *err) CS_MUST_CHECK;
/* The first rule of the policy that means it; NULL: none. */
const Cs__Config__TrustedBuild *build_rule(const struct build *b,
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
enum build_part build_mismatch(const Cs__Config__TrustedBuild *r, const struct build *b);
/* Returns a sentence for the build log that says which part of the rule the build fails. Returns
 * "" if the rule matches or is for another repository, and NULL without memory. */
const char *build_mismatch_text(const Cs__Config__TrustedBuild *r, const struct build *b,
                                struct cs_arena *a);
/* The words of the rule that would mean just this build, but for its user; NULL: no memory. */
const char *build_words(const struct build *b, struct cs_arena *a);
/* Whether 'now' has a rule that 'before' (NULL: there was none) has not. */
bool build_rules_grew(const Cs__Config__SigningPolicy *before,
                      const Cs__Config__SigningPolicy *now);
