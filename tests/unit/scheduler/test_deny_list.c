/* Tests how freezes, thaws, revoked API tokens and policy revisions on cs.config appear in a
 * lease.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "unit/audit/story.h"

#include "base/hex.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "evidence/freeze.h"
#include "evidence/thaw_scope.h"
#include "lease/lease_contents.h"
#include "model/ids.h"
#include "trust/trust.h"

#include <cmocka.h>
#include <string.h>

#define OTHER_PROJECT "55555555-5555-8555-8555-555555555555"

struct world {
    struct story *story;
    struct cs_trust *trust; /* by default, every key of the pool "default" is protected */
    struct deny_list *standing;
    struct cs_arena *a;
    struct cs_signing_key *admins[2];
    bool unsigned_policy; /* the next policy revisions get no administrator's signature */
    uint64_t follows;     /* the revision that the next one names as its predecessor; 0: none */
    unsigned revoked;     /* bit mask of administrators whose key was revoked after all events */
};

static char *text(struct world *w, const char *s)
{
    return cs_arena_strdup(w->a, s);
}

/* Builds a trust registry with two administrators and two pools. "default" requires the given
 * number of administrators' signatures, and "trial" requires none. */
static void make_trust(struct world *w, unsigned administrator_signatures)
{
    struct cs_err err = {0};
    Cs__Trust__Registry r = CS__TRUST__REGISTRY__INIT;
    Cs__Trust__PoolFloor pool = CS__TRUST__POOL_FLOOR__INIT;
    Cs__Trust__PoolFloor trial = CS__TRUST__POOL_FLOOR__INIT;
    Cs__Trust__PoolFloor *pools[] = {&pool, &trial};
    Cs__Trust__Floor floor = CS__TRUST__FLOOR__INIT;
    Cs__Trust__Floor none = CS__TRUST__FLOOR__INIT;
    Cs__Trust__AdministratorKey keys[2];
    Cs__Trust__AdministratorKey *list[] = {&keys[0], &keys[1]};
    struct cs_bytes bytes;
    struct cs_bytes envelope;
    r.environment = text(w, "audit-test");
    r.version = 1;
    floor.administrator_signatures = administrator_signatures;
    pool.pool = text(w, "default");
    pool.floor = &floor;
    trial.pool = text(w, "trial");
    trial.floor = &none;
    r.pool_floors = pools;
    r.n_pool_floors = 2;
    for (size_t i = 0; i < 2; i++) {
        cs__trust__administrator_key__init(&keys[i]);
        keys[i].key_id = text(w, cs_signing_key_id(w->admins[i]));
        keys[i].public_key.data = cs_arena_memdup(w->a, cs_signing_key_public(w->admins[i]), 32);
        keys[i].public_key.len = 32;
        keys[i].name = text(w, i == 0 ? "Ada" : "Bob");
        keys[i].revoked_at_ms = (w->revoked & (1U << i)) != 0 ? 5000 : 0;
    }
    r.administrator_keys = list;
    r.n_administrator_keys = 2;
    assert_ok(cs_message_pack(&r.base, w->a, &bytes, &err), &err);
    const struct cs_payload p = {.type = "cs.trust.Registry", .bytes = bytes};
    assert_ok(cs_envelope_seal(w->story->root, &p, 1, w->a, &envelope, &err), &err);
    cs_trust_free(w->trust);
    assert_ok(cs_trust_parse(cs_bytes_str(w->story->root_text), envelope, &w->trust, &err), &err);
}

static int world_open(void **state)
{
    static struct world w;
    w = (struct world){.story = story_new(1),
                       .standing = deny_list_new(),
                       .a = cs_arena_new(4 << 20),
                       .admins = {cs_signing_key_generate(), cs_signing_key_generate()}};
    make_trust(&w, 1);
    *state = &w;
    return 0;
}

static int world_close(void **state)
{
    struct world *w = *state;
    deny_list_free(w->standing);
    cs_trust_free(w->trust);
    cs_signing_key_free(w->admins[0]);
    cs_signing_key_free(w->admins[1]);
    cs_arena_free(w->a);
    story_free(w->story);
    return 0;
}

/* --- revisions -------------------------------------------------------------------------------- */

struct revision {
    Cs__Config__EntityKind kind;
    const char *id;
    uint64_t revision;
    const ProtobufCMessage *body;
    bool deleted;
    unsigned signers; /* bit mask of the administrators who sign it */
    bool twice;       /* the first administrator signs twice */
};

static void sign(struct world *w, size_t who, Cs__Config__ConfigChanged *m)
{
    Cs__Config__AdministratorSignature *s = cs_arena_alloc(w->a, sizeof(*s));
    uint8_t *sig = cs_arena_alloc(w->a, CS_ED25519_SIGNATURE);
    cs__config__administrator_signature__init(s);
    const bool policy = m->kind == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY;
    cs_revision_sign(w->admins[who], policy ? "SigningPolicy" : "Freeze",
                     cs_bytes(m->body.data, m->body.len), sig);
    s->key_id = text(w, cs_signing_key_id(w->admins[who]));
    s->sig = (ProtobufCBinaryData){.data = sig, .len = CS_ED25519_SIGNATURE};
    m->signatures[m->n_signatures++] = s;
}

static enum cs_rc apply(struct world *w, const struct revision *r, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    Cs__Config__AdministratorSignature *signatures[4];
    struct cs_bytes body;
    assert_ok(cs_message_pack(r->body, w->a, &body, err), err);
    m.header = &h;
    h.occurred_at_ms = 1000;
    m.organization_id = text(w, STORY_ORGANIZATION);
    m.kind = r->kind;
    m.entity_id = text(w, r->id);
    m.revision = r->revision;
    m.deleted = r->deleted;
    m.body.data = cs_arena_memdup(w->a, body.ptr, body.len);
    m.body.len = body.len;
    m.signatures = signatures;
    for (size_t i = 0; i < 2; i++) {
        if ((r->signers & (1U << i)) != 0)
            sign(w, i, &m);
    }
    if (r->twice)
        sign(w, 0, &m);
    return deny_list_apply(w->standing, w->trust, &m, err);
}

/* Sets the digest of the predecessor, assuming that revisions differ only in their number. */
static void name_previous(struct world *w, Cs__Config__SigningPolicy *p)
{
    struct cs_err err = {0};
    struct cs_bytes body;
    Cs__Config__SigningPolicy before = *p;
    if (w->follows == 0)
        return;
    before.revision = w->follows;
    assert_ok(cs_message_pack(&before.base, w->a, &body, &err), &err);
    p->previous_sha256.data = cs_arena_alloc(w->a, 32);
    p->previous_sha256.len = 32;
    cs_sha256(body.ptr, body.len, p->previous_sha256.data);
}

static enum cs_rc put_policy_of(struct world *w, uint64_t revision, const char *project,
                                const char *pool, bool revokes, bool deleted, struct cs_err *err)
{
    Cs__Config__SigningPolicy p = CS__CONFIG__SIGNING_POLICY__INIT;
    p.id = text(w, STORY_POLICY);
    p.organization_id = text(w, STORY_ORGANIZATION);
    p.project_id = text(w, project);
    p.pool = text(w, pool);
    p.key_spki_sha256.data = w->story->spki_sha256;
    p.key_spki_sha256.len = 32;
    p.revokes_older = revokes;
    p.revision = revision;
    name_previous(w, &p);
    const struct revision r = {.kind = CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY,
                               .id = STORY_POLICY,
                               .revision = revision,
                               .body = &p.base,
                               .deleted = deleted,
                               .signers = w->unsigned_policy ? 0 : 3};
    return apply(w, &r, err);
}

static enum cs_rc put_policy(struct world *w, uint64_t revision, bool revokes, bool deleted,
                             struct cs_err *err)
{
    return put_policy_of(w, revision, STORY_PROJECT, "default", revokes, deleted, err);
}

struct target {
    const char *kind;
    const char *id;
};

static const struct target the_policy = {"policy", STORY_POLICY};
static const struct target the_project = {"project", STORY_PROJECT};
static const struct target the_organization = {"organization", STORY_ORGANIZATION};

static char *freeze_id(struct world *w, const struct target *t)
{
    char id[CS_UUID_TEXT];
    cs_entity_id("audit-test", t->kind, STORY_ORGANIZATION, t->id, id);
    return text(w, id);
}

/* Freezes or thaws the target 't', using the freeze ID of 'under'. */
static enum cs_rc put_freeze_of(struct world *w, const struct target *t, const struct target *under,
                                uint64_t revision, bool thawed, unsigned signers, bool twice,
                                struct cs_err *err)
{
    Cs__Config__Freeze f = CS__CONFIG__FREEZE__INIT;
    f.id = freeze_id(w, under);
    f.organization_id = text(w, STORY_ORGANIZATION);
    f.kind = text(w, t->kind);
    f.target = text(w, t->id);
    f.by = text(w, "ada");
    f.reason = text(w, "why");
    f.thawed = thawed;
    f.revision = revision;
    const struct revision r = {.kind = CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE,
                               .id = f.id,
                               .revision = revision,
                               .body = &f.base,
                               .signers = signers,
                               .twice = twice};
    return apply(w, &r, err);
}

/* Freezes (or thaws) the policy. */
static enum cs_rc put_freeze(struct world *w, uint64_t revision, bool thawed, unsigned signers,
                             bool twice, struct cs_err *err)
{
    return put_freeze_of(w, &the_policy, &the_policy, revision, thawed, signers, twice, err);
}

static const Cs__Leases__Lease *lease(struct world *w)
{
    struct cs_err err = {0};
    Cs__Leases__Lease *m = cs_arena_alloc(w->a, sizeof(*m));
    cs__leases__lease__init(m);
    struct lease_contents contents = {0};
    assert_ok(lease_contents_fill(&contents, w->standing, w->a, m, &err), &err);
    return m;
}

/* --- tests ------------------------------------------------------------------------------------ */

static void a_freeze_is_in_the_lease_until_it_is_thawed(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    make_trust(w, 0);
    assert_ok(put_policy(w, 1, false, false, &err), &err);
    assert_ok(put_freeze(w, 1, false, 0, false, &err), &err);
    assert_int_equal(lease(w)->n_freezes, 1);
    assert_string_equal(lease(w)->freezes[0]->target, STORY_POLICY);
    assert_string_equal(lease(w)->freezes[0]->by, "ada");
    assert_ok(put_freeze(w, 2, true, 0, false, &err), &err); /* its key is not protected */
    assert_int_equal(lease(w)->n_freezes, 0);
    assert_ok(put_freeze(w, 1, false, 0, false, &err), &err); /* a replay of an old revision */
    assert_int_equal(lease(w)->n_freezes, 0);
}

static void two_administrators_thaw_a_protected_key(void **state)
{
    static const struct {
        unsigned signers;
        bool twice;
    } too_few[] = {{0, false}, {1, false}, {2, false}, {1, true}};
    struct world *w = *state;
    struct cs_err err = {0};
    assert_ok(put_policy(w, 1, false, false, &err), &err);
    assert_ok(put_freeze(w, 1, false, 0, false, &err), &err);
    for (size_t i = 0; i < sizeof(too_few) / sizeof(too_few[0]); i++) {
        assert_rc(CS_DENIED, put_freeze(w, 2, true, too_few[i].signers, too_few[i].twice, &err));
        assert_string_equal(err.code, "freeze.signatures");
        assert_int_equal(lease(w)->n_freezes, 1);
    }
    assert_ok(put_freeze(w, 2, true, 3, false, &err), &err);
    assert_int_equal(lease(w)->n_freezes, 0);
}

/* The gateway, the notifier and the audit keep the keys of all organizations in one list. */
static void protected_key_of_another_organization_adds_no_signatures(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct cs_thaw_scope *reach = NULL;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    Cs__Config__SigningPolicy p = CS__CONFIG__SIGNING_POLICY__INIT;
    Cs__Config__Freeze f = CS__CONFIG__FREEZE__INIT;
    make_trust(w, 0);
    m.header = &h;
    m.entity_id = p.id = f.target = text(w, STORY_POLICY);
    m.organization_id = p.organization_id = f.organization_id = text(w, STORY_ORGANIZATION);
    p.pool = text(w, "default");
    f.kind = text(w, "policy");
    assert_ok(cs_thaw_scope_add(&reach, w->trust, &m, &p, &err), &err);
    make_trust(w, 1);
    assert_int_equal(cs_freeze_signatures(w->trust, reach, &f), CS_THAW_SIGNATURES);
    f.organization_id = text(w, OTHER_PROJECT);
    assert_int_equal(cs_freeze_signatures(w->trust, reach, &f), 0);
    cs_thaw_scope_free(reach);
}

static void pool_of_the_policies_decides_who_thaws_a_key(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    char digest[2 * CS_SHA256_SIZE + 1];
    const struct target key = {"key", digest};
    cs_hex_encode(w->story->spki_sha256, CS_SHA256_SIZE, digest);
    /* No policy names the pool yet, and one of the two pools is protected. */
    assert_ok(put_freeze_of(w, &key, &key, 1, false, 0, false, &err), &err);
    assert_rc(CS_DENIED, put_freeze_of(w, &key, &key, 2, true, 0, false, &err));
    assert_ok(put_policy_of(w, 1, STORY_PROJECT, "trial", false, false, &err), &err);
    assert_ok(put_freeze_of(w, &key, &key, 3, true, 0, false, &err), &err);
    assert_int_equal(lease(w)->n_freezes, 0);
    /* Once a protected pool has used the key, a later revision cannot undo that. */
    assert_ok(put_policy_of(w, 2, STORY_PROJECT, "default", false, false, &err), &err);
    assert_ok(put_policy_of(w, 3, STORY_PROJECT, "trial", false, false, &err), &err);
    assert_ok(put_freeze_of(w, &key, &key, 4, false, 0, false, &err), &err);
    assert_rc(CS_DENIED, put_freeze_of(w, &key, &key, 5, true, 1, false, &err));
    assert_int_equal(lease(w)->n_freezes, 1);
    assert_ok(put_freeze_of(w, &key, &key, 6, true, 3, false, &err), &err);
}

static void unused_key_needs_no_signatures_if_all_pools_are_standard(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    char digest[2 * CS_SHA256_SIZE + 1];
    const struct target key = {"key", digest};
    cs_hex_encode(w->story->spki_sha256, CS_SHA256_SIZE, digest);
    make_trust(w, 0);
    assert_ok(put_freeze_of(w, &key, &key, 1, false, 0, false, &err), &err);
    assert_ok(put_freeze_of(w, &key, &key, 2, true, 0, false, &err), &err);
    assert_int_equal(lease(w)->n_freezes, 0);
}

static void rejects_empty_freeze(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Config__Freeze f = CS__CONFIG__FREEZE__INIT;
    const struct revision r = {.kind = CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE,
                               .id = STORY_POLICY,
                               .revision = 1,
                               .body = &f.base};
    assert_rc(CS_INVALID, apply(w, &r, &err));
    assert_string_equal(err.code, "freeze.malformed");
    assert_int_equal(lease(w)->n_freezes, 0);
}

/* An attacker with the gateway's key moves the policy to an unprotected key and another project,
 * and then tries to lift the freeze. */
static void moved_policy_stays_protected(void **state)
{
    static const struct target *const targets[] = {&the_policy, &the_project, &the_organization};
    struct world *w = *state;
    struct cs_err err = {0};
    assert_ok(put_policy(w, 1, false, false, &err), &err);
    for (size_t i = 0; i < 3; i++)
        assert_ok(put_freeze_of(w, targets[i], targets[i], 1, false, 0, false, &err), &err);
    assert_ok(put_policy_of(w, 2, OTHER_PROJECT, "trial", false, false, &err), &err);
    for (size_t i = 0; i < 3; i++) {
        assert_rc(CS_DENIED, put_freeze_of(w, targets[i], targets[i], 2, true, 1, false, &err));
        assert_string_equal(err.code, "freeze.signatures");
    }
    assert_int_equal(lease(w)->n_freezes, 3);
    for (size_t i = 0; i < 3; i++)
        assert_ok(put_freeze_of(w, targets[i], targets[i], 2, true, 3, false, &err), &err);
    assert_int_equal(lease(w)->n_freezes, 0);
}

/* A revision that lacks the required signatures never takes effect, so its key does not make the
 * policy protected. */
static void unsigned_revision_adds_no_protection(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    assert_ok(put_policy_of(w, 1, STORY_PROJECT, "trial", false, false, &err), &err);
    w->unsigned_policy = true;
    assert_ok(put_policy_of(w, 2, STORY_PROJECT, "default", false, false, &err), &err);
    assert_ok(put_freeze(w, 1, false, 0, false, &err), &err);
    assert_ok(put_freeze(w, 2, true, 0, false, &err), &err);
    assert_int_equal(lease(w)->n_freezes, 0);
}

/* Otherwise a freeze of another target could lift a freeze by reusing its ID. */
static void a_freeze_has_the_id_of_its_target(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    assert_ok(put_policy(w, 1, false, false, &err), &err);
    assert_ok(put_freeze(w, 1, false, 0, false, &err), &err);
    assert_rc(CS_INVALID, put_freeze_of(w, &the_project, &the_policy, 2, false, 0, false, &err));
    assert_string_equal(err.code, "freeze.malformed");
    assert_int_equal(lease(w)->n_freezes, 1);
    assert_string_equal(lease(w)->freezes[0]->target, STORY_POLICY);
}

static void rejects_backdated_thaw_by_revoked_key(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    w->revoked = 2;
    make_trust(w, 1);
    assert_ok(put_policy(w, 1, false, false, &err), &err);
    assert_ok(put_freeze(w, 1, false, 0, false, &err), &err);
    assert_rc(CS_DENIED, put_freeze(w, 2, true, 3, false, &err));
    assert_string_equal(err.code, "freeze.signatures");
    assert_int_equal(lease(w)->n_freezes, 1);
}

static void early_thaw_does_not_block_later_freeze(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    assert_ok(put_policy(w, 1, false, false, &err), &err);
    assert_ok(put_freeze(w, UINT64_MAX, true, 0, false, &err), &err);
    assert_ok(put_freeze(w, 1, false, 0, false, &err), &err);
    assert_int_equal(lease(w)->n_freezes, 1);
}

static void lists_revoked_revisions_and_deleted_policies(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    assert_ok(put_policy(w, 1, false, false, &err), &err);
    assert_ok(put_policy(w, 2, false, false, &err), &err);
    assert_int_equal(lease(w)->n_revoked_policies, 0);
    assert_ok(put_policy(w, 3, true, false, &err), &err);
    assert_int_equal(lease(w)->n_revoked_policies, 1);
    assert_int_equal(lease(w)->revoked_policies[0]->below, 3);
    assert_ok(put_policy(w, 4, false, false, &err), &err); /* revokes nothing more */
    assert_int_equal(lease(w)->revoked_policies[0]->below, 3);
    assert_ok(put_policy(w, 5, false, true, &err), &err);
    assert_int_equal(lease(w)->revoked_policies[0]->below, 6);
}

static void denies_revision_with_wrong_predecessor(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    assert_ok(put_policy(w, 1, false, false, &err), &err);
    w->follows = 1;
    assert_ok(put_policy(w, 2, false, false, &err), &err);
    assert_int_equal(lease(w)->n_revoked_policies, 0);
    assert_rc(CS_DENIED,
              put_policy(w, 3, true, false, &err)); /* names 1 as its predecessor, but follows 2 */
    assert_string_equal(err.code, "policy.misplaced");
    const Cs__Leases__Lease *l = lease(w);
    assert_int_equal(l->n_revoked_policies, 1);
    assert_int_equal(l->revoked_policies[0]->misplaced, 3);
    assert_int_equal(l->revoked_policies[0]->below, 0); /* and revokes nothing */
}

static void lists_revoked_tokens(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Config__Token t = CS__CONFIG__TOKEN__INIT;
    struct revision r = {.kind = CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN,
                         .id = STORY_TOKEN,
                         .revision = 1,
                         .body = &t.base};
    assert_ok(apply(w, &r, &err), &err);
    assert_int_equal(lease(w)->revoked_tokens.len, 0);
    t.revoked = true;
    for (r.revision = 2; r.revision < 4; r.revision++)
        assert_ok(apply(w, &r, &err), &err);
    assert_int_equal(lease(w)->revoked_tokens.len, 16);
    assert_int_equal(lease(w)->revoked_tokens.data[6], 0x84);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_open, world_close)
    const struct CMUnitTest tests[] = {
        TEST(a_freeze_is_in_the_lease_until_it_is_thawed),
        TEST(two_administrators_thaw_a_protected_key),
        TEST(pool_of_the_policies_decides_who_thaws_a_key),
        TEST(unused_key_needs_no_signatures_if_all_pools_are_standard),
        TEST(protected_key_of_another_organization_adds_no_signatures),
        TEST(rejects_empty_freeze),
        TEST(moved_policy_stays_protected),
        TEST(unsigned_revision_adds_no_protection),
        TEST(a_freeze_has_the_id_of_its_target),
        TEST(early_thaw_does_not_block_later_freeze),
        TEST(rejects_backdated_thaw_by_revoked_key),
        TEST(lists_revoked_revisions_and_deleted_policies),
        TEST(denies_revision_with_wrong_predecessor),
        TEST(lists_revoked_tokens),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
