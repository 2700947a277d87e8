/* Defines the gateway's state for key ownership checks and PFX imports.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "store/key_owners.h"

#include <pthread.h>

/* The members of struct gateway that belong to keys/. */
struct gateway_keys {
    pthread_mutex_t permitted_lock; /* guards 'permitted' */
    struct cs_key_cache permitted;  /* keys that passed the ownership check */
    struct cs_periodic *pfx_sweep_thread;
};
