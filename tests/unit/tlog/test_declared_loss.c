/* Tests that declared losses survive formatting and parsing, and that any other text is rejected.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "port/bus.h"
#include "tlog/declared_loss.h"

#include <cmocka.h>
#include <string.h>

static void reads_what_it_wrote(void **state)
{
    const struct cs_declared_loss ranges[] = {{"cs.commands", 0, 12, 14}, {"cs.events", 3, 7, 7}};
    struct cs_err err = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(1000);
    (void)state;
    for (size_t i = 0; i < 2; i++)
        assert_ok(cs_declared_loss_add(&text, &ranges[i], &err), &err);
    struct cs_bytes rest = cs_buf_view(&text);
    assert_ok(cs_declared_loss_begin(&rest, &err), &err);
    for (size_t i = 0; i < 2; i++) {
        struct cs_declared_loss r;
        assert_ok(cs_declared_loss_next(&rest, &r, &err), &err);
        assert_string_equal(r.topic, ranges[i].topic);
        assert_int_equal(r.partition, ranges[i].partition);
        assert_int_equal(r.first, ranges[i].first);
        assert_int_equal(r.last, ranges[i].last);
    }
    assert_int_equal(rest.len, 0);
}

static void refuses_other_texts(void **state)
{
    static const char *const lines[] = {"",
                                        "cs.events 1 2 3",
                                        "cs.events 1 3 2\n",
                                        "cs.events -1 2 3\n",
                                        "a 1 2 3 \n",
                                        "cs.events 01 2 3\n",
                                        "cs.events 1 2 3 4\n",
                                        " cs.events 1 2 3\n",
                                        "cs.events\n",
                                        "cs.events 4294967297 2 3\n",
                                        "cs.events 1 2 9223372036854775807\n",
                                        "cs.events 1 2 99999999999999999999\n",
                                        " 1 2 3\n"};
    struct cs_bytes checkpoint = cs_bytes_str("countersign/test\n12\nAAAA\n");
    struct cs_declared_loss r;
    (void)state;
    assert_int_equal(cs_declared_loss_begin(&checkpoint, NULL), CS_INVALID);
    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
        struct cs_bytes rest = cs_bytes_str(lines[i]);
        assert_int_equal(cs_declared_loss_next(&rest, &r, NULL), CS_INVALID);
    }
}

static void padding_is_an_empty_value_under_its_key(void **state)
{
    const struct cs_bytes none = cs_bytes(NULL, 0);
    (void)state;
    assert_true(cs_is_padding(cs_bytes_str(CS_PADDING), none));
    assert_false(cs_is_padding(cs_bytes_str(CS_PADDING), cs_bytes_str("x")));
    assert_false(cs_is_padding(none, none));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(reads_what_it_wrote),
                                       cmocka_unit_test(refuses_other_texts),
                                       cmocka_unit_test(padding_is_an_empty_value_under_its_key)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
