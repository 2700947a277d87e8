/* Fuzzes manifests, which are read item by item. Each file that is read must be in one group, be
 * found once, and match itself in another release. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fuzz/fuzz.h"
#include "summary/summary.h"

#include "proto/evidence.pb-c.h"

#include <assert.h>

static void check(struct cs_summary *s, const struct cs_summary *before, struct cs_arena *a)
{
    const struct cs_summary_item *page[3];
    const struct cs_summary_query all = {.group = -1, .change = -1};
    size_t n = 0;
    if (cs_summary_compare(s, before, a, NULL) != CS_OK)
        return;
    assert(s->n_removed == 0);
    for (int g = 0; g < CS_SUMMARY_GROUPS; g++) {
        struct cs_summary_part p;
        if (cs_summary_part(s, (enum cs_summary_group)g, a, &p, NULL) != CS_OK)
            return;
        assert(p.changes[CS_SUMMARY_NEW] == 0);
        n += p.n;
    }
    assert(n == s->n && cs_summary_find(s, &all, page, 3) == n);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct cs_bytes manifest = cs_bytes(data, size);
    const Cs__Evidence__ManifestItem *first = NULL;
    struct cs_summary now;
    struct cs_summary before;
    CS_AUTO(cs_arena) a = cs_arena_new(16 << 20);
    if (a != NULL && cs_summary_read(manifest, "CN=Own,O=Own", a, &now, NULL) == CS_OK &&
        cs_summary_read(manifest, NULL, a, &before, NULL) == CS_OK) {
        assert(cs_summary_first(manifest, a, &first, NULL) == CS_OK);
        check(&now, &before, a);
    }
    return 0;
}
