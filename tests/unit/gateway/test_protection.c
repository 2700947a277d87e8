/* Tests the gateway's check of signing policies against the minimums of certificates and keys.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "registry.h"

#include "codec/field.h"
#include "codec/message.h"
#include "config/fields.h"
#include "http/answer.h"
#include "keys/protection.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#define ORGANIZATION "00000000-0000-4000-8000-000000000001"
#define OLD "00000000-0000-4000-8000-000000000002"
#define NEW "00000000-0000-4000-8000-000000000003"
#define FILES "00000000-0000-4000-8000-000000000004"
#define NIGHTLY "00000000-0000-4000-8000-000000000005"

static struct {
    struct registry *registry;
    Cs__Trust__PoolFloor pool;
    Cs__Trust__Floor floor;
    struct gateway gateway;
    struct call call;
    struct changes changes;
    uint64_t revision;
    json_t *errors; /* of the last rejected change */
} fixture;

void answer_problem_with(struct call *c, unsigned status, const char *code, const char *member,
                         json_t *extra, const char *detail)
{
    (void)c, (void)member, (void)detail;
    assert_int_equal(status, 400);
    assert_string_equal(code, "policy.below_minimum");
    json_decref(fixture.errors);
    fixture.errors = extra;
}

void answer_error(struct call *c, const struct cs_err *err)
{
    (void)c;
    fail_msg("%s", err->msg);
}

void answer_set(json_t *object, const char *name, const char *text)
{
    json_object_set_new(object, name, json_string(text));
}

static int set_up(void **state)
{
    (void)state;
    struct cs_err err = {0};
    char key_path[300];
    CS_AUTO(cs_signing_key) key = cs_signing_key_generate();
    memset(&fixture, 0, sizeof(fixture));
    struct registry *r = fixture.registry = registry_new();
    cs__trust__pool_floor__init(&fixture.pool);
    cs__trust__floor__init(&fixture.floor);
    fixture.floor.hash_signing_allowed = true;
    fixture.pool.pool = cs_field_text("default");
    fixture.pool.floor = &fixture.floor;
    r->floors[0] = &fixture.pool;
    r->r.n_pool_floors = 1;
    registry_service(r, key, "gateway", "");
    registry_write(r);
    snprintf(key_path, sizeof(key_path), "%s/gateway.key", r->dir);
    assert_ok(cs_signing_key_save(key, key_path, NULL, &err), &err);
    const struct cs_reloader_options options = {.root_path = r->root_path,
                                                .registry_path = r->path,
                                                .key_path = key_path,
                                                .role = CS_ROLE_GATEWAY,
                                                .pool = ""};
    assert_ok(cs_reloader_open(&options, &fixture.gateway.live, &err), &err);
    fixture.gateway.view = view_new();
    fixture.call.g = &fixture.gateway;
    fixture.call.a = r->a;
    memcpy(fixture.call.route.organization, ORGANIZATION, CS_UUID_TEXT);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    json_decref(fixture.errors);
    view_free(fixture.gateway.view);
    cs_reloader_close(fixture.gateway.live);
    registry_free(fixture.registry);
    return 0;
}

static void add_change(Cs__Config__EntityKind kind, const char *id, const ProtobufCMessage *body)
{
    struct cs_err err = {0};
    struct cs_bytes bytes;
    Cs__Config__ConfigChanged *m = cs_arena_alloc(fixture.call.a, sizeof(*m));
    cs__config__config_changed__init(m);
    assert_ok(cs_message_pack(body, fixture.call.a, &bytes, &err), &err);
    m->organization_id = cs_field_text(ORGANIZATION);
    m->kind = kind;
    m->entity_id = cs_field_text(id);
    m->revision = ++fixture.revision;
    m->body = cs_field_data(bytes);
    fixture.changes.list[fixture.changes.n++] = m;
}

static void change_certificate(const char *id, uint32_t minimum, const char *successor_id)
{
    static const uint8_t spki_sha256[32] = {1};
    Cs__Config__Certificate m = CS__CONFIG__CERTIFICATE__INIT;
    m.id = cs_field_text(id);
    m.organization_id = cs_field_text(ORGANIZATION);
    m.slug = cs_field_text(strcmp(id, OLD) == 0 ? "old" : "new");
    m.pool = cs_field_text("default");
    m.spki_sha256 = cs_field_data(cs_bytes(spki_sha256, sizeof(spki_sha256)));
    m.minimum_approvals = minimum;
    m.successor_id = cs_field_text(successor_id);
    add_change(CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, id, &m.base);
}

/* The policy accepts approvals by a session. */
static void change_policy(const char *id, const char *certificate_id, uint32_t quorum, bool hashes)
{
    Cs__Config__SigningPolicy m = CS__CONFIG__SIGNING_POLICY__INIT;
    m.id = cs_field_text(id);
    m.slug = cs_field_text(strcmp(id, FILES) == 0 ? "files" : "nightly");
    m.certificate_id = cs_field_text(certificate_id);
    m.quorum = quorum;
    m.min_assurance = CS__TRUST__ASSURANCE__ASSURANCE_SESSION;
    m.hash_signing_allowed = hashes;
    add_change(CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, id, &m.base);
}

/* Checks the collected changes, and applies them to the view if they are accepted. */
static bool commit(void)
{
    struct cs_err err = {0};
    const bool accepted = protection_check_changes(&fixture.call, &fixture.changes);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(fixture.gateway.live);
    for (size_t i = 0; accepted && i < fixture.changes.n; i++)
        assert_ok(view_apply(fixture.gateway.view, trust, fixture.changes.list[i], &err), &err);
    fixture.changes.n = 0;
    return accepted;
}

static void assert_error(const char *field, const char *text)
{
    const char *why = json_string_value(json_array_get(json_object_get(fixture.errors, field), 0));
    if (why == NULL || strstr(why, text) == NULL)
        fail_msg("the error for %s is '%s'", field, why == NULL ? "" : why);
}

static json_t *describe(const char *id)
{
    return protection_describe(&fixture.call, protection_load(&fixture.call), id);
}

static void rejects_minimum_above_existing_policies(void **state)
{
    (void)state;
    change_certificate(OLD, 0, "");
    change_policy(FILES, OLD, 0, false);
    change_policy(NIGHTLY, OLD, 0, true);
    assert_true(commit());
    change_certificate(OLD, 1, "");
    assert_false(commit());
    assert_error("files", "signing policy 'files' requires 0");
    assert_error("nightly", "signing policy 'nightly' requires 0");
    change_certificate(OLD, 1, "");
    change_policy(FILES, OLD, 1, false);
    change_policy(NIGHTLY, OLD, 1, false);
    assert_true(commit());
    change_policy(FILES, OLD, 0, false);
    assert_false(commit());
}

static void checks_successors_in_both_directions(void **state)
{
    (void)state;
    change_certificate(OLD, 1, "");
    change_certificate(NEW, 2, "");
    change_policy(FILES, OLD, 1, false);
    assert_true(commit());
    change_certificate(OLD, 1, NEW);
    assert_false(commit());
    assert_error("files", "the successor certificate 'new' requires at least 2");
    change_certificate(OLD, 1, NEW);
    change_certificate(NEW, 0, OLD); /* a cycle must not hang the check */
    assert_true(commit());
    change_policy(NIGHTLY, NEW, 0, false);
    assert_false(commit());
    json_t *shown = describe(NEW);
    assert_string_equal(json_string_value(json_object_get(shown, "level")), "standard");
    assert_string_equal(json_string_value(json_object_get(shown, "inheritedFrom")), "old");
    assert_int_equal(json_integer_value(json_object_get(shown, "minimumApprovals")), 1);
    assert_true(json_is_false(json_object_get(shown, "hashesAllowed")));
    json_decref(shown);
}

static void rejects_new_policy_below_a_raised_key_minimum(void **state)
{
    (void)state;
    change_certificate(OLD, 0, "");
    change_policy(FILES, OLD, 1, true);
    assert_true(commit());
    fixture.floor.min_quorum = 2;
    fixture.floor.min_assurance = CS__TRUST__ASSURANCE__ASSURANCE_EMAIL_TOKEN;
    fixture.floor.hash_signing_allowed = false;
    registry_write(fixture.registry);
    fixture.call.route.kind = cs_kind_of(CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY);
    change_policy(NIGHTLY, OLD, 1, true);
    assert_false(commit());
    assert_error("quorum", "at least 2 approvals");
    assert_error("assurance", "'email-token'");
    assert_error("hashes", "does not sign hashes");
    /* The existing policy may get a new revision, but not a weaker one. */
    change_policy(FILES, OLD, 1, true);
    assert_true(commit());
    change_policy(FILES, OLD, 0, true);
    assert_false(commit());
    json_t *shown = describe(OLD);
    assert_string_equal(json_string_value(json_object_get(shown, "level")), "protected");
    assert_int_equal(json_integer_value(json_object_get(shown, "administratorSignatures")), 1);
    json_decref(shown);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {TEST(rejects_minimum_above_existing_policies),
                                       TEST(checks_successors_in_both_directions),
                                       TEST(rejects_new_policy_below_a_raised_key_minimum)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
