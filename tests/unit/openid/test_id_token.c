/* Tests ID token validation with tokens that libjose signs and the tests then alter.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/openid/internal.h"
#include "base/mem.h"

#include <cmocka.h>
#include <jose/b64.h>
#include <jose/jwk.h>
#include <jose/jws.h>
#include <stdio.h>
#include <string.h>

enum { NOW = 1900000000, TOKEN = 8192 };

static const struct token_rules rules = {
    .issuer = "https://id.example", .client_id = "us", .nonce = "n", .now_s = NOW};

struct world {
    json_t *key; /* includes the private key */
    json_t *set; /* the public JWK set */
};

static json_t *new_key(const char *alg, const char *kid)
{
    json_t *key = json_pack("{s:s,s:s}", "alg", alg, "kid", kid);
    assert_true(jose_jwk_gen(NULL, key));
    return key;
}

static int begin(void **state)
{
    static struct world w;
    w.key = new_key("ES256", "one");
    json_t *shown = json_deep_copy(w.key);
    assert_true(jose_jwk_pub(NULL, shown));
    w.set = json_pack("{s:[o]}", "keys", shown);
    *state = &w;
    return 0;
}

static int end(void **state)
{
    struct world *w = *state;
    json_decref(w->key);
    json_decref(w->set);
    return 0;
}

static json_t *claims(void)
{
    return json_pack("{s:s,s:s,s:s,s:s,s:i}", "iss", "https://id.example", "aud", "us", "nonce",
                     "n", "sub", "ada", "exp", NOW + 60);
}

static void sign(const json_t *what, json_t *key, const char *alg, char out[TOKEN])
{
    json_t *jws = json_pack("{s:o}", "payload", jose_b64_enc_dump(what));
    json_t *how =
        json_pack("{s:{s:s,s:O}}", "protected", "alg", alg, "kid", json_object_get(key, "kid"));
    assert_true(jose_jws_sig(NULL, jws, how, key));
    assert_true(snprintf(out, TOKEN, "%s.%s.%s",
                         json_string_value(json_object_get(jws, "protected")),
                         json_string_value(json_object_get(jws, "payload")),
                         json_string_value(json_object_get(jws, "signature"))) < TOKEN);
    json_decref(how);
    json_decref(jws);
}

static enum cs_rc validate(const struct world *w, const char *token)
{
    struct cs_err err = {0};
    json_t *got = NULL;
    const enum cs_rc rc = id_token_read(token, w->set, &rules, &got, &err);
    assert_int_equal(rc == CS_OK, got != NULL);
    json_decref(got);
    return rc;
}

static enum cs_rc validate_with(const struct world *w, const char *name, json_t *value)
{
    char token[TOKEN];
    json_t *c = claims();
    if (value == NULL)
        json_object_del(c, name);
    else
        json_object_set_new(c, name, value);
    sign(c, w->key, "ES256", token);
    json_decref(c);
    return validate(w, token);
}

static void accepts_valid_token(void **state)
{
    const struct world *w = *state;
    assert_rc(CS_OK, validate_with(w, "more", json_string("whatever")));
    assert_rc(CS_OK, validate_with(w, "aud", json_pack("[s]", "us")));
    assert_rc(CS_OK, validate_with(w, "exp", json_integer(NOW - 30))); /* clock skew */
}

static void rejects_wrong_or_expired_claims(void **state)
{
    const struct world *w = *state;
    assert_rc(CS_DENIED, validate_with(w, "iss", json_string("https://id.example.evil")));
    assert_rc(CS_DENIED, validate_with(w, "aud", json_string("them")));
    assert_rc(CS_DENIED, validate_with(w, "aud", json_pack("[s,s]", "us", "them")));
    assert_rc(CS_DENIED, validate_with(w, "azp", json_string("them")));
    assert_rc(CS_DENIED, validate_with(w, "nonce", json_string("another")));
    assert_rc(CS_DENIED, validate_with(w, "nonce", NULL));
    assert_rc(CS_DENIED, validate_with(w, "exp", json_integer(NOW - 61)));
    assert_rc(CS_DENIED, validate_with(w, "exp", NULL));
    assert_rc(CS_DENIED, validate_with(w, "sub", NULL));
}

static void requires_signature_of_published_key(void **state)
{
    const struct world *w = *state;
    char token[TOKEN];
    json_t *c = claims();
    json_t *other = new_key("ES256", "two");
    sign(c, other, "ES256", token);
    assert_rc(CS_NOT_FOUND, validate(w, token)); /* the caller must refetch the keys */
    json_object_set_new(other, "kid", json_string("one"));
    sign(c, other, "ES256", token);
    assert_rc(CS_DENIED, validate(w, token));
    json_decref(other);

    sign(c, w->key, "ES256", token);
    char *payload = strchr(token, '.') + 1;
    payload[10] = payload[10] == 'A' ? 'B' : 'A';
    assert_rc(CS_DENIED, validate(w, token));
    json_decref(c);
}

/* Tries the algorithm "none", and a public key used as an HMAC secret. */
static void rejects_none_and_hmac_algorithms(void **state)
{
    const struct world *w = *state;
    char token[TOKEN];
    json_t *c = claims();
    json_t *body = jose_b64_enc_dump(c);
    json_t *head = json_pack("{s:s,s:s}", "alg", "none", "kid", "one");
    json_t *none = jose_b64_enc_dump(head);
    assert_true(snprintf(token, TOKEN, "%s.%s.", json_string_value(none), json_string_value(body)) <
                TOKEN);
    assert_rc(CS_DENIED, validate(w, token));
    json_t *secret =
        json_pack("{s:s,s:s,s:O}", "kty", "oct", "kid", "one", "k", json_object_get(w->key, "x"));
    sign(c, secret, "HS256", token);
    assert_rc(CS_DENIED, validate(w, token));
    json_decref(secret);
    json_decref(none);
    json_decref(head);
    json_decref(body);
    json_decref(c);
}

static void rejects_malformed_tokens(void **state)
{
    static const char *const rows[] = {"", ".", "..", "a.b", "a.b.c.d", "e30.e30.e30", "a b.c.d"};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        assert_rc(CS_DENIED, validate(*state, rows[i]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(accepts_valid_token),
                                       cmocka_unit_test(rejects_wrong_or_expired_claims),
                                       cmocka_unit_test(requires_signature_of_published_key),
                                       cmocka_unit_test(rejects_none_and_hmac_algorithms),
                                       cmocka_unit_test(rejects_malformed_tokens)};
    return cmocka_run_group_tests(tests, begin, end);
}
