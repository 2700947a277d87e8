/* A signing scope holds every property of a signing operation that a freeze or revocation can name.
 * The scheduler and keyd identify a scope by the same digest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"

enum { CS_SCOPE_ID_SIZE = 16, CS_SCOPE_KEY_TEXT = 65, CS_SCOPE_FREEZE_KINDS = 5 };

struct cs_scope {
    char organization_id[CS_UUID_TEXT];
    char project_id[CS_UUID_TEXT];
    char policy_id[CS_UUID_TEXT];
    char token_id[CS_UUID_TEXT]; /* empty if the request was submitted without an API token */
    char key[CS_SCOPE_KEY_TEXT]; /* SHA-256 of the SubjectPublicKeyInfo, in hexadecimal */
    uint64_t policy_revision;
};

/* These are the values that Freeze.kind can have. */
extern const char *const cs_scope_freeze_kinds[CS_SCOPE_FREEZE_KINDS];

/* Returns the target that a freeze of this kind must name to cover the scope, or NULL for an
 * unknown kind. The caller also compares the organization. */
const char *cs_scope_target(const struct cs_scope *scope, const char *kind);

/* Writes the digest that identifies the scope in a lease. */
void cs_scope_id(const struct cs_scope *scope, uint8_t out[CS_SCOPE_ID_SIZE]);

/* Writes the 16 bytes that represent an API token in a lease. Returns false if token_id is not a
 * UUID. */
bool cs_scope_token_bytes(const char *token_id, uint8_t out[16]);
