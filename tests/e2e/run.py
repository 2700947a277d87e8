#!/usr/bin/env python3
"""End-to-end scenarios: run.py NAME. Each is one promise to a user, tried on everything that is real.
SPDX-License-Identifier: Apache-2.0"""
import base64
import hashlib
import json
import os
import re
import shutil
import socket
import struct
import subprocess
import threading
import time
import urllib.parse
from http.client import HTTPConnection

from ci.clients import *
from ci.day_one import *
from ops.monitoring import *
from ops.outages import *
from ops.quickstart_scenarios import *
from formats.signed_before import *
from world import *


def signs_a_real_file():
    before = open(REAL_PE, "rb").read()
    out = f"{TMP}/signed.efi"
    cli("submit", REAL_PE, "--policy", "test-signing", "--idempotency-key", uuid.uuid4().hex, "-o", out)
    after = open(out, "rb").read()
    osslsigncode_accepts(after)
    # Only checksum, certificate directory and the certificate table differ from what was submitted.
    pe = struct.unpack_from("<I", before, 0x3C)[0]
    optional = pe + 24
    directory = optional + (112 if struct.unpack_from("<H", before, optional)[0] == 0x20B else 96) + 4 * 8
    allowed = set(range(optional + 64, optional + 68)) | set(range(directory, directory + 8))
    changed = {i for i in range(len(before)) if before[i] != after[i]}
    check(changed <= allowed, f"bytes changed outside of the signature: {sorted(changed - allowed)[:10]}")
    at, size = struct.unpack_from("<II", after, directory)
    check(at == (len(before) + 7) // 8 * 8 and at + size == len(after), "the certificate table is not the end of the file")
    check(not any(after[len(before):at]), "the padding before the table is not zero")


def approves_by_mail():
    r = submit(unique_pe(), "release-signing")
    alice = invitation(r, "alice@example.com")
    bob = invitation(r, "bob@example.com")
    check(not mails(r, "ada@example.com") or "Code to approve" not in mails(r, "ada@example.com")[0]["text"], "the responsible person was invited")
    wrong = "0000-0000"
    status, body = decide(alice.token, wrong)
    check(status == 403 and body["triesLeft"] == 4, f"wrong code: {status} {body}")
    status, body = decide(alice.token, bob.approve)
    check(status == 403 and body["triesLeft"] == 3, f"somebody else's code: {status} {body}")
    check(wait_workflow(r, "WaitingForApproval"), "a wrong code decided")
    status, body = decide(alice.token, alice.deny, dryRun=True)
    check(status == 200 and body == {"codeMeaning": "deny"}, f"dry run: {status} {body}")
    check(status_of(r)["status"] == "WaitingForApproval", "a dry run decided")
    status, body = decide(alice.token, alice.approve.lower().replace("-", " "), comment="looks right")
    check(status == 200 and body["decision"] == "approve", f"approval: {status} {body}")
    s = wait_final(r, expect="Completed")
    check(s["approvals"]["required"] == 1 and len(s["approvals"]["given"]) == 1, s["approvals"])
    osslsigncode_accepts(download(r))
    for token, code in ((alice.token, alice.approve), (alice.token, alice.deny), (bob.token, bob.deny)):
        status, body = decide(token, code)
        check(status == 409, f"a decision after the end: {status} {body}")
    check(status_of(r)["status"] == "Completed", "a late decision changed the request")
    wait_until("mail about the signature", 30, lambda: any("signed" in m["subject"].lower() for m in mails(r, "ada@example.com")))


def denies_by_mail():
    r = submit(unique_pe(), "two-person-signing")
    alice, bob = invitation(r, "alice@example.com"), invitation(r, "bob@example.com")
    status, body = decide(alice.token, alice.approve)
    check(status == 200 and body["status"] == "WaitingForApproval", f"first approval: {status} {body}")
    status, body = decide(bob.token, bob.deny, comment="not this one")
    check(status == 200 and body == {"signingRequestId": r, "decision": "deny", "status": "Denied"}, f"denial: {status} {body}")
    check(wait_final(r)["status"] == "Denied", "one denial must end it")
    cli("wait", r, code=3)
    status, _, body = http("GET", f"{API}/SigningRequests/{r}/SignedArtifact")
    check(status == 400, f"a denied request has a signed artifact: {status}")


def needs_two_people():
    r = submit(unique_pe(), "two-person-signing")
    alice, carol = invitation(r, "alice@example.com"), invitation(r, "carol@example.com")
    check(decide(alice.token, alice.approve)[0] == 200, "first approval")
    status, body = decide(alice.token, alice.approve)
    check(status == 409, f"the same person twice: {status} {body}")
    check(status_of(r)["status"] == "WaitingForApproval", "one person was enough")
    status, _, body = http("POST", f"{API}/SigningRequests/{r}/Approve", {})
    check(status == 403, f"a CI user approved: {status} {body!r}")
    alice_token = open(f"{RUN}/tokens/alice.token").read().strip()
    status, _, body = http("POST", f"{API}/SigningRequests/{r}/Approve", {}, token=alice_token)
    check(status in (403, 409), f"a session approved where the policy wants e-mail tokens: {status} {body!r}")
    check(decide(carol.token, carol.approve)[0] == 200, "second approval")
    wait_final(r, expect="Completed")
    osslsigncode_accepts(download(r))


def cancels():
    r = submit(unique_pe(), "release-signing")
    alice = invitation(r, "alice@example.com")
    cli("cancel", r, "--comment", "wrong build")
    check(wait_final(r)["status"] == "Canceled", "not canceled")
    status, body = decide(alice.token, alice.approve)
    check(status == 409, f"decided after the cancellation: {status} {body}")
    status, _, body = http("POST", f"{API}/SigningRequests/{r}/Cancel", {})
    check(status == 409, f"canceled twice: {status} {body!r}")
    # One that no scheduler has seen yet is not unknown: its submitter is told to try again.
    os.kill(pid("scheduler"), signal.SIGSTOP)
    try:
        r = submit(unique_pe(), "release-signing")
        status, headers, body = http("POST", f"{API}/SigningRequests/{r}/Cancel", {})
        check(status == 503 and headers["Retry-After"], f"canceled before the scheduler saw it: {status} {body!r}")
    finally:
        os.kill(pid("scheduler"), signal.SIGCONT)
    wait_until("the cancellation", 30, lambda: http("POST", f"{API}/SigningRequests/{r}/Cancel", {})[0] == 200)
    check(wait_final(r)["status"] == "Canceled", "not canceled")


def expires():
    apply(lambda t: t.rstrip() + "\n        - {slug: short, name: Short, certificate: release, quorum: 1, approvers: [alice, bob], submitters: [ci], approval-time: 4s}\n")
    r = submit(unique_pe(), "short")
    alice = invitation(r, "alice@example.com")
    s = wait_final(r, 60)
    check(s["status"] == "Canceled" and s["failure"]["code"] == "approval.deadline", s)
    status, body = decide(alice.token, alice.approve)
    check((status, body["code"]) == (410, "decision.expired"), f"decided after the end: {status} {body}")
    status, _, body = http("POST", f"{URL}/Api/v1/Decisions/Preview", {"token": alice.token}, token=None)
    check((status, json.loads(body)["code"]) == (410, "decision.expired"), f"shown after the end: {status} {body!r}")
    check(status_of(r)["status"] == "Canceled", "a late approval revived the request")
    told(r, "decision by alice rejected: decision.expired")


def records_refused_decisions():
    """Unknown approver, own request, second vote, late vote, changed policy: refused with the reason, and in the log."""
    apply(lambda t: t.replace("- {user: alice, name: alice}", "- {user: alice, name: alice}\n    - {user: bob, name: bob}\n    - {user: carol, name: carol}").rstrip()
          + "\n        - {slug: session-signing, name: By session, certificate: test-rsa, quorum: 2, assurance: session, approvers: [ada, alice, bob], submitters: [ci, alice]}\n")
    alice, bob, carol, ada = session("alice"), session("bob"), session("carol"), ENV["COUNTERSIGN_ADMIN_TOKEN"]
    r = submit(unique_pe(), "session-signing")
    wait_workflow(r, "WaitingForApproval")
    check(approve(r, carol) == (403, "decision.not_an_approver"), "unknown approver")
    check(approve(r, ENV["COUNTERSIGN_TOKEN"]) == (403, "decision.not_an_approver"), "a CI user")
    check(approve(r, ada) == (403, "decision.own_request"), "the person responsible for the submitter")
    check(approve(r, alice)[0] == 200, "the first vote")
    check(approve(r, alice, "Deny") == (409, "decision.voted"), "the second vote")
    told(r, "decision by carol rejected: decision.not_an_approver")
    told(r, "decision by ci rejected: decision.not_an_approver")
    told(r, "decision by ada rejected: decision.own_request")
    told(r, "decision by alice rejected: decision.voted")
    check(approve(r, bob)[0] == 200, "bob's vote")
    wait_final(r, expect="Completed")
    check(approve(r, bob) == (409, "decision.late"), "a late vote")
    told(r, "decision by bob rejected: decision.late")
    own = submit(unique_pe(), "session-signing", token=alice)
    wait_workflow(own, "WaitingForApproval")
    check(approve(own, alice) == (403, "decision.own_request"), "an own request")
    told(own, "decision by alice rejected: decision.own_request")
    cli("cancel", own, token=ada)
    # By mail.
    hidden = submit(unique_pe(), "release-signing")
    one, two = invitation(hidden, "alice@example.com"), invitation(hidden, "bob@example.com")
    check(decide(one.token, one.approve)[0] == 200, "approval by mail")
    wait_final(hidden, expect="Completed")
    status, body = decide(one.token, one.deny)
    check((status, body["code"]) == (409, "decision.used"), f"the same link again: {status} {body}")
    status, body = decide(two.token, two.approve)
    check((status, body["code"]) == (409, "decision.late"), f"after the end: {status} {body}")
    told(hidden, "decision by alice rejected: decision.used")
    told(hidden, "decision by bob rejected: decision.late")
    changed = submit(unique_pe(), "release-signing")
    old = invitation(changed, "alice@example.com")
    apply(lambda t: t.replace("name: Release signing,", "name: Release signing (changed),"))
    new = invitation(changed, "alice@example.com", newer_than=1)
    status, body = decide(old.token, old.approve)
    check((status, body["code"]) == (409, "decision.superseded"), f"under the old policy: {status} {body}")
    told(changed, "decision by alice rejected: decision.superseded")
    # Nobody fills the log with refusals.
    for _ in range(40):
        check(decide(old.token, old.approve)[0] == 409, "still superseded")
    check(decide(new.token, new.approve)[0] == 200, "the new mail")
    wait_final(changed, expect="Completed")
    told(changed, "alice approved")
    lines = cli("audit", "show", changed).stdout
    check(lines.count("refused: decision.superseded") <= 20, "every refusal of a flood was recorded")  # a minute may end meanwhile
    tail = cli("events", "tail", "--request", changed, "--from-beginning", "--until-end", "--json").stdout
    check("decision.superseded" in tail and "DecisionRecorded" in tail, f"events tail does not show the refusal: {tail[-800:]}")
    apply(lambda t: t)


def asks_again_when_the_policy_changes():
    r = submit(unique_pe(), "release-signing")
    first = invitation(r, "alice@example.com")
    apply(lambda t: t.replace("name: Release signing,", "name: Release signing (changed),"))
    second = invitation(r, "alice@example.com", newer_than=1)
    check(second.token != first.token, "the second mail carries the first one's token")
    status, body = decide(first.token, first.approve)
    check(status == 409, f"an approval under the old revision: {status} {body}")
    check(decide(second.token, second.approve)[0] == 200, "approval under the new revision")
    wait_final(r, expect="Completed")
    apply(lambda t: t)


def verify_hash(certificate, content, signature, pss=False):
    for name, data in (("content", content), ("signature", signature)):
        open(f"{TMP}/{name}", "wb").write(data)
    pub = subprocess.run(["openssl", "x509", "-in", f"{RUN}/certificates/{certificate}.pem", "-pubkey", "-noout"], capture_output=True, check=True).stdout
    open(f"{TMP}/pub", "wb").write(pub)
    extra = ["-sigopt", "rsa_padding_mode:pss"] if pss else []
    p = subprocess.run(["openssl", "dgst", "-sha256", "-verify", f"{TMP}/pub", *extra, "-signature", f"{TMP}/signature", f"{TMP}/content"], capture_output=True, text=True)
    check(p.returncode == 0, p.stdout + p.stderr)


def signs_hashes():
    import base64
    content = uuid.uuid4().bytes
    digest = hashlib.sha256(content).digest()
    payload = {"SignatureAlgorithm": "RsaPkcs1", "RsaHashAlgorithm": "2.16.840.1.101.3.4.2.1", "Base64EncodedHash": base64.b64encode(digest).decode(), "Metadata": {"a": "b"}}
    # As clients do it: a fast request whose artifact is payload.json.
    status, _, body = post_file(json.dumps(payload).encode(), "test-signing", name="payload.json", extra=[("IsFastSigningRequest", "true")])
    check(status == 200, f"fast hash: {status} {body!r}")
    verify_hash("test-rsa", content, base64.b64decode(json.loads(body)["Signature"]))
    for policy, certificate, more, pss in (("test-signing", "test-rsa", {"SignatureAlgorithm": "RsaPss"}, True),
                                           ("test-signing-p256", "test-p256", {"SignatureAlgorithm": "Ecdsa", "EcdsaSignatureFormat": "Asn1"}, False)):
        status, _, body = http("POST", f"{API}/SigningRequests/SignHash", {**payload, **more, "ProjectSlug": "hello", "SigningPolicySlug": policy})
        check(status == 200, f"{policy}: {status} {body!r}")
        verify_hash(certificate, content, base64.b64decode(json.loads(body)["signature"]), pss)
    # Who does not want to wait is told so at once, and finds the signature later.
    call = {**payload, "ProjectSlug": "hello", "SigningPolicySlug": "test-signing", "Metadata": {"a": uuid.uuid4().hex}}
    key = {"Idempotency-Key": uuid.uuid4().hex}
    status, headers, body = http("POST", f"{API}/SigningRequests/SignHash?waitSeconds=0", call, key)
    check(status == 503 and headers["Retry-After"], f"without waiting: {status} {body!r}")
    status, _, body = http("POST", f"{API}/SigningRequests/SignHash", call, key)
    check(status == 200, f"the same again: {status} {body!r}")
    verify_hash("test-rsa", content, base64.b64decode(json.loads(body)["signature"]))
    status, _, body = http("POST", f"{API}/SigningRequests/SignHash?waitSeconds=soon", call)
    check(status == 400 and "waitSeconds" in body.decode(), f"soon: {status} {body!r}")
    status, _, body = http("POST", f"{API}/SigningRequests/SignHash", {**payload, "ProjectSlug": "hello", "SigningPolicySlug": "release-signing"})
    check(status == 400, f"a hash under a policy with approval: {status} {body!r}")
    status, _, body = http("POST", f"{API}/SigningRequests/SignHash", {**payload, "SignatureAlgorithm": "Ecdsa", "ProjectSlug": "hello", "SigningPolicySlug": "test-signing"})
    check(status == 400, f"Ecdsa with an RSA key: {status} {body!r}")
    status, _, body = http("GET", f"{API}/Cryptoki/MySigningPolicies?projectSlug=hello&signingPolicySlug=test-signing")
    policies = json.loads(body)["signingPolicies"]
    check(status == 200 and len(policies) == 1 and policies[0]["keyType"] == "Rsa" and policies[0]["keySizeInBits"] == 3072, policies)


def signs_an_msi_with_jsign():
    """A stock client: jsign writes the MSI's signature itself and has only the hash signed, through its SignPath service."""
    libs = f"{os.environ['COUNTERSIGN_DEPS']}/jsign"
    if not os.path.isdir(libs):
        subprocess.run(["mvn", "-q", "-B", "-f", f"{ROOT}/tests/e2e/jsign/pom.xml", f"-DoutputDirectory={libs}", "dependency:copy-dependencies"], check=True, timeout=280)
    msi, wxs = f"{TMP}/hello.msi", f"{TMP}/hello.wxs"
    with open(wxs, "w") as f:
        f.write("""<?xml version="1.0"?><Wix xmlns="http://schemas.microsoft.com/wix/2006/wi"><Product Id="*" Name="Hello" Language="1033" Version="1.0.0"
          Manufacturer="Hello" UpgradeCode="E0E4C1B2-7C1A-4B7B-9B0B-1B2B3B4B5B6B"><Package InstallerVersion="200" Compressed="yes"/><Media Id="1" Cabinet="a.cab" EmbedCab="yes"/>
          <Directory Id="TARGETDIR" Name="SourceDir"><Directory Id="ProgramFilesFolder"><Directory Id="D" Name="Hello"><Component Id="C" Guid="E0E4C1B2-7C1A-4B7B-9B0B-1B2B3B4B5B6C">
          <File Id="F" Name="hello.wxs" Source="hello.wxs"/></Component></Directory></Directory></Directory><Feature Id="Fe" Level="1"><ComponentRef Id="C"/></Feature></Product></Wix>""")
    subprocess.run(["wixl", "-o", msi, wxs], check=True, cwd=TMP)
    subprocess.run(["javac", "-cp", f"{libs}/*", "-d", TMP, f"{ROOT}/tests/e2e/jsign/Driver.java"], check=True)
    p = subprocess.run(["java", "-cp", f"{libs}/*:{TMP}", "net.jsign.jca.Driver", f"{URL}/Api/v1", ORG, ENV["COUNTERSIGN_TOKEN"], "hello/test-signing", msi], capture_output=True, text=True)
    check(p.returncode == 0, p.stdout + p.stderr)
    p = subprocess.run(["osslsigncode", "verify", "-CAfile", ENV["COUNTERSIGN_CA_FILE"], "-in", msi], capture_output=True, text=True)
    check(p.returncode == 0 and "Signature verification: ok" in p.stdout, p.stdout + p.stderr)


def swap(request_content, at, what):
    """Writes other bytes over the submitted artifact's blob while approval is waited for."""
    digest = hashlib.sha256(request_content).hexdigest()
    for d, _, fs in os.walk(f"{RUN}/blobs"):
        for f in fs:
            if f == digest:
                path = os.path.join(d, f)
                os.chmod(path, 0o644)
                with open(path, "r+b") as h:
                    h.seek(at)
                    h.write(what)
                return
    fail("the artifact's blob was not found")


def refuses_a_swapped_artifact():
    """Whoever can write the artifact store cannot have something else signed than what was approved."""
    checksum = struct.unpack_from("<I", unique_pe(), 0x3C)[0] + 24 + 64  # not covered by the format's digest
    for at in (0x400, checksum):
        content = unique_pe()
        r = submit(content, "release-signing")
        alice = invitation(r, "alice@example.com")
        swap(content, at, b"evil")
        check(decide(alice.token, alice.approve)[0] == 200, "approval")
        s = wait_final(r)
        check(s["status"] == "Failed" and s["failure"]["code"] == "keyd.digest", s)
        check(http("GET", f"{API}/SigningRequests/{r}/SignedArtifact")[0] == 400, "a changed artifact was signed")


def redirects_no_mail():
    """Whoever can write the database cannot send himself an approver's codes."""
    sql("UPDATE users_private SET email='mallory@example.com' WHERE email='bob@example.com'")
    try:
        r = submit(unique_pe(), "release-signing")
        invitation(r, "alice@example.com")
        wait_until("the refusal is logged", 30, lambda: f"request={r} kind=approval code=notifier.other_address" in open(f"{RUN}/logs/notifier.log").read())
        check(not mails(r, "mallory@example.com"), "the codes went to another address")
    finally:
        sql("UPDATE users_private SET email='bob@example.com' WHERE email='mallory@example.com'")
    cli("cancel", r)


def voids_an_invitation_after_five_wrong_codes():
    r = submit(unique_pe(), "release-signing")
    alice = invitation(r, "alice@example.com")
    for left in (4, 3, 2, 1, 0):
        status, body = decide(alice.token, "0000-0000")
        check(status == 403 and body["triesLeft"] == left, f"{left} left: {status} {body}")
    status, body = decide(alice.token, alice.approve)
    check(status == 409, f"the right code after five wrong ones: {status} {body}")
    second = invitation(r, "alice@example.com", newer_than=1)
    check(second.approve != alice.approve and decide(second.token, second.approve)[0] == 200, "the new invitation")
    wait_final(r, expect="Completed")


def browser(*args):
    """The decision page in Chromium, served by the real gateway; what it shows at the end."""
    p = subprocess.run(["node", f"{ROOT}/web/tests/real.mjs", *args], capture_output=True, text=True, timeout=120, cwd=f"{ROOT}/web")
    check(p.returncode == 0, p.stdout + p.stderr)
    return p.stdout


def decides_in_a_browser():
    r = submit(unique_pe(), "release-signing", extra=[("Description", "Seen in a browser"), ("Origin.RepositoryData.CommitId", "0f3c1d2e")])
    alice = invitation(r, "alice@example.com")
    shown = browser("decide", f"{URL}/decide#{alice.token}", alice.approve, f"{RUN}/decision-page.png")
    check("You approved this request" in shown and "Seen in a browser" in shown, shown)
    wait_final(r, expect="Completed")
    r = submit(unique_pe(), "release-signing")
    bob = invitation(r, "bob@example.com")
    shown = browser("phone", f"{URL}/decide#{bob.token}", bob.deny, f"{RUN}/decision-page-phone.png")
    check("You denied this request" in shown, shown)
    check(wait_final(r)["status"] == "Denied", "the page's denial did not count")


def decides_nothing_for_a_scanner():
    """A mail gateway that follows every link of every part of the mail, runs the scripts, types, clicks and submits whatever is there."""
    r = submit(unique_pe(), "two-person-signing")
    invited = {who: invitation(r, f"{who}@example.com") for who in ("alice", "bob")}
    parts = "".join(m["text"] + m["html"] for who in invited for m in mails(r, f"{who}@example.com"))
    links = set(re.findall(r"https?://[^\s\"'<>]+", parts))
    check(any(link.endswith(f"#{invited['alice'].token}") for link in links), f"no link in the mails: {links}")
    for link in links:
        for method in ("GET", "HEAD", "POST", "PUT", "DELETE"):
            http(method, link.split("#")[0] if "#" in link else link, b"" if method in ("POST", "PUT") else None, token=None)
    for method in ("GET", "HEAD"):
        for token in (i.token for i in invited.values()):
            for path in ("Decisions", "Decisions/Preview"):
                status, _, _ = http(method, f"{URL}/Api/v1/{path}?token={token}&code={invited['alice'].approve}", token=None)
                check(status in (404, 405), f"{method} {path}: {status}")
    browser("scan", f"{URL}/decide#{invited['alice'].token}")
    browser("scan", f"{URL}/decide#{invited['bob'].token}", "12345678")
    s = status_of(r)
    check(s["status"] == "WaitingForApproval" and not s["approvals"]["given"], f"a scanner decided: {s}")
    check(decide(invited["alice"].token, invited["alice"].approve)[0] == 200, "the invitation does not work after the scanner")
    check(decide(invited["bob"].token, invited["bob"].deny)[0] == 200, "the invitation does not work after two wrong codes of the scanner")
    check(wait_final(r)["status"] == "Denied", "denial")


def purges_old_artifacts():
    """What was signed can be proved when nobody has the file any more."""
    old = submit(unique_pe())
    wait_final(old, expect="Completed")
    digest = hashlib.sha256(download(old)).hexdigest()
    proof, later = f"{TMP}/proof.json", f"{TMP}/later.json"
    wait_until("the request's end is in the log", 60, lambda: cli("audit", "prove", old, "-o", proof, code=None).returncode == 0)

    def purge():
        p = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", "--retention.artifacts=1s", "purge"], capture_output=True, text=True)
        check(p.returncode == 0 and "past their retention period" in p.stdout, p.stdout + p.stderr)
        return http("GET", f"{API}/SigningRequests/{old}/SignedArtifact")[0] == 410
    wait_until("the request to be older than the shortest retention there is", 20, purge)
    for what in ("SignedArtifact", "UnsignedArtifact"):
        status, _, body = http("GET", f"{API}/SigningRequests/{old}/{what}")
        check(status == 410, f"{what} after the purge: {status} {body[:200]!r}")
    check(status_of(old)["status"] == "Completed", "the request was forgotten with its artifact")
    check(cli("audit", "verify", code=None).returncode == 0, "the log does not verify after a purge")
    cli("audit", "prove", old, "-o", later)
    for path in (proof, later):
        p = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign", "audit", "check", path, "--trust", ENV["COUNTERSIGN_TRUST"], "--key", ENV["COUNTERSIGN_LOG_KEY"], "--json"],
                           capture_output=True, text=True, env={"PATH": os.environ["PATH"]})  # knows no installation
        check(p.returncode == 0, p.stdout + p.stderr)
        facts = json.loads(p.stdout)["facts"]
        check(old in facts["request"] and digest in facts["signed"], f"after the purge {os.path.basename(path)} says {facts}")


def revokes_a_token():
    token = open(f"{RUN}/tokens/alice.token").read().strip()
    check(http("GET", f"{API}/SigningRequests", token=token)[0] == 200, "the token must work first")
    apply(lambda t: t.replace("{user: alice, name: alice}", "{user: alice, name: alice, revoked: true}"))
    check(http("GET", f"{API}/SigningRequests", token=token)[0] == 401, "a revoked token works")
    apply(lambda t: t)


def keeps_organizations_apart():
    """An administrator of one organisation reaches nothing of another one."""
    tokens = f"{TMP}/other.token"
    slug = "other-" + uuid.uuid4().hex[:8]
    p = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", "--organization", slug, "--name", "Other",
                        "--administrator", "mallory", "--administrator_email", "mallory@example.com", "--token_file", tokens, "bootstrap"], capture_output=True, text=True)
    check(p.returncode == 0, p.stdout + p.stderr)
    other = p.stdout.split()[1]
    mallory = open(tokens).read().strip()
    theirs = f"{URL}/Api/v1/{other}/Configuration"
    wait_until("the other organisation is known", 10, lambda: http("GET", theirs, token=mallory)[0] == 200)
    ada = ENV["COUNTERSIGN_ADMIN_TOKEN"]
    status, _, answer = http("GET", f"{API}/Configuration", token=mallory)
    check(status == 403, f"another organisation's administrator reads this one: {status} {answer[:200]!r}")

    def entities():
        return json.loads(http("GET", f"{API}/Configuration", token=ada)[2])["entities"]
    before = entities()

    def post(**body):
        status, _, answer = http("POST", theirs, body, token=mallory)
        return status, answer
    # A token of one's own for somebody else's administrator.
    digest = hashlib.sha256(ada.encode()).digest()
    token = next(e for e in before if e["kind"] == 3 and digest in base64.b64decode(e["body"]))
    fresh, secret = str(uuid.uuid4()), "cst_" + uuid.uuid4().hex
    body = base64.b64decode(token["body"]).replace(token["id"].encode(), fresh.encode()).replace(ORG.encode(), other.encode())
    body = body.replace(digest, hashlib.sha256(secret.encode()).digest())
    post(changes=[dict(kind=3, id=fresh, revision=1, body=base64.b64encode(body).decode())])
    status, _, answer = http("GET", f"{API}/Configuration", token=secret)
    check(status in (401, 403), f"a token made elsewhere opens this organisation: {status} {answer[:200]!r}")
    # Somebody else's entities, one revision on, and their people forgotten; the people's addresses.
    people = sql("SELECT user_id, name, email FROM users_private ORDER BY user_id")
    for kind, more in ((2, b""), (2, b"\x38\x01\x50\x01"), (5, b"")):  # disabled, forgotten
        e = next(e for e in before if e["kind"] == kind)
        body = base64.b64decode(e["body"]).replace(ORG.encode(), other.encode()) + more
        status, answer = post(changes=[dict(kind=kind, id=e["id"], revision=e["revision"] + 1, body=base64.b64encode(body).decode())])
        check(status in (400, 403, 409), f"an entity of kind {kind} was taken over: {status} {answer!r}")
    bob = next(e for e in before if e["kind"] == 2 and e["slug"] == "bob")
    status, answer = post(changes=[], people=[dict(userId=bob["id"], name="Bob", email="mallory@example.com")])
    check(status in (400, 403), f"somebody else's address was changed: {status} {answer!r}")
    check(entities() == before, "the organisation is not as it was")
    check(sql("SELECT user_id, name, email FROM users_private ORDER BY user_id") == people, "its people are not as they were")


def signs_with_software_keys():
    """keyd's second backend: encrypted key files, for trials."""
    keys = [f"{ENV['COUNTERSIGN_BIN']}/countersign-keys", f"--softkeys.directory={RUN}/softkeys", f"--softkeys.passphrase_file={RUN}/softkeys.secret", "--label=soft"]
    certificates = f"{RUN}/certificates"
    with open(f"{RUN}/softkeys.secret", "w") as f:
        f.write("correct horse battery staple\n")
    if not os.path.exists(f"{certificates}/soft.pem"):
        subprocess.run([*keys, "generate"], check=True, capture_output=True)
        subprocess.run([*keys, "--subject=CN=Hello Software (soft),C=AT", f"--out={certificates}/soft.csr", "csr"], check=True, capture_output=True)
        leaf = subprocess.run(["openssl", "x509", "-req", "-in", f"{certificates}/soft.csr", "-CA", f"{certificates}/ca.pem", "-CAkey", f"{certificates}/ca.key", "-CAcreateserial",
                               "-days", "100", "-extfile", f"{certificates}/ext"], check=True, capture_output=True).stdout
        with open(f"{certificates}/soft.pem", "wb") as f:
            f.write(leaf + open(f"{certificates}/ca.pem", "rb").read())
        cli("trust", "floor", "--directory", f"{RUN}/trust", "--certificate", f"{certificates}/soft.pem", "--organization", "hello", "--quorum", "0", "--assurance", "none", "--hashes", "allow", "--administrator-signatures", "0")
    apply(lambda t: t.replace("  projects:\n", '    - {slug: soft, name: Soft, key: soft, chain: "${COUNTERSIGN_CERTIFICATES}/soft.pem"}\n\n  projects:\n').rstrip()
          + "\n        - {slug: soft-signing, name: Soft, certificate: soft, quorum: 0, submitters: [ci]}\n")
    config = "".join(line for line in open(f"{RUN}/config/signer.yaml") if not line.startswith("pkcs11."))
    with open(f"{TMP}/soft.yaml", "w") as f:
        f.write(config + f"softkeys.directory: {RUN}/softkeys\nsoftkeys.passphrase_file: {RUN}/softkeys.secret\n")
    stop("signer")
    p = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-signer", "--config", f"{TMP}/soft.yaml"], stderr=open(f"{RUN}/logs/soft-signer.log", "a"))
    try:
        r = submit(unique_pe(), "soft-signing")
        wait_final(r, 60, expect="Completed")
        osslsigncode_accepts(download(r))
    finally:
        p.terminate()
        p.wait(60)
        start("signer")
    check("BEGIN ENCRYPTED PRIVATE KEY" in open(f"{RUN}/softkeys/soft.pem").read(), "the key file is not encrypted")


def finds_a_repeat():
    content = unique_pe()
    first = submit(content)
    check(submit(content) == first, "the same submission without a key made a second request")
    key = {"Idempotency-Key": uuid.uuid4().hex}
    second = submit(unique_pe(), headers=key)
    status, _, body = post_file(unique_pe(), headers=key)
    check(status == 422, f"another body under the same Idempotency-Key: {status} {body!r}")
    check(second != first, "another submission found the first")
    wait_final(first, expect="Completed")
    wait_final(second, expect="Completed")


def goes_on_without_redis():
    """Redis is killed: everything goes on; when it is back it is used again."""
    log = f"{RUN}/logs/gateway.log"
    begin = os.path.getsize(log)

    def logged(event):
        with open(log) as f:
            f.seek(begin)
            return f"event={event}" in f.read()
    waiting = submit(unique_pe(), "release-signing")
    wait_workflow(waiting, "WaitingForApproval")
    os.kill(int(open(f"{RUN}/stack/pids/redis").read()), signal.SIGKILL)
    try:
        content = unique_pe()
        first = submit(content)
        check(submit(content) == first, "without Redis a repeat made a second request")
        wait_final(first, expect="Completed")
        mail = invitation(waiting, "alice@example.com")
        check(decide(mail.token, mail.approve)[0] == 200, "an approval without Redis")
        wait_final(waiting, expect="Completed")
        check(logged("cache.away"), "nobody says that Redis is away")
        check(ready("gateway")[0] == 200, "the gateway calls itself not ready")
    finally:
        stack("up", "redis")
    wait_until("Redis is used again", 30, lambda: (status_of(first), logged("cache.back"))[1])


def finds_repeats_whatever_forgets():
    """Redis is flushed: the database finds a repeat. The database is away: Redis does."""
    port = STACK["COUNTERSIGN_REDIS_PORT"]
    content, key = unique_pe(), {"Idempotency-Key": uuid.uuid4().hex}
    first = submit(content)
    subprocess.run(["redis-cli", "-p", port, "flushall"], check=True, capture_output=True)
    check(submit(content) == first, "after Redis was flushed a repeat made a second request")
    before, keyed = unique_pe(), unique_pe()
    known = submit(before)
    stack("down", "mariadb")
    try:
        check(submit(before) == known, "a repeat of what was sent before the database went away")
        content = unique_pe()
        fresh = submit(content)
        check(submit(content) == fresh, "a repeat while the database is away made a second request")
        with_key = submit(keyed, headers=key)
        check(submit(keyed, headers=key) == with_key, "the same Idempotency-Key while the database is away")
        status, _, body = post_file(unique_pe(), headers=key)
        check(status == 422, f"another body under the same Idempotency-Key while the database is away: {status} {body!r}")
    finally:
        stack("up", "mariadb")
    for r in (first, known, fresh, with_key):
        wait_final(wait_until("the request is known", 60, lambda r=r: r if http("GET", f"{API}/SigningRequests/{r}")[0] == 200 else None), 90, expect="Completed")
    check(submit(content) == fresh, "a repeat after the database came back made a second request")


def limits_a_token():
    """A client that calls without end is told to wait, alone; several gateways count together."""
    config = open(f"{RUN}/config/gateway.yaml").read()
    gateways, ports = [], []
    try:
        for i in range(3):
            with socket.socket() as s:
                s.bind(("127.0.0.1", 0))
                ports.append(s.getsockname()[1])
            with open(f"{TMP}/gateway{i}.yaml", "w") as f:
                f.write(re.sub(r"^listen: .*$", f"listen: 127.0.0.1:{ports[i]}", config, flags=re.M) + "limits.requests_per_minute: 50\n")
            with open(f"{TMP}/gateway{i}.log", "w") as log:
                gateways.append(subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{TMP}/gateway{i}.yaml"], stderr=log, stdout=log))

        def requests(port, **kw):
            try:
                return http("GET", f"http://127.0.0.1:{port}/Api/v1/{ORG}/SigningRequests", **kw)
            except OSError:
                return 0, {}, b""
        for port in ports:
            wait_until("the gateway answers", 30, lambda port=port: requests(port, token=ENV["COUNTERSIGN_ADMIN_TOKEN"])[0] == 200)
        subprocess.run(["redis-cli", "-p", STACK["COUNTERSIGN_REDIS_PORT"], "flushall"], check=True, capture_output=True)  # what earlier scenarios called
        answers = [requests(ports[i % 3]) for i in range(180)]
        check(all(a[0] in (200, 429) for a in answers), f"{[a[0] for a in answers]}")
        passed = sum(a[0] == 200 for a in answers)
        check(50 <= passed <= 100, f"{passed} calls passed, 50 may in a minute")  # a minute may end meanwhile
        _, headers, body = next(a for a in answers if a[0] == 429)
        check(1 <= int(headers["Retry-After"]) <= 60, f"Retry-After: {headers}")
        check(json.loads(body)["code"] == "token.too_many_calls", f"{body!r}")
        check(requests(ports[0], token=ENV["COUNTERSIGN_ADMIN_TOKEN"])[0] == 200, "another token is limited, too")
    finally:
        for p in gateways:
            p.terminate()
    check(all(p.wait(60) == 0 for p in gateways), "a gateway did not drain")


def refuses_bad_requests():
    pe = unique_pe()
    stored, known = blobs(), sql("SELECT COUNT(*) FROM requests") + sql("SELECT COUNT(*) FROM submissions")
    slugs = [("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")]
    some_id = str(uuid.uuid4())
    cases = [
        ("no token", 401, dict(fields=slugs, token=None)),
        ("wrong token", 401, dict(fields=slugs, token="cst_wrong")),
        ("unknown project", 403, dict(fields=[("ProjectSlug", "nope"), slugs[1]])),
        ("unknown policy", 403, dict(fields=[slugs[0], ("SigningPolicySlug", "nope")])),
        ("unknown configuration", 403, dict(fields=slugs + [("ArtifactConfigurationSlug", "nope")])),
        ("no project", 400, dict(fields=[slugs[1]])),
        ("slug and id mixed", 400, dict(fields=slugs + [("SigningPolicyId", some_id)])),
        ("wrong part name", 400, dict(fields=slugs, files=[("Artefact", "a.exe", pe)])),
        ("two artifacts", 400, dict(fields=slugs, files=[("Artifact", "a.exe", pe), ("Artifact", "b.exe", pe)])),
        ("no file", 400, dict(fields=slugs, files=[])),
        ("unknown field", 400, dict(fields=slugs + [("Nonsense", "x")])),
        ("a name that only begins like Parameters", 400, dict(fields=slugs + [("ParametersX", "x")])),
        ("a parameter without a name", 400, dict(fields=slugs + [("Parameters[]", "x")])),
        ("more text than an event holds", 400, dict(fields=slugs + [(f"Parameters.p{i}", "x" * 15000) for i in range(5)])),
        ("a long description", 400, dict(fields=slugs + [("Description", "x" * 17000)])),
    ]
    for name, want, case in cases:
        body, h = multipart(case["fields"], case.get("files", [("Artifact", "a.exe", pe)]))
        status, headers, answer = http("POST", f"{API}/SigningRequests", body, h, token=case.get("token", ENV["COUNTERSIGN_TOKEN"]))
        check(status == want, f"{name}: {status}, expected {want}: {answer!r}")
        j = json.loads(answer)
        check(j["status"] == want and j["detail"] and j["error"], f"{name}: not a problem document: {j}")
        check(want != 400 or "errors" in j, f"{name}: names no field: {j}")
        check(blobs() == stored, f"{name}: something was stored: {blobs() - stored}")
    check(sql("SELECT COUNT(*) FROM requests") + sql("SELECT COUNT(*) FROM submissions") == known, "a refused submission became a request")
    body, h = multipart(slugs + [("Parameters.n@me", "x")], [("Artifact", "a.exe", pe)])
    status, _, answer = http("POST", f"{API}/SigningRequests", body.replace(b"n@me", b"n\xffme"), h)
    check(status == 400 and json.loads(answer)["detail"], f"a name that is not UTF-8: {status} {answer!r}")
    status, _, answer = http("POST", f"{API}/SigningRequests", b"{}", {"Content-Type": "application/json"})
    check(status == 400, f"JSON instead of multipart: {status} {answer!r}")
    status, _, answer = http("GET", f"{API}/SigningRequests/{some_id}")
    check(status == 403, f"an unknown request: {status} {answer!r}")
    status, _, answer = http("GET", f"{URL}/Api/v1/{some_id}/SigningRequests/{some_id}")
    check(status == 403, f"another organisation: {status} {answer!r}")
    c = HTTPConnection(urllib.parse.urlparse(URL).netloc, timeout=20)
    c.putrequest("POST", f"/Api/v1/{ORG}/SigningRequests")
    for k, v in (("Authorization", f"Bearer {ENV['COUNTERSIGN_TOKEN']}"), ("Content-Type", "multipart/form-data; boundary=x"), ("Content-Length", str(1 << 50))):
        c.putheader(k, v)
    c.endheaders()
    check(c.getresponse().status == 413, "an artifact over the limit must be refused before it is read")


def fails_bad_files():
    """What is not a PE fails before approval is asked, and the status document says what stands at which offset."""
    pe = open(REAL_PE, "rb").read()
    header = struct.unpack_from("<I", pe, 0x3C)[0]
    sections = header + 24 + struct.unpack_from("<H", pe, header + 20)[0]

    def changed(at, value, form="<I"):
        b = bytearray(pe)
        struct.pack_into(form, b, at, value)
        return bytes(b)

    first = submit(unique_pe())
    wait_final(first, expect="Completed")
    signed = download(first)
    ne = bytearray(pe[:header + 512])
    ne[header:header + 2] = b"NE"
    cases = {
        "text": (b"hello, world\n", "pe.not_pe", 0, "expected=MZ"),
        "empty": (b"", "pe.not_pe", 0, "found=empty"),
        "NE": (bytes(ne), "pe.not_pe", header, "found=4e450000"),
        "MZ only": (b"MZ" + bytes(200), "pe.not_pe", 0, "expected=50450000"),
        "truncated header": (pe[:header + 30], "pe.truncated", header, "expected=a PE header"),
        "truncated sections": (pe[:sections + 50], "pe.section_out_of_range", sections, None),
        "bytes after the table": (signed + b"hidden", "pe.trailing_data", len(signed), "found=6 more bytes"),
        "table out of range": (changed(sections + 20, 0x7FFFFFF0), "pe.section_out_of_range", sections, None),
        "too many sections": (changed(header + 6, 0xFFFF, "<H"), "pe.section_out_of_range", sections, "found=65535"),
    }
    for name, (content, code, offset, line) in cases.items():
        r = submit(content, "release-signing", name=f"{name}.exe")
        s = wait_final(r)
        f = s.get("failure") or {}
        check(s["status"] == "Failed" and f.get("code") == code, f"{name}: {s['status']} {f}")
        check(f["message"] and f"offset=0x{offset:x}" in f["details"], f"{name}: at which offset? {f}")
        check(line is None or line in f["details"], f"{name}: {line} is not in {f['details']}")
        check(not any("Code to approve" in m["text"] for m in mails(r)), f"{name}: approvers were asked about a broken file")
    said = cli("status", r, code=None).stdout
    check("pe.section_out_of_range" in said and f"offset=0x{sections:x}" in said, f"the command line does not tell it: {said}")
    mail = wait_until("a mail says why", 60, lambda: [m["text"] for m in mails(r) if "pe.section_out_of_range" in m["text"]])
    check(f"offset=0x{sections:x}" in mail[-1], f"the mail does not say where: {mail[-1]}")


def forgets_a_cut_upload():
    before = drafts()
    body, h = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "a.exe", unique_pe(200000))])
    where = urllib.parse.urlparse(URL)
    for cut in (10, 300, len(body) // 2, len(body) - 5):
        s = socket.create_connection((where.hostname, where.port), timeout=20)
        head = f"POST /Api/v1/{ORG}/SigningRequests HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {ENV['COUNTERSIGN_TOKEN']}\r\nContent-Type: {h['Content-Type']}\r\nContent-Length: {len(body)}\r\n\r\n"
        s.sendall(head.encode() + body[:cut])
        s.close()
    wait_until("temporary blobs are removed", 20, lambda: drafts() == before)


def serves_ranges():
    r = submit(unique_pe())
    wait_final(r, expect="Completed")
    whole = download(r)
    url = f"{API}/SigningRequests/{r}/SignedArtifact"
    for header, want in (("bytes=0-99", whole[:100]), ("bytes=100-", whole[100:]), ("bytes=-50", whole[-50:])):
        status, headers, body = http("GET", url, headers={"Range": header})
        check(status == 206 and body == want, f"{header}: {status}, {len(body)} bytes")
    status, headers, body = http("GET", url, headers={"Range": "bytes=100-", "If-Range": http("HEAD", url)[1]["ETag"]})
    check(status == 206 and body == whole[100:], f"the rest of the same file: {status}, {len(body)} bytes")
    status, headers, body = http("GET", url, headers={"Range": "bytes=100-", "If-Range": '"another"'})
    check(status == 200 and body == whole, f"the rest of another file: {status}, {len(body)} bytes")
    status, headers, body = http("HEAD", url)
    check(status == 200 and int(headers["Content-Length"]) == len(whole) and body == b"", f"HEAD: {status} {headers}")
    check("hello.exe" in headers["Content-Disposition"], headers["Content-Disposition"])
    status, headers, _ = http("GET", url, headers={"Range": f"bytes={len(whole) + 1}-"})
    check(status == 416, f"a range past the end: {status}")


def survives_kill_9():
    """Each daemon dies at once while requests are on their way; every request ends once, signed."""
    everything = []
    for victim in ("signer", "scheduler", "gateway", "notifier", "auditor"):
        some = [submit(unique_pe(i)) for i in range(8)]
        kill_9(victim)
        start(victim)
        some += [submit(unique_pe(i)) for i in range(2)]
        everything += some
    for r in everything:
        osslsigncode_accepts(download(wait_final(r, 120, expect="Completed") and r))
    r = submit(unique_pe(), "release-signing")
    kill_9("notifier")
    start("notifier")
    alice = invitation(r, "alice@example.com")
    kill_9("scheduler")
    start("scheduler")
    status, body = decide(alice.token, alice.approve)
    check(status in (200, 202), f"approval after the scheduler's death: {status} {body}")
    wait_final(r, expect="Completed")
    wait_until("audit verify", 60, lambda: cli("audit", "verify", code=None).returncode == 0)


def signs_once_after_a_death_in_mid_use():
    """The signer dies after the token used the key and before the signature reached a disk: one more use, announced, of the same bytes."""
    counter, fault = f"{TMP}/uses", f"{TMP}/fault"
    config = open(f"{RUN}/config/signer.yaml").read()
    module = re.search(r"^pkcs11.module: (\S+)$", config, re.M).group(1)
    shim = f"{os.environ['COUNTERSIGN_BUILD']}/tests-bin/pkcs11_shim.so"
    config = config.replace(f"pkcs11.module: {module}", f"pkcs11.module: {shim}")
    config = re.sub(r"^(pkcs11.environment: .*)$", rf"\1 CS_SHIM_MODULE={module} CS_SHIM_COUNTER={counter} CS_SHIM_FAULT={fault}", config, flags=re.M)
    with open(f"{TMP}/shim.yaml", "w") as f:
        f.write(config)
    stop("signer")
    with open(fault, "w") as f:
        f.write("hang-in-sign")
    log = open(f"{TMP}/shim-signer.log", "w")
    p = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-signer", "--config", f"{TMP}/shim.yaml"], stderr=log, stdout=log)
    try:
        r = submit(unique_pe())
        wait_until("the token uses the key", 60, lambda: os.path.exists(counter) and os.path.getsize(counter) == 1)
        job = job_of(r)
        check(not any(n.startswith(job) for n in os.listdir(f"{RUN}/blobs/signatures")), "there is a signature although the token never answered")
    finally:
        os.remove(fault)
        p.kill()
        p.wait(20)
        start("signer")
    wait_final(r, 120, expect="Completed")
    osslsigncode_accepts(download(r))
    uses = [e for e in events("cs.results") if e["event"].get("request_id") == r]
    started = [e["event"] for e in uses if e["type"].endswith("SigningStarted")]
    made = [e["event"] for e in uses if e["type"].endswith("SignatureMade")]
    done = [e for e in uses if e["type"].endswith("SigningCompleted")]
    check(len(started) == 2 and len(made) == 1 and len(done) == 1, f"{len(started)} uses announced, {len(made)} signatures, {len(done)} results")
    check(started[0]["to_be_signed_sha256"] == started[1]["to_be_signed_sha256"], "the two uses were of different bytes")
    check(started[0]["keyd_boot_id"] != started[1]["keyd_boot_id"], "the second use was not another boot's")
    wait_until("audit verify", 60, lambda: cli("audit", "verify", code=None).returncode == 0)


def uses_of(request):
    return sum(1 for e in events("cs.results") if e["event"].get("request_id") == request and e["type"].endswith("SigningStarted"))


def restores_an_older_database():
    """A backup is restored while Kafka knows better: whatever was decided since stays decided, once; whatever waited goes on."""
    place = dict(BACKUP=f"{TMP}/backup", MARIADB=f"--no-defaults -uroot --socket={STACK['STACK_MARIADB_SOCKET']}", BLOBS=f"{RUN}/blobs", LOG=f"{RUN}/log", TRUST=f"{RUN}/trust")
    old = submit(unique_pe())
    wait_final(old, expect="Completed")
    asked = submit(unique_pe(), "release-signing")
    alice = invitation(asked, "alice@example.com")
    runbook("backup-and-restore", "backup", **place)

    done = [submit(unique_pe(i)) for i in range(6)]
    bad = submit(b"hello", name="bad.exe")
    denied, canceled, waits = (submit(unique_pe(), "release-signing") for _ in range(3))
    check(decide(alice.token, alice.approve)[0] == 200, "an approval after the backup")
    bob = invitation(denied, "bob@example.com")
    check(decide(bob.token, bob.deny)[0] == 200, "a denial after the backup")
    invitation(canceled, "alice@example.com")
    cli("cancel", canceled)
    code = invitation(waits, "alice@example.com")
    wrong = decide(code.token, "0000-0000")
    check(wrong[0] == 403 and wrong[1]["triesLeft"] == 4, f"a wrong code before the restore: {wrong}")
    for r in (old, asked, *done):
        wait_final(r, expect="Completed")
    wait_final(bad, expect="Failed")
    files = {r: download(r) for r in (old, asked, *done)}
    stack("down", "tsa")
    try:
        stuck = submit(unique_pe())
        wait_until("it waits for a timestamp", 60, lambda: "waiting" in status_of(stuck))
        before = {r: status_of(r) for r in (old, asked, *done, bad, denied, canceled, waits)}
        numbers = {r: uses_of(r) for r in (asked, *done)}
        sent = len(mails(waits))

        kill_9("scheduler")
        for name in ("gateway", "notifier"):
            stop(name)
        runbook("backup-and-restore", "restore", **place)
        for name in ("scheduler", "gateway", "notifier"):
            start(name)
        wait_final(submit(b"hello again", name="bad.exe"), 90, expect="Failed")  # applied only after everything before it
        late = submit(unique_pe())
        for r, was in before.items():
            now = wait_until(f"{r} is known again", 60, lambda: (lambda a: json.loads(a[2]) if a[0] == 200 else None)(http("GET", f"{API}/SigningRequests/{r}")))
            check((now["status"], now.get("failure")) == (was["status"], was.get("failure")), f"{r} was {was['status']} {was.get('failure')} and is {now['status']} {now.get('failure')}")
    finally:
        stack("up", "tsa")
    wait_final(stuck, 90, expect="Completed")
    wait_final(late, 90, expect="Completed")
    for r, content in files.items():
        check(download(r) == content, f"{r}: another signed file came out")
    check({r: uses_of(r) for r in numbers} == numbers, "a key was used again for what was signed")
    check(uses_of(stuck) == 1, f"{uses_of(stuck)} uses of the key for the request that waited")
    wrong = decide(code.token, "1111-1111")
    check(wrong[0] == 403 and wrong[1]["triesLeft"] == 3, f"the wrong code of before was forgotten: {wrong}")
    check(len(mails(waits)) == sent, f"{len(mails(waits))} mails instead of {sent}")
    check(decide(code.token, code.approve)[0] == 200, "the mail of before the restore is good no more")
    wait_final(waits, 60, expect="Completed")
    states = [e["event"] for e in events("cs.events") if e["type"].endswith("RequestStateChanged")]
    for r in (*files, waits, stuck, late, bad, denied, canceled):
        final = {e["header"]["event_id"] for e in states if e["request_id"] == r and e["state"] in ("STATE_COMPLETED", "STATE_FAILED", "STATE_DENIED", "STATE_CANCELED", "STATE_EXPIRED")}
        check(len(final) == 1, f"{r} has {len(final)} ends")
    wait_until("audit verify", 60, lambda: cli("audit", "verify", code=None).returncode == 0)


def job_of(request):
    """The signing job's id, as the log of events has it."""
    return next(e["event"]["job_id"] for e in events("cs.results") if e["event"].get("request_id") == request and e["type"].endswith("SigningStarted"))


def writes_what_is_configured():
    """Description, URL, digest and parameters of the artifact configuration are in the signature; what a file must have is asked of it."""
    def add(text):
        more = ""
        for slug, body in (("described", '<authenticode-sign hash-algorithm="sha384" description="Hello ${version}" description-url="https://example.com/hello"/>'),
                           ("sha512", '<authenticode-sign hash-algorithm="sha512"/>'), ("verified", "<authenticode-verify/><authenticode-sign/>")):
            parameters = '<parameters><parameter name="version" required="true"/></parameters>' if "${" in body else ""
            xml = f'<artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1">{parameters}<pe-file>{body}</pe-file></artifact-configuration>'
            with open(f"{TMP}/{slug}.xml", "w") as f:
                f.write(xml)
            more += f"        - {{slug: {slug}, name: {slug}, file: {slug}.xml}}\n"
        return text.replace("      signing-policies:\n", more + "      signing-policies:\n", 1)
    apply(add)

    def signed(slug, content, policy="test-signing", **parameters):
        extra = [("ArtifactConfigurationSlug", slug), *((f"Parameters.{k}", v) for k, v in parameters.items())]
        return submit(content, policy, extra=extra)
    said = osslsigncode_accepts(download(wait_final(signed("described", unique_pe(), version="1.2"), expect="Completed")["signingRequestId"]))
    for line in ("SHA384", "Hello 1.2", "https://example.com/hello"):
        check(line in said, f"{line} is not in the signature: {said}")
    for policy in ("test-signing", "test-signing-p256"):
        r = signed("sha512", unique_pe(), policy)
        wait_final(r, expect="Completed")
        check("SHA512" in osslsigncode_accepts(download(r)), f"{policy}: no SHA-512")
    s = wait_final(signed("verified", unique_pe()), expect="Failed")
    check(s["failure"]["code"] == "signature.missing", s["failure"])
    wait_final(signed("verified", download(r)), expect="Completed")
    apply(lambda t: t)


def waits_for_kafka():
    r = submit(unique_pe())
    wait_final(r, expect="Completed")
    content = unique_pe()
    stack("down", "kafka")
    began = time.monotonic()
    status, headers, body = post_file(content, timeout=60)
    took = time.monotonic() - began
    check(status == 503 and headers["Retry-After"] and took < 15, f"without Kafka: {status} after {took:.1f} s: {body!r}")
    wait_until("readiness says why", 20, lambda: ready("gateway")[0] == 503)
    stack("up", "kafka")
    wait_until("gateway is ready again", 60, lambda: ready("gateway")[0] == 200)
    again = wait_until("intake after Kafka is back", 60, lambda: (lambda a: a if a[0] == 201 else None)(post_file(content)))
    wait_final(json.loads(again[2])["signingRequestId"], 120, expect="Completed")


def takes_requests_without_mariadb():
    stack("down", "mariadb")
    try:
        r = submit(unique_pe())
    finally:
        stack("up", "mariadb")
    wait_final(wait_until("the request is known", 60, lambda: r if http("GET", f"{API}/SigningRequests/{r}")[0] == 200 else None), 90, expect="Completed")


def waits_for_the_mail_server():
    """Mails wait, with a visible reason, and each comes once."""
    stack("down", "mail")
    try:
        r = submit(unique_pe(), "release-signing")
        wait_workflow(r, "WaitingForApproval")
        why = wait_until("the notifier's readiness says why", 30, lambda: (lambda a: a if a[0] == 503 else None)(ready("notifier")))
        check(b"smtp" in why[2], f"readiness: {why[2]!r}")
    finally:
        stack("up", "mail")
    alice, bob = invitation(r, "alice@example.com"), invitation(r, "bob@example.com")
    wait_until("the notifier is ready again", 30, lambda: ready("notifier")[0] == 200)
    check(alice.token != bob.token and len({alice.approve, alice.deny, bob.approve, bob.deny}) == 4, "two approvers share a secret")
    for who in ("alice@example.com", "bob@example.com"):
        check(len(mails(r, who)) == 1, f"{who} got {len(mails(r, who))} mails")
    cli("cancel", r)
    wait_until("approvers hear that it is over", 30, lambda: any(m["subject"].startswith("[Countersign] Canceled") for m in mails(r, "alice@example.com")))


def waits_for_the_timestamp_authority():
    stack("down", "tsa")
    try:
        r = submit(unique_pe())
        s = wait_until("a visible reason", 60, lambda: (lambda j: j if "waiting" in j else None)(status_of(r)))
        check(s["waiting"]["code"].startswith("tsa."), s["waiting"])
        check(http("GET", f"{API}/SigningRequests/{r}/SignedArtifact")[0] == 400, "an untimestamped file was given out")
    finally:
        stack("up", "tsa")
    wait_final(r, 90, expect="Completed")
    osslsigncode_accepts(download(r))


def tries_a_wrong_pin_once():
    pin = f"{RUN}/stack/token.pin"
    right = open(pin).read()
    stop("signer")
    try:
        os.chmod(pin, 0o600)
        open(pin, "w").write("wrong-" + right[:6])
        start("signer")
        r = submit(unique_pe())
        s = wait_until("a visible reason", 60, lambda: (lambda j: j if "waiting" in j else None)(status_of(r)))
        check(s["waiting"]["code"] == "keys.pin_incorrect", s["waiting"])
    finally:
        open(pin, "w").write(right)
    subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-keys", f"--pkcs11.pin_file={pin}", "resume"], check=True, capture_output=True)
    wait_final(r, 90, expect="Completed")


def publishes_no_file_that_does_not_verify():
    """A parser that writes something else than it was asked: the second implementation notices, and nothing comes out."""
    bad = f"{TMP}/bad-bin"
    os.mkdir(bad)
    for name in ("countersign-signer", "countersign-keyd", "countersign-digest"):
        shutil.copy(f"{ENV['COUNTERSIGN_BIN']}/{name}", bad)
    with open(f"{bad}/countersign-parser", "w") as f:
        f.write(f"""#!/usr/bin/python3
import os, subprocess, sys
p = subprocess.run([{ENV['COUNTERSIGN_BIN'] + '/countersign-parser'!r}] + sys.argv[1:], close_fds=False)
if sys.argv[1] == "assemble":
    at = os.fstat(3).st_size // 2
    os.pwrite(3, bytes([os.pread(3, 1, at)[0] ^ 1]), at)
sys.exit(p.returncode)
""")
    os.chmod(f"{bad}/countersign-parser", 0o755)
    stop("signer")
    log = open(f"{TMP}/bad-signer.log", "w")
    p = subprocess.Popen([f"{bad}/countersign-signer", "--config", f"{RUN}/config/signer.yaml"], stderr=log, stdout=log)
    try:
        r = submit(unique_pe())
        s = wait_final(r, 60, expect="Failed")
        check("does not verify" in json.dumps(s), f"the reason is not told: {s}")
        check(http("GET", f"{API}/SigningRequests/{r}/SignedArtifact")[0] != 200, "a file that does not verify came out")
    finally:
        p.terminate()
        check(p.wait(60) == 0, "the signer did not drain")
        start("signer")
    wait_final(submit(unique_pe()), 60, expect="Completed")


def refuses_a_weaker_cluster():
    """topics.yaml asks for three replicas, the cluster has one: no daemon works on it, and each says what is wrong."""
    for name in ("gateway", "scheduler", "signer", "notifier", "auditor"):
        config = open(f"{RUN}/config/{name}.yaml").read().replace("topics.development: true", "topics.development: false")
        path, log = f"{TMP}/{name}-strict.yaml", f"{TMP}/{name}-strict.log"
        with open(path, "w") as f:
            f.write(re.sub(r"^((?:log\.)?listen: .*):\d+$", r"\1:0", config, flags=re.M).replace(f"{RUN}/log\n", f"{TMP}/strict-log\n"))
        with open(log, "w") as f:
            p = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-{name}", "--config", path], stderr=f, stdout=f)
        try:
            p.wait(60)
        finally:
            p.kill()
            p.wait()
        said = open(log).read()
        check(p.returncode == 1 and "replication" in said and "cs." in said, f"{name}: exit {p.returncode}\n{said[-600:]}")


# --- trust ------------------------------------------------------------------------------------------------------------------


def service_keys(role):
    """Ids of the role's keys in the registry, oldest first."""
    return re.findall(rf"^service +(\w+)  {role}(?: .*)?$", cli("trust", "show").stdout, re.M)


def everything_said():
    """(type, topic, partition, key id, event) of every record that Kafka has, in the order of their partitions."""
    topics = ["cs.commands", "cs.config", "cs.events", "cs.results", "cs.notices", "cs.inspections.default", "cs.jobs.default.fast", "cs.jobs.default.normal", "cs.jobs.default.bulk"]
    out = cli("events", "tail", "--json", "--from-beginning", "--until-end", *[a for t in topics for a in ("--topic", t)]).stdout
    lines = [json.loads(l) for l in out.split("\n") if l]
    refused = [l for l in lines if l.get("refused") not in (None, "envelope.wrong_role")]  # other scenarios forge such records
    check(not refused, f"refused: {refused[:3]}")
    return [(l["type"], l["topic"], l["partition"], l["key"], l["event"]) for l in lines if "refused" not in l]


def in_the_log(key):
    """Whether an envelope in the audit log names that key."""
    tiles = [os.path.join(d, name) for d, _, names in os.walk(f"{RUN}/log/tile/entries") for name in names]
    return any(key.encode() in open(t, "rb").read() for t in tiles if os.path.exists(t))


class Load:
    """Submits hashes and executables without a pause; every answer that is not a good one is kept."""

    def __init__(self):
        self.stop, self.hashes, self.requests, self.bad = threading.Event(), 0, [], []
        self.threads = [threading.Thread(target=self.run, args=(step,)) for step in (self.hash, self.file)]
        for t in self.threads:
            t.start()

    def run(self, step):
        while not self.stop.is_set():
            try:
                step()
            except Exception as e:  # whatever it is, it is a failed request
                self.bad.append(repr(e))

    def hash(self):
        content = hashlib.sha256(uuid.uuid4().bytes).digest()
        payload = {"SignatureAlgorithm": "RsaPkcs1", "RsaHashAlgorithm": "2.16.840.1.101.3.4.2.1", "Base64EncodedHash": base64.b64encode(content).decode(), "ProjectSlug": "hello", "SigningPolicySlug": "test-signing"}
        status, _, body = http("POST", f"{API}/SigningRequests/SignHash", payload)
        if status == 202:  # taken, and still being signed on a busy machine
            self.requests.append(json.loads(body)["signingRequestId"])
        elif status != 200:
            self.bad.append(f"hash: {status} {body[:300]!r}")
        self.hashes += 1

    def file(self):
        self.requests.append(submit(unique_pe()))
        self.stop.wait(0.3)

    def end(self):
        self.stop.set()
        for t in self.threads:
            t.join()
        for r in self.requests:
            s = wait_final(r, 120)
            if s["status"] != "Completed":
                self.bad.append(f"{r}: {s}")


def approved_release():
    r = submit(unique_pe(), "release-signing")
    alice = invitation(r, "alice@example.com")
    status, body = decide(alice.token, alice.approve)
    check(status == 200, f"approval: {status} {body}")
    wait_final(r, 90, expect="Completed")


def checkpoint_is_signed_by_the_key_file():
    note = http("GET", f"{ENV['COUNTERSIGN_LOG_URL']}/checkpoint", token=None)[2].decode()
    key = open(f"{RUN}/trust/log.vkey").read().split("+")[1]
    return any(base64.b64decode(l.split()[2])[:4].hex() == key for l in note.split("\n") if l.startswith("\u2014 "))


def rotates_every_key_under_load():
    """All six keys, one after the other, then the former ones are revoked: nobody restarts, no request fails, the audit agrees."""
    roles = ("gateway", "scheduler", "signer", "keyd", "notifier", "auditor")
    before = {d: pid(d) for d in ("gateway", "scheduler", "signer", "notifier", "auditor")}
    former, fresh = {}, {}
    load = Load()
    try:
        for role in roles:
            former[role] = service_keys(role)
            cli("trust", "rotate", role, "--overlap", "1h")
            fresh[role] = service_keys(role)[-1]
            check(fresh[role] not in former[role], f"{role} has no new key")
            if role == "notifier":
                approved_release()
            if role == "auditor":
                wait_until("a checkpoint under the auditor's new key", 30, checkpoint_is_signed_by_the_key_file)
            else:
                wait_until(f"an event under the {role}'s new key", 60, lambda: in_the_log(fresh[role]))
        for role in roles:
            for key in former[role]:
                cli("trust", "revoke", key, code=None)  # a key of an earlier run is revoked already
        approved_release()
        n = load.hashes + len(load.requests)
        wait_until("more requests after the revocation", 60, lambda: load.hashes + len(load.requests) >= n + 10)
    finally:
        load.end()
    check(not load.bad, f"{len(load.bad)} of {load.hashes + len(load.requests)} requests failed: {load.bad[:3]}")
    check(load.hashes > 20 and len(load.requests) > 10, f"too little was asked: {load.hashes} hashes, {len(load.requests)} files")
    check(before == {d: pid(d) for d in before}, "a daemon was started again")
    new_since = {}
    said = everything_said()
    for kind, topic, partition, key, _ in said:
        for role in roles:
            if key == fresh[role]:
                new_since[(role, topic, partition)] = kind
            check(key not in former[role] or (role, topic, partition) not in new_since, f"{topic}/{partition}: {kind} under the {role}'s former key after its new one")
    check({r for r, _, _ in new_since} == set(roles) - {"auditor"}, f"new keys of {sorted({r for r, _, _ in new_since})} only")
    newest = int(re.search(r"registry version (\d+)", cli("trust", "show").stdout).group(1))
    wait_until("the newest registry on cs.config", 30, lambda: max(e["header"].get("aggregate_sequence", 0) for t, _, _, _, e in everything_said() if t == "cs.config.RegistryPublished") >= newest)
    wait_until("audit verify passes", 90, lambda: cli("audit", "verify", code=None).returncode == 0)
    print(f"{load.hashes} hashes and {len(load.requests)} files while six keys changed, none failed; {len(said)} records", flush=True)


def ends_with_an_older_registry(name):
    """A daemon that starts with the older file and cannot get the newer one from Kafka exits, and explains what to do."""
    config, log = f"{TMP}/older-{name}.yaml", f"{TMP}/older-{name}.log"
    with open(config, "w") as f:
        f.write(re.sub(r"^((?:health\.)?listen: .*):\d+$", r"\1:0", open(f"{RUN}/config/{name}.yaml").read(), flags=re.M))
    no_kafka = socket.socket()
    no_kafka.bind(("127.0.0.1", 0))  # not listening, so connections are refused
    with open(log, "w") as f:
        p = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-{name}", "--config", config, "--health.listen=127.0.0.1:0", f"--kafka.bootstrap=127.0.0.1:{no_kafka.getsockname()[1]}"], stderr=f, stdout=f)
    try:
        p.wait(60)
    except subprocess.TimeoutExpired:
        fail(f"{name} runs with an older registry than the one that was published")
    finally:
        p.kill()
        p.wait()
        no_kafka.close()
    said = open(log, encoding="utf-8", errors="backslashreplace").read()
    check(p.returncode == 1 and "copy the newest registry.bin" in said, f"{name}: exit {p.returncode}\n{said[-600:]}")


def refuses_a_registry_that_went_back():
    """Running daemons keep the newer one; none starts with the older one. ops/trust_publish.py tests the start with Kafka."""
    path = f"{RUN}/trust/registry.bin"
    old = open(path, "rb").read()
    log = f"{RUN}/logs/gateway.log"
    at = os.path.getsize(log)
    version = int(re.search(r"registry version (\d+)", cli("trust", "show").stdout).group(1))
    cli("trust", "add", "--role", "signer", "--pool", "elsewhere", "--key", f"{TMP}/elsewhere.key")
    new = open(path, "rb").read()
    told = lambda text: text in open(log, encoding="utf-8", errors="replace").read()[at:]
    published = lambda: max(int(e["header"]["aggregate_sequence"]) for t, _, _, _, e in everything_said() if t == "cs.config.RegistryPublished")
    logged = lambda: int(re.search(r"^registry (\d+)$", open(f"{RUN}/log/state").read(), re.M).group(1))
    try:
        wait_until("the new version on cs.config", 30, lambda: published() > version)
        wait_until("the new version in the log", 30, lambda: logged() > version)
        wait_final(submit(unique_pe()), 60, expect="Completed")  # by then the signer goes by it, too
        with open(f"{path}.old", "wb") as f:
            f.write(old)
        os.rename(f"{path}.old", path)
        wait_until("the gateway refuses the older registry", 30, lambda: told("event=trust.refused code=trust.older"))
        wait_final(submit(unique_pe()), 60, expect="Completed")
        stop("auditor")  # it has the log for itself
        for name in ("gateway", "scheduler", "notifier", "auditor"):
            ends_with_an_older_registry(name)
    finally:
        with open(f"{path}.new", "wb") as f:
            f.write(new)
        os.rename(f"{path}.new", path)
        start("auditor")
    wait_final(submit(unique_pe()), 60, expect="Completed")
    wait_until("the log goes on", 60, lambda: cli("audit", "verify", code=None).returncode == 0)


def proves_it():
    wait_until("audit verify passes", 60, lambda: cli("audit", "verify", code=None).returncode == 0)
    copy = f"{TMP}/log"
    shutil.copytree(f"{RUN}/log", copy)
    check(cli("audit", "verify", "--log", copy, code=None).returncode == 0, "a copy of the log must verify")
    tiles = [os.path.join(d, f) for d, _, fs in os.walk(f"{copy}/tile/entries") for f in fs]
    with open(max(tiles, key=os.path.getsize), "r+b") as f:  # smaller partial tiles are of earlier checkpoints
        f.seek(40)
        byte = f.read(1)
        f.seek(40)
        f.write(bytes([byte[0] ^ 1]))
    p = cli("audit", "verify", "--full", "--log", copy, code=None)  # the copy was read a moment ago
    check(p.returncode == 1, f"a flipped byte: exit {p.returncode}\n{p.stdout}{p.stderr}")
    check(logcheck(copy).returncode == 1, "Go's code must see the flipped byte too")
    wait_until("Go's code agrees with the log that is served", 60, lambda: logcheck(ENV["COUNTERSIGN_LOG_URL"], f"{copy}/checkpoint").returncode == 0)


def hands_out_receipts():
    """A build takes the log's receipt home; an auditor proves the whole chain from one file. Both are judged without the installation."""
    signed, receipt, proof = (f"{TMP}/{n}" for n in ("receipted.exe", "receipt.json", "proof.json"))
    path = f"{TMP}/in.exe"
    with open(path, "wb") as f:
        f.write(unique_pe())
    p = cli("submit", path, "--project", "hello", "--policy", "test-signing", "-o", signed, "--receipt", receipt, "--json")
    request = json.loads(p.stdout)["signingRequestId"]
    trust = ["--trust", ENV["COUNTERSIGN_TRUST"], "--key", ENV["COUNTERSIGN_LOG_KEY"]]
    said = json.loads(cli("audit", "check", receipt, *trust, "--json").stdout)
    check(request in said["facts"]["request"] and said["facts"]["end"].startswith("STATE_COMPLETED"), f"the receipt says {said}")
    cli("audit", "prove", request, "-o", proof)
    said = json.loads(cli("audit", "check", proof, *trust, "--json").stdout)
    digest = hashlib.sha256(open(signed, "rb").read()).hexdigest()
    check(digest in said["facts"]["signed"], f"the proof speaks of another file than {digest}: {said}")
    # Somebody changes the receipt.
    changed = json.load(open(receipt))
    changed["leaves"][0]["index"] ^= 1
    with open(receipt, "w") as f:
        json.dump(changed, f)
    cli("audit", "check", receipt, *trust, code=1)
    # Who may not see the request gets no receipt; who asks too early is told to come again.
    check(http("GET", f"{API}/SigningRequests/{request}/Receipt", token="no-such-token")[0] == 401, "a receipt without a token")
    check(http("GET", f"{API}/SigningRequests/{uuid.uuid4()}/Receipt")[0] == 403, "a receipt of an unknown request")
    waiting = submit(unique_pe(), policy="release-signing")
    status, headers, body = http("GET", f"{API}/SigningRequests/{waiting}/Receipt")
    check(status == 409 and json.loads(body)["code"] == "receipt.not_finished" and headers["Retry-After"] == "1", f"{status} {body}")
    cli("cancel", waiting)
    wait_final(waiting)
    cli("receipt", waiting, "-o", receipt)
    said = json.loads(cli("audit", "check", receipt, *trust, "--json").stdout)
    check(said["facts"]["end"].startswith("STATE_CANCELED"), f"the receipt of a canceled request says {said}")
    # Without the auditor there are no receipts, and nothing else is missed.
    stop("auditor")
    late = submit(unique_pe())
    wait_final(late, expect="Completed")
    status, headers, body = http("GET", f"{API}/SigningRequests/{late}/Receipt")
    check(status == 503 and "Retry-After" in headers, f"without the auditor: {status} {body}")
    start("auditor")
    cli("receipt", late, "-o", receipt)
    cli("audit", "check", receipt, *trust)


def logcheck(log, *earlier):
    """The log read by tests/interop/logcheck, which shares no code with us."""
    return subprocess.run(["go", "run", "./logcheck", log, ENV["COUNTERSIGN_LOG_KEY"], *earlier], cwd=f"{ROOT}/tests/interop", capture_output=True, text=True, timeout=120)


if __name__ == "__main__":
    run_scenario(globals())
