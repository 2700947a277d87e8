/* Collects the output of lib/config for the command line: changes to send to the gateway, token
 * secrets to write to files, and progress lines to print.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config/build.h"
#include "crypto/sign.h"

#include <jansson.h>

struct cli_args;
struct cli_http;

/* The state of applying one organization.yaml. */
struct config_apply {
    struct cs_build b;
    struct cs_build_port port;
    const char *path;      /* of the YAML file */
    const char *directory; /* base for relative paths */
    const struct cs_organization *file;
    const char *tokens_directory;
    /* Changes to treat as already applied, except policies; or NULL. */
    const json_t *upon;
    const struct cs_signing_key *key; /* an administrator's key; NULL leaves revisions unsigned */
    json_t *changes;                  /* to send to the gateway */
    json_t *people;
    json_t *webhooks; /* webhook credentials, which only their receivers may know */
    json_t *report;   /* {"change","what",...} objects for --json; NULL prints lines to stdout */
    bool dry_run;
    size_t n_changed;
    bool keeps_tokens;   /* do not write token secrets, because nothing will be created */
    json_t *written;     /* names of tokens whose secrets were written */
    struct cs_err first; /* the first error; if there are several, all are printed */
    const char *first_line;
    /* Called for each new revision, as `config diff` needs; may be NULL. */
    enum cs_rc (*seen)(struct config_apply *a, const struct cs_build_revision *r,
                       struct cs_err *err);
};

/* Connects the builder's callbacks to 'a', which must not be moved afterwards. */
void config_apply_init(struct config_apply *a);
/* Prints one progress line, or adds one object to a->report. 'change' is "new", "changed",
 * "removed", "kept", "secret" or "warning". A NULL 'detail' and a 'revision' of 0 are omitted. */
void config_apply_report(struct config_apply *a, const char *change, const char *what,
                         uint64_t revision, const char *detail);

/* Reads the file at 'path' and the current configuration, and builds the resulting changes in
 * 'a'. Defined in config.c. */
enum cs_rc config_build(const struct cli_args *args, struct config_apply *a, const char *path,
                        struct cli_http **h, struct cs_err *err) CS_MUST_CHECK;
/* Fetches the environment name and the newest revision (head) of each entity from the gateway. */
enum cs_rc config_read_heads(struct cs_build *b, struct cli_http *h,
                             struct cs_err *err) CS_MUST_CHECK;
/* Merges the changes of a change file into the heads, as if they had been applied. Signing
 * policies are skipped. */
enum cs_rc config_add_heads(struct cs_build *b, const json_t *changes,
                            struct cs_err *err) CS_MUST_CHECK;
