/* Deletes rows whose retention period has ended (DESIGN.md, "Retention"). Each call runs one
 * DELETE statement as its own transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"

/* The maximum number of rows that one call deletes. If *n equals it, more rows may be due. */
enum { RETENTION_STEP_ROWS = 100 };

/* Deletes inbox rows older than 14 days in the partitions whose bits are set in 'partitions'.
 * Sets *n to the number of deleted rows. Returns the database's error. */
enum cs_rc retention_delete_inbox(struct cs_db *db, int64_t now_ms, int64_t partitions, uint64_t *n,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Deletes invitations that expired more than 30 days ago. Their links are then reported as
 * unknown instead of expired. Sets *n to the number of deleted rows. Returns the database's
 * error. */
enum cs_rc retention_delete_invitations(struct cs_db *db, int64_t now_ms, struct cs_arena *a,
                                        uint64_t *n, struct cs_err *err) CS_MUST_CHECK;
