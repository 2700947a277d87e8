/* Tests lib/store on a real MariaDB, and the daemons' queries that only rare events reach.
 * Usage: store_on_mariadb SOCKET SQL-DIRECTORY
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "gateway/storage/digest_queries.h"
#include "gateway/storage/list_query.h"
#include "gateway/storage/request_queries.h"
#include "gateway/storage/revision_queries.h"
#include "gateway/storage/revision_writes.h"
#include "scheduler/storage/request_queries.h"
#include "scheduler/storage/revision_queries.h"
#include "store/requests.h"
#include "store/revisions.h"
#include "store/schema.h"

#include <cmocka.h>
#include <string.h>

#define POLICY CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY
#define USER CS__CONFIG__ENTITY_KIND__ENTITY_USER
#define OK(call) assert_ok(call, &err)

static const char *socket_path;
static const char *sql_directory;
static struct cs_db *db;
static struct cs_arena *a;
static struct cs_err err;

static int connect_database(void **state)
{
    const struct cs_db_options o = {.socket = socket_path,
                                    .user = "countersign",
                                    .database = "countersign",
                                    .allow_weak = true,
                                    .timeout_s = 120};
    int applied = 0;
    (void)state;
    a = cs_arena_new(8 << 20);
    assert_non_null(a);
    OK(cs_db_open(&o, &db, &err));
    OK(cs_db_migrate(db, sql_directory, &applied, &err));
    return 0;
}

static int disconnect_database(void **state)
{
    (void)state;
    cs_db_close(db);
    cs_arena_free(a);
    return 0;
}

static void run(const char *sql)
{
    OK(cs_db_exec_once(db, sql, &err));
}

static int empty_tables(void **state)
{
    (void)state;
    run("DELETE FROM requests");
    run("DELETE FROM config_revisions");
    return 0;
}

static void assert_text(struct cs_bytes bytes, const char *text)
{
    assert_non_null(bytes.ptr);
    assert_string_equal((const char *)bytes.ptr, text);
}

/* Revision n is created at 100 * n ms. Its body, envelope and event ID name the entity and n. */
static struct revision_row revision(const char *id, int kind, int n)
{
    return (struct revision_row){.entity_id = id,
                                 .number = (uint64_t)n,
                                 .organization_id = "org",
                                 .kind = kind,
                                 .slug = "slug",
                                 .parent_id = "parent",
                                 .body = cs_bytes_str(cs_arena_printf(a, "body-%s-%d", id, n)),
                                 .envelope =
                                     cs_bytes_str(cs_arena_printf(a, "envelope-%s-%d", id, n)),
                                 .event_id = cs_arena_printf(a, "event-%s-%d", id, n),
                                 .is_head = true,
                                 .created_at_ms = INT64_C(100) * n};
}

static void add_revision(struct revision_row row)
{
    OK(revision_write_clear_older_head(db, &row, &err));
    OK(revision_write_insert(db, &row, &err));
}

static void add_revisions(const char *id, int kind, int count)
{
    for (int n = 1; n <= count; n++)
        add_revision(revision(id, kind, n));
}

/* The request belongs to revision 1 of the policy "p". Its timer is due at 1000 ms. */
static void add_request(const char *id, int state, int partition, int submitted_ms)
{
    OK(cs_query_exec(db,
                     CS_QUERY("INSERT INTO requests(request_id, partition_no, organization_id, "
                              "project_id, policy_id, submitter_id, artifact_sha256, state, "
                              "version, submitted_at_ms, policy_revision, timer_at_ms, record) "
                              "VALUES(?,?,'org','project','p','user',REPEAT('s',32),?,1,?,1,1000,"
                              "CONCAT('record-',?))",
                              CS_VT(id), CS_VI(partition), CS_VI(state), CS_VI(submitted_ms),
                              CS_VT(id)),
                     &err));
}

static void reads_a_given_and_the_newest_revision(void **state)
{
    struct cs_revision r;
    (void)state;
    add_revisions("p", POLICY, 3);
    OK(cs_revision_body(db, "p", 2, a, &r, &err));
    assert_text(r.body, "body-p-2");
    assert_null(r.envelope.ptr);
    OK(cs_revision_envelope(db, "p", 1, a, &r, &err));
    assert_text(r.envelope, "envelope-p-1");
    OK(cs_revision_newest_body(db, "p", a, &r, &err));
    assert_text(r.body, "body-p-3");
    OK(cs_revision_newest_envelope(db, "p", a, &r, &err));
    assert_text(r.envelope, "envelope-p-3");
    assert_int_equal(r.number, 3);
    assert_true(cs_revision_defines(&r, POLICY));
    assert_false(cs_revision_defines(&r, USER));
    OK(cs_revision_body(db, "p", 4, a, &r, &err));
    assert_false(r.found);
    assert_null(r.body.ptr);
}

static void deleted_entities_are_found_but_not_listed(void **state)
{
    struct cs_revision r;
    struct cs_column bodies;
    struct revision_row deletion = revision("gone", POLICY, 2);
    (void)state;
    deletion.deleted = true;
    add_revisions("gone", POLICY, 1);
    add_revision(deletion);
    add_revisions("p", POLICY, 2);
    add_revisions("u", USER, 1);
    OK(cs_revision_newest_body(db, "gone", a, &r, &err));
    assert_true(r.found && r.deleted);
    assert_false(cs_revision_defines(&r, POLICY));
    OK(cs_revision_bodies_of_kind(db, POLICY, INT64_MAX, a, &bodies, &err));
    assert_int_equal(bodies.n, 1);
    assert_text(bodies.of[0], "body-p-2");
    add_revisions("q", POLICY, 1);
    OK(cs_revision_bodies_of_kind(db, POLICY, 1, a, &bodies, &err));
    assert_int_equal(bodies.n, 1);
}

static void rejects_a_revision_of_another_organization_or_kind(void **state)
{
    struct revision_row rows[] = {revision("p", POLICY, 3), revision("p", USER, 3),
                                  revision("p", POLICY, 2)};
    (void)state;
    rows[0].organization_id = "other";
    add_revisions("p", POLICY, 2);
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        OK(revision_write_clear_older_head(db, &rows[i], &err));
        assert_int_equal(revision_write_insert(db, &rows[i], &err), CS_EXISTS);
    }
}

static void restores_revisions_out_of_order(void **state)
{
    struct revision_row older = revision("p", POLICY, 2);
    const struct revision_row newer = revision("p", POLICY, 3);
    struct cs_revision r;
    struct cs_column events;
    uint64_t highest = 9;
    bool stored = false;
    (void)state;
    OK(revision_query_highest(db, "p", a, &highest, &err));
    assert_int_equal(highest, 0);
    add_revisions("p", POLICY, 1);
    OK(revision_write_clear_head(db, "p", &err));
    OK(revision_write_insert(db, &newer, &err));
    OK(revision_query_has_event(db, older.event_id, a, &stored, &err));
    assert_false(stored);
    older.is_head = false;
    OK(revision_write_insert(db, &older, &err));
    OK(revision_query_has_event(db, older.event_id, a, &stored, &err));
    assert_true(stored);
    OK(cs_revision_newest_body(db, "p", a, &r, &err));
    assert_int_equal(r.number, 3);
    OK(revision_query_highest(db, "p", a, &highest, &err));
    assert_int_equal(highest, 3);
    OK(revision_query_event_ids(db, a, &events, &err));
    assert_int_equal(events.n, 3);
    assert_text(events.of[1], "event-p-2");
}

static void history_applies_its_filters(void **state)
{
    const struct query_cursor before = {.at_ms = 400, .id = "event-p-4"};
    struct history_filter filter = {
        .organization_id = "org", .kind = POLICY, .from_ms = 200, .before = &before};
    struct history_rows rows;
    (void)state;
    add_revisions("p", POLICY, 4);
    add_revisions("u", USER, 3);
    OK(revision_query_history(db, &filter, a, &rows, &err));
    assert_int_equal(rows.n, 2);
    assert_int_equal(rows.of[0].number, 3);
    assert_int_equal(rows.of[0].created_at_ms, 300);
    assert_string_equal(rows.of[0].slug, "slug");
    assert_string_equal(rows.of[0].parent_id, "parent");
    assert_text(rows.of[0].envelope, "envelope-p-3");
    filter.organization_id = "other";
    OK(revision_query_history(db, &filter, a, &rows, &err));
    assert_int_equal(rows.n, 0);
    filter = (struct history_filter){.entity_id = "u", .above = 2, .before = &before};
    OK(revision_query_history(db, &filter, a, &rows, &err));
    assert_int_equal(rows.n, 1);
    assert_text(rows.of[0].body, "body-u-3");
}

static void reads_a_request_and_its_key_use(void **state)
{
    struct cs_bytes record;
    bool used = true;
    (void)state;
    add_request("r", CS__EVENTS__STATE__STATE_SIGNING, 0, 10);
    OK(cs_request_record(db, "r", a, &record, &err));
    assert_text(record, "record-r");
    OK(cs_request_record(db, "unknown", a, &record, &err));
    assert_null(record.ptr);
    OK(cs_request_key_used(db, "r", a, &used, &err));
    assert_false(used);
    run("UPDATE requests SET key_used_at_ms=20");
    OK(cs_request_key_used(db, "r", a, &used, &err));
    assert_true(used);
}

static void finds_earlier_requests_for_reruns_and_quotas(void **state)
{
    const struct artifact_filter artifact = {.organization_id = "org",
                                             .sha256 =
                                                 cs_bytes_str("ssssssssssssssssssssssssssssssss"),
                                             .submitter_id = "user",
                                             .policy_id = "p"};
    struct nth_request_filter nth = {.organization_id = "org", .after_ms = 10, .n = 2};
    struct cs_column ids;
    int64_t at_ms = 0;
    (void)state;
    add_request("old", CS__EVENTS__STATE__STATE_COMPLETED, 0, 10);
    add_request("new", CS__EVENTS__STATE__STATE_QUEUED, 0, 20);
    add_request("failed", CS__EVENTS__STATE__STATE_FAILED, 0, 30);
    OK(request_query_by_artifact(db, &artifact, a, &ids, &err));
    assert_int_equal(ids.n, 2);
    assert_text(ids.of[0], "new");
    OK(request_query_nth_newest_ms(db, &nth, a, &at_ms, &err));
    assert_int_equal(at_ms, 20);
    nth.n = 3;
    OK(request_query_nth_newest_ms(db, &nth, a, &at_ms, &err));
    assert_int_equal(at_ms, 0);
}

static void finds_the_requests_that_a_revocation_affects(void **state)
{
    struct policy_revisions outdated;
    struct request_keys requests;
    struct cs_column found;
    (void)state;
    add_revisions("p", POLICY, 3);
    add_request("queued", CS__EVENTS__STATE__STATE_QUEUED, 2, 10);
    add_request("signing", CS__EVENTS__STATE__STATE_SIGNING, 1, 10);
    add_request("used", CS__EVENTS__STATE__STATE_SIGNING, 1, 10);
    add_request("foreign", CS__EVENTS__STATE__STATE_QUEUED, 3, 10);
    run("UPDATE requests SET key_used_at_ms=20 WHERE request_id='used'");
    OK(revision_query_outdated(db, a, &outdated, &err));
    assert_int_equal(outdated.n, 1);
    OK(revision_query_newer(db, outdated.of[0], 299, a, &found, &err));
    assert_int_equal(found.n, 1);
    assert_text(found.of[0], "envelope-p-2");
    struct unsigned_filter filter = {.revision = outdated.of[0],
                                     .partitions = 1 << 1 | 1 << 2,
                                     .include_signing = true,
                                     .limit = 10};
    OK(revision_query_unsigned_requests(db, &filter, a, &requests, &err));
    assert_int_equal(requests.n, 2);
    assert_string_equal(requests.of[0].request_id, "signing");
    assert_int_equal(requests.of[1].partition, 2);
    filter.include_signing = false;
    OK(revision_query_unsigned_requests(db, &filter, a, &requests, &err));
    assert_int_equal(requests.n, 1);
    OK(revision_query_certificate_requests(db, "body-p-1", 2, a, &found, &err));
    assert_int_equal(found.n, 1);
    assert_text(found.of[0], "queued");
    OK(revision_query_certificate_requests(db, "body-p-2", 2, a, &found, &err));
    assert_int_equal(found.n, 0);
}

static void a_postponed_request_stays_open_but_is_not_due(void **state)
{
    struct cs_column ids;
    (void)state;
    add_revisions("p", POLICY, 2);
    add_request("r", CS__EVENTS__STATE__STATE_AWAITING_APPROVAL, 1, 10);
    OK(request_query_due(db, 1, 0, a, &ids, &err));
    assert_int_equal(ids.n, 1); /* its policy has a newer revision */
    OK(request_query_postpone(db, "r", 5000, &err));
    OK(request_query_due(db, 1, 4999, a, &ids, &err));
    assert_int_equal(ids.n, 0);
    OK(request_query_due(db, 1, 5000, a, &ids, &err));
    assert_int_equal(ids.n, 1);
    OK(request_query_open(db, 1, a, &ids, &err));
    assert_int_equal(ids.n, 1);
    OK(request_query_open(db, 0, a, &ids, &err));
    assert_int_equal(ids.n, 0);
}

static bool has_feature(enum cs_schema_feature feature)
{
    bool present = false;
    OK(cs_schema_has(db, feature, a, &present, &err));
    return present;
}

static size_t count_pending(enum digest_stage stage, const char *organization)
{
    struct digest_cursor at = {.stage = stage, .organization = organization};
    struct cs_rows rows;
    struct cs_rows rest;
    OK(digest_query_pending(db, &at, a, &rows, &err));
    OK(digest_query_pending(db, &at, a, &rest, &err));
    assert_int_equal(rest.rows, 0);
    return rows.rows;
}

static size_t count_listed(const char *organization, const uint8_t *sha256)
{
    const struct list_query q = {.organization = organization,
                                 .whole = true,
                                 .sha256 = sha256,
                                 .by_digests = true,
                                 .before = {.at_ms = INT64_MAX},
                                 .limit = 10,
                                 .migrated = true};
    struct cs_rows rows;
    OK(list_query_run(db, &q, a, &rows, &err));
    return rows.rows;
}

static void indexes_and_finds_requests_by_digest(void **state)
{
    struct digest_key key = {.kind = DIGEST_SIGNED_FILE, .digest = {1}};
    const struct cs_value row[] = {CS_VT("org"), CS_VB(cs_bytes(key.digest, 32)), CS_VI(key.kind),
                                   CS_VI(1), CS_VT("signed")};
    struct cs_column ids;
    bool backlog = false;
    (void)state;
    add_request("signed", 7, 0, 1);
    add_request("old", 7, 0, 2);
    add_request("hash", 7, 0, 3);
    add_request("inspecting", 3, 0, 4);
    run("UPDATE requests SET digest_stage=0 WHERE request_id IN ('old', 'hash')");
    run("UPDATE requests SET artifact_sha256=NULL WHERE request_id='hash'");
    assert_int_equal(count_pending(DIGEST_STAGE_NEW, "org"), 1);
    assert_int_equal(count_pending(DIGEST_STAGE_NEW, "other"), 0);
    assert_int_equal(count_pending(DIGEST_STAGE_BACKLOG, NULL), 1);
    OK(digest_query_has_backlog(db, a, &backlog, &err));
    assert_true(backlog);

    const struct cs_table one = {row, 1, DIGEST_COLUMNS};
    const struct cs_table none = {NULL, 0, DIGEST_COLUMNS};
    OK(digest_query_store(db, &one, "signed", DIGEST_STAGE_DONE, &err));
    OK(digest_query_store(db, &one, "signed", DIGEST_STAGE_NEW, &err));
    OK(digest_query_store(db, &none, "old", DIGEST_STAGE_DONE, &err));
    assert_int_equal(count_pending(DIGEST_STAGE_NEW, NULL), 0);
    OK(digest_query_has_backlog(db, a, &backlog, &err));
    assert_false(backlog);

    OK(digest_query_find(db, "org", &key, a, &ids, &err));
    assert_int_equal(ids.n, 1);
    assert_text(ids.of[0], "signed");
    OK(digest_query_find(db, "other", &key, a, &ids, &err));
    assert_int_equal(ids.n, 0);
    assert_int_equal(count_listed("org", key.digest), 1);
    assert_int_equal(count_listed("other", key.digest), 0);
    memset(key.digest, 's', sizeof(key.digest)); /* the submitted artifact needs no index row */
    assert_int_equal(count_listed("org", key.digest), 3);
}

static void detects_each_feature_on_its_own(void **state)
{
    static const char *const renames[CS_FEATURES][3] = {
        [CS_FEATURE_DEFERRED_JOBS] = {"TABLE", "waiting"},
        [CS_FEATURE_INSTALLATION] = {"TABLE", "installation"},
        [CS_FEATURE_LIST_INDEXES] = {"INDEX", "by_file", "requests"},
        [CS_FEATURE_PURGE_PROGRESS] = {"TABLE", "purged"},
        [CS_FEATURE_INVITATIONS_BY_AGE] = {"INDEX", "by_age", "invitations"},
        [CS_FEATURE_SEARCH_FLAG] = {"COLUMN", "worded", "requests"},
        [CS_FEATURE_DIGEST_INDEX] = {"INDEX", "by_digest_stage", "requests"},
        [CS_FEATURE_REQUEST_INDEX] = {"TABLE", "search_fragments"},
        [CS_FEATURE_SIGNUP_LINKS] = {"TABLE", "signup_links"},
        [CS_FEATURE_ACTIVITY] = {"TABLE", "activity_offsets"},
        [CS_FEATURE_HOURLY_LIMITS] = {"TABLE", "hourly_limits"},
        [CS_FEATURE_POOL_KEYS] = {"TABLE", "pool_keys"},
        [CS_FEATURE_SIGNED_INDEX] = {"INDEX", "by_signed", "requests"}};
    (void)state;
    for (enum cs_schema_feature hidden = 0; hidden < CS_FEATURES; hidden++) {
        const char *const *r = renames[hidden];
        const char *verb = r[2] == NULL
                               ? "RENAME TABLE"
                               : cs_arena_printf(a, "ALTER TABLE %s RENAME %s", r[2], r[0]);
        run(cs_arena_printf(a, "%s %s TO hidden", verb, r[1]));
        for (enum cs_schema_feature f = 0; f < CS_FEATURES; f++)
            assert_int_equal(has_feature(f), f != hidden);
        run(cs_arena_printf(a, "%s hidden TO %s", verb, r[1]));
    }
}

static void the_cache_notices_a_later_migration(void **state)
{
    struct cs_schema_cache cache = {0};
    (void)state;
    assert_false(cs_schema_known_missing(&cache));
    run("RENAME TABLE pool_keys TO hidden");
    assert_true(cs_schema_refresh(&cache, db, CS_FEATURE_POOL_KEYS, a));
    assert_true(cs_schema_known_missing(&cache));
    run("RENAME TABLE hidden TO pool_keys");
    cache.next_probe_ms = INT64_MAX; /* the next probe is not due */
    assert_false(cs_schema_refresh(&cache, db, CS_FEATURE_POOL_KEYS, a));
    assert_false(cache.present);
    cache.next_probe_ms = 1; /* it is due */
    assert_true(cs_schema_refresh(&cache, db, CS_FEATURE_POOL_KEYS, a));
    assert_true(cache.present);
    cache.next_probe_ms = 1;
    assert_false(cs_schema_refresh(&cache, db, CS_FEATURE_POOL_KEYS, a));
}

#define TEST(name) cmocka_unit_test_setup(name, empty_tables)

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {TEST(reads_a_given_and_the_newest_revision),
                                       TEST(deleted_entities_are_found_but_not_listed),
                                       TEST(rejects_a_revision_of_another_organization_or_kind),
                                       TEST(restores_revisions_out_of_order),
                                       TEST(history_applies_its_filters),
                                       TEST(reads_a_request_and_its_key_use),
                                       TEST(finds_earlier_requests_for_reruns_and_quotas),
                                       TEST(finds_the_requests_that_a_revocation_affects),
                                       TEST(a_postponed_request_stays_open_but_is_not_due),
                                       TEST(indexes_and_finds_requests_by_digest),
                                       TEST(detects_each_feature_on_its_own),
                                       TEST(the_cache_notices_a_later_migration)};
    if (argc != 3)
        return 64;
    socket_path = argv[1];
    sql_directory = argv[2];
    return cmocka_run_group_tests(tests, connect_database, disconnect_database);
}
