/* Defines the gateway's state for the activity trail.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdatomic.h>

/* The members of struct gateway that belong to activity/. The threads are NULL in a command. */
struct gateway_activity {
    struct cs_periodic *publish_thread; /* runs activity_publish_tick */
    struct cs_periodic *follow_thread;  /* runs activity_follow_tick */
    atomic_bool migrated;               /* the table 'activity' was found */
};
