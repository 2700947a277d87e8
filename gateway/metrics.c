/* Defines the gateway's metrics. docs/reference/metrics.md is generated from this table.
 * SPDX-License-Identifier: Apache-2.0 */
#include "metrics.h"

struct cs_metric gateway_metrics[] = {
    [GATEWAY_REQUESTS] =
        {"cs_gateway_request_seconds",
         CS_SECONDS,
         {"route", "status"},
         "Calls of the API, from their first byte to the answer; status is 2xx, 4xx, 5xx or gone, "
         "and calls that asked to wait (waitSeconds) have a route of their own.",
         NULL},
    [GATEWAY_IN_FLIGHT] =
        {"cs_gateway_requests_in_flight", CS_GAUGE, {NULL}, "Calls that are being answered.", NULL},
    [GATEWAY_SUBMISSIONS] = {"cs_gateway_submissions_total",
                             CS_COUNTER,
                             {NULL},
                             "Signing requests answered 201, repeated ones included.",
                             NULL},
    [GATEWAY_UPLOADED] = {"cs_gateway_uploaded_bytes_total",
                          CS_COUNTER,
                          {NULL},
                          "Bytes of submissions that were read.",
                          NULL},
    [GATEWAY_LIMITED] = {"cs_gateway_limited_total",
                         CS_COUNTER,
                         {NULL},
                         "Calls refused because their token made too many.",
                         NULL},
    [GATEWAY_UNRECORDED] = {"cs_gateway_refusals_unrecorded_total",
                            CS_COUNTER,
                            {NULL},
                            "Refused decisions beyond what one link or token may put on record.",
                            NULL},
    [GATEWAY_CHANGES_WAITING] =
        {"cs_gateway_changes_waiting",
         CS_GAUGE,
         {NULL},
         "Changes of the configuration that Kafka has not acknowledged yet, "
         "on all gateways together.",
         NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};
