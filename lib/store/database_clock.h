/* Compares this host's clock with the database server's. The scheduler also goes by that clock, so
 * an event with a very different time would make a request's evidence contradict itself.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"

/* Stores the database server's current time in *now_ms. Returns the database's errors. */
enum cs_rc cs_database_clock_read(struct cs_db *db, int64_t *now_ms,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Returns CS_RETRY "clock.wrong" if this host's clock differs from database_ms by more than
 * CS_CLOCK_TOLERANCE_MS. */
enum cs_rc cs_database_clock_compare(int64_t database_ms, struct cs_err *err) CS_MUST_CHECK;
/* Reads the database server's time and compares this host's clock with it. */
enum cs_rc cs_database_clock_check(struct cs_db *db, struct cs_err *err) CS_MUST_CHECK;
