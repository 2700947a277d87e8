/* What a process counts and measures, as Prometheus reads it (text exposition format 0.0.4). Any
 * thread may count; nothing here waits or fails: what cannot be kept is counted under the label
 * "other".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdint.h>

enum cs_metric_kind {
    CS_COUNTER,         /* only grows; its name ends in _total */
    CS_COUNTER_SECONDS, /* counts microseconds, shown as seconds */
    CS_GAUGE,
    CS_SECONDS /* a histogram of durations; its name ends in _seconds */
};

enum { CS_METRIC_LABELS = 2 };

/* One metric family. Tables of them end with a NULL name; /metrics and the manual list them. */
struct cs_metric {
    const char *name;
    enum cs_metric_kind kind;
    const char *labels[CS_METRIC_LABELS]; /* names; NULL: none */
    const char *prose;                    /* one sentence for people */
    struct cs_series *_Atomic series;     /* starts as NULL */
};

/* Values of the labels, in the family's order. Borrowed for the call. */
struct cs_labels {
    const char *values[CS_METRIC_LABELS];
};
#define CS_NO_LABEL ((struct cs_labels){{NULL, NULL}})
#define CS_LABEL(a) ((struct cs_labels){{(a), NULL}})
#define CS_LABEL2(a, b) ((struct cs_labels){{(a), (b)}})

/* Counters and gauges. Adding 0 shows a counter before it has counted anything, which is what an
 * alert on its rate needs. */
void cs_metric_add(struct cs_metric *m, struct cs_labels labels, int64_t n);
/* Gauges. */
void cs_metric_set(struct cs_metric *m, struct cs_labels labels, int64_t n);
/* A gauge's series that is over (a partition that another one owns now) is shown no more. */
void cs_metric_drop(struct cs_metric *m, struct cs_labels labels);
/* Histograms; microseconds. */
void cs_metric_observe(struct cs_metric *m, struct cs_labels labels, int64_t us);
/* From cs_monotonic_us() to now. */
void cs_metric_since(struct cs_metric *m, struct cs_labels labels, int64_t started_us);

/* All families of the tables (ended by NULL). */
enum cs_rc cs_metrics_write(struct cs_metric *const tables[], struct cs_buf *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Rows of docs/reference/metrics.md. */
enum cs_rc cs_metrics_markdown(const char *daemon, struct cs_metric *const tables[],
                               struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
