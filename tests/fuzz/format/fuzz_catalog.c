/* Fuzzes the security catalog readers. Neither implementation may crash, and they must agree on
 * what is a catalog and on its digest. A file that inspection accepts must be signable without a
 * change to its content. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "digest/list.h"
#include "format/format.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <sys/mman.h>
#include <unistd.h>

/* Signed data without content, certificates and signers. */
static const uint8_t signature[] = {0x30, 0x23, 6,    9,    0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d,
                                    1,    7,    2,    0xa0, 0x16, 0x30, 0x14, 2,    1,    1,
                                    0x31, 0,    0x30, 0x0b, 6,    9,    0x2b, 6,    1,    4,
                                    1,    0x82, 0x37, 0x0a, 1,    0x31, 0};

static enum cs_rc second(const struct cs_file_slice *f, struct cs_second_digest *out)
{
    const struct cs_second_item item = {.format = "catalog-file", .algorithm = "sha256"};
    return cs_second_read(f, &item, 1, NULL, out, NULL);
}

static void list(const struct cs_file_slice *f)
{
    CS_CLEANUP(second_list_done) struct second_list l = {0};
    cs_ignore(second_format_catalog.signatures(f, &l, NULL), "it survives");
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const algorithms[] = {"sha256"};
    struct cs_inspected in = {.append = false};
    struct cs_second_digest before;
    struct cs_second_digest after;
    CS_AUTO_FD fd = memfd_create("catalog", MFD_CLOEXEC);
    CS_AUTO_FD out = memfd_create("signed", MFD_CLOEXEC);
    CS_AUTO(cs_arena) a = cs_arena_new(32 << 20);
    assert(fd >= 0 && out >= 0 && a != NULL);
    assert(cs_fd_write_all(fd, data, size, NULL) == CS_OK);
    const enum cs_rc first = cs_format_catalog.inspect(CS_WHOLE(fd), algorithms, 1, a, &in, NULL);
    const enum cs_rc other = second(CS_WHOLE(fd), &before);
    if (other == CS_OK)
        list(CS_WHOLE(fd));
    if (first != CS_OK)
        return 0;
    assert(other == CS_OK && in.size == size);
    assert(memcmp(in.sha256, before.sha256, sizeof(in.sha256)) == 0);
    assert(memcmp(in.digests[0].bytes, before.image, before.image_len) == 0);
    const struct cs_bytes made = cs_bytes(signature, sizeof(signature));
    const struct cs_format_signer signer = cs_format_signed(&made, false);
    assert(cs_format_catalog.assemble(CS_WHOLE(fd), CS_SPOOL(out), &signer, NULL) == CS_OK);
    assert(second(CS_WHOLE(out), &after) == CS_OK);
    assert(memcmp(before.content, after.content, sizeof(before.content)) == 0);
    return 0;
}
