/* Defines the scheduler's metrics. docs/reference/metrics.md is generated from this table.
 * SPDX-License-Identifier: Apache-2.0 */
#include "metrics.h"

struct cs_metric scheduler_metrics[] = {
    [SCHEDULER_RECORDS] = {"cs_scheduler_records_total",
                           CS_COUNTER,
                           {NULL},
                           "Commands, results and notices applied.",
                           NULL},
    [SCHEDULER_BATCHES] = {"cs_scheduler_batch_seconds",
                           CS_SECONDS,
                           {NULL},
                           "One batch of records applied in one transaction.",
                           NULL},
    [SCHEDULER_AGAIN] =
        {"cs_scheduler_batches_again_total",
         CS_COUNTER,
         {"reason"},
         "Batches that had to be tried again, and (relay) events that Kafka did not take yet.",
         NULL},
    [SCHEDULER_FINISHED] = {"cs_scheduler_request_seconds",
                            CS_SECONDS,
                            {"state"},
                            "From the submission of a request to its final state.",
                            NULL},
    [SCHEDULER_REQUESTS] =
        {"cs_scheduler_requests",
         CS_GAUGE,
         {"state"},
         "Requests that are not final, by state; shown by the scheduler that owns partition 0.",
         NULL},
    [SCHEDULER_OLDEST] =
        {"cs_scheduler_oldest_seconds",
         CS_GAUGE,
         {"state"},
         "Age of the oldest request of each state that is not final; shown with the former.",
         NULL},
    [SCHEDULER_WAITING] =
        {"cs_scheduler_waiting_requests",
         CS_GAUGE,
         {"pool", "lane"},
         "Requests that wait for a place among their pool and lane; shown with the former.",
         NULL},
    [SCHEDULER_UNBEGUN] =
        {"cs_scheduler_unbegun_requests",
         CS_GAUGE,
         {"pool", "lane"},
         "Requests that wait for a signer: for a place, or sent and not begun; lane 'inspections': "
         "those in inspection. Signers are scaled on it; shown with the former.",
         NULL},
    [SCHEDULER_MISSING] =
        {"cs_scheduler_missing_requests",
         CS_GAUGE,
         {"pool", "code"},
         "Requests that wait for something that a signer misses (a key, the PIN, a timestamp "
         "authority), by its code; they hold no place. Shown with the former.",
         NULL},
    [SCHEDULER_CERTIFICATE] =
        {"cs_scheduler_certificate_expiry_timestamp_seconds",
         CS_GAUGE,
         {"certificate"},
         "When the certificate of that name ends, in seconds since 1970; shown with the former.",
         NULL},
    [SCHEDULER_OUTBOX] =
        {"cs_scheduler_outbox_rows",
         CS_GAUGE,
         {NULL},
         "Events that are decided and not yet sent to Kafka; shown with the former.",
         NULL},
    [SCHEDULER_RELAYED] = {"cs_scheduler_relay_seconds",
                           CS_SECONDS,
                           {NULL},
                           "Events from the outbox to the acknowledgement of all of them.",
                           NULL},
    [SCHEDULER_LEASES] = {"cs_scheduler_leases_total",
                          CS_COUNTER,
                          {NULL},
                          "Leases issued; without them no key is used.",
                          NULL},
    [SCHEDULER_QUARANTINED] =
        {"cs_scheduler_quarantined_total",
         CS_COUNTER,
         {NULL},
         "Records that nobody could take; each is on cs.quarantine with its reason.",
         NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};
