/* What submission.c does for one, for a wave; see together.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "together.h"

#include "base/failpoint.h"
#include "direct.h"
#include "remember.h"
#include "waves.h"

/* Leaves those in the list that are new, and in the database now. They are not marked as sent
 * later: nobody learns their ids before the scheduler has them, and its row says as much. */
static enum cs_rc remember_new_ones(struct call *c, const struct repeat **list, size_t *n,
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

static void begin(struct rider *r, struct cs_publishing **out)
{
    struct gateway *g = r->c->g;
    r->taken = true;
    r->out->waiter = waiter_new(g->waiters, r->repeat->request_id);
    waiter_be_patient(r->out->waiter);
    direct_expect(g->waiters, r->out->waiter, r->out->policy, r->m->cancellation_timeout_s);
    r->err.rc = request_command_begin(g, r->repeat->request_id, &r->m->base, out, &r->err);
}

void together_send(void *const *riders, size_t n)
{
    const struct rider *first = riders[0];
    struct gateway *g = first->c->g;
    const int partitions = atomic_load(&g->partitions);
    const struct repeat *list[WAVE_MOST];
    struct cs_publishing *under_way[WAVE_MOST] = {NULL};
    struct cs_err err = {0};
    size_t left = n;
    for (size_t i = 0; i < n; i++) {
        struct repeat *r = ((struct rider *)riders[i])->repeat;
        repeat_begin_beside(r, i == 0 ? NULL : first->repeat->request_id, partitions);
        list[i] = r;
    }
    if (remember_new_ones(first->c, list, &left, &err) != CS_OK)
        return;
    cs_publisher_hold(g->publisher);
    for (size_t i = 0, k = 0; i < n && k < left; i++) {
        if (((struct rider *)riders[i])->repeat == list[k]) {
            begin(riders[i], &under_way[i]);
            k++;
        }
    }
    cs_publisher_release(g->publisher);
    for (size_t i = n; i-- > 0;) { /* who waits for the last one is woken once */
        struct rider *r = riders[i];
        if (under_way[i] != NULL)
            r->err.rc = request_command_end(under_way[i], &r->err);
    }
}
