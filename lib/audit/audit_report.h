/* What an audit found: findings with their place, the verdict, and the exit status that says it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdio.h>

/* Also the exit statuses of the audit commands. */
enum audit_class {
    AUDIT_PASS = 0,
    AUDIT_INTEGRITY = 1,    /* the log's bytes are not what was signed */
    AUDIT_INCOMPLETE = 2,   /* something is missing */
    AUDIT_UNAUTHORIZED = 3, /* something happened that nothing allowed */
    AUDIT_CANNOT = 4        /* not enough is known to say either */
};

/* Where: leaf, and the Kafka record it holds. Borrowed text. */
struct audit_place {
    bool has_leaf;
    uint64_t leaf;
    const char *topic; /* NULL: not known */
    int partition;
    int64_t offset;
    int64_t at_ms; /* when Kafka got it */
};

/* The same, for as long as one likes; bytes without pointers. */
struct audit_kept_place {
    uint64_t leaf;
    int64_t offset;
    int partition;
    char topic[128];
};
void audit_place_keep(struct audit_kept_place *out, const struct audit_place *where);
/* The topic is borrowed. */
struct audit_place audit_place_of(const struct audit_kept_place *kept);

struct audit_report;
struct json_t;

/* Findings are written to 'to' as they come (text), or with the summary at the end (JSON): without
 * an end nobody hears of them. Progress
 * goes to stderr when that is a terminal. NULL without memory. */
struct audit_report *audit_report_new(FILE *to, bool json);
void audit_report_free(struct audit_report *r);
void audit_report_freep(struct audit_report **r);

void audit_finding(struct audit_report *r, enum audit_class c, const struct audit_place *where,
                   const char *code, const char *fmt, ...) CS_PRINTF(5, 6);
/* Reports something that a person should review. A warning does not change the verdict or the exit
 * status. JSON output lists warnings under "warnings". */
void audit_warning(struct audit_report *r, const struct audit_place *where, const char *code,
                   const char *fmt, ...) CS_PRINTF(4, 5);
size_t audit_findings(const struct audit_report *r, enum audit_class c);
/* No finding of any class. */
bool audit_is_clean(const struct audit_report *r);
/* A fact of the summary: "leaves", "123". Copied. */
void audit_fact(struct audit_report *r, const char *name, const char *fmt, ...) CS_PRINTF(3, 4);
/* Sets the summary of a request (audit_summary.h) and takes ownership of it. The report shows it
 * only if the audit passes. */
void audit_report_set_summary(struct audit_report *r, struct json_t *summary);
void audit_progress(struct audit_report *r, const char *what, uint64_t done, uint64_t total);
/* Writes the summary; returns the exit status: integrity, unauthorized, incomplete, cannot, pass,
 * the first of them that occurred. */
int audit_report_end(struct audit_report *r);
