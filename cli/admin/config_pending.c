/* Polls the gateway until it has the submitted revisions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config_pending.h"

#include "base/clock.h"
#include "codec/json_members.h"
#include "output.h"

#include <stdio.h>
#include <time.h>

enum { ASK_MS = 500 };

static enum cs_rc count_missing(struct cli_http *h, const json_t *changes, size_t *out,
                                struct cs_err *err)
{
    const struct cli_request q = {.method = "GET", .path = "/Configuration", .out_fd = -1};
    CS_AUTO(json_t) now = NULL;
    CS_AUTO(json_t) revisions = json_object();
    const json_t *e = NULL;
    size_t i = 0;
    CS_TRY(cli_http_json(h, &q, &now, err));
    json_array_foreach(json_object_get(now, "entities"), i, e)
    {
        json_object_set(revisions, cli_member(e, "id"), json_object_get(e, "revision"));
    }
    *out = 0;
    json_array_foreach(changes, i, e)
    {
        *out += cs_json_integer(revisions, cli_member(e, "id")) < cs_json_integer(e, "revision");
    }
    return CS_OK;
}

enum cs_rc config_pending_wait(struct cli_http *h, const json_t *answer, long seconds,
                               struct cs_err *err)
{
    const struct timespec pause = {.tv_nsec = ASK_MS * 1000000L};
    const int64_t until = cs_monotonic_ms() + (int64_t)seconds * 1000;
    const json_t *changes = json_object_get(answer, "applied");
    size_t missing = json_array_size(changes);
    if (!cs_json_is_true(answer, "pending"))
        return CS_OK;
    fprintf(stderr,
            "countersign: the gateway accepted %zu changes and is waiting for Kafka to acknowledge "
            "them; you do not need to send them again\n",
            missing);
    cli_http_wait_until(h, until);
    for (;;) {
        CS_TRY(count_missing(h, changes, &missing, err));
        if (missing == 0)
            return CS_OK;
        if (cs_monotonic_ms() >= until)
            return cs_err_code(
                err, CS_CONFLICT, CLI_TIMEOUT_CODE,
                "the gateway accepted %zu changes, but they are not in effect after %ld s; they "
                "take effect when Kafka acknowledges them, so you do not need to send them again",
                missing, seconds);
        nanosleep(&pause, NULL);
    }
}
