/* Fuzzes checkpoints with a real key. The first byte selects one of two tests. Either a checkpoint
 * with the input's numbers is signed and read back, or a signed checkpoint is changed and must
 * verify only in its original form. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0
 */
#include "fuzz/fuzz.h"
#include "tlog/checkpoint.h"

#include <assert.h>

static struct cs_signing_key *key;
static struct cs_note_key verifier;
static struct cs_buf good;
static struct cs_checkpoint told = {.origin = "log.example.com/fuzz", .head = {.size = 1234567}};

static void make(void)
{
    struct cs_err err = {0};
    good = CS_BUF_INIT(4096);
    key = cs_signing_key_generate();
    assert(key != NULL);
    assert(cs_note_key_make(told.origin, cs_signing_key_public(key), &verifier, &err) == CS_OK);
    assert(cs_checkpoint_sign(&told, key, &good, &err) == CS_OK);
}

static void there_and_back(struct cs_bytes in)
{
    struct cs_checkpoint c = told;
    struct cs_checkpoint back;
    CS_AUTO_BUF note = CS_BUF_INIT(4096);
    memcpy(&c.head, in.ptr, in.len < sizeof(c.head) ? in.len : sizeof(c.head));
    if (cs_checkpoint_sign(&c, key, &note, NULL) != CS_OK)
        return;
    assert(cs_checkpoint_open(cs_buf_view(&note), &verifier, &back, NULL) == CS_OK);
    assert(back.head.size == c.head.size);
    assert(memcmp(&back.head.root, &c.head.root, sizeof(c.head.root)) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_checkpoint c;
    size_t n = 0;
    if (key == NULL)
        make();
    if (size == 0)
        return 0;
    const struct cs_bytes rest = cs_bytes(data + 1, size - 1);
    if (data[0] % 2 == 0) {
        there_and_back(rest);
        return 0;
    }
    uint8_t *changed = fuzz_change(cs_buf_view(&good), rest, &n);
    if (cs_checkpoint_open(cs_bytes(changed, n), &verifier, &c, NULL) == CS_OK)
        assert(c.head.size == told.head.size);
    free(changed);
    return 0;
}
