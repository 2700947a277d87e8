#!/usr/bin/env python3
"""Tests the dashboard, its set-up checklist and search, in a new organization. web/tests/dashboard.mjs has the browser steps.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import hashlib
import json
import os
import subprocess
import tempfile
import urllib.parse
import uuid

from api.accounts import PASSWORD, Browser, mailed_link
from support.organization import Organization
from world import ROOT, RUN, URL, check, multipart, run_scenario, unique_pe, wait_until


def add_user(org, slug, **fields):
    """Creates a user and returns their id and an API token."""
    if not fields.get("isCi"):
        fields["email"] = f"{slug}@{org.slug}.example"
    user = org.call("POST", "Users", {"slug": slug, "name": slug.title(), **fields})["userId"]
    return user, org.call("POST", "Tokens", {"name": "test", "userId": user})["token"]


def submit(org, policy, name, description="", content=None, token=None):
    body, headers = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", policy), ("Description", description)], [("Artifact", name, content or unique_pe())])
    return org.call("POST", "SigningRequests", body, headers=headers, token=token)["signingRequestId"]


def decide(org, request, verb, token):
    wait_until("the approver is asked", 120, lambda: org.call("GET", f"SigningRequests/{request}").get("approvals", {}).get("asked"))
    org.call("POST", f"SigningRequests/{request}/{verb}", {"comment": "Reviewed"}, token=token)


def outcomes(org, token=None):
    days = org.call("GET", "Dashboard", token=token)["statistics"]["days"]
    return [sum(day[outcome] for day in days) for outcome in ("completed", "failed", "denied", "canceled")]


def search(org, text, token=None):
    return {row["signingRequestId"] for row in org.call("GET", f"SigningRequests?q={urllib.parse.quote(text)}", token=token)["signingRequests"]}


def add_release_policy(org):
    """Adds the policy "release" with the approver Alice, and returns her API token."""
    _, alice = add_user(org, "alice")
    org.create_policy("release", "signing", quorum=1, approvers=["alice"], assurance="session")
    return alice


def add_expiring_certificate(org, key):
    """Adds the certificate "old" for the key. It expires in 20 days."""
    with tempfile.TemporaryDirectory() as directory:
        def openssl(arguments, given=None):
            return subprocess.run(["openssl", *arguments.split()], cwd=directory, input=given, capture_output=True, text=True, check=True).stdout
        openssl("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=CA -keyout ca.key -out ca.pem")
        openssl("x509 -pubkey -noout -out public.pem", key["certificate"])
        chain = openssl("x509 -new -subj /CN=Old -force_pubkey public.pem -CA ca.pem -CAkey ca.key -days 20 -extfile /dev/stdin", "extendedKeyUsage=codeSigning\n")
        chain += openssl("x509 -in ca.pem")
    org.call("POST", "Certificates", {"slug": "old", "name": "Old release", "key": key["label"], "chain": chain, "purpose": "test"})


def shows_figures_and_finds_requests():
    """The checklist follows the real state. Figures and search results cover only what the caller may read."""
    org = Organization.create()

    def done():
        return {step for step, complete in org.call("GET", "Dashboard")["setup"].items() if complete}
    check(done() == set(), f"an empty organization has completed {done()}")
    add_expiring_certificate(org, org.set_up_signing())
    check(done() == {"certificate", "project", "signingPolicy"}, done())
    check([c["certificateSlug"] for c in org.call("GET", "Dashboard")["expiringCertificates"]] == ["old"], "wrong expiring certificates")
    alice = add_release_policy(org)
    _, stranger = add_user(org, "sam")
    _, build = add_user(org, "ci", isCi=True, responsible="ada")
    check(done() == {"certificate", "project", "signingPolicy", "users"}, f"a CI user that may not submit completes a step: {done()}")
    org.create_policy("nightly", "signing", submitters=["ci"])

    content = unique_pe()
    signed = submit(org, "nightly", "WinEyes.exe", "Fixes the printing", content, build)
    failed = submit(org, "test-signing", "broken.exe", content=b"MZ no program")
    approved, denied, pending = (submit(org, "release", f"eyes-{n}.exe") for n in range(3))
    decide(org, approved, "Approve", alice)
    decide(org, denied, "Deny", alice)
    wait_until("the dashboard counts four finished requests", 120, lambda: outcomes(org) == [2, 1, 1, 0])
    wait_until("one request is pending", 120, lambda: org.call("GET", "Dashboard")["pendingApprovals"] == 1)
    check(len(done()) == 6, done())
    figures = org.call("GET", "Dashboard?days=7")["statistics"]
    check(len(figures["days"]) == 7 and figures["complete"] and figures["timeToApproval"]["requests"] == 1, figures)
    check(figures["certificates"] == [{"certificateSlug": "signing", "certificateName": "Signing", "completed": 2}], figures)
    org.call("GET", "Dashboard?days=0", expect=(400,))

    check(outcomes(org, alice) == [1, 0, 1, 0], f"an approver's figures: {outcomes(org, alice)}")
    check(org.call("GET", "Dashboard", token=stranger) == {"pendingApprovals": 0, "expiringCertificates": []}, "a user without a role gets figures")
    restricted = org.call("POST", "Tokens", {"name": "restricted", "policies": ["hello/test-signing"]})["token"]
    check(outcomes(org, restricted) == [0, 1, 0, 0] and "setup" not in org.call("GET", "Dashboard", token=restricted), "a restricted token gets other policies' figures")
    org.call("GET", "Dashboard", token=Organization.quickstart().token, expect=(403,))

    wait_until("search finds all four names", 120, lambda: search(org, "eyes") == {signed, approved, denied, pending})
    for text in ("NEYES.ex", "printing eyes", signed, signed[:13], hashlib.sha256(content).hexdigest().upper()):
        check(search(org, text) == {signed}, f"{text} finds {search(org, text)}")
        check(search(org, text, alice) == search(org, text, stranger) == set(), f"{text} finds a request that the caller may not read")
    check(search(org, "broken") == {failed} and search(org, uuid.uuid4().hex) == set(), "wrong results")
    check(signed not in search(Organization.quickstart(), signed), "another organization finds the request")
    org.call("GET", "SigningRequests?q=%20", expect=(400,))
    org.call("POST", f"SigningRequests/{pending}/Cancel", {})


def browse(scenario, cookie, **inputs):
    given = {"url": URL, "pictures": f"{RUN}/pages/dashboard", "cookie": cookie, **inputs}
    done = subprocess.run(["node", f"{ROOT}/web/tests/dashboard.mjs", scenario], capture_output=True, text=True, timeout=280, cwd=f"{ROOT}/web", env=dict(os.environ, INPUTS=json.dumps(given)))
    check(done.returncode == 0, f"{done.stdout}{done.stderr}\npictures: {given['pictures']}")


def shows_the_dashboard_in_a_browser():
    """An administrator sees the checklist and the charts, searches, filters by date and exports the list."""
    org = Organization.create()
    add_user(org, "grace", roles=["global-administrator"])
    address = f"grace@{org.slug}.example"
    grace = Browser()
    grace.call("POST", "Accounts/Link", {"token": mailed_link(address, "You are invited"), "password": PASSWORD})
    grace.sign_in(address)
    browse("shows_the_checklist", grace.cookie)

    key = org.set_up_signing()
    alice = add_release_policy(org)
    add_user(org, "ci", isCi=True, responsible="ada")
    org.create_policy("nightly", "signing", submitters=["ci"])
    add_expiring_certificate(org, key)
    approved, denied = submit(org, "release", "wineyes.exe", "Fixes the printing"), submit(org, "release", "other.exe")
    submit(org, "test-signing", "broken.exe", content=b"MZ no program")
    decide(org, approved, "Approve", alice)
    decide(org, denied, "Deny", alice)
    org.call("PUT", f"Certificates/{next(c['id'] for c in org.call('GET', 'Certificates')['certificates'] if c['slug'] == 'signing')}", {"name": "Test \u202ecertificate"})
    wait_until("the dashboard counts the requests", 120, lambda: outcomes(org) == [1, 1, 1, 0])
    browse("shows_charts_and_searches", grace.cookie, signedSha256=org.wait_final(approved)["signedFile"]["sha256"])


if __name__ == "__main__":
    run_scenario(globals())
