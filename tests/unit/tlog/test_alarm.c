/* Tests that alarms survive formatting and parsing, and that any other text is rejected.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "tlog/alarm.h"

#include <cmocka.h>
#include <string.h>

static void reads_what_it_wrote(void **state)
{
    const struct cs_alarm a = {.at_ms = 1766541600000,
                               .code = "audit.records_lost",
                               .reason = "cs.events/2: Kafka deleted offsets 3 to 5"};
    struct cs_alarm b;
    struct cs_err err = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(1000);
    (void)state;
    assert_ok(cs_alarm_format(&a, &text, &err), &err);
    assert_ok(cs_alarm_parse(cs_buf_view(&text), &b, &err), &err);
    assert_int_equal(b.at_ms, a.at_ms);
    assert_string_equal(b.code, a.code);
    assert_string_equal(b.reason, a.reason);
}

static void refuses_other_texts(void **state)
{
    static const char *const texts[] = {"",
                                        "countersign/alarm/v1\n",
                                        "countersign/alarm/v2\na\n1\nb\n",
                                        "countersign/alarm/v1\na\n1\nb",
                                        "countersign/alarm/v1\na\n1\nb\nc\n",
                                        "countersign/alarm/v1\na\n-1\nb\n",
                                        "countersign/alarm/v1\n\n1\nb\n",
                                        "countersign/alarm/v1\na\n1\n\n",
                                        "countersign/alarm/v1\na\n1111111111111111111111111\nb\n",
                                        "countersign/recovered/v1\ncs.events 1 2 3\n",
                                        "countersign/test\n12\nAAAA\n"};
    const struct cs_alarm two_lines = {.at_ms = 1, .code = "a", .reason = "b\nc"};
    CS_AUTO_BUF text = CS_BUF_INIT(1000);
    struct cs_alarm a;
    (void)state;
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
        assert_int_equal(cs_alarm_parse(cs_bytes_str(texts[i]), &a, NULL), CS_INVALID);
    assert_int_equal(cs_alarm_format(&two_lines, &text, NULL), CS_INVALID);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(reads_what_it_wrote),
                                       cmocka_unit_test(refuses_other_texts)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
