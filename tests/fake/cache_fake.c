/* Implements the in-memory cache; see cache_fake.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fake/cache_fake.h"

#include "base/clock.h"

#include <string.h>

static enum cs_rc check(const struct cache_fake *f, const char *key, size_t len, int64_t ttl_ms,
                        struct cs_err *err)
{
    if (strlen(key) > CS_CACHE_KEY || len > CS_CACHE_VALUE || ttl_ms <= 0)
        return cs_err_set(err, CS_INVALID, "too long");
    return f->away ? cs_err_code(err, CS_RETRY, "cache.away", "taken away") : CS_OK;
}

/* Returns the index of 'key', or CACHE_FAKE_ENTRIES if it is absent. Drops expired entries on
 * the way. */
static size_t find(struct cache_fake *f, const char *key)
{
    for (size_t i = 0; i < f->n; i++) {
        if (f->entries[i].ends_ms <= cs_monotonic_ms())
            f->entries[i] = f->entries[--f->n];
        if (i < f->n && strcmp(f->entries[i].key, key) == 0)
            return i;
    }
    return CACHE_FAKE_ENTRIES;
}

static enum cs_rc put(struct cache_fake *f, const char *key, struct cs_bytes value, int64_t n,
                      int64_t ttl_ms, struct cs_err *err)
{
    size_t i = find(f, key);
    if (i == CACHE_FAKE_ENTRIES && f->n == CACHE_FAKE_ENTRIES)
        return cs_err_set(err, CS_RETRY, "full");
    if (i == CACHE_FAKE_ENTRIES)
        i = f->n++;
    memcpy(f->entries[i].key, key, strlen(key) + 1);
    if (value.len > 0)
        memcpy(f->entries[i].value, value.ptr, value.len);
    f->entries[i].len = value.len;
    f->entries[i].n = n;
    f->entries[i].ends_ms = cs_monotonic_ms() + ttl_ms;
    return CS_OK;
}

static enum cs_rc fake_get(void *self, const char *key, struct cs_buf *out, struct cs_err *err)
{
    struct cache_fake *f = self;
    CS_TRY(check(f, key, 0, 1, err));
    const size_t i = find(f, key);
    if (i == CACHE_FAKE_ENTRIES)
        return cs_err_set(err, CS_NOT_FOUND, "nothing is cached");
    return f->entries[i].n > 0 ? cs_buf_addf(out, err, "%lld", (long long)f->entries[i].n)
                               : cs_buf_add(out, f->entries[i].value, f->entries[i].len, err);
}

static enum cs_rc fake_set(void *self, const char *key, struct cs_bytes value, int64_t ttl_ms,
                           struct cs_err *err)
{
    struct cache_fake *f = self;
    CS_TRY(check(f, key, value.len, ttl_ms, err));
    return put(f, key, value, 0, ttl_ms, err);
}

static enum cs_rc fake_claim(void *self, const char *key, struct cs_bytes value, int64_t ttl_ms,
                             struct cs_buf *taken, struct cs_err *err)
{
    struct cache_fake *f = self;
    CS_TRY(check(f, key, value.len, ttl_ms, err));
    const size_t i = find(f, key);
    if (i == CACHE_FAKE_ENTRIES)
        return put(f, key, value, 0, ttl_ms, err);
    CS_TRY(cs_buf_add(taken, f->entries[i].value, f->entries[i].len, err));
    return CS_EXISTS;
}

static enum cs_rc fake_claim_all(void *self, struct cs_cache_claim *claims, size_t n,
                                 int64_t ttl_ms, struct cs_err *err)
{
    for (size_t i = 0; i < n; i++) {
        CS_AUTO_BUF there = CS_BUF_INIT(CS_CACHE_VALUE);
        const enum cs_rc rc = fake_claim(self, claims[i].key, claims[i].value, ttl_ms, &there, err);
        claims[i].taken = rc == CS_EXISTS;
        if (!claims[i].taken)
            CS_TRY(rc);
    }
    return CS_OK;
}

static enum cs_rc fake_count(void *self, const char *key, int64_t window_ms, int64_t *n,
                             struct cs_err *err)
{
    struct cache_fake *f = self;
    CS_TRY(check(f, key, 0, window_ms, err));
    const size_t i = find(f, key);
    if (i == CACHE_FAKE_ENTRIES) {
        *n = 1;
        return put(f, key, (struct cs_bytes){0}, 1, window_ms, err);
    }
    *n = ++f->entries[i].n;
    return CS_OK;
}

void cache_fake_init(struct cache_fake *f)
{
    memset(f, 0, sizeof(*f));
    f->port = (struct cs_cache){.self = f,
                                .get = fake_get,
                                .set = fake_set,
                                .claim = fake_claim,
                                .claim_all = fake_claim_all,
                                .count = fake_count};
}
