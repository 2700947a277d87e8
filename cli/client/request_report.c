/* Turns status documents into the lines of a build log.
 * SPDX-License-Identifier: Apache-2.0 */
#include "request_report.h"

#include "base/str.h"
#include "codec/json_members.h"
#include "output.h"
#include "warnings.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum { MAX_NAMES = 8, FIELD = 1024 };

static void append(char line[REPORT_LINE], const char *fmt, ...) CS_PRINTF(2, 3);
static void append(char line[REPORT_LINE], const char *fmt, ...)
{
    va_list ap;
    const size_t n = strlen(line);
    va_start(ap, fmt);
    if (vsnprintf(line + n, REPORT_LINE - n, fmt, ap) < 0)
        line[n] = '\0';
    va_end(ap);
    cs_utf8_mend(line);
}

/* Appends 'before' and a string member, unless the member is missing or empty. */
static void append_member(char line[REPORT_LINE], const char *before, const json_t *j,
                          const char *name)
{
    char text[FIELD];
    if (*cli_member(j, name) != '\0')
        append(line, "%s%s", before, cli_escape(cli_member(j, name), text, sizeof(text)));
}

static void append_user(char line[REPORT_LINE], const char *before, const json_t *user)
{
    char text[CLI_USER_TEXT];
    if (*cli_user_text(user, text) != '\0')
        append(line, "%s%s", before, text);
}

static bool is_denial(const json_t *decision)
{
    return strcmp(cli_member(decision, "decision"), "deny") == 0;
}

static const json_t *decisions_of(const json_t *status)
{
    return json_object_get(json_object_get(status, "approvals"), "given");
}

static void report_decisions(struct request_report *r, const json_t *status)
{
    const json_t *given = decisions_of(status);
    for (; r->decisions < json_array_size(given); r->decisions++) {
        char line[REPORT_LINE] = "";
        const json_t *decision = json_array_get(given, r->decisions);
        append(line, "%s", is_denial(decision) ? "Denied" : "Approved");
        append_user(line, " by ", decision);
        append_member(line, ": ", decision, "comment");
        progress_line(&r->progress, line);
    }
}

static void describe_approval(const json_t *status, char line[REPORT_LINE])
{
    const json_t *approvals = json_object_get(status, "approvals");
    const json_t *asked = json_object_get(approvals, "asked");
    const json_int_t required = cs_json_integer(approvals, "required");
    const size_t n = json_array_size(asked);
    append(line, "Waiting for approval");
    if (required > 1)
        append(line, " (%zu of %lld given)", json_array_size(decisions_of(status)),
               (long long)required);
    for (size_t i = 0; i < n && i < MAX_NAMES; i++)
        append_user(line, i == 0 ? "; approvers: " : ", ", json_array_get(asked, i));
    if (n > MAX_NAMES)
        append(line, " and %zu more", n - MAX_NAMES);
}

static void describe_phase(const json_t *status, char line[REPORT_LINE])
{
    const char *state = cli_member(status, "workflowStatus");
    const json_t *frozen = json_object_get(status, "frozen");
    if (strcmp(state, "WaitingForApproval") == 0)
        describe_approval(status, line);
    else if (strcmp(state, "Submitted") == 0)
        append(line, "Checking the request");
    else if (strcmp(state, "QueuedForProcessing") == 0)
        append(line, "Queued for signing");
    else if (strcmp(state, "Processing") == 0)
        append(line, "Signing");
    else
        append_member(line, "Status: ", status, "workflowStatus");
    if (frozen != NULL) {
        append(line, "; frozen");
        append_member(line, " by ", frozen, "by");
        append_member(line, ": ", frozen, "reason");
    } else {
        append_member(line, "; delayed: ", json_object_get(status, "waiting"), "message");
    }
}

/* A terminal shows the queue position as it moves. A log gets one line per phase. */
static void report_phase(struct request_report *r, const json_t *status)
{
    char line[REPORT_LINE] = "";
    const json_t *queue = json_object_get(status, "queue");
    const json_t *eta = json_object_get(queue, "etaSeconds");
    describe_phase(status, line);
    const bool changed = strcmp(line, r->phase) != 0;
    const bool blocked =
        json_object_get(status, "frozen") != NULL || json_object_get(status, "waiting") != NULL;
    memcpy(r->phase, line, sizeof(line));
    if (queue != NULL)
        append(line, "; position %lld in the queue", (long long)cs_json_integer(queue, "position"));
    if (json_is_integer(eta))
        append(line, ", about %lld s", (long long)json_integer_value(eta));
    /* The reason for a block can be wider than the terminal, and could then not be overwritten. */
    if (r->progress.terminal && queue != NULL && !blocked)
        progress_update(&r->progress, line);
    else if (changed)
        progress_line(&r->progress, line);
}

static void report_result(struct request_report *r, const json_t *status)
{
    char line[REPORT_LINE] = "";
    const char *state = cli_member(status, "status");
    const json_t *failure = json_object_get(status, "failure");
    if (strcmp(state, "Completed") == 0) {
        append(line, "The request was signed");
    } else if (strcmp(state, "Denied") == 0) {
        append(line, "The request was denied");
    } else {
        append(line, "The request %s", strcmp(state, "Canceled") == 0 ? "was canceled" : "failed");
        append_user(line, " by ", json_object_get(status, "canceledBy"));
        append_member(line, ": ", failure, "message");
    }
    progress_line(&r->progress, line);
}

void request_report_init(struct request_report *r, bool quiet)
{
    *r = (struct request_report){.decisions = 0};
    progress_begin(&r->progress, "", quiet);
}

void request_report_update(struct request_report *r, const json_t *status)
{
    if (!r->warned && json_object_get(status, "warnings") != NULL) {
        progress_clear(&r->progress);
        cli_print_warnings(status);
        r->warned = true;
    }
    report_decisions(r, status);
    if (cs_json_is_true(status, "isFinalStatus"))
        report_result(r, status);
    else
        report_phase(r, status);
}

void request_report_done(struct request_report *r)
{
    progress_end(&r->progress);
}

void request_report_file(const struct download *d, const struct downloaded *file)
{
    char path[REPORT_LINE];
    char size[PROGRESS_SIZE];
    if (!d->quiet)
        fprintf(stderr, "Saved to:    %s (%s)\nSHA-256:     %s\n",
                cli_escape(d->path, path, sizeof(path)), progress_size(file->size, size),
                file->sha256);
}

void request_report_certificate(const json_t *status)
{
    static const struct {
        const char *label;
        const char *member;
    } rows[] = {{"Certificate: ", "subject"}, {"Thumbprint:  ", "sha1"}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char line[REPORT_LINE] = "";
        append_member(line, rows[i].label, json_object_get(status, "signingCertificate"),
                      rows[i].member);
        if (line[0] != '\0')
            fprintf(stderr, "%s\n", line);
    }
}
