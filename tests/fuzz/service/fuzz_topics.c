/* Fuzzes the parser for topics.yaml. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fuzz/fuzz.h"
#include "topics/file.h"

#include <assert.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_topics t = {0};
    struct cs_err err = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(16 << 20);
    if (a == NULL)
        return 0;
    if (cs_topics_parse(cs_bytes(data, size), "default,release", size % 2 == 0, a, &t, &err) !=
        CS_OK) {
        assert(err.msg[0] != '\0');
        return 0;
    }
    for (size_t i = 0; i < t.n; i++)
        assert(t.topics[i].name != NULL && t.topics[i].name[0] != '\0');
    return 0;
}
