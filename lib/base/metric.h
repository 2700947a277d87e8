/* Collects a process's metrics and writes them in the Prometheus text format (0.0.4). Any thread
 * may record values. Recording never fails, and takes a lock only to create a series. Once a family
 * has 128 series, new label values are recorded under the label "other".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdint.h>

enum cs_metric_kind {
    CS_COUNTER,         /* only increases; its name ends in _total */
    CS_COUNTER_SECONDS, /* a counter of microseconds, exported as seconds */
    CS_GAUGE,
    CS_SECONDS /* a histogram of durations; its name ends in _seconds */
};

/* The maximum number of labels of a family. */
enum { CS_METRIC_LABELS = 2 };

/* A metric family. Families are defined in tables that end with a NULL name. These tables determine
 * what /metrics exports and what the metrics reference documents. */
struct cs_metric {
    const char *name;
    enum cs_metric_kind kind;
    const char *labels[CS_METRIC_LABELS]; /* label names; NULL for unused slots */
    const char *prose;                    /* the help text, one sentence */
    struct cs_series *_Atomic series;     /* private; initially NULL */
};

/* Label values, in the order of the family's label names. They are borrowed only for the call. */
struct cs_labels {
    const char *values[CS_METRIC_LABELS];
};
#define CS_NO_LABEL ((struct cs_labels){{NULL, NULL}})
#define CS_LABEL(a) ((struct cs_labels){{(a), NULL}})
#define CS_LABEL2(a, b) ((struct cs_labels){{(a), (b)}})

/* Adds n to a counter or gauge. Adding 0 exports a counter before its first event, which an alert
 * on its rate needs. */
void cs_metric_add(struct cs_metric *m, struct cs_labels labels, int64_t n);
/* Sets a gauge to n. */
void cs_metric_set(struct cs_metric *m, struct cs_labels labels, int64_t n);
/* Stops exporting a gauge's series until it is next updated, for example when another instance
 * takes over a partition. */
void cs_metric_drop(struct cs_metric *m, struct cs_labels labels);
/* Records a duration in microseconds in a histogram. */
void cs_metric_observe(struct cs_metric *m, struct cs_labels labels, int64_t us);
/* Records in a histogram the time since 'started_us', an earlier value of cs_monotonic_us(). */
void cs_metric_since(struct cs_metric *m, struct cs_labels labels, int64_t started_us);

/* Appends all families of 'tables', a NULL-terminated array, to 'out' in the text format. */
enum cs_rc cs_metrics_write(struct cs_metric *const tables[], struct cs_buf *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Appends the section of the metrics reference for 'daemon' to 'out', as a Markdown table. */
enum cs_rc cs_metrics_markdown(const char *daemon, struct cs_metric *const tables[],
                               struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
