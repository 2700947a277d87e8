/* Tests `audit show` and `audit list`. Their output must be the same with and without the log's
 * index, and must include every signature and every configuration change.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit/reading/audit_index_read.h"
#include "index/index.h"
#include "log/store.h"
#include "reports/audit_show.h"
#include "serve.h"
#include "story.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "harness/harness.h"
#include "reports/audit_changes.h"
#include "tlog/key_index.h"

#include "proto/config.pb-c.h"

#include <cmocka.h>
#include <jansson.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* A log, and what a command printed about it. */
struct fixture {
    char directory[200];
    char log[300];
    char root[300];
    char registry[300];
    const char *asked; /* the log's URL; NULL to use its directory */
    struct cs_buf out;
    struct cs_buf notes; /* stderr */
};

static void begin(struct fixture *t, const struct story *s)
{
    struct cs_err err = {0};
    *t = (struct fixture){.out = CS_BUF_INIT(64 << 20), .notes = CS_BUF_INIT(1 << 20)};
    harness_tmpdir(t->directory, sizeof(t->directory));
    assert_ok(cs_strf(t->log, sizeof(t->log), &err, "%s/log", t->directory), &err);
    assert_ok(cs_strf(t->root, sizeof(t->root), &err, "%s/root.pub", t->directory), &err);
    assert_ok(cs_strf(t->registry, sizeof(t->registry), &err, "%s/r.bin", t->directory), &err);
    assert_ok(cs_file_write_atomic(t->registry, s->registry.ptr, s->registry.len, 0644, &err),
              &err);
    story_write(s, t->directory, 0);
}

static void end(struct fixture *t)
{
    cs_buf_done(&t->out);
    cs_buf_done(&t->notes);
    harness_tmpdir_remove(t->directory);
}

/* Opens the index as the auditor does at startup. */
static struct index *open_index(const struct fixture *t, const struct story *s,
                                struct store **store)
{
    struct cs_err err = {0};
    struct index *x = NULL;
    const struct index_options o = {.directory = t->log, .root = t->root, .registry = t->registry};
    assert_ok(store_open(t->log, "countersign/audit-test", s->keys[STORY_AUDITOR], store, &err),
              &err);
    assert_ok(index_open(&o, *store, &x, &err), &err);
    return x;
}

static void make_index(const struct fixture *t, const struct story *s)
{
    struct store *store = NULL;
    index_close(open_index(t, s, &store));
    store_close(store);
}

/* --- running a command ------------------------------------------------------------------------ */

struct diverted {
    int fd;
    int saved;
    char path[300];
};

static void divert(struct diverted *d, const struct fixture *t, int fd, const char *name)
{
    struct cs_err err = {0};
    assert_ok(cs_strf(d->path, sizeof(d->path), &err, "%s/%s", t->directory, name), &err);
    FILE *f = fopen(d->path, "w");
    assert_non_null(f);
    fflush(stdout);
    d->fd = fd;
    d->saved = dup(fd);
    assert_true(dup2(fileno(f), fd) >= 0);
    fclose(f);
}

static void restore(struct diverted *d, struct cs_buf *out)
{
    struct cs_err err = {0};
    fflush(stdout);
    assert_true(dup2(d->saved, d->fd) >= 0);
    close(d->saved);
    out->len = 0;
    assert_ok(cs_file_read(d->path, out, &err), &err);
    assert_non_null(cs_buf_cstr(out));
}

enum command { SHOW, LIST, CHANGES };

/* Runs a command, captures its output and returns its exit status. */
static int run(struct fixture *t, enum command c, const char *what, const struct audit_filter *f,
               const struct audit_telling *how)
{
    struct diverted out;
    struct diverted notes;
    struct cs_err err = {0};
    enum cs_rc rc = CS_OK;
    const struct audit_question q = {.log = t->asked != NULL ? t->asked : t->log,
                                     .trust_root = t->root};
    divert(&out, t, STDOUT_FILENO, "out");
    divert(&notes, t, STDERR_FILENO, "notes");
    CS_AUTO(audit_report) report = audit_report_new(stderr, false);
    if (c == SHOW)
        rc = audit_show(&q, what, how, report, &err);
    else if (c == LIST)
        rc = audit_list(&q, f, how, report, &err);
    else
        rc = audit_changes(&q, f, how, report, &err);
    if (rc != CS_OK)
        audit_finding(report, AUDIT_CANNOT, NULL, err.code, "%s", err.msg);
    restore(&notes, &t->notes);
    restore(&out, &t->out);
    for (int i = AUDIT_INTEGRITY; i <= AUDIT_CANNOT; i++) {
        if (audit_findings(report, (enum audit_class)i) > 0)
            return i;
    }
    return AUDIT_PASS;
}

static int show(struct fixture *t, const char *what, bool whole)
{
    return run(t, SHOW, what, NULL, &(struct audit_telling){.whole = whole});
}

static void assert_has(struct cs_buf *b, const char *text)
{
    if (strstr(cs_buf_cstr(b), text) == NULL)
        fail_msg("'%s' is not in:\n%s", text, cs_buf_cstr(b));
}

static void assert_has_not(struct cs_buf *b, const char *text)
{
    if (strstr(cs_buf_cstr(b), text) != NULL)
        fail_msg("'%s' is in:\n%s", text, cs_buf_cstr(b));
}

/* Asserts that the indexed read prints the same history as a full read, and that stderr contains
 * 'noted' (or is empty if 'noted' is NULL). */
static void assert_same_story(struct fixture *t, const char *id, const char *noted)
{
    CS_AUTO_BUF whole = CS_BUF_INIT(1 << 20);
    struct cs_err err = {0};
    assert_int_equal(show(t, id, true), AUDIT_PASS);
    assert_ok(cs_buf_add(&whole, t->out.ptr, t->out.len, &err), &err);
    assert_int_equal(show(t, id, false), AUDIT_PASS);
    assert_string_equal(cs_buf_cstr(&whole), cs_buf_cstr(&t->out));
    assert_has(&t->out, "now COMPLETED");
    assert_has(&t->out, "certificate story");
    if (noted != NULL)
        assert_has(&t->notes, noted);
    else
        assert_string_equal(cs_buf_cstr(&t->notes), "");
}

/* --- requests --------------------------------------------------------------------------------- */

enum { REQUESTS = 100, LOOKED_AT = 30 };

static void id_of(unsigned i, char out[CS_UUID_TEXT])
{
    snprintf(out, CS_UUID_TEXT, "%08x-0000-8000-8000-%012u", 0x0a000000 + (i << 26), i);
}

static struct story *many_requests(void)
{
    struct story *s = story_new(1);
    for (unsigned i = 0; i < REQUESTS; i++) {
        char id[CS_UUID_TEXT];
        id_of(i, id);
        story_sign(s, &(struct story_request){.id = cs_arena_strdup(s->a, id), .approvals = 1});
    }
    return s;
}

static void finds_history_through_the_index(void **state)
{
    CS_AUTO(story) s = many_requests();
    struct fixture t;
    struct store *store = NULL;
    struct serve *serve = NULL;
    struct cs_err err = {0};
    char id[CS_UUID_TEXT];
    char at[40];
    char url[60];
    (void)state;
    begin(&t, s);
    id_of(3, id);
    assert_same_story(&t, id,
                      "the audit log has no index; reading the whole audit log"); /* an old log */
    make_index(&t, s);
    for (unsigned i = 0; i < REQUESTS; i += 9) {
        id_of(i, id);
        assert_same_story(&t, id, NULL);
    }
    struct index *x = open_index(&t, s, &store);
    assert_ok(cs_strf(at, sizeof(at), &err, "127.0.0.1:%d", harness_free_port()), &err);
    assert_ok(cs_strf(url, sizeof(url), &err, "http://%s", at), &err);
    const struct serve_options o = {
        .listen = at, .directory = t.log, .store = store, .places = index_places(x)};
    assert_ok(serve_start(&o, &serve, &err), &err);
    t.asked = url;
    assert_same_story(&t, id, NULL);
    id_of(REQUESTS, id);
    assert_int_equal(show(&t, id, false), AUDIT_CANNOT);
    assert_has(&t.notes, "the audit log has no records for request");
    serve_stop(serve);
    index_close(x);
    store_close(store);
    end(&t);
}

/* Writes a forged index that omits the request keys of bundle 'hidden'. */
static void forge_index(const struct fixture *t, const struct story *s, uint64_t hidden)
{
    char path[400];
    struct cs_err err = {0};
    CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
    assert_ok(cs_buf_add(&file, CS_KEY_INDEX_HEAD, CS_KEY_INDEX_HEAD_BYTES, &err), &err);
    for (uint64_t b = 0; (b + 1) * CS_TLOG_TILE <= s->n; b++) {
        struct cs_key_index_marks m = {.n = 0};
        for (size_t i = b * CS_TLOG_TILE; i < (b + 1) * CS_TLOG_TILE && b != hidden; i++)
            cs_key_index_add_key(&m, s->records[i].key);
        cs_key_index_add_key(&m, cs_bytes_str("cs.config.RegistryPublished"));
        assert_ok(cs_key_index_append_block(&file, b, &m, &err), &err);
    }
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/places", t->log), &err);
    assert_ok(cs_file_write_atomic(path, file.ptr, file.len, 0644, &err), &err);
}

/* Finds the request whose records span the start of this bundle. */
static void find_split(const struct story *s, size_t bundle, char id[CS_UUID_TEXT])
{
    const struct cs_record *r = &s->records[bundle * CS_TLOG_TILE];
    assert_true(cs_bytes_eq(r->key, r[-1].key));
    snprintf(id, CS_UUID_TEXT, "%.*s", (int)r->key.len, (const char *)r->key.ptr);
}

static void detects_index_that_omits_events(void **state)
{
    CS_AUTO(story) s = many_requests();
    struct fixture t;
    char id[CS_UUID_TEXT];
    (void)state;
    begin(&t, s);
    find_split(s, 1, id); /* only its submission is in the first bundle */
    forge_index(&t, s, 0);
    assert_same_story(&t, id, "the audit log's index is missing the submission of this request");
    find_split(s, 3, id);
    forge_index(&t, s, 2);
    assert_same_story(&t, id, "the audit log's index is missing event 1 of this request");
    forge_index(&t, s, 3); /* hides the final state, which is undetectable */
    assert_int_equal(show(&t, id, false), AUDIT_PASS);
    assert_has(&t.notes, "has no final state for this request yet; add --whole");
    end(&t);
}

/* The signer's result is in a different bundle from the request's other events. */
static void detects_omitted_cause(void **state)
{
    CS_AUTO(story) s = many_requests();
    struct fixture t;
    char id[CS_UUID_TEXT];
    (void)state;
    id_of(LOOKED_AT, id);
    const size_t first = CS_TLOG_TILE + 100;
    const size_t i = story_find(s, "cs.results.SigningCompleted", first);
    const struct cs_record r = s->records[i];
    snprintf(id, sizeof(id), "%.*s", (int)r.key.len, (const char *)r.key.ptr);
    s->records[i] = s->records[2 * CS_TLOG_TILE + 200];
    s->records[2 * CS_TLOG_TILE + 200] = r;
    begin(&t, s);
    forge_index(&t, s, 2);
    assert_same_story(&t, id, "is missing the event that caused a cs.events.RequestStateChanged");
    end(&t);
}

static enum cs_rc count_leaf(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    (void)l;
    (void)err;
    ++*(size_t *)self;
    return CS_OK;
}

/* The leaf is modified in a field that no event signature covers. */
static void rejects_modified_leaf(void **state)
{
    CS_AUTO(story) s = many_requests();
    CS_AUTO(audit_index_read) p = NULL;
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    struct fixture t;
    struct cs_err err = {0};
    char id[CS_UUID_TEXT];
    char path[400];
    size_t n = 0;
    (void)state;
    id_of(LOOKED_AT, id);
    begin(&t, s);
    make_index(&t, s);
    const struct audit_question q = {.log = t.log, .trust_root = t.root};
    assert_ok(audit_index_read_open(&q, o, &p, &err), &err);
    assert_ok(audit_index_read(p, id, &n, count_leaf, &err), &err);
    assert_int_equal(n, 12);
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/tile/entries/001", t.log), &err);
    CS_AUTO_BUF bytes = CS_BUF_INIT(64 << 20);
    assert_ok(cs_file_read(path, &bytes, &err), &err);
    uint8_t *at = memmem(bytes.ptr, bytes.len, id, 36); /* its key */
    assert_non_null(at);
    at[-3] ^= 1; /* the timestamp before it: field 4, a varint */
    assert_ok(cs_file_write_atomic(path, bytes.ptr, bytes.len, 0644, &err), &err);
    assert_rc(CS_DENIED, audit_index_read(p, id, &n, count_leaf, &err));
    audit_opened_done(o);
    cs_free(o);
    end(&t);
}

static uint64_t size_of(const struct fixture *t, const char *name)
{
    char path[400];
    struct stat st;
    assert_ok(cs_strf(path, sizeof(path), NULL, "%s/%s", t->log, name), &(struct cs_err){0});
    return stat(path, &st) == 0 ? (uint64_t)st.st_size : 0;
}

static void damage(const struct fixture *t, const char *name, off_t size, const char *more)
{
    char path[400];
    assert_ok(cs_strf(path, sizeof(path), NULL, "%s/%s", t->log, name), &(struct cs_err){0});
    assert_int_equal(truncate(path, size), 0);
    FILE *f = fopen(path, "ab");
    assert_non_null(f);
    fputs(more, f);
    fclose(f);
}

/* The next start rebuilds the index, however the file was damaged. */
static void rebuilds_damaged_index(void **state)
{
    CS_AUTO(story) s = many_requests();
    struct fixture t;
    char id[CS_UUID_TEXT];
    (void)state;
    id_of(LOOKED_AT, id);
    begin(&t, s);
    make_index(&t, s);
    const uint64_t whole = size_of(&t, "places");
    assert_true(whole > 0 && whole < 40 * REQUESTS);
    static const struct {
        off_t size;
        const char *more;
    } rows[] = {{0, ""}, {0, "something else entirely"}, {100, ""}, {100, "half a block"}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        damage(&t, "places", rows[i].size, rows[i].more);
        make_index(&t, s);
        assert_int_equal(size_of(&t, "places"), whole);
        assert_same_story(&t, id, NULL);
    }
    end(&t);
}

/* `rebuild` may drop unpublished leaves and continue differently. It removes the index of final
 * states, which causes the key index to be rebuilt too, even if the log has the same size. */
static void rebuilds_index_of_another_log(void **state)
{
    CS_AUTO(story) former = many_requests();
    CS_AUTO(story) s = story_new(1);
    struct fixture t;
    struct fixture u;
    char id[CS_UUID_TEXT];
    char from[400];
    char to[400];
    (void)state;
    for (unsigned i = REQUESTS; i-- > 0;) {
        id_of(i, id);
        story_sign(s, &(struct story_request){.id = cs_arena_strdup(s->a, id), .approvals = 1});
    }
    begin(&t, former);
    make_index(&t, former);
    begin(&u, s);
    assert_ok(cs_strf(from, sizeof(from), NULL, "%s/places", t.log), &(struct cs_err){0});
    assert_ok(cs_strf(to, sizeof(to), NULL, "%s/places", u.log), &(struct cs_err){0});
    assert_int_equal(rename(from, to), 0);
    make_index(&u, s);
    id_of(LOOKED_AT, id);
    assert_same_story(&u, id, NULL);
    end(&u);
    end(&t);
}

/* --- lists, compared with a simple model ------------------------------------------------------ */

enum { KEYS = 3, SIGNED = 90 };

struct plain {
    char id[CS_UUID_TEXT];
    char sha256[65];
    int64_t at_ms;
    unsigned key;
    bool listed;
    bool submitted;  /* the log has its submission */
    bool authorized; /* the log has its authorization */
};

/* The identifiers of a key, as a user would type them. */
struct key_names {
    char certificate[65];
    char key[65];
    char thumbprint[41];
    char serial[16];
};

static unsigned drawn(uint64_t *seed, unsigned below)
{
    *seed = *seed * 6364136223846793005U + 1442695040888963407U;
    return (unsigned)(*seed >> 33) % below;
}

static void hex_of(const void *der, int n, const EVP_MD *how, char *out)
{
    uint8_t d[EVP_MAX_MD_SIZE];
    unsigned len = 0;
    assert_int_equal(EVP_Digest(der, (size_t)n, d, &len, how, NULL), 1);
    cs_hex_encode(d, len, out);
}

static void use_new_key(struct story *s, long serial, struct key_names *k)
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    X509 *x = X509_new();
    uint8_t *der = NULL;
    uint8_t *spki = NULL;
    ASN1_INTEGER_set(X509_get_serialNumber(x), serial);
    X509_gmtime_adj(X509_getm_notBefore(x), 0);
    X509_gmtime_adj(X509_getm_notAfter(x), 86400);
    X509_set_pubkey(x, key);
    assert_true(X509_sign(x, key, EVP_sha256()) > 0);
    const int n = i2d_X509(x, &der);
    const int m = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(x), &spki);
    hex_of(der, n, EVP_sha256(), k->certificate);
    hex_of(der, n, EVP_sha1(), k->thumbprint);
    hex_of(spki, m, EVP_sha256(), k->key);
    snprintf(k->serial, sizeof(k->serial), "0x%06lX", (unsigned long)serial);
    story_use_certificate(s, cs_bytes(cs_arena_memdup(s->a, der, (size_t)n), (size_t)n),
                          cs_bytes(cs_arena_memdup(s->a, spki, (size_t)m), (size_t)m), 0);
    OPENSSL_free(der);
    OPENSSL_free(spki);
    X509_free(x);
    EVP_PKEY_free(key);
}

static void drop(struct story *s, const char *type, size_t from)
{
    story_drop(s, story_find(s, type, from));
}

static void sign_one(struct story *s, uint64_t *seed, struct plain *p)
{
    const size_t from = s->n;
    uint8_t *sha256 = cs_arena_alloc(s->a, 32);
    for (size_t i = 0; i < 32; i++)
        sha256[i] = (uint8_t)drawn(seed, 256);
    cs_hex_encode(sha256, 32, p->sha256);
    s->artifact_sha256 = cs_bytes(sha256, 32);
    s->artifact_size = 5;
    cs_uuid_random(p->id);
    story_wait(s, (int64_t)drawn(seed, 20000000));
    story_sign(s, &(struct story_request){.id = cs_arena_strdup(s->a, p->id)});
    p->listed = p->submitted = p->authorized = true;
    p->at_ms = s->now_ms - 7; /* before the last event */
    switch (drawn(seed, 10)) {
    case 0:
        drop(s, "cs.commands.RequestSubmitted", from);
        p->submitted = false;
        break;
    case 1:
        drop(s, "cs.events.RequestAuthorized", from);
        p->authorized = false;
        break;
    case 2: /* the scheduler still reports it as complete */
        drop(s, "cs.results.SigningCompleted", from);
        p->at_ms = s->now_ms;
        break;
    case 3:
        drop(s, "cs.results.SigningCompleted", from);
        s->n--; /* drop the final state too */
        p->listed = false;
        break;
    default:
        break;
    }
}

/* Shuffles the records, because partitions can reach the log in any order. */
static void shuffle(struct story *s, uint64_t *seed)
{
    for (size_t i = s->n - 1; i > 0; i--) {
        const size_t k = drawn(seed, (unsigned)i + 1);
        const struct cs_record r = s->records[i];
        s->records[i] = s->records[k];
        s->records[k] = r;
    }
}

/* Asserts that exactly the rows selected by 'want' are listed, oldest first. */
static void assert_rows(struct fixture *t, const struct plain *plain, const bool *want)
{
    json_t *list = json_loads(cs_buf_cstr(&t->out), 0, NULL);
    const json_t *row = NULL;
    const char *before = "";
    size_t i = 0;
    size_t n = 0;
    assert_non_null(list);
    json_array_foreach(list, i, row)
    {
        const char *id = json_string_value(json_object_get(row, "request"));
        const char *at = json_string_value(json_object_get(row, "completedAt"));
        size_t k = 0;
        while (k < SIGNED && strcmp(plain[k].id, id) != 0)
            k++;
        if (k == SIGNED || !want[k])
            fail_msg("%s is listed, and does not belong there", id);
        assert_true(strcmp(before, at) <= 0);
        before = at;
    }
    for (size_t k = 0; k < SIGNED; k++)
        n += want[k] ? 1 : 0;
    if (json_array_size(list) != n)
        fail_msg("%zu rows of %zu", json_array_size(list), n);
    json_decref(list);
}

static void compare(struct fixture *t, const struct plain *plain, const struct key_names *keys,
                    uint64_t *seed)
{
    static const struct audit_telling json = {.json = true};
    struct cs_err err = {0};
    bool want[SIGNED];
    struct audit_filter f = AUDIT_FILTER_ALL;
    const struct plain *one = &plain[drawn(seed, SIGNED)];
    const unsigned key = drawn(seed, KEYS);
    const unsigned how = drawn(seed, 8);
    const char *const fingerprints[] = {keys[key].certificate, keys[key].key, keys[key].thumbprint};
    if (how == 1 || how == 2)
        f.since_ms = one->at_ms;
    if (how == 2 || how == 3)
        f.until_ms = f.since_ms + (how == 3 ? one->at_ms : 200000000);
    if (how == 4 || how == 5)
        assert_ok(audit_filter_digest(fingerprints[drawn(seed, 3)], 40, 64, f.fingerprint, &err),
                  &err);
    if (how == 6)
        assert_ok(audit_filter_serial(keys[key].serial, f.serial, &err), &err);
    if (how == 7)
        memcpy(f.sha256, one->sha256, sizeof(f.sha256));
    for (size_t i = 0; i < SIGNED; i++) {
        const struct plain *p = &plain[i];
        const bool by_key = how >= 4 && how <= 6;
        want[i] = p->listed && p->at_ms >= f.since_ms && p->at_ms <= f.until_ms &&
                  (!by_key || p->key == key || !p->authorized) &&
                  (how != 7 || strcmp(p->sha256, one->sha256) == 0 || !p->submitted);
    }
    run(t, LIST, NULL, &f, &json);
    assert_rows(t, plain, want);
}

static void lists_have_every_row(void **state)
{
    (void)state;
    for (uint64_t round = 1; round <= 3; round++) {
        uint64_t seed = round;
        struct plain *plain = cs_calloc(SIGNED, sizeof(*plain));
        struct key_names keys[KEYS];
        CS_AUTO(story) s = story_new(0);
        struct fixture t;
        for (unsigned i = 0; i < SIGNED; i++) {
            if (i % (SIGNED / KEYS) == 0)
                use_new_key(s, 0x1234 + (long)i, &keys[i / (SIGNED / KEYS)]);
            plain[i].key = i / (SIGNED / KEYS);
            sign_one(s, &seed, &plain[i]);
        }
        shuffle(s, &seed);
        begin(&t, s);
        for (unsigned i = 0; i < 12; i++)
            compare(&t, plain, keys, &seed);
        end(&t);
        cs_free(plain);
    }
}

static void suggests_names_for_unmatched_filters(void **state)
{
    CS_AUTO(story) s = story_new(0);
    static const struct audit_telling text = {.json = false};
    struct audit_filter f = AUDIT_FILTER_ALL;
    struct fixture t;
    (void)state;
    story_sign(s, &(struct story_request){.id = "0a000000-0000-8000-8000-000000000001"});
    begin(&t, s);
    f.policy = "relaese";
    run(&t, LIST, NULL, &f, &text);
    assert_string_equal(cs_buf_cstr(&t.out), "");
    assert_has(&t.notes, "has no signing policy relaese; did you mean release?");
    f = AUDIT_FILTER_ALL;
    f.certificate = "story";
    run(&t, LIST, NULL, &f, &text);
    assert_has(&t.out, "hello.exe");
    assert_string_equal(cs_buf_cstr(&t.notes), "");
    f = AUDIT_FILTER_ALL;
    cs_hex_encode(s->certificate_sha256, 32, f.fingerprint);
    f.fingerprint[20] = f.fingerprint[20] == '0' ? '1' : '0';
    run(&t, LIST, NULL, &f, &text);
    assert_string_equal(cs_buf_cstr(&t.out), "");
    assert_has(&t.notes, "did you mean ");
    end(&t);
}

/* --- CSV, read by another program ------------------------------------------------------------- */

static void writes_valid_csv(void **state)
{
    static const struct audit_telling csv = {.csv = true};
    static const char script[] =
        "import csv, sys\n"
        "raw = open(sys.argv[1], 'rb').read()\n"
        "assert raw.startswith(b'\\xef\\xbb\\xbf') and raw.endswith(b'\\r\\n')\n"
        "assert raw.count(b'\\n') == raw.count(b'\\r\\n')\n"
        "rows = list(csv.DictReader(open(sys.argv[1], encoding='utf-8-sig', newline='')))\n"
        "assert list(rows[0])[:11] == 'completed_at request file sha256 signed_sha256 certificate "
        "'\\\n"
        "  'policy project submitter approvers leaf'.split(), list(rows[0])\n"
        "assert rows[0]['file'] == 'hello.exe' and rows[0]['serial'] == '0x07', rows[0]\n"
        "assert len(rows) == 1\n";
    CS_AUTO(story) s = story_new(0);
    CS_AUTO_BUF said = CS_BUF_INIT(65536);
    struct fixture t;
    char path[300];
    struct cs_err err = {0};
    const struct audit_filter f = AUDIT_FILTER_ALL;
    (void)state;
    story_sign(s, &(struct story_request){.id = "0a000000-0000-8000-8000-000000000001"});
    begin(&t, s);
    run(&t, LIST, NULL, &f, &csv);
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/out", t.directory), &err);
    const char *const argv[] = {"python3", "-c", script, path, NULL};
    if (harness_run(argv, &said) != 0)
        fail_msg("%s", cs_buf_cstr(&said));
    end(&t);
}

/* --- the configuration ------------------------------------------------------------------------ */

#define ADA "88888888-8888-8888-8888-888888888888"
#define STOP "99999999-9999-8999-8999-999999999999"

/* Emits a revision by Ada, signed with 'key' unless that is NULL. */
static void configure(struct story *s, Cs__Config__EntityKind kind, const char *id,
                      uint64_t revision, const ProtobufCMessage *body,
                      const struct cs_signing_key *key)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__Principal by = CS__COMMON__PRINCIPAL__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    Cs__Config__AdministratorSignature one = CS__CONFIG__ADMINISTRATOR_SIGNATURE__INIT;
    Cs__Config__AdministratorSignature *list[] = {&one};
    uint8_t sig[CS_ED25519_SIGNATURE];
    struct cs_bytes bytes;
    struct cs_err err = {0};
    assert_ok(cs_message_pack(body, s->a, &bytes, &err), &err);
    by.user_id = cs_field_text(ADA);
    m.header = &h;
    m.organization_id = cs_field_text(STORY_ORGANIZATION);
    m.kind = kind;
    m.entity_id = cs_field_text(id);
    m.revision = revision;
    m.body = cs_field_data(bytes);
    m.changed_by = &by;
    if (key != NULL) {
        cs_revision_sign(key, body->descriptor->short_name, bytes, sig);
        one.key_id = cs_field_text(cs_signing_key_id(key));
        one.sig = cs_field_data(cs_bytes(sig, sizeof(sig)));
        m.n_signatures = 1;
        m.signatures = list;
    }
    story_emit(s, STORY_GATEWAY, "cs.config", &m.base, &h, id);
}

static void add_user(struct story *s, const char *id, const char *slug)
{
    Cs__Config__User u = CS__CONFIG__USER__INIT;
    u.id = cs_field_text(id);
    u.slug = cs_field_text(slug);
    configure(s, CS__CONFIG__ENTITY_KIND__ENTITY_USER, id, 1, &u.base, NULL);
}

static void add_project(struct story *s, uint64_t revision, const char *description)
{
    Cs__Config__Project p = CS__CONFIG__PROJECT__INIT;
    p.id = cs_field_text(STORY_PROJECT);
    p.slug = cs_field_text("web");
    p.description = cs_field_text(description);
    configure(s, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, STORY_PROJECT, revision, &p.base, NULL);
}

static void change_policy(struct story *s, uint64_t revision, unsigned quorum, const char *approver,
                          const struct cs_signing_key *key)
{
    Cs__Config__SigningPolicy p = CS__CONFIG__SIGNING_POLICY__INIT;
    Cs__Config__Approver a = CS__CONFIG__APPROVER__INIT;
    Cs__Config__Approver *list[] = {&a};
    a.user_id = cs_field_text(approver);
    p.id = cs_field_text(STORY_POLICY);
    p.project_id = cs_field_text(STORY_PROJECT);
    p.slug = cs_field_text("release");
    p.quorum = quorum;
    p.n_approvers = 1;
    p.approvers = list;
    configure(s, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, STORY_POLICY, revision, &p.base,
              key);
}

static void freeze_policy(struct story *s, uint64_t revision, bool thawed)
{
    Cs__Config__Freeze f = CS__CONFIG__FREEZE__INIT;
    f.id = cs_field_text(STOP);
    f.kind = cs_field_text("policy");
    f.target = cs_field_text(STORY_POLICY);
    f.reason = cs_field_text(thawed ? "explained" : "who did that?");
    f.thawed = thawed;
    configure(s, CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE, STOP, revision, &f.base,
              thawed ? s->administrator : NULL);
}

static struct story *configured(void)
{
    struct story *s = story_new(1);
    add_user(s, ADA, "ada");
    add_user(s, "77777777-7777-8777-8777-777777777770", "alice");
    add_user(s, "77777777-7777-8777-8777-777777777771", "bob");
    add_project(s, 1, "the shop");
    change_policy(s, 2, 1, "77777777-7777-8777-8777-777777777770", s->administrator);
    change_policy(s, 3, 2, "77777777-7777-8777-8777-777777777771", s->keys[STORY_NOTIFIER]);
    add_project(s, 2, "\x1b]0;gotcha\x07\x1b[2J");
    add_project(s, 3, "=1+1");
    freeze_policy(s, 1, false);
    freeze_policy(s, 2, true);
    story_rotate(s, STORY_SCHEDULER, true);
    return s;
}

static void shows_author_and_fields_of_changes(void **state)
{
    CS_AUTO(story) s = configured();
    struct fixture t;
    (void)state;
    begin(&t, s);
    make_index(&t, s);
    static const char *const names[] = {"web/release", "Release", STORY_POLICY};
    for (size_t i = 0; i < 2 * sizeof(names) / sizeof(names[0]); i++) {
        assert_int_equal(show(&t, names[i / 2], i % 2 == 1), AUDIT_PASS);
        assert_string_equal(cs_buf_cstr(&t.notes), "");
        assert_has(&t.out,
                   "signing policy web/release changed, revision 2, by ada, signed by Ada\n");
        assert_has(&t.out,
                   "signing policy web/release changed, revision 3, by ada, signed by key ");
        assert_has(&t.out, ", which does not count\n");
        assert_has(&t.out, " quorum: 1 -> 2\n");
        assert_has(&t.out, " approvers: - alice, + bob\n");
        assert_has(&t.out, "freeze policy web/release frozen, revision 1, by ada\n");
        assert_has(&t.out, "freeze policy web/release thawed, revision 2, by ada, signed by Ada\n");
        assert_has_not(&t.out, "the shop");
    }
    assert_int_equal(show(&t, "web", false), AUDIT_PASS);
    assert_has(&t.out, "description: the shop -> <U+001B>]0;gotcha<U+0007><U+001B>[2J\n");
    assert_has_not(&t.out, "\x1b");
    assert_int_equal(show(&t, "registry", false), AUDIT_PASS);
    assert_has(&t.out, ": trusted -> revoked 20");
    assert_int_equal(show(&t, "realease", false), AUDIT_CANNOT);
    assert_has(&t.notes, "did you mean 'release'?");
    end(&t);
}

/* A forged change has no effect and is shown as untrusted. */
static void reports_forged_changes(void **state)
{
    CS_AUTO(story) s = configured();
    struct cs_signing_key *gateway = s->keys[STORY_GATEWAY];
    struct fixture t;
    (void)state;
    s->keys[STORY_GATEWAY] = s->keys[STORY_NOTIFIER];
    change_policy(s, 4, 0, ADA, NULL);
    s->keys[STORY_GATEWAY] = gateway;
    begin(&t, s);
    make_index(&t, s);
    assert_int_equal(show(&t, "web/release", false), AUDIT_PASS);
    assert_has(&t.notes, "a configuration record failed verification; reading the whole audit log");
    assert_has(&t.out, "release FAILED VERIFICATION: ");
    assert_has_not(&t.out, "revision 4");
    assert_int_equal(run(&t, SHOW, "web/release", NULL, &(struct audit_telling){.json = true}),
                     AUDIT_PASS);
    assert_has(&t.out, "\"change\": \"NOT TO BE BELIEVED: ");
    end(&t);
}

/* Padding is not a forgery, so the index is still used. */
static void reports_changes_lost_with_kafka(void **state)
{
    CS_AUTO(story) s = configured();
    struct fixture t;
    const struct audit_filter f = AUDIT_FILTER_ALL;
    (void)state;
    story_lose(s, s->n - 2);
    begin(&t, s);
    make_index(&t, s);
    assert_int_equal(run(&t, CHANGES, NULL, &f, &(struct audit_telling){.json = false}),
                     AUDIT_PASS);
    assert_string_equal(cs_buf_cstr(&t.notes), "");
    assert_has(&t.out, "LOST WITH KAFKA: the audit log has only a placeholder for this record");
    end(&t);
}

static size_t lines_with(struct cs_buf *b, const char *text)
{
    size_t n = 0;
    for (const char *p = cs_buf_cstr(b); (p = strstr(p, text)) != NULL; p++)
        n++;
    return n;
}

static void all_changes_are_listed(void **state)
{
    CS_AUTO(story) s = configured();
    struct fixture t;
    struct audit_filter f = AUDIT_FILTER_ALL;
    (void)state;
    begin(&t, s);
    assert_int_equal(run(&t, CHANGES, NULL, &f, &(struct audit_telling){.json = false}),
                     AUDIT_PASS);
    assert_int_equal(lines_with(&t.out, "leaf "), s->n);
    assert_int_equal(run(&t, CHANGES, NULL, &f, &(struct audit_telling){.csv = true}), AUDIT_PASS);
    assert_has(&t.out, "\"web/release\",\"changed\",\"3\",\"ada\",");
    assert_has(&t.out, "\"quorum\",\"1\",\"2\",");
    assert_has(&t.out, "\"'=1+1\"");
    assert_has(&t.out, "\"approvers\",\"alice\",\"bob\",");
    f.since_ms = s->now_ms;
    assert_int_equal(run(&t, CHANGES, NULL, &f, &(struct audit_telling){.json = true}), AUDIT_PASS);
    json_t *list = json_loads(cs_buf_cstr(&t.out), 0, NULL);
    assert_int_equal(json_array_size(list), 1);
    assert_string_equal(json_string_value(json_object_get(json_array_get(list, 0), "kind")),
                        "registry");
    json_decref(list);
    /* A missing change must be a finding, because the rest may look complete without it. */
    story_drop(s, 6);
    end(&t);
    begin(&t, s);
    f = AUDIT_FILTER_ALL;
    assert_int_equal(run(&t, CHANGES, NULL, &f, &(struct audit_telling){.json = false}),
                     AUDIT_INCOMPLETE);
    end(&t);
}

/* Records a revocation that took effect before it was entered. */
static void set_revoked(struct story *s, uint64_t revision, int64_t since_ms)
{
    Cs__Config__Certificate c = CS__CONFIG__CERTIFICATE__INIT;
    ProtobufCBinaryData leaf = cs_field_data(s->certificate_der);
    c.id = cs_field_text(STORY_CERTIFICATE);
    c.slug = cs_field_text("story");
    c.chain = &leaf;
    c.n_chain = 1;
    c.revoked_ms = since_ms;
    c.revocation_reason = cs_field_text(since_ms == 0 ? "" : "stolen");
    configure(s, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, STORY_CERTIFICATE, revision, &c.base,
              NULL);
}

/* Asserts for each of the two signatures whether it is marked as made after the revocation. */
static void assert_marked(struct story *s, bool first, bool second)
{
    static const char mark[] = ", after the certificate was revoked  leaf";
    const struct audit_filter f = AUDIT_FILTER_ALL;
    struct fixture t;
    begin(&t, s);
    assert_int_equal(run(&t, LIST, NULL, &f, &(struct audit_telling){.json = true}), AUDIT_PASS);
    json_t *list = json_loads(cs_buf_cstr(&t.out), 0, NULL);
    assert_int_equal(json_array_size(list), 2);
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(json_is_true(json_object_get(json_array_get(list, i), "afterRevocation")),
                         i == 0 ? first : second);
    json_decref(list);
    run(&t, LIST, NULL, &f, &(struct audit_telling){.csv = true});
    assert_has(&t.out, ",key_sha256,after_revocation\r\n");
    assert_int_equal(lines_with(&t.out, ",\"yes\"\r\n"), (size_t)first + second);
    run(&t, LIST, NULL, &f, &(struct audit_telling){.json = false});
    assert_int_equal(lines_with(&t.out, mark), (size_t)first + second);
    end(&t);
}

static void marks_signatures_after_revocation(void **state)
{
    CS_AUTO(story) s = story_new(0);
    (void)state;
    story_sign(s, &(struct story_request){.id = "0a000000-0000-8000-8000-000000000001"});
    const int64_t between_ms = s->now_ms + 1;
    story_wait(s, 5000);
    story_sign(s, &(struct story_request){.id = "0a000000-0000-8000-8000-000000000002"});
    assert_marked(s, false, false);
    set_revoked(s, 2, between_ms);
    assert_marked(s, false, true);
    set_revoked(s, 3, 1);
    assert_marked(s, true, true);
    set_revoked(s, 4, 0); /* undo the revocation */
    assert_marked(s, false, false);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(finds_history_through_the_index),
        cmocka_unit_test(detects_index_that_omits_events),
        cmocka_unit_test(detects_omitted_cause),
        cmocka_unit_test(rejects_modified_leaf),
        cmocka_unit_test(rebuilds_damaged_index),
        cmocka_unit_test(rebuilds_index_of_another_log),
        cmocka_unit_test(lists_have_every_row),
        cmocka_unit_test(suggests_names_for_unmatched_filters),
        cmocka_unit_test(marks_signatures_after_revocation),
        cmocka_unit_test(writes_valid_csv),
        cmocka_unit_test(shows_author_and_fields_of_changes),
        cmocka_unit_test(reports_forged_changes),
        cmocka_unit_test(reports_changes_lost_with_kafka),
        cmocka_unit_test(all_changes_are_listed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
