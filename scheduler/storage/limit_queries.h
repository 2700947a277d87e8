/* Reads and writes the token buckets in the table 'hourly_limits'. Both functions must run in one
 * transaction, and return the errors of cs_db_exec().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/token_bucket.h"
#include "store/query.h"

/* Locks the bucket's row until the transaction ends, and reads it into *bucket. If there is no
 * such row, creates it from *bucket. */
enum cs_rc limit_query_lock(struct cs_db *db, const char *id, struct cs_arena *a,
                            struct token_bucket *bucket, struct cs_err *err) CS_MUST_CHECK;
/* Stores a bucket that this transaction has locked. */
enum cs_rc limit_query_save(struct cs_db *db, const char *id, const struct token_bucket *bucket,
                            struct cs_err *err) CS_MUST_CHECK;
