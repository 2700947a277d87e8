/* Fuzzes the key index. It reads an arbitrarily truncated and changed index file, as from a log
 * mirror. It also builds an index from the input, in which every key must be found. Run it with
 * tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "fuzz/fuzz.h"
#include "tlog/key_index.h"

#include <assert.h>

static void note_last(void *self, uint64_t bundle)
{
    *(uint64_t *)self = bundle;
}

/* Each byte is a key; a zero ends a bundle. */
static void there_and_back(const uint8_t *data, size_t size)
{
    struct cs_key_index_marks m = {.n = 0};
    uint64_t last[256] = {0};
    uint64_t bundles = 0;
    size_t bytes = 0;
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 22);
    assert(cs_buf_add(&file, CS_KEY_INDEX_HEAD, CS_KEY_INDEX_HEAD_BYTES, NULL) == CS_OK);
    for (size_t i = 0; i < size && bundles < 500; i++) {
        cs_key_index_add_key(&m, cs_bytes(data + i, 1));
        last[data[i]] = bundles;
        if (data[i] != 0)
            continue;
        assert(cs_key_index_append_block(&file, bundles++, &m, NULL) == CS_OK);
        m.n = 0;
    }
    assert(cs_key_index_intact_blocks(cs_buf_view(&file), &bytes) == bundles && bytes == file.len);
    for (size_t i = 0; i < size; i++) {
        uint64_t found = bundles;
        assert(cs_key_index_find(cs_buf_view(&file), cs_bytes(data + i, 1), note_last, &found) ==
               bundles);
        assert(last[data[i]] >= bundles || found == last[data[i]]);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    uint64_t found = 0;
    size_t bytes = 0;
    const struct cs_bytes file = cs_bytes(data, size);
    const uint64_t whole = cs_key_index_intact_blocks(file, &bytes);
    assert(bytes <= size);
    assert(cs_key_index_find(file, cs_bytes("x", 1), note_last, &found) >= whole);
    there_and_back(data, size < 300 ? size : 300);
    return 0;
}
