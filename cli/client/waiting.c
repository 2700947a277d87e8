/* Long-polls the status of a signing request.
 * SPDX-License-Identifier: Apache-2.0 */
#include "waiting.h"

#include "base/clock.h"
#include "base/str.h"
#include "codec/json_members.h"
#include "output.h"
#include "request_report.h"

#include <stdio.h>
#include <string.h>

enum { POLL_S = 20, QUEUE_POLL_S = 2 };

enum cs_rc waiting_status(struct cli_http *h, const char *id, json_t **out, struct cs_err *err)
{
    char url[128];
    CS_TRY(cs_strf(url, sizeof(url), err, "/SigningRequests/%s", id));
    const struct cli_request q = {.method = "GET", .path = url, .out_fd = -1};
    return cli_http_json(h, &q, out, err);
}

struct times {
    int64_t held_s; /* how long the gateway may hold the call */
    int64_t left_s; /* time left of the whole wait */
};

/* Fetches the status at once if the state is no longer 'known', or else when something changes. */
static enum cs_rc poll_status(struct cli_http *h, const char *id, const char *known, struct times t,
                              json_t **out, struct cs_err *err)
{
    char url[256];
    if (*known == '\0')
        return waiting_status(h, id, out, err);
    CS_TRY(cs_strf(url, sizeof(url), err, "/SigningRequests/%s?waitSeconds=%lld&known=%s", id,
                   (long long)t.held_s, known));
    const struct cli_request q = {.method = "GET",
                                  .path = url,
                                  .out_fd = -1,
                                  .left_s = (int)t.left_s,
                                  .held_s = (int)t.held_s};
    return cli_http_json(h, &q, out, err);
}

static int64_t pause_of(const json_t *j, const struct progress *p, int64_t left)
{
    const bool moving = json_object_get(j, "queue") != NULL && p->terminal && !p->quiet;
    const int64_t want = moving ? QUEUE_POLL_S : POLL_S;
    return left < want ? left : want;
}

enum cs_rc waiting_final(struct cli_http *h, const char *id, long seconds, bool quiet, json_t **out,
                         struct cs_err *err)
{
    CS_AUTO(json_t) last = NULL;
    CS_CLEANUP(request_report_done) struct request_report report = {0};
    const int64_t until = cs_monotonic_ms() + (int64_t)seconds * 1000;
    cli_http_wait_until(h, until);
    request_report_init(&report, quiet);
    while (!cs_json_is_true(last, "isFinalStatus")) {
        json_t *j = NULL;
        const int64_t left = (until - cs_monotonic_ms() + 999) / 1000;
        if (left <= 0)
            return cs_err_code(err, CS_CONFLICT, CLI_TIMEOUT_CODE,
                               "timed out after %ld s: request %s is not finished (status %s) and "
                               "continues; run countersign wait to keep waiting",
                               seconds, id, cli_member(last, "workflowStatus"));
        const struct times t = {.held_s = pause_of(last, &report.progress, left), .left_s = left};
        CS_TRY(poll_status(h, id, cli_member(last, "workflowStatus"), t, &j, err));
        json_t_freep(&last);
        last = j;
        if (!json_is_boolean(json_object_get(last, "isFinalStatus")))
            return cs_err_set(err, CS_INVALID,
                              "the gateway's response for '%.80s' is not a signing request; check "
                              "the request ID and --url",
                              id);
        request_report_update(&report, last);
    }
    *out = CS_STEAL(last);
    return CS_OK;
}
