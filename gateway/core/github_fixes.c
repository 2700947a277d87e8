/* Holds the table of error codes and advice; see github_fixes.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "github_fixes.h"

#include "base/str.h"

#include <stddef.h>

static const struct row {
    const char *code; /* a code or its prefix; the first matching row wins */
    unsigned status;
    const char *fix;
} rows[] = {
    {"github.away", 503, "Re-run the job when GitHub answers again."},
    {"github.limited", 503, "Re-run the job when GitHub's limit is over."},
    {"github.off", 403,
     "Ask the operator to set github.api_url, or use 'countersign submit' in this step."},
    {"github.body", 400,
     "Use version 2 of the action in a workflow, and leave GITHUB_REPOSITORY and GITHUB_RUN_ID as "
     "GitHub sets them."},
    {"github.parameters", 400,
     "Give 'parameters' one line for each, at most 64, like: version: \"1.2.3\""},
    {"github.artifact_id", 400,
     "Give the upload step an id, and set github-artifact-id: ${{ steps.ID.outputs.artifact-id }}"},
    {"github.artifact_name", 400,
     "Give the upload step a shorter 'name', without slashes and control characters."},
    {"github.token", 400,
     "Leave github-token out, so that the job's own is sent, or give one that is valid. If the "
     "workflow runs on another GitHub than the one named here, ask the operator about "
     "github.api_url."},
    {"github.permission", 403,
     "Give the job 'permissions: actions: read'. If the organisation on GitHub allows only some IP "
     "addresses, add the gateway's."},
    {"github.not_found", 400,
     "Set github-artifact-id to the output artifact-id of an upload step of this run "
     "(actions/upload-artifact v4 or newer), and give the job 'permissions: actions: read'. If the "
     "artifact was deleted or overwritten, re-run all jobs."},
    {"github.repository", 403,
     "Set project-slug to this repository's project, or have the project's 'repository' changed."},
    {"github.fork", 403,
     "Sign after the merge, and skip this step for forks: if: ${{ "
     "!github.event.pull_request.head.repo.fork }}"},
    {"github.other_run", 403,
     "Sign in the workflow run that builds and uploads the artifact, with the artifact-id of that "
     "upload step."},
    {"github.expired", 410,
     "Re-run all jobs, so that it is built again; give the upload step more retention-days."},
    {"github.digest", 400, "Re-run the job; if that fails alike, re-run all jobs."},
    {"github.unreachable", 400,
     "Ask the operator: GitHub and its artifact storage must be public or in retrieval.networks, "
     "with certificates that the system or retrieval.ca_file trusts."},
    {"github.unexpected", 400,
     "Re-run the job. If that fails alike, ask the operator whether github.api_url is GitHub's API "
     "(https://HOST/api/v3 on GitHub Enterprise Server), and whether a firewall answers instead."},
    {"github.request_failed", 400,
     "Make the upload and the artifact configuration fit each other. GitHub wraps uploads in a ZIP "
     "archive: artifact-configuration-slug must name one that begins with <zip-file>, and "
     "'parameters' must have what it requires."},
    {"artifact.too_large", 413,
     "Upload only what is to be signed, or have the organisation's limit or limits.artifact_bytes "
     "raised."},
    {"signing.frozen", 403, "Re-run the job when an administrator has lifted the freeze."},
    {"token.frozen", 0, "Have the freeze lifted, or put another API token into api-token."},
    {"token.too_many_calls", 0,
     "Give workflows that run at the same time API tokens of their own."},
    {"token.", 0,
     "Set api-token to a valid API token of a CI user, from a secret. If the token is limited to "
     "some networks, the runner must be in one."},
    {"not_allowed", 0,
     "Set organization-id to the id (a UUID, not the slug) of the organisation that api-token "
     "belongs to."},
    {"names.", 0, "Set project-slug and signing-policy-slug."},
    {"policy.", 0,
     "Check project-slug and signing-policy-slug, and have the user of api-token named among that "
     "policy's submitters."},
    {"configuration.", 0,
     "Set artifact-configuration-slug to one of the project's, or have one made its default."},
    {"certificate.", 0,
     "Have the signing policy's certificate replaced, or choose another signing-policy-slug."},
    {"organization.requests", 0, "Re-run the job later, or have the organisation's limit raised."},
    {"request.too_large", 0, "Shorten 'parameters'."},
    {"fields.too_long", 0, "Shorten 'parameters'."},
    {"body.too_large", 0, "Shorten 'parameters'."},
    {"", 0, "Change what the line above names, and re-run the job."}};

static const struct row *row_of(const char *code)
{
    size_t i = 0;
    while (!cs_str_starts(code == NULL ? "" : code, rows[i].code))
        i++;
    return &rows[i];
}

unsigned github_status(const char *code)
{
    return row_of(code)->status;
}

const char *github_fix(const char *code)
{
    return row_of(code)->fix;
}
