/* Runs the doctor command of each configured daemon, and prints all results; see doctor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/doctor.h"

#include "base/install_paths.h"
#include "base/str.h"
#include "doctor/process.h"
#include "doctor/sample.h"
#include "output.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_ROLES = 128, PASSWD_BUFFER = 16384, TEXT_SIZE = 2048 };

static const struct {
    const char *daemon;
    const char *pattern; /* of its configuration files */
} daemons[] = {{"gateway", "gateway.yaml"},   {"scheduler", "scheduler.yaml"},
               {"notifier", "notifier.yaml"}, {"auditor", "auditor.yaml"},
               {"signer", "signer.yaml"},     {"signer", "signer-*.yaml"},
               {"keyd", "keyd.yaml"},         {"keyd", "keyd-*.yaml"}};

struct role {
    const char *daemon;
    char name[NAME_MAX + 1]; /* the configuration file's name without ".yaml" */
    struct doctor_process process;
    struct cs_err error; /* why there is no result */
};

struct report {
    const struct cli_args *args;
    json_t *checks;
    size_t failed;
    size_t warnings;
};

static enum cs_rc find_roles(const char *directory, struct role roles[MAX_ROLES], size_t *n,
                             struct cs_err *err)
{
    struct dirent **entries = NULL;
    const int count = scandir(directory, &entries, NULL, alphasort);
    if (count < 0)
        return cli_usage_error(err, "cannot read %s: %s; name the directory with --directory",
                               directory, strerror(errno));
    for (size_t k = 0; k < sizeof(daemons) / sizeof(daemons[0]); k++) {
        for (int i = 0; i < count && *n < MAX_ROLES; i++) {
            const char *file = entries[i]->d_name;
            if (fnmatch(daemons[k].pattern, file, 0) != 0)
                continue;
            struct role *r = &roles[(*n)++];
            r->daemon = daemons[k].daemon;
            snprintf(r->name, sizeof(r->name), "%.*s", (int)(strlen(file) - strlen(".yaml")), file);
            cs_utf8_mend(r->name);
        }
    }
    for (int i = 0; i < count; i++)
        free(entries[i]);
    free(entries);
    if (*n == 0)
        return cli_usage_error(err,
                               "%s has no daemon's configuration file, such as gateway.yaml; name "
                               "the directory with --directory",
                               directory);
    return CS_OK;
}

/* A daemon's user has the name of its program. Without such a user, the checks run as root. */
static enum cs_rc start_role(const struct cli_args *args, const char *directory, struct role *r)
{
    char name[64];
    char program[PATH_MAX];
    char config[PATH_MAX];
    char buffer[PASSWD_BUFFER];
    struct passwd entry;
    struct passwd *user = NULL;
    CS_TRY(cs_strf(name, sizeof(name), &r->error, "countersign-%s", r->daemon));
    CS_TRY(cs_strf(config, sizeof(config), &r->error, "%s/%s.yaml", directory, r->name));
    CS_TRY(cs_install_program_path(name, program, sizeof(program), &r->error));
    if (geteuid() == 0 && !cli_switch(args, "current-user"))
        getpwnam_r(name, &entry, buffer, sizeof(buffer), &user);
    const char *const argv[] = {program, "--config", config, "doctor", "--json", NULL};
    return doctor_process_start(argv, environ, user, &r->process, &r->error);
}

static void add_result(struct report *report, const char *role, const json_t *check)
{
    char text[TEXT_SIZE];
    const char *status = cli_member(check, "status");
    const char *remedy = cli_member(check, "remedy");
    const bool failed = strcmp(status, "failed") == 0;
    report->failed += failed;
    report->warnings += strcmp(status, "warning") == 0;
    json_array_append_new(report->checks,
                          json_pack("{s:s, s:s, s:s, s:s, s:s}", "role", role, "name",
                                    cli_member(check, "name"), "status", status, "message",
                                    cli_member(check, "message"), "remedy", remedy));
    if (cli_wants_json(report->args))
        return;
    snprintf(text, sizeof(text), "%-8s %-15s %-13s %s%s%s", failed ? "FAILED" : status, role,
             cli_member(check, "name"), cli_member(check, "message"), *remedy == '\0' ? "" : " -> ",
             remedy);
    cs_utf8_mend(text);
    cli_print_escaped(text);
    printf("\n");
    (void)fflush(stdout);
}

/* Adds a result of this program. It is a failure if 'remedy' is not empty. */
static void add_own_result(struct report *report, const char *role, const char *name, char *message,
                           const char *remedy)
{
    cs_utf8_mend(message);
    CS_AUTO(json_t) check =
        json_pack("{s:s, s:s, s:s, s:s}", "name", name, "status", *remedy == '\0' ? "ok" : "failed",
                  "message", message, "remedy", remedy);
    add_result(report, role, check);
}

static void finish_role(struct report *report, struct role *r)
{
    CS_AUTO(json_t) result =
        r->error.rc == CS_OK ? doctor_process_finish(&r->process, &r->error) : NULL;
    const json_t *checks = json_object_get(result, "checks");
    if (result == NULL)
        add_own_result(report, r->name, "program", r->error.msg,
                       "Install the daemon's package in this version, and check its options.");
    for (size_t i = 0; i < json_array_size(checks); i++)
        add_result(report, r->name, json_array_get(checks, i));
}

static enum cs_rc check_daemons(struct report *report, struct cs_err *err)
{
    static struct role roles[MAX_ROLES];
    char resolved[PATH_MAX];
    size_t n = 0;
    const char *directory = cli_value(report->args, "directory");
    if (realpath(directory, resolved) != NULL)
        directory = resolved;
    CS_TRY(find_roles(directory, roles, &n, err));
    for (size_t i = 0; i < n; i++)
        roles[i].error.rc = start_role(report->args, directory, &roles[i]);
    for (size_t i = 0; i < n; i++)
        finish_role(report, &roles[i]);
    return CS_OK;
}

static void check_signing(struct report *report)
{
    char summary[200];
    struct cs_err err = {0};
    if (doctor_sample_sign(report->args, summary, sizeof(summary), &err) == CS_OK)
        add_own_result(report, "client", "sign", summary, "");
    else
        add_own_result(report, "client", "sign", err.msg,
                       "Fix the failures above. Use a signing policy without approval, and "
                       "--sample if its artifact configuration expects no Windows executable.");
}

int doctor_run(const struct cli_args *args)
{
    CS_AUTO(json_t) checks = json_array();
    struct report report = {.args = args, .checks = checks};
    struct cs_err err = {0};
    const bool sign = cli_switch(args, "sign");
    if (sign && doctor_sample_check_options(args, &err) != CS_OK)
        return cli_fail(args, &err);
    if (check_daemons(&report, &err) != CS_OK) {
        if (!sign)
            return cli_fail(args, &err);
        /* A build machine has no daemons, and can still test signing. */
        CS_AUTO(json_t) skipped = json_pack("{s:s, s:s, s:o}", "name", "daemons", "status",
                                            "skipped", "message", cli_json_path(err.msg));
        add_result(&report, "client", skipped);
    }
    if (sign)
        check_signing(&report);
    if (cli_wants_json(args))
        cli_print_json(json_pack("{s:b, s:O}", "ok", report.failed == 0, "checks", checks));
    else
        printf("\nChecks: %zu, failed: %zu, warnings: %zu\n", json_array_size(checks),
               report.failed, report.warnings);
    return report.failed == 0 ? 0 : 1;
}
