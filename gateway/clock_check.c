/* Compares the gateway's clock with the database server's; see clock_check.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "clock_check.h"

#include "base/clock.h"
#include "gateway.h"
#include "store/database_clock.h"

enum { EVERY_MS = 2000, READING_VALID_MS = 60000 };

/* The reading is kept relative to the monotonic clock, so a step of the wall clock shows at once.
 */
enum cs_rc clock_check(struct gateway *g, struct cs_err *err)
{
    const int64_t now = cs_monotonic_ms();
    if (now >= atomic_load(&g->database_clock_until_ms))
        return CS_OK;
    return cs_database_clock_compare(now + atomic_load(&g->database_clock_offset_ms), err);
}

int64_t clock_check_tick(void *gateway)
{
    struct gateway *g = gateway;
    struct cs_db *db = NULL;
    struct cs_err err = {0};
    int64_t database_ms = 0;
    if (dbpool_take(g->db, &db, &err) == CS_OK &&
        cs_database_clock_read(db, &database_ms, &err) == CS_OK) {
        const int64_t now = cs_monotonic_ms();
        atomic_store(&g->database_clock_offset_ms, database_ms - now);
        atomic_store(&g->database_clock_until_ms, now + READING_VALID_MS);
    }
    dbpool_give(g->db, db);
    const bool ok = clock_check(g, &err) == CS_OK;
    cs_app_check(g->app, "clock", ok, ok ? "" : err.msg);
    return EVERY_MS;
}
