/* Fills the table request_words, by which requests are searched, shortly after each submission.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdint.h>

/* Indexes all new requests. This is a periodic.h callback; it returns the milliseconds until the
 * next call. */
int64_t search_index_tick(void *gateway);
