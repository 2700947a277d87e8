/* Makes API calls for the long-running `resign` command. Waits out rate limits, quotas and
 * gateway outages, and reports progress meanwhile.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "client/http.h"
#include "progress.h"

/* A gateway connection and its progress display. */
struct resign_client {
    struct cli_http *h;
    struct progress p;
    int64_t told_ms; /* time of the last progress line, or of the phase's start */
};

/* Makes a request. *out receives the JSON response, which the caller owns; *status receives the
 * HTTP status even on failure. Either pointer may be NULL. Retries a 429 with Retry-After
 * indefinitely, and CS_RETRY errors for ten minutes. Other errors are those of cli_http_call. */
enum cs_rc resign_call(struct resign_client *l, const struct cli_request *q, json_t **out,
                       long *status, struct cs_err *err) CS_MUST_CHECK;

/* Receives one row of a listing. The row is borrowed. */
typedef void resign_row(void *ctx, json_t *row);
/* Calls 'take' for every signing request that matches 'query', such as "status=Completed&...",
 * across all pages. */
enum cs_rc resign_list(struct resign_client *l, const char *query, resign_row *take, void *ctx,
                       struct cs_err *err) CS_MUST_CHECK;

/* Starts a progress phase with a label such as "submitting". */
void resign_begin_phase(struct resign_client *l, const char *what);
/* Reports progress. A terminal shows every update; a log gets one every ten seconds, or at once
 * if 'always' is set. */
void resign_progress(struct resign_client *l, bool always, const char *fmt, ...) CS_PRINTF(3, 4);
