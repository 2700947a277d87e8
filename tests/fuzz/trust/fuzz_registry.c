/* Fuzzes trust root files and trust registries. The first line is the root file, and the rest is
 * the registry. Nothing may be trusted that the root key did not sign. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/trust.h"

#include <assert.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* A registry that the root of this file's seeds signed may load; then it says what it must. */
static void ask(struct cs_trust *t)
{
    struct cs_trust_key k;
    struct cs_floor f;
    for (size_t i = 0; cs_trust_service_key_at(t, i, &k); i++)
        assert(k.role != CS_ROLE_NONE && k.pool != NULL);
    assert(cs_trust_environment(t) != NULL);
    assert(cs_trust_service_key(t, "0123456789abcdef", 1, &k, NULL) == CS_DENIED);
    assert(cs_trust_floor(t, "", "no such pool", cs_bytes("x", 1), &f, NULL) == CS_DENIED);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t *end = size == 0 ? NULL : memchr(data, '\n', size);
    const size_t line = end == NULL ? size : (size_t)(end - data) + 1;
    CS_AUTO(cs_trust) t = NULL;
    if (cs_trust_parse(cs_bytes(data, line), cs_bytes(data + line, size - line), &t, NULL) == CS_OK)
        ask(t);
    return 0;
}
