/* Sends, retries and expires key generation jobs; see keygen_jobs.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keygen_jobs.h"

#include "base/log.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "key_ownership.h"
#include "model/key_import.h"
#include "txn/store.h"

#include "proto/jobs.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

/* The first schema versions whose signers know key jobs and key ownership. An older signer holds
 * a job that needs a newer version. */
enum { KEY_JOBS_VERSION = 3, KEY_OWNERSHIP_VERSION = 7 };
enum { FIRST_MS = 1000, LONGEST_MS = 60000, DUE = 50 };

/* The fields of a key job. The pointers are borrowed. */
struct key_job {
    const char *key_id;
    const char *pool;
    const char *traceparent;
    int partition;
    int64_t ends_at_ms;
    unsigned attempt;
    struct cs_bytes request;
};

/* Returns whether the database has the table pool_keys, which migration 010_keys.sql creates. */
static bool has_table(struct batch *b)
{
    struct cs_schema_cache *table = &b->s->handlers.keygen.table;
    cs_schema_refresh(table, b->s->db, CS_FEATURE_POOL_KEYS, b->a);
    return table->present;
}

/* An older keyd would ignore the request's ownership fields and use any key with that label. It
 * also cannot import keys or set a certificate's validity. */
static uint32_t reader_version(struct batch *b, struct cs_bytes request)
{
    ProtobufCMessage *stored = NULL;
    if (cs_envelope_stored(request, &cs__commands__key_requested__descriptor, b->a, &stored,
                           NULL) != CS_OK)
        return KEY_OWNERSHIP_VERSION;
    const Cs__Commands__KeyRequested *m = (const Cs__Commands__KeyRequested *)stored;
    const bool needs_newer = m->owned_keys_only || m->n_other_pool_keys > 0 ||
                             m->pfx_sha256.len > 0 || m->valid_days > 0;
    return needs_newer ? KEY_OWNERSHIP_VERSION : KEY_JOBS_VERSION;
}

/* An import ends sooner than other key requests, so that its upload is not kept for long. */
static int64_t timeout_ms(const struct batch *b, const Cs__Commands__KeyRequested *m)
{
    const int64_t configured = b->s->handlers.keygen.timeout_ms;
    return m->pfx_sha256.len > 0 && configured > CS_PFX_IMPORT_MS ? CS_PFX_IMPORT_MS : configured;
}

static enum cs_rc send_job(struct batch *b, const struct key_job *k, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Jobs__KeyJob m = CS__JOBS__KEY_JOB__INIT;
    char *job_id = cs_arena_alloc(b->a, CS_UUID_TEXT);
    const char *topic = cs_arena_printf(b->a, "cs.jobs.%s.normal", k->pool);
    if (job_id == NULL || topic == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_event_id_derive(k->key_id, "KeyJob", 1, job_id);
    h.min_reader_version = reader_version(b, k->request);
    m.header = &h;
    m.job_id = job_id;
    m.key_id = cs_field_text(k->key_id);
    m.pool = cs_field_text(k->pool);
    m.request = cs_field_data(k->request);
    m.deadline_ms = k->ends_at_ms;
    m.attempt = k->attempt;
    const struct about about = {
        .topic = topic, .id = k->key_id, .traceparent = k->traceparent, .owner = k->partition};
    return batch_emit_about(b, &about, &m.base, &h, NULL, err);
}

/* --- requests --------------------------------------------------------------------------------- */

static bool well_formed(const Cs__Commands__KeyRequested *m)
{
    return cs_uuid_valid(m->key_id) && cs_uuid_valid(m->organization_id) &&
           cs_slug_valid(m->pool) && m->label[0] != '\0' &&
           strcmp(m->header->aggregate_id, m->key_id) == 0;
}

static enum cs_rc send_if_permitted(struct batch *b, const Cs__Commands__KeyRequested *m,
                                    const struct key_job *k, struct cs_err *err)
{
    struct cs_err why = {0};
    const enum cs_rc rc = key_ownership_check_key_request(b, m, &why);
    if (rc == CS_OK)
        return send_job(b, k, err);
    if (!cs_key_is_refusal(why.code)) {
        *err = why;
        return rc;
    }
    const struct cs_value v[] = {CS_VT(why.code), CS_VT(why.msg), CS_VT(k->key_id)};
    return cs_db_exec(b->s->db,
                      "UPDATE pool_keys SET state='failed', next_at_ms=NULL, code=?, message=? "
                      "WHERE key_id=?",
                      v, 3, NULL, err);
}

enum cs_rc keygen_jobs_requested(struct batch *b, const struct cs_event *e, int partition,
                                 struct cs_err *err)
{
    const Cs__Commands__KeyRequested *m = (const Cs__Commands__KeyRequested *)e->message;
    const void *envelope = cs_arena_memdup(b->a, e->envelope.ptr, e->envelope.len);
    uint64_t inserted = 0;
    if (!well_formed(m))
        return cs_err_code(err, CS_INVALID, "keys.malformed",
                           "the key request lacks valid IDs, a signer pool or a label");
    if (!has_table(b))
        return cs_err_code(err, CS_INVALID, "keys.off",
                           "the database schema does not support key generation yet; run "
                           "'countersign-migrate up' and 'countersign-migrate grants'");
    if (envelope == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const struct key_job k = {.key_id = m->key_id,
                              .pool = m->pool,
                              .traceparent = e->header->traceparent,
                              .partition = partition,
                              .ends_at_ms = e->header->occurred_at_ms + timeout_ms(b, m),
                              .attempt = 1,
                              .request = cs_bytes(envelope, e->envelope.len)};
    const struct cs_value v[] = {CS_VT(k.key_id),
                                 CS_VI(partition),
                                 CS_VT(m->organization_id),
                                 CS_VT(k.pool),
                                 CS_VI(e->header->occurred_at_ms),
                                 CS_VI(k.ends_at_ms),
                                 CS_VI(k.ends_at_ms),
                                 CS_VB(k.request)};
    CS_TRY(cs_db_exec(b->s->db,
                      "INSERT IGNORE INTO pool_keys(key_id, partition_no, organization_id, pool, "
                      "state, asked_at_ms, ends_at_ms, next_at_ms, attempt, request) "
                      "VALUES(?,?,?,?,'asked',?,?,?,1,?)",
                      v, sizeof(v) / sizeof(v[0]), &inserted, err));
    cs_log_info("key.asked", CS_KS("key", k.key_id), CS_KS("pool", k.pool),
                CS_KS("label", m->label));
    return inserted == 0 || b->now_ms >= k.ends_at_ms ? CS_OK : send_if_permitted(b, m, &k, err);
}

/* --- results ---------------------------------------------------------------------------------- */

/* Only the requested pool may answer. e->pool is the pool that the trust registry lists for the
 * key that signed the event. */
enum cs_rc keygen_jobs_completed(struct batch *b, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Results__KeyMade *m = (const Cs__Results__KeyMade *)e->message;
    const struct cs_value v[] = {CS_VB(e->envelope), CS_VT(m->key_id), CS_VT(e->pool)};
    uint64_t n = 0;
    if (!has_table(b))
        return CS_OK;
    CS_TRY(cs_db_exec(b->s->db,
                      "UPDATE pool_keys SET state='made', next_at_ms=NULL, code='', message='', "
                      "made=? WHERE key_id=? AND pool=? AND state<>'made'",
                      v, 3, &n, err));
    if (n > 0)
        cs_log_info("key.made", CS_KS("key", m->key_id), CS_KS("pool", e->pool),
                    CS_KS("label", m->label));
    return CS_OK;
}

enum cs_rc keygen_jobs_failed(struct batch *b, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Results__KeyFailed *m = (const Cs__Results__KeyFailed *)e->message;
    if (!has_table(b) || m->failure == NULL)
        return CS_OK;
    const struct cs_value v[] = {CS_VT(m->failure->code), CS_VT(m->failure->message),
                                 CS_VT(m->key_id), CS_VT(e->pool)};
    return cs_db_exec(b->s->db,
                      "UPDATE pool_keys SET state='failed', next_at_ms=NULL, code=?, message=? "
                      "WHERE key_id=? AND pool=? AND state='asked'",
                      v, 4, NULL, err);
}

/* The retry delay doubles with each attempt. An event about an earlier attempt is ignored. */
enum cs_rc keygen_jobs_deferred(struct batch *b, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Results__JobDeferred *m = (const Cs__Results__JobDeferred *)e->message;
    if (!has_table(b) || m->reason == NULL)
        return CS_OK;
    const struct cs_value v[] = {
        CS_VT(m->reason->code), CS_VT(m->reason->message), CS_VI(m->given_back), CS_VI(b->now_ms),
        CS_VI(LONGEST_MS),      CS_VI(FIRST_MS),           CS_VT(m->request_id), CS_VT(e->pool),
        CS_VI(m->attempt)};
    return cs_db_exec(b->s->db,
                      "UPDATE pool_keys SET code=?, message=?, next_at_ms=IF(?, "
                      "LEAST(ends_at_ms, ?+LEAST(?,?<<LEAST(attempt,10))), next_at_ms) "
                      "WHERE key_id=? AND pool=? AND state='asked' AND attempt=?",
                      v, 9, NULL, err);
}

enum cs_rc keygen_jobs_retry(struct batch *b, const char *pool, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VI(b->now_ms), CS_VT(pool)};
    if (!has_table(b))
        return CS_OK;
    return cs_db_exec(b->s->db,
                      "UPDATE pool_keys SET next_at_ms=? WHERE pool=? AND state='asked' AND "
                      "next_at_ms<ends_at_ms",
                      v, 2, NULL, err);
}

/* --- timers ----------------------------------------------------------------------------------- */

static enum cs_rc fail_at_deadline(struct batch *b, const char *key_id, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(key_id)};
    cs_log_warn("key.late", CS_KS("key", key_id));
    return cs_db_exec(
        b->s->db,
        "UPDATE pool_keys SET state='failed', next_at_ms=NULL, message=IF(code='', 'no signer of "
        "this pool answered in time: do they run?', message), code=IF(code='', 'keys.deadline', "
        "code) WHERE key_id=? AND state='asked'",
        v, 1, NULL, err);
}

static enum cs_rc send_again(struct batch *b, const struct key_job *k, struct cs_err *err)
{
    char *cause = cs_arena_alloc(b->a, CS_UUID_TEXT);
    const struct cs_value v[] = {CS_VI(k->attempt), CS_VT(k->key_id)};
    if (cause == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_event_id_derive(k->key_id, "dispatch", k->attempt, cause);
    b->cause = cause;
    CS_TRY(cs_db_exec(b->s->db,
                      "UPDATE pool_keys SET attempt=?, next_at_ms=ends_at_ms WHERE key_id=?", v, 2,
                      NULL, err));
    return send_job(b, k, err);
}

enum cs_rc keygen_jobs_run(struct batch *b, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(b->now_ms), CS_VI(sched_owned(b->s)), CS_VI(DUE)};
    if (!has_table(b))
        return CS_OK;
    CS_TRY(cs_db_query(b->s->db,
                       "SELECT key_id, pool, partition_no, ends_at_ms, attempt, request FROM "
                       "pool_keys WHERE next_at_ms<=? AND ((? >> partition_no) & 1) = 1 "
                       "ORDER BY next_at_ms LIMIT ?",
                       v, 3, b->a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++) {
        const struct key_job k = {.key_id = cs_cell_text(&rows, i, 0),
                                  .pool = cs_cell_text(&rows, i, 1),
                                  .traceparent = "",
                                  .partition = (int)cs_cell_int(&rows, i, 2),
                                  .ends_at_ms = cs_cell_int(&rows, i, 3),
                                  .attempt = (unsigned)cs_cell_int(&rows, i, 4) + 1,
                                  .request = cs_cell(&rows, i, 5)};
        CS_TRY(store_check_owner(b, k.partition, err));
        CS_TRY(b->now_ms >= k.ends_at_ms ? fail_at_deadline(b, k.key_id, err)
                                         : send_again(b, &k, err));
    }
    return CS_OK;
}
