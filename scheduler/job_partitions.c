/* Refreshes the partition counts of the job topics; see job_partitions.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "job_partitions.h"

#include "adapter/kafka/kafka.h"
#include "base/guard.h"
#include "topics/file.h"

int64_t job_partitions_tick(void *producer)
{
    if (CS_GUARD("scheduler-new-partitions"))
        cs_ignore(cs_kafka_producer_refresh(producer, cs_topic_holds_jobs, NULL),
                  "the readiness check 'broker' reports an unavailable Kafka");
    return CS_KAFKA_PARTITIONS_MS;
}
