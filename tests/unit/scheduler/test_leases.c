/* Sends configuration revisions through the scheduler's lease builder, seals the lease, and checks
 * signing scopes against it with keyd's code. SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "unit/audit/story.h"

#include "base/str.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "keyd/keyd_lease.h"
#include "lease/lease_contents.h"
#include "model/ids.h"

#include <cmocka.h>
#include <string.h>

enum { CROWDED = 1, OTHER = 2, TOKENS = 10000, FREEZES = 1000, HUGE_ID = 1000000 };

struct world {
    struct story *story;
    struct cs_trust *trust; /* no key is protected unless a policy names an unknown pool */
    struct deny_list *standing;
    struct lease_contents contents;
    struct cs_arena *a;
    const Cs__Leases__Lease *lease; /* as keyd parses it */
    uint64_t revision;
    char reason[201];
};

static int world_open(void **state)
{
    static struct world w;
    struct cs_err err = {0};
    w = (struct world){
        .story = story_new(0), .standing = deny_list_new(), .a = cs_arena_new(64 << 20)};
    memset(w.reason, 'r', sizeof(w.reason) - 1); /* the longest reason that the gateway accepts */
    assert_ok(cs_trust_parse(cs_bytes_str(w.story->root_text), w.story->registry, &w.trust, &err),
              &err);
    *state = &w;
    return 0;
}

static int world_close(void **state)
{
    struct world *w = *state;
    lease_contents_done(&w->contents);
    deny_list_free(w->standing);
    cs_trust_free(w->trust);
    cs_arena_free(w->a);
    story_free(w->story);
    return 0;
}

static void make_id(unsigned kind, unsigned n, char out[CS_UUID_TEXT])
{
    assert_int_equal(cs_strf(out, CS_UUID_TEXT, NULL, "%08x-0000-8000-8000-%012x", kind, n), CS_OK);
}

/* Scopes with the same number differ only in their organization, even in their ids. */
static struct cs_scope scope_of(unsigned organization, unsigned n)
{
    struct cs_scope s = {.policy_revision = 1};
    make_id(1, organization, s.organization_id);
    make_id(2, n, s.project_id);
    make_id(3, n, s.policy_id);
    make_id(4, n, s.token_id);
    assert_int_equal(cs_strf(s.key, sizeof(s.key), NULL, "%064x", n), CS_OK);
    return s;
}

static enum cs_rc apply(struct world *w, const struct cs_scope *s, Cs__Config__EntityKind kind,
                        const char *id, const ProtobufCMessage *body)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    struct cs_bytes bytes;
    struct cs_err err = {0};
    assert_ok(cs_message_pack(body, w->a, &bytes, &err), &err);
    h.occurred_at_ms = w->story->now_ms;
    m.header = &h;
    m.organization_id = cs_field_text(s->organization_id);
    m.kind = kind;
    m.entity_id = cs_field_text(id);
    m.revision = w->revision;
    m.body = cs_field_data(bytes);
    return deny_list_apply(w->standing, w->trust, &m, &err);
}

static void set_token(struct world *w, const struct cs_scope *s, bool revoked)
{
    Cs__Config__Token t = CS__CONFIG__TOKEN__INIT;
    t.revoked = revoked;
    w->revision++;
    assert_int_equal(apply(w, s, CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN, s->token_id, &t.base),
                     CS_OK);
}

/* Adds a revision that revokes the older ones. */
static void revoke_policy(struct world *w, const struct cs_scope *s)
{
    Cs__Config__SigningPolicy p = CS__CONFIG__SIGNING_POLICY__INIT;
    p.id = cs_field_text(s->policy_id);
    p.organization_id = cs_field_text(s->organization_id);
    p.project_id = cs_field_text(s->project_id);
    p.pool = cs_field_text("default");
    p.key_spki_sha256 = cs_field_data(cs_bytes(w->story->spki_sha256, 32));
    p.revokes_older = true;
    p.revision = w->revision += 2;
    assert_int_equal(
        apply(w, s, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, s->policy_id, &p.base), CS_OK);
}

static void set_freeze(struct world *w, const struct cs_scope *s, const char *kind, bool frozen)
{
    Cs__Config__Freeze f = CS__CONFIG__FREEZE__INIT;
    char id[CS_UUID_TEXT];
    f.kind = cs_field_text(kind);
    f.target = cs_field_text(cs_scope_target(s, kind));
    f.organization_id = cs_field_text(s->organization_id);
    cs_entity_id(cs_trust_environment(w->trust), kind, f.organization_id, f.target, id);
    f.id = id;
    f.by = cs_field_text("ada");
    f.reason = w->reason;
    f.thawed = !frozen;
    f.revision = ++w->revision;
    assert_int_equal(apply(w, s, CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE, id, &f.base), CS_OK);
}

static void report_in_use(struct world *w, const struct cs_scope *s)
{
    struct cs_err err = {0};
    assert_ok(lease_contents_add_scope(&w->contents, s, &err), &err);
}

/* Sealing fails the test if the lease does not fit into one record. */
static void issue_lease(struct world *w)
{
    struct cs_err err = {0};
    Cs__Leases__Lease m = CS__LEASES__LEASE__INIT;
    ProtobufCMessage *parsed = NULL;
    assert_ok(lease_contents_fill(&w->contents, w->standing, w->a, &m, &err), &err);
    const struct cs_bytes envelope = story_lease(w->story, STORY_SCHEDULER, &m, 1000);
    assert_in_range(envelope.len, 1, CS_MESSAGE_MAX);
    assert_ok(cs_envelope_stored(envelope, &cs__leases__lease__descriptor, w->a, &parsed, &err),
              &err);
    w->lease = (const Cs__Leases__Lease *)parsed;
}

/* Asserts keyd's error code for the scope. An empty code means that keyd signs. */
static void expect(const struct world *w, struct cs_scope s, const char *code)
{
    struct cs_err err = {0};
    const enum cs_rc rc = keyd_lease_check_scope(w->lease, &s, &err);
    assert_string_equal(err.code, code);
    assert_int_equal(rc, code[0] == '\0' ? CS_OK : strstr(code, "revoked") ? CS_INVALID : CS_RETRY);
}

/* This is the rule by which keyd 0.2.0 reads a freeze. */
static bool released_keyd_holds(const struct world *w, struct cs_scope s)
{
    for (size_t i = 0; i < w->lease->n_freezes; i++) {
        const char *target = cs_scope_target(&s, w->lease->freezes[i]->kind);
        if (target == NULL || strcmp(target, w->lease->freezes[i]->target) == 0)
            return true;
    }
    return false;
}

/* Scopes below TOKENS get a revoked token, and the next FREEZES scopes get a freeze. */
static void crowd(struct world *w)
{
    for (unsigned n = 0; n < TOKENS + FREEZES; n++) {
        const struct cs_scope s = scope_of(CROWDED, n);
        if (n < TOKENS)
            set_token(w, &s, true);
        else
            set_freeze(w, &s, cs_scope_freeze_kinds[1 + n % 4], true);
    }
}

static void freeze_covers_only_its_organization(void **state)
{
    struct world *w = *state;
    for (unsigned n = 0; n < CS_SCOPE_FREEZE_KINDS; n++) {
        const struct cs_scope s = scope_of(10 + n, n);
        set_freeze(w, &s, cs_scope_freeze_kinds[n], true);
        issue_lease(w);
        expect(w, s, "keys.frozen");
        expect(w, scope_of(OTHER, n), "");
    }
}

static void each_organization_lifts_only_its_own_freeze(void **state)
{
    struct world *w = *state;
    const struct cs_scope first = scope_of(1, 7);
    const struct cs_scope second = scope_of(2, 7);
    set_freeze(w, &first, "policy", true);
    set_freeze(w, &second, "policy", true);
    set_freeze(w, &first, "policy", false);
    issue_lease(w);
    expect(w, first, "");
    expect(w, second, "keys.frozen");
    assert_null(deny_list_find(w->standing, &first));
    assert_non_null(deny_list_find(w->standing, &second));
}

static void revocation_covers_only_its_organization(void **state)
{
    struct world *w = *state;
    const struct cs_scope token = scope_of(1, 7);
    const struct cs_scope policy = scope_of(1, 8);
    const struct cs_scope same_token = scope_of(2, 7);
    const struct cs_scope own_token = scope_of(2, 9);
    set_token(w, &token, true);
    revoke_policy(w, &policy);
    set_token(w, &same_token,
              false); /* a newer revision in another organization restores nothing */
    set_token(w, &own_token, true);
    issue_lease(w);
    expect(w, token, "keys.token_revoked");
    expect(w, policy, "keys.policy_revoked");
    expect(w, own_token, "keys.token_revoked");
    expect(w, same_token, "");
    expect(w, scope_of(2, 8), "");
    expect(w, scope_of(1, 9), "");
}

static void entries_of_a_released_scheduler_cover_every_organization(void **state)
{
    struct world *w = *state;
    const struct cs_scope frozen = scope_of(1, 7);
    const struct cs_scope revoked = scope_of(1, 8);
    set_freeze(w, &frozen, "key", true);
    set_token(w, &revoked, true);
    issue_lease(w);
    Cs__Leases__Lease old = *w->lease;
    old.freezes[0]->organization_id = cs_field_text("");
    old.n_token_ranges = 0;
    w->lease = &old;
    expect(w, scope_of(2, 7), "keys.frozen");
    expect(w, scope_of(2, 8), "keys.token_revoked");
    w->lease = NULL;
}

static void crowded_organization_does_not_affect_another(void **state)
{
    struct world *w = *state;
    const struct cs_scope revoked = scope_of(OTHER, 5);
    crowd(w);
    set_token(w, &revoked, true);
    issue_lease(w);
    expect(w, scope_of(OTHER, 1), "");
    expect(w, scope_of(OTHER, TOKENS), "");
    expect(w, revoked, "keys.token_revoked");
    assert_false(lease_contents_needs_scopes(&w->contents, revoked.organization_id));
    assert_false(released_keyd_holds(w, scope_of(OTHER, 1)));
    assert_true(released_keyd_holds(w, scope_of(CROWDED, 1)));
}

static void crowded_organization_signs_with_what_is_unaffected(void **state)
{
    struct world *w = *state;
    const struct cs_scope good = scope_of(CROWDED, HUGE_ID);
    crowd(w);
    issue_lease(w);
    expect(w, good, "keys.no_lease");
    report_in_use(w, &good);
    for (int i = 0; i < 30; i++) /* it stays allowed while it is idle */
        issue_lease(w);
    expect(w, good, "");
    set_freeze(w, &good, "project", true);
    report_in_use(w, &good);
    issue_lease(w);
    expect(w, good, "keys.frozen");
    set_freeze(w, &good, "project", false);
    issue_lease(w);
    expect(w, good, "");
    revoke_policy(w, &good);
    issue_lease(w);
    expect(w, good, "keys.policy_revoked");
}

static void crowded_organization_loses_no_restriction(void **state)
{
    enum { STEP = 40 };
    struct world *w = *state;
    crowd(w);
    issue_lease(w);
    for (unsigned n = 0; n < TOKENS + FREEZES; n++)
        expect(w, scope_of(CROWDED, n), "keys.no_lease");
    for (unsigned from = TOKENS - 10 * STEP; from < TOKENS + 10 * STEP; from += STEP) {
        for (unsigned n = from; n < from + STEP; n++) {
            const struct cs_scope s = scope_of(CROWDED, n);
            report_in_use(w, &s);
        }
        issue_lease(w);
        for (unsigned n = from; n < from + STEP; n++)
            expect(w, scope_of(CROWDED, n), n < TOKENS ? "keys.token_revoked" : "keys.frozen");
    }
}

static void crowded_organizations_share_the_scopes(void **state)
{
    struct world *w = *state;
    const struct cs_scope good = scope_of(OTHER, HUGE_ID);
    crowd(w);
    for (unsigned n = 0; n < 3000; n++) {
        const struct cs_scope s = scope_of(OTHER, n);
        set_token(w, &s, true);
    }
    report_in_use(w, &good);
    issue_lease(w);
    for (unsigned n = TOKENS; n < TOKENS + 3 * FREEZES; n++) {
        const struct cs_scope s = scope_of(CROWDED, n);
        report_in_use(w, &s);
    }
    issue_lease(w);
    expect(w, good, "");
}

/* On the way, the lists, the placeholders and the scopes are all full at the same time. */
static void lease_fits_for_any_number_of_organizations(void **state)
{
    struct world *w = *state;
    const struct cs_scope good = scope_of(HUGE_ID, 1);
    for (unsigned organization = 1; organization <= 120; organization++) {
        for (unsigned n = 0; n < 10; n++) {
            const struct cs_scope s = scope_of(organization, n);
            if (n % 2 == 0)
                set_freeze(w, &s, "key", true);
            else
                revoke_policy(w, &s);
            report_in_use(w, &s);
        }
        issue_lease(w);
    }
    assert_true(w->contents.all_unlisted);
    assert_true(released_keyd_holds(w, good));
    expect(w, scope_of(120, 10), "keys.no_lease");
    report_in_use(w, &good);
    issue_lease(w);
    expect(w, good, "");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_open, world_close)
    const struct CMUnitTest tests[] = {
        TEST(freeze_covers_only_its_organization),
        TEST(each_organization_lifts_only_its_own_freeze),
        TEST(revocation_covers_only_its_organization),
        TEST(entries_of_a_released_scheduler_cover_every_organization),
        TEST(crowded_organization_does_not_affect_another),
        TEST(crowded_organization_signs_with_what_is_unaffected),
        TEST(crowded_organization_loses_no_restriction),
        TEST(crowded_organizations_share_the_scopes),
        TEST(lease_fits_for_any_number_of_organizations),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
