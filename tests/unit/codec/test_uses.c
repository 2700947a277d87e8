/* Tests reading signing operations from the single form and the list form of events.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/field.h"
#include "codec/uses.h"
#include "harness/harness.h"

#include "proto/results.pb-c.h"

#include <cmocka.h>
#include <string.h>

#define BYTES(s) cs_field_data(cs_bytes_str(s))

static void same(struct cs_bytes have, const char *want)
{
    assert_true(cs_bytes_eq(have, cs_bytes_str(want)));
}

static void reads_single_form(void **state)
{
    Cs__Results__SigningStarted s = CS__RESULTS__SIGNING_STARTED__INIT;
    Cs__Results__SignatureMade m = CS__RESULTS__SIGNATURE_MADE__INIT;
    struct cs_uses at = {0};
    struct cs_use u;
    (void)state;
    s.request_id = m.request_id = cs_field_text("request");
    s.job_id = m.job_id = cs_field_text("job");
    s.item_id = m.item_id = cs_field_text("0");
    s.keyd_boot_id = m.keyd_boot_id = cs_field_text("boot");
    s.key_spki_sha256 = m.key_spki_sha256 = BYTES("key");
    s.use_number = m.use_number = 7;
    s.authorization_sha256 = BYTES("authorization");
    s.evidence_sha256 = BYTES("evidence");
    s.to_be_signed_sha256 = BYTES("signed");
    m.signature_sha256 = BYTES("signature");
    assert_true(cs_uses_next(&s.base, &at, &u));
    assert_string_equal(u.request_id, "request");
    assert_string_equal(u.job_id, "job");
    assert_string_equal(u.item_id, "0");
    assert_string_equal(u.boot, "boot");
    assert_int_equal(u.number, 7);
    same(u.key_spki_sha256, "key");
    same(u.authorization_sha256, "authorization");
    same(u.evidence_sha256, "evidence");
    same(u.to_be_signed_sha256, "signed");
    assert_int_equal(u.digest.len + u.content_sha256.len + u.file_sha256.len, 0);
    assert_false(cs_uses_next(&s.base, &at, &u));
    at = (struct cs_uses){0};
    assert_true(cs_uses_next(&m.base, &at, &u));
    assert_string_equal(u.item_id, "0");
    assert_int_equal(u.number, 7);
    same(u.signature_sha256, "signature");
    assert_int_equal(u.evidence_sha256.len, 0);
    assert_false(cs_uses_next(&m.base, &at, &u));
}

/* Two jobs with items, between and around which are jobs without items. */
struct many {
    Cs__Results__SigningStarted s;
    Cs__Results__SignatureMade m;
    Cs__Results__JobUses uses[5], *use_list[5];
    Cs__Results__JobSignatures made[5], *made_list[5];
    Cs__Results__ItemUse item_uses[3], *item_use_list[3];
    Cs__Results__ItemSignature signatures[3], *signature_list[3];
};

static void fill(struct many *x)
{
    static const char *const items[] = {"1", "3", "2"};
    static const char *const digests[] = {"one", "three", "two"};
    cs__results__signing_started__init(&x->s);
    cs__results__signature_made__init(&x->m);
    for (size_t i = 0; i < 3; i++) {
        cs__results__item_use__init(x->item_use_list[i] = &x->item_uses[i]);
        cs__results__item_signature__init(x->signature_list[i] = &x->signatures[i]);
        x->item_uses[i].item_id = x->signatures[i].item_id = cs_field_text(items[i]);
        x->item_uses[i].digest = x->signatures[i].signature_sha256 = BYTES(digests[i]);
    }
    for (size_t i = 0; i < 5; i++) {
        cs__results__job_uses__init(x->use_list[i] = &x->uses[i]);
        cs__results__job_signatures__init(x->made_list[i] = &x->made[i]);
    }
    x->s.jobs = x->use_list;
    x->m.jobs = x->made_list;
    x->s.n_jobs = x->m.n_jobs = 5;
    x->uses[1].items = x->item_use_list;
    x->made[1].items = x->signature_list;
    x->uses[1].n_items = x->made[1].n_items = 2;
    x->uses[3].items = x->item_use_list + 2;
    x->made[3].items = x->signature_list + 2;
    x->uses[3].n_items = x->made[3].n_items = 1;
    x->uses[1].first_use_number = x->made[1].first_use_number = 11;
    x->uses[3].first_use_number = x->made[3].first_use_number = 5;
    x->uses[1].request_id = x->made[1].request_id = cs_field_text("first");
    x->uses[3].request_id = x->made[3].request_id = cs_field_text("second");
    x->s.request_id = x->m.request_id = cs_field_text("nothing stands here");
}

static void reads_list_form_job_by_job(void **state)
{
    static const struct {
        size_t job;
        const char *request;
        const char *item;
        uint64_t number;
        const char *bytes;
    } rows[] = {
        {1, "first", "1", 11, "one"}, {1, "first", "3", 12, "three"}, {3, "second", "2", 5, "two"}};
    struct many x;
    (void)state;
    fill(&x);
    const struct ProtobufCMessage *const events[] = {&x.s.base, &x.m.base};
    for (size_t e = 0; e < 2; e++) {
        struct cs_uses at = {0};
        struct cs_use u;
        for (size_t i = 0; i < 3; i++) {
            assert_true(cs_uses_next(events[e], &at, &u));
            assert_int_equal(u.job, rows[i].job);
            assert_string_equal(u.request_id, rows[i].request);
            assert_string_equal(u.item_id, rows[i].item);
            assert_int_equal(u.number, rows[i].number);
            same(e == 0 ? u.digest : u.signature_sha256, rows[i].bytes);
        }
        assert_false(cs_uses_next(events[e], &at, &u));
        assert_false(cs_uses_next(events[e], &at, &u)); /* stays at the end */
        assert_int_equal(cs_uses_count(events[e]), 3);
    }
}

/* The iteration must end whatever count the event claims. */
static void reads_key_generation_operations(void **state)
{
    static const uint32_t claimed[] = {0, 1, 2, 4000000000U};
    static const char *const items[] = {"request", "certificate"};
    Cs__Results__KeyMaking making = CS__RESULTS__KEY_MAKING__INIT;
    Cs__Results__KeyMade made = CS__RESULTS__KEY_MADE__INIT;
    const ProtobufCMessage *const events[] = {&making.base, &made.base};
    (void)state;
    making.key_id = made.key_id = cs_field_text("key");
    making.first_use_number = made.first_use_number = 7;
    for (size_t i = 0; i < 4; i++) {
        making.uses = made.uses = claimed[i];
        for (size_t e = 0; e < 2; e++) {
            struct cs_uses at = {0};
            struct cs_use u;
            size_t n = 0;
            for (; cs_uses_next(events[e], &at, &u); n++) {
                assert_string_equal(u.item_id, items[n]);
                assert_string_equal(u.request_id, "key");
                assert_int_equal(u.number, 7 + n);
            }
            assert_int_equal(n, claimed[i] < 2 ? claimed[i] : 2);
            assert_int_equal(cs_uses_is_write_ahead(events[e]), e == 0);
        }
    }
}

static void counts_zero_for_events_without_operations(void **state)
{
    Cs__Results__SigningCompleted other = CS__RESULTS__SIGNING_COMPLETED__INIT;
    struct many x;
    (void)state;
    fill(&x);
    x.s.n_jobs = x.m.n_jobs = 1; /* a job without items */
    assert_int_equal(cs_uses_count(&x.s.base), 0);
    assert_int_equal(cs_uses_count(&x.m.base), 0);
    assert_int_equal(cs_uses_count(&other.base), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(reads_single_form),
        cmocka_unit_test(reads_list_form_job_by_job),
        cmocka_unit_test(reads_key_generation_operations),
        cmocka_unit_test(counts_zero_for_events_without_operations),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
