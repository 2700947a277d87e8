/* The newest few thousand ids of some kind: jobs that were canceled, records that were answered.
 * Thread-safe. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

struct recent;

/* NULL without memory. */
struct recent *recent_new(void);
void recent_free(struct recent *r);
/* What is no UUID is never among them. */
void recent_add(struct recent *r, const char *id);
bool recent_has(struct recent *r, const char *id);
