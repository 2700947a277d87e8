/* Does for a batch what submission.c does for one request; see hash_batch_submit.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "hash_batch_submit.h"

#include "base/failpoint.h"
#include "hash_batch.h"
#include "hash_result.h"
#include "idempotency_writer.h"

/* Reduces the list to the new submissions and records them. They are never marked as
 * acknowledged: clients learn their ids only after the scheduler has them, and its row proves as
 * much. */
static enum cs_rc record_new_submissions(struct call *c, const struct idempotency **list, size_t *n,
                                         struct cs_err *err)
{
    struct cs_db *db = NULL;
    CS_TRY(dbpool_take(c->g->db, &db, err));
    enum cs_rc rc = idempotency_filter_new(c->g, db, list, n, c->a, err);
    CS_FAILPOINT("gateway.repeat.before_remembered");
    if (rc == CS_OK)
        rc = idempotency_writer_add_batch(db, list, *n, err);
    CS_FAILPOINT("gateway.repeat.remembered");
    dbpool_give(c->g->db, db);
    return rc;
}

static void begin_publish(struct hash_batch_entry *r, struct cs_publishing **out)
{
    struct gateway *g = r->c->g;
    r->taken = true;
    r->out->waiter = waiter_new(g->requests.waiters, r->repeat->request_id);
    waiter_be_patient(r->out->waiter);
    hash_result_expect(g->requests.waiters, r->out->waiter, r->out->policy,
                       r->m->cancellation_timeout_s);
    r->err.rc = request_command_begin(g, r->repeat->request_id, &r->m->base, out, &r->err);
}

void hash_batch_submit(void *const *entries, size_t n)
{
    const struct hash_batch_entry *first = entries[0];
    struct gateway *g = first->c->g;
    const int partitions = atomic_load(&g->submit.partitions);
    const struct idempotency *list[HASH_BATCH_MAX];
    struct cs_publishing *publishing[HASH_BATCH_MAX] = {NULL};
    struct cs_err err = {0};
    size_t left = n;
    for (size_t i = 0; i < n; i++) {
        struct idempotency *r = ((struct hash_batch_entry *)entries[i])->repeat;
        idempotency_assign_batch_id(r, i == 0 ? NULL : first->repeat->request_id, partitions);
        list[i] = r;
    }
    if (record_new_submissions(first->c, list, &left, &err) != CS_OK)
        return;
    cs_publisher_hold(g->publisher);
    for (size_t i = 0, k = 0; i < n && k < left; i++) {
        if (((struct hash_batch_entry *)entries[i])->repeat == list[k]) {
            begin_publish(entries[i], &publishing[i]);
            k++;
        }
    }
    cs_publisher_release(g->publisher);
    for (size_t i = n; i-- > 0;) { /* last first, so that this thread wakes only once */
        struct hash_batch_entry *r = entries[i];
        if (publishing[i] != NULL)
            r->err.rc = request_command_end(publishing[i], &r->err);
    }
}
