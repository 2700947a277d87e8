/* Defines the gateway's state for verifying files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "storage/digest_queries.h"

#include <stdatomic.h>

/* The members of struct gateway that belong to verify/. */
struct gateway_verify {
    struct cs_periodic *index_thread; /* runs digest_index_tick, which owns the next two */
    struct digest_cursor backlog;
    bool failing;       /* the last pass failed, and that was logged */
    atomic_int parsers; /* the number of uploads that are being parsed */
};
