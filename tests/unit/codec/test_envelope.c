/* Tests envelopes. Each one verifies on its own, whether it was sealed alone or in a batch. A
 * changed bit, another key, a wrong position in the batch or an excessive size is rejected.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "codec/envelope.h"
#include "codec/failure.h"
#include "codec/message.h"

#include "proto/envelope.pb-c.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

enum { BATCH = 21, TOO_LARGE = 64 * 1024 };

static const uint8_t seed[32] = "a seed for tests, 32 bytes long";

struct world {
    struct cs_signing_key *key;
    struct cs_arena *a;
};

static int setup(void **state)
{
    static struct world w;
    w.key = cs_signing_key_from_seed(seed);
    w.a = cs_arena_new(64 << 20);
    *state = &w;
    return 0;
}

static int teardown(void **state)
{
    struct world *w = *state;
    cs_signing_key_free(w->key);
    cs_arena_free(w->a);
    return 0;
}

static void verifies_each_envelope_of_a_batch(void **state)
{
    const struct world *w = *state;
    struct cs_err err = {0};
    for (size_t n = 1; n <= BATCH; n++) {
        struct cs_payload p[BATCH];
        struct cs_bytes out[BATCH];
        for (size_t i = 0; i < n; i++)
            p[i] =
                (struct cs_payload){.type = "cs.test.Thing",
                                    .bytes = cs_bytes_str(cs_arena_printf(w->a, "payload %zu", i))};
        assert_ok(cs_envelope_seal(w->key, p, n, w->a, out, &err), &err);
        for (size_t i = 0; i < n; i++) {
            struct cs_raw_envelope raw;
            assert_ok(cs_envelope_parse(out[i], 0, w->a, &raw, &err), &err);
            assert_string_equal(raw.type, "cs.test.Thing");
            assert_true(cs_bytes_eq(raw.payload, p[i].bytes));
            assert_true(cs_envelope_check(&raw, cs_signing_key_public(w->key)));
        }
    }
}

/* After any bit flip, the envelope must fail to parse or to verify. A change to the key ID is
 * the exception here, because the caller detects it when it looks the key up. */
static void rejects_any_flipped_bit(void **state)
{
    const struct world *w = *state;
    struct cs_err err = {0};
    const struct cs_payload p[] = {{"cs.test.A", cs_bytes_str("one")},
                                   {"cs.test.B", cs_bytes_str("two")},
                                   {"cs.test.C", cs_bytes_str("three")}};
    struct cs_bytes out[3];
    assert_ok(cs_envelope_seal(w->key, p, 3, w->a, out, &err), &err);
    for (size_t at = 0; at < 8 * out[1].len; at++) {
        struct cs_raw_envelope raw;
        uint8_t *copy = cs_arena_memdup(w->a, out[1].ptr, out[1].len);
        copy[at / 8] ^= (uint8_t)(1U << (at % 8));
        if (cs_envelope_parse(cs_bytes(copy, out[1].len), 0, w->a, &raw, &err) == CS_OK &&
            cs_envelope_check(&raw, cs_signing_key_public(w->key)) &&
            strcmp(raw.key_id, cs_signing_key_id(w->key)) == 0)
            fail_msg("bit %zu may change", at);
    }
}

static void another_key_does_not_verify(void **state)
{
    const struct world *w = *state;
    struct cs_err err = {0};
    struct cs_raw_envelope raw;
    struct cs_bytes out;
    CS_AUTO(cs_signing_key) other = cs_signing_key_generate();
    const struct cs_payload p = {"cs.test.Thing", cs_bytes_str("x")};
    assert_ok(cs_envelope_seal(w->key, &p, 1, w->a, &out, &err), &err);
    assert_ok(cs_envelope_parse(out, 0, w->a, &raw, &err), &err);
    assert_false(cs_envelope_check(&raw, cs_signing_key_public(other)));
}

static void rejects_oversized_envelope(void **state)
{
    const struct world *w = *state;
    struct cs_err err = {0};
    struct cs_raw_envelope raw;
    struct cs_bytes out;
    struct cs_bytes bytes;
    uint8_t *much = cs_arena_alloc(w->a, TOO_LARGE);
    Cs__Envelope__Envelope env = CS__ENVELOPE__ENVELOPE__INIT;
    Cs__Envelope__Signature sig = CS__ENVELOPE__SIGNATURE__INIT;
    Cs__Envelope__Signature *sigs[] = {&sig};
    uint8_t nothing[CS_ED25519_SIGNATURE] = {0};
    const struct cs_payload p = {"cs.test.Thing", cs_bytes(much, TOO_LARGE)};
    assert_rc(CS_LIMIT, cs_envelope_seal(w->key, &p, 1, w->a, &out, &err));
    assert_string_equal(err.code, "envelope.too_large");
    char type[] = "cs.test.Thing";
    env.payload = (ProtobufCBinaryData){.data = much, .len = TOO_LARGE};
    env.payload_type = type;
    env.signatures = sigs;
    env.n_signatures = 1;
    sig.sig = (ProtobufCBinaryData){.data = nothing, .len = sizeof(nothing)};
    sig.tree_size = 1;
    assert_ok(cs_message_pack(&env.base, w->a, &bytes, &err), &err);
    assert_rc(CS_LIMIT, cs_envelope_parse(bytes, 0, w->a, &raw, &err));
    assert_string_equal(err.code, "envelope.too_large");
}

static void a_failure_keeps_code_message_and_details(void **state)
{
    (void)state;
    struct cs_err err = {0};
    struct cs_err again = {0};
    struct cs_failure f;
    cs_err_code(&err, CS_INVALID, "pe.truncated", "what");
    cs_err_note(&err, "offset=0x%x", 16U);
    cs_err_note(&err, "expected=more");
    cs_failure_of(&err, "fallback", &f);
    assert_string_equal(f.message.code, "pe.truncated");
    assert_int_equal(f.message.n_details, 2);
    assert_string_equal(f.message.details[0], "offset=0x10");
    assert_string_equal(f.message.details[1], "expected=more");
    assert_rc(CS_DENIED, cs_failure_err(&f.message, CS_DENIED, &again));
    assert_string_equal(again.details, err.details);
    cs_err_set(&err, CS_INVALID, "without a code");
    cs_failure_of(&err, "fallback", &f);
    assert_string_equal(f.message.code, "fallback");
    assert_int_equal(f.message.n_details, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(verifies_each_envelope_of_a_batch),
        cmocka_unit_test(rejects_any_flipped_bit),
        cmocka_unit_test(another_key_does_not_verify),
        cmocka_unit_test(rejects_oversized_envelope),
        cmocka_unit_test(a_failure_keeps_code_message_and_details),
    };
    return cmocka_run_group_tests(tests, setup, teardown);
}
