/* Identifies signing scopes; see scope.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "evidence/scope.h"

#include "base/hex.h"
#include "crypto/hash.h"

#include <string.h>

const char *const cs_scope_freeze_kinds[CS_SCOPE_FREEZE_KINDS] = {"organization", "project",
                                                                  "policy", "key", "token"};

const char *cs_scope_target(const struct cs_scope *scope, const char *kind)
{
    const char *const targets[CS_SCOPE_FREEZE_KINDS] = {
        scope->organization_id, scope->project_id, scope->policy_id, scope->key, scope->token_id};
    for (size_t i = 0; i < CS_SCOPE_FREEZE_KINDS; i++) {
        if (strcmp(kind, cs_scope_freeze_kinds[i]) == 0)
            return targets[i];
    }
    return NULL;
}

void cs_scope_id(const struct cs_scope *scope, uint8_t out[CS_SCOPE_ID_SIZE])
{
    uint8_t digest[CS_SHA256_SIZE];
    uint8_t revision[8];
    for (size_t i = 0; i < sizeof(revision); i++)
        revision[i] = (uint8_t)(scope->policy_revision >> (8 * i));
    const struct cs_bytes parts[] = {cs_bytes_str(scope->organization_id),
                                     cs_bytes_str(scope->project_id),
                                     cs_bytes_str(scope->policy_id),
                                     cs_bytes(revision, sizeof(revision)),
                                     cs_bytes_str(scope->key),
                                     cs_bytes_str(scope->token_id)};
    cs_hmac(cs_bytes_str("countersign"), "countersign/signing-scope/v1", parts,
            sizeof(parts) / sizeof(parts[0]), digest);
    memcpy(out, digest, CS_SCOPE_ID_SIZE);
}

bool cs_scope_token_bytes(const char *token_id, uint8_t out[16])
{
    char id[CS_UUID_TEXT];
    char hex[CS_UUID_TEXT];
    size_t n = 0;
    if (cs_uuid_parse(token_id, id, NULL) != CS_OK)
        return false;
    for (const char *c = id; *c != '\0'; c++) {
        if (*c != '-')
            hex[n++] = *c;
    }
    hex[n] = '\0';
    return cs_hex_decode(hex, out, 16, NULL) == CS_OK;
}
