/* Tests irregular PE files that other signing tools have mishandled. Each synthetic file must
 * either be signed with nothing else changed, or be rejected. osslsigncode verifies the results.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "made_pe.h"
#include "signing.h"

#include "base/file.h"
#include "digest/digest.h"

#include <cmocka.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static const struct made_pe rows[] = {
    {.name = "plain, 32 bit"},
    {.name = "plain, 64 bit", .wide = true},
    {.name = "gap before the first section", .gap = 0x200},
    {.name = "gap, 64 bit", .wide = true, .gap = 0x1000},
    {.name = "last section not padded", .cut = 0x1f0},
    {.name = "last section not padded, odd length", .wide = true, .cut = 0x101},
    {.name = "one byte behind the last section", .overlay = 1},
    {.name = "length 3 modulo 8", .overlay = 3},
    {.name = "length 7 modulo 8", .wide = true, .overlay = 7},
    {.name = "overlay", .overlay = 5000},
    {.name = "overlay, 64 bit, odd length", .wide = true, .overlay = 70001},
    {.name = "SizeOfHeaders larger than the headers", .gap = 0x400, .size_of_headers = 0x800},
    {.name = "SizeOfHeaders reaches into a section", .size_of_headers = 0x800},
    {.name = "SizeOfHeaders smaller than the headers", .wide = true, .size_of_headers = 0x200},
    {.name = "wrong old checksum", .checksum = 0xdeadbeef},
    {.name = "wrong old checksum, odd length", .wide = true, .checksum = 1, .overlay = 13},
    {.name = "sections in another order", .sections_swapped = true},
    {.name = "sections in another order, gap",
     .wide = true,
     .sections_swapped = true,
     .gap = 0x200},
    {.name = "WiX Burn bundle without an attached container", .burn = true, .overlay = 9999},
};
enum { ROWS = sizeof(rows) / sizeof(rows[0]) };

static uint32_t u32(const uint8_t *p)
{
    return (uint32_t)p[0] | (uint32_t)p[1] << 8 | (uint32_t)p[2] << 16 | (uint32_t)p[3] << 24;
}

static size_t entry_of(const struct made_pe *m, const struct made_layout *l)
{
    return l->header + 24 + (m->wide ? 112U : 96U) + 32;
}

/* Computes ImageHlp's checksum one word at a time, as its documentation describes. */
static uint32_t checksum_of(const struct cs_buf *b, size_t field)
{
    uint32_t sum = 0;
    for (size_t i = 0; i < b->len; i += 2) {
        uint32_t word = b->ptr[i] | (i + 1 < b->len ? (uint32_t)b->ptr[i + 1] << 8 : 0);
        if (i == field || i == field + 2)
            word = 0;
        sum += word;
        sum = (sum & 0xffff) + (sum >> 16);
    }
    return sum + (uint32_t)b->len;
}

struct made {
    struct made_layout layout;
    char in[300];
    char out[300];
    struct cs_format_digest digest;
};

static void sign_row(const struct ctx *c, const struct made_pe *m, struct made *out)
{
    struct cs_err err = {0};
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
    path_in(c, "made.exe", out->in);
    path_in(c, "made-signed.exe", out->out);
    made_pe_build(m, &file, &out->layout);
    assert_ok(cs_file_write_atomic(out->in, file.ptr, file.len, 0600, &err), &err);
    sign_file(c, out->in, out->out, &(struct job){m->wide ? 1 : 0, "sha256", false}, &out->digest);
}

static void signs_irregular_files_without_other_changes(void **state)
{
    const struct ctx *c = *state;
    for (size_t i = 0; i < ROWS; i++) {
        struct made made;
        struct cs_err err = {0};
        CS_AUTO_BUF before = CS_BUF_INIT(1 << 20);
        CS_AUTO_BUF after = CS_BUF_INIT(2 << 20);
        print_message("  %s\n", rows[i].name);
        sign_row(c, &rows[i], &made);
        assert_osslsigncode(c, made.out, rows[i].wide ? 1 : 0, 1);
        assert_only_signature_changed(made.in, made.out);
        assert_ok(cs_file_read(made.in, &before, &err), &err);
        assert_ok(cs_file_read(made.out, &after, &err), &err);
        const size_t entry = entry_of(&rows[i], &made.layout);
        const uint32_t table = u32(after.ptr + entry);
        assert_int_equal(table, (before.len + 7) / 8 * 8);
        assert_int_equal(table + u32(after.ptr + entry + 4), after.len);
        for (size_t k = before.len; k < table; k++)
            assert_int_equal(after.ptr[k], 0);
        const size_t field = made.layout.header + 24 + 64;
        assert_int_equal(u32(after.ptr + field), checksum_of(&after, field));
    }
}

static void digest_of(const struct ctx *c, const struct cs_buf *file, uint8_t out[32])
{
    struct cs_err err = {0};
    struct cs_inspected seen = {0};
    struct cs_second_digest second;
    const char *const algs[] = {"sha256"};
    char path[300];
    struct cs_arena *a = cs_arena_new(1 << 20);
    path_in(c, "flipped.exe", path);
    assert_ok(cs_file_write_atomic(path, file->ptr, file->len, 0600, &err), &err);
    CS_AUTO_FD fd = open(path, O_RDONLY);
    assert_ok(cs_format_pe.inspect(CS_WHOLE(fd), algs, 1, a, &seen, &err), &err);
    assert_ok(cs_second_pe_digest(CS_WHOLE(fd), "sha256", &second, &err), &err);
    assert_memory_equal(second.image, seen.digests[0].bytes, 32);
    memcpy(out, seen.digests[0].bytes, 32);
    cs_arena_free(a);
}

/* Changing a byte outside the checksum and the directory entry changes the digest. That includes
 * gaps, padding, the overlay and the container. */
static void every_byte_is_covered(void **state)
{
    const struct ctx *c = *state;
    for (size_t i = 0; i < ROWS; i++) {
        struct made_layout l;
        uint8_t plain[32];
        uint8_t flipped[32];
        CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
        made_pe_build(&rows[i], &file, &l);
        digest_of(c, &file, plain);
        const size_t entry = entry_of(&rows[i], &l);
        const size_t places[] = {l.header + 8,       0x3f0,        l.first - 1,  l.first,
                                 l.first + 0x7ff,    file.len - 1, file.len / 2, l.header + 24 + 63,
                                 l.header + 24 + 68, entry + 8};
        for (size_t k = 0; k < sizeof(places) / sizeof(places[0]); k++) {
            file.ptr[places[k]] ^= 0x10;
            digest_of(c, &file, flipped);
            if (memcmp(plain, flipped, 32) == 0)
                fail_msg("%s: the byte at %zu is not covered", rows[i].name, places[k]);
            file.ptr[places[k]] ^= 0x10;
        }
        file.ptr[l.header + 24 + 64] ^= 1;
        digest_of(c, &file, flipped);
        assert_memory_equal(plain, flipped, 32);
    }
}

/* A bundle with one container finds it directly after the stub, so it is signed as it is. */
static void a_burn_bundle_keeps_its_container(void **state)
{
    const struct ctx *c = *state;
    const struct made_pe *m = &rows[ROWS - 1];
    struct made made;
    struct cs_err err = {0};
    CS_AUTO_BUF before = CS_BUF_INIT(1 << 20);
    CS_AUTO_BUF after = CS_BUF_INIT(2 << 20);
    sign_row(c, m, &made);
    assert_ok(cs_file_read(made.in, &before, &err), &err);
    assert_ok(cs_file_read(made.out, &after, &err), &err);
    const uint8_t *burn = after.ptr + made.layout.burn;
    assert_int_equal(u32(burn), 0x00f14300);
    const uint32_t at = u32(burn + 24);
    const uint32_t size = u32(burn + 48);
    assert_int_equal(at, made.layout.overlay);
    assert_int_equal(size, m->overlay);
    assert_memory_equal(after.ptr + at, before.ptr + at, size);
    assert_memory_equal(burn, before.ptr + made.layout.burn, 0x400);
}

static void assert_refused(const struct ctx *c, const struct cs_buf *file, const char *code)
{
    struct cs_err err = {0};
    struct cs_inspected seen = {0};
    const char *const algs[] = {"sha256"};
    char path[300];
    struct cs_arena *a = cs_arena_new(1 << 20);
    path_in(c, "refused.exe", path);
    assert_ok(cs_file_write_atomic(path, file->ptr, file->len, 0600, &err), &err);
    CS_AUTO_FD fd = open(path, O_RDONLY);
    assert_rc(CS_INVALID, cs_format_pe.inspect(CS_WHOLE(fd), algs, 1, a, &seen, &err));
    assert_string_equal(err.code, code);
    assert_non_null(strstr(err.details, "offset=0x"));
    cs_arena_free(a);
}

enum { BURN_ENGINE_CONTAINER = 1001, BURN_ATTACHED_CONTAINER = 5000 };

static void put_u32(uint8_t *p, uint32_t v)
{
    for (unsigned i = 0; i < 4; i++)
        p[i] = (uint8_t)(v >> 8 * i);
}

/* Builds the engine of a bundle with two containers, followed by 'attached' bytes of the second. */
static void build_burn(uint32_t attached, struct cs_buf *out, struct made_layout *l)
{
    made_pe_build(&(struct made_pe){.burn = true, .overlay = BURN_ENGINE_CONTAINER + attached}, out,
                  l);
    put_u32(out->ptr + l->burn + 44, 2);
    put_u32(out->ptr + l->burn + 48, BURN_ENGINE_CONTAINER);
    put_u32(out->ptr + l->burn + 52, BURN_ATTACHED_CONTAINER);
}

static void sign_in_place(const struct ctx *c, struct cs_buf *file)
{
    struct made made;
    struct cs_err err = {0};
    path_in(c, "burn.exe", made.in);
    path_in(c, "burn-signed.exe", made.out);
    assert_ok(cs_file_write_atomic(made.in, file->ptr, file->len, 0600, &err), &err);
    sign_file(c, made.in, made.out, &(struct job){0, "sha256", false}, &made.digest);
    assert_osslsigncode(c, made.out, 0, 1);
    file->len = 0;
    assert_ok(cs_file_read(made.out, file, &err), &err);
}

static void rejects_burn_bundle_with_attached_container(void **state)
{
    const struct ctx *c = *state;
    struct made_layout l;
    struct cs_inspected seen = {0};
    struct cs_err err = {0};
    char path[300];
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
    build_burn(BURN_ATTACHED_CONTAINER, &file, &l);
    assert_refused(c, &file, "pe.burn_bundle");
    /* A bundle that is only inspected, not signed, is accepted. */
    path_in(c, "refused.exe", path);
    CS_AUTO_FD fd = open(path, O_RDONLY);
    assert_ok(cs_format_pe.inspect(CS_WHOLE(fd), NULL, 0, a, &seen, &err), &err);
}

static void signs_detached_burn_engine_and_reattached_bundle(void **state)
{
    static const uint8_t attached[BURN_ATTACHED_CONTAINER] = "MSCF attached";
    const struct ctx *c = *state;
    struct made_layout l;
    struct cs_err err = {0};
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
    build_burn(0, &file, &l);
    sign_in_place(c, &file);
    sign_in_place(c, &file); /* now the engine has padding and a signature */
    /* Reattaching moves the engine's checksum and certificate entry into .wixburn. */
    uint8_t *checksum = file.ptr + l.header + 24 + 64;
    uint8_t *entry = file.ptr + entry_of(&rows[0], &l);
    memcpy(file.ptr + l.burn + 28, checksum, 4);
    memcpy(file.ptr + l.burn + 32, entry, 8);
    memset(checksum, 0, 4);
    memset(entry, 0, 8);
    assert_ok(cs_buf_add(&file, attached, sizeof(attached), &err), &err);
    sign_in_place(c, &file);
    const uint32_t engine_end = u32(file.ptr + l.burn + 32) + u32(file.ptr + l.burn + 36);
    assert_memory_equal(file.ptr + engine_end, attached, sizeof(attached));
}

/* No signature would cover bytes after the certificate table, such as a container appended to a
 * signed bundle engine. */
static void bytes_after_the_table_are_refused(void **state)
{
    const struct ctx *c = *state;
    for (size_t i = 0; i < ROWS; i++) {
        struct made made;
        struct cs_err err = {0};
        CS_AUTO_BUF file = CS_BUF_INIT(2 << 20);
        sign_row(c, &rows[i], &made);
        assert_ok(cs_file_read(made.out, &file, &err), &err);
        assert_ok(cs_buf_add(&file, "\0\0\0\0\0\0\0\0", 1 + i % 8, &err), &err);
        assert_refused(c, &file, "pe.trailing_data");
    }
}

static void mz_without_pe_is_refused(void **state)
{
    const struct ctx *c = *state;
    struct made_layout l;
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
    made_pe_build(&rows[0], &file, &l);
    file.ptr[l.header] = 'L';
    file.ptr[l.header + 1] = 'E';
    assert_refused(c, &file, "pe.not_pe");
}

/* A section may lack its padding, but no more than that. */
static void a_section_out_of_range_is_refused(void **state)
{
    const struct ctx *c = *state;
    struct made_layout l;
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
    made_pe_build(&rows[0], &file, &l);
    const size_t table = entry_of(&rows[0], &l) - 32 + 128;
    file.ptr[table + 2 * 40 + 18] = 1; /* SizeOfRawData + 64 KiB */
    assert_refused(c, &file, "pe.section_out_of_range");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(signs_irregular_files_without_other_changes),
        cmocka_unit_test(every_byte_is_covered),
        cmocka_unit_test(a_burn_bundle_keeps_its_container),
        cmocka_unit_test(rejects_burn_bundle_with_attached_container),
        cmocka_unit_test(signs_detached_burn_engine_and_reattached_bundle),
        cmocka_unit_test(bytes_after_the_table_are_refused),
        cmocka_unit_test(mz_without_pe_is_refused),
        cmocka_unit_test(a_section_out_of_range_is_refused),
    };
    return cmocka_run_group_tests(tests, signing_setup, signing_teardown);
}
