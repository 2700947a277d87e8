/* Tests trust registries that reach a service through Kafka or its worker instead of its file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "registry.h"

#include "base/clock.h"
#include "codec/field.h"
#include "trust/opener.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

struct service {
    struct registry *t;
    struct cs_signing_key *key;
    char key_path[300];
    char saved_path[300];
    struct cs_reloader_options options;
    struct cs_reloader *live;
    /* The fake source. */
    struct cs_bytes in_transit; /* offered at the next sync */
    bool unavailable;
    unsigned syncs;
};

static enum cs_rc sync_source(void *service, struct cs_err *err)
{
    struct service *s = service;
    s->syncs++;
    if (s->unavailable)
        return cs_err_code(err, CS_RETRY, "trust.unavailable", "the source is unavailable");
    if (s->in_transit.len > 0)
        cs_reloader_offer(s->live, s->in_transit, "test");
    return CS_OK;
}

static void restart(struct service *s)
{
    struct cs_err err = {0};
    cs_reloader_freep(&s->live);
    assert_ok(cs_reloader_open(&s->options, &s->live, &err), &err);
    cs_reloader_set_source(s->live, &(struct cs_registry_source){.self = s, .sync = sync_source});
}

/* The registry file has version 1, and no test changes it unless it calls registry_write(). */
static int set_up(void **state)
{
    static struct service s;
    struct cs_err err = {0};
    s = (struct service){.t = registry_new(), .key = cs_signing_key_generate()};
    snprintf(s.key_path, sizeof(s.key_path), "%s/gateway.key", s.t->dir);
    snprintf(s.saved_path, sizeof(s.saved_path), "%s/saved.bin", s.t->dir);
    assert_ok(cs_signing_key_save(s.key, s.key_path, NULL, &err), &err);
    registry_service(s.t, s.key, "gateway", "");
    registry_write(s.t);
    s.options = (struct cs_reloader_options){.root_path = s.t->root_path,
                                             .registry_path = s.t->path,
                                             .key_path = s.key_path,
                                             .role = CS_ROLE_GATEWAY,
                                             .pool = ""};
    restart(&s);
    *state = &s;
    return 0;
}

static int tear_down(void **state)
{
    struct service *s = *state;
    cs_reloader_close(s->live);
    cs_signing_key_free(s->key);
    registry_free(s->t);
    return 0;
}

static struct cs_bytes next_version(struct service *s)
{
    s->t->r.version++;
    return registry_seal(s->t, NULL);
}

static uint64_t current_version(struct service *s)
{
    CS_AUTO(cs_trust) t = cs_reloader_trust(s->live);
    return cs_trust_version(t);
}

static void accepts_only_a_newer_registry(void **state)
{
    struct service *s = *state;
    const struct cs_bytes second = next_version(s);
    const struct cs_bytes third = next_version(s);
    cs_reloader_offer(s->live, third, "test");
    assert_int_equal(current_version(s), 3);
    const unsigned generation = cs_reloader_generation(s->live);
    cs_reloader_offer(s->live, second, "test");
    cs_reloader_offer(s->live, third, "test");
    s->t->r.created_at_ms++; /* other contents under the same version */
    cs_reloader_offer(s->live, registry_seal(s->t, NULL), "test");
    registry_put(s->t, second);
    cs_reloader_poll_now(s->live);
    assert_int_equal(current_version(s), 3);
    assert_int_equal(cs_reloader_generation(s->live), generation);
}

static void ignores_a_registry_that_the_root_key_did_not_sign(void **state)
{
    struct service *s = *state;
    s->t->r.version++;
    cs_reloader_offer(s->live, registry_seal(s->t, s->key), "test");
    cs_reloader_offer(s->live, cs_bytes_str("not a registry"), "test");
    cs_reloader_offer(s->live, cs_bytes("", 0), "test");
    assert_int_equal(current_version(s), 1);
}

static void ignores_a_registry_that_lowers_a_guarded_minimum(void **state)
{
    struct service *s = *state;
    Cs__Trust__Floor floor = CS__TRUST__FLOOR__INIT;
    Cs__Trust__PoolFloor pool = CS__TRUST__POOL_FLOOR__INIT;
    pool.pool = cs_field_text("hsm");
    pool.floor = &floor;
    floor.administrator_signatures = 2;
    s->t->floors[0] = &pool;
    s->t->r.n_pool_floors = 1;
    s->t->r.guards_floors = true;
    cs_reloader_offer(s->live, next_version(s), "test");
    floor.administrator_signatures = 0;
    cs_reloader_offer(s->live, next_version(s), "test");
    assert_int_equal(current_version(s), 2);
}

static void restarts_with_the_newer_of_file_and_saved_copy(void **state)
{
    struct service *s = *state;
    s->options.saved_path = s->saved_path;
    restart(s);
    cs_reloader_offer(s->live, next_version(s), "test");
    restart(s);
    assert_int_equal(current_version(s), 2);
    registry_write(s->t);
    restart(s);
    assert_int_equal(current_version(s), 3);
}

static void accepts_a_registry_that_it_cannot_save(void **state)
{
    struct service *s = *state;
    s->options.saved_path = "/dev/null/saved.bin";
    restart(s);
    cs_reloader_offer(s->live, next_version(s), "test");
    assert_int_equal(current_version(s), 2);
}

static void lists_successors_oldest_first(void **state)
{
    struct service *s = *state;
    for (int i = 0; i < 40; i++)
        cs_reloader_offer(s->live, next_version(s), "test");
    const uint64_t newest = current_version(s);
    CS_AUTO(cs_trust) oldest = cs_reloader_successor(s->live, 0);
    CS_AUTO(cs_trust) next = cs_reloader_successor(s->live, newest - 2);
    assert_int_equal(cs_trust_version(oldest), 1);
    assert_int_equal(cs_trust_version(next), newest - 1);
    assert_null(cs_reloader_successor(s->live, newest));
}

static void waits_for_the_registry_before_rejecting_an_unknown_key(void **state)
{
    struct service *s = *state;
    struct cs_err err = {0};
    struct cs_event e;
    CS_AUTO(cs_signing_key) added = cs_signing_key_generate();
    CS_AUTO(cs_opener) opener = cs_opener_follow(s->live);
    const struct cs_bytes event = registry_event(s->t, added, cs_now_ms());
    assert_ok(
        cs_open(opener, registry_event(s->t, s->key, cs_now_ms()), NULL, -1, s->t->a, &e, &err),
        &err);
    assert_int_equal(s->syncs, 0);
    assert_rc(CS_DENIED, cs_open(opener, event, NULL, -1, s->t->a, &e, &err));
    s->unavailable = true;
    assert_rc(CS_RETRY, cs_open(opener, event, NULL, -1, s->t->a, &e, &err));
    s->unavailable = false;
    registry_service(s->t, added, "gateway", "");
    s->in_transit = next_version(s);
    assert_ok(cs_open(opener, event, NULL, -1, s->t->a, &e, &err), &err);
}

static void repeats_a_rejection_only_under_a_newer_registry(void **state)
{
    struct service *s = *state;
    struct cs_err err = {0};
    CS_AUTO(cs_trust) used = cs_reloader_trust(s->live);
    cs_err_code(&err, CS_DENIED, "evidence.quorum", "rejected");
    assert_rc(CS_OK, cs_reloader_retry_if_newer(s->live, used, &err));
    assert_string_equal(err.code, "evidence.quorum");
    s->in_transit = next_version(s);
    assert_rc(CS_RETRY, cs_reloader_retry_if_newer(s->live, used, &err));
}

static void opens_with_a_key_that_a_later_registry_lists(void **state)
{
    struct service *s = *state;
    struct cs_err err = {0};
    CS_AUTO(cs_signing_key) rotated = cs_signing_key_generate();
    assert_ok(cs_signing_key_save(rotated, s->key_path, NULL, &err), &err);
    s->options.allow_unlisted_key = true;
    restart(s);
    assert_false(cs_reloader_key_is_listed(s->live));
    assert_rc(CS_DENIED, cs_reloader_check_key(s->live, &err));
    registry_service(s->t, rotated, "gateway", "");
    cs_reloader_offer(s->live, next_version(s), "test");
    assert_true(cs_reloader_key_is_listed(s->live));
    assert_ok(cs_reloader_check_key(s->live, &err), &err);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(accepts_only_a_newer_registry),
        TEST(ignores_a_registry_that_the_root_key_did_not_sign),
        TEST(ignores_a_registry_that_lowers_a_guarded_minimum),
        TEST(restarts_with_the_newer_of_file_and_saved_copy),
        TEST(accepts_a_registry_that_it_cannot_save),
        TEST(lists_successors_oldest_first),
        TEST(waits_for_the_registry_before_rejecting_an_unknown_key),
        TEST(repeats_a_rejection_only_under_a_newer_registry),
        TEST(opens_with_a_key_that_a_later_registry_lists),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
