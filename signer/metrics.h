/* Declares the signer's Prometheus metrics.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/metric.h"

/* Indexes into signer_metrics. */
enum signer_metric {
    SIGNER_JOBS,
    SIGNER_JOB_SECONDS,
    SIGNER_RUNNING,
    SIGNER_HELD,
    SIGNER_DEFERRED,
    SIGNER_QUARANTINED,
    SIGNER_TIMESTAMPS
};
/* The metrics with their help texts. An entry without a name ends the table. */
extern struct cs_metric signer_metrics[];
