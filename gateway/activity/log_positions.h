/* Finds the positions of events in the audit log, using the log's own index.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* An event to find. */
struct log_position {
    const char *key;      /* its Kafka key; NULL: skip this element */
    const char *event_id; /* NULL: the first event of 'type' that has the key */
    const char *type;
    int64_t at_ms; /* about when it occurred; set to the exact time if it is found by type */
    bool found;    /* output */
    uint64_t leaf; /* output */
};

/* Searches the audit log for n events. Events that are not logged yet keep found=false. Returns
 * CS_NOT_FOUND if log.url is not set or the log has no index, and CS_RETRY if it is unavailable.
 * This can take seconds, so release the call's database connection first. */
enum cs_rc log_positions_find(struct call *c, struct log_position *wanted, size_t n,
                              struct cs_err *err) CS_MUST_CHECK;
