/* Contains the SQL for the activity trail; see rows.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "rows.h"

#include "store/schema.h"

#define COLUMNS                                                                                    \
    "event_id, organization_id, at_ms, last_at_ms, occurrences, type, action, detail, "            \
    "subject_id, actor_id, credential, client, policy_id, certificate_id, pending, publish_at_ms"
#define INSERT                                                                                     \
    "INSERT INTO activity(" COLUMNS ", quota_id, quota_slot, series_id) "                          \
    "VALUES(?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)"
#define LIST(index, column)                                                                        \
    "SELECT " COLUMNS " FROM activity FORCE INDEX (" index ") WHERE " column                       \
    "=? AND at_ms>=? AND at_ms<=? AND (at_ms<? OR event_id<?) AND organization_id=? AND "          \
    "(? >> type & 1)=1 AND ? IN ('', actor_id) AND (? OR policy_id='' OR actor_id=? OR "           \
    "FIND_IN_SET(policy_id, ?)) ORDER BY at_ms DESC, event_id DESC LIMIT ?"

enum cs_rc activity_rows_available(struct gateway *g, struct cs_db *db, struct cs_arena *a,
                                   bool *out, struct cs_err *err)
{
    *out = atomic_load(&g->activity.migrated);
    if (*out)
        return CS_OK;
    CS_TRY(cs_schema_has(db, CS_FEATURE_ACTIVITY, a, out, err));
    atomic_store(&g->activity.migrated, *out);
    return CS_OK;
}

static struct cs_value text_value(const char *text)
{
    return CS_VT(text == NULL ? "" : text);
}

enum cs_rc activity_rows_insert(struct cs_db *db, const struct activity_row *row,
                                struct cs_err *err)
{
    const struct activity_row *r = row;
    const bool pending = r->publish_at_ms != 0;
    const bool limited = r->quota_id != NULL;
    return cs_query_exec(
        db,
        CS_QUERY(INSERT, CS_VT(r->event_id), text_value(r->organization_id), CS_VI(r->at_ms),
                 CS_VI(r->at_ms), CS_VI(1), CS_VI(r->type), CS_VT(r->action), text_value(r->detail),
                 text_value(r->subject_id), text_value(r->actor_id), text_value(r->credential),
                 text_value(r->client), text_value(r->policy_id), text_value(r->certificate_id),
                 pending ? CS_VB(r->pending) : CS_VNULL,
                 pending ? CS_VI(r->publish_at_ms) : CS_VNULL,
                 limited ? CS_VT(r->quota_id) : CS_VNULL, limited ? CS_VI(r->quota_slot) : CS_VNULL,
                 limited ? CS_VT(r->series_id) : CS_VNULL),
        err);
}

/* ON DUPLICATE KEY UPDATE would need the UPDATE grant for every column. */
enum cs_rc activity_rows_count(struct cs_db *db, const struct activity_row *row, struct cs_err *err)
{
    const enum cs_rc rc = activity_rows_insert(db, row, err);
    if (rc != CS_EXISTS)
        return rc;
    return cs_query_exec(db,
                         CS_QUERY("UPDATE activity SET occurrences=occurrences+1, "
                                  "last_at_ms=GREATEST(last_at_ms, ?) WHERE event_id=? AND "
                                  "pending IS NOT NULL",
                                  CS_VI(row->at_ms), CS_VT(row->event_id)),
                         err);
}

enum cs_rc activity_rows_usage(struct cs_db *db, const struct activity_row *row, struct cs_arena *a,
                               struct activity_usage *out, struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_query_rows(
        db,
        CS_QUERY("SELECT COUNT(IF(series_id=?, 1, NULL)), COUNT(*) FROM activity WHERE quota_id=?",
                 CS_VT(row->series_id), CS_VT(row->quota_id)),
        a, &rows, err));
    *out = (struct activity_usage){.in_series = (unsigned)cs_cell_int(&rows, 0, 0),
                                   .in_quota = (unsigned)cs_cell_int(&rows, 0, 1)};
    return CS_OK;
}

static enum cs_rc read_rows(struct cs_db *db, struct cs_query q, struct cs_arena *a,
                            struct activity_rows *out, struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_query_rows(db, q, a, &rows, err));
    struct activity_row *of = cs_rows_array(&rows, sizeof(*of), a, err);
    if (of == NULL)
        return CS_NOMEM;
    for (size_t i = 0; i < rows.rows; i++)
        of[i] = (struct activity_row){
            .event_id = cs_cell_text(&rows, i, 0),
            .organization_id = cs_cell_text(&rows, i, 1),
            .at_ms = cs_cell_int(&rows, i, 2),
            .last_at_ms = cs_cell_int(&rows, i, 3),
            .occurrences = cs_cell_int(&rows, i, 4),
            .type = (enum cs_activity_type)(cs_cell_int(&rows, i, 5) % CS_ACTIVITY_TYPES),
            .action = cs_cell_text(&rows, i, 6),
            .detail = cs_cell_text(&rows, i, 7),
            .subject_id = cs_cell_text(&rows, i, 8),
            .actor_id = cs_cell_text(&rows, i, 9),
            .credential = cs_cell_text(&rows, i, 10),
            .client = cs_cell_text(&rows, i, 11),
            .policy_id = cs_cell_text(&rows, i, 12),
            .certificate_id = cs_cell_text(&rows, i, 13),
            .pending = cs_cell(&rows, i, 14),
            .publish_at_ms = cs_cell_int(&rows, i, 15)};
    *out = (struct activity_rows){.of = of, .n = rows.rows};
    return CS_OK;
}

enum cs_rc activity_rows_due(struct cs_db *db, int64_t now_ms, struct cs_arena *a,
                             struct activity_rows *out, struct cs_err *err)
{
    return read_rows(db,
                     CS_QUERY("SELECT " COLUMNS " FROM activity WHERE publish_at_ms<=? ORDER BY "
                              "publish_at_ms LIMIT ?",
                              CS_VI(now_ms), CS_VI(ACTIVITY_DUE_ROWS)),
                     a, out, err);
}

enum cs_rc activity_rows_claim(struct cs_db *db, const struct activity_row *row, int64_t until_ms,
                               bool *claimed, struct cs_err *err)
{
    uint64_t changed = 0;
    const struct cs_value v[] = {CS_VI(until_ms), CS_VT(row->event_id), CS_VI(row->publish_at_ms)};
    CS_TRY(cs_db_exec(db,
                      "UPDATE activity SET publish_at_ms=? WHERE event_id=? AND publish_at_ms=?", v,
                      3, &changed, err));
    *claimed = changed == 1;
    return CS_OK;
}

enum cs_rc activity_rows_published(struct cs_db *db, const struct activity_row *row,
                                   struct cs_err *err)
{
    return cs_query_exec(db,
                         CS_QUERY("UPDATE activity SET publish_at_ms=NULL, pending=NULL, "
                                  "occurrences=?, last_at_ms=? WHERE event_id=?",
                                  CS_VI(row->occurrences), CS_VI(row->last_at_ms),
                                  CS_VT(row->event_id)),
                         err);
}

enum cs_rc activity_rows_list(struct cs_db *db, const struct activity_filter *filter,
                              struct cs_arena *a, struct activity_rows *out, struct cs_err *err)
{
    static const char *const statements[] = {
        [ACTIVITY_BY_ORGANIZATION] = LIST("by_time", "organization_id"),
        [ACTIVITY_BY_SUBJECT] = LIST("by_subject", "subject_id"),
        [ACTIVITY_BY_ACTOR] = LIST("by_actor", "actor_id"),
        [ACTIVITY_BY_POLICY] = LIST("by_policy", "policy_id"),
        [ACTIVITY_BY_CERTIFICATE] = LIST("by_certificate", "certificate_id")};
    const struct activity_filter *f = filter;
    return read_rows(db,
                     CS_QUERY(statements[f->column], CS_VT(f->value), CS_VI(f->from_ms),
                              CS_VI(f->before.at_ms), CS_VI(f->before.at_ms), CS_VT(f->before.id),
                              CS_VT(f->organization_id), CS_VI(f->types), CS_VT(f->actor_id),
                              CS_VI(f->policies == NULL), CS_VT(f->reader_id),
                              text_value(f->policies), CS_VI(f->limit)),
                     a, out, err);
}

enum cs_rc activity_rows_last_sign_in(struct cs_db *db, const char *user_id, struct cs_arena *a,
                                      int64_t *out, struct cs_err *err)
{
    return cs_query_number(
        db,
        CS_QUERY("SELECT MAX(last_at_ms) FROM activity WHERE subject_id=? AND action=?",
                 CS_VT(user_id), CS_VT(cs_action_info(CS_ACTION_SIGN_IN)->name)),
        a, out, err);
}

enum cs_rc activity_rows_erase_user(struct cs_db *db, const char *user_id, struct cs_err *err)
{
    const enum cs_rc rc = cs_query_exec(
        db,
        CS_QUERY("UPDATE activity SET client='' WHERE actor_id=? OR (subject_id=? AND actor_id='')",
                 CS_VT(user_id), CS_VT(user_id)),
        err);
    return rc == CS_INVALID || rc == CS_DENIED ? CS_OK : rc;
}

enum cs_rc activity_rows_offset(struct cs_db *db, int partition, struct cs_arena *a, int64_t *out,
                                struct cs_err *err)
{
    return cs_query_number(
        db,
        CS_QUERY("SELECT next_offset FROM activity_offsets WHERE partition_no=?", CS_VI(partition)),
        a, out, err);
}

enum cs_rc activity_rows_save_offset(struct cs_db *db, int partition, int64_t next,
                                     struct cs_err *err)
{
    return cs_query_exec(db,
                         CS_QUERY("INSERT INTO activity_offsets(partition_no, next_offset) "
                                  "VALUES(?,?) ON DUPLICATE KEY UPDATE "
                                  "next_offset=VALUES(next_offset)",
                                  CS_VI(partition), CS_VI(next)),
                         err);
}
