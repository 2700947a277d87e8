/* What the files of `countersign trust` share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"
#include "cli.h"
#include "tables/admin.h"
#include "trust_store.h"

struct cs_certificate_facts;

enum { TRUST_PATH = 600 };

/* Runs one command with a store; says what went wrong, or with --json what the registry is now. */
int trust_run(const struct cli_args *args,
              enum cs_rc (*what)(const struct cli_args *, struct trust_store *, struct cs_err *));
/* Opens the store for changes, as --directory and --root-key say. */
enum cs_rc trust_open(const struct cli_args *args, struct trust_store *s,
                      struct cs_err *err) CS_MUST_CHECK;
/* The id of --organization, "" when it is not given. */
void trust_organization(const struct cli_args *args, const struct trust_store *s,
                        char out[CS_UUID_TEXT]);
/* "DIRECTORY/services/ROLE[-POOL].key" */
enum cs_rc trust_service_path(const struct trust_store *s, const char *role, const char *pool,
                              char out[TRUST_PATH], struct cs_err *err) CS_MUST_CHECK;
/* log.vkey: the auditor's key as verifiers of notes take it. */
enum cs_rc trust_write_log_key(const struct trust_store *s, const uint8_t *public_key,
                               struct cs_err *err) CS_MUST_CHECK;

/* Reads the leaf certificate of a PEM file. */
enum cs_rc trust_read_certificate(const char *path, struct cs_certificate_facts *out,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Signs the floor of the pool, or of the key if 'pool' is NULL, with each --key. */
enum cs_rc trust_sign_floor(const struct cli_args *args, struct trust_store *s, const char *pool,
                            const uint8_t spki_sha256[32], struct cs_err *err) CS_MUST_CHECK;

/* trust_assign.c: prints the key assignments and pool restrictions for `trust show`. */
void trust_show_assignments(const Cs__Trust__Registry *r);

/* trust_keys.c */
/* --from, or now; and what a command says that made a key count no longer. */
enum cs_rc trust_revoked_from(const struct cli_args *args, int64_t *out,
                              struct cs_err *err) CS_MUST_CHECK;
void trust_tell_revoked(const struct cli_args *args, const struct trust_store *s, const char *what,
                        int64_t at_ms);
/* trust_people.c */
bool trust_is_administrator(const struct trust_store *s, const char *key_id);
/* Says on stderr which floors nobody could meet any more. */
void trust_warn_people(const struct trust_store *s);
