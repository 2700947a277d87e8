/* Defines the gateway's state for reading signing requests.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "storage/request_index.h"

#include <stdatomic.h>

/* The members of struct gateway that belong to requests/. */
struct gateway_requests {
    struct waiters *waiters;     /* calls that wait for an event */
    struct event_buffer *events; /* recent state changes, for event streams */
    atomic_int open_streams;     /* the number of open event streams */
    atomic_bool lists_migrated;  /* the database has the indexes that list_query.h uses */
    struct cs_periodic *search_index_thread; /* runs search_index_tick */
    struct cs_periodic *indexer_thread;      /* runs indexer_tick; only it uses the next two */
    struct request_index index;
    bool index_migrated;
};
