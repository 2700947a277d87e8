/* Holds the SQL for the table request_digests; see digest_queries.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "digest_queries.h"

#include "base/str.h"

#include "proto/events.pb-c.h"

#include <string.h>

enum cs_rc digest_query_pending(struct cs_db *db, struct digest_cursor *at, struct cs_arena *a,
                                struct cs_rows *out, struct cs_err *err)
{
    const struct cs_bytes sha256 = cs_bytes(at->artifact_sha256, sizeof(at->artifact_sha256));
    const char *organization = at->organization == NULL ? "" : at->organization;
    /* The backlog must drain, so its requests are indexed in any state. */
    const int state = at->stage == DIGEST_STAGE_OPEN  ? CS__EVENTS__STATE__STATE_COMPLETED
                      : at->stage == DIGEST_STAGE_NEW ? CS__EVENTS__STATE__STATE_AWAITING_APPROVAL
                                                      : 0;
    const struct cs_query q = CS_QUERY(
        "SELECT record, artifact_sha256, request_id FROM requests FORCE INDEX (by_digest_stage) "
        "WHERE digest_stage=? AND (artifact_sha256>? OR (artifact_sha256=? AND request_id>?)) AND "
        "state>=? AND (?='' OR organization_id=?) ORDER BY artifact_sha256, request_id LIMIT ?",
        CS_VI(at->stage), CS_VB(sha256), CS_VB(sha256), CS_VT(at->request_id), CS_VI(state),
        CS_VT(organization), CS_VT(organization), CS_VI(DIGEST_BATCH_REQUESTS));
    CS_TRY(cs_query_rows(db, q, a, out, err));
    if (out->rows == 0)
        return CS_OK;
    memcpy(at->artifact_sha256, cs_cell(out, out->rows - 1, 1).ptr, sizeof(at->artifact_sha256));
    cs_str_cut(at->request_id, sizeof(at->request_id), cs_cell_text(out, out->rows - 1, 2));
    return CS_OK;
}

static enum cs_rc store(struct cs_db *db, const struct cs_table *rows, const char *request_id,
                        enum digest_stage stage, struct cs_err *err)
{
    CS_TRY(cs_db_exec_rows(db,
                           "INSERT IGNORE INTO request_digests(organization, digest, kind, at_ms, "
                           "request) VALUES(?,?,?,?,?)",
                           rows, NULL, err));
    CS_TRY(cs_query_exec(
        db,
        CS_QUERY("UPDATE requests FORCE INDEX (PRIMARY) SET digest_stage=? WHERE request_id=? AND "
                 "digest_stage<?",
                 CS_VI(stage), CS_VT(request_id), CS_VI(stage)),
        err));
    return cs_db_commit(db, err);
}

enum cs_rc digest_query_store(struct cs_db *db, const struct cs_table *rows, const char *request_id,
                              enum digest_stage stage, struct cs_err *err)
{
    CS_TRY(cs_db_begin(db, err));
    const enum cs_rc rc = store(db, rows, request_id, stage, err);
    if (rc != CS_OK)
        cs_db_rollback(db);
    return rc;
}

enum cs_rc digest_query_has_backlog(struct cs_db *db, struct cs_arena *a, bool *out,
                                    struct cs_err *err)
{
    return cs_query_exists(db,
                           CS_QUERY("SELECT 1 FROM requests FORCE INDEX (by_digest_stage) WHERE "
                                    "digest_stage=? AND artifact_sha256 IS NOT NULL LIMIT 1",
                                    CS_VI(DIGEST_STAGE_BACKLOG)),
                           a, out, err);
}

enum cs_rc digest_query_find(struct cs_db *db, const char *organization,
                             const struct digest_key *key, struct cs_arena *a,
                             struct cs_column *out, struct cs_err *err)
{
    const struct cs_query q = CS_QUERY(
        "SELECT SUBSTRING(MAX(CONCAT(LPAD(at_ms,20,'0'), request)), 21) FROM request_digests "
        "STRAIGHT_JOIN requests ON request_id=request "
        "WHERE organization=? AND digest=? AND kind=? GROUP BY policy_id, submitter_id, state "
        "ORDER BY MAX(at_ms) DESC",
        CS_VT(organization), CS_VB(cs_bytes(key->digest, sizeof(key->digest))), CS_VI(key->kind));
    return cs_query_column(db, q, a, out, err);
}
