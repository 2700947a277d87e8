/* Classifies the events that start a CI run; see build_event.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "model/build_event.h"

#include "base/str.h"

#include <string.h>

bool cs_build_event_listed(const char *list, const char *event)
{
    for (const char *at = list; *(at += strspn(at, ",")) != '\0';) {
        const size_t n = strcspn(at, ",");
        if (n == strlen(event) && strncmp(at, event, n) == 0)
            return true;
        at += n;
    }
    return false;
}

bool cs_build_event_is_pull_request(const char *event)
{
    return cs_str_starts(event, "pull_request") ||
           cs_build_event_listed("merge_request_event,external_pull_request_event", event);
}
