/* Reads the HSM's own key usage counters by running an external program. The program is run from
 * a separate thread, because an HSM can be slow.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "key_usage.h"

/* The most lines that the program may print. */
enum { COUNTER_LINES = 64 };
/* The state of a reading: none started, running, succeeded or failed. */
enum hsm_counter_state { COUNTER_IDLE, COUNTER_BUSY, COUNTER_READ, COUNTER_FAILED };

/* One line of the program's output. */
struct hsm_counter_line {
    char key[USES_KEY]; /* key digest in hexadecimal, or "*" for all keys */
    uint64_t uses;
};

struct hsm_counter;

/* Starts the thread. 'program' is a path and its arguments, separated by blanks; no shell is
 * used. The program must print either one number for all keys together, or lines of the form
 * "KEY NUMBER". If 'program' is empty, sets *out to NULL and succeeds. */
enum cs_rc hsm_counter_start(const char *program, struct hsm_counter **out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Stops the thread and frees the reader. Accepts NULL. */
void hsm_counter_stop(struct hsm_counter *c);
/* Starts a reading. Call this only when no reading is running. */
void hsm_counter_request(struct hsm_counter *c);
/* Returns the state of the reading without blocking. With COUNTER_READ, *n lines have been
 * copied. With COUNTER_FAILED, 'why' holds the reason. Either result is returned once; after
 * that the state is COUNTER_IDLE. */
enum hsm_counter_state hsm_counter_result(struct hsm_counter *c,
                                          struct hsm_counter_line lines[COUNTER_LINES], size_t *n,
                                          char *why, size_t size);
/* Parses the program's output into *n lines. Returns CS_INVALID ("counter.output") if it is
 * malformed. Safe on any input. */
enum cs_rc hsm_counter_parse(const char *text, struct hsm_counter_line lines[COUNTER_LINES],
                             size_t *n, struct cs_err *err) CS_MUST_CHECK;
