/* Long-polls the status of a signing request.
 * SPDX-License-Identifier: Apache-2.0 */
#include "waiting.h"

#include "base/clock.h"
#include "base/str.h"
#include "output.h"
#include "progress.h"

#include <stdio.h>
#include <string.h>

enum { POLL_S = 20, QUEUE_POLL_S = 2, HOLD = 300, TEXT = 640, PHASE = 128 };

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

/* Describes what blocks the request, such as ", frozen by ada: laptop stolen". */
static enum cs_rc describe_hold(const json_t *j, char out[TEXT])
{
    const json_t *frozen = json_object_get(j, "frozen");
    const json_t *why = json_object_get(j, "waiting");
    const char *message =
        cli_member(frozen != NULL ? frozen : why, frozen != NULL ? "reason" : "message");
    const int n = (int)cs_utf8_fit(message, strlen(message), HOLD);
    out[0] = '\0';
    if (frozen != NULL)
        return cs_strf(out, TEXT, NULL, ", frozen by %.100s: %.*s", cli_member(frozen, "by"), n,
                       message);
    return why == NULL ? CS_OK : cs_strf(out, TEXT, NULL, ", waits: %.*s", n, message);
}

/* Formats a line such as "QueuedForProcessing, position 3 in the queue, about 12 s". */
static enum cs_rc describe(const json_t *j, char out[TEXT])
{
    char place[96] = "";
    const json_t *queue = json_object_get(j, "queue");
    const json_t *eta = json_object_get(queue, "etaSeconds");
    char hold[TEXT];
    if (queue != NULL)
        CS_TRY(cs_strf(place, sizeof(place), NULL, ", position %lld in the queue",
                       (long long)json_integer_value(json_object_get(queue, "position"))));
    if (json_is_integer(eta)) {
        const size_t n = strlen(place);
        CS_TRY(cs_strf(place + n, sizeof(place) - n, NULL, ", about %lld s",
                       (long long)json_integer_value(eta)));
    }
    CS_TRY(describe_hold(j, hold));
    return cs_strf(out, TEXT, NULL, "%s%s%s", cli_member(j, "workflowStatus"), place, hold);
}

/* A terminal shows every change; a log gets one line per phase. */
static void report_progress(struct progress *p, const json_t *j, char phase[PHASE])
{
    char text[TEXT];
    char now[PHASE];
    if (cs_strf(now, sizeof(now), NULL, "%s %.60s", cli_member(j, "workflowStatus"),
                json_object_get(j, "frozen") != NULL
                    ? "frozen"
                    : cli_member(json_object_get(j, "waiting"), "code")) != CS_OK ||
        describe(j, text) != CS_OK)
        return; /* the text does not fit, so skip this update */
    if (p->terminal || strcmp(now, phase) != 0)
        progress_text(p, text);
    memcpy(phase, now, sizeof(now));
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
    CS_CLEANUP(progress_end) struct progress p = {0};
    const int64_t until = cs_monotonic_ms() + (int64_t)seconds * 1000;
    char phase[PHASE] = "";
    cli_http_wait_until(h, until);
    progress_begin(&p, "waiting", quiet);
    while (!json_is_true(json_object_get(last, "isFinalStatus"))) {
        json_t *j = NULL;
        const int64_t left = (until - cs_monotonic_ms() + 999) / 1000;
        if (left <= 0)
            return cs_err_code(err, CS_CONFLICT, CLI_TIMEOUT_CODE,
                               "%s is not finished after %ld s: it is %s", id, seconds,
                               cli_member(last, "workflowStatus"));
        const struct times t = {.held_s = pause_of(last, &p, left), .left_s = left};
        CS_TRY(poll_status(h, id, cli_member(last, "workflowStatus"), t, &j, err));
        json_t_freep(&last);
        last = j;
        if (!json_is_boolean(json_object_get(last, "isFinalStatus")))
            return cs_err_set(err, CS_INVALID, "what the gateway says of '%.80s' is no request",
                              id);
        report_progress(&p, last, phase);
    }
    *out = CS_STEAL(last);
    return CS_OK;
}
