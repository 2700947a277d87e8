/* Converts between the API's JSON and WebAuthn values. Binary values are base64url text.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"
#include "webauthn/webauthn.h"

#include <jansson.h>

/* A browser's response to a passkey prompt, in the call's arena. Absent members are empty. */
struct passkey_response {
    struct cs_bytes challenge;
    struct cs_bytes credential_id;
    struct cs_bytes user_handle; /* assertions of discoverable credentials only */
    struct cs_bytes public_key;  /* registrations only */
    struct cs_webauthn_response data;
};

/* Parses the member "passkey" of the call's body. If it is missing or malformed, answers 400 and
 * returns false. */
bool passkey_json_read(struct call *c, struct passkey_response *out);
/* Returns 'bytes' as a JSON string, or NULL without memory. */
json_t *passkey_json_bytes(struct cs_bytes bytes);
/* Returns the options for navigator.credentials.get. It takes ownership of 'credential_ids', a
 * list of strings. An empty list lets the user choose any discoverable credential. */
json_t *passkey_json_prompt(struct cs_bytes challenge, const char *relying_party,
                            json_t *credential_ids);
