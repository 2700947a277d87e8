/* Writes an arbitrary record to a topic, so that tests of whole installations can play a client
 * with write access.
 * Usage: write_record BOOTSTRAP TOPIC PARTITION TEXT
 * SPDX-License-Identifier: Apache-2.0 */
#include <librdkafka/rdkafka.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { WAIT_MS = 20000 };

int main(int argc, char **argv)
{
    char why[256];
    if (argc != 5) {
        fputs("usage: write_record BOOTSTRAP TOPIC PARTITION TEXT\n", stderr);
        return 64;
    }
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    rd_kafka_conf_set(conf, "bootstrap.servers", argv[1], why, sizeof(why));
    rd_kafka_t *rk = rd_kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof(why));
    const rd_kafka_resp_err_t e = rd_kafka_producev(
        rk, RD_KAFKA_V_TOPIC(argv[2]), RD_KAFKA_V_PARTITION((int32_t)strtol(argv[3], NULL, 10)),
        RD_KAFKA_V_VALUE(argv[4], strlen(argv[4])), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
        RD_KAFKA_V_END);
    const bool done = e == RD_KAFKA_RESP_ERR_NO_ERROR &&
                      rd_kafka_flush(rk, WAIT_MS) == RD_KAFKA_RESP_ERR_NO_ERROR;
    rd_kafka_destroy(rk);
    return done ? 0 : 1;
}
