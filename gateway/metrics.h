/* Declares the gateway's metrics.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/metric.h"

/* Indexes into gateway_metrics, whose entries describe each metric. */
enum gateway_metric {
    GATEWAY_REQUESTS,
    GATEWAY_IN_FLIGHT,
    GATEWAY_SUBMISSIONS,
    GATEWAY_UPLOADED,
    GATEWAY_LIMITED,
    GATEWAY_UNRECORDED,
    GATEWAY_CHANGES_WAITING
};
extern struct cs_metric gateway_metrics[];
