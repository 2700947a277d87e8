/* Tests the summary of an archive: its groups, the highlighted files and the changes since the
 * previous release.
 * SPDX-License-Identifier: Apache-2.0 */
#include "archive.h"
#include "harness/harness.h"
#include "summary/summary.h"

#include <cmocka.h>
#include <string.h>

#define OWN "CN=Example Ltd,O=Example Ltd,C=AT"

enum { ROOM = 256 << 20 };

static struct cs_summary summarize(const struct archive *x)
{
    struct cs_err err = {0};
    struct cs_summary s;
    assert_ok(cs_summary_read(archive_pack(x), OWN, x->a, &s, &err), &err);
    return s;
}

static struct cs_summary compared(const struct archive *now, const struct archive *before)
{
    struct cs_err err = {0};
    struct cs_summary *old = cs_arena_alloc(now->a, sizeof(*old));
    struct cs_summary s = summarize(now);
    *old = summarize(before);
    assert_ok(cs_summary_compare(&s, old, now->a, &err), &err);
    return s;
}

static struct cs_summary_part part(const struct cs_summary *s, enum cs_summary_group g,
                                   struct cs_arena *a)
{
    struct cs_err err = {0};
    struct cs_summary_part p;
    assert_ok(cs_summary_part(s, g, a, &p, &err), &err);
    return p;
}

static const struct cs_summary_item *at(const struct cs_summary *s, const char *path)
{
    for (size_t i = 0; i < s->n; i++) {
        if (strcmp(s->items[i].path, path) == 0)
            return &s->items[i];
    }
    fail_msg("there is no %s", path);
    return NULL;
}

/* Formats a breakdown, such as "bin/ 271, tools/ 8". */
static const char *format_counts(struct cs_arena *a, const struct cs_summary_counts *c)
{
    const char *text = "";
    for (size_t i = 0; i < c->n; i++)
        text =
            cs_arena_printf(a, "%s%s%s %zu", text, i == 0 ? "" : ", ", c->at[i].name, c->at[i].n);
    return c->others == 0 ? text : cs_arena_printf(a, "%s, others %zu", text, c->others);
}

static void groups_files(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    const struct cs_summary s = summarize(archive_suite(a, 2));
    const struct cs_summary_part is_signed = part(&s, CS_SUMMARY_SIGNED, a);
    const struct cs_summary_part verified = part(&s, CS_SUMMARY_VERIFIED, a);
    const struct cs_summary_part kept = part(&s, CS_SUMMARY_KEPT, a);
    assert_int_equal(s.n, 300);
    assert_string_equal(s.file.path, "suite-4.2.zip");
    assert_int_equal(is_signed.n, 280);
    assert_string_equal(format_counts(a, &is_signed.folders), "bin/ 272, tools/ 8");
    assert_string_equal(format_counts(a, &is_signed.kinds), "dll 271, exe 9");
    assert_string_equal(format_counts(a, &verified.signers), "Microsoft Corporation 1");
    assert_int_equal(part(&s, CS_SUMMARY_ADDED, a).n, 1);
    assert_int_equal(part(&s, CS_SUMMARY_REPACKED, a).n, 0);
    assert_int_equal(kept.n, 18);
    assert_string_equal(format_counts(a, &kept.kinds), "html 12, png 4,  2");
    assert_int_equal(is_signed.changes[CS_SUMMARY_NEW], 0);
}

static void marks_unusual_files(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    struct archive *x = archive_suite(a, 2);
    archive_signed_by(x, x->m.items[5], "CN=Example Ltd 2019,O=Example Ltd,C=AT");
    archive_signed_by(x, x->m.items[6], "CN=Somebody\\, who is no Example Ltd,O=X");
    x->m.items[6]->signing->append = 1;
    x->m.items[7]->version[2]->value = x->m.items[7]->version[1]->value;
    const struct cs_summary s = summarize(x);
    assert_string_equal(s.company, "Example Ltd");
    assert_string_equal(s.product, "Example Suite");
    assert_int_equal(at(&s, "bin/zlib1.dll")->marks, CS_SUMMARY_REPLACED | CS_SUMMARY_COMPANY);
    assert_int_equal(s.items[4].marks, 0); /* the vendor's own older signature */
    assert_int_equal(s.items[5].marks, 0); /* the existing signature is kept */
    assert_string_equal(s.items[5].signer, "Somebody, who is no Example Ltd");
    assert_int_equal(s.items[6].marks, CS_SUMMARY_PRODUCT);
    assert_int_equal(part(&s, CS_SUMMARY_SIGNED, a).marked, 2);
    assert_int_equal(s.order[0]->marks != 0 && s.order[1]->marks != 0, 1);
}

static void changes_since_the_last_release_come_first(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    struct archive *before = archive_suite(a, 1);
    before->m.items[3]->signing = NULL;
    struct archive *now = archive_suite(a, 2);
    now->m.items[4]->signing = NULL;
    const struct cs_summary s = compared(now, before);
    const struct cs_summary_part p = part(&s, CS_SUMMARY_SIGNED, a);
    assert_int_equal(p.changes[CS_SUMMARY_NEW], 1);
    assert_int_equal(p.changes[CS_SUMMARY_CHANGED], 28);
    assert_int_equal(p.changes[CS_SUMMARY_SAME], 250);
    assert_string_equal(s.order[0]->path, "bin/Example.Part2.dll");
    assert_int_equal(s.order[0]->marks, CS_SUMMARY_FIRST);
    assert_string_equal(s.order[1]->path, "bin/zlib1.dll");
    assert_string_equal(s.order[2]->path, "bin/Example.Telemetry.dll");
    assert_int_equal(s.order[3]->change, CS_SUMMARY_CHANGED);
    assert_int_equal(at(&s, "bin/Example.Part3.dll")->marks, CS_SUMMARY_DROPPED);
    assert_int_equal(s.n_removed, 1);
    assert_string_equal(s.removed[0]->path, "COPYING");
    assert_int_equal(at(&s, "SHA256SUMS.asc")->change, CS_SUMMARY_SAME);
}

/* Files are matched regardless of version numbers in their names and folders. */
static void versions_in_paths_do_not_matter(void **state)
{
    (void)state;
    static const char *const paths[][2] = {
        {"suite-12/lib/tool-1.2.jar", "suite-13/lib/tool-1.10.1.jar"},
        {"suite-12/lib/part1.dll", "suite-13/lib/part1.dll"},
        {"suite-12/lib/part2.dll", "suite-13/lib/part2.dll"},
        {"suite-12/2.0/x.exe", "suite-13/2.1/x.exe"},
    };
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    struct archive *before = archive_new(a, "a.zip");
    struct archive *now = archive_new(a, "a.zip");
    for (unsigned i = 0; i < 4; i++) {
        archive_add(before, paths[i][0], i);
        archive_add(now, paths[3 - i][1], 3 - i);
    }
    archive_add(now, "suite-13/lib/part3.dll", 3);
    const struct cs_summary s = compared(now, before);
    for (unsigned i = 0; i < 4; i++)
        assert_string_equal(at(&s, paths[i][1])->before->path, paths[i][0]);
    assert_int_equal(part(&s, CS_SUMMARY_KEPT, a).changes[CS_SUMMARY_SAME], 4);
    assert_null(at(&s, "suite-13/lib/part3.dll")->before);
    assert_int_equal(s.n_removed, 0);
}

static void marks_enclosing_archives_as_repacked(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    struct archive *x = archive_new(a, "a.zip");
    archive_add(x, "outer.zip", 1);
    archive_add(x, "outer.zip/inner.zip", 2)->container = x->m.items[1]->item_id;
    Cs__Evidence__ManifestItem *dll = archive_add(x, "outer.zip/inner.zip/x.dll", 3);
    dll->container = x->m.items[2]->item_id;
    archive_sign(x, dll);
    archive_add(x, "texts.zip", 4);
    archive_add(x, "texts.zip/a.txt", 5)->container = x->m.items[4]->item_id;
    archive_signed_by(x, x->m.items[1], "CN=Example Ltd,O=Example Ltd,C=AT");
    const struct cs_summary s = summarize(x);
    assert_int_equal(at(&s, "outer.zip")->group, CS_SUMMARY_REPACKED);
    assert_int_equal(at(&s, "outer.zip/inner.zip")->group, CS_SUMMARY_REPACKED);
    assert_int_equal(at(&s, "texts.zip")->group, CS_SUMMARY_KEPT);
    /* Repacking invalidates the archive's own signature. */
    assert_int_equal(at(&s, "outer.zip")->marks, CS_SUMMARY_REPLACED);
    assert_int_equal(at(&s, "outer.zip/inner.zip")->marks, 0);
}

static void counts_many_folders_by_parent(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    struct archive *x = archive_new(a, "a.zip");
    for (unsigned i = 0; i < 90; i++)
        archive_add(x, cs_arena_printf(a, "%s/%u/x.txt", i % 3 == 0 ? "a/b" : "a/c", i), i);
    struct cs_summary s = summarize(x);
    struct cs_summary_part p = part(&s, CS_SUMMARY_KEPT, a);
    assert_string_equal(format_counts(a, &p.folders), "a/c/ 60, a/b/ 30");
    for (unsigned i = 0; i < 20; i++)
        archive_add(x, cs_arena_printf(a, "a/%c/x.txt", (int)('d' + i)), i);
    s = summarize(x);
    p = part(&s, CS_SUMMARY_KEPT, a);
    assert_string_equal(
        format_counts(a, &p.folders),
        "a/c/ 60, a/b/ 30, a/d/ 1, a/e/ 1, a/f/ 1, a/g/ 1, a/h/ 1, a/i/ 1, others 14");
}

static void filters_and_paginates(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    const struct cs_summary s = compared(archive_suite(a, 2), archive_suite(a, 1));
    const struct cs_summary_item *page[50];
    struct cs_summary_query w = {
        .group = CS_SUMMARY_SIGNED, .change = CS_SUMMARY_SAME, .from = 200};
    assert_int_equal(cs_summary_find(&s, &w, page, 50), 251);
    assert_int_equal(page[49]->change, CS_SUMMARY_SAME);
    w = (struct cs_summary_query){.group = -1, .change = -1, .text = "TELEM"};
    assert_int_equal(cs_summary_find(&s, &w, page, 50), 1);
    assert_string_equal(page[0]->path, "bin/Example.Telemetry.dll");
    w.from = 1;
    assert_int_equal(cs_summary_find(&s, &w, page, 50), 1);
    w.text = "no such file";
    assert_int_equal(cs_summary_find(&s, &w, page, 50), 0);
}

static void the_largest_archive_fits(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    CS_AUTO(cs_arena) room = cs_arena_new(16 << 20);
    struct cs_err err = {0};
    struct cs_summary s;
    struct archive *x = archive_new(a, "a.zip");
    while (x->m.n_items < ARCHIVE_MOST)
        archive_sign(x, archive_add(x, cs_arena_printf(a, "some/folder/file%zu.dll", x->m.n_items),
                                    (unsigned)x->m.n_items));
    assert_ok(cs_summary_read(archive_pack(x), OWN, room, &s, &err), &err);
    assert_int_equal(s.n, 20000);
    assert_int_equal(part(&s, CS_SUMMARY_SIGNED, a).n, 20000);
}

static void rejects_malformed_manifest(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    const Cs__Evidence__ManifestItem *first = NULL;
    struct cs_err err = {0};
    struct cs_summary s;
    const struct cs_bytes good = archive_pack(archive_suite(a, 1));
    assert_rc(CS_INVALID, cs_summary_read(cs_bytes(good.ptr, 0), OWN, a, &s, &err));
    assert_rc(CS_INVALID, cs_summary_read(cs_bytes(good.ptr, good.len - 5), OWN, a, &s, &err));
    assert_rc(CS_INVALID, cs_summary_read(cs_bytes_str("\x07"), OWN, a, &s, &err));
    assert_rc(CS_INVALID, cs_summary_read(cs_bytes_str("\x32\x02\x0a\x05"), OWN, a, &s, &err));
    assert_ok(cs_summary_first(cs_bytes(good.ptr, 300), a, &first, &err), &err);
    assert_string_equal(first->path, "suite-4.1.zip");
    assert_rc(CS_INVALID, cs_summary_first(cs_bytes(good.ptr, 10), a, &first, &err));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(groups_files),
        cmocka_unit_test(marks_unusual_files),
        cmocka_unit_test(changes_since_the_last_release_come_first),
        cmocka_unit_test(versions_in_paths_do_not_matter),
        cmocka_unit_test(marks_enclosing_archives_as_repacked),
        cmocka_unit_test(counts_many_folders_by_parent),
        cmocka_unit_test(filters_and_paginates),
        cmocka_unit_test(the_largest_archive_fits),
        cmocka_unit_test(rejects_malformed_manifest),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
