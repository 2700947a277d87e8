/* Consumes cs.leases in its own thread and keeps the newest lease. keyd verifies the scheduler's
 * signature on it. At start, only a fixed number of recent records is read, for the cancellations
 * among them. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "worker.h"

struct lease_feed;

enum cs_rc lease_feed_start(struct worker *w, struct lease_feed **out,
                            struct cs_err *err) CS_MUST_CHECK;
void lease_feed_stop(struct lease_feed *f);

/* A keyd_lease_source; ctx is the struct worker whose feed it asks. Waits up to a second and a half
 * for one that is not over. */
struct cs_bytes lease_feed_newest(void *worker, struct cs_arena *a);

/* Returns the earlier of this host's time and the scheduler's time according to the newest lease,
 * so that one wrong clock cannot make a job expire. Returns 0 if no lease has arrived. Any thread.
 */
int64_t lease_feed_now_ms(const struct worker *w);
/* Returns CS_OK if this host's clock agrees with the newest lease within CS_CLOCK_TOLERANCE_MS.
 * Otherwise returns CS_RETRY with "keys.lease_clock", or with "keys.no_lease" if no lease has
 * arrived. Any thread. */
enum cs_rc lease_feed_check_clock(const struct worker *w, struct cs_err *err) CS_MUST_CHECK;
/* Until a lease has come, a moment at most: what was canceled before it is known then. */
void lease_feed_wait(struct worker *w);
