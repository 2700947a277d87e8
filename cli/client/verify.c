/* Implements `countersign verify`, which traces a file back to its signing request.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hex.h"
#include "cli.h"
#include "codec/json_members.h"
#include "connection_options.h"
#include "http.h"
#include "identity.h"
#include "output.h"
#include "receipt.h"

#include <stdio.h>
#include <string.h>

static const struct verdict {
    const char *name;
    const char *title;
    int exit_status;
} verdicts[] = {{"signed", "Signed here", CLI_DONE},
                {"unknown", "Not found", 10},
                {"unsigned", "Not signed", 11},
                {"modified", "Modified after signing", 12},
                {"signedElsewhere", "Signed elsewhere", 13},
                {"inconclusive", "Inconclusive", 14}};

/* A verdict that a newer gateway introduces counts as the last one. */
static const struct verdict *find_verdict(const char *name)
{
    size_t i = 0;
    while (i + 1 < sizeof(verdicts) / sizeof(verdicts[0]) && strcmp(verdicts[i].name, name) != 0)
        i++;
    return &verdicts[i];
}

static json_t *hex_json(const uint8_t *bytes, size_t n)
{
    char hex[2 * CS_SECOND_IMAGE_MAX + 1];
    cs_hex_encode(bytes, n, hex);
    return json_string(hex);
}

static json_t *identity_json(const struct cs_identity *id)
{
    json_t *digests = json_array();
    json_t *signatures = json_array();
    for (size_t i = 0; i < id->n_digests; i++)
        json_array_append_new(digests, hex_json(id->digests[i].bytes, id->digests[i].len));
    for (size_t i = 0; i < id->n_signatures; i++)
        json_array_append_new(signatures, hex_json(id->signatures[i], sizeof(id->signatures[i])));
    return json_pack("{s:o,s:o,s:o}", "sha256", hex_json(id->sha256, sizeof(id->sha256)), "digests",
                     digests, "signatures", signatures);
}

/* Prints a line unless its value is empty. */
static void print_fact(const char *label, const char *value)
{
    if (value[0] == '\0')
        return;
    printf("  %-16s", label);
    cli_print_escaped(value);
    putchar('\n');
}

static void print_approvals(const json_t *request)
{
    const json_t *approvals = json_object_get(request, "approvals");
    const json_t *given = json_object_get(approvals, "given");
    char user[CLI_USER_TEXT];
    char line[CLI_USER_TEXT + 64];
    for (size_t i = 0; i < json_array_size(given); i++) {
        const json_t *one = json_array_get(given, i);
        snprintf(line, sizeof(line), "%s at %.40s", cli_user_text(one, user),
                 cli_member(one, "at"));
        print_fact(strcmp(cli_member(one, "decision"), "approve") == 0 ? "Approved by"
                                                                       : "Denied by",
                   line);
    }
    if (json_array_size(given) == 0 && strcmp(cli_member(request, "status"), "Completed") == 0)
        print_fact("Approved by", "no approval was required");
}

static void print_origin(const json_t *origin)
{
    const json_t *repository = json_object_get(origin, "repositoryData");
    const json_t *build = json_object_get(origin, "buildData");
    print_fact("Build", cli_member(build, "url"));
    print_fact("Repository", cli_member(repository, "url"));
    print_fact("Branch", cli_member(repository, "branchName"));
    print_fact("Commit", cli_member(repository, "commitId"));
    if (cli_member(origin, "verifiedBy")[0] != '\0')
        print_fact("Verified by", cli_member(origin, "verifiedBy"));
    else
        print_fact("Origin", json_object_size(repository) + json_object_size(build) > 0
                                 ? "stated by the submitter, not verified"
                                 : "not recorded");
}

static void print_request(const json_t *result)
{
    const json_t *request = json_object_get(result, "signingRequest");
    const json_t *file = json_object_get(result, "file");
    const json_t *certificate = json_object_get(result, "certificate");
    char user[CLI_USER_TEXT];
    puts(certificate != NULL ? "\nSigning request" : "\nRelated signing request");
    print_fact("ID", cli_member(request, "signingRequestId"));
    print_fact("Status", cli_member(request, "status"));
    print_fact("Artifact", cli_member(request, "fileName"));
    if (cs_json_is_true(file, "inner"))
        print_fact("File inside it", cli_member(file, "path"));
    print_fact(certificate != NULL ? "Signed at" : "Finished at",
               cli_member(request, "finishedAt"));
    print_fact("Certificate", cli_member(certificate, "name"));
    print_fact("Subject", cli_member(certificate, "subject"));
    print_fact("Thumbprint", cli_member(certificate, "sha1"));
    print_fact("Revoked at", cli_member(certificate, "revokedAt"));
    if (certificate != NULL && cs_json_is_true(request, "afterRevocation"))
        print_fact("Warning", "the file was signed after the certificate was revoked");
    print_fact("Project", cli_member(request, "projectSlug"));
    print_fact("Policy", cli_member(request, "signingPolicySlug"));
    print_fact("Submitted by", cli_user_text(json_object_get(request, "submitter"), user));
    print_approvals(request);
    print_origin(json_object_get(result, "origin"));
    print_fact("Link", cli_member(request, "webLink"));
}

static void print_result(const char *path, const struct verdict *v, const json_t *result)
{
    printf("%s: ", v->title);
    cli_print_escaped(path);
    putchar('\n');
    cli_print_escaped(cli_member(result, "message"));
    putchar('\n');
    if (v->exit_status == CLI_DONE &&
        strcmp(cli_member(json_object_get(result, "file"), "role"), "container") == 0)
        puts("The archive has no signature of its own. The request signed files inside it.");
    print_fact("SHA-256", cli_member(result, "sha256"));
    if (json_object_get(result, "signingRequest") != NULL)
        print_request(result);
}

static enum cs_rc verify(const struct cli_args *a, json_t **out, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    struct cs_identity id;
    CS_TRY(cli_identify(cli_word(a), &id, err));
    CS_TRY(cli_http_open_within(a, &h, err));
    CS_AUTO(json_t) body = identity_json(&id);
    const struct cli_request q = {
        .method = "POST", .path = "/Files/Verify", .json = body, .out_fd = -1};
    CS_TRY(cli_http_json(h, &q, out, err));
    if (cli_value(a, "proof") == NULL || strcmp(cli_member(*out, "verdict"), "signed") != 0)
        return CS_OK;
    return cli_proof_fetch(h,
                           cli_member(json_object_get(*out, "signingRequest"), "signingRequestId"),
                           cli_value(a, "proof"), err);
}

static int run_verify(const struct cli_args *a)
{
    struct cs_err err = {0};
    CS_AUTO(json_t) result = NULL;
    err.rc = verify(a, &result, &err);
    if (err.rc != CS_OK)
        return cli_fail(a, &err);
    const struct verdict *v = find_verdict(cli_member(result, "verdict"));
    json_object_set_new(result, "exitStatus", json_integer(v->exit_status));
    if (cli_wants_json(a))
        cli_print_json(CS_STEAL(result));
    else
        print_result(cli_word(a), v, result);
    return v->exit_status;
}

static const struct cli_flag verify_flags[] = {
    CLI_GATEWAY_OPTIONS,
    {"proof", CLI_VALUE, NULL, NULL,
     "If the file was signed here, write the request's complete proof to this file."},
    {"timeout", CLI_VALUE, NULL, "120",
     "Seconds to keep retrying an unreachable gateway (at most 120)."},
    CLI_FLAGS_END};

const struct cli_command cli_verify[] = {
    {.name = "verify",
     .summary = "Find out whether a file was signed here, and who approved it",
     .description =
         "Searches the signing requests that you may read, including the files inside archives and "
         "installers. Only digests are sent to the gateway. The exit status is 0 if the file was "
         "signed here, 10 if it was not found, 11 if it is not signed, 12 if it was modified after "
         "signing, 13 if it was signed elsewhere, and 14 if the result is inconclusive.",
     .examples = "countersign verify hello.exe\n"
                 "# Also save the proof of the request\n"
                 "countersign verify hello.exe --proof proof.json\n",
     .words = "FILE",
     .flags = verify_flags,
     .run = run_verify},
    {.name = NULL}};
