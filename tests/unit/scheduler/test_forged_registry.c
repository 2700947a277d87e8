/* Tests that the scheduler quarantines a forged trust registry, and how the audit then treats it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "unit/audit/story.h"

#include "audit/audit_verify.h"
#include "lease/forged_registry.h"

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* An audit log in a temporary directory, and a registry that another root key signed. */
struct world {
    struct story *story;
    struct story *forger;
    char directory[200];
};

static int set_up(void **state)
{
    static struct world w;
    w = (struct world){.story = story_new(0), .forger = story_new(0)};
    harness_tmpdir(w.directory, sizeof(w.directory));
    *state = &w;
    return 0;
}

static int tear_down(void **state)
{
    struct world *w = *state;
    story_freep(&w->story);
    story_freep(&w->forger);
    harness_tmpdir_remove(w->directory);
    return 0;
}

static enum cs_rc send_to_log(void *story, const struct cs_record *r, cs_bus_done *done, void *ctx,
                              struct cs_err *err)
{
    (void)done, (void)ctx, (void)err;
    assert_string_equal(r->topic, "cs.quarantine");
    story_quarantine(story, r->value);
    return CS_OK;
}

/* Passes all of cs.config to the scheduler's check. Returns the number of new entries. */
static size_t run_scheduler(struct story *s)
{
    CS_AUTO(cs_trust) trust = NULL;
    struct cs_err err = {0};
    const struct cs_bus_producer bus = {.self = s, .send = send_to_log};
    const size_t n = s->n;
    assert_ok(cs_trust_parse(cs_bytes_str(s->root_text), s->registry, &trust, &err), &err);
    for (size_t i = 0; i < n; i++) {
        if (strcmp(s->records[i].topic, "cs.config") == 0)
            assert_ok(forged_registry_quarantine(&bus, trust, &s->records[i], s->a, &err), &err);
    }
    return s->n - n;
}

/* Audits the log, resuming the last audit that passed, and checks the status and the output. */
static void assert_audit(const struct world *w, int status, const char *text)
{
    char *output = NULL;
    size_t size = 0;
    struct cs_err err = {0};
    struct cs_arena *a = w->story->a;
    FILE *f = open_memstream(&output, &size);
    CS_AUTO(audit_report) report = audit_report_new(f, false);
    const struct audit_question q = {.log = cs_arena_printf(a, "%s/log", w->directory),
                                     .trust_root = cs_arena_printf(a, "%s/root.pub", w->directory),
                                     .remember = cs_arena_printf(a, "%s/verified", w->directory)};
    story_write(w->story, w->directory, 0);
    assert_ok(audit_verify(&q, report, &err), &err);
    const int actual = audit_report_end(report);
    fclose(f);
    if (actual != status || strstr(output, text) == NULL)
        fail_msg("expected status %d and '%s', got %d:\n%s", status, text, actual, output);
    free(output);
}

static void does_not_quarantine_valid_records(void **state)
{
    struct world *w = *state;
    story_publish_bare_registry(w->story, w->story->registry);
    story_new_registry(w->story);
    assert_int_equal(run_scheduler(w->story), 0);
}

static void audit_passes_once_a_forged_registry_is_quarantined(void **state)
{
    struct world *w = *state;
    story_publish_bare_registry(w->story, w->forger->registry);
    assert_audit(w, AUDIT_UNAUTHORIZED, "audit.registry_refused");
    assert_int_equal(run_scheduler(w->story), 1);
    assert_audit(w, AUDIT_PASS, "1 records were rejected and quarantined");
    assert_int_equal(run_scheduler(w->story), 1); /* as after a restart */
    assert_audit(w, AUDIT_PASS, "earlier: ");
}

static void audit_passes_if_the_gateways_signature_is_forged_too(void **state)
{
    struct world *w = *state;
    story_publish_registry(w->forger);
    story_publish_bare_registry(w->story, w->forger->records[w->forger->n - 1].value);
    assert_audit(w, AUDIT_UNAUTHORIZED, "no daemon quarantined it");
    assert_int_equal(run_scheduler(w->story), 1);
    assert_audit(w, AUDIT_PASS, "1 records were rejected and quarantined");
}

static void audit_fails_if_a_gateway_accepted_the_registry(void **state)
{
    struct world *w = *state;
    story_publish_false_registry(w->story);
    assert_int_equal(run_scheduler(w->story), 1);
    assert_audit(w, AUDIT_UNAUTHORIZED, "audit.registry_refused");
}

static void audit_fails_if_daemons_used_a_key_of_the_registry(void **state)
{
    struct world *w = *state;
    struct story *s = w->story;
    const struct cs_bytes genuine = s->registry;
    struct cs_signing_key *root = s->root;
    s->root = w->forger->root;
    story_rotate_unpublished(s, STORY_SCHEDULER, false);
    story_publish_bare_registry(s, s->registry);
    s->root = root;
    s->registry = genuine;
    story_sign(s, &(struct story_request){.id = "0a000000-0000-8000-8000-000000000001"});
    assert_int_equal(run_scheduler(s), 1);
    assert_audit(w, AUDIT_UNAUTHORIZED, "trust.unknown_key");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        TEST(does_not_quarantine_valid_records),
        TEST(audit_passes_once_a_forged_registry_is_quarantined),
        TEST(audit_passes_if_the_gateways_signature_is_forged_too),
        TEST(audit_fails_if_a_gateway_accepted_the_registry),
        TEST(audit_fails_if_daemons_used_a_key_of_the_registry),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
