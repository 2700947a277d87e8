"""Runs the commands of docs/runbooks verbatim on a private installation.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import concurrent.futures
import datetime
import json
import os
import re
import subprocess
import uuid

from support.manual import Manual, text_of
from world import (
    API,
    ENV,
    ROOT,
    RUN,
    STACK,
    apply,
    check,
    cli,
    decide,
    http,
    invitation,
    osslsigncode_accepts,
    run_scenario,
    session,
    status_of,
    submit,
    unique_pe,
    wait_final,
    wait_until,
    wait_workflow,
)

ADMIN = ENV["COUNTERSIGN_ADMIN_TOKEN"]
AN_HOUR_AGO = (datetime.datetime.now(datetime.UTC) - datetime.timedelta(hours=1)).strftime("%Y-%m-%dT%H:%M:%SZ")


def write(path, text):
    with open(path, "w", encoding="utf-8") as f:
        f.write(text)


def approved(request, who="alice"):
    mail = invitation(request, f"{who}@example.com")
    check(decide(mail.token, mail.approve)[0] in (200, 202), f"approval of {request} by {who}")


def frozen(request):
    return wait_until(f"{request} says that it is frozen", 30, lambda: status_of(request).get("frozen"))


def administrator(m, name, file):
    """Somebody with a key of their own, beside Ada."""
    public = cli("policy", "key", "--key", f"{m.place}/{file}").stdout.strip()
    cli("trust", "add", "--administrator", name, "--organization", "hello", "--public-key", public)


def a_token_was_stolen():
    m = Manual("docs/runbooks/stolen-token.md")
    name = "build-" + uuid.uuid4().hex[:6]
    old, new = {"ci/build": f"ci/{name}"}, {"build-2": f"{name}-2"}
    cli("tokens", "create", name, "--user", "ci", "-o", f"{m.place}/found.token", token=ADMIN)
    stolen = text_of(f"{m.place}/found.token").strip()
    check(f"  API token: {name}" in m.run("countersign whoami --token-file found"), "whose it is")
    theirs, approved_too = (submit(unique_pe(), "release-signing", token=stolen) for _ in range(2))
    wait_workflow(theirs, "WaitingForApproval")

    check("frozen by" in m.run("countersign freeze token", put=old), "the freeze")
    status, _, body = http("GET", f"{API}/SigningRequests", token=stolen)
    check(status == 403 and json.loads(body)["code"] == "token.frozen" and "found in a public repository" in json.loads(body)["detail"], f"{status} {body}")
    frozen(theirs)
    check("frozen by ada: found in a public repository" in m.run("countersign status", more=f" {theirs}"), "who waits reads why")
    approved(approved_too)
    check(theirs in m.run("countersign requests --submitter"), "what came with it")
    m.run("countersign cancel", put={"ID": theirs})
    wait_final(theirs, expect="Canceled")

    m.run("countersign tokens revoke", put=old)
    m.run("countersign tokens create", "countersign whoami --token-file build-2", put=new)
    check(http("GET", f"{API}/SigningRequests", token=stolen)[0] == 401, "the old one opens something")
    check(wait_final(approved_too, 90, expect="Failed")["failure"]["code"] == "keys.token_revoked", "what came with it was signed")
    wait_final(submit(unique_pe(), token=text_of(f"{m.place}/{name}-2.token").strip()), expect="Completed")

    mistaken = f"{name}-3"
    cli("tokens", "create", mistaken, "--user", "ci", "-o", f"{m.place}/3.token", token=ADMIN)
    cli("freeze", "token", f"ci/{mistaken}", "--reason", "a mistake", token=ADMIN)
    m.run("countersign thaw token", put={"ci/build": f"ci/{mistaken}"})
    check(http("GET", f"{API}/SigningRequests", token=text_of(f"{m.place}/3.token").strip())[0] == 200, "after the thaw")
    m.end()


def a_laptop_was_stolen():
    ENV["COUNTERSIGN_KEY_PASSPHRASE"] = uuid.uuid4().hex  # of the other administrators' keys
    m = Manual("docs/runbooks/stolen-laptop.md")
    administrator(m, "Alice Approver", "alice.key")
    administrator(m, "Bob Approver", "bob.key")
    signed, theirs, waits = (submit(unique_pe(), "release-signing") for _ in range(3))
    approved(signed)
    wait_final(signed, expect="Completed")
    code = invitation(waits, "alice@example.com")

    m.run("countersign freeze project")
    approved(theirs)  # by the thief
    m.run("countersign users disable")
    check(http("GET", f"{API}/SigningRequests", token=session("alice"))[0] == 401, "her token opens something")
    m.run("countersign config export")
    text = text_of(f"{m.place}/organization.yaml")
    write(f"{m.place}/organization.yaml", re.sub(r"approvers: \[alice, (.*)\]", r"approvers: [\1]\n          revokes-older: true", text))
    check("alice" in m.run("countersign config diff"), "what changes")
    m.run("countersign config apply")
    wait_until("she is not asked any more", 30, lambda: [a["name"] for a in status_of(waits)["approvals"]["asked"]] == ["Bob Approver"])
    status, answer = decide(code.token, code.approve)
    check(status == 409 and answer["code"] == "decision.superseded", f"her code: {status} {answer}")
    check(signed in m.run("countersign audit list"), "what she approved")
    check("Alice Approver" in m.run("countersign trust show"), "whether she has a key")
    m.run("countersign trust administrator remove")
    m.run("countersign freezes", "countersign thaw project")
    check(wait_final(theirs, 120, expect="Failed")["failure"]["code"] == "keys.policy_revoked", "what the thief approved")
    approved(waits, "bob")
    wait_final(waits, 90, expect="Completed")
    m.run("countersign users enable", "countersign users invite")
    apply(str)
    m.end()


def issue(m, label):
    """What the authority answers to label.csr."""
    ca = ENV["COUNTERSIGN_CERTIFICATES"]
    subprocess.run(["openssl", "x509", "-req", "-in", f"{m.place}/{label}.csr", "-CA", f"{ca}/ca.pem", "-CAkey", f"{ca}/ca.key", "-CAcreateserial", "-CAserial", f"{m.place}/serial", "-days", "30",
                    "-extfile", f"{ca}/ext", "-out", f"{m.place}/leaf.pem"], check=True, capture_output=True)
    write(f"{m.place}/{label}.pem", text_of(f"{m.place}/leaf.pem") + text_of(f"{ca}/ca.pem"))


def waiting(certificate):
    found = json.loads(http("GET", f"{API}/SigningRequests?certificateSlug={certificate}&status=WaitingForApproval", token=ADMIN)[2])
    return [r["signingRequestId"] for r in found["signingRequests"]]


def a_certificate_was_revoked():
    ENV["COUNTERSIGN_KEY_PASSPHRASE"] = uuid.uuid4().hex  # of the other administrator's key
    m = Manual("docs/runbooks/revoked-certificate.md")
    administrator(m, "Bob Approver", "bob.key")
    label = "release-" + uuid.uuid4().hex[:6]
    new = {"release-2": label}
    old_entry, new_entry = re.findall(r"```yaml\n *(.*)\n```", text_of(f"{ROOT}/{m.page}"))
    files = [submit(unique_pe(), "release-signing") for _ in range(2)]
    for r in files:
        approved(r)
        wait_final(r, expect="Completed")
    waits = submit(unique_pe(), "release-signing")
    wait_workflow(waits, "WaitingForApproval")

    m.run("countersign freeze key")
    revoked = re.search(r"revoked: .*(?=})", old_entry).group(0)
    text = re.sub(r"({slug: release, .*)}", rf"\1, {revoked}}}", text_of(f"{ROOT}/deploy/quickstart/organization.yaml"), count=1)
    write(f"{m.place}/organization.yaml", text)
    check("slug: release" in m.run("countersign config export"), "the exported configuration")
    check("revoked" in m.run("countersign config diff"), "the difference")
    m.run("countersign config apply organization.yaml")
    check(wait_final(waits, 90)["failure"]["code"] == "certificate.revoked", "what waited")

    m.run("countersign audit list --certificate")
    check(all(r in text_of(f"{m.place}/signed.csv") for r in files), "what it signed")
    key = subprocess.run(f"openssl x509 -in {ENV['COUNTERSIGN_CERTIFICATES']}/release.pem -noout -pubkey | openssl pkey -pubin -outform DER | sha256sum", shell=True, check=True, capture_output=True, text=True)
    check(files[0] in m.run("countersign audit list --key", put={"FINGERPRINT": key.stdout.split()[0]}), "what its key signed")

    m.run("countersign-keys --config signer.yaml --label=release-2 --type=rsa-4096 generate", "countersign-keys --config signer.yaml --label=release-2 csr", put=new)
    issue(m, label)
    m.run("countersign trust floor", put=new)
    text = text.replace("\n\n  projects:", f"\n    {new_entry.replace('release-2', label)}\n\n  projects:", 1).replace(revoked, f"successor: {label}, {revoked}")
    write(f"{m.place}/organization.yaml", text)
    m.run("countersign config apply organization.yaml --key")

    os.symlink(f"{RUN}/tokens/ci.token", f"{m.place}/build.token")
    again, show = (next(c for c in m.commands if c.startswith("countersign resign") and c.endswith(end)) for end in ("signed-again", "--dry-run"))
    check(f"under hello/release-signing, with certificate {label}: 1 approval, by alice" in (told := m.run(show)), told)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        job, done = pool.submit(m.run, again), set()
        while not job.done():
            for r in set(waiting(label)) - done:
                approved(r)
                done.add(r)
    check(all(f in job.result() for f in files) and len(done) == len(os.listdir(f"{m.place}/signed-again")), job.result())
    for name in os.listdir(f"{m.place}/signed-again"):
        with open(f"{m.place}/signed-again/{name}", "rb") as f:
            osslsigncode_accepts(f.read())
    check("its key may be copied" in m.run("countersign freezes"), "the old key")
    m.end()
    cli("thaw", "key", "release", "--key", f"{m.place}/ada.key", "--key", f"{m.place}/bob.key", token=ADMIN)
    apply(str)


def newest(role):
    """The id of a service's key that counts."""
    return re.findall(rf"^service +(\S+) +{role} of pool default$", cli("trust", "show").stdout, re.M)[-1]


def runbook_recovers_from_a_compromised_signer():
    ENV["COUNTERSIGN_KEY_PASSPHRASE"] = uuid.uuid4().hex  # of the other administrator's key
    m = Manual("docs/runbooks/compromised-signer.md")
    administrator(m, "Bob Approver", "bob.key")
    former = {role: newest(role) for role in ("signer", "keyd")}
    waits = submit(unique_pe(), "release-signing")
    wait_workflow(waits, "WaitingForApproval")
    m.run("countersign freeze organization")
    approved(waits)
    frozen(waits)
    check("PASS" in m.run("countersign audit verify"), "the audit")
    m.run("countersign audit list")
    for role in ("signer", "keyd"):
        m.run(f"countersign trust rotate {role}")
        m.run("countersign trust show", "countersign trust revoke", put={"KEY-ID": former[role], "2026-12-20T18:00:00Z": AN_HOUR_AGO})
    pin_file = STACK["COUNTERSIGN_PKCS11_PIN_FILE"]
    for name, pin in (("former", text_of(pin_file)), ("new", uuid.uuid4().hex[:12] + "\n")):
        write(f"{m.place}/{name}.pin", pin)
    m.env |= {"MODULE": STACK["COUNTERSIGN_PKCS11_MODULE"], "TOKEN": STACK["COUNTERSIGN_PKCS11_TOKEN"], "SOFTHSM2_CONF": STACK["SOFTHSM2_CONF"]}
    m.run("pkcs11-tool", more=f" && cp new.pin {pin_file}")
    m.run("countersign keys resume")
    m.run("countersign freeze key", "countersign thaw organization")
    check("may be copied" in m.run("countersign freezes"), "the key that stays frozen")
    wait_final(submit(unique_pe()), 90, expect="Completed")
    cli("thaw", "key", "release", "--key", f"{m.place}/ada.key", "--key", f"{m.place}/bob.key", token=ADMIN)
    check(wait_final(waits, 90, expect="Failed")["failure"]["code"] == "trust.revoked_key", "what the former signer inspected")
    m.end()


if __name__ == "__main__":
    run_scenario(globals())
