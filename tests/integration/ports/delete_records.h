/* Deletes Kafka records immediately, as retention eventually would.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stdint.h>

/* Deletes all records before 'offset'. Returns false if Kafka rejects the request or does not
 * respond. */
bool delete_records(const char *bootstrap, const char *topic, int partition, int64_t offset);
