/* Sorts a batch of records by timestamp, so that the log shows a request's events in the order
 * in which they happened.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/bus.h"

/* The largest batch that is sorted. */
enum { ORDER_MOST = 2048 };

/* Sorts the records in place. Records of one partition keep their order, whatever their
 * timestamps are. A batch larger than ORDER_MOST is left unchanged. Not thread-safe. */
void order_by_time(struct cs_record *records, size_t n);
