/* Tests what keyd signs and what it rejects. The tests run the real process with software keys
 * and valid evidence, and break one thing at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "world.h"

#include "adapter/softkeys/softkeys.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/field.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "crypto/hash.h"
#include "crypto/x509.h"
#include "harness/harness.h"
#include "model/ids.h"

#include "proto/envelope.pb-c.h"
#include "proto/results.pb-c.h"

#include <cmocka.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <unistd.h>

#define REQUEST "99999999-9999-8999-8999-999999999999"

/* --- one signing operation -------------------------------------------------------------------- */

static void prepare_request(struct world *w)
{
    world_build_evidence(w, &(struct story_request){.id = REQUEST, .approvals = 1});
}

static enum cs_rc record_signature(void *ctx, const struct keyd_made *made, struct cs_err *err)
{
    struct world *w = ctx;
    (void)err;
    w->kept = made->n == 1 && made->signatures[0].len > 0 && made->envelope.len > 0;
    w->taken_before = w->bus.n;
    return CS_OK;
}

static enum cs_rc use_key(struct world *w, struct cs_err *err)
{
    char job[CS_UUID_TEXT];
    cs_event_id_derive(REQUEST, "SigningJob", 1, job);
    w->brought = 0;
    w->kept = false;
    const struct keyd_job j = {.bundle = w->bundle,
                               .manifest = w->manifest,
                               .request_id = REQUEST,
                               .job_id = job,
                               .item_id = "0",
                               .artifact = w->artifact};
    return keyd_client_sign(w->keyd, &j, record_signature, w, err);
}

static void assert_refused(struct world *w, const char *code)
{
    struct cs_err err = {0};
    assert_rc(CS_DENIED, use_key(w, &err));
    assert_string_equal(err.code, code);
    assert_false(w->kept);
    assert_int_equal(w->bus.n, 0); /* no write-ahead record either */
}

static bool is_a(const struct bus_fake_record *r, const char *type)
{
    return memmem(r->value.ptr, r->value.len, type, strlen(type)) != NULL;
}

static void signs_what_was_approved(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    prepare_request(w);
    world_start_keyd(w);
    assert_ok(use_key(w, &err), &err);
    assert_true(w->kept);
    /* SigningStarted was published first. SignatureMade is published while the signature is
     * being stored. */
    assert_true(w->taken_before >= 1);
    assert_int_equal(w->bus.n, 2);
    assert_true(is_a(&w->bus.records[0], "cs.results.SigningStarted"));
    assert_true(is_a(&w->bus.records[1], "cs.results.SignatureMade"));
}

/* If Kafka does not acknowledge SigningStarted, the key is not used. */
static void requires_acknowledged_write_ahead_record(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    prepare_request(w);
    world_start_keyd(w);
    w->bus.away = true;
    assert_rc(CS_RETRY, use_key(w, &err));
    assert_string_equal(err.code, "kafka.unreachable");
    assert_false(w->kept);
    w->bus.away = false;
    assert_ok(use_key(w, &err), &err);
}

static void refuses_an_artifact_that_changed(void **state)
{
    struct world *w = *state;
    w->s->artifact_sha256 =
        cs_bytes(cs_arena_memdup(w->s->a, "11111111111111111111111111111111", 32), 32);
    prepare_request(w);
    world_start_keyd(w);
    assert_refused(w, "keyd.digest");
}

/* The independent verifier computes a different digest than the inspection did. */
static void rejects_digest_that_the_verifier_does_not_confirm(void **state)
{
    struct world *w = *state;
    w->s->image_digest =
        cs_bytes(cs_arena_memdup(w->s->a, "11111111111111111111111111111111", 32), 32);
    prepare_request(w);
    world_start_keyd(w);
    assert_refused(w, "keyd.digest");
}

/* The label is right, but the key under it is a different one. */
static void rejects_key_that_does_not_match_the_certificate(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    char pem[WORLD_PATH];
    prepare_request(w);
    assert_ok(cs_strf(pem, sizeof(pem), &err, "%s/story.pem", w->dir), &err);
    assert_int_equal(unlink(pem), 0);
    assert_ok(cs_softkeys_generate(w->soft, "story", "ec-p256", &err), &err);
    world_start_keyd(w);
    assert_refused(w, "keyd.other_key");
}

#define OTHER_ORGANIZATION "22222222-1111-8111-8111-111111111111"

static void refuses_a_key_assigned_to_another_organization(void **state)
{
    struct world *w = *state;
    story_assign_key(w->s, OTHER_ORGANIZATION, NULL);
    prepare_request(w);
    world_start_keyd(w);
    assert_refused(w, "keys.not_owned");
}

/* The key's minimum key policy names only the first owner. */
static void signs_for_each_owner_of_a_shared_key(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    w->s->owner = OTHER_ORGANIZATION;
    story_assign_key(w->s, OTHER_ORGANIZATION, STORY_ORGANIZATION);
    prepare_request(w);
    world_start_keyd(w);
    assert_ok(use_key(w, &err), &err);
    assert_true(w->kept);
}

static void reports_a_foreign_label_as_missing(void **state)
{
    struct world *w = *state;
    struct cs_err missing = {0};
    struct cs_err foreign = {0};
    const struct keyd_question q = {.request_id = REQUEST,
                                    .job_id = "",
                                    .organization_id = STORY_ORGANIZATION,
                                    .label = "theirs",
                                    .spki_sha256 = cs_bytes(w->s->spki_sha256, 32)};
    story_assign_key(w->s, STORY_ORGANIZATION, NULL);
    world_start_keyd(w);
    assert_rc(CS_NOT_FOUND, keyd_client_look(w->keyd, &q, &missing));
    assert_ok(cs_softkeys_generate(w->soft, "theirs", "ec-p256", &foreign), &foreign);
    assert_rc(CS_NOT_FOUND, keyd_client_look(w->keyd, &q, &foreign));
    assert_string_equal(foreign.msg, missing.msg);
}

/* An older version may have accepted such a certificate, or it may have been valid when it was
 * added. Its signatures would not verify. */
static void rejects_unusable_certificates(void **state)
{
    static const struct {
        struct world_certificate ask;
        const char *code;
    } rows[] = {{{-7200, -3600, "codeSigning", false}, "certificate.expired"},
                {{3600, 7200, "codeSigning", false}, "certificate.not_yet_valid"},
                {{0, 86400, "serverAuth", false}, "certificate.purpose"},
                {{0, 86400, "codeSigning", true}, "certificate.incomplete"}};
    struct world *w = *state;
    struct cs_err err = {0};
    world_start_keyd(w);
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        world_certify(w, &rows[i].ask);
        prepare_request(w);
        assert_rc(CS_INVALID, use_key(w, &err)); /* a permanent error, which fails the request */
        assert_string_equal(err.code, rows[i].code);
        assert_false(w->kept);
    }
    assert_int_equal(w->bus.n, 0);
    world_certify(w, &world_good);
    prepare_request(w);
    assert_ok(use_key(w, &err), &err);
}

/* Inspection uses this check before approval is requested. Only the certificate's key passes. */
static void reports_whether_the_certificates_key_exists(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct keyd_question q = {.request_id = REQUEST,
                              .job_id = "",
                              .label = "story",
                              .spki_sha256 = cs_bytes(w->s->spki_sha256, 32)};
    world_start_keyd(w);
    assert_ok(keyd_client_look(w->keyd, &q, &err), &err);
    q.spki_sha256 = cs_bytes_str("another key's public half, hashed");
    assert_rc(CS_DENIED, keyd_client_look(w->keyd, &q, &err));
    assert_string_equal(err.code, "keyd.other_key");
    q.label = "nobody";
    assert_rc(CS_NOT_FOUND, keyd_client_look(w->keyd, &q, &err));
    assert_string_equal(err.code, "keys.not_found");
    assert_int_equal(w->bus.n, 0); /* no key was used */
}

static void refuses_a_manifest_that_is_missing(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    prepare_request(w);
    world_start_keyd(w);
    w->manifest = cs_bytes_str("");
    assert_rc(CS_DENIED, use_key(w, &err));
    assert_string_equal(err.code, "evidence.manifest");
    assert_false(w->kept);
}

/* --- leases -------------------------------------------------------------------------------------
 */

static void assert_not_signed(struct world *w, enum cs_rc rc, const char *code)
{
    struct cs_err err = {0};
    assert_rc(rc, use_key(w, &err));
    assert_string_equal(err.code, code);
    assert_false(w->kept);
}

static void signs_nothing_without_a_fresh_lease(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    prepare_request(w);
    world_start_keyd(w);
    w->leases[0].issued_at_ms = cs_now_ms() - 2100; /* expired 100 ms ago */
    assert_not_signed(w, CS_RETRY, "keys.no_lease");
    w->leases[0].issued_at_ms = cs_now_ms() + 60000; /* a clock is wrong */
    assert_not_signed(w, CS_RETRY, "keys.lease_clock");
    w->leases[0].issued_at_ms = 0;
    w->leases[0].expires_at_ms = cs_now_ms() + 3600000; /* no scheduler issues so long a lease */
    assert_not_signed(w, CS_RETRY, "keys.no_lease");
    w->leases[0].expires_at_ms = 0;
    assert_int_equal(w->bus.n, 0);
    assert_ok(use_key(w, &err), &err);
    assert_true(w->kept);
}

/* An older trust registry may still trust a key that the scheduler knows is revoked. */
static void waits_while_trust_registry_is_outdated(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    prepare_request(w);
    world_start_keyd(w);
    w->leases[0].registry_version = w->s->registry_version;
    w->leases[1].registry_version = w->s->registry_version + 1;
    assert_not_signed(w, CS_RETRY, "trust.older");
    w->leases[0].registry_version++;
    assert_not_signed(w, CS_RETRY, "trust.older");
    w->leases[0].registry_version = w->leases[1].registry_version = w->s->registry_version;
    w->brought = 0;
    assert_ok(use_key(w, &err), &err);
}

static void restart_keyd(struct world *w)
{
    keyd_client_freep(&w->keyd);
    world_start_keyd(w);
}

/* keyd's own file keeps the first version throughout. */
static void keeps_the_registry_from_its_worker_after_a_restart(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    prepare_request(w);
    world_start_keyd(w);
    const struct cs_reloader_options files = {.root_path = w->paths[1],
                                              .registry_path = w->paths[2],
                                              .key_path = w->paths[3],
                                              .role = CS_ROLE_KEYD,
                                              .pool = "default"};
    const struct cs_bytes first = w->s->registry;
    assert_ok(cs_reloader_open(&files, &w->live, &err), &err);
    story_new_registry(w->s);
    cs_reloader_offer(w->live, w->s->registry, "test");
    w->s->registry = first;
    w->leases[0].registry_version = w->leases[1].registry_version = w->s->registry_version;
    assert_not_signed(w, CS_RETRY, "trust.older");
    restart_keyd(w);
    assert_ok(use_key(w, &err), &err);
    keyd_client_freep(&w->keyd);
    cs_reloader_freep(&w->live); /* the worker now withholds the newer version */
    restart_keyd(w);
    assert_ok(use_key(w, &err), &err);
}

/* The worker receives the story's newest registry between SIGN and CONTINUE. */
static struct cs_bytes lease_with_registry(void *ctx, struct cs_arena *a)
{
    struct world *w = ctx;
    Cs__Leases__Lease m = w->leases[0];
    (void)a;
    if (w->brought++ == 1)
        cs_reloader_offer(w->live, w->s->registry, "test");
    return story_lease(w->s, w->lessor, &m, cs_now_ms());
}

static void applies_revocation_that_arrives_after_the_write_ahead_record(void **state)
{
    struct world *w = *state;
    prepare_request(w);
    w->lease_source = lease_with_registry;
    world_start_keyd_with_feed(w);
    w->s->now_ms = cs_now_ms();
    story_rotate(w->s, STORY_SIGNER, true);
    assert_not_signed(w, CS_DENIED, "trust.revoked_key");
    assert_int_equal(w->bus.n, 1);
}

static void applies_key_assignment_that_arrives_after_the_write_ahead_record(void **state)
{
    struct world *w = *state;
    prepare_request(w);
    w->lease_source = lease_with_registry;
    world_start_keyd_with_feed(w);
    story_assign_key(w->s, OTHER_ORGANIZATION, NULL);
    assert_not_signed(w, CS_DENIED, "keys.not_owned");
    assert_int_equal(w->bus.n, 1);
}

static void waits_for_the_registry_that_allows_the_request(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    w->s->floor_quorum = 2;
    story_new_registry(w->s);
    prepare_request(w);
    world_start_keyd_with_feed(w);
    assert_refused(w, "evidence.floor");
    w->s->floor_quorum = 0;
    story_new_registry(w->s);
    w->leases[0].registry_version = w->leases[1].registry_version = w->s->registry_version;
    assert_not_signed(w, CS_RETRY, "trust.older");
    cs_reloader_offer(w->live, w->s->registry, "test");
    assert_ok(use_key(w, &err), &err);
}

static void receives_many_registries_with_one_request(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    prepare_request(w);
    world_start_keyd_with_feed(w);
    for (int i = 0; i < 40; i++) {
        story_new_registry(w->s);
        cs_reloader_offer(w->live, w->s->registry, "test");
    }
    w->leases[0].registry_version = w->leases[1].registry_version = w->s->registry_version;
    assert_ok(use_key(w, &err), &err);
}

/* Only a scheduler may sign a lease. */
static void rejects_lease_from_other_roles(void **state)
{
    struct world *w = *state;
    prepare_request(w);
    world_start_keyd(w);
    for (enum story_role r = STORY_GATEWAY; r <= STORY_AUDITOR; r++) {
        w->lessor = r;
        if (r != STORY_SCHEDULER)
            assert_not_signed(w, CS_DENIED, "envelope.wrong_role");
    }
}

/* A worker could withhold new leases and present an older one, or one from a scheduler that has
 * lost partition 0. */
static void rejects_older_lease(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    prepare_request(w);
    world_start_keyd(w);
    assert_ok(use_key(w, &err), &err);
    w->leases[0].config_head--;
    assert_not_signed(w, CS_RETRY, "keys.lease_old");
    w->leases[0].config_head++;
    w->leases[0].epoch--;
    assert_not_signed(w, CS_RETRY, "keys.lease_old");
}

static char *hex_spki(struct world *w)
{
    char *out = cs_arena_alloc(w->s->a, 65);
    assert_non_null(out);
    cs_hex_encode(w->s->spki_sha256, 32, out);
    return out;
}

static void put_freeze(struct world *w, size_t i, Cs__Leases__Freeze *f, const char *kind,
                       const char *target)
{
    static Cs__Leases__Freeze *list[1];
    cs__leases__freeze__init(f);
    f->kind = cs_arena_strdup(w->s->a, kind);
    f->target = cs_arena_strdup(w->s->a, target);
    f->by = cs_arena_strdup(w->s->a, "ada");
    f->reason = cs_arena_strdup(w->s->a, "a laptop is gone");
    list[0] = f;
    w->leases[i].freezes = list;
    w->leases[i].n_freezes = 1;
}

static void signs_nothing_that_is_frozen(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Leases__Freeze f;
    const char *const rows[][2] = {{"key", hex_spki(w)},       {"policy", STORY_POLICY},
                                   {"project", STORY_PROJECT}, {"organization", STORY_ORGANIZATION},
                                   {"token", STORY_TOKEN},     {"a kind of tomorrow", "?"}};
    prepare_request(w);
    world_start_keyd(w);
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        put_freeze(w, 0, &f, rows[i][0], rows[i][1]);
        assert_not_signed(w, CS_RETRY, "keys.frozen");
    }
    put_freeze(w, 0, &f, "policy", STORY_PROJECT); /* a target that does not match */
    assert_ok(use_key(w, &err), &err);
    assert_true(w->kept);
}

static void signs_nothing_that_was_canceled(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    prepare_request(w);
    world_start_keyd(w);
    w->canceled = true;
    assert_refused(w, "job.canceled");
    w->canceled = false;
    assert_ok(use_key(w, &err), &err);
}

/* The lease is checked again immediately before the key is used. */
static void rechecks_lease_before_signing(void **state)
{
    struct world *w = *state;
    Cs__Leases__Freeze f;
    prepare_request(w);
    world_start_keyd(w);
    put_freeze(w, 1, &f, "organization", STORY_ORGANIZATION);
    assert_not_signed(w, CS_RETRY, "keys.frozen");
    assert_int_equal(w->bus.n, 1); /* SigningStarted, but no SignatureMade */
}

static void signs_nothing_that_was_revoked(void **state)
{
    static uint8_t token[] = {0x44, 0x44, 0x44, 0x44, 0x44, 0x44, 0x84, 0x44,
                              0x84, 0x44, 0x44, 0x44, 0x44, 0x44, 0x44, 0x44};
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Leases__PolicyBar bar = CS__LEASES__POLICY_BAR__INIT;
    Cs__Leases__PolicyBar *bars[] = {&bar};
    prepare_request(w);
    world_start_keyd(w);
    w->leases[0].revoked_tokens = (ProtobufCBinaryData){.data = token, .len = sizeof(token)};
    assert_not_signed(w, CS_INVALID, "keys.token_revoked");
    w->leases[0].revoked_tokens.len = 0;
    bar.policy_id = cs_arena_strdup(w->s->a, STORY_POLICY);
    bar.below = w->s->policy_revision + 1;
    w->leases[0].revoked_policies = bars;
    w->leases[0].n_revoked_policies = 1;
    assert_not_signed(w, CS_INVALID, "keys.policy_revoked");
    bar.below = w->s->policy_revision; /* revokes only revisions before this one */
    assert_ok(use_key(w, &err), &err);
}

/* --- limits -------------------------------------------------------------------------------------
 */

/* Replaces the file in which keyd counts the signatures of limited keys and policies. */
static void write_limits_file(struct world *w, const char *text)
{
    struct cs_err err = {0};
    assert_ok(cs_file_write_atomic(world_path(w, 6, "secret.uses"), text, strlen(text), 0600, &err),
              &err);
}

static void assert_rate_limited(struct world *w, const char *says)
{
    struct cs_err err = {0};
    assert_rc(CS_RETRY, use_key(w, &err));
    assert_string_equal(err.code, "keys.rate_limited");
    assert_non_null(strstr(err.msg, says));
    assert_false(w->kept);
}

static void start_keyd_again(struct world *w)
{
    keyd_client_close(w->keyd);
    w->keyd = NULL;
    world_start_keyd(w);
}

static void limited_world(struct world *w, uint32_t key, uint32_t policy)
{
    w->s->uses_per_hour = key;
    w->s->signatures_per_hour = policy;
    story_new_registry(w->s);
    story_new_policy(w->s, 1);
    prepare_request(w);
}

/* keyd counts signatures itself, and the count survives a restart. */
static void enforces_hourly_limit_of_policy(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    limited_world(w, 0, 3);
    write_limits_file(w, "since 0 0\n");
    world_start_keyd(w);
    for (unsigned i = 0; i < 3; i++)
        assert_ok(use_key(w, &err), &err);
    assert_rate_limited(w, "the signing policy has reached its limit of 3 signatures per hour");
    start_keyd_again(w);
    assert_rate_limited(w, "the signing policy has reached its limit of 3 signatures per hour");
}

static void counts_uses_of_a_shared_key_per_owner(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    char hex[2 * 32 + 1];
    char exhausted[200];
    story_assign_key(w->s, OTHER_ORGANIZATION, STORY_ORGANIZATION);
    limited_world(w, 1, 0);
    cs_hex_encode(w->s->spki_sha256, 32, hex);
    assert_ok(cs_strf(exhausted, sizeof(exhausted), &err, "since 0 1\nkey:%s 0 %lld\n", hex,
                      (long long)cs_now_ms()),
              &err);
    write_limits_file(w, exhausted);
    world_start_keyd(w);
    assert_ok(use_key(w, &err), &err);
    assert_rate_limited(w, "the signing key has reached its limit of 1 signatures per hour");
}

/* The limit in the root-signed minimum key policy applies whatever the signing policy allows. */
static void enforces_hourly_limit_of_key(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    limited_world(w, 2, 5);
    write_limits_file(w, "since 0 0\n");
    world_start_keyd(w);
    for (unsigned i = 0; i < 2; i++)
        assert_ok(use_key(w, &err), &err);
    assert_rate_limited(w, "the signing key has reached its limit of 2 signatures per hour");
    start_keyd_again(w);
    assert_rate_limited(w, "the signing key has reached its limit of 2 signatures per hour");
}

/* Other organizations' policies must not crowd this one out, and unused ones must not accumulate.
 */
static void signs_beside_thousands_of_other_limits(void **state)
{
    enum { OTHERS = 3000, HOUR_MS = 3600000 };
    struct world *w = *state;
    struct cs_err err = {0};
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
    CS_AUTO_BUF after = CS_BUF_INIT(1 << 20);
    assert_ok(cs_buf_addf(&file, &err, "since 0 %d\n", OTHERS), &err);
    for (int i = 0; i < OTHERS; i++) {
        const long long used_ms = cs_now_ms() - (i % 2 == 0 ? 1000 : 2 * HOUR_MS);
        assert_ok(cs_buf_addf(&file, &err, "policy:other-%d 0 %lld\n", i, used_ms), &err);
    }
    assert_ok(cs_buf_add(&file, "", 1, &err), &err);
    limited_world(w, 0, 1);
    write_limits_file(w, (const char *)file.ptr);
    world_start_keyd(w);
    assert_ok(use_key(w, &err), &err);
    assert_rate_limited(w, "the signing policy has reached its limit of 1 signatures per hour");
    assert_ok(cs_file_read(w->paths[6], &after, &err), &err);
    assert_memory_equal(after.ptr, "since 0 1501\n", 13);
}

/* If past use is unknown, keyd assumes that the allowance is used up. */
static void lost_limits_file_grants_no_signatures(void **state)
{
    static const char *const rows[] = {"",
                                       "since",
                                       "since 0",
                                       "since 0 1\n",
                                       "since 0 0\npolicy:" STORY_POLICY " 2.000000 0\n",
                                       "since 0 1\npolicy:" STORY_POLICY " nan 0\n",
                                       "since 0 1\npolicy:" STORY_POLICY " -1 0\n",
                                       "since 0 1\npolicy:" STORY_POLICY " 2.000000\n",
                                       "policy:" STORY_POLICY " 2.000000 0\n",
                                       "since 9999999999999 0\n"};
    struct world *w = *state;
    struct cs_err err = {0};
    limited_world(w, 0, 2);
    world_start_keyd(w); /* the first start, without a file */
    assert_rate_limited(w, "counting started at 2");
    start_keyd_again(w);
    assert_rate_limited(w, "counting started at 2");
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        write_limits_file(w, rows[i]);
        assert_rate_limited(w, "counting started at 2");
    }
    write_limits_file(w, "since 0 0\n");
    assert_ok(use_key(w, &err), &err);
    assert_int_equal(unlink(w->paths[6]), 0);
    assert_rate_limited(w, "counting started at 2");
}

static bool signs(void *ctx)
{
    struct cs_err err = {0};
    return use_key(ctx, &err) == CS_OK;
}

/* On a new installation, the limits start to fill when keyd first starts. */
static void signs_on_a_new_installation(void **state)
{
    struct world *w = *state;
    limited_world(w, 3600, 0); /* one signature per second */
    world_start_keyd(w);
    assert_true(harness_wait(signs, w, 20000));
}

/* --- concurrent operations -------------------------------------------------------------------- */

enum { TOGETHER = 3, PATIENCE_MS = 20000 };

/* Signing operations that run on separate threads. None finishes storing its signature until all
 * signatures are made. */
struct concurrent_uses {
    struct world *w;
    atomic_uint made;
    atomic_uint kept;
    unsigned wanted;
};

struct one_use {
    struct concurrent_uses *t;
    char request[CS_UUID_TEXT];
    struct keyd_job job;
    char job_id[CS_UUID_TEXT];
    pthread_t thread;
    enum cs_rc rc;
    struct cs_err err;
};

static bool all_made(void *ctx)
{
    struct concurrent_uses *t = ctx;
    return atomic_load(&t->made) >= t->wanted;
}

static bool all_others_kept(void *ctx)
{
    struct concurrent_uses *t = ctx;
    return atomic_load(&t->kept) + 1 >= t->wanted;
}

/* The first signature is stored last, which must not block the other jobs. */
static enum cs_rc keep_when_all_are_made(void *ctx, const struct keyd_made *made,
                                         struct cs_err *err)
{
    struct one_use *u = ctx;
    (void)made;
    const bool first = atomic_fetch_add(&u->t->made, 1) == 0;
    if (!harness_wait(all_made, u->t, PATIENCE_MS) ||
        (first && !harness_wait(all_others_kept, u->t, PATIENCE_MS)))
        return cs_err_set(err, CS_FATAL, "the others wait for this one");
    atomic_fetch_add(&u->t->kept, 1);
    return CS_OK;
}

static void *sign_one(void *ctx)
{
    struct one_use *u = ctx;
    u->rc = keyd_client_sign(u->t->w->keyd, &u->job, keep_when_all_are_made, u, &u->err);
    return NULL;
}

static void prepare_use(struct concurrent_uses *t, struct one_use *u, const char *request)
{
    *u = (struct one_use){.t = t};
    memcpy(u->request, request, strlen(request) + 1);
    world_build_evidence(t->w, &(struct story_request){.id = u->request, .approvals = 1});
    cs_event_id_derive(u->request, "SigningJob", 1, u->job_id);
    u->job = (struct keyd_job){.bundle = t->w->bundle,
                               .manifest = t->w->manifest,
                               .request_id = u->request,
                               .job_id = u->job_id,
                               .item_id = "0",
                               .artifact = t->w->artifact};
}

/* Returns the header of the i-th record, and sets *type to its event type. */
static const Cs__Common__Header *header_at(struct world *w, size_t i, const char **type)
{
    ProtobufCMessage *m = NULL;
    struct cs_err err = {0};
    assert_ok(cs_message_unpack(&cs__envelope__envelope__descriptor, w->bus.records[i].value,
                                w->s->a, &m, &err),
              &err);
    const Cs__Envelope__Envelope *e = (const Cs__Envelope__Envelope *)m;
    const struct cs_bytes payload = cs_bytes(e->payload.data, e->payload.len);
    *type = e->payload_type;
    if (strcmp(e->payload_type, "cs.results.SigningStarted") == 0) {
        assert_ok(cs_message_unpack(&cs__results__signing_started__descriptor, payload, w->s->a, &m,
                                    &err),
                  &err);
        return ((const Cs__Results__SigningStarted *)m)->header;
    }
    assert_ok(
        cs_message_unpack(&cs__results__signature_made__descriptor, payload, w->s->a, &m, &err),
        &err);
    return ((const Cs__Results__SignatureMade *)m)->header;
}

/* Within each partition, the events of one keyd run are numbered 1, 2, 3 and so on in Kafka's
 * order. */
static void assert_sequence_order(struct world *w)
{
    uint64_t last[4] = {0};
    const char *type = NULL;
    for (size_t i = 0; i < w->bus.n; i++) {
        const Cs__Common__Header *h = header_at(w, i, &type);
        assert_string_equal(h->boot_id, header_at(w, 0, &type)->boot_id);
        assert_int_equal(h->boot_sequence, ++last[w->bus.records[i].partition]);
    }
}

/* keyd makes other signatures while one is being stored, and its events stay in order. */
static void keeps_signing_while_a_signature_is_stored(void **state)
{
    static const char *const requests[TOGETHER] = {"99999999-9999-8999-8999-999999999991",
                                                   "99999999-9999-8999-8999-999999999992",
                                                   "99999999-9999-8999-8999-999999999993"};
    struct one_use uses[TOGETHER];
    struct concurrent_uses t = {.w = *state, .wanted = TOGETHER};
    for (size_t i = 0; i < TOGETHER; i++)
        prepare_use(&t, &uses[i], requests[i]);
    world_start_keyd(t.w);
    for (size_t i = 0; i < TOGETHER; i++)
        assert_int_equal(pthread_create(&uses[i].thread, NULL, sign_one, &uses[i]), 0);
    for (size_t i = 0; i < TOGETHER; i++) {
        pthread_join(uses[i].thread, NULL);
        assert_rc(CS_OK, uses[i].rc);
    }
    assert_int_equal(t.w->bus.n, 2 * TOGETHER);
    assert_sequence_order(t.w);
}

static bool one_made(void *ctx)
{
    struct concurrent_uses *t = ctx;
    return atomic_load(&t->made) == 1;
}

/* A job that arrives again while its first operation is in progress gets no second signature. */
static void signs_duplicate_job_once(void **state)
{
    struct one_use uses[2];
    struct concurrent_uses t = {.w = *state, .wanted = 2};
    prepare_use(&t, &uses[0], REQUEST);
    uses[1] = uses[0];
    world_start_keyd(t.w);
    assert_int_equal(pthread_create(&uses[0].thread, NULL, sign_one, &uses[0]), 0);
    assert_true(harness_wait(one_made, &t, PATIENCE_MS));
    sign_one(&uses[1]);
    assert_rc(CS_RETRY, uses[1].rc);
    assert_string_equal(uses[1].err.code, "keyd.in_hand");
    atomic_store(&t.kept, 2);
    atomic_store(&t.made, 2);
    pthread_join(uses[0].thread, NULL);
    assert_rc(CS_OK, uses[0].rc);
    assert_int_equal(t.w->bus.n, 2);
}

/* A fake Kafka that delays the acknowledgment of the first record. */
static struct {
    struct cs_bus_producer bus;
    atomic_uint sends;
    cs_bus_done *done;
    void *ctx;
} slow;

static enum cs_rc send_slowly(void *self, const struct cs_record *r, cs_bus_done *done, void *ctx,
                              struct cs_err *err)
{
    enum cs_rc rc = CS_OK;
    if (atomic_load(&slow.sends) == 0) {
        slow.done = done;
        slow.ctx = ctx;
    } else {
        rc = slow.bus.send(self, r, done, ctx, err);
    }
    atomic_fetch_add(&slow.sends, 1);
    return rc;
}

static bool were_sent(void *n)
{
    return atomic_load(&slow.sends) >= *(const unsigned *)n;
}

/* The write-ahead record of operation 2 is acknowledged on another partition while that of
 * operation 1 is pending. Then the record of operation 1 is lost. */
static void waits_for_earlier_write_ahead_records(void **state)
{
    struct one_use uses[2];
    struct concurrent_uses t = {.w = *state, .wanted = 1};
    char other[CS_UUID_TEXT];
    do
        cs_uuid_random(other);
    while (cs_partition_of(other, 4) == cs_partition_of(REQUEST, 4));
    prepare_use(&t, &uses[0], REQUEST);
    prepare_use(&t, &uses[1], other);
    slow.bus = t.w->bus.port;
    t.w->bus.port.send = send_slowly;
    world_start_keyd(t.w);
    for (unsigned n = 1; n <= 2; n++) {
        assert_int_equal(pthread_create(&uses[n - 1].thread, NULL, sign_one, &uses[n - 1]), 0);
        assert_true(harness_wait(were_sent, &n, PATIENCE_MS));
    }
    const bool used = harness_wait(one_made, &t, 500);
    slow.done(slow.ctx, CS_RETRY, -1, "lost");
    for (size_t i = 0; i < 2; i++)
        pthread_join(uses[i].thread, NULL);
    assert_false(used);
    assert_rc(CS_RETRY, uses[0].rc);
    assert_rc(CS_RETRY, uses[1].rc);
    assert_int_equal(atomic_load(&t.made), 0);
}

/* --- batches of hashes ------------------------------------------------------------------------ */

enum { CARRIED = 100 };

struct hashes {
    struct world *w;
    char requests[TOGETHER][CS_UUID_TEXT];
    char ids[TOGETHER][CS_UUID_TEXT];
    struct keyd_job jobs[TOGETHER];
    size_t kept;
};

/* If 'a_file' is set, the last job is a file request instead of a hash request. */
static void prepare_hashes(struct hashes *h, struct world *w, bool a_file)
{
    *h = (struct hashes){.w = w};
    w->s->hashes = true;
    story_new_policy(w->s, 0);
    for (size_t i = 0; i < TOGETHER; i++) {
        const bool hash = !a_file || i + 1 < TOGETHER;
        cs_uuid_random(h->requests[i]);
        cs_event_id_derive(h->requests[i], "SigningJob", 1, h->ids[i]);
        world_build_evidence(w, &(struct story_request){.id = h->requests[i], .hash = hash});
        h->jobs[i] = (struct keyd_job){.bundle = w->bundle,
                                       .carried = CARRIED,
                                       .request_id = h->requests[i],
                                       .job_id = h->ids[i],
                                       .item_id = "0",
                                       .artifact = -1};
    }
    world_start_keyd(w);
}

static void assert_signed(const struct world *w, const uint8_t hash[CS_SHA256_SIZE],
                          struct cs_bytes signature)
{
    X509 *x = cs_x509_read(w->s->certificate_der);
    EVP_PKEY_CTX *c = EVP_PKEY_CTX_new(X509_get0_pubkey(x), NULL);
    assert_int_equal(EVP_PKEY_verify_init(c), 1);
    assert_int_equal(EVP_PKEY_verify(c, signature.ptr, signature.len, hash, CS_SHA256_SIZE), 1);
    EVP_PKEY_CTX_free(c);
    X509_free(x);
}

/* Checks that each signature covers the hash of its own request, and publishes the result. */
static enum cs_rc verify_and_publish(void *ctx, const struct keyd_made *made,
                                     struct cs_publishing **out, struct cs_err *err)
{
    struct hashes *h = ctx;
    Cs__Common__Header header = CS__COMMON__HEADER__INIT;
    Cs__Results__SigningCompleted m = CS__RESULTS__SIGNING_COMPLETED__INIT;
    assert_int_equal(made->n, TOGETHER);
    for (size_t i = 0; i < made->n; i++) {
        uint8_t hash[CS_SHA256_SIZE];
        cs_sha256(h->requests[i], strlen(h->requests[i]), hash);
        assert_signed(h->w, hash, made->signatures[i]);
    }
    h->kept = made->n;
    m.header = &header;
    m.made = cs_field_data(made->envelope);
    const struct cs_publication e = {
        .topic = "cs.results", .key = h->requests[0], .message = &m.base};
    return cs_publish_begin(h->w->publisher, &e, out, err);
}

static void signs_batch_of_hashes(void **state)
{
    struct hashes h;
    struct cs_err err = {0};
    const char *type = NULL;
    prepare_hashes(&h, *state, false);
    assert_ok(keyd_client_sign_several(h.w->keyd, h.jobs, TOGETHER, verify_and_publish, &h, &err),
              &err);
    assert_int_equal(h.kept, TOGETHER);
    assert_int_equal(h.w->bus.n, 2);
    assert_int_equal(header_at(h.w, 0, &type)->min_reader_version, CS_CARRIED_VERSION);
    assert_string_equal(type, "cs.results.SigningStarted");
    assert_true(is_a(&h.w->bus.records[1], "cs.results.SigningCompleted"));
    for (size_t i = 0; i < TOGETHER; i++) {
        const struct cs_bytes bundle = h.jobs[i].bundle;
        uint8_t rest[CS_SHA256_SIZE];
        struct cs_use use;
        cs_sha256(bundle.ptr + CARRIED, bundle.len - CARRIED, rest);
        assert_int_equal(
            cs_uses_of(cs_uses_in(h.w->bus.records[0].value, h.w->s->a), h.requests[i], &use), 1);
        assert_true(cs_bytes_eq(use.evidence, cs_bytes(bundle.ptr, CARRIED)));
        assert_true(cs_bytes_eq(use.blob_sha256, cs_bytes(rest, sizeof(rest))));
        assert_true(cs_uses_name(h.w->bus.records[1].value, h.requests[i], h.w->s->a));
    }
    h.jobs[0].carried = h.jobs[0].bundle.len + 1;
    assert_rc(CS_INVALID,
              keyd_client_sign_several(h.w->keyd, h.jobs, TOGETHER, verify_and_publish, &h, &err));
    assert_string_equal(err.code, "keyd.carried");
}

/* A batch fails as a whole. The worker finds the faulty job by retrying each one separately. */
static void signs_whole_batch_or_nothing(void **state)
{
    struct hashes h;
    struct cs_err err = {0};
    prepare_hashes(&h, *state, true);
    assert_rc(CS_DENIED,
              keyd_client_sign_several(h.w->keyd, h.jobs, TOGETHER, verify_and_publish, &h, &err));
    h.jobs[TOGETHER - 1] = h.jobs[0];
    assert_rc(CS_OK, keyd_client_sign(h.w->keyd, &h.jobs[0], record_signature, h.w, &err));
    assert_int_equal(h.w->bus.n, 2);
    h.w->canceled = true;
    assert_rc(CS_DENIED,
              keyd_client_sign_several(h.w->keyd, h.jobs, 2, verify_and_publish, &h, &err));
    assert_string_equal(err.code, "job.canceled");
    assert_int_equal(h.kept, 0);
    assert_int_equal(h.w->bus.n, 2);
}

static bool loses_the_first(unsigned send)
{
    return send == 1;
}

/* After an event is lost, a new keyd process starts and numbers its events from 1. */
static void restarts_keyd_after_a_lost_event(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    const char *type = NULL;
    prepare_request(w);
    world_start_keyd(w);
    w->bus.loses = loses_the_first;
    assert_rc(CS_RETRY, use_key(w, &err));
    assert_string_equal(err.code, "kafka.unreachable");
    assert_int_equal(w->bus.n, 0);
    assert_ok(use_key(w, &err), &err);
    assert_int_equal(header_at(w, 0, &type)->boot_sequence, 1);
    assert_sequence_order(w);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_open, world_close)
    const struct CMUnitTest tests[] = {
        TEST(signs_what_was_approved),
        TEST(requires_acknowledged_write_ahead_record),
        TEST(refuses_an_artifact_that_changed),
        TEST(rejects_digest_that_the_verifier_does_not_confirm),
        TEST(rejects_key_that_does_not_match_the_certificate),
        TEST(refuses_a_key_assigned_to_another_organization),
        TEST(signs_for_each_owner_of_a_shared_key),
        TEST(reports_a_foreign_label_as_missing),
        TEST(counts_uses_of_a_shared_key_per_owner),
        TEST(rejects_unusable_certificates),
        TEST(reports_whether_the_certificates_key_exists),
        TEST(refuses_a_manifest_that_is_missing),
        TEST(signs_nothing_without_a_fresh_lease),
        TEST(waits_while_trust_registry_is_outdated),
        TEST(keeps_the_registry_from_its_worker_after_a_restart),
        TEST(applies_revocation_that_arrives_after_the_write_ahead_record),
        TEST(applies_key_assignment_that_arrives_after_the_write_ahead_record),
        TEST(waits_for_the_registry_that_allows_the_request),
        TEST(receives_many_registries_with_one_request),
        TEST(rejects_lease_from_other_roles),
        TEST(rejects_older_lease),
        TEST(signs_nothing_that_is_frozen),
        TEST(signs_nothing_that_was_canceled),
        TEST(rechecks_lease_before_signing),
        TEST(signs_nothing_that_was_revoked),
        TEST(enforces_hourly_limit_of_policy),
        TEST(enforces_hourly_limit_of_key),
        TEST(lost_limits_file_grants_no_signatures),
        TEST(signs_on_a_new_installation),
        TEST(keeps_signing_while_a_signature_is_stored),
        TEST(signs_duplicate_job_once),
        TEST(waits_for_earlier_write_ahead_records),
        TEST(restarts_keyd_after_a_lost_event),
        TEST(signs_batch_of_hashes),
        TEST(signs_whole_batch_or_nothing),
        TEST(signs_beside_thousands_of_other_limits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
