/* Writes what was submitted, for repeats.h: those who submit at the same time share one
 * transaction. Thread-safe. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "dbpool.h"
#include "repeats.h"

struct remember;

struct remember *remember_new(struct dbpool *db);
/* Writes what is left. */
void remember_free(struct remember *m);

/* Before it is sent: on CS_OK the database has it for good. */
enum cs_rc remember_submission(struct remember *m, const struct repeat *r,
                               struct cs_err *err) CS_MUST_CHECK;
/* The same for up to 256 that are together already, in one statement on the caller's connection. */
enum cs_rc remember_all(struct cs_db *db, const struct repeat *const *list, size_t count,
                        struct cs_err *err) CS_MUST_CHECK;
/* After Kafka has it: noted in a moment, or before the next remember_submission returns. Until then
 * a repeat sends the event again, and the scheduler drops it. */
void remember_sent(struct remember *m, const char *request_id);
