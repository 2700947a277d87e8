/* Tests the parsing of CI claims and the matching of trust rules.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "codec/field.h"
#include "gateway/core/ci_claims.h"

#include <cmocka.h>
#include <fnmatch.h>
#include <string.h>

static const char *get(const void *self, const char *name)
{
    for (const char *const *pair = self; *pair != NULL; pair += 2) {
        if (strcmp(pair[0], name) == 0)
            return pair[1];
    }
    return "";
}

static void derives_repository_urls(void **state)
{
    static const char *const cases[][3] = {
        {"https://token.actions.githubusercontent.com", "repository",
         "https://github.com/acme/hello/actions/runs/7"},
        {"https://token.actions.githubusercontent.com/acme-inc", "repository",
         "https://github.com/acme/hello/actions/runs/7"},
        {"https://token.actions.acme.ghe.com", "repository",
         "https://acme.ghe.com/acme/hello/actions/runs/7"},
        {"https://git.example:8443/_services/token", "repository",
         "https://git.example:8443/acme/hello/actions/runs/7"},
        {"https://gitlab.com", "project_path", "https://gitlab.com/acme/hello/-/pipelines/8"},
        {"https://example.com/gitlab/", "project_path",
         "https://example.com/gitlab/acme/hello/-/pipelines/8"}};
    struct cs_arena *a = cs_arena_new(1 << 16);
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const char *const claims[] = {"iss", cases[i][0],   cases[i][1], "acme/hello", "run_id",
                                      "7",   "pipeline_id", "8",         NULL};
        struct ci_build b;
        assert_int_equal(
            ci_claims_read(&(struct ci_claims){.get = get, .self = claims}, a, &b, NULL), CS_OK);
        assert_string_equal(b.url, cases[i][2]);
    }
    cs_arena_free(a);
}

static void some_text(uint32_t *seed, const char *letters, char out[8])
{
    size_t n = 0;
    for (*seed = *seed * 1103515245U + 12345U; n < 1 + (*seed >> 16) % 6; n++)
        out[n] = letters[((*seed >> 8) >> (3 * n)) % strlen(letters)];
    out[n] = '\0';
}

static void wildcard_matches_like_fnmatch(void **state)
{
    char pattern[8];
    char branch[8];
    uint32_t seed = 22;
    unsigned fitting = 0;
    Cs__Config__TrustedBuild rule = CS__CONFIG__TRUSTED_BUILD__INIT;
    Cs__Config__TrustedBuild *rules[] = {&rule};
    Cs__Config__SigningPolicy policy = CS__CONFIG__SIGNING_POLICY__INIT;
    const struct ci_build b = {.issuer = "",
                               .repository = "Acme/Hello",
                               .repository_id = "",
                               .branch = branch,
                               .tag = "",
                               .environment = "",
                               .event = "push",
                               .default_events = "push"};
    (void)state;
    rule.repository = cs_field_text("acme/*");
    rule.branch = pattern;
    policy.trusted_builds = rules;
    policy.n_trusted_builds = 1;
    for (int i = 0; i < 50000; i++) {
        some_text(&seed, "aA/**", pattern);
        some_text(&seed, "aA/a*", branch);
        const bool fits = ci_claims_find_rule(&b, &policy) != NULL;
        if (fits != (fnmatch(pattern, branch, 0) == 0))
            fail_msg("branch=%s and %s", pattern, branch);
        fitting += fits ? 1 : 0;
    }
    assert_in_range(fitting, 1000, 49000);
}

#define GITHUB "iss", "https://ci.example", "repository", "acme/hello", "ref", "refs/heads/main"
#define GITLAB                                                                                     \
    "iss", "https://ci.example", "project_path", "acme/hello", "ref", "main", "ref_type", "branch"

static Cs__Config__TrustedBuild main_branch_rule(void)
{
    Cs__Config__TrustedBuild rule = CS__CONFIG__TRUSTED_BUILD__INIT;
    rule.issuer = cs_field_text("https://ci.example");
    rule.restricted_repository = cs_field_text("acme/hello");
    rule.branch = cs_field_text("main");
    return rule;
}

static enum build_part mismatch(const Cs__Config__TrustedBuild *rule, const char *const *claims)
{
    struct ci_build b;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    assert_int_equal(ci_claims_read(&(struct ci_claims){.get = get, .self = claims}, a, &b, NULL),
                     CS_OK);
    return ci_claims_mismatch(rule, &b);
}

static void permits_only_listed_events(void **state)
{
    static const struct {
        const char *rule;
        const char *event;
        bool github;
        bool gitlab;
    } cases[] = {{"", "push", true, true},
                 {"", "schedule", true, true},
                 {"", "release", true, false},
                 {"", "workflow_dispatch", true, false},
                 {"", "web", false, true},
                 {"", "api", false, true},
                 {"", "workflow_run", false, false},
                 {"", "issue_comment", false, false},
                 {"", "parent_pipeline", false, false},
                 {"", "trigger", false, false},
                 {"", "workflow", false, false},
                 {"", "", false, false},
                 {"push,workflow_run", "workflow_run", true, true},
                 {"release", "push", false, false},
                 {"pull_request_target", "pull_request_target", false, false},
                 {"merge_request_event", "merge_request_event", false, false}};
    Cs__Config__TrustedBuild rule = main_branch_rule();
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const char *const github[] = {GITHUB, "event_name", cases[i].event, NULL};
        const char *const gitlab[] = {GITLAB, "pipeline_source", cases[i].event, NULL};
        rule.event = cs_field_text(cases[i].rule);
        if ((mismatch(&rule, github) == BUILD_PART_NONE) != cases[i].github ||
            (mismatch(&rule, gitlab) == BUILD_PART_NONE) != cases[i].gitlab)
            fail_msg("event=%s and the event '%s'", cases[i].rule, cases[i].event);
    }
}

static void matches_workflow_files(void **state)
{
    static const char *const github[] = {GITHUB,
                                         "event_name",
                                         "push",
                                         "workflow_ref",
                                         "acme/hello/.github/workflows/release.yml@refs/heads/main",
                                         "job_workflow_ref",
                                         "acme/shared/.github/workflows/sign.yml@refs/tags/v1",
                                         NULL};
    static const char *const disguised[] = {
        GITHUB,
        "event_name",
        "push",
        "workflow_ref",
        "acme/hello/.github/workflows/release.yml@x.yml@refs/heads/main",
        NULL};
    static const char *const gitlab[] = {GITLAB,
                                         "pipeline_source",
                                         "push",
                                         "ci_config_ref_uri",
                                         "ci.example/acme/hello//.gitlab-ci.yml@refs/heads/main",
                                         NULL};
    static const char *const no_claim[] = {GITLAB, "pipeline_source", "push", NULL};
    static const struct {
        const char *pattern;
        const char *const *claims;
        bool matches;
    } cases[] = {{".github/workflows/release.yml", github, true},
                 {"acme/hello/.github/workflows/release.yml@refs/heads/*", github, true},
                 {"acme/shared/.github/workflows/sign.yml", github, true},
                 {"acme/shared/.github/workflows/sign.yml@refs/tags/v2", github, false},
                 {".github/workflows/sign.yml", github, false},
                 {".github/workflows/release.yml", disguised, false},
                 {".gitlab-ci.yml", gitlab, true},
                 {"ci.example/acme/hello//.gitlab-ci.yml@refs/heads/main", gitlab, true},
                 {"release.yml", gitlab, false},
                 {"*", no_claim, false}};
    Cs__Config__TrustedBuild rule = main_branch_rule();
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        rule.workflow = cs_field_text(cases[i].pattern);
        if (mismatch(&rule, cases[i].claims) !=
            (cases[i].matches ? BUILD_PART_NONE : BUILD_PART_WORKFLOW))
            fail_msg("case %zu: workflow=%s", i, cases[i].pattern);
    }
}

static void requires_protected_ref(void **state)
{
    static const char *const values[] = {"true", "false", ""};
    Cs__Config__TrustedBuild rule = main_branch_rule();
    (void)state;
    rule.protected_ = cs_field_text("true");
    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        const char *const claims[] = {GITHUB,          "event_name", "push",
                                      "ref_protected", values[i],    NULL};
        assert_int_equal(mismatch(&rule, claims), i == 0 ? BUILD_PART_NONE : BUILD_PART_PROTECTED);
    }
}

/* An approver may not add a rule, and must not widen one either. */
static void changed_restriction_counts_as_new_rule(void **state)
{
    Cs__Config__TrustedBuild old = main_branch_rule();
    Cs__Config__TrustedBuild changed;
    Cs__Config__TrustedBuild *rules[] = {&old, &changed};
    const Cs__Config__SigningPolicy before = {.n_trusted_builds = 1, .trusted_builds = &rules[0]};
    const Cs__Config__SigningPolicy now = {.n_trusted_builds = 1, .trusted_builds = &rules[1]};
    char **const parts[] = {&changed.event, &changed.workflow, &changed.protected_,
                            &changed.restricted_repository};
    (void)state;
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        changed = old;
        assert_false(ci_claims_rules_added(&before, &now));
        *parts[i] = cs_field_text("other");
        assert_true(ci_claims_rules_added(&before, &now));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(derives_repository_urls),
        cmocka_unit_test(wildcard_matches_like_fnmatch),
        cmocka_unit_test(permits_only_listed_events),
        cmocka_unit_test(matches_workflow_files),
        cmocka_unit_test(requires_protected_ref),
        cmocka_unit_test(changed_restriction_counts_as_new_rule),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
