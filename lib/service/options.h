/* Options: one table row each; file, environment and flags are read by it, --help and the reference
 * page are printed from it. A later source wins: common.yaml < file < environment < flag.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum cs_option_type {
    CS_OPTION_TEXT,
    CS_OPTION_INTEGER,
    CS_OPTION_DURATION, /* "500ms", "30s", "15m", "24h", "7d"; value in milliseconds */
    CS_OPTION_SIZE,     /* "64KiB", "4GiB"; value in bytes */
    CS_OPTION_BOOLEAN,
    CS_OPTION_PATH
};
enum cs_option_flag {
    CS_OPTION_REQUIRED = 1,
    /* Never from a flag, and masked when printed. The option NAME_file is added automatically, and
     * cs_options_load reads the value from the file that it names. */
    CS_OPTION_SECRET = 2,
    CS_OPTION_UNIQUE = 4,   /* without a value: "HOST-PID", another one for every process */
    CS_OPTION_FORMER = 8,   /* a former name: 'fallback' is the name today, whose value it sets */
    CS_OPTION_FOREIGN = 16, /* of another program, whose file this one reads too: shown nowhere */
    CS_OPTION_MASKED = 32   /* may hold a secret: masked when printed, and overwritten in argv */
};

struct cs_option {
    const char *name; /* "kafka.bootstrap" */
    enum cs_option_type type;
    const char *fallback; /* NULL: none */
    int64_t min;
    int64_t max; /* numbers only; 0 and 0: unbounded */
    unsigned flags;
    const char *prose; /* one sentence for people */
};

struct cs_options;

/* Parses "--config FILE", "--name=value", "--name value" and COUNTERSIGN_NAME (dots as underscores,
 * after the daemon's own COUNTERSIGN_<DAEMON>_NAME). All problems are reported at once in
 * 'problems', a line each; CS_INVALID then. The tables (ended by a NULL name) are borrowed. */
enum cs_rc cs_options_load(const char *daemon, const struct cs_option *const tables[], int argc,
                           char **argv, struct cs_options **out,
                           struct cs_buf *problems) CS_MUST_CHECK;
void cs_options_free(struct cs_options *o);
void cs_options_freep(struct cs_options **o);

/* Asking for an option that is in no table is a programmer's error (assert). "" when it has no
 * value. Borrowed. */
const char *cs_option_text(const struct cs_options *o, const char *name);
int64_t cs_option_number(const struct cs_options *o, const char *name);
/* Whether file, environment or flags set it. False also for an option that is in no table. */
bool cs_option_given(const struct cs_options *o, const char *name);
/* Returns the path of the common file that was read (service/common_file.h), or "". */
const char *cs_options_common_file(const struct cs_options *o);
/* Returns one line for each name in the common file that no program has, or "". These are not
 * errors, because the file may already hold the options of a newer release. */
const char *cs_options_unknown_common(const struct cs_options *o);
/* Returns the option at position 'index' of the tables, or NULL after the last one. */
const struct cs_option *cs_options_row(const struct cs_options *o, size_t index);
/* Words that were not options, in order. */
size_t cs_options_words(const struct cs_options *o, const char *const **words);

enum cs_rc cs_options_help(const char *daemon, const struct cs_option *const tables[],
                           struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc cs_options_print(const struct cs_options *o, struct cs_buf *out,
                            struct cs_err *err) CS_MUST_CHECK;
enum cs_rc cs_options_markdown(const char *daemon, const struct cs_option *const tables[],
                               struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;

/* For a program that reads another one's file, too: fills 'out' (whose last row stays empty) with
 * what 'theirs' has and 'ours' has not. Those names are known then, and mean nothing. */
void cs_options_foreign(const struct cs_option *const ours[],
                        const struct cs_option *const theirs[], struct cs_option *out, size_t max);

/* Rows that several daemons share. */
extern const struct cs_option cs_options_common[];
extern const struct cs_option cs_options_kafka[];
extern const struct cs_option cs_options_topics[];
extern const struct cs_option cs_options_mariadb[];
extern const struct cs_option cs_options_redis[];
extern const struct cs_option cs_options_trust[];
extern const struct cs_option cs_options_blob[];
