/* Reads the Kafka connection options (see connection_options.h).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "args.h"
#include "service/options.h"

/* Fills *out from the options. Its strings are borrowed from 'a' and 'client'. Returns
 * CS_INVALID if no brokers are given, or if the password file cannot be used. */
enum cs_rc cli_kafka(const struct cli_args *a, const char *client, struct cs_kafka_options *out,
                     struct cs_err *err) CS_MUST_CHECK;
/* Loads the kafka.* options of the configuration file 'path', as a daemon would. Options of other
 * programs in the file are ignored. Returns CS_INVALID with the first problem. Call it once. */
enum cs_rc cli_kafka_config(const char *path, struct cs_options **out,
                            struct cs_err *err) CS_MUST_CHECK;
