/* Fuzzes the verification of a build's origin from GitHub's responses. An accepted artifact belongs
 * to the requested run, which is not a fork's, and has a safe file name. A branch name is kept
 * unchanged only for a trusted event and after a lookup of that branch.
 *
 * Each line of the input is one response, in the order of the requests: the run, the artifact, and
 * then refs, tags and comparisons. A line that is not a JSON object stands for 404.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/str.h"
#include "core/repository.h"
#include "fuzz/fuzz.h"
#include "fuzz/wrap.h"
#include "github/github.h"
#include "model/build_event.h"

#include <assert.h>
#include <jansson.h>

FUZZ_WRAP(github_get_artifact);
FUZZ_WRAP(github_get_repository);
FUZZ_WRAP(github_get_run);

#define REPOSITORY "acme/hello"

enum { ARENA = 4 << 20, RUN_ID = 7, ARTIFACT_ID = 9 };

/* The responses to the current input. */
static struct responses {
    struct cs_bytes unread;
    json_t *run;
    json_t *artifact;
    bool branch_found;
} responses;

static enum cs_rc next_response(json_t **out, struct cs_err *err)
{
    char *line = fuzz_line(&responses.unread);
    json_auto_t *response = json_loads(line, JSON_REJECT_DUPLICATES, NULL);
    free(line);
    if (!json_is_object(response))
        return cs_err_set(err, CS_INVALID, "not found");
    *out = json_incref(response);
    return CS_OK;
}

enum cs_rc __wrap_github_get_run(struct call *c, const struct github_request *o, json_t **out,
                                 struct cs_err *err)
{
    (void)c, (void)o;
    CS_TRY(next_response(out, err));
    responses.run = json_incref(*out);
    return CS_OK;
}

enum cs_rc __wrap_github_get_artifact(struct call *c, const struct github_request *o, json_t **out,
                                      struct cs_err *err)
{
    (void)c, (void)o;
    CS_TRY(next_response(out, err));
    responses.artifact = json_incref(*out);
    return CS_OK;
}

enum cs_rc __wrap_github_get_repository(struct call *c, const struct github_request *o,
                                        const char *path, json_t **out, struct cs_err *err)
{
    (void)c, (void)o;
    /* A branch name must not end the URL's path. */
    assert(!cs_str_starts(path, "git/ref/") || strpbrk(path, "?# \r\n") == NULL);
    CS_TRY(next_response(out, err));
    responses.branch_found = responses.branch_found || cs_str_starts(path, "git/ref/heads/");
    return CS_OK;
}

static json_int_t id_of(const json_t *object, const char *member)
{
    return json_integer_value(json_object_get(json_object_get(object, member), "id"));
}

static void check_accepted(const struct github_build *b)
{
    const json_t *its_run = json_object_get(responses.artifact, "workflow_run");
    const char *commit = json_string_value(json_object_get(its_run, "head_sha"));
    const char *branch = json_string_value(json_object_get(responses.run, "head_branch"));
    assert(repository_same(REPOSITORY, b->repository));
    assert(id_of(responses.run, "repository") != 0);
    assert(id_of(responses.run, "head_repository") == id_of(responses.run, "repository"));
    assert(id_of(responses.artifact, "workflow_run") == RUN_ID);
    assert(commit != NULL && commit[0] != '\0' && strcmp(commit, b->commit) == 0);
    assert(!json_is_true(json_object_get(responses.artifact, "expired")));
    assert(b->artifact[0] != '\0' && strpbrk(b->artifact, "/\\\r\n") == NULL);
    if (branch != NULL && branch[0] != '\0' && strcmp(branch, b->branch) == 0)
        assert(responses.branch_found && cs_build_event_listed(CS_GITHUB_DEFAULT_EVENTS, b->event));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct github_request request = {
        .repository = REPOSITORY, .run_id = RUN_ID, .artifact_id = ARTIFACT_ID, .token = "unused"};
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct call c = {.a = a};
    struct github_build build;
    struct cs_err err = {0};
    responses = (struct responses){.unread = cs_bytes(data, size)};
    if (a != NULL && github_verify(&c, &request, REPOSITORY, &build, &err) == CS_OK)
        check_accepted(&build);
    json_decref(responses.run);
    json_decref(responses.artifact);
    return 0;
}
