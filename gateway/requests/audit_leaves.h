/* Finds the audit log leaves of a request's events, using the log's own index.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* An event and its index in the audit log. */
struct audit_leaf {
    const char *event_id;
    uint64_t leaf;
    bool end; /* the event reports the request's final state */
};

/* Lists the request's logged events (at most 1,000) in the call's arena. Returns CS_NOT_FOUND if
 * log.url is not set or the log has no index, and CS_RETRY if the log is unavailable. */
enum cs_rc audit_leaves_find(struct call *c, const char *request_id, struct audit_leaf **out,
                             size_t *n, struct cs_err *err) CS_MUST_CHECK;
