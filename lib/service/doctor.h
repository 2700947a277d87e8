/* The command 'doctor' of a daemon: runs checks of the daemon's dependencies and prints one line
 * for each result.
 *
 * Every check runs in a child process of its own, and all run at the same time. A check that hangs
 * is killed after doctor.timeout, and one that crashes fails alone. A check must not change what a
 * running daemon uses: it opens no listener, joins no consumer group and publishes no event.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/options.h"

/* Receives the results of one check. */
struct cs_doctor;

struct cs_doctor_check {
    const char *name;   /* "mariadb"; names the result if the check hangs or crashes */
    const char *remedy; /* what to do then */
    /* Reports any number of results. A check that does not apply to the options reports none. */
    void (*run)(struct cs_doctor *d, const struct cs_options *o);
};

/* Returns the name of the daemon that is checked, such as "gateway". */
const char *cs_doctor_daemon(const struct cs_doctor *d);

enum cs_doctor_status { CS_DOCTOR_OK, CS_DOCTOR_WARNING, CS_DOCTOR_FAILED, CS_DOCTOR_SKIPPED };

/* Reports the result 'name'. 'remedy' tells the operator what to do; it is ignored for
 * CS_DOCTOR_OK and may be NULL. Only CS_DOCTOR_FAILED changes the exit status. */
void cs_doctor_report(struct cs_doctor *d, const char *name, enum cs_doctor_status status,
                      const char *remedy, const char *fmt, ...) CS_PRINTF(5, 6);

/* Reports that 'name' passed, with a description of what was found. */
#define cs_doctor_ok(d, name, ...) cs_doctor_report((d), (name), CS_DOCTOR_OK, NULL, __VA_ARGS__)

/* Reports that 'name' failed with the message of 'err'. */
void cs_doctor_fail(struct cs_doctor *d, const char *name, const struct cs_err *err,
                    const char *remedy);

/* Runs 'checks', which ends with NULL, and prints the results on standard output, as JSON if
 * 'json' is set. Returns the exit status: 1 if a check failed, otherwise 0. Call it before any
 * thread starts. */
int cs_doctor_run(const char *daemon, const struct cs_doctor_check *const checks[],
                  const struct cs_options *o, bool json);

/* Prints a failed result for each line of 'problems', which kept the options from being loaded.
 * Returns the exit status 1. */
int cs_doctor_report_problems(const char *daemon, const char *problems, bool json);
