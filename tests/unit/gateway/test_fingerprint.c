/* Tests that fingerprints match only if everything that determines the result is the same.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hex.h"
#include "codec/field.h"
#include "harness/harness.h"

#include "core/fingerprint.h"

#include <cmocka.h>
#include <string.h>

/* A submission with every field set. It owns its pairs, so that a test can change them. */
struct sample {
    struct fingerprint_parts p;
    Cs__Common__KeyValue kv[4];
    Cs__Common__KeyValue *parameters[2];
    Cs__Common__KeyValue *origin[2];
    Cs__Common__HashPayload hash;
    uint8_t sha256[CS_SHA256_SIZE];
    uint8_t settings[CS_SHA256_SIZE];
};

static void pair(Cs__Common__KeyValue *kv, const char *key, const char *value)
{
    cs__common__key_value__init(kv);
    kv->key = cs_field_text(key);
    kv->value = cs_field_text(value);
}

static void make(struct sample *s)
{
    *s = (struct sample){0};
    pair(&s->kv[0], "version", "1.2");
    pair(&s->kv[1], "channel", "stable");
    pair(&s->kv[2], "BuildData.Url", "https://ci.example/1");
    pair(&s->kv[3], "RepositoryData.CommitId", "c0ffee");
    for (size_t i = 0; i < 2; i++) {
        s->parameters[i] = &s->kv[i];
        s->origin[i] = &s->kv[2 + i];
    }
    s->p = (struct fingerprint_parts){.organization = "o",
                                      .user_id = "u",
                                      .project_id = "p",
                                      .policy = {"s", 3},
                                      .certificate = {"c", 5},
                                      .configuration = {"a", 7},
                                      .description = "Nightly",
                                      .file_name = "one.dll",
                                      .sha256 = cs_bytes(s->sha256, sizeof(s->sha256)),
                                      .settings_name = "build.json",
                                      .settings_sha256 = cs_bytes(s->settings, sizeof(s->settings)),
                                      .parameters = s->parameters,
                                      .n_parameters = 2,
                                      .origin = s->origin,
                                      .n_origin = 2,
                                      .cancellation_timeout_s = 60};
}

/* Each row makes one change. 'revision' marks changes to the configuration rather than the body. */
#define CHANGES(X)                                                                                 \
    X(organization, false, s->p.organization = "O")                                                \
    X(user, false, s->p.user_id = "U")                                                             \
    X(project, false, s->p.project_id = "P")                                                       \
    X(policy, false, s->p.policy.id = "S")                                                         \
    X(policy_revision, true, s->p.policy.revision++)                                               \
    X(certificate, true, s->p.certificate.id = "C")                                                \
    X(certificate_revision, true, s->p.certificate.revision++)                                     \
    X(configuration, false, s->p.configuration.id = "A")                                           \
    X(configuration_revision, true, s->p.configuration.revision++)                                 \
    X(description, false, s->p.description = "Weekly")                                             \
    X(no_description, false, s->p.description = NULL)                                              \
    X(file_name, false, s->p.file_name = "two.dll")                                                \
    X(content, false, s->sha256[31] ^= 1)                                                          \
    X(settings_name, false, s->p.settings_name = "other.json")                                     \
    X(settings_content, false, s->settings[0] ^= 1)                                                \
    X(no_settings, false, (s->p.settings_name = NULL, s->p.settings_sha256.len = 0))               \
    X(parameter_value, false, s->kv[0].value = cs_field_text("1.3"))                               \
    X(parameter_name, false, s->kv[0].key = cs_field_text("Version"))                              \
    X(fewer_parameters, false, s->p.n_parameters = 1)                                              \
    X(origin_value, false, s->kv[3].value = cs_field_text("decaf"))                                \
    X(origin_name, false, s->kv[3].key = cs_field_text("RepositoryData.BranchName"))               \
    X(fewer_origins, false, s->p.n_origin = 1)                                                     \
    X(parameter_as_origin, false, (s->p.n_parameters = 1, s->p.origin = s->parameters))            \
    X(timeout, false, s->p.cancellation_timeout_s = 0)                                             \
    X(hash, false,                                                                                 \
      (s->hash.algorithm = CS__COMMON__HASH_PAYLOAD__ALGORITHM__RSA_PSS, s->p.hash = &s->hash))

enum change {
#define X(name, revision, what) CHANGE_##name,
    CHANGES(X)
#undef X
        N_CHANGES
};

static const struct {
    const char *name;
    bool revision;
} changes[] = {
#define X(name, revision, what) {#name, revision},
    CHANGES(X)
#undef X
};

static void change(struct sample *s, enum change c)
{
    cs__common__hash_payload__init(&s->hash);
    switch (c) {
#define X(name, revision, what)                                                                    \
    case CHANGE_##name:                                                                            \
        what;                                                                                      \
        break;
        CHANGES(X)
#undef X
    case N_CHANGES:
        break;
    }
}

static void every_input_changes_the_fingerprint(void **state)
{
    (void)state;
    uint8_t seen[N_CHANGES + 1][CS_SHA256_SIZE];
    uint8_t body[CS_SHA256_SIZE];
    struct sample s;
    make(&s);
    fingerprint_make(&s.p, seen[N_CHANGES]);
    fingerprint_body(&s.p, body);
    for (int i = 0; i < N_CHANGES; i++) {
        uint8_t now[CS_SHA256_SIZE];
        make(&s);
        change(&s, (enum change)i);
        fingerprint_make(&s.p, seen[i]);
        fingerprint_body(&s.p, now);
        if ((memcmp(now, body, sizeof(now)) == 0) != changes[i].revision)
            fail_msg("%s: under a key it is %s submission", changes[i].name,
                     changes[i].revision ? "another" : "the same");
        for (int k = 0; k < N_CHANGES + 1; k++) {
            if (k != i && (k < i || k == N_CHANGES) && memcmp(seen[k], seen[i], sizeof(now)) == 0)
                fail_msg("%s: the same as %s", changes[i].name,
                         k == N_CHANGES ? "before" : changes[k].name);
        }
    }
}

static void hash_payload_changes_the_fingerprint(void **state)
{
    (void)state;
    uint8_t seen[6][CS_SHA256_SIZE];
    static const uint8_t zero[32] = {0};
    static const uint8_t one[32] = {1};
    for (size_t i = 0; i < 6; i++) {
        struct sample s;
        make(&s);
        cs__common__hash_payload__init(&s.hash);
        s.p.hash = &s.hash;
        s.hash.algorithm = i == 1 ? CS__COMMON__HASH_PAYLOAD__ALGORITHM__RSA_PSS
                                  : CS__COMMON__HASH_PAYLOAD__ALGORITHM__ECDSA;
        s.hash.ecdsa_format = i == 2 ? CS__COMMON__HASH_PAYLOAD__ECDSA_FORMAT__ASN1
                                     : CS__COMMON__HASH_PAYLOAD__ECDSA_FORMAT__IEEE;
        s.hash.hash = cs_field_data(cs_bytes(i == 3 ? one : zero, 32));
        s.hash.hash_oid = cs_field_text(i == 4 ? "1.2" : "");
        s.hash.document = cs_field_data(cs_bytes_str(i == 5 ? "{}" : ""));
        fingerprint_make(&s.p, seen[i]);
        for (size_t k = 0; k < i; k++)
            assert_memory_not_equal(seen[k], seen[i], CS_SHA256_SIZE);
    }
}

static void order_matters_only_for_equal_names(void **state)
{
    (void)state;
    uint8_t first[CS_SHA256_SIZE];
    uint8_t second[CS_SHA256_SIZE];
    struct sample s;
    make(&s);
    fingerprint_make(&s.p, first);
    s.parameters[0] = &s.kv[1];
    s.parameters[1] = &s.kv[0];
    fingerprint_make(&s.p, second);
    assert_memory_equal(first, second, sizeof(first));
    s.kv[0].key = s.kv[1].key;
    fingerprint_make(&s.p, first);
    s.parameters[0] = &s.kv[0];
    s.parameters[1] = &s.kv[1];
    fingerprint_make(&s.p, second);
    assert_memory_not_equal(first, second, sizeof(first));
}

/* Stored v1 fingerprints are HMAC-SHA-256 with the key "countersign" over the label and the
 * parts, each prefixed with its 64-bit length. */
static void recognizes_v1_fingerprints(void **state)
{
    (void)state;
    uint8_t out[CS_SHA256_SIZE];
    char hex[2 * CS_SHA256_SIZE + 1];
    struct sample s;
    make(&s);
    fingerprint_v1(&s.p, out);
    cs_hex_encode(out, sizeof(out), hex);
    assert_string_equal(hex, "fb38bf49fcb7585db6c92ab7d21471f2888665cfba317a21101892155b5cf776");
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(every_input_changes_the_fingerprint),
                                       cmocka_unit_test(hash_payload_changes_the_fingerprint),
                                       cmocka_unit_test(order_matters_only_for_equal_names),
                                       cmocka_unit_test(recognizes_v1_fingerprints)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
