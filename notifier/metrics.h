/* Declares the notifier's metrics.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/metric.h"

/* Indexes into notifier_metrics. */
enum notifier_metric {
    NOTIFIER_MAILS,
    NOTIFIER_AGAIN,
    NOTIFIER_MAIL_SECONDS,
    NOTIFIER_WAITING,
    NOTIFIER_OVERDUE,
    NOTIFIER_QUARANTINED,
    NOTIFIER_IN_FLIGHT,
    NOTIFIER_EVENT_SECONDS,
    NOTIFIER_EVENTS_AGAIN,
    NOTIFIER_UNTOLD,
    NOTIFIER_HOOKS,
    NOTIFIER_HOOKS_AGAIN,
    NOTIFIER_HOOK_SECONDS,
    NOTIFIER_HOOKS_WAITING,
    NOTIFIER_HOOKS_IN_FLIGHT
};
/* The metric definitions, terminated by an entry without a name. */
extern struct cs_metric notifier_metrics[];
