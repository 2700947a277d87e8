/* Lists every route of the API, with one row for each method and path.
 * SPDX-License-Identifier: Apache-2.0 */

/* This file has no include guard. Each reader defines the macro ROUTE to select the columns that it
 * needs, and includes the file. So core/ matches paths without depending on any handler.
 *
 *   ROUTE(method, path, id, name, needs, begin, handler)
 *
 * - method: A GET row also matches HEAD.
 * - path: In lower case. '@' stands for the organization's id, '#' for another id, '$' for the name
 *   of a pool or provider, and '%' for a kind of entity.
 * - id: A new constant of enum route_id. To reuse the id of an earlier row, write ROUTE_ALSO.
 * - name: The route's name in metrics and traces.
 * - needs: What http/dispatch.c checks and prepares for the handler; see enum needs there.
 * - begin: Runs before the body arrives, for handlers that stream it. Otherwise NULL.
 * - handler: Runs after the body has arrived, and must answer the call. It is NULL only for the
 *   health check, which http/dispatch.c answers itself.
 *
 * If several rows match, route_find prefers one with the right method, then one whose ids are
 * well-formed, and then the first. */
#ifndef ROUTE
#define ROUTE(...)
#endif
#ifndef ROUTE_ALSO
#define ROUTE_ALSO ROUTE
#endif

/* clang-format off */
ROUTE("GET", "api/healthz", ROUTE_HEALTHZ,
    "other", 0, NULL, NULL)
ROUTE("GET", "api/openapi.yaml", ROUTE_OPENAPI,
    "openapi", 0, NULL, handle_openapi)
ROUTE("POST", "api/github/@/signingrequests", ROUTE_GITHUB_SUBMIT,
    "github", CALLER, NULL, handle_github_submit)
ROUTE("GET", "api/github/@/signingrequests/#/status", ROUTE_STATUS,
    "status", CALLER, NULL, handle_status)
ROUTE("GET", "api/github/@/signingrequests/#/signedartifact", ROUTE_SIGNED,
    "signed_artifact", CALLER | DATABASE, NULL, handle_signed_download)
ROUTE("POST", "api/v1/decisions", ROUTE_DECIDE,
    "decide", VIEW | JSON | DATABASE, NULL, handle_decision)
ROUTE("POST", "api/v1/decisions/preview", ROUTE_PREVIEW,
    "preview", VIEW | JSON | DATABASE, NULL, handle_decision_preview)
ROUTE("POST", "api/v1/sessions", ROUTE_SIGN_IN,
    "sign_in", VIEW | ACCOUNTS | JSON | DATABASE, NULL, handle_signin)
ROUTE("POST", "api/v1/sessions/challenge", ROUTE_SIGN_IN_CHALLENGE,
    "passkeys", ACCOUNTS | JSON, NULL, handle_passkey_signin_challenge)
ROUTE("POST", "api/v1/sessions/passkey", ROUTE_SIGN_IN_PASSKEY,
    "sign_in", VIEW | ACCOUNTS | JSON | DATABASE, NULL, handle_passkey_signin)
ROUTE("GET", "api/v1/sessions", ROUTE_SESSIONS,
    "sessions", CALLER | ACCOUNTS, NULL, handle_session_list)
ROUTE_ALSO("DELETE", "api/v1/sessions", ROUTE_SESSIONS,
    "sessions", CALLER | ACCOUNTS, NULL, handle_session_revoke)
ROUTE_ALSO("DELETE", "api/v1/sessions/#", ROUTE_SESSIONS,
    "sessions", CALLER | ACCOUNTS, NULL, handle_session_revoke)
ROUTE("GET", "api/v1/me", ROUTE_ME,
    "me", CALLER | DATABASE, NULL, handle_me)
ROUTE("PUT", "api/v1/me", ROUTE_RENAME,
    "settings", OWN_ACCOUNT, NULL, handle_rename)
ROUTE("PUT", "api/v1/me/settings", ROUTE_MY_SETTINGS,
    "settings", OWN_ACCOUNT, NULL, handle_settings)
ROUTE("PUT", "api/v1/me/password", ROUTE_PASSWORD,
    "password", OWN_ACCOUNT, NULL, handle_password_change)
ROUTE("POST", "api/v1/me/secondfactor", ROUTE_SECOND_FACTOR,
    "second_factor", OWN_ACCOUNT, NULL, handle_second_factor_begin)
ROUTE_ALSO("PUT", "api/v1/me/secondfactor", ROUTE_SECOND_FACTOR,
    "second_factor", OWN_ACCOUNT, NULL, handle_second_factor_confirm)
ROUTE("POST", "api/v1/me/secondfactor/remove", ROUTE_SECOND_FACTOR_REMOVE,
    "second_factor", OWN_ACCOUNT, NULL, handle_second_factor_remove)
ROUTE("GET", "api/v1/me/passkeys", ROUTE_PASSKEYS,
    "passkeys", CALLER | ACCOUNTS | SESSION | DATABASE, NULL, handle_passkey_list)
ROUTE_ALSO("POST", "api/v1/me/passkeys", ROUTE_PASSKEYS,
    "passkeys", OWN_ACCOUNT, NULL, handle_passkey_register)
ROUTE_ALSO("POST", "api/v1/me/passkeys/challenge", ROUTE_PASSKEYS,
    "passkeys", OWN_ACCOUNT, NULL, handle_passkey_register_challenge)
ROUTE_ALSO("DELETE", "api/v1/me/passkeys/#", ROUTE_PASSKEYS,
    "passkeys", CALLER | ACCOUNTS | SESSION | DATABASE, NULL, handle_passkey_delete)
ROUTE("POST", "api/v1/me/challenge", ROUTE_CONFIRM_CHALLENGE,
    "passkeys", OWN_ACCOUNT, NULL, handle_passkey_confirm_challenge)
ROUTE("POST", "api/v1/accounts/link", ROUTE_ACCOUNT_LINK,
    "account_link", VIEW | ACCOUNTS | JSON | DATABASE, NULL, handle_password_link)
ROUTE("POST", "api/v1/accounts/reset", ROUTE_ACCOUNT_RESET,
    "account_reset", VIEW | ACCOUNTS | JSON | DATABASE, NULL, handle_password_reset)
ROUTE("GET", "api/v1/signup", ROUTE_SIGNUP,
    "signup", VIEW | DATABASE, NULL, handle_signup_options)
ROUTE_ALSO("POST", "api/v1/signup", ROUTE_SIGNUP,
    "signup", VIEW | ACCOUNTS | JSON | DATABASE, NULL, handle_signup)
ROUTE_ALSO("POST", "api/v1/signup/link", ROUTE_SIGNUP,
    "signup", VIEW | ACCOUNTS | JSON | DATABASE, NULL, handle_signup_link)
ROUTE_ALSO("POST", "api/v1/signup/register", ROUTE_SIGNUP,
    "signup", VIEW | ACCOUNTS | JSON | DATABASE, NULL, handle_registration)
ROUTE("GET", "api/v1/organizations", ROUTE_ORGANIZATIONS,
    "organizations", CALLER | ACCOUNTS | SESSION | DATABASE, NULL, handle_organization_list)
ROUTE_ALSO("POST", "api/v1/organizations", ROUTE_ORGANIZATIONS,
    "organizations", OWN_ACCOUNT, NULL, handle_organization_create)
ROUTE_ALSO("POST", "api/v1/organizations/#/invite", ROUTE_ORGANIZATIONS,
    "organizations", OWN_ACCOUNT, NULL, handle_organization_invite)
ROUTE_ALSO("GET", "api/v1/me/organizations", ROUTE_ORGANIZATIONS,
    "organizations", CALLER | ACCOUNTS | SESSION | DATABASE, NULL, handle_memberships)
ROUTE("GET", "api/v1/providers", ROUTE_PROVIDERS,
    "providers", 0, NULL, handle_oidc_providers)
ROUTE("POST", "api/v1/providers/$/signin", ROUTE_PROVIDER_BEGIN,
    "provider", VIEW | ACCOUNTS | JSON, NULL, handle_oidc_start)
ROUTE("GET", "api/v1/providers/$/callback", ROUTE_PROVIDER_END,
    "provider", VIEW | ACCOUNTS, NULL, handle_oidc_callback)
ROUTE("POST", "api/v1/sessions/redeem", ROUTE_HANDOVER,
    "handover", VIEW | ACCOUNTS | JSON | DATABASE, NULL, handle_session_redeem)
ROUTE("POST", "api/v1/@/signingrequests", ROUTE_SUBMIT,
    "submit", CALLER, begin_submit, handle_submit)
ROUTE("GET", "api/v1/@/signingrequests", ROUTE_LIST,
    "list", CALLER, NULL, handle_request_list)
ROUTE("GET", "api/v1/@/dashboard", ROUTE_DASHBOARD,
    "dashboard", CALLER | DATABASE, NULL, handle_dashboard)
ROUTE_ALSO("POST", "api/v1/@/signingrequests/submitwithartifact", ROUTE_SUBMIT,
    "submit", CALLER, begin_submit, handle_submit)
ROUTE("POST", "api/v1/@/signingrequests/submitwithoutartifact", ROUTE_EXPECT,
    "submit", CALLER, begin_submit, handle_submit)
ROUTE("POST", "api/v1/@/signingrequests/submitwithartifactretrievallink", ROUTE_LINKED,
    "submit", CALLER, begin_submit, handle_submit)
ROUTE("POST", "api/v1/@/signingrequests/resubmit", ROUTE_RESUBMIT,
    "submit", CALLER, begin_submit, handle_submit)
ROUTE("POST", "api/v1/@/signingrequests/signhash", ROUTE_SIGN_HASH,
    "sign_hash", CALLER | JSON, NULL, handle_sign_hash)
ROUTE("GET", "api/v1/@/signingrequests/repeat", ROUTE_REPEAT,
    "repeat", CALLER, NULL, handle_idempotency_lookup)
ROUTE("GET", "api/v1/@/signingrequests/#", ROUTE_REQUEST,
    "request", CALLER, NULL, handle_request_get)
ROUTE_ALSO("GET", "api/v1/@/signingrequests/#/status", ROUTE_STATUS,
    "status", CALLER, NULL, handle_status)
ROUTE_ALSO("GET", "api/v1/@/signingrequests/#/signedartifact", ROUTE_SIGNED,
    "signed_artifact", CALLER | DATABASE, NULL, handle_signed_download)
ROUTE("GET", "api/v1/@/signingrequests/#/unsignedartifact", ROUTE_UNSIGNED,
    "unsigned_artifact", CALLER | DATABASE, NULL, handle_unsigned_download)
ROUTE("GET", "api/v1/@/signingrequests/#/buildsettingsfile", ROUTE_SETTINGS,
    "build_settings", CALLER | DATABASE, NULL, handle_build_settings_download)
ROUTE("GET", "api/v1/@/signingrequests/#/receipt", ROUTE_RECEIPT,
    "receipt", CALLER | DATABASE, NULL, handle_receipt)
ROUTE("GET", "api/v1/@/signingrequests/#/proof", ROUTE_PROOF,
    "proof", CALLER | DATABASE, NULL, handle_proof)
ROUTE("POST", "api/v1/@/files/verify", ROUTE_VERIFY,
    "verify", CALLER | JSON | DATABASE, NULL, handle_verify_digests)
ROUTE("POST", "api/v1/@/files/verifyupload", ROUTE_VERIFY_UPLOAD,
    "verify", CALLER, begin_verify_upload, handle_verify_upload)
ROUTE("GET", "api/v1/@/signingrequests/#/contents", ROUTE_CONTENTS,
    "contents", CALLER | DATABASE, NULL, handle_contents)
ROUTE("GET", "api/v1/@/signingrequests/#/timeline", ROUTE_TIMELINE,
    "timeline", CALLER | DATABASE, NULL, handle_timeline)
ROUTE("GET", "api/v1/@/events", ROUTE_EVENTS,
    "events", CALLER, NULL, handle_event_stream)
ROUTE("GET", "api/v1/@/signingrequests/#/uploadunsignedartifact", ROUTE_UPLOAD,
    "upload", CALLER, begin_upload_status, handle_upload_status)
ROUTE_ALSO("POST", "api/v1/@/signingrequests/#/uploadunsignedartifact", ROUTE_UPLOAD,
    "upload", CALLER, begin_upload, handle_upload)
ROUTE("POST", "api/v1/@/signingrequests/#/approve", ROUTE_APPROVE,
    "approve", CALLER | JSON | DATABASE, NULL, handle_request_approve)
ROUTE("POST", "api/v1/@/signingrequests/#/deny", ROUTE_DENY,
    "deny", CALLER | JSON | DATABASE, NULL, handle_request_deny)
ROUTE("POST", "api/v1/@/signingrequests/#/cancel", ROUTE_CANCEL,
    "cancel", CALLER | JSON | DATABASE, NULL, handle_request_cancel)
ROUTE("POST", "api/v1/@/signingrequests/#/resend", ROUTE_RESEND,
    "resend", CALLER | JSON | DATABASE, NULL, handle_request_resend)
ROUTE("POST", "api/v1/@/keys/$/resume", ROUTE_KEYS_RESUME,
    "keys_resume", CALLER, NULL, handle_pin_resume)
ROUTE("GET", "api/v1/@/cryptoki/mysigningpolicies", ROUTE_POLICIES,
    "policies", CALLER, NULL, handle_cryptoki_policies)
ROUTE("GET", "api/v1/@/configuration", ROUTE_CONFIGURATION,
    "configuration", CALLER | JSON | LARGE_BODY, NULL, handle_configuration_get)
ROUTE_ALSO("POST", "api/v1/@/configuration", ROUTE_CONFIGURATION,
    "configuration", CALLER | JSON | LARGE_BODY, NULL, handle_configuration_change)
ROUTE_ALSO("POST", "api/v1/@/configuration/trial", ROUTE_CONFIGURATION,
    "configuration", CALLER | JSON | LARGE_BODY, NULL, handle_configuration_dry_run)
ROUTE("GET", "api/v1/@/projects", ROUTE_PROJECTS,
    "projects", CALLER, NULL, handle_projects)
ROUTE("GET", "api/v1/@/signingpolicies", ROUTE_SIGNING_POLICIES,
    "signing_policies", CALLER | DATABASE, NULL, handle_signing_policies)
ROUTE("GET", "api/v1/@/users", ROUTE_USERS,
    "users", CALLER | JSON, NULL, handle_user_list)
ROUTE_ALSO("POST", "api/v1/@/users", ROUTE_USERS,
    "users", CALLER | JSON, NULL, handle_user_create)
ROUTE_ALSO("GET", "api/v1/@/users/#", ROUTE_USERS,
    "users", CALLER | JSON, NULL, handle_user_get)
ROUTE_ALSO("PUT", "api/v1/@/users/#", ROUTE_USERS,
    "users", CALLER | JSON, NULL, handle_user_update)
ROUTE("POST", "api/v1/@/users/#/invite", ROUTE_INVITE,
    "invite", CALLER | JSON, NULL, handle_invitation_send)
ROUTE_ALSO("DELETE", "api/v1/@/users/#/invite", ROUTE_INVITE,
    "invite", CALLER | JSON, NULL, handle_invitation_withdraw)
ROUTE("GET", "api/v1/@/tokens", ROUTE_TOKENS,
    "tokens", CALLER | JSON, NULL, handle_token_list)
ROUTE_ALSO("POST", "api/v1/@/tokens", ROUTE_TOKENS,
    "tokens", CALLER | JSON, NULL, handle_token_create)
ROUTE_ALSO("DELETE", "api/v1/@/tokens/#", ROUTE_TOKENS,
    "tokens", CALLER | JSON, NULL, handle_token_revoke)
ROUTE("POST", "api/v1/@/tokens/#/renew", ROUTE_TOKEN_RENEW,
    "tokens", CALLER | JSON, NULL, handle_token_rotate)
ROUTE("GET", "api/v1/@/signerpools", ROUTE_SIGNER_POOLS,
    "keys", CALLER, NULL, handle_pool_list)
ROUTE("POST", "api/v1/@/certificatepreview", ROUTE_CERTIFICATE_PREVIEW,
    "keys", CALLER | JSON, NULL, handle_certificate_preview)
ROUTE("GET", "api/v1/@/keys", ROUTE_KEYS,
    "keys", CALLER | JSON | DATABASE, NULL, handle_key_list)
ROUTE_ALSO("POST", "api/v1/@/keys", ROUTE_KEYS,
    "keys", CALLER | JSON | DATABASE, NULL, handle_key_create)
ROUTE_ALSO("GET", "api/v1/@/keys/#", ROUTE_KEYS,
    "keys", CALLER | JSON | DATABASE, NULL, handle_key_get)
ROUTE("GET", "api/v1/@/webhooks/#/deliveries", ROUTE_DELIVERIES,
    "deliveries", CALLER | JSON | DATABASE, NULL, handle_delivery_list)
ROUTE_ALSO("POST", "api/v1/@/webhooks/#/deliveries", ROUTE_DELIVERIES,
    "deliveries", CALLER | JSON | DATABASE, NULL, handle_redelivery)
ROUTE_ALSO("POST", "api/v1/@/webhooks/#/test", ROUTE_DELIVERIES,
    "deliveries", CALLER | JSON | DATABASE, NULL, handle_test_delivery)
ROUTE_ALSO("GET", "api/v1/@/failingwebhooks", ROUTE_DELIVERIES,
    "deliveries", CALLER | DATABASE, NULL, handle_failing_webhooks)
ROUTE("POST", "api/v1/@/artifactconfigurations/trial", ROUTE_SAMPLE,
    "trial", CALLER, begin_artifact_dry_run, handle_artifact_dry_run)
ROUTE_ALSO("POST", "api/v1/@/artifactconfigurations/suggest", ROUTE_SAMPLE,
    "trial", CALLER, begin_artifact_dry_run, handle_artifact_suggestion)
ROUTE("POST", "api/v1/@/signingpolicies/#/trial", ROUTE_TRIAL,
    "trial", CALLER | JSON | DATABASE, NULL, handle_policy_dry_run)
ROUTE("GET", "api/v1/@/drafts", ROUTE_DRAFTS,
    "drafts", CALLER | JSON | DATABASE, NULL, handle_draft_list)
ROUTE_ALSO("GET", "api/v1/@/drafts/#", ROUTE_DRAFTS,
    "drafts", CALLER | JSON | DATABASE, NULL, handle_draft_get)
ROUTE_ALSO("PUT", "api/v1/@/drafts/#", ROUTE_DRAFTS,
    "drafts", CALLER | JSON | DATABASE, NULL, handle_draft_sign)
ROUTE_ALSO("DELETE", "api/v1/@/drafts/#", ROUTE_DRAFTS,
    "drafts", CALLER | JSON | DATABASE, NULL, handle_draft_discard)
ROUTE("GET", "api/v1/@/activity", ROUTE_CHANGES,
    "activity", CALLER | DATABASE, NULL, handle_activity)
ROUTE("GET", "api/v1/@/auditevents", ROUTE_AUDIT_EVENTS,
    "activity", CALLER | DATABASE, NULL, handle_audit_events)
ROUTE("GET", "api/v1/@/auditlog", ROUTE_AUDIT_LOG,
    "activity", CALLER, NULL, handle_audit_log_status)
ROUTE("GET", "api/v1/@/freezes", ROUTE_FREEZES,
    "freezes", CALLER | JSON, NULL, handle_freeze_list)
ROUTE_ALSO("POST", "api/v1/@/freezes", ROUTE_FREEZES,
    "freezes", CALLER | JSON, NULL, handle_freeze)
ROUTE("POST", "api/v1/@/freezes/#/thaw", ROUTE_THAW,
    "thaw", CALLER | JSON, NULL, handle_thaw)
ROUTE("GET", "api/v1/@/organization", ROUTE_ENTITY,
    "entities", CALLER | JSON, NULL, handle_entity_get)
ROUTE_ALSO("PUT", "api/v1/@/organization", ROUTE_ENTITY,
    "entities", CALLER | JSON, NULL, handle_entity_update)
ROUTE("GET", "api/v1/@/organization/activity", ROUTE_ACTIVITY,
    "activity", CALLER | DATABASE, NULL, handle_entity_activity)
/* These match any kind of entity, so they come after the kinds that have their own rows. */
ROUTE("GET", "api/v1/@/%", ROUTE_ENTITIES,
    "entities", CALLER | JSON, NULL, handle_entity_list)
ROUTE_ALSO("POST", "api/v1/@/%", ROUTE_ENTITIES,
    "entities", CALLER | JSON, NULL, handle_entity_create)
ROUTE_ALSO("GET", "api/v1/@/%/#", ROUTE_ENTITY,
    "entities", CALLER | JSON, NULL, handle_entity_get)
ROUTE_ALSO("PUT", "api/v1/@/%/#", ROUTE_ENTITY,
    "entities", CALLER | JSON, NULL, handle_entity_update)
ROUTE_ALSO("DELETE", "api/v1/@/%/#", ROUTE_ENTITY,
    "entities", CALLER | JSON, NULL, handle_entity_delete)
ROUTE_ALSO("GET", "api/v1/@/%/#/activity", ROUTE_ACTIVITY,
    "activity", CALLER | DATABASE, NULL, handle_entity_activity)
/* clang-format on */

#undef ROUTE
#undef ROUTE_ALSO
