/* Defines the connection options of the commands that read Kafka.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "args.h"

/* Rows for a command's option table. The variables are the same as the daemons', so that one
 * environment file configures both. */
#define CLI_KAFKA_FLAGS                                                                            \
    {"kafka", CLI_VALUE, "COUNTERSIGN_KAFKA", NULL, "Kafka's bootstrap servers, by commas."},      \
        {"kafka-ca-file", CLI_VALUE, "COUNTERSIGN_KAFKA_CA_FILE", NULL,                            \
         "PEM file of the authorities that the brokers' certificates may come from; with it "      \
         "TLS."},                                                                                  \
        {"kafka-crl-file", CLI_VALUE, "COUNTERSIGN_KAFKA_CRL_FILE", NULL,                          \
         "PEM file of those authorities' revocation lists."},                                      \
        {"kafka-certificate", CLI_VALUE, "COUNTERSIGN_KAFKA_CERTIFICATE", NULL,                    \
         "PEM file of our certificate: who we are to the brokers."},                               \
        {"kafka-key", CLI_VALUE, "COUNTERSIGN_KAFKA_KEY", NULL, "PEM file of its private key."},   \
    {                                                                                              \
        "kafka-allow-plain", CLI_EITHER, "COUNTERSIGN_KAFKA_ALLOW_PLAIN", NULL,                    \
            "Brokers on other machines without TLS, and that is meant; =false refuses them. "      \
            "Unless it is said there is a warning."                                                \
    }

/* Fills *out from the options. Its strings are borrowed from 'a' and 'client'. Returns
 * CS_INVALID if no brokers are given. */
enum cs_rc cli_kafka(const struct cli_args *a, const char *client, struct cs_kafka_options *out,
                     struct cs_err *err) CS_MUST_CHECK;
