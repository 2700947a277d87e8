/* Tests how a policy revision names its predecessor, and which revisions are considered equal.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "codec/field.h"
#include "config/revision_order.h"
#include "harness/harness.h"

#include <cmocka.h>

#define DAY_MS INT64_C(86400000)

static void revision_follows_exactly_one_predecessor(void **state)
{
    (void)state;
    struct cs_err err = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    Cs__Config__SigningPolicy p = CS__CONFIG__SIGNING_POLICY__INIT;
    assert_true(
        cs_revision_order_follows(&p, cs_bytes_str("whatever"))); /* it names no predecessor */
    assert_ok(cs_revision_order_set(&p, cs_bytes_str("the one before"), a, &err), &err);
    assert_true(cs_revision_order_follows(&p, cs_bytes_str("the one before")));
    assert_false(cs_revision_order_follows(&p, cs_bytes_str("another one")));
    assert_false(cs_revision_order_follows(&p, cs_bytes(NULL, 0)));
    const int64_t days = (p.not_after_ms + 1) / DAY_MS - cs_now_ms() / DAY_MS;
    assert_int_equal((p.not_after_ms + 1) % DAY_MS, 0); /* ends with a whole day */
    assert_in_range(days, CS_REVISION_SIGNING_DAYS, CS_REVISION_SIGNING_DAYS + 1);
    assert_ok(cs_revision_order_set(&p, cs_bytes(NULL, 0), a, &err), &err);
    assert_int_equal(p.previous_sha256.len, 0);
}

static bool same(const Cs__Config__SigningPolicy *old, const Cs__Config__SigningPolicy *fresh)
{
    struct cs_err err = {0};
    bool out = false;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    assert_ok(cs_revision_order_same(old, fresh, a, &out, &err), &err);
    return out;
}

static void comparison_ignores_order_fields(void **state)
{
    (void)state;
    uint8_t hash[32] = {7};
    Cs__Config__Approver with = CS__CONFIG__APPROVER__INIT;
    Cs__Config__Approver without = CS__CONFIG__APPROVER__INIT;
    Cs__Config__Approver *lists[2][1] = {{&without}, {&with}};
    Cs__Config__SigningPolicy old = CS__CONFIG__SIGNING_POLICY__INIT;
    old.revision = 4;
    old.quorum = 1;
    Cs__Config__SigningPolicy fresh = old;
    fresh.revision = 5;
    fresh.not_after_ms = 5;
    fresh.previous_sha256 = (ProtobufCBinaryData){.data = hash, .len = sizeof(hash)};
    assert_true(same(&old, &fresh));
    fresh.quorum = 2;
    assert_false(same(&old, &fresh));
    fresh.quorum = 1;
    with.person_hash = fresh.previous_sha256;
    old.approvers = lists[0]; /* the format of early versions */
    fresh.approvers = lists[1];
    old.n_approvers = fresh.n_approvers = 1;
    assert_true(same(&old, &fresh));
    assert_int_equal(with.person_hash.len, 32);
    without.user_id = cs_field_text("somebody else");
    assert_false(same(&old, &fresh));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(revision_follows_exactly_one_predecessor),
        cmocka_unit_test(comparison_ignores_order_fields),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
