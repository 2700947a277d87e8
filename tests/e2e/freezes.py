"""Tests freezes with two organizations, requests that wait, and an organization with very many revocations.
SPDX-License-Identifier: Apache-2.0"""

import base64
import concurrent.futures
import hashlib
import json
import os
import signal
import subprocess
import sys
import uuid
from pathlib import Path

from places import all_wait, figure, with_policy
from world import (
    ENV,
    ROOT,
    RUN,
    TMP,
    URL,
    apply,
    check,
    cli,
    http,
    multipart,
    osslsigncode_accepts,
    pid,
    run_scenario,
    sql,
    start,
    status_of,
    stop,
    submit,
    submit_later,
    unique_pe,
    wait_final,
    wait_until,
)

sys.path.insert(0, f"{ROOT}/tests/attack")
import wire

ADA = ENV["COUNTERSIGN_ADMIN_TOKEN"]
SIGNING = "6"  # cs.events.State
CONFIGURATION = """
organization:
  slug: {slug}
  name: {slug}
  users:
    - {{slug: ivy, name: Ivy, email: ivy@{slug}.example, roles: [global-administrator]}}
    - {{slug: ci, name: Build server, ci: true, responsible: ivy}}
  tokens: [{{user: ci, name: good}}, {{user: ci, name: stolen}}]
  certificates:
    - {{slug: key, name: Key, key: {key}, chain: {chain}, purpose: test}}
  projects:
    - slug: app
      name: App
      artifact-configurations:
        - slug: default
          name: Default
          default: true
          xml: <artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1"><pe-file><authenticode-sign/></pe-file></artifact-configuration>
      signing-policies:
        - {{slug: open, name: Open, certificate: key, quorum: 0, submitters: [ci], hashes: true}}
        - {{slug: held, name: Held, certificate: key, quorum: 0, submitters: [ci]}}
"""


def run(*words):
    done = subprocess.run(words, capture_output=True, text=True, env=ENV, check=False)
    check(done.returncode == 0, f"{words}: {done.stdout}{done.stderr}")
    return done.stdout


class Key:
    """A new key in the HSM, with a certificate from the test CA."""

    def __init__(self):
        self.label = f"key-{uuid.uuid4().hex[:8]}"
        base, ca, keys = f"{TMP}/{self.label}", f"{RUN}/certificates", (f"{ENV['COUNTERSIGN_BIN']}/countersign-keys", "--config", f"{RUN}/config/signer.yaml")
        self.leaf, self.chain = f"{base}.leaf.pem", f"{base}.pem"
        run(*keys, "generate", f"--label={self.label}", "--type=ec-p256")
        run(*keys, "csr", f"--label={self.label}", "--subject=/CN=Freeze test", f"--out={base}.csr")
        run("openssl", "x509", "-req", "-in", f"{base}.csr", "-CA", f"{ca}/ca.pem", "-CAkey", f"{ca}/ca.key", "-CAcreateserial", "-CAserial", f"{base}.serial", "-days", "800",
            "-extfile", f"{ca}/ext", "-out", self.leaf)
        Path(self.chain).write_text(Path(self.leaf).read_text() + Path(f"{ca}/ca.pem").read_text())

    def assign(self, *owners):
        """Gives the key to these organizations and lets them sign without approvals."""
        where = ("--directory", f"{RUN}/trust", "--certificate", self.leaf)
        cli("trust", "floor", *where, "--organization", owners[0].slug, "--quorum", "0", "--assurance", "none", "--administrator-signatures", "0", "--hashes", "allow")
        if len(owners) > 1:
            cli("trust", "assign", *where, *(word for owner in owners for word in ("--organization", owner.slug)))


class Organization:
    """A new organization, as its administrator Ivy and its build server use it."""

    def __init__(self):
        self.slug = f"org-{uuid.uuid4().hex[:8]}"
        self.folder = Path(f"{TMP}/{self.slug}")
        self.folder.mkdir()
        self.id = run(f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", "--organization", self.slug, "--name", self.slug, "--administrator", "ivy",
                      "--administrator_email", f"ivy@{self.slug}.example", "--token_file", f"{self.folder}/ivy.token", "bootstrap").split()[1]
        self.api = f"{URL}/Api/v1/{self.id}"
        wait_until("the gateway knows the organization", 60, lambda: http("GET", f"{self.api}/Freezes", token=self.token("ivy"))[0] == 200)

    def token(self, name):
        return (self.folder / f"{name}.token").read_text().strip()

    def cli(self, *words):
        return cli(*words, "--organization-id", self.id, token=self.token("ivy")).stdout

    def call(self, method, path, body=None, expect=200, token="ivy", **options):
        status, _, answer = http(method, self.api + path, body, token=self.token(token), **options)
        check(status == expect, f"{method} {path}: {status} {answer[:500]!r}")
        return json.loads(answer)

    def configure(self, key):
        path = self.folder / "organization.yaml"
        path.write_text(CONFIGURATION.format(slug=self.slug, key=key.label, chain=key.chain))
        self.cli("config", "apply", str(path), "--tokens-directory", str(self.folder))

    def prepare(self, policy, token="good"):
        """Creates a request without its artifact. The returned function uploads the artifact and returns the request's id."""
        content = unique_pe()
        body, headers = multipart([("ProjectSlug", "app"), ("SigningPolicySlug", policy), ("UnsignedArtifactMetadata.FileName", "app.exe"),
                                   ("UnsignedArtifactMetadata.Sha256Hash", hashlib.sha256(content).hexdigest())], [])
        made = self.call("POST", "/SigningRequests/SubmitWithoutArtifact", body, 201, token, headers=headers)

        def upload():
            check(http("POST", made["uploadLink"], content, token=self.token(token))[0] == 202, "the upload was refused")
            return made["signingRequestId"]
        return upload

    def status(self, request):
        return self.call("GET", f"/SigningRequests/{request}")

    def wait_frozen(self, request):
        wait_until(f"{request} waits under a freeze", 120, lambda: self.status(request).get("waiting", {}).get("code") == "keys.frozen")

    def wait_final(self, request, expect):
        wait_until(f"{request} is final", 120, lambda: self.status(request)["isFinalStatus"])
        status = self.status(request)
        check(status["status"] == expect, f"{request} is {status['status']}, expected {expect}: {status.get('failure')}")
        return status

    def wait_signed(self, request):
        self.wait_final(request, "Completed")
        osslsigncode_accepts(http("GET", f"{self.api}/SigningRequests/{request}/SignedArtifact", token=self.token("ivy"))[2])


def state_changes(request):
    """Returns how many state changes of the request the audit log has, after its completion is logged."""
    def story():
        text = cli("audit", "show", request, code=None).stdout
        return text if "now COMPLETED" in text else None
    return wait_until("the audit log has the completion", 120, story).count(" now ")


def log_verifies():
    wait_until("audit verify passes", 240, lambda: cli("audit", "verify", code=None).returncode == 0)


def freeze_of_another_organization_has_no_effect():
    """Both organizations freeze the same key. Only the owner's freeze stops the owner, and its request waits without retries."""
    other = Organization()
    upload = submit_later(unique_pe(), "test-signing-p256")
    own = json.loads(cli("freeze", "key", "test-p256", "--reason", "ours", "--json", token=ADA).stdout)
    try:
        held = upload()
        foreign = other.call("POST", "/Freezes", {"kind": "key", "target": own["target"], "reason": "theirs"})
        check(foreign["id"] != own["id"], "the two freezes have the same id")
        all_wait([held], "keys.frozen")
        version = sql(f"SELECT version FROM requests WHERE request_id='{held}'")
        leases = figure("cs_scheduler_leases_total")

        def stays_queued():
            status = status_of(held)
            check((status["workflowStatus"], status["waiting"]["message"]) == ("QueuedForProcessing", "frozen by ada: ours"), f"{status}")
            return figure("cs_scheduler_leases_total") > leases + 6  # the first retry would be due after two leases
        wait_until("the scheduler issues more leases", 60, stays_queued)
        check(sql(f"SELECT version FROM requests WHERE request_id='{held}'") == version, "the scheduler retried a frozen request")
    finally:
        cli("thaw", "key", "test-p256", token=ADA)
    wait_final(held, expect="Completed")
    check([f["frozen"] for f in other.call("GET", "/Freezes")["freezes"]] == [True], "the owner lifted the other organization's freeze")
    check(4 <= state_changes(held) <= 12, f"the audit log has {state_changes(held)} state changes")


def waiting_request_stays_queued_during_a_retry():
    """The signer is paused, so that the retry lasts long enough to be observed."""
    slug = f"limited-{uuid.uuid4().hex[:6]}"
    with_policy(slug, "quorum: 0, signatures-per-hour: 1")
    requests = [submit(unique_pe(), slug) for _ in range(2)]
    wait_until("the limit holds a request, and no other request is in progress", 90,
               lambda: all(s["isFinalStatus"] or "waiting" in s for s in map(status_of, requests)))
    waiting = [r for r in requests if not status_of(r)["isFinalStatus"]]
    listed = "','".join(waiting)
    signer = pid("signer")
    os.kill(signer, signal.SIGSTOP)
    try:
        cli("keys", "resume", token=ADA)
        wait_until("the scheduler retries", 60, lambda: [SIGNING] in sql(f"SELECT state FROM requests WHERE request_id IN ('{listed}')"))
        for status in map(status_of, waiting):
            check((status["workflowStatus"], status["waiting"]["code"]) == ("QueuedForProcessing", "keys.rate_limited"), f"{status}")
    finally:
        os.kill(signer, signal.SIGCONT)
    for request in waiting:
        cli("cancel", request)
    apply(lambda text: text)


def revoke_many_tokens(organization, count, batch=500):
    user = next(e["id"] for e in organization.call("GET", "/Configuration")["entities"] if e["kind"] == 2 and e["slug"] == "ci")

    def change(n):
        token = str(uuid.uuid4())
        body = wire.encode("cs.config.Token", {"id": token, "organization_id": organization.id, "user_id": user, "name": f"old-{n}", "sha256": os.urandom(32), "revoked": True})
        return {"kind": 3, "id": token, "revision": 1, "body": base64.b64encode(body).decode()}
    for first in range(0, count, batch):
        status, _, answer = http("POST", f"{organization.api}/Configuration", {"changes": [change(n) for n in range(first, first + batch)]}, token=organization.token("ivy"), timeout=240)
        check(status in (200, 202), f"{status} {answer[:500]!r}")


def freeze_many_keys(organization, count):
    def freeze(_):
        body = {"kind": "key", "target": os.urandom(32).hex(), "reason": "r" * 200}
        wait_until("the freeze is acknowledged", 240, lambda: http("POST", f"{organization.api}/Freezes", body, token=organization.token("ivy"))[0] == 200)
    with concurrent.futures.ThreadPoolExecutor(50) as pool:
        list(pool.map(freeze, range(count)))


def many_revocations_stop_no_other_signing():
    """One organization has 10,000 revoked API tokens and 1,000 freezes. They are enforced, and everything else is signed."""
    crowded, key = Organization(), Key()
    key.assign(crowded)
    crowded.configure(key)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        filling = pool.submit(lambda: (revoke_many_tokens(crowded, 10000), freeze_many_keys(crowded, 1000)))
        while concurrent.futures.wait([filling], timeout=5).not_done:
            wait_final(submit(unique_pe()), 120, expect="Completed")
        filling.result()
    wait_final(submit(unique_pe()), expect="Completed")
    check(len(crowded.cli("freezes").splitlines()) == 1000, "the command line does not list 1,000 freezes")
    check(len(crowded.call("GET", "/Tokens")["tokens"]) >= 2, "the API lists no tokens")
    crowded.cli("tokens")

    uploads = [crowded.prepare("held"), crowded.prepare("held", token="stolen")]
    crowded.cli("freeze", "policy", "app/held", "--reason", "under review")
    frozen, revoked = (upload() for upload in uploads)
    crowded.wait_frozen(frozen)
    crowded.wait_frozen(revoked)
    crowded.cli("tokens", "revoke", "ci/stolen")
    check(crowded.wait_final(revoked, "Failed")["failure"]["code"] == "keys.token_revoked", "the request failed for another reason")
    crowded.wait_signed(crowded.prepare("open")())
    crowded.call("POST", "/SigningRequests/SignHash", {"ProjectSlug": "app", "SigningPolicySlug": "open", "SignatureAlgorithm": "Ecdsa", "EcdsaSignatureFormat": "Asn1",
                                                       "Base64EncodedHash": base64.b64encode(os.urandom(32)).decode()}, token="good")

    for daemon in ("scheduler", "gateway"):
        stop(daemon)
        start(daemon)
    wait_final(submit(unique_pe()), 120, expect="Completed")
    crowded.wait_signed(crowded.prepare("open")())
    check(crowded.status(frozen)["waiting"]["message"] == "frozen by ivy: under review", f"{crowded.status(frozen)}")
    crowded.cli("thaw", "policy", "app/held")
    crowded.wait_signed(frozen)
    log_verifies()


def shared_key_is_frozen_separately():
    """Two organizations own one key. Each one freezes and unfreezes it only for itself."""
    first, second, key = Organization(), Organization(), Key()
    key.assign(first, second)
    first.configure(key)
    second.configure(key)
    uploads = first.prepare("open"), second.prepare("open")
    first.cli("freeze", "key", "key", "--reason", "first")
    held_first = uploads[0]()
    first.wait_frozen(held_first)
    second.wait_signed(second.prepare("open")())
    check(second.call("GET", "/Freezes")["freezes"] == [], "the second organization sees the first one's freeze")
    second.cli("freeze", "key", "key", "--reason", "second")
    held_second = uploads[1]()
    second.wait_frozen(held_second)
    first.cli("thaw", "key", "key")
    first.wait_signed(held_first)
    check(second.status(held_second)["waiting"]["message"] == "frozen by ivy: second", f"{second.status(held_second)}")
    second.cli("thaw", "key", "key")
    second.wait_signed(held_second)
    log_verifies()


if __name__ == "__main__":
    run_scenario(globals())
