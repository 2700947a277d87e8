/* Builds signed PE files for tests; see made.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "made.h"

#include "harness/harness.h"
#include "unit/format/made_pe.h"

#include "base/file.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { MAX_FILE = 1 << 20 };

void made_path(const struct made *m, const char *name, char out[300])
{
    snprintf(out, 300, "%s/%s", m->dir, name);
}

void made_save(const struct made *m, const char *name, struct cs_bytes b)
{
    char path[300];
    struct cs_err err = {0};
    made_path(m, name, path);
    assert_ok(cs_file_write_atomic(path, b.ptr, b.len, 0600, &err), &err);
}

void made_load(const struct made *m, const char *name, struct cs_buf *out)
{
    char path[300];
    struct cs_err err = {0};
    made_path(m, name, path);
    out->len = 0;
    assert_ok(cs_file_read(path, out, &err), &err);
}

void made_run(const struct made *m, const char *command)
{
    char line[2000];
    CS_AUTO_BUF output = CS_BUF_INIT(1 << 20);
    snprintf(line, sizeof(line), "cd '%s' && %s", m->dir, command);
    const char *const argv[] = {"sh", "-c", line, NULL};
    if (harness_run(argv, &output) != 0)
        fail_msg("%s:\n%s", command, cs_buf_cstr(&output));
}

int made_file(struct cs_bytes b)
{
    struct cs_err err = {0};
    const int fd = memfd_create("made", MFD_CLOEXEC);
    assert_true(fd >= 0);
    assert_ok(cs_fd_write_all(fd, b.ptr, b.len, &err), &err);
    return fd;
}

void made_digest(struct cs_bytes program, uint8_t out[32])
{
    struct cs_err err = {0};
    struct cs_second_digest d;
    const struct cs_second_item item = {.format = "pe-file", .algorithm = "sha256"};
    CS_AUTO_FD fd = made_file(program);
    assert_ok(cs_second_read(CS_WHOLE(fd), &item, 1, NULL, &d, &err), &err);
    assert_int_equal(d.image_len, 32);
    memcpy(out, d.image, 32);
}

/* The offset of the PE header in files from made_pe_build(), and of two fields in a 64-bit
 * image. */
enum { HEADER = 0x80, CHECKSUM = HEADER + 24 + 64, ENTRY = HEADER + 24 + 112 + 32 };

static void put32(uint8_t *p, size_t v)
{
    for (int i = 0; i < 4; i++)
        p[i] = (uint8_t)(v >> 8 * i);
}

static size_t get32(const uint8_t *p)
{
    return (size_t)p[0] | (size_t)p[1] << 8 | (size_t)p[2] << 16 | (size_t)p[3] << 24;
}

void made_checksum(struct cs_buf *b)
{
    size_t sum = 0;
    put32(b->ptr + CHECKSUM, 0);
    for (size_t i = 0; i < b->len; i++)
        sum += (size_t)b->ptr[i] << 8 * (i % 2);
    while (sum > 0xffff)
        sum = (sum & 0xffff) + (sum >> 16);
    put32(b->ptr + CHECKSUM, sum + b->len);
}

void made_directory(struct cs_buf *b, size_t at)
{
    put32(b->ptr + ENTRY, at);
    put32(b->ptr + ENTRY + 4, b->len - at);
    made_checksum(b);
}

struct cs_bytes made_signature(const struct cs_buf *b)
{
    const uint8_t *p = b->ptr + get32(b->ptr + ENTRY) + 8;
    assert_int_equal(p[0] << 8 | p[1], 0x3082);
    return cs_bytes(p, 4 + ((size_t)p[2] << 8 | p[3]));
}

void made_attach(const struct made *m, const struct cs_bytes *der, size_t n, struct cs_buf *out)
{
    static const uint8_t zeros[8];
    uint8_t head[8] = {[5] = 2, [6] = 2};
    struct cs_err err = {0};
    out->len = 0;
    assert_ok(cs_buf_add(out, m->plain.ptr, m->plain.len, &err), &err);
    assert_ok(cs_buf_add(out, zeros, -out->len & 7U, &err), &err);
    const size_t at = out->len;
    for (size_t i = 0; i < n; i++) {
        put32(head, (der[i].len + 8 + 7) & ~(size_t)7);
        assert_ok(cs_buf_add(out, head, sizeof(head), &err), &err);
        assert_ok(cs_buf_add(out, der[i].ptr, der[i].len, &err), &err);
        assert_ok(cs_buf_add(out, zeros, -out->len & 7U, &err), &err);
    }
    made_directory(out, at);
}

int made_setup(void **state)
{
    static struct made m;
    struct made_layout l;
    m = (struct made){.plain = CS_BUF_INIT(MAX_FILE),
                      .once = CS_BUF_INIT(MAX_FILE),
                      .stamped = CS_BUF_INIT(MAX_FILE),
                      .twice = CS_BUF_INIT(MAX_FILE),
                      .leaf = CS_BUF_INIT(MAX_FILE)};
    harness_tmpdir(m.dir, sizeof(m.dir));
    made_pe_build(&(struct made_pe){.name = "small", .wide = true, .overlay = 3}, &m.plain, &l);
    made_save(&m, "plain.exe", cs_buf_view(&m.plain));
    made_run(
        &m, "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out "
            "pem -days 30 -subj '/CN=Countersign test' -addext extendedKeyUsage=codeSigning && "
            "openssl x509 -in pem -outform der -out der && "
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tsakey "
            "-out tsa -days 30 -subj '/CN=Time' -addext extendedKeyUsage=critical,timeStamping && "
            "openssl x509 -in tsa -outform der -out tsader");
    made_run(&m, "osslsigncode sign -h sha256 -certs pem -key key plain.exe signed.exe && "
                 "osslsigncode sign -h sha256 -certs pem -key key -TSA-certs tsa -TSA-key tsakey "
                 "-TSA-time 1790000000 plain.exe stamped.exe && "
                 "osslsigncode sign -h sha256 -certs pem -key key -nest stamped.exe twice.exe");
    made_load(&m, "signed.exe", &m.once);
    made_load(&m, "stamped.exe", &m.stamped);
    made_load(&m, "twice.exe", &m.twice);
    made_load(&m, "der", &m.leaf);
    m.room = memfd_create("room", MFD_CLOEXEC);
    assert_true(m.room >= 0);
    *state = &m;
    return 0;
}

int made_teardown(void **state)
{
    struct made *m = *state;
    cs_buf_done(&m->plain);
    cs_buf_done(&m->once);
    cs_buf_done(&m->stamped);
    cs_buf_done(&m->twice);
    cs_buf_done(&m->leaf);
    close(m->room);
    harness_tmpdir_remove(m->dir);
    return 0;
}
