/* Stores sessions under the hash of their random cookie; see sessions.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sessions.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "http/access_log.h"
#include "http/cookies.h"
#include "port/sessions.h"
#include "sealing_keys.h"

#include <string.h>

#define COOKIE "countersign"

/* A session's activity is written at most once per SEEN_MS, not on every call. */
enum { ID = 32, ID_TEXT = 43, SEEN_MS = 60000, AGENT = 200, SHA256_TEXT = 2 * CS_SHA256_SIZE + 1 };

void session_clear_cookie(struct call *c)
{
    cookie_set(c, COOKIE, "", COOKIE_DELETE);
}

static enum cs_rc no_store(struct cs_err *err)
{
    return cs_err_code(
        err, CS_RETRY, "session.store",
        "sessions are unavailable because Redis cannot be reached. Builds are not affected, and "
        "approvers can use the codes in their e-mails without signing in");
}

static enum cs_rc store_of(const struct call *c, const struct cs_sessions **out, struct cs_err *err)
{
    *out = c->g->auth.sessions;
    return *out != NULL && c->g->auth.sealing_keys != NULL ? CS_OK : no_store(err);
}

static void hash_cookie(const char *id, char out[SHA256_TEXT])
{
    cs_sha256_hex(id, strlen(id), out);
}

/* Stores the session under 'name', the hash of its cookie. It expires after sessions.idle or at
 * the end of its lifetime, whichever is first. */
static enum cs_rc store_session(struct call *c, const char *name, Cs__Accounts__Session *s,
                                bool is_new, struct cs_err *err)
{
    const struct cs_sessions *store = NULL;
    struct cs_bytes sealed;
    const int64_t idle = cs_option_number(c->g->options, "sessions.idle");
    const int64_t left = s->ends_at_ms - cs_now_ms();
    CS_TRY(store_of(c, &store, err));
    CS_TRY(
        sealing_keys_seal(c->g->auth.sealing_keys, SEALED_SESSION, &s->base, c->a, &sealed, err));
    const struct cs_session_entry e = {
        .owner = s->user_id, .id = name, .value = sealed, .ttl_ms = left < idle ? left : idle};
    return store->put(store->self, &e, is_new, err);
}

static enum cs_rc fill_session(struct call *c, const struct session_factors *o, const char *name,
                               Cs__Accounts__Session *s, struct cs_err *err)
{
    const char *agent = http_header(c->http, "User-Agent");
    char *id = cs_arena_alloc(c->a, CS_UUID_TEXT);
    char *address = cs_arena_alloc(c->a, CALLER_ADDRESS);
    uint8_t *sha256 = cs_arena_alloc(c->a, CS_SHA256_SIZE);
    s->opened_with = cs_arena_alloc(c->a, SESSION_MAX_FACTORS * sizeof(*s->opened_with));
    if (id == NULL || address == NULL || sha256 == NULL || s->opened_with == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_uuid_random(id);
    access_client(c, address);
    CS_TRY(cs_hex_decode(name, sha256, CS_SHA256_SIZE, err));
    s->sha256 = cs_field_data(cs_bytes(sha256, CS_SHA256_SIZE));
    s->session_id = id;
    s->user_id = cs_field_text(o->user_id);
    s->seen_at_ms = cs_now_ms();
    s->opened_at_ms = o->opened_at_ms != 0 ? o->opened_at_ms : s->seen_at_ms;
    s->ends_at_ms = s->opened_at_ms + cs_option_number(c->g->options, "sessions.lifetime");
    s->address = address;
    for (size_t i = 0; i < o->n; i++)
        s->opened_with[s->n_opened_with++] = cs_field_text(o->with[i]);
    if (agent != NULL && cs_utf8_valid(agent, strlen(agent)))
        s->agent = cs_arena_strndup(c->a, agent, cs_utf8_fit(agent, strlen(agent), AGENT));
    return CS_OK;
}

enum cs_rc session_open(struct call *c, const struct session_factors *o,
                        const Cs__Accounts__Session **out, struct cs_err *err)
{
    uint8_t random[ID];
    char name[SHA256_TEXT];
    Cs__Accounts__Session *s = cs_arena_alloc(c->a, sizeof(*s));
    cs_random(random, sizeof(random));
    CS_AUTO_STR id = cs_base64url_encode(random, sizeof(random));
    if (s == NULL || id == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs__accounts__session__init(s);
    hash_cookie(id, name);
    CS_TRY(fill_session(c, o, name, s, err));
    if (store_session(c, name, s, true, err) != CS_OK)
        return no_store(err);
    c->cookie = cs_arena_strdup(c->a, id);
    cookie_set(c, COOKIE, id, COOKIE_SESSION);
    *out = s;
    return c->cookie != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc open_value(struct call *c, struct cs_bytes value, Cs__Accounts__Session **out,
                             struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    CS_TRY(sealing_keys_unseal(c->g->auth.sealing_keys, SEALED_SESSION, value, c->a, &m, err));
    *out = (Cs__Accounts__Session *)m;
    return CS_OK;
}

static enum cs_rc ended(struct cs_err *err)
{
    return cs_err_set(err, CS_NOT_FOUND, "the session does not exist or has expired");
}

static enum cs_rc read_session(struct call *c, const char *name, Cs__Accounts__Session **out,
                               struct cs_err *err)
{
    CS_AUTO_BUF value = CS_BUF_INIT(CS_SESSION_VALUE);
    const struct cs_sessions *store = NULL;
    uint8_t sha256[CS_SHA256_SIZE];
    Cs__Accounts__Session *s = NULL;
    CS_TRY(store_of(c, &store, err));
    const enum cs_rc rc = store->get(store->self, name, &value, err);
    if (rc != CS_OK)
        return rc == CS_NOT_FOUND ? rc : no_store(err);
    const void *copy = cs_arena_memdup(c->a, value.ptr, value.len);
    if (copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_hex_decode(name, sha256, sizeof(sha256), err));
    if (open_value(c, cs_bytes(copy, value.len), &s, NULL) != CS_OK ||
        (CS_GUARD("gateway-session-name") &&
         !cs_bytes_eq(cs_field_bytes(&s->sha256), cs_bytes(sha256, sizeof(sha256)))) ||
        (CS_GUARD("gateway-session-lifetime") && cs_now_ms() >= s->ends_at_ms))
        return ended(err);
    *out = s;
    return CS_OK;
}

enum cs_rc session_find(struct call *c, const Cs__Accounts__Session **out, struct cs_err *err)
{
    char name[SHA256_TEXT];
    Cs__Accounts__Session *s = NULL;
    c->cookie = cookie_get(c, COOKIE);
    if (c->cookie == NULL || strlen(c->cookie) != ID_TEXT)
        return ended(err);
    hash_cookie(c->cookie, name);
    CS_TRY(read_session(c, name, &s, err));
    const int64_t now = cs_now_ms();
    if (now - s->seen_at_ms >= SEEN_MS) {
        s->seen_at_ms = now;
        if (store_session(c, name, s, false, NULL) == CS_NOT_FOUND)
            return ended(err);
    }
    *out = s;
    return CS_OK;
}

bool session_is_open(struct call *c)
{
    char name[SHA256_TEXT];
    Cs__Accounts__Session *s = NULL;
    struct cs_err err = {0};
    hash_cookie(c->cookie, name);
    return read_session(c, name, &s, &err) == CS_OK;
}

const char *session_csrf_token(struct call *c)
{
    uint8_t mac[CS_SHA256_SIZE];
    const struct cs_bytes cookie = cs_bytes_str(c->cookie);
    sealing_keys_derive(c->g->auth.sealing_keys, "countersign/csrf/v1", &cookie, 1, mac);
    CS_AUTO_STR text = cs_base64url_encode(mac, sizeof(mac));
    const char *proof = text == NULL ? NULL : cs_arena_strdup(c->a, text);
    return proof == NULL ? "" : proof;
}

bool session_check_csrf(struct call *c)
{
    const char *sent = http_header(c->http, "X-CSRF-Token");
    const char *want = session_csrf_token(c);
    return sent != NULL && strlen(sent) == strlen(want) && want[0] != '\0' &&
           cs_equal_secret(sent, want, strlen(want));
}

enum cs_rc session_list(struct call *c, const char *user_id, const Cs__Accounts__Session ***out,
                        size_t *n, struct cs_err *err)
{
    const struct cs_sessions *store = NULL;
    struct cs_bytes *values = NULL;
    size_t count = 0;
    CS_TRY(store_of(c, &store, err));
    if (store->list(store->self, user_id, c->a, &values, &count, err) != CS_OK)
        return no_store(err);
    const Cs__Accounts__Session **all = cs_arena_alloc(c->a, (count + 1) * sizeof(*all));
    if (all == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *n = 0;
    for (size_t i = 0; i < count; i++) {
        Cs__Accounts__Session *s = NULL;
        if (open_value(c, values[i], &s, NULL) == CS_OK && strcmp(s->user_id, user_id) == 0)
            all[(*n)++] = s;
    }
    *out = all;
    return CS_OK;
}

enum cs_rc session_close(struct call *c, const Cs__Accounts__Session *s, struct cs_err *err)
{
    char name[SHA256_TEXT];
    const struct cs_sessions *store = NULL;
    if (s->sha256.len != CS_SHA256_SIZE)
        return ended(err);
    cs_hex_encode(s->sha256.data, s->sha256.len, name);
    CS_TRY(store_of(c, &store, err));
    return store->end(store->self, s->user_id, name, err) == CS_OK ? CS_OK : no_store(err);
}

enum cs_rc session_close_all(struct call *c, const char *user_id, const char *but,
                             struct cs_err *err)
{
    const Cs__Accounts__Session **all = NULL;
    size_t n = 0;
    CS_TRY(session_list(c, user_id, &all, &n, err));
    for (size_t i = 0; i < n; i++) {
        if (but == NULL || strcmp(all[i]->session_id, but) != 0)
            CS_TRY(session_close(c, all[i], err));
    }
    return CS_OK;
}
