/* Tests how `audit verify` reports signatures for an organization that does not own the key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit/audit_verify.h"
#include "story.h"

#include "base/str.h"
#include "harness/harness.h"

#include <cmocka.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define OTHER "22222222-1111-8111-8111-111111111111"
#define KEY_REQUEST "99999999-9999-8999-8999-999999999999"

enum { OLDER = 6, CURRENT = 7, MINUTES_MS = 300000 };

static const struct story_request request = {.id = "0a000000-0000-8000-8000-000000000001"};

static const char *first_code(const json_t *document, const char *list)
{
    const char *code = json_string_value(
        json_object_get(json_array_get(json_object_get(document, list), 0), "code"));
    return code == NULL ? "" : code;
}

static void verify_once(const struct audit_question *q, const char *finding, const char *warning)
{
    char *text = NULL;
    size_t size = 0;
    struct cs_err err = {0};
    FILE *f = open_memstream(&text, &size);
    CS_AUTO(audit_report) report = audit_report_new(f, true);
    assert_ok(audit_verify(q, report, &err), &err);
    const int status = audit_report_end(report);
    fclose(f);
    json_t *document = json_loads(text, 0, NULL);
    if (status != (finding[0] == '\0' ? AUDIT_PASS : AUDIT_UNAUTHORIZED) ||
        strcmp(first_code(document, "findings"), finding) != 0 ||
        strcmp(first_code(document, "warnings"), warning) != 0)
        fail_msg("expected finding '%s' and warning '%s', got %s", finding, warning, text);
    json_decref(document);
    free(text);
}

/* The second audit continues from the saved state, and must report the same. */
static void assert_audit(const struct story *s, const char *finding, const char *warning)
{
    char directory[200];
    char paths[3][300];
    struct cs_err err = {0};
    harness_tmpdir(directory, sizeof(directory));
    assert_ok(cs_strf(paths[0], sizeof(paths[0]), &err, "%s/log", directory), &err);
    assert_ok(cs_strf(paths[1], sizeof(paths[1]), &err, "%s/root.pub", directory), &err);
    assert_ok(cs_strf(paths[2], sizeof(paths[2]), &err, "%s/state", directory), &err);
    const struct audit_question q = {.log = paths[0], .trust_root = paths[1], .remember = paths[2]};
    story_write(s, directory, 0);
    verify_once(&q, finding, warning);
    verify_once(&q, finding, warning);
    harness_tmpdir_remove(directory);
}

/* Returns a log in which keyd of that schema version created the key for 'owner'. */
static struct story *key_created_for(const char *owner, uint32_t schema_version)
{
    struct story *s = story_new(0);
    s->schema_version = schema_version;
    s->key_requester = owner;
    story_certify_key(s, KEY_REQUEST, 1);
    return s;
}

static void passes_signature_for_the_owner(void **state)
{
    CS_AUTO(story) s = key_created_for(STORY_ORGANIZATION, CURRENT);
    (void)state;
    story_sign(s, &request);
    assert_audit(s, "", "");
}

static void fails_signature_with_a_foreign_key(void **state)
{
    CS_AUTO(story) s = key_created_for(OTHER, CURRENT);
    (void)state;
    story_sign(s, &request);
    assert_audit(s, "audit.foreign_key", "");
}

static void warns_of_a_foreign_key_in_an_older_version(void **state)
{
    CS_AUTO(story) s = key_created_for(OTHER, OLDER);
    (void)state;
    story_sign(s, &request);
    assert_audit(s, "", "audit.foreign_key");
    s->schema_version = CURRENT;
    story_sign(s, &(struct story_request){.id = "1a000000-0000-8000-8000-000000000002"});
    assert_audit(s, "audit.foreign_key", "audit.foreign_key");
}

static void uses_the_assignment_in_force_at_the_time(void **state)
{
    CS_AUTO(story) s = key_created_for(OTHER, CURRENT);
    (void)state;
    story_wait(s, MINUTES_MS);
    story_assign_key(s, OTHER, STORY_ORGANIZATION);
    story_sign(s, &request);
    story_wait(s, MINUTES_MS);
    story_assign_key(s, OTHER, NULL);
    assert_audit(s, "", "");
    story_wait(s, MINUTES_MS);
    story_sign(s, &(struct story_request){.id = "1a000000-0000-8000-8000-000000000002"});
    assert_audit(s, "audit.foreign_key", "");
}

static void later_assignment_does_not_excuse_a_signature(void **state)
{
    CS_AUTO(story) s = key_created_for(OTHER, CURRENT);
    (void)state;
    story_sign(s, &request);
    story_wait(s, MINUTES_MS);
    story_assign_key(s, STORY_ORGANIZATION, OTHER);
    assert_audit(s, "audit.foreign_key", "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(passes_signature_for_the_owner),
        cmocka_unit_test(fails_signature_with_a_foreign_key),
        cmocka_unit_test(warns_of_a_foreign_key_in_an_older_version),
        cmocka_unit_test(uses_the_assignment_in_force_at_the_time),
        cmocka_unit_test(later_assignment_does_not_excuse_a_signature)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
