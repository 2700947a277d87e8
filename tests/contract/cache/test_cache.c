/* Tests the contracts of port/cache.h and port/sessions.h against the fake and against a private
 * redis-server. Also tests the behavior while Redis is unavailable.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fake/cache_fake.h"
#include "harness/harness.h"

#include "adapter/redis/redis.h"
#include "base/clock.h"
#include "base/str.h"

#include <cmocka.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { TIMEOUT_MS = 200, LONG_MS = 60000 };

/* A redis-server that listens on a Unix socket in a temporary directory. */
struct server {
    char dir[200];
    char socket[256];
    pid_t pid;
    struct cs_redis *redis;
    const struct cs_cache *cache;
};

static void start(struct server *s)
{
    s->pid = fork();
    if (s->pid == 0) {
        execlp("redis-server", "redis-server", "--port", "0", "--unixsocket", s->socket, "--save",
               "", "--appendonly", "no", "--dir", s->dir, "--logfile", "redis.log", (char *)NULL);
        _exit(127);
    }
    assert_true(s->pid > 0);
}

static void stop(struct server *s)
{
    if (s->pid > 0) {
        kill(s->pid, SIGKILL);
        waitpid(s->pid, NULL, 0);
        unlink(s->socket);
    }
    s->pid = 0;
}

static bool answers(void *ctx)
{
    const struct cs_cache *c = ((struct server *)ctx)->cache;
    int64_t n = 0;
    return c->count(c->self, "ready", LONG_MS, &n, NULL) == CS_OK;
}

static void open_redis(struct server *s)
{
    struct cs_err err = {0};
    *s = (struct server){.pid = 0};
    harness_tmpdir(s->dir, sizeof(s->dir));
    assert_ok(cs_strf(s->socket, sizeof(s->socket), &err, "%s/redis.sock", s->dir), &err);
    const struct cs_redis_options o = {
        .socket = s->socket, .timeout_ms = TIMEOUT_MS, .prefix = "cs:test:"};
    s->redis = cs_redis_new(&o);
    assert_non_null(s->redis);
    s->cache = cs_redis_port(s->redis);
    start(s);
    assert_true(harness_wait(answers, s, 10000));
}

static void close_redis(struct server *s)
{
    cs_redis_free(s->redis);
    stop(s);
    harness_tmpdir_remove(s->dir);
}

/* --- the suite ----------------------------------------------------------------------------------
 */

static void assert_value(const struct cs_cache *c, const char *key, const char *want)
{
    struct cs_err err = {0};
    CS_AUTO_BUF b = CS_BUF_INIT(CS_CACHE_VALUE);
    assert_ok(c->get(c->self, key, &b, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&b), cs_bytes_str(want)));
}

static void returns_stored_values(const struct cs_cache *c)
{
    struct cs_err err = {0};
    CS_AUTO_BUF b = CS_BUF_INIT(CS_CACHE_VALUE);
    static const uint8_t odd[] = {0, 255, '\r', '\n', 0, '$'};
    assert_rc(CS_NOT_FOUND, c->get(c->self, "a", &b, &err));
    assert_ok(c->set(c->self, "a", cs_bytes_str("one"), LONG_MS, &err), &err);
    assert_value(c, "a", "one");
    assert_ok(c->set(c->self, "a", cs_bytes_str("two"), LONG_MS, &err), &err);
    assert_value(c, "a", "two");
    assert_ok(c->set(c->self, "odd key \r\n", cs_bytes(odd, sizeof(odd)), LONG_MS, &err), &err);
    assert_ok(c->get(c->self, "odd key \r\n", &b, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&b), cs_bytes(odd, sizeof(odd))));
}

static void the_first_claim_wins(const struct cs_cache *c)
{
    struct cs_err err = {0};
    CS_AUTO_BUF b = CS_BUF_INIT(CS_CACHE_VALUE);
    assert_ok(c->claim(c->self, "claim", cs_bytes_str("me"), LONG_MS, &b, &err), &err);
    assert_int_equal(b.len, 0);
    assert_rc(CS_EXISTS, c->claim(c->self, "claim", cs_bytes_str("you"), LONG_MS, &b, &err));
    assert_true(cs_bytes_eq(cs_buf_view(&b), cs_bytes_str("me")));
    assert_value(c, "claim", "me");
}

static void applies_batched_claims_in_order(const struct cs_cache *c)
{
    struct cs_err err = {0};
    struct cs_cache_claim claims[] = {{.key = "new", .value = cs_bytes_str("first")},
                                      {.key = "claim", .value = cs_bytes_str("you")},
                                      {.key = "new", .value = cs_bytes_str("second")}};
    assert_ok(c->claim_all(c->self, claims, 3, LONG_MS, &err), &err);
    assert_true(!claims[0].taken && claims[1].taken && claims[2].taken);
    assert_value(c, "new", "first");
    assert_value(c, "claim", "me");
}

struct waiting {
    const struct cs_cache *c;
    const char *key;
};

static bool is_expired(void *ctx)
{
    const struct waiting *w = ctx;
    CS_AUTO_BUF b = CS_BUF_INIT(CS_CACHE_VALUE);
    return w->c->get(w->c->self, w->key, &b, NULL) == CS_NOT_FOUND;
}

static void expires_values(const struct cs_cache *c)
{
    struct cs_err err = {0};
    CS_AUTO_BUF b = CS_BUF_INIT(CS_CACHE_VALUE);
    struct waiting w = {.c = c, .key = "brief"};
    assert_ok(c->set(c->self, "brief", cs_bytes_str("x"), 30, &err), &err);
    assert_true(harness_wait(is_expired, &w, 5000));
    assert_ok(c->claim(c->self, "brief", cs_bytes_str("y"), LONG_MS, &b, &err), &err);
}

static bool counter_restarted(void *ctx)
{
    const struct waiting *w = ctx;
    int64_t n = 0;
    return w->c->count(w->c->self, w->key, 100, &n, NULL) == CS_OK && n == 1;
}

static void counts_within_a_window(const struct cs_cache *c)
{
    struct cs_err err = {0};
    int64_t n = 0;
    struct waiting w = {.c = c, .key = "short"};
    for (int64_t i = 1; i <= 3; i++) {
        assert_ok(c->count(c->self, "counter", LONG_MS, &n, &err), &err);
        assert_int_equal(n, i);
    }
    assert_value(c, "counter", "3"); /* reading does not increment the counter */
    assert_ok(c->count(c->self, "other", LONG_MS, &n, &err), &err);
    assert_int_equal(n, 1);
    assert_ok(c->count(c->self, "short", 100, &n, &err), &err);
    assert_true(harness_wait(counter_restarted, &w, 5000));
}

static void rejects_invalid_sizes_and_ttl(const struct cs_cache *c)
{
    static uint8_t large[CS_CACHE_VALUE + 1];
    char key[CS_CACHE_KEY + 2];
    struct cs_err err = {0};
    CS_AUTO_BUF b = CS_BUF_INIT(CS_CACHE_VALUE);
    memset(key, 'k', sizeof(key) - 1);
    key[sizeof(key) - 1] = '\0';
    assert_rc(CS_INVALID, c->get(c->self, key, &b, &err));
    assert_rc(CS_INVALID, c->set(c->self, key, cs_bytes_str("x"), LONG_MS, &err));
    assert_rc(CS_INVALID, c->set(c->self, "k", cs_bytes(large, sizeof(large)), LONG_MS, &err));
    assert_rc(CS_INVALID, c->set(c->self, "k", cs_bytes_str("x"), 0, &err));
}

static void suite(const struct cs_cache *c)
{
    returns_stored_values(c);
    the_first_claim_wins(c);
    applies_batched_claims_in_order(c);
    expires_values(c);
    counts_within_a_window(c);
    rejects_invalid_sizes_and_ttl(c);
}

static void fake_meets_contract(void **state)
{
    static struct cache_fake f;
    int64_t n = 0;
    (void)state;
    cache_fake_init(&f);
    suite(&f.port);
    f.away = true;
    assert_rc(CS_RETRY, f.port.count(&f, "counter", LONG_MS, &n, NULL));
}

static void redis_meets_contract(void **state)
{
    struct server s;
    (void)state;
    open_redis(&s);
    suite(s.cache);
    close_redis(&s);
}

/* --- port/sessions.h ----------------------------------------------------------------------------
 */

static enum cs_rc put(const struct cs_sessions *s, const char *id, const char *value,
                      int64_t ttl_ms, bool create)
{
    const struct cs_session_entry e = {
        .owner = "ada", .id = id, .value = cs_bytes_str(value), .ttl_ms = ttl_ms};
    return s->put(s->self, &e, create, NULL);
}

static size_t how_many(const struct cs_sessions *s, const char *owner, struct cs_arena *a)
{
    struct cs_err err = {0};
    struct cs_bytes *all = NULL;
    size_t n = 0;
    assert_ok(s->list(s->self, owner, a, &all, &n, &err), &err);
    return n;
}

static bool ended(void *ctx)
{
    const struct cs_sessions *s = cs_redis_sessions(((struct server *)ctx)->redis);
    CS_AUTO_BUF b = CS_BUF_INIT(CS_SESSION_VALUE);
    return s->get(s->self, "brief", &b, NULL) == CS_NOT_FOUND;
}

static void redis_stores_sessions_by_owner(void **state)
{
    struct server server;
    CS_AUTO_BUF b = CS_BUF_INIT(CS_SESSION_VALUE);
    struct cs_arena *a = cs_arena_new(1 << 16);
    (void)state;
    open_redis(&server);
    const struct cs_sessions *s = cs_redis_sessions(server.redis);
    assert_rc(CS_OK, put(s, "one", "1", LONG_MS, true));
    assert_rc(CS_OK, put(s, "two", "2", LONG_MS, true));
    assert_rc(CS_OK, put(s, "two", "changed", LONG_MS, false));
    assert_rc(CS_OK, s->get(s->self, "two", &b, NULL));
    assert_string_equal(cs_buf_cstr(&b), "changed");
    assert_int_equal(how_many(s, "ada", a), 2);
    assert_int_equal(how_many(s, "bob", a), 0);

    /* A late update does not revive a deleted session. */
    assert_rc(CS_OK, s->end(s->self, "ada", "one", NULL));
    assert_rc(CS_OK, s->end(s->self, "ada", "one", NULL));
    assert_rc(CS_NOT_FOUND, put(s, "one", "1", LONG_MS, false));
    assert_rc(CS_NOT_FOUND, s->get(s->self, "one", &b, NULL));
    assert_rc(CS_OK, put(s, "brief", "3", 30, true));
    assert_true(harness_wait(ended, &server, 5000));
    assert_int_equal(how_many(s, "ada", a), 1);

    stop(&server);
    assert_rc(CS_RETRY, s->get(s->self, "two", &b, NULL));
    cs_arena_free(a);
    close_redis(&server);
}

/* --- Redis outages ---------------------------------------------------------------------------- */

static void fails_fast_and_reconnects_after_outage(void **state)
{
    struct server s;
    struct cs_err err = {0};
    int64_t n = 0;
    (void)state;
    open_redis(&s);
    assert_ok(s.cache->count(s.cache->self, "c", LONG_MS, &n, &err), &err);
    stop(&s);
    const int64_t began = cs_monotonic_ms();
    for (int i = 0; i < 1000; i++)
        assert_rc(CS_RETRY, s.cache->count(s.cache->self, "c", LONG_MS, &n, &err));
    assert_true(cs_monotonic_ms() - began < 5 * TIMEOUT_MS);
    start(&s);
    assert_true(harness_wait(answers, &s, 20000));
    assert_ok(s.cache->count(s.cache->self, "c", LONG_MS, &n, &err), &err);
    assert_int_equal(n, 1); /* the restart lost the counter */
    close_redis(&s);
}

/* A stopped server keeps the connection open but never replies. */
static void times_out_on_hanging_redis(void **state)
{
    struct server s;
    struct cs_err err = {0};
    int64_t n = 0;
    (void)state;
    open_redis(&s);
    kill(s.pid, SIGSTOP);
    const int64_t began = cs_monotonic_ms();
    for (int i = 0; i < 1000; i++)
        assert_rc(CS_RETRY, s.cache->count(s.cache->self, "c", LONG_MS, &n, &err));
    assert_true(cs_monotonic_ms() - began < 10 * TIMEOUT_MS);
    kill(s.pid, SIGCONT);
    assert_true(harness_wait(answers, &s, 20000));
    close_redis(&s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(fake_meets_contract),
        cmocka_unit_test(redis_meets_contract),
        cmocka_unit_test(redis_stores_sessions_by_owner),
        cmocka_unit_test(fails_fast_and_reconnects_after_outage),
        cmocka_unit_test(times_out_on_hanging_redis),
    };
    signal(SIGPIPE, SIG_IGN); /* as every daemon does */
    return cmocka_run_group_tests(tests, NULL, NULL);
}
