/* Identifies the current build from the environment variables of CI systems.
 * SPDX-License-Identifier: Apache-2.0 */
#include "idempotency_key.h"

#include "base/hex.h"
#include "crypto/hash.h"

#include <string.h>

/* In each row, the first variable is unique to the system and the second identifies the run.
 * Attempt numbers and ids (GITHUB_RUN_ATTEMPT, CI_JOB_ID, SYSTEM_JOBID, SYSTEM_JOBATTEMPT) are
 * omitted on purpose, so that a rerun job gets the same key. */
static const struct {
    const char *system;
    const char *variables[BUILD_FACTS];
} systems[] = {
    {"GitHub Actions",
     {"GITHUB_ACTIONS", "GITHUB_RUN_ID", "GITHUB_SERVER_URL", "GITHUB_REPOSITORY", "GITHUB_JOB"}},
    {"GitLab CI", {"GITLAB_CI", "CI_PIPELINE_ID", "CI_SERVER_URL", "CI_PROJECT_ID", "CI_JOB_NAME"}},
    {"Azure Pipelines",
     {"TF_BUILD", "BUILD_BUILDID", "SYSTEM_COLLECTIONURI", "SYSTEM_TEAMPROJECTID",
      "RELEASE_RELEASEID", "SYSTEM_STAGENAME", "SYSTEM_PHASENAME", "SYSTEM_JOBNAME"}},
    {"TeamCity",
     {"TEAMCITY_VERSION", "BUILD_NUMBER", "TEAMCITY_PROJECT_NAME", "TEAMCITY_BUILDCONF_NAME",
      "BUILD_URL"}},
    {"Jenkins", {"JENKINS_HOME", "BUILD_NUMBER", "JENKINS_URL", "JOB_NAME"}},
    /* A restarted pipeline gets a new number and knows only its direct predecessor, so the
     * commit identifies the run. */
    {"Woodpecker",
     {"CI_SYSTEM_NAME", "CI_COMMIT_SHA", "CI_REPO_URL", "CI_COMMIT_REF", "CI_PIPELINE_EVENT",
      "CI_WORKFLOW_NAME", "CI_STEP_NAME"}}};

static bool is_set(const char *value)
{
    return value != NULL && *value != '\0';
}

bool idempotency_find_build(char *(*variable)(const char *name), struct ci_build *out)
{
    for (size_t i = 0; i < sizeof(systems) / sizeof(systems[0]); i++) {
        const char *const *names = systems[i].variables;
        if (!is_set(variable(names[0])) || !is_set(variable(names[1])))
            continue;
        *out = (struct ci_build){.system = systems[i].system};
        for (size_t k = 1; k < BUILD_FACTS && names[k] != NULL; k++) {
            const char *value = variable(names[k]);
            out->facts[out->n++] = value == NULL ? "" : value;
        }
        return true;
    }
    return false;
}

void idempotency_key(const struct ci_build *b, const struct cs_bytes *parts, size_t n,
                     unsigned again, char out[IDEMPOTENCY_KEY_TEXT])
{
    uint8_t build[CS_SHA256_SIZE];
    uint8_t content[CS_SHA256_SIZE];
    uint8_t key[CS_SHA256_SIZE];
    struct cs_bytes facts[BUILD_FACTS + 1] = {cs_bytes_str(b->system)};
    for (size_t i = 0; i < b->n; i++)
        facts[i + 1] = cs_bytes_str(b->facts[i]);
    cs_hmac(cs_bytes_str("countersign"), "countersign/build/v1", facts, b->n + 1, build);
    cs_hmac(cs_bytes_str("countersign"), "countersign/build-content/v1", parts, n, content);
    const uint8_t counter[] = {(uint8_t)(again >> 24), (uint8_t)(again >> 16),
                               (uint8_t)(again >> 8), (uint8_t)again};
    const struct cs_bytes all[] = {cs_bytes(build, sizeof(build)),
                                   cs_bytes(content, sizeof(content)),
                                   cs_bytes(counter, sizeof(counter))};
    cs_hmac(cs_bytes_str("countersign"), "countersign/build-key/v1", all, 3, key);
    cs_hex_encode(key, sizeof(key), out);
}
