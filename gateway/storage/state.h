/* Defines the gateway's state for deleting stored data and marking the artifact store.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* The members of struct gateway that belong to storage/. */
struct gateway_storage {
    struct cs_periodic *purge_thread;  /* runs purge_tick */
    struct cs_periodic *marker_thread; /* NULL if the artifact store is a directory */
    bool marker_decided;               /* only marker_thread uses it */
};
