/* Tests how a submission's idempotency key is derived from the variables that real CI systems
 * set.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "ci/idempotency_key.h"

#include <cmocka.h>
#include <string.h>

enum { MAX_VARIABLES = 24 };

struct set {
    const char *name;
    const char *value;
};

/* One job for each system. 'again' holds the variables that change when the job is rerun after
 * being killed, and 'next' those that change in the following build. */
static const struct {
    const char *system;
    struct set job[MAX_VARIABLES];
    struct set again[6];
    struct set next[6];
    struct set other_job[6];
} systems[] = {
    {"GitHub Actions",
     {{"CI", "true"},
      {"GITHUB_ACTIONS", "true"},
      {"GITHUB_SERVER_URL", "https://github.com"},
      {"GITHUB_REPOSITORY", "octocat/hello"},
      {"GITHUB_REPOSITORY_ID", "1296269"},
      {"GITHUB_WORKFLOW", "release"},
      {"GITHUB_RUN_ID", "1658821493"},
      {"GITHUB_RUN_NUMBER", "3"},
      {"GITHUB_RUN_ATTEMPT", "1"},
      {"GITHUB_JOB", "sign"},
      {"GITHUB_ACTION", "__run_2"},
      {"GITHUB_SHA", "ffac537e6cbbf934b08745a378932722df287a53"},
      {"RUNNER_NAME", "GitHub Actions 7"}},
     {{"GITHUB_RUN_ATTEMPT", "2"}, {"RUNNER_NAME", "GitHub Actions 12"}},
     {{"GITHUB_RUN_ID", "1658821494"}, {"GITHUB_RUN_NUMBER", "4"}},
     {{"GITHUB_JOB", "sign-installer"}}},
    {"GitLab CI",
     {{"CI", "true"},
      {"GITLAB_CI", "true"},
      {"CI_SERVER_URL", "https://gitlab.example.com"},
      {"CI_PROJECT_ID", "17893"},
      {"CI_PROJECT_PATH", "group/hello"},
      {"CI_PIPELINE_ID", "912001"},
      {"CI_PIPELINE_IID", "41"},
      {"CI_JOB_ID", "8100101"},
      {"CI_JOB_NAME", "sign: [windows, x64]"},
      {"CI_JOB_STAGE", "deploy"},
      {"CI_JOB_STARTED_AT", "2026-01-31T16:47:55Z"},
      {"CI_CONCURRENT_ID", "0"},
      {"CI_RUNNER_ID", "12"}},
     {{"CI_JOB_ID", "8100177"},
      {"CI_JOB_STARTED_AT", "2026-01-31T17:02:11Z"},
      {"CI_CONCURRENT_ID", "3"},
      {"CI_RUNNER_ID", "13"}},
     {{"CI_PIPELINE_ID", "912055"}, {"CI_PIPELINE_IID", "42"}, {"CI_JOB_ID", "8100203"}},
     {{"CI_JOB_NAME", "sign: [windows, arm64]"}, {"CI_JOB_ID", "8100102"}}},
    {"Azure Pipelines",
     {{"TF_BUILD", "True"},
      {"SYSTEM_COLLECTIONURI", "https://dev.azure.com/fabrikam/"},
      {"SYSTEM_TEAMPROJECTID", "6c6f3423-1c84-4625-995a-f7f143a1e43d"},
      {"BUILD_BUILDID", "1220"},
      {"BUILD_BUILDNUMBER", "20260131.2"},
      {"SYSTEM_STAGENAME", "Release"},
      {"SYSTEM_STAGEATTEMPT", "1"},
      {"SYSTEM_PHASENAME", "Sign"},
      {"SYSTEM_JOBNAME", "__default"},
      {"SYSTEM_JOBID", "12f1170f-54f2-53f3-20dd-22fc7dff55f9"},
      {"SYSTEM_JOBATTEMPT", "1"},
      {"AGENT_NAME", "pool-1"}},
     {{"SYSTEM_JOBID", "9c939e41-62c2-5605-5e05-fc3554afc9f5"},
      {"SYSTEM_JOBATTEMPT", "2"},
      {"SYSTEM_STAGEATTEMPT", "2"},
      {"AGENT_NAME", "pool-4"}},
     {{"BUILD_BUILDID", "1221"}, {"BUILD_BUILDNUMBER", "20260131.3"}},
     {{"SYSTEM_PHASENAME", "SignInstaller"}}},
    {"TeamCity",
     {{"TEAMCITY_VERSION", "2025.11 (build 207946)"},
      {"TEAMCITY_PROJECT_NAME", "Hello"},
      {"TEAMCITY_BUILDCONF_NAME", "Release"},
      {"BUILD_NUMBER", "77"},
      {"BUILD_VCS_NUMBER", "ffac537e6cbbf934b08745a378932722df287a53"},
      {"BUILD_URL", "https://teamcity.example.com/build/5120"},
      {"TEAMCITY_PROCESS_FLOW_ID", "aPCvVmiYIC"}},
     {{"TEAMCITY_PROCESS_FLOW_ID", "bQDwWnjZJD"}},
     {{"BUILD_NUMBER", "78"}, {"BUILD_URL", "https://teamcity.example.com/build/5133"}},
     {{"TEAMCITY_BUILDCONF_NAME", "Installer"}}},
    {"Jenkins",
     {{"CI", "true"},
      {"JENKINS_HOME", "/var/lib/jenkins"},
      {"JENKINS_URL", "https://jenkins.example.com/"},
      {"JOB_NAME", "hello/main"},
      {"BUILD_NUMBER", "153"},
      {"BUILD_ID", "153"},
      {"BUILD_TAG", "jenkins-hello-main-153"},
      {"BUILD_URL", "https://jenkins.example.com/job/hello/job/main/153/"},
      {"NODE_NAME", "windows-1"},
      {"EXECUTOR_NUMBER", "0"},
      {"STAGE_NAME", "Sign"}},
     {{"NODE_NAME", "windows-2"}, {"EXECUTOR_NUMBER", "4"}},
     {{"BUILD_NUMBER", "154"}, {"BUILD_ID", "154"}, {"BUILD_TAG", "jenkins-hello-main-154"}},
     {{"JOB_NAME", "hello/release"}}},
    {"Woodpecker",
     {{"CI", "woodpecker"},
      {"CI_SYSTEM_NAME", "woodpecker"},
      {"CI_REPO_URL", "https://git.example.com/acme/hello"},
      {"CI_COMMIT_SHA", "ffac537e6cbbf934b08745a378932722df287a53"},
      {"CI_COMMIT_REF", "refs/heads/main"},
      {"CI_PIPELINE_EVENT", "push"},
      {"CI_PIPELINE_NUMBER", "8"},
      {"CI_PIPELINE_PARENT", "0"},
      {"CI_WORKFLOW_NAME", "release"},
      {"CI_STEP_NAME", "sign"}},
     {{"CI_PIPELINE_NUMBER", "11"}, {"CI_PIPELINE_PARENT", "9"}},
     {{"CI_PIPELINE_NUMBER", "12"}, {"CI_COMMIT_SHA", "eba09b46064473a1d345da7abf28b477468e8dbd"}},
     {{"CI_STEP_NAME", "sign-installer"}}}};
enum { N_SYSTEMS = sizeof(systems) / sizeof(systems[0]) };

static const struct set *variables;
static const struct set *changed;

static char *variable(const char *name)
{
    const struct set *const lists[] = {changed, variables};
    for (size_t l = 0; l < 2; l++) {
        for (const struct set *s = lists[l]; s != NULL && s->name != NULL; s++) {
            if (strcmp(s->name, name) == 0) {
                union {
                    const char *in;
                    char *out;
                } value = {.in = s->value};
                return value.out;
            }
        }
    }
    return NULL;
}

static void key(const struct set *change, const char *content, unsigned again,
                char out[IDEMPOTENCY_KEY_TEXT])
{
    struct ci_build b;
    const struct cs_bytes part = cs_bytes_str(content);
    changed = change;
    assert_true(idempotency_find_build(variable, &b));
    idempotency_key(&b, &part, 1, again, out);
}

static void rerun_job_gets_the_same_key(void **state)
{
    (void)state;
    char all[N_SYSTEMS][IDEMPOTENCY_KEY_TEXT];
    for (size_t i = 0; i < N_SYSTEMS; i++) {
        struct ci_build b;
        char other[IDEMPOTENCY_KEY_TEXT];
        variables = systems[i].job;
        key(NULL, "file", 0, all[i]);
        assert_true(idempotency_find_build(variable, &b));
        assert_string_equal(b.system, systems[i].system);
        assert_int_equal(strlen(all[i]), 64);
        key(systems[i].again, "file", 0, other);
        if (strcmp(all[i], other) != 0)
            fail_msg("%s: a job that was killed does not find its request", systems[i].system);
        key(systems[i].next, "file", 0, other);
        if (strcmp(all[i], other) == 0)
            fail_msg("%s: the next build finds this one's request", systems[i].system);
        key(systems[i].other_job, "file", 0, other);
        if (strcmp(all[i], other) == 0)
            fail_msg("%s: another job finds this one's request", systems[i].system);
        key(NULL, "another file", 0, other);
        assert_string_not_equal(all[i], other);
        key(NULL, "file", 1, other);
        assert_string_not_equal(all[i], other);
        for (size_t k = 0; k < i; k++)
            assert_string_not_equal(all[i], all[k]);
    }
}

static void finds_no_build_outside_ci(void **state)
{
    (void)state;
    static const struct set none[] = {
        {"HOME", "/root"}, {"CI", "true"}, {"BUILD_NUMBER", "7"}, {0}};
    static const struct set half[] = {{"GITHUB_ACTIONS", "true"}, {"GITHUB_RUN_ID", ""}, {0}};
    struct ci_build b;
    changed = NULL;
    variables = none;
    assert_false(idempotency_find_build(variable, &b));
    variables = half;
    assert_false(idempotency_find_build(variable, &b));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(rerun_job_gets_the_same_key),
                                       cmocka_unit_test(finds_no_build_outside_ci)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
