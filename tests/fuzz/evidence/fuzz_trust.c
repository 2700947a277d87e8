/* Fuzzes root.pub and the trust registry. The first line is the root file, or empty for the valid
 * one. The rest is the registry: raw bytes after 'R', otherwise changes to the valid one. No other
 * registry may be trusted. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "fuzz/fuzz.h"
#include "trust/trust.h"
#include "unit/audit/story.h"

#include <assert.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct story *story;
    struct cs_trust *t = NULL;
    struct cs_bytes in = cs_bytes(data, size);
    size_t n = 0;
    uint8_t *changed = NULL;
    if (story == NULL)
        story = story_new(1);
    char *root = fuzz_line(&in);
    struct cs_bytes registry = cs_bytes(in.ptr + 1, in.len - 1);
    if (in.len == 0 || in.ptr[0] != 'R') {
        changed = fuzz_change(story->registry, in, &n);
        registry = cs_bytes(changed, n);
    }
    if (cs_trust_parse(cs_bytes_str(root[0] == '\0' ? story->root_text : root), registry, &t,
                       NULL) == CS_OK) {
        assert(root[0] == '\0' && cs_trust_environment(t)[0] != '\0');
        assert(cs_trust_registry_envelope(t).len == registry.len);
    }
    cs_trust_free(t);
    free(changed);
    free(root);
    return 0;
}
