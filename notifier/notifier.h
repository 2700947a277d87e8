/* Starts and stops the notifier, which turns cs.events into invitations, mails and webhook calls.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/service.h"

/* The notifier's option tables. The list ends with NULL. */
extern const struct cs_option *const notifier_options[];

/* Opens the connections and starts the threads. The caller passes *state to notifier_stop, also
 * after an error. */
enum cs_rc notifier_start(struct cs_app *app, void **state, struct cs_err *err) CS_MUST_CHECK;
/* Stops accepting work and waits for the work in progress. */
void notifier_drain(void *state);
/* Stops the threads and frees the state, which may be NULL. */
void notifier_stop(void *state);
