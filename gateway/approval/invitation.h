/* Invitations by their view token. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests/requests.h"

struct invitation {
    const char *invitation_id;
    const char *request_id;
    const char *approver_id;
    const char *state; /* open, used, voided, superseded, expired */
    int64_t expires_at_ms;
    uint8_t view_token_sha256[32];
    const Cs__Store__RequestRecord *r;
    const Cs__Commands__RequestSubmitted *request;
    const Cs__Store__Invitation *stored; /* in the record */
};

/* By the token of the body. Answers and returns false when there is none. */
bool invitation_load(struct call *c, struct invitation *out);
/* Answers and returns false when it decides nothing any more; the attempt is on record unless
 * 'dry'. The call's connection has to be given back before. */
bool invitation_open(struct call *c, const struct invitation *i, bool dry);
/* The proof of the body's "token" and "code". Answers and returns false for what can be no code. */
bool invitation_prove(struct call *c, const struct invitation *i, uint8_t proof[32]);
/* What the code says; UNSPECIFIED for a wrong one. */
Cs__Commands__Decision invitation_meaning(const struct invitation *i, const uint8_t proof[32]);
/* The proof as one factor of a decision; 'f' and 'out' live as long as it. */
void invitation_factor(const struct invitation *i, const uint8_t proof[32],
                       Cs__Commands__EmailTokenFactor *f, Cs__Commands__Factor *out);
/* Nobody can decide by it any more because the time ran out, whatever became of the link before. */
bool invitation_expired(const struct invitation *i);
