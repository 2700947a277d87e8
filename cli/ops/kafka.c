/* Reads Kafka's address and TLS settings from options and environment variables.
 * SPDX-License-Identifier: Apache-2.0 */
#include "kafka.h"

enum cs_rc cli_kafka(const struct cli_args *a, const char *client, struct cs_kafka_options *out,
                     struct cs_err *err)
{
    struct cs_kafka_options o = {.client_id = client,
                                 .tls = {.ca_file = cli_value(a, "kafka-ca-file"),
                                         .crl_file = cli_value(a, "kafka-crl-file"),
                                         .certificate = cli_value(a, "kafka-certificate"),
                                         .key = cli_value(a, "kafka-key")}};
    bool said = false;
    bool yes = false;
    CS_TRY(cli_either(a, "kafka-allow-plain", &said, &yes, err));
    o.plain = !said ? CS_PLAIN_UNSET : yes ? CS_PLAIN_ALLOWED : CS_PLAIN_REFUSED;
    CS_TRY(cli_need(a, "kafka", &o.bootstrap, err));
    o.tls.on = o.tls.ca_file != NULL || o.tls.certificate != NULL;
    *out = o;
    return CS_OK;
}
