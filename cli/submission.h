/* Sends a file to be signed, or finds the request that the same build made of it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "http.h"

/* For whoever names a directory, or several files. */
#define SUBMISSION_ONE_FILE                                                                        \
    "a request has one file: submit each by itself, or pack them (zip -r files.zip ...) and name " \
    "an artifact configuration with <zip-file> in --configuration"

/* The request's id and state, as the gateway answers; the caller decrefs. */
enum cs_rc submission_send(const struct cli_args *a, struct cli_http *h, json_t **out,
                           struct cs_err *err) CS_MUST_CHECK;
