/* Contains the notifier's SQL for the table 'config_revisions'; see revision_rows.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "revision_rows.h"

#include "base/str.h"

#define COLUMNS                                                                                    \
    "c.entity_id, c.organization_id, c.parent_id, c.event_id, c.kind, c.revision, "                \
    "c.created_at_ms, c.deleted, c.body"
#define SELECT_ROWS "SELECT " COLUMNS ", c.envelope FROM config_revisions c WHERE "
#define SELECT_BODIES                                                                              \
    "SELECT body FROM config_revisions WHERE organization_id=? AND kind=? AND is_head "

static enum cs_rc decode(const struct cs_rows *rows, struct cs_arena *a, struct revision_rows *out,
                         struct cs_err *err)
{
    struct revision_row *all = cs_arena_alloc(a, (rows->rows + 1) * sizeof(*all));
    if (all == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < rows->rows; i++)
        all[i] = (struct revision_row){.entity_id = cs_cell_text(rows, i, 0),
                                       .organization_id = cs_cell_text(rows, i, 1),
                                       .parent_id = cs_cell_text(rows, i, 2),
                                       .event_id = cs_cell_text(rows, i, 3),
                                       .kind = (Cs__Config__EntityKind)cs_cell_int(rows, i, 4),
                                       .revision = cs_cell_int(rows, i, 5),
                                       .created_at_ms = cs_cell_int(rows, i, 6),
                                       .deleted = cs_cell_int(rows, i, 7) != 0,
                                       .body = cs_cell(rows, i, 8),
                                       .envelope = cs_cell(rows, i, 9)};
    *out = (struct revision_rows){.at = all, .n = rows->rows};
    return CS_OK;
}

static enum cs_rc decode_first(const struct cs_rows *rows, struct cs_arena *a,
                               const struct revision_row **out, struct cs_err *err)
{
    struct revision_rows all = {0};
    CS_TRY(decode(rows, a, &all, err));
    *out = all.n == 0 ? NULL : all.at;
    return CS_OK;
}

/* A result with one column is already an array of its cells. */
static struct revision_blobs blobs_of(const struct cs_rows *rows)
{
    return (struct revision_blobs){.at = rows->cells, .n = rows->rows};
}

enum cs_rc revisions_head(struct cs_db *db, const char *entity_id, struct cs_arena *a,
                          const struct revision_row **out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(entity_id)};
    CS_TRY(cs_db_query(db, SELECT_ROWS "entity_id=? AND is_head", v, 1, a, &rows, err));
    return decode_first(&rows, a, out, err);
}

enum cs_rc revisions_previous(struct cs_db *db, const char *entity_id, uint64_t revision,
                              struct cs_arena *a, const struct revision_row **out,
                              struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(entity_id), CS_VI(revision)};
    CS_TRY(cs_db_query(
        db, SELECT_ROWS "entity_id=? AND revision<? AND NOT deleted ORDER BY revision DESC LIMIT 1",
        v, 2, a, &rows, err));
    return decode_first(&rows, a, out, err);
}

enum cs_rc revisions_current(struct cs_db *db, const char *organization_id,
                             Cs__Config__EntityKind kind, struct cs_arena *a,
                             struct revision_blobs *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(organization_id), CS_VI(kind)};
    CS_TRY(cs_db_query(db, SELECT_BODIES "AND NOT deleted ORDER BY slug", v, 2, a, &rows, err));
    *out = blobs_of(&rows);
    return CS_OK;
}

enum cs_rc revisions_current_and_deleted(struct cs_db *db, const char *organization_id,
                                         Cs__Config__EntityKind kind, struct cs_arena *a,
                                         struct revision_blobs *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(organization_id), CS_VI(kind)};
    CS_TRY(cs_db_query(db, SELECT_BODIES "ORDER BY deleted, slug", v, 2, a, &rows, err));
    *out = blobs_of(&rows);
    return CS_OK;
}

enum cs_rc revisions_current_everywhere(struct cs_db *db, Cs__Config__EntityKind kind,
                                        struct cs_arena *a, struct revision_rows *out,
                                        struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(kind)};
    CS_TRY(cs_db_query(db, SELECT_ROWS "is_head AND kind=? AND NOT deleted", v, 1, a, &rows, err));
    return decode(&rows, a, out, err);
}

enum cs_rc revisions_since(struct cs_db *db, Cs__Config__EntityKind kind, int64_t since_ms,
                           struct cs_arena *a, struct revision_rows *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(kind), CS_VI(since_ms), CS_VI(kind), CS_VI(since_ms),
                                 CS_VI(REVISIONS_CHANGES)};
    CS_TRY(cs_db_query(
        db,
        SELECT_ROWS
        "is_head AND kind=? AND created_at_ms>=? UNION ALL " SELECT_ROWS
        "is_head IS NULL AND kind=? AND created_at_ms>=? ORDER BY created_at_ms LIMIT ?",
        v, 5, a, &rows, err));
    return decode(&rows, a, out, err);
}

enum cs_rc revisions_unreported(struct cs_db *db, int64_t since_ms, struct cs_arena *a,
                                struct revision_rows *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(since_ms), CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN),
                                 CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE),
                                 CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY),
                                 CS_VI(REVISIONS_CHANGES)};
    /* The condition on is_head is always true. It lets the database use the index by_time. */
    CS_TRY(cs_db_query(db,
                       "SELECT " COLUMNS ", '' FROM config_revisions c LEFT JOIN notices n ON "
                       "n.notice_id=c.event_id WHERE (c.is_head=1 OR c.is_head IS NULL) AND "
                       "c.created_at_ms>=? AND c.kind IN (?,?,?) AND n.notice_id IS NULL ORDER BY "
                       "c.organization_id, c.created_at_ms, c.event_id LIMIT ?",
                       v, 5, a, &rows, err));
    return decode(&rows, a, out, err);
}

enum cs_rc revisions_by_event(struct cs_db *db, const char *event_id, struct cs_arena *a,
                              const struct revision_row **out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(event_id)};
    CS_TRY(cs_db_query(db, SELECT_ROWS "event_id=?", v, 1, a, &rows, err));
    return decode_first(&rows, a, out, err);
}

enum cs_rc revisions_policy_page(struct cs_db *db, struct policy_cursor *cursor, struct cs_arena *a,
                                 struct revision_rows *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value only = cursor->policy_id == NULL ? CS_VNULL : CS_VT(cursor->policy_id);
    const struct cs_value v[] = {CS_VT(cursor->organization_id),
                                 CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY),
                                 only,
                                 only,
                                 CS_VT(cursor->after),
                                 CS_VT(cursor->after),
                                 CS_VI(cursor->revision),
                                 CS_VI(REVISIONS_PAGE)};
    CS_TRY(cs_db_query(
        db,
        SELECT_ROWS
        "organization_id=? AND kind=? AND (? IS NULL OR entity_id=?) AND NOT deleted AND "
        "(entity_id>? OR (entity_id=? AND revision>?)) ORDER BY entity_id, revision LIMIT ?",
        v, 8, a, &rows, err));
    CS_TRY(decode(&rows, a, out, err));
    cursor->finished = out->n < REVISIONS_PAGE;
    if (out->n > 0) {
        cs_str_cut(cursor->after, sizeof(cursor->after), out->at[out->n - 1].entity_id);
        cursor->revision = out->at[out->n - 1].revision;
    }
    return CS_OK;
}

enum cs_rc revisions_freeze_history(struct cs_db *db, const char *freeze_id, int64_t revision,
                                    struct cs_arena *a, struct revision_blobs *out,
                                    struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(freeze_id), CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE),
                                 CS_VI(revision), CS_VI(REVISIONS_HISTORY)};
    CS_TRY(cs_db_query(db,
                       "SELECT envelope FROM config_revisions WHERE entity_id=? AND kind=? AND "
                       "revision<=? ORDER BY revision DESC LIMIT ?",
                       v, 4, a, &rows, err));
    *out = blobs_of(&rows);
    return CS_OK;
}

/* Joining by organization lets the index find the freezes, which are few per organization. */
enum cs_rc revisions_unprocessed_freezes(struct cs_db *db, int64_t since_ms, struct cs_arena *a,
                                         struct revision_rows *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE), CS_VI(since_ms),
                                 CS_VI(REVISIONS_PAGE)};
    CS_TRY(
        cs_db_query(db,
                    "SELECT " COLUMNS
                    ", c.envelope FROM (SELECT DISTINCT organization_id FROM config_revisions) o "
                    "JOIN config_revisions c ON c.organization_id=o.organization_id AND c.kind=? "
                    "LEFT JOIN notices n ON n.notice_id=c.event_id WHERE c.created_at_ms>=? AND "
                    "n.notice_id IS NULL ORDER BY c.created_at_ms, c.revision LIMIT ?",
                    v, 3, a, &rows, err));
    return decode(&rows, a, out, err);
}

enum cs_rc revisions_freezes_with_requests(struct cs_db *db, int64_t since_ms, struct cs_arena *a,
                                           struct revision_rows *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE), CS_VI(since_ms)};
    CS_TRY(cs_db_query(db,
                       "SELECT " COLUMNS
                       ", '' FROM (SELECT DISTINCT organization_id FROM requests WHERE state IN "
                       "(4, 5)) o JOIN config_revisions c ON c.organization_id=o.organization_id "
                       "AND c.kind=? AND c.is_head WHERE c.created_at_ms>=?",
                       v, 2, a, &rows, err));
    return decode(&rows, a, out, err);
}

enum cs_rc revisions_webhook(struct cs_db *db, const char *webhook_id, struct cs_arena *a,
                             struct webhook_row *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(webhook_id)};
    CS_TRY(cs_db_query(
        db,
        "SELECT c.envelope, s.authorization, s.secret FROM config_revisions c LEFT JOIN "
        "webhook_secrets s ON s.webhook_id=c.entity_id WHERE c.entity_id=? AND c.is_head",
        v, 1, a, &rows, err));
    *out = (struct webhook_row){.authorization = "", .secret = ""};
    if (rows.rows == 1)
        *out = (struct webhook_row){.found = true,
                                    .envelope = cs_cell(&rows, 0, 0),
                                    .authorization = cs_cell_text(&rows, 0, 1),
                                    .secret = cs_cell_text(&rows, 0, 2)};
    return CS_OK;
}
