/* Tests that a resumed audit reports the same as a full one, on logs with random flaws that are
 * cut at random points. Also tests that the saved state detects a log that was rolled back or
 * rewritten. Set AUDIT_SEEDS=N to try more logs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit/audit_verify.h"
#include "audit/reading/audit_log.h"
#include "story.h"

#include "base/file.h"
#include "base/str.h"
#include "harness/harness.h"

#include <cmocka.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SEEDS = 6, CUTS = 4, REQUESTS = 7 };

struct world {
    char directory[200];
    char log[300];
    char root[300];
    char remember[300];
};

static void begin(struct world *w)
{
    struct cs_err err = {0};
    harness_tmpdir(w->directory, sizeof(w->directory));
    assert_ok(cs_strf(w->log, sizeof(w->log), &err, "%s/log", w->directory), &err);
    assert_ok(cs_strf(w->root, sizeof(w->root), &err, "%s/root.pub", w->directory), &err);
    assert_ok(cs_strf(w->remember, sizeof(w->remember), &err, "%s.verified", w->root), &err);
}

static json_t *verify(const struct world *w, bool anew, const char *request)
{
    char *text = NULL;
    size_t size = 0;
    struct cs_err err = {0};
    FILE *f = open_memstream(&text, &size);
    CS_AUTO(audit_report) report = audit_report_new(f, true);
    const struct audit_question q = {.log = w->log,
                                     .trust_root = w->root,
                                     .request = request,
                                     .remember = anew ? NULL : w->remember};
    if (audit_verify(&q, report, &err) != CS_OK)
        audit_finding(report, AUDIT_CANNOT, NULL, err.code, "%s", err.msg);
    audit_report_end(report);
    fclose(f);
    json_t *said = json_loads(text, 0, NULL);
    free(text);
    assert_non_null(said);
    return said;
}

static const char *fact(const json_t *said, const char *name)
{
    const char *text = json_string_value(json_object_get(json_object_get(said, "facts"), name));
    return text == NULL ? "" : text;
}

static bool resumed(const json_t *said)
{
    return cs_str_starts(fact(said, "verified"), "earlier: ");
}

static void assert_finds(const struct world *w, int status, const char *code, bool on)
{
    json_t *said = verify(w, false, NULL);
    char *text = json_dumps(said, JSON_INDENT(1));
    const json_t *first = json_array_get(json_object_get(said, "findings"), 0);
    const char *got = json_string_value(json_object_get(first, "code"));
    if (json_integer_value(json_object_get(said, "exitStatus")) != status || resumed(said) != on ||
        (code != NULL && (got == NULL || strcmp(got, code) != 0)))
        fail_msg("expected %d %s, %s, got %s", status, code == NULL ? "" : code,
                 on ? "going on" : "anew", text);
    free(text);
    json_decref(said);
}

/* Asserts that the audit passes and that its fact 'name' contains 'text'. */
static void assert_names(const struct world *w, const char *name, const char *text, bool on)
{
    json_t *said = verify(w, false, NULL);
    assert_int_equal(json_integer_value(json_object_get(said, "exitStatus")), AUDIT_PASS);
    assert_non_null(strstr(fact(said, name), text));
    assert_int_equal(resumed(said), on);
    json_decref(said);
}

/* --- the same result -------------------------------------------------------------------------- */

static int by_text(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Normalizes a report: sorts the findings, whose order is undefined, and drops the fact that
 * states how much was read. */
static char *normalize(const json_t *said)
{
    char *lines[256];
    const json_t *findings = json_object_get(said, "findings");
    const size_t n = json_array_size(findings);
    json_t *all = json_pack("{s:O, s:[]}", "verdict", json_object_get(said, "verdict"), "findings");
    json_t *facts = json_deep_copy(json_object_get(said, "facts"));
    json_object_del(facts, "verified");
    json_object_set_new(all, "facts", facts);
    assert_true(n < 256);
    for (size_t i = 0; i < n; i++)
        lines[i] = json_dumps(json_array_get(findings, i), JSON_SORT_KEYS);
    qsort(lines, n, sizeof(lines[0]), by_text);
    for (size_t i = 0; i < n; i++) {
        json_array_append_new(json_object_get(all, "findings"), json_string(lines[i]));
        free(lines[i]);
    }
    char *text = json_dumps(all, JSON_SORT_KEYS | JSON_INDENT(1));
    json_decref(all);
    return text;
}

static uint64_t rolled;

static unsigned roll(unsigned n)
{
    rolled = rolled * 6364136223846793005U + 1442695040888963407U;
    return (unsigned)(rolled >> 33) % n;
}

/* Decides whether to inject a flaw. */
static bool rarely(void)
{
    return roll(60) == 0;
}

static void add_random_events(struct story *s, unsigned i, char id[40])
{
    snprintf(id, 40, "%08x-0000-8000-8000-%012x", roll(1U << 31), i);
    story_sign(s, &(struct story_request){.id = id,
                                          .approvals = 1 + roll(2),
                                          .leave_out_votes = rarely(),
                                          .late_votes = rarely(),
                                          .forget_announcement = rarely(),
                                          .forget_use = rarely(),
                                          .forget_authorization = rarely(),
                                          .other_item = rarely(),
                                          .use_twice = rarely(),
                                          .second_final = rarely(),
                                          .skip_uses = rarely() ? 1 : 0});
    story_wait(s, roll(3) == 0 ? 200000 : roll(20000));
    if (roll(4) == 0)
        story_new_policy(s, roll(2));
    if (roll(6) == 0)
        story_garbage(s, !rarely());
    if (roll(6) == 0)
        story_publish_registry(s);
    if (roll(9) == 0)
        story_rotate(s, (enum story_role)roll(5), roll(3) == 0);
    if (roll(10) == 0)
        story_freeze(s, "policy", STORY_POLICY, roll(2) == 0);
    if (rarely())
        story_alarm(s);
    if (roll(8) == 0) {
        const size_t lost = s->n - 1 - roll(8);
        story_lose(s, lost);
        if (!rarely())
            story_declare_lost(s, lost, STORY_AUDITOR);
    }
}

/* Swaps neighboring records of different partitions, as concurrent reading would. */
static void shuffle(struct story *s)
{
    for (size_t i = 8; i + 1 < s->n; i++) {
        struct cs_record *r = &s->records[i];
        if (roll(4) != 0 ||
            (strcmp(r[0].topic, r[1].topic) == 0 && r[0].partition == r[1].partition))
            continue;
        const struct cs_record first = r[0];
        r[0] = r[1];
        r[1] = first;
    }
}

/* Compares resumed and full audits at each cut. Returns how many audits resumed. */
static unsigned compare(const struct world *w, struct story *s, const char *request, unsigned seed)
{
    unsigned on = 0;
    const size_t all = s->n;
    for (unsigned cut = 0; cut <= CUTS; cut++) {
        s->n = cut == CUTS ? all : 4 + (all - 4) * cut / CUTS + roll((unsigned)all / CUTS);
        story_write(s, w->directory, 0);
        const char *asked = roll(3) == 0 ? request : NULL;
        json_t *quick = verify(w, false, asked);
        json_t *anew = verify(w, true, asked);
        char *got = normalize(quick);
        char *want = normalize(anew);
        if (strcmp(got, want) != 0)
            fail_msg("seed %u, %zu leaves, %s:\n%s\nbut everything:\n%s", seed, s->n,
                     fact(quick, "verified"), got, want);
        on += resumed(quick) ? 1 : 0;
        free(got);
        free(want);
        json_decref(quick);
        json_decref(anew);
    }
    return on;
}

static void resumed_audit_matches_full_audit(void **state)
{
    const char *more = getenv("AUDIT_SEEDS"); /* NOLINT(concurrency-mt-unsafe): no setenv */
    const unsigned seeds = more == NULL ? SEEDS : (unsigned)strtoul(more, NULL, 10);
    unsigned on = 0;
    (void)state;
    for (unsigned seed = 1; seed <= seeds; seed++) {
        struct world w;
        char id[40];
        rolled = seed;
        CS_AUTO(story) s = story_new(roll(2));
        begin(&w);
        for (unsigned i = 0; i < REQUESTS; i++)
            add_random_events(s, i, id);
        shuffle(s);
        on += compare(&w, s, id, seed);
        harness_tmpdir_remove(w.directory);
    }
    assert_true(on >= seeds);
}

/* --- a rolled-back log ------------------------------------------------------------------------ */

static struct story *two_requests(void)
{
    struct story *s = story_new(1);
    story_sign(
        s, &(struct story_request){.id = "1a000000-0000-8000-8000-000000000001", .approvals = 1});
    story_wait(s, 120000);
    story_sign(
        s, &(struct story_request){.id = "2a000000-0000-8000-8000-000000000002", .approvals = 1});
    return s;
}

static void remove_log(const struct world *w)
{
    const char *const rm[] = {"rm", "-rf", w->log, NULL};
    assert_int_equal(harness_run(rm, NULL), 0);
}

static void detects_rollback_and_fork(void **state)
{
    struct world w;
    CS_AUTO(story) s = two_requests();
    const size_t all = s->n;
    (void)state;
    begin(&w);
    story_write(s, w.directory, 0);
    assert_finds(&w, AUDIT_PASS, NULL, false);
    assert_finds(&w, AUDIT_PASS, NULL, true);
    remove_log(&w);
    s->n = all - 5;
    story_write(s, w.directory, 0);
    assert_finds(&w, AUDIT_INTEGRITY, "audit.rolled_back", false);
    /* The log was only being restored. Once it is complete again, the audit resumes. */
    s->n = all;
    story_write(s, w.directory, 0);
    assert_finds(&w, AUDIT_PASS, NULL, true);
    const struct cs_record r = s->records[5];
    s->records[5] = s->records[4];
    s->records[4] = r;
    story_sign(
        s, &(struct story_request){.id = "3a000000-0000-8000-8000-000000000003", .approvals = 1});
    remove_log(&w);
    story_write(s, w.directory, 0);
    assert_finds(&w, AUDIT_INTEGRITY, "audit.forked", false);
    harness_tmpdir_remove(w.directory);
}

/* A revocation with a past date also invalidates leaves that were already verified. */
static void new_registry_rechecks_old_leaves(void **state)
{
    struct world w;
    CS_AUTO(story) s = two_requests();
    (void)state;
    begin(&w);
    story_write(s, w.directory, 0);
    assert_finds(&w, AUDIT_PASS, NULL, false);
    s->now_ms -= 60000;
    story_rotate(s, STORY_GATEWAY, true);
    s->now_ms += 60000;
    story_write(s, w.directory, 0);
    assert_finds(&w, AUDIT_UNAUTHORIZED, NULL, false);
    harness_tmpdir_remove(w.directory);
}

/* Losses after the verified part are listed by the next audit and by every audit that resumes
 * from it. */
static void reports_losses_since_last_audit(void **state)
{
    struct world w;
    char path[400];
    struct cs_err err = {0};
    CS_AUTO(story) s = two_requests();
    (void)state;
    begin(&w);
    story_write(s, w.directory, 0);
    assert_finds(&w, AUDIT_PASS, NULL, false);
    const size_t before = s->n;
    story_sign(
        s, &(struct story_request){.id = "3a000000-0000-8000-8000-000000000003", .approvals = 1});
    const size_t lost = story_find(s, "cs.events.RequestStateChanged", before);
    story_lose(s, lost);
    story_declare_lost(s, lost, STORY_AUDITOR);
    story_write(s, w.directory, 0);
    assert_names(&w, "recovered", "1 records permanently lost", true);
    story_declare_missing(s, s->blobs[1].name, STORY_AUDITOR);
    story_write(s, w.directory, 0);
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/%s", w.log, s->blobs[1].name), &err);
    assert_int_equal(unlink(path), 0);
    assert_names(&w, "evidence", "1 evidence files lost", false);
    assert_names(&w, "evidence", "1 evidence files lost", true);
    assert_names(&w, "recovered", "1 records permanently lost", true);
    harness_tmpdir_remove(w.directory);
}

static void damaged_state_forces_full_audit(void **state)
{
    struct world w;
    struct cs_err err = {0};
    CS_AUTO_BUF bytes = CS_BUF_INIT(16 << 20);
    CS_AUTO(story) s = two_requests();
    (void)state;
    begin(&w);
    story_write(s, w.directory, 0);
    assert_finds(&w, AUDIT_PASS, NULL, false);
    assert_ok(cs_file_read(w.remember, &bytes, &err), &err);
    bytes.ptr[bytes.len / 2] ^= 1;
    assert_ok(cs_file_write_atomic(w.remember, bytes.ptr, bytes.len, 0644, &err), &err);
    assert_finds(&w, AUDIT_PASS, NULL, false);
    assert_finds(&w, AUDIT_PASS, NULL, true);
    assert_ok(cs_file_write_atomic(w.remember, bytes.ptr, 20, 0644, &err), &err);
    assert_finds(&w, AUDIT_PASS, NULL, false);
    /* If the state cannot be saved, the audit still passes, with a warning. */
    assert_ok(cs_strf(w.remember, sizeof(w.remember), &err, "%s/none/x", w.directory), &err);
    json_t *said = verify(&w, false, NULL);
    assert_int_equal(json_integer_value(json_object_get(said, "exitStatus")), AUDIT_PASS);
    assert_string_not_equal(fact(said, "warning"), "");
    json_decref(said);
    harness_tmpdir_remove(w.directory);
}

/* --- two readings ----------------------------------------------------------------------------- */

static enum cs_rc ignore_leaf(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    (void)self;
    (void)l;
    (void)err;
    return CS_OK;
}

static void detects_change_between_two_passes(void **state)
{
    struct world w;
    struct cs_err err = {0};
    struct cs_checkpoint c;
    struct cs_log_source *source = NULL;
    CS_AUTO(story) s = two_requests();
    (void)state;
    begin(&w);
    story_write(s, w.directory, 0);
    assert_ok(cs_log_source_open(w.log, NULL, &source, &err), &err);
    assert_ok(audit_checkpoint(source, NULL, &c, &err), &err);
    struct audit_walk walk = {.source = source, .head = c.head, .again = true, .leaf = ignore_leaf};
    assert_ok(audit_walk(&walk, &err), &err);
    walk.head.root.b[0] ^= 1;
    assert_rc(audit_walk(&walk, &err), CS_INVALID);
    assert_string_equal(err.code, "audit.changed");
    cs_log_source_close(source);
    harness_tmpdir_remove(w.directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(resumed_audit_matches_full_audit),
        cmocka_unit_test(detects_rollback_and_fork),
        cmocka_unit_test(new_registry_rechecks_old_leaves),
        cmocka_unit_test(reports_losses_since_last_audit),
        cmocka_unit_test(damaged_state_forces_full_audit),
        cmocka_unit_test(detects_change_between_two_passes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
