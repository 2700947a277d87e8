/* Builds the test archives and their manifests; see suite.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "suite.h"

#include "codec/field.h"
#include "digest/digest.h"
#include "harness/harness.h"
#include "unit/audit/inspected.h"
#include "unit/digest/made.h"
#include "unit/digest/made_zip.h"
#include "unit/format/made_pe.h"

#include <cmocka.h>
#include <string.h>

enum { MAX_FILE = 1 << 20, MOST = 300 };

const struct suite_contents suite_submitted = {"Read me.", "A plugin."};

/* Builds a PE file that is different for each number. */
static void program(uint32_t number, struct cs_buf *out)
{
    struct made_layout l;
    made_pe_build(&(struct made_pe){.name = "small", .wide = true, .overlay = number}, out, &l);
}

void suite_zip(const struct suite_contents *c, struct cs_buf *out)
{
    CS_AUTO_BUF a = CS_BUF_INIT(MAX_FILE);
    CS_AUTO_BUF b = CS_BUF_INIT(MAX_FILE);
    CS_AUTO_BUF plugin = CS_BUF_INIT(MAX_FILE);
    CS_AUTO_BUF more = CS_BUF_INIT(MAX_FILE);
    program(1, &a);
    program(2, &b);
    program(3, &plugin);
    const struct made_entry inner[] = {{.name = "plugin.dll", .content = cs_buf_view(&plugin)},
                                       {.name = "plugin.txt", .content = cs_bytes_str(c->text)}};
    made_zip_build(&(struct made_zip){.entries = inner, .n = 2}, &more);
    const struct made_entry outer[] = {
        {.name = "readme.txt", .content = cs_bytes_str(c->readme)},
        {.name = "bin/a.dll", .content = cs_buf_view(&a)},
        {.name = "bin/b.dll", .content = cs_buf_view(&b), .stored = true},
        {.name = "bin/again.dll", .content = cs_buf_view(&a), .stored = true},
        {.name = "more.zip", .content = cs_buf_view(&more), .stored = true}};
    made_zip_build(&(struct made_zip){.entries = outer, .n = 5}, out);
}

static Cs__Evidence__Manifest *describe(struct cs_arena *a)
{
    Cs__Evidence__Manifest *m = inspected_archive(a);
    inspected_file(a, m, ARCHIVE, "readme.txt", "", "");
    inspected_sign(a, inspected_file(a, m, ARCHIVE, "bin/a.dll", "pe-file", ""));
    inspected_sign(a, inspected_file(a, m, ARCHIVE, "bin/b.dll", "pe-file", ""));
    inspected_sign(a, inspected_file(a, m, ARCHIVE, "bin/again.dll", "pe-file", ""));
    inspected_file(a, m, ARCHIVE, "more.zip", "zip-file", "");
    inspected_sign(a, inspected_file(a, m, MORE, "plugin.dll", "pe-file", ""));
    inspected_file(a, m, MORE, "plugin.txt", "", "");
    inspected_beside(a, m, PLUGIN, "plugin.dll.p7s");
    return m;
}

static ProtobufCBinaryData copy(struct cs_arena *a, const uint8_t *p, size_t n)
{
    return cs_field_data(cs_bytes(cs_arena_memdup(a, p, n), n));
}

static struct cs_second_item verifier_item(const Cs__Evidence__ManifestItem *it, size_t in)
{
    return (struct cs_second_item){.in = in,
                                   .name = cs_field_bytes(&it->name),
                                   .format = it->format,
                                   .algorithm = it->signing != NULL ? "sha256" : NULL};
}

/* Fills in the sizes and digests of the signed files and of the archives around them. */
static void fill_digests(struct cs_arena *a, int fd, Cs__Evidence__Manifest *m)
{
    static struct cs_second_item items[MOST];
    static struct cs_second_digest d[MOST];
    size_t of[MOST];
    size_t archive = 0; /* the most recent archive in 'items' */
    size_t n = 0;
    struct cs_err err = {0};
    CS_AUTO_FD room = made_file(cs_bytes(NULL, 0));
    for (size_t i = 0; i < m->n_items; i++) {
        const bool begins = strcmp(m->items[i]->format, "zip-file") == 0;
        if (!begins && (m->items[i]->signing == NULL || m->items[i]->output_of[0] != '\0'))
            continue;
        assert_true(n < MOST);
        of[n] = i;
        items[n] = verifier_item(m->items[i], begins ? 0 : archive);
        archive = begins ? n : archive;
        n++;
    }
    assert_ok(cs_second_read(CS_WHOLE(fd), items, n, CS_SPOOL(room), d, &err), &err);
    for (size_t i = 0; i < n; i++) {
        Cs__Evidence__ManifestItem *it = m->items[of[i]];
        it->size = d[i].size;
        it->sha256 = copy(a, d[i].sha256, 32);
        it->content_sha256 = copy(a, d[i].content, 32);
        if (it->signing != NULL)
            it->digests[0]->digest = copy(a, d[i].image, d[i].image_len);
    }
}

Cs__Evidence__Manifest *suite_inspect(struct cs_arena *a, int fd)
{
    Cs__Evidence__Manifest *m = describe(a);
    fill_digests(a, fd, m);
    return m;
}

Cs__Evidence__Manifest *suite_programs(struct cs_arena *a, uint32_t first, size_t n, int *fd)
{
    static struct made_entry entries[MOST];
    Cs__Evidence__Manifest *m = inspected_archive(a);
    CS_AUTO_BUF archive = CS_BUF_INIT(MAX_FILE);
    for (size_t i = 0; i < n; i++) {
        CS_AUTO_BUF b = CS_BUF_INIT(MAX_FILE);
        program(first + (uint32_t)i, &b);
        entries[i] =
            (struct made_entry){.name = cs_arena_printf(a, "%zu.dll", i),
                                .content = cs_bytes(cs_arena_memdup(a, b.ptr, b.len), b.len)};
        inspected_sign(a, inspected_file(a, m, ARCHIVE, entries[i].name, "pe-file", ""));
    }
    made_zip_build(&(struct made_zip){.entries = entries, .n = n}, &archive);
    *fd = made_file(cs_buf_view(&archive));
    fill_digests(a, *fd, m);
    return m;
}
