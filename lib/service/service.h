/* What every daemon's life is made of: options, signals, drain, health, metrics.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/metric.h"
#include "service/doctor.h"
#include "service/options.h"

/* The running daemon, handed to its callbacks. */
struct cs_app;

struct cs_service {
    const char *name;                      /* "scheduler" */
    const struct cs_option *const *tables; /* ended by NULL */
    /* What /metrics shows beside cs_service_metrics; ended by NULL, NULL: nothing. */
    struct cs_metric *const *metrics;
    /* Opens what it needs and starts its threads; *state is the daemon's own. Errors end the
     * process with status 1 and their message. */
    enum cs_rc (*start)(struct cs_app *app, void **state, struct cs_err *err);
    /* SIGTERM: stop intake, finish what is in flight. May block up to drain_timeout. */
    void (*drain)(void *state);
    /* Free everything. */
    void (*stop)(void *state);
    /* Words after the options ("bootstrap"): a command that runs instead of the daemon. May be
     * NULL. Without 'start' the program is no daemon, and this is all of it. */
    int (*command)(const struct cs_options *o, const char *const *words, size_t n);
    /* The checks of the command 'doctor', ended by NULL. NULL: the program has no such command. */
    const struct cs_doctor_check *const *doctor;
    /* Whether the daemon cannot work without sandboxed children. It then refuses to start as a
     * root user that cannot drop its privileges (service/privileges.h). */
    bool needs_sandbox;
};

/* The whole of main(). Exit status: 0 after a drain, 1 failure or second signal, 2 bad options. */
int cs_service_main(int argc, char **argv, const struct cs_service *service);

const struct cs_options *cs_app_options(const struct cs_app *app);
/* Any thread: the daemon cannot go on. Logged; the process ends with status 1. */
void cs_app_fail(struct cs_app *app, const struct cs_err *err);
/* Any thread: true from SIGTERM on. */
bool cs_app_draining(const struct cs_app *app);

/* Readiness: every named check must be ok. Any thread. 'reason' is copied. */
void cs_app_check(struct cs_app *app, const char *name, bool ok, const char *reason);

/* What is amiss with a part of its work, say one key of a signer: /readyz says it, and answers 200
 * all the same. Whoever looks at the status alone neither takes work away from this process nor
 * holds up a rollout. */
void cs_app_tell(struct cs_app *app, const char *name, bool ok, const char *reason);

/* The process itself, and its checks; filled in when they are asked for. */
extern struct cs_metric cs_service_metrics[];
