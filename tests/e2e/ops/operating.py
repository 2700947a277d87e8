#!/usr/bin/env python3
"""Runs the commands of the operator's pages of the manual on a private installation.
SPDX-License-Identifier: Apache-2.0"""
import datetime
import json
import os
import re
import subprocess
import uuid

from support.manual import Manual, text_of
from world import API, ENV, ROOT, STACK, TMP, apply, check, cli, decide, download, http, invitation, osslsigncode_accepts, run_scenario, submit, unique_pe, wait_final, wait_until

# What no test of this installation can have, and who tries it.
ELSEWHERE = {
    "countersign setup --single-host site.yaml": "it creates an installation: tests/contract/setup/installs.py",
    "countersign setup init site.yaml --directory countersign-setup": "the same",
    "countersign setup servers --config countersign-setup/bundles/operator/operator.yaml": "the same",
    "countersign setup install bundles/gateway bundles/scheduler bundles/notifier bundles/auditor bundles/operator": "the same",
    "countersign setup install bundles/signer-default bundles/keyd-default": "the same",
    "countersign setup organization site.yaml": "the same",
    "countersign setup servers --print --only mariadb > countersign.sql": "the same",
    "countersign setup servers --print --only kafka > countersign-kafka.sh": "the same",
    "countersign-migrate --config /etc/countersign/operator.yaml status": "the same",
    "export COUNTERSIGN_TRUST_DIRECTORY=/var/lib/countersign-setup/trust": "this installation's environment sets it",
    "countersign-topics --kafka.bootstrap=... acl apply": "its brokers have no authorizer: tests/attack/transport.py",
    "countersign-topics acl check": "the same",
    "sudo countersign doctor": "it reads /etc/countersign: doctor.py and tests/packages/tutorial.py",
    "countersign-gateway --config /etc/countersign/gateway.yaml doctor": "the same",
    "countersign unfreeze": "an alias of thaw: tests/contract/cli/usage.py",
    "countersign-topics --add_partitions=true ... apply": "it changes the installation for good: topics.py",
}
MORE_PAGES = [f"docs/how-to/{page}.md" for page in ("operate/tls", "operate/monitoring", "operate/freeze", "operate/troubleshooting", "admin/single-sign-on")]


def begins(m):
    """From nothing to the first administrator's token."""
    slug = "acme-" + uuid.uuid4().hex[:6]
    root = {"--mariadb.host=...": f"--mariadb.socket={STACK['STACK_MARIADB_SOCKET']} --mariadb.user=root"}
    check("six service keys" in m.run("countersign trust init"), "trust init")
    kafka = f"--kafka.bootstrap={ENV['COUNTERSIGN_KAFKA']}"
    m.run("countersign-topics --kafka.bootstrap=... apply", put={"--kafka.bootstrap=...": kafka})
    m.run("countersign-topics check", more=f" --topics.file=deploy/kafka/topics.yaml {kafka}")
    for command in ("create", "up", "grants"):
        m.run(f"countersign-migrate --mariadb.host=... {command}", put=root)
    m.run("countersign-gateway --config gateway.yaml --organization", put={"acme": slug})
    check(text_of(f"{m.place}/admin.token").startswith("cst_"), "the first administrator's token")
    for name in ("MicrosoftRootCertificateAuthority2010.cer", "our-own-root.pem"):
        os.symlink(ENV["COUNTERSIGN_CA_FILE"], f"{m.place}/{name}")
    m.run("mkdir -p /etc/countersign/roots", "ln -s", "cp ~/Micro", put={"/etc/countersign/roots": f"{m.place}/roots", "~/": f"{m.place}/"})
    check(len(os.listdir(f"{m.place}/roots")) == 3, "the folder of trusted roots")


def looks_after(m):
    """What an operator does on any day."""
    r = submit(unique_pe(), "release-signing")
    first = invitation(r, "alice@example.com")
    m.run("countersign requests resend", put={"ID": r})
    invitation(r, "alice@example.com", newer_than=1)
    check("WaitingForApproval" in m.run("countersign status", put={"ID": r}), "status")
    check(decide(first.token, first.approve)[0] in (200, 202), "approval")
    wait_final(r, expect="Completed")
    m.run("countersign keys resume", put={"POOL": "default"})
    check("will try the PIN again" in m.run("countersign-keys --config signer.yaml resume"), "resume beside the signer")
    daemon = ENV["COUNTERSIGN_METRICS"].split()[0]
    check(daemon in m.run("countersign top --target", more=" --once", put={"HOST:PORT...": daemon}), "top")
    m.run("countersign-gateway --config gateway.yaml purge")
    m.run("countersign quarantine list")
    check(r in m.run("countersign events tail", more=f" --from-beginning --until-end --request {r}"), "events")


def lets_people_in(m):
    """The key that their accounts are sealed with, and links for them."""
    m.run("(umask 077 && openssl rand", put={"/etc/countersign/trust/": ""})
    check(re.fullmatch("[0-9a-f]{64}\n", text_of(f"{m.place}/accounts.key")), "the key of the accounts")
    m.run("countersign users invite ada")
    m.run("countersign users invite SLUG", put={"SLUG": "bob"})
    check("/account#" in m.run("countersign-gateway --config /etc/countersign/gateway.yaml --user ada", more=" --organization hello", put={"/etc/countersign/": ""}), "a link without a mail")


def comes_and_goes(m):
    """Keys of services and people."""
    check("registry version" in m.run("countersign trust show"), "trust show")
    m.run("countersign trust rotate gateway")
    cli("trust", "add", "--role", "signer", "--pool", "elsewhere", "--key", f"{TMP}/elsewhere.key")
    stolen = re.findall(r"^service +(\S+) +signer of pool elsewhere$", cli("trust", "show").stdout, re.M)[-1]
    an_hour_ago = datetime.datetime.now(datetime.UTC) - datetime.timedelta(hours=1)
    m.run("countersign trust revoke", put={"KEY-ID": stolen, "2026-01-31T08:00:00Z": an_hour_ago.strftime("%Y-%m-%dT%H:%M:%SZ")})
    for who in ("former", "grace"):  # the second key is the one that signs from here on
        public = cli("policy", "key", "--key", f"{m.place}/{who}.key").stdout.strip()
        m.run("countersign trust add --administrator", put={"acme": "hello", "countersign-public-key:v1:...": public})
        if who == "former":
            m.run("countersign trust administrator remove")


def gets_a_new_key(m):
    """A key in the token, its certificate, its floor; a policy that two administrators sign; and a file that is signed with it."""
    label, certificates = "release-" + uuid.uuid4().hex[:6], ENV["COUNTERSIGN_CERTIFICATES"]
    new = {"release-2": label}
    for command in ("generate", "csr"):
        m.run(f"countersign-keys --config /etc/countersign/keyd-default.yaml --label=release-2 {command}", put=new | {"/etc/countersign/keyd-default": "signer"})
    subprocess.run(["openssl", "x509", "-req", "-in", f"{m.place}/{label}.csr", "-CA", f"{certificates}/ca.pem", "-CAkey", f"{certificates}/ca.key", "-CAcreateserial", "-CAserial", f"{TMP}/serial",
                    "-days", "30", "-extfile", f"{certificates}/ext", "-out", f"{m.place}/leaf.pem"], check=True, capture_output=True)
    with open(f"{m.place}/{label}.pem", "w", encoding="utf-8") as f:
        f.write(text_of(f"{m.place}/leaf.pem") + text_of(f"{certificates}/ca.pem"))
    trust = {"/var/lib/countersign-setup/trust": ENV["COUNTERSIGN_TRUST_DIRECTORY"], "root.key": f"{ENV['COUNTERSIGN_TRUST_DIRECTORY']}/root.key"}
    check("1 administrator signatures" in m.run("countersign trust floor --certificate", put=new | trust), "the floor")
    text = text_of(f"{ROOT}/deploy/quickstart/organization.yaml")
    text = text.replace("  projects:\n", f"    - {{slug: {label}, name: New, pool: default, key: {label}, chain: {label}.pem, purpose: release}}\n\n  projects:\n", 1)
    text += f"        - {{slug: {label}, name: New, certificate: {label}, quorum: 1, approvers: [alice], submitters: [ci]}}\n"
    with open(f"{m.place}/organization.yaml", "w", encoding="utf-8") as f:
        f.write(text)
    m.run("countersign config apply organization.yaml")
    check(label in m.run("countersign policy sign CHANGES.json", more=" --yes", put={"'pkcs11:token=grace;object=policy'": "grace.key"}), "what is signed is shown")
    m.run("countersign config submit")
    admin = ENV["COUNTERSIGN_ADMIN_TOKEN"]
    policy = next(p for p in json.loads(http("GET", f"{API}/SigningPolicies", token=admin)[2])["signingPolicies"] if p["signingPolicySlug"] == label)
    status, _, body = http("PUT", f"{API}/SigningPolicies/{policy['signingPolicyId']}", json.dumps({"name": "Newer"}).encode(), {"Content-Type": "application/json"}, token=admin)
    check(status == 202 and json.loads(body)["draftId"] in m.run("countersign policy drafts"), f"a draft: {status} {body}")
    check("Newer" in m.run("countersign policy sign --draft", more=" --yes", put={"ID": json.loads(body)["draftId"]}), "what a draft changes is shown")
    r = submit(unique_pe(), label)
    alice = invitation(r, "alice@example.com")
    check(decide(alice.token, alice.approve)[0] in (200, 202), "approval")
    wait_final(r, 90, expect="Completed")
    osslsigncode_accepts(download(r))


def freezes(m):
    keys = {"bob.key": "grace.key"}
    m.run("countersign freeze policy")
    check("laptop stolen" in m.run("countersign freezes"), "the list of freezes")
    m.run("countersign thaw policy")
    admin = ENV["COUNTERSIGN_ADMIN_TOKEN"]
    cli("freeze", "key", "release", "--reason", "a test", token=admin)
    m.run("countersign thaw key release", put=keys)
    cli("freeze", "key", "release", "--reason", "another one", token=admin)
    cli("thaw", "key", "release", "--export", f"{m.place}/thaw.json", token=admin)
    for key in ("ada.key", "grace.key"):
        m.run("countersign thaw sign", put={"FILE": "thaw.json", "KEY": key})
    m.run("countersign thaw submit", put={"FILE": "thaw.json"})
    check("another one" not in re.sub(r"(?m)^.*thawed.*$", "", m.run("countersign freezes")), "it is still frozen")


def works_as_the_manual_says():
    ENV["COUNTERSIGN_KEY_PASSPHRASE"] = uuid.uuid4().hex  # of Grace's key
    m = Manual("docs/how-to/operate/operators.md", ELSEWHERE, MORE_PAGES)
    begins(m)
    looks_after(m)
    lets_people_in(m)
    comes_and_goes(m)
    gets_a_new_key(m)
    freezes(m)
    apply(str)
    m.end()
    wait_until("audit verify", 90, lambda: cli("audit", "verify", code=None).returncode == 0)


if __name__ == "__main__":
    run_scenario(globals())
