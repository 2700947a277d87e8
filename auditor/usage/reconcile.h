/* Compares the HSM's usage counter with the log, and raises an alarm for any use of a key that
 * no event accounts for.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "hsm_counter.h"
#include "index/index.h"
#include "port/bus.h"

/* The most partitions that cs.results may have. */
enum { RECONCILE_PARTITIONS = 1024 };

struct cs_app;

/* The phases of one comparison: idle, waiting for the counter, and waiting for the log to
 * include every operation that was announced before the counter was read. */
enum reconcile_phase { RECONCILE_IDLE, RECONCILE_ASKED, RECONCILE_CATCHING_UP };

/* The state of the comparison. The caller sets the members up to 'interval_ms' and zeroes the
 * rest. */
struct reconcile {
    struct cs_app *app;
    struct hsm_counter *counter; /* NULL if no counter program is configured */
    struct index *index;
    struct store *store;
    const struct cs_bus_producer *bus; /* publishes alarms on cs.quarantine */
    int interval_ms;
    /* Only the auditor's main thread uses the members below. */
    enum reconcile_phase phase;
    int64_t next_ms;
    struct hsm_counter_line lines[COUNTER_LINES];
    struct key_usage_totals before[COUNTER_LINES];
    size_t n;
    struct key_usage known;             /* the log's counts when the reading started */
    int64_t ends[RECONCILE_PARTITIONS]; /* end offsets of cs.results after the reading */
    size_t n_ends;
};

/* Advances the comparison by one step, without waiting for the counter program. 'consumer'
 * supplies the end offsets of cs.results. */
void reconcile_step(struct reconcile *r, const struct cs_bus_consumer *consumer, int64_t now_ms);
/* Stops the counter thread and frees what 'r' owns. */
void reconcile_done(struct reconcile *r);
