/* Queues a delivery for each webhook that subscribes to a finished request.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "trust/opener.h"

struct cs_db;
struct notifier;

/* A buffer of finished requests whose deliveries have not been queued yet. */
struct hook_list;
/* Creates an empty buffer. Returns NULL if memory runs out. */
struct hook_list *hook_list_new(void);
/* Frees the buffer. Accepts NULL. */
void hook_list_free(struct hook_list *l);

/* Buffers a RequestStateChanged event if its state is final. A full buffer (4096 requests) is
 * flushed first. Call this from the thread that reads cs.events, and do not store or commit the
 * event's offset before hooks_flush() has succeeded. */
enum cs_rc hooks_add_event(struct notifier *n, struct cs_db *db, const struct cs_event *e,
                           struct cs_err *err) CS_MUST_CHECK;
/* Queues the deliveries for all buffered requests. After an error, the remaining requests stay
 * buffered for the next call. */
enum cs_rc hooks_flush(struct notifier *n, struct cs_db *db, struct cs_err *err) CS_MUST_CHECK;
