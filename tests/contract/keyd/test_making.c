/* Tests key generation in keyd, and the CSRs and certificates that it signs. The tests run the
 * real process with software keys, and break one thing at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "world.h"

#include "adapter/softkeys/softkeys.h"
#include "base/clock.h"
#include "base/uuid.h"
#include "codec/field.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "crypto/chain.h"
#include "crypto/request.h"
#include "harness/harness.h"
#include "trust/opener.h"

#include "proto/commands.pb-c.h"
#include "proto/jobs.pb-c.h"
#include "proto/results.pb-c.h"

#include <cmocka.h>
#include <string.h>

#define KEY "99999999-9999-8999-8999-999999999999"

enum { HOUR_MS = 3600000 };

/* Returns a valid key request, which a test can then change. */
static Cs__Commands__KeyRequested key_request(const char *label)
{
    Cs__Commands__KeyRequested m = CS__COMMANDS__KEY_REQUESTED__INIT;
    m.organization_id = cs_field_text(STORY_ORGANIZATION);
    m.key_id = cs_field_text(KEY);
    m.pool = cs_field_text("default");
    m.label = cs_field_text(label);
    m.type = cs_field_text("ec-p256");
    return m;
}

static struct cs_bytes seal_as(struct world *w, enum story_role role, Cs__Commands__KeyRequested *m,
                               int64_t ago_ms)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    w->s->now_ms = cs_now_ms() - ago_ms;
    m->header = &h;
    return story_emit(w->s, role, "cs.commands", &m->base, &h, m->key_id);
}

static struct cs_bytes seal_request(struct world *w, Cs__Commands__KeyRequested *m)
{
    return seal_as(w, STORY_GATEWAY, m, 0);
}

static enum cs_rc make(struct world *w, struct cs_bytes request, struct cs_err *err)
{
    char job[CS_UUID_TEXT];
    cs_event_id_derive(KEY, "KeyJob", 1, job);
    const struct keyd_wanted wanted = {.key_id = KEY, .job_id = job, .request = request};
    return keyd_client_make(w->keyd, &wanted, err);
}

/* Verifies the i-th published event, checks its type, and returns it. */
static const ProtobufCMessage *published_event(struct world *w, size_t i, const char *type)
{
    struct cs_err err = {0};
    struct cs_event e;
    CS_AUTO(cs_trust) trust = NULL;
    assert_true(i < w->bus.n);
    assert_ok(cs_trust_parse(cs_bytes_str(w->s->root_text), w->s->registry, &trust, &err), &err);
    CS_AUTO(cs_opener) opener = cs_opener_new(trust);
    assert_ok(cs_open(opener, w->bus.records[i].value, "cs.results", w->bus.records[i].partition,
                      w->s->a, &e, &err),
              &err);
    assert_string_equal(e.type->name, type);
    assert_int_equal(e.header->boot_sequence, i + 1);
    return e.message;
}

static size_t count_keys(struct world *w);

static void creates_key_and_csr(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct cs_use use;
    struct cs_csr_facts facts;
    Cs__Commands__KeyRequested m = key_request("new");
    m.subject = cs_field_text("CN=New,C=AT");
    world_start_keyd(w);
    assert_ok(make(w, seal_request(w, &m), &err), &err);
    assert_int_equal(w->bus.n, 2);
    const ProtobufCMessage *making = published_event(w, 0, "cs.results.KeyMaking");
    const Cs__Results__KeyMade *made =
        (const Cs__Results__KeyMade *)published_event(w, 1, "cs.results.KeyMade");
    assert_int_equal(cs_uses_count(making), 1);
    assert_true(cs_uses_is_write_ahead(making));
    assert_true(cs_uses_next(&made->base, &(struct cs_uses){0}, &use));
    assert_int_equal(use.number, 1);
    assert_string_equal(made->key_id, KEY);
    assert_string_equal(made->pool, "default");
    assert_string_equal(made->label, "new");
    assert_string_equal(made->type, "ec-p256");
    assert_string_equal(made->certificate, "");
    assert_ok(cs_csr_read(cs_bytes_str(made->request), &facts, &err), &err);
    assert_string_equal(facts.subject, "C=AT,CN=New");
    assert_memory_equal(facts.spki_sha256, made->key_spki_sha256.data, 32);
}

/* One organization's keys must not use up a table that the other organizations need. */
static void creates_more_than_64_keys(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    world_start_keyd(w);
    for (int i = 0; i < 66; i++) {
        char label[16];
        snprintf(label, sizeof(label), "key-%d", i);
        Cs__Commands__KeyRequested m = key_request(label);
        assert_ok(make(w, seal_request(w, &m), &err), &err);
    }
}

/* A redelivered job creates no second key, whether it reaches the same keyd or a new one. */
static void redelivered_job_creates_no_second_key(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Commands__KeyRequested m = key_request("new");
    const struct cs_bytes request = seal_request(w, &m);
    world_start_keyd(w);
    for (int i = 0; i < 3; i++) {
        assert_ok(make(w, request, &err), &err);
        if (i == 1) {
            keyd_client_close(w->keyd);
            world_start_keyd(w);
        }
    }
    assert_int_equal(w->bus.n, 6);
    assert_int_equal(count_keys(w), 2); /* includes the fixture's key */
    const Cs__Results__KeyMade *first =
        (const Cs__Results__KeyMade *)published_event(w, 1, "cs.results.KeyMade");
    struct cs_csr_facts facts;
    const struct cs_keys *keys = cs_softkeys_port(w->soft);
    const struct cs_key *key = NULL;
    assert_ok(cs_csr_read(cs_bytes_str(first->request), &facts, &err), &err);
    assert_ok(keys->find(keys->self, "new", &key, &err), &err);
    assert_memory_equal(facts.spki_sha256, key->spki_sha256, 32);
}

static void count(void *ctx, const char *label, const struct cs_key *key)
{
    size_t *n = ctx;
    (void)label;
    *n += key != NULL;
}

static size_t count_keys(struct world *w)
{
    const struct cs_keys *keys = cs_softkeys_port(w->soft);
    struct cs_err err = {0};
    size_t n = 0;
    keys->forget(keys->self);
    assert_ok(keys->list(keys->self, count, &n, &err), &err);
    return n;
}

/* The self-signed certificate is valid for code signing, but is trusted only where it is
 * installed. */
static void new_key_can_get_self_signed_certificate(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct cs_chain chain;
    Cs__Commands__KeyRequested m = key_request("new");
    m.self_signed = true;
    w->s->floor_quorum = 2; /* the pool's default protection does not apply to a new key */
    story_new_registry(w->s);
    world_start_keyd(w);
    assert_ok(make(w, seal_request(w, &m), &err), &err);
    const Cs__Results__KeyMade *made =
        (const Cs__Results__KeyMade *)published_event(w, 1, "cs.results.KeyMade");
    assert_int_equal(cs_uses_count(&made->base), 2);
    assert_ok(cs_chain_read(cs_bytes_str(made->certificate), w->s->a, &chain, &err), &err);
    assert_ok(cs_chain_accept(chain.list, chain.n, cs_now_ms(), &err), &err);
}

/* Asserts that a rejected request creates no key and publishes no event. */
static void assert_refused(struct world *w, struct cs_bytes request, const char *code)
{
    struct cs_err err = {0};
    const size_t before = count_keys(w);
    if (make(w, request, &err) == CS_OK)
        fail_msg("%s: it was made", code);
    assert_string_equal(err.code, code);
    assert_int_equal(count_keys(w), before);
    assert_int_equal(w->bus.n, 0);
}

static void rejects_duplicate_label(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Commands__KeyRequested m = key_request("story");
    world_start_keyd(w);
    assert_refused(w, seal_request(w, &m), "keys.exists");
    m.existing = true;
    assert_ok(make(w, seal_request(w, &m), &err), &err);
    published_event(w, 1, "cs.results.KeyMade");
}

static void reports_missing_key(void **state)
{
    struct world *w = *state;
    Cs__Commands__KeyRequested m = key_request("nobody");
    m.existing = true;
    world_start_keyd(w);
    assert_refused(w, seal_request(w, &m), "keys.missing");
}

static void accepts_requests_only_from_a_gateway(void **state)
{
    struct world *w = *state;
    Cs__Commands__KeyRequested m = key_request("new");
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Jobs__KeyJob job = CS__JOBS__KEY_JOB__INIT;
    job.header = &h;
    world_start_keyd(w);
    assert_refused(w, seal_as(w, STORY_SCHEDULER, &m, 0), "envelope.wrong_role");
    assert_refused(w, seal_as(w, STORY_SIGNER, &m, 0), "envelope.wrong_role");
    assert_refused(w,
                   story_emit(w->s, STORY_SCHEDULER, "cs.jobs.default.normal", &job.base, &h, KEY),
                   "keyd.request");
}

static void rejects_request_for_another_pool(void **state)
{
    struct world *w = *state;
    Cs__Commands__KeyRequested m = key_request("new");
    m.pool = cs_field_text("release");
    world_start_keyd(w);
    assert_refused(w, seal_request(w, &m), "keyd.pool");
}

static void rejects_old_or_future_request(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Commands__KeyRequested m = key_request("new");
    world_start_keyd(w);
    assert_refused(w, seal_as(w, STORY_GATEWAY, &m, 25LL * HOUR_MS), "keyd.old");
    assert_refused(w, seal_as(w, STORY_GATEWAY, &m, -HOUR_MS), "keyd.old");
    assert_ok(make(w, seal_as(w, STORY_GATEWAY, &m, 23LL * HOUR_MS), &err), &err);
}

/* A protected key still signs its CSR, because a CA decides whether to issue a certificate. */
static void protected_key_gets_no_self_signed_certificate(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Commands__KeyRequested m = key_request("story");
    m.existing = m.self_signed = true;
    w->s->floor_quorum = 1;
    story_new_registry(w->s);
    world_start_keyd(w);
    assert_refused(w, seal_request(w, &m), "keys.protected");
    m.self_signed = false;
    assert_ok(make(w, seal_request(w, &m), &err), &err);
}

static void reports_foreign_key_as_missing(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Commands__KeyRequested m = key_request("story");
    m.existing = true;
    w->s->owner = "22222222-1111-8111-8111-111111111111";
    story_new_registry(w->s);
    world_start_keyd(w);
    assert_refused(w, seal_request(w, &m), "keys.missing");
    m.organization_id = cs_field_text(w->s->owner);
    assert_ok(make(w, seal_request(w, &m), &err), &err);
}

static void finds_only_the_keys_that_the_gateway_lists(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    ProtobufCBinaryData key = cs_field_data(cs_bytes(w->s->spki_sha256, 32));
    Cs__Commands__KeyRequested m = key_request("story");
    m.existing = m.owned_keys_only = true;
    m.owned_keys = m.other_pool_keys = &key;
    world_start_keyd(w);
    assert_refused(w, seal_request(w, &m), "keys.missing");
    m.n_other_pool_keys = 1;
    assert_refused(w, seal_request(w, &m), "keys.other_pool");
    m.n_other_pool_keys = 0;
    m.n_owned_keys = 1;
    assert_ok(make(w, seal_request(w, &m), &err), &err);
    assert_false(
        ((const Cs__Results__KeyMade *)published_event(w, 1, "cs.results.KeyMade"))->created);
}

static void creates_a_key_whose_label_another_organization_has(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Commands__KeyRequested m = key_request("story");
    m.owned_keys_only = m.label_pending = true;
    world_start_keyd(w);
    assert_refused(w, seal_request(w, &m), "keys.exists");
    m.label_pending = false;
    const struct cs_bytes request = seal_request(w, &m);
    assert_ok(make(w, request, &err), &err);
    assert_ok(make(w, request, &err), &err); /* the job is delivered again */
    assert_int_equal(count_keys(w), 2);
    const Cs__Results__KeyMade *made =
        (const Cs__Results__KeyMade *)published_event(w, 1, "cs.results.KeyMade");
    assert_true(made->created);
    assert_string_equal(made->label, "story");
    assert_memory_not_equal(made->key_spki_sha256.data, w->s->spki_sha256, 32);
    m.subject = cs_field_text("CN=Another request");
    assert_rc(CS_EXISTS, make(w, seal_request(w, &m), &err));
    assert_string_equal(err.msg, "this organization already has a key labeled 'story': choose "
                                 "another label");
}

/* Reusing the ID of an earlier request must not yield another certificate for its key. */
static void rejects_different_request_with_the_same_id(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Commands__KeyRequested m = key_request("new");
    world_start_keyd(w);
    assert_ok(make(w, seal_request(w, &m), &err), &err);
    m.self_signed = true;
    assert_rc(CS_EXISTS, make(w, seal_request(w, &m), &err));
    assert_string_equal(err.code, "keys.exists");
}

/* If Kafka does not acknowledge the write-ahead record, nothing is signed. */
static void requires_acknowledged_write_ahead_record(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Commands__KeyRequested m = key_request("new");
    const struct cs_bytes request = seal_request(w, &m);
    world_start_keyd(w);
    w->bus.away = true;
    assert_rc(CS_RETRY, make(w, request, &err));
    assert_string_equal(err.code, "kafka.unreachable");
    w->bus.away = false;
    assert_ok(make(w, request, &err), &err);
    assert_int_equal(count_keys(w), 2);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_open, world_close)
    const struct CMUnitTest tests[] = {TEST(creates_key_and_csr),
                                       TEST(redelivered_job_creates_no_second_key),
                                       TEST(new_key_can_get_self_signed_certificate),
                                       TEST(rejects_duplicate_label),
                                       TEST(creates_more_than_64_keys),
                                       TEST(reports_missing_key),
                                       TEST(accepts_requests_only_from_a_gateway),
                                       TEST(rejects_request_for_another_pool),
                                       TEST(rejects_old_or_future_request),
                                       TEST(protected_key_gets_no_self_signed_certificate),
                                       TEST(reports_foreign_key_as_missing),
                                       TEST(finds_only_the_keys_that_the_gateway_lists),
                                       TEST(creates_a_key_whose_label_another_organization_has),
                                       TEST(rejects_different_request_with_the_same_id),
                                       TEST(requires_acknowledged_write_ahead_record)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
