/* Prints the first and the next offset of each partition of a topic, one partition per line.
 *   topic_range BOOTSTRAP TOPIC
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/kafka/kafka.h"

#include <stdio.h>

static enum cs_rc print_ranges(const char *bootstrap, const char *topic, struct cs_err *err)
{
    const struct cs_kafka_options o = {.bootstrap = bootstrap, .client_id = "topic_range"};
    CS_AUTO(cs_kafka_producer) producer = NULL;
    int partitions = 0;
    CS_TRY(cs_kafka_producer_open(&o, &producer, err));
    const struct cs_bus_producer *bus = cs_kafka_producer_port(producer);
    CS_TRY(bus->partitions(bus->self, topic, &partitions, err));
    for (int i = 0; i < partitions; i++) {
        int64_t first = 0;
        int64_t end = 0;
        CS_TRY(cs_kafka_producer_range(producer, topic, i, &first, &end, err));
        printf("%lld %lld\n", (long long)first, (long long)end);
    }
    return CS_OK;
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    if (argc != 3) {
        fputs("usage: topic_range BOOTSTRAP TOPIC\n", stderr);
        return 64;
    }
    if (print_ranges(argv[1], argv[2], &err) == CS_OK)
        return 0;
    fprintf(stderr, "topic_range: %s\n", err.msg);
    return 1;
}
