/* Tests that a waiting hash request gets a signer's result only if the scheduler will accept it
 * too.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "unit/audit/story.h"

#include "codec/field.h"
#include "codec/message.h"
#include "evidence/evidence.h"
#include "submit/hash_result.h"
#include "trust/trust.h"

#include "proto/events.pb-c.h"
#include "proto/results.pb-c.h"

#include <cmocka.h>

#define REQUEST "99999999-9999-8999-8999-999999999999"

struct world {
    struct story *s;
    struct cs_trust *trust;
    struct cs_opener *opener;
    struct waiters *waiters;
    struct waiter *me;
    Cs__Config__SigningPolicy policy;
};

static int begin(void **state)
{
    static struct world w;
    struct cs_err err = {0};
    w = (struct world){.s = story_new(0), .waiters = waiters_new()};
    assert_ok(cs_trust_parse(cs_bytes_str(w.s->root_text), w.s->registry, &w.trust, &err), &err);
    w.opener = cs_opener_new(w.trust);
    w.me = waiter_new(w.waiters, REQUEST);
    cs__config__signing_policy__init(&w.policy);
    w.policy.pool = cs_field_text("default");
    w.policy.signing_ttl_s = 3600;
    hash_result_expect(w.waiters, w.me, &w.policy, 0);
    *state = &w;
    return 0;
}

static int end(void **state)
{
    struct world *w = *state;
    waiter_free(w->waiters, w->me);
    waiters_free(w->waiters);
    cs_opener_free(w->opener);
    cs_trust_free(w->trust);
    story_free(w->s);
    return 0;
}

/* Emits the result and returns whether it wakes the waiter. */
static bool says(struct world *w, enum story_role role, ProtobufCMessage *m)
{
    story_emit(w->s, role, "cs.results", m, cs_message_header(m), REQUEST);
    hash_result_consume(w->waiters, w->opener, &w->s->records[w->s->n - 1], w->s->a);
    return waiter_wait(w->waiters, w->me, 1);
}

static bool completes(struct world *w, enum story_role role, unsigned round)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__SigningCompleted m = CS__RESULTS__SIGNING_COMPLETED__INIT;
    char job[CS_UUID_TEXT];
    cs_evidence_job_id(REQUEST, round, job);
    m.header = &h;
    m.request_id = cs_field_text(REQUEST);
    m.job_id = job;
    m.signature = cs_field_data(cs_bytes_str("the signature"));
    return says(w, role, &m.base);
}

static void returns_the_first_result(void **state)
{
    struct world *w = *state;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__SigningStarted started = CS__RESULTS__SIGNING_STARTED__INIT;
    ProtobufCMessage *m = NULL;
    started.header = &h;
    assert_false(says(w, STORY_KEYD, &started.base));
    assert_true(completes(w, STORY_SIGNER, 1));
    assert_rc(CS_OK, cs_message_unpack(&cs__events__request_state_changed__descriptor,
                                       waiter_last(w->me), w->s->a, &m, NULL));
    const Cs__Events__RequestStateChanged *e = (const Cs__Events__RequestStateChanged *)m;
    assert_int_equal(e->state, CS__EVENTS__STATE__STATE_COMPLETED);
    assert_true(cs_bytes_eq(cs_field_bytes(&e->signature), cs_bytes_str("the signature")));
}

/* The scheduler ends the request with the failure. */
static void ignores_signature_after_failure(void **state)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__SigningFailed failed = CS__RESULTS__SIGNING_FAILED__INIT;
    failed.header = &h;
    assert_false(says(*state, STORY_SIGNER, &failed.base));
    assert_false(completes(*state, STORY_SIGNER, 1));
}

static void ignores_signature_from_another_pool(void **state)
{
    struct world *w = *state;
    w->policy.pool = cs_field_text("hsm");
    hash_result_expect(w->waiters, w->me, &w->policy, 0);
    assert_false(completes(w, STORY_SIGNER, 1));
}

static void ignores_result_from_another_role(void **state)
{
    assert_false(completes(*state, STORY_NOTIFIER, 1));
}

static void ignores_signature_of_another_job(void **state)
{
    assert_false(completes(*state, STORY_SIGNER, 2));
}

static void ignores_signature_near_the_deadline(void **state)
{
    struct world *w = *state;
    hash_result_expect(w->waiters, w->me, &w->policy, 5);
    assert_false(completes(w, STORY_SIGNER, 1));
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {TEST(returns_the_first_result),
                                       TEST(ignores_signature_after_failure),
                                       TEST(ignores_signature_from_another_pool),
                                       TEST(ignores_result_from_another_role),
                                       TEST(ignores_signature_of_another_job),
                                       TEST(ignores_signature_near_the_deadline)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
