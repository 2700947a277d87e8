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
struct uses_series {
    char key[USES_KEY];   /* digest of the SubjectPublicKeyInfo, in hexadecimal */
    char boot[USES_BOOT]; /* id of the keyd run */
    int partition;
    uint64_t announced;    /* highest announced number; keyd numbers without gaps */
    uint64_t made_highest; /* highest number with a signature */
    uint64_t made;         /* count of signatures */
};

/* A baseline: the first reading of a counter and the log's counts at that time. Later readings
 * are compared with it. */
struct uses_base {
    char key[USES_KEY]; /* key digest, or "*" for all keys together */
    uint64_t counter;
    uint64_t announced;
    uint64_t made;
    uint64_t alarmed; /* size of the discrepancy that was already reported */
};

/* All counts and baselines. Zero-initialize it. */
struct uses {
    uint64_t through; /* leaves below this index are counted */
    struct uses_series *series;
    size_t n_series;
    struct uses_base *bases;
    size_t n_bases;
};

/* The numbers of announced operations and of signatures made. */
struct uses_totals {
    uint64_t announced;
    uint64_t made;
};

/* Frees the lists and zeroes 'u'. */
void uses_done(struct uses *u);
/* Counts the operations in an event (codec/uses.h). Duplicates of a record are counted once. Can
 * fail with CS_NOMEM. */
enum cs_rc uses_note(struct uses *u, const struct cs_event *e, struct cs_err *err) CS_MUST_CHECK;
/* Returns the totals of one key, or of all keys if 'key' is "*". */
struct uses_totals uses_total(const struct uses *u, const char *key);
/* Returns the key's baseline, or NULL if its counter was never read. */
struct uses_base *uses_base_find(const struct uses *u, const char *key);
/* Appends a copy of the baseline. Can fail with CS_NOMEM. */
enum cs_rc uses_base_add(struct uses *u, const struct uses_base *b,
                         struct cs_err *err) CS_MUST_CHECK;

/* Returns how far a counter reading lies outside the log's bounds, or 0. A positive result is
 * the number of uses that the log does not account for. A negative result means that the log has
 * more signatures than the HSM counted. 'before' holds the totals from before the reading;
 * 'after' holds them once the log included everything announced up to the reading. */
int64_t uses_beyond(const struct uses_base *b, uint64_t counter, const struct uses_totals *before,
                    const struct uses_totals *after);

/* Appends the text form to 'out'. As in the state file, the last line is a digest of the text. */
enum cs_rc uses_format(const struct uses *u, struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
/* Parses the text form. Returns CS_INVALID ("auditor.uses") if it is truncated or damaged. */
enum cs_rc uses_parse(struct cs_bytes text, struct uses *out, struct cs_err *err) CS_MUST_CHECK;
/* Parses a number of 1 to 19 decimal digits. Returns false for any other text. */
bool uses_number(const char *text, uint64_t *out);
