#!/usr/bin/env python3
"""Tests signing policies that administrators sign with their own keys.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import base64
import json
import os
import pathlib
import re
import socket
import subprocess
import uuid

from world import (
    ENV,
    ROOT,
    RUN,
    STACK,
    TMP,
    check,
    cli,
    decide,
    download,
    http,
    invitation,
    osslsigncode_accepts,
    run_scenario,
    status_of,
    submit,
    unique_pe,
    wait_final,
    wait_until,
)


def guarded_gateway(guard):
    """A second gateway that has lost one guard, as a compromised one would have: (process, its URL)."""
    port = socket.socket()
    port.bind(("127.0.0.1", 0))
    n = port.getsockname()[1]
    port.close()
    config = f"{TMP}/rogue.yaml"
    with open(config, "w") as f:
        text = pathlib.Path(f"{RUN}/config/gateway.yaml").read_text()
        f.write(re.sub(r"^health.listen: .*$", "health.listen: 127.0.0.1:0", re.sub(r"^listen: .*$", f"listen: 127.0.0.1:{n}", text, flags=re.M), flags=re.M))
    with open(f"{TMP}/rogue.log", "w") as log:
        p = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", config], stderr=log, stdout=log, env=dict(os.environ, CS_GUARD_OFF=guard))
    wait_until("the other gateway answers", 40, lambda: answers(n))
    return p, f"http://127.0.0.1:{n}"


def answers(port):
    try:
        return http("GET", f"http://127.0.0.1:{port}/api/healthz", token=None)[0] < 500
    except OSError:
        return False


GUARDED = f"guarded-{uuid.uuid4().hex[:8]}"  # a policy of its own, so that the scenario can run twice


def policy_change(quorum, path, *more, key=None, code=0, url=None):
    """The quickstart's organisation with another quorum of guarded-signing, applied or exported."""
    text = pathlib.Path(f"{ROOT}/deploy/quickstart/organization.yaml").read_text()
    text = text.replace("key: release, chain: \"${COUNTERSIGN_CERTIFICATES}/release.pem\", purpose: release}", "key: release, chain: \"${COUNTERSIGN_CERTIFICATES}/release.pem\", purpose: release}\n"
                        "    - {slug: guarded, name: Guarded, pool: default, key: guarded, chain: \"${COUNTERSIGN_CERTIFICATES}/guarded.pem\", purpose: release}")
    text = text.rstrip() + f"\n        - {{slug: {GUARDED}, name: Guarded signing, certificate: guarded, quorum: {quorum}, approvers: [alice, bob], submitters: [ci]}}\n"
    with open(path, "w") as f:
        f.write(text)
    flags = ["--tokens-directory", f"{RUN}/tokens", *(["--key", key] if key else []), *(["--url", url] if url else [])]
    return cli("config", "apply", path, *flags, *more, token=ENV["COUNTERSIGN_ADMIN_TOKEN"], code=code)


def guarded_certificate():
    """A key in the token whose floor asks for two administrators, and a software-held CA's certificate for it."""
    certificates = ENV["COUNTERSIGN_CERTIFICATES"]
    if not os.path.exists(f"{certificates}/guarded.pem"):
        keys = [f"{ENV['COUNTERSIGN_BIN']}/countersign-keys"]
        env = dict(STACK, SOFTHSM2_CONF=f"{RUN}/stack/softhsm2.conf")
        subprocess.run([*keys, "generate", "--label=guarded", "--type=rsa-3072"], check=True, capture_output=True, env=env)
        subprocess.run([*keys, "csr", "--label=guarded", "--subject=CN=Guarded,O=Hello Software,C=AT", f"--out={certificates}/guarded.csr"], check=True, capture_output=True, env=env)
        subprocess.run(["openssl", "x509", "-req", "-in", f"{certificates}/guarded.csr", "-CA", f"{certificates}/ca.pem", "-CAkey", f"{certificates}/ca.key", "-CAcreateserial", "-days", "30",
                        "-extfile", f"{certificates}/ext", "-out", f"{certificates}/guarded.leaf.pem"], check=True, capture_output=True)
        chain = "".join(pathlib.Path(certificates, pem).read_text() for pem in ("guarded.leaf.pem", "ca.pem"))
        pathlib.Path(f"{certificates}/guarded.pem").write_text(chain)
    cli("trust", "floor", "--certificate", f"{certificates}/guarded.pem", "--organization", "hello", "--quorum", "1", "--assurance", "email-token", "--administrator-signatures", "2")


def second_administrator():
    """The file of her key."""
    grace = f"{RUN}/trust/grace.key"
    if not os.path.exists(grace):
        public = cli("policy", "key", "--key", grace).stdout.strip() if os.environ.get("COUNTERSIGN_KEY_PASSPHRASE") else None
        cli("trust", "add", "--administrator", "Grace Administrator", "--organization", "hello", *(["--public-key", public] if public else ["--key", grace]))
    return grace


def scheduler_says_since(at, *words):
    with open(f"{RUN}/logs/scheduler.log", encoding="utf-8", errors="replace") as log:
        said = log.read()[at:]
    check("event=policy.not_binding" in said and all(w in said for w in words), f"the scheduler does not say why: {said[-1500:]}")


def policy_takes_effect_with_two_administrator_signatures():
    """The key's floor asks for two administrators: one signature is refused with the reason, two bind; what a compromised gateway writes anyway does not."""
    guarded_certificate()
    grace = second_administrator()
    yaml, changes = f"{TMP}/guarded.yaml", f"{TMP}/changes.json"
    p = policy_change(1, yaml, code=2)
    for word in (GUARDED, "requires 2 administrator signatures", "it has 1 (Ada Administrator)", "countersign policy sign"):
        check(word in p.stderr, f"the refusal does not say {word!r}: {p.stderr}")
    policy_change(1, yaml, "--export", changes)
    p = cli("config", "submit", changes, token=ENV["COUNTERSIGN_ADMIN_TOKEN"], code=2)
    check("it has 1 (Ada Administrator)" in p.stderr, p.stderr)
    cli("policy", "sign", changes, "--yes", token=ENV["COUNTERSIGN_ADMIN_TOKEN"])  # the same administrator once more
    p = cli("config", "submit", changes, token=ENV["COUNTERSIGN_ADMIN_TOKEN"], code=2)
    check("it has 1 (Ada Administrator)" in p.stderr, p.stderr)
    p = cli("policy", "sign", changes, "--key", grace, token=ENV["COUNTERSIGN_ADMIN_TOKEN"], code=2)
    check("--yes" in p.stderr, "signed without a word from anybody")
    shown = cli("policy", "sign", changes, "--key", grace, "--yes", token=ENV["COUNTERSIGN_ADMIN_TOKEN"]).stdout
    for word in (GUARDED, "quorum", "alice <alice@example.com>, bob <bob@example.com>", "guarded"):
        check(word in shown, f"not shown before signing: {word!r}\n{shown}")
    cli("config", "submit", changes, token=ENV["COUNTERSIGN_ADMIN_TOKEN"])
    r = submit(unique_pe(), GUARDED)
    alice = invitation(r, "alice@example.com")
    check(decide(alice.token, alice.approve)[0] == 200, "approval")
    wait_final(r, 90, expect="Completed")
    osslsigncode_accepts(download(r))

    # A gateway that lost its guard takes a revision that asks nobody. The scheduler keeps the one that binds.
    at = os.path.getsize(f"{RUN}/logs/scheduler.log")
    p, url = guarded_gateway("gateway-policy-signatures")
    try:
        policy_change(2, yaml, url=url)
    finally:
        p.terminate()
        check(p.wait(40) == 0, "the other gateway did not drain")
    r = submit(unique_pe(), GUARDED)
    alice = invitation(r, "alice@example.com")
    check(status_of(r)["approvals"]["required"] == 1, "a revision with one administrator's signature is in force")
    check(decide(alice.token, alice.approve)[0] == 200, "approval under the revision that binds")
    wait_final(r, 90, expect="Completed")
    scheduler_says_since(at, "it has 1 (Ada Administrator)")

    # The gateway has that very body already; both sign it anew, and it is in force at once.
    policy_change(2, yaml, "--export", changes, "--renew-policies")
    shown = cli("policy", "sign", changes, "--key", grace, "--yes", token=ENV["COUNTERSIGN_ADMIN_TOKEN"]).stdout
    check(re.search(r"^\* revision +\d+  ->  \d+$", shown, re.M), f"old and new are not shown\n{shown}")
    cli("config", "submit", changes, token=ENV["COUNTERSIGN_ADMIN_TOKEN"])
    r = submit(unique_pe(), GUARDED)
    invitation(r, "alice@example.com")
    check(status_of(r)["approvals"]["required"] == 2, "what two administrators signed is not in force")
    cli("cancel", r)
    wait_until("audit verify passes", 90, lambda: cli("audit", "verify", code=None).returncode == 0)


def change_bytes(path, to, field):
    """The same changes with another hash in the policy's body: 'field' is what stands before its 32 bytes."""
    with open(path) as f:
        file = json.load(f)
    for c in file["changes"]:
        body = bytearray(base64.b64decode(c["body"]))
        if GUARDED.encode() in body:
            body[body.index(field) + len(field)] ^= 1
            c.update(body=base64.b64encode(body).decode(), signatures=[])
    with open(to, "w") as f:
        json.dump(file, f)
    return to


def policy_signatures_cover_the_reviewed_revision():
    """Whoever signs is shown what changes; what was signed over another revision than there is changes nothing, whoever writes it."""
    guarded_certificate()
    grace = second_administrator()
    admin = ENV["COUNTERSIGN_ADMIN_TOKEN"]
    yaml, other, changes = f"{TMP}/guarded.yaml", f"{TMP}/other.yaml", f"{TMP}/changes.json"

    def sign(path, *more, code=0):
        return cli("policy", "sign", path, "--key", grace, "--yes", *more, token=admin, code=code)

    policy_change(1, other, "--export", changes)
    sign(changes)
    cli("config", "submit", changes, token=admin)
    policy_change(2, yaml, "--export", changes)
    p = sign(changes, "--same-as", other, code=None)
    check(p.returncode != 0 and f"defines signing policy '{GUARDED}' differently: quorum" in p.stderr, f"not one's own file: {p.stderr}")
    shown = sign(changes, "--same-as", yaml).stdout
    for word in ("* quorum", "1  ->  2", "guarded: C=AT,O=Hello Software,CN=Guarded, issued by ", "not_after_ms"):
        check(word in shown, f"not shown before signing: {word!r}\n{shown}")
    p = sign(change_bytes(changes, f"{TMP}/certificate.json", b"\x42\x20"), code=None)
    check(p.returncode != 0 and "would sign with a different one" in p.stderr, f"another certificate than it names: {p.stderr}")

    misplaced = change_bytes(changes, f"{TMP}/misplaced.json", b"\xc2\x01\x20")
    p = sign(misplaced, code=None)
    check(p.returncode != 0 and "is not based on the current revision" in p.stderr, f"signed over another revision: {p.stderr}")
    sign(misplaced, "--offline")
    cli("policy", "sign", misplaced, "--offline", "--yes", token=admin)
    p = cli("config", "submit", misplaced, token=admin, code=None)
    check(p.returncode != 0 and "is not based on the current revision" in p.stderr, f"the gateway takes it: {p.stderr}")
    at = os.path.getsize(f"{RUN}/logs/scheduler.log")
    rogue, url = guarded_gateway("gateway-policy-succession")
    try:
        cli("config", "submit", misplaced, "--url", url, token=admin)
    finally:
        rogue.terminate()
        check(rogue.wait(40) == 0, "the other gateway did not drain")
    r = submit(unique_pe(), GUARDED)
    alice = invitation(r, "alice@example.com")
    check(status_of(r)["approvals"]["required"] == 1, "what was signed over another revision is in force")
    check(decide(alice.token, alice.approve)[0] == 200, "approval under the revision that binds")
    wait_final(r, 90, expect="Completed")
    scheduler_says_since(at, "is not based on the previous revision")


def excludes_disabled_approvers():
    """A code needs no log-in: it counts no more once its owner was disabled, and nobody asks such a one."""
    admin = ENV["COUNTERSIGN_ADMIN_TOKEN"]
    r = submit(unique_pe(), "release-signing")
    alice = invitation(r, "alice@example.com")
    cli("users", "disable", "alice", token=admin)
    try:
        status, body = decide(alice.token, alice.approve)
        check((status, body["code"]) == (403, "decision.not_an_approver"), f"her code: {status} {body}")
        later = submit(unique_pe(), "release-signing")
        bob = invitation(later, "bob@example.com")
        asked = [a["name"] for a in status_of(later)["approvals"]["asked"]]
        check(asked and not any("alice" in name.lower() for name in asked), f"asked: {asked}")
        check(decide(bob.token, bob.approve)[0] in (200, 202), "his code")
        wait_final(later, expect="Completed")
    finally:
        cli("users", "enable", "alice", token=admin)
    check(decide(alice.token, alice.approve)[0] in (200, 202), "enabled again, she decides")
    wait_final(r, expect="Completed")

if __name__ == "__main__":
    run_scenario(globals())
