/* Defines the state that connects the main thread with the lease thread.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdatomic.h>

struct leases;

/* The part of struct sched that belongs to lease/. */
struct lease_state {
    struct leases *thread;      /* NULL unless the thread has been started */
    atomic_bool config_changed; /* cs.config has new records, so waiting requests are retried */
};
