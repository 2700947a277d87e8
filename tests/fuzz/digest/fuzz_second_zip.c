/* Fuzzes the independent verifier's ZIP reader. It must not crash, and an archive that both
 * implementations accept must be the same file for both. The entry "a" is an item. Run it with
 * tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "digest/digest.h"
#include "format/container.h"
#include "format/format.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <openssl/evp.h>
#include <sys/mman.h>
#include <unistd.h>

enum { ENTRIES = 64, BYTES = 1 << 18 };

static enum cs_rc hash(void *ctx, const uint8_t *p, size_t n, struct cs_err *err)
{
    (void)err;
    assert(EVP_DigestUpdate(ctx, p, n) == 1);
    return CS_OK;
}

/* By the first implementation; false: it does not take the archive. */
static bool first_digest(const struct cs_file_slice *in, uint8_t out[32])
{
    const struct cs_container *zip = cs_format_zip.container;
    struct cs_unpack left = {.entries = ENTRIES, .bytes = BYTES, .ratio = CS_UNPACK_RATIO};
    struct cs_entries entries;
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    bool found = false;
    assert(a != NULL);
    if (zip->list(in, &left, NULL, a, &entries, NULL) != CS_OK)
        return false;
    for (size_t i = 0; i < entries.n; i++) {
        const struct cs_entry *e = &entries.at[i];
        if (!cs_bytes_eq(e->name, cs_bytes_str("a")))
            continue;
        EVP_MD_CTX *ctx = EVP_MD_CTX_new();
        assert(ctx != NULL && EVP_DigestInit_ex(ctx, EVP_sha256(), NULL) == 1);
        found = zip->read(in, e, hash, ctx, NULL) == CS_OK;
        EVP_DigestFinal_ex(ctx, out, NULL);
        EVP_MD_CTX_free(ctx);
    }
    return found;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct cs_second_item items[] = {
        {.format = "zip-file"},
        {.name = {(const uint8_t *)"a", 1}, .format = "file", .algorithm = "sha256"}};
    static int room = -1;
    struct cs_second_digest d[2];
    uint8_t first[32];
    if (room < 0)
        room = memfd_create("room", MFD_CLOEXEC);
    CS_AUTO_FD fd = memfd_create("zip", MFD_CLOEXEC);
    assert(fd >= 0 && room >= 0 && cs_fd_write_all(fd, data, size, NULL) == CS_OK);
    const struct cs_file_slice in = cs_file_slice_of(fd);
    struct cs_spool spool = {.fd = room, .max = BYTES};
    const enum cs_rc rc = cs_second_read(&in, items, 2, &spool, d, NULL);
    assert(spool.end == 0);
    if (rc == CS_OK) {
        assert(d[0].size == size && d[1].image_len == 32);
        if (first_digest(&in, first))
            assert(memcmp(first, d[1].image, 32) == 0);
    }
    return 0;
}
