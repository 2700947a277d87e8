/* Fuzzes the parsers for cosigned checkpoints, witness responses and witness keys. Run it with
 * tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "base/mem.h"
#include "tlog/cosignature.h"

#include <assert.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* The witness of the seeds: lines of its name and id get as far as the signature. */
static const struct cs_note_key known = {
    .name = "witness.example/w1", .type = CS_NOTE_COSIGNATURE, .id = {0xfa, 0x52, 0x0f, 0x2b}};

static void lines(const uint8_t *data, size_t size)
{
    static const char text[] = "example.com/log\n1\nCsUYapGGPo4dkMgIAUqom/Xajj7h2fB2MPA3j2jxq2I=\n";
    struct cs_bytes rest = cs_bytes(data, size);
    struct cs_note_line l = {0};
    CS_AUTO_BUF line = CS_BUF_INIT(16384);
    while (rest.len > 0) {
        const size_t before = rest.len;
        if (cs_note_line_next(&rest, &l, NULL) != CS_OK)
            break;
        assert(l.whole.len == before - rest.len && l.sig.len >= 5 && l.name.len > 0);
    }
    cs_note_line_done(&l);
    /* What is found is a line of the input. */
    assert(cs_cosignature_find(cs_bytes_str(text), cs_bytes(data, size), &known, &line, NULL,
                               NULL) != CS_OK ||
           line.len > 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_note_key k;
    struct cs_bytes text;
    struct cs_bytes sigs;
    int64_t at = 0;
    CS_AUTO_STR line = cs_strndup((const char *)data, size);
    lines(data, size);
    if (cs_note_split(cs_bytes(data, size), &text, &sigs, NULL) == CS_OK)
        assert(text.len + sigs.len + 1 == size && text.ptr[text.len - 1] == '\n');
    cs_ignore(cs_cosignature_check(cs_bytes(data, size), &known, &at, NULL), "only crashes matter");
    if (line != NULL && cs_cosigner_parse(line, &k, NULL) == CS_OK) {
        CS_AUTO_BUF again = CS_BUF_INIT(1024);
        assert(cs_note_key_format(&k, &again, NULL) == CS_OK && k.type == CS_NOTE_COSIGNATURE);
    }
    return 0;
}
