/* This module lists the changes to valid evidence that may be accepted, each with its reason. Any
 * other accepted change is a vulnerability. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>

/* Whether this change is in the table. 'helped': with the scheduler's key as well. */
bool harmless(const char *chain, bool helped, const char *part, const char *path, const char *how);
/* The rows that nothing matched, one after the other; NULL at the end. */
const char *harmless_idle(size_t *from);
