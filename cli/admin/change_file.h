/* Reads and writes CHANGES.json, the file in which administrators pass configuration changes to
 * each other for signing.
 *
 * The file is not trusted: the gateway, the scheduler and keyd each verify the changes again. An
 * administrator signs the bodies in the file, not the file itself.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"
#include "crypto/sign.h"

#include <jansson.h>

enum { CHANGES_MAX_BYTES = 32 << 20, CHANGES_MAX = 2000, CHANGES_MAX_SIGNATURES = 8 };

/* Parses and validates a change file. The caller releases *out with json_decref. Returns
 * CS_INVALID, naming the malformed part, or CS_LIMIT. The format is:
 *
 * {"format": "countersign-changes-v1", "environment": ..., "organizationId": ...,
 *  "changes": [{"kind", "id", "revision", "body" (base64), "deleted",
 *               "signatures": [{"keyId", "sig"}]}],
 *  "people": [{"userId", "name", "email"}]} */
enum cs_rc change_file_parse(struct cs_bytes text, json_t **out, struct cs_err *err) CS_MUST_CHECK;
/* Reads the file at 'path' and parses it with change_file_parse. */
enum cs_rc change_file_load(const char *path, json_t **out, struct cs_err *err) CS_MUST_CHECK;
/* Writes the file atomically, with mode 0600 because it contains e-mail addresses. */
enum cs_rc change_file_save(const char *path, const json_t *changes,
                            struct cs_err *err) CS_MUST_CHECK;
/* Returns a new change file for the output of `config apply`, or NULL without memory. The caller
 * keeps its references to 'changes' and 'people'. */
json_t *change_file_new(const char *environment, const char *organization_id, json_t *changes,
                        json_t *people);

/* Decodes the body of one change into the arena. */
enum cs_rc change_file_body(const json_t *change, struct cs_arena *a, struct cs_bytes *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Returns whether the change creates or updates a signing policy. Administrators sign only
 * these. */
bool change_file_is_policy(const json_t *change);
/* Adds a signature to the change, replacing any earlier one by the same key. Returns CS_LIMIT
 * beyond CHANGES_MAX_SIGNATURES. */
enum cs_rc change_file_add_signature(json_t *change, const char *key_id,
                                     const uint8_t sig[CS_ED25519_SIGNATURE],
                                     struct cs_err *err) CS_MUST_CHECK;
