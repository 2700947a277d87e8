/* Declares the auditor's metrics.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/metric.h"

/* Indexes into auditor_metrics. */
enum auditor_metric {
    AUDITOR_LEAVES,
    AUDITOR_DELAY,
    AUDITOR_COMMITS,
    AUDITOR_SIZE,
    AUDITOR_REPUBLISHED,
    AUDITOR_GAPS,
    AUDITOR_BLOBS,
    AUDITOR_ALARMS,
    AUDITOR_BEYOND,
    AUDITOR_COSIGNATURES,
    AUDITOR_AWAY
};
/* The metric definitions, terminated by an entry without a name. */
extern struct cs_metric auditor_metrics[];
