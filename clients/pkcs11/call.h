/* One call of the gateway, repeated while it says "not now". Any thread.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "link.h"

#include <jansson.h>

struct call {
    const struct link *link; /* complete */
    const char *path;        /* behind the organisation's id */
    const char *body;        /* JSON to post; NULL: GET */
    int64_t until_ms;        /* of the monotonic clock */
};

/* On CS_OK *out is the caller's: an object, of a success or of the 503 that names a request which
 * goes on. CS_RETRY: no answer until the time was over; CS_DENIED: refused, with the gateway's
 * code and words and what to change. A connection lives for one call, so no child of fork shares
 * one. */
enum cs_rc call_gateway(const struct call *c, json_t **out, struct cs_err *err) CS_MUST_CHECK;
/* The text of a member; "" when there is none. Borrowed. */
const char *call_text(const json_t *object, const char *name);
/* CS_RETRY or CS_DENIED with these words of the gateway, and what to change for that code. */
enum cs_rc call_refusal(enum cs_rc rc, const char *code, const char *words, struct cs_err *err);
