/* Keeps the dashboard's totals and the text search index in step with the table 'requests'. It only
 * reads that table, so it never delays the scheduler.
 *
 * Finished requests are indexed in the order of their finish time, with a cursor for each hour. A
 * slow review of all hours, newest first, indexes requests from before the upgrade. It also counts
 * an hour again if a request appeared behind its cursor, as happens after a database restore.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"
#include "store/query.h"

/* The position of the review. Zero-initialize it. */
struct request_index {
    char organization[CS_UUID_TEXT]; /* under review; "" before the first */
    int64_t before_ms;               /* the review continues with earlier hours; 0: none are left */
    int64_t review_debt_us;          /* time that the review has used beyond its allowance */
};

/* Indexes for up to about a second, and sets *more if work is left. It does nothing while another
 * gateway is indexing. It resets the arena, and needs CS_FEATURE_REQUEST_INDEX. Returns the errors
 * of store/query.h. */
enum cs_rc request_index_run(struct request_index *index, struct cs_db *db, struct cs_arena *a,
                             bool *more, struct cs_err *err) CS_MUST_CHECK;

/* Sets *out to whether the index reaches back to from_ms. That is false for a while after the
 * upgrade. */
enum cs_rc request_index_covers(struct cs_db *db, const char *organization, int64_t from_ms,
                                struct cs_arena *a, bool *out, struct cs_err *err) CS_MUST_CHECK;
