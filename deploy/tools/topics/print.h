/* Prints topics and access rules as commands of Kafka's own tools, for the owner of a cluster. The
 * commands read the shell variables BROKERS and ADMIN_CONFIG.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/options.h"

/* Prints kafka-acls.sh commands if 'acls' is true, and otherwise kafka-topics.sh commands. It reads
 * the files that the options name, and does not connect to Kafka. */
enum cs_rc print_commands(const struct cs_options *options, bool acls,
                          struct cs_err *err) CS_MUST_CHECK;
