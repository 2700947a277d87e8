/* Tests the key ownership rule, including the rules for upgraded installations.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/ownership.h"

#include "base/str.h"
#include "codec/field.h"
#include "harness/harness.h"

#include "proto/trust.pb-c.h"

#include <cmocka.h>
#include <string.h>

static const uint8_t key[CS_SHA256_SIZE] = {1};
static const uint8_t other_key[CS_SHA256_SIZE] = {2};

/* An installation with the pools "hsm" and "soft" and the organization "acme". */
struct fixture {
    Cs__Trust__Registry registry;
    Cs__Trust__ServiceKey services[2];
    Cs__Trust__ServiceKey *service_list[2];
    Cs__Trust__KeyAssignment assignment;
    Cs__Trust__KeyAssignment *assignments[1];
    Cs__Trust__KeyFloor floor;
    Cs__Trust__KeyFloor *floors[1];
    char *owners[2];
    struct cs_key_records records;
    bool upgraded; /* false: an older version writes the records */
    int64_t now_ms;
    struct cs_key_status status;
    struct cs_err err;
};

static struct cs_key_record *add(struct fixture *f, enum cs_key_record_kind kind, const char *id,
                                 const char *organization, const char *pool)
{
    struct cs_key_record r = {.kind = kind, .before_ownership = !f->upgraded};
    r.at_ms = ++f->now_ms;
    r.revision = (uint64_t)r.at_ms;
    cs_str_cut(r.id, sizeof(r.id), id);
    cs_str_cut(r.organization_id, sizeof(r.organization_id), organization);
    cs_str_cut(r.pool, sizeof(r.pool), pool);
    memcpy(r.spki_sha256, key, sizeof(key));
    assert_ok(cs_key_records_add(&f->records, &r, &f->err), &f->err);
    return &f->records.list[f->records.n - 1];
}

static void add_organization(struct fixture *f, const char *id)
{
    add(f, CS_RECORD_ORGANIZATION, id, id, "");
}

/* Each organization has one certificate, whose id is the organization's. */
static struct cs_key_record *add_certificate(struct fixture *f, const char *organization,
                                             const char *pool)
{
    return add(f, CS_RECORD_CERTIFICATE, organization, organization, pool);
}

static void create_key(struct fixture *f, const char *organization)
{
    add(f, CS_RECORD_KEY_REQUESTED, "request", organization, "hsm");
    add(f, CS_RECORD_KEY_MADE, "request", organization, "hsm")->created = f->upgraded;
}

static void assign(struct fixture *f, const char *first, const char *second, const char *pool)
{
    cs__trust__key_assignment__init(&f->assignment);
    f->owners[0] = cs_field_text(first);
    f->owners[1] = cs_field_text(second);
    f->assignment.spki_sha256 = cs_field_data(cs_bytes(key, sizeof(key)));
    f->assignment.organization_ids = f->owners;
    f->assignment.n_organization_ids = second == NULL ? 1 : 2;
    f->assignment.pool = cs_field_text(pool);
    f->assignments[0] = &f->assignment;
    f->registry.key_assignments = f->assignments;
    f->registry.n_key_assignments = 1;
}

static void set_floor(struct fixture *f, const char *organization)
{
    cs__trust__key_floor__init(&f->floor);
    f->floor.spki_sha256 = cs_field_data(cs_bytes(key, sizeof(key)));
    f->floor.organization_id = cs_field_text(organization);
    f->floors[0] = &f->floor;
    f->registry.key_floors = f->floors;
    f->registry.n_key_floors = 1;
}

/* Returns the error code, or "" if the use is permitted. */
static const char *check(struct fixture *f, struct cs_key_access access)
{
    access.spki_sha256 = cs_bytes(key, sizeof(key));
    f->err = (struct cs_err){0};
    const enum cs_rc rc = cs_key_check(&f->registry, &f->records, &access, &f->status, &f->err);
    assert_int_equal(rc, f->err.code[0] == '\0' ? CS_OK : CS_DENIED);
    return f->err.code;
}

static const char *use(struct fixture *f, const char *organization, const char *pool)
{
    return check(f, (struct cs_key_access){.organization_id = organization,
                                           .pool = pool,
                                           .certificate_id = organization});
}

static int set_up(void **state)
{
    static struct fixture f;
    static const char *const pools[] = {"hsm", "soft"};
    f = (struct fixture){.registry = CS__TRUST__REGISTRY__INIT, .upgraded = true};
    for (size_t i = 0; i < 2; i++) {
        cs__trust__service_key__init(&f.services[i]);
        f.services[i].pool = cs_field_text(pools[i]);
        f.service_list[i] = &f.services[i];
    }
    f.registry.service_keys = f.service_list;
    f.registry.n_service_keys = 2;
    add_organization(&f, "acme");
    *state = &f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;
    cs_key_records_done(&f->records);
    return 0;
}

static void created_key_belongs_to_its_requester(void **state)
{
    struct fixture *f = *state;
    add_organization(f, "beta");
    create_key(f, "acme");
    add(f, CS_RECORD_KEY_MADE, "csr", "beta", "hsm");
    add_certificate(f, "beta", "hsm");
    assert_string_equal(use(f, "beta", "hsm"), CS_KEY_NOT_OWNED);
    assert_string_equal(use(f, "acme", "hsm"), "");
    assert_int_equal(f->status.basis, CS_KEY_BY_CREATION);
    assert_null(cs_key_alert(&f->status));
}

static void foreign_and_unowned_keys_give_the_same_error(void **state)
{
    struct fixture *f = *state;
    add_organization(f, "beta");
    assert_string_equal(use(f, "beta", "hsm"), CS_KEY_NOT_OWNED);
    const struct cs_err unowned = f->err;
    assert_non_null(strstr(unowned.msg, "countersign trust assign"));
    create_key(f, "acme");
    assert_string_equal(use(f, "beta", "soft"), CS_KEY_NOT_OWNED);
    assert_string_equal(f->err.msg, unowned.msg);
}

static void only_organization_claims_a_key_with_a_certificate(void **state)
{
    struct fixture *f = *state;
    add_organization(f, "acme"); /* a second revision is not a second organization */
    assert_string_equal(use(f, "acme", "hsm"), "");
    add_certificate(f, "acme", "hsm");
    add_organization(f, "beta");
    add_certificate(f, "beta", "hsm");
    add_certificate(f, "acme", "hsm")->deleted = true;
    assert_string_equal(use(f, "beta", "hsm"), CS_KEY_NOT_OWNED);
    assert_string_equal(use(f, "acme", "hsm"), "");
    assert_null(cs_key_alert(&f->status));
}

static void certificate_claims_nothing_with_several_organizations(void **state)
{
    struct fixture *f = *state;
    add_organization(f, "beta");
    add_certificate(f, "acme", "hsm");
    assert_string_equal(use(f, "acme", "hsm"), CS_KEY_NOT_OWNED);
    assign(f, "acme", NULL, "");
    assert_string_equal(use(f, "acme", "hsm"), "");
}

static void assignment_overrides_creation_and_can_share(void **state)
{
    struct fixture *f = *state;
    add_organization(f, "beta");
    create_key(f, "acme");
    assign(f, "beta", NULL, "");
    assert_string_equal(use(f, "acme", "hsm"), CS_KEY_NOT_OWNED);
    assign(f, "beta", "acme", "");
    assert_string_equal(use(f, "acme", "hsm"), "");
    assert_string_equal(use(f, "beta", "hsm"), "");
    assert_null(cs_key_alert(&f->status));
    assert_string_equal(use(f, "gamma", "hsm"), CS_KEY_NOT_OWNED);
}

static void upgrade_prefers_registry_then_requester_then_certificates(void **state)
{
    struct fixture *f = *state;
    f->upgraded = false;
    add_organization(f, "beta");
    add(f, CS_RECORD_KEY_MADE, "csr", "gamma", "hsm"); /* a CSR of an existing key */
    add_certificate(f, "acme", "hsm");
    add_certificate(f, "beta", "hsm");
    for (size_t i = 0; i < 2; i++) {
        assert_string_equal(use(f, i == 0 ? "acme" : "beta", "hsm"), "");
        assert_non_null(strstr(cs_key_alert(&f->status), "Another organization"));
    }
    assert_string_equal(use(f, "gamma", "hsm"), CS_KEY_NOT_OWNED);
    create_key(f, "beta");
    assert_string_equal(use(f, "acme", "hsm"), CS_KEY_NOT_OWNED);
    assert_string_equal(use(f, "beta", "hsm"), "");
    assert_null(cs_key_alert(&f->status));
    set_floor(f, "acme");
    assert_string_equal(use(f, "beta", "hsm"), CS_KEY_NOT_OWNED);
    assert_string_equal(use(f, "acme", "hsm"), "");
}

static void assignment_ends_the_alert_of_a_shared_key(void **state)
{
    struct fixture *f = *state;
    f->upgraded = false;
    add_organization(f, "beta");
    add_certificate(f, "acme", "hsm");
    add_certificate(f, "beta", "hsm");
    f->upgraded = true;
    add_certificate(f, "beta", "hsm"); /* a renewal after the upgrade */
    assert_string_equal(use(f, "beta", "hsm"), "");
    assert_true(f->status.shared_since_upgrade);
    assign(f, "acme", "beta", "");
    assert_string_equal(use(f, "beta", "hsm"), "");
    assert_null(cs_key_alert(&f->status));
}

static void upgrade_ignores_deleted_and_rekeyed_certificates(void **state)
{
    struct fixture *f = *state;
    f->upgraded = false;
    add_organization(f, "beta");
    add_certificate(f, "acme", "hsm");
    add_certificate(f, "beta", "hsm");
    add_certificate(f, "gamma", "hsm");
    const int64_t before_ms = f->now_ms;
    add_certificate(f, "beta", "hsm")->deleted = true;
    memcpy(add_certificate(f, "gamma", "hsm")->spki_sha256, other_key, sizeof(other_key));
    assert_string_equal(use(f, "beta", "hsm"), CS_KEY_NOT_OWNED);
    assert_string_equal(use(f, "gamma", "hsm"), CS_KEY_NOT_OWNED);
    assert_string_equal(use(f, "acme", "hsm"), "");
    assert_null(cs_key_alert(&f->status));
    const struct cs_key_access earlier = {
        .organization_id = "beta", .pool = "hsm", .certificate_id = "beta", .at_ms = before_ms};
    assert_string_equal(check(f, earlier), "");
}

static void key_stays_in_its_pool(void **state)
{
    struct fixture *f = *state;
    add_certificate(f, "acme", "mistyped");
    add_certificate(f, "acme", "soft");
    add_certificate(f, "acme", "hsm");
    assert_string_equal(use(f, "acme", "hsm"), CS_KEY_OTHER_POOL);
    assert_string_equal(use(f, "acme", "soft"), "");
    create_key(f, "acme");
    set_floor(f, "acme");
    assert_string_equal(use(f, "acme", "soft"), CS_KEY_OTHER_POOL);
    assign(f, "acme", NULL, "soft");
    assert_string_equal(use(f, "acme", "soft"), "");
    assert_string_equal(use(f, "acme", "hsm"), CS_KEY_OTHER_POOL);
}

static void upgrade_keeps_a_second_pool_with_an_alert(void **state)
{
    struct fixture *f = *state;
    f->upgraded = false;
    create_key(f, "acme");
    add_certificate(f, "acme", "soft");
    assert_string_equal(use(f, "acme", "soft"), "");
    assert_non_null(strstr(cs_key_alert(&f->status), "second signer pool"));
    const struct cs_key_access new_certificate = {
        .organization_id = "acme", .pool = "soft", .certificate_id = "new"};
    assert_string_equal(check(f, new_certificate), CS_KEY_OTHER_POOL);
    assign(f, "acme", NULL, "hsm");
    assert_string_equal(use(f, "acme", "soft"), CS_KEY_OTHER_POOL);
}

static void restricted_pool_admits_only_listed_organizations(void **state)
{
    struct fixture *f = *state;
    Cs__Trust__PoolRestriction restriction = CS__TRUST__POOL_RESTRICTION__INIT;
    Cs__Trust__PoolRestriction *list[] = {&restriction};
    assign(f, "acme", "beta", "");
    restriction.pool = cs_field_text("hsm");
    restriction.organization_ids = f->owners;
    restriction.n_organization_ids = 1;
    f->registry.pool_restrictions = list;
    f->registry.n_pool_restrictions = 1;
    assert_string_equal(use(f, "acme", "hsm"), "");
    assert_string_equal(use(f, "beta", "hsm"), CS_KEY_POOL_RESTRICTED);
    assert_string_equal(use(f, "beta", "soft"), "");
}

static void import_key(struct fixture *f, const char *organization, const char *pool)
{
    struct cs_key_record *made = add(f, CS_RECORD_KEY_MADE, "import", organization, pool);
    made->created = made->imported = true;
}

static void import_keeps_the_owner_and_pool_of_a_claimed_key(void **state)
{
    struct fixture *f = *state;
    f->upgraded = true;
    add_certificate(f, "acme", "hsm");
    add_organization(f, "beta");
    import_key(f, "beta", "soft");
    import_key(f, "acme", "soft");
    assert_string_equal(use(f, "acme", "hsm"), "");
    assert_string_equal(use(f, "acme", "soft"), CS_KEY_OTHER_POOL);
    assert_string_equal(use(f, "beta", "soft"), CS_KEY_NOT_OWNED);
}

static void import_keeps_the_pool_of_an_assigned_key(void **state)
{
    struct fixture *f = *state;
    f->upgraded = true;
    add_organization(f, "beta");
    assign(f, "acme", NULL, "");
    add_certificate(f, "acme", "hsm");
    import_key(f, "acme", "soft");
    assert_string_equal(use(f, "acme", "hsm"), "");
    assert_string_equal(use(f, "acme", "soft"), CS_KEY_OTHER_POOL);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        TEST(created_key_belongs_to_its_requester),
        TEST(foreign_and_unowned_keys_give_the_same_error),
        TEST(only_organization_claims_a_key_with_a_certificate),
        TEST(certificate_claims_nothing_with_several_organizations),
        TEST(assignment_overrides_creation_and_can_share),
        TEST(upgrade_prefers_registry_then_requester_then_certificates),
        TEST(assignment_ends_the_alert_of_a_shared_key),
        TEST(upgrade_ignores_deleted_and_rekeyed_certificates),
        TEST(key_stays_in_its_pool),
        TEST(import_keeps_the_owner_and_pool_of_a_claimed_key),
        TEST(import_keeps_the_pool_of_an_assigned_key),
        TEST(upgrade_keeps_a_second_pool_with_an_alert),
        TEST(restricted_pool_admits_only_listed_organizations)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
