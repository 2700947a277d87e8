/* Tests parsing of acl.yaml: a pool's principal gets only that pool's topics, and errors name their
 * line.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "topics/acl.h"

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

static bool has(const struct cs_acls *l, const char *principal, const char *operation,
                const char *name)
{
    for (size_t i = 0; i < l->n; i++) {
        const struct cs_kafka_acl *a = &l->rules[i];
        if (strcmp(a->principal, principal) == 0 && strcmp(a->operation, operation) == 0 &&
            strcmp(a->name, name) == 0 && strcmp(a->permission, "ALLOW") == 0)
            return true;
    }
    return false;
}

static void expands_rules_per_pool(void **state)
{
    (void)state;
    struct cs_err err = {0};
    struct cs_acls l;
    CS_AUTO(cs_arena) a = cs_arena_new(8 << 20);
    const char *text = "roles:\n"
                       "  - name: scheduler\n"
                       "    principal: User:scheduler\n"
                       "    write: [cs.jobs.POOL.fast]\n"
                       "  - name: signer\n"
                       "    principal: User:signer-POOL\n"
                       "    read: [cs.jobs.POOL.fast]\n"
                       "    groups: [signer-POOL]\n";
    assert_ok(cs_acls_parse(cs_bytes_str(text), "a,b", a, &l, &err), &err);
    assert_true(has(&l, "User:scheduler", "WRITE", "cs.jobs.a.fast"));
    assert_true(has(&l, "User:scheduler", "WRITE", "cs.jobs.b.fast"));
    assert_true(has(&l, "User:signer-a", "READ", "cs.jobs.a.fast"));
    assert_true(has(&l, "User:signer-b", "READ", "signer-b"));
    assert_false(has(&l, "User:signer-a", "READ", "cs.jobs.b.fast"));
    assert_false(has(&l, "User:signer-a", "READ", "signer-b"));
    assert_false(has(&l, "User:scheduler", "READ", "cs.jobs.a.fast"));
}

static void formats_principals(void **state)
{
    (void)state;
    struct cs_err err = {0};
    struct cs_acls l;
    CS_AUTO(cs_arena) a = cs_arena_new(8 << 20);
    const char *text = "roles: [{name: signer, principal: User:signer-POOL, write: [cs.results]}]";
    assert_ok(cs_acls_parse(cs_bytes_str(text), "a", a, &l, &err), &err);
    assert_rc(CS_INVALID, cs_acls_format_principals(&l, "User:CN=", a, &err));
    assert_rc(CS_INVALID, cs_acls_format_principals(&l, "CN=NAME", a, &err));
    assert_ok(cs_acls_format_principals(&l, "User:CN=NAME,O=Acme", a, &err), &err);
    assert_true(has(&l, "User:CN=signer-a,O=Acme", "WRITE", "cs.results"));
    assert_false(has(&l, "User:signer-a", "DESCRIBE", "cs."));
}

static void reports_errors_with_line_numbers(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        const char *message;
    } rows[] = {{"topics: []\n", "roles"},
                {"roles:\n  - name: x\n    principal: gateway\n", "line 2"},
                {"roles:\n  - principal: User:x\n    read: cs.events\n", "line 3"},
                {"roles: [a: [\n", "line"}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct cs_err err = {0};
        struct cs_acls l;
        CS_AUTO(cs_arena) a = cs_arena_new(8 << 20);
        assert_rc(CS_INVALID, cs_acls_parse(cs_bytes_str(rows[i].text), "a", a, &l, &err));
        if (strstr(err.msg, rows[i].message) == NULL)
            fail_msg("'%s' does not say '%s'", err.msg, rows[i].message);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(expands_rules_per_pool),
                                       cmocka_unit_test(formats_principals),
                                       cmocka_unit_test(reports_errors_with_line_numbers)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
