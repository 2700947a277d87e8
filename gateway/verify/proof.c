/* Handles GET SigningRequests/{id}/Proof, which returns all evidence for a finished request.
 * SPDX-License-Identifier: Apache-2.0 */
#include "proof/proof.h"

#include "audit/audit_prove.h"
#include "audit_source.h"
#include "base/log.h"
#include "handlers.h"
#include "http/answer.h"
#include "requests/requests.h"

#include <string.h>

static void answer_not_yet(struct call *c, const char *code, const char *message)
{
    http_reply_header(c->http, "Retry-After", "1");
    answer_problem(c, 409, code, NULL, "%s", message);
}

static void answer_proof(struct call *c, const struct audit_question *q)
{
    struct cs_err err = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(CS_PROOF_MAX);
    const enum cs_rc rc = audit_prove_for(q, c->route.request, c->route.organization, &text, &err);
    if (rc == CS_OK) {
        http_reply_header(c->http, "Cache-Control", "private");
        http_reply(c->http, 200, "application/json", cs_buf_view(&text));
    } else if (strcmp(err.code, "audit.request_missing") == 0) {
        answer_not_yet(c, "proof.not_logged",
                       "the audit log does not have all records of this request yet; try again in "
                       "a few seconds");
    } else if (strcmp(err.code, "proof.shared_record") == 0) {
        answer_problem(c, 404, err.code, NULL, "%s", err.msg);
    } else {
        cs_log_warn("proof.log", CS_KS("request", c->route.request), CS_KERR(&err));
        answer_later(c, "the audit log cannot be read");
    }
}

void handle_proof(struct call *c)
{
    struct found_request f;
    struct audit_question q;
    if (!request_load(c, &f))
        return;
    call_release_db(c);
    if (!audit_source_get(c->g, &q))
        answer_problem(c, 404, "proof.no_log", NULL,
                       "proofs are unavailable because the gateway has no audit log URL (log.url)");
    else if (f.r == NULL || !request_final(f.r->state))
        answer_not_yet(c, "proof.not_finished", "the request has not finished yet");
    else
        answer_proof(c, &q);
}
