/* Tests that paged lists neither skip nor repeat a request under any filter or concurrent
 * insert, and that retention deletes only expired data. Usage: growth_on_mariadb SOCKET
 * SQL-DIRECTORY DIRECTORY
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/fsblob/fsblob.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "mail/deliveries.h"
#include "storage/list_query.h"
#include "storage/retention.h"
#include "store/schema.h"

#include "proto/commands.pb-c.h"
#include "proto/config.pb-c.h"
#include "proto/envelope.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/store.pb-c.h"

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
    FIRST = 300,
    MOST = 900,
    TIMES = 25, /* few enough to cause many ties */
    POLICIES = 5,
    UNUSED = 120, /* policies without requests; this many select another query plan */
    USERS = 3,
    WORDS = 2,
    FILES = 3,
    WALKS = 120,
    ARENA = 64 << 20,
    DAY = 86400000
};

static const char *socket_path;
static const char *sql_directory;
static const char *directory;
static struct cs_db *db;
static struct cs_arena *arena;
static uint64_t seed = 20260101;

static unsigned dice(unsigned n)
{
    seed = seed * 6364136223846793005U + 1442695040888963407U;
    return (unsigned)(seed >> 33) % n;
}

static int open_all(void **state)
{
    const struct cs_db_options o = {.socket = socket_path,
                                    .user = "countersign",
                                    .database = "countersign",
                                    .answer_s = 120, /* the tests insert many rows at once */
                                    .allow_weak = true};
    struct cs_err err = {0};
    int applied = 0;
    (void)state;
    arena = cs_arena_new(ARENA);
    assert_non_null(arena);
    assert_ok(cs_db_open(&o, &db, &err), &err);
    assert_ok(cs_db_migrate(db, sql_directory, &applied, &err), &err);
    return 0;
}

static int close_all(void **state)
{
    (void)state;
    cs_db_close(db);
    cs_arena_free(arena);
    return 0;
}

static void run(const char *sql)
{
    struct cs_err err = {0};
    assert_ok(cs_db_exec(db, sql, NULL, 0, NULL, &err), &err);
}

static int64_t count(const char *sql)
{
    struct cs_err err = {0};
    struct cs_rows rows;
    assert_ok(cs_db_query(db, sql, NULL, 0, arena, &rows, &err), &err);
    return cs_cell_int(&rows, 0, 0);
}

/* --- lists --------------------------------------------------------------------------------------
 */

static const char *const policies[POLICIES] = {"policy-0", "policy-1", "policy-2", "policy-3",
                                               "policy-4"};
static const char *const users[USERS] = {"user-0", "user-1", "user-2"};

/* The first term occurs in so many other names that no query starts from it. */
static const char *const words[WORDS] = {"Common", "seldom"};

struct listed {
    char id[CS_UUID_TEXT];
    int64_t at_ms;
    int64_t state;
    unsigned policy;
    unsigned user;
    uint8_t sha256[32];
    bool ours; /* belongs to the queried organization */
    bool has[WORDS];
};
static struct listed all[MOST];
static size_t n_all;

static void add_request(void)
{
    struct listed *l = &all[n_all++];
    struct cs_err err = {0};
    assert_true(n_all < MOST);
    cs_uuid_random(l->id);
    l->at_ms = 1000 + dice(TIMES);
    l->state = 1 + dice(11);
    l->policy = dice(POLICIES);
    l->user = dice(USERS);
    l->sha256[0] = (uint8_t)dice(FILES);
    l->ours = dice(10) > 0;
    const struct cs_value v[] = {CS_VT(l->id),
                                 CS_VT(l->ours ? "ours" : "theirs"),
                                 CS_VT(l->ours ? policies[l->policy] : "another"),
                                 CS_VT(l->ours ? users[l->user] : "another"),
                                 CS_VB(cs_bytes(l->sha256, 32)),
                                 CS_VI(l->state),
                                 CS_VI(l->at_ms)};
    assert_ok(cs_db_exec(db,
                         "INSERT INTO requests(request_id, partition_no, organization_id, "
                         "project_id, policy_id, submitter_id, artifact_sha256, state, version, "
                         "submitted_at_ms, record) VALUES(?,0,?,'p',?,?,?,?,1,?,'x')",
                         v, 7, NULL, &err),
              &err);
    for (unsigned i = 0; i < WORDS; i++) {
        const struct cs_value w[] = {v[0], CS_VT(words[i]), v[1], v[6]};
        l->has[i] = dice(3) > 0;
        if (l->has[i])
            assert_ok(cs_db_exec(db,
                                 "INSERT INTO request_words(request, word, organization, at_ms) "
                                 "VALUES(?,?,?,?)",
                                 w, 4, NULL, &err),
                      &err);
    }
}

/* A query, and the same filter in a form that the test can evaluate without an index. */
struct question {
    struct list_query f;
    const char *readable[POLICIES + UNUSED];
    const char *own[POLICIES];
    uint8_t sha256[32];
    const char *words[WORDS]; /* prefixes of the terms */
    bool asks[WORDS];
};

static bool is_in(struct list_query_ids ids, const char *id)
{
    for (size_t i = 0; i < ids.n; i++) {
        if (strcmp(ids.of[i], id) == 0)
            return true;
    }
    return false;
}

static bool is_wanted(const struct question *q, const struct listed *l)
{
    const struct list_query *f = &q->f;
    const char *policy = policies[l->policy];
    const bool state = f->states == 0 || (f->states >> l->state & 1) != 0;
    const bool mine = f->submitter != NULL && strcmp(f->submitter, users[l->user]) == 0 &&
                      (f->own_of_any || is_in(f->own, policy));
    for (unsigned i = 0; i < WORDS; i++) {
        if (q->asks[i] && !l->has[i])
            return false;
    }
    return l->ours && state && (f->sha256 == NULL || memcmp(f->sha256, l->sha256, 32) == 0) &&
           (f->whole || is_in(f->policies, policy) || mine);
}

static void ask_something(struct question *q)
{
    *q = (struct question){.f = {.organization = "ours",
                                 .whole = dice(4) == 0,
                                 .before.at_ms = INT64_MAX,
                                 .limit = 4 + dice(60)}};
    q->f.policies.of = q->readable;
    q->f.own.of = q->own;
    for (size_t i = 0; i < POLICIES; i++) {
        const unsigned how = dice(3);
        if (how == 1)
            q->readable[q->f.policies.n++] = policies[i];
        else if (how == 2)
            q->own[q->f.own.n++] = policies[i];
    }
    for (size_t n = dice(3) == 0 ? UNUSED : 0; n > 0; n--)
        q->readable[q->f.policies.n++] = "unused";
    if (!q->f.whole && dice(2) == 0)
        q->f.submitter = users[dice(USERS)];
    q->f.own_of_any = dice(2) == 0;
    if (dice(2) == 0)
        q->f.states = dice(1 << 11) << 1;
    q->sha256[0] = (uint8_t)dice(FILES);
    q->f.sha256 = dice(4) == 0 ? q->sha256 : NULL;
    q->f.words.of = q->words;
    for (unsigned i = 0; i < WORDS; i++) {
        q->asks[i] = dice(i == 0 ? 12 : 4) == 0;
        if (q->asks[i])
            q->words[q->f.words.n++] = i == 0 ? "comm" : "SELDOM";
    }
}

static int newest_first(const void *a, const void *b)
{
    const struct listed *x = *(const struct listed *const *)a;
    const struct listed *y = *(const struct listed *const *)b;
    if (x->at_ms != y->at_ms)
        return x->at_ms > y->at_ms ? -1 : 1;
    return strcmp(y->id, x->id);
}

static size_t plain_sort(const struct question *q, const struct listed *out[MOST])
{
    size_t n = 0;
    for (size_t i = 0; i < n_all; i++) {
        if (is_wanted(q, &all[i]))
            out[n++] = &all[i];
    }
    qsort(out, n, sizeof(out[0]), newest_first);
    return n;
}

/* Reads all pages. With 'adds', requests are inserted meanwhile with skewed times, so that they
 * land both before and after the cursor. */
static void walk(struct question *q, bool adds)
{
    const struct listed *expected[MOST];
    struct query_cursor *at = &q->f.before;
    const size_t n = plain_sort(q, expected);
    size_t found = 0;
    struct cs_rows rows;
    do {
        struct cs_err err = {0};
        cs_arena_reset(arena);
        assert_ok(list_query_run(db, &q->f, arena, &rows, &err), &err);
        for (size_t i = 0; i < rows.rows; i++) {
            const char *id = cs_cell_text(&rows, i, 2);
            struct query_cursor next = {.at_ms = cs_cell_int(&rows, i, 1)};
            assert_ok(cs_strf(next.id, sizeof(next.id), &err, "%s", id), &err);
            assert_true(next.at_ms < at->at_ms ||
                        (next.at_ms == at->at_ms && strcmp(next.id, at->id) < 0));
            *at = next;
            if (found < n && strcmp(id, expected[found]->id) == 0)
                found++;
            else
                assert_true(adds);
        }
        if (adds && n_all + 1 < MOST)
            add_request();
    } while ((int64_t)rows.rows == q->f.limit);
    assert_int_equal(found, n);
}

static void lists_match_a_plain_sort(void **state)
{
    bool migrated = false;
    struct cs_err err = {0};
    (void)state;
    assert_ok(cs_schema_has(db, CS_FEATURE_LIST_INDEXES, arena, &migrated, &err), &err);
    assert_true(migrated);
    run("INSERT INTO request_words(request, word, organization, at_ms) SELECT seq, 'common', "
        "'ours', 0 FROM "
        "seq_1_to_100001");
    while (n_all < FIRST)
        add_request();
    for (int i = 0; i < WALKS; i++) {
        struct question q;
        ask_something(&q);
        q.f.migrated = i % 5 != 0;
        walk(&q, i % 3 == 0);
    }
    run("DELETE FROM requests");
    run("DELETE FROM request_words");
}

/* Reads all pages of 20 and compares them with the result of a plain statement. */
static void read_old_ones(const struct list_query_ids *of, uint32_t states, const char *plainly)
{
    struct cs_rows expected;
    struct cs_rows rows;
    struct cs_err err = {0};
    size_t found = 0;
    struct list_query q = {.organization = "ours",
                           .policies = *of,
                           .states = states,
                           .before.at_ms = INT64_MAX,
                           .limit = 20,
                           .migrated = true};
    cs_arena_reset(arena);
    assert_ok(cs_db_query(db, plainly, NULL, 0, arena, &expected, &err), &err);
    do {
        assert_ok(list_query_run(db, &q, arena, &rows, &err), &err);
        for (size_t i = 0; i < rows.rows; i++, found++) {
            assert_true(found < expected.rows);
            assert_string_equal(cs_cell_text(&rows, i, 2), cs_cell_text(&expected, found, 0));
            q.before.at_ms = cs_cell_int(&rows, i, 1);
            assert_ok(cs_strf(q.before.id, CS_UUID_TEXT, &err, "%s", cs_cell_text(&rows, i, 2)),
                      &err);
        }
    } while ((int64_t)rows.rows == q.limit);
    assert_int_equal(found, expected.rows);
}

/* All recent requests are under a policy that the user cannot see. The visible ones share three
 * timestamps. */
static void finds_old_requests_among_many_policies(void **state)
{
    enum { MANY = 150 };
    char names[MANY][20];
    const char *of[MANY];
    const struct list_query_ids ids = {of, MANY};
    struct cs_err err = {0};
    (void)state;
    for (int i = 0; i < MANY; i++) {
        assert_ok(cs_strf(names[i], sizeof(names[i]), &err, "old-%d", i), &err);
        of[i] = names[i];
    }
    run("INSERT INTO requests(request_id, partition_no, organization_id, project_id, policy_id, "
        "submitter_id, state, version, submitted_at_ms, record) SELECT CONCAT('new-', seq), 0, "
        "'ours', 'p', 'busy', 'u', 7, 1, 1000+seq, 'x' FROM seq_1_to_6000");
    run("INSERT INTO requests(request_id, partition_no, organization_id, project_id, policy_id, "
        "submitter_id, state, version, submitted_at_ms, record) SELECT MD5(seq), 0, 'ours', 'p', "
        "CONCAT('old-', seq%150), 'u', 7+seq%3, 1, seq DIV 3 % 3, 'x' FROM seq_1_to_400");
    read_old_ones(&ids, 0,
                  "SELECT request_id FROM requests WHERE policy_id LIKE 'old-%' ORDER BY "
                  "submitted_at_ms DESC, request_id DESC");
    read_old_ones(&ids, 1 << 7 | 1 << 9,
                  "SELECT request_id FROM requests WHERE policy_id LIKE 'old-%' AND state IN "
                  "(7, 9) ORDER BY submitted_at_ms DESC, request_id DESC");
    read_old_ones(&ids, 1 << 2, "SELECT 1 FROM requests WHERE FALSE"); /* no visible request */
    run("DELETE FROM requests");
}

/* Reads all pages and compares them with a plain statement whose condition is 'what'. */
static void read_signed(const struct list_query *asked, const char *what)
{
    struct list_query q = *asked;
    struct cs_rows expected;
    struct cs_rows rows;
    struct cs_err err = {0};
    char plainly[600];
    size_t found = 0;
    cs_arena_reset(arena);
    assert_ok(cs_strf(plainly, sizeof(plainly), &err,
                      "SELECT request_id FROM requests WHERE organization_id='ours' AND state=7 "
                      "AND finished_at_ms>=%lld AND %s ORDER BY finished_at_ms DESC, request_id "
                      "DESC",
                      (long long)q.signed_ms, what),
              &err);
    assert_ok(cs_db_query(db, plainly, NULL, 0, arena, &expected, &err), &err);
    cs_db_forget(db, plainly);
    assert_true(expected.rows > 0);
    q.organization = "ours";
    q.before.at_ms = INT64_MAX;
    q.limit = 7;
    do {
        assert_ok(list_query_run(db, &q, arena, &rows, &err), &err);
        for (size_t i = 0; i < rows.rows; i++, found++) {
            if (found == expected.rows ||
                strcmp(cs_cell_text(&rows, i, 2), cs_cell_text(&expected, found, 0)) != 0)
                fail_msg("%s: row %zu of %zu is another one", what, found, expected.rows);
            q.before.at_ms = cs_cell_int(&rows, i, 1);
            assert_ok(cs_strf(q.before.id, CS_UUID_TEXT, &err, "%s", cs_cell_text(&rows, i, 2)),
                      &err);
        }
    } while ((int64_t)rows.rows == q.limit);
    assert_int_equal(found, expected.rows);
}

/* The finish order differs from the submission order, and many requests finish in the same
 * millisecond. */
static void lists_signed_requests_by_finish_time(void **state)
{
    static const char *const own[] = {"policy-2"};
    static const struct list_query_revisions few[] = {{"policy-0", 2, 3}, {"policy-1", 1, 1}};
    static const struct list_query_revisions many[] = {{"policy-0", 2, 300}, {"policy-1", 1, 1}};
    static const char by_revision[] = "((policy_id='policy-0' AND policy_revision>1) OR "
                                      "(policy_id='policy-1' AND policy_revision=1))";
    struct list_query none = {.whole = true, .signed_ms = 5000, .states = 1 << 8, .limit = 5};
    struct cs_rows rows;
    struct cs_err err = {0};
    (void)state;
    run("INSERT INTO requests(request_id, partition_no, organization_id, project_id, policy_id, "
        "policy_revision, submitter_id, state, version, submitted_at_ms, finished_at_ms, record) "
        "SELECT MD5(seq), 0, IF(seq%11=0, 'theirs', 'ours'), 'p', CONCAT(IF(seq%11=0, "
        "'their-', ''), 'policy-', seq%3), 1+seq%4, CONCAT('user-', seq%2), IF(seq%5=0, 8, 7), 1, "
        "1000+seq, 5000+seq*37%50, 'x' "
        "FROM seq_1_to_900");
    for (int i = 0; i < 4; i++) {
        const bool migrated = i % 2 == 0;
        if (i == 2)
            run("ALTER TABLE requests DROP KEY by_signed");
        read_signed(&(struct list_query){.whole = true, .signed_ms = 5020, .migrated = migrated},
                    "TRUE");
        read_signed(&(struct list_query){.policies = {own, 1},
                                         .submitter = "user-1",
                                         .own_of_any = true,
                                         .signed_ms = 5001,
                                         .states = 1 << 7 | 1 << 8,
                                         .migrated = migrated},
                    "(policy_id='policy-2' OR submitter_id='user-1')");
        read_signed(
            &(struct list_query){.policies = {own, 1}, .signed_ms = 5010, .migrated = migrated},
            "policy_id='policy-2'");
        read_signed(&(struct list_query){.whole = true,
                                         .signed_ms = 1,
                                         .since_ms = 1100,
                                         .until_ms = 1500,
                                         .by = "user-0",
                                         .migrated = migrated},
                    "submitted_at_ms BETWEEN 1100 AND 1500 AND submitter_id='user-0'");
        read_signed(&(struct list_query){.whole = true,
                                         .signed_ms = 5010,
                                         .revisions = few,
                                         .n_revisions = 2,
                                         .migrated = migrated},
                    "((policy_id='policy-0' AND policy_revision IN (2, 3)) OR "
                    "(policy_id='policy-1' AND policy_revision=1))");
        read_signed(&(struct list_query){.whole = true,
                                         .signed_ms = 5010,
                                         .revisions = many,
                                         .n_revisions = 2,
                                         .migrated = migrated},
                    by_revision);
    }
    none.organization = "ours";
    none.before.at_ms = INT64_MAX;
    assert_ok(list_query_run(db, &none, arena, &rows, &err), &err);
    assert_int_equal(rows.rows, 0); /* failed requests are not listed as signed */
    run("ALTER TABLE requests ADD KEY by_signed (organization_id, finished_at_ms, request_id)");
    run("DELETE FROM requests");
}

/* --- artifacts ----------------------------------------------------------------------------------
 */

static struct cs_bytes pack(const ProtobufCMessage *m)
{
    struct cs_err err = {0};
    struct cs_bytes out;
    assert_ok(cs_message_pack(m, arena, &out, &err), &err);
    return out;
}

static ProtobufCBinaryData wrap(const ProtobufCMessage *m)
{
    Cs__Envelope__Envelope e = CS__ENVELOPE__ENVELOPE__INIT;
    e.payload = cs_field_data(pack(m));
    e.payload_type = cs_field_text(m->descriptor->name);
    return cs_field_data(pack(&e.base));
}

/* Adds a finished request whose artifact is kept for 'days' (0: the installation's default). */
static void add_ended(struct cs_blobs *blobs, const char *name, const char *policy, uint32_t days,
                      int64_t ended_ms)
{
    char id[CS_UUID_TEXT];
    char blob[100];
    struct cs_err err = {0};
    Cs__Common__Artifact file = CS__COMMON__ARTIFACT__INIT;
    Cs__Commands__RequestSubmitted submitted = CS__COMMANDS__REQUEST_SUBMITTED__INIT;
    Cs__Config__SigningPolicy p = CS__CONFIG__SIGNING_POLICY__INIT;
    Cs__Config__ConfigChanged changed = CS__CONFIG__CONFIG_CHANGED__INIT;
    Cs__Store__RequestRecord r = CS__STORE__REQUEST_RECORD__INIT;
    cs_arena_reset(arena);
    cs_uuid_random(id);
    assert_ok(cs_strf(blob, sizeof(blob), &err, "files/%s", name), &err);
    assert_ok(cs_blob_put(blobs, blob, cs_bytes_str(name), NULL, &err), &err);
    file.blob = blob;
    submitted.artifact = &file;
    p.retention_days = days;
    changed.body = cs_field_data(pack(&p.base));
    r.request_envelope = wrap(&submitted.base);
    r.policy_envelope = wrap(&changed.base);
    const struct cs_value v[] = {CS_VT(id), CS_VT(policy), CS_VI(ended_ms), CS_VB(pack(&r.base))};
    assert_ok(cs_db_exec(db,
                         "INSERT INTO requests(request_id, partition_no, organization_id, "
                         "project_id, policy_id, submitter_id, state, version, submitted_at_ms, "
                         "policy_revision, finished_at_ms, record) "
                         "VALUES(?,0,'ours','p',?,'u',7,1,0,1,?,?)",
                         v, 4, NULL, &err),
              &err);
}

static bool is_there(struct cs_blobs *blobs, const char *name)
{
    char blob[100];
    uint64_t size = 0;
    int fd = -1;
    struct cs_err err = {0};
    assert_ok(cs_strf(blob, sizeof(blob), &err, "files/%s", name), &err);
    if (cs_blob_open(blobs, blob, &fd, &size, NULL) != CS_OK)
        return false;
    close(fd);
    return true;
}

/* Returns the number of artifacts deleted. */
static size_t purge(struct cs_blobs *blobs, int64_t now_ms, int64_t kept_ms)
{
    struct retention r = {
        .db = db, .blobs = blobs, .a = arena, .artifacts_ms = kept_ms, .now_ms = now_ms};
    struct cs_err err = {0};
    for (bool more = true; more;)
        assert_ok(retention_artifacts(&r, &more, &err), &err);
    return r.artifacts;
}

static void deletes_expired_artifacts(void **state)
{
    char path[400];
    char name[20];
    struct cs_err err = {0};
    struct cs_blobs *blobs = NULL;
    const int64_t now = cs_now_ms();
    const int64_t kept = (int64_t)90 * DAY;
    (void)state;
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/blobs", directory), &err);
    assert_ok(cs_blobs_open(path, &blobs, &err), &err);
    for (int i = 0; i < 250; i++) { /* more than two steps, all with the same time */
        assert_ok(cs_strf(name, sizeof(name), &err, "%d", i), &err);
        add_ended(blobs, name, "policy-0", 0, now - kept - 5);
    }
    add_ended(blobs, "young", "policy-0", 0, now - kept + 60000);
    add_ended(blobs, "long", "policy-1", 3650, now - kept - 5);
    add_ended(blobs, "short", "policy-2", 1, now - 2 * (int64_t)DAY);
    assert_int_equal(purge(blobs, now, kept), 251);
    assert_true(is_there(blobs, "young") && is_there(blobs, "long"));
    assert_false(is_there(blobs, "0") || is_there(blobs, "249") || is_there(blobs, "short"));
    assert_int_equal(purge(blobs, now, kept), 0); /* no request is examined again */
    assert_int_equal(purge(blobs, now + 61000, kept), 1);
    run("TRUNCATE purged"); /* losing the progress only costs time */
    assert_int_equal(purge(blobs, now + 61000, kept), 252);
    assert_true(is_there(blobs, "long"));
    cs_blobs_close(blobs);
    run("DELETE FROM requests");
}

/* A batch may be applied long after its clock was read, and hosts' clocks differ. */
static void purges_requests_that_appear_late(void **state)
{
    char path[400];
    struct cs_err err = {0};
    struct cs_blobs *blobs = NULL;
    const int64_t now = cs_now_ms();
    (void)state;
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/blobs", directory), &err);
    assert_ok(cs_blobs_open(path, &blobs, &err), &err);
    run("DELETE FROM purged");
    add_ended(blobs, "seen", "policy-3", 0, now - 60000);
    assert_int_equal(purge(blobs, now, 1000), 1);
    add_ended(blobs, "late", "policy-3", 0, now - 61000);
    purge(blobs, now, 1000);
    assert_false(is_there(blobs, "late"));
    cs_blobs_close(blobs);
    run("DELETE FROM requests");
}

/* --- rows ---------------------------------------------------------------------------------------
 */

static void add_submission(const char *id, bool acknowledged, bool applied, int64_t at_ms)
{
    struct cs_err err = {0};
    const struct cs_value v[] = {CS_VT(id), CS_VI(acknowledged), CS_VI(at_ms)};
    assert_ok(cs_db_exec(db,
                         "INSERT INTO submissions(request_id, organization_id, fingerprint, "
                         "acknowledged, created_at_ms) VALUES(?,'ours','x',?,?)",
                         v, 3, NULL, &err),
              &err);
    if (applied)
        assert_ok(cs_db_exec(db,
                             "INSERT INTO requests(request_id, partition_no, organization_id, "
                             "project_id, policy_id, submitter_id, state, version, "
                             "submitted_at_ms, record) VALUES(?,0,'ours','p','p','u',7,1,0,'x')",
                             v, 1, NULL, &err),
                  &err);
}

static void keeps_submissions_until_applied(void **state)
{
    const int64_t now = cs_now_ms();
    const int64_t old = now - 8 * (int64_t)DAY;
    struct retention r = {.db = db, .a = arena, .now_ms = now};
    struct cs_err err = {0};
    char id[CS_UUID_TEXT];
    (void)state;
    for (int i = 0; i < 230; i++) { /* all in one millisecond, and half not applied */
        cs_uuid_random(id);
        add_submission(id, true, i % 2 == 0, old);
    }
    add_submission("unsent", false, false, old);
    add_submission("young", true, true, now - DAY);
    for (bool more = true; more;)
        assert_ok(retention_submissions(&r, &more, &err), &err);
    assert_int_equal(r.submissions, 116);
    assert_int_equal(count("SELECT COUNT(*) FROM submissions"), 116);
    assert_int_equal(count("SELECT COUNT(*) FROM submissions WHERE request_id='young'"), 1);
    run("DELETE FROM submissions");
    run("DELETE FROM requests");
}

static void add_delivery(const char *id, int64_t happened_ms)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__AnyEvent event = CS__COMMON__ANY_EVENT__INIT;
    struct cs_err err = {0};
    event.header = &h;
    h.occurred_at_ms = happened_ms;
    const ProtobufCBinaryData envelope = wrap(&event.base);
    const struct delivery d = {.id = id,
                               .request_id = "r",
                               .organization_id = "ours",
                               .recipient_id = "u",
                               .kind = MAIL_APPROVAL,
                               .payload = cs_field_bytes(&envelope)};
    assert_ok(delivery_add(db, &d, &err), &err);
}

/* Replaying all events must not send a mail twice, whether its row still exists or was purged. */
static void does_not_resend_purged_mails(void **state)
{
    const int64_t old = cs_now_ms() - 100 * (int64_t)DAY;
    struct cs_err err = {0};
    struct delivery d;
    uint64_t n = 0;
    (void)state;
    add_delivery("sent", cs_now_ms());
    add_delivery("waits", cs_now_ms());
    const struct cs_value v[] = {CS_VI(old)};
    assert_ok(cs_db_exec(db, "UPDATE deliveries SET due_at_ms=?", v, 1, NULL, &err), &err);
    run("UPDATE deliveries SET state='done' WHERE delivery_id='sent'");
    assert_ok(deliveries_forget(db, &n, &err), &err);
    assert_int_equal(n, 1);
    add_delivery("sent", old);
    assert_ok(delivery_claim(db, false, arena, &d, &err), &err);
    assert_string_equal(d.id, "waits");
    assert_rc(CS_NOT_FOUND, delivery_claim(db, false, arena, &d, &err));
    run("DELETE FROM deliveries");
}

static void stale_claim_cannot_reschedule_a_mail(void **state)
{
    struct delivery d;
    struct queue_report reports[QUEUE_REPORTS];
    struct cs_err err = {0};
    size_t n = 0;
    const struct queue_result result = {.detail = "550 caf\xe9"};
    (void)state;
    add_delivery("taken", cs_now_ms());
    assert_ok(delivery_claim(db, false, arena, &d, &err), &err);
    run("UPDATE deliveries SET claimed_until_ms=claimed_until_ms+1");
    assert_rc(CS_CONFLICT, delivery_hold(db, &d, &err));
    assert_ok(queue_retry(db, delivery_claim_of(&d), 0, &result, &err), &err);
    assert_rc(CS_NOT_FOUND, delivery_claim(db, false, arena, &d, &err));
    assert_ok(queue_finish(db, delivery_claim_of(&d), false, &result, &err), &err);
    assert_ok(queue_unreported(db, &mail_queue, arena, reports, &n, &err), &err);
    assert_int_equal(n, 1);
    assert_false(reports[0].sent);
    assert_string_equal(reports[0].detail, "550 caf");
    run("DELETE FROM deliveries");
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(lists_match_a_plain_sort),
                                       cmocka_unit_test(finds_old_requests_among_many_policies),
                                       cmocka_unit_test(lists_signed_requests_by_finish_time),
                                       cmocka_unit_test(deletes_expired_artifacts),
                                       cmocka_unit_test(purges_requests_that_appear_late),
                                       cmocka_unit_test(keeps_submissions_until_applied),
                                       cmocka_unit_test(stale_claim_cannot_reschedule_a_mail),
                                       cmocka_unit_test(does_not_resend_purged_mails)};
    if (argc != 4)
        return 64;
    socket_path = argv[1];
    sql_directory = argv[2];
    directory = argv[3];
    return cmocka_run_group_tests(tests, open_all, close_all);
}
