/* Checks the client data, the authenticator data and the signature; see webauthn.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "webauthn/webauthn.h"

#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "crypto/hash.h"

#include <jansson.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <string.h>

/* Offsets in the authenticator data. A 16-byte model id precedes the credential id's length. */
enum { FLAGS_AT = 32, HEADER_BYTES = 37, ID_LENGTH_AT = 53, ID_AT = 55 };
enum { USER_PRESENT = 0x01, USER_VERIFIED = 0x04, HAS_CREDENTIAL = 0x40 };

static bool member_equals(const json_t *object, const char *name, const char *expected)
{
    const char *value = json_string_value(json_object_get(object, name));
    return value != NULL && strcmp(value, expected) == 0;
}

static enum cs_rc check_client_members(const json_t *data, const char *type,
                                       const struct cs_webauthn_expected *expected,
                                       struct cs_err *err)
{
    const json_t *cross_origin = json_object_get(data, "crossOrigin");
    CS_AUTO_STR challenge = cs_base64url_encode(expected->challenge.ptr, expected->challenge.len);
    if (challenge == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (CS_GUARD("webauthn-type") && !member_equals(data, "type", type))
        return cs_err_code(err, CS_DENIED, "webauthn.type",
                           "the passkey response is not of the type %s", type);
    if (CS_GUARD("webauthn-challenge") && !member_equals(data, "challenge", challenge))
        return cs_err_code(err, CS_DENIED, "webauthn.challenge",
                           "the passkey response belongs to another challenge");
    if (CS_GUARD("webauthn-origin") && !member_equals(data, "origin", expected->origin))
        return cs_err_code(err, CS_DENIED, "webauthn.origin",
                           "the passkey was used on another site than %.200s", expected->origin);
    if (CS_GUARD("webauthn-cross-origin") &&
        ((cross_origin != NULL && !json_is_false(cross_origin)) ||
         json_object_get(data, "topOrigin") != NULL))
        return cs_err_code(err, CS_DENIED, "webauthn.cross_origin",
                           "the passkey was used in a frame inside another site");
    return CS_OK;
}

/* Browsers add members and may reorder them, so the text cannot be compared with a template. */
static enum cs_rc check_client_data(struct cs_bytes text, const char *type,
                                    const struct cs_webauthn_expected *expected, struct cs_err *err)
{
    json_t *data = text.len == 0 || text.len > CS_WEBAUTHN_MAX_DATA
                       ? NULL
                       : json_loadb((const char *)text.ptr, text.len, JSON_REJECT_DUPLICATES, NULL);
    const enum cs_rc rc = json_is_object(data)
                              ? check_client_members(data, type, expected, err)
                              : cs_err_code(err, CS_DENIED, "webauthn.malformed",
                                            "the passkey response has malformed client data");
    json_decref(data);
    return rc;
}

static enum cs_rc check_authenticator_data(struct cs_bytes data, const char *relying_party,
                                           struct cs_err *err)
{
    uint8_t sha256[CS_SHA256_SIZE];
    if (data.len < HEADER_BYTES || data.len > CS_WEBAUTHN_MAX_DATA)
        return cs_err_code(err, CS_DENIED, "webauthn.malformed",
                           "the passkey response has malformed authenticator data");
    cs_sha256(relying_party, strlen(relying_party), sha256);
    if (CS_GUARD("webauthn-relying-party") && memcmp(data.ptr, sha256, sizeof(sha256)) != 0)
        return cs_err_code(err, CS_DENIED, "webauthn.relying_party",
                           "the passkey belongs to another site than %.200s", relying_party);
    if (CS_GUARD("webauthn-user-present") && (data.ptr[FLAGS_AT] & USER_PRESENT) == 0)
        return cs_err_code(err, CS_DENIED, "webauthn.user_presence",
                           "the passkey was used without the user's touch or consent");
    if (CS_GUARD("webauthn-user-verified") && (data.ptr[FLAGS_AT] & USER_VERIFIED) == 0)
        return cs_err_code(err, CS_DENIED, "webauthn.user_verification",
                           "the passkey did not verify the user; use one that asks for a PIN, "
                           "fingerprint or face");
    return CS_OK;
}

static bool is_supported(const EVP_PKEY *key)
{
    char curve[32] = "";
    const int bits = EVP_PKEY_get_bits(key);
    if (EVP_PKEY_is_a(key, "RSA") == 1)
        return bits >= 2048 && bits <= 4096;
    if (EVP_PKEY_is_a(key, "EC") == 1)
        return EVP_PKEY_get_group_name(key, curve, sizeof(curve), NULL) == 1 &&
               strcmp(curve, "prime256v1") == 0;
    return EVP_PKEY_is_a(key, "ED25519") == 1;
}

static enum cs_rc parse_key(struct cs_bytes der, EVP_PKEY **out, struct cs_err *err)
{
    const unsigned char *end = der.ptr;
    EVP_PKEY *key = der.len == 0 || der.len > CS_WEBAUTHN_MAX_PUBLIC_KEY
                        ? NULL
                        : d2i_PUBKEY(NULL, &end, (long)der.len);
    if (key != NULL && end == der.ptr + der.len && is_supported(key)) {
        *out = key;
        return CS_OK;
    }
    EVP_PKEY_free(key);
    ERR_clear_error();
    return cs_err_code(err, CS_DENIED, "webauthn.key",
                       "the passkey's public key is not supported; expected P-256, Ed25519, or RSA "
                       "with 2,048 to 4,096 bits");
}

/* The caller has checked the length of the authenticator data. */
static bool signature_matches(EVP_PKEY *key, const struct cs_webauthn_response *response)
{
    uint8_t message[CS_WEBAUTHN_MAX_DATA + CS_SHA256_SIZE];
    const size_t n = response->authenticator_data.len;
    const EVP_MD *hash = EVP_PKEY_is_a(key, "ED25519") == 1 ? NULL : EVP_sha256();
    memcpy(message, response->authenticator_data.ptr, n);
    cs_sha256(response->client_data_json.ptr, response->client_data_json.len, message + n);
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    const bool valid = context != NULL && response->signature.len > 0 &&
                       EVP_DigestVerifyInit(context, NULL, hash, NULL, key) == 1 &&
                       EVP_DigestVerify(context, response->signature.ptr, response->signature.len,
                                        message, n + CS_SHA256_SIZE) == 1;
    EVP_MD_CTX_free(context);
    ERR_clear_error();
    return valid;
}

enum cs_rc cs_webauthn_verify_assertion(const struct cs_webauthn_expected *expected,
                                        const struct cs_webauthn_response *response,
                                        struct cs_bytes public_key, struct cs_err *err)
{
    EVP_PKEY *key = NULL;
    CS_TRY(check_client_data(response->client_data_json, "webauthn.get", expected, err));
    CS_TRY(check_authenticator_data(response->authenticator_data, expected->relying_party, err));
    CS_TRY(parse_key(public_key, &key, err));
    const bool valid = signature_matches(key, response);
    EVP_PKEY_free(key);
    if (CS_GUARD("webauthn-signature") && !valid)
        return cs_err_code(err, CS_DENIED, "webauthn.signature",
                           "the passkey's signature is invalid");
    return CS_OK;
}

enum cs_rc cs_webauthn_verify_registration(const struct cs_webauthn_expected *expected,
                                           const struct cs_webauthn_response *response,
                                           struct cs_bytes public_key,
                                           struct cs_bytes *credential_id, struct cs_err *err)
{
    EVP_PKEY *key = NULL;
    const struct cs_bytes data = response->authenticator_data;
    CS_TRY(check_client_data(response->client_data_json, "webauthn.create", expected, err));
    CS_TRY(check_authenticator_data(data, expected->relying_party, err));
    const size_t n = data.len < ID_AT || (data.ptr[FLAGS_AT] & HAS_CREDENTIAL) == 0
                         ? 0
                         : (size_t)data.ptr[ID_LENGTH_AT] << 8 | data.ptr[ID_LENGTH_AT + 1];
    if (n == 0 || n > CS_WEBAUTHN_MAX_CREDENTIAL_ID || n > data.len - ID_AT)
        return cs_err_code(err, CS_DENIED, "webauthn.malformed",
                           "the passkey response has no valid credential id");
    CS_TRY(parse_key(public_key, &key, err));
    EVP_PKEY_free(key);
    *credential_id = cs_bytes(data.ptr + ID_AT, n);
    return CS_OK;
}

void cs_webauthn_fingerprint(struct cs_bytes public_key, char out[CS_WEBAUTHN_FINGERPRINT])
{
    uint8_t sha256[CS_SHA256_SIZE];
    cs_sha256(public_key.ptr, public_key.len, sha256);
    cs_hex_encode(sha256, CS_WEBAUTHN_FINGERPRINT / 2, out);
}
