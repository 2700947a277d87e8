/* Declares the SQL for the tables 'activity' and 'activity_offsets'. Results are in the arena, and
 * errors are those of store/query.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/query.h"
#include "gateway.h"
#include "model/activity.h"
#include "store/query.h"

/* One entry. A text that is NULL is stored as "", and read back as "". */
struct activity_row {
    const char *event_id;
    const char *organization_id;
    int64_t at_ms;
    int64_t last_at_ms;
    int64_t occurrences;
    enum cs_activity_type type;
    const char *action;
    const char *detail;
    const char *subject_id;
    const char *actor_id;
    const char *credential; /* "session", or the id of an API token */
    const char *client;
    const char *policy_id;
    const char *certificate_id;
    const char *quota_id; /* NULL: the row counts against no quota */
    unsigned quota_slot;
    const char *series_id;
    struct cs_bytes pending; /* the event to publish */
    int64_t publish_at_ms;   /* 0: Kafka has the event */
};
struct activity_rows {
    const struct activity_row *of;
    size_t n;
};

/* Sets *out to whether the database has the tables. Once it has, no more queries are made. */
enum cs_rc activity_rows_available(struct gateway *g, struct cs_db *db, struct cs_arena *a,
                                   bool *out, struct cs_err *err) CS_MUST_CHECK;

/* Adds a row. Returns CS_EXISTS if its id or its quota slot is in use. */
enum cs_rc activity_rows_insert(struct cs_db *db, const struct activity_row *row,
                                struct cs_err *err) CS_MUST_CHECK;
/* Adds a summary row, or adds one occurrence to it if it exists and is not published yet. */
enum cs_rc activity_rows_count(struct cs_db *db, const struct activity_row *row,
                               struct cs_err *err) CS_MUST_CHECK;

/* The numbers of single entries in a series and in its quota. */
struct activity_usage {
    unsigned in_series;
    unsigned in_quota;
};
/* Counts the single entries with the row's quota and series. */
enum cs_rc activity_rows_usage(struct cs_db *db, const struct activity_row *row, struct cs_arena *a,
                               struct activity_usage *out, struct cs_err *err) CS_MUST_CHECK;

enum { ACTIVITY_DUE_ROWS = 100 };
/* Reads up to ACTIVITY_DUE_ROWS rows that are due to be published, oldest first. */
enum cs_rc activity_rows_due(struct cs_db *db, int64_t now_ms, struct cs_arena *a,
                             struct activity_rows *out, struct cs_err *err) CS_MUST_CHECK;
/* Postpones a due row to 'until_ms'. Sets *claimed to false if another gateway changed it first. */
enum cs_rc activity_rows_claim(struct cs_db *db, const struct activity_row *row, int64_t until_ms,
                               bool *claimed, struct cs_err *err) CS_MUST_CHECK;
/* Records that Kafka has the row's event, with the count that the event states. */
enum cs_rc activity_rows_published(struct cs_db *db, const struct activity_row *row,
                                   struct cs_err *err) CS_MUST_CHECK;

/* The indexed columns by which rows are selected. */
enum activity_column {
    ACTIVITY_BY_ORGANIZATION,
    ACTIVITY_BY_SUBJECT,
    ACTIVITY_BY_ACTOR,
    ACTIVITY_BY_POLICY,
    ACTIVITY_BY_CERTIFICATE
};
/* Selects the rows that have 'value' in 'column' and match all other members. */
struct activity_filter {
    enum activity_column column;
    const char *value;
    const char *organization_id;
    unsigned types;       /* a mask of 1 << type */
    const char *actor_id; /* "": any */
    /* NULL selects all rows. Otherwise rows about requests need one of these comma-separated policy
     * ids, or 'reader_id' as their actor. */
    const char *policies;
    const char *reader_id;
    int64_t from_ms;
    struct query_cursor before;
    size_t limit;
};
/* Reads the matching rows, newest first. */
enum cs_rc activity_rows_list(struct cs_db *db, const struct activity_filter *filter,
                              struct cs_arena *a, struct activity_rows *out,
                              struct cs_err *err) CS_MUST_CHECK;

/* Sets *out to the time of the user's last sign-in, or to 0 if none is recorded. */
enum cs_rc activity_rows_last_sign_in(struct cs_db *db, const char *user_id, struct cs_arena *a,
                                      int64_t *out, struct cs_err *err) CS_MUST_CHECK;
/* Clears the IP addresses in the rows by or about a user. Also returns CS_OK if the table or its
 * grant is missing. */
enum cs_rc activity_rows_erase_user(struct cs_db *db, const char *user_id,
                                    struct cs_err *err) CS_MUST_CHECK;

/* Sets *out to the next offset of cs.events to copy from this partition. */
enum cs_rc activity_rows_offset(struct cs_db *db, int partition, struct cs_arena *a, int64_t *out,
                                struct cs_err *err) CS_MUST_CHECK;
/* Stores the next offset to copy from this partition. */
enum cs_rc activity_rows_save_offset(struct cs_db *db, int partition, int64_t next,
                                     struct cs_err *err) CS_MUST_CHECK;
