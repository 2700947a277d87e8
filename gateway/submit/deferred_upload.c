/* Stores submissions whose artifact is uploaded later; see deferred_upload.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "deferred_upload.h"

#include "auth/authenticate.h"
#include "base/clock.h"
#include "base/guard.h"
#include "clock_check.h"
#include "codec/envelope.h"
#include "codec/message.h"

#include "proto/store.pb-c.h"

#include <string.h>

enum { KEEP_MS = 24 * 3600 * 1000 };

enum cs_rc deferred_upload_put(struct call *c, struct cs_db *db,
                               const Cs__Commands__RequestSubmitted *m, struct cs_err *err)
{
    Cs__Store__Awaited w = CS__STORE__AWAITED__INIT;
    Cs__Commands__RequestSubmitted request = *m;
    struct cs_bytes bytes;
    struct cs_bytes envelope;
    if (db == NULL)
        return cs_err_code(err, CS_RETRY, "try_later", "the database is unavailable");
    request.header = NULL;
    w.environment = cs_field_text(cs_reloader_environment(c->g->live));
    w.request = &request;
    CS_TRY(cs_message_pack(&w.base, c->a, &bytes, err));
    const struct cs_payload payload = {.type = w.base.descriptor->name, .bytes = bytes};
    CS_AUTO(cs_signing_key) key = cs_reloader_key(c->g->live);
    CS_TRY(cs_envelope_seal(key, &payload, 1, c->a, &envelope, err));
    const struct cs_value v[] = {CS_VT(m->request_id), CS_VT(m->organization_id), CS_VB(envelope),
                                 CS_VI(cs_now_ms() + KEEP_MS)};
    const struct cs_value over[] = {CS_VT(m->request_id), CS_VI(cs_now_ms())};
    CS_TRY(cs_db_exec(db, "DELETE FROM uploads WHERE request_id=? AND expires_at_ms<?", over, 2,
                      NULL, err));
    return cs_db_exec(db,
                      "INSERT IGNORE INTO uploads(request_id, organization_id, envelope, "
                      "expires_at_ms) VALUES(?,?,?,?)",
                      v, 4, NULL, err);
}

/* Verifies the gateway's signature against the trust registry, as for an event but without a
 * topic. */
static bool is_signed_by_gateway(struct call *c, struct cs_bytes envelope)
{
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    struct cs_raw_envelope raw;
    struct cs_trust_key k;
    return !CS_GUARD("gateway-awaited") ||
           (cs_envelope_parse(envelope, 0, c->a, &raw, NULL) == CS_OK &&
            cs_trust_service_key(trust, raw.key_id, cs_now_ms(), &k, NULL) == CS_OK &&
            k.role == CS_ROLE_GATEWAY && cs_envelope_check(&raw, k.public_key));
}

static enum cs_rc read_row(struct call *c, const char *request_id,
                           Cs__Commands__RequestSubmitted **out, int64_t *expires_at_ms,
                           struct cs_err *err)
{
    struct cs_rows rows;
    ProtobufCMessage *m = NULL;
    const struct cs_value v[] = {CS_VT(request_id), CS_VT(c->route.organization)};
    CS_TRY(cs_db_query(c->db,
                       "SELECT envelope, expires_at_ms FROM uploads WHERE request_id=? AND "
                       "organization_id=?",
                       v, 2, c->a, &rows, err));
    if (rows.rows == 0)
        return cs_err_set(err, CS_NOT_FOUND, "no signing request is waiting for this upload");
    const struct cs_bytes envelope = cs_cell(&rows, 0, 0);
    if (!is_signed_by_gateway(c, envelope))
        return cs_err_set(err, CS_DENIED, "the stored submission was not signed by a gateway");
    CS_TRY(cs_envelope_stored(envelope, &cs__store__awaited__descriptor, c->a, &m, err));
    const Cs__Store__Awaited *w = (const Cs__Store__Awaited *)m;
    if (w->request == NULL || w->request->artifact == NULL ||
        strcmp(w->environment, cs_reloader_environment(c->g->live)) != 0 ||
        strcmp(w->request->request_id, request_id) != 0)
        return cs_err_set(err, CS_DENIED, "the stored submission belongs to another request");
    *out = w->request;
    *expires_at_ms = cs_cell_int(&rows, 0, 1);
    return CS_OK;
}

static enum cs_rc check_open(struct call *c, int64_t expires_at_ms, struct cs_err *err)
{
    if (expires_at_ms < 0)
        return cs_err_code(err, CS_DENIED, "upload.canceled",
                           "this request was canceled; submit it again");
    if (expires_at_ms >= cs_now_ms())
        return CS_OK;
    CS_TRY(clock_check(c->g, err));
    return cs_err_code(err, CS_DENIED, "upload.expired",
                       "the upload deadline has passed; submit the request again");
}

enum cs_rc deferred_upload_get(struct call *c, const char *request_id,
                               Cs__Commands__RequestSubmitted **out, struct cs_err *err)
{
    Cs__Commands__RequestSubmitted *m = NULL;
    int64_t expires_at_ms = 0;
    CS_TRY(read_row(c, request_id, &m, &expires_at_ms, err));
    CS_TRY(check_open(c, expires_at_ms, err));
    *out = m;
    return CS_OK;
}

bool deferred_upload_is_submitter(struct call *c, const Cs__Commands__RequestSubmitted *m)
{
    authenticate_for_policy(c, m->policy_id);
    return !CS_GUARD("gateway-upload-submitter") ||
           (authenticate_covers_policy(c, m->policy_id) && m->submitter != NULL &&
            strcmp(m->submitter->user_id, c->who.user->id) == 0);
}

enum cs_rc deferred_upload_get_own(struct call *c, const char *request_id,
                                   Cs__Commands__RequestSubmitted **out, struct cs_err *err)
{
    Cs__Commands__RequestSubmitted *m = NULL;
    int64_t expires_at_ms = 0;
    CS_TRY(read_row(c, request_id, &m, &expires_at_ms, err));
    if (!deferred_upload_is_submitter(c, m))
        return cs_err_set(err, CS_DENIED, "another user submitted this request");
    CS_TRY(check_open(c, expires_at_ms, err));
    *out = m;
    return CS_OK;
}

enum cs_rc deferred_upload_cancel(struct call *c, const char *request_id, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VI(-cs_now_ms()), CS_VT(request_id)};
    return cs_db_exec(c->db, "UPDATE uploads SET expires_at_ms=? WHERE request_id=?", v, 2, NULL,
                      err);
}

enum cs_rc deferred_upload_finish(struct cs_db *db, const char *request_id, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(request_id)};
    return cs_db_exec(db, "DELETE FROM uploads WHERE request_id=?", v, 1, NULL, err);
}

void deferred_upload_sweep(struct cs_db *db)
{
    const struct cs_value v[] = {CS_VI(cs_now_ms() - 7LL * KEEP_MS)};
    cs_ignore(cs_db_exec(db, "DELETE FROM uploads WHERE ABS(expires_at_ms)<? LIMIT 1000", v, 1,
                         NULL, NULL),
              "the next sweep does it");
}

enum deferred_upload_state deferred_upload_state(struct cs_db *db, const char *request_id,
                                                 struct cs_arena *a)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(request_id), CS_VI(cs_now_ms())};
    if (cs_db_query(db, "SELECT expires_at_ms FROM uploads WHERE request_id=? AND expires_at_ms<?",
                    v, 2, a, &rows, NULL) != CS_OK ||
        rows.rows == 0)
        return DEFERRED_UPLOAD_OPEN;
    return cs_cell_int(&rows, 0, 0) < 0 ? DEFERRED_UPLOAD_CANCELED : DEFERRED_UPLOAD_EXPIRED;
}
