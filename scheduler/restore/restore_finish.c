/* Cleans up the outbox, resends jobs and checks files after a restore; see restore_finish.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "restore_finish.h"

#include "base/guard.h"
#include "base/hex.h"
#include "base/log.h"
#include "base/mem.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "handlers/approval.h"
#include "handlers/dispatch.h"
#include "handlers/transition.h"
#include "storage/request_queries.h"
#include "txn/apply.h"
#include "txn/store.h"

#include "proto/jobs.pb-c.h"

#include <string.h>
#include <unistd.h>

enum { ARENA = 256 << 20, RECORD = 1 << 20 };

static const char *job_of(const struct cs_event *e)
{
    if (strcmp(e->type->name, "cs.jobs.SigningJob") == 0)
        return ((const Cs__Jobs__SigningJob *)e->message)->job_id;
    if (strcmp(e->type->name, "cs.jobs.InspectionJob") == 0)
        return ((const Cs__Jobs__InspectionJob *)e->message)->job_id;
    return "";
}

static void read_row(const struct restore_finish *st, const struct cs_rows *rows, size_t i,
                     struct cs_arena *a, struct outbox_row *out)
{
    struct cs_event e;
    out->id = cs_cell_int(rows, i, 0);
    out->fleeting = strcmp(cs_cell_text(rows, i, 1), "cs.leases") == 0;
    if (cs_open(st->s->opener, cs_cell(rows, i, 2), NULL, -1, a, &e, NULL) != CS_OK)
        return; /* a quarantined record; at worst it is reported twice */
    if (cs_uuid_valid(e.header->event_id))
        memcpy(out->event_id, e.header->event_id, sizeof(out->event_id));
    if (cs_uuid_valid(e.header->aggregate_id))
        memcpy(out->request_id, e.header->aggregate_id, sizeof(out->request_id));
    if (cs_uuid_valid(job_of(&e)))
        memcpy(out->job_id, job_of(&e), sizeof(out->job_id));
}

enum cs_rc restore_finish_begin(struct restore_finish *st, struct sched *s, int partition,
                                struct cs_err *err)
{
    CS_AUTO(cs_arena) all = cs_arena_new(ARENA);
    CS_AUTO(cs_arena) one = cs_arena_new(RECORD);
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(partition)};
    *st = (struct restore_finish){.s = s, .partition = partition};
    if (all == NULL || one == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_db_query(s->db,
                       "SELECT id, topic, envelope FROM outbox WHERE partition_no=? ORDER BY id", v,
                       1, all, &rows, err));
    st->unsent = cs_calloc(rows.rows + 1, sizeof(*st->unsent));
    if (st->unsent == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (; st->n_unsent < rows.rows; st->n_unsent++) {
        cs_arena_reset(one);
        read_row(st, &rows, st->n_unsent, one, &st->unsent[st->n_unsent]);
    }
    return CS_OK;
}

void restore_finish_done(struct restore_finish *st)
{
    cs_free(st->unsent);
    cs_free(st->answered);
    *st = (struct restore_finish){0};
}

bool restore_finish_mark_sent(struct restore_finish *st, const char *event_id)
{
    for (size_t i = 0; i < st->n_unsent; i++) {
        if (strcmp(st->unsent[i].event_id, event_id) == 0) {
            st->unsent[i].sent = true;
            return true;
        }
    }
    return false;
}

enum cs_rc restore_finish_mark_answered(struct restore_finish *st, const char *job_id,
                                        struct cs_err *err)
{
    if (st->n_answered == st->room) {
        const size_t room = st->room == 0 ? 64 : 2 * st->room;
        char(*more)[CS_UUID_TEXT] = cs_calloc(room, sizeof(*more));
        if (more == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        if (st->n_answered > 0)
            memcpy(more, st->answered, st->n_answered * sizeof(*more));
        cs_free(st->answered);
        st->answered = more;
        st->room = room;
    }
    memcpy(st->answered[st->n_answered++], job_id, CS_UUID_TEXT);
    return CS_OK;
}

static bool is_answered(const struct restore_finish *st, const char *job_id)
{
    size_t i = 0;
    while (i < st->n_answered && strcmp(st->answered[i], job_id) != 0)
        i++;
    return i < st->n_answered && CS_GUARD("scheduler-restore-answered");
}

static const struct outbox_row *find_job(const struct restore_finish *st, const char *job_id)
{
    for (size_t i = 0; i < st->n_unsent; i++) {
        if (job_id[0] != '\0' && strcmp(st->unsent[i].job_id, job_id) == 0)
            return &st->unsent[i];
    }
    return NULL;
}

static enum cs_rc is_gone(struct batch *b, const char *name, bool *gone, struct cs_err *err)
{
    const enum cs_rc rc = name == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                                       : cs_blob_stat(b->s->blobs, name, NULL, err);
    if (rc == CS_NOT_FOUND && cs_blobs_empty(b->s->blobs) && CS_GUARD("scheduler-restore-mounted"))
        return cs_err_code(
            err, CS_RETRY, "blob.empty",
            "the artifact store is empty, but requests refer to files in it; mount or restore it");
    *gone = *gone || rc == CS_NOT_FOUND;
    return rc == CS_NOT_FOUND ? CS_OK : rc;
}

/* Sets *out if the uploaded artifact or its manifest is missing from the artifact store. */
static enum cs_rc has_lost_file(struct batch *b, const struct request *q, bool *out,
                                struct cs_err *err)
{
    char hex[2 * CS_SHA256_SIZE + 1];
    *out = false;
    if (q->submitted->artifact == NULL)
        return CS_OK;
    CS_TRY(is_gone(b, q->submitted->artifact->blob, out, err));
    if (q->r->manifest_sha256.len != CS_SHA256_SIZE)
        return CS_OK;
    cs_hex_encode(q->r->manifest_sha256.data, CS_SHA256_SIZE, hex);
    return is_gone(b, cs_arena_printf(b->a, "manifests/%s", hex), out, err);
}

static enum cs_rc fail_lost_request(struct batch *b, struct request *q, struct cs_err *err)
{
    char *cause = cs_arena_alloc(b->a, CS_UUID_TEXT);
    if (cause == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_event_id_derive(q->r->request_id, "lost", q->r->version, cause);
    b->cause = cause;
    return batch_end(
        b, q, EV_FAIL, "artifact.lost",
        "the uploaded file is missing because the artifact store was lost; submit it again", err);
}

/* A job that is still in the outbox is sent from there. A returned job is retried by
 * deferred_jobs.c. */
static enum cs_rc repeat_job(const struct restore_finish *st, struct batch *b, struct request *q,
                             struct cs_err *err)
{
    if (find_job(st, q->r->job_id) != NULL)
        return CS_OK;
    if (q->r->state == CS__EVENTS__STATE__STATE_SIGNING)
        return dispatch_repeat(b, q, err);
    if (q->r->state != CS__EVENTS__STATE__STATE_INSPECTING || q->r->waits_for[0] != '\0')
        return CS_OK;
    return q->r->certificate_envelope.len > 0 ? approval_repeat(b, q, err)
                                              : approval_again(b, q, err);
}

static enum cs_rc recover_request(const struct restore_finish *st, struct batch *b,
                                  const char *request_id, struct cs_err *err)
{
    struct request *q = NULL;
    bool lost = false;
    CS_TRY(store_check_owner(b, st->partition, err));
    CS_TRY(batch_request(b, request_id, &q, err));
    if (q == NULL || machine_final(q->r->state) || is_answered(st, q->r->job_id))
        return CS_OK;
    CS_TRY(has_lost_file(b, q, &lost, err));
    CS_TRY(lost ? fail_lost_request(b, q, err) : repeat_job(st, b, q, err));
    CS_TRY(store_save_requests(b, err));
    return store_save_outbox(b, err);
}

/* Each request has its own transaction. One whose job cannot be resent expires at its deadline. */
static enum cs_rc recover_requests(struct restore_finish *st, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_column ids;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(request_query_open(st->s->db, st->partition, a, &ids, err));
    for (size_t i = 0; i < ids.n; i++) {
        struct batch b;
        const char *id = cs_column_text(&ids, i);
        batch_begin(&b, st->s);
        CS_TRY(cs_db_begin(st->s->db, err));
        enum cs_rc rc = recover_request(st, &b, id, err);
        rc = apply_commit(&b, rc, err);
        if (rc == CS_RETRY || rc == CS_NOMEM || rc == CS_CONFLICT || rc == CS_FATAL)
            return rc;
        if (rc != CS_OK)
            cs_log_warn("restore.not_repeated", CS_KS("request", id), CS_KERR(err));
    }
    return CS_OK;
}

/* Sets *out to whether the request still waits for exactly this job. */
static enum cs_rc is_wanted(const struct restore_finish *st, struct batch *b,
                            const struct outbox_row *u, bool *out, struct cs_err *err)
{
    struct request *q = NULL;
    CS_TRY(batch_request(b, u->request_id, &q, err));
    *out = q != NULL && !is_answered(st, u->job_id) && strcmp(q->r->job_id, u->job_id) == 0 &&
           (q->r->state == CS__EVENTS__STATE__STATE_INSPECTING ||
            q->r->state == CS__EVENTS__STATE__STATE_SIGNING);
    return CS_OK;
}

static enum cs_rc drop_rows(struct restore_finish *st, struct batch *b, bool restored,
                            struct cs_err *err)
{
    int64_t dropped = 0;
    CS_TRY(store_check_owner(b, st->partition, err));
    for (size_t i = 0; i < st->n_unsent; i++) {
        struct outbox_row *u = &st->unsent[i];
        const struct cs_value v[] = {CS_VI(u->id)};
        bool wanted = true;
        if (restored && u->job_id[0] != '\0')
            CS_TRY(is_wanted(st, b, u, &wanted, err));
        if (!u->sent && wanted && !(restored && u->fleeting))
            continue;
        u->job_id[0] = '\0';
        dropped++;
        CS_TRY(cs_db_exec(b->s->db, "DELETE FROM outbox WHERE id=?", v, 1, NULL, err));
    }
    if (dropped > 0)
        cs_log_info("restore.not_sent_again", CS_KI("partition", st->partition),
                    CS_KI("events", dropped));
    return CS_OK;
}

enum cs_rc restore_finish_run(struct restore_finish *st, bool restored, struct cs_err *err)
{
    struct batch b;
    batch_begin(&b, st->s);
    if (CS_GUARD("scheduler-restore-outbox")) {
        CS_TRY(cs_db_begin(st->s->db, err));
        const enum cs_rc rc = drop_rows(st, &b, restored, err);
        CS_TRY(apply_commit(&b, rc, err));
    }
    return restored ? recover_requests(st, err) : CS_OK;
}
