/* What the subcommands of `countersign` share: their table, exit codes, help.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

/* The date that the man pages show. */
#define CLI_VERSION_DATE "2026-12-26"

/* Scripts rely on these (docs/reference/cli.md). The audit commands have their own (0 to 4). */
enum cli_exit {
    CLI_DONE = 0,
    CLI_FAILED = 2,
    CLI_DENIED = 3, /* denied or canceled */
    CLI_TIMED_OUT = 4,
    CLI_NOT_ALLOWED = 5,
    CLI_UNREACHABLE = 6,
    CLI_USAGE = 64
};

struct cli_command {
    const char *name;        /* "trust init" */
    const char *summary;     /* one line, imperative, without a period */
    const char *description; /* full sentences that add to the summary */
    const char *examples;    /* shell commands and # comments; every line ends with a newline */
    const char *words; /* "FILE": one word is expected; "FILE SIGNED": two; "": none; "[...]": run()
                        * counts itself; CLI_ANY_WORDS: none, but more do no harm */
    const struct cli_flag *flags;
    int (*run)(const struct cli_args *args); /* NULL: countersign-admin has it (tables/admin.h) */
};

/* Ended by a NULL name. */
extern const struct cli_command cli_setup[];
extern const struct cli_command cli_trust[];
extern const struct cli_command cli_config[];
extern const struct cli_command cli_configuration[];
extern const struct cli_command cli_policy[];
extern const struct cli_command cli_requests[];
extern const struct cli_command cli_resign[];
extern const struct cli_command cli_verify[];
extern const struct cli_command cli_events[];
extern const struct cli_command cli_keys[];
extern const struct cli_command cli_certificates[];
extern const struct cli_command cli_audit[];
extern const struct cli_command cli_freeze[];
extern const struct cli_command cli_top[];
extern const struct cli_command cli_doctor[];
extern const struct cli_command cli_login[];
extern const struct cli_command cli_profiles[];
extern const struct cli_command cli_completion[];
extern const struct cli_command cli_people[];
extern const struct cli_command cli_compare[];
extern const struct cli_command cli_convert_script[];
