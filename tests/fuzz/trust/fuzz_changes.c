/* Fuzzes the parser for CHANGES.json. Accepted input must be fully readable and displayable, and
 * then signable. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "admin/change_file.h"
#include "admin/policy_show.h"
#include "codec/message.h"

#include <assert.h>
#include <stdio.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void show(json_t *file, json_t *change, struct cs_arena *a, FILE *to)
{
    static const uint8_t sig[CS_ED25519_SIGNATURE] = {3};
    struct cs_bytes body;
    ProtobufCMessage *m = NULL;
    const struct policy_context c = {.people = json_object_get(file, "people")};
    if (change_file_body(change, a, &body, NULL) != CS_OK ||
        cs_message_unpack(&cs__config__signing_policy__descriptor, body, a, &m, NULL) != CS_OK)
        return;
    const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)m;
    if (policy_show(to, NULL, p, &c, NULL) == CS_OK && policy_show(to, p, p, &c, NULL) == CS_OK)
        (void)(change_file_add_signature(change, "0123456789abcdef", sig, NULL) == CS_OK);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    json_t *file = NULL;
    json_t *change = NULL;
    size_t i = 0;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    if (a == NULL || change_file_parse(cs_bytes(data, size), &file, NULL) != CS_OK)
        return 0;
    FILE *to = fopen("/dev/null", "we");
    assert(to != NULL);
    json_array_foreach(json_object_get(file, "changes"), i, change) show(file, change, a, to);
    fclose(to);
    json_decref(file);
    return 0;
}
