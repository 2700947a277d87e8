/* Writes the marker that lets signers distinguish the artifact store from an empty mount point, or
 * from a wrong bucket or prefix.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdint.h>

struct gateway;

/* Marks the store, and logs a failure. A failure does not stop the gateway: signers also accept an
 * unmarked directory that holds requests, and a bucket gets its marker once it is available. */
void store_marker_write(const struct gateway *g);

/* Marks the store if the database has no signing requests, and waits for an unavailable database.
 * The bucket of an installation with requests already has its marker, unless it is the wrong one or
 * a move is incomplete. This is the function for cs_periodic_start(). */
int64_t store_marker_tick(void *gateway);
