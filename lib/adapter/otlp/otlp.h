/* Exports trace spans to an OpenTelemetry collector (OTLP version 1 over HTTP: a POST of an
 * ExportTraceServiceRequest in JSON). An unavailable collector never delays the daemon's work.
 * Spans that do not fit into the queue are counted and dropped.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/metric.h"

struct cs_otlp;

struct cs_otlp_options {
    const char *url;      /* "http://collector:4318/v1/traces"; copied */
    const char *ca_file;  /* CAs for https; "" or NULL: the system's */
    bool allow_plain;     /* allow http to another machine */
    const char *service;  /* "countersign-gateway" */
    const char *instance; /* service.instance.id; "" or NULL: omitted */
};

/* Starts the exporter thread and makes cs_span_end queue spans for it. Only one exporter may run
 * in a process. Returns CS_INVALID with "trace.url" if the URL is not http(s), or with
 * "trace.plain" for http to another machine without allow_plain. */
enum cs_rc cs_otlp_start(const struct cs_otlp_options *o, struct cs_otlp **out,
                         struct cs_err *err) CS_MUST_CHECK;
/* Sends the queued spans, stops the thread and frees 'o', which may be NULL. Each request may
 * take up to 2 seconds, and sending stops if the collector is unavailable. No span may end
 * during or after this call. */
void cs_otlp_stop(struct cs_otlp *o);

/* Counters of sent and dropped spans, for the daemon's metrics table. */
extern struct cs_metric cs_otlp_metrics[];
