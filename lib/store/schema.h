/* Detects which migrations the database has. A new program may run before its migration, and must
 * notice the migration without a restart.
 *
 * The probe reads information_schema, which needs no grant and lists only the tables that the
 * account may use. So a feature also counts as missing until 'countersign-migrate grants' has run,
 * and for a daemon that has no grant on its table.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"

/* The parts of the schema that programs can run without. */
enum cs_schema_feature {
    CS_FEATURE_DEFERRED_JOBS,      /* 002_waits.sql: the table 'waiting' */
    CS_FEATURE_HOURLY_LIMITS,      /* 019_hourly_limits.sql: the table 'hourly_limits' */
    CS_FEATURE_INSTALLATION,       /* 004_installation.sql: the table 'installation' */
    CS_FEATURE_LIST_INDEXES,       /* 005_growth.sql: the indexes for lists of requests */
    CS_FEATURE_PURGE_PROGRESS,     /* 005_growth.sql: the table 'purged' */
    CS_FEATURE_INVITATIONS_BY_AGE, /* 005_growth.sql: the index for deleting old invitations */
    CS_FEATURE_SEARCH_FLAG,        /* 007_uploads.sql: the column requests.worded */
    CS_FEATURE_REQUEST_INDEX,      /* 017_request_index.sql: dashboard totals and text search */
    CS_FEATURE_POOL_KEYS,          /* 010_keys.sql: the table 'pool_keys' */
    CS_FEATURE_SIGNUP_LINKS,       /* 014_signup_links.sql: the table 'signup_links' */
    CS_FEATURE_SIGNED_INDEX,       /* 013_signed.sql: the index of requests by finish time */
    CS_FEATURE_DIGEST_INDEX,       /* 015_digests.sql: the index of requests by file digests */
    CS_FEATURE_ACTIVITY,           /* 016_activity.sql: the table 'activity_offsets' */
    CS_FEATURES
};

/* Sets *out to whether the database has the feature now. Each call runs one query. Returns the
 * errors of cs_db_query(). */
enum cs_rc cs_schema_has(struct cs_db *db, enum cs_schema_feature feature, struct cs_arena *a,
                         bool *out, struct cs_err *err) CS_MUST_CHECK;

/* Remembers the result for one feature. Zero-initialize it. Not thread-safe. */
struct cs_schema_cache {
    bool present;
    int64_t next_probe_ms; /* on the monotonic clock; 0 while nothing is known */
};

/* Updates cache->present, and returns whether it queried the database. It probes a missing feature
 * once a minute, and a present one never again. A failed probe counts as missing. */
bool cs_schema_refresh(struct cs_schema_cache *cache, struct cs_db *db,
                       enum cs_schema_feature feature, struct cs_arena *a);

/* Records that the feature is missing, for a caller whose statement failed without it. The next
 * probe follows in a minute. */
void cs_schema_set_missing(struct cs_schema_cache *cache);

/* Returns whether the feature was found to be missing. Returns false while nothing is known. */
bool cs_schema_known_missing(const struct cs_schema_cache *cache);
