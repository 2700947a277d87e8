/* Fuzzes script conversion. The first byte selects the script type, and the second the declared
 * code page. The result must be signable, except for defects that no conversion can fix, and a
 * second conversion must not change it. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "artifact/script_text.h"
#include "base/file.h"
#include "format/format.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <sys/mman.h>
#include <unistd.h>

enum { KINDS = CS_SCRIPT_WSF + 1, ROOM = 1 << 20 };

static const char *const pages[] = {NULL, "1252", "932", "UTF-7", "no such page"};
static const char *const lacks[] = {"script.empty", "script.job", "script.encoded"};

static void inspect(const struct cs_script_kind *k, const struct cs_buf *text)
{
    static const char *const algorithms[] = {"sha256"};
    struct cs_inspected in = {.size = 0};
    struct cs_err err = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    CS_AUTO_FD fd = memfd_create("script", MFD_CLOEXEC);
    assert(a != NULL && fd >= 0 && cs_fd_write_all(fd, text->ptr, text->len, NULL) == CS_OK);
    if (cs_format_find(k->name)->inspect(CS_WHOLE(fd), algorithms, 1, a, &in, &err) == CS_OK)
        return;
    size_t i = 0;
    while (i < sizeof(lacks) / sizeof(lacks[0]) && strcmp(err.code, lacks[i]) != 0)
        i++;
    assert(i < sizeof(lacks) / sizeof(lacks[0]));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct script_change change;
    CS_AUTO_BUF once = CS_BUF_INIT(64 * ROOM);
    CS_AUTO_BUF twice = CS_BUF_INIT(64 * ROOM);
    if (size < 2)
        return 0;
    const struct cs_script_kind *k = &cs_script_kinds[data[0] % KINDS];
    const char *page = pages[data[1] % (sizeof(pages) / sizeof(pages[0]))];
    if (script_convert(k, cs_bytes(data + 2, size - 2), page, &once, &change, NULL) != CS_OK)
        return 0;
    inspect(k, &once);
    assert(script_convert(k, cs_buf_view(&once), NULL, &twice, &change, NULL) == CS_OK);
    assert(cs_bytes_eq(cs_buf_view(&once), cs_buf_view(&twice)));
    return 0;
}
