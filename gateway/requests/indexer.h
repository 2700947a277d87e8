/* Runs storage/request_index.h in the background.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdint.h>

/* Updates the dashboard's totals and the text search index. This is a periodic.h callback; it
 * returns the milliseconds until the next call. */
int64_t indexer_tick(void *gateway);
