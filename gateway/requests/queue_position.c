/* Computes queue positions from the scheduler's rows; see queue_position.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "queue_position.h"

#include "base/clock.h"
#include "core/queue_eta.h"

#include "proto/events.pb-c.h"

#include <string.h>

/* A project's requests are signed in order, so its recent completions predict the wait. */
static json_t *eta_of(struct call *c, struct cs_db *db, const Cs__Store__RequestRecord *r,
                      int64_t place)
{
    struct cs_rows rows;
    struct queue_eta_sample samples[QUEUE_ETA_SAMPLES];
    int64_t seconds = 0;
    const struct cs_value v[] = {CS_VI(CS__EVENTS__STATE__STATE_COMPLETED), CS_VT(r->pool),
                                 CS_VT(r->lane), CS_VT(r->project_id),
                                 CS_VI(queue_eta_sample_count(place))};
    if (cs_db_query(db,
                    "SELECT queued_at_ms, finished_at_ms FROM requests WHERE state=? AND pool=? "
                    "AND lane=? AND project_id=? ORDER BY queued_at_ms DESC LIMIT ?",
                    v, 5, c->a, &rows, NULL) != CS_OK)
        return json_null();
    for (size_t i = 0; i < rows.rows; i++)
        samples[i] = (struct queue_eta_sample){cs_cell_int(&rows, i, 0), cs_cell_int(&rows, i, 1)};
    return queue_eta(samples, rows.rows, place, cs_now_ms(), &seconds) ? json_integer(seconds)
                                                                       : json_null();
}

/* Projects take turns. So each other project adds at most as many requests as this one's
 * position in its own project. */
json_t *queue_position_json(struct call *c, struct cs_db *db, const Cs__Store__RequestRecord *r)
{
    struct cs_rows rows;
    int64_t place = 1;
    int64_t others = 0;
    const struct cs_value v[] = {CS_VI(r->queued_at_ms), CS_VI(CS__EVENTS__STATE__STATE_QUEUED),
                                 CS_VI(CS__EVENTS__STATE__STATE_SIGNING), CS_VT(r->pool),
                                 CS_VT(r->lane)};
    if (r->state != CS__EVENTS__STATE__STATE_QUEUED || r->waiting_code[0] != '\0' ||
        cs_db_query(db,
                    "SELECT project_id, COUNT(IF(queued_at_ms<?,1,NULL)), COUNT(queued_at_ms) FROM "
                    "requests WHERE state IN (?,?) AND pool=? AND lane=? GROUP BY project_id",
                    v, 5, c->a, &rows, NULL) != CS_OK)
        return NULL;
    for (size_t i = 0; i < rows.rows; i++) {
        if (strcmp(cs_cell_text(&rows, i, 0), r->project_id) == 0)
            place += cs_cell_int(&rows, i, 1);
    }
    for (size_t i = 0; i < rows.rows; i++) {
        const int64_t all = cs_cell_int(&rows, i, 2);
        if (strcmp(cs_cell_text(&rows, i, 0), r->project_id) != 0)
            others += all < place ? all : place;
    }
    return json_pack("{s:I,s:o}", "position", (json_int_t)place + others, "etaSeconds",
                     eta_of(c, db, r, place));
}
