"""Creates additional organizations in a running test installation, and calls the API as one of their users.

    other = Organization.create()
    other.set_up_signing()                      # key "signing", certificate "signing", project "hello", policy "test-signing"
    other.wait_final(other.submit(unique_pe()))

SPDX-License-Identifier: Apache-2.0"""
import json
import re
import subprocess
import uuid
from pathlib import Path

from world import ENV, ORG, RUN, TMP, URL, check, cli, http, multipart, wait_until

PE_CONFIGURATION = '<artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1"><pe-file><authenticode-sign/></pe-file></artifact-configuration>'


def trust(*arguments):
    """Runs `countersign trust` with the installation's root key, as an operator does, and returns its output."""
    done = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign", "trust", *arguments, "--directory", f"{RUN}/trust"], env=ENV, capture_output=True, text=True)
    check(done.returncode == 0, f"countersign trust {' '.join(arguments)}: {done.stdout}{done.stderr}")
    return done.stdout


def require_signed_policies(organization_slug, certificate_pem):
    """Gives the certificate's key a minimum key policy under which every change of a signing policy becomes a draft."""
    path = Path(f"{TMP}/{uuid.uuid4().hex}.pem")
    path.write_text(certificate_pem)
    trust("floor", "--certificate", str(path), "--organization", organization_slug, "--quorum", "1", "--assurance", "session", "--administrator-signatures", "1")


class Organization:
    """An organization and the API token of its global administrator, whose slug is "ada"."""

    def __init__(self, slug, organization_id, token):
        self.slug, self.id, self.token = slug, organization_id, token
        self.api = f"{URL}/Api/v1/{organization_id}"

    @classmethod
    def quickstart(cls):
        """Returns the organization that ./quickstart created."""
        return cls("hello", ORG, ENV["COUNTERSIGN_ADMIN_TOKEN"])

    @classmethod
    def create(cls, name="Other Software", email=None):
        """Bootstraps an organization with a random slug. `email` is the administrator's address."""
        slug = f"org-{uuid.uuid4().hex[:8]}"
        token_file = Path(f"{TMP}/{slug}.token")
        done = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", "--organization", slug, "--name", name,
                               "--administrator", "ada", "--administrator_name", "Ada Administrator", "--administrator_email", email or f"ada@{slug}.example",
                               "--token_file", token_file, "bootstrap"], capture_output=True, text=True)
        check(done.returncode == 0, f"bootstrap of {slug}: {done.stdout}{done.stderr}")
        created = cls(slug, re.search(r"^organization (\S+)$", done.stdout, re.M)[1], token_file.read_text().strip())
        wait_until(f"the gateway accepts the token of {slug}", 60, lambda: created.request("GET", "Organization")[0] == 200)
        return created

    def request(self, method, path, body=None, headers=None, token=None):
        """Calls a route below this organization's URL and returns (status, headers, body). The default caller is the administrator."""
        return http(method, f"{self.api}/{path}", body, headers, token=token or self.token)

    def call(self, method, path, body=None, expect=(200, 201, 202), **options):
        """Like request(), but checks the status and returns the parsed JSON."""
        status, _, answer = self.request(method, path, body, **options)
        check(status in expect, f"{self.slug}: {method} {path} returned {status}, expected {expect}: {answer[:600]!r}")
        return json.loads(answer)

    def cli(self, *arguments, code=0):
        """Runs the command line as the administrator."""
        return cli(*arguments, "--organization-id", self.id, code=code, token=self.token)

    def create_key(self, label, **fields):
        """Requests a key with a self-signed certificate, and returns it when its state is "made" or "failed"."""
        key_id = self.call("POST", "Keys", {"label": label, "type": "ec-p256", "selfSigned": True, **fields})["keyId"]
        return wait_until(f"{self.slug}: key {label} is generated", 120, lambda: (key := self.call("GET", f"Keys/{key_id}"))["state"] != "asked" and key)

    def allow_test_signing(self, certificate_pem):
        """Lowers the minimum key policy of the certificate's key: no approvals, no administrator signatures, and hashes are allowed."""
        path = Path(f"{TMP}/{uuid.uuid4().hex}.pem")
        path.write_text(certificate_pem)
        trust("floor", "--certificate", str(path), "--organization", self.slug, "--quorum", "0", "--assurance", "none", "--hashes", "allow", "--administrator-signatures", "0")

    def create_project(self, slug="hello", **fields):
        """Creates a project whose default artifact configuration signs one Windows executable."""
        project = self.call("POST", "Projects", {"slug": slug, "name": "Hello", **fields})
        self.call("POST", "ArtifactConfigurations", {"project": slug, "slug": "default", "name": "One executable", "xml": PE_CONFIGURATION, "default": True})
        return project

    def create_policy(self, slug, certificate, **fields):
        """Creates a signing policy in project "hello". By default the administrator submits and no approval is required."""
        body = {"project": "hello", "slug": slug, "name": slug, "certificate": certificate, "quorum": 0, "submitters": ["ada"], **fields}

        def created():
            # The gateway reloads the trust registry in the background. Until it has, the pool's stricter minimum turns the policy into a draft.
            status, _, answer = self.request("POST", "SigningPolicies", body)
            check(status in (201, 202), f"{self.slug}: policy {slug} returned {status}: {answer[:600]!r}")
            policy = json.loads(answer)
            if "draftId" in policy:
                self.call("DELETE", f"Drafts/{policy['draftId']}")
                return None
            return policy
        return wait_until(f"{self.slug}: policy {slug} needs no administrator signature", 60, created)

    def set_up_signing(self, label=None):
        """Creates a key, its certificate "signing", project "hello" and policy "test-signing". Returns the key."""
        key = self.create_key(label or f"key-{self.slug}")
        check(key["state"] == "made", f"{self.slug}: the key was not generated: {key}")
        self.allow_test_signing(key["certificate"])
        self.call("POST", "Certificates", {"slug": "signing", "name": "Signing", "key": key["label"], "chain": key["certificate"], "purpose": "test"})
        self.create_project()
        self.create_policy("test-signing", "signing", hashes=True)
        return key

    def submit(self, content, policy="test-signing", name="hello.exe", headers=None, token=None):
        """Submits a file to project "hello" and returns the id of the signing request."""
        body, content_type = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", policy)], [("Artifact", name, content)])
        return self.call("POST", "SigningRequests", body, headers=content_type | (headers or {}), token=token)["signingRequestId"]

    def wait_final(self, request_id, expect="Completed"):
        """Waits until the signing request is finished, checks its status and returns it."""
        found = wait_until(f"{self.slug}: request {request_id} finishes", 120, lambda: (now := self.call("GET", f"SigningRequests/{request_id}"))["isFinalStatus"] and now)
        check(found["status"] == expect, f"{self.slug}: request {request_id} is {found['status']}, expected {expect}: {found.get('failure')}")
        return found
