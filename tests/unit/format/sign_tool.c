/* Signs files of any format as the signer does, for tests that verify them with other programs.
 *   sign_tool inspect FORMAT FILE HASH                   print the inspection result
 *   sign_tool sign FORMAT IN OUT KEY CERT HASH [append]  sign, then run the independent verifier
 *   sign_tool judge FORMAT IN OUT CERT HASH              run that verifier on another tool's output
 * KEY is PEM and CERT is DER.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/hex.h"
#include "digest/digest.h"
#include "signature_maker.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

enum { INSPECT = 5, VERIFY = 7, SIGN = 8, ROOM = 1 << 20 };

static enum cs_rc inspect(const char *format, const struct cs_file_slice *f, const char *hash,
                          struct cs_arena *a, struct cs_inspected *out, struct cs_err *err)
{
    const struct cs_format *is = cs_format_find(format);
    if (is == NULL || is->inspect == NULL)
        return cs_err_code(err, CS_INVALID, "tool.format", "nothing is known of a %s", format);
    return is->inspect(f, &hash, 1, a, out, err);
}

/* A script is given by its configuration element; its file name selects the format. */
static const char *format_of(char **argv)
{
    const char *format = cs_format_name(argv[2], argv[3]);
    return format == NULL ? "file of that name" : format;
}

static void print(const struct cs_inspected *in)
{
    char hex[2 * sizeof(in->digests[0].bytes) + 1];
    cs_hex_encode(in->sha256, sizeof(in->sha256), hex);
    printf("sha256 %s\n", hex);
    cs_hex_encode(in->digests[0].bytes, in->digests[0].len, hex);
    printf("digest %s\nexisting %s\n", hex, in->existing);
    for (size_t i = 0; i < in->n_signers; i++)
        printf("signer %s %s\n", in->signers[i].valid ? "right" : "broken",
               in->signers[i].valid ? in->signers[i].subject : in->signers[i].detail);
    for (size_t i = 0; i < in->n_version; i++)
        printf("version %s=%s\n", in->version[i].name, in->version[i].value);
}

/* Runs the independent verifier, as keyd's child process would. */
static enum cs_rc verify(const struct signature_maker *m, const struct cs_file_slice *before,
                         const struct cs_file_slice *after, bool append, struct cs_err *err)
{
    const struct cs_second_item item = {.format = m->format};
    const struct cs_second_signature s = {.directive = "authenticode-sign",
                                          .algorithm = m->hash,
                                          .digest = cs_bytes(m->digest.bytes, m->digest.len),
                                          .leaf = m->leaf,
                                          .append = append};
    const struct cs_second_claim claim = {
        .items = &item, .n = 1, .signatures = &s, .n_signatures = 1};
    CS_AUTO_FD room = memfd_create("room", MFD_CLOEXEC);
    return cs_second_verify(after, before, &claim, &(struct cs_spool){.fd = room}, NULL, err);
}

static enum cs_rc verify_foreign(char **argv, struct cs_arena *a, struct cs_err *err)
{
    CS_AUTO_BUF leaf = CS_BUF_INIT(ROOM);
    CS_AUTO_FD before = open(argv[3], O_RDONLY | O_CLOEXEC);
    CS_AUTO_FD after = open(argv[4], O_RDONLY | O_CLOEXEC);
    struct cs_inspected seen = {.size = 0};
    struct signature_maker m = {.format = format_of(argv), .name = argv[3], .hash = argv[6]};
    CS_TRY(cs_file_read(argv[5], &leaf, err));
    CS_TRY(inspect(m.format, CS_WHOLE(after), m.hash, a, &seen, err));
    m.leaf = cs_buf_view(&leaf);
    m.digest = seen.digests[0];
    return verify(&m, CS_WHOLE(before), CS_WHOLE(after), false, err);
}

static enum cs_rc sign(char **argv, bool append, struct cs_arena *a, struct cs_err *err)
{
    CS_AUTO_BUF leaf = CS_BUF_INIT(ROOM);
    CS_AUTO_FD in = open(argv[3], O_RDONLY | O_CLOEXEC);
    CS_AUTO_FD out = open(argv[4], O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    struct cs_inspected seen = {.append = append};
    struct signature_maker m = {.format = format_of(argv), .name = argv[3], .hash = argv[7]};
    CS_TRY(cs_file_read(argv[6], &leaf, err));
    m.leaf = cs_buf_view(&leaf);
    CS_TRY(signature_maker_key(argv[5], &m, err));
    CS_TRY(inspect(m.format, CS_WHOLE(in), m.hash, a, &seen, err));
    const struct cs_format_signer signer = {
        .algorithm = m.hash, .sign = signature_make, .ctx = &m, .append = seen.append};
    enum cs_rc rc = cs_format_find(m.format)->assemble(CS_WHOLE(in), CS_SPOOL(out), &signer, err);
    EVP_PKEY_free(m.key);
    if (rc == CS_OK && (m.digest.len != seen.digests[0].len ||
                        memcmp(m.digest.bytes, seen.digests[0].bytes, m.digest.len) != 0))
        rc = cs_err_code(err, CS_INVALID, "tool.digest", "inspection said another digest");
    return rc == CS_OK ? verify(&m, CS_WHOLE(in), CS_WHOLE(out), seen.append, err) : rc;
}

static enum cs_rc run(int argc, char **argv, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(64 << 20);
    struct cs_inspected seen = {.size = 0};
    if (argc == INSPECT && strcmp(argv[1], "inspect") == 0) {
        CS_AUTO_FD f = open(argv[3], O_RDONLY | O_CLOEXEC);
        CS_TRY(inspect(format_of(argv), CS_WHOLE(f), argv[4], a, &seen, err));
        print(&seen);
        return CS_OK;
    }
    if (argc == VERIFY && strcmp(argv[1], "judge") == 0)
        return verify_foreign(argv, a, err);
    if (argc >= SIGN && strcmp(argv[1], "sign") == 0)
        return sign(argv, argc > SIGN && strcmp(argv[SIGN], "append") == 0, a, err);
    return cs_err_code(err, CS_INVALID, "tool.usage", "read the head of sign_tool.c");
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    if (run(argc, argv, &err) == CS_OK)
        return 0;
    fprintf(stderr, "%s: %s\n", err.code, err.msg);
    return 1;
}
