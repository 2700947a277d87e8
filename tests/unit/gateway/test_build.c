/* Builds out of claims, and what trust rules mean. SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "codec/field.h"
#include "gateway/core/build.h"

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

static void repositories_are_where_people_look_at_them(void **state)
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
        struct build b;
        assert_int_equal(
            build_read(&(struct build_claims){.get = get, .self = claims}, a, &b, NULL), CS_OK);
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

static void a_star_means_what_it_does_to_the_c_library(void **state)
{
    char pattern[8];
    char branch[8];
    uint32_t seed = 22;
    unsigned fitting = 0;
    Cs__Config__TrustedBuild rule = CS__CONFIG__TRUSTED_BUILD__INIT;
    Cs__Config__TrustedBuild *rules[] = {&rule};
    Cs__Config__SigningPolicy policy = CS__CONFIG__SIGNING_POLICY__INIT;
    const struct build b = {.issuer = "",
                            .repository = "Acme/Hello",
                            .repository_id = "",
                            .branch = branch,
                            .tag = "",
                            .environment = ""};
    (void)state;
    rule.repository = cs_field_text("acme/*");
    rule.branch = pattern;
    policy.trusted_builds = rules;
    policy.n_trusted_builds = 1;
    for (int i = 0; i < 50000; i++) {
        some_text(&seed, "aA/**", pattern);
        some_text(&seed, "aA/a*", branch);
        const bool fits = build_rule(&b, &policy) != NULL;
        if (fits != (fnmatch(pattern, branch, 0) == 0))
            fail_msg("branch=%s and %s", pattern, branch);
        fitting += fits ? 1 : 0;
    }
    assert_in_range(fitting, 1000, 49000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(repositories_are_where_people_look_at_them),
        cmocka_unit_test(a_star_means_what_it_does_to_the_c_library),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
