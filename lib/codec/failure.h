/* Converts a struct cs_err to the Failure message that other processes and users see, and back.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include "proto/common.pb-c.h"

/* The maximum number of detail lines in a Failure. */
enum { CS_FAILURE_DETAILS = 8 };

/* A Failure message with storage for its strings. 'message' points into this struct and into the
 * error that it was made from. */
struct cs_failure {
    Cs__Common__Failure message;
    char code[48];
    char details[256];
    char *lines[CS_FAILURE_DETAILS];
};

/* Fills *out from *err, which must outlive it. Uses the code 'fallback' if *err has none. *out
 * must not be copied, because it points into itself. */
void cs_failure_of(const struct cs_err *err, const char *fallback, struct cs_failure *out);

/* Fills *err with 'rc' and with the code, message and details of another process's Failure.
 * Returns 'rc'. */
enum cs_rc cs_failure_err(const Cs__Common__Failure *f, enum cs_rc rc, struct cs_err *err);
