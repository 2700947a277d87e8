/* This tool prints our two digests of each file, for comparison with a third implementation.
 *
 *   pe_digest FILE...
 *
 * Each line has the file name, the format module's digest and the independent verifier's digest,
 * separated by tabs.
 * "-" means that the implementation rejects the file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/hex.h"
#include "digest/digest.h"
#include "format/format.h"

#include <fcntl.h>
#include <stdio.h>

static void print(const char *path)
{
    static const char *const algorithms[] = {"sha256"};
    struct cs_inspected in = {0};
    struct cs_second_digest second;
    char a[130] = "-";
    char b[130] = "-";
    CS_AUTO(cs_arena) arena = cs_arena_new(32 << 20);
    CS_AUTO_FD fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0 || arena == NULL)
        return;
    if (cs_format_pe.inspect(CS_WHOLE(fd), algorithms, 1, arena, &in, NULL) == CS_OK)
        cs_hex_encode(in.digests[0].bytes, in.digests[0].len, a);
    if (cs_second_pe_digest(CS_WHOLE(fd), "sha256", &second, NULL) == CS_OK)
        cs_hex_encode(second.image, second.image_len, b);
    printf("%s\t%s\t%s\n", path, a, b);
}

int main(int argc, char **argv)
{
    for (int i = 1; i < argc; i++)
        print(argv[i]);
    return 0;
}
