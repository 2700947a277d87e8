/* Keeps the Kafka cluster id and the lost-jobs flags in the table 'installation'; see cluster.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "store/cluster.h"

#include "base/arena.h"
#include "base/guard.h"
#include "store/schema.h"

#include <string.h>

enum { ARENA = 64 << 10 };

static enum cs_rc compare_id(struct cs_db *db, const char *id, bool record, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_rows rows;
    bool migrated = false;
    const struct cs_value v[] = {CS_VT(id)};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_schema_has(db, CS_FEATURE_INSTALLATION, a, &migrated, err));
    if (!migrated)
        return CS_OK;
    if (record)
        CS_TRY(cs_db_exec(db, "INSERT IGNORE INTO installation(name, value) VALUES('kafka',?)", v,
                          1, NULL, err));
    CS_TRY(cs_db_query(db, "SELECT value FROM installation WHERE name='kafka'", NULL, 0, a, &rows,
                       err));
    if (rows.rows != 1 || strcmp(cs_cell_text(&rows, 0, 0), id) == 0 || !CS_GUARD("kafka-replaced"))
        return CS_OK;
    return cs_err_code(err, CS_CONFLICT, "kafka.replaced",
                       "Kafka's cluster ID (%s) differs from the one in the database (%s); stop "
                       "every daemon and run countersign-recover",
                       id, cs_cell_text(&rows, 0, 0));
}

enum cs_rc cs_cluster_check(struct cs_db *db, const char *id, struct cs_err *err)
{
    return compare_id(db, id, true, err);
}

enum cs_rc cs_cluster_compare(struct cs_db *db, const char *id, struct cs_err *err)
{
    return compare_id(db, id, false, err);
}

enum cs_rc cs_cluster_set(struct cs_db *db, const char *id, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VT(id)};
    return cs_db_exec(db, "REPLACE INTO installation(name, value) VALUES('kafka',?)", v, 1, NULL,
                      err);
}

/* Detects an emptied cluster. Where operators set the cluster id by hand, new storage gets the
 * same id as the old. */
static enum cs_rc check_emptied(struct cs_db *db, const struct cs_kafka_options *kafka,
                                struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_rows rows;
    bool empty = false;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = cs_db_query(
        db, "SELECT 1 FROM consumed_offsets WHERE next_offset>0 LIMIT 1", NULL, 0, a, &rows, err);
    /* Outdated grants, or a new installation. */
    if (rc == CS_DENIED || (rc == CS_OK && rows.rows == 0))
        return CS_OK;
    CS_TRY(rc);
    CS_TRY(cs_kafka_is_empty(kafka, &empty, err));
    if (!empty || !CS_GUARD("kafka-emptied"))
        return CS_OK;
    return cs_err_code(err, CS_CONFLICT, "kafka.replaced",
                       "Kafka is empty, but the database has offsets for it; stop every daemon and "
                       "run countersign-recover");
}

enum cs_rc cs_cluster_same(struct cs_db *db, const struct cs_kafka_options *kafka,
                           struct cs_err *err)
{
    char id[CS_KAFKA_CLUSTER];
    CS_TRY(cs_kafka_cluster_id(kafka, id, err));
    CS_TRY(cs_cluster_check(db, id, err));
    return check_emptied(db, kafka, err);
}

enum cs_rc cs_cluster_jobs_lost(struct cs_db *db, int partition, bool *out, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(partition)};
    *out = false;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_schema_has(db, CS_FEATURE_INSTALLATION, a, out, err));
    if (!*out)
        return CS_OK;
    CS_TRY(cs_db_query(db, "SELECT 1 FROM installation WHERE name=CONCAT('lost_jobs.', ?)", v, 1, a,
                       &rows, err));
    *out = rows.rows > 0 && CS_GUARD("kafka-lost-jobs");
    return CS_OK;
}

enum cs_rc cs_cluster_jobs_repeated(struct cs_db *db, int partition, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VI(partition)};
    bool lost = false;
    CS_TRY(cs_cluster_jobs_lost(db, partition, &lost, err));
    return !lost ? CS_OK
                 : cs_db_exec(db, "DELETE FROM installation WHERE name=CONCAT('lost_jobs.', ?)", v,
                              1, NULL, err);
}

enum cs_rc cs_cluster_lose_jobs(struct cs_db *db, int partition, struct cs_err *err)
{
    const struct cs_value v[] = {CS_VI(partition)};
    return cs_db_exec(db,
                      "REPLACE INTO installation(name, value) VALUES(CONCAT('lost_jobs.', ?), '')",
                      v, 1, NULL, err);
}
