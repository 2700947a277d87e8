/* Makes one HTTP call to the gateway and retries it while the failure is temporary. Any thread
 * may call these functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "settings.h"

#include <jansson.h>

/* Describes one call. */
struct call {
    const struct gateway_settings *link; /* already passed through settings_complete */
    const char *path;                    /* relative to /Api/v1/ORGANIZATION-ID/ */
    const char *body;                    /* JSON to POST; NULL for GET */
    int64_t until_ms;                    /* deadline on the monotonic clock */
};

/* Makes the call. On CS_OK, the caller owns *out: the JSON object of a successful response, or
 * of a 503 that names a request still in progress. Returns CS_RETRY if the gateway was
 * unavailable until the deadline. Returns CS_DENIED if it refused, with its error code and
 * message and a remedy. Each call has its own connection, so a forked child never shares one. */
enum cs_rc call_gateway(const struct call *c, json_t **out, struct cs_err *err) CS_MUST_CHECK;
/* Sets *err to the gateway's error code and message, appends a remedy if one is known for the
 * code, and returns 'rc' (CS_RETRY or CS_DENIED). */
enum cs_rc call_refusal(enum cs_rc rc, const char *code, const char *words, struct cs_err *err);
