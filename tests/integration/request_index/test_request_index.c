/* Tests that the dashboard's totals and text search agree with the stored requests, also for old
 * and restored ones. Usage: request_index_on_mariadb SOCKET SQL-DIRECTORY
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/clock.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/sealed.h"
#include "storage/request_index.h"
#include "storage/totals_queries.h"

#include "proto/envelope.pb-c.h"

#include <cmocka.h>
#include <string.h>

enum { ARENA = 128 << 20, MINUTE_MS = 60000, PAGE = 7 };

static const uint8_t key[CS_PERSON_KEY + 1] = "kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk";
static const char *socket_path;
static const char *sql_directory;
static struct cs_db *db;
static struct cs_arena *arena;
static struct cs_arena *index_arena;
static int64_t yesterday_ms; /* its first millisecond */

static void run(const char *sql)
{
    struct cs_err err = {0};
    assert_ok(cs_db_exec_once(db, sql, &err), &err);
}

static int64_t number(const char *sql)
{
    struct cs_err err = {0};
    int64_t n = 0;
    assert_ok(cs_query_number(db, (struct cs_query){.sql = sql}, arena, &n, &err), &err);
    return n;
}

static int open_database(void **state)
{
    const struct cs_db_options o = {.socket = socket_path,
                                    .user = "countersign",
                                    .database = "countersign",
                                    .allow_weak = true,
                                    .answer_s = 120};
    struct cs_err err = {0};
    int applied = 0;
    (void)state;
    arena = cs_arena_new(ARENA);
    index_arena = cs_arena_new(ARENA);
    yesterday_ms = ((cs_now_ms() - HOUR_MS) / HOUR_MS / DAY_HOURS - 1) * DAY_HOURS * HOUR_MS;
    assert_ok(cs_db_open(&o, &db, &err), &err);
    assert_ok(cs_db_migrate(db, sql_directory, &applied, &err), &err);
    run("INSERT INTO users_private VALUES('dora', 'Dora', '', REPEAT('k', 32))");
    return 0;
}

static int close_database(void **state)
{
    (void)state;
    cs_db_close(db);
    cs_arena_free(arena);
    cs_arena_free(index_arena);
    return 0;
}

/* A request to store. Members that are 0 get defaults. */
struct request {
    const char *organization;
    const char *id;
    const char *policy;
    const char *name; /* NULL for a hash request */
    const char *description;
    Cs__Events__State state;
    int64_t at_ms;       /* the submission time, relative to yesterday_ms */
    int64_t approval_ms; /* the time to its one approval */
    uint32_t quorum;
};

static ProtobufCBinaryData pack(const ProtobufCMessage *m)
{
    struct cs_err err = {0};
    struct cs_bytes bytes;
    assert_ok(cs_message_pack(m, arena, &bytes, &err), &err);
    return cs_field_data(bytes);
}

static ProtobufCBinaryData submission(const struct request *q)
{
    Cs__Commands__RequestSubmitted m = CS__COMMANDS__REQUEST_SUBMITTED__INIT;
    Cs__Common__Artifact file = CS__COMMON__ARTIFACT__INIT;
    Cs__Common__SealedText sealed = CS__COMMON__SEALED_TEXT__INIT;
    Cs__Envelope__Envelope envelope = CS__ENVELOPE__ENVELOPE__INIT;
    CS_AUTO_BUF ciphertext = CS_BUF_INIT(1 << 16);
    uint8_t nonce[CS_SEAL_NONCE];
    struct cs_err err = {0};
    if (q->name != NULL) {
        file.file_name = cs_field_text(q->name);
        m.artifact = &file;
    }
    if (q->description != NULL) {
        assert_ok(cs_text_seal(key, q->description, nonce, &ciphertext, &err), &err);
        sealed.person_id = cs_field_text("dora");
        sealed.nonce = cs_field_data(cs_bytes(nonce, sizeof(nonce)));
        sealed.ciphertext = cs_field_data(cs_bytes(ciphertext.ptr, ciphertext.len));
        m.description = &sealed;
    }
    envelope.payload_type = cs_field_text("cs.commands.RequestSubmitted");
    envelope.payload = pack(&m.base);
    return pack(&envelope.base);
}

static void store(struct request q)
{
    Cs__Store__RequestRecord r = CS__STORE__REQUEST_RECORD__INIT;
    Cs__Store__Vote vote = CS__STORE__VOTE__INIT;
    Cs__Store__Vote *votes[] = {&vote};
    struct cs_err err = {0};
    char id[CS_UUID_TEXT];
    const int64_t at_ms = yesterday_ms + q.at_ms;
    const int64_t state = q.state != 0 ? q.state : CS__EVENTS__STATE__STATE_COMPLETED;
    cs_uuid_random(id);
    vote.decision = CS__COMMANDS__DECISION__DECISION_APPROVE;
    vote.at_ms = at_ms + q.approval_ms;
    r.votes = votes;
    r.n_votes = q.approval_ms != 0;
    r.quorum = q.quorum;
    r.certificate_id = cs_field_text("certificate");
    r.request_envelope = submission(&q);
    const ProtobufCBinaryData record = pack(&r.base);
    const struct cs_query insert = CS_QUERY(
        "INSERT INTO requests(request_id, partition_no, organization_id, project_id, policy_id, "
        "submitter_id, artifact_sha256, state, version, submitted_at_ms, finished_at_ms, record) "
        "VALUES(?,0,?,'project',?,'dora',?,?,1,?,?,?)",
        CS_VT(q.id != NULL ? q.id : id), CS_VT(q.organization),
        CS_VT(q.policy != NULL ? q.policy : "open"),
        q.name != NULL ? CS_VB(cs_bytes(key, CS_PERSON_KEY)) : CS_VNULL, CS_VI(state), CS_VI(at_ms),
        state >= CS__EVENTS__STATE__STATE_COMPLETED ? CS_VI(vote.at_ms) : CS_VNULL,
        CS_VB(cs_field_bytes(&record)));
    assert_ok(cs_query_exec(db, insert, &err), &err);
}

/* Runs the indexer until it has reviewed every hour once. */
static void index_all(void)
{
    struct request_index index = {.before_ms = 0};
    struct cs_err err = {0};
    bool more = false;
    do
        assert_ok(request_index_run(&index, db, index_arena, &more, &err), &err);
    while (more || index.organization[0] != '\0');
}

/* Returns the totals of one day, where 0 is yesterday. A NULL policy selects all. */
static struct request_totals totals(const char *organization, const char *policy, int day)
{
    const struct totals_filter filter = {organization, policy == NULL, {&policy, 1}, 0};
    struct request_totals sum = {{0}};
    struct totals_rows rows;
    struct cs_err err = {0};
    assert_ok(totals_query_days(db, &filter, arena, &rows, &err), &err);
    for (size_t i = 0; i < rows.n; i++) {
        if (rows.of[i].hour != yesterday_ms / HOUR_MS + (int64_t)day * DAY_HOURS)
            continue;
        for (size_t k = 0; k < TOTALS; k++)
            sum.of[k] += rows.of[i].totals.of[k];
    }
    return sum;
}

/* Pages through a search, checks its order, and returns the number of results. */
static size_t search_with(struct list_query q, const char *text)
{
    struct text_query parsed;
    struct cs_rows rows = {.rows = PAGE};
    struct cs_err err = {0};
    size_t n = 0;
    assert_true(text_query_parse(text, &parsed));
    q.text = &parsed;
    q.limit = q.limit != 0 ? q.limit : PAGE;
    q.migrated = true;
    q.before.at_ms = INT64_MAX;
    do {
        assert_ok(list_query_run(db, &q, arena, &rows, &err), &err);
        for (size_t i = 0; i < rows.rows; i++, n++) {
            assert_true(cs_cell_int(&rows, i, 1) < q.before.at_ms ||
                        (cs_cell_int(&rows, i, 1) == q.before.at_ms &&
                         strcmp(cs_cell_text(&rows, i, 2), q.before.id) < 0));
            q.before.at_ms = cs_cell_int(&rows, i, 1);
            memcpy(q.before.id, cs_cell_text(&rows, i, 2), CS_UUID_TEXT);
        }
    } while (rows.rows == (size_t)q.limit);
    return n;
}

static size_t search(const char *organization, const char *text)
{
    return search_with((struct list_query){.organization = organization, .whole = true}, text);
}

static void counts_old_requests_once(void **state)
{
    const struct request_totals expected = {
        {452, 1, 1, 2, 1, 1, 0, 0, 0, (int64_t)(5 + 6) * MINUTE_MS}};
    struct cs_err err = {0};
    bool covered = true;
    (void)state;
    for (int i = 0; i < 450; i++)
        store((struct request){.organization = "a", .at_ms = i / 300}); /* ties across batches */
    store((struct request){
        .organization = "a", .policy = "secret", .quorum = 1, .approval_ms = 5L * MINUTE_MS});
    store((struct request){
        .organization = "a", .at_ms = 9L * HOUR_MS, .quorum = 1, .approval_ms = 6L * MINUTE_MS});
    store((struct request){.organization = "a", .state = CS__EVENTS__STATE__STATE_FAILED});
    store((struct request){.organization = "a",
                           .state = CS__EVENTS__STATE__STATE_DENIED,
                           .quorum = 2,
                           .approval_ms = 1});
    store((struct request){.organization = "a", .state = CS__EVENTS__STATE__STATE_CANCELED});
    store((struct request){.organization = "a", .state = CS__EVENTS__STATE__STATE_EXPIRED});
    store((struct request){.organization = "a", .state = CS__EVENTS__STATE__STATE_QUEUED});
    store((struct request){.organization = "a", .at_ms = -1});
    store((struct request){.organization = "other"});
    assert_ok(request_index_covers(db, "a", 0, arena, &covered, &err), &err);
    assert_false(covered);
    for (int round = 0; round < 2; round++) {
        index_all();
        const struct request_totals found = totals("a", NULL, 0);
        assert_memory_equal(&found, &expected, sizeof(found));
    }
    assert_int_equal(totals("a", NULL, -1).of[TOTAL_COMPLETED], 1);
    assert_int_equal(totals("a", "secret", 0).of[TOTAL_COMPLETED], 1);
    assert_ok(request_index_covers(db, "a", 0, arena, &covered, &err), &err);
    assert_true(covered);
    assert_int_equal(number("SELECT COUNT(*) FROM search_texts WHERE organization='a'"), 0);
}

static void counts_requests_restored_behind_the_cursor(void **state)
{
    (void)state;
    store((struct request){.organization = "b", .at_ms = 500});
    store((struct request){.organization = "b", .at_ms = 8L * HOUR_MS});
    index_all();
    store((struct request){.organization = "b", .at_ms = 100, .name = "restored.exe"});
    store((struct request){.organization = "b", .at_ms = 3L * HOUR_MS});
    store((struct request){.organization = "b", .at_ms = 200, .policy = "damaged"});
    run("UPDATE requests SET record=x'ff' WHERE policy_id='damaged'");
    index_all();
    assert_int_equal(totals("b", NULL, 0).of[TOTAL_COMPLETED], 5);
    assert_int_equal(totals("b", "open", 0).of[TOTAL_COMPLETED], 4);
    assert_int_equal(search("b", "stored"), 1);
}

static void finds_any_part_of_a_text(void **state)
{
    static const char id[] = "abcdef12-0000-4000-8000-000000000001";
    static const char *const open = "open";
    const struct list_query reader = {.organization = "c", .policies = {&open, 1}};
    (void)state;
    store((struct request){
        .organization = "c", .name = "WinEyes.exe", .description = "Fixes\nthe PRINTING, 100%"});
    store((struct request){
        .organization = "c", .name = "eyes-2.msi", .policy = "secret", .at_ms = -99L * HOUR_MS});
    store((struct request){
        .organization = "c", .name = "ZÜRICH.dll", .state = CS__EVENTS__STATE__STATE_QUEUED});
    store((struct request){.organization = "c", .id = id, .policy = "secret"});
    store((struct request){.organization = "c", .description = "commit abcdef12"});
    store((struct request){.organization = "other", .name = "wineyes.exe"});
    index_all();
    assert_int_equal(search("c", "eyes"), 2);
    assert_int_equal(search("c", "NEYES.EX"), 1);
    assert_int_equal(search("c", "eyes rint"), 1);
    assert_int_equal(search("c", "ürich"), 1);
    assert_int_equal(search("c", "%"), 1);
    assert_int_equal(search("c", "w_neyes"), 0);
    assert_int_equal(search("c", "wineyes.msi"), 0);
    assert_int_equal(search("c", id), 1);
    assert_int_equal(search("c", "ABCDEF1"), 2);
    assert_int_equal(search("other", "abcdef1"), 0);
    assert_int_equal(search_with(reader, "eyes"), 1);
    assert_int_equal(search_with(reader, id), 0);
}

/* The old names have three fragments that start with "a", which makes that prefix a common one. The
 * many newer names do not have it. */
static void pages_through_common_texts(void **state)
{
    static const char *const open = "open";
    const struct list_query reader = {.organization = "d", .policies = {&open, 1}, .limit = 60};
    const struct list_query whole = {.organization = "d", .whole = true, .limit = 60};
    struct list_query by_finish = whole;
    (void)state;
    by_finish.signed_ms = 1;
    assert_int_equal(cs_db_begin(db, NULL), CS_OK);
    for (int64_t i = 1; i <= 420; i++)
        store((struct request){.organization = "d",
                               .name = "alpha-a1.exe",
                               .policy = i % 2 == 0 ? "open" : "secret",
                               .at_ms = -2 * i * HOUR_MS});
    for (int64_t i = 0; i < 3100; i++)
        store((struct request){.organization = "d", .name = "new.exe", .at_ms = i});
    assert_int_equal(cs_db_commit(db, NULL), CS_OK);
    index_all();
    assert_int_equal(search_with(whole, "alpha"), 420); /* more periods than one query lists */
    assert_int_equal(search_with(whole, "a"), 420);
    assert_int_equal(search_with(reader, "a"), 210);
    assert_int_equal(search_with(by_finish, "a"), 420);
    assert_int_equal(search_with(whole, "e"), 3520);
}

static void erases_descriptions_with_their_key(void **state)
{
    (void)state;
    store(
        (struct request){.organization = "e", .name = "kept.exe", .description = "private remark"});
    index_all();
    assert_int_equal(search("e", "private"), 1);
    run("UPDATE users_private SET person_key=REPEAT('n', 32)"); /* erased, and then a new key */
    index_all();
    assert_int_equal(search("e", "private"), 0);
    assert_int_equal(search("e", "kept"), 1);
    assert_int_equal(number("SELECT COUNT(*) FROM search_texts WHERE description<>''"), 0);
    assert_int_equal(number("SELECT COUNT(*) FROM search_fragments WHERE fragment='remark'"), 0);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(counts_old_requests_once),
                                       cmocka_unit_test(counts_requests_restored_behind_the_cursor),
                                       cmocka_unit_test(finds_any_part_of_a_text),
                                       cmocka_unit_test(erases_descriptions_with_their_key),
                                       cmocka_unit_test(pages_through_common_texts)};
    if (argc != 3)
        return 64;
    socket_path = argv[1];
    sql_directory = argv[2];
    return cmocka_run_group_tests(tests, open_database, close_database);
}
