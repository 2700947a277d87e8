/* Stores how far the notifier has processed each topic. The offsets are rows of consumed_offsets
 * under the notifier's own names.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"

#define MARK_EVENTS "notifier:cs.events"     /* events below it are applied */
#define MARK_NOTICES "notifier:cs.notices"   /* reports below it are in the table */
#define MARK_ALARMS "notifier:cs.quarantine" /* records below it were scanned */

/* Returns true if a partition must resume at the offset in the database ('known') instead of the
 * consumer group's ('committed'; -1 if it has none or it expired). This happens after restoring
 * a backup, which may be as old as the first event. */
static inline bool offset_rows_override_group(int64_t known, int64_t committed)
{
    return committed < 0 ? known > 0 : known >= 0 && known < committed;
}

/* Reads the stored offset of a partition. Sets *out to -1 if there is none or the grants are
 * outdated. */
enum cs_rc offset_rows_get(struct cs_db *db, struct cs_arena *a, const char *name, int partition,
                           int64_t *out, struct cs_err *err) CS_MUST_CHECK;
/* Stores next[i] for each partition i where it is not 0, in one transaction. An offset never
 * decreases. Returns CS_DENIED if the grants are outdated. */
enum cs_rc offset_rows_put(struct cs_db *db, const char *name, const int64_t *next, size_t n,
                           struct cs_err *err) CS_MUST_CHECK;
/* Stores the initial offset of a partition, which may be 0. An existing offset is kept. */
enum cs_rc offset_rows_init(struct cs_db *db, const char *name, int partition, int64_t next,
                            struct cs_err *err) CS_MUST_CHECK;
