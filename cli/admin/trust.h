/* Declares the helpers that the `countersign trust` commands share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"
#include "cli.h"
#include "tables/admin.h"
#include "trust_store.h"

struct cs_certificate_facts;

enum { TRUST_PATH = 600 };

/* Runs the command 'what' with a trust store and returns the exit status. Prints the error on
 * failure, or with --json the resulting registry on success. */
int trust_run(const struct cli_args *args,
              enum cs_rc (*what)(const struct cli_args *, struct trust_store *, struct cs_err *));
/* Opens the store given by --directory and --root-key for modification. */
enum cs_rc trust_open(const struct cli_args *args, struct trust_store *s,
                      struct cs_err *err) CS_MUST_CHECK;
/* Writes the id of the organization given by --organization, or "" without that option. */
void trust_organization(const struct cli_args *args, const struct trust_store *s,
                        char out[CS_UUID_TEXT]);
/* Builds the path "DIRECTORY/services/ROLE[-POOL].key". */
enum cs_rc trust_service_path(const struct trust_store *s, const char *role, const char *pool,
                              char out[TRUST_PATH], struct cs_err *err) CS_MUST_CHECK;
/* Writes log.vkey, the auditor's public key in the format that verifiers of signed notes expect. */
enum cs_rc trust_write_log_key(const struct trust_store *s, const uint8_t *public_key,
                               struct cs_err *err) CS_MUST_CHECK;

/* Parses the option 'name', which must have a default, as an unsigned number. */
enum cs_rc trust_read_number(const struct cli_args *args, const char *name, uint32_t *out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Reads the leaf certificate of a PEM file. */
enum cs_rc trust_read_certificate(const char *path, struct cs_certificate_facts *out,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Signs the floor of the pool, or of the key if 'pool' is NULL, with each --key. */
enum cs_rc trust_sign_floor(const struct cli_args *args, struct trust_store *s, const char *pool,
                            const uint8_t spki_sha256[32], struct cs_err *err) CS_MUST_CHECK;

/* trust_assign.c: prints the key assignments and pool restrictions for `trust show`. */
void trust_show_assignments(const Cs__Trust__Registry *r);

/* The next two functions are defined in trust_keys.c. */

/* Reads the revocation time from --from, which defaults to now. A future time is a usage error. */
enum cs_rc trust_revoked_from(const struct cli_args *args, int64_t *out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Prints that 'what' is revoked as of 'at_ms', and that the registry must be distributed. */
void trust_print_revoked(const struct cli_args *args, const struct trust_store *s, const char *what,
                         int64_t at_ms);
/* Returns whether the key belongs to an administrator. Defined in trust_admins.c, as is the
 * next. */
bool trust_is_administrator(const struct trust_store *s, const char *key_id);
/* Warns on stderr about each minimum key policy for which too few administrators remain. */
void trust_warn_too_few_admins(const struct trust_store *s);
