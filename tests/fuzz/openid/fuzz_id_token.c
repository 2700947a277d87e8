/* Fuzzes OpenID ID tokens and the identity tokens of CI jobs. An accepted token was verified with
 * a signing key of its algorithm, and has the expected issuer, audience and lifetime.
 *
 * The input is read twice: as a token, and as three lines (header, claims and signature), of which
 * the target encodes the first two. A fuzzer cannot sign, so the signature "good" verifies.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/openid/internal.h"
#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "fuzz/fuzz.h"
#include "fuzz/wrap.h"

#include <assert.h>
#include <jose/b64.h>
#include <jose/jws.h>

FUZZ_WRAP(jose_jws_ver);

enum { ARENA = 4 << 20, NOW_S = 1900000000, LEEWAY_S = 60 };

static const struct token_rules rules = {
    .issuer = "https://id.example", .client_id = "countersign", .nonce = "n-1", .now_s = NOW_S};

static const char key_set[] = "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"rsa\"},"
                              "{\"kty\":\"EC\",\"kid\":\"ec\",\"use\":\"sig\"},"
                              "{\"kty\":\"RSA\",\"kid\":\"encryption\",\"use\":\"enc\"},"
                              "{\"kty\":\"oct\",\"kid\":\"shared\"}]}";

/* Whether a signature has verified since this was last cleared. */
static bool verified;

static const char *text_of(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text == NULL ? "" : text;
}

bool __wrap_jose_jws_ver(jose_cfg_t *cfg, const json_t *jws, const json_t *sig, const json_t *jwk,
                         bool all)
{
    (void)cfg, (void)sig, (void)all;
    json_auto_t *header = jose_b64_dec_load(json_object_get(jws, "protected"));
    const char *alg = text_of(header, "alg");
    const char *kid = text_of(header, "kid");
    const bool rsa = cs_str_starts(alg, "RS") || cs_str_starts(alg, "PS");
    assert(rsa || cs_str_starts(alg, "ES"));
    assert(strcmp(text_of(jwk, "kid"), rsa ? "rsa" : "ec") == 0);
    assert(kid[0] == '\0' || strcmp(kid, text_of(jwk, "kid")) == 0);
    verified = strcmp(text_of(jws, "signature"), "good") == 0;
    return verified;
}

static void check_accepted_user(const json_t *claims)
{
    const bool several = json_array_size(json_object_get(claims, "aud")) > 1;
    const json_t *aud = json_object_get(claims, several ? "azp" : "aud");
    const json_t *client = json_is_array(aud) ? json_array_get(aud, 0) : aud;
    assert(verified && strcmp(text_of(claims, "iss"), rules.issuer) == 0);
    assert(json_is_string(client) && strcmp(json_string_value(client), rules.client_id) == 0);
    assert(strcmp(text_of(claims, "nonce"), rules.nonce) == 0);
    assert(json_integer_value(json_object_get(claims, "exp")) >= NOW_S - LEEWAY_S);
    assert(text_of(claims, "sub")[0] != '\0');
}

static void check_accepted_job(const json_t *claims, const struct cs_openid_claims *job,
                               int64_t before_s)
{
    const json_t *aud = json_object_get(claims, "aud");
    const json_t *only = json_array_size(aud) == 1 ? json_array_get(aud, 0) : aud;
    assert(verified && strcmp(cs_openid_claim(job, "iss"), rules.issuer) == 0);
    assert(json_is_string(only) && cs_str_starts(json_string_value(only), rules.client_id));
    assert(json_number_value(json_object_get(claims, "exp")) >= (double)(before_s - LEEWAY_S));
    assert(job->n == json_object_size(claims));
}

static void read_token(const char *token, const json_t *keys, struct cs_arena *a)
{
    json_auto_t *user = NULL;
    json_auto_t *claims = NULL;
    struct cs_openid_claims job;
    const int64_t before_s = cs_now_ms() / 1000;
    verified = false;
    if (id_token_read(token, keys, &rules, &user, NULL) == CS_OK)
        check_accepted_user(user);
    else
        assert(user == NULL);
    verified = false;
    if (id_token_verify_signature(token, keys, &claims, NULL) != CS_OK)
        return;
    /* The unverified issuer selects the keys, so it must be the one that is verified. */
    assert(strcmp(cs_openid_issuer_of(token, a), text_of(claims, "iss")) == 0);
    if (job_validate_claims(claims, &rules, a, &job, NULL) == CS_OK)
        check_accepted_job(claims, &job, before_s);
}

static char *encode_line(struct cs_bytes *in)
{
    char *line = fuzz_line(in);
    char *encoded = cs_base64url_encode(line, strlen(line));
    assert(encoded != NULL);
    free(line);
    return encoded;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static json_t *keys;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_bytes in = cs_bytes(data, size);
    if (keys == NULL)
        keys = json_loads(key_set, 0, NULL);
    if (a == NULL || size > ARENA / 16)
        return 0;
    read_token(cs_arena_strndup(a, (const char *)data, size), keys, a);
    char *header = encode_line(&in);
    char *claims = encode_line(&in);
    char *signature = fuzz_line(&in);
    read_token(cs_arena_printf(a, "%s.%s.%s", header, claims, signature), keys, a);
    cs_free(header);
    cs_free(claims);
    free(signature);
    return 0;
}
