/* Starts and stops the signer worker: one consumer thread, several job threads and keyd.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/service.h"

/* Opens the connections and starts the threads. The caller passes *state to worker_stop, also after
 * an error. */
enum cs_rc worker_start(struct cs_app *app, void **state, struct cs_err *err) CS_MUST_CHECK;
/* Stops accepting work and waits for the work in progress. */
void worker_drain(void *state);
/* Stops the threads and frees the state, which may be NULL. */
void worker_stop(void *state);

struct cs_tsa;
/* Creates the timestamp client of the tsa options. Returns the errors of cs_tsa_open(). */
enum cs_rc worker_open_tsa(const struct cs_options *options, struct cs_tsa **out,
                           struct cs_err *err) CS_MUST_CHECK;
