/* Probes information_schema for the objects that migrations create; see schema.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "store/schema.h"

#include "base/clock.h"
#include "store/query.h"

enum { PROBE_EVERY_MS = 60000 };

#define PROBE(view, table)                                                                         \
    "SELECT 1 FROM information_schema." view                                                       \
    " WHERE table_schema=DATABASE() AND table_name='" table "'"
#define TABLE(table) PROBE("tables", table)
#define COLUMN(table, name) PROBE("columns", table) " AND column_name='" name "'"
#define INDEX(table, name) PROBE("statistics", table) " AND index_name='" name "' LIMIT 1"

static const char *const probes[CS_FEATURES] = {
    [CS_FEATURE_DEFERRED_JOBS] = TABLE("waiting"),
    [CS_FEATURE_INSTALLATION] = TABLE("installation"),
    [CS_FEATURE_LIST_INDEXES] = INDEX("requests", "by_file"),
    [CS_FEATURE_PURGE_PROGRESS] = TABLE("purged"),
    [CS_FEATURE_INVITATIONS_BY_AGE] = INDEX("invitations", "by_age"),
    [CS_FEATURE_SEARCH_FLAG] = COLUMN("requests", "worded"),
    [CS_FEATURE_REQUEST_INDEX] = TABLE("search_fragments"),
    [CS_FEATURE_HOURLY_LIMITS] = TABLE("hourly_limits"),
    [CS_FEATURE_POOL_KEYS] = TABLE("pool_keys"),
    [CS_FEATURE_SIGNUP_LINKS] = TABLE("signup_links"),
    [CS_FEATURE_SIGNED_INDEX] = INDEX("requests", "by_signed"),
    [CS_FEATURE_DIGEST_INDEX] = INDEX("requests", "by_digest_stage"),
    [CS_FEATURE_ACTIVITY] = TABLE("activity_offsets"),
};

enum cs_rc cs_schema_has(struct cs_db *db, enum cs_schema_feature feature, struct cs_arena *a,
                         bool *out, struct cs_err *err)
{
    return cs_query_exists(db, (struct cs_query){.sql = probes[feature]}, a, out, err);
}

bool cs_schema_refresh(struct cs_schema_cache *cache, struct cs_db *db,
                       enum cs_schema_feature feature, struct cs_arena *a)
{
    bool present = false;
    if (cache->present || cs_monotonic_ms() < cache->next_probe_ms)
        return false;
    cs_schema_set_missing(cache);
    cache->present = cs_schema_has(db, feature, a, &present, NULL) == CS_OK && present;
    return true;
}

void cs_schema_set_missing(struct cs_schema_cache *cache)
{
    *cache = (struct cs_schema_cache){.next_probe_ms = cs_monotonic_ms() + PROBE_EVERY_MS};
}

bool cs_schema_known_missing(const struct cs_schema_cache *cache)
{
    return !cache->present && cache->next_probe_ms != 0;
}
