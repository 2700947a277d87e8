/* submit, status, wait, download, requests, approve, deny, cancel, sign-hash.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "cli.h"
#include "download.h"
#include "http.h"
#include "output.h"
#include "preflight.h"
#include "receipt.h"
#include "submission.h"
#include "waiting.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { DEFAULT_WAIT_S = 3600, MAX_WAIT_S = 30 * 86400, URL_ROOM = 4096 };

static int exit_of(const json_t *status)
{
    const char *s = cli_member(status, "status");
    if (strcmp(s, "Completed") == 0)
        return CLI_DONE;
    if (strcmp(s, "Denied") == 0 || strcmp(s, "Canceled") == 0)
        return CLI_DENIED;
    return strcmp(s, "Failed") == 0 ? CLI_FAILED : CLI_DONE;
}

/* Requests of older versions say only whether a signature was intact. */
static const char *trust_words(const json_t *signer)
{
    const char *trust = cli_member(signer, "trust");
    if (strcmp(trust, "trusted") == 0)
        return "trusted";
    if (!json_is_true(json_object_get(signer, "valid")))
        return "broken";
    if (trust[0] == '\0')
        return "intact";
    return cli_member(signer, "root")[0] != '\0' ? "intact, but not trusted"
                                                 : "intact, but from an unknown issuer";
}

static void print_signers(const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *s = json_array_get(list, i);
        const char *root = cli_member(s, "root");
        const char *detail = cli_member(s, "detail");
        const bool dated = cli_member(s, "timestampedBy")[0] != '\0';
        printf("  signed before by %s: %s%s%s%s%s%s%s\n", cli_member(s, "subject"), trust_words(s),
               root[0] == '\0' ? "" : ", under the root ", root, dated ? ", signed on " : "",
               dated ? cli_member(s, "timestamp") : "", detail[0] == '\0' ? "" : "; ", detail);
    }
}

static void print_status(const json_t *j)
{
    const json_t *failure = json_object_get(j, "failure");
    const json_t *waiting = json_object_get(j, "waiting");
    const json_t *queue = json_object_get(j, "queue");
    const json_t *frozen = json_object_get(j, "frozen");
    printf("%s  %s (%s)\n", cli_member(j, "signingRequestId"), cli_member(j, "status"),
           cli_member(j, "workflowStatus"));
    if (cli_member(j, "fileName")[0] != '\0') {
        printf("  file: ");
        cli_print_escaped(cli_member(j, "fileName"));
        putchar('\n');
    }
    if (failure != NULL) {
        size_t i = 0;
        const json_t *line = NULL;
        printf("  %s: %s\n", cli_member(failure, "code"), cli_member(failure, "message"));
        json_array_foreach(json_object_get(failure, "details"), i, line)
            printf("    %s\n", json_string_value(line) == NULL ? "" : json_string_value(line));
    }
    print_signers(json_object_get(j, "existingSigners"));
    if (frozen != NULL) {
        printf("  frozen by ");
        cli_print_escaped(cli_member(frozen, "by"));
        printf(": ");
        cli_print_escaped(cli_member(frozen, "reason"));
        putchar('\n');
    } else if (waiting != NULL)
        printf("  waits: %s: %s\n", cli_member(waiting, "code"), cli_member(waiting, "message"));
    if (queue != NULL)
        printf("  position in the queue: %lld\n",
               (long long)json_integer_value(json_object_get(queue, "position")));
    if (json_is_integer(json_object_get(queue, "etaSeconds")))
        printf("  about %lld s\n",
               (long long)json_integer_value(json_object_get(queue, "etaSeconds")));
}

static enum cs_rc wait_time(const struct cli_args *a, long *out, struct cs_err *err)
{
    *out = DEFAULT_WAIT_S;
    return cli_seconds(a, "timeout", MAX_WAIT_S, out, err);
}

/* Every command that asks the gateway one thing ends here: the answer is taken. */
static int finish(const struct cli_args *a, const struct cs_err *err, json_t *answer,
                  void (*print)(const json_t *answer))
{
    if (err->rc != CS_OK) {
        json_decref(answer);
        return cli_fail(a, err);
    }
    const int status = exit_of(answer);
    if (cli_wants_json(a)) {
        cli_print_json(answer);
    } else {
        print(answer);
        json_decref(answer);
    }
    if (fflush(stdout) == 0)
        return status;
    fprintf(stderr, "countersign: standard output: %s\n", strerror(errno));
    return status == CLI_DONE ? CLI_FAILED : status;
}

/* A variable that an earlier job should have set is the usual reason for a wrong one. */
static enum cs_rc open_for_request(const struct cli_args *a, struct cli_http **h,
                                   struct cs_err *err)
{
    const char *id = cli_word(a);
    const size_t n = strlen(id);
    if (n == 0 || strcspn(id, " \t\r\n/?#") != n)
        return cli_usage_error(
            err,
            "'%.80s' is no id of a request: that is what `countersign submit` prints "
            "on standard output, alone",
            id);
    return cli_http_open_within(a, h, err);
}

/* --- submit ----------------------------------------------------------------------------------- */

static void print_link(const json_t *j)
{
    if (cli_member(j, "webLink")[0] != '\0')
        fprintf(stderr, "%s\n", cli_member(j, "webLink"));
}

static void print_created(const json_t *j)
{
    print_link(j);
    printf("%s\n", cli_member(j, "signingRequestId"));
}

/* Before anybody is asked to approve what could not be kept. */
static enum cs_rc prepare(const struct cli_args *a, long *seconds, struct cs_err *err)
{
    CS_TRY(wait_time(a, seconds, err));
    CS_TRY(preflight_output(a, "output", err));
    return preflight_output(a, "receipt", err);
}

/* The end of the request and, with -o, the signed file. */
static enum cs_rc follow(const struct cli_args *a, struct cli_http *h, const char *id, long seconds,
                         json_t **status, struct cs_err *err)
{
    struct downloaded done;
    const bool quiet = cli_wants_json(a);
    const struct download d = {
        .id = id, .what = "SignedArtifact", .path = cli_value(a, "output"), .quiet = quiet};
    CS_TRY(waiting_final(h, id, seconds, quiet, status, err));
    if (d.path != NULL && strcmp(cli_member(*status, "status"), "Completed") == 0)
        CS_TRY(download_artifact(h, &d, &done, err));
    if (cli_value(a, "receipt") != NULL)
        CS_TRY(cli_receipt_fetch(h, id, cli_value(a, "receipt"), err));
    return CS_OK;
}

static int wait_for_created(const struct cli_args *a, struct cli_http *h, const json_t *created,
                            long seconds)
{
    struct cs_err err = {0};
    json_t *status = NULL;
    const char *id = cli_member(created, "signingRequestId");
    if (!cli_wants_json(a)) { /* whatever happens to the waiting, this is its name */
        fprintf(stderr, "%s\n", id);
        print_link(created);
    }
    err.rc = follow(a, h, id, seconds, &status, &err);
    if (err.rc == CS_OK)
        return finish(a, &err, status, print_status);
    json_decref(status);
    return cli_fail_with_request(a, &err, id);
}

static int run_submit(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) created = NULL;
    struct cs_err err = {0};
    long seconds = 0;
    const bool wait =
        cli_switch(a, "wait") || cli_value(a, "output") != NULL || cli_value(a, "receipt") != NULL;
    err.rc = prepare(a, &seconds, &err);
    if (err.rc == CS_OK)
        err.rc = cli_http_open_within(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = submission_send(a, h, &created, &err);
    if (err.rc == CS_OK && wait)
        return wait_for_created(a, h, created, seconds);
    return finish(a, &err, CS_STEAL(created), print_created);
}

/* --- one request ------------------------------------------------------------------------------ */

static int run_status(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    struct cs_err err = {0};
    json_t *j = NULL;
    err.rc = open_for_request(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = waiting_status(h, cli_word(a), &j, &err);
    const int status = finish(a, &err, j, print_status);
    return err.rc == CS_OK ? CLI_DONE : status; /* asked, answered: whatever it is */
}

static int run_wait(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    struct cs_err err = {0};
    json_t *j = NULL;
    long seconds = 0;
    err.rc = prepare(a, &seconds, &err);
    if (err.rc == CS_OK)
        err.rc = open_for_request(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = follow(a, h, cli_word(a), seconds, &j, &err);
    return finish(a, &err, j, print_status);
}

static void print_nothing(const json_t *j)
{
    (void)j;
}

static int run_download(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    struct cs_err err = {0};
    struct downloaded done;
    struct download d = {.id = cli_word(a),
                         .what = cli_switch(a, "unsigned") ? "UnsignedArtifact" : "SignedArtifact",
                         .quiet = cli_wants_json(a)};
    json_t *j = NULL;
    err.rc = cli_need(a, "output", &d.path, &err);
    if (err.rc == CS_OK)
        err.rc = preflight_output(a, "output", &err);
    if (err.rc == CS_OK)
        err.rc = open_for_request(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = download_artifact(h, &d, &done, &err);
    if (err.rc == CS_OK)
        j = json_pack("{s:o,s:s,s:o,s:I,s:s}", "signingRequestId", cli_json_path(d.id), "artifact",
                      d.what, "file", cli_json_path(d.path), "size", (json_int_t)done.size,
                      "sha256", done.sha256);
    return finish(a, &err, j, print_nothing);
}

static void print_done(const json_t *j)
{
    puts(cli_member(j, "status")[0] != '\0' ? cli_member(j, "status") : "done");
}

/* Of the mail's link, or the link itself. */
static const char *link_token(const struct cli_args *a)
{
    const char *link = cli_value(a, "link");
    const char *hash = link == NULL ? NULL : strchr(link, '#');
    return hash == NULL ? link : hash + 1;
}

static int act(const struct cli_args *a, const char *route)
{
    CS_AUTO(cli_http) h = NULL;
    struct cs_err err = {0};
    char url[128];
    const char *comment = cli_value(a, "comment");
    json_t *answer = NULL;
    CS_AUTO(json_t) body = json_pack("{s:s,s:s*,s:s*}", "comment", comment == NULL ? "" : comment,
                                     "token", link_token(a), "code", cli_value(a, "code"));
    err.rc = cs_strf(url, sizeof(url), &err, "/SigningRequests/%s/%s", cli_word(a), route);
    if (err.rc == CS_OK)
        err.rc = open_for_request(a, &h, &err);
    const struct cli_request q = {.method = "POST", .path = url, .json = body, .out_fd = -1};
    if (err.rc == CS_OK)
        err.rc = cli_http_json(h, &q, &answer, &err);
    if (err.rc == CS_OK && !cli_wants_json(a))
        printf("%s: ", cli_word(a));
    const int status = finish(a, &err, answer, print_done);
    return err.rc == CS_OK ? CLI_DONE : status; /* it did what it was told, a denial too */
}

static int run_approve(const struct cli_args *a)
{
    return act(a, "Approve");
}

static int run_deny(const struct cli_args *a)
{
    return act(a, "Deny");
}

static int run_cancel(const struct cli_args *a)
{
    return act(a, "Cancel");
}

static int run_resend(const struct cli_args *a)
{
    return act(a, "Resend");
}

static int run_resubmit(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    struct cs_err err = {0};
    json_t *made = NULL;
    const char *policy = NULL;
    const char *description = cli_value(a, "description");
    err.rc = cli_need(a, "policy", &policy, &err);
    const char *const fields[] = {"OriginalSigningRequestId",
                                  cli_word(a),
                                  "SigningPolicySlug",
                                  policy,
                                  description == NULL ? NULL : "Description",
                                  description,
                                  NULL};
    const struct cli_request q = {
        .method = "POST", .path = "/SigningRequests/Resubmit", .fields = fields, .out_fd = -1};
    if (err.rc == CS_OK)
        err.rc = cli_http_open_within(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = cli_http_json(h, &q, &made, &err);
    return finish(a, &err, made, print_created);
}

static void print_list(const json_t *j)
{
    const json_t *r = NULL;
    size_t i = 0;
    json_array_foreach(json_object_get(j, "signingRequests"), i, r)
    {
        printf("%s  %s  %-20s %s/%s  ", cli_member(r, "submittedAt"),
               cli_member(r, "signingRequestId"), cli_member(r, "status"),
               cli_member(r, "projectSlug"), cli_member(r, "signingPolicySlug"));
        cli_print_escaped(cli_member(r, "fileName"));
        putchar('\n');
    }
}

/* Each filter as it was typed: the gateway says what is wrong with one. */
static enum cs_rc list_url(const struct cli_args *a, struct cs_buf *url, struct cs_err *err)
{
    static const struct {
        const char *flag;
        const char *name;
    } filters[] = {{"sha256", "sha256"},
                   {"before", "cursor"},
                   {"status", "status"},
                   {"project", "projectSlug"},
                   {"policy", "signingPolicySlug"},
                   {"certificate", "certificateSlug"},
                   {"submitter", "submitter"},
                   {"name", "fileName"},
                   {"from", "from"},
                   {"to", "to"}};
    CS_TRY(cs_buf_add_str(url, "/SigningRequests?", err));
    if (cli_switch(a, "waiting"))
        CS_TRY(cs_buf_add_str(url, "waitsFor=me&", err));
    for (size_t i = 0; i < sizeof(filters) / sizeof(filters[0]); i++) {
        const char *value = cli_value(a, filters[i].flag);
        if (value == NULL)
            continue;
        CS_TRY(cs_buf_addf(url, err, "%s=", filters[i].name));
        CS_TRY(cli_http_escape(value, url, err));
        CS_TRY(cs_buf_add_str(url, "&", err));
    }
    return cs_buf_cstr(url) != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "no memory");
}

static int run_list(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    struct cs_err err = {0};
    json_t *j = NULL;
    const char *sha256 = cli_value(a, "sha256");
    CS_AUTO_BUF url = CS_BUF_INIT(URL_ROOM);
    if (sha256 != NULL && strspn(sha256, "0123456789abcdefABCDEF") != 64)
        err.rc = cli_usage_error(&err, "--sha256: 64 hexadecimal digits are expected");
    if (err.rc == CS_OK)
        err.rc = list_url(a, &url, &err);
    if (err.rc == CS_OK)
        err.rc = cli_http_open_within(a, &h, &err);
    const struct cli_request q = {.method = "GET", .path = (const char *)url.ptr, .out_fd = -1};
    if (err.rc == CS_OK)
        err.rc = cli_http_json(h, &q, &j, &err);
    return finish(a, &err, j, print_list);
}

/* --- sign-hash -------------------------------------------------------------------------------- */

static enum cs_rc hash_body(const struct cli_args *a, const char *hex, json_t **out,
                            struct cs_err *err)
{
    static const char *const oids[] = {"2.16.840.1.101.3.4.2.1", "2.16.840.1.101.3.4.2.2",
                                       "2.16.840.1.101.3.4.2.3"};
    uint8_t hash[64];
    const size_t n = strlen(hex) / 2;
    const char *project = NULL;
    const char *policy = NULL;
    if ((n != 32 && n != 48 && n != 64) || cs_hex_decode(hex, hash, n, NULL) != CS_OK)
        return cli_usage_error(
            err, "'%.40s' is not a SHA-256, SHA-384 or SHA-512 hash in hexadecimal", hex);
    CS_TRY(cli_need(a, "project", &project, err));
    CS_TRY(cli_need(a, "policy", &policy, err));
    CS_AUTO_STR encoded = cs_base64_encode(hash, n);
    *out = json_pack("{s:s,s:s,s:s,s:s,s:s,s:s}", "ProjectSlug", project, "SigningPolicySlug",
                     policy, "SignatureAlgorithm", cli_value(a, "algorithm"), "RsaHashAlgorithm",
                     oids[n / 16 - 2], "EcdsaSignatureFormat", cli_value(a, "ecdsa-format"),
                     "Base64EncodedHash", encoded);
    return *out != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "no memory");
}

static enum cs_rc write_signature(const char *path, const char *base64, struct cs_err *err)
{
    CS_AUTO_BUF raw = CS_BUF_INIT(4096);
    CS_TRY(cs_base64_decode(base64, strlen(base64), &raw, err));
    return cs_file_write_atomic(path, raw.ptr, raw.len, 0644, err);
}

static void print_signature(const json_t *j)
{
    puts(cli_member(j, "signature"));
}

static int run_sign_hash(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    CS_AUTO(json_t) body = NULL;
    struct cs_err err = {0};
    const char *out = cli_value(a, "output");
    json_t *answer = NULL;
    err.rc = hash_body(a, cli_word(a), &body, &err);
    if (err.rc == CS_OK)
        err.rc = preflight_output(a, "output", &err);
    if (err.rc == CS_OK)
        err.rc = cli_http_open_within(a, &h, &err);
    const struct cli_request q = {
        .method = "POST", .path = "/SigningRequests/SignHash", .json = body, .out_fd = -1};
    if (err.rc == CS_OK)
        err.rc = cli_http_json(h, &q, &answer, &err);
    if (err.rc == CS_OK && out != NULL)
        err.rc = write_signature(out, cli_member(answer, "signature"), &err);
    return finish(a, &err, answer, out != NULL ? print_nothing : print_signature);
}

/* --- the table -------------------------------------------------------------------------------- */

#define WAIT_FLAG                                                                                  \
    {                                                                                              \
        "timeout", CLI_VALUE, NULL, "3600",                                                        \
            "How long to wait: seconds, or 90s, 30m, 24h, 7d. An unreachable gateway is given up " \
            "within it, and after 120 s at the latest."                                            \
    }
#define REACH_FLAG                                                                                 \
    {                                                                                              \
        "timeout", CLI_VALUE, NULL, "120",                                                         \
            "Seconds within which an unreachable gateway is given up; 120 at most."                \
    }
#define RESULT_FLAGS                                                                               \
    {"output", CLI_VALUE, NULL, NULL, "(-o) Write the signed file here; waits for it."},           \
    {                                                                                              \
        "receipt", CLI_VALUE, NULL, NULL,                                                          \
            "Write the log's receipt of the request's end here; waits for it. `audit check` "      \
            "judges it."                                                                           \
    }

static const struct cli_flag submit_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"project", CLI_VALUE, "COUNTERSIGN_PROJECT", NULL, "The project's slug."},
    {"policy", CLI_VALUE, "COUNTERSIGN_POLICY", NULL, "The signing policy's slug."},
    {"configuration", CLI_VALUE, NULL, NULL,
     "The artifact configuration's slug; the project's default without it."},
    {"description", CLI_VALUE, NULL, NULL, "A sentence for the approvers."},
    {"param", CLI_LIST, NULL, NULL, "NAME=VALUE: a parameter of the artifact configuration."},
    {"origin", CLI_LIST, NULL, NULL,
     "NAME=VALUE, such as RepositoryData.CommitId=...: where it comes from. It goes before the "
     "same line of the CI system."},
    {"find-origin", CLI_EITHER, "COUNTERSIGN_FIND_ORIGIN", NULL,
     "Repository, branch, commit and build are taken from the CI system's variables; =false sends "
     "only --origin. Unless it is said: yes, but not with --idempotency-key."},
    {"build-settings", CLI_VALUE, NULL, NULL,
     "A file that the build was configured with, up to 4 MB; it is kept with the request."},
    {"cancel-after", CLI_VALUE, NULL, NULL,
     "Seconds after which the gateway cancels the request when it is not finished."},
    {"build-name", CLI_VALUE, "COUNTERSIGN_BUILD_NAME", NULL,
     "What makes two runs the same build, such as the commit; without it the CI system says."},
    {"idempotency-key", CLI_VALUE, NULL, NULL,
     "The same key finds the same request again; without it, the same build does."},
    {"wait", CLI_SWITCH, NULL, NULL, "Wait until the request is finished."},
    RESULT_FLAGS,
    WAIT_FLAG,
    CLI_FLAGS_END_ADVISING(SUBMISSION_ONE_FILE)};
static const struct cli_flag request_flags[] = {CLI_GATEWAY_FLAGS, REACH_FLAG, CLI_FLAGS_END};
static const struct cli_flag wait_flags[] = {CLI_GATEWAY_FLAGS, RESULT_FLAGS, WAIT_FLAG,
                                             CLI_FLAGS_END};
static const struct cli_flag download_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"output", CLI_VALUE, NULL, NULL, "(-o) Where the file goes; it appears complete or not."},
    {"unsigned", CLI_SWITCH, NULL, NULL, "The file as it was submitted."},
    REACH_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag receipt_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"output", CLI_VALUE, NULL, NULL, "(-o) Where the receipt goes."},
    REACH_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag action_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"comment", CLI_VALUE, NULL, NULL, "A sentence why."},
    REACH_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag resubmit_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"policy", CLI_VALUE, "COUNTERSIGN_POLICY", NULL, "The slug of the signing policy."},
    {"description", CLI_VALUE, NULL, NULL, "A sentence for the approvers."},
    REACH_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag vote_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"comment", CLI_VALUE, NULL, NULL, "A sentence why."},
    {"link", CLI_VALUE, NULL, NULL, "The link of the mail, where the policy wants its code, too."},
    {"code", CLI_VALUE, NULL, NULL, "The code of the mail that says the same."},
    REACH_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag list_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"sha256", CLI_VALUE, NULL, NULL, "Only requests of the artifact with this digest."},
    {"before", CLI_VALUE, NULL, NULL, "The cursor 'next' of the page before."},
    {"waiting", CLI_SWITCH, NULL, NULL, "What waits for your decision, the least time first."},
    {"status", CLI_VALUE, NULL, NULL,
     "InProgress, WaitingForApproval, Completed, Failed, Denied or Canceled; several with commas."},
    {"project", CLI_VALUE, NULL, NULL, "Only of this project."},
    {"policy", CLI_VALUE, NULL, NULL, "Only under signing policies of this name."},
    {"certificate", CLI_VALUE, NULL, NULL,
     "Only under signing policies that use this certificate now."},
    {"submitter", CLI_VALUE, NULL, NULL, "Only of this user; me: your own."},
    {"name", CLI_VALUE, NULL, NULL, "Only files whose name has words that begin so."},
    {"from", CLI_VALUE, NULL, NULL, "Submitted on this day (2026-12-31) or later."},
    {"to", CLI_VALUE, NULL, NULL, "Submitted on this day or earlier."},
    REACH_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag hash_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"project", CLI_VALUE, "COUNTERSIGN_PROJECT", NULL, "The project's slug."},
    {"policy", CLI_VALUE, "COUNTERSIGN_POLICY", NULL, "The signing policy's slug."},
    {"algorithm", CLI_VALUE, NULL, "RsaPkcs1", "RsaPkcs1, RsaPss or Ecdsa."},
    {"ecdsa-format", CLI_VALUE, NULL, "Asn1", "Asn1 or Ieee."},
    {"output", CLI_VALUE, NULL, NULL, "(-o) Write the raw signature here."},
    REACH_FLAG,
    CLI_FLAGS_END};

const struct cli_command cli_requests[] = {
    {"submit", "Sends a file to be signed.", "FILE", submit_flags, run_submit},
    {"status", "Shows a signing request.", "ID", request_flags, run_status},
    {"wait", "Waits until a signing request is finished.", "ID", wait_flags, run_wait},
    {"download", "Fetches the signed file.", "ID", download_flags, run_download},
    {"receipt", "Fetches the log's proof that a request's end is in it.", "ID", receipt_flags,
     cli_receipt_run},
    {"requests", "Lists signing requests, newest first.", CLI_ANY_WORDS, list_flags, run_list},
    {"requests resend", "Sends the mails of a waiting request again.", "ID", action_flags,
     run_resend},
    {"requests resubmit",
     "Submits the file of a request once more, under this signing policy: what was tried out is "
     "released.",
     "ID", resubmit_flags, run_resubmit},
    {"approve", "Approves a signing request as yourself: signed in, or by your own token.", "ID",
     vote_flags, run_approve},
    {"deny", "Denies one in the same way.", "ID", vote_flags, run_deny},
    {"cancel", "Cancels a signing request.", "ID", action_flags, run_cancel},
    {"sign-hash", "Signs a bare hash.", "HEX", hash_flags, run_sign_hash},
    {NULL, NULL, NULL, NULL, NULL}};
