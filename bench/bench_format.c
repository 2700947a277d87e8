/* Runs one operation of a format module in isolation, for bench/run.
 * SPDX-License-Identifier: Apache-2.0 */

/* Usage: bench-format FORMAT OPERATION, where OPERATION is "format FILE", "inspect FILE",
 * "digest FILE" or "sign IN OUT". */
#include "base/file.h"
#include "digest/digest.h"
#include "format/format.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

/* As large as a real signature with its timestamp; the bytes do not matter here. */
static const uint8_t signature[8192] = {0x30, 0x82, 0x1f, 0xfc};

/* Returns a dummy signature, so that the time of the key operation is not measured. */
static enum cs_rc sign(void *ctx, const struct cs_format_digest *digest, struct cs_buf *out,
                       struct cs_err *err)
{
    (void)ctx;
    if (digest->len == 0)
        return cs_err_set(err, CS_FATAL, "no digest");
    return cs_buf_add(out, signature, sizeof(signature), err);
}

static enum cs_rc run(int argc, char **argv, struct cs_err *err)
{
    static const char *const algorithms[] = {"sha256"};
    struct cs_inspected in = {0};
    struct cs_second_digest d;
    CS_AUTO(cs_arena) a = cs_arena_new(64 << 20);
    const struct cs_format *format = argc > 3 ? cs_format_find(argv[1]) : NULL;
    CS_AUTO_FD fd = argc > 3 ? open(argv[3], O_RDONLY | O_CLOEXEC) : -1;
    CS_AUTO_FD out = argc > 4 ? open(argv[4], O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0644) : -1;
    if (a == NULL || fd < 0 || format == NULL)
        return cs_err_set(err, CS_INVALID,
                          "usage: bench-format FORMAT format|inspect|digest FILE, sign IN OUT");
    in.leave_out_sha256 = strcmp(argv[2], "format") == 0;
    if (strcmp(argv[2], "inspect") == 0 || in.leave_out_sha256)
        return format->inspect(CS_WHOLE(fd), algorithms, 1, a, &in, err);
    const struct cs_second_item item = {.format = argv[1], .algorithm = "sha256"};
    if (strcmp(argv[2], "digest") == 0)
        return cs_second_read(CS_WHOLE(fd), &item, 1, NULL, &d, err);
    const struct cs_format_signer signer = {.algorithm = "sha256", .sign = sign};
    return format->assemble(CS_WHOLE(fd), CS_SPOOL(out), &signer, err);
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    if (run(argc, argv, &err) == CS_OK)
        return 0;
    fprintf(stderr, "bench-format: %s\n", err.msg);
    return 1;
}
