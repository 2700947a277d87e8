/* What port/cache.h and port/sessions.h promise, asked of the fake and of a real redis-server of
 * its own; and what it is like when Redis is gone. SPDX-License-Identifier: Apache-2.0 */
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

/* A server on a socket in a directory of its own. */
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

static void keeps_what_it_was_given(const struct cs_cache *c)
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

static void claims_in_a_list_follow_one_another(const struct cs_cache *c)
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

static bool is_forgotten(void *ctx)
{
    const struct waiting *w = ctx;
    CS_AUTO_BUF b = CS_BUF_INIT(CS_CACHE_VALUE);
    return w->c->get(w->c->self, w->key, &b, NULL) == CS_NOT_FOUND;
}

static void what_has_ended_is_gone(const struct cs_cache *c)
{
    struct cs_err err = {0};
    CS_AUTO_BUF b = CS_BUF_INIT(CS_CACHE_VALUE);
    struct waiting w = {.c = c, .key = "brief"};
    assert_ok(c->set(c->self, "brief", cs_bytes_str("x"), 30, &err), &err);
    assert_true(harness_wait(is_forgotten, &w, 5000));
    assert_ok(c->claim(c->self, "brief", cs_bytes_str("y"), LONG_MS, &b, &err), &err);
}

static bool counts_anew(void *ctx)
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
    assert_value(c, "counter", "3"); /* whoever only looks does not count */
    assert_ok(c->count(c->self, "other", LONG_MS, &n, &err), &err);
    assert_int_equal(n, 1);
    assert_ok(c->count(c->self, "short", 100, &n, &err), &err);
    assert_true(harness_wait(counts_anew, &w, 5000));
}

static void refuses_what_is_too_long(const struct cs_cache *c)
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
    keeps_what_it_was_given(c);
    the_first_claim_wins(c);
    claims_in_a_list_follow_one_another(c);
    what_has_ended_is_gone(c);
    counts_within_a_window(c);
    refuses_what_is_too_long(c);
}

static void the_fake_keeps_the_contract(void **state)
{
    static struct cache_fake f;
    int64_t n = 0;
    (void)state;
    cache_fake_init(&f);
    suite(&f.port);
    f.away = true;
    assert_rc(CS_RETRY, f.port.count(&f, "counter", LONG_MS, &n, NULL));
}

static void redis_keeps_the_contract(void **state)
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
                      int64_t ttl_ms, bool anew)
{
    const struct cs_session_entry e = {
        .owner = "ada", .id = id, .value = cs_bytes_str(value), .ttl_ms = ttl_ms};
    return s->put(s->self, &e, anew, NULL);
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

static void redis_keeps_sessions_of_their_owners(void **state)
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

    /* What has ended comes back by no late change. */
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

/* --- Redis comes and goes -----------------------------------------------------------------------
 */

static void a_dead_redis_costs_next_to_nothing_and_is_found_again(void **state)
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
    assert_int_equal(n, 1); /* it forgot */
    close_redis(&s);
}

/* It holds the connection and says nothing. */
static void a_redis_that_hangs_is_given_up(void **state)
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
        cmocka_unit_test(the_fake_keeps_the_contract),
        cmocka_unit_test(redis_keeps_the_contract),
        cmocka_unit_test(redis_keeps_sessions_of_their_owners),
        cmocka_unit_test(a_dead_redis_costs_next_to_nothing_and_is_found_again),
        cmocka_unit_test(a_redis_that_hangs_is_given_up),
    };
    signal(SIGPIPE, SIG_IGN); /* as every daemon does */
    return cmocka_run_group_tests(tests, NULL, NULL);
}
