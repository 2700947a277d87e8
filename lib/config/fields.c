/* Defines the table of configurable entities and their fields; see fields.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/fields.h"

#include "config/organization.h"

#include "proto/config.pb-c.h"

#include <string.h>
#include <strings.h>

#define AT(type, member) offsetof(struct type, member)
#define KIND(name) CS__CONFIG__ENTITY_KIND__ENTITY_##name
#define LIST(type, member) AT(type, member), AT(type, n_##member)
#define END                                                                                        \
    {                                                                                              \
        NULL, CS_FIELD_TEXT, 0, 0, 0, NULL, NULL                                                   \
    }
enum { REQUIRED = CS_FIELD_REQUIRED, FILE_ONLY = CS_FIELD_FILE_ONLY, SECRET = CS_FIELD_SECRET };

static const struct cs_field user_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_user, slug), 0, NULL,
     "Identifier used in URLs and commands. It cannot be changed."},
    {"name", CS_FIELD_PERSONAL, REQUIRED, AT(cs_org_user, name), 0, NULL, "Display name."},
    {"email", CS_FIELD_PERSONAL, 0, AT(cs_org_user, email), 0, NULL,
     "E-mail address for signing in and for notifications. Required for a person."},
    {"ci", CS_FIELD_BOOLEAN, 0, AT(cs_org_user, ci), 0, NULL,
     "Makes this a CI user, which cannot sign in or approve."},
    {"responsible", CS_FIELD_TEXT, 0, AT(cs_org_user, responsible), 0, NULL,
     "The person responsible for a CI user, who cannot approve its requests. Required for a CI "
     "user."},
    {"roles", CS_FIELD_TEXTS, 0, AT(cs_org_user, roles), 0, NULL,
     "Any of `global-administrator`, `certificate-administrator`, `user-administrator`, "
     "`project-administrator`, `global-reader` and `operator`. See [Permissions](permissions.md)."},
    {"disabled", CS_FIELD_BOOLEAN, 0, AT(cs_org_user, disabled), 0, NULL,
     "Blocks sign-in and the user's API tokens."},
    {"forgotten", CS_FIELD_BOOLEAN, 0, AT(cs_org_user, forgotten), 0, NULL,
     "Permanently erases the user's name, e-mail address, descriptions and comments."},
    END};
static const struct cs_field group_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_group, slug), 0, NULL,
     "Identifier that is accepted wherever a user's slug is. It must differ from every user's "
     "slug."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_group, name), 0, NULL, "Display name."},
    {"members", CS_FIELD_TEXTS, REQUIRED, AT(cs_org_group, members), 0, NULL, "Users."},
    END};
static const struct cs_field token_fields[] = {
    {"user", CS_FIELD_TEXT, REQUIRED, AT(cs_org_token, user), 0, NULL,
     "The user that the API token authenticates as."},
    {"name", CS_FIELD_SLUG, REQUIRED, AT(cs_org_token, name), 0, NULL,
     "Name that is unique among the user's tokens. The secret is written to `NAME.token`."},
    {"expires", CS_FIELD_TIME, 0, AT(cs_org_token, expires), 0, NULL,
     "Expiration time. By default, the token never expires."},
    {"revoked", CS_FIELD_BOOLEAN, 0, AT(cs_org_token, revoked), 0, NULL,
     "Revokes the token immediately and permanently."},
    {"policies", CS_FIELD_TEXTS, 0, AT(cs_org_token, policies), 0, NULL,
     "Restricts the token to these signing policies, such as `hello/release-signing`, and blocks "
     "configuration changes. By default, the token has its user's permissions."},
    {"networks", CS_FIELD_TEXTS, 0, AT(cs_org_token, networks), 0, NULL,
     "Restricts the token to these networks, such as `10.0.0.0/8`."},
    END};
static const struct cs_field certificate_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_certificate, slug), 0, NULL,
     "Identifier used in URLs and commands."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_certificate, name), 0, NULL, "Display name."},
    {"pool", CS_FIELD_SLUG, 0, AT(cs_org_certificate, pool), 0, NULL,
     "The signer pool whose HSM holds the key. Default: `default`."},
    {"key", CS_FIELD_TEXT, REQUIRED, AT(cs_org_certificate, key), 0, NULL,
     "The key's label in the HSM."},
    {"chain", CS_FIELD_TEXT, REQUIRED, AT(cs_org_certificate, chain), 0, NULL,
     "The certificate and its issuers, as PEM text or as a path relative to this file. See the "
     "[accepted formats](../how-to/admin/certificates.md#the-chain-file)."},
    {"purpose", CS_FIELD_TEXT, 0, AT(cs_org_certificate, purpose), 0, NULL,
     "`test` (the default) or `release`."},
    {"minimum-approvals", CS_FIELD_NUMBER, 0, AT(cs_org_certificate, minimum_approvals), 0, NULL,
     "The fewest approvals that a signing policy with this certificate, or with its successor, may "
     "require. Default: 0."},
    {"successor", CS_FIELD_TEXT, 0, AT(cs_org_certificate, successor), 0, NULL,
     "The certificate that replaces this one in the signing policies that name this one."},
    {"takes-over", CS_FIELD_TIME, 0, AT(cs_org_certificate, takes_over), 0, NULL,
     "When the successor takes over. Default: immediately."},
    {"revoked", CS_FIELD_TIME, 0, AT(cs_org_certificate, revoked), 0, NULL,
     "When the CA revoked the certificate. It signs nothing new, and signatures made after this "
     "time are marked. Requires `revocation-reason`."},
    {"revocation-reason", CS_FIELD_TEXT, 0, AT(cs_org_certificate, revocation_reason), 0, NULL,
     "Why the certificate was revoked, in at most 200 characters."},
    END};
static const struct cs_field configuration_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_configuration, slug), 0, NULL,
     "Identifier used in URLs and commands."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_configuration, name), 0, NULL, "Display name."},
    {"xml", CS_FIELD_XML, 0, AT(cs_org_configuration, xml), 0, NULL,
     "The [artifact configuration](artifact-configuration.md): what the artifact contains and "
     "which parts to sign."},
    {"file", CS_FIELD_TEXT, FILE_ONLY, AT(cs_org_configuration, file), 0, NULL,
     "Path of the XML file, relative to this file. Use it instead of `xml`."},
    {"default", CS_FIELD_BOOLEAN, 0, AT(cs_org_configuration, is_default), 0, NULL,
     "Used for requests that name no artifact configuration."},
    END};
static const struct cs_field policy_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_policy, slug), 0, NULL,
     "Identifier used in URLs and commands."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_policy, name), 0, NULL, "Display name."},
    {"certificate", CS_FIELD_TEXT, REQUIRED, AT(cs_org_policy, certificate), 0, NULL,
     "The certificate that this policy signs with."},
    {"quorum", CS_FIELD_NUMBER, REQUIRED, AT(cs_org_policy, quorum), 0, NULL,
     "Number of required approvals. With 0, requests are signed without approval."},
    {"approvers", CS_FIELD_TEXTS, 0, AT(cs_org_policy, approvers), 0, NULL,
     "Users and groups that may approve. Approvers cannot approve their own requests or those of "
     "their CI users."},
    {"submitters", CS_FIELD_TEXTS, REQUIRED, AT(cs_org_policy, submitters), 0, NULL,
     "Users and groups that may submit signing requests."},
    {"trusted-builds", CS_FIELD_TEXTS, 0, AT(cs_org_policy, trusted_builds), 0, NULL,
     "Builds that may submit with an identity token instead of an API token, such as `user=ci "
     "issuer=https://gitlab.com repository=acme/hello branch=main`. See [Trusted "
     "builds](../how-to/ci/trusted-builds.md)."},
    {"build-systems", CS_FIELD_TEXTS, 0, AT(cs_org_policy, build_systems), 0, NULL,
     "CI users whose API token, sent after the submitter's, [vouches for the "
     "origin](../how-to/ci/trusted-builds.md#a-build-server-that-vouches)."},
    {"assurance", CS_FIELD_TEXT, 0, AT(cs_org_policy, assurance), 0, NULL,
     "Minimum authentication for an approval: `session`, `email-token` (the default), "
     "`session+email-token` or `passkey`. It is `none` for a policy without approval."},
    {"hashes", CS_FIELD_BOOLEAN, 0, AT(cs_org_policy, hashes), 0, NULL,
     "Allows hash signing. Countersign cannot see what a hash belongs to."},
    {"approval-time", CS_FIELD_DURATION, 0, AT(cs_org_policy, approval_ttl_s), 0, NULL,
     "How long approvers have to decide. Default: `24h`."},
    {"signing-time", CS_FIELD_DURATION, 0, AT(cs_org_policy, signing_ttl_s), 0, NULL,
     "How long an approval stays valid for signing. Default: `24h`."},
    {"retention-days", CS_FIELD_NUMBER, 0, AT(cs_org_policy, retention_days), 0, NULL,
     "Number of days to keep files after their request has finished."},
    {"signatures-per-hour", CS_FIELD_NUMBER, 0, AT(cs_org_policy, signatures_per_hour), 0, NULL,
     "Maximum number of signatures per hour under this policy."},
    {"revokes-older", CS_FIELD_BOOLEAN, 0, AT(cs_org_policy, revokes_older), 0, NULL,
     "Prevents the signing of requests that were approved under an earlier revision."},
    END};
static const struct cs_field webhook_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_webhook, slug), 0, NULL,
     "Identifier used in URLs and commands."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_webhook, name), 0, NULL, "Display name."},
    {"url", CS_FIELD_TEXT, REQUIRED, AT(cs_org_webhook, url), 0, NULL,
     "The https URL that receives a POST when a request finishes. Only global administrators can "
     "read more than its scheme and host."},
    {"authorization", CS_FIELD_TEXT, SECRET, AT(cs_org_webhook, authorization), 0, NULL,
     "Value of the `Authorization` header. If omitted, the current value is kept."},
    {"secret", CS_FIELD_TEXT, SECRET, AT(cs_org_webhook, secret), 0, NULL,
     "Key for the `Countersign-Signature` header, with which the receiver verifies the sender. If "
     "omitted, the current value is kept."},
    {"statuses", CS_FIELD_TEXTS, 0, AT(cs_org_webhook, statuses), 0, NULL,
     "Final statuses that trigger the webhook: `Completed`, `Failed`, `Denied`, `Canceled`. "
     "Default: all."},
    {"projects", CS_FIELD_TEXTS, 0, AT(cs_org_webhook, projects), 0, NULL,
     "Projects that trigger the webhook. Default: all."},
    {"disabled", CS_FIELD_BOOLEAN, 0, AT(cs_org_webhook, disabled), 0, NULL,
     "Stops all deliveries."},
    END};

static const struct cs_kind configuration_kind = {.kind = KIND(ARTIFACT_CONFIGURATION),
                                                  .parent = KIND(PROJECT),
                                                  .path = "ArtifactConfigurations",
                                                  .list = "artifact-configurations",
                                                  .word = "artifact configuration",
                                                  .id = "artifact-configuration",
                                                  .size = sizeof(struct cs_org_configuration),
                                                  .fields = configuration_fields};
static const struct cs_kind policy_kind = {.kind = KIND(SIGNING_POLICY),
                                           .parent = KIND(PROJECT),
                                           .path = "SigningPolicies",
                                           .list = "signing-policies",
                                           .word = "signing policy",
                                           .id = "signing-policy",
                                           .size = sizeof(struct cs_org_policy),
                                           .fields = policy_fields};
static const struct cs_field project_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_project, slug), 0, NULL,
     "Identifier used in URLs and commands."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_project, name), 0, NULL, "Display name."},
    {"description", CS_FIELD_TEXT, 0, AT(cs_org_project, description), 0, NULL,
     "Description of the project."},
    {"repository", CS_FIELD_TEXT, 0, AT(cs_org_project, repository), 0, NULL,
     "Location of the source code."},
    {"readers", CS_FIELD_TEXTS, 0, AT(cs_org_project, readers), 0, NULL,
     "Users and groups that may view the project's requests."},
    {"configurators", CS_FIELD_TEXTS, 0, AT(cs_org_project, configurators), 0, NULL,
     "Users and groups that may edit the project's artifact configurations."},
    {"artifact-configurations", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_org_project, configurations),
     &configuration_kind, "What the project's artifacts contain and which parts to sign."},
    {"signing-policies", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_org_project, policies), &policy_kind,
     "Who may submit, who must approve, and which certificate signs."},
    END};

static const struct cs_kind user_kind = {.kind = KIND(USER),
                                         .parent = KIND(ORGANIZATION),
                                         .path = "Users",
                                         .list = "users",
                                         .word = "user",
                                         .id = "user",
                                         .size = sizeof(struct cs_org_user),
                                         .fields = user_fields};
static const struct cs_kind group_kind = {.kind = KIND(GROUP),
                                          .parent = KIND(ORGANIZATION),
                                          .path = "Groups",
                                          .list = "groups",
                                          .word = "group",
                                          .id = "group",
                                          .size = sizeof(struct cs_org_group),
                                          .fields = group_fields};
static const struct cs_kind token_kind = {.kind = KIND(TOKEN),
                                          .parent = KIND(USER),
                                          .path = "Tokens",
                                          .list = "tokens",
                                          .word = "token",
                                          .id = "token",
                                          .size = sizeof(struct cs_org_token),
                                          .fields = token_fields};
static const struct cs_kind certificate_kind = {.kind = KIND(CERTIFICATE),
                                                .parent = KIND(ORGANIZATION),
                                                .path = "Certificates",
                                                .list = "certificates",
                                                .word = "certificate",
                                                .id = "certificate",
                                                .size = sizeof(struct cs_org_certificate),
                                                .fields = certificate_fields};
static const struct cs_kind project_kind = {.kind = KIND(PROJECT),
                                            .parent = KIND(ORGANIZATION),
                                            .path = "Projects",
                                            .list = "projects",
                                            .word = "project",
                                            .id = "project",
                                            .size = sizeof(struct cs_org_project),
                                            .fields = project_fields};
static const struct cs_kind webhook_kind = {.kind = KIND(WEBHOOK),
                                            .parent = KIND(ORGANIZATION),
                                            .path = "Webhooks",
                                            .list = "webhooks",
                                            .word = "webhook",
                                            .id = "webhook",
                                            .size = sizeof(struct cs_org_webhook),
                                            .fields = webhook_fields};
static const struct cs_field organization_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_organization, slug), 0, NULL,
     "Identifier used in URLs and commands."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_organization, name), 0, NULL,
     "Display name for e-mails and web pages."},
    {"contact", CS_FIELD_TEXT, 0, AT(cs_organization, contact), 0, NULL,
     "The user to contact for help and permissions."},
    {"time-zone", CS_FIELD_ZONE, 0, AT(cs_organization, time_zone), 0, NULL,
     "Time zone for users who have not chosen one, such as `Europe/Vienna`."},
    {"require-two-factor", CS_FIELD_BOOLEAN, 0, AT(cs_organization, require_two_factor), 0, NULL,
     "Users must sign in with a second factor or single sign-on. API tokens are not affected."},
    {"largest-file", CS_FIELD_SIZE, 0, AT(cs_organization, largest_file), 0, NULL,
     "Maximum artifact size, such as `500M` or `4G`. `limits.artifact_bytes` also applies."},
    {"requests-per-day", CS_FIELD_COUNT, 0, AT(cs_organization, requests_per_day), 0, NULL,
     "Maximum number of signing requests in 24 hours."},
    {"retention-days", CS_FIELD_NUMBER, 0, AT(cs_organization, retention_days), 0, NULL,
     "Number of days to keep files if the signing policy does not set `retention-days`."},
    {"users", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_organization, users), &user_kind,
     "People and CI users."},
    {"groups", CS_FIELD_OBJECTS, 0, LIST(cs_organization, groups), &group_kind, "Groups of users."},
    {"tokens", CS_FIELD_OBJECTS, 0, LIST(cs_organization, tokens), &token_kind, "API tokens."},
    {"certificates", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_organization, certificates),
     &certificate_kind, "Code-signing certificates."},
    {"projects", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_organization, projects), &project_kind,
     "Projects, with their artifact configurations and signing policies."},
    {"webhooks", CS_FIELD_OBJECTS, 0, LIST(cs_organization, webhooks), &webhook_kind,
     "Webhooks that are called when requests finish."},
    END};
static const struct cs_kind organization_kind = {.kind = KIND(ORGANIZATION),
                                                 .parent = KIND(UNSPECIFIED),
                                                 .path = "Organization",
                                                 .list = "organization",
                                                 .word = "organization",
                                                 .id = "organization",
                                                 .size = sizeof(struct cs_organization),
                                                 .fields = organization_fields};

static const struct cs_kind *const kinds[] = {
    &organization_kind, &user_kind,          &group_kind,  &token_kind,  &certificate_kind,
    &project_kind,      &configuration_kind, &policy_kind, &webhook_kind};

const struct cs_kind *cs_kind_nth(size_t i)
{
    return i < sizeof(kinds) / sizeof(kinds[0]) ? kinds[i] : NULL;
}

const struct cs_kind *cs_kind_of(int entity_kind)
{
    size_t i = 0;
    while (cs_kind_nth(i) != NULL && kinds[i]->kind != entity_kind)
        i++;
    return cs_kind_nth(i);
}

const struct cs_kind *cs_kind_at(const char *path)
{
    size_t i = 0;
    while (cs_kind_nth(i) != NULL && strcasecmp(kinds[i]->path, path) != 0)
        i++;
    return cs_kind_nth(i);
}

const struct cs_field *cs_field_find(const struct cs_field *fields, const char *name)
{
    while (fields->name != NULL && strcmp(fields->name, name) != 0)
        fields++;
    return fields->name == NULL ? NULL : fields;
}

const struct cs_field *cs_field_at(const struct cs_field *fields, const void *definition,
                                   const void *at)
{
    const uint8_t *base = definition;
    const uint8_t *target = at;
    for (const struct cs_field *f = fields; f->name != NULL; f++) {
        const uint8_t *value = base + f->at;
        if (target == value || (f->kind == CS_FIELD_TEXTS && target >= value &&
                                target < value + sizeof(struct cs_org_texts)))
            return f;
    }
    return NULL;
}
