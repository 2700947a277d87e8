/* Tests PFX imports in the real keyd, with software keys and the real parser child.
 * SPDX-License-Identifier: Apache-2.0 */
#include "world.h"

#include "adapter/softkeys/softkeys.h"
#include "base/clock.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "crypto/pfx_envelope.h"
#include "harness/harness.h"
#include "trust/import_keys.h"
#include "trust/opener.h"

#include "proto/commands.pb-c.h"
#include "proto/results.pb-c.h"
#include "proto/trust.pb-c.h"

#include <cmocka.h>
#include <openssl/core_names.h>
#include <openssl/pkcs12.h>
#include <openssl/rsa.h>
#include <string.h>

#define KEY "99999999-9999-8999-8999-999999999999"
#define LABEL "imported"
#define PASSWORD "secret"

static const struct cs_pfx_target target = {STORY_ORGANIZATION, "default", LABEL};

/* Returns a PFX file in the story's arena, with a self-signed certificate for 'key'. 'rounds' is
 * the iteration count of the key derivation. */
static struct cs_bytes create_pfx_with_rounds(struct world *w, EVP_PKEY *key, int rounds)
{
    unsigned char *der = NULL;
    X509 *x = X509_new();
    X509_gmtime_adj(X509_getm_notBefore(x), 0);
    X509_gmtime_adj(X509_getm_notAfter(x), 3600);
    X509_set_pubkey(x, key);
    assert_true(X509_sign(x, key, EVP_sha256()) > 0);
    PKCS12 *p12 = PKCS12_create(PASSWORD, NULL, key, x, NULL, 0, 0, rounds, 0, 0);
    const int n = i2d_PKCS12(p12, &der);
    assert_true(n > 0);
    const struct cs_bytes file = cs_bytes(cs_arena_memdup(w->s->a, der, (size_t)n), (size_t)n);
    OPENSSL_free(der);
    PKCS12_free(p12);
    X509_free(x);
    EVP_PKEY_free(key);
    return file;
}

static struct cs_bytes create_pfx(struct world *w, EVP_PKEY *key)
{
    return create_pfx_with_rounds(w, key, PKCS12_DEFAULT_ITER);
}

static void hash_public_key(const EVP_PKEY *key, uint8_t sha256[CS_SHA256_SIZE])
{
    unsigned char *spki = NULL;
    const int n = i2d_PUBKEY(key, &spki);
    assert_true(n > 0);
    cs_sha256(spki, (size_t)n, sha256);
    OPENSSL_free(spki);
}

/* Encrypts to an unrelated key, as a second signer has one, and then to the pool's keys. */
static struct cs_bytes encrypt_pfx(struct world *w, const struct cs_pfx_target *to,
                                   struct cs_bytes file)
{
    static const uint8_t other_signer[CS_X25519_SIZE] = {9};
    struct cs_err err = {0};
    CS_AUTO(cs_trust) trust = NULL;
    CS_AUTO_BUF recipients = CS_BUF_INIT(1024);
    CS_AUTO_BUF out = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX);
    const struct cs_pfx_contents contents = {cs_bytes_str(PASSWORD), file};
    assert_ok(cs_trust_parse(cs_bytes_str(w->s->root_text), w->s->registry, &trust, &err), &err);
    assert_ok(cs_buf_add(&recipients, other_signer, sizeof(other_signer), &err), &err);
    assert_ok(
        cs_pool_import_keys(cs_trust_registry(trust), "default", cs_now_ms(), &recipients, &err),
        &err);
    assert_ok(cs_pfx_seal(to, cs_buf_view(&recipients), &contents, &out, &err), &err);
    return cs_bytes(cs_arena_memdup(w->s->a, out.ptr, out.len), out.len);
}

static struct cs_bytes request_import(struct world *w, struct cs_bytes envelope)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__KeyRequested m = CS__COMMANDS__KEY_REQUESTED__INIT;
    uint8_t sha256[CS_SHA256_SIZE];
    cs_sha256(envelope.ptr, envelope.len, sha256);
    w->s->now_ms = cs_now_ms();
    m.header = &h;
    m.organization_id = cs_field_text(STORY_ORGANIZATION);
    m.key_id = cs_field_text(KEY);
    m.pool = cs_field_text("default");
    m.label = cs_field_text(LABEL);
    m.pfx_sha256 = cs_field_data(cs_bytes(sha256, sizeof(sha256)));
    return story_emit(w->s, STORY_GATEWAY, "cs.commands", &m.base, &h, KEY);
}

/* Returns the error code, or "" after an import. */
static const char *run_job(struct world *w, struct cs_bytes request, struct cs_bytes envelope)
{
    struct cs_err err = {0};
    char job[CS_UUID_TEXT];
    cs_event_id_derive(KEY, "KeyJob", 1, job);
    const struct keyd_wanted wanted = {KEY, job, request, envelope};
    const enum cs_rc rc = keyd_client_make(w->keyd, &wanted, &err);
    assert_int_equal(rc, err.code[0] == '\0' ? CS_OK : CS_INVALID);
    return cs_arena_strdup(w->s->a, err.code);
}

static void assert_rejected(struct world *w, struct cs_bytes request, struct cs_bytes envelope,
                            const char *code)
{
    const struct cs_keys *keys = cs_softkeys_port(w->soft);
    const struct cs_key *key = NULL;
    assert_string_equal(run_job(w, request, envelope), code);
    assert_int_equal(w->bus.n, 0);
    assert_int_equal(keys->find(keys->self, LABEL, &key, NULL), CS_NOT_FOUND);
}

static void imports_key_once_and_records_its_owner(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    ProtobufCMessage *event = NULL;
    uint8_t sha256[CS_SHA256_SIZE];
    EVP_PKEY *key = EVP_EC_gen("P-256");
    hash_public_key(key, sha256);
    world_start_keyd(w);
    const struct cs_bytes envelope = encrypt_pfx(w, &target, create_pfx(w, key));
    const struct cs_bytes request = request_import(w, envelope);
    assert_string_equal(run_job(w, request, envelope), "");
    assert_string_equal(run_job(w, request, envelope), ""); /* the job is delivered again */
    assert_int_equal(w->bus.n, 4);
    assert_ok(cs_envelope_stored(w->bus.records[3].value, &cs__results__key_made__descriptor,
                                 w->s->a, &event, &err),
              &err);
    const Cs__Results__KeyMade *made = (const Cs__Results__KeyMade *)event;
    assert_true(made->created && made->imported);
    assert_string_equal(made->organization_id, STORY_ORGANIZATION);
    assert_memory_equal(made->key_spki_sha256.data, sha256, sizeof(sha256));
    assert_non_null(strstr(made->certificate, "BEGIN CERTIFICATE"));
}

static void rejects_upload_for_another_target(void **state)
{
    static const struct cs_pfx_target others[] = {{KEY, "default", LABEL},
                                                  {STORY_ORGANIZATION, "other", LABEL},
                                                  {STORY_ORGANIZATION, "default", "other"}};
    struct world *w = *state;
    world_start_keyd(w);
    const struct cs_bytes file = create_pfx(w, EVP_EC_gen("P-256"));
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        const struct cs_bytes envelope = encrypt_pfx(w, &others[i], file);
        assert_rejected(w, request_import(w, envelope), envelope, "pfx.undecryptable");
    }
}

static void rejects_replaced_or_truncated_upload(void **state)
{
    struct world *w = *state;
    world_start_keyd(w);
    const struct cs_bytes file = create_pfx(w, EVP_EC_gen("P-256"));
    const struct cs_bytes envelope = encrypt_pfx(w, &target, file);
    assert_rejected(w, request_import(w, envelope), encrypt_pfx(w, &target, file), "pfx.replaced");
    for (size_t n = 1; n < envelope.len; n += 37) {
        const struct cs_bytes part = cs_bytes(envelope.ptr, n);
        assert_rejected(w, request_import(w, part), part, "pfx.undecryptable");
    }
}

static void rejects_private_key_of_another_public_key(void **state)
{
    struct world *w = *state;
    uint8_t point[65];
    size_t n = 0;
    EVP_PKEY *key = EVP_EC_gen("P-256");
    EVP_PKEY *other = EVP_EC_gen("P-256");
    assert_true(EVP_PKEY_get_octet_string_param(other, OSSL_PKEY_PARAM_ENCODED_PUBLIC_KEY, point,
                                                sizeof(point), &n));
    assert_true(EVP_PKEY_set1_encoded_public_key(key, point, n));
    EVP_PKEY_free(other);
    world_start_keyd(w);
    const struct cs_bytes envelope = encrypt_pfx(w, &target, create_pfx(w, key));
    assert_rejected(w, request_import(w, envelope), envelope, "pfx.key_invalid");
}

static void rejects_key_of_another_organization(void **state)
{
    struct world *w = *state;
    EVP_PKEY *key = EVP_EC_gen("P-256");
    hash_public_key(key, w->s->spki_sha256);
    w->s->owner = "22222222-1111-8111-8111-111111111111";
    story_new_registry(w->s);
    world_start_keyd(w);
    const struct cs_bytes envelope = encrypt_pfx(w, &target, create_pfx(w, key));
    assert_rejected(w, request_import(w, envelope), envelope, "keys.not_owned");
}

static void rejects_short_rsa_key(void **state)
{
    struct world *w = *state;
    world_start_keyd(w);
    const struct cs_bytes envelope = encrypt_pfx(w, &target, create_pfx(w, EVP_RSA_gen(1024)));
    assert_rejected(w, request_import(w, envelope), envelope, "pfx.key_type");
}

/* The key and the certificate each need one derivation, and the limit applies to their sum. */
static void rejects_too_many_derivation_rounds(void **state)
{
    struct world *w = *state;
    const struct cs_bytes file = create_pfx_with_rounds(w, EVP_EC_gen("P-256"), 1000001);
    world_start_keyd(w);
    const struct cs_bytes envelope = encrypt_pfx(w, &target, file);
    assert_rejected(w, request_import(w, envelope), envelope, "pfx.rounds");
}

static void offers_only_current_key_daemon_keys(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    CS_AUTO(cs_trust) trust = NULL;
    CS_AUTO_BUF before = CS_BUF_INIT(1024);
    CS_AUTO_BUF after = CS_BUF_INIT(1024);
    assert_ok(cs_trust_parse(cs_bytes_str(w->s->root_text), w->s->registry, &trust, &err), &err);
    const Cs__Trust__Registry *registry = cs_trust_registry(trust);
    assert_ok(cs_pool_import_keys(registry, "default", cs_now_ms(), &before, &err), &err);
    assert_int_equal(before.len, CS_X25519_SIZE);
    assert_ok(cs_pool_import_keys(registry, "unknown", cs_now_ms(), &after, &err), &err);
    for (size_t i = 0; i < registry->n_service_keys; i++)
        registry->service_keys[i]->revoked_at_ms = 1;
    assert_ok(cs_pool_import_keys(registry, "default", cs_now_ms(), &after, &err), &err);
    assert_int_equal(after.len, 0);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_open, world_close)
    const struct CMUnitTest tests[] = {TEST(imports_key_once_and_records_its_owner),
                                       TEST(rejects_upload_for_another_target),
                                       TEST(rejects_replaced_or_truncated_upload),
                                       TEST(rejects_private_key_of_another_public_key),
                                       TEST(rejects_key_of_another_organization),
                                       TEST(rejects_short_rsa_key),
                                       TEST(rejects_too_many_derivation_rounds),
                                       TEST(offers_only_current_key_daemon_keys)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
