"""Creates an organization that has one entity of every kind. All tenants use the same slugs, labels, addresses and
files, and differ only in display names.
SPDX-License-Identifier: Apache-2.0"""
import base64
import contextlib
import hashlib
import json
import re
import uuid

from api.accounts import Browser, mailed_link
from support.github_standin import WEB
from support.organization import PE_CONFIGURATION, Organization, require_signed_policies
from world import check, invitation, multipart, unique_pe, wait_until

UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
REPOSITORY = "acme/hello"
SLUGS = [("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")]


class SharedValues:
    """The values that every tenant uses. They are new in each run, because the installation is shared with other scenarios."""

    def __init__(self, github, issuer, file_server):
        tag = uuid.uuid4().hex[:8]
        self.domain, self.key_label = f"{tag}.example", f"shared-{tag}"
        self.address = f"alice@{self.domain}"
        self.file = unique_pe()
        self.sha256 = hashlib.sha256(self.file).hexdigest()
        self.file_url = f"{file_server.url}/hello.exe"
        self.github, self.issuer = github, issuer
        self.github_run = github.run(REPOSITORY)
        self.github_artifact = github.upload(self.github_run, unique_pe(), "hello.exe", archive=False)


def searchable_text(data):
    """Returns the bytes as text, followed by the decoded form of all Base64 in them. Configuration bodies and receipts are Base64."""
    text = data.decode("latin-1")
    for encoded in re.findall(r"[A-Za-z0-9+/]{40,}", text):
        with contextlib.suppress(ValueError):
            text += "\n" + base64.b64decode(encoded + "==").decode("latin-1")
    return text


class Tenant(Organization):
    """`ids` maps a name to an entity's id. The names in PascalCase are spare entities of that kind, which a test may change and delete."""

    def populate(self, shared, gateway_url, receiver):
        self.shared, self.url, self.receiver = shared, gateway_url, receiver
        self.api = f"{gateway_url}/Api/v1/{self.id}"
        self.display_name = f"Property of {self.slug}"
        self.password = f"the password in {self.slug}"
        self.ids = {"organization": self.id}
        wait_until(f"the second gateway knows {self.slug}", 60, lambda: self.request("GET", "Organization")[0] == 200)
        self.call("PUT", "Organization", {"name": self.display_name})
        self._add_users()
        self._add_certificates()
        self._add_projects()
        self._add_requests()

    def _add(self, name, kind, id_field="id", /, **fields):
        created = self.call("POST", kind, {"name": self.display_name, **fields})
        self.ids[name] = created[id_field]
        return created

    def _add_users(self):
        self._add("alice", "Users", "userId", slug="alice", name=f"Alice of {self.slug}", email=self.shared.address)
        self._add("ci", "Users", "userId", slug="ci", name=f"CI of {self.slug}", isCi=True, responsible="ada")
        self._add("Users", "Users", "userId", slug="spare", email=f"spare@{self.shared.domain}", invite=False)
        self._add("Groups", "Groups", slug="team", members=["alice"])
        self.ci_token = self._add("ci token", "Tokens", "tokenId", name="build", userId=self.ids["ci"])["token"]
        self.alice_token = self._add("alice token", "Tokens", "tokenId", name="build", userId=self.ids["alice"])["token"]
        self._add("Tokens", "Tokens", "tokenId", name="spare", userId=self.ids["ci"])
        self._add("frozen token", "Tokens", "tokenId", name="frozen", userId=self.ids["ci"])
        self.ids["Freezes"] = self.call("POST", "Freezes", {"kind": "token", "target": self.ids["frozen token"], "reason": self.display_name})["id"]
        self.browser = Browser(self.url)
        self.browser.call("POST", "Accounts/Link", {"token": mailed_link(self.shared.address, self.display_name), "password": self.password})
        self.browser.sign_in(self.shared.address, self.password)
        self.ids["Sessions"] = self.browser.call("GET", "Sessions")["sessions"][0]["sessionId"]

    def _add_certificates(self):
        self.own_label = f"key-{uuid.uuid4().hex[:8]}"
        self.key, strict = (self.create_key(label, subject=f"CN={self.slug}") for label in (self.shared.key_label, self.own_label))
        check(self.key["state"] == strict["state"] == "made", f"{self.slug} cannot use a key label that another organization uses: {self.key} {strict}")
        self.ids["Keys"] = self.key["keyId"]
        self.allow_test_signing(self.key["certificate"])
        require_signed_policies(self.slug, strict["certificate"])
        for name, slug, key in (("certificate", "signing", self.key), ("Certificates", "spare", self.key), ("strict certificate", "strict", strict)):
            self._add(name, "Certificates", slug=slug, key=key["label"], chain=key["certificate"], purpose="test")

    def _add_projects(self):
        self._add("project", "Projects", slug="hello", repository=f"{WEB}/{REPOSITORY}.git")
        self._add("Projects", "Projects", slug="spare")
        self._add("configuration", "ArtifactConfigurations", project="hello", slug="default", xml=PE_CONFIGURATION, default=True)
        self._add("ArtifactConfigurations", "ArtifactConfigurations", project="hello", slug="spare", xml=PE_CONFIGURATION)
        rule = f"user=ci issuer={self.shared.issuer.url} branch=main repository="
        self.ids["policy"] = self.create_policy("test-signing", "signing", name=self.display_name, submitters=["ada", "ci"], hashes=True,
                                                trustedBuilds=[rule + REPOSITORY, f"{rule}acme/{self.slug}"])["id"]
        self.ids["release policy"] = self.create_policy("release-signing", "signing", name=self.display_name, quorum=1, approvers=["alice"], submitters=["ci"], assurance="session")["id"]
        self.ids["SigningPolicies"] = self.create_policy("spare", "signing", name=self.display_name)["id"]
        # The second key is Protected, so this policy waits for an administrator's signature.
        self._add("Drafts", "SigningPolicies", "draftId", project="hello", slug="strict", certificate="strict", quorum=1, approvers=["alice"], submitters=["ci"])
        self._add("Webhooks", "Webhooks", slug="hook", url=self.receiver.url, authorization=self.display_name)

    def _add_requests(self):
        body, headers = multipart([*SLUGS, ("Description", self.display_name)], [("Artifact", "hello.exe", self.shared.file), ("Origin.BuildData.BuildSettingsFile", "build.yml", self.slug.encode())])
        self.ids["signed"] = self.call("POST", "SigningRequests", body, headers=headers | {"Idempotency-Key": "release-1"})["signingRequestId"]
        for name in ("to approve", "to deny", "to cancel"):
            self.ids[name] = self.submit(self.shared.file, "release-signing", headers={"Idempotency-Key": name.replace(" ", "-")}, token=self.ci_token)
        body, headers = multipart([*SLUGS, ("UnsignedArtifactMetadata.FileName", "later.exe"), ("UnsignedArtifactMetadata.Sha256Hash", self.shared.sha256)], [])
        self.ids["awaits upload"] = self.call("POST", "SigningRequests/SubmitWithoutArtifact", body, headers=headers)["signingRequestId"]

    def wait_for_requests(self):
        """Waits until the first request is signed, logged and delivered to the webhook, and until the approver has her mails."""
        self.wait_final(self.ids["signed"])
        self.invitations = {name: invitation(self.ids[name], self.shared.address) for name in ("to approve", "to deny", "to cancel")}
        path = f"Webhooks/{self.ids['Webhooks']}/Deliveries"
        self.ids["delivery"] = wait_until(f"{self.slug}: the webhook is delivered", 120,
                                          lambda: next((d["deliveryId"] for d in self.call("GET", path)["deliveries"] if d["state"] == "delivered"), None))
        wait_until(f"{self.slug}: the receipt is available", 120, lambda: self.request("GET", f"SigningRequests/{self.ids['signed']}/Receipt")[0] == 200)

    def private_values(self):
        """Returns the strings that must never reach another organization: the slug, which is in all display names, and every id."""
        listed = json.dumps([self.ids, [e["id"] for e in self.call("GET", "Configuration")["entities"]], self.call("GET", "SigningRequests?limit=100"), self.call("GET", "Keys")])
        return {self.slug, self.key["spkiSha256"], *re.findall(UUID, listed)}

    def clean_up(self):
        """Deletes the webhook, whose receiver stops, and cancels the open requests. An organization itself cannot be deleted."""
        if "Webhooks" in self.ids:
            self.request("DELETE", f"Webhooks/{self.ids['Webhooks']}")
        for request in self.call("GET", "SigningRequests?status=WaitingForApproval")["signingRequests"]:
            self.request("POST", f"SigningRequests/{request['signingRequestId']}/Cancel", {})
