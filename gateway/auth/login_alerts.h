/* Records accounts with too many failed sign-ins. The notifier mails these records to
 * administrators.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* A sign-in limit that was reached. */
struct login_alert {
    const char
        *account; /* the entered address or a user id; NULL if one client tried many accounts */
    const char *counter; /* the Redis key of the counter that reached its limit */
    int64_t tries;
};
/* Records an alert after login_throttle.c rejected a sign-in. Per day it records each account once,
 * at most ten accounts per organization, and one alert for all unknown accounts. The entered text
 * is not stored. Failures are only logged and do not affect the response. */
void login_alerts_record(struct call *c, const struct login_alert *what);
