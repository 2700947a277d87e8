/* Tests that the gateway's configuration view keeps organizations apart.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin/config_view.h"
#include "codec/field.h"
#include "codec/message.h"
#include "harness/harness.h"

#include <cmocka.h>

#define FIRST "11111111-1111-8111-8111-111111111111"
#define SECOND "22222222-2222-8222-8222-222222222222"
#define PROJECT "33333333-3333-8333-8333-333333333333"
#define PLANTED "44444444-4444-4444-8444-444444444444"
#define GENUINE "55555555-5555-8555-8555-555555555555"
#define KIND CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION

static void store(struct view *v, struct cs_arena *a, const char *organization,
                  Cs__Config__EntityKind kind, const char *id, const ProtobufCMessage *body)
{
    struct cs_bytes bytes;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    assert_int_equal(cs_message_pack(body, a, &bytes, NULL), CS_OK);
    m.organization_id = cs_field_text(organization);
    m.kind = kind;
    m.entity_id = cs_field_text(id);
    m.revision = 1;
    m.body = cs_field_data(bytes);
    assert_int_equal(view_apply(v, NULL, &m, NULL), CS_OK);
}

static void store_configuration(struct view *v, struct cs_arena *a, const char *organization,
                                const char *id)
{
    Cs__Config__ArtifactConfiguration m = CS__CONFIG__ARTIFACT_CONFIGURATION__INIT;
    m.project_id = cs_field_text(PROJECT);
    m.slug = cs_field_text("default");
    store(v, a, organization, KIND, id, &m.base);
}

static void ignores_an_entity_of_another_organization_below_a_project(void **state)
{
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    struct view *v = view_new();
    struct view_entity found;
    Cs__Config__Project project = CS__CONFIG__PROJECT__INIT;
    (void)state;
    project.slug = cs_field_text("hello");
    store(v, a, FIRST, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, PROJECT, &project.base);
    store_configuration(v, a, SECOND, PLANTED);
    assert_int_equal(view_find(v, KIND, PROJECT, "default", a, &found, NULL), CS_NOT_FOUND);
    store_configuration(v, a, FIRST, GENUINE);
    assert_int_equal(view_find(v, KIND, PROJECT, "default", a, &found, NULL), CS_OK);
    assert_string_equal(found.id, GENUINE);
    view_free(v);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ignores_an_entity_of_another_organization_below_a_project)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
