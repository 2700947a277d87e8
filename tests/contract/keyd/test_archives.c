/* Tests how keyd signs an archive level by level: which write-ahead records it produces, and
 * what it rejects when one detail differs from what was approved.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "unit/audit/announced.h"
#include "unit/digest/made.h"
#include "unit/signer/suite.h"
#include "world.h"

#include "adapter/softkeys/softkeys.h"
#include "base/file.h"
#include "child/rebuild.h"
#include "codec/field.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "crypto/hash.h"
#include "signature/signature.h"

#include "proto/envelope.pb-c.h"
#include "proto/results.pb-c.h"

#include <cmocka.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define REQUEST "99999999-9999-8999-8999-999999999999"
#define OTHER "99999999-9999-8999-8999-999999999998"

enum { MAX_FILE = 1 << 20, ITEMS = 300, ENVELOPES = 4 };

/* --- a job --------------------------------------------------------------------------------------
 */

struct job {
    struct world *w;
    const char *request;
    Cs__Evidence__Manifest *manifest;
    char id[CS_UUID_TEXT];
    struct cs_bytes bundle;
    struct cs_bytes packed; /* the encoded manifest */
    int artifact;
    int current; /* the artifact with the signatures made so far; -1 before the first level */
    struct cs_authorized *authorized;
    const struct cs_authorized_item *items;
    size_t n;
    struct cs_bytes values[ITEMS]; /* signatures, indexed like 'items' */
    struct cs_bytes digests[ITEMS];
    struct cs_bytes envelopes[ENVELOPES];
    size_t n_envelopes;
    size_t made; /* the number of signatures in the last response */
};

/* Authorizes a request for the current contents of j->artifact. The manifest still describes the
 * artifact as it was inspected. */
static void approve(struct job *j)
{
    struct world *w = j->w;
    const off_t size = lseek(j->artifact, 0, SEEK_END);
    void *p = mmap(NULL, (size_t)size, PROT_READ, MAP_SHARED, j->artifact, 0);
    uint8_t sha256[32];
    assert_true(p != MAP_FAILED);
    cs_sha256(p, (size_t)size, sha256);
    munmap(p, (size_t)size);
    w->s->artifact_sha256 = cs_bytes(cs_arena_memdup(w->s->a, sha256, 32), 32);
    w->s->artifact_size = (uint64_t)size;
    world_build_evidence(
        w, &(struct story_request){.id = j->request, .approvals = 1, .manifest = j->manifest});
    cs_event_id_derive(j->request, "SigningJob", 1, j->id);
    j->bundle = w->bundle;
    j->packed = w->manifest;
    j->authorized = announced_authorized(w->s, w->bundle, w->manifest);
    j->n = cs_authorized_items(j->authorized, &j->items);
}

static void begin(struct world *w, const char *request, struct job *j)
{
    *j = (struct job){.w = w, .request = request, .current = -1};
    if (w->s->timestamps == NULL) {
        w->s->timestamps = "none";
        story_new_policy(w->s, 1);
    }
}

static void submit(struct world *w, const char *request, struct job *j)
{
    CS_AUTO_BUF archive = CS_BUF_INIT(MAX_FILE);
    begin(w, request, j);
    suite_zip(&suite_submitted, &archive);
    j->artifact = made_file(cs_buf_view(&archive));
    j->manifest = suite_inspect(w->s->a, j->artifact);
}

static void done(struct job *j)
{
    cs_close_fd(&j->artifact);
    cs_close_fd(&j->current);
    cs_authorized_free(j->authorized);
}

/* A batch of items that are signed together, as indexes into the job's items. */
struct use {
    struct job *j;
    size_t at[CS_SIGNED_TOGETHER];
    size_t n;
};

static enum cs_rc record_signatures(void *ctx, const struct keyd_made *made, struct cs_err *err)
{
    const struct use *u = ctx;
    struct job *j = u->j;
    struct cs_arena *a = j->w->s->a;
    (void)err;
    assert_int_equal(made->n, u->n);
    for (size_t i = 0; i < made->n; i++) {
        const struct cs_bytes value = made->signatures[i];
        const struct cs_bytes digest = made->digests[i];
        j->values[u->at[i]] = cs_bytes(cs_arena_memdup(a, value.ptr, value.len), value.len);
        j->digests[u->at[i]] = cs_bytes(cs_arena_memdup(a, digest.ptr, digest.len), digest.len);
    }
    j->made = made->n;
    j->envelopes[j->n_envelopes++] =
        cs_bytes(cs_arena_memdup(a, made->envelope.ptr, made->envelope.len), made->envelope.len);
    return CS_OK;
}

static struct keyd_job keyd_job_of(const struct job *j, const char *item_id)
{
    return (struct keyd_job){.bundle = j->bundle,
                             .manifest = j->packed,
                             .request_id = j->request,
                             .job_id = j->id,
                             .item_id = item_id,
                             .artifact = j->artifact,
                             .current = j->current,
                             .made = j->envelopes,
                             .n_made = j->n_envelopes};
}

/* Signs the batch that starts at item *from, which must exist, and advances *from past it. */
static enum cs_rc sign_next_batch(struct job *j, unsigned level, size_t *from, struct cs_err *err)
{
    struct use u = {.j = j};
    u.n = cs_authorized_together(j->authorized, level, *from, u.at);
    const struct keyd_job q = keyd_job_of(j, j->items[u.at[0]].item_id);
    CS_TRY(keyd_client_sign(j->w->keyd, &q, record_signatures, &u, err));
    *from = u.at[u.n - 1] + 1;
    return CS_OK;
}

/* Signs the level's first batch, which is the whole level in these tests. */
static enum cs_rc sign_level(struct job *j, unsigned level, struct cs_err *err)
{
    size_t from = 0;
    CS_TRY(sign_next_batch(j, level, &from, err));
    for (size_t i = 0; i < j->n; i++) {
        j->values[i] = j->values[j->items[i].same_as];
        j->digests[i] = j->digests[j->items[i].same_as];
    }
    return CS_OK;
}

/* Returns the artifact with the level's signatures inserted, as the worker would write it. The
 * text 'behind' is appended to the first signature. */
static int assemble(const struct job *j, unsigned level, const char *behind)
{
    struct rebuild_signature list[ITEMS];
    struct cs_err err = {0};
    size_t n = 0;
    CS_AUTO_FD built = made_file(cs_bytes(NULL, 0));
    CS_AUTO_FD unpacked = made_file(cs_bytes(NULL, 0));
    struct cs_spool room = {.fd = built};
    const int out = made_file(cs_bytes(NULL, 0));
    for (size_t i = 0; i < j->n; i++) {
        CS_AUTO_BUF b = CS_BUF_INIT(MAX_FILE);
        const struct cs_signature_of of = {
            .authorized = j->authorized, .item = &j->items[i], .digest = j->digests[i]};
        if (j->items[i].level != level)
            continue;
        assert_ok(cs_signature_build(&of, j->values[i], cs_bytes(NULL, 0), &b, &err), &err);
        if (n == 0)
            assert_ok(cs_buf_add_str(&b, behind, &err), &err);
        const uint64_t from = room.end;
        assert_ok(cs_spool_add(&room, b.ptr, b.len, &err), &err);
        list[n++] = (struct rebuild_signature){.item = j->items[i].at,
                                               .bytes = cs_spool_since(&room, from)};
    }
    const struct rebuild_plan plan = {.manifest = cs_authorized_manifest(j->authorized),
                                      .signatures = list,
                                      .n = n,
                                      .room = CS_SPOOL(unpacked)};
    assert_ok(rebuild_run(&plan, CS_WHOLE(j->current >= 0 ? j->current : j->artifact),
                          CS_SPOOL(out), &err),
              &err);
    return out;
}

static void apply_level(struct job *j, unsigned level)
{
    const int next = assemble(j, level, "");
    cs_close_fd(&j->current);
    j->current = next;
}

static void assert_refused(struct job *j, unsigned level, const char *code)
{
    struct cs_err err = {0};
    const size_t before = j->w->bus.n;
    assert_rc(CS_DENIED, sign_level(j, level, &err));
    assert_string_equal(err.code, code);
    assert_int_equal(j->w->bus.n, before); /* no write-ahead record either */
}

/* --- accepted jobs ---------------------------------------------------------------------------- */

static void assert_verifies(const struct job *j, size_t i)
{
    const struct cs_keys *keys = cs_softkeys_port(j->w->soft);
    const struct cs_signature_of of = {
        .authorized = j->authorized, .item = &j->items[i], .digest = j->digests[i]};
    const struct cs_key *key = NULL;
    uint8_t digest[CS_SIGNATURE_DIGEST];
    size_t n = 0;
    struct cs_err err = {0};
    assert_true(j->items[i].digest.len == 0 || cs_bytes_eq(j->items[i].digest, j->digests[i]));
    assert_ok(keys->find(keys->self, "story", &key, &err), &err);
    assert_ok(cs_signature_digest(&of, digest, &n, &err), &err);
    const unsigned char *p = key->spki.ptr;
    EVP_PKEY *pub = d2i_PUBKEY(NULL, &p, (long)key->spki.len);
    EVP_PKEY_CTX *ctx = EVP_PKEY_CTX_new(pub, NULL);
    assert_int_equal(EVP_PKEY_verify_init(ctx), 1);
    assert_int_equal(EVP_PKEY_verify(ctx, j->values[i].ptr, j->values[i].len, digest, n), 1);
    EVP_PKEY_CTX_free(ctx);
    EVP_PKEY_free(pub);
}

/* Returns the number of signing operations in keyd's i-th event. */
static size_t count_uses(struct world *w, size_t i)
{
    ProtobufCMessage *m = NULL;
    struct cs_err err = {0};
    assert_ok(cs_message_unpack(&cs__envelope__envelope__descriptor, w->bus.records[i].value,
                                w->s->a, &m, &err),
              &err);
    const Cs__Envelope__Envelope *e = (const Cs__Envelope__Envelope *)m;
    assert_ok(cs_message_unpack(cs_event_type_find(e->payload_type)->descriptor,
                                cs_field_bytes(&e->payload), w->s->a, &m, &err),
              &err);
    return cs_uses_count(m);
}

static void signs_an_archive_from_the_inside_out(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct job j;
    submit(w, REQUEST, &j);
    approve(&j);
    world_start_keyd(w);
    assert_int_equal(j.n, 5);
    assert_int_equal(cs_authorized_levels(j.authorized), 2);
    assert_ok(sign_level(&j, 0, &err), &err);
    assert_int_equal(j.made, 3); /* two of the four programs are identical */
    assert_int_equal(w->bus.n, 2);
    assert_int_equal(count_uses(w, 0), 3);
    assert_int_equal(count_uses(w, 1), 3);
    apply_level(&j, 0);
    assert_ok(sign_level(&j, 1, &err), &err);
    assert_int_equal(j.made, 1);
    assert_int_equal(count_uses(w, 2), 1);
    for (size_t i = 0; i < j.n; i++)
        assert_verifies(&j, i);
    apply_level(&j, 1);
    const struct keyd_job q = keyd_job_of(&j, "0");
    assert_ok(keyd_client_check(w->keyd, &q, &err), &err);
    done(&j);
}

/* keyd caches the digests of one archive at a time, so the test alternates between two. */
static void signs_many_files_in_several_steps(void **state)
{
    enum { PROGRAMS = 74 };
    static const struct {
        size_t job;
        size_t signatures;
    } steps[] = {{0, 64}, {1, 64}, {1, 10}, {0, 10}};
    static struct job jobs[2];
    size_t from[2] = {0};
    struct world *w = *state;
    struct cs_err err = {0};
    for (uint32_t i = 0; i < 2; i++) {
        begin(w, i == 0 ? REQUEST : OTHER, &jobs[i]);
        jobs[i].manifest = suite_programs(w->s->a, 7 * i, PROGRAMS, &jobs[i].artifact);
        approve(&jobs[i]);
    }
    world_start_keyd(w);
    for (size_t i = 0; i < 4; i++) {
        assert_ok(sign_next_batch(&jobs[steps[i].job], 0, &from[steps[i].job], &err), &err);
        assert_int_equal(count_uses(w, 2 * i), steps[i].signatures);
        assert_int_equal(count_uses(w, 2 * i + 1), steps[i].signatures);
    }
    for (size_t i = 0; i < 2; i++) {
        for (size_t k = 0; k < PROGRAMS; k++)
            assert_verifies(&jobs[i], k);
        done(&jobs[i]);
    }
}

/* --- rejected jobs ---------------------------------------------------------------------------- */

static void replace_artifact(struct job *j, const struct suite_contents *c)
{
    CS_AUTO_BUF archive = CS_BUF_INIT(MAX_FILE);
    suite_zip(c, &archive);
    cs_close_fd(&j->artifact);
    j->artifact = made_file(cs_buf_view(&archive));
}

/* The changed files get no signature, but are delivered with the signed ones. */
static void rejects_changed_unsigned_files(void **state)
{
    static const struct suite_contents others[] = {{"Run me!", "A plugin."},
                                                   {"Read me.", "A trojan."}};
    struct world *w = *state;
    for (size_t i = 0; i < 2; i++) {
        struct job j;
        submit(w, REQUEST, &j);
        replace_artifact(&j, &others[i]);
        j.manifest->items[ARCHIVE]->sha256.len = 0; /* so it agrees with the submitted archive */
        approve(&j);
        if (w->keyd == NULL)
            world_start_keyd(w);
        assert_refused(&j, 0, "keyd.digest");
        done(&j);
    }
}

static void rejects_replaced_archive(void **state)
{
    static const struct suite_contents other = {"Run me!", "A plugin."};
    struct job j;
    submit(*state, REQUEST, &j);
    approve(&j);
    replace_artifact(&j, &other);
    world_start_keyd(j.w);
    assert_refused(&j, 0, "keyd.digest");
    done(&j);
}

static void rejects_digest_that_the_verifier_does_not_confirm(void **state)
{
    struct job j;
    submit(*state, REQUEST, &j);
    j.manifest->items[PLUGIN]->digests[0]->digest.data[0] ^= 1;
    approve(&j);
    world_start_keyd(j.w);
    assert_refused(&j, 0, "keyd.digest");
    done(&j);
}

/* Above level 0, keyd trusts only its own SignatureMade events for this job. */
static void rejects_level_without_proof_of_lower_signatures(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct job other;
    struct job j;
    world_start_keyd(w);
    submit(w, OTHER, &other);
    approve(&other);
    assert_ok(sign_level(&other, 0, &err), &err);
    submit(w, REQUEST, &j);
    approve(&j);
    assert_ok(sign_level(&j, 0, &err), &err);
    assert_rc(CS_INVALID, sign_level(&j, 1, &err)); /* the current artifact is missing */
    apply_level(&j, 0);
    const struct cs_bytes made = j.envelopes[0];
    j.n_envelopes = 0;
    assert_refused(&j, 1, "keyd.made");
    j.envelopes[0] = other.envelopes[0];
    j.n_envelopes = 1;
    assert_refused(&j, 1, "keyd.made");
    j.envelopes[0] = j.w->bus.records[0].value; /* SigningStarted */
    assert_refused(&j, 1, "keyd.made");
    j.envelopes[0] = made;
    assert_ok(sign_level(&j, 1, &err), &err);
    done(&other);
    done(&j);
}

static void rejects_changes_between_levels(void **state)
{
    struct cs_err err = {0};
    struct job j;
    submit(*state, REQUEST, &j);
    approve(&j);
    world_start_keyd(j.w);
    assert_ok(sign_level(&j, 0, &err), &err);
    j.current = assemble(&j, 0, "x"); /* into the zero padding after a signature */
    assert_refused(&j, 1, "digest.signature");
    cs_close_fd(&j.current);
    j.current = dup(j.artifact); /* contains no signature */
    assert_refused(&j, 1, "digest.signature");
    done(&j);
}

/* The result lacks a signature in the first case, and has an extra file in the second. */
static void final_check_rejects_missing_signature_or_extra_file(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct job j;
    submit(w, REQUEST, &j);
    approve(&j);
    world_start_keyd(w);
    assert_ok(sign_level(&j, 0, &err), &err);
    apply_level(&j, 0);
    assert_ok(sign_level(&j, 1, &err), &err);
    const struct keyd_job early = keyd_job_of(&j, "0");
    assert_rc(CS_DENIED, keyd_client_check(w->keyd, &early, &err));
    assert_string_equal(err.code, "digest.output");
    apply_level(&j, 1);
    char file[64];
    snprintf(file, sizeof(file), "/proc/%d/fd/%d", getpid(), j.current);
    const char *const add[] = {
        "python3", "-c", "import sys, zipfile; zipfile.ZipFile(sys.argv[1], 'a').writestr('x', '')",
        file, NULL};
    assert_int_equal(harness_run(add, NULL), 0);
    const struct keyd_job q = keyd_job_of(&j, "0");
    assert_rc(CS_DENIED, keyd_client_check(w->keyd, &q, &err));
    assert_string_equal(err.code, "digest.changed");
    done(&j);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_open, world_close)
    const struct CMUnitTest tests[] = {
        TEST(signs_an_archive_from_the_inside_out),
        TEST(signs_many_files_in_several_steps),
        TEST(rejects_changed_unsigned_files),
        TEST(rejects_replaced_archive),
        TEST(rejects_digest_that_the_verifier_does_not_confirm),
        TEST(rejects_level_without_proof_of_lower_signatures),
        TEST(rejects_changes_between_levels),
        TEST(final_check_rejects_missing_signature_or_extra_file),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
