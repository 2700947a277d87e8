/* Reads the daemons' /metrics pages (Prometheus text format 0.0.4), and computes sums, rates and
 * quantiles from one or two readings.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdint.h>

enum { SCRAPE_TARGETS = 64, SCRAPE_NAME = 80, SCRAPE_LABELS = 160, SCRAPE_WHY = 160 };

/* One series of one target, with its value. */
struct sample {
    size_t target;
    char name[SCRAPE_NAME];
    char labels[SCRAPE_LABELS]; /* the text between the braces, or "" */
    double value;
};

/* One reading of all targets. */
struct scrape {
    int64_t at_ms; /* monotonic */
    bool up[SCRAPE_TARGETS];
    char why[SCRAPE_TARGETS][SCRAPE_WHY]; /* the reason, for targets that are down */
    struct sample *samples;
    size_t n;
    size_t room;
};

/* Starts an empty reading at the current time. */
void scrape_init(struct scrape *s);
/* Frees the samples. */
void scrape_done(struct scrape *s);
/* Adds the samples of one page. Skips malformed lines, because another program wrote the page.
 * Returns CS_LIMIT once the reading has 100,000 samples. */
enum cs_rc scrape_page(struct scrape *s, size_t target, struct cs_bytes page,
                       struct cs_err *err) CS_MUST_CHECK;
/* Fetches and adds the page of 'address', which is "host:port" or a full URL. Sets up[target],
 * and why[target] on failure. */
void scrape_target(struct scrape *s, size_t target, const char *address);

/* In the functions below, 'with' is text that a series' labels must contain, such as
 * "status=\"5xx\"". NULL matches every series. */

/* Returns the sum of the matching values of all targets. */
double scrape_sum(const struct scrape *s, const char *name, const char *with);
/* Returns the largest matching value, or 0. */
double scrape_max(const struct scrape *s, const char *name, const char *with);
/* Returns the first matching value of one target, or -1 if there is none. */
double scrape_of(const struct scrape *s, size_t target, const char *name, const char *with);
/* Returns a counter's increase per second between two readings. The counter of a restarted
 * daemon is taken to start at 0. */
double scrape_rate(const struct scrape *before, const struct scrape *now, const char *name,
                   const char *with);
/* Returns quantile 'q', in seconds, of a histogram's observations between two readings. The
 * result is the upper bound of a bucket, or -1 if there are no new observations. */
double scrape_quantile(const struct scrape *before, const struct scrape *now, const char *name,
                       const char *with, double q);
/* Writes the value of a label to 'out', or "" if the sample lacks it. */
void scrape_label(const struct sample *s, const char *label, char *out, size_t size);
