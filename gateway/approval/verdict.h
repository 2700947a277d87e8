/* A decision on its way to the scheduler, and its verdict on the way back.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests/requests.h"

/* Publishes the decision and answers the call with the verdict, or 202 when that takes longer. */
void verdict_decide(struct call *c, const char *request_id, Cs__Commands__DecisionSubmitted *m);
/* A decision that does not count, and whose it was. */
struct refused {
    const char *organization_id;
    const char *request_id;
    const char *approver_id;   /* of the link or of the session */
    const char *invitation_id; /* by mail; else NULL */
    Cs__Commands__Decision decision;
    const char *code; /* of DecisionRecorded.refusal_code */
};
/* Answers with the refusal, after it was recorded (so that the log shows the attempt), unless this
 * link or token has had its share of records in this minute. 503 when it cannot be recorded. */
void verdict_refuse(struct call *c, const struct refused *r);
/* Answers with the refusal alone. */
void verdict_refusal(struct call *c, const char *code);
/* Has a refusal recorded that is answered otherwise. False after it answered 503. */
bool verdict_record(struct call *c, const struct refused *r);
/* Personal text sealed under a person's key; NULL when there is none, and after it answered 400 or
 * 503: then the text must not get lost, and the call is over (http_replied). */
Cs__Common__SealedText *verdict_seal(struct call *c, struct cs_db *db, const char *person_id,
                                     const char *text);
