/* Writes submissions in group commits on one thread; see idempotency_writer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "idempotency_writer.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/wait.h"
#include "crypto/hash.h"

#include <pthread.h>
#include <string.h>

enum { BATCH_MAX = 256, LINGER_MS = 50 };

/* A queued submission. It lives on the stack of the waiting thread. */
struct row {
    struct row *next;
    const struct idempotency *r;
    bool written;
    struct cs_err err;
};

struct idempotency_writer {
    struct dbpool *db;
    pthread_t thread;
    bool started;
    pthread_mutex_t lock; /* guards everything below, and the rows */
    pthread_cond_t wanted;
    pthread_cond_t written;
    struct row *rows;
    struct row **last;
    char sent[BATCH_MAX][CS_UUID_TEXT];
    size_t n_sent;
    bool ending;
};

/* The work for one transaction. */
struct batch {
    struct row *rows; /* the list, whose first n rows are in this batch */
    const struct idempotency *list[BATCH_MAX];
    size_t n;
    char sent[BATCH_MAX][CS_UUID_TEXT];
    size_t n_sent;
};

enum cs_rc idempotency_writer_add_batch(struct cs_db *db, const struct idempotency *const *list,
                                        size_t count, struct cs_err *err)
{
    enum { COLUMNS = 4 };
    struct cs_value v[BATCH_MAX * COLUMNS];
    size_t n = 0;
    for (; n < count; n++) {
        const struct idempotency *r = list[n];
        v[n * COLUMNS] = CS_VT(r->request_id);
        v[n * COLUMNS + 1] = CS_VT(r->organization);
        v[n * COLUMNS + 2] = CS_VB(cs_bytes(r->fingerprint, CS_SHA256_SIZE));
        v[n * COLUMNS + 3] = CS_VI(cs_now_ms());
    }
    const struct cs_table rows = {v, n, COLUMNS};
    return cs_db_exec_rows(db,
                           "INSERT IGNORE INTO submissions(request_id, organization_id, "
                           "fingerprint, created_at_ms) VALUES(?,?,?,?)",
                           &rows, NULL, err);
}

static enum cs_rc write_sent(struct cs_db *db, const struct batch *s, struct cs_err *err)
{
    struct cs_value v[BATCH_MAX];
    for (size_t i = 0; i < s->n_sent; i++)
        v[i] = CS_VT(s->sent[i]);
    const struct cs_table rows = {v, s->n_sent, 1};
    return cs_db_exec_rows(db, "UPDATE submissions SET acknowledged=TRUE WHERE request_id=?", &rows,
                           NULL, err);
}

static enum cs_rc write_batch(struct idempotency_writer *m, const struct batch *s,
                              struct cs_err *err)
{
    struct cs_db *db = NULL;
    CS_TRY(dbpool_take(m->db, &db, err));
    enum cs_rc rc = cs_db_begin(db, err);
    if (rc == CS_OK)
        rc = idempotency_writer_add_batch(db, s->list, s->n, err);
    if (rc == CS_OK)
        rc = write_sent(db, s, err);
    if (rc == CS_OK)
        rc = cs_db_commit(db, err);
    if (rc != CS_OK)
        cs_db_rollback(db);
    dbpool_give(m->db, db);
    return rc;
}

/* Waits for work and moves it to *out. Acknowledgment marks wait briefly to share a commit with
 * a submission. Returns false at shutdown. The caller holds the lock. */
static bool next_batch(struct idempotency_writer *m, struct batch *out)
{
    while (m->rows == NULL && m->n_sent == 0 && !m->ending)
        pthread_cond_wait(&m->wanted, &m->lock);
    const int64_t until = cs_monotonic_ms() + LINGER_MS;
    while (m->rows == NULL && m->n_sent < BATCH_MAX / 2 && !m->ending &&
           cs_cond_wait(&m->wanted, &m->lock, until))
        continue;
    out->rows = m->rows;
    for (out->n = 0; m->rows != NULL && out->n < BATCH_MAX; out->n++) {
        out->list[out->n] = m->rows->r;
        m->rows = m->rows->next;
    }
    if (m->rows == NULL)
        m->last = &m->rows;
    memcpy(out->sent, m->sent, m->n_sent * sizeof(m->sent[0]));
    out->n_sent = m->n_sent;
    m->n_sent = 0;
    return out->n + out->n_sent > 0;
}

static void *writer_thread(void *arg)
{
    struct idempotency_writer *m = arg;
    struct batch batch;
    pthread_mutex_lock(&m->lock);
    while (next_batch(m, &batch)) {
        struct cs_err err = {0};
        pthread_mutex_unlock(&m->lock);
        err.rc = write_batch(m, &batch, &err);
        if (err.rc != CS_OK && batch.n == 0)
            cs_log_info("submissions.unmarked", CS_KI("n", batch.n_sent), CS_KERR(&err));
        pthread_mutex_lock(&m->lock);
        for (struct row *r = batch.rows; batch.n > 0; batch.n--) {
            struct row *next = r->next; /* the row may be gone once the lock is released */
            r->err = err;
            r->written = true;
            r = next;
        }
        pthread_cond_broadcast(&m->written);
    }
    pthread_mutex_unlock(&m->lock);
    return NULL;
}

struct idempotency_writer *idempotency_writer_new(struct dbpool *db)
{
    struct idempotency_writer *m = cs_calloc(1, sizeof(*m));
    if (m == NULL)
        return NULL;
    m->db = db;
    m->last = &m->rows;
    pthread_mutex_init(&m->lock, NULL);
    cs_cond_init(&m->wanted);
    cs_cond_init(&m->written);
    m->started = pthread_create(&m->thread, NULL, writer_thread, m) == 0;
    if (m->started)
        return m;
    idempotency_writer_free(m);
    return NULL;
}

void idempotency_writer_free(struct idempotency_writer *m)
{
    if (m == NULL)
        return;
    pthread_mutex_lock(&m->lock);
    m->ending = true;
    pthread_cond_signal(&m->wanted);
    pthread_mutex_unlock(&m->lock);
    if (m->started)
        pthread_join(m->thread, NULL);
    pthread_cond_destroy(&m->wanted);
    pthread_cond_destroy(&m->written);
    pthread_mutex_destroy(&m->lock);
    cs_free(m);
}

/* Queues the row and blocks until it is written. The caller holds the lock. */
static void enqueue_and_wait(struct idempotency_writer *m, struct row *row)
{
    *m->last = row;
    m->last = &row->next;
    pthread_cond_signal(&m->wanted);
    while (!row->written)
        pthread_cond_wait(&m->written, &m->lock);
}

enum cs_rc idempotency_writer_add(struct idempotency_writer *m, const struct idempotency *r,
                                  struct cs_err *err)
{
    struct row row = {.r = r};
    pthread_mutex_lock(&m->lock);
    enqueue_and_wait(m, &row);
    pthread_mutex_unlock(&m->lock);
    if (row.err.rc != CS_OK && err != NULL)
        *err = row.err;
    return row.err.rc;
}

void idempotency_writer_mark_sent(struct idempotency_writer *m, const char *request_id)
{
    pthread_mutex_lock(&m->lock);
    if (m->n_sent < BATCH_MAX)
        memcpy(m->sent[m->n_sent++], request_id, CS_UUID_TEXT);
    pthread_cond_signal(&m->wanted);
    pthread_mutex_unlock(&m->lock);
}
