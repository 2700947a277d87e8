/* Writes and reads the dashboard's totals, which are the table request_totals. All functions return
 * the errors of store/query.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/request_totals.h"
#include "list_query.h"

/* The totals of one certificate and signing policy. */
struct totals_row {
    const char *certificate_id;
    const char *policy_id; /* NULL in the results of totals_query_days */
    int64_t hour;          /* since 1970; in results, the first hour of the day */
    struct request_totals totals;
};

/* Adds each row to the totals of its hour and its day. */
enum cs_rc totals_query_add(struct cs_db *db, const char *organization,
                            const struct totals_row *rows, size_t n, struct cs_arena *a,
                            struct cs_err *err) CS_MUST_CHECK;

/* Deletes the totals of one hour, and removes them from its day. Call it in a transaction. */
enum cs_rc totals_query_delete_hour(struct cs_db *db, const char *organization, int64_t hour,
                                    struct cs_err *err) CS_MUST_CHECK;

/* Selects the requests that a user may read. */
struct totals_filter {
    const char *organization;
    bool whole; /* the whole organization; ignores policies */
    struct list_query_ids policies;
    int64_t first_hour; /* of the first day */
};

struct totals_rows {
    struct totals_row *of;
    size_t n;
};

/* Reads one row for each day and certificate into the arena, oldest first. */
enum cs_rc totals_query_days(struct cs_db *db, const struct totals_filter *filter,
                             struct cs_arena *a, struct totals_rows *out,
                             struct cs_err *err) CS_MUST_CHECK;

/* Counts the requests that wait for approval now, however old they are. */
enum cs_rc totals_query_pending(struct cs_db *db, const struct totals_filter *filter,
                                struct cs_arena *a, int64_t *out, struct cs_err *err) CS_MUST_CHECK;

/* Sets *out to whether the organization has ever signed anything. */
enum cs_rc totals_query_has_signed(struct cs_db *db, const char *organization, struct cs_arena *a,
                                   bool *out, struct cs_err *err) CS_MUST_CHECK;
