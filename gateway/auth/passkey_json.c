/* Reads passkey responses and writes prompts; see passkey_json.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "passkey_json.h"

#include "base/hex.h"
#include "base/mem.h"
#include "http/answer.h"

enum { MAX_CHALLENGE = 128, MAX_USER_HANDLE = 64 };

static bool decode(struct cs_arena *a, const json_t *value, size_t max_bytes, struct cs_bytes *out)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(max_bytes);
    if (!json_is_string(value) ||
        cs_base64url_decode(json_string_value(value), json_string_length(value), &bytes, NULL) !=
            CS_OK)
        return false;
    if (bytes.len == 0)
        return true;
    *out = cs_bytes(cs_arena_memdup(a, bytes.ptr, bytes.len), bytes.len);
    return out->ptr != NULL;
}

bool passkey_json_read(struct call *c, struct passkey_response *out)
{
    const json_t *object = json_object_get(c->json, "passkey");
    const struct {
        const char *name;
        size_t max_bytes;
        bool required;
        struct cs_bytes *to;
    } members[] = {{"challenge", MAX_CHALLENGE, true, &out->challenge},
                   {"credentialId", CS_WEBAUTHN_MAX_CREDENTIAL_ID, true, &out->credential_id},
                   {"authenticatorData", CS_WEBAUTHN_MAX_DATA, true, &out->data.authenticator_data},
                   {"clientDataJson", CS_WEBAUTHN_MAX_DATA, true, &out->data.client_data_json},
                   {"signature", CS_WEBAUTHN_MAX_SIGNATURE, false, &out->data.signature},
                   {"userHandle", MAX_USER_HANDLE, false, &out->user_handle},
                   {"publicKey", CS_WEBAUTHN_MAX_PUBLIC_KEY, false, &out->public_key}};
    *out = (struct passkey_response){0};
    for (size_t i = 0; i < sizeof(members) / sizeof(members[0]); i++) {
        const json_t *value = json_object_get(object, members[i].name);
        if ((value == NULL && !members[i].required) ||
            decode(c->a, value, members[i].max_bytes, members[i].to))
            continue;
        answer_problem(c, 400, "passkey.malformed", "passkey",
                       "passkey.%s must be base64url text of at most %zu bytes", members[i].name,
                       members[i].max_bytes);
        return false;
    }
    return true;
}

json_t *passkey_json_bytes(struct cs_bytes bytes)
{
    CS_AUTO_STR text = cs_base64url_encode(bytes.ptr, bytes.len);
    return text == NULL ? NULL : json_string(text);
}

json_t *passkey_json_prompt(struct cs_bytes challenge, const char *relying_party,
                            json_t *credential_ids)
{
    return json_pack("{s:o,s:s,s:o}", "challenge", passkey_json_bytes(challenge), "relyingParty",
                     relying_party, "credentialIds", credential_ids);
}
