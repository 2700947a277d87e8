/* Tests, to the byte, that an accepted submission fits into every event that carries it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "codec/field.h"
#include "codec/message.h"
#include "core/event_size.h"

#include <cmocka.h>
#include <string.h>

enum { PAIRS = 64, VALUE = 16 * 1024, XML = 48 * 1024 };

struct sample {
    Cs__Common__Header header;
    Cs__Common__Artifact artifact;
    Cs__Common__SealedText description;
    Cs__Common__KeyValue kv[2][PAIRS];
    Cs__Common__KeyValue *list[2][PAIRS];
    char value[VALUE + 1];
    Cs__Commands__RequestSubmitted m;
};
static struct sample s;

static int begin(void **state)
{
    (void)state;
    memset(&s, 0, sizeof(s));
    memset(s.value, 'x', VALUE);
    cs__common__header__init(&s.header);
    cs__common__artifact__init(&s.artifact);
    cs__common__sealed_text__init(&s.description);
    cs__commands__request_submitted__init(&s.m);
    s.m.header = &s.header;
    s.m.artifact = &s.artifact;
    s.artifact.file_name = cs_field_text("a.exe");
    s.m.parameters = s.list[0];
    s.m.origin = s.list[1];
    return 0;
}

/* One more pair with a value of 'n' bytes. */
static void add(int list, size_t n)
{
    size_t *count = list == 0 ? &s.m.n_parameters : &s.m.n_origin;
    Cs__Common__KeyValue *kv = &s.kv[list][*count];
    assert_true(*count < PAIRS && n <= VALUE);
    cs__common__key_value__init(kv);
    kv->key = cs_field_text("name");
    kv->value = s.value + VALUE - n;
    s.list[list][(*count)++] = kv;
}

static void accepts_submission_within_limits(void **state)
{
    struct event_size_excess e;
    (void)state;
    assert_true(event_size_fits(&s.m, XML, &e));
    add(0, 6000);
    add(1, VALUE);
    add(1, VALUE);
    add(1, VALUE);
    assert_true(event_size_fits(&s.m, XML, &e));
}

/* The largest accepted submission fits into an envelope, and one more byte is rejected. */
static void enforces_total_text_limit(void **state)
{
    struct event_size_excess e;
    (void)state;
    for (int i = 0; i < 3; i++)
        add(1, VALUE);
    add(0, 1000);
    s.description.ciphertext = cs_field_data(cs_bytes(s.value, 1));
    s.m.description = &s.description;
    while (event_size_fits(&s.m, 0, &e))
        s.description.ciphertext.len++;
    assert_string_equal(e.code, "fields.too_long");
    assert_string_equal(e.field, "Origin");
    assert_int_equal(e.size, e.limit + 1);
    s.description.ciphertext.len--;
    const size_t n = protobuf_c_message_get_packed_size(&s.m.base);
    assert_in_range(n, CS_ENVELOPE_MAX - 3000, CS_ENVELOPE_MAX - 2048);
    assert_in_range(e.limit, 50 * 1024, CS_ENVELOPE_MAX);
}

static void counts_parameters_with_the_configuration(void **state)
{
    struct event_size_excess e;
    (void)state;
    add(0, 9000);
    assert_true(event_size_fits(&s.m, 40 * 1024, &e));
    assert_false(event_size_fits(&s.m, XML, &e));
    assert_string_equal(e.code, "request.too_large");
    assert_string_equal(e.field, "Parameters");
    assert_int_equal(e.limit, CS_MESSAGE_MAX - 3072 - XML);
    assert_true(e.size > 9000);
    s.kv[0][0].value += e.size - e.limit;
    assert_true(event_size_fits(&s.m, XML, &e));
    s.kv[0][0].value--;
    assert_false(event_size_fits(&s.m, XML, &e));
}

static void skips_inspection_limit_for_hashes(void **state)
{
    Cs__Common__HashPayload hash = CS__COMMON__HASH_PAYLOAD__INIT;
    struct event_size_excess e;
    (void)state;
    s.m.artifact = NULL;
    s.m.hash = &hash;
    add(0, 9000);
    assert_true(event_size_fits(&s.m, 0, &e));
    hash.document = cs_field_data(cs_bytes(s.value, VALUE));
    for (int i = 0; i < 3; i++)
        add(0, VALUE);
    assert_false(event_size_fits(&s.m, 0, &e));
    assert_string_equal(e.field, "Parameters");
}

#define TEST(f) cmocka_unit_test_setup(f, begin)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(accepts_submission_within_limits), TEST(enforces_total_text_limit),
        TEST(counts_parameters_with_the_configuration), TEST(skips_inspection_limit_for_hashes)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
