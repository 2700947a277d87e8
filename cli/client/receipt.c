/* Implements `countersign receipt` and `submit --receipt`.
 * SPDX-License-Identifier: Apache-2.0 */
#include "receipt.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "output.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

enum { WAIT_MS = 30000, STEP_MS = 250 };

static enum cs_rc fetch_once(struct cli_http *h, const char *id, const char *what, const char *path,
                             struct cs_err *err)
{
    char url[128];
    struct cli_response answer = {0};
    CS_TRY(cs_strf(url, sizeof(url), err, "/SigningRequests/%.60s/%s", id, what));
    const struct cli_request q = {.method = "GET", .path = url, .out_fd = -1};
    enum cs_rc rc = cli_http_call(h, &q, &answer, err);
    if (rc == CS_OK)
        rc = cs_file_write_atomic(path, answer.body.ptr, answer.body.len, 0644, err);
    cs_buf_done(&answer.body);
    return rc;
}

/* Retries until the audit log has the request. 'what' is "Receipt" or "Proof". */
static enum cs_rc fetch(struct cli_http *h, const char *id, const char *what, const char *path,
                        struct cs_err *err)
{
    const int64_t until = cs_monotonic_ms() + WAIT_MS;
    const struct timespec step = {.tv_nsec = STEP_MS * 1000000L};
    for (;;) {
        cs_err_clear(err);
        const enum cs_rc rc = fetch_once(h, id, what, path, err);
        if (rc != CS_CONFLICT || strstr(err->code, ".not_logged") == NULL ||
            cs_monotonic_ms() >= until)
            return rc;
        nanosleep(&step, NULL);
    }
}

enum cs_rc cli_receipt_fetch(struct cli_http *h, const char *id, const char *path,
                             struct cs_err *err)
{
    return fetch(h, id, "Receipt", path, err);
}

enum cs_rc cli_proof_fetch(struct cli_http *h, const char *id, const char *path, struct cs_err *err)
{
    return fetch(h, id, "Proof", path, err);
}

int cli_receipt_run(const struct cli_args *a)
{
    CS_AUTO(cli_http) h = NULL;
    struct cs_err err = {0};
    const char *out = NULL;
    err.rc = cli_need(a, "output", &out, &err);
    if (err.rc == CS_OK)
        err.rc = cli_http_open_within(a, &h, &err);
    if (err.rc == CS_OK)
        err.rc = cli_receipt_fetch(h, cli_word(a), out, &err);
    if (err.rc != CS_OK)
        return cli_fail(a, &err);
    if (cli_wants_json(a))
        cli_print_json(json_pack("{s:o}", "receipt", cli_json_path(out)));
    return CLI_DONE;
}
