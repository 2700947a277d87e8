/* Tests the data that the auditor derives from its log: final states, key usage counts, and the
 * comparison with the HSM's counter.
 * SPDX-License-Identifier: Apache-2.0 */
#include "index/index.h"
#include "inspected.h"
#include "story.h"
#include "usage/hsm_counter.h"

#include "base/file.h"
#include "base/str.h"
#include "harness/harness.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define ID(n) "0a000000-0000-8000-8000-00000000000" n

struct opened {
    char directory[200];
    char log[300];
    char root[300];
    char registry[300];
    struct store *store;
    struct index *index;
};

static void begin(struct opened *o, const struct story *s)
{
    struct cs_err err = {0};
    harness_tmpdir(o->directory, sizeof(o->directory));
    story_write(s, o->directory, 9);
    assert_ok(cs_strf(o->log, sizeof(o->log), &err, "%s/log", o->directory), &err);
    assert_ok(cs_strf(o->root, sizeof(o->root), &err, "%s/root.pub", o->directory), &err);
    assert_ok(cs_strf(o->registry, sizeof(o->registry), &err, "%s/registry.bin", o->directory),
              &err);
    assert_ok(cs_file_write_atomic(o->registry, s->registry.ptr, s->registry.len, 0644, &err),
              &err);
}

static void open_index(struct opened *o, const struct story *s)
{
    struct cs_err err = {0};
    const struct index_options x = {.directory = o->log, .root = o->root, .registry = o->registry};
    assert_ok(store_open(o->log, "countersign/audit-test", s->keys[STORY_AUDITOR], &o->store, &err),
              &err);
    assert_ok(index_open(&x, o->store, &o->index, &err), &err);
}

static void close_index(struct opened *o)
{
    index_close(o->index);
    store_close(o->store);
}

static void assert_uses(const struct opened *o, uint64_t announced, uint64_t made)
{
    const struct key_usage_totals t = key_usage_total(index_uses(o->index), "*");
    assert_int_equal(t.announced, announced);
    assert_int_equal(t.made, made);
}

static void builds_index_from_the_log(void **state)
{
    CS_AUTO(story) s = story_new(0);
    struct opened o;
    struct cs_err err = {0};
    uint64_t leaf = 0;
    (void)state;
    story_sign(s, &(struct story_request){.id = ID("1")});
    story_sign(s, &(struct story_request){.id = ID("2"), .forget_use = true});
    story_sign(s, &(struct story_request){.id = ID("3")});
    begin(&o, s);
    open_index(&o, s);
    assert_uses(&o, 2, 2);
    assert_true(final_states_find(index_finals(o.index), ID("3"), &leaf));
    assert_int_equal(leaf, s->n - 1);
    assert_false(final_states_find(index_finals(o.index), ID("4"), &leaf));
    assert_false(final_states_find(index_finals(o.index), "../../etc/passwd", &leaf));
    assert_ok(index_save(o.index, &err), &err);
    close_index(&o);
    /* The log grows while the index is closed. */
    story_sign(s, &(struct story_request){.id = ID("4")});
    story_write(s, o.directory, 0);
    open_index(&o, s);
    assert_uses(&o, 3, 3);
    assert_true(final_states_find(index_finals(o.index), ID("1"), &leaf));
    assert_true(final_states_find(index_finals(o.index), ID("4"), &leaf));
    assert_int_equal(leaf, s->n - 1);
    close_index(&o);
    harness_tmpdir_remove(o.directory);
}

/* An auditor must not start with a registry older than the published one. Only a root-signed
 * registry in the log raises that version; the local registry file does not. */
static void finds_published_registry_version(void **state)
{
    CS_AUTO(story) s = story_new(0);
    CS_AUTO(cs_trust) trust = NULL;
    struct opened o;
    struct cs_err err = {0};
    (void)state;
    story_new_registry(s);
    const uint64_t published = s->registry_version;
    story_rotate_unpublished(s, STORY_NOTIFIER, false);
    story_publish_false_registry(s); /* an even higher version */
    begin(&o, s);
    open_index(&o, s);
    assert_int_equal(index_registry(o.index), published);
    close_index(&o);
    harness_tmpdir_remove(o.directory);
    assert_ok(cs_trust_parse(cs_bytes_str(s->root_text), s->registry, &trust, &err), &err);
    assert_int_equal(cs_trust_version(trust), published + 1);
    assert_ok(cs_trust_not_older(trust, published + 1, &err), &err);
    assert_rc(CS_DENIED, cs_trust_not_older(trust, published + 2, &err));
    assert_string_equal(err.code, "trust.older");
}

/* Counts that were not saved are recomputed without being counted twice. */
static void crash_neither_loses_nor_repeats_counts(void **state)
{
    CS_AUTO(story) s = story_new(0);
    struct opened o;
    (void)state;
    story_sign(s, &(struct story_request){.id = ID("1")});
    begin(&o, s);
    for (int i = 0; i < 3; i++) {
        open_index(&o, s);
        assert_uses(&o, 1, 1);
        close_index(&o); /* without saving */
    }
    harness_tmpdir_remove(o.directory);
}

/* One event can report many operations, even for several requests. A duplicate of it adds none. */
static void counts_operations_of_archives(void **state)
{
    struct story_request r[] = {{.id = ID("1")}, {.id = ID("2")}};
    CS_AUTO(story) s = story_new(0);
    struct opened o;
    (void)state;
    story_sign(s, &(struct story_request){.id = ID("3")});
    r[0].manifest = inspected_suite(s->a, 3);
    r[1].manifest = inspected_suite(s->a, 10);
    story_sign_together(s, r, 2);
    const size_t alone = story_find(s, "cs.results.SignatureMade", 0);
    story_repeat(s, alone);
    story_repeat(s, story_find(s, "cs.results.SignatureMade", alone + 1));
    story_sign(s, &(struct story_request){.id = ID("4")});
    begin(&o, s);
    open_index(&o, s);
    assert_uses(&o, 1 + 4 + 11 + 1, 1 + 4 + 11 + 1);
    close_index(&o);
    harness_tmpdir_remove(o.directory);
}

/* The HSM counts the signature on a CSR like any other. */
static void certificate_requests_are_counted(void **state)
{
    CS_AUTO(story) s = story_new(0);
    struct opened o;
    (void)state;
    story_certify_key(s, ID("1"), 2);
    story_sign(s, &(struct story_request){.id = ID("2")});
    story_certify_key(s, ID("3"), 1);
    begin(&o, s);
    open_index(&o, s);
    assert_uses(&o, 4, 4);
    close_index(&o);
    harness_tmpdir_remove(o.directory);
}

static void ignores_forged_records(void **state)
{
    CS_AUTO(story) s = story_new(0);
    struct opened o;
    (void)state;
    story_sign(s, &(struct story_request){.id = ID("1")});
    const size_t i = story_find(s, "cs.results.SigningStarted", 0);
    uint8_t *forged = cs_arena_memdup(s->a, s->records[i].value.ptr, s->records[i].value.len);
    forged[s->records[i].value.len - 1] ^= 1; /* corrupts the signature */
    s->records[i].value.ptr = forged;
    begin(&o, s);
    open_index(&o, s);
    assert_uses(&o, 0, 1);
    close_index(&o);
    harness_tmpdir_remove(o.directory);
}

static void compares_counter_with_log_bounds(void **state)
{
    static const struct {
        struct key_usage_baseline base;
        uint64_t counter;
        struct key_usage_totals before;
        struct key_usage_totals after;
        int64_t beyond;
    } rows[] = {
        {{.counter = 0}, 5, {5, 5}, {5, 5}, 0},
        {{.counter = 0}, 5, {5, 3}, {7, 3}, 0},  /* crash after the announcement */
        {{.counter = 0}, 6, {5, 5}, {5, 5}, 1},  /* an unlogged use */
        {{.counter = 0}, 9, {7, 7}, {8, 7}, 1},  /* the eighth was announced meanwhile */
        {{.counter = 0}, 4, {5, 5}, {5, 5}, -1}, /* a signature that the HSM did not make */
        {{.counter = 100, .announced = 7, .made = 7}, 103, {10, 10}, {10, 10}, 0},
        {{.counter = 100, .announced = 7, .made = 6}, 104, {10, 10}, {10, 10}, 0},
        {{.counter = 100, .announced = 7, .made = 6}, 105, {10, 10}, {10, 10}, 1},
        {{.counter = 100, .announced = 7, .made = 7}, 99, {7, 7}, {7, 7}, -1},
    };
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (key_usage_discrepancy(&rows[i].base, rows[i].counter, &rows[i].before,
                                  &rows[i].after) != rows[i].beyond)
            fail_msg("row %zu", i);
    }
}

static void counts_round_trip_as_text(void **state)
{
    CS_AUTO(story) s = story_new(0);
    struct opened o;
    struct key_usage again;
    struct cs_err err = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(1 << 20);
    (void)state;
    story_sign(s, &(struct story_request){.id = ID("1")});
    begin(&o, s);
    open_index(&o, s);
    const struct key_usage_baseline b = {
        .key = "*", .counter = 7, .announced = 3, .made = 2, .alarmed = 1};
    assert_ok(key_usage_baseline_add(index_uses(o.index), &b, &err), &err);
    assert_ok(key_usage_format(index_uses(o.index), &text, &err), &err);
    assert_ok(key_usage_parse(cs_buf_view(&text), &again, &err), &err);
    assert_int_equal(again.through, s->n);
    assert_int_equal(key_usage_total(&again, "*").made, 1);
    assert_int_equal(key_usage_baseline_find(&again, "*")->alarmed, 1);
    key_usage_done(&again);
    for (size_t i = 0; i < text.len; i += 7) {
        text.ptr[i] ^= 1;
        assert_int_equal(key_usage_parse(cs_buf_view(&text), &again, &err), CS_INVALID);
        text.ptr[i] ^= 1;
    }
    close_index(&o);
    harness_tmpdir_remove(o.directory);
}

static void parses_counter_output(void **state)
{
    static const char key[] = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff";
    struct hsm_counter_line lines[COUNTER_LINES];
    struct cs_err err = {0};
    char text[200];
    size_t n = 0;
    (void)state;
    assert_ok(hsm_counter_parse("17\n", lines, &n, &err), &err);
    assert_int_equal(n, 1);
    assert_string_equal(lines[0].key, "*");
    assert_int_equal(lines[0].uses, 17);
    snprintf(text, sizeof(text), "%s 5\n%s 6\n", key, key);
    assert_ok(hsm_counter_parse(text, lines, &n, &err), &err);
    assert_int_equal(n, 2);
    assert_string_equal(lines[1].key, key);
    assert_int_equal(lines[1].uses, 6);
    static const char *const bad[] = {"", "\n", "x", "-1", "1 2", "17 uses", "abc 5", "1\n\n"};
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
        assert_int_equal(hsm_counter_parse(bad[i], lines, &n, &err), CS_INVALID);
}

static void runs_counter_program(void **state)
{
    static const struct {
        const char *program;
        enum hsm_counter_state state;
    } rows[] = {{"echo 12", COUNTER_READ},
                {"false", COUNTER_FAILED},
                {"echo twelve", COUNTER_FAILED},
                {"/nowhere/to/be/found", COUNTER_FAILED}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct hsm_counter *c = NULL;
        struct hsm_counter_line lines[COUNTER_LINES];
        struct cs_err err = {0};
        char why[200];
        size_t n = 0;
        enum hsm_counter_state got = COUNTER_BUSY;
        assert_ok(hsm_counter_start(rows[i].program, &c, &err), &err);
        hsm_counter_request(c);
        while (got == COUNTER_BUSY) {
            usleep(1000);
            got = hsm_counter_result(c, lines, &n, why, sizeof(why));
        }
        assert_int_equal(got, rows[i].state);
        if (got == COUNTER_READ)
            assert_int_equal(lines[0].uses, 12);
        hsm_counter_stop(c);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(builds_index_from_the_log),
        cmocka_unit_test(finds_published_registry_version),
        cmocka_unit_test(crash_neither_loses_nor_repeats_counts),
        cmocka_unit_test(counts_operations_of_archives),
        cmocka_unit_test(certificate_requests_are_counted),
        cmocka_unit_test(ignores_forged_records),
        cmocka_unit_test(compares_counter_with_log_bounds),
        cmocka_unit_test(counts_round_trip_as_text),
        cmocka_unit_test(parses_counter_output),
        cmocka_unit_test(runs_counter_program),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
