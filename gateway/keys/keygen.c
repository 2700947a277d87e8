/* Handles key generation and import in a pool's HSM token. The gateway publishes the request, the
 * scheduler records it, and keyd generates the key. keyd's signed result is passed to the client
 * unchanged.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "codec/envelope.h"
#include "core/authorize.h"
#include "crypto/hash.h"
#include "crypto/request.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/json_fields.h"
#include "key_ownership.h"
#include "pfx_import.h"
#include "pools.h"
#include "requests/requests.h"

#include "proto/results.pb-c.h"

#include <string.h>

enum { MOST_LABEL = 100, MOST_SUBJECT = 1000, KNOW_MS = 3000, FIRST_PAUSE_MS = 25 };
enum { MOST_NAME = 800, MOST_VALID_DAYS = 3650 };

#define COLUMNS "SELECT key_id, state, asked_at_ms, code, message, request, made FROM pool_keys "

/* --- showing keys ----------------------------------------------------------------------------- */

/* If 'whole' is true, includes keyd's signed envelope so that the client can verify it. */
static void describe_made(struct call *c, struct cs_bytes envelope, bool whole, json_t *j)
{
    ProtobufCMessage *p = NULL;
    if (envelope.len == 0 ||
        cs_envelope_stored(envelope, &cs__results__key_made__descriptor, c->a, &p, NULL) != CS_OK)
        return;
    const Cs__Results__KeyMade *m = (const Cs__Results__KeyMade *)p;
    json_object_set_new(j, "type", json_string(m->type));
    json_object_set_new(j, "spkiSha256", answer_hex(&m->key_spki_sha256));
    answer_set(j, "subject", m->subject);
    answer_set(j, "request", m->request);
    answer_set(j, "certificate", m->certificate);
    char *text = whole ? cs_base64_encode(envelope.ptr, envelope.len) : NULL;
    answer_set(j, "signed", text == NULL ? "" : text);
    cs_free(text);
}

static void describe_request(const Cs__Commands__KeyRequested *m, json_t *j)
{
    answer_set(j, "subject", m->subject);
    answer_set(j, "certificateName", m->certificate_name);
    answer_set(j, "purpose", m->certificate_purpose);
    answer_set(j, "renews", m->renews);
    if (m->pfx_sha256.len > 0)
        json_object_set_new(j, "imported", json_true());
}

/* Returns NULL if the row cannot be parsed. */
static json_t *describe(struct call *c, const struct cs_rows *rows, size_t i, bool whole)
{
    ProtobufCMessage *p = NULL;
    if (cs_envelope_stored(cs_cell(rows, i, 5), &cs__commands__key_requested__descriptor, c->a, &p,
                           NULL) != CS_OK)
        return NULL;
    const Cs__Commands__KeyRequested *m = (const Cs__Commands__KeyRequested *)p;
    const char *code = cs_cell_text(rows, i, 3);
    json_t *j =
        json_pack("{s:s,s:s,s:s,s:s,s:s,s:o}", "keyId", cs_cell_text(rows, i, 0), "pool", m->pool,
                  "label", m->label, "type", m->type, "state", cs_cell_text(rows, i, 1), "askedAt",
                  answer_time(cs_cell_int(rows, i, 2)));
    describe_request(m, j);
    /* The signer deletes the upload too, but a client may learn the result a moment earlier. */
    if (whole && m->pfx_sha256.len > 0 && strcmp(cs_cell_text(rows, i, 1), "asked") != 0)
        cs_pfx_upload_delete(c->g->blobs, m->key_id);
    if (code[0] != '\0')
        json_object_set_new(
            j, "failure",
            json_pack("{s:s,s:s}", "code", code, "message", cs_cell_text(rows, i, 4)));
    describe_made(c, cs_cell(rows, i, 6), whole, j);
    return j;
}

/* A database that was not migrated has no such table. */
static void answer_key_error(struct call *c, const struct cs_err *err)
{
    if (err->rc == CS_INVALID)
        answer_later(c, "the database schema does not support key generation yet; run "
                        "'countersign-migrate up' and 'countersign-migrate grants'");
    else
        answer_error(c, err);
}

static void list(struct call *c)
{
    struct cs_rows rows;
    struct cs_err err = {0};
    const struct cs_value v[] = {CS_VT(c->route.organization)};
    err.rc = cs_db_query(
        c->db, COLUMNS "WHERE organization_id=? ORDER BY asked_at_ms DESC, key_id LIMIT 1000", v, 1,
        c->a, &rows, &err);
    if (err.rc != CS_OK) {
        answer_key_error(c, &err);
        return;
    }
    json_t *keys = json_array();
    for (size_t i = 0; i < rows.rows; i++) {
        json_t *one = describe(c, &rows, i, false);
        if (one != NULL)
            json_array_append_new(keys, one);
    }
    answer_json(c, 200, json_pack("{s:o}", "keys", keys));
}

static enum cs_rc read_one(struct call *c, const char *id, struct cs_rows *rows, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(id), CS_VT(c->route.organization)};
    CS_TRY(
        cs_db_query(c->db, COLUMNS "WHERE key_id=? AND organization_id=?", v, 2, c->a, rows, err));
    return rows->rows == 1 ? CS_OK : CS_NOT_FOUND;
}

/* The scheduler records a key request shortly after it is published. So a key is unknown only
 * once the scheduler has applied everything that cs.commands held at the start. The connection
 * is released while waiting. */
static enum cs_rc wait_for(struct call *c, const char *id, struct waiter *me, struct cs_rows *rows,
                           struct cs_err *err)
{
    struct commands_end q;
    const int64_t until = cs_monotonic_ms() + KNOW_MS;
    CS_TRY(commands_end(c->g, id, &q, err));
    for (int pause_ms = FIRST_PAUSE_MS;; pause_ms *= 2) {
        bool applied = false;
        CS_TRY(commands_applied(c->db, c->a, &q, &applied, err));
        const enum cs_rc rc = read_one(c, id, rows, err);
        if (rc != CS_NOT_FOUND || applied)
            return rc;
        if (cs_monotonic_ms() >= until || waiters_ended(c->g->requests.waiters))
            return cs_err_code(err, CS_RETRY, "keys.unknown_yet",
                               "the gateway cannot determine yet whether this key request exists");
        call_release_db(c);
        waiter_wait(c->g->requests.waiters, me, pause_ms);
        CS_TRY(call_take_db(c, err));
    }
}

static enum cs_rc find(struct call *c, const char *id, struct cs_rows *rows, struct cs_err *err)
{
    enum cs_rc rc = read_one(c, id, rows, err);
    if (rc != CS_NOT_FOUND)
        return rc;
    struct waiter *me = waiter_new(c->g->requests.waiters, id);
    rc = me == NULL ? cs_err_set(err, CS_NOMEM, "out of memory") : wait_for(c, id, me, rows, err);
    waiter_free(c->g->requests.waiters, me);
    return rc;
}

static void show(struct call *c)
{
    struct cs_rows rows;
    struct cs_err err = {0};
    err.rc = find(c, c->route.request, &rows, &err);
    json_t *j = err.rc == CS_OK ? describe(c, &rows, 0, true) : NULL;
    if (j != NULL)
        answer_json(c, 200, j);
    else if (err.rc == CS_OK || err.rc == CS_NOT_FOUND)
        answer_forbidden(c);
    else
        answer_key_error(c, &err);
}

/* --- requesting keys -------------------------------------------------------------------------- */

static bool is_type(const char *name)
{
    static const char *const types[] = {"rsa-3072", "rsa-4096", "ec-p256", "ec-p384"};
    size_t i = 0;
    while (i < sizeof(types) / sizeof(types[0]) && strcmp(types[i], name) != 0)
        i++;
    return i < sizeof(types) / sizeof(types[0]);
}

static bool is_label(const char *text)
{
    for (const char *p = text; *p != '\0'; p++) {
        if ((unsigned char)*p < ' ' || *p == 0x7f)
            return false;
    }
    return true;
}

static const char *text_or(const char *text, const char *missing)
{
    return text != NULL ? text : missing;
}

/* Parses the members that describe the key's future certificate. */
static void parse_certificate(struct json_fields *f, Cs__Commands__KeyRequested *m)
{
    uint8_t sha256[CS_SHA256_SIZE];
    const char *name = text_or(json_fields_text(f, "certificateName", MOST_NAME, false), "");
    const char *purpose = text_or(json_fields_text(f, "purpose", MOST_LABEL, false), "");
    const char *renews = text_or(json_fields_text(f, "renews", MOST_LABEL, false), "");
    m->valid_days = (uint32_t)json_fields_number(f, "validDays", 1, MOST_VALID_DAYS, 0);
    if (m->valid_days > 0 && !m->self_signed)
        json_fields_error(f, "validDays", "requires selfSigned");
    if (!is_label(name))
        json_fields_error(f, "certificateName", "must not contain control characters");
    if (purpose[0] != '\0' && strcmp(purpose, "test") != 0 && strcmp(purpose, "release") != 0)
        json_fields_error(f, "purpose", "must be test or release");
    if (renews[0] != '\0' && cs_hex_decode(renews, sha256, sizeof(sha256), NULL) != CS_OK)
        json_fields_error(f, "renews", "must be a certificate's SHA-256 fingerprint");
    m->certificate_name = cs_field_text(name);
    m->certificate_purpose = cs_field_text(purpose);
    m->renews = cs_field_text(renews);
}

/* Parses the body, and sets *pfx to the upload if there is one. On failure it answers with all
 * errors and returns false. */
static bool parse_request(struct call *c, Cs__Commands__KeyRequested *m, struct cs_bytes *pfx)
{
    struct json_fields f = {.c = c};
    struct cs_err why = {0};
    char subject[CS_CSR_SUBJECT];
    const char *pool = text_or(json_fields_text(&f, "pool", MOST_LABEL, false), "default");
    const char *label = json_fields_text(&f, "label", MOST_LABEL, true);
    const char *type = text_or(json_fields_text(&f, "type", MOST_LABEL, false), "rsa-3072");
    const char *given_subject = text_or(json_fields_text(&f, "subject", MOST_SUBJECT, false), "");
    m->self_signed = json_fields_boolean(&f, "selfSigned", false);
    m->existing = json_fields_boolean(&f, "existing", false);
    parse_certificate(&f, m);
    *pfx = pfx_import_parse(&f);
    if (pfx->len > 0 && (m->self_signed || m->existing))
        json_fields_error(&f, "encryptedPfx", "cannot be combined with selfSigned or existing");
    if (!pool_exists(c->g, pool))
        json_fields_error(&f, "pool",
                          "unknown signer pool; the gateway's topics.pools lists the valid pools");
    if (!is_type(type))
        json_fields_error(&f, "type", "must be rsa-3072, rsa-4096, ec-p256 or ec-p384");
    if (label != NULL && !is_label(label))
        json_fields_error(&f, "label", "must not contain control characters");
    else if (label != NULL && cs_csr_subject(given_subject, label, subject, &why) != CS_OK)
        json_fields_error(&f, "subject", "%s", why.msg);
    m->pool = cs_field_text(pool);
    m->label = cs_field_text(text_or(label, ""));
    m->type = cs_field_text(m->existing || pfx->len > 0 ? "" : type); /* the key has its type */
    m->subject = cs_field_text(given_subject);
    return json_fields_finish(&f);
}

/* Describes the key from the scheduler's row, or from the request if there is no row yet. */
static json_t *answer_of(struct call *c, const Cs__Commands__KeyRequested *m, int64_t asked_at_ms)
{
    struct cs_rows rows;
    struct cs_err err = {0};
    json_t *j = call_take_db(c, &err) == CS_OK && find(c, m->key_id, &rows, &err) == CS_OK
                    ? describe(c, &rows, 0, true)
                    : NULL;
    if (j != NULL)
        return j;
    j = json_pack("{s:s,s:s,s:s,s:s,s:s,s:o}", "keyId", m->key_id, "pool", m->pool, "label",
                  m->label, "type", m->type, "state", "asked", "askedAt", answer_time(asked_at_ms));
    describe_request(m, j);
    return j;
}

/* The event carries only the upload's digest. If Kafka does not acknowledge it, the client gets an
 * error and starts over, so the upload is deleted. */
static enum cs_rc publish_import(struct call *c, Cs__Commands__KeyRequested *m, struct cs_bytes pfx,
                                 struct cs_err *err)
{
    uint8_t *sha256 = cs_arena_alloc(c->a, CS_SHA256_SIZE);
    if (sha256 == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_sha256(pfx.ptr, pfx.len, sha256);
    m->pfx_sha256 = cs_field_data(cs_bytes(sha256, CS_SHA256_SIZE));
    CS_TRY(cs_pfx_upload_put(c->g->blobs, m->key_id, pfx, err));
    const enum cs_rc rc = request_command(c->g, m->key_id, &m->base, err);
    if (rc != CS_OK)
        cs_pfx_upload_delete(c->g->blobs, m->key_id);
    return rc;
}

static void request_key(struct call *c)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__KeyRequested m = CS__COMMANDS__KEY_REQUESTED__INIT;
    struct cs_rows rows;
    struct cs_err err = {0};
    char id[CS_UUID_TEXT];
    struct cs_bytes pfx = {0};
    if (!parse_request(c, &m, &pfx))
        return;
    cs_uuid_random(id);
    m.header = &h;
    m.organization_id = c->route.organization;
    m.key_id = id;
    m.principal = &c->who.id;
    err.rc = read_one(c, id, &rows, &err); /* checks that the table exists */
    if (err.rc == CS_NOT_FOUND)
        err.rc = key_ownership_fill_request(c, &m, &err);
    call_release_db(c);
    if (err.rc == CS_OK)
        err.rc = pfx.len > 0 ? publish_import(c, &m, pfx, &err)
                             : request_command(c->g, id, &m.base, &err);
    if (err.rc == CS_OK)
        answer_json(c, 202, answer_of(c, &m, cs_now_ms()));
    else if (cs_key_is_refusal(err.code))
        answer_problem(c, 400, err.code, "pool", "%s", err.msg);
    else
        answer_key_error(c, &err);
}

static bool may_read_keys(const struct call *c)
{
    const struct subject nothing = {0};
    return authorize(c->who.user, ACTION_CHANGE_CERTIFICATES, &nothing) ||
           authorize(c->who.user, ACTION_READ_CONFIGURATION, &nothing);
}

void handle_key_list(struct call *c)
{
    if (may_read_keys(c))
        list(c);
    else
        answer_forbidden(c);
}

void handle_key_get(struct call *c)
{
    if (may_read_keys(c))
        show(c);
    else
        answer_forbidden(c);
}

void handle_key_create(struct call *c)
{
    const struct subject nothing = {0};
    if (authorize(c->who.user, ACTION_CHANGE_CERTIFICATES, &nothing))
        request_key(c);
    else
        answer_forbidden(c);
}
