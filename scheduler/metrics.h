/* Declares the scheduler's Prometheus metrics.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/metric.h"

/* Indexes into scheduler_metrics. */
enum scheduler_metric {
    SCHEDULER_RECORDS,
    SCHEDULER_BATCHES,
    SCHEDULER_AGAIN,
    SCHEDULER_FINISHED,
    SCHEDULER_REQUESTS,
    SCHEDULER_OLDEST,
    SCHEDULER_WAITING,
    SCHEDULER_UNBEGUN,
    SCHEDULER_MISSING,
    SCHEDULER_CERTIFICATE,
    SCHEDULER_OUTBOX,
    SCHEDULER_RELAYED,
    SCHEDULER_LEASES,
    SCHEDULER_QUARANTINED
};
/* The metrics with their help texts. An entry without a name ends the table. */
extern struct cs_metric scheduler_metrics[];
