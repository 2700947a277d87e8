/* Implements `countersign resign`, which resubmits selected signed files for signing with
 * another certificate.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/guard.h"
#include "base/str.h"
#include "cli.h"
#include "codec/json_members.h"
#include "crypto/hash.h"
#include "output.h"
#include "reports/audit_filter.h"
#include "resign_ids.h"
#include "resign_journal.h"
#include "resign_plan.h"
#include "resign_run.h"
#include "resign_select.h"
#include "tables/admin.h"

#include <stdio.h>
#include <string.h>

enum { DEFAULT_WAIT_S = 3600, MAX_WAIT_S = 30 * 86400, LIST = 64 << 20, PATH = 4096, TEXT = 2048 };

/* The state of one run of the command. */
struct run {
    const struct cli_args *args;
    struct resign_job job;
    struct resign_filter filter;
    json_t *selection; /* as stored in the journal */
    json_t *ids;
    json_t *policies;
    const char *to;
    size_t repeats; /* requests skipped as duplicates of the same file */
    char journal[PATH];
    bool resumed;
};

/* --- the selection ---------------------------------------------------------------------------- */

static enum cs_rc read_ids(const struct cli_args *a, json_t *ids, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(LIST);
    const char *file = cli_value(a, "ids");
    const char *const *words = NULL;
    const size_t n = cli_words(a, &words);
    for (size_t i = 0; i < n; i++)
        CS_TRY(resign_ids_read(cs_bytes_str(words[i]), ids, err));
    if (file == NULL)
        return CS_OK;
    if (cs_file_read(strcmp(file, "-") == 0 ? "/dev/stdin" : file, &text, err) != CS_OK)
        return cs_err_wrap(err, "--ids");
    if (resign_ids_read(cs_buf_view(&text), ids, err) != CS_OK)
        return cs_err_wrap(err, "--ids %.200s", file);
    return json_object_size(ids) > 0
               ? CS_OK
               : cli_usage_error(err, "--ids %.200s contains no request IDs", file);
}

static enum cs_rc read_times(const struct cli_args *a, struct resign_filter *f, struct cs_err *err)
{
    const char *since = cli_value(a, "since");
    const char *until = cli_value(a, "until");
    f->until_ms = INT64_MAX;
    if (since != NULL && audit_filter_time(since, false, &f->since_ms, err) != CS_OK)
        return cli_usage_error(
            err, "invalid --since '%.80s': expected a date, or a time such as 2026-01-31T12:00Z",
            since);
    if (until != NULL && audit_filter_time(until, true, &f->until_ms, err) != CS_OK)
        return cli_usage_error(
            err, "invalid --until '%.80s': expected a date, or a time such as 2026-01-31T12:00Z",
            until);
    return f->since_ms <= f->until_ms
               ? CS_OK
               : cli_usage_error(err, "--until %s is before --since %s", until, since);
}

/* Collects the options that identify this selection. */
static enum cs_rc name_selection(struct run *r, struct cs_err *err)
{
    static const char *const names[] = {"certificate", "project", "policy",     "since",
                                        "until",       "to",      "description"};
    char hex[2 * CS_SHA256_SIZE + 1];
    r->selection = json_pack("{s:s}", "organization", cli_http_organization(r->job.line.h));
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        const char *value = cli_value(r->args, names[i]);
        if (value != NULL)
            json_object_set_new(r->selection, names[i], json_string(value));
    }
    if (r->filter.ids == NULL)
        return CS_OK;
    char *text = json_dumps(r->ids, JSON_SORT_KEYS | JSON_COMPACT);
    if (text == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_sha256_hex(text, strlen(text), hex);
    free(text);
    json_object_set_new(r->selection, "ids",
                        json_sprintf("(%zu requests, %.8s)", json_object_size(r->ids), hex));
    return CS_OK;
}

/* Derives a name such as resign-release-1a2b3c4d.journal, so that the same options find it
 * again. */
static enum cs_rc name_journal(struct run *r, struct cs_err *err)
{
    char hex[2 * CS_SHA256_SIZE + 1];
    const char *given = cli_value(r->args, "journal");
    if (given != NULL)
        return cs_strf(r->journal, sizeof(r->journal), err, "%s", given);
    char *text = json_dumps(r->selection, JSON_SORT_KEYS | JSON_COMPACT);
    if (text == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_sha256_hex(text, strlen(text), hex);
    free(text);
    const char *slug = r->filter.certificate;
    return cs_strf(r->journal, sizeof(r->journal), err, "resign-%.100s-%.8s.journal",
                   slug != NULL && cs_slug_valid(slug) ? slug : "selection", hex);
}

static enum cs_rc read_selection(struct run *r, struct cs_err *err)
{
    const struct cli_args *a = r->args;
    struct resign_filter *f = &r->filter;
    r->ids = json_object();
    f->certificate = cli_value(a, "certificate");
    f->project = cli_value(a, "project");
    f->policy = cli_value(a, "policy");
    r->to = cli_value(a, "to");
    CS_TRY(read_ids(a, r->ids, err));
    CS_TRY(read_times(a, f, err));
    if (json_object_size(r->ids) > 0)
        f->ids = r->ids;
    const bool filtered = f->certificate != NULL || f->project != NULL || f->policy != NULL;
    if (f->ids != NULL && (filtered || f->since_ms != 0 || f->until_ms != INT64_MAX))
        return cli_usage_error(err, "request IDs cannot be combined with --certificate, --project, "
                                    "--policy, --since or --until");
    return f->ids != NULL || filtered
               ? CS_OK
               : cli_usage_error(err, "specify what to sign again: --certificate SLUG (everything "
                                      "that it signed), --project, --policy, or request IDs");
}

/* --- the plan --------------------------------------------------------------------------------- */

static enum cs_rc get_policies(struct run *r, struct cs_err *err)
{
    const struct cli_request q = {.method = "GET", .path = "/SigningPolicies", .out_fd = -1};
    return resign_call(&r->job.line, &q, &r->policies, NULL, err);
}

static enum cs_rc make_plan(struct run *r, struct cs_err *err)
{
    CS_AUTO(json_t) rows = NULL;
    CS_TRY(resign_select_requests(&r->job.line, &r->filter, &rows, err));
    CS_TRY(resign_items(rows, &r->job.items, &r->repeats, err));
    if (json_object_size(r->job.items) == 0)
        return cs_err_code(err, CS_INVALID, "resign.nothing",
                           "no signed request matches the selection; list them with 'countersign "
                           "requests --status Completed'");
    CS_TRY(resign_targets(r->job.items, r->policies, r->to, r->filter.certificate, err));
    return resign_check_items(&r->job.line, r->job.items, err);
}

/* Rejects a journal whose policies have changed certificates since it was written. */
static enum cs_rc check_certificates(const struct run *r, struct cs_err *err)
{
    const char *id = NULL;
    json_t *item = NULL;
    json_object_foreach(r->job.items, id, item)
    {
        const json_t *p =
            resign_policy(r->policies, cli_member(item, "project"), cli_member(item, "policy"));
        const char *now = cli_member(json_object_get(p, "certificate"), "slug");
        if (strcmp(cli_member(item, "state"), RESIGN_PLANNED) == 0 &&
            strcmp(now, cli_member(item, "certificate")) != 0)
            return cs_err_code(err, CS_CONFLICT, "resign.journal",
                               "the journal %s was created when %s/%s signed with '%s', but the "
                               "policy now signs with '%s'; use --journal with a new file name",
                               r->journal, cli_member(item, "project"), cli_member(item, "policy"),
                               cli_member(item, "certificate"), now);
    }
    return CS_OK;
}

/* --- output ----------------------------------------------------------------------------------- */

static size_t count(json_t *items, const char *state)
{
    size_t n = 0;
    const char *id = NULL;
    json_t *item = NULL;
    json_object_foreach(items, id, item)
    {
        n += strcmp(cli_member(item, "state"), state) == 0;
    }
    return n;
}

/* Prints one line per policy, such as "12 files to sign under hello/release-signing, with
 * certificate release-2: 1 approval, by ...". */
static enum cs_rc print_targets(const struct run *r, FILE *to, struct cs_err *err)
{
    CS_AUTO(json_t) files = json_object(); /* project/policy -> number of files */
    const char *id = NULL;
    json_t *item = NULL;
    char text[TEXT];
    json_object_foreach(r->job.items, id, item)
    {
        if (strcmp(cli_member(item, "state"), RESIGN_PLANNED) != 0)
            continue;
        CS_TRY(cs_strf(text, sizeof(text), err, "%s/%s", cli_member(item, "project"),
                       cli_member(item, "policy")));
        json_object_set_new(files, text, json_integer(cs_json_integer(files, text) + 1));
    }
    json_object_foreach(files, id, item)
    {
        const char *slash = strchr(id, '/');
        char project[128];
        CS_TRY(cs_strf(project, sizeof(project), err, "%.*s", (int)(slash - id), id));
        const json_t *p = resign_policy(r->policies, project, slash + 1);
        CS_TRY(resign_approvals(p, text, sizeof(text), err));
        fprintf(to, "%lld file%s to sign under %s, with certificate %s: %s\n",
                (long long)json_integer_value(item), json_integer_value(item) == 1 ? "" : "s", id,
                cli_member(json_object_get(p, "certificate"), "slug"), text);
    }
    return CS_OK;
}

static void print_item(const json_t *item)
{
    const char *request = cli_member(item, "request");
    const char *why = cli_member(item, "message");
    printf("%s  %-36s  %-18s  ", cli_member(item, "original"), request[0] == '\0' ? "-" : request,
           cli_member(item, "state"));
    cli_print_escaped(cli_member(item, "output")[0] != '\0' ? cli_member(item, "output")
                                                            : cli_member(item, "fileName"));
    if (why[0] != '\0') {
        fputs(": ", stdout);
        cli_print_escaped(why);
    }
    putchar('\n');
}

static void print_table(const struct run *r)
{
    const char *id = NULL;
    json_t *item = NULL;
    printf("%-36s  %-36s  %-18s  %s\n", "ORIGINAL", "NEW REQUEST", "STATE", "FILE");
    json_object_foreach(r->job.items, id, item) print_item(item);
    printf("%zu files: %zu signed", json_object_size(r->job.items),
           count(r->job.items, "Completed"));
    static const char *const states[][2] = {{"InProgress", "in progress"},
                                            {"WaitingForApproval", "waiting for approval"},
                                            {"Denied", "denied"},
                                            {"Canceled", "canceled"},
                                            {"Failed", "failed"},
                                            {RESIGN_PLANNED, "to be submitted"},
                                            {RESIGN_NOT_SUBMITTED, "not submitted"}};
    for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
        const size_t n = count(r->job.items, states[i][0]);
        if (n > 0)
            printf(", %zu %s", n, states[i][1]);
    }
    putchar('\n');
    if (count(r->job.items, "Denied") + count(r->job.items, "Canceled") +
            count(r->job.items, "Failed") >
        0)
        puts("Use --retry to resubmit the requests that were denied, canceled or failed");
    if (r->repeats > 0)
        printf("%zu more request%s skipped: the same files are already listed\n", r->repeats,
               r->repeats == 1 ? " was" : "s were");
}

static void print_json(const struct run *r, bool dry)
{
    json_t *list = json_array();
    const char *id = NULL;
    json_t *item = NULL;
    json_object_foreach(r->job.items, id, item) json_array_append(list, item);
    json_t *j = json_pack("{s:o}", "requests", list);
    if (!dry)
        json_object_set_new(j, "journal", json_string(r->journal));
    cli_print_json(j);
}

/* Returns the exit status of the worst outcome. */
static int exit_of(const struct run *r, bool timed_out)
{
    json_t *items = r->job.items;
    if (count(items, "Failed") + count(items, RESIGN_NOT_SUBMITTED) > 0)
        return CLI_FAILED;
    if (count(items, "Denied") + count(items, "Canceled") > 0)
        return CLI_DENIED;
    return timed_out ? CLI_TIMED_OUT : CLI_DONE;
}

static int print_result(const struct run *r, bool dry, bool timed_out)
{
    if (cli_wants_json(r->args))
        print_json(r, dry);
    else
        print_table(r);
    return exit_of(r, timed_out);
}

/* --- the command ------------------------------------------------------------------------------ */

static enum cs_rc open_journal(struct run *r, struct cs_err *err)
{
    CS_TRY(name_journal(r, err));
    CS_TRY(resign_journal_open(r->journal, r->selection, &r->job.journal, &r->job.items, err));
    r->resumed = r->job.items != NULL;
    return r->resumed ? check_certificates(r, err) : CS_OK;
}

static enum cs_rc begin(struct run *r, struct cs_err *err)
{
    const bool quiet = cli_wants_json(r->args);
    if (!r->resumed) {
        CS_TRY(make_plan(r, err));
        CS_TRY(resign_journal_begin(r->journal, r->selection, r->job.items, &r->job.journal, err));
    }
    if (quiet)
        return CS_OK;
    fprintf(stderr, "%s %s: if this is interrupted, run the same command to resume\n",
            r->resumed ? "resuming from" : "journal:", r->journal);
    return print_targets(r, stderr, err);
}

static enum cs_rc prepare(struct run *r, struct cs_err *err)
{
    r->job.line.p.quiet = cli_wants_json(r->args);
    r->job.description = cli_value(r->args, "description");
    r->job.directory = cli_value(r->args, "output-directory");
    CS_TRY(read_selection(r, err));
    CS_TRY(cli_http_open(r->args, &r->job.line.h, err));
    CS_TRY(name_selection(r, err));
    if (r->job.directory != NULL)
        CS_TRY(cs_mkdir_p(r->job.directory, 0777, err));
    return get_policies(r, err);
}

static enum cs_rc submit_and_follow(struct run *r, long seconds, struct cs_err *err)
{
    CS_TRY(open_journal(r, err));
    CS_TRY(begin(r, err));
    CS_TRY(resign_submit(&r->job, cli_switch(r->args, "retry"), err));
    return resign_follow(&r->job, seconds, err);
}

static int run(struct run *r)
{
    struct cs_err err = {0};
    const bool dry = cli_switch(r->args, "dry-run");
    const bool wait = cli_switch(r->args, "wait") || cli_value(r->args, "output-directory") != NULL;
    long seconds = DEFAULT_WAIT_S;
    err.rc = cli_seconds(r->args, "timeout", MAX_WAIT_S, &seconds, &err);
    if (err.rc == CS_OK)
        err.rc = prepare(r, &err);
    if (err.rc == CS_OK)
        err.rc = dry ? make_plan(r, &err) : submit_and_follow(r, wait ? seconds : 0, &err);
    progress_end(&r->job.line.p);
    const bool timed_out = err.rc == CS_CONFLICT && strcmp(err.code, CLI_TIMEOUT_CODE) == 0;
    if (err.rc != CS_OK && !timed_out)
        return cli_fail(r->args, &err);
    if (timed_out)
        fprintf(stderr, "countersign: %s\n", err.msg);
    if (dry && !cli_wants_json(r->args))
        cs_ignore(print_targets(r, stdout, &err), "the table lists everything");
    return print_result(r, dry, timed_out);
}

int resign_run_command(const struct cli_args *a)
{
    struct run r = {.args = a};
    const int status = run(&r);
    resign_journal_close(r.job.journal);
    cli_http_close(r.job.line.h);
    json_decref(r.job.items);
    json_decref(r.selection);
    json_decref(r.ids);
    json_decref(r.policies);
    return status;
}
