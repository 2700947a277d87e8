/* Tests that the disk sort returns every mark once, by key and then by leaf, even when the marks
 * do not fit in memory.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit/audit_disk_sort.h"

#include "harness/harness.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

enum { KEYS = 50000, EACH = 4 }; /* enough for several runs on disk */

struct seen {
    const struct audit_disk_sort *ledger;
    size_t marks;
    size_t groups;
    size_t in_group;
    struct audit_mark before;
};

static void check(void *ctx, const struct audit_mark *m, bool last)
{
    struct seen *s = ctx;
    const struct audit_place where = audit_disk_sort_place(s->ledger, m);
    if (s->marks > 0)
        assert_true(memcmp(s->before.key, m->key, sizeof(m->key)) < (s->in_group > 0 ? 1 : 0));
    if (s->in_group > 0) {
        assert_memory_equal(s->before.key, m->key, sizeof(m->key));
        assert_true(s->before.leaf < m->leaf);
    }
    assert_string_equal(where.topic, m->leaf % 2 == 0 ? "cs.events" : "cs.results");
    assert_int_equal(where.offset, (int64_t)m->leaf * 3);
    assert_int_equal(m->detail, m->leaf + 5);
    s->before = *m;
    s->marks++;
    s->in_group++;
    if (!last)
        return;
    assert_int_equal(s->in_group, EACH);
    s->in_group = 0;
    s->groups++;
}

static void fill(struct audit_disk_sort *l, size_t keys)
{
    for (size_t i = 0; i < keys * EACH; i++) {
        char text[40];
        struct audit_mark mark = {.kind = 1, .detail = i + 5, .at_ms = 9};
        struct cs_err err = {0};
        const struct audit_place where = {.has_leaf = true,
                                          .leaf = i,
                                          .topic = i % 2 == 0 ? "cs.events" : "cs.results",
                                          .partition = 1,
                                          .offset = (int64_t)i * 3};
        snprintf(text, sizeof(text), "key %zu", i * 7919 % keys);
        audit_disk_sort_key(text, mark.key);
        assert_ok(audit_disk_sort_add(l, &mark, &where, &err), &err);
    }
}

static void returns_marks_sorted(void **state)
{
    static const size_t sizes[] = {0, 1, 100, KEYS};
    (void)state;
    for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
        struct audit_disk_sort *l = audit_disk_sort_new();
        struct seen s = {.ledger = l};
        struct cs_err err = {0};
        fill(l, sizes[i]);
        assert_ok(audit_disk_sort_each(l, check, &s, &err), &err);
        assert_int_equal(s.groups, sizes[i]);
        assert_int_equal(s.marks, sizes[i] * EACH);
        audit_disk_sort_free(l);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(returns_marks_sorted)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
