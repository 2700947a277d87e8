/* Tests that a verdict claims no more than the digests prove.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "core/file_verdict.h"

#include <cmocka.h>

static struct recorded_signature signature;

static struct recorded_file signed_program(void)
{
    signature = (struct recorded_signature){.digest = cs_bytes_str("content"),
                                            .sha256 = cs_bytes_str("ours")};
    return (struct recorded_file){.role = FILE_EMBEDDED,
                                  .completed = true,
                                  .sha256 = cs_bytes_str("input"),
                                  .digest = cs_bytes_str("content"),
                                  .signed_sha256 = cs_bytes_str("output"),
                                  .signatures = &signature};
}

/* Without a digest, the file counts as not inspected. */
static enum file_finding compare(const struct recorded_file *recorded, const char *sha256,
                                 const char *digest, const char *value)
{
    const struct cs_bytes digests = cs_bytes_str(digest == NULL ? "" : digest);
    const struct cs_bytes values = cs_bytes_str(value == NULL ? "" : value);
    const struct file_digests file = {.sha256 = cs_bytes_str(sha256),
                                      .inspected = digest != NULL,
                                      .digests = &digests,
                                      .n_digests = digest != NULL,
                                      .signatures = &values,
                                      .n_signatures = value != NULL};
    return file_verdict_compare(&file, recorded);
}

static void distinguishes_copies_of_a_signed_program(void **state)
{
    (void)state;
    const struct recorded_file r = signed_program();
    assert_int_equal(compare(&r, "output", NULL, NULL), FINDING_EXACT);
    assert_int_equal(compare(&r, "input", "content", NULL), FINDING_UNSIGNED);
    assert_int_equal(compare(&r, "x", "content", NULL), FINDING_UNSIGNED_CONTENT);
    assert_int_equal(compare(&r, "x", "content", "theirs"), FINDING_OTHER_SIGNATURE);
    assert_int_equal(compare(&r, "x", "other", "ours"), FINDING_CONTENT_MODIFIED);
    assert_int_equal(compare(&r, "x", "content", "ours"), FINDING_SIGNATURE_MODIFIED);
    assert_int_equal(compare(&r, "x", "other", "theirs"), FINDING_NONE);
}

static void needs_digest_and_signature_without_a_recorded_hash(void **state)
{
    (void)state;
    struct recorded_file r = signed_program();
    r.signed_sha256 = cs_bytes(NULL, 0);
    assert_int_equal(compare(&r, "x", "content", "ours"), FINDING_SIGNATURE);
    assert_int_equal(compare(&r, "x", "other", "ours"), FINDING_CONTENT_MODIFIED);
    assert_int_equal(compare(&r, "x", "content", "theirs"), FINDING_OTHER_SIGNATURE);
    r.signatures = NULL;
    r.signatures_lost = true;
    assert_int_equal(compare(&r, "x", "content", "ours"), FINDING_SIGNATURES_LOST);
}

static void claims_no_signature_for_an_unfinished_request(void **state)
{
    (void)state;
    const struct recorded_file r = {.role = FILE_DETACHED, .sha256 = cs_bytes_str("input")};
    assert_int_equal(compare(&r, "input", NULL, NULL), FINDING_UNSIGNED);
}

static void is_inconclusive_without_enough_information(void **state)
{
    (void)state;
    struct recorded_file r = signed_program();
    r.may_be_signed = true;
    assert_int_equal(compare(&r, "input", NULL, NULL), FINDING_NOT_INSPECTED);
    assert_string_equal(file_verdict_of(FINDING_NONE, true, true).verdict, "unknown");
    assert_string_equal(file_verdict_of(FINDING_NONE, false, true).reason, "notInspected");
    assert_string_equal(file_verdict_of(FINDING_NONE, true, false).reason, "indexing");
    assert_string_equal(file_verdict_of(FINDING_OTHER_SIGNATURE, true, false).reason, "indexing");
    assert_string_equal(file_verdict_of(FINDING_EXACT, false, false).verdict, "signed");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(distinguishes_copies_of_a_signed_program),
        cmocka_unit_test(needs_digest_and_signature_without_a_recorded_hash),
        cmocka_unit_test(claims_no_signature_for_an_unfinished_request),
        cmocka_unit_test(is_inconclusive_without_enough_information)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
