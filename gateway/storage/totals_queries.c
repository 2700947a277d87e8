/* Holds the SQL for the dashboard's totals; see totals_queries.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "totals_queries.h"

#include "store/query.h"

enum { KEY_COLUMNS = 5, COLUMNS = KEY_COLUMNS + TOTALS, MAX_SQL_BYTES = 1 << 20 };

/* The values of the column 'span'. */
enum span { SPAN_ORGANIZATION_DAY = 0, SPAN_HOUR = 1, SPAN_DAY = 24 };

#define INSERT_TOTALS                                                                              \
    "INSERT INTO request_totals(organization_id, span, first_hour, certificate_id, policy_id, "    \
    "completed, failed, denied, canceled, approved_0, approved_1, approved_2, approved_3, "        \
    "approved_4, approval_ms) "
#define SUMS                                                                                       \
    "SUM(completed), SUM(failed), SUM(denied), SUM(canceled), SUM(approved_0), SUM(approved_1), "  \
    "SUM(approved_2), SUM(approved_3), SUM(approved_4), SUM(approval_ms)"

#define SELECT_DAYS(span)                                                                          \
    "SELECT first_hour, certificate_id, " SUMS                                                     \
    " FROM request_totals WHERE organization_id=? AND span=" span " AND first_hour>=?"

static void bind_row(struct cs_value *v, const char *organization, enum span span,
                     const struct totals_row *row)
{
    v[0] = CS_VT(organization);
    v[1] = CS_VI(span);
    v[2] = CS_VI(span == SPAN_HOUR ? row->hour : row->hour - row->hour % DAY_HOURS);
    v[3] = CS_VT(row->certificate_id);
    v[4] = CS_VT(span == SPAN_ORGANIZATION_DAY ? "" : row->policy_id);
    for (size_t i = 0; i < TOTALS; i++)
        v[KEY_COLUMNS + i] = CS_VI(row->totals.of[i]);
}

enum cs_rc totals_query_add(struct cs_db *db, const char *organization,
                            const struct totals_row *rows, size_t n, struct cs_arena *a,
                            struct cs_err *err)
{
    static const char sql[] = INSERT_TOTALS
        "VALUES(?,?,?,?,?,?,?,?,?,?,?,?,?,?,?) ON DUPLICATE KEY UPDATE "
        "completed=completed+VALUES(completed), failed=failed+VALUES(failed), "
        "denied=denied+VALUES(denied), canceled=canceled+VALUES(canceled), "
        "approved_0=approved_0+VALUES(approved_0), approved_1=approved_1+VALUES(approved_1), "
        "approved_2=approved_2+VALUES(approved_2), approved_3=approved_3+VALUES(approved_3), "
        "approved_4=approved_4+VALUES(approved_4), approval_ms=approval_ms+VALUES(approval_ms)";
    struct cs_value *v = cs_arena_alloc(a, (3 * n * COLUMNS + 1) * sizeof(*v));
    if (v == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n; i++) {
        bind_row(v + i * COLUMNS, organization, SPAN_HOUR, &rows[i]);
        bind_row(v + (n + i) * COLUMNS, organization, SPAN_DAY, &rows[i]);
        bind_row(v + (2 * n + i) * COLUMNS, organization, SPAN_ORGANIZATION_DAY, &rows[i]);
    }
    const struct cs_table table = {v, 3 * n, COLUMNS};
    return cs_db_exec_rows(db, sql, &table, NULL, err);
}

enum cs_rc totals_query_delete_hour(struct cs_db *db, const char *organization, int64_t hour,
                                    struct cs_err *err)
{
    static const char delete_rows[] =
        "DELETE FROM request_totals WHERE organization_id=? AND span=? AND first_hour=?";
    static const char sum_hours[] = INSERT_TOTALS
        "SELECT organization_id, ?, ?, certificate_id, IF(?, policy_id, '') AS policy, " SUMS
        " FROM request_totals WHERE organization_id=? AND span=1 AND first_hour BETWEEN ? AND ? "
        "GROUP BY certificate_id, policy";
    static const enum span days[] = {SPAN_DAY, SPAN_ORGANIZATION_DAY};
    const struct cs_value id = CS_VT(organization);
    const int64_t day = hour - hour % DAY_HOURS;
    CS_TRY(cs_query_exec(db, CS_QUERY(delete_rows, id, CS_VI(SPAN_HOUR), CS_VI(hour)), err));
    for (size_t i = 0; i < sizeof(days) / sizeof(days[0]); i++) {
        CS_TRY(cs_query_exec(db, CS_QUERY(delete_rows, id, CS_VI(days[i]), CS_VI(day)), err));
        CS_TRY(cs_query_exec(db,
                             CS_QUERY(sum_hours, CS_VI(days[i]), CS_VI(day),
                                      CS_VI(days[i] == SPAN_DAY), id, CS_VI(day),
                                      CS_VI(day + DAY_HOURS - 1)),
                             err));
    }
    return CS_OK;
}

/* A statement whose 'select' part has placeholders for the organization and for 'value'. */
struct filtered_query {
    const struct totals_filter *filter;
    const char *select;
    int64_t value;
    const char *rest; /* follows the condition on policies */
};

static enum cs_rc run_filtered(struct cs_db *db, const struct filtered_query *q, struct cs_arena *a,
                               struct cs_rows *out, struct cs_err *err)
{
    CS_AUTO_BUF sql = CS_BUF_INIT(MAX_SQL_BYTES);
    const size_t n = q->filter->whole ? 0 : q->filter->policies.n;
    struct cs_value *v = cs_arena_alloc(a, (n + 2) * sizeof(*v));
    if (v == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    v[0] = CS_VT(q->filter->organization);
    v[1] = CS_VI(q->value);
    CS_TRY(cs_buf_add_str(&sql, q->select, err));
    CS_TRY(cs_buf_add_str(&sql, q->filter->whole ? " AND (TRUE" : " AND policy_id IN ('-'", err));
    for (size_t i = 0; i < n; i++) {
        CS_TRY(cs_buf_add_str(&sql, ",?", err));
        v[2 + i] = CS_VT(q->filter->policies.of[i]);
    }
    CS_TRY(cs_buf_add_str(&sql, ")", err));
    CS_TRY(cs_buf_add_str(&sql, q->rest, err));
    const char *statement = cs_buf_cstr(&sql);
    if (statement == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = cs_db_query(db, statement, v, n + 2, a, out, err);
    cs_db_forget(db, statement);
    return rc;
}

enum cs_rc totals_query_days(struct cs_db *db, const struct totals_filter *filter,
                             struct cs_arena *a, struct totals_rows *out, struct cs_err *err)
{
    const struct filtered_query q = {.filter = filter,
                                     .select = filter->whole ? SELECT_DAYS("0") : SELECT_DAYS("24"),
                                     .value = filter->first_hour,
                                     .rest = " GROUP BY first_hour, certificate_id"};
    struct cs_rows rows;
    CS_TRY(run_filtered(db, &q, a, &rows, err));
    struct totals_row *list = cs_rows_array(&rows, sizeof(*list), a, err);
    if (list == NULL)
        return CS_NOMEM;
    for (size_t i = 0; i < rows.rows; i++) {
        list[i] = (struct totals_row){.hour = cs_cell_int(&rows, i, 0),
                                      .certificate_id = cs_cell_text(&rows, i, 1)};
        for (size_t k = 0; k < TOTALS; k++)
            list[i].totals.of[k] = cs_cell_int(&rows, i, 2 + k);
    }
    *out = (struct totals_rows){list, rows.rows};
    return CS_OK;
}

enum cs_rc totals_query_pending(struct cs_db *db, const struct totals_filter *filter,
                                struct cs_arena *a, int64_t *out, struct cs_err *err)
{
    const struct filtered_query q = {
        .filter = filter,
        .select = "SELECT COUNT(*) FROM requests WHERE organization_id=? AND state=?",
        .value = CS__EVENTS__STATE__STATE_AWAITING_APPROVAL,
        .rest = ""};
    struct cs_rows rows;
    CS_TRY(run_filtered(db, &q, a, &rows, err));
    *out = cs_cell_int(&rows, 0, 0);
    return CS_OK;
}

enum cs_rc totals_query_has_signed(struct cs_db *db, const char *organization, struct cs_arena *a,
                                   bool *out, struct cs_err *err)
{
    return cs_query_exists(
        db,
        CS_QUERY("SELECT 1 FROM requests WHERE organization_id=? AND state=? LIMIT 1",
                 CS_VT(organization), CS_VI(CS__EVENTS__STATE__STATE_COMPLETED)),
        a, out, err);
}
