/* Tests which signatures on a revision are counted: those of valid administrator keys of the
 * organization, once per person.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/field.h"
#include "harness/harness.h"
#include "registry.h"

#include "base/clock.h"
#include "codec/envelope.h"
#include "evidence/evidence.h"

#include "proto/config.pb-c.h"

#include <cmocka.h>
#include <string.h>

enum { ADA, GRACE, SECOND_OF_ADA, ELSEWHERE, STRANGER, KEYS };
static const char ours[] = "0aaaaaaa-0000-8000-8000-000000000001";
static const char theirs[] = "0aaaaaaa-0000-8000-8000-000000000002";

struct set {
    struct registry *t;
    struct cs_signing_key *keys[KEYS];
    Cs__Trust__AdministratorKey *ada;
    Cs__Trust__Floor floor;
    Cs__Trust__PoolFloor pool;
    Cs__Config__ConfigChanged cc;
    Cs__Common__Header header;
    Cs__Config__AdministratorSignature sigs[8];
    Cs__Config__AdministratorSignature *list[8];
    uint8_t bytes[8][CS_ED25519_SIGNATURE];
    char ids[8][CS_KEY_ID];
    Cs__Config__SigningPolicy policy;
    struct cs_trust *trust;
};

static struct set *begin(void)
{
    static struct set s;
    static uint8_t body[] = "the exact bytes of a policy";
    static uint8_t spki[32] = {0xab, 0xcd, 1, 2, 3, 4, 5, 6};
    memset(&s, 0, sizeof(s));
    s.t = registry_new();
    for (size_t i = 0; i < KEYS; i++)
        s.keys[i] = cs_signing_key_generate();
    s.ada = registry_administrator(s.t, s.keys[ADA], "ada", ours);
    registry_administrator(s.t, s.keys[GRACE], "grace", "");
    registry_administrator(s.t, s.keys[SECOND_OF_ADA], "ada", ours);
    registry_administrator(s.t, s.keys[ELSEWHERE], "eve", theirs);
    cs__trust__floor__init(&s.floor);
    s.floor.administrator_signatures = 2;
    cs__trust__pool_floor__init(&s.pool);
    s.pool.pool = cs_field_text("default");
    s.pool.floor = &s.floor;
    s.t->floors[0] = &s.pool;
    s.t->r.n_pool_floors = 1;
    cs__config__config_changed__init(&s.cc);
    s.cc.organization_id = cs_field_text(ours);
    s.cc.revision = 4;
    s.cc.body = (ProtobufCBinaryData){.data = body, .len = sizeof(body)};
    s.cc.signatures = s.list;
    cs__config__signing_policy__init(&s.policy);
    s.policy.slug = cs_field_text("release-signing");
    s.policy.pool = cs_field_text("default");
    s.policy.key_spki_sha256 = (ProtobufCBinaryData){.data = spki, .len = sizeof(spki)};
    return &s;
}

static void end(struct set *s)
{
    cs_trust_free(s->trust);
    for (size_t i = 0; i < KEYS; i++)
        cs_signing_key_free(s->keys[i]);
    registry_free(s->t);
}

static const struct cs_trust *trust(struct set *s)
{
    struct cs_err err = {0};
    registry_write(s->t);
    cs_trust_free(s->trust);
    assert_ok(cs_trust_load(s->t->root_path, s->t->path, &s->trust, &err), &err);
    return s->trust;
}

static void sign_as(struct set *s, size_t who, const char *kind)
{
    const size_t n = s->cc.n_signatures++;
    cs_revision_sign(s->keys[who], kind, cs_bytes(s->cc.body.data, s->cc.body.len), s->bytes[n]);
    memcpy(s->ids[n], cs_signing_key_id(s->keys[who]), CS_KEY_ID);
    cs__config__administrator_signature__init(&s->sigs[n]);
    s->sigs[n].key_id = s->ids[n];
    s->sigs[n].sig = (ProtobufCBinaryData){.data = s->bytes[n], .len = CS_ED25519_SIGNATURE};
    s->list[n] = &s->sigs[n];
}

static unsigned count(struct set *s, char names[CS_ADMINISTRATOR_NAMES])
{
    return cs_evidence_administrators(trust(s), "SigningPolicy", &s->cc, cs_now_ms(), names);
}

static void counts_two_administrators(void **state)
{
    (void)state;
    char names[CS_ADMINISTRATOR_NAMES];
    struct set *s = begin();
    assert_int_equal(count(s, names), 0);
    assert_string_equal(names, "");
    sign_as(s, ADA, "SigningPolicy");
    sign_as(s, GRACE, "SigningPolicy");
    assert_int_equal(count(s, names), 2);
    assert_string_equal(names, "ada, grace");
    end(s);
}

static void counts_each_person_once(void **state)
{
    (void)state;
    struct set *s = begin();
    sign_as(s, ADA, "SigningPolicy");
    sign_as(s, ADA, "SigningPolicy");
    assert_int_equal(count(s, NULL), 1);
    sign_as(s, SECOND_OF_ADA, "SigningPolicy"); /* her second key is still one person */
    assert_int_equal(count(s, NULL), 1);
    end(s);
}

static void ignores_foreign_and_invalid_signatures(void **state)
{
    (void)state;
    struct set *s = begin();
    sign_as(s, ELSEWHERE, "SigningPolicy");
    sign_as(s, STRANGER, "SigningPolicy");
    sign_as(s, GRACE, "Freeze"); /* signs another kind of revision */
    sign_as(s, ADA, "SigningPolicy");
    s->bytes[3][5] ^= 1;
    assert_int_equal(count(s, NULL), 0);
    end(s);
}

static void ignores_revoked_key(void **state)
{
    (void)state;
    struct set *s = begin();
    cs__common__header__init(&s->header);
    s->cc.header = &s->header;
    sign_as(s, ADA, "SigningPolicy");
    sign_as(s, GRACE, "SigningPolicy");
    s->ada->revoked_at_ms = 5000;
    s->header.occurred_at_ms = 4999; /* earlier signatures stay valid */
    assert_int_equal(count(s, NULL), 2);
    s->header.occurred_at_ms = 5000;
    assert_int_equal(count(s, NULL), 1);
    end(s);
}

static void revision_needs_enough_signatures(void **state)
{
    (void)state;
    struct cs_err err = {0};
    struct set *s = begin();
    sign_as(s, ADA, "SigningPolicy");
    assert_rc(CS_DENIED, cs_evidence_binds(trust(s), &s->cc, &s->policy, cs_now_ms(), &err));
    assert_string_equal(err.code, "evidence.administrator_signatures");
    /* The message tells the author what is missing. */
    assert_non_null(strstr(err.msg, "revision 4 of signing policy 'release-signing'"));
    assert_non_null(strstr(err.msg, "abcd010203040506"));
    assert_non_null(strstr(err.msg, "requires 2 administrator signatures, but it has 1 (ada)"));
    assert_null(strstr(err.msg, "trust publish"));
    sign_as(s, STRANGER, "SigningPolicy"); /* the daemon's registry may be outdated */
    assert_rc(CS_DENIED, cs_evidence_binds(trust(s), &s->cc, &s->policy, cs_now_ms(), &err));
    assert_non_null(strstr(err.msg, "run 'countersign trust publish'"));
    sign_as(s, GRACE, "SigningPolicy");
    assert_ok(cs_evidence_binds(trust(s), &s->cc, &s->policy, cs_now_ms(), &err), &err);
    end(s);
}

static void rejects_revision_after_its_deadline(void **state)
{
    (void)state;
    struct cs_err err = {0};
    struct set *s = begin();
    sign_as(s, ADA, "SigningPolicy");
    sign_as(s, GRACE, "SigningPolicy");
    cs__common__header__init(&s->header);
    s->cc.header = &s->header;
    s->policy.not_after_ms = 86400000 - 1;
    s->header.occurred_at_ms = 86400000 - 1;
    assert_ok(cs_evidence_binds(trust(s), &s->cc, &s->policy, 0, &err), &err);
    s->header.occurred_at_ms++;
    assert_rc(CS_DENIED, cs_evidence_binds(trust(s), &s->cc, &s->policy, 0, &err));
    assert_string_equal(err.code, "evidence.policy_late");
    assert_non_null(strstr(err.msg, "was not applied by 1970-01-01"));
    s->policy.not_after_ms = 0; /* an older policy without a deadline */
    assert_ok(cs_evidence_binds(trust(s), &s->cc, &s->policy, 0, &err), &err);
    end(s);
}

static void floor_above_session_needs_one_signature(void **state)
{
    (void)state;
    struct cs_floor f = {.min_assurance = CS__TRUST__ASSURANCE__ASSURANCE_SESSION};
    assert_int_equal(cs_evidence_wanted(&f), 0);
    f.min_assurance = CS__TRUST__ASSURANCE__ASSURANCE_EMAIL_TOKEN;
    assert_int_equal(cs_evidence_wanted(&f), 1);
    f.administrator_signatures = 2;
    assert_int_equal(cs_evidence_wanted(&f), 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(counts_two_administrators),
        cmocka_unit_test(counts_each_person_once),
        cmocka_unit_test(ignores_foreign_and_invalid_signatures),
        cmocka_unit_test(ignores_revoked_key),
        cmocka_unit_test(revision_needs_enough_signatures),
        cmocka_unit_test(rejects_revision_after_its_deadline),
        cmocka_unit_test(floor_above_session_needs_one_signature),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
