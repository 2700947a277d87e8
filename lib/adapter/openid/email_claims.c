/* Reads the verification status of an e-mail address from claims; see email_claims.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "email_claims.h"

#include "base/guard.h"
#include "base/str.h"
#include "codec/json_members.h"

#include <string.h>

static const char *const status_claims[] = {"email_verified", "xms_edov"};
enum { STATUS_CLAIMS = sizeof(status_claims) / sizeof(status_claims[0]) };

/* Amazon Cognito sends booleans as strings. */
static bool is_true(const json_t *value)
{
    const char *text = json_string_value(value);
    return json_is_true(value) || (text != NULL && strcmp(text, "true") == 0);
}

enum cs_openid_email_status email_claims_status(const json_t *claims)
{
    enum cs_openid_email_status status = CS_OPENID_EMAIL_UNSTATED;
    for (size_t i = 0; i < STATUS_CLAIMS; i++) {
        const json_t *value = json_object_get(claims, status_claims[i]);
        if (value == NULL || json_is_null(value))
            continue;
        if (!is_true(value))
            return CS_OPENID_EMAIL_UNVERIFIED;
        status = CS_OPENID_EMAIL_VERIFIED;
    }
    return status;
}

enum cs_openid_email_status email_claims_status_of(const json_t *claims, const char *name)
{
    const enum cs_openid_email_status status = email_claims_status(claims);
    const char *address = cs_json_string(claims, name);
    const char *email = cs_json_string(claims, "email");
    const bool same = address != NULL && email != NULL && cs_str_eq_nocase(address, email);
    return status == CS_OPENID_EMAIL_VERIFIED && !same && CS_GUARD("openid-other-claim")
               ? CS_OPENID_EMAIL_UNSTATED
               : status;
}

void email_claims_merge(json_t *claims, json_t *userinfo)
{
    for (size_t i = 0; i < STATUS_CLAIMS && CS_GUARD("openid-userinfo-status"); i++)
        json_object_del(claims, status_claims[i]);
    json_object_del(claims, "email");
    json_object_update_missing(claims, userinfo);
}
