/* MariaDB connections that call threads borrow. Thread-safe. While the server is away, or hangs,
 * nobody waits for it but a thread of the pool, which asks until it answers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"

struct dbpool;

/* Opens nothing yet: the gateway starts, and takes submissions, without a database. */
struct dbpool *dbpool_new(const struct cs_db_options *o);
void dbpool_free(struct dbpool *p);

/* Waits for a free one up to 5 s. CS_RETRY when the database is away: at once, but for those who
 * find that out. */
enum cs_rc dbpool_take(struct dbpool *p, struct cs_db **out, struct cs_err *err) CS_MUST_CHECK;
void dbpool_give(struct dbpool *p, struct cs_db *db);
/* Gives it back early, before a long wait; *db is NULL afterwards, which dbpool_give takes. */
void dbpool_release(struct dbpool *p, struct cs_db **db);
