/* Implements a minimal daemon for testing lib/service. It keeps draining as long as the file named
 * by busy_file exists.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/checks.h"
#include "service/service.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static const struct cs_option own[] = {
    {"port", CS_OPTION_INTEGER, "1000", 1, 65535, 0, "A number with bounds."},
    {"pause", CS_OPTION_DURATION, "2s", 500, 60000, 0, "A duration with bounds."},
    {"room", CS_OPTION_SIZE, NULL, 1024, 1 << 20, 0, "A size with bounds."},
    {"busy_file", CS_OPTION_PATH, NULL, 0, 0, 0, "While this file is there, the drain goes on."},
    {"password", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_SECRET, "A secret."},
    {"needed", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_REQUIRED, "Nothing works without it."},
    {"toy.certificate", CS_OPTION_PATH, NULL, 0, 0, 0, "A certificate."},
    {"nested.name", CS_OPTION_TEXT, "none", 0, 0, 0, "A name with a dot."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};
enum { ANSWER, CALLS };
static struct cs_metric metrics[] = {
    [ANSWER] = {"toy_answer", CS_GAUGE, {NULL}, "The answer.", NULL},
    [CALLS] = {"toy_calls_total", CS_COUNTER, {"kind"}, "Calls by kind.", NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};
static struct cs_metric *const metric_tables[] = {metrics, NULL};
static const struct cs_option *const tables[] = {own, cs_options_common, NULL};

static void drain(void *state)
{
    const struct timespec t = {.tv_nsec = 20000000L};
    const char *busy = cs_option_text(cs_app_options(state), "busy_file");
    while (busy[0] != '\0' && access(busy, F_OK) == 0)
        nanosleep(&t, NULL);
}

static enum cs_rc start(struct cs_app *app, void **state, struct cs_err *err)
{
    const struct cs_options *o = cs_app_options(app);
    if (strcmp(cs_option_text(o, "needed"), "refuse") == 0)
        return cs_err_code(err, CS_INVALID, "toy.refused", "it does not want to");
    if (strcmp(cs_option_text(o, "needed"), "slow") == 0)
        drain(app); /* the start lasts as long as busy_file exists */
    *state = app;
    cs_app_check(app, "thing", strcmp(cs_option_text(o, "needed"), "broken") != 0, "it is broken");
    cs_metric_set(&metrics[ANSWER], CS_NO_LABEL, 42);
    cs_metric_add(&metrics[CALLS], CS_LABEL("a"), 2);
    cs_metric_add(&metrics[CALLS], CS_LABEL("a"), 3);
    return CS_OK;
}

static void stop(void *state)
{
    (void)state;
}

static void check_thing(struct cs_doctor *d, const struct cs_options *o)
{
    const char *needed = cs_option_text(o, "needed");
    cs_doctor_report(d, "thing", strcmp(needed, "broken") == 0 ? CS_DOCTOR_FAILED : CS_DOCTOR_OK,
                     "Repair it.", "it is %s", needed);
    if (strcmp(needed, "crashing") == 0)
        raise(SIGKILL);
    while (strcmp(needed, "hanging") == 0)
        pause();
}

static const struct cs_doctor_check thing = {"thing", "Restart it.", check_thing};
static const struct cs_doctor_check *const doctor[] = {&thing, &cs_check_files, NULL};

int main(int argc, char **argv)
{
    return cs_service_main(argc, argv,
                           &(const struct cs_service){.name = "toy",
                                                      .tables = tables,
                                                      .metrics = metric_tables,
                                                      .start = start,
                                                      .drain = drain,
                                                      .doctor = doctor,
                                                      .needs_sandbox = true,
                                                      .stop = stop});
}
