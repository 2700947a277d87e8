/* Defines the auditor's metrics. docs/reference/metrics.md is generated from this table.
 * SPDX-License-Identifier: Apache-2.0 */
#include "metrics.h"

struct cs_metric auditor_metrics[] = {
    [AUDITOR_LEAVES] = {"cs_audit_leaves_total",
                        CS_COUNTER,
                        {NULL},
                        "Records that became leaves of the log.",
                        NULL},
    [AUDITOR_DELAY] =
        {"cs_audit_delay_seconds",
         CS_SECONDS,
         {NULL},
         "From the producer's time stamp of a record to the checkpoint that covers it.",
         NULL},
    [AUDITOR_COMMITS] = {"cs_audit_commit_seconds",
                         CS_SECONDS,
                         {NULL},
                         "One commit of the log: bundles, tiles, checkpoint.",
                         NULL},
    [AUDITOR_SIZE] =
        {"cs_audit_size", CS_GAUGE, {NULL}, "Leaves that the newest checkpoint covers.", NULL},
    [AUDITOR_REPUBLISHED] =
        {"cs_audit_republished", CS_GAUGE, {NULL}, "Leaves of them that are on cs.audit.", NULL},
    [AUDITOR_GAPS] = {"cs_audit_gaps_total",
                      CS_COUNTER,
                      {NULL},
                      "Offsets that Kafka skipped: records that are lost to the log.",
                      NULL},
    [AUDITOR_BLOBS] = {"cs_audit_blobs_wanted",
                       CS_GAUGE,
                       {NULL},
                       "Evidence that events name and that is not copied to the log yet.",
                       NULL},
    [AUDITOR_ALARMS] = {"cs_audit_alarms_total",
                        CS_COUNTER,
                        {"alarm"},
                        "Alarms: records_lost, use_counter, witness.",
                        NULL},
    [AUDITOR_BEYOND] = {"cs_audit_uses_beyond",
                        CS_GAUGE,
                        {NULL},
                        "Uses that the token counted and no event announced.",
                        NULL},
    [AUDITOR_COSIGNATURES] =
        {"cs_audit_cosignatures_total", CS_COUNTER, {NULL}, "Cosignatures of witnesses.", NULL},
    [AUDITOR_AWAY] =
        {"cs_audit_witnesses_away", CS_GAUGE, {NULL}, "Witnesses that do not answer.", NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};
