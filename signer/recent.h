/* The newest ids of some kind: jobs that were canceled, or answered.
 * Thread-safe. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>

struct recent;

/* For the newest 'room' of them. NULL without memory. */
struct recent *recent_new(size_t room);
void recent_free(struct recent *r);
/* What is no UUID is never among them. */
void recent_add(struct recent *r, const char *id);
bool recent_has(struct recent *r, const char *id);
