/* Counts how often each key was used according to the log, for comparison with the HSM's
 * counter.
 * SPDX-License-Identifier: Apache-2.0 */

/* keyd announces each signing operation with a write-ahead record and reports the signature
 * afterwards. The log therefore gives two bounds, made <= used <= announced, and the HSM's
 * counter must lie between them. */
#pragma once
#include "base/buf.h"
#include "trust/opener.h"

/* Buffer sizes for a key digest in hexadecimal and for the id of a keyd run. */
enum { USES_KEY = 65, USES_BOOT = 40 };

/* The operations with one key during one run of keyd, as seen in one partition of cs.results. */
struct key_usage_series {
    char key[USES_KEY];   /* digest of the SubjectPublicKeyInfo, in hexadecimal */
    char boot[USES_BOOT]; /* id of the keyd run */
    int partition;
    uint64_t announced;    /* highest announced number; keyd numbers without gaps */
    uint64_t made_highest; /* highest number with a signature */
    uint64_t made;         /* count of signatures */
};

/* A baseline: the first reading of a counter and the log's counts at that time. Later readings
 * are compared with it. */
struct key_usage_baseline {
    char key[USES_KEY]; /* key digest, or "*" for all keys together */
    uint64_t counter;
    uint64_t announced;
    uint64_t made;
    uint64_t alarmed; /* size of the discrepancy that was already reported */
};

/* All counts and baselines. Zero-initialize it. */
struct key_usage {
    uint64_t through; /* leaves below this index are counted */
    struct key_usage_series *series;
    size_t n_series;
    struct key_usage_baseline *bases;
    size_t n_bases;
};

/* The numbers of announced operations and of signatures made. */
struct key_usage_totals {
    uint64_t announced;
    uint64_t made;
};

/* Frees the lists and zeroes 'u'. */
void key_usage_done(struct key_usage *u);
/* Counts the operations in an event (codec/uses.h). Duplicates of a record are counted once. Can
 * fail with CS_NOMEM. */
enum cs_rc key_usage_add(struct key_usage *u, const struct cs_event *e,
                         struct cs_err *err) CS_MUST_CHECK;
/* Returns the totals of one key, or of all keys if 'key' is "*". */
struct key_usage_totals key_usage_total(const struct key_usage *u, const char *key);
/* Returns the key's baseline, or NULL if its counter was never read. */
struct key_usage_baseline *key_usage_baseline_find(const struct key_usage *u, const char *key);
/* Appends a copy of the baseline. Can fail with CS_NOMEM. */
enum cs_rc key_usage_baseline_add(struct key_usage *u, const struct key_usage_baseline *b,
                                  struct cs_err *err) CS_MUST_CHECK;

/* Returns how far a counter reading lies outside the log's bounds, or 0. A positive result is
 * the number of uses that the log does not account for. A negative result means that the log has
 * more signatures than the HSM counted. 'before' holds the totals from before the reading;
 * 'after' holds them once the log included everything announced up to the reading. */
int64_t key_usage_discrepancy(const struct key_usage_baseline *b, uint64_t counter,
                              const struct key_usage_totals *before,
                              const struct key_usage_totals *after);

/* Appends the text form to 'out'. As in the state file, the last line is a digest of the text. */
enum cs_rc key_usage_format(const struct key_usage *u, struct cs_buf *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Parses the text form. Returns CS_INVALID ("auditor.uses") if it is truncated or damaged. */
enum cs_rc key_usage_parse(struct cs_bytes text, struct key_usage *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Parses a number of 1 to 19 decimal digits. Returns false for any other text. */
bool key_usage_parse_number(const char *text, uint64_t *out);
