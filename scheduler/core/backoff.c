/* Computes retry delays; see backoff.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backoff.h"

#include "base/guard.h"

#include <stdbool.h>
#include <string.h>

enum { OUTAGE_MAX_MS = 5 * 60 * 1000, NEAR_DEADLINE_MS = 30 * 1000 };

/* These conditions last until an operator acts or an hourly limit refills. An operator's action
 * triggers a retry at once. Any other code is an outage that can end without notice. */
static bool is_lasting(const char *code)
{
    static const char *const codes[] = {
        "keys.pin_incorrect", "keys.pin_locked", "keys.pin_expired",
        "keys.operator",      "keys.not_found",  "keyd.other_key",
        "keys.frozen",        "keys.limits",     "keys.rate_limited"};
    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        if (strcmp(code, codes[i]) == 0)
            return true;
    }
    return false;
}

int64_t backoff_delay_ms(const char *code, uint64_t retries, int64_t remaining_ms)
{
    static const int64_t seconds[] = {1, 4, 10, 30, 60, 120, 300, 600, 1200, 1800};
    const size_t last = sizeof(seconds) / sizeof(seconds[0]) - 1;
    int64_t delay_ms = 1000 * seconds[retries < last ? retries : last];
    if (!is_lasting(code) && delay_ms > OUTAGE_MAX_MS)
        delay_ms = OUTAGE_MAX_MS;
    /* A request must not expire during a long delay when its obstacle is already gone. */
    int64_t limit_ms = remaining_ms / 2;
    if (limit_ms < NEAR_DEADLINE_MS || !CS_GUARD("scheduler-retry-backoff"))
        limit_ms = NEAR_DEADLINE_MS;
    return delay_ms < limit_ms ? delay_ms : limit_ms;
}
