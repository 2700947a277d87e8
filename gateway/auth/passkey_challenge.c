/* Builds challenges from a nonce, an expiration and a MAC; see passkey_challenge.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "passkey_challenge.h"

#include "accounts.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "http/answer.h"
#include "port/cache.h"
#include "sealing_keys.h"
#include "webauthn/relying_party.h"

#include <string.h>

enum { NONCE_BYTES = 16, MAC_AT = NONCE_BYTES + 8, CHALLENGE_BYTES = MAC_AT + CS_SHA256_SIZE };
enum { LIFETIME_MS = 5 * 60 * 1000 };

static void compute_mac(const struct call *c, enum passkey_purpose purpose, const char *user_id,
                        const uint8_t *challenge, uint8_t out[CS_SHA256_SIZE])
{
    const uint8_t kind = (uint8_t)purpose;
    const bool in_session = purpose == PASSKEY_CONFIRM || purpose == PASSKEY_REGISTER;
    const struct cs_bytes parts[] = {
        cs_bytes(&kind, 1), cs_bytes_str(purpose == PASSKEY_SIGN_IN ? "" : user_id),
        cs_bytes_str(in_session ? c->who.session->session_id : ""), cs_bytes(challenge, MAC_AT)};
    sealing_keys_derive(c->g->auth.sealing_keys, "countersign/passkey-challenge/v1", parts,
                        sizeof(parts) / sizeof(parts[0]), out);
}

enum cs_rc passkey_challenge_issue(struct call *c, enum passkey_purpose purpose,
                                   const Cs__Accounts__Account *account, json_t **out,
                                   struct cs_err *err)
{
    struct cs_relying_party party;
    uint8_t challenge[CHALLENGE_BYTES];
    const int64_t confirm_ms = cs_option_number(c->g->options, "sessions.confirm_time");
    const uint64_t expires_at_ms =
        (uint64_t)(cs_now_ms() + (confirm_ms < LIFETIME_MS ? confirm_ms : LIFETIME_MS));
    CS_TRY(cs_relying_party_of(c->g->public_url, &party, err));
    cs_random(challenge, NONCE_BYTES);
    for (size_t i = 0; i < 8; i++)
        challenge[NONCE_BYTES + i] = (uint8_t)(expires_at_ms >> (56 - 8 * i));
    compute_mac(c, purpose, account == NULL ? "" : account->user_id, challenge, challenge + MAC_AT);
    json_t *ids = json_array();
    for (size_t i = 0; account != NULL && i < account->n_passkeys; i++)
        json_array_append_new(
            ids, passkey_json_bytes(cs_field_bytes(&account->passkeys[i]->credential_id)));
    json_t *prompt = passkey_json_prompt(cs_bytes(challenge, sizeof(challenge)), party.id, ids);
    if (prompt == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = prompt;
    return CS_OK;
}

static enum cs_rc invalid_challenge(struct cs_err *err)
{
    return cs_err_code(err, CS_DENIED, "passkey.challenge",
                       "the passkey prompt has expired or was already used; try again");
}

enum cs_rc passkey_challenge_consume(struct call *c, enum passkey_purpose purpose,
                                     const char *user_id, struct cs_bytes challenge,
                                     struct cs_err *err)
{
    CS_AUTO_BUF earlier = CS_BUF_INIT(16);
    uint8_t mac[CS_SHA256_SIZE];
    char hex[2 * CS_SHA256_SIZE + 1];
    char key[CS_CACHE_KEY];
    uint64_t expires_at_ms = 0;
    const struct cs_cache *cache = c->g->cache;
    if (challenge.len != CHALLENGE_BYTES)
        return invalid_challenge(err);
    compute_mac(c, purpose, user_id, challenge.ptr, mac);
    for (size_t i = 0; i < 8; i++)
        expires_at_ms = expires_at_ms << 8 | challenge.ptr[NONCE_BYTES + i];
    if ((CS_GUARD("gateway-passkey-purpose") &&
         !cs_equal_secret(mac, challenge.ptr + MAC_AT, sizeof(mac))) ||
        (CS_GUARD("gateway-passkey-expiry") && (uint64_t)cs_now_ms() >= expires_at_ms))
        return invalid_challenge(err);
    if (cache == NULL)
        return cs_err_code(err, CS_RETRY, "session.store", "Redis is not configured");
    cs_sha256_hex(challenge.ptr, challenge.len, hex);
    CS_TRY(cs_strf(key, sizeof(key), err, "passkey:%s", hex));
    /* The record outlives the challenge, because the gateways' clocks may differ. */
    const enum cs_rc rc =
        cache->claim(cache->self, key, cs_bytes_str("1"), 2LL * LIFETIME_MS, &earlier, err);
    if (rc != CS_EXISTS)
        return rc;
    return CS_GUARD("gateway-passkey-once") ? invalid_challenge(err) : CS_OK;
}

enum cs_rc passkey_challenge_verify(struct call *c, enum passkey_purpose purpose,
                                    const Cs__Accounts__Account *account,
                                    const struct passkey_response *response, struct cs_err *err)
{
    const Cs__Accounts__Passkey *passkey = account_passkey(account, response->credential_id);
    if (passkey == NULL)
        return cs_err_code(err, CS_DENIED, "passkey.unknown",
                           "this passkey is not registered for an active account; use another "
                           "passkey or sign-in method");
    const struct cs_webauthn_expected expected = {.relying_party = passkey->relying_party,
                                                  .origin = passkey->origin,
                                                  .challenge = response->challenge};
    CS_TRY(cs_webauthn_verify_assertion(&expected, &response->data,
                                        cs_field_bytes(&passkey->public_key), err));
    return passkey_challenge_consume(c, purpose, account->user_id, response->challenge, err);
}

bool passkey_challenge_confirm(struct call *c, const Cs__Accounts__Account *account)
{
    struct cs_err err = {0};
    struct passkey_response response;
    if (!passkey_json_read(c, &response))
        return false;
    err.rc = passkey_challenge_verify(c, PASSKEY_CONFIRM, account, &response, &err);
    if (err.rc == CS_DENIED)
        answer_problem(c, 400, err.code, "passkey", "%s", err.msg);
    else if (err.rc != CS_OK)
        answer_error(c, &err);
    return err.rc == CS_OK;
}
