/* Fuzzes the parsers for Range, Content-Type and multipart part headers, with one input line for
 * each.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/str.h"
#include "core/log_redact.h"
#include "core/multipart.h"
#include "core/range.h"
#include "core/route.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static enum cs_rc begin(void *ctx, const struct multipart_part *p, struct cs_err *err)
{
    (void)err;
    assert(strlen(p->name) < MULTIPART_MAX_NAME && strlen(p->file_name) < DISPOSITION_FILE_NAME);
    assert(cs_utf8_valid(p->file_name, strlen(p->file_name)));
    assert(strpbrk(p->file_name, "/\\") == NULL);
    assert(p->is_file || p->file_name[0] == '\0');
    ++*(size_t *)ctx;
    return CS_OK;
}
static enum cs_rc piece(void *ctx, struct cs_bytes b, struct cs_err *err)
{
    (void)ctx;
    (void)b;
    (void)err;
    return CS_OK;
}
static enum cs_rc end(void *ctx, struct cs_err *err)
{
    (void)ctx;
    (void)err;
    return CS_OK;
}

static void part(struct multipart *m, const struct multipart_sink *sink, struct cs_bytes headers)
{
    static const char content_type[] = "multipart/form-data; boundary=x";
    if (multipart_init(m, content_type, sink, NULL) != CS_OK ||
        multipart_feed(m, cs_bytes_str("--x\r\n"), NULL) != CS_OK ||
        multipart_feed(m, headers, NULL) != CS_OK ||
        multipart_feed(m, cs_bytes_str("\r\n\r\ncontent\r\n--x--\r\n"), NULL) != CS_OK)
        return;
    cs_ignore(multipart_finish(m, NULL), "it may have been cut");
}

/* X-Forwarded-For, and a path for the log. */
static void caller(const char *text)
{
    struct proxies p;
    char client[CALLER_ADDRESS];
    char path[CALLER_PATH];
    if (proxies_parse(text, &p, NULL) == CS_OK)
        assert(p.n <= CALLER_MAX_PROXIES);
    assert(proxies_parse("::/0", &p, NULL) == CS_OK);
    caller_address(&p, "::1", text, client);
    assert(client[0] != '\0' && strlen(client) < CALLER_ADDRESS);
    log_redact_path(text, text[0] == 'k', path);
    assert(strlen(path) < CALLER_PATH);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct multipart m;
    size_t parts = 0;
    uint64_t first = 0;
    uint64_t length = 0;
    const struct multipart_sink sink = {&parts, begin, piece, end};
    struct cs_bytes in = cs_bytes(data, size);
    char *range = fuzz_line(&in);
    char *type = fuzz_line(&in);
    char *method = fuzz_line(&in);
    if (range_parse(range, 1 << 20, &first, &length) == RANGE_PART)
        assert(length > 0 && first + length <= 1 << 20);
    cs_ignore(multipart_init(&m, type, &sink, NULL), "any type may be sent");
    const struct route r = route_find(method, type);
    assert(r.id <= ROUTE_FILE);
    part(&m, &sink, in);
    caller(type);
    free(range);
    free(type);
    free(method);
    return 0;
}
