/* Builds synthetic PE files; see made_pe.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "made_pe.h"

#include "harness/harness.h"

#include <cmocka.h>
#include <string.h>

enum {
    HEADER_AT = 0x80,
    COFF = 24,
    SECTION = 0x400,
    SECTIONS = 3,
    FILE_ALIGNMENT = 0x200,
    HEADERS = 0x400, /* where the first section starts without a gap */
    BURN_BYTES = 0x38
};

static void put(uint8_t *p, uint64_t v, unsigned n)
{
    for (unsigned i = 0; i < n; i++)
        p[i] = (uint8_t)(v >> (8 * i));
}

/* Fills with nonzero bytes, so that a digest that omits any of them is detected. */
static void fill(uint8_t *p, size_t n, unsigned seed)
{
    for (size_t i = 0; i < n; i++)
        p[i] = (uint8_t)(1 + (i * 7 + seed * 31 + i / 251) % 255);
}

static uint16_t put_optional(uint8_t *o, const struct made_pe *m, uint32_t first)
{
    const uint16_t directories = m->wide ? 112 : 96;
    put(o, m->wide ? 0x20b : 0x10b, 2);
    put(o + 16, 0x1000, 4);                    /* AddressOfEntryPoint */
    put(o + (m->wide ? 24 : 28), 0x400000, 4); /* ImageBase */
    put(o + 32, 0x1000, 4);                    /* SectionAlignment */
    put(o + 36, FILE_ALIGNMENT, 4);
    put(o + 40, 6, 2);
    put(o + 48, 6, 2);
    put(o + 56, 0x1000 * (SECTIONS + 1), 4); /* SizeOfImage */
    put(o + 60, m->size_of_headers != 0 ? m->size_of_headers : first, 4);
    put(o + 64, m->checksum, 4);
    put(o + 68, m->subsystem != 0 ? m->subsystem : 3, 2);
    put(o + directories - 4, 16, 4);
    return (uint16_t)(directories + 16 * 8);
}

static void put_sections(uint8_t *table, const struct made_pe *m, uint32_t first)
{
    for (unsigned i = 0; i < SECTIONS; i++) {
        uint8_t *h = table + (size_t)(m->sections_swapped ? SECTIONS - 1 - i : i) * 40;
        memcpy(h,
               i == 0              ? ".text"
               : i == 1 && m->burn ? ".wixburn"
               : i == 1            ? ".data"
                                   : ".rdata",
               i == 0              ? 5
               : i == 1 && m->burn ? 8
               : i == 1            ? 5
                                   : 6);
        put(h + 8, SECTION, 4);
        put(h + 12, 0x1000 * (i + 1), 4);
        put(h + 16, SECTION, 4);
        put(h + 20, first + i * SECTION, 4);
        put(h + 36, 0x60000020, 4);
    }
}

/* Writes the BURN_SECTION_HEADER of WiX 3, which locates the attached container. */
static void put_burn(uint8_t *p, uint32_t stub_size, uint32_t container)
{
    memset(p, 0, BURN_BYTES);
    put(p, 0x00f14300, 4); /* magic */
    put(p + 4, 2, 4);      /* version */
    fill(p + 8, 16, 9);    /* bundle id */
    put(p + 24, stub_size, 4);
    put(p + 40, 1, 4); /* container format */
    put(p + 44, 1, 4); /* containers */
    put(p + 48, container, 4);
}

void made_pe_build(const struct made_pe *m, struct cs_buf *out, struct made_layout *layout)
{
    static uint8_t image[1 << 20];
    struct cs_err err = {0};
    const uint32_t first = HEADERS + m->gap;
    const uint32_t end = first + SECTIONS * SECTION - m->cut;
    memset(image, 0, sizeof(image));
    assert_true(end + m->overlay <= sizeof(image) && (m->cut == 0 || m->overlay == 0));
    memcpy(image, "MZ", 2);
    put(image + 0x3c, HEADER_AT, 4);
    uint8_t *nt = image + HEADER_AT;
    memcpy(nt, "PE\0\0", 4);
    put(nt + 4, m->wide ? 0x8664 : 0x14c, 2);
    put(nt + 6, SECTIONS, 2);
    put(nt + 22, m->wide ? 0x22 : 0x102, 2);
    const uint16_t optional = put_optional(nt + COFF, m, first);
    put(nt + 20, optional, 2);
    put_sections(nt + COFF + optional, m, first);
    fill(image + HEADERS, m->gap, 3);
    for (unsigned i = 0; i < SECTIONS; i++)
        fill(image + first + i * SECTION, SECTION, i);
    fill(image + end, m->overlay, 77);
    *layout = (struct made_layout){
        .header = HEADER_AT, .first = first, .overlay = end, .burn = m->burn ? first + SECTION : 0};
    if (m->burn)
        put_burn(image + layout->burn, end, m->overlay);
    assert_ok(cs_buf_add(out, image, end + m->overlay, &err), &err);
}
