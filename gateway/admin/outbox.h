/* Publishes the table config_outbox, which holds the revisions that are in MariaDB but not yet
 * on cs.config.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "publish/publish.h"

/* Publishes the rows, oldest first. A row is deleted once all in-sync replicas have its record,
 * and only then is the next one sent. One gateway sends at a time: returns CS_CONFLICT if
 * another still holds the lock after 'wait_s' seconds. Returns CS_RETRY if Kafka or MariaDB is
 * unavailable; unacknowledged rows are kept. */
enum cs_rc outbox_send(struct cs_db *db, struct cs_publisher *p, unsigned wait_s,
                       struct cs_err *err) CS_MUST_CHECK;
/* Takes the outbox lock for this connection, so that no other gateway sends. Returns CS_CONFLICT
 * after 'wait_s' seconds. */
enum cs_rc outbox_lock(struct cs_db *db, unsigned wait_s, struct cs_arena *a,
                       struct cs_err *err) CS_MUST_CHECK;
/* Releases the outbox lock. */
void outbox_unlock(struct cs_db *db, struct cs_arena *a);
/* Stores the number of unpublished rows in *out. */
enum cs_rc outbox_waiting(struct cs_db *db, int64_t *out, struct cs_err *err) CS_MUST_CHECK;
