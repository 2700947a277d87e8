/* Artifact configurations from hostile bytes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/artifact/artifact.h"
#include "model/directive.h"

#include <assert.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* What callers rely on. */
static void check(const struct cs_element *e)
{
    assert(e->name != NULL && e->n_includes > 0);
    for (size_t i = 0; i < e->n_includes; i++)
        cs_artifact_matches(e->includes[i].path == NULL ? "*" : e->includes[i].path,
                            "Lib/hello.exe");
    for (size_t i = 0; i < e->n_directives; i++)
        assert(cs_directive_find(e->directives[i].name) != NULL && e->directives[i].hash_algorithm);
    for (size_t i = 0; i < e->n_children; i++)
        check(&e->children[i]);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_artifact c = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    if (a != NULL && cs_artifact_parse(cs_bytes(data, size), a, &c, NULL) == CS_OK) {
        check(&c.root);
        if (cs_artifact_resolve(&c, NULL, 0, a, NULL) == CS_OK)
            check(&c.root);
    }
    return 0;
}
