/* Fuzzes the WebAuthn verifier. The input is the client data, the authenticator data, the public
 * key and the signature, each after a 16-bit length. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "webauthn/webauthn.h"

#include <assert.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct cs_bytes next_part(struct cs_bytes *rest)
{
    if (rest->len < 2)
        return cs_bytes(NULL, 0);
    const size_t stated = (size_t)rest->ptr[0] << 8 | rest->ptr[1];
    const struct cs_bytes part =
        cs_bytes(rest->ptr + 2, stated < rest->len - 2 ? stated : rest->len - 2);
    *rest = cs_bytes(part.ptr + part.len, rest->len - 2 - part.len);
    return part;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_webauthn_expected expected = {.relying_party = "sign.example",
                                            .origin = "https://sign.example",
                                            .challenge = cs_bytes_str("abc")};
    struct cs_bytes rest = cs_bytes(data, size);
    struct cs_bytes id = {0};
    struct cs_webauthn_response r = {.client_data_json = next_part(&rest)};
    r.authenticator_data = next_part(&rest);
    const struct cs_bytes key = next_part(&rest);
    r.signature = next_part(&rest);
    const bool registers = cs_webauthn_verify_registration(&expected, &r, key, &id, NULL) == CS_OK;
    if (registers)
        assert(id.len > 0 &&
               id.ptr + id.len <= r.authenticator_data.ptr + r.authenticator_data.len);
    if (cs_webauthn_verify_assertion(&expected, &r, key, NULL) == CS_OK) {
        expected.challenge = cs_bytes_str("abd");
        assert(!registers && cs_webauthn_verify_assertion(&expected, &r, key, NULL) == CS_DENIED);
    }
    return 0;
}
