/* Builds the SQL for one page of requests; see list_query.h.
 *
 * A range is a part of an index that is already in list order. The query merges the newest rows
 * of each range, and reads full records only for the rows of the page.
 * SPDX-License-Identifier: Apache-2.0 */
#include "list_query.h"

#include "base/guard.h"
#include "digest_queries.h"
#include "store/schema.h"
#include "text_index.h"

#include "proto/events.pb-c.h"

#include <stdlib.h>

enum {
    MAX_BYTES = 4 << 20,
    MAX_RANGES = 64,      /* each range costs the database about 0.2 ms */
    MAX_SIGNED = 16,      /* fewer for lists of signed requests, which read rows */
    RARE_TERM = 5000,     /* a term in at most this many files is rare */
    COMMON_TERM = 100000, /* reading this many index entries takes about 0.2 s */
    RECENT = 5000,        /* newest requests scanned before querying per policy */
    MAX_IDS = 500         /* per IN list; MariaDB turns longer ones into a table */
};

enum {
    RARE_FRAGMENT = 1000,    /* a fragment with at most this many index entries is rare */
    COMMON_FRAGMENT = 20000, /* more index entries are not worth reading */
    MAX_ID_MATCHES = 1000    /* the ids of hash requests share long prefixes */
};

/* The range of one policy, or of one state of that policy. */
struct head {
    const char *policy;
    int state; /* 0: any */
    int64_t newest_ms;
};
struct heads {
    struct head *of;
    size_t n;
};

/* A statement under construction, with its parameters. */
struct sql_builder {
    const struct list_query *q;
    struct heads heads;    /* the policies' ranges; 'of' is NULL until they are known */
    struct cs_buf *sql;    /* only literals and placeholders */
    struct cs_buf *values; /* struct cs_value */
    bool begun;
    const char *found_by;               /* the rare term that drives the query, or NULL */
    bool among_recent;                  /* search only the RECENT newest requests */
    bool by_signed;                     /* the index by_signed exists */
    const struct text_periods *periods; /* the periods that drive a text search, or NULL */
};

static enum cs_rc add_sql(struct sql_builder *w, const char *sql, struct cs_err *err)
{
    return cs_buf_add_str(w->sql, sql, err);
}

/* Appends SQL text that contains one placeholder, and its value. */
static enum cs_rc add_value(struct sql_builder *w, const char *sql, struct cs_value v,
                            struct cs_err *err)
{
    CS_TRY(add_sql(w, sql, err));
    return cs_buf_add(w->values, &v, sizeof(v), err);
}

/* Appends "column IN (?,?...)". An empty list matches no id. */
static enum cs_rc in_ids(struct sql_builder *w, const char *column, struct list_query_ids ids,
                         struct cs_err *err)
{
    CS_TRY(add_sql(w, column, err));
    CS_TRY(add_sql(w, " IN (''", err));
    for (size_t i = 0; i < ids.n; i++)
        CS_TRY(add_value(w, ",?", CS_VT(ids.of[i]), err));
    return add_sql(w, ")", err);
}

static bool is_wanted(const struct list_query *q, int state)
{
    return q->states == 0 || (q->states >> state & 1) != 0;
}

static int count_states(const struct list_query *q)
{
    return q->states == 0 ? 1 : __builtin_popcount(q->states);
}

/* --- row conditions --------------------------------------------------------------------------- */

typedef enum cs_rc condition(struct sql_builder *w, struct cs_err *err);

/* Restricts the submitter's own requests to q->own, unless all of them are wanted. */
static enum cs_rc is_own(struct sql_builder *w, struct cs_err *err)
{
    return w->q->own_of_any ? CS_OK : in_ids(w, " AND policy_id", w->q->own, err);
}

/* Requires every term of the text query in a row of search_texts. */
static enum cs_rc contains_terms(struct sql_builder *w, struct cs_err *err)
{
    for (size_t i = 0; i < w->q->text->n_terms; i++) {
        const struct cs_value term = CS_VB(w->q->text->terms[i]);
        CS_TRY(add_value(w, " AND (LOCATE(?, file_name)>0", term, err));
        CS_TRY(add_value(w, " OR LOCATE(?, description)>0)", term, err));
    }
    return CS_OK;
}

/* Applies the text query, unless it drives the query. */
static enum cs_rc has_text(struct sql_builder *w, struct cs_err *err)
{
    if (w->q->text == NULL || w->periods != NULL)
        return CS_OK;
    CS_TRY(add_value(w,
                     " AND ((SELECT TRUE FROM search_texts WHERE at_ms=submitted_at_ms AND "
                     "request=request_id AND organization=?",
                     CS_VT(w->q->organization), err));
    CS_TRY(contains_terms(w, err));
    if (w->q->text->id_prefix[0] == '\0')
        return add_sql(w, "))", err);
    return add_value(w, ") OR request_id LIKE CONCAT(?,'%'))", CS_VT(w->q->text->id_prefix), err);
}

/* Requires the text query and every search term, except what drives the query. */
static enum cs_rc has_words(struct sql_builder *w, struct cs_err *err)
{
    CS_TRY(has_text(w, err));
    for (size_t i = 0; i < w->q->words.n; i++) {
        if (w->found_by != NULL && w->found_by == w->q->words.of[i])
            continue;
        CS_TRY(
            add_value(w,
                      " AND EXISTS (SELECT 1 FROM request_words x WHERE x.request=request_id AND "
                      "x.word LIKE CONCAT(?,'%'))",
                      CS_VT(w->q->words.of[i]), err));
    }
    return CS_OK;
}

static enum cs_rc has_revisions(struct sql_builder *w, struct cs_err *err)
{
    if (w->q->revisions == NULL)
        return CS_OK;
    CS_TRY(add_sql(w, " AND (FALSE", err));
    for (size_t i = 0; i < w->q->n_revisions; i++) {
        const struct list_query_revisions *r = &w->q->revisions[i];
        CS_TRY(add_value(w, " OR (policy_id=?", CS_VT(r->policy), err));
        CS_TRY(add_value(w, " AND policy_revision BETWEEN ?", CS_VI(r->first), err));
        CS_TRY(add_value(w, " AND ?)", CS_VI(r->last), err));
    }
    return add_sql(w, ")", err);
}

static enum cs_rc is_visible(struct sql_builder *w, struct cs_err *err)
{
    if (w->q->whole)
        return CS_OK;
    CS_TRY(in_ids(w, " AND (policy_id", w->q->policies, err));
    if (w->q->submitter != NULL) {
        CS_TRY(add_value(w, " OR (submitter_id=?", CS_VT(w->q->submitter), err));
        CS_TRY(is_own(w, err));
        CS_TRY(add_sql(w, ")", err));
    }
    return add_sql(w, ")", err);
}

/* Appends a table of the requests that have a file with the SHA-256. The digest index lags behind,
 * so submitted artifacts are also searched directly. */
static enum cs_rc add_file_table(struct sql_builder *w, struct cs_err *err)
{
    const struct cs_value sha256 = CS_VB(cs_bytes(w->q->sha256, 32));
    CS_TRY(add_value(w, "(SELECT request FROM request_digests WHERE organization=?",
                     CS_VT(w->q->organization), err));
    CS_TRY(add_value(w, " AND digest=?", sha256, err));
    CS_TRY(add_value(w, " AND kind<=?", CS_VI(DIGEST_SIGNED_FILE), err));
    CS_TRY(add_value(w,
                     " UNION SELECT request_id FROM requests FORCE INDEX (by_file) WHERE "
                     "organization_id=?",
                     CS_VT(w->q->organization), err));
    return add_value(w, " AND artifact_sha256=?) with_file", sha256, err);
}

static enum cs_rc has_file(struct sql_builder *w, struct cs_err *err)
{
    if (!w->q->by_digests)
        return add_value(w, " AND artifact_sha256=?", CS_VB(cs_bytes(w->q->sha256, 32)), err);
    CS_TRY(add_sql(w, " AND request_id IN (SELECT request FROM ", err));
    CS_TRY(add_file_table(w, err));
    return add_sql(w, ")", err);
}

/* Applies the submitter, digest and state filters, and visibility. */
static enum cs_rc is_listed(struct sql_builder *w, struct cs_err *err)
{
    if (w->q->by != NULL)
        CS_TRY(add_value(w, " AND submitter_id=?", CS_VT(w->q->by), err));
    if (w->q->sha256 != NULL)
        CS_TRY(has_file(w, err));
    if (w->q->states != 0)
        CS_TRY(add_value(w, " AND (? >> state & 1)=1", CS_VI(w->q->states), err));
    return is_visible(w, err);
}

/* --- ranges ----------------------------------------------------------------------------------- */

/* An access path to the rows of one organization, policy or submitter. */
struct access_path {
    const char *with;     /* the set operator; " UNION " if rows may repeat */
    const char *index;    /* an index in list order; NULL lets the database choose */
    const char *by_state; /* the index for one state; NULL: use 'index' for all */
    const char *column;
    condition *condition; /* appends further conditions, or NULL */
    int64_t among;        /* test only this many newest rows; 0: all */
};

static enum cs_rc after_cursor(struct sql_builder *w, struct cs_err *err)
{
    if (w->q->since_ms != 0)
        CS_TRY(add_value(w, " AND submitted_at_ms>=?", CS_VI(w->q->since_ms), err));
    if (w->q->before.at_ms == INT64_MAX)
        return CS_OK;
    /* written as two ranges, so that the index can seek to each */
    CS_TRY(add_value(w, " AND (submitted_at_ms<?", CS_VI(w->q->before.at_ms), err));
    CS_TRY(add_value(w, " OR (submitted_at_ms=?", CS_VI(w->q->before.at_ms), err));
    return add_value(w, " AND request_id<?))", CS_VT(w->q->before.id), err);
}

static enum cs_rc newest(struct sql_builder *w, int64_t limit, struct cs_err *err)
{
    return add_value(w, " ORDER BY submitted_at_ms DESC, request_id DESC LIMIT ?)", CS_VI(limit),
                     err);
}

static enum cs_rc add_range(struct sql_builder *w, const struct access_path *by, struct cs_value v,
                            int state, struct cs_err *err)
{
    const char *index = state != 0 ? by->by_state : by->index;
    CS_TRY(add_sql(w, w->begun ? by->with : "", err));
    w->begun = true;
    CS_TRY(add_sql(w, "(SELECT submitted_at_ms, request_id FROM ", err));
    if (by->among != 0) {
        CS_TRY(add_sql(w, "(SELECT submitted_at_ms, request_id, policy_id, submitter_id", err));
        /* The index lacks policy_revision, so selecting it makes the database read every row. */
        CS_TRY(add_sql(w, w->q->revisions != NULL ? ", policy_revision FROM " : " FROM ", err));
    }
    CS_TRY(add_sql(w, "requests", err));
    if (index != NULL) {
        CS_TRY(add_sql(w, " FORCE INDEX (", err));
        CS_TRY(add_sql(w, index, err));
        CS_TRY(add_sql(w, ")", err));
    }
    CS_TRY(add_sql(w, " WHERE ", err));
    CS_TRY(add_value(w, by->column, v, err));
    if (state != 0)
        CS_TRY(add_value(w, " AND state=?", CS_VI(state), err));
    if (by->among != 0) {
        CS_TRY(after_cursor(w, err));
        CS_TRY(newest(w, by->among, err));
        CS_TRY(add_sql(w, " recent WHERE TRUE", err));
    }
    if (by->condition != NULL)
        CS_TRY(by->condition(w, err));
    CS_TRY(has_words(w, err));
    CS_TRY(has_revisions(w, err));
    if (by->among == 0)
        CS_TRY(after_cursor(w, err));
    return newest(w, w->q->limit, err);
}

static enum cs_rc add_state_ranges(struct sql_builder *w, const struct access_path *by,
                                   struct cs_value v, struct cs_err *err)
{
    if (by->by_state == NULL || (w->q->states == 0 && by->index != NULL))
        return add_range(w, by, v, 0, err);
    for (int s = CS__EVENTS__STATE__STATE_RECEIVED; s <= CS__EVENTS__STATE__STATE_EXPIRED; s++) {
        if (is_wanted(w->q, s))
            CS_TRY(add_range(w, by, v, s, err));
    }
    return CS_OK;
}

/* Returns the path that scans the organization's requests by time, or NULL to query per policy. */
static const struct access_path *organization_path(const struct sql_builder *w)
{
    static const struct access_path slow = {NULL, NULL, NULL, "organization_id=?", is_listed, 0};
    static const struct access_path file = {NULL,      "by_file", NULL, "organization_id=?",
                                            is_listed, 0};
    static const struct access_path any_file = {NULL,      "PRIMARY", NULL, "organization_id=?",
                                                is_listed, 0};
    static const struct access_path all = {" UNION ALL ",       "by_time", "by_state",
                                           "organization_id=?", NULL,      0};
    static const struct access_path recent = {" UNION ALL ",       "by_time",  "by_state",
                                              "organization_id=?", is_visible, RECENT};
    static const struct access_path seen = {" UNION ALL ",       "by_time",  "by_state",
                                            "organization_id=?", is_visible, 0};
    const struct list_query *q = w->q;
    if (!q->migrated)
        return &slow;
    if (q->sha256 != NULL)
        return q->by_digests ? &any_file : &file;
    if (w->among_recent)
        return &recent;
    if (q->whole)
        return &all;
    if (w->heads.of != NULL)
        return NULL;
    return q->words.n > 0 || q->text != NULL || q->revisions != NULL ? &seen : &recent;
}

static enum cs_rc add_ranges(struct sql_builder *w, struct cs_err *err)
{
    static const struct access_path policy = {" UNION ALL ", "by_policy", "by_policy_state",
                                              "policy_id=?", NULL,        0};
    static const struct access_path own = {" UNION ",        NULL,   "by_submitter",
                                           "submitter_id=?", is_own, 0};
    static const struct access_path person = {" UNION ALL ",    NULL,       "by_submitter",
                                              "submitter_id=?", is_visible, 0};
    const struct list_query *q = w->q;
    if (q->migrated && q->sha256 == NULL && q->by != NULL)
        return add_state_ranges(w, &person, CS_VT(q->by), err);
    const struct access_path *by_time = organization_path(w);
    if (by_time != NULL)
        return add_state_ranges(w, by_time, CS_VT(q->organization), err);
    for (size_t i = 0; i < w->heads.n; i++)
        CS_TRY(add_range(w, &policy, CS_VT(w->heads.of[i].policy), w->heads.of[i].state, err));
    return q->submitter == NULL ? CS_OK : add_state_ranges(w, &own, CS_VT(q->submitter), err);
}

static enum cs_rc write_page(struct sql_builder *w, struct cs_err *err)
{
    CS_TRY(add_sql(w, "SELECT r.record, r.submitted_at_ms, r.request_id FROM (", err));
    CS_TRY(add_ranges(w, err));
    CS_TRY(add_value(w, " ORDER BY submitted_at_ms DESC, request_id DESC LIMIT ?",
                     CS_VI(w->q->limit), err));
    CS_TRY(add_value(w, ") p JOIN requests r ON r.request_id=p.request_id AND r.organization_id=?",
                     CS_VT(w->q->organization), err));
    return add_sql(w, " ORDER BY p.submitted_at_ms DESC, p.request_id DESC", err);
}

/* Builds a query that starts from the index of search terms. */
static enum cs_rc write_by_term(struct sql_builder *w, struct cs_err *err)
{
    CS_TRY(add_sql(w,
                   "SELECT r.record, r.submitted_at_ms, r.request_id FROM (SELECT DISTINCT "
                   "submitted_at_ms, request_id FROM request_words w FORCE INDEX (by_word) JOIN "
                   "requests FORCE INDEX (by_time) ON organization_id=w.organization AND "
                   "submitted_at_ms=w.at_ms AND request_id=w.request WHERE ",
                   err));
    CS_TRY(add_value(w, "w.organization=?", CS_VT(w->q->organization), err));
    CS_TRY(add_value(w, " AND w.word LIKE CONCAT(?,'%')", CS_VT(w->found_by), err));
    CS_TRY(has_words(w, err));
    CS_TRY(has_revisions(w, err));
    CS_TRY(is_listed(w, err));
    CS_TRY(after_cursor(w, err));
    CS_TRY(newest(w, w->q->limit, err));
    return add_sql(
        w,
        " p JOIN requests r ON r.request_id=p.request_id ORDER BY p.submitted_at_ms DESC, "
        "p.request_id DESC",
        err);
}

/* --- text search ------------------------------------------------------------------------------ */

static enum cs_rc has_other_filters(struct sql_builder *w, struct cs_err *err)
{
    CS_TRY(has_words(w, err));
    CS_TRY(has_revisions(w, err));
    CS_TRY(is_listed(w, err));
    return after_cursor(w, err);
}

static enum cs_rc add_text_matches(struct sql_builder *w, struct cs_err *err)
{
    CS_TRY(add_value(w,
                     "(SELECT submitted_at_ms, request_id FROM search_texts FORCE INDEX (PRIMARY) "
                     "STRAIGHT_JOIN requests FORCE INDEX (by_time) ON organization_id=organization "
                     "AND submitted_at_ms=at_ms AND request_id=request WHERE organization=?",
                     CS_VT(w->q->organization), err));
    CS_TRY(add_value(w, " AND at_ms>=?", CS_VI(w->q->since_ms), err));
    CS_TRY(add_value(w, " AND at_ms<=?", CS_VI(w->q->before.at_ms), err));
    /* MariaDB tests each row against the conditions in order. The terms reject most rows, and cost
     * less than hundreds of periods. */
    CS_TRY(contains_terms(w, err));
    CS_TRY(add_sql(w, " AND (FALSE", err));
    for (size_t i = 0; i < w->periods->n; i++) {
        CS_TRY(add_value(w, " OR (at_ms>=?", CS_VI(w->periods->of[i].from_ms), err));
        CS_TRY(add_value(w, " AND at_ms<?)", CS_VI(w->periods->of[i].to_ms), err));
    }
    CS_TRY(add_sql(w, ")", err));
    CS_TRY(has_other_filters(w, err));
    return add_value(w, " ORDER BY at_ms DESC, request DESC LIMIT ?)", CS_VI(w->q->limit), err);
}

/* Only ids that begin with their time can exceed the limit, so it keeps the newest. */
static enum cs_rc add_id_matches(struct sql_builder *w, struct cs_err *err)
{
    if (w->q->text->id_prefix[0] == '\0')
        return CS_OK;
    CS_TRY(add_value(w,
                     " UNION (SELECT submitted_at_ms, request_id FROM requests FORCE INDEX "
                     "(PRIMARY) WHERE request_id LIKE CONCAT(?,'%')",
                     CS_VT(w->q->text->id_prefix), err));
    CS_TRY(add_value(w, " AND organization_id=?", CS_VT(w->q->organization), err));
    CS_TRY(has_other_filters(w, err));
    return add_value(w, " ORDER BY request_id DESC LIMIT ?)", CS_VI(MAX_ID_MATCHES), err);
}

/* Builds a query that reads the texts of w->periods. */
static enum cs_rc write_by_text(struct sql_builder *w, struct cs_err *err)
{
    CS_TRY(add_sql(w, "SELECT r.record, r.submitted_at_ms, r.request_id FROM (", err));
    CS_TRY(add_text_matches(w, err));
    CS_TRY(add_id_matches(w, err));
    CS_TRY(newest(w, w->q->limit, err));
    return add_sql(w,
                   " p STRAIGHT_JOIN requests r ON r.request_id=p.request_id ORDER BY "
                   "p.submitted_at_ms DESC, p.request_id DESC",
                   err);
}

/* --- requests signed since a given time ------------------------------------------------------- */

/* Starts a range of an index that is ordered by finish time. 'key' has one placeholder. */
static enum cs_rc signed_of(struct sql_builder *w, const char *index, const char *key,
                            struct cs_value v, struct cs_err *err)
{
    const struct list_query *q = w->q;
    CS_TRY(add_sql(w, w->begun ? " UNION ALL " : "", err));
    w->begun = true;
    CS_TRY(add_sql(w, "(SELECT finished_at_ms, request_id FROM requests ", err));
    CS_TRY(add_sql(w, index, err));
    CS_TRY(add_sql(w, " WHERE ", err));
    CS_TRY(add_value(w, key, v, err));
    CS_TRY(add_value(w, " AND finished_at_ms>=?", CS_VI(q->signed_ms), err));
    if (q->before.at_ms != INT64_MAX) {
        CS_TRY(add_value(w, " AND (finished_at_ms<?", CS_VI(q->before.at_ms), err));
        CS_TRY(add_value(w, " OR (finished_at_ms=?", CS_VI(q->before.at_ms), err));
        CS_TRY(add_value(w, " AND request_id<?))", CS_VT(q->before.id), err));
    }
    CS_TRY(add_value(w, " AND state=?", CS_VI(CS__EVENTS__STATE__STATE_COMPLETED), err));
    if (q->since_ms != 0)
        CS_TRY(add_value(w, " AND submitted_at_ms>=?", CS_VI(q->since_ms), err));
    if (q->until_ms != 0)
        CS_TRY(add_value(w, " AND submitted_at_ms<=?", CS_VI(q->until_ms), err));
    return CS_OK;
}

static enum cs_rc signed_rest(struct sql_builder *w, struct cs_err *err)
{
    CS_TRY(has_words(w, err));
    CS_TRY(is_listed(w, err));
    return add_value(w, " ORDER BY finished_at_ms DESC, request_id DESC LIMIT ?)",
                     CS_VI(w->q->limit), err);
}

static int64_t count_revisions(const struct list_query *q)
{
    int64_t n = 0;
    for (size_t i = 0; i < q->n_revisions; i++)
        n += q->revisions[i].last - q->revisions[i].first + 1;
    return n;
}

static enum cs_rc each_revision(struct sql_builder *w, struct cs_err *err)
{
    for (size_t i = 0; i < w->q->n_revisions; i++) {
        const struct list_query_revisions *r = &w->q->revisions[i];
        for (int64_t k = r->first; k <= r->last; k++) {
            CS_TRY(signed_of(w, "FORCE INDEX (by_end)", "policy_id=?", CS_VT(r->policy), err));
            CS_TRY(add_value(w, " AND policy_revision=?", CS_VI(k), err));
            CS_TRY(signed_rest(w, err));
        }
    }
    return CS_OK;
}

/* A few revisions may account for a small share of all requests, so each gets its own range. */
static enum cs_rc write_signed(struct sql_builder *w, struct cs_err *err)
{
    const struct list_query *q = w->q;
    const int64_t revisions = count_revisions(q);
    CS_TRY(add_sql(w, "SELECT r.record, r.finished_at_ms, r.request_id FROM (", err));
    if (q->migrated && revisions > 0 && revisions <= MAX_SIGNED) {
        CS_TRY(each_revision(w, err));
    } else {
        CS_TRY(signed_of(w, w->by_signed ? "FORCE INDEX (by_signed)" : "", "organization_id=?",
                         CS_VT(q->organization), err));
        CS_TRY(has_revisions(w, err));
        CS_TRY(signed_rest(w, err));
    }
    CS_TRY(add_value(w, " ORDER BY finished_at_ms DESC, request_id DESC LIMIT ?", CS_VI(q->limit),
                     err));
    CS_TRY(add_value(w, ") p JOIN requests r ON r.request_id=p.request_id AND r.organization_id=?",
                     CS_VT(q->organization), err));
    return add_sql(w, " ORDER BY p.finished_at_ms DESC, p.request_id DESC", err);
}

typedef enum cs_rc writer(struct sql_builder *w, struct cs_err *err);

/* The connection, the query, and the arena for the result. */
struct query_context {
    struct cs_db *db;
    const struct list_query *q;
    struct cs_arena *a;
    const char *found_by;
    bool among_recent;
    bool by_signed;
    const struct text_periods *periods;
};

static enum cs_rc run_query(const struct query_context *k, struct heads heads, writer *write,
                            struct cs_rows *out, struct cs_err *err)
{
    CS_AUTO_BUF sql = CS_BUF_INIT(MAX_BYTES);
    CS_AUTO_BUF values = CS_BUF_INIT(MAX_BYTES);
    struct sql_builder w = {.q = k->q,
                            .heads = heads,
                            .sql = &sql,
                            .values = &values,
                            .found_by = k->found_by,
                            .among_recent = k->among_recent,
                            .by_signed = k->by_signed,
                            .periods = k->periods};
    CS_TRY(write(&w, err));
    const char *statement = cs_buf_cstr(&sql);
    const void *v = values.ptr;
    if (statement == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    const enum cs_rc rc =
        cs_db_query(k->db, statement, v, values.len / sizeof(struct cs_value), k->a, out, err);
    cs_db_forget(k->db, statement);
    return rc;
}

/* --- choosing the ranges ---------------------------------------------------------------------- */

/* Queries the newest request's time per policy, or per policy and state. The index yields these
 * without a scan. */
static enum cs_rc write_heads(struct sql_builder *w, struct cs_err *err)
{
    const struct list_query *q = w->q;
    for (size_t i = 0; i < q->policies.n; i += MAX_IDS) {
        const size_t left = q->policies.n - i;
        const struct list_query_ids some = {q->policies.of + i, left < MAX_IDS ? left : MAX_IDS};
        CS_TRY(add_sql(w, i == 0 ? "SELECT policy_id, " : " UNION ALL SELECT policy_id, ", err));
        CS_TRY(add_sql(w,
                       q->states == 0
                           ? "0, MAX(submitted_at_ms) FROM requests FORCE INDEX (by_policy) WHERE "
                           : "state, MAX(submitted_at_ms) FROM requests FORCE INDEX "
                             "(by_policy_state) WHERE ",
                       err));
        CS_TRY(in_ids(w, "policy_id", some, err));
        CS_TRY(add_value(w, " AND submitted_at_ms<=?", CS_VI(q->before.at_ms), err));
        CS_TRY(add_sql(w, q->states == 0 ? "" : " AND state IN (0", err));
        for (int s = 0; q->states != 0 && s < 32; s++) {
            if (is_wanted(q, s))
                CS_TRY(add_value(w, ",?", CS_VI(s), err));
        }
        CS_TRY(add_sql(w, q->states == 0 ? " GROUP BY policy_id" : ") GROUP BY policy_id, state",
                       err));
    }
    return CS_OK;
}

static int by_newest(const void *a, const void *b)
{
    const int64_t x = ((const struct head *)a)->newest_ms;
    const int64_t y = ((const struct head *)b)->newest_ms;
    return x > y ? -1 : x < y;
}

/* Returns how many ranges can contribute to the page: one per row, plus any that tie with the
 * last. A range whose newest row has the cursor's time does not count toward the limit, because
 * the previous page may have consumed it. */
static size_t count_newest(const struct heads *all, const struct list_query *q)
{
    size_t n = 0;
    size_t sure = 0;
    while (n < all->n &&
           (sure < (size_t)q->limit ||
            (all->of[n].newest_ms == all->of[n - 1].newest_ms && CS_GUARD("gateway-list-ties"))))
        sure += all->of[n++].newest_ms < q->before.at_ms;
    return n;
}

static enum cs_rc find_heads(const struct query_context *k, struct heads *out, struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(run_query(k, (struct heads){0}, write_heads, &rows, err));
    out->of = cs_arena_alloc(k->a, (rows.rows + 1) * sizeof(*out->of));
    if (out->of == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    for (; out->n < rows.rows; out->n++)
        out->of[out->n] = (struct head){.policy = cs_cell_text(&rows, out->n, 0),
                                        .state = (int)cs_cell_int(&rows, out->n, 1),
                                        .newest_ms = cs_cell_int(&rows, out->n, 2)};
    qsort(out->of, out->n, sizeof(*out->of), by_newest);
    out->n = count_newest(out, k->q);
    return CS_OK;
}

/* With few policies, every policy gets a range. */
static enum cs_rc all_heads(const struct query_context *k, struct heads *out, struct cs_err *err)
{
    const struct list_query *q = k->q;
    out->of = cs_arena_alloc(k->a, (MAX_RANGES + 1) * sizeof(*out->of));
    if (out->of == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    for (size_t i = 0; i < q->policies.n; i++) {
        if (q->states == 0)
            out->of[out->n++] = (struct head){.policy = q->policies.of[i]};
        for (int s = 0; q->states != 0 && s < 32; s++) {
            if (is_wanted(q, s))
                out->of[out->n++] = (struct head){.policy = q->policies.of[i], .state = s};
        }
    }
    return CS_OK;
}

/* A user who sees many policies usually fills the page from the newest requests overall. That
 * shortcut needs at most one state, because the newest requests of different states reach back
 * to different times. */
static enum cs_rc read_many(const struct query_context *k, struct cs_rows *out, struct cs_err *err)
{
    struct heads heads = {0};
    if (count_states(k->q) == 1)
        CS_TRY(run_query(k, heads, write_page, out, err));
    if (out->rows == (size_t)k->q->limit)
        return CS_OK;
    CS_TRY(find_heads(k, &heads, err));
    if (heads.n == 0 && k->q->submitter == NULL)
        return CS_OK; /* these policies have no requests */
    return run_query(k, heads, write_page, out, err);
}

/* Sets k->found_by to the term that the fewest files have, if at most 'most' have it. */
static enum cs_rc find_rarest_term(struct query_context *k, int64_t most, struct cs_err *err)
{
    int64_t fewest = most + 1;
    for (size_t i = 0; i < k->q->words.n; i++) {
        struct cs_rows rows;
        const struct cs_value v[] = {CS_VT(k->q->organization), CS_VT(k->q->words.of[i]),
                                     CS_VI(most + 1)};
        CS_TRY(cs_db_query(k->db,
                           "SELECT COUNT(*) FROM (SELECT 1 FROM request_words FORCE INDEX "
                           "(by_word) WHERE organization=? AND word LIKE CONCAT(?,'%') LIMIT ?) n",
                           v, 3, k->a, &rows, err));
        if (cs_cell_int(&rows, 0, 0) >= fewest)
            continue;
        fewest = cs_cell_int(&rows, 0, 0);
        k->found_by = k->q->words.of[i];
    }
    return CS_OK;
}

/* A rare term drives the query. Common terms usually fill the page from the newest requests.
 * Failing that, the rarest term drives it after all, or the whole list is scanned if even that
 * term is very common. */
static enum cs_rc read_by_terms(struct query_context *k, struct cs_rows *out, struct cs_err *err)
{
    struct heads heads = {0};
    const enum cs_rc rc = find_rarest_term(k, RARE_TERM, err);
    if (rc == CS_INVALID)
        return cs_err_set(err, CS_INVALID,
                          "the database schema does not support searching by name yet; run "
                          "'countersign-migrate up' and 'countersign-migrate grants'");
    CS_TRY(rc);
    const bool plain = k->q->migrated && k->q->sha256 == NULL && k->q->by == NULL;
    if (k->found_by == NULL && plain && count_states(k->q) == 1) {
        k->among_recent = true;
        CS_TRY(run_query(k, heads, write_page, out, err));
        k->among_recent = false;
        if (out->rows == (size_t)k->q->limit)
            return CS_OK;
    }
    if (k->found_by == NULL)
        CS_TRY(find_rarest_term(k, COMMON_TERM, err));
    if (k->found_by != NULL)
        return run_query(k, heads, write_by_term, out, err);
    if (!k->q->whole && k->q->policies.n * (size_t)count_states(k->q) <= MAX_RANGES)
        CS_TRY(all_heads(k, &heads, err));
    return run_query(k, heads, write_page, out, err);
}

/* Reads the page from the periods of the query's rarest fragment. Sets *done to false instead if
 * every fragment has more than 'max_entries' index entries. */
static enum cs_rc read_periods(const struct query_context *asked, int64_t max_entries,
                               struct cs_rows *out, bool *done, struct cs_err *err)
{
    const struct text_probe probe = {asked->q->organization, asked->q->text, max_entries};
    struct text_periods periods;
    struct query_context k = *asked;
    CS_TRY(text_index_periods(k.db, &probe, k.a, &periods, err));
    *done = periods.known;
    k.periods = &periods;
    return *done ? run_query(&k, (struct heads){0}, write_by_text, out, err) : CS_OK;
}

/* Reads the page from all texts that were submitted at or after from_ms. */
static enum cs_rc read_texts_from(const struct query_context *asked, int64_t from_ms,
                                  struct cs_rows *out, struct cs_err *err)
{
    struct text_period period = {from_ms, INT64_MAX};
    const struct text_periods periods = {.known = true, .of = &period, .n = 1};
    struct query_context k = *asked;
    k.periods = &periods;
    return run_query(&k, (struct heads){0}, write_by_text, out, err);
}

/* A rare fragment drives the query. A common text usually fills the page from the newest texts.
 * Failing that, the other filters drive the query if they are selective. */
static enum cs_rc read_by_text(const struct query_context *k, struct cs_rows *out,
                               struct cs_err *err)
{
    const struct list_query *q = k->q;
    const bool few_policies = !q->whole && q->policies.n * (size_t)count_states(q) <= MAX_RANGES;
    struct heads heads = {0};
    int64_t from_ms = 0;
    bool done = false;
    CS_TRY(read_periods(k, RARE_FRAGMENT, out, &done, err));
    if (done)
        return CS_OK;
    CS_TRY(text_index_recent(k->db, q->organization, q->before.at_ms, k->a, &from_ms, err));
    CS_TRY(read_texts_from(k, from_ms, out, err));
    /* A request that matches by its id can be older than the texts that were read. */
    if (from_ms <= q->since_ms ||
        (out->rows == (size_t)q->limit && cs_cell_int(out, out->rows - 1, 1) >= from_ms))
        return CS_OK;
    if (few_policies)
        CS_TRY(all_heads(k, &heads, err));
    if (few_policies || q->by != NULL || q->sha256 != NULL ||
        !is_wanted(q, CS__EVENTS__STATE__STATE_COMPLETED))
        return run_query(k, heads, write_page, out, err);
    CS_TRY(read_periods(k, COMMON_FRAGMENT, out, &done, err));
    return done ? CS_OK : read_texts_from(k, 0, out, err);
}

static enum cs_rc write_revisions(struct sql_builder *w, struct cs_err *err)
{
    CS_TRY(add_sql(w, "SELECT policy_id, policy_revision FROM requests FORCE INDEX (by_end) WHERE ",
                   err));
    CS_TRY(in_ids(w, "policy_id", w->q->policies, err));
    return add_sql(w, " GROUP BY policy_id, policy_revision", err);
}

/* Restricts 'q' to the revisions under which its policies have requests, which the index yields
 * without a scan. If there are too many, 'q' is unchanged. */
static enum cs_rc find_revisions(const struct query_context *k, struct list_query *q,
                                 struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(run_query(k, (struct heads){0}, write_revisions, &rows, err));
    struct list_query_revisions *list = cs_arena_alloc(k->a, (rows.rows + 1) * sizeof(*list));
    if (list == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    for (size_t i = 0; i < rows.rows; i++)
        list[i] = (struct list_query_revisions){.policy = cs_cell_text(&rows, i, 0),
                                                .first = cs_cell_int(&rows, i, 1),
                                                .last = cs_cell_int(&rows, i, 1)};
    if (rows.rows > MAX_SIGNED)
        return CS_OK;
    q->revisions = list;
    q->n_revisions = rows.rows;
    return CS_OK;
}

static enum cs_rc read_signed(const struct query_context *asked, struct cs_rows *out,
                              struct cs_err *err)
{
    struct query_context k = *asked;
    const struct heads heads = {0};
    struct list_query q = *k.q;
    if (!is_wanted(&q, CS__EVENTS__STATE__STATE_COMPLETED))
        return CS_OK;
    if (q.migrated && !q.whole && q.submitter == NULL && q.revisions == NULL &&
        q.policies.n <= MAX_SIGNED)
        CS_TRY(find_revisions(&k, &q, err));
    if (q.revisions != NULL && q.n_revisions == 0)
        return CS_OK; /* no revision matches */
    CS_TRY(cs_schema_has(k.db, CS_FEATURE_SIGNED_INDEX, k.a, &k.by_signed, err));
    k.q = &q;
    return run_query(&k, heads, write_signed, out, err);
}

enum cs_rc list_query_run(struct cs_db *db, const struct list_query *q, struct cs_arena *a,
                          struct cs_rows *out, struct cs_err *err)
{
    struct query_context k = {.db = db, .q = q, .a = a};
    struct heads heads = {0};
    *out = (struct cs_rows){0};
    if (!q->whole && q->policies.n == 0 && q->submitter == NULL)
        return CS_OK;
    if (q->signed_ms != 0)
        return read_signed(&k, out, err);
    if (q->text != NULL)
        return read_by_text(&k, out, err);
    if (q->words.n > 0)
        return read_by_terms(&k, out, err);
    if (q->whole || !q->migrated || q->sha256 != NULL || q->by != NULL)
        return run_query(&k, heads, write_page, out, err);
    if (q->policies.n * (size_t)count_states(q) > MAX_RANGES)
        return q->revisions != NULL ? run_query(&k, heads, write_page, out, err)
                                    : read_many(&k, out, err);
    CS_TRY(all_heads(&k, &heads, err));
    return run_query(&k, heads, write_page, out, err);
}
