/* Tests that the trust registry and the service's key can be replaced while a service runs,
 * without failures or rollbacks.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "registry.h"

#include "base/clock.h"
#include "base/file.h"
#include "codec/field.h"
#include "trust/opener.h"

#include <cmocka.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct service {
    struct registry *t;
    struct cs_signing_key *key; /* the initial key */
    char key_path[300];
    struct cs_reloader *live;
};

static void save_key(struct service *s, const struct cs_signing_key *key)
{
    struct cs_err err = {0};
    assert_ok(cs_signing_key_save(key, s->key_path, NULL, &err), &err);
}

static enum cs_rc open_live(struct service *s, struct cs_err *err)
{
    const struct cs_reloader_options o = {.root_path = s->t->root_path,
                                          .registry_path = s->t->path,
                                          .key_path = s->key_path,
                                          .role = CS_ROLE_GATEWAY,
                                          .pool = ""};
    return cs_reloader_open(&o, &s->live, err);
}

static struct service *prepare(void)
{
    static struct service s;
    s = (struct service){.t = registry_new(), .key = cs_signing_key_generate()};
    snprintf(s.key_path, sizeof(s.key_path), "%s/gateway.key", s.t->dir);
    save_key(&s, s.key);
    registry_service(s.t, s.key, "gateway", "");
    registry_write(s.t);
    return &s;
}

static struct service *begin(void)
{
    struct cs_err err = {0};
    struct service *s = prepare();
    assert_ok(open_live(s, &err), &err);
    return s;
}

static void end(struct service *s)
{
    cs_reloader_close(s->live);
    cs_signing_key_free(s->key);
    registry_free(s->t);
}

static uint64_t version_of(struct service *s)
{
    CS_AUTO(cs_trust) t = cs_reloader_trust(s->live);
    return cs_trust_version(t);
}

static void assert_key(struct service *s, const struct cs_signing_key *want)
{
    CS_AUTO(cs_signing_key) k = cs_reloader_key(s->live);
    assert_string_equal(cs_signing_key_id(want), cs_signing_key_id(k));
}

/* The root key alone cannot lower the floor; test_floors.c tests the rule itself. */
static void keeps_a_floor_of_two_administrators(void **state)
{
    struct service *s = prepare();
    struct cs_err err = {0};
    Cs__Trust__Floor floor = CS__TRUST__FLOOR__INIT;
    Cs__Trust__PoolFloor pool = CS__TRUST__POOL_FLOOR__INIT;
    (void)state;
    pool.pool = cs_field_text("hsm");
    pool.floor = &floor;
    floor.administrator_signatures = 2;
    s->t->floors[0] = &pool;
    s->t->r.n_pool_floors = 1;
    s->t->r.guards_floors = true;
    registry_write(s->t);
    assert_ok(open_live(s, &err), &err);
    const uint64_t guarded = version_of(s);
    floor.administrator_signatures = 0;
    registry_write(s->t);
    cs_reloader_poll_now(s->live);
    assert_int_equal(guarded, version_of(s));
    end(s);
}

static void loads_new_registry_and_key(void **state)
{
    (void)state;
    struct service *s = begin();
    CS_AUTO(cs_signing_key) fresh = cs_signing_key_generate();
    CS_AUTO(cs_signing_key) held = cs_reloader_key(s->live);
    CS_AUTO(cs_trust) before = cs_reloader_trust(s->live);
    const unsigned generation = cs_reloader_generation(s->live);
    registry_service(s->t, fresh, "gateway", "");
    registry_write(s->t);
    save_key(s, fresh);
    cs_reloader_poll_now(s->live);
    assert_int_equal(version_of(s), 2);
    assert_true(cs_reloader_generation(s->live) != generation);
    assert_key(s, fresh);
    /* References obtained earlier stay valid. */
    assert_string_equal(cs_signing_key_id(held), cs_signing_key_id(s->key));
    assert_int_equal(cs_trust_version(before), 1);
    assert_string_equal(cs_reloader_environment(s->live), "unit");
    end(s);
}

/* A registry signed before daemons compared versions sets no minimum version, because other
 * daemons may have even older ones. */
static void legacy_registry_sets_no_minimum_version(void **state)
{
    (void)state;
    struct service *s = begin();
    CS_AUTO(cs_trust) now = cs_reloader_trust(s->live);
    assert_int_equal(cs_trust_least(now), cs_trust_version(now));
    s->t->r.whole_evidence_from_ms = 0;
    registry_write(s->t);
    cs_reloader_poll_now(s->live);
    CS_AUTO(cs_trust) former = cs_reloader_trust(s->live);
    assert_int_equal(cs_trust_version(former), 2);
    assert_int_equal(cs_trust_least(former), 0);
    end(s);
}

static void waits_for_the_registry_that_knows_the_key(void **state)
{
    (void)state;
    struct service *s = begin();
    CS_AUTO(cs_signing_key) fresh = cs_signing_key_generate();
    save_key(s, fresh);
    cs_reloader_poll_now(s->live);
    assert_key(s, s->key);
    registry_service(s->t, fresh, "gateway", "");
    registry_write(s->t);
    cs_reloader_poll_now(s->live);
    assert_key(s, fresh);
    end(s);
}

static void rejects_key_of_another_role(void **state)
{
    (void)state;
    struct service *s = begin();
    CS_AUTO(cs_signing_key) fresh = cs_signing_key_generate();
    registry_service(s->t, fresh, "scheduler", "");
    registry_write(s->t);
    save_key(s, fresh);
    cs_reloader_poll_now(s->live);
    assert_int_equal(version_of(s), 2);
    assert_key(s, s->key);
    end(s);
}

static void rejects_rollback(void **state)
{
    (void)state;
    struct service *s = begin();
    const struct cs_bytes first = registry_seal(s->t, NULL);
    s->t->services[0]->revoked_at_ms = cs_now_ms() - 1000;
    registry_write(s->t);
    cs_reloader_poll_now(s->live);
    assert_int_equal(version_of(s), 2);
    registry_put(s->t, first); /* this version still accepts the stolen key */
    cs_reloader_poll_now(s->live);
    assert_int_equal(version_of(s), 2);
    /* A different registry with the same version is rejected too. */
    s->t->services[0]->revoked_at_ms = 0;
    registry_put(s->t, registry_seal(s->t, NULL));
    cs_reloader_poll_now(s->live);
    CS_AUTO(cs_trust) t = cs_reloader_trust(s->live);
    struct cs_trust_key k;
    assert_rc(CS_DENIED, cs_trust_service_key(t, cs_signing_key_id(s->key), cs_now_ms(), &k, NULL));
    end(s);
}

static void ignores_replaced_root(void **state)
{
    (void)state;
    struct service *s = begin();
    struct cs_err err = {0};
    CS_AUTO(cs_signing_key) other = cs_signing_key_generate();
    CS_AUTO_BUF line = CS_BUF_INIT(512);
    assert_ok(cs_trust_root_format("unit", cs_signing_key_public(other), &line, &err), &err);
    assert_ok(cs_file_write_atomic(s->t->root_path, line.ptr, line.len, 0644, &err), &err);
    s->t->r.version = 9;
    registry_put(s->t, registry_seal(s->t, other));
    cs_reloader_poll_now(s->live);
    assert_int_equal(version_of(s), 1);
    registry_put(s->t, cs_bytes("garbage", 7));
    cs_reloader_poll_now(s->live);
    assert_int_equal(version_of(s), 1);
    end(s);
}

static enum cs_rc open_event(struct service *s, struct cs_opener *o, struct cs_bytes envelope,
                             struct cs_err *err)
{
    struct cs_event e;
    return cs_open(o, envelope, "cs.config", 0, s->t->a, &e, err);
}

static void reloads_before_rejecting_unknown_key(void **state)
{
    (void)state;
    struct service *s = begin();
    struct cs_err err = {0};
    CS_AUTO(cs_signing_key) fresh = cs_signing_key_generate();
    CS_AUTO(cs_opener) o = cs_opener_follow(s->live);
    const struct cs_bytes known = registry_event(s->t, s->key, cs_now_ms());
    assert_ok(open_event(s, o, known, &err), &err); /* the files were just checked */
    const struct cs_bytes early = registry_event(s->t, fresh, cs_now_ms());
    assert_rc(CS_DENIED, open_event(s, o, early, &err));
    assert_string_equal(err.code, "trust.unknown_key");
    registry_service(s->t, fresh, "gateway", "");
    registry_write(s->t);
    assert_ok(open_event(s, o, early, &err), &err);
    end(s);
}

/* A revocation applies even if the opener has already verified the signature. */
static void revocation_overrides_signature_cache(void **state)
{
    (void)state;
    struct service *s = begin();
    struct cs_err err = {0};
    CS_AUTO(cs_opener) o = cs_opener_follow(s->live);
    const int64_t now = cs_now_ms();
    const struct cs_bytes before = registry_event(s->t, s->key, now - 5000);
    const struct cs_bytes after = registry_event(s->t, s->key, now);
    assert_ok(open_event(s, o, before, &err), &err);
    assert_ok(open_event(s, o, after, &err), &err);
    s->t->services[0]->revoked_at_ms = now - 1000;
    registry_write(s->t);
    cs_reloader_poll_now(s->live);
    assert_ok(open_event(s, o, before, &err), &err);
    assert_rc(CS_DENIED, open_event(s, o, after, &err));
    assert_string_equal(err.code, "trust.revoked_key");
    end(s);
}

static void opens_only_with_valid_key(void **state)
{
    (void)state;
    struct cs_err err = {0};
    struct service *s = prepare();
    s->t->services[0]->revoked_at_ms = cs_now_ms() - 1;
    registry_write(s->t);
    assert_rc(CS_DENIED, open_live(s, &err));
    assert_string_equal(err.code, "trust.revoked_key");
    s->t->services[0]->revoked_at_ms = 0;
    s->t->services[0]->not_after_ms = cs_now_ms() - 1;
    registry_write(s->t);
    assert_rc(CS_DENIED, open_live(s, &err));
    assert_string_equal(err.code, "trust.expired_key");
    s->t->services[0]->not_after_ms = 0;
    s->t->services[0]->role = s->t->services[0]->pool; /* an empty role */
    registry_write(s->t);
    assert_rc(CS_INVALID, open_live(s, &err));
    end(s);
}

struct reader {
    struct service *s;
    atomic_bool stop;
    atomic_uint failed;
    atomic_uint opened;
    unsigned before;
};

static bool has_progressed(void *ctx)
{
    struct reader *r = ctx;
    return atomic_load(&r->opened) > r->before;
}

static void *reader_loop(void *arg)
{
    struct reader *r = arg;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    CS_AUTO(cs_opener) o = cs_opener_follow(r->s->live);
    const char *message = "something to sign";
    while (!atomic_load(&r->stop)) {
        struct cs_event e;
        uint8_t sig[CS_ED25519_SIGNATURE];
        CS_AUTO(cs_signing_key) key = cs_reloader_key(r->s->live);
        CS_AUTO(cs_trust) t = cs_reloader_trust(r->s->live);
        struct cs_trust_key known;
        cs_sign(key, message, strlen(message), sig);
        if (cs_trust_service_key(t, cs_signing_key_id(r->s->key), cs_now_ms(), &known, NULL) !=
                CS_OK ||
            !cs_sign_verify(cs_signing_key_public(key), message, strlen(message), sig))
            atomic_fetch_add(&r->failed, 1);
        if (cs_open(o, cs_bytes("x", 1), "cs.config", 0, a, &e, NULL) == CS_OK)
            atomic_fetch_add(&r->failed, 1);
        atomic_fetch_add(&r->opened, 1);
        cs_arena_reset(a);
    }
    return NULL;
}

static void reloads_while_threads_read(void **state)
{
    (void)state;
    struct service *s = begin();
    struct reader r = {.s = s};
    pthread_t threads[4];
    for (size_t i = 0; i < 4; i++)
        assert_int_equal(pthread_create(&threads[i], NULL, reader_loop, &r), 0);
    for (unsigned i = 0; i < 12; i++) {
        CS_AUTO(cs_signing_key) fresh = cs_signing_key_generate();
        registry_service(s->t, fresh, "gateway", "");
        registry_write(s->t);
        save_key(s, fresh);
        cs_reloader_poll_now(s->live);
        assert_key(s, fresh);
        r.before = atomic_load(&r.opened) + 8; /* lets the threads use the new key */
        assert_true(harness_wait(has_progressed, &r, 60000));
    }
    atomic_store(&r.stop, true);
    for (size_t i = 0; i < 4; i++)
        pthread_join(threads[i], NULL);
    assert_int_equal(atomic_load(&r.failed), 0);
    end(s);
}

/* Kubernetes mounts each file as a link into ..data, and replaces that link to update them all. */
static void mount_secret(struct service *s, const char *version, const struct cs_signing_key *key)
{
    struct cs_err err = {0};
    char path[400];
    char link[400];
    snprintf(path, sizeof(path), "%s/%s", s->t->dir, version);
    assert_ok(cs_mkdir_p(path, 0700, &err), &err);
    snprintf(path, sizeof(path), "%s/%s/key", s->t->dir, version);
    assert_ok(cs_signing_key_save(key, path, NULL, &err), &err);
    assert_int_equal(chmod(path, geteuid() == 0 ? 0440 : 0400), 0);
    snprintf(path, sizeof(path), "%s/..data_tmp", s->t->dir);
    snprintf(link, sizeof(link), "%s/..data", s->t->dir);
    assert_int_equal(symlink(version, path), 0);
    assert_int_equal(rename(path, link), 0);
}

static void loads_key_from_swapped_secret_mount(void **state)
{
    (void)state;
    struct cs_err err = {0};
    struct service *s = prepare();
    CS_AUTO(cs_signing_key) fresh = cs_signing_key_generate();
    registry_service(s->t, fresh, "gateway", "");
    registry_write(s->t);
    mount_secret(s, "..1", s->key);
    assert_int_equal(unlink(s->key_path), 0);
    assert_int_equal(symlink("..data/key", s->key_path), 0);
    assert_ok(open_live(s, &err), &err);
    assert_key(s, s->key);
    mount_secret(s, "..2", fresh);
    cs_reloader_poll_now(s->live);
    assert_key(s, fresh);
    end(s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(loads_new_registry_and_key),
        cmocka_unit_test(keeps_a_floor_of_two_administrators),
        cmocka_unit_test(legacy_registry_sets_no_minimum_version),
        cmocka_unit_test(waits_for_the_registry_that_knows_the_key),
        cmocka_unit_test(rejects_key_of_another_role),
        cmocka_unit_test(rejects_rollback),
        cmocka_unit_test(loads_key_from_swapped_secret_mount),
        cmocka_unit_test(ignores_replaced_root),
        cmocka_unit_test(reloads_before_rejecting_unknown_key),
        cmocka_unit_test(revocation_overrides_signature_cache),
        cmocka_unit_test(opens_only_with_valid_key),
        cmocka_unit_test(reloads_while_threads_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
