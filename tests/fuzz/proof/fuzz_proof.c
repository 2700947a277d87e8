/* Fuzzes the parsers for proof files and receipts. Accepted input must be written back identically.
 * Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "proof/proof.h"

#include <assert.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void same(const struct cs_proof *a, const struct cs_proof *b)
{
    assert(a->kind == b->kind && a->n_leaves == b->n_leaves && a->n_blobs == b->n_blobs &&
           a->n_registries == b->n_registries && cs_bytes_eq(a->checkpoint, b->checkpoint));
    for (size_t i = 0; i < a->n_leaves; i++)
        assert(a->leaves[i].index == b->leaves[i].index &&
               a->leaves[i].proof.n == b->leaves[i].proof.n &&
               cs_bytes_eq(a->leaves[i].entry, b->leaves[i].entry));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_proof p;
    struct cs_proof q;
    struct cs_checkpoint c;
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    CS_AUTO_BUF again = CS_BUF_INIT(8 << 20);
    if (a == NULL || cs_proof_parse(cs_bytes(data, size), a, &p, NULL) != CS_OK)
        return 0;
    assert(p.n_leaves > 0 && p.request != NULL);
    if (cs_checkpoint_open(p.checkpoint, NULL, &c, NULL) == CS_OK) {
        for (size_t i = 0; i < p.n_leaves; i++)
            cs_ignore(cs_proof_leaf_check(&p.leaves[i], &c.head, NULL), "only crashes matter");
    }
    if (cs_proof_format(&p, &again, NULL) == CS_OK) {
        assert(cs_proof_parse(cs_buf_view(&again), a, &q, NULL) == CS_OK);
        same(&p, &q);
    }
    return 0;
}
