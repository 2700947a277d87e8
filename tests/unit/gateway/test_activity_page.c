/* Tests that paging through several sources of activity returns every entry once, in order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "gateway/activity/page.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

enum { ROWS = 300, SOURCES = 3, ROWS_PER_READ = 7 };

/* Four rows share each millisecond, so the id must break ties. */
static struct query_cursor position_of(int row)
{
    char id[CS_UUID_TEXT];
    snprintf(id, sizeof(id), "%04d", row);
    return activity_position(row / 4, id);
}

/* The caller may not see these rows. Some ranges are longer than one read. */
static bool is_hidden(int row)
{
    return row % 5 == 0 || (row > 100 && row < 180);
}

/* Every seventh row is in all sources. */
static void read_source(struct activity_page *page, int source, int before)
{
    int read = 0;
    for (int row = before - 1; row >= 0; row--) {
        if (row % SOURCES != source && row % 7 != 0)
            continue;
        struct activity_entry entry = {.position = position_of(row)};
        if (!is_hidden(row)) {
            entry.json = json_integer(row);
            activity_page_add(page, &entry);
        }
        if (++read == ROWS_PER_READ) {
            activity_page_end_at(page, &entry.position);
            return;
        }
    }
}

static int next_visible(int row)
{
    do
        row--;
    while (row >= 0 && is_hidden(row));
    return row;
}

static void page_through(size_t limit)
{
    static struct activity_page page;
    int expected = next_visible(ROWS);
    int before = ROWS;
    do {
        page = (struct activity_page){.limit = limit};
        for (int source = 0; source < SOURCES; source++)
            read_source(&page, source, before);
        assert_true(page.n <= limit);
        for (size_t i = 0; i < page.n; i++, expected = next_visible(expected))
            assert_int_equal(json_integer_value(page.entries[i].json), expected);
        while (page.more && strcmp(position_of(--before).id, page.last.id) != 0)
            assert_true(before > 0);
        activity_page_done(&page);
    } while (page.more);
    assert_int_equal(expected, -1);
}

static void returns_every_visible_entry_once(void **state)
{
    static const size_t limits[] = {1, 2, 7, 50, ACTIVITY_PAGE_MAX};
    (void)state;
    for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++)
        page_through(limits[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(returns_every_visible_entry_once)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
