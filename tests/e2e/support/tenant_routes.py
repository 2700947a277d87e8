"""Defines one valid call for every API operation, for the test of two organizations. That test fails while an
operation of docs/openapi.yaml is missing here.
SPDX-License-Identifier: Apache-2.0"""
import base64
import dataclasses
from pathlib import Path

from support.organization import PE_CONFIGURATION
from support.tenant import REPOSITORY, SLUGS
from world import ENV, multipart


@dataclasses.dataclass
class Call:
    """`target` names the entry of Tenant.ids that goes into the path. `as_approver` sends the approver's API token instead of the administrator's."""
    target: str = ""
    body: object = None
    query: str = ""
    headers: dict = dataclasses.field(default_factory=dict)
    as_approver: bool = False


def form(fields, files=(), key=None):
    body, headers = multipart(fields, files)
    return Call(body=body, headers=headers | ({"Idempotency-Key": key} if key else {}))


def hash_body(shared, **names):
    return {"SignatureAlgorithm": "Ecdsa", "Base64EncodedHash": base64.b64encode(bytes.fromhex(shared.sha256)).decode(), **names}


# These operations return nothing that belongs to an organization. Identity providers are configured by the operator.
INSTALLATION_WIDE = {"health", "description", "listProviders", "beginWithProvider", "returnFromProvider", "redeemCode"}
# These create or list organizations. api/organizations.py tests who may call them.
INSTALLATION_WIDE |= {"signupOptions", "signUp", "describeSignupLink", "register", "listOrganizations", "createOrganization", "inviteFirstAdministrator", "myOrganizations"}

# These operations have no organization in their path. A session, a link or an approval mail determines it, and the scenario calls each of them.
BY_CREDENTIAL = {"signIn", "listSessions", "signOut", "signOutEverywhere", "me", "rename", "changeSettings", "changePassword", "beginSecondFactor", "confirmSecondFactor",
                 "listPasskeys", "beginPasskey", "registerPasskey", "deletePasskey", "beginConfirmation", "beginPasskeySignIn", "signInWithPasskey",
                 "removeSecondFactor", "followLink", "forgotPassword", "previewDecision", "decide"}

KINDS = {"Group": "Groups", "Certificate": "Certificates", "Project": "Projects", "ArtifactConfiguration": "ArtifactConfigurations", "SigningPolicy": "SigningPolicies", "Webhook": "Webhooks"}


def reads(shared):
    """Returns (operation, call) for every GET below an organization."""
    searches = ["", "fileName=hello", "q=ello", "q=property", f"sha256={shared.sha256}", "status=WaitingForApproval", "projectSlug=hello&signingPolicySlug=test-signing", "submitter=ci",
                "certificateSlug=signing&signedFrom=2020-01-01", "stuck=true"]
    return [
        *((f"list{kind}", Call()) for kind in (*KINDS.values(), "Users", "Tokens", "Drafts", "Keys", "SignerPools", "Freezes", "Changes", "OrganizationChanges")),
        *((f"get{name}", Call(kind)) for name, kind in (KINDS | {"User": "Users", "Draft": "Drafts", "Key": "Keys"}).items()),
        *(("listChangesOf", Call(kind)) for kind in (*KINDS.values(), "Users", "Tokens")),
        *(("listRequests", Call(query=query)) for query in searches),
        *((operation, Call("signed")) for operation in ("getRequest", "getStatus", "getSignedArtifact", "getUnsignedArtifact", "getStatusForGitHub", "getSignedArtifactForGitHub",
                                                        "getBuildSettingsFile", "contents", "timeline", "receipt")),
        ("proof", Call("signed")),
        ("getDashboard", Call()),
        ("getAuditLogStatus", Call()),
        ("listRequests", Call(query="waitsFor=me", as_approver=True)),
        ("listChanges", Call(query="user=ada&kind=Users")),
        *(("listAuditEvents", Call(query=query)) for query in ("limit=200", "user=ada&log=true")),
        ("getRequest", Call("to approve")),
        ("getStatus", Call("awaits upload")),
        ("contents", Call("to approve")),
        ("timeline", Call("signed", query="log=true")),
        ("uploaded", Call("awaits upload")),
        ("listDeliveries", Call("Webhooks")),
        ("listFailingWebhooks", Call()),
        ("findRepeat", Call(query="projectSlug=hello&signingPolicySlug=test-signing", headers={"Idempotency-Key": "release-1"})),
        ("getOrganization", Call()),
        ("getConfiguration", Call()),
        ("mySigningPolicies", Call()),
        ("events", Call()),
    ]


def submissions(tenant):
    """Returns (operation, call) for every way to create a signing request. Files, hashes and idempotency keys are the same for all tenants."""
    shared = tenant.shared
    link = [("ArtifactRetrievalLink.Url", shared.file_url), ("ArtifactRetrievalLink.FileName", "linked.exe"), ("ArtifactRetrievalLink.Sha256Hash", shared.sha256)]
    from_github = {"artifactId": str(shared.github_artifact["id"]), "gitHubWorkflowRunId": str(shared.github_run["id"]), "gitHubRepository": REPOSITORY, "gitHubToken": shared.github.token,
                   "signPathProjectSlug": "hello", "signPathSigningPolicySlug": "test-signing"}
    return [
        ("submit", form(SLUGS, [("Artifact", "hello.exe", shared.file)])),
        ("submitWithArtifact", form(SLUGS, [("Artifact", "hello.exe", shared.file)], key="release-2")),
        ("submitWithArtifactRetrievalLink", form([*SLUGS, *link])),
        ("resubmit", form([("OriginalSigningRequestId", tenant.ids["signed"]), ("SigningPolicySlug", "spare")], key="release-3")),
        ("signHash", Call(body=hash_body(shared, **dict(SLUGS)))),
        ("submitFromGitHub", Call(body=from_github)),
    ]


def changes(tenant):
    """Returns (operation, call) for all other operations below an organization, in an order in which each one succeeds."""
    shared, new = tenant.shared, {"slug": "new", "name": "New"}
    return [
        ("submitWithoutArtifact", form([*SLUGS, ("UnsignedArtifactMetadata.FileName", "never.exe"), ("UnsignedArtifactMetadata.Sha256Hash", shared.sha256)])),
        ("upload", Call("awaits upload", shared.file)),
        ("resend", Call("to cancel", {})),
        ("approve", Call("to approve", {}, as_approver=True)),
        ("deny", Call("to deny", {}, as_approver=True)),
        ("cancel", Call("to cancel", {})),
        ("addUser", Call(body=new | {"email": f"new@{shared.domain}", "invite": False})),
        ("addGroup", Call(body={"slug": "new-team", "name": "New", "members": ["alice"]})),
        ("addCertificate", Call(body=new | {"key": tenant.key["label"], "chain": tenant.key["certificate"], "purpose": "test"})),
        ("addProject", Call(body=new)),
        ("addArtifactConfiguration", Call(body=new | {"project": "hello", "xml": PE_CONFIGURATION})),
        ("addSigningPolicy", Call(body=new | {"project": "hello", "certificate": "signing", "quorum": 0, "submitters": ["ci"]})),
        ("addWebhook", Call(body=new | {"url": tenant.receiver.url, "disabled": True})),
        ("createToken", Call(body={"name": "new"})),
        ("previewCertificate", Call(body={"chain": Path(f"{ENV['COUNTERSIGN_CERTIFICATES']}/test-rsa.pem").read_text()})),
        ("makeKey", Call(body={"label": f"{shared.key_label}-new", "type": "ec-p256"})),
        ("resumeKeys", Call()),
        ("changeOrganization", Call(body={"timeZone": "Europe/Vienna"})),
        ("tryConfigurationChange", Call(body={"changes": []})),
        ("changeConfiguration", Call(body={"changes": [], "people": [{"userId": tenant.ids["Users"], "name": "Renamed", "email": f"spare@{shared.domain}"}]})),
        ("changeUser", Call("Users", {"name": "Renamed again"})),
        ("inviteUser", Call("Users", {"resetSecondFactor": True})),
        ("withdrawInvitation", Call("Users")),
        ("renewToken", Call("Tokens", {"overlapHours": 0})),
        ("revokeToken", Call("Tokens")),
        ("tryArtifactConfiguration", form([("Xml", PE_CONFIGURATION)], [("Artifact", "hello.exe", shared.file)])),
        ("verifyFile", Call(body={"sha256": shared.sha256, "digests": [], "signatures": []})),
        ("verifyUploadedFile", Call(body=shared.file)),
        ("suggestArtifactConfiguration", form([], [("Artifact", "hello.exe", shared.file)])),
        ("trySigningPolicy", Call("policy", {"hashes": False})),
        ("signDraft", Call("Drafts", {"signatures": []})),
        ("discardDraft", Call("Drafts")),
        ("deliverAgain", Call("Webhooks", {"deliveryId": tenant.ids["delivery"]})),
        ("testWebhook", Call("Webhooks", {})),
        ("freeze", Call(body={"kind": "token", "target": tenant.ids["frozen token"], "reason": "Frozen again"})),
        ("thaw", Call("Freezes", {"reason": "The token was found"})),
        *((f"change{name}", Call(kind, {"name": "Renamed"})) for name, kind in KINDS.items()),
        *((f"remove{name}", Call(kind)) for name, kind in KINDS.items()),
    ]


def with_foreign_ids(tenant, ids):
    """Returns (operation, call) for calls that are valid for `tenant`, except that their body or query contains one of `ids`."""
    file = [("Artifact", "hello.exe", tenant.shared.file)]
    return [
        ("submit", form([("SigningPolicyId", ids["policy"])], file)),
        ("submit", form([("SigningPolicyId", tenant.ids["policy"]), ("ArtifactConfigurationId", ids["configuration"])], file)),
        ("resubmit", form([("OriginalSigningRequestId", ids["signed"]), ("SigningPolicySlug", "test-signing")])),
        ("resubmit", form([("OriginalSigningRequestId", tenant.ids["signed"]), ("SigningPolicyId", ids["policy"])])),
        ("signHash", Call(body=hash_body(tenant.shared, SigningPolicyId=ids["policy"]))),
        ("findRepeat", Call(query=f"signingPolicyId={ids['policy']}", headers={"Idempotency-Key": "release-1"})),
        *(("listAuditEvents", Call(query=f"entity={ids[name]}")) for name in ("alice", "certificate", "project", "policy", "signed")),
        ("createToken", Call(body={"name": "foreign", "userId": ids["ci"]})),
        ("deliverAgain", Call("Webhooks", {"deliveryId": ids["delivery"]})),
        *(("freeze", Call(body={"kind": kind, "target": ids[name], "reason": "Not mine"}))
          for kind, name in (("policy", "policy"), ("project", "project"), ("token", "ci token"), ("key", "certificate"))),
        ("changeConfiguration", Call(body={"changes": [], "people": [{"userId": ids["alice"], "name": "Renamed", "email": f"new@{tenant.shared.domain}"}]})),
        ("tryConfigurationChange", Call(body={"changes": [], "webhooks": [{"webhookId": ids["Webhooks"], "authorization": "replaced"}]})),
        ("changeConfiguration", Call(body={"changes": [], "webhooks": [{"webhookId": ids["Webhooks"], "authorization": "replaced"}]})),
    ]
