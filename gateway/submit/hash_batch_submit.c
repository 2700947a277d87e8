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
static enum cs_rc record_new_submissions(struct call *c, const struct repeat **list, size_t *n,
                                         struct cs_err *err)
{
    struct cs_db *db = NULL;
    CS_TRY(dbpool_take(c->g->db, &db, err));
    enum cs_rc rc = repeat_sift(c->g, db, list, n, c->a, err);
    CS_FAILPOINT("gateway.repeat.before_remembered");
    if (rc == CS_OK)
        rc = remember_all(db, list, *n, err);
    CS_FAILPOINT("gateway.repeat.remembered");
    dbpool_give(c->g->db, db);
    return rc;
}

static void begin_publish(struct rider *r, struct cs_publishing **out)
{
    struct gateway *g = r->c->g;
    r->taken = true;
    r->out->waiter = waiter_new(g->waiters, r->repeat->request_id);
    waiter_be_patient(r->out->waiter);
    direct_expect(g->waiters, r->out->waiter, r->out->policy, r->m->cancellation_timeout_s);
    r->err.rc = request_command_begin(g, r->repeat->request_id, &r->m->base, out, &r->err);
}

void together_send(void *const *entries, size_t n)
{
    const struct rider *first = entries[0];
    struct gateway *g = first->c->g;
    const int partitions = atomic_load(&g->partitions);
    const struct repeat *list[WAVE_MOST];
    struct cs_publishing *publishing[WAVE_MOST] = {NULL};
    struct cs_err err = {0};
    size_t left = n;
    for (size_t i = 0; i < n; i++) {
        struct repeat *r = ((struct rider *)entries[i])->repeat;
        repeat_begin_beside(r, i == 0 ? NULL : first->repeat->request_id, partitions);
        list[i] = r;
    }
    if (record_new_submissions(first->c, list, &left, &err) != CS_OK)
        return;
    cs_publisher_hold(g->publisher);
    for (size_t i = 0, k = 0; i < n && k < left; i++) {
        if (((struct rider *)entries[i])->repeat == list[k]) {
            begin_publish(entries[i], &publishing[i]);
            k++;
        }
    }
    cs_publisher_release(g->publisher);
    for (size_t i = n; i-- > 0;) { /* last first, so that this thread wakes only once */
        struct rider *r = entries[i];
        if (publishing[i] != NULL)
            r->err.rc = request_command_end(publishing[i], &r->err);
    }
}
