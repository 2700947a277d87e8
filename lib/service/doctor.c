/* Runs a daemon's checks in child processes and prints their results; see doctor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "service/doctor.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_CHECKS = 32, POLL_MS = 20, MESSAGE_SIZE = 900, REMEDY_SIZE = 300, EXIT_TIME_MS = 1000 };

/* A check appends these records to a memory file, which the parent reads after the check's end. */
struct result {
    enum cs_doctor_status status;
    char name[32];
    char message[MESSAGE_SIZE];
    char remedy[REMEDY_SIZE];
};

struct cs_doctor {
    const char *daemon;
    const struct cs_doctor_check *check;
    int results;
    pid_t pid;
};

struct report {
    const char *daemon;
    json_t *checks; /* NULL: print text */
    bool failed;
};

/* Messages quote servers and file names, which must not break the line or control the terminal. */
static void copy_printable(char *out, size_t size, const char *text)
{
    CS_AUTO_BUF shown = CS_BUF_INIT(8 * MESSAGE_SIZE);
    cs_ignore(cs_text_show(&shown, text, strlen(text), NULL), "a long text is cut");
    const char *printable = cs_buf_cstr(&shown);
    cs_str_cut(out, size, printable == NULL ? "" : printable);
}

const char *cs_doctor_daemon(const struct cs_doctor *d)
{
    return d->daemon;
}

void cs_doctor_report(struct cs_doctor *d, const char *name, enum cs_doctor_status status,
                      const char *remedy, const char *fmt, ...)
{
    struct result r = {.status = status};
    char message[MESSAGE_SIZE];
    va_list arguments;
    va_start(arguments, fmt);
    vsnprintf(message, sizeof(message), fmt, arguments);
    va_end(arguments);
    for (char *c = strchr(message, '\n'); c != NULL; c = strchr(c, '\n'))
        *c = ' ';
    cs_str_cut(r.name, sizeof(r.name), name);
    copy_printable(r.message, sizeof(r.message), message);
    copy_printable(r.remedy, sizeof(r.remedy),
                   status == CS_DOCTOR_OK || remedy == NULL ? "" : remedy);
    if (cs_fd_write_all(d->results, &r, sizeof(r), NULL) != CS_OK)
        _exit(1);
}

void cs_doctor_fail(struct cs_doctor *d, const char *name, const struct cs_err *err,
                    const char *remedy)
{
    cs_doctor_report(d, name, CS_DOCTOR_FAILED, remedy, "%s", err->msg);
}

/* The libraries log what the results report, so their lines appear only with log.level debug. */
static void run_in_child(struct cs_doctor *d, const struct cs_options *o)
{
    const bool debug = strcmp(cs_option_text(o, "log.level"), "debug") == 0;
    const int discard = open("/dev/null", O_WRONLY | O_CLOEXEC);
    if (!debug && discard >= 0)
        dup2(discard, STDERR_FILENO);
    dup2(STDERR_FILENO, STDOUT_FILENO);
    signal(SIGPIPE, SIG_IGN);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    d->check->run(d, o);
    _exit(0);
}

static bool start_check(struct cs_doctor *d, const struct cs_options *o)
{
    d->results = memfd_create("doctor", MFD_CLOEXEC);
    d->pid = d->results < 0 ? -1 : fork();
    if (d->pid == 0)
        run_in_child(d, o);
    return d->pid > 0;
}

static bool wait_until(pid_t pid, int64_t deadline_ms, int *status)
{
    while (waitpid(pid, status, WNOHANG) == 0) {
        if (cs_monotonic_ms() >= deadline_ms)
            return false;
        poll(NULL, 0, POLL_MS);
    }
    return true;
}

/* A process that is blocked on a dead network file system may outlast even SIGKILL. */
static void finish_check(struct cs_doctor *d, int64_t deadline_ms, int64_t timeout_ms)
{
    int status = 0;
    if (!wait_until(d->pid, deadline_ms, &status)) {
        kill(d->pid, SIGKILL);
        wait_until(d->pid, cs_monotonic_ms() + EXIT_TIME_MS, &status);
        cs_doctor_report(d, d->check->name, CS_DOCTOR_FAILED, d->check->remedy,
                         "the check did not finish within %g s (doctor.timeout)",
                         (double)timeout_ms / 1000);
    } else if (status != 0) {
        cs_doctor_report(d, d->check->name, CS_DOCTOR_FAILED,
                         "Run the command again with --log.level=debug.",
                         "the check crashed (wait status %d)", status);
    }
}

static void print_result(struct report *report, const struct result *r)
{
    static const char *const statuses[] = {"ok", "warning", "failed", "skipped"};
    report->failed = report->failed || r->status == CS_DOCTOR_FAILED;
    if (report->checks != NULL) {
        json_array_append_new(report->checks, json_pack("{s:s, s:s, s:s, s:s}", "name", r->name,
                                                        "status", statuses[r->status], "message",
                                                        r->message, "remedy", r->remedy));
        return;
    }
    printf("%-8s %-13s %s%s%s\n", r->status == CS_DOCTOR_FAILED ? "FAILED" : statuses[r->status],
           r->name, r->message, r->remedy[0] == '\0' ? "" : " -> ", r->remedy);
    (void)fflush(stdout);
}

static void print_results(struct report *report, const struct cs_doctor *d)
{
    struct result r;
    for (uint64_t at = 0; cs_fd_pread_full(d->results, &r, sizeof(r), at, NULL) == CS_OK;
         at += sizeof(r))
        print_result(report, &r);
}

static int finish_report(struct report *report)
{
    if (report->checks != NULL) {
        json_t *document = json_pack("{s:s, s:b, s:o}", "daemon", report->daemon, "ok",
                                     !report->failed, "checks", report->checks);
        json_dumpf(document, stdout, JSON_INDENT(2));
        json_decref(document);
        printf("\n");
    }
    return report->failed ? 1 : 0;
}

int cs_doctor_run(const char *daemon, const struct cs_doctor_check *const checks[],
                  const struct cs_options *o, bool json)
{
    struct cs_doctor running[MAX_CHECKS];
    size_t n = 0;
    (void)fflush(stdout);
    for (; n < MAX_CHECKS && checks[n] != NULL; n++) {
        running[n] = (struct cs_doctor){.daemon = daemon, .check = checks[n]};
        if (!start_check(&running[n], o)) {
            fprintf(stderr, "countersign-%s: cannot start the check %s: %s\n", daemon,
                    checks[n]->name, strerror(errno));
            return 1;
        }
    }
    const int64_t timeout_ms = cs_option_number(o, "doctor.timeout");
    const int64_t deadline_ms = cs_monotonic_ms() + timeout_ms;
    struct report report = {.daemon = daemon, .checks = json ? json_array() : NULL};
    for (size_t i = 0; i < n; i++) {
        finish_check(&running[i], deadline_ms, timeout_ms);
        print_results(&report, &running[i]);
        cs_close_fd(&running[i].results);
    }
    return finish_report(&report);
}

int cs_doctor_report_problems(const char *daemon, const char *problems, bool json)
{
    struct report report = {.daemon = daemon, .checks = json ? json_array() : NULL, .failed = true};
    for (const char *line = problems; *line != '\0';) {
        char text[MESSAGE_SIZE];
        struct result r = {.status = CS_DOCTOR_FAILED,
                           .name = "configuration",
                           .remedy = "Correct the option; the other checks need it."};
        const size_t length = strcspn(line, "\n");
        snprintf(text, sizeof(text), "%.*s", (int)length, line);
        copy_printable(r.message, sizeof(r.message), text);
        print_result(&report, &r);
        line += length + (line[length] != '\0');
    }
    return finish_report(&report);
}
