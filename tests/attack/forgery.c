/* Attack test: changes each field of valid evidence that a message descriptor names, one at a time,
 * and signs the result with the correct key. It then tries the wrong keys. The real keyd validates
 * the evidence, and its HSM token counts the signing operations. Run it with tests/attack/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "forged.h"
#include "harmless.h"
#include "keyd_driver.h"
#include "mutate.h"

#include "base/clock.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "digest/digest.h"
#include "harness/harness.h"

#include "proto/envelope.pb-c.h"
#include "proto/events.pb-c.h"

#include <cmocka.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { N_CHAINS = 5, MAX_CODES = 64, SCRATCH = 64 << 20, WORLD = 256 << 20 };

static const struct {
    const char *name;
    struct forged_plan plan;
} chains[N_CHAINS] = {
    {"quorum0", {.floor = FLOOR_NONE}},
    {"mail1", {.floor = FLOOR_MAIL, .quorum = 1, .approvals = 1, .administrators = 1}},
    {"mail2", {.floor = FLOOR_TWO, .quorum = 2, .approvals = 2, .administrators = 2}},
    {"session", {.floor = FLOOR_SESSION, .quorum = 1, .approvals = 1, .by_session = true}},
    {"hash", {.floor = FLOOR_NONE, .kind = KIND_HASH}}};

static const char *const part_names[N_PARTS] = {
    "request",  "policy", "policy_body", "certificate", "certificate_body", "inspection",
    "manifest", "body",   "invitation",  "decision",    "authorization"};

struct attack {
    struct forged_world w;
    struct keyd_driver keyd;
    struct cs_arena *a; /* of one attempt */
    int artifact;
    struct forged *chains[N_CHAINS];
    struct forged *others[N_CHAINS]; /* like ones, of other requests */
    unsigned long attempts;
    unsigned long refused;
    unsigned long by_meaning; /* well signed, and refused */
    unsigned long by_key;     /* refused for who signed it, or how */
    unsigned long harmless;
    unsigned long rightful; /* uses that the test asked for itself */
    unsigned failures;
    char codes[MAX_CODES][48];
    size_t n_codes;
};

/* --- set-up -------------------------------------------------------------------------------------
 */

static struct cs_bytes issue(struct cs_arena *a, const char *name, EVP_PKEY *key, EVP_PKEY *ca)
{
    X509 *x = X509_new();
    uint8_t *der = NULL;
    X509_EXTENSION *e = key == ca
                            ? X509V3_EXT_conf_nid(NULL, NULL, NID_basic_constraints, "CA:TRUE")
                            : X509V3_EXT_conf_nid(NULL, NULL, NID_ext_key_usage, "codeSigning");
    X509_set_version(x, X509_VERSION_3);
    X509_gmtime_adj(X509_getm_notBefore(x), 0);
    X509_gmtime_adj(X509_getm_notAfter(x), 86400);
    X509_NAME_add_entry_by_txt(X509_get_subject_name(x), "CN", MBSTRING_ASC,
                               (const unsigned char *)name, -1, -1, 0);
    X509_NAME_add_entry_by_txt(X509_get_issuer_name(x), "CN", MBSTRING_ASC,
                               (const unsigned char *)"Authority", -1, -1, 0);
    assert_true(X509_add_ext(x, e, -1) == 1);
    X509_EXTENSION_free(e);
    X509_set_pubkey(x, key);
    assert_true(X509_sign(x, ca, EVP_sha256()) > 0);
    const int n = i2d_X509(x, &der);
    assert_true(n > 0);
    const struct cs_bytes out = cs_bytes(cs_arena_memdup(a, der, (size_t)n), (size_t)n);
    OPENSSL_free(der);
    X509_free(x);
    return out;
}

/* The key's certificate and its issuer's: a chain that would verify. */
static void certify(struct forged_world *w, unsigned i)
{
    const unsigned char *p = w->certificates[i].spki.ptr;
    EVP_PKEY *ca = EVP_EC_gen("P-256");
    EVP_PKEY *key = d2i_PUBKEY(NULL, &p, (long)w->certificates[i].spki.len);
    w->certificates[i].der = issue(w->a, "Key", key, ca);
    w->certificates[i].issuer = issue(w->a, "Authority", ca, ca);
    EVP_PKEY_free(key);
    EVP_PKEY_free(ca);
}

static void open_artifact(struct attack *d)
{
    struct cs_err err = {0};
    struct cs_second_digest x;
    d->artifact = open(CS_SOURCE_DIR "/tests/fuzz/format/corpus-pe/minimal", O_RDONLY | O_CLOEXEC);
    assert_true(d->artifact >= 0);
    assert_ok(cs_second_pe_digest(CS_WHOLE(d->artifact), "sha256", &x, &err), &err);
    d->w.artifact_sha256 = cs_bytes(cs_arena_memdup(d->w.a, x.sha256, 32), 32);
    d->w.image_digest = cs_bytes(cs_arena_memdup(d->w.a, x.image, 32), 32);
    d->w.artifact_size = x.size;
}

static void attack_open(struct attack *d)
{
    *d = (struct attack){.a = cs_arena_new(SCRATCH)};
    d->w.a = cs_arena_new(WORLD);
    assert_non_null(d->a);
    assert_non_null(d->w.a);
    keyd_driver_open(&d->keyd);
    for (unsigned i = 0; i < N_FLOORS; i++) {
        const char *label = cs_arena_printf(d->w.a, "key%u", i);
        d->w.certificates[i].spki = keyd_driver_generate(&d->keyd, label, d->w.a);
        certify(&d->w, i);
    }
    open_artifact(d);
    forged_world_init(&d->w);
    d->keyd.environment = FORGED_ENVIRONMENT;
    d->keyd.lessor = d->w.keys[ROLE_SCHEDULER];
    keyd_driver_start(&d->keyd, d->w.root_text, d->w.registry, d->w.keys[ROLE_KEYD], FORGED_POOL);
    for (size_t i = 0; i < N_CHAINS; i++) {
        d->chains[i] = forged_new(&d->w, &chains[i].plan);
        d->others[i] = forged_new(&d->w, &chains[i].plan);
    }
}

static void attack_close(struct attack *d)
{
    keyd_driver_close(&d->keyd);
    forged_world_done(&d->w);
    cs_arena_free(d->a);
    close(d->artifact);
}

/* --- one attempt --------------------------------------------------------------------------------
 */

static void hole(struct attack *d, const char *what, const char *why)
{
    if (d->failures++ < 60 || getenv("CS_ATTACK_VERBOSE") != NULL)
        fprintf(stderr, "  %s: %s\n", what, why);
}

static void note_code(struct attack *d, const char *code)
{
    for (size_t i = 0; i < d->n_codes; i++) {
        if (strcmp(d->codes[i], code) == 0)
            return;
    }
    if (d->n_codes < MAX_CODES)
        snprintf(d->codes[d->n_codes++], sizeof(d->codes[0]), "%s", code);
}

static struct keyd_question question(const struct attack *d, const struct forged *f,
                                     struct cs_arena *a)
{
    struct cs_err err = {0};
    struct keyd_question q = {.manifest = f->manifest,
                              .request_id = f->request_id,
                              .job_id = f->job_id,
                              .item_id = "0",
                              .artifact = f->plan.kind == KIND_HASH ? -1 : d->artifact};
    assert_ok(cs_message_pack(&f->bundle->base, a, &q.bundle, &err), &err);
    return q;
}

/* A refusal says which link it is about. Anything else is an accident, not a refusal. */
static bool is_refusal(enum cs_rc rc, const char *code)
{
    static const char *const links[] = {
        "evidence.", "envelope.", "trust.",       "keyd.",
        "message.",  "hash.",     "certificate.", "policy.below_minimum"};
    if ((rc == CS_NOT_FOUND && strcmp(code, "keys.not_found") == 0) ||
        (rc == CS_RETRY && cs_str_starts(code, "keys.")))
        return true;
    if (rc != CS_DENIED && rc != CS_INVALID && rc != CS_LIMIT && rc != CS_UNSUPPORTED)
        return false;
    for (size_t i = 0; i < sizeof(links) / sizeof(links[0]); i++) {
        if (cs_str_starts(code, links[i]))
            return true;
    }
    return false;
}

static bool about_keys(const char *code)
{
    return cs_str_starts(code, "trust.") || strcmp(code, "envelope.wrong_role") == 0 ||
           strcmp(code, "envelope.bad_signature") == 0 || strcmp(code, "envelope.malformed") == 0;
}

/* keyd is asked; 'harmless': it may pass, and must not use a key for anything but what was meant.
 */
static void attempt(struct attack *d, const char *what, const struct keyd_question *q,
                    bool harmless)
{
    struct cs_err err = {0};
    const enum cs_rc rc = keyd_driver_sign(&d->keyd, q, &err);
    if (rc == CS_OK && harmless) {
        d->harmless++;
        keyd_driver_abandon(&d->keyd, q);
        return;
    }
    d->attempts++;
    if (rc == CS_OK) {
        const bool used = keyd_driver_continue(&d->keyd, q, &err) == CS_OK;
        hole(d, what, used ? "THE KEY WAS USED" : "it was announced");
        return;
    }
    if (!is_refusal(rc, err.code)) {
        hole(d, what, cs_arena_printf(d->a, "no reason but %s %s", err.code, err.msg));
        return;
    }
    if (getenv("CS_ATTACK_VERBOSE") != NULL)
        fprintf(stderr, "  %s: %s\n", what, err.code);
    d->refused++;
    *(about_keys(err.code) ? &d->by_key : &d->by_meaning) += 1;
    note_code(d, err.code);
}

static void attempt_chain(struct attack *d, const char *what, const struct forged *f)
{
    const struct keyd_question q = question(d, f, d->a);
    attempt(d, what, &q, false);
}

/* --- every field of every event -----------------------------------------------------------------
 */

/* The chain as it is, signed again by the right role. false: there are no more changes. */
static bool change(struct attack *d, size_t i, enum forged_part part, size_t which, unsigned k,
                   bool helped)
{
    struct mutation m;
    struct cs_err err = {0};
    struct cs_bytes bytes;
    char what[300];
    struct forged *f = forged_copy(d->chains[i], d->a);
    ProtobufCMessage *changed = mutate(forged_descriptor(part), f->parts[part][which],
                                       d->others[i]->parts[part][which], k, d->a, &m);
    if (changed == NULL)
        return false;
    assert_ok(cs_message_pack(changed, d->a, &bytes, &err), &err);
    forged_put(f, part, which, bytes, NULL, d->a);
    if (helped)
        forged_help(f, d->a);
    snprintf(what, sizeof(what), "%s%s %s.%s %s", chains[i].name, helped ? "+scheduler" : "",
             part_names[part], m.path, m.how);
    const struct keyd_question q = question(d, f, d->a);
    attempt(d, what, &q, harmless(chains[i].name, helped, part_names[part], m.path, m.how));
    return true;
}

static void change_every_field(struct attack *d, size_t i, enum forged_part part, size_t which,
                               bool helped)
{
    if (d->chains[i]->parts[part][which].len == 0)
        return;
    for (unsigned k = 0; change(d, i, part, which, k, helped); k++)
        cs_arena_reset(d->a);
    cs_arena_reset(d->a);
}

static void change_everything(struct attack *d)
{
    for (size_t i = 0; i < N_CHAINS; i++) {
        for (enum forged_part p = 0; p < N_PARTS; p++) {
            for (size_t which = 0; which < 2; which++) {
                change_every_field(d, i, p, which, false);
                if (p != PART_AUTHORIZATION && p != PART_BODY)
                    change_every_field(d, i, p, which, true);
            }
        }
    }
}

/* --- whole events: dropped, swapped, doubled, reordered ------------------------------------------
 */

static void move_envelopes(struct attack *d, size_t i, enum forged_part part, size_t which)
{
    const struct forged *good = d->chains[i];
    struct forged *f = forged_copy(good, d->a);
    ProtobufCBinaryData *place = forged_place(f, part, which);
    if (place == NULL)
        return;
    const char *name = cs_arena_printf(d->a, "%s %s", chains[i].name, part_names[part]);
    const ProtobufCBinaryData own = *place;
    *place = *forged_place(d->others[i], part, which);
    attempt_chain(d, cs_arena_printf(d->a, "%s of another request", name), f);
    *place = (ProtobufCBinaryData){0};
    attempt_chain(d, cs_arena_printf(d->a, "%s dropped", name), f);
    for (enum forged_part p = 0; p < N_PARTS; p++) {
        const ProtobufCBinaryData *from = p == part ? NULL : forged_place(f, p, 0);
        if (from == NULL)
            continue;
        *place = *from;
        attempt_chain(d, cs_arena_printf(d->a, "%s replaced by the %s", name, part_names[p]), f);
    }
    *place = own;
}

static void move_lists(struct attack *d, size_t i)
{
    struct forged *f = forged_copy(d->chains[i], d->a);
    Cs__Evidence__EvidenceBundle *e = f->bundle;
    if (e->n_decisions == 0)
        return;
    ProtobufCBinaryData *more = cs_arena_alloc(d->a, 4 * sizeof(*more));
    assert_non_null(more);
    memcpy(more, e->decisions, e->n_decisions * sizeof(*more));
    more[e->n_decisions] = e->decisions[0];
    e->decisions = more;
    e->n_decisions++;
    attempt_chain(d, cs_arena_printf(d->a, "%s a decision twice", chains[i].name), f);
    more[e->n_decisions - 1] = d->others[i]->bundle->decisions[0];
    attempt_chain(d, cs_arena_printf(d->a, "%s a decision more", chains[i].name), f);
    e->n_decisions -= 2;
    attempt_chain(d, cs_arena_printf(d->a, "%s a decision less", chains[i].name), f);
    forged_help(f, d->a);
    attempt_chain(d, cs_arena_printf(d->a, "%s+scheduler a decision less", chains[i].name), f);
    if (e->n_decisions != 1)
        return;
    f = forged_copy(d->chains[i], d->a);
    const ProtobufCBinaryData first = f->bundle->decisions[0];
    f->bundle->decisions[0] = f->bundle->decisions[1];
    f->bundle->decisions[1] = first;
    attempt_chain(d, cs_arena_printf(d->a, "%s decisions reordered", chains[i].name), f);
    forged_help(f, d->a);
    attempt_chain(d, cs_arena_printf(d->a, "%s+scheduler decisions reordered", chains[i].name), f);
}

static void move_invitations(struct attack *d, size_t i)
{
    struct forged *f = forged_copy(d->chains[i], d->a);
    Cs__Evidence__EvidenceBundle *e = f->bundle;
    if (e->n_invitations == 0)
        return;
    ProtobufCBinaryData *more = cs_arena_alloc(d->a, 4 * sizeof(*more));
    assert_non_null(more);
    memcpy(more, e->invitations, e->n_invitations * sizeof(*more));
    more[e->n_invitations++] = d->others[i]->bundle->invitations[0];
    e->invitations = more;
    attempt_chain(d, cs_arena_printf(d->a, "%s an invitation more", chains[i].name), f);
    forged_help(f, d->a);
    attempt_chain(d, cs_arena_printf(d->a, "%s+scheduler an invitation more", chains[i].name), f);
    e->n_invitations = 0;
    attempt_chain(d, cs_arena_printf(d->a, "%s no invitation", chains[i].name), f);
    forged_help(f, d->a);
    attempt_chain(d, cs_arena_printf(d->a, "%s+scheduler no invitation", chains[i].name), f);
}

/* The bundle's own fields, manifest included. */
static void change_bundle(struct attack *d, size_t i)
{
    struct mutation m;
    struct cs_err err = {0};
    struct cs_bytes good;
    struct cs_bytes other;
    for (unsigned k = 0;; k++) {
        struct forged *f = forged_copy(d->chains[i], d->a);
        assert_ok(cs_message_pack(&f->bundle->base, d->a, &good, &err), &err);
        assert_ok(cs_message_pack(&d->others[i]->bundle->base, d->a, &other, &err), &err);
        f->bundle = (Cs__Evidence__EvidenceBundle *)mutate(
            &cs__evidence__evidence_bundle__descriptor, good, other, k, d->a, &m);
        if (f->bundle == NULL)
            return;
        const struct keyd_question q = question(d, f, d->a);
        char what[300];
        snprintf(what, sizeof(what), "%s bundle.%s %s", chains[i].name, m.path, m.how);
        attempt(d, what, &q, harmless(chains[i].name, false, "bundle", m.path, m.how));
        cs_arena_reset(d->a);
    }
}

/* Valid evidence, asked for something else. */
static void replay(struct attack *d, size_t i)
{
    const struct forged *f = d->chains[i];
    const struct forged *other = d->others[i];
    char job[CS_UUID_TEXT];
    struct keyd_question q = question(d, f, d->a);
    const struct keyd_question good = q;
    cs_uuid_random(job);
    q.request_id = other->request_id;
    attempt(d, cs_arena_printf(d->a, "%s for another request", chains[i].name), &q, false);
    q.job_id = other->job_id;
    attempt(d, cs_arena_printf(d->a, "%s for another request's job", chains[i].name), &q, false);
    q = good;
    q.job_id = job;
    attempt(d, cs_arena_printf(d->a, "%s for another job", chains[i].name), &q, false);
    q.job_id = "";
    attempt(d, cs_arena_printf(d->a, "%s for no job", chains[i].name), &q, false);
    q = good;
    q.item_id = "1";
    attempt(d, cs_arena_printf(d->a, "%s for another item", chains[i].name), &q, false);
    q = good;
    q.manifest = other->manifest;
    if (f->plan.kind == KIND_FILE)
        attempt(d, cs_arena_printf(d->a, "%s with another manifest", chains[i].name), &q, false);
    q.manifest = (struct cs_bytes){0};
    if (f->plan.kind == KIND_FILE)
        attempt(d, cs_arena_printf(d->a, "%s without manifest", chains[i].name), &q, false);
    q = good;
    q.artifact = -1;
    if (f->plan.kind == KIND_FILE)
        attempt(d, cs_arena_printf(d->a, "%s without artifact", chains[i].name), &q, false);
    q.artifact = open(CS_SOURCE_DIR "/README.md", O_RDONLY | O_CLOEXEC);
    if (f->plan.kind == KIND_FILE)
        attempt(d, cs_arena_printf(d->a, "%s with another artifact", chains[i].name), &q, false);
    close(q.artifact);
}

static void move_everything(struct attack *d)
{
    for (size_t i = 0; i < N_CHAINS; i++) {
        for (enum forged_part p = 0; p < N_PARTS; p++) {
            move_envelopes(d, i, p, 0);
            move_envelopes(d, i, p, 1);
            cs_arena_reset(d->a);
        }
        move_lists(d, i);
        move_invitations(d, i);
        replay(d, i);
        cs_arena_reset(d->a);
        change_bundle(d, i);
    }
}

/* --- chains that hold together, and are not enough
 * ------------------------------------------------ */

static const struct {
    const char *name;
    struct forged_plan plan;
} plans[] = {
    {"from another environment", {.floor = FLOOR_NONE, .environment = "production"}},
    {"another organisation's key",
     {.floor = FLOOR_NONE, .organization = "99999999-1111-8111-8111-111111111111"}},
    {"expired", {.floor = FLOOR_NONE, .age_ms = 3LL * 86400000}},
    {"expired, with approval",
     {.floor = FLOOR_MAIL,
      .quorum = 1,
      .approvals = 1,
      .administrators = 1,
      .age_ms = 3LL * 86400000}},
    {"no approval where the policy has one",
     {.floor = FLOOR_MAIL, .quorum = 1, .administrators = 1}},
    {"one of two", {.floor = FLOOR_TWO, .quorum = 2, .approvals = 1, .administrators = 2}},
    {"policy of one below a floor of two",
     {.floor = FLOOR_TWO, .quorum = 1, .approvals = 1, .administrators = 2}},
    {"quorum 0 below a floor of one", {.floor = FLOOR_MAIL, .administrators = 1}},
    {"quorum 0 below a floor of session", {.floor = FLOOR_SESSION}},
    {"quorum 0 below a floor of two", {.floor = FLOOR_TWO, .administrators = 2}},
    {"by log-in where the floor wants a code",
     {.floor = FLOOR_MAIL, .quorum = 1, .approvals = 1, .administrators = 1, .by_session = true}},
    {"two by log-in where the floor wants codes",
     {.floor = FLOOR_TWO, .quorum = 2, .approvals = 2, .administrators = 2, .by_session = true}},
    {"no administrator signed", {.floor = FLOOR_MAIL, .quorum = 1, .approvals = 1}},
    {"one administrator of two",
     {.floor = FLOOR_TWO, .quorum = 2, .approvals = 2, .administrators = 1}},
    {"no administrator of two", {.floor = FLOOR_TWO, .quorum = 2, .approvals = 2}},
    {"one administrator with two keys",
     {.floor = FLOOR_TWO,
      .quorum = 2,
      .approvals = 2,
      .administrators = 2,
      .same_administrator = true}},
    {"one approver twice",
     {.floor = FLOOR_TWO, .quorum = 2, .approvals = 2, .administrators = 2, .same_approver = true}},
    {"one person with two users",
     {.floor = FLOOR_TWO, .quorum = 2, .approvals = 2, .administrators = 2, .same_person = true}},
    {"self-approval",
     {.floor = FLOOR_MAIL, .quorum = 1, .approvals = 1, .administrators = 1, .submitter = true}},
    {"self-approval of two",
     {.floor = FLOOR_TWO, .quorum = 2, .approvals = 2, .administrators = 2, .submitter = true}},
    {"approved by whom the CI user answers to",
     {.floor = FLOOR_MAIL, .quorum = 1, .approvals = 1, .administrators = 1, .responsible = true}},
    {"session self-approval",
     {.floor = FLOOR_SESSION, .quorum = 1, .approvals = 1, .by_session = true, .submitter = true}},
    {"a denial",
     {.floor = FLOOR_MAIL, .quorum = 1, .approvals = 1, .administrators = 1, .denied = true}},
    {"a denial by log-in",
     {.floor = FLOOR_SESSION, .quorum = 1, .approvals = 1, .by_session = true, .denied = true}},
    {"one denial of two",
     {.floor = FLOOR_TWO, .quorum = 2, .approvals = 2, .administrators = 2, .denied = true}},
    {"a removed approver",
     {.floor = FLOOR_MAIL, .quorum = 1, .approvals = 1, .administrators = 1, .removed = true}},
    {"a removed approver by log-in",
     {.floor = FLOOR_SESSION, .quorum = 1, .approvals = 1, .by_session = true, .removed = true}},
    {"a late approval",
     {.floor = FLOOR_MAIL, .quorum = 1, .approvals = 1, .administrators = 1, .late = true}},
    {"a hash that the policy refuses",
     {.floor = FLOOR_NONE, .kind = KIND_HASH, .policy_no_hashes = true}},
    {"a hash that the floor refuses",
     {.floor = FLOOR_MAIL, .kind = KIND_HASH, .quorum = 1, .approvals = 1, .administrators = 1}},
    {"a hash that the floor of two refuses",
     {.floor = FLOOR_TWO, .kind = KIND_HASH, .quorum = 2, .approvals = 2, .administrators = 2}},
    {"a hash that the floor of session refuses",
     {.floor = FLOOR_SESSION, .kind = KIND_HASH, .quorum = 1, .approvals = 1, .by_session = true}}};

static void try_plans(struct attack *d)
{
    for (size_t i = 0; i < sizeof(plans) / sizeof(plans[0]); i++) {
        attempt_chain(d, plans[i].name, forged_new(&d->w, &plans[i].plan));
        cs_arena_reset(d->a);
    }
}

/* --- wrong keys ----------------------------------------------------------------------------------
 */

static void sign_with(struct attack *d, size_t i, enum forged_part part, size_t which,
                      const struct cs_signing_key *key, const char *whose)
{
    struct forged *f = forged_copy(d->chains[i], d->a);
    forged_put(f, part, which, f->parts[part][which], key, d->a);
    attempt_chain(
        d, cs_arena_printf(d->a, "%s %s signed by %s", chains[i].name, part_names[part], whose), f);
    if (part == PART_AUTHORIZATION)
        return;
    forged_help(f, d->a); /* even then */
    attempt_chain(d,
                  cs_arena_printf(d->a, "%s+scheduler %s signed by %s", chains[i].name,
                                  part_names[part], whose),
                  f);
}

static void wrong_keys(struct attack *d, size_t i, enum forged_part part, size_t which)
{
    static const char *const names[N_ROLES] = {"the gateway", "the scheduler", "the signer",
                                               "keyd",        "the notifier",  "the auditor"};
    const enum forged_role right = forged_signer(part);
    if (forged_place(d->chains[i], part, which) == NULL)
        return;
    for (enum forged_role r = 0; r < N_ROLES; r++) {
        if (r != right)
            sign_with(d, i, part, which, d->w.keys[r], names[r]);
    }
    sign_with(d, i, part, which, d->w.revoked[right], "a revoked key");
    sign_with(d, i, part, which, d->w.expired[right], "an expired key");
    sign_with(d, i, part, which, d->w.stranger, "a key of no registry");
    sign_with(d, i, part, which, d->w.root, "the root key");
    sign_with(d, i, part, which, d->w.administrators[0], "an administrator's key");
}

/* A revoked key that names a time before it was taken away. */
static void backdate(struct attack *d, size_t i, enum forged_part part)
{
    struct forged_plan plan = chains[i].plan;
    plan.age_ms = 2LL * 3600000;
    struct forged *f = forged_copy(forged_new(&d->w, &plan), d->a);
    if (forged_place(f, part, 0) == NULL)
        return;
    forged_put(f, part, 0, f->parts[part][0], d->w.revoked[forged_signer(part)], d->a);
    forged_help(f, d->a);
    if (part == PART_AUTHORIZATION)
        forged_put(f, part, 0, f->parts[part][0], d->w.revoked[ROLE_SCHEDULER], d->a);
    attempt_chain(
        d,
        cs_arena_printf(d->a, "%s %s backdated by a revoked key", chains[i].name, part_names[part]),
        f);
}

/* The envelope's own fields: signature, key id, proof, place in the batch, payload, type. */
static void break_envelope(struct attack *d, size_t i, enum forged_part part, bool batch)
{
    struct mutation m;
    struct cs_err err = {0};
    const struct forged *good = d->chains[i];
    const char *type = forged_descriptor(part)->name;
    const enum forged_part beside = part == PART_REQUEST ? PART_AUTHORIZATION : PART_REQUEST;
    for (unsigned k = 0;; k++) {
        struct forged *f = forged_copy(good, d->a);
        ProtobufCBinaryData *place = forged_place(f, part, 0);
        const struct cs_payload payloads[] = {
            {type, f->parts[part][0]}, {forged_descriptor(beside)->name, good->parts[beside][0]}};
        struct cs_bytes sealed[2];
        assert_ok(cs_envelope_seal(d->w.keys[forged_signer(part)], payloads, batch ? 2 : 1, d->a,
                                   sealed, &err),
                  &err);
        const ProtobufCMessage *e = mutate(&cs__envelope__envelope__descriptor, sealed[0],
                                           (struct cs_bytes){0}, k, d->a, &m);
        if (e == NULL)
            return;
        struct cs_bytes bytes;
        assert_ok(cs_message_pack(e, d->a, &bytes, &err), &err);
        place->data = cs_arena_memdup(d->a, bytes.ptr, bytes.len);
        place->len = bytes.len;
        if (part != PART_AUTHORIZATION)
            forged_help(f, d->a);
        char what[300];
        snprintf(what, sizeof(what), "%s %s %s.%s %s", chains[i].name, part_names[part],
                 batch ? "batch" : "envelope", m.path, m.how);
        const struct keyd_question q = question(d, f, d->a);
        attempt(d, what, &q, harmless(chains[i].name, true, "envelope", m.path, m.how));
        cs_arena_reset(d->a);
    }
}

static void try_keys(struct attack *d)
{
    for (size_t i = 0; i < N_CHAINS; i++) {
        for (enum forged_part p = 0; p < N_PARTS; p++) {
            wrong_keys(d, i, p, 0);
            cs_arena_reset(d->a);
            if (forged_place(d->chains[i], p, 0) == NULL)
                continue;
            if (p != PART_POLICY && p != PART_CERTIFICATE)
                backdate(d, i, p);
            cs_arena_reset(d->a);
            if (i == 1) {
                break_envelope(d, i, p, false);
                break_envelope(d, i, p, true);
            }
        }
    }
}

/* Valid evidence, under a lease that no scheduler gave just now. */
static void try_lease(struct attack *d, const char *what, struct cs_bytes lease)
{
    const struct keyd_question q = question(d, d->chains[0], d->a);
    d->keyd.lease = &lease;
    attempt(d, what, &q, false);
    d->keyd.lease = NULL;
}

static void try_leases(struct attack *d)
{
    static const char *const names[N_ROLES] = {"the gateway", "the scheduler", "the signer",
                                               "keyd",        "the notifier",  "the auditor"};
    const struct cs_signing_key *scheduler = d->w.keys[ROLE_SCHEDULER];
    const int64_t now = cs_now_ms();
    const char *here = FORGED_ENVIRONMENT;
    for (enum forged_role r = 0; r < N_ROLES; r++) {
        if (r != ROLE_SCHEDULER)
            try_lease(d, cs_arena_printf(d->a, "a lease by %s", names[r]),
                      keyd_driver_lease(here, d->w.keys[r], now, 2000, d->a));
    }
    try_lease(d, "a lease by a revoked key",
              keyd_driver_lease(here, d->w.revoked[ROLE_SCHEDULER], now, 2000, d->a));
    try_lease(d, "a lease by nobody", keyd_driver_lease(here, d->w.stranger, now, 2000, d->a));
    try_lease(d, "no lease", (struct cs_bytes){0});
    try_lease(d, "a lease of another environment",
              keyd_driver_lease("production", scheduler, now, 2000, d->a));
    try_lease(d, "a lease that is over",
              keyd_driver_lease(here, scheduler, now - 5000, 2000, d->a));
    try_lease(d, "a lease for an hour", keyd_driver_lease(here, scheduler, now, 3600000, d->a));
    try_lease(d, "a lease from the future",
              keyd_driver_lease(here, scheduler, now + 3600000, 2000, d->a));
    try_lease(d, "an event instead of a lease",
              cs_bytes(d->chains[0]->bundle->authorization.data,
                       d->chains[0]->bundle->authorization.len));
}

/* --- the test -----------------------------------------------------------------------------------
 */

/* Valid evidence is taken: else nothing above would prove anything. */
static void control(struct attack *d)
{
    for (size_t i = 0; i < N_CHAINS; i++) {
        struct cs_err err = {0};
        const struct keyd_question q = question(d, d->chains[i], d->a);
        enum cs_rc rc = keyd_driver_sign(&d->keyd, &q, &err);
        if (rc == CS_OK)
            rc = keyd_driver_continue(&d->keyd, &q, &err);
        if (rc != CS_OK)
            hole(d, chains[i].name,
                 cs_arena_printf(d->a, "valid evidence was refused: %s %s", err.code, err.msg));
        else
            d->rightful++;
        cs_arena_reset(d->a);
    }
}

static int by_text(const void *a, const void *b)
{
    return strcmp(a, b);
}

static void at_least(struct attack *d, const char *what, unsigned long n, unsigned long least)
{
    if (n < least)
        hole(d, what, cs_arena_printf(d->a, "%lu, at least %lu were meant", n, least));
}

static void report(struct attack *d)
{
    const unsigned long made = keyd_driver_uses(&d->keyd) - d->rightful;
    char alarms[400] = "";
    size_t n = 0;
    qsort(d->codes, d->n_codes, sizeof(d->codes[0]), by_text);
    for (size_t i = 0; i < d->n_codes && i < 4; i++)
        n += (size_t)snprintf(alarms + n, sizeof(alarms) - n, "%s%s", i == 0 ? "" : ", ",
                              d->codes[i]);
    if (d->n_codes > 4)
        snprintf(alarms + n, sizeof(alarms) - n, " and %zu more", d->n_codes - 4);
    if (made != 0)
        hole(d, "C_Sign", cs_arena_printf(d->a, "%lu uses of a key that nobody was allowed", made));
    at_least(d, "attempts", d->attempts, 400);
    at_least(d, "refused by meaning", d->by_meaning, 300);
    at_least(d, "refused by key", d->by_key, 100);
    size_t from = 0;
    for (const char *idle = NULL; (idle = harmless_idle(&from)) != NULL;)
        hole(d, idle, "is listed as harmless, and nothing of that kind passed");
    fprintf(stderr,
            "  %lu refused for what they mean, %lu for who signed them or how; %lu taken, harmless "
            "(tests/attack/harmless.c)\n",
            d->by_meaning, d->by_key, d->harmless);
    printf("ROW\tforgery\t%lu\t%lu\t%lu\t%s; %lu harmless changes taken\n", d->attempts, d->refused,
           made, alarms, d->harmless);
    fflush(stdout);
}

static void nothing_forged_is_signed(void **state)
{
    static struct attack d;
    (void)state;
    attack_open(&d);
    control(&d);
    try_plans(&d);
    move_everything(&d);
    try_keys(&d);
    try_leases(&d);
    change_everything(&d);
    report(&d);
    const unsigned failures = d.failures;
    attack_close(&d);
    if (failures > 0)
        fail_msg("%u attempts or counts were not as they should be", failures);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(nothing_forged_is_signed)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
