/* Fuzzes the parsers for hexadecimal, base64, UUIDs, slugs, trace context and UTF-8. Accepted input
 * must be written back identically. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0
 */
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/trace.h"
#include "base/uuid.h"
#include "fuzz/fuzz.h"
#include "model/ids.h"

#include <assert.h>

static void base64(const char *text)
{
    CS_AUTO_BUF standard = CS_BUF_INIT(1 << 16);
    CS_AUTO_BUF url = CS_BUF_INIT(1 << 16);
    if (cs_base64_decode(text, strlen(text), &standard, NULL) == CS_OK) {
        CS_AUTO_STR again = cs_base64_encode(standard.ptr, standard.len);
        assert(again != NULL && strcmp(again, text) == 0);
    }
    if (cs_base64url_decode(text, strlen(text), &url, NULL) == CS_OK) {
        CS_AUTO_STR again = cs_base64url_encode(url.ptr, url.len);
        assert(again != NULL && strcmp(again, text) == 0);
    }
}

static void hexadecimal(const char *text)
{
    uint8_t bytes[64];
    char again[2 * sizeof(bytes) + 1];
    const size_t n = strlen(text) / 2;
    if (n > sizeof(bytes) || cs_hex_decode(text, bytes, n, NULL) != CS_OK)
        return;
    cs_hex_encode(bytes, n, again);
    assert(cs_str_eq_nocase(again, text));
}

/* A context from outside is handed on as it came, or not at all. */
static void trace(const char *text)
{
    char out[CS_TRACEPARENT];
    const struct cs_span s = cs_span_begin(CS_SPAN_SERVER, "fuzz", text);
    cs_span_traceparent(&s, out);
    assert(cs_traceparent_valid(text) ? strcmp(out, text) == 0 : out[0] == '\0');
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char id[CS_UUID_TEXT];
    CS_AUTO_STR text = cs_strndup((const char *)data, size);
    if (text == NULL)
        return 0;
    base64(text);
    hexadecimal(text);
    trace(text);
    if (cs_uuid_valid(text))
        assert(strlen(text) == CS_UUID_TEXT - 1);
    if (cs_slug_valid(text))
        assert(cs_utf8_valid(text, strlen(text)) && strlen(text) <= 100);
    cs_entity_id("test", "project", text, text, id);
    assert(cs_uuid_valid(id));
    assert(cs_partition_of(text, 12) >= 0 && cs_partition_of(text, 12) < 12);
    return 0;
}
