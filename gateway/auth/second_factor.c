/* Sets up, verifies and removes authenticators and recovery codes; see second_factor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "second_factor.h"

#include "activity/record.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/log.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "crypto/password.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/json_fields.h"
#include "login_throttle.h"
#include "model/factors.h"
#include "passkey_challenge.h"
#include "port/cache.h"
#include "sealing_keys.h"
#include "sessions.h"
#include "two_factor_rule.h"
#include "users/me.h"

#include <string.h>

enum { USED_MS = 5 * 60 * 1000, CODE = 9 };

/* --- codes --------------------------------------------------------------------------------------
 */

/* Marks the time step as used, so that a code works once across all gateways. The key includes
 * the secret, so a new authenticator is not affected. */
static enum cs_rc claim_step(struct call *c, const Cs__Accounts__Account *m, uint64_t step,
                             bool *fresh, struct cs_err *err)
{
    CS_AUTO_BUF taken = CS_BUF_INIT(16);
    char key[CS_CACHE_KEY];
    char hex[2 * CS_SHA256_SIZE + 1];
    uint8_t sha256[CS_SHA256_SIZE];
    const struct cs_bytes parts[] = {cs_field_bytes(&m->totp_secret), cs_bytes_str(m->user_id),
                                     cs_bytes(&step, sizeof(step))};
    cs_sha256_parts(parts, 3, sha256);
    cs_hex_encode(sha256, sizeof(sha256), hex);
    const struct cs_cache *cache = c->g->cache;
    CS_TRY(cs_strf(key, sizeof(key), err, "totp:%s", hex));
    const enum cs_rc rc =
        cache == NULL ? cs_err_code(err, CS_RETRY, "session.store", "Redis is not configured")
                      : cache->claim(cache->self, key, cs_bytes_str("1"), USED_MS, &taken, err);
    *fresh = rc == CS_OK || !CS_GUARD("gateway-totp-once");
    return rc == CS_EXISTS ? CS_OK : rc;
}

static void recovery_sha256(const char *user_id, const char code[CODE], uint8_t out[CS_SHA256_SIZE])
{
    const struct cs_bytes parts[] = {cs_bytes_str(user_id), cs_bytes_str(code)};
    cs_sha256_parts(parts, 2, out);
}

static bool use_recovery(Cs__Accounts__Account *m, const char *typed)
{
    char code[CODE];
    uint8_t sha256[CS_SHA256_SIZE];
    if (cs_code_canonical(typed, code, NULL) != CS_OK)
        return false;
    recovery_sha256(m->user_id, code, sha256);
    for (size_t i = 0; i < m->n_recovery_sha256; i++) {
        if (!cs_bytes_eq(cs_field_bytes(&m->recovery_sha256[i]), cs_bytes(sha256, sizeof(sha256))))
            continue;
        m->recovery_sha256[i] = m->recovery_sha256[--m->n_recovery_sha256];
        return true;
    }
    return false;
}

enum cs_rc second_factor_verify(struct call *c, Cs__Accounts__Account *m, const char *code,
                                const char **out, struct cs_err *err)
{
    uint64_t step = 0;
    bool fresh = false;
    *out = NULL;
    if (m->totp_secret.len == CS_TOTP_SECRET &&
        cs_totp_verify(m->totp_secret.data, code, cs_now_ms(), &step)) {
        CS_TRY(claim_step(c, m, step, &fresh, err));
        *out = fresh ? CS_FACTOR_TOTP : NULL;
        return CS_OK;
    }
    if (use_recovery(m, code))
        *out = CS_FACTOR_RECOVERY;
    return CS_OK;
}

/* --- setup and removal ------------------------------------------------------------------------ */

/* The secret is derived from the account's version, so nothing is stored until a code proves
 * that the authenticator has it. */
static void pending_secret(struct call *c, const Cs__Accounts__Account *m,
                           uint8_t out[CS_SHA256_SIZE])
{
    const char *version = cs_arena_printf(c->a, "%llu", (unsigned long long)m->version);
    const struct cs_bytes parts[] = {cs_bytes_str(m->user_id),
                                     cs_bytes_str(version == NULL ? "" : version)};
    sealing_keys_derive(c->g->auth.sealing_keys, "countersign/totp/v1", parts, 2, out);
}

/* A session can be older than the account's first second factor. */
bool second_factor_session_suffices(struct call *c, const Cs__Accounts__Account *m)
{
    const Cs__Accounts__Session *s = c->who.session;
    if (!account_has_second_factor(m) || cs_factors_strong(s->opened_with, s->n_opened_with) ||
        !CS_GUARD("gateway-second-factor-session"))
        return true;
    answer_problem(c, 403, "session.confirm", NULL,
                   "sign in again with your second factor before you change two-factor "
                   "authentication");
    return false;
}

bool second_factor_may_remain(struct call *c, const Cs__Accounts__Account *m)
{
    if (account_has_second_factor(m) || m->password_hash[0] == '\0' || !two_factor_required(c))
        return true;
    answer_problem(c, 409, "second_factor.last", NULL,
                   "your organization requires two-factor authentication; add another passkey or "
                   "an authenticator app before you remove your last second factor");
    return false;
}

/* Mailbox access alone must not lead to a factor that is trusted more than the mailbox. */
bool second_factor_may_add(struct call *c, const Cs__Accounts__Account *m)
{
    const Cs__Accounts__Session *s = c->who.session;
    if (!second_factor_session_suffices(c, m))
        return false;
    if (!m->password_by_mail || cs_factors_strong(s->opened_with, s->n_opened_with) ||
        !CS_GUARD("gateway-second-factor-by-mail"))
        return true;
    answer_problem(c, 403, "second_factor.by_mail", NULL,
                   "you cannot set up two-factor authentication, because your password was reset "
                   "by e-mail and anyone with access to your mailbox could have done that; ask an "
                   "administrator for a new invitation first");
    return false;
}

static bool may_begin(struct call *c, const Cs__Accounts__Account *m)
{
    if (m->totp_secret.len == 0)
        return second_factor_may_add(c, m);
    answer_problem(
        c, 409, "second_factor.there", NULL,
        "two-factor authentication is already set up; remove the current authenticator first");
    return false;
}

static void begin_setup(struct call *c, const Cs__Accounts__Account *m)
{
    uint8_t secret[CS_SHA256_SIZE];
    char text[CS_TOTP_TEXT];
    if (!may_begin(c, m))
        return;
    pending_secret(c, m, secret);
    cs_totp_text(secret, text);
    const char *uri =
        cs_arena_printf(c->a, "otpauth://totp/Countersign:%s?secret=%s&issuer=Countersign",
                        c->who.user->slug, text);
    answer_json(c, 200, json_pack("{s:s,s:s}", "secret", text, "uri", uri == NULL ? "" : uri));
}

static json_t *make_recovery(struct call *c, Cs__Accounts__Account *m)
{
    json_t *codes = json_array();
    m->recovery_sha256 = cs_arena_alloc(c->a, RECOVERY_CODES * sizeof(*m->recovery_sha256));
    m->n_recovery_sha256 = 0;
    for (size_t i = 0; m->recovery_sha256 != NULL && i < RECOVERY_CODES; i++) {
        uint8_t random[5];
        char code[CODE];
        char shown[CODE + 1];
        uint8_t *sha256 = cs_arena_alloc(c->a, CS_SHA256_SIZE);
        if (sha256 == NULL)
            break;
        cs_random(random, sizeof(random));
        cs_code_from_bytes(random, code);
        recovery_sha256(m->user_id, code, sha256);
        m->recovery_sha256[m->n_recovery_sha256++] =
            cs_field_data(cs_bytes(sha256, CS_SHA256_SIZE));
        cs_ignore(cs_strf(shown, sizeof(shown), NULL, "%.4s-%s", code, code + 4), "it fits");
        json_array_append_new(codes, json_string(shown));
    }
    return codes;
}

enum cs_rc second_factor_renew_session(struct call *c, const char *factor, struct cs_err *err)
{
    const Cs__Accounts__Session *old = c->who.session;
    const Cs__Accounts__Session *s = NULL;
    struct session_factors o = {
        .user_id = c->who.user->id, .with = {factor}, .n = 1, .opened_at_ms = old->opened_at_ms};
    for (size_t i = 0; i < old->n_opened_with && o.n < SESSION_MAX_FACTORS; i++) {
        if (strcmp(old->opened_with[i], factor) != 0)
            o.with[o.n++] = old->opened_with[i];
    }
    CS_TRY(session_open(c, &o, &s, err));
    me_set_principal(c, c->who.user, s);
    return session_close(c, old, err);
}

static void confirm_setup(struct call *c, Cs__Accounts__Account *m)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    const char *code = json_fields_text(&f, "code", 64, true);
    uint8_t secret[CS_SHA256_SIZE];
    uint64_t step = 0;
    bool fresh = false;
    if (!json_fields_finish(&f) || !may_begin(c, m))
        return;
    pending_secret(c, m, secret);
    if (!cs_totp_verify(secret, code, cs_now_ms(), &step)) {
        answer_problem(c, 400, "second_factor.code", "code",
                       "the code is incorrect; check that your device's clock is correct");
        return;
    }
    m->totp_secret = cs_field_data(cs_bytes(secret, CS_TOTP_SECRET));
    json_t *codes = make_recovery(c, m);
    err.rc = claim_step(c, m, step, &fresh, &err); /* this code cannot also be used to sign in */
    if (err.rc == CS_OK)
        err.rc = account_write(c, m, &err);
    if (err.rc == CS_OK)
        err.rc = second_factor_renew_session(c, CS_FACTOR_TOTP, &err);
    if (err.rc != CS_OK) {
        json_decref(codes);
        answer_error(c, &err);
        return;
    }
    activity_record(c, CS_ACTION_SECOND_FACTOR_ADDED, c->who.user->id, NULL);
    cs_log_info("account.second_factor", CS_KS("user", c->who.user->slug), CS_KS("is", "set up"));
    answer_json(c, 200, json_pack("{s:o,s:o}", "recoveryCodes", codes, "me", me_document(c, m)));
}

/* Returns false after it answered the call. */
static bool confirm_with_code(struct call *c, Cs__Accounts__Account *m, const char *code)
{
    struct cs_err err = {0};
    const char *factor = NULL;
    err.rc = second_factor_verify(c, m, code, &factor, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
    } else if (factor == NULL) {
        login_throttle_count_failure(c, c->who.user->id);
        answer_problem(c, 400, "second_factor.code", "code",
                       "enter a valid code from your authenticator app, or a recovery code");
    }
    return err.rc == CS_OK && factor != NULL;
}

static void remove_authenticator(struct call *c, Cs__Accounts__Account *m)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    const bool by_passkey = json_fields_object(&f, "passkey") != NULL;
    const char *code = json_fields_text(&f, "code", 64, !by_passkey);
    Cs__Accounts__Account without = *m;
    without.totp_secret = (ProtobufCBinaryData){0};
    without.n_recovery_sha256 = 0;
    if (!json_fields_finish(&f) || !login_throttle_allow(c, c->who.user->id) ||
        !second_factor_may_remain(c, &without) ||
        !(by_passkey ? passkey_challenge_confirm(c, m) : confirm_with_code(c, m, code)))
        return;
    err.rc = account_write(c, &without, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    activity_record(c, CS_ACTION_SECOND_FACTOR_REMOVED, c->who.user->id, NULL);
    cs_log_info("account.second_factor", CS_KS("user", c->who.user->slug), CS_KS("is", "removed"));
    answer_json(c, 200, json_object());
}

bool second_factor_read_account(struct call *c, Cs__Accounts__Account **out)
{
    struct cs_err err = {0};
    err.rc = account_read(c, c->who.user->id, out, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}

void handle_second_factor_begin(struct call *c)
{
    Cs__Accounts__Account *m = NULL;
    if (second_factor_read_account(c, &m))
        begin_setup(c, m);
}

void handle_second_factor_confirm(struct call *c)
{
    Cs__Accounts__Account *m = NULL;
    if (second_factor_read_account(c, &m))
        confirm_setup(c, m);
}

void handle_second_factor_remove(struct call *c)
{
    Cs__Accounts__Account *m = NULL;
    if (second_factor_read_account(c, &m))
        remove_authenticator(c, m);
}
