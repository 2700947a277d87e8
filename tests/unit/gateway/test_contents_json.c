/* Tests that the description of an archive is paged and stays small for any contents. The web
 * tests display the golden files; UPDATE_GOLDEN=1 rewrites them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/file.h"
#include "requests/contents_json.h"
#include "unit/summary/archive.h"

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ROOM = 256 << 20 };

struct shown {
    struct cs_arena *a;
    struct call c;
    struct cs_summary now;
    struct cs_summary before;
};

static void look(struct shown *s, const struct archive *now, const struct archive *before)
{
    struct cs_err err = {0};
    s->c.a = s->a;
    assert_ok(cs_summary_read(archive_pack(now), "CN=Example Ltd", s->a, &s->now, &err), &err);
    if (before == NULL)
        return;
    assert_ok(cs_summary_read(archive_pack(before), NULL, s->a, &s->before, &err), &err);
    assert_ok(cs_summary_compare(&s->now, &s->before, s->a, &err), &err);
}

/* Returns the JSON response for a filter. The caller releases it. */
static json_t *answer(struct shown *s, const char *wish)
{
    struct cs_err err = {0};
    struct contents_filter w;
    json_t *j = json_object();
    s->c.json = json_loads(wish, 0, NULL);
    assert_non_null(s->c.json);
    assert_true(contents_json_read_filter(&s->c, &w));
    assert_ok(contents_json_add(&s->c, j, &s->now, &w, &err), &err);
    json_decref(s->c.json);
    return j;
}

static const char *text(const json_t *j, const char *name)
{
    return json_string_value(json_object_get(j, name));
}

static int number(const json_t *j, const char *name)
{
    return (int)json_integer_value(json_object_get(j, name));
}

static void same_as_golden(const json_t *j, const char *name)
{
    struct cs_err err = {0};
    CS_AUTO_BUF want = CS_BUF_INIT(1 << 20);
    CS_AUTO_BUF is = CS_BUF_INIT(1 << 20);
    char *text = json_dumps(j, JSON_INDENT(1));
    char path[300];
    snprintf(path, sizeof(path), CS_SOURCE_DIR "/tests/unit/gateway/golden/%s.json", name);
    assert_ok(cs_buf_addf(&is, &err, "%s\n", text), &err);
    free(text);
    if (getenv("UPDATE_GOLDEN") != NULL)
        assert_ok(cs_file_write_atomic(path, is.ptr, is.len, 0644, &err), &err);
    assert_ok(cs_file_read(path, &want, &err), &err);
    if (!cs_bytes_eq(cs_buf_view(&want), cs_buf_view(&is)))
        fail_msg("%s differs; UPDATE_GOLDEN=1 rewrites it:\n%.*s", path, (int)is.len, is.ptr);
}

static size_t length(const json_t *j)
{
    char *all = json_dumps(j, JSON_COMPACT);
    const size_t n = strlen(all);
    free(all);
    return n;
}

static void single_file_has_no_groups(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    struct shown s = {.a = a};
    look(&s, archive_new(a, "hello.exe"), NULL);
    json_t *j = answer(&s, "{}");
    const json_t *file = json_array_get(json_object_get(j, "items"), 0);
    assert_int_equal(json_object_size(j), 1);
    assert_int_equal(json_object_size(file), 5); /* the format that existing clients expect */
    assert_string_equal(text(file, "path"), "hello.exe");
    json_decref(j);
}

static void overview_lists_the_most_relevant_files(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    struct shown s = {.a = a};
    look(&s, archive_suite(a, 2), archive_suite(a, 1));
    json_t *j = answer(&s, "{}");
    const json_t *items = json_object_get(j, "items");
    const json_t *inside = json_object_get(j, "inside");
    const json_t *first = json_array_get(json_object_get(inside, "groups"), 0);
    assert_int_equal(json_array_size(items), 1 + 10 + 1 + 1 + 10);
    assert_string_equal(text(json_array_get(items, 1), "path"), "bin/zlib1.dll");
    assert_string_equal(text(json_array_get(items, 2), "change"), "new");
    assert_string_equal(text(json_object_get(json_array_get(items, 3), "before"), "path"),
                        "bin/Example.Part0.dll");
    assert_int_equal(number(inside, "files"), 300);
    assert_string_equal(text(first, "group"), "signed");
    assert_int_equal(number(first, "files"), 280);
    assert_int_equal(number(first, "new"), 1);
    assert_int_equal(number(json_object_get(inside, "removed"), "files"), 1);
    assert_true(length(j) < 20000);
    same_as_golden(j, "archive");
    json_decref(j);
}

static void lists_other_files_in_pages(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    struct shown s = {.a = a};
    look(&s, archive_suite(a, 2), archive_suite(a, 1));
    json_t *j = answer(&s, "{\"group\": \"signed\", \"change\": \"same\", \"page\": 6}");
    assert_int_equal(number(j, "found"), 251);
    assert_int_equal(json_array_size(json_object_get(j, "items")), 1);
    assert_null(json_object_get(j, "inside"));
    json_decref(j);
    j = answer(&s, "{\"group\": \"kept\"}");
    same_as_golden(j, "archive-kept");
    json_decref(j);
    j = answer(&s, "{\"q\": \"telemetry\"}");
    assert_int_equal(number(j, "found"), 1);
    json_decref(j);
}

static void the_largest_archive_has_a_small_answer(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(ROOM);
    struct shown s = {.a = a};
    struct archive *x = archive_suite(a, 2);
    while (x->m.n_items < ARCHIVE_MOST)
        archive_add(x, cs_arena_printf(a, "data/%zu/file.txt", x->m.n_items), 1);
    look(&s, x, archive_suite(a, 1));
    json_t *j = answer(&s, "{}");
    assert_int_equal(number(json_object_get(j, "inside"), "files"), 20000);
    assert_true(length(j) < 20000);
    json_decref(j);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(single_file_has_no_groups),
        cmocka_unit_test(overview_lists_the_most_relevant_files),
        cmocka_unit_test(lists_other_files_in_pages),
        cmocka_unit_test(the_largest_archive_has_a_small_answer),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
