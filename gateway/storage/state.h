/* Defines the gateway's state for deleting stored data.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* The members of struct gateway that belong to storage/. */
struct gateway_storage {
    struct cs_periodic *purge_thread; /* runs purge_tick */
};
