/* Checks that a submission fits into the events that carry it: the submission itself, and the
 * inspection job with its parameters and artifact configuration. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "proto/commands.pb-c.h"

#include <stdbool.h>
#include <stddef.h>

/* Describes an exceeded limit. Sizes are in bytes. */
struct event_size_excess {
    const char *code;  /* "fields.too_long", "request.too_large" */
    const char *field; /* the field that contributes most */
    size_t size;
    size_t limit;
};

/* Returns whether the submission fits, and fills *out if it does not. 'm' is complete except for
 * what the publisher adds. 'configuration' is the size of the artifact configuration, or 0 for a
 * hash request. */
bool event_size_fits(const Cs__Commands__RequestSubmitted *m, size_t configuration,
                     struct event_size_excess *out);
