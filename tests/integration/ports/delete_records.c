/* Deletes Kafka records through the admin API; see delete_records.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "delete_records.h"

#include <librdkafka/rdkafka.h>

enum { WAIT_MS = 20000 };

bool delete_records(const char *bootstrap, const char *topic, int partition, int64_t offset)
{
    char why[256];
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    rd_kafka_conf_set(conf, "bootstrap.servers", bootstrap, why, sizeof(why));
    rd_kafka_t *rk = rd_kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof(why));
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(list, topic, partition)->offset = offset;
    rd_kafka_DeleteRecords_t *d = rd_kafka_DeleteRecords_new(list);
    rd_kafka_queue_t *q = rd_kafka_queue_new(rk);
    rd_kafka_DeleteRecords(rk, &d, 1, NULL, q);
    rd_kafka_event_t *e = rd_kafka_queue_poll(q, WAIT_MS);
    const bool done = e != NULL && rd_kafka_event_error(e) == RD_KAFKA_RESP_ERR_NO_ERROR;
    rd_kafka_event_destroy(e);
    rd_kafka_queue_destroy(q);
    rd_kafka_DeleteRecords_destroy(d);
    rd_kafka_topic_partition_list_destroy(list);
    rd_kafka_destroy(rk);
    return done;
}
