/* Passes results from cs.results to waiting calls; see hash_result.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "hash_result.h"

#include "base/clock.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "evidence/evidence.h"

#include "proto/events.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

/* The margin before a deadline. A scheduler whose clock is further off makes no decisions. */
enum { CLOCKS_S = 20 };

void hash_result_expect(struct waiters *w, struct waiter *me,
                        const Cs__Config__SigningPolicy *policy, int64_t timeout_s)
{
    const int64_t life_s =
        timeout_s > 0 && timeout_s < policy->signing_ttl_s ? timeout_s : policy->signing_ttl_s;
    if (me != NULL)
        waiter_expect(w, me, policy->pool, cs_monotonic_ms() + (life_s - CLOCKS_S) * 1000);
}

/* If the event completes the request's first job, builds the state change that the scheduler
 * will publish. */
static bool build_final_state(const struct cs_event *e, const char *request_id, struct cs_arena *a,
                              struct cs_bytes *out)
{
    Cs__Events__RequestStateChanged end = CS__EVENTS__REQUEST_STATE_CHANGED__INIT;
    const Cs__Results__SigningCompleted *m = (const Cs__Results__SigningCompleted *)e->message;
    char job_id[CS_UUID_TEXT];
    cs_evidence_job_id(request_id, 1, job_id);
    if (e->message->descriptor != &cs__results__signing_completed__descriptor ||
        strcmp(m->request_id, request_id) != 0 || strcmp(m->job_id, job_id) != 0)
        return false;
    end.state = CS__EVENTS__STATE__STATE_COMPLETED;
    end.signature = m->signature;
    return cs_message_pack(&end.base, a, out, NULL) == CS_OK;
}

void hash_result_consume(struct waiters *w, struct cs_opener *opener, const struct cs_record *r,
                         struct cs_arena *a)
{
    char request_id[CS_UUID_TEXT] = "";
    struct cs_bytes end = {0};
    struct cs_event e;
    if (r->key.len != CS_UUID_TEXT - 1)
        return;
    memcpy(request_id, r->key.ptr, r->key.len);
    if (!waiters_expect(w, request_id))
        return;
    const char *type = cs_envelope_peek(r->value, a).type;
    if (strcmp(type, "cs.results.SigningStarted") == 0 ||
        strcmp(type, "cs.results.SignatureMade") == 0)
        return; /* progress events, not results */
    const bool is_signed =
        cs_open(opener, r->value, r->topic, r->partition, a, &e, NULL) == CS_OK &&
        build_final_state(&e, request_id, a, &end);
    waiters_answer(w, request_id, is_signed ? e.pool : NULL, end);
}
