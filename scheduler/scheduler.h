/* Starts and stops the scheduler.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/service.h"

/* The scheduler's option tables. The list ends with NULL. */
extern const struct cs_option *const scheduler_options[];

/* Opens the connections and starts the main loop. The caller passes *state to scheduler_stop, also
 * after an error. */
enum cs_rc scheduler_start(struct cs_app *app, void **state, struct cs_err *err) CS_MUST_CHECK;
/* Ends the main loop after the current batch, and sends what is in the outbox. */
void scheduler_drain(void *state);
/* Stops the threads and frees the state, which may be NULL. */
void scheduler_stop(void *state);
