/* Binds a WebAuthn assertion to a decision and a policy revision; see passkey.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "evidence/passkey.h"

#include "codec/field.h"
#include "webauthn/webauthn.h"

#include <string.h>

void cs_passkey_challenge(const struct cs_passkey_decision *d, uint8_t out[CS_SHA256_SIZE])
{
    const bool approves = d->decision == CS__COMMANDS__DECISION__DECISION_APPROVE;
    const struct cs_bytes parts[] = {cs_bytes_str("countersign passkey decision v1\n"),
                                     d->authorization_sha256, cs_bytes_str(d->approver_id),
                                     cs_bytes_str(approves ? "\napprove" : "\ndeny")};
    cs_sha256_parts(parts, sizeof(parts) / sizeof(parts[0]), out);
}

const Cs__Config__Passkey *cs_passkey_find(const Cs__Config__SigningPolicy *policy,
                                           const char *approver_id, struct cs_bytes credential_id)
{
    for (size_t i = 0; i < policy->n_approvers; i++) {
        const Cs__Config__Approver *approver = policy->approvers[i];
        if (strcmp(approver->user_id, approver_id) != 0)
            continue;
        for (size_t k = 0; k < approver->n_passkeys; k++) {
            if (cs_bytes_eq(cs_field_bytes(&approver->passkeys[k]->credential_id), credential_id))
                return approver->passkeys[k];
        }
    }
    return NULL;
}

enum cs_rc cs_passkey_verify(const Cs__Config__SigningPolicy *policy,
                             const struct cs_passkey_decision *d,
                             const Cs__Commands__PasskeyFactor *factor, struct cs_err *err)
{
    uint8_t challenge[CS_SHA256_SIZE];
    struct cs_err reason = {0};
    const Cs__Config__Passkey *passkey =
        cs_passkey_find(policy, d->approver_id, cs_field_bytes(&factor->credential_id));
    if (passkey == NULL)
        return cs_err_code(err, CS_DENIED, "evidence.passkey",
                           "the policy revision does not list this passkey for user %.40s",
                           d->approver_id);
    cs_passkey_challenge(d, challenge);
    const struct cs_webauthn_expected expected = {.relying_party = passkey->relying_party,
                                                  .origin = passkey->origin,
                                                  .challenge =
                                                      cs_bytes(challenge, sizeof(challenge))};
    const struct cs_webauthn_response response = {
        .authenticator_data = cs_field_bytes(&factor->authenticator_data),
        .client_data_json = cs_field_bytes(&factor->client_data_json),
        .signature = cs_field_bytes(&factor->signature)};
    const enum cs_rc rc = cs_webauthn_verify_assertion(
        &expected, &response, cs_field_bytes(&passkey->public_key), &reason);
    if (rc != CS_OK)
        return cs_err_code(err, rc, "evidence.passkey",
                           "the passkey approval of user %.40s is invalid: %.300s", d->approver_id,
                           reason.msg);
    return CS_OK;
}
