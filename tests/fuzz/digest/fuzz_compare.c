/* Fuzzes the comparison of two files. Two bytes give the length of the first file. A file must
 * equal itself, and no unpacked data may be left behind. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "digest/compare/compare.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <sys/mman.h>
#include <unistd.h>

enum { ROOM = 1 << 20 };

static void tell(void *ctx, const struct cs_compared *c)
{
    (void)ctx;
    assert(c->path != NULL && c->what != NULL && c->signer != NULL);
}

static struct cs_compare_result compare(const struct cs_file_slice *f,
                                        const struct cs_file_slice *s, int room)
{
    struct cs_spool spool = {.fd = room, .max = ROOM};
    const struct cs_compare how = {.room = &spool, .tell = tell};
    struct cs_compare_result r = {0};
    cs_ignore(cs_compare(f, s, &how, &r, NULL), "it survives");
    assert(spool.end == 0);
    return r;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static int room = -1;
    if (room < 0)
        room = memfd_create("room", MFD_CLOEXEC);
    if (size < 2)
        return 0;
    const size_t n = data[0] | (size_t)data[1] << 8;
    CS_AUTO_FD fd = memfd_create("both", MFD_CLOEXEC);
    assert(fd >= 0 && room >= 0 && cs_fd_write_all(fd, data + 2, size - 2, NULL) == CS_OK);
    const struct cs_file_slice both = cs_file_slice_of(fd);
    const struct cs_file_slice f = cs_file_slice_within(&both, 0, n);
    const struct cs_file_slice s = cs_file_slice_within(&both, f.size, UINT64_MAX);
    const struct cs_compare_result same = compare(&f, &f, room);
    assert(same.same == 1 && same.found[CS_COMPARED_DIFFERENT] == 0);
    compare(&f, &s, room);
    return 0;
}
