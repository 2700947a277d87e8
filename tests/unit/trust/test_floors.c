/* Tests that a minimum key policy (floor) that requires two administrators cannot be lowered
 * without them, even with the root key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "registry.h"

#include "codec/envelope.h"
#include "codec/field.h"
#include "trust/floors.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

enum { ADA, GRACE, STRANGER, ELSEWHERE, PEOPLE, NOBODY };

/* The successor of a version 1 registry in which the key "release" and the pool "hsm" require
 * two administrators. */
struct next {
    struct registry *t;
    struct cs_signing_key *people[PEOPLE];
    struct cs_trust *before;
    Cs__Trust__KeyFloor key;
    Cs__Trust__KeyFloor other; /* for a key that had no floor */
    Cs__Trust__PoolFloor pool;
    Cs__Trust__KeyFloor *keys[2];
    Cs__Trust__Floor strict;
    Cs__Trust__Floor low;
    Cs__Trust__FloorSignature signatures[2];
    Cs__Trust__FloorSignature *list[2];
    uint8_t sigs[2][CS_ED25519_SIGNATURE];
};

static struct cs_trust *sealed(struct next *n)
{
    struct cs_err err = {0};
    struct cs_trust *out = NULL;
    registry_write(n->t);
    assert_ok(cs_trust_load(n->t->root_path, n->t->path, &out, &err), &err);
    return out;
}

static struct next *begin(bool guards)
{
    static struct next n;
    static const char *const names[] = {"Ada", "Grace", "Stranger", "Elsewhere"};
    static uint8_t spki[2][32] = {{1}, {2}};
    n = (struct next){.t = registry_new()};
    for (size_t i = 0; i < PEOPLE; i++) {
        n.people[i] = cs_signing_key_generate();
        if (i != STRANGER)
            registry_administrator(n.t, n.people[i], names[i], i == ELSEWHERE ? "other" : "acme");
    }
    cs__trust__floor__init(&n.strict);
    n.strict.min_quorum = 2;
    n.strict.administrator_signatures = 2;
    n.low = n.strict;
    n.low.min_quorum = 1;
    cs__trust__key_floor__init(&n.key);
    n.other = n.key;
    n.key.spki_sha256 = cs_field_data(cs_bytes(spki[0], 32));
    n.other.spki_sha256 = cs_field_data(cs_bytes(spki[1], 32));
    n.key.organization_id = n.other.organization_id = cs_field_text("acme");
    n.key.label = cs_field_text("release");
    n.key.floor = n.other.floor = &n.strict;
    cs__trust__pool_floor__init(&n.pool);
    n.pool.pool = cs_field_text("hsm");
    n.pool.floor = &n.strict;
    n.keys[0] = &n.key;
    n.keys[1] = &n.other;
    n.t->r.key_floors = n.keys;
    n.t->r.n_key_floors = 1;
    n.t->floors[0] = &n.pool;
    n.t->r.n_pool_floors = 1;
    n.t->r.guards_floors = guards;
    n.before = sealed(&n);
    return &n;
}

static void end(struct next *n)
{
    cs_trust_free(n->before);
    for (size_t i = 0; i < PEOPLE; i++)
        cs_signing_key_free(n->people[i]);
    registry_free(n->t);
}

/* Has these two people sign the key's floor for that registry version. */
static void sign(struct next *n, uint64_t version, int first, int second)
{
    const int who[] = {first, second};
    struct cs_err err = {0};
    struct cs_bytes body;
    Cs__Trust__FloorChange c = CS__TRUST__FLOOR_CHANGE__INIT;
    c.environment = cs_field_text("unit");
    assert_ok(cs_floor_change_set_key(&c, &n->t->r, &n->key, n->t->a, &err), &err);
    c.floor = n->key.floor;
    c.floor->changed_in = version;
    c.floor->signatures = n->list;
    assert_ok(cs_floor_body(&c, n->t->a, &body, &err), &err);
    for (size_t i = 0; i < 2 && who[i] != NOBODY; i++) {
        const struct cs_signing_key *key = n->people[who[i]];
        cs_revision_sign(key, CS_FLOOR_KIND, body, n->sigs[i]);
        cs__trust__floor_signature__init(&n->signatures[i]);
        n->signatures[i].key_id = cs_field_text(cs_signing_key_id(key));
        n->signatures[i].sig = cs_field_data(cs_bytes(n->sigs[i], CS_ED25519_SIGNATURE));
        n->list[i] = &n->signatures[i];
        c.floor->n_signatures = i + 1;
    }
}

static void follows(struct next *n, bool wanted, const char *what)
{
    struct cs_err err = {0};
    struct cs_trust *next = sealed(n);
    const enum cs_rc rc = cs_trust_follows(n->before, next, &err);
    cs_trust_free(next);
    if (rc != (wanted ? CS_OK : CS_DENIED) ||
        (!wanted && strcmp(err.code, "trust.floor_signatures") != 0))
        fail_msg("%s: %d %s %s", what, rc, err.code, err.msg);
    end(n);
}

static void lowering_needs_two_administrators(void **state)
{
    static const struct {
        const char *what;
        int first;
        int second;
        uint64_t version;
        bool follows;
    } rows[] = {{"nobody signed", NOBODY, NOBODY, 2, false},
                {"one signed", ADA, NOBODY, 2, false},
                {"one signed twice", ADA, ADA, 2, false},
                {"a stranger signed", ADA, STRANGER, 2, false},
                {"another organisation's signed", ADA, ELSEWHERE, 2, false},
                {"signed for the version before", ADA, GRACE, 1, false},
                {"signed for a later version", ADA, GRACE, 3, false},
                {"both signed", ADA, GRACE, 2, true}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct next *n = begin(true);
        n->key.floor = &n->low;
        sign(n, rows[i].version, rows[i].first, rows[i].second);
        follows(n, rows[i].follows, rows[i].what);
    }
}

static void rejects_floor_changed_after_signing(void **state)
{
    (void)state;
    struct next *n = begin(true);
    n->key.floor = &n->low;
    sign(n, 2, ADA, GRACE);
    n->low.hash_signing_allowed = true;
    follows(n, false, "another floor than they signed");
}

static void rejects_indirect_lowering(void **state)
{
    (void)state;
    struct next *n = begin(true);
    n->t->r.n_key_floors = 0;
    follows(n, false, "the key's floor is gone, and its pool's would hold");
    n = begin(true);
    n->key.organization_id = cs_field_text("other");
    follows(n, false, "another organisation gets the key");
    n = begin(true);
    n->pool.floor = &n->low;
    follows(n, false, "the pool's floor");
    n = begin(true);
    n->t->r.n_key_floors = 2;
    n->other.floor = &n->low;
    follows(n, false, "a key gets a lower floor than its pool's");
    n = begin(true);
    n->t->r.guards_floors = false;
    follows(n, false, "floors are guarded no more");
}

static void sharing_a_guarded_key_needs_its_administrators(void **state)
{
    (void)state;
    for (int signed_by_both = 0; signed_by_both < 2; signed_by_both++) {
        struct next *n = begin(true);
        char *owners[] = {cs_field_text("acme"), cs_field_text("other")};
        Cs__Trust__KeyAssignment assignment = CS__TRUST__KEY_ASSIGNMENT__INIT;
        Cs__Trust__KeyAssignment *list[] = {&assignment};
        assignment.spki_sha256 = n->key.spki_sha256;
        assignment.organization_ids = owners;
        assignment.n_organization_ids = 2;
        sign(n, 2, ADA, GRACE); /* these signatures do not cover the new owner */
        n->t->r.key_assignments = list;
        n->t->r.n_key_assignments = 1;
        if (signed_by_both)
            sign(n, 2, ADA, GRACE);
        follows(n, signed_by_both, "the key is shared");
    }
}

static void root_key_suffices_for_other_changes(void **state)
{
    (void)state;
    struct next *n = begin(true);
    n->strict.min_quorum = 3;
    follows(n, true, "a higher floor");
    n = begin(true);
    n->t->r.n_key_floors = 2;
    follows(n, true, "a new key with the same floor");
    n = begin(false);
    n->key.floor = &n->low;
    follows(n, true, "a registry from before floors were guarded");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lowering_needs_two_administrators),
        cmocka_unit_test(rejects_floor_changed_after_signing),
        cmocka_unit_test(rejects_indirect_lowering),
        cmocka_unit_test(sharing_a_guarded_key_needs_its_administrators),
        cmocka_unit_test(root_key_suffices_for_other_changes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
