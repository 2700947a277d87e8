/* Tests that a witness's cosignature is found among other signature lines, and is valid only for
 * its own text and time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/hex.h"
#include "base/mem.h"
#include "tlog/cosignature.h"

#include <cmocka.h>
#include <string.h>

static const char text[] = "example.com/behind-the-sofa\n20852163\n"
                           "CsUYapGGPo4dkMgIAUqom/Xajj7h2fB2MPA3j2jxq2I=\n";
/* The log's and the witness's signature lines from the C2SP specification, whose keys are unknown
 * here. */
static const char others[] =
    "\xe2\x80\x94 example.com/behind-the-sofa Az3grlgtzPICa5OS8npVmf1Myq/5IZniMp+ZJurmRDeOoRDe4URYN"
    "7u5/Zhcyv2q1gGzGku9nTo+zyWE+xeMcTOAYQ8=\n"
    "\xe2\x80\x94 witness.example.com/w1 jWbPPwAAAABkGFDLEZMHwSRaJNiIDoe9DYn/zXcrtPHeolMI5OWXEhZCB9"
    "dlrDJsX3b2oyin1nPZqhf5nNo0xUe+mbIUBkBIfZ+qnA==\n";

struct witness {
    struct cs_signing_key *key;
    struct cs_note_key verifier;
    struct cs_buf lines; /* 'others', followed by this witness's line */
};

static int set_up(void **state)
{
    static const uint8_t seed[32] = {7};
    static struct witness w;
    struct cs_err err = {0};
    w.key = cs_signing_key_from_seed(seed);
    w.lines = CS_BUF_INIT(8192);
    assert_ok(cs_note_key_make_typed("witness.example/w2", CS_NOTE_COSIGNATURE,
                                     cs_signing_key_public(w.key), &w.verifier, &err),
              &err);
    assert_ok(cs_buf_add_str(&w.lines, others, &err), &err);
    assert_ok(
        cs_cosign("witness.example/w2", w.key, cs_bytes_str(text), 1679315147, &w.lines, &err),
        &err);
    *state = &w;
    return 0;
}

static int tear_down(void **state)
{
    struct witness *w = *state;
    cs_signing_key_free(w->key);
    cs_buf_done(&w->lines);
    return 0;
}

static void finds_cosignature_among_other_lines(void **state)
{
    struct witness *w = *state;
    struct cs_err err = {0};
    int64_t at = 0;
    CS_AUTO_BUF line = CS_BUF_INIT(1024);
    assert_ok(cs_cosignature_find(cs_bytes_str(text), cs_buf_view(&w->lines), &w->verifier, &line,
                                  &at, &err),
              &err);
    assert_int_equal(at, 1679315147);
    assert_true(cs_bytes_eq(cs_buf_view(&line), cs_bytes(w->lines.ptr + strlen(others),
                                                         w->lines.len - strlen(others))));
}

static void a_whole_note_is_checked(void **state)
{
    struct witness *w = *state;
    struct cs_err err = {0};
    CS_AUTO_BUF note = CS_BUF_INIT(8192);
    assert_ok(cs_buf_addf(&note, &err, "%s\n", text), &err);
    assert_ok(cs_buf_add(&note, w->lines.ptr, w->lines.len, &err), &err);
    assert_ok(cs_cosignature_check(cs_buf_view(&note), &w->verifier, NULL, &err), &err);
}

/* Changing the text, the time, the signature or the key makes verification fail. */
static void rejects_altered_cosignature(void **state)
{
    struct witness *w = *state;
    struct cs_err err = {0};
    struct cs_note_key other = w->verifier;
    CS_AUTO_BUF raw = CS_BUF_INIT(128);
    const char *own = (const char *)w->lines.ptr + strlen(others) + strlen("\xe2\x80\x94 ") +
                      strlen("witness.example/w2 ");
    assert_int_equal(cs_cosignature_find(cs_bytes_str("example.com/behind-the-sofa\n20852163\n"),
                                         cs_buf_view(&w->lines), &w->verifier, NULL, NULL, &err),
                     CS_DENIED);
    assert_string_equal(err.code, "cosignature.bad");
    other.public_key[0] ^= 1;
    assert_int_equal(
        cs_cosignature_find(cs_bytes_str(text), cs_buf_view(&w->lines), &other, NULL, NULL, &err),
        CS_DENIED);
    other = w->verifier;
    other.id[0] ^= 1;
    assert_int_equal(
        cs_cosignature_find(cs_bytes_str(text), cs_buf_view(&w->lines), &other, NULL, NULL, &err),
        CS_DENIED);
    assert_string_equal(err.code, "cosignature.missing");
    assert_ok(cs_base64_decode(own, strcspn(own, "\n"), &raw, &err), &err);
    for (size_t i = 4; i < raw.len; i++) { /* the time and the signature follow the key ID */
        CS_AUTO_BUF line = CS_BUF_INIT(1024);
        raw.ptr[i] ^= 1;
        CS_AUTO_STR encoded = cs_base64_encode(raw.ptr, raw.len);
        assert_ok(cs_buf_addf(&line, &err, "\xe2\x80\x94 witness.example/w2 %s\n", encoded), &err);
        assert_int_equal(cs_cosignature_find(cs_bytes_str(text), cs_buf_view(&line), &w->verifier,
                                             NULL, NULL, &err),
                         CS_DENIED);
        assert_string_equal(err.code, "cosignature.bad");
        raw.ptr[i] ^= 1;
    }
}

static void keys_of_logs_and_of_witnesses_are_not_mixed_up(void **state)
{
    const struct witness *w = *state;
    struct cs_note_key k;
    struct cs_err err = {0};
    CS_AUTO_BUF vkey = CS_BUF_INIT(512);
    static const char log_key[] =
        "example.com/foo+530d903a+AekyeRrm56hApGFkyQR4ZCbV54Id2LKaANYcrnKv3U2k";
    assert_ok(cs_note_key_format(&w->verifier, &vkey, &err), &err);
    assert_ok(cs_cosigner_parse(cs_buf_cstr(&vkey), &k, &err), &err);
    assert_memory_equal(k.public_key, w->verifier.public_key, sizeof(k.public_key));
    assert_int_equal(cs_note_key_parse(cs_buf_cstr(&vkey), &k, &err), CS_INVALID);
    assert_int_equal(cs_cosigner_parse(log_key, &k, &err), CS_INVALID);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(finds_cosignature_among_other_lines, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_whole_note_is_checked, set_up, tear_down),
        cmocka_unit_test_setup_teardown(rejects_altered_cosignature, set_up, tear_down),
        cmocka_unit_test_setup_teardown(keys_of_logs_and_of_witnesses_are_not_mixed_up, set_up,
                                        tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
