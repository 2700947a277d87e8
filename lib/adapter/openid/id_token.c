/* Validates ID tokens as in OpenID Connect Core, section 3.1.3.7; see internal.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/json_members.h"
#include "internal.h"

#include "base/guard.h"

#include <jose/b64.h>
#include <jose/jws.h>
#include <string.h>

enum { LEEWAY_S = 60, MAX_TOKEN = 64 * 1024 };

static enum cs_rc refuse(struct cs_err *err, const char *why)
{
    return cs_err_code(err, CS_DENIED, "provider.token",
                       "the identity provider's token was rejected: %s", why);
}

/* Converts "header.payload.signature" to a JWS in JSON form. Returns NULL if it is malformed. */
static json_t *split_token(const char *token)
{
    const char *payload = strchr(token, '.');
    const char *signature = payload == NULL ? NULL : strchr(payload + 1, '.');
    if (signature == NULL || strchr(signature + 1, '.') != NULL || strlen(token) > MAX_TOKEN)
        return NULL;
    return json_pack("{s:s%,s:s%,s:s}", "protected", token, (size_t)(payload - token), "payload",
                     payload + 1, (size_t)(signature - payload - 1), "signature", signature + 1);
}

/* Allows only public-key algorithms. An attacker could forge a token that uses "none", or that
 * uses a public key as a shared secret. */
static bool is_allowed_algorithm(const char *alg)
{
    static const char *const known[] = {"RS256", "RS384", "RS512", "PS256", "PS384",
                                        "PS512", "ES256", "ES384", "ES512"};
    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
        if (strcmp(known[i], alg) == 0)
            return true;
    }
    return false;
}

static bool may_verify(const json_t *key, const char *kid, const char *alg)
{
    const char *type = alg[0] == 'E' ? "EC" : "RSA";
    return strcmp(cs_json_text(key, "kty"), type) == 0 &&
           strcmp(cs_json_text(key, "use"), "enc") != 0 &&
           (kid[0] == '\0' || strcmp(cs_json_text(key, "kid"), kid) == 0);
}

static enum cs_rc check_signature(const json_t *jws, const json_t *keys, struct cs_err *err)
{
    const json_t *key = NULL;
    size_t i = 0;
    bool tried = false;
    json_t *header = jose_b64_dec_load(json_object_get(jws, "protected"));
    const char *alg = cs_json_text(header, "alg");
    const char *kid = cs_json_text(header, "kid");
    if (!is_allowed_algorithm(alg) && CS_GUARD("openid-algorithm")) {
        json_decref(header);
        return refuse(err, "its signature algorithm is not allowed");
    }
    bool good = !CS_GUARD("openid-signature");
    json_array_foreach(json_object_get(keys, "keys"), i, key)
    {
        if (good || !may_verify(key, kid, alg))
            continue;
        json_t *own = json_deep_copy(key); /* the JOSE library may modify the key */
        good = jose_jws_ver(NULL, jws, NULL, own, false);
        json_decref(own);
        tried = true;
    }
    json_decref(header);
    if (good)
        return CS_OK;
    return tried
               ? refuse(err, "its signature is invalid")
               : cs_err_code(
                     err, CS_NOT_FOUND, "provider.token",
                     "the token is signed with a key that the identity provider does not publish");
}

/* Accepts a token whose only audience is this client, or one with several audiences whose
 * authorized party (azp) is this client. */
static bool audience_matches(const json_t *claims, const char *client_id)
{
    const json_t *aud = json_object_get(claims, "aud");
    const json_t *one = NULL;
    size_t i = 0;
    bool found = json_is_string(aud) && strcmp(json_string_value(aud), client_id) == 0;
    json_array_foreach(aud, i, one)
    {
        if (json_is_string(one) && strcmp(json_string_value(one), client_id) == 0)
            found = true;
    }
    const char *azp = cs_json_text(claims, "azp");
    return found && (azp[0] == '\0' ? json_array_size(aud) <= 1 : strcmp(azp, client_id) == 0);
}

static enum cs_rc check_claims(const json_t *claims, const struct token_rules *r,
                               struct cs_err *err)
{
    if (!json_is_object(claims))
        return refuse(err, "it contains no claims");
    if (strcmp(cs_json_text(claims, "iss"), r->issuer) != 0)
        return refuse(err, "it was issued by another provider");
    if (!audience_matches(claims, r->client_id) && CS_GUARD("openid-audience"))
        return refuse(err, "it was issued for another application");
    if (strcmp(cs_json_text(claims, "nonce"), r->nonce) != 0 && CS_GUARD("openid-nonce"))
        return refuse(err, "it belongs to another sign-in attempt");
    if (cs_json_integer(claims, "exp") < r->now_s - LEEWAY_S && CS_GUARD("openid-expiry"))
        return refuse(
            err,
            "it has expired or is not valid yet; check the clocks of the gateway and the provider");
    if (cs_json_text(claims, "sub")[0] == '\0')
        return refuse(err, "it has no subject (sub)");
    return CS_OK;
}

json_t *id_token_unverified(const char *token)
{
    json_t *jws = split_token(token);
    json_t *claims = jws == NULL ? NULL : jose_b64_dec_load(json_object_get(jws, "payload"));
    json_decref(jws);
    return claims;
}

enum cs_rc id_token_verify_signature(const char *token, const json_t *keys, json_t **claims,
                                     struct cs_err *err)
{
    json_t *jws = split_token(token);
    if (jws == NULL)
        return refuse(err, "it is not a valid JWT");
    const enum cs_rc rc = check_signature(jws, keys, err);
    *claims = rc == CS_OK ? jose_b64_dec_load(json_object_get(jws, "payload")) : NULL;
    json_decref(jws);
    return rc;
}

enum cs_rc id_token_read(const char *token, const json_t *keys, const struct token_rules *r,
                         json_t **claims, struct cs_err *err)
{
    CS_TRY(id_token_verify_signature(token, keys, claims, err));
    const enum cs_rc rc = check_claims(*claims, r, err);
    if (rc != CS_OK) {
        json_decref(*claims);
        *claims = NULL;
    }
    return rc;
}
