/* Defines the signer's metrics. docs/reference/metrics.md is generated from this table.
 * SPDX-License-Identifier: Apache-2.0 */
#include "metrics.h"

struct cs_metric signer_metrics[] = {
    [SIGNER_JOBS] =
        {"cs_signer_jobs_total",
         CS_COUNTER,
         {"result"},
         "Jobs by their end: done, failed, given_back (the scheduler sends them again), canceled, "
         "too_late.",
         NULL},
    [SIGNER_JOB_SECONDS] = {"cs_signer_job_seconds",
                            CS_SECONDS,
                            {"type"},
                            "One job that was done, without the time it waited.",
                            NULL},
    [SIGNER_RUNNING] =
        {"cs_signer_jobs_running",
         CS_GAUGE,
         {NULL},
         "Jobs in hand; signer.concurrency at most, and up to 32 hashes for each of them.",
         NULL},
    [SIGNER_HELD] = {"cs_signer_jobs_held",
                     CS_GAUGE,
                     {NULL},
                     "Jobs read and not finished, those that wait included.",
                     NULL},
    [SIGNER_DEFERRED] = {"cs_signer_jobs_deferred_total",
                         CS_COUNTER,
                         {"reason"},
                         "Jobs put back to try again, by code.",
                         NULL},
    [SIGNER_QUARANTINED] =
        {"cs_signer_quarantined_total",
         CS_COUNTER,
         {NULL},
         "Jobs that should not have come; each is on cs.quarantine with its reason.",
         NULL},
    [SIGNER_TIMESTAMPS] =
        {"cs_signer_timestamp_seconds",
         CS_SECONDS,
         {"result"},
         "Questions to the timestamp authorities, all tries of one signature together.",
         NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};
