/* Builds and signs WebAuthn responses with OpenSSL; see authenticator.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "authenticator.h"

#include "base/hex.h"
#include "base/mem.h"
#include "crypto/hash.h"
#include "harness/harness.h"

#include <cmocka.h>
#include <openssl/x509.h>
#include <string.h>

struct ceremony authenticator_ceremony(struct cs_bytes challenge)
{
    return (struct ceremony){.type = "webauthn.get",
                             .relying_party = "sign.example",
                             .origin = "https://sign.example",
                             .challenge = challenge,
                             .more_members = ",\"crossOrigin\":false",
                             .flags = FLAG_PRESENT | FLAG_VERIFIED};
}

struct cs_bytes authenticator_public_key(EVP_PKEY *key, struct cs_arena *a)
{
    unsigned char *der = NULL;
    const int n = i2d_PUBKEY(key, &der);
    assert_true(n > 0);
    const struct cs_bytes copy = cs_bytes(cs_arena_memdup(a, der, (size_t)n), (size_t)n);
    OPENSSL_free(der);
    return copy;
}

struct cs_webauthn_response authenticator_respond(EVP_PKEY *key, const struct ceremony *c,
                                                  struct cs_arena *a)
{
    CS_AUTO_STR challenge = cs_base64url_encode(c->challenge.ptr, c->challenge.len);
    const char *json =
        cs_arena_printf(a, "{\"type\":\"%s\",\"challenge\":\"%s\",\"origin\":\"%s\"%s}", c->type,
                        challenge, c->origin, c->more_members);
    const size_t n = 37 + c->credential.len;
    size_t signature_len = CS_WEBAUTHN_MAX_SIGNATURE;
    uint8_t *message = cs_arena_alloc(a, n + CS_SHA256_SIZE);
    uint8_t *signature = cs_arena_alloc(a, signature_len);
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    if (json == NULL || message == NULL || signature == NULL || context == NULL)
        abort();
    cs_sha256(c->relying_party, strlen(c->relying_party), message);
    message[32] = c->flags;
    if (c->credential.len > 0)
        memcpy(message + 37, c->credential.ptr, c->credential.len);
    cs_sha256(json, strlen(json), message + n);
    const EVP_MD *hash = EVP_PKEY_is_a(key, "ED25519") == 1 ? NULL : EVP_sha256();
    assert_int_equal(EVP_DigestSignInit(context, NULL, hash, NULL, key), 1);
    assert_int_equal(EVP_DigestSign(context, signature, &signature_len, message, n + 32), 1);
    EVP_MD_CTX_free(context);
    return (struct cs_webauthn_response){.authenticator_data = cs_bytes(message, n),
                                         .client_data_json = cs_bytes_str(json),
                                         .signature = cs_bytes(signature, signature_len)};
}
