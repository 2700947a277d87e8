/* Partitions come and go: epochs make sure that only one scheduler changes a partition's requests.
 * SPDX-License-Identifier: Apache-2.0 */
#include "owners.h"

#include "base/clock.h"
#include "base/failpoint.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"
#include "codec/message.h"
#include "lease/lease.h"
#include "restore/restore.h"
#include "txn/relay.h"

#include <string.h>
#include <time.h>

/* Between tries while the database is away: it tells nobody that it is back. */
static void back_off(void)
{
    const struct timespec second = {.tv_sec = 1};
    nanosleep(&second, NULL);
}

/* An epoch is the time of its claim: a database out of a backup has old ones, and signers take no
 * lease of an epoch before the newest that they have seen. */
static enum cs_rc claim(struct sched *s, int partition, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    struct cs_rows rows;
    const int64_t now = cs_now_ms();
    char owner[100]; /* gateways read the schema version to learn which events they may publish */
    CS_TRY(cs_strf(owner, sizeof(owner), err, "%s schema=%d", s->boot_id, CS_SCHEMA_VERSION));
    const struct cs_value v[] = {CS_VI(partition), CS_VT(owner), CS_VI(now),
                                 CS_VI(CS_GUARD("scheduler-epoch-restored") ? now : 1)};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_db_exec(s->db,
                      "INSERT INTO partition_owners(partition_no, owner, since_ms, epoch) "
                      "VALUES(?,?,?,?) ON DUPLICATE KEY UPDATE "
                      "epoch=GREATEST(epoch+1, VALUES(epoch)), owner=VALUES(owner), "
                      "since_ms=VALUES(since_ms)",
                      v, 4, NULL, err));
    CS_TRY(cs_db_query(s->db, "SELECT epoch FROM partition_owners WHERE partition_no=? AND owner=?",
                       v, 2, a, &rows, err));
    if (rows.rows != 1)
        return cs_err_set(err, CS_RETRY, "another scheduler claimed partition %d at the same time",
                          partition);
    s->owned[partition] = (struct owned){.mine = true, .epoch = (uint64_t)cs_cell_int(&rows, 0, 0)};
    if (partition == 0)
        leases_own(s->lease.thread, s->owned[0].epoch);
    s->txn.relay_due = true;
    s->handlers.dispatch.backlog = true;
    s->txn.idle_until_ms = 0;
    cs_log_info("partition.owned", CS_KI("partition", partition),
                CS_KI("epoch", s->owned[partition].epoch));
    return CS_OK;
}

/* The database knows what was applied; Kafka's committed offsets are not asked. */
static enum cs_rc find_start(struct sched *s, struct cs_bus_position *p, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(p->topic), CS_VI(p->partition)};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_db_query(s->db,
                       "SELECT next_offset FROM consumed_offsets WHERE topic=? AND partition_no=?",
                       v, 2, a, &rows, err));
    p->start = rows.rows == 1 ? CS_BUS_OFFSET : CS_BUS_BEGINNING;
    p->offset = rows.rows == 1 ? cs_cell_int(&rows, 0, 0) : 0;
    return CS_OK;
}

enum cs_rc owners_take(struct sched *s, struct cs_bus_position *p, struct cs_err *err)
{
    CS_TRY(cs_db_ping(s->db, err));
    CS_TRY(find_start(s, p, err));
    if (strcmp(p->topic, "cs.commands") == 0)
        CS_TRY(claim(s, p->partition, err));
    CS_FAILPOINT("scheduler.partition.claimed");
    return CS_OK;
}

static enum cs_rc take_and_catch_up(struct sched *s, struct cs_bus_position *p, struct cs_err *err)
{
    CS_TRY(owners_take(s, p, err));
    const enum cs_rc rc =
        strcmp(p->topic, "cs.commands") == 0 ? restore_run(s, p->partition, err) : CS_OK;
    if (rc ==
        CS_FATAL) { /* somebody else claimed it meanwhile: claiming it back would go on for ever */
        cs_app_fail(s->app, err);
        atomic_store(&s->stop, true);
    }
    return rc;
}

/* Nothing can be applied without the database, so waiting for it here holds nobody up. */
void owners_assigned(void *ctx, struct cs_bus_position *p, size_t n)
{
    struct sched *s = ctx;
    relay_stop(s);
    for (size_t i = 0; i < n; i++) {
        struct cs_err err = {0};
        if (p[i].partition >= SCHED_PARTITIONS)
            continue;
        while (take_and_catch_up(s, &p[i], &err) != CS_OK && !atomic_load(&s->stop)) {
            cs_app_check(s->app, "mariadb", false, err.msg);
            cs_log_warn("partition.wait", CS_KI("partition", p[i].partition), CS_KERR(&err));
            back_off();
        }
    }
    cs_app_check(s->app, "mariadb", true, "");
}

void owners_revoked(void *ctx, const struct cs_bus_position *p, size_t n, bool lost)
{
    struct sched *s = ctx;
    relay_stop(s);
    s->txn.results.n = 0; /* whoever gets their partitions reads them again */
    for (size_t i = 0; i < n; i++) {
        if (strcmp(p[i].topic, "cs.commands") != 0 || p[i].partition >= SCHED_PARTITIONS)
            continue;
        s->owned[p[i].partition].mine = false;
        if (p[i].partition == 0)
            leases_own(s->lease.thread, 0);
        cs_log_info("partition.gone", CS_KI("partition", p[i].partition), CS_KI("lost", lost));
    }
}
