/* Fuzzes the parser for TeamCity's properties files. A value is never empty, fits its buffer, is
 * valid UTF-8 if the file is ASCII, and is read back unchanged after it is escaped again.
 *
 * The input's first line is the name to look up, and the rest is the file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/str.h"
#include "ci/teamcity.h"
#include "fuzz/fuzz.h"

#include <assert.h>

enum { MAX_FILE = 1 << 20, VALUE = 128 };

static bool is_ascii(struct cs_bytes file)
{
    for (size_t i = 0; i < file.len; i++) {
        if (file.ptr[i] >= 0x80)
            return false;
    }
    return true;
}

/* Appends the code point as Java escapes it, in UTF-16. */
static enum cs_rc add_escaped(struct cs_buf *out, uint32_t cp)
{
    if (cp < 0x10000)
        return cs_buf_addf(out, NULL, "\\u%04X", cp);
    return cs_buf_addf(out, NULL, "\\u%04X\\u%04X", 0xD800 + ((cp - 0x10000) >> 10),
                       0xDC00 + (cp & 0x3FF));
}

static void check_accepted(const char *value, struct cs_bytes file)
{
    struct teamcity t = {.text = CS_BUF_INIT(MAX_FILE)};
    char again[VALUE];
    const size_t len = strnlen(value, VALUE);
    assert(len > 0 && len < VALUE);
    if (!cs_utf8_valid(value, len)) {
        assert(!is_ascii(file));
        return;
    }
    assert(cs_buf_add_str(&t.text, "name=", NULL) == CS_OK);
    for (size_t at = 0; at < len;) {
        uint32_t cp = 0;
        at += cs_utf8_next(value + at, len - at, &cp);
        assert(add_escaped(&t.text, cp) == CS_OK);
    }
    assert(cs_buf_cstr(&t.text) != NULL && teamcity_get(&t, "name", again, sizeof(again)));
    assert(strcmp(again, value) == 0);
    teamcity_done(&t);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    /* teamcity_init is bypassed, because it would open a path that the input names. */
    struct teamcity t = {.text = CS_BUF_INIT(MAX_FILE)};
    struct cs_bytes in = cs_bytes(data, size);
    char *name = fuzz_line(&in);
    char value[VALUE];
    if (cs_buf_add(&t.text, in.ptr, in.len, NULL) == CS_OK && cs_buf_cstr(&t.text) != NULL &&
        teamcity_get(&t, name, value, sizeof(value)))
        check_accepted(value, in);
    teamcity_done(&t);
    free(name);
    return 0;
}
