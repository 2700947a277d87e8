/* Keeps a bounded set of the most recently added UUIDs, such as those of canceled or completed
 * jobs. All functions are thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>

struct recent;

/* Returns a set that holds the newest 'room' IDs, or NULL if memory runs out. */
struct recent *recent_ids_new(size_t room);
/* Frees the set, which may be NULL. */
void recent_ids_free(struct recent *r);
/* Adds the ID, replacing the oldest one if the set is full. Ignores a string that is not a UUID. */
void recent_ids_add(struct recent *r, const char *id);
/* Returns whether the ID is in the set. */
bool recent_ids_has(struct recent *r, const char *id);
