/* Indexes new requests and reviews old ones; see request_index.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "request_index.h"

#include "base/clock.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "text_index.h"
#include "totals_queries.h"

#include <string.h>

enum {
    BATCH = 200,
    RUN_MS = 500,
    REVIEW_US = 10000,    /* per run, for hours that turn out to be correct */
    COMMIT_MS = 2000,     /* nearly every request is committed this soon after its finish time */
    SETTLED_MS = 600000,  /* every request is committed this soon, except during a restore */
    BUSY_HOUR = 10000,    /* an hour with more requests is not reviewed before it has settled */
    OPEN_REQUESTS = 2000, /* further open requests are indexed when they finish */
    MAX_ORGANIZATIONS = 256
};

/* One call of request_index_run. */
struct run {
    struct cs_db *db;
    struct cs_arena *a;
    int64_t now_ms;
    int64_t deadline_ms; /* on the monotonic clock */
    bool more;
};

/* A row of indexed_hours. */
struct progress {
    const char *organization;
    int64_t hour;
    int64_t requests;
    int64_t finished_ms;
    char request_id[CS_UUID_TEXT];
};

static bool has_time(struct run *run)
{
    run->more = run->more || cs_monotonic_ms() >= run->deadline_ms;
    return !run->more;
}

/* Ends a transaction according to the result of its statements. */
static enum cs_rc end_transaction(struct cs_db *db, enum cs_rc rc, struct cs_err *err)
{
    if (rc == CS_OK)
        return cs_db_commit(db, err);
    cs_db_rollback(db);
    return rc;
}

/* Reads the record in column 0. A damaged record is replaced by one without texts and votes. */
static enum cs_rc read_record(const struct run *run, const struct cs_rows *rows, size_t i,
                              Cs__Store__RequestRecord **out, struct cs_err *err)
{
    const ProtobufCMessageDescriptor *type = &cs__store__request_record__descriptor;
    ProtobufCMessage *m = NULL;
    const enum cs_rc rc = cs_message_unpack(type, cs_cell(rows, i, 0), run->a, &m, NULL);
    Cs__Store__RequestRecord *r =
        rc == CS_OK ? (Cs__Store__RequestRecord *)m : cs_arena_alloc(run->a, sizeof(*r));
    if (rc == CS_NOMEM || r == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (rc != CS_OK)
        cs__store__request_record__init(r);
    r->request_id = cs_field_text(cs_cell_text(rows, i, 1));
    r->organization_id = cs_field_text(cs_cell_text(rows, i, 2));
    r->policy_id = cs_field_text(cs_cell_text(rows, i, 3));
    r->state = (Cs__Events__State)cs_cell_int(rows, i, 4);
    r->submitted_at_ms = cs_cell_int(rows, i, 5);
    r->finished_at_ms = cs_cell_int(rows, i, 6);
    *out = r;
    return CS_OK;
}

/* The columns that read_record expects. */
#define RECORD_COLUMNS                                                                             \
    "r.record, r.request_id, r.organization_id, r.policy_id, r.state, r.submitted_at_ms, "         \
    "r.finished_at_ms"

/* --- one hour --------------------------------------------------------------------------------- */

static enum cs_rc load_progress(const struct run *run, struct progress *p, struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_query_rows(run->db,
                         CS_QUERY("SELECT requests, finished_at_ms, request_id FROM indexed_hours "
                                  "WHERE organization_id=? AND hour=?",
                                  CS_VT(p->organization), CS_VI(p->hour)),
                         run->a, &rows, err));
    const bool found = rows.rows == 1;
    p->requests = found ? cs_cell_int(&rows, 0, 0) : 0;
    p->finished_ms = found ? cs_cell_int(&rows, 0, 1) : p->hour * HOUR_MS;
    return cs_strf(p->request_id, sizeof(p->request_id), err, "%s",
                   found ? cs_cell_text(&rows, 0, 2) : "");
}

/* The lock is lost with the connection, so this statement also checks that no other gateway has
 * counted the same requests. */
static enum cs_rc advance_progress(const struct run *run, struct progress *p,
                                   const struct cs_rows *rows, struct cs_err *err)
{
    const char *last_id = cs_cell_text(rows, rows->rows - 1, 1);
    const int64_t last_ms = cs_cell_int(rows, rows->rows - 1, 6);
    const struct cs_value v[] = {CS_VI(p->requests + (int64_t)rows->rows),
                                 CS_VI(last_ms),
                                 CS_VT(last_id),
                                 CS_VT(p->organization),
                                 CS_VI(p->hour),
                                 CS_VT(p->request_id)};
    const bool first = p->requests == 0;
    uint64_t affected = 0;
    CS_TRY(cs_db_exec(run->db,
                      first ? "INSERT IGNORE INTO indexed_hours(requests, finished_at_ms, "
                              "request_id, organization_id, hour) VALUES(?,?,?,?,?)"
                            : "UPDATE indexed_hours SET requests=?, finished_at_ms=?, request_id=? "
                              "WHERE organization_id=? AND hour=? AND request_id=?",
                      v, first ? 5 : 6, &affected, err));
    if (affected != 1)
        return cs_err_set(err, CS_CONFLICT, "another gateway is indexing the same requests");
    p->requests += (int64_t)rows->rows;
    p->finished_ms = last_ms;
    return cs_strf(p->request_id, sizeof(p->request_id), err, "%s", last_id);
}

/* 'totals' has room for one row per request. */
static void count_request(struct totals_rows *totals, const Cs__Store__RequestRecord *r)
{
    const char *certificate = strlen(r->certificate_id) < CS_UUID_TEXT ? r->certificate_id : "";
    size_t i = 0;
    while (i < totals->n && (strcmp(totals->of[i].policy_id, r->policy_id) != 0 ||
                             strcmp(totals->of[i].certificate_id, certificate) != 0))
        i++;
    if (i == totals->n)
        totals->of[totals->n++] = (struct totals_row){.certificate_id = certificate,
                                                      .policy_id = r->policy_id,
                                                      .hour = r->finished_at_ms / HOUR_MS};
    request_totals_add(&totals->of[i].totals, r);
}

/* Stores the texts of the requests. Unless 'p' is NULL, it also counts them in that hour. */
static enum cs_rc store_requests(const struct run *run, struct progress *p,
                                 const struct cs_rows *rows, struct cs_err *err)
{
    struct text_writer *texts = text_writer_new(run->db, run->a);
    struct totals_rows totals = {.of = cs_rows_array(rows, sizeof(*totals.of), run->a, err)};
    if (texts == NULL || totals.of == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < rows->rows; i++) {
        Cs__Store__RequestRecord *r = NULL;
        CS_TRY(read_record(run, rows, i, &r, err));
        CS_TRY(text_writer_add(texts, r, err));
        if (p != NULL)
            count_request(&totals, r);
    }
    CS_TRY(text_writer_flush(texts, err));
    if (p == NULL)
        return CS_OK;
    CS_TRY(advance_progress(run, p, rows, err));
    return totals_query_add(run->db, p->organization, totals.of, totals.n, run->a, err);
}

/* Returns the latest finish time to index now. Another gateway's clock may have been ahead. */
static int64_t last_finish_ms(const struct run *run, const struct progress *p)
{
    const int64_t end_ms = (p->hour + 1) * HOUR_MS - 1;
    const int64_t committed_ms = run->now_ms - COMMIT_MS;
    if (committed_ms >= end_ms)
        return end_ms;
    return committed_ms > p->finished_ms ? committed_ms : p->finished_ms;
}

/* Indexes the requests after the hour's cursor, until there are none or the time is over. */
static enum cs_rc index_hour(struct run *run, struct progress *p, struct cs_err *err)
{
    struct cs_rows rows = {.rows = BATCH};
    while (rows.rows == BATCH && has_time(run)) {
        cs_arena_reset(run->a);
        CS_TRY(cs_query_rows(
            run->db,
            CS_QUERY("SELECT " RECORD_COLUMNS " FROM requests r FORCE INDEX (by_signed) WHERE "
                     "organization_id=? AND (finished_at_ms>? OR (finished_at_ms=? AND "
                     "request_id>?)) AND finished_at_ms<=? ORDER BY finished_at_ms, request_id "
                     "LIMIT ?",
                     CS_VT(p->organization), CS_VI(p->finished_ms), CS_VI(p->finished_ms),
                     CS_VT(p->request_id), CS_VI(last_finish_ms(run, p)), CS_VI(BATCH)),
            run->a, &rows, err));
        if (rows.rows == 0)
            break;
        CS_TRY(cs_db_begin(run->db, err));
        CS_TRY(end_transaction(run->db, store_requests(run, p, &rows, err), err));
    }
    return CS_OK;
}

static enum cs_rc delete_hour(const struct run *run, const struct progress *p, struct cs_err *err)
{
    CS_TRY(cs_query_exec(run->db,
                         CS_QUERY("DELETE FROM indexed_hours WHERE organization_id=? AND hour=?",
                                  CS_VT(p->organization), CS_VI(p->hour)),
                         err));
    return totals_query_delete_hour(run->db, p->organization, p->hour, err);
}

/* Completes an hour, and counts it again if requests have appeared behind its cursor. Sets
 * *changed if the hour was not correct. */
static enum cs_rc review_hour(struct run *run, struct progress *p, bool *changed,
                              struct cs_err *err)
{
    int64_t stored = 0;
    CS_TRY(load_progress(run, p, err));
    const int64_t indexed = p->requests;
    CS_TRY(index_hour(run, p, err));
    *changed = p->requests != indexed;
    if (run->more ||
        (p->requests > BUSY_HOUR && (p->hour + 1) * HOUR_MS + SETTLED_MS > run->now_ms))
        return CS_OK;
    CS_TRY(cs_query_number(run->db,
                           CS_QUERY("SELECT COUNT(*) FROM requests FORCE INDEX (by_signed) WHERE "
                                    "organization_id=? AND finished_at_ms BETWEEN ? AND ?",
                                    CS_VT(p->organization), CS_VI(p->hour * HOUR_MS),
                                    CS_VI(last_finish_ms(run, p))),
                           run->a, &stored, err));
    if (stored == p->requests)
        return CS_OK;
    *changed = true;
    CS_TRY(cs_db_begin(run->db, err));
    CS_TRY(end_transaction(run->db, delete_hour(run, p, err), err));
    CS_TRY(load_progress(run, p, err));
    return index_hour(run, p, err);
}

/* --- new requests ----------------------------------------------------------------------------- */

/* A hash request that needs no approval finishes at once, so it is left to index_finished.
 * The query avoids NOT EXISTS, for which MariaDB copies all of search_texts on every run. */
static enum cs_rc index_open(struct run *run, struct cs_err *err)
{
    struct cs_rows rows;
    cs_arena_reset(run->a);
    CS_TRY(cs_query_rows(
        run->db,
        CS_QUERY(
            "SELECT " RECORD_COLUMNS " FROM (SELECT organization_id, submitted_at_ms, "
            "request_id FROM requests FORCE INDEX (by_state) WHERE state<? ORDER BY state "
            "LIMIT ?) o STRAIGHT_JOIN requests r ON r.request_id=o.request_id WHERE "
            "(SELECT 1 FROM search_texts WHERE organization=o.organization_id AND "
            "at_ms=o.submitted_at_ms AND request=o.request_id LIMIT 1) IS NULL AND (r.state=? OR "
            "r.artifact_sha256 IS NOT NULL) LIMIT ?",
            CS_VI(CS__EVENTS__STATE__STATE_COMPLETED), CS_VI(OPEN_REQUESTS),
            CS_VI(CS__EVENTS__STATE__STATE_AWAITING_APPROVAL), CS_VI(BATCH)),
        run->a, &rows, err));
    if (rows.rows == 0)
        return CS_OK;
    CS_TRY(cs_db_begin(run->db, err));
    return end_transaction(run->db, store_requests(run, NULL, &rows, err), err);
}

/* Indexes the two newest hours of each organization that has newly finished requests. Older hours
 * are left to the review. */
static enum cs_rc index_finished(struct run *run, struct cs_err *err)
{
    char organizations[MAX_ORGANIZATIONS][CS_UUID_TEXT];
    int64_t newest_ms[MAX_ORGANIZATIONS];
    struct cs_rows rows;
    size_t n = 0;
    cs_arena_reset(run->a);
    CS_TRY(cs_query_rows(
        run->db,
        CS_QUERY("SELECT organization_id, newest_ms, IFNULL((SELECT finished_at_ms FROM "
                 "indexed_hours h WHERE h.organization_id=o.organization_id AND h.hour=o.newest_ms "
                 "DIV 3600000), 0) AS indexed_ms FROM (SELECT organization_id, MAX(finished_at_ms) "
                 "AS newest_ms FROM requests FORCE INDEX (by_signed) GROUP BY organization_id) o "
                 "HAVING indexed_ms<newest_ms LIMIT ?",
                 CS_VI(MAX_ORGANIZATIONS)),
        run->a, &rows, err));
    for (; n < rows.rows; n++) {
        CS_TRY(cs_strf(organizations[n], CS_UUID_TEXT, err, "%s", cs_cell_text(&rows, n, 0)));
        newest_ms[n] = cs_cell_int(&rows, n, 1);
    }
    for (size_t i = 0; i < n * 2 && has_time(run); i++) {
        struct progress p = {.organization = organizations[i / 2],
                             .hour = newest_ms[i / 2] / HOUR_MS - 1 + (int64_t)(i % 2)};
        CS_TRY(load_progress(run, &p, err));
        CS_TRY(index_hour(run, &p, err));
    }
    return CS_OK;
}

/* --- the review ------------------------------------------------------------------------------- */

/* Moves the review to the next organization. After the last one, the organization is "". */
static enum cs_rc next_organization(const struct run *run, struct request_index *index,
                                    struct cs_err *err)
{
    struct cs_column next;
    CS_TRY(cs_query_column(run->db,
                           CS_QUERY("SELECT organization_id FROM requests FORCE INDEX (by_signed) "
                                    "WHERE organization_id>? ORDER BY organization_id LIMIT 1",
                                    CS_VT(index->organization)),
                           run->a, &next, err));
    index->before_ms = next.n == 0 ? 0 : run->now_ms;
    return cs_strf(index->organization, sizeof(index->organization), err, "%s",
                   next.n == 0 ? "" : cs_column_text(&next, 0));
}

/* Reviews the organization's next older hour that has requests. */
static enum cs_rc review_next_hour(struct run *run, struct request_index *index, bool *changed,
                                   struct cs_err *err)
{
    int64_t finished_ms = 0;
    CS_TRY(cs_query_number(run->db,
                           CS_QUERY("SELECT finished_at_ms FROM requests FORCE INDEX (by_signed) "
                                    "WHERE organization_id=? AND finished_at_ms<? ORDER BY "
                                    "finished_at_ms DESC LIMIT 1",
                                    CS_VT(index->organization), CS_VI(index->before_ms)),
                           run->a, &finished_ms, err));
    struct progress p = {.organization = index->organization, .hour = finished_ms / HOUR_MS};
    /* Advancing first keeps an hour that always fails from blocking the older ones. */
    index->before_ms = p.hour * HOUR_MS;
    if (finished_ms > 0)
        CS_TRY(review_hour(run, &p, changed, err));
    if (finished_ms > 0 && run->more)
        index->before_ms += HOUR_MS;
    return CS_OK;
}

static enum cs_rc review(struct run *run, struct request_index *index, struct cs_err *err)
{
    index->review_debt_us =
        index->review_debt_us > REVIEW_US ? index->review_debt_us - REVIEW_US : 0;
    while (index->review_debt_us < REVIEW_US && has_time(run)) {
        const int64_t began_us = cs_monotonic_us();
        bool changed = false;
        cs_arena_reset(run->a);
        if (index->before_ms == 0)
            CS_TRY(next_organization(run, index, err));
        if (index->before_ms == 0)
            break;
        CS_TRY(review_next_hour(run, index, &changed, err));
        index->review_debt_us = changed ? 0 : index->review_debt_us + cs_monotonic_us() - began_us;
    }
    return CS_OK;
}

/* The review has its own time, so that a steady flow of new requests cannot starve it. */
static enum cs_rc run_locked(struct run *run, struct request_index *index, struct cs_err *err)
{
    for (bool erasing = true; erasing && has_time(run);)
        CS_TRY(text_index_erase(run->db, run->a, &erasing, err));
    CS_TRY(index_finished(run, err));
    CS_TRY(index_open(run, err));
    const bool more = run->more;
    run->more = false;
    run->deadline_ms = cs_monotonic_ms() + RUN_MS;
    CS_TRY(review(run, index, err));
    run->more = run->more || more;
    return CS_OK;
}

enum cs_rc request_index_run(struct request_index *index, struct cs_db *db, struct cs_arena *a,
                             bool *more, struct cs_err *err)
{
    static const struct cs_query lock = {
        .sql = "SELECT GET_LOCK(CONCAT(DATABASE(), '.request_index'), 0)"};
    static const struct cs_query unlock = {
        .sql = "SELECT RELEASE_LOCK(CONCAT(DATABASE(), '.request_index'))"};
    struct run run = {
        .db = db, .a = a, .now_ms = cs_now_ms(), .deadline_ms = cs_monotonic_ms() + RUN_MS};
    int64_t locked = 0;
    *more = false;
    cs_arena_reset(a);
    CS_TRY(cs_query_number(db, lock, a, &locked, err));
    if (locked != 1)
        return CS_OK;
    const enum cs_rc rc = run_locked(&run, index, err);
    cs_arena_reset(a);
    const enum cs_rc unlocked = cs_query_number(db, unlock, a, &locked, rc == CS_OK ? err : NULL);
    *more = run.more;
    return rc == CS_OK ? unlocked : rc;
}

enum cs_rc request_index_covers(struct cs_db *db, const char *organization, int64_t from_ms,
                                struct cs_arena *a, bool *out, struct cs_err *err)
{
    int64_t oldest_ms = 0;
    CS_TRY(cs_query_number(db,
                           CS_QUERY("SELECT MIN(finished_at_ms) FROM requests WHERE "
                                    "organization_id=? AND finished_at_ms>=?",
                                    CS_VT(organization), CS_VI(from_ms)),
                           a, &oldest_ms, err));
    *out = oldest_ms == 0 || oldest_ms > cs_now_ms() - SETTLED_MS;
    if (*out)
        return CS_OK;
    return cs_query_exists(
        db,
        CS_QUERY("SELECT 1 FROM indexed_hours WHERE organization_id=? AND hour=?",
                 CS_VT(organization), CS_VI(oldest_ms / HOUR_MS)),
        a, out, err);
}
