#!/usr/bin/env python3
"""Tests the pages for projects, signing policies, artifact configurations and certificates in Chromium. This file
prepares the installation, and web/tests/setup.mjs has the browser steps.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import subprocess
import uuid

from api.accounts import Browser, apply_policies, person
from browser.pages import people
from world import (
    API,
    ENV,
    ROOT,
    RUN,
    TMP,
    URL,
    check,
    cli,
    decide,
    download,
    fail,
    http,
    invitation,
    multipart,
    osslsigncode_accepts,
    run_scenario,
    unique_pe,
    wait_final,
)

ADMIN = ENV["COUNTERSIGN_ADMIN_TOKEN"]


def tell(story, who, **more):
    """Runs a story."""
    pictures = f"{RUN}/pages/{story}"
    given = {"url": URL, "pictures": pictures, "people": {name: {k: v for k, v in p.items() if k != "browser"} for name, p in who.items()}, **more}
    p = subprocess.run(["node", f"{ROOT}/web/tests/setup.mjs", story], check=False, capture_output=True, text=True, timeout=280, cwd=f"{ROOT}/web", env=dict(os.environ, STORY=json.dumps(given)))
    if p.returncode != 0:
        fail(f"{p.stdout}{p.stderr}\npictures: {pictures}")


def configured(kind, slug, project=None):
    """One entity as the API has it."""
    answer = json.loads(http("GET", f"{API}/{kind}{f'?projectSlug={project}' if project else ''}", token=ADMIN)[2])
    entity = next((e for e in next(iter(answer.values())) if e.get("slug", e.get("signingPolicySlug")) == slug), None)
    check(entity is not None, f"there is no {slug} in {kind}")
    return json.loads(http("GET", f"{API}/{kind}/{entity.get('id', entity.get('signingPolicyId'))}", token=ADMIN)[2])


def sent(project, policy):
    """A file that waits for Alice; its name and its request."""
    name = f"Hello-{uuid.uuid4().hex[:6]}-3.2.0.exe"
    body, headers = multipart([("ProjectSlug", project), ("SigningPolicySlug", policy)], [("Artifact", name, unique_pe())])
    status, _, answer = http("POST", f"{API}/SigningRequests", body, headers)
    check(status == 201, f"submit: {status} {answer}")
    return name, json.loads(answer)["signingRequestId"]


def approved(request):
    mail = invitation(request, "alice@example.com")
    check(decide(mail.token, mail.approve)[0] in (200, 202), "approval")
    wait_final(request, expect="Completed")


def certificate(name, use):
    """Issued by the trial's authority for the key test-rsa: a file as an authority sends it, in DER."""
    d = ENV["COUNTERSIGN_CERTIFICATES"]
    with open(f"{TMP}/{name}.ext", "w") as f:
        f.write(f"extendedKeyUsage=critical,{use}\nkeyUsage=critical,digitalSignature\nbasicConstraints=critical,CA:false\nsubjectKeyIdentifier=hash\nauthorityKeyIdentifier=keyid\n")
    subprocess.run(["openssl", "x509", "-req", "-in", f"{d}/test-rsa.csr", "-CA", f"{d}/ca.pem", "-CAkey", f"{d}/ca.key", "-set_serial", f"0x{uuid.uuid4().hex[:16]}", "-days", "50", "-extfile", f"{TMP}/{name}.ext", "-out", f"{TMP}/{name}.pem"],
                   check=True, capture_output=True)
    return f"{TMP}/{name}.pem"


def chain(name, leaf):
    """All of it in one .p7b of DER."""
    subprocess.run(["openssl", "crl2pkcs7", "-nocrl", "-certfile", leaf, "-certfile", f"{ENV['COUNTERSIGN_CERTIFICATES']}/ca.pem", "-outform", "DER", "-out", f"{TMP}/{name}.p7b"], check=True, capture_output=True)
    return f"{TMP}/{name}.p7b"


def sets_up_a_project_in_a_browser_and_signs():
    """A project, what its files contain, a signing policy: made in a browser; then a file that is sent, approved by mail and signed by them."""
    project = f"tool-{uuid.uuid4().hex[:6]}"
    who = people("ada")
    tell("sets_up_a_project", who, project=project)
    check(configured("SigningPolicies", "release", project)["approvers"] == ["alice"], "the approvers")
    name, request = sent(project, "release")
    approved(request)
    osslsigncode_accepts(download(request))
    tell("sees_what_was_signed", who, project=project, files=[name])


def creates_a_policy_without_listing_users():
    """A certificate administrator makes a signing policy, and may not list people."""
    policy, petra = f"by-petra-{uuid.uuid4().hex[:6]}", Browser()
    _, address, _ = person(["certificate-administrator"])
    petra.sign_in(address)
    tell("names_people", {"petra": {"address": address, "cookie": petra.cookie}}, policy=policy)
    check(configured("SigningPolicies", policy)["approvers"] == ["alice"], "the approvers")


def trusts_a_build_in_a_browser():
    """A trust rule and a build system are set up on the policy's page; a request's page says who vouches for its origin."""
    policy, rule = f"trusting-{uuid.uuid4().hex[:6]}", "user=ci issuer=https://ci.example repository=acme/hello branch=main"
    apply_policies(f"slug: {policy}, name: {policy}, certificate: test-rsa, quorum: 0, submitters: [ci]")
    who = people("ada")
    tell("trusts_a_build", who, policy=policy, name=rule)
    now = configured("SigningPolicies", policy)
    check((now["trustedBuilds"], now["buildSystems"]) == ([rule], ["ci"]), f"{now}")
    check(rule in cli("config", "export", token=ADMIN).stdout, "the rule is in the exported configuration")
    fields = [("ProjectSlug", "hello"), ("SigningPolicySlug", policy), ("Description", "Trust me"), ("Origin.RepositoryData.Url", "https://git.example/acme/hello"),
              ("Origin.RepositoryData.BranchName", "main"), ("Origin.RepositoryData.CommitId", "9f86d081884c")]
    status, _, body = http("POST", f"{API}/SigningRequests", *multipart(fields, [("Artifact", "a.exe", unique_pe())]), token=f"{ENV['COUNTERSIGN_TOKEN']}:{ENV['COUNTERSIGN_TOKEN']}")
    check(status == 201, f"{status} {body}")
    tell("sees_who_vouches", who, link=wait_final(json.loads(body)["signingRequestId"], expect="Completed")["webLink"])


def preserves_concurrent_policy_edits():
    """Two windows with the same signing policy: the second one hears of the first, and loses nothing."""
    policy = f"two-{uuid.uuid4().hex[:6]}"
    apply_policies(f"slug: {policy}, name: {policy}, certificate: test-rsa, quorum: 1, approvers: [alice, bob], submitters: [ci]")
    approved(sent("hello", policy)[1])
    tell("changes_in_two_windows", people("ada"), policy=policy)
    now = configured("SigningPolicies", policy)
    check(now["approvers"] == ["alice", "bob", "carol"] and now["quorum"] == 2, f"{now}")


def waits_for_administrators():
    """What a protected key signs changes only with an administrator's signature: the page says so, and nothing is in force before."""
    before, policy = configured("SigningPolicies", "release-signing"), f"hotfix-{uuid.uuid4().hex[:6]}"
    tell("prepares_a_draft", people("ada"), policy=policy)
    check(configured("SigningPolicies", "release-signing") == before, "it is in force without a signature")
    drafts = json.loads(http("GET", f"{API}/Drafts", token=ADMIN)[2])["drafts"]
    check([e["slug"] for d in drafts for e in d["entities"]] == [policy], f"one was discarded, one waits: {drafts}")
    cli("policy", "sign", "--draft", drafts[0]["draftId"], "--yes", token=ADMIN)
    check(configured("SigningPolicies", policy)["approvers"] == ["alice"], "what an administrator signed")


def rejects_a_web_server_certificate():
    """A certificate for web servers is refused at its field; the right one, as a .p7b of DER, is taken."""
    name = f"new-{uuid.uuid4().hex[:6]}"
    tell("brings_a_certificate", people("ada"), name=name, files=[certificate("web", "serverAuth"), chain("code", certificate("code", "codeSigning"))])
    check(configured("Certificates", name)["purpose"] == "test", "the certificate")


def setup_pages_are_accessible():
    """Each page in a phone's width and a desk's, light and dark, without anything that axe knows to be wrong."""
    tell("setup_pages_are_accessible", people("ada"))


def setup_pages_are_accessible_to_submitters():
    """The same for somebody who only sends files."""
    tell("setup_pages_are_accessible", people("dora"))


if __name__ == "__main__":
    run_scenario(globals())
