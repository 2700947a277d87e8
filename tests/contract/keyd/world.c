/* Sets up keyd with its keys, certificate and evidence; see world.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "world.h"

#include "adapter/softkeys/softkeys.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "codec/message.h"
#include "digest/digest.h"
#include "harness/harness.h"

#include "proto/evidence.pb-c.h"

#include <cmocka.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const char *world_path(struct world *w, size_t i, const char *name)
{
    struct cs_err err = {0};
    assert_ok(cs_strf(w->paths[i], WORLD_PATH, &err, "%s/%s", w->dir, name), &err);
    return w->paths[i];
}

const struct world_certificate world_good = {0, 86400, "codeSigning", false};

static struct cs_bytes der_of(const struct world *w, X509 *x)
{
    uint8_t *der = NULL;
    const int n = i2d_X509(x, &der);
    assert_true(n > 0);
    const struct cs_bytes out = cs_bytes(cs_arena_memdup(w->s->a, der, (size_t)n), (size_t)n);
    OPENSSL_free(der);
    return out;
}

static void extend(X509 *x, int nid, const char *value)
{
    X509V3_CTX ctx = {0};
    CONF *empty = NCONF_new(NULL); /* OpenSSL needs one to parse certificate policies */
    X509V3_set_nconf(&ctx, empty);
    X509_EXTENSION *e = X509V3_EXT_nconf_nid(empty, &ctx, nid, value);
    assert_true(X509_add_ext(x, e, -1) == 1);
    X509_EXTENSION_free(e);
    NCONF_free(empty);
}

static X509 *issue(const char *name, EVP_PKEY *key, const struct world_certificate *ask,
                   EVP_PKEY *ca)
{
    X509 *x = X509_new();
    X509_set_version(x, X509_VERSION_3);
    ASN1_INTEGER_set(X509_get_serialNumber(x), key == ca ? 1 : 2);
    X509_gmtime_adj(X509_getm_notBefore(x), ask->from_s);
    X509_gmtime_adj(X509_getm_notAfter(x), ask->until_s);
    X509_NAME_add_entry_by_txt(X509_get_subject_name(x), "CN", MBSTRING_ASC,
                               (const unsigned char *)name, -1, -1, 0);
    X509_NAME_add_entry_by_txt(X509_get_issuer_name(x), "CN", MBSTRING_ASC,
                               (const unsigned char *)"Authority", -1, -1, 0);
    if (ask->usage == NULL)
        extend(x, NID_basic_constraints, "CA:TRUE");
    else
        extend(x, NID_ext_key_usage, ask->usage);
    if (ask->alone)
        extend(x, NID_certificate_policies, "2.23.140.1.4.1");
    X509_set_pubkey(x, key);
    assert_true(X509_sign(x, ca, EVP_sha256()) > 0);
    return x;
}

void world_certify(struct world *w, const struct world_certificate *ask)
{
    static const struct world_certificate authority = {-86400, 2 * 86400, NULL, false};
    const struct cs_keys *keys = cs_softkeys_port(w->soft);
    const struct cs_key *key = NULL;
    struct cs_err err = {0};
    assert_ok(keys->find(keys->self, "story", &key, &err), &err);
    const unsigned char *p = key->spki.ptr;
    EVP_PKEY *ca = EVP_EC_gen("P-256");
    EVP_PKEY *pub = d2i_PUBKEY(NULL, &p, (long)key->spki.len);
    X509 *issuer = issue("Authority", ca, &authority, ca);
    X509 *leaf = issue("Story", pub, ask, ca);
    w->s->issuer_der = ask->alone ? cs_bytes(NULL, 0) : der_of(w, issuer);
    story_use_certificate(w->s, der_of(w, leaf), key->spki, 1);
    X509_free(leaf);
    X509_free(issuer);
    EVP_PKEY_free(pub);
    EVP_PKEY_free(ca);
}

static void make_keys(struct world *w)
{
    struct cs_err err = {0};
    const char *secret = world_path(w, 0, "secret");
    assert_ok(cs_file_write_atomic(secret, "123456", 6, 0600, &err), &err);
    const struct cs_softkeys_options o = {.directory = w->dir, .passphrase_file = secret};
    assert_ok(cs_softkeys_open(&o, &w->soft, &err), &err);
    assert_ok(cs_softkeys_generate(w->soft, "story", "ec-p256", &err), &err);
    world_certify(w, &world_good);
}

static void make_artifact(struct world *w)
{
    struct cs_err err = {0};
    struct cs_second_digest d;
    w->artifact = open(CS_SOURCE_DIR "/tests/fuzz/format/corpus-pe/minimal", O_RDONLY | O_CLOEXEC);
    assert_true(w->artifact >= 0);
    assert_ok(cs_second_pe_digest(CS_WHOLE(w->artifact), "sha256", &d, &err), &err);
    w->s->artifact_sha256 = cs_bytes(cs_arena_memdup(w->s->a, d.sha256, 32), 32);
    w->s->artifact_size = d.size;
    w->s->image_digest = cs_bytes(cs_arena_memdup(w->s->a, d.image, 32), 32);
}

void world_build_evidence(struct world *w, const struct story_request *r)
{
    const size_t before = w->s->n_blobs;
    story_wait(w->s, cs_now_ms() - w->s->now_ms);
    story_sign(w->s, r);
    for (size_t i = before; i < w->s->n_blobs; i++) {
        ProtobufCMessage *m = NULL;
        const struct cs_bytes bytes = w->s->blobs[i].bytes;
        if (cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, bytes, w->s->a, &m,
                              NULL) == CS_OK &&
            ((Cs__Evidence__EvidenceBundle *)m)->policy.len > 0)
            w->bundle = bytes;
        else
            w->manifest = bytes;
    }
}

static void add(struct world *w, size_t *n, const char *flag, const char *value)
{
    assert_true(*n + 3 < WORLD_FLAGS);
    w->argv[(*n)++] = flag;
    w->argv[(*n)++] = value;
}

/* Returns a freshly signed lease, as the worker would get it from cs.leases. */
static struct cs_bytes lease(void *ctx, struct cs_arena *a)
{
    struct world *w = ctx;
    (void)a;
    Cs__Leases__Lease m = w->leases[w->brought++ % 2];
    return story_lease(w->s, w->lessor, &m, cs_now_ms());
}

static bool canceled(void *ctx, const char *job_id)
{
    const struct world *w = ctx;
    return w->canceled && job_id[0] != '\0' && w->brought > 0; /* the lease must be fetched first */
}

/* CS_GUARD_OFF reaches keyd in the same way as the environment of a PKCS #11 module. */
void world_start_keyd(struct world *w)
{
    struct cs_err err = {0};
    size_t n = 0;
    const char *off = getenv("CS_GUARD_OFF");
    const struct story *s = w->s;
    assert_ok(cs_file_write_atomic(world_path(w, 1, "root.pub"), s->root_text, strlen(s->root_text),
                                   0644, &err),
              &err);
    assert_ok(cs_file_write_atomic(world_path(w, 2, "registry.bin"), s->registry.ptr,
                                   s->registry.len, 0644, &err),
              &err);
    assert_ok(cs_signing_key_save(s->keys[STORY_KEYD], world_path(w, 3, "keyd.key"), NULL, &err),
              &err);
    w->argv[n++] = CS_BINARY_DIR "/bin/countersign-keyd";
    add(w, &n, "--trust.root", w->paths[1]);
    add(w, &n, "--trust.registry", w->paths[2]);
    add(w, &n, "--keyd.key", w->paths[3]);
    add(w, &n, "--pool", "default");
    add(w, &n, "--service.instance", "1");
    add(w, &n, "--resume_file", world_path(w, 4, "resume"));
    add(w, &n, "--digest", CS_BINARY_DIR "/bin/countersign-digest");
    add(w, &n, "--pin_file", w->paths[0]);
    if (w->module == NULL) {
        add(w, &n, "--softkeys.directory", w->dir);
    } else {
        add(w, &n, "--pkcs11.module", w->module);
        add(w, &n, "--pkcs11.token", "hsm");
        add(w, &n, "--environment_file", w->environment_file);
    }
    if (off != NULL) {
        assert_ok(cs_strf(w->paths[5], WORLD_PATH, &err, "CS_GUARD_OFF=%s", off), &err);
        add(w, &n, "--environment", w->paths[5]);
    }
    const struct keyd_client_options o = {.path = w->argv[0],
                                          .argv = w->argv,
                                          .publisher = w->publisher,
                                          .bus = &w->bus.port,
                                          .init_args = w->init_args,
                                          .lease =
                                              w->lease_source != NULL ? w->lease_source : lease,
                                          .canceled = canceled,
                                          .lease_ctx = w,
                                          .live = w->live,
                                          .timeout_ms = 60000};
    assert_ok(keyd_client_open(&o, &w->keyd, &err), &err);
}

void world_start_keyd_with_feed(struct world *w)
{
    struct cs_err err = {0};
    world_start_keyd(w); /* writes the trust files */
    keyd_client_freep(&w->keyd);
    const struct cs_reloader_options files = {.root_path = w->paths[1],
                                              .registry_path = w->paths[2],
                                              .key_path = w->paths[3],
                                              .role = CS_ROLE_KEYD,
                                              .pool = "default"};
    assert_ok(cs_reloader_open(&files, &w->live, &err), &err);
    world_start_keyd(w);
}

int world_open(void **state)
{
    static struct world w;
    struct cs_err err = {0};
    memset(&w, 0, sizeof(w));
    harness_tmpdir(w.dir, sizeof(w.dir));
    w.s = story_new(1);
    for (size_t i = 0; i < 2; i++) {
        cs__leases__lease__init(&w.leases[i]);
        w.leases[i].epoch = 7;
        w.leases[i].config_head = 70;
    }
    w.lessor = STORY_SCHEDULER;
    bus_fake_init(&w.bus);
    bus_fake_topic(&w.bus, "cs.results", 4);
    const struct cs_publisher_options o = {.bus = &w.bus.port,
                                           .key = w.s->keys[STORY_SIGNER],
                                           .environment = "audit-test",
                                           .producer_id = "signer/default",
                                           .instance_id = "1"};
    assert_ok(cs_publisher_open(&o, &w.publisher, &err), &err);
    make_keys(&w);
    make_artifact(&w);
    *state = &w;
    return 0;
}

int world_close(void **state)
{
    struct world *w = *state;
    keyd_client_close(w->keyd);
    cs_reloader_close(w->live);
    cs_publisher_close(w->publisher);
    bus_fake_done(&w->bus);
    cs_softkeys_close(w->soft);
    close(w->artifact);
    story_free(w->s);
    harness_tmpdir_remove(w->dir);
    return 0;
}
