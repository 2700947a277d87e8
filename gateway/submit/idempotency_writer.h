/* Writes the rows of the table 'submissions', by which idempotency.h detects duplicates. Concurrent
 * submissions share one transaction. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "idempotency.h"
#include "storage/dbpool.h"

struct idempotency_writer;

/* Creates the writer and starts its thread. The pool is borrowed. Returns NULL on failure. */
struct idempotency_writer *idempotency_writer_new(struct dbpool *db);
/* Flushes pending writes and frees the writer. Accepts NULL. */
void idempotency_writer_free(struct idempotency_writer *m);

/* Records a submission and waits for the commit. Call it before the event is published. On CS_OK
 * the row is durable. */
enum cs_rc idempotency_writer_add(struct idempotency_writer *m, const struct idempotency *r,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Records a batch of up to 256 submissions in one statement on the caller's connection. */
enum cs_rc idempotency_writer_add_batch(struct cs_db *db, const struct idempotency *const *list,
                                        size_t count, struct cs_err *err) CS_MUST_CHECK;
/* Marks a submission as acknowledged by Kafka. The mark is written shortly afterwards, at the
 * latest before the next idempotency_writer_add returns. Until then a duplicate publishes the
 * event again, and the scheduler drops it. */
void idempotency_writer_mark_sent(struct idempotency_writer *m, const char *request_id);
