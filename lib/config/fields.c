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
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_user, slug), 0, NULL, "Short name. It stays."},
    {"name", CS_FIELD_PERSONAL, REQUIRED, AT(cs_org_user, name), 0, NULL, "Shown to others."},
    {"email", CS_FIELD_PERSONAL, 0, AT(cs_org_user, email), 0, NULL,
     "Needed for a person. Mails go there, and it is how they sign in."},
    {"ci", CS_FIELD_BOOLEAN, 0, AT(cs_org_user, ci), 0, NULL,
     "A build server. It cannot sign in or approve."},
    {"responsible", CS_FIELD_TEXT, 0, AT(cs_org_user, responsible), 0, NULL,
     "Needed for a CI user: the person who answers for it, and never approves its requests."},
    {"roles", CS_FIELD_TEXTS, 0, AT(cs_org_user, roles), 0, NULL,
     "`global-administrator`, `certificate-administrator`, `user-administrator`, "
     "`project-administrator`, `global-reader`, `operator` ([what each may do](permissions.md))."},
    {"disabled", CS_FIELD_BOOLEAN, 0, AT(cs_org_user, disabled), 0, NULL,
     "Nobody gets in with this account or its tokens."},
    {"forgotten", CS_FIELD_BOOLEAN, 0, AT(cs_org_user, forgotten), 0, NULL,
     "For good: name, address and whatever they wrote can be read by nobody any more."},
    END};
static const struct cs_field group_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_group, slug), 0, NULL,
     "Short name. It stands wherever a user's may, so no user has it."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_group, name), 0, NULL, "Shown to others."},
    {"members", CS_FIELD_TEXTS, REQUIRED, AT(cs_org_group, members), 0, NULL, "Users."},
    END};
static const struct cs_field token_fields[] = {
    {"user", CS_FIELD_TEXT, REQUIRED, AT(cs_org_token, user), 0, NULL, "Who calls with it."},
    {"name", CS_FIELD_SLUG, REQUIRED, AT(cs_org_token, name), 0, NULL,
     "One of this user's. Its secret is written to `NAME.token`."},
    {"expires", CS_FIELD_TIME, 0, AT(cs_org_token, expires), 0, NULL, "Never, without it."},
    {"revoked", CS_FIELD_BOOLEAN, 0, AT(cs_org_token, revoked), 0, NULL, "At once, and for good."},
    {"policies", CS_FIELD_TEXTS, 0, AT(cs_org_token, policies), 0, NULL,
     "Like `hello/release-signing`: it works for these only, and changes nothing. Without it, it "
     "may "
     "do what its user may."},
    {"networks", CS_FIELD_TEXTS, 0, AT(cs_org_token, networks), 0, NULL,
     "Like `10.0.0.0/8`: it works from there only."},
    END};
static const struct cs_field certificate_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_certificate, slug), 0, NULL, "Short name."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_certificate, name), 0, NULL, "Shown to others."},
    {"pool", CS_FIELD_SLUG, 0, AT(cs_org_certificate, pool), 0, NULL,
     "The signers whose token has the key; `default` without it."},
    {"key", CS_FIELD_TEXT, REQUIRED, AT(cs_org_certificate, key), 0, NULL,
     "The key's label in that token."},
    {"chain", CS_FIELD_TEXT, REQUIRED, AT(cs_org_certificate, chain), 0, NULL,
     "The certificate with its issuers: a file beside this one "
     "([any form](../how-to/admin/certificates.md#the-chain-file)), or the PEM text itself."},
    {"purpose", CS_FIELD_TEXT, 0, AT(cs_org_certificate, purpose), 0, NULL,
     "`test` (without it) or `release`."},
    {"successor", CS_FIELD_TEXT, 0, AT(cs_org_certificate, successor), 0, NULL,
     "Another certificate: signing policies that name this one sign with that one"},
    {"takes-over", CS_FIELD_TIME, 0, AT(cs_org_certificate, takes_over), 0, NULL,
     "from then on; at once without it."},
    {"revoked", CS_FIELD_TIME, 0, AT(cs_org_certificate, revoked), 0, NULL,
     "Since when its authority has revoked it: nothing new is signed with it, and what it signed "
     "since then is marked. Needs"},
    {"revocation-reason", CS_FIELD_TEXT, 0, AT(cs_org_certificate, revocation_reason), 0, NULL,
     "why, in 200 characters at most."},
    END};
static const struct cs_field configuration_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_configuration, slug), 0, NULL, "Short name."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_configuration, name), 0, NULL, "Shown to others."},
    {"xml", CS_FIELD_XML, 0, AT(cs_org_configuration, xml), 0, NULL,
     "[What the files contain](artifact-configuration.md) and what of it is signed."},
    {"file", CS_FIELD_TEXT, FILE_ONLY, AT(cs_org_configuration, file), 0, NULL,
     "Instead of `xml`: a file beside this one that has it."},
    {"default", CS_FIELD_BOOLEAN, 0, AT(cs_org_configuration, is_default), 0, NULL,
     "Taken for requests that name none."},
    END};
static const struct cs_field policy_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_policy, slug), 0, NULL, "Short name."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_policy, name), 0, NULL, "Shown to others."},
    {"certificate", CS_FIELD_TEXT, REQUIRED, AT(cs_org_policy, certificate), 0, NULL,
     "Signs what this policy lets through."},
    {"quorum", CS_FIELD_NUMBER, REQUIRED, AT(cs_org_policy, quorum), 0, NULL,
     "How many people have to approve; 0: nobody is asked."},
    {"approvers", CS_FIELD_TEXTS, 0, AT(cs_org_policy, approvers), 0, NULL,
     "Users and groups. Nobody approves what they submitted or answer for."},
    {"submitters", CS_FIELD_TEXTS, REQUIRED, AT(cs_org_policy, submitters), 0, NULL,
     "Users and groups who may have files signed."},
    {"trusted-builds", CS_FIELD_TEXTS, 0, AT(cs_org_policy, trusted_builds), 0, NULL,
     "Builds that submit with an identity token instead of a secret, like `user=ci "
     "issuer=https://gitlab.com repository=acme/hello branch=main` "
     "([rules](../how-to/ci/trusted-builds.md))."},
    {"build-systems", CS_FIELD_TEXTS, 0, AT(cs_org_policy, build_systems), 0, NULL,
     "CI users whose token, sent behind the submitter's, [vouches for the "
     "origin](../how-to/ci/trusted-builds.md#a-build-server-that-vouches)."},
    {"assurance", CS_FIELD_TEXT, 0, AT(cs_org_policy, assurance), 0, NULL,
     "The least that an approval is proved by: `session`, `email-token` (without it), "
     "`session+email-token`, `passkey`; `none` where nobody is asked."},
    {"hashes", CS_FIELD_BOOLEAN, 0, AT(cs_org_policy, hashes), 0, NULL,
     "Bare hashes are signed, too: nobody sees what they are of."},
    {"approval-time", CS_FIELD_DURATION, 0, AT(cs_org_policy, approval_ttl_s), 0, NULL,
     "How long approvers have; `24h` without it."},
    {"signing-time", CS_FIELD_DURATION, 0, AT(cs_org_policy, signing_ttl_s), 0, NULL,
     "How long an approval may be used; `24h` without it."},
    {"retention-days", CS_FIELD_NUMBER, 0, AT(cs_org_policy, retention_days), 0, NULL,
     "How long files are kept after the end of their request."},
    {"signatures-per-hour", CS_FIELD_NUMBER, 0, AT(cs_org_policy, signatures_per_hour), 0, NULL,
     "The key makes no more under this policy."},
    {"revokes-older", CS_FIELD_BOOLEAN, 0, AT(cs_org_policy, revokes_older), 0, NULL,
     "What was approved under an earlier revision is not signed any more."},
    END};
static const struct cs_field webhook_fields[] = {
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_webhook, slug), 0, NULL, "Short name."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_webhook, name), 0, NULL, "Shown to others."},
    {"url", CS_FIELD_TEXT, REQUIRED, AT(cs_org_webhook, url), 0, NULL,
     "The https URL that gets a POST when a request ends. Only global administrators can read "
     "more than its scheme and host."},
    {"authorization", CS_FIELD_TEXT, SECRET, AT(cs_org_webhook, authorization), 0, NULL,
     "Sent as the header `Authorization`. It stays as it is where it is not said."},
    {"secret", CS_FIELD_TEXT, SECRET, AT(cs_org_webhook, secret), 0, NULL,
     "The header `Countersign-Signature` is made with it, so that the receiver knows who called. "
     "It "
     "stays as it is where it is not said."},
    {"statuses", CS_FIELD_TEXTS, 0, AT(cs_org_webhook, statuses), 0, NULL,
     "Which ends are told: `Completed`, `Failed`, `Denied`, `Canceled`; all of them without it."},
    {"projects", CS_FIELD_TEXTS, 0, AT(cs_org_webhook, projects), 0, NULL,
     "Of which projects; of all without it."},
    {"disabled", CS_FIELD_BOOLEAN, 0, AT(cs_org_webhook, disabled), 0, NULL, "Nothing is sent."},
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
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_org_project, slug), 0, NULL, "Short name."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_org_project, name), 0, NULL, "Shown to others."},
    {"description", CS_FIELD_TEXT, 0, AT(cs_org_project, description), 0, NULL, "For people."},
    {"repository", CS_FIELD_TEXT, 0, AT(cs_org_project, repository), 0, NULL,
     "Where its source is."},
    {"readers", CS_FIELD_TEXTS, 0, AT(cs_org_project, readers), 0, NULL,
     "Users and groups who see its requests."},
    {"configurators", CS_FIELD_TEXTS, 0, AT(cs_org_project, configurators), 0, NULL,
     "Users and groups who say what its files contain."},
    {"artifact-configurations", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_org_project, configurations),
     &configuration_kind, "What its files contain."},
    {"signing-policies", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_org_project, policies), &policy_kind,
     "Who may have them signed, and who has to approve."},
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
    {"slug", CS_FIELD_SLUG, REQUIRED, AT(cs_organization, slug), 0, NULL, "Short name."},
    {"name", CS_FIELD_TEXT, REQUIRED, AT(cs_organization, name), 0, NULL,
     "Shown in mails and on pages."},
    {"contact", CS_FIELD_TEXT, 0, AT(cs_organization, contact), 0, NULL,
     "A user whom people may ask for help and permissions."},
    {"time-zone", CS_FIELD_ZONE, 0, AT(cs_organization, time_zone), 0, NULL,
     "Like `Europe/Vienna`: how pages show times to everybody who chose none."},
    {"largest-file", CS_FIELD_SIZE, 0, AT(cs_organization, largest_file), 0, NULL,
     "Like `500M` or `4G`: larger ones are refused. `limits.artifact_bytes` holds in any case."},
    {"requests-per-day", CS_FIELD_COUNT, 0, AT(cs_organization, requests_per_day), 0, NULL,
     "More are refused until the first ones are a day old."},
    {"retention-days", CS_FIELD_NUMBER, 0, AT(cs_organization, retention_days), 0, NULL,
     "How long files are kept where a signing policy says nothing."},
    {"users", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_organization, users), &user_kind,
     "People and build servers."},
    {"groups", CS_FIELD_OBJECTS, 0, LIST(cs_organization, groups), &group_kind,
     "People who are named together."},
    {"tokens", CS_FIELD_OBJECTS, 0, LIST(cs_organization, tokens), &token_kind,
     "What programs call with."},
    {"certificates", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_organization, certificates),
     &certificate_kind, "In whose name is signed."},
    {"projects", CS_FIELD_OBJECTS, REQUIRED, LIST(cs_organization, projects), &project_kind,
     "What is signed."},
    {"webhooks", CS_FIELD_OBJECTS, 0, LIST(cs_organization, webhooks), &webhook_kind,
     "Who is told how requests end."},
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
