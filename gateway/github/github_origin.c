/* Verifies an artifact's origin from GitHub's API responses; see github.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/json_members.h"
#include "github.h"

#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "core/repository.h"

#include <string.h>

static enum cs_rc copy_member(struct call *c, const json_t *object, const char *name,
                              const char **out, struct cs_err *err)
{
    *out = cs_arena_strdup(c->a, cs_json_text(object, name));
    return *out != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc read_run(struct call *c, const struct github_request *o, const json_t *run,
                           struct github_build *b, struct cs_err *err)
{
    const json_t *repository = json_object_get(run, "repository");
    CS_TRY(copy_member(c, repository, "html_url", &b->repository, err));
    CS_TRY(copy_member(c, run, "head_branch", &b->branch, err));
    CS_TRY(copy_member(c, run, "head_sha", &b->commit, err));
    CS_TRY(copy_member(c, run, "html_url", &b->run, err));
    CS_TRY(copy_member(c, run, "event", &b->event, err));
    CS_TRY(copy_member(c, run, "path", &b->workflow, err));
    if (cs_json_integer(run, "id") != o->run_id || cs_json_integer(repository, "id") == 0 ||
        b->repository[0] == '\0' || b->commit[0] == '\0' || b->run[0] == '\0')
        return cs_err_code(
            err, CS_INVALID, "github.unexpected",
            "GitHub's response for run %lld lacks the run ID, repository, commit or URL",
            (long long)o->run_id);
    return CS_OK;
}

/* A fork's run is listed under the pull request's target repository, with the fork's branch
 * name. Without this check it could pass for the target's "main". */
static enum cs_rc check_run(const json_t *run, const char *repository, const struct github_build *b,
                            struct cs_err *err)
{
    const json_t *head = json_object_get(run, "head_repository");
    if (CS_GUARD("gateway-github-repository") && repository[0] != '\0' &&
        !repository_same(repository, b->repository))
        return cs_err_code(err, CS_DENIED, "github.repository",
                           "this workflow run belongs to %s, which is not the project's repository",
                           b->repository);
    if (CS_GUARD("gateway-github-fork") &&
        cs_json_integer(head, "id") != cs_json_integer(json_object_get(run, "repository"), "id"))
        return cs_err_code(err, CS_DENIED, "github.fork", "this run builds a fork (%s), not %s",
                           json_is_object(head) ? cs_json_text(head, "full_name") : "since deleted",
                           b->repository);
    return CS_OK;
}

static bool is_of_run(const json_t *artifact, const json_t *run)
{
    const json_t *its = json_object_get(artifact, "workflow_run");
    return cs_json_integer(its, "id") == cs_json_integer(run, "id") &&
           cs_json_integer(its, "repository_id") ==
               cs_json_integer(json_object_get(run, "repository"), "id") &&
           strcmp(cs_json_text(its, "head_sha"), cs_json_text(run, "head_sha")) == 0 &&
           strcmp(cs_json_text(its, "head_branch"), cs_json_text(run, "head_branch")) == 0;
}

/* The name becomes a file name that the action may write to. */
static bool is_file_name(const char *name)
{
    uint32_t cp = 0;
    const size_t len = strlen(name);
    for (size_t at = 0, n = 0; at < len; at += n) {
        n = cs_utf8_next(name + at, len - at, &cp);
        if (n == 0 || cp < ' ' || (cp >= 0x7f && cp < 0xa0) || cp == '/' || cp == '\\')
            return false;
    }
    return len > 0 && len + strlen(".zip") < DISPOSITION_FILE_NAME;
}

static enum cs_rc read_artifact(struct call *c, const json_t *artifact, const json_t *run,
                                struct github_build *b, struct cs_err *err)
{
    static const char sha256[] = "sha256:";
    const char *digest = cs_json_text(artifact, "digest");
    const long long id = cs_json_integer(artifact, "id");
    const int64_t size = cs_json_integer(artifact, "size_in_bytes");
    if (CS_GUARD("gateway-github-run") && !is_of_run(artifact, run))
        return cs_err_code(err, CS_DENIED, "github.other_run",
                           "GitHub does not confirm that artifact %lld belongs to this run, branch "
                           "and commit (%s)",
                           id, b->run);
    if (cs_json_is_true(artifact, "expired"))
        return cs_err_code(err, CS_INVALID, "github.expired", "artifact %lld has expired", id);
    CS_TRY(copy_member(c, artifact, "name", &b->artifact, err));
    if (!is_file_name(b->artifact))
        return cs_err_code(err, CS_INVALID, "github.artifact_name",
                           "the name of artifact %lld is not a valid file name", id);
    b->size = size > 0 ? (uint64_t)size : 0;
    b->has_digest = cs_str_starts(digest, sha256);
    if (b->has_digest &&
        cs_hex_decode(digest + strlen(sha256), b->sha256, sizeof(b->sha256), NULL) != CS_OK)
        return cs_err_code(err, CS_INVALID, "github.unexpected",
                           "GitHub returned an invalid digest for artifact %lld", id);
    return CS_OK;
}

enum cs_rc github_verify(struct call *c, const struct github_request *o, const char *repository,
                         struct github_build *out, struct cs_err *err)
{
    json_auto_t *run = NULL;
    json_auto_t *artifact = NULL;
    struct github_build b = {.size = 0};
    CS_TRY(github_get_run(c, o, &run, err));
    CS_TRY(read_run(c, o, run, &b, err));
    CS_TRY(check_run(run, repository, &b, err));
    CS_TRY(github_get_artifact(c, o, &artifact, err));
    CS_TRY(read_artifact(c, artifact, run, &b, err));
    CS_TRY(github_verify_ref(c, o, &b, err));
    *out = b;
    return CS_OK;
}

static const char *verifier_name(struct call *c)
{
    const char *scheme = strstr(cs_option_text(c->g->options, "github.api_url"), "://");
    const char *host = scheme == NULL ? "" : scheme + 3;
    return cs_arena_printf(c->a, "GitHub (%.*s)", (int)strcspn(host, "/"), host);
}

/* When the run is attempted again, only the branch entry may differ. */
enum cs_rc github_describe(struct call *c, const struct github_build *b, struct submission *s,
                           struct cs_err *err)
{
    const char *const lines[][2] = {{"RepositoryData.Url", b->repository},
                                    {"RepositoryData.BranchName", b->branch},
                                    {"RepositoryData.CommitId", b->commit},
                                    {"RepositoryData.SourceControlManagementType", "git"},
                                    {"BuildData.Url", b->run}};
    const size_t n = sizeof(lines) / sizeof(lines[0]);
    Cs__Common__KeyValue *pairs = cs_arena_alloc(c->a, n * sizeof(*pairs));
    s->description = cs_arena_printf(c->a, "Workflow %s, started by %s", b->workflow, b->event);
    s->verified_by = verifier_name(c);
    if (pairs == NULL || s->description == NULL || s->verified_by == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n; i++) {
        cs__common__key_value__init(&pairs[i]);
        pairs[i].key = cs_field_text(lines[i][0]);
        pairs[i].value = cs_field_text(lines[i][1]);
        if (lines[i][1][0] != '\0')
            s->origin[s->n_origin++] = &pairs[i];
    }
    return CS_OK;
}
