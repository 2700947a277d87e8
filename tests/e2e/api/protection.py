"""Tests the protection levels of keys, a certificate's minimum approvals, and `countersign trust protect`.
SPDX-License-Identifier: Apache-2.0"""

import json
import os
import subprocess
from pathlib import Path

from api.accounts import Browser, mailed_link
from support.manual import Manual
from support.organization import Organization, trust
from world import ENV, ROOT, RUN, TMP, URL, check, cli, decide, fail, invitation, run_scenario, unique_pe, wait_until


def add_certificate(organization, slug, **fields):
    """Creates a key and its self-signed certificate through the API alone."""
    key = organization.create_key(f"{slug}-{organization.slug}")
    return organization.call("POST", "Certificates", {"slug": slug, "name": slug, "key": key["label"], "chain": key["certificate"], **fields}, expect=(201,))


def standard_organization(**fields):
    """Returns a new organization with the project "hello" and the approvers alice and bob, and its certificate "signing"."""
    organization = Organization.create()
    for slug in ("alice", "bob"):
        organization.call("POST", "Users", {"slug": slug, "name": slug, "email": f"{slug}@{organization.slug}.example", "invite": False})
    organization.create_project()
    return organization, add_certificate(organization, "signing", **fields)


def add_policy(organization, slug, expect=201, **fields):
    body = {"project": "hello", "slug": slug, "name": slug, "certificate": "signing", "quorum": 0, "submitters": ["ada"], "approvers": ["alice", "bob"], **fields}
    return organization.call("POST", "SigningPolicies", body, expect=(expect,))


def protection_of(organization, certificate):
    return organization.call("GET", f"Certificates/{certificate['id']}")["details"]["protection"]


def check_rejected(problem, field, *texts):
    """Checks that the problem is about this field alone, and that its messages contain each text."""
    check(problem["code"] == "policy.below_minimum" and list(problem["errors"]) == [field], f"expected an error for {field}: {problem}")
    for text in texts:
        check(text in " ".join(problem["errors"][field]), f"the error does not mention {text}: {problem}")


def enroll(organization, name):
    key = f"{TMP}/{organization.slug}-{name}.key"
    trust("administrator", "add", "--name", name, "--organization", organization.slug, "--key", key)
    return key


def standard_key_signs_and_unfreezes_without_keys():
    organization, certificate = standard_organization()
    shown = certificate["details"]["protection"]
    check((shown["level"], shown["minimumApprovals"], shown["administratorSignatures"], shown["hashesAllowed"], shown["enrolledAdministrators"]) == ("standard", 0, 0, True, 0), f"{shown}")
    add_policy(organization, "test-signing", hashes=True)
    for query in ("kind=key&target=signing", "kind=policy&target=hello/test-signing", "kind=project&target=hello", "kind=organization"):
        check(organization.call("GET", f"Freezes?{query}")["signaturesToThaw"] == 0, f"{query} needs signatures")
    organization.call("GET", "Freezes?kind=key&target=release", expect=(400,))  # the quickstart organization's
    organization.cli("freeze", "key", "signing", "--reason", "A test")
    organization.cli("unfreeze", "key", "signing")
    organization.wait_final(organization.submit(unique_pe()))

    release = Organization.quickstart().call("GET", "Freezes?kind=key&target=release")
    check(release["enrolledAdministrators"] >= release["signaturesToThaw"] == 2, f"the quickstart cannot unfreeze its release key: {release}")


def enforces_minimum_approvals():
    organization, certificate = standard_organization()
    path = f"Certificates/{certificate['id']}"
    policies = [add_policy(organization, "files"), add_policy(organization, "hashes", hashes=True)]
    check_rejected(organization.call("PUT", path, {"minimumApprovals": 1}, expect=(400,)), "minimumApprovals", "'hello/files'", "'hello/hashes'")
    for policy in policies:
        organization.call("PUT", f"SigningPolicies/{policy['id']}", {"quorum": 1, "assurance": "session"}, expect=(200,))
    raised = organization.call("PUT", path, {"minimumApprovals": 1}, expect=(200,))
    check(raised["minimumApprovals"] == raised["details"]["protection"]["minimumApprovals"] == 1, f"{raised}")
    check(not raised["details"]["protection"]["hashesAllowed"], "hashes are reported as allowed")
    check("quorum 0" in organization.cli("sign-hash", "ab" * 32, "--project", "hello", "--policy", "hashes", code=2).stderr, "a hash was signed")
    check_rejected(add_policy(organization, "new", 400, hashes=True), "quorum", "at least 1 approval")
    check_rejected(organization.call("PUT", f"SigningPolicies/{policies[0]['id']}", {"quorum": 0}, expect=(400,)), "quorum")
    organization.call("PUT", path, {"minimumApprovals": -1}, expect=(400,))
    hello = Organization.quickstart()
    hello.call("PUT", path, {"minimumApprovals": 0}, expect=(403,))
    release = next(c for c in hello.call("GET", "Certificates")["certificates"] if c["slug"] == "release")
    hello.call("PUT", f"Certificates/{release['id']}", {"minimumApprovals": 1}, expect=(403,), token=ENV["COUNTERSIGN_TOKEN"])

    # A file is checked as a whole, so it can raise the minimum and the policies in one step.
    file = Path(f"{TMP}/organization.yaml")
    organization.cli("config", "export", "--out", str(file))
    file.write_text(file.read_text().replace("minimum-approvals: 1", "minimum-approvals: 2"))
    refusal = organization.cli("config", "apply", str(file), code=2).stderr  # it names the first policy, and their order depends on random ids
    check("'hello/files'" in refusal or "'hello/hashes'" in refusal, f"config apply names no policy: {refusal}")
    file.write_text(file.read_text().replace("quorum: 1", "quorum: 2"))
    organization.cli("config", "apply", str(file))

    successor = add_certificate(organization, "next", minimumApprovals=3)
    later = {"successor": "next", "takesOver": "2099-01-01T00:00:00Z"}
    check_rejected(organization.call("PUT", path, later, expect=(400,)), "successor", "successor certificate 'next'", "'hello/files'")
    organization.call("PUT", f"Certificates/{successor['id']}", {"minimumApprovals": 0}, expect=(200,))
    organization.call("PUT", path, later, expect=(200,))
    check_rejected(organization.call("PUT", f"Certificates/{successor['id']}", {"minimumApprovals": 3}, expect=(400,)), "minimumApprovals", "'hello/files'")
    organization.call("PUT", path, {"takesOver": None}, expect=(200,))
    inherited = protection_of(organization, successor)
    check((inherited["minimumApprovals"], inherited["inheritedFrom"]) == (2, "signing"), f"the renewal dropped the minimum: {inherited}")
    check_rejected(add_policy(organization, "too-weak", 400, certificate="next", quorum=1), "quorum", "at least 2 approvals")
    logged = Path(f"{RUN}/logs/gateway.log").read_text()
    check('what="signing policy hashes"' in logged and 'what="signing policy too-weak"' not in logged, "the service log must list saved changes only")


def protects_a_key_as_the_manual_says():
    organization, certificate = standard_organization()
    policy = add_policy(organization, "release", hashes=True)
    organization.cli("freeze", "key", "signing", "--reason", "While it was Standard")
    organization.cli("unfreeze", "key", "signing")
    manual = Manual("docs/how-to/admin/protection.md", elsewhere=("countersign login",))  # this test has a token instead
    manual.env |= {"COUNTERSIGN_TOKEN": organization.token, "COUNTERSIGN_ORGANIZATION_ID": organization.id}
    del manual.env["COUNTERSIGN_ADMIN_KEY"]
    os.symlink(f"{RUN}/trust", f"{manual.place}/trust")

    first, second = enroll(organization, "Ada"), f"{TMP}/grace.key"
    refused = organization.cli("trust", "protect", "signing", code=2).stderr
    check("2 enrolled administrators, but the organization has 1" in refused, refused)
    trust("administrator", "add", "--name", "Grace", "--organization", "elsewhere", "--key", f"{TMP}/elsewhere.key")
    check("has 1" in organization.cli("trust", "protect", "signing", code=2).stderr, "another organization's administrator counts")
    Path(second).write_text("countersign-private-key:v1:" + os.urandom(32).hex()[:42] + "A\n")
    os.chmod(second, 0o600)
    public = next(word for word in cli("policy", "key", "--key", second).stdout.split() if word.startswith("countersign-public-key:"))
    manual.run("countersign trust administrator add", put={"acme": organization.slug, "KEY": public})
    check("does not match" in organization.cli("trust", "protect", "signing", "--spki-sha256", "ab" * 32, code=2).stderr, "a wrong digest")
    check(protection_of(organization, certificate)["level"] == "standard", "a refused command changed the registry")

    output = manual.run("countersign trust protect", put={"release": "signing"})
    for text in ("hello/release", "'quorum' to at least 1", "'assurance' to email-token", "'hashes' to false", "countersign unfreeze key signing"):
        check(text in output, f"the output lacks {text}: {output}")
    shown = protection_of(organization, certificate)
    check((shown["level"], shown["minimumApprovals"], shown["minimumAssurance"], shown["hashesAllowed"], shown["administratorSignatures"]) == ("protected", 1, "email-token", False, 1), f"{shown}")
    check_rejected(add_policy(organization, "new", 400), "quorum")
    check_rejected(add_policy(organization, "new", 400, quorum=1, assurance="session"), "assurance")
    check_rejected(add_policy(organization, "new", 400, quorum=1, hashes=True), "hashes")
    # The policy was below the minimum already, so that does not block the removal of an approver.
    check("draftId" in organization.call("PUT", f"SigningPolicies/{policy['id']}", {"approvers": ["alice"]}, expect=(202,)), "no draft")

    manual.run("countersign config export")
    file = Path(f"{manual.place}/organization.yaml")
    file.write_text(file.read_text().replace("quorum: 0", "quorum: 1").replace("assurance: none", "assurance: email-token").replace("hashes: true", "hashes: false"))
    manual.run("countersign config apply", put={"grace.key": second})
    wait_until("the old freeze takes effect again", 60, lambda: organization.call("GET", "Freezes")["freezes"][0]["frozen"])
    check("While it was Standard" in manual.run("countersign freezes"), "the list lacks the old freeze")
    manual.end()
    organization.cli("unfreeze", "key", "signing", "--key", first, code=5)
    organization.cli("unfreeze", "key", "signing", "--key", first, "--key", second)
    request = organization.submit(unique_pe(), "release")
    mail = invitation(request, f"alice@{organization.slug}.example")
    check(decide(mail.token, mail.approve)[0] in (200, 202), "the approval was rejected")
    organization.wait_final(request)
    check("No signing policy needs" in organization.cli("trust", "protect", "signing").stdout, "a signed policy is listed")

    # Without a gateway the command works from the digest, and a second run keeps the higher minimum.
    offline = [f"{ENV['COUNTERSIGN_BIN']}/countersign", "trust", "protect", "signing", "--directory", f"{RUN}/trust", "--spki-sha256", shown["spkiSha256"], "--pool", "default"]
    root = {"HOME": TMP, "COUNTERSIGN_ROOT_PASSPHRASE_FILE": ENV["COUNTERSIGN_ROOT_PASSPHRASE_FILE"]}
    for more, status, text in (([organization.id, "--quorum", "2"], 0, "quorum 2"), ([organization.id], 0, "quorum 2"), ([Organization.quickstart().id], 2, "another organization")):
        done = subprocess.run([*offline, "--organization-id", *more], env=root, capture_output=True, text=True, check=False)
        check(done.returncode == status and text in done.stdout + done.stderr, f"{more}: {done}")


def shows_protection_in_a_browser():
    organization, certificate = standard_organization(purpose="release")
    add_policy(organization, "release", quorum=1)
    cookies = {}
    for slug, role in (("cora", "certificate-administrator"), ("rita", "global-reader")):
        address, browser, password = f"{slug}@{organization.slug}.example", Browser(), "four words apart here"
        organization.call("POST", "Users", {"slug": slug, "name": slug, "email": address, "roles": [role]})
        browser.call("POST", "Accounts/Link", {"token": mailed_link(address, "You are invited"), "password": password})
        browser.sign_in(address, password)
        cookies[slug] = browser.cookie

    def run(step):
        given = {"url": URL, "pictures": f"{RUN}/pages/protection", "cookies": cookies, "page": "/certificates/signing"}
        done = subprocess.run(["node", f"{ROOT}/web/tests/protection.mjs", step], capture_output=True, text=True, timeout=280, cwd=f"{ROOT}/web", env=dict(os.environ, STORY=json.dumps(given)), check=False)
        if done.returncode != 0:
            fail(f"{done.stdout}{done.stderr}\npictures: {given['pictures']}")
        return done.stdout

    command = run("standard").split()
    enroll(organization, "Ada")
    enroll(organization, "Grace")
    check(command[:2] == ["countersign", "trust"], f"{command}")
    trust(*(word for word in command[2:] if word not in ("--directory", "trust")))
    check(protection_of(organization, certificate)["level"] == "protected", "the page's command did not protect the key")
    grace = [k["key_id"] for k in json.loads(trust("show", "--json"))["administrator_keys"] if k.get("organization_id") == organization.id][-1]
    trust("administrator", "remove", grace)
    run("protected")


if __name__ == "__main__":
    run_scenario(globals())
