/* Detects partitions that an operator adds to the job topics while the scheduler runs.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdint.h>

/* Updates the partition counts of the job topics in 'producer', a struct cs_kafka_producer. Returns
 * the milliseconds until the next call; see base/periodic.h. */
int64_t job_partitions_tick(void *producer);
