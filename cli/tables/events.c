/* Defines the commands and options of ../events.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "ops/kafka.h"
#include "tables/admin.h"

#define JSON_FLAG                                                                                  \
    {                                                                                              \
        "json", CLI_SWITCH, NULL, NULL, "One JSON object a line."                                  \
    }

static const struct cli_flag tail_flags[] = {
    CLI_KAFKA_FLAGS,
    {"trust", CLI_VALUE, "COUNTERSIGN_TRUST", NULL, "The trust root file (root.pub)."},
    {"registry", CLI_VALUE, NULL, NULL, "The registry; registry.bin beside root.pub without it."},
    {"topic", CLI_LIST, NULL, NULL, "Topics; cs.events without it."},
    {"from-beginning", CLI_SWITCH, NULL, NULL, "From the first record that Kafka still has."},
    {"until-end", CLI_SWITCH, NULL, NULL, "Stop when nothing more comes."},
    {"count", CLI_VALUE, NULL, NULL, "Stop after that many."},
    {"request", CLI_VALUE, NULL, NULL, "Only this signing request."},
    JSON_FLAG,
    CLI_FLAGS_END};
static const struct cli_flag quarantine_flags[] = {CLI_KAFKA_FLAGS, JSON_FLAG, CLI_FLAGS_END};

const struct cli_command cli_events[] = {
    {"events tail", "Follows events as they happen, verifying each one.", CLI_ANY_WORDS, tail_flags,
     CLI_ADMIN_RUN(events_run_tail)},
    {"quarantine list", "Lists records that a service refused, with the reason.", CLI_ANY_WORDS,
     quarantine_flags, CLI_ADMIN_RUN(events_run_list)},
    {"quarantine show", "Shows one refused record.", "TOPIC/PARTITION@OFFSET", quarantine_flags,
     CLI_ADMIN_RUN(events_run_show)},
    {"quarantine retry", "Sends a refused record again, once its cause is gone.",
     "TOPIC/PARTITION@OFFSET", quarantine_flags, CLI_ADMIN_RUN(events_run_retry)},
    {NULL, NULL, NULL, NULL, NULL}};
