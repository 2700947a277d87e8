/* Fuzzes the script readers. The first byte selects the script type. Both implementations must
 * accept the same scripts and compute the same digests. A signed script must be the original
 * content plus the signature. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "digest/digest.h"
#include "format/format.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static const char *const kinds[] = {"ps1-file", "ps1xml-file", "vbs-file", "js-file", "wsf-file"};

static bool read_both(const char *kind, int fd, struct cs_inspected *in, struct cs_second_digest *d)
{
    static const char *const algorithms[] = {"sha256"};
    const struct cs_second_item item = {.format = kind, .algorithm = "sha256"};
    struct cs_err why = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    assert(a != NULL);
    const bool first =
        cs_format_find(kind)->inspect(CS_WHOLE(fd), algorithms, 1, a, in, &why) == CS_OK;
    const bool second = cs_second_read(CS_WHOLE(fd), &item, 1, NULL, d, NULL) == CS_OK;
    assert(first == second || strcmp(why.code, "script.encoded") == 0);
    if (first)
        assert(memcmp(in->sha256, d->sha256, 32) == 0 &&
               memcmp(in->digests[0].bytes, d->image, 32) == 0);
    return first;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_inspected in = {.size = 0};
    struct cs_second_digest before;
    struct cs_second_digest after;
    const struct cs_bytes signature = cs_bytes("\x30\x00", 2);
    const struct cs_format_signer signer = cs_format_signed(&signature, false);
    CS_AUTO_FD fd = memfd_create("script", MFD_CLOEXEC);
    CS_AUTO_FD out = memfd_create("signed", MFD_CLOEXEC);
    if (size == 0)
        return 0;
    const char *kind = kinds[data[0] % (sizeof(kinds) / sizeof(kinds[0]))];
    assert(fd >= 0 && out >= 0 && cs_fd_write_all(fd, data + 1, size - 1, NULL) == CS_OK);
    if (!read_both(kind, fd, &in, &before))
        return 0;
    assert(cs_format_find(kind)->assemble(CS_WHOLE(fd), CS_SPOOL(out), &signer, NULL) == CS_OK);
    in = (struct cs_inspected){.size = 0};
    assert(read_both(kind, out, &in, &after) && in.n_signers == 1);
    assert(memcmp(before.content, after.content, 32) == 0);
    assert(memcmp(before.image, after.image, 32) == 0);
    return 0;
}
