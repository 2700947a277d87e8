/* Tests that the independent verifier reads an archive before approval is requested, and that
 * inspection fails unless it agrees with the parser.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "unit/digest/made.h"
#include "unit/signer/suite.h"

#include "base/file.h"
#include "codec/field.h"
#include "worker/content_digests.h"

#include <cmocka.h>
#include <string.h>

enum { MAX_FILE = 1 << 20 };

/* An archive and the manifest that the parser would produce for it. */
struct fixture {
    struct cs_arena *a;
    int artifact;
    Cs__Evidence__Manifest *m;
};

static int begin(void **state)
{
    static struct fixture r;
    CS_AUTO_BUF archive = CS_BUF_INIT(MAX_FILE);
    r.a = cs_arena_new(16 << 20);
    suite_zip(&suite_submitted, &archive);
    r.artifact = made_file(cs_buf_view(&archive));
    r.m = suite_inspect(r.a, r.artifact);
    *state = &r;
    return 0;
}

static int end(void **state)
{
    struct fixture *r = *state;
    cs_close_fd(&r->artifact);
    cs_arena_free(r->a);
    return 0;
}

static enum cs_rc add(const struct fixture *r, struct cs_err *err)
{
    CS_AUTO_FD room = made_file(cs_bytes(NULL, 0));
    const struct digest_program by = {.path = CS_BINARY_DIR "/bin/countersign-digest"};
    return content_digests_add(&by, r->artifact, room, r->m, r->a, err);
}

static void adds_digests_to_signed_files_and_their_containers(void **state)
{
    struct fixture *r = *state;
    struct cs_bytes were[BESIDE + 1];
    struct cs_err err = {0};
    for (size_t i = 0; i < r->m->n_items; i++) {
        were[i] = cs_field_bytes(&r->m->items[i]->content_sha256);
        r->m->items[i]->content_sha256.len = 0;
    }
    assert_ok(add(r, &err), &err);
    for (size_t i = 0; i < r->m->n_items; i++) {
        const struct cs_bytes is = cs_field_bytes(&r->m->items[i]->content_sha256);
        if (i == README || i == TEXT || i == BESIDE)
            assert_int_equal(is.len, 0);
        else
            assert_true(cs_bytes_eq(is, were[i]));
    }
}

/* If an archive can be read in two ways, an attacker can get one file approved and another
 * signed. */
static void rejects_digests_that_differ(void **state)
{
    static const size_t items[] = {ARCHIVE, A, MORE, PLUGIN};
    struct fixture *r = *state;
    struct cs_err err = {0};
    for (size_t i = 0; i < 2 * sizeof(items) / sizeof(items[0]); i++) {
        Cs__Evidence__ManifestItem *it = r->m->items[items[i / 2]];
        if (i % 2 == 1 && it->n_digests == 0)
            continue;
        uint8_t *p = i % 2 == 0 ? it->sha256.data : it->digests[0]->digest.data;
        p[31] ^= 1;
        assert_rc(CS_INVALID, add(r, &err));
        assert_string_equal(err.code, "inspection.disagree");
        assert_non_null(strstr(err.msg, it->path));
        p[31] ^= 1;
    }
    assert_ok(add(r, &err), &err);
}

static void rejects_file_that_only_the_parser_finds(void **state)
{
    struct fixture *r = *state;
    struct cs_err err = {0};
    r->m->items[PLUGIN]->name = cs_field_data(cs_bytes_str("plugin.DLL"));
    assert_rc(CS_INVALID, add(r, &err));
    assert_string_equal(err.code, "digest.items");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(adds_digests_to_signed_files_and_their_containers),
        TEST(rejects_digests_that_differ),
        TEST(rejects_file_that_only_the_parser_finds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
