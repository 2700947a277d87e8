/* Queries the table config_revisions for the gateway; see revision_queries.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "revision_queries.h"

#include "proto/config.pb-c.h"

#define SELECT_HISTORY(owner)                                                                      \
    "SELECT entity_id, revision, kind, slug, parent_id, body, deleted, created_at_ms, event_id, "  \
    "envelope FROM config_revisions WHERE " owner                                                  \
    "=? AND created_at_ms<=? AND (created_at_ms<? OR event_id<?) AND created_at_ms>=? AND (?=0 "   \
    "OR kind=?) AND revision>? ORDER BY created_at_ms DESC, event_id DESC LIMIT ?"

static enum cs_rc read_keys(struct cs_db *db, struct cs_query q, struct cs_arena *a,
                            struct revision_keys *out, struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_query_rows(db, q, a, &rows, err));
    struct revision_key *of = cs_rows_array(&rows, sizeof(*of), a, err);
    if (of == NULL)
        return CS_NOMEM;
    for (size_t i = 0; i < rows.rows; i++)
        of[i] = (struct revision_key){.entity_id = cs_cell_text(&rows, i, 0),
                                      .number = (uint64_t)cs_cell_int(&rows, i, 1)};
    *out = (struct revision_keys){.of = of, .n = rows.rows};
    return CS_OK;
}

enum cs_rc revision_query_highest(struct cs_db *db, const char *entity_id, struct cs_arena *a,
                                  uint64_t *out, struct cs_err *err)
{
    int64_t number = 0;
    const struct cs_query q =
        CS_QUERY("SELECT COALESCE(MAX(revision), 0) FROM config_revisions WHERE entity_id=?",
                 CS_VT(entity_id));
    CS_TRY(cs_query_number(db, q, a, &number, err));
    *out = (uint64_t)number;
    return CS_OK;
}

enum cs_rc revision_query_event_ids(struct cs_db *db, struct cs_arena *a, struct cs_column *out,
                                    struct cs_err *err)
{
    const struct cs_query q = {
        .sql = "SELECT event_id FROM config_revisions ORDER BY BINARY event_id"};
    return cs_query_column(db, q, a, out, err);
}

/* The index by_time covers this query. */
enum cs_rc revision_query_changed_credentials(struct cs_db *db, int64_t since_ms,
                                              struct cs_arena *a, struct revision_keys *out,
                                              struct cs_err *err)
{
    const struct cs_query q = CS_QUERY("SELECT entity_id, revision FROM config_revisions WHERE "
                                       "is_head=TRUE AND created_at_ms>=? AND kind IN (?,?)",
                                       CS_VI(since_ms), CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_USER),
                                       CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN));
    return read_keys(db, q, a, out, err);
}

/* A substring search is enough: a policy's body contains its certificate's ID, and IDs are unique.
 */
enum cs_rc revision_query_policies_using(struct cs_db *db, const char *organization_id,
                                         const char *certificate_id, struct cs_arena *a,
                                         struct revision_keys *out, struct cs_err *err)
{
    const struct cs_query q = CS_QUERY(
        "SELECT entity_id, revision FROM config_revisions WHERE organization_id=? AND kind=? AND "
        "?<>'' AND LOCATE(CAST(? AS BINARY), body)>0 ORDER BY entity_id, revision",
        CS_VT(organization_id), CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY),
        CS_VT(certificate_id), CS_VT(certificate_id));
    return read_keys(db, q, a, out, err);
}

static enum cs_rc read_history(struct cs_db *db, struct cs_query q, struct cs_arena *a,
                               struct history_rows *out, struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_query_rows(db, q, a, &rows, err));
    struct history_row *of = cs_rows_array(&rows, sizeof(*of), a, err);
    if (of == NULL)
        return CS_NOMEM;
    for (size_t i = 0; i < rows.rows; i++)
        of[i] = (struct history_row){.entity_id = cs_cell_text(&rows, i, 0),
                                     .number = (uint64_t)cs_cell_int(&rows, i, 1),
                                     .kind = (int)cs_cell_int(&rows, i, 2),
                                     .slug = cs_cell_text(&rows, i, 3),
                                     .parent_id = cs_cell_text(&rows, i, 4),
                                     .body = cs_cell(&rows, i, 5),
                                     .deleted = cs_cell_int(&rows, i, 6) != 0,
                                     .created_at_ms = cs_cell_int(&rows, i, 7),
                                     .event_id = cs_cell_text(&rows, i, 8),
                                     .envelope = cs_cell(&rows, i, 9)};
    *out = (struct history_rows){.of = of, .n = rows.rows};
    return CS_OK;
}

enum cs_rc revision_query_history(struct cs_db *db, const struct history_filter *filter,
                                  struct cs_arena *a, struct history_rows *out, struct cs_err *err)
{
    const bool all = filter->entity_id == NULL;
    const struct cs_query q =
        CS_QUERY(all ? SELECT_HISTORY("organization_id") : SELECT_HISTORY("entity_id"),
                 CS_VT(all ? filter->organization_id : filter->entity_id),
                 CS_VI(filter->before->at_ms), CS_VI(filter->before->at_ms),
                 CS_VT(filter->before->id), CS_VI(filter->from_ms), CS_VI(filter->kind),
                 CS_VI(filter->kind), CS_VI(filter->above), CS_VI(REVISION_HISTORY_ROWS));
    return read_history(db, q, a, out, err);
}

enum cs_rc revision_query_mentions(struct cs_db *db, const struct mention_filter *filter,
                                   struct cs_arena *a, struct history_rows *out, struct cs_err *err)
{
    const struct cs_query q = CS_QUERY(
        SELECT_HISTORY("(INSTR(envelope, ?) OR INSTR(envelope, ?)) AND INSTR(envelope, ?) AND "
                       "organization_id"),
        CS_VT(filter->either[0]), CS_VT(filter->either[1]), CS_VT(filter->also),
        CS_VT(filter->organization_id), CS_VI(filter->before->at_ms), CS_VI(filter->before->at_ms),
        CS_VT(filter->before->id), CS_VI(filter->from_ms), CS_VI(filter->kind), CS_VI(filter->kind),
        CS_VI(0), CS_VI(REVISION_HISTORY_ROWS));
    return read_history(db, q, a, out, err);
}

enum cs_rc revision_query_users_by_slug(struct cs_db *db, const char *slug,
                                        const char *organization_slug, struct cs_arena *a,
                                        struct cs_column *out, struct cs_err *err)
{
    const struct cs_query q =
        CS_QUERY("SELECT u.body FROM config_revisions u JOIN config_revisions o ON "
                 "o.entity_id=u.organization_id AND o.is_head WHERE u.kind=? AND u.slug=? AND "
                 "u.is_head AND NOT u.deleted AND o.kind=? AND ? IN ('', o.slug)",
                 CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_USER), CS_VT(slug),
                 CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION), CS_VT(organization_slug));
    return cs_query_column(db, q, a, out, err);
}

enum cs_rc revision_query_users_by_email(struct cs_db *db, const char *address,
                                         const char *organization_id, struct cs_arena *a,
                                         struct cs_column *out, struct cs_err *err)
{
    const struct cs_query q =
        CS_QUERY("SELECT p.user_id, ROW_NUMBER() OVER (PARTITION BY r.organization_id ORDER BY "
                 "p.user_id) AS turn FROM users_private p JOIN config_revisions r ON "
                 "r.entity_id=p.user_id AND r.is_head WHERE p.email=? AND ? IN ('', "
                 "r.organization_id) ORDER BY turn, p.user_id LIMIT 100",
                 CS_VT(address), CS_VT(organization_id == NULL ? "" : organization_id));
    struct cs_rows rows;
    CS_TRY(cs_query_rows(db, q, a, &rows, err));
    struct cs_bytes *of = cs_rows_array(&rows, sizeof(*of), a, err);
    if (of == NULL)
        return CS_NOMEM;
    for (size_t i = 0; i < rows.rows; i++)
        of[i] = cs_cell(&rows, i, 0);
    *out = (struct cs_column){.of = of, .n = rows.rows};
    return CS_OK;
}

enum cs_rc revision_query_token_uses(struct cs_db *db, const char *organization_id,
                                     struct cs_arena *a, struct token_uses *out, struct cs_err *err)
{
    const struct cs_query q =
        CS_QUERY("SELECT u.token_id, u.at_ms FROM config_revisions r JOIN token_uses u ON "
                 "u.token_id=r.entity_id WHERE r.organization_id=? AND r.kind=? AND r.is_head",
                 CS_VT(organization_id), CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN));
    struct cs_rows rows;
    CS_TRY(cs_query_rows(db, q, a, &rows, err));
    struct token_use *of = cs_rows_array(&rows, sizeof(*of), a, err);
    if (of == NULL)
        return CS_NOMEM;
    for (size_t i = 0; i < rows.rows; i++)
        of[i] = (struct token_use){.token_id = cs_cell_text(&rows, i, 0),
                                   .at_ms = cs_cell_int(&rows, i, 1)};
    *out = (struct token_uses){.of = of, .n = rows.rows};
    return CS_OK;
}
