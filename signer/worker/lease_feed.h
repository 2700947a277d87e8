/* Consumes cs.leases in its own thread and keeps the newest lease. keyd verifies the scheduler's
 * signature on it. At start, only a fixed number of recent records is read, for the cancellations
 * among them. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "worker_context.h"

struct lease_feed;

/* Starts the thread. The caller passes *out to lease_feed_stop, also after an error. */
enum cs_rc lease_feed_start(struct worker *w, struct lease_feed **out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Stops the thread and frees the feed. 'f' may be NULL. */
void lease_feed_stop(struct lease_feed *f);

/* Returns a copy of the newest lease in the arena, or an empty value if none has arrived. If
 * there is no recent lease, it first waits up to 1.5 s for one. This is a keyd_lease_source;
 * 'worker' is the struct worker that owns the feed. */
struct cs_bytes lease_feed_newest(void *worker, struct cs_arena *a);

/* Returns the earlier of this host's time and the scheduler's time according to the newest lease,
 * so that one wrong clock cannot make a job expire. Returns 0 if no lease has arrived. Any thread.
 */
int64_t lease_feed_now_ms(const struct worker *w);
/* Returns CS_OK if this host's clock agrees with the newest lease within CS_CLOCK_TOLERANCE_MS.
 * Otherwise returns CS_RETRY with "keys.lease_clock", or with "keys.no_lease" if no lease has
 * arrived. Any thread. */
enum cs_rc lease_feed_check_clock(const struct worker *w, struct cs_err *err) CS_MUST_CHECK;
/* Waits up to 1.5 s for the first lease. Once it has arrived, the cancellations that precede it
 * on cs.leases are known. */
void lease_feed_wait(struct worker *w);
