#!/usr/bin/env python3
"""Tests passkeys: signing in, confirming an identity, approving, and an organization's requirement of two-factor
authentication. Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import subprocess
import time
import uuid
from pathlib import Path

from api.accounts import PASSWORD, Browser, mailed_link, totp
from support.organization import Organization, trust
from support.passkey import PRESENT, Passkey, touch_every_passkey_route
from world import ROOT, RUN, TMP, URL, check, cli, decide, events, extra_gateway, http, invitation, run_scenario, unique_pe, wait_until


class Member:
    """An invited user who has chosen a password and is signed in."""

    def __init__(self, organization, slug, **fields):
        self.address = f"{slug}@{organization.slug}.example"
        self.id = organization.call("POST", "Users", {"slug": slug, "name": slug.title(), "email": self.address, **fields})["userId"]
        Browser().call("POST", "Accounts/Link", {"token": mailed_link(self.address, "You are invited"), "password": PASSWORD})
        self.browser = self.with_password()

    def with_password(self):
        browser = Browser()
        browser.sign_in(self.address)
        return browser


def expect_code(answer, code):
    check(answer.get("code") == code, f"expected {code}: {answer}")
    return answer


def signs_in_with_a_passkey():
    """A passkey signs in alone or after a password, confirms an identity, and stops working when it is deleted or reset."""
    organization = Organization.create()
    alice, bob = Member(organization, "alice"), Member(organization, "bob")
    touch_every_passkey_route(bob.browser, bob.id)
    older = alice.with_password()
    passkey, spare = Passkey(alice.id), Passkey(alice.id)
    passkey.register(alice.browser)
    spare_id = spare.register(alice.browser, "Spare")["passkeyId"]
    expect_code(older.call("POST", "Me/Passkeys/Challenge", {}, code=403), "session.confirm")
    check(organization.call("GET", f"Users/{alice.id}")["secondFactor"], "a passkey does not count as a second factor")
    bob.browser.call("DELETE", f"Me/Passkeys/{spare_id}", code=403)
    check(http("GET", f"{URL}/Api/v1/Me/Passkeys", token=organization.token)[0] == 403, "an API token lists passkeys")

    b = Browser()
    assertion = passkey.sign(b.call("POST", "Sessions/Challenge", {}))
    session = b.call("POST", "Sessions/Passkey", {"passkey": assertion})["session"]
    check(session["strong"] and session["openedWith"] == ["passkey"], f"{session}")
    for code, status, bad in (("passkey.challenge", 401, assertion),
                              ("passkey.challenge", 401, passkey.sign(b.call("POST", "Me/Challenge", {}))),
                              ("webauthn.user_verification", 401, passkey.sign(b.call("POST", "Sessions/Challenge", {}), PRESENT)),
                              ("passkey.unknown", 401, assertion | {"userHandle": Passkey(bob.id).sign({"challenge": "", "relyingParty": ""})["userHandle"]}),
                              ("passkey.malformed", 400, assertion | {"signature": "not base64!"})):
        expect_code(Browser().call("POST", "Sessions/Passkey", {"passkey": bad}, code=status), code)

    prompt = expect_code(Browser().sign_in(alice.address, expect=401), "session.passkey_missing")["passkey"]
    expect_code(Browser().sign_in(alice.address, expect=401, code="123456"), "session.passkey_missing")
    check(Browser().sign_in(alice.address, passkey=passkey.sign(prompt))["session"]["openedWith"] == ["password", "passkey"], "the second factor is not recorded")

    b.call("PUT", "Me/SecondFactor", {"code": totp(b.call("POST", "Me/SecondFactor", {})["secret"])})
    check("passkey" in expect_code(Browser().sign_in(alice.address, expect=401), "session.code_missing"), "the passkey is not offered beside the code")
    b.call("POST", "Me/SecondFactor/Remove", {"passkey": passkey.sign(b.call("POST", "Me/Challenge", {}))})
    b.call("PUT", "Me/Password", {"passkey": Passkey(alice.id).sign(b.call("POST", "Me/Challenge", {})), "newPassword": f"{PASSWORD}!"}, code=400)
    b.call("PUT", "Me/Password", {"passkey": passkey.sign(b.call("POST", "Me/Challenge", {})), "newPassword": f"{PASSWORD}!"})

    b.call("DELETE", f"Me/Passkeys/{spare_id}")
    expect_code(spare.sign_in(Browser(), 401), "passkey.unknown")
    organization.call("PUT", f"Users/{alice.id}", {"disabled": True})
    expect_code(passkey.sign_in(Browser(), 401), "passkey.unknown")
    organization.call("PUT", f"Users/{alice.id}", {"disabled": False})
    passkey.sign_in(Browser())
    organization.call("POST", f"Users/{alice.id}/Invite", {"resetSecondFactor": True})
    Browser().call("POST", "Accounts/Link", {"token": mailed_link(alice.address, "You are invited", newer_than=1), "password": PASSWORD})
    expect_code(passkey.sign_in(Browser(), 401), "passkey.unknown")
    recorded = [(e["action"], e.get("detail")) for e in organization.call("GET", f"AuditEvents?entity={alice.id}&limit=200")["events"]]
    for entry in (("passkey.added", None), ("passkey.removed", None), ("passkey.removed", "invitation"), ("sign-in.failed", "passkey")):
        check(entry in recorded, f"{entry} is not in the activity: {recorded}")
    check(("second-factor.removed", "invitation") not in recorded, "the reset removed an authenticator app that did not exist")

    # Access to the mailbox must not lead to a passkey.
    b = alice.with_password()
    b.call("POST", "Accounts/Reset", {"address": alice.address}, code=202)
    b.call("POST", "Accounts/Link", {"token": mailed_link(alice.address, "password"), "password": PASSWORD})
    expect_code(alice.with_password().call("POST", "Me/Passkeys/Challenge", {}, code=403), "second_factor.by_mail")


def expires_passkey_challenges():
    """Challenges and the right to change passkeys expire. A gateway on an IP address explains that it has no passkeys."""
    alice = Member(Organization.create(), "alice")
    passkey = Passkey(alice.id)
    passkey.register(alice.browser)
    with extra_gateway("sessions.confirm_time: 1s") as hasty, extra_gateway("public_url: http://127.0.0.1:{port}") as numeric:
        b = Browser(f"http://127.0.0.1:{hasty.port}")
        b.cookie, b.proof = alice.browser.cookie, alice.browser.proof
        prompt, issued = b.call("POST", "Sessions/Challenge", {}), time.time()
        wait_until("the challenge has expired", 30, lambda: time.time() > issued + 1.1)
        expect_code(Browser().call("POST", "Sessions/Passkey", {"passkey": passkey.sign(prompt)}, code=401), "passkey.challenge")
        expect_code(b.call("POST", "Me/Passkeys/Challenge", {}, code=403), "session.confirm")
        b.url = f"http://127.0.0.1:{numeric.port}"
        check("IP address" in b.call("GET", "Me/Passkeys")["unavailable"], "the list does not explain why passkeys are unavailable")
        expect_code(b.call("POST", "Sessions/Challenge", {}, code=400), "passkey.unavailable")


def requires_two_factor_authentication():
    """A session without a second factor can only enroll one. API tokens and other organizations are not affected."""
    organization, other = Organization.create(), Organization.create()
    alice, grace, outsider = Member(organization, "alice"), Member(organization, "grace", roles=["global-administrator"]), Member(other, "olga")
    projects, setting = f"{organization.id}/Projects", {"requireTwoFactor": True}
    token = alice.browser.call("POST", f"{organization.id}/Tokens", {"name": "script"}, code=201)["token"]
    alice.browser.call("PUT", f"{organization.id}/Organization", {"name": "Mine"}, code=403)
    check("your own account" in grace.browser.call("PUT", f"{organization.id}/Organization", setting, code=400)["detail"], "an administrator can lock herself out")
    Passkey(grace.id).register(grace.browser)
    check(grace.browser.call("PUT", f"{organization.id}/Organization", setting)["requireTwoFactor"], "the setting was not saved")
    check("require-two-factor: true" in organization.cli("config", "export").stdout, "organization.yaml lacks the setting")

    expect_code(alice.browser.call("GET", projects, code=403), "session.two_factor_required")
    expect_code(alice.browser.call("POST", f"{organization.id}/Tokens", {"name": "bypass"}, code=403), "session.two_factor_required")
    check(alice.browser.call("GET", "Me")["twoFactorRequired"], "Me does not report the requirement")
    organization.call("GET", "Projects", token=token)
    outsider.browser.call("GET", f"{other.id}/Projects")
    added = Passkey(alice.id).register(alice.browser)
    alice.browser.call("GET", projects)
    expect_code(alice.browser.call("DELETE", f"Me/Passkeys/{added['passkeyId']}", code=409), "second_factor.last")


def newest_invitation(request, address):
    """Waits for the approval mail of the policy's current revision."""
    def current():
        mail = invitation(request, address)
        preview = json.loads(http("POST", f"{URL}/Api/v1/Decisions/Preview", {"token": mail.token}, token=None)[2])
        return preview.get("invitation") == "open" and preview.get("passkeyStatus") == "ready" and mail
    return wait_until("an approval mail whose policy revision lists the passkey", 120, current)


def approves_with_a_passkey():
    """A key's minimum policy requires passkeys. An approval needs the code and a passkey from the signed revision, and a denial only the code."""
    organization, admin_key = Organization.create(), f"{TMP}/ada.key"
    alice = Member(organization, "alice")
    key = organization.create_key(f"key-{uuid.uuid4().hex[:8]}")
    Path(f"{TMP}/key.pem").write_text(key["certificate"])
    trust("administrator", "add", "--name", f"Ada of {organization.slug}", "--key", admin_key, "--organization", organization.slug)
    trust("floor", "--certificate", f"{TMP}/key.pem", "--organization", organization.slug, "--quorum", "1", "--assurance", "passkey", "--administrator-signatures", "1")
    organization.call("POST", "Certificates", {"slug": "signing", "name": "Signing", "key": key["label"], "chain": key["certificate"], "purpose": "test"})
    organization.create_project()
    organization.call("POST", "SigningPolicies", {"project": "hello", "slug": "release", "name": "Release", "certificate": "signing", "quorum": 1, "approvers": ["alice"],
                                                  "submitters": ["ada"], "assurance": "passkey"})

    def sign_newest_draft():
        draft = max(organization.call("GET", "Drafts")["drafts"], key=lambda d: d["preparedAt"])["draftId"]
        done = organization.cli("policy", "sign", "--draft", draft, "--key", admin_key, "--yes")
        return done.stdout + done.stderr
    sign_newest_draft()
    request, denied = organization.submit(unique_pe(), "release"), organization.submit(unique_pe(), "release")
    mail = invitation(request, alice.address)
    expect_code(decide(mail.token, mail.approve)[1], "decision.no_passkey")
    denial = invitation(denied, alice.address)
    decide(denial.token, denial.deny)
    organization.wait_final(denied, "Denied")

    passkey = Passkey(alice.id)
    added = passkey.register(alice.browser)
    expect_code(decide(mail.token, mail.approve)[1], "decision.passkey_pending")
    check(added["fingerprint"] in sign_newest_draft(), "the administrator does not see the passkey that she signs")
    mail = newest_invitation(request, alice.address)
    prompt = expect_code(decide(mail.token, mail.approve)[1], "decision.passkey_required")["passkey"]
    expect_code(decide(mail.token, mail.approve, passkey=passkey.sign(prompt, PRESENT))[1], "decision.passkey")
    expect_code(alice.browser.call("POST", f"{organization.id}/SigningRequests/{request}/Approve", {"passkey": passkey.sign(prompt)}, code=403), "decision.assurance")
    assertion = passkey.sign(prompt)
    decide(mail.token, mail.approve, passkey=assertion)
    organization.wait_final(request)
    cli("audit", "verify", "--request", request, "--wait", "120")

    later = organization.submit(unique_pe(), "release")
    mail = invitation(later, alice.address)
    prompt = decide(mail.token, mail.approve)[1]["passkey"]
    expect_code(decide(mail.token, mail.approve, passkey=assertion)[1], "decision.passkey")
    alice.browser.call("DELETE", f"Me/Passkeys/{added['passkeyId']}")
    expect_code(decide(mail.token, mail.approve, passkey=passkey.sign(prompt))[1], "decision.no_passkey")
    organization.call("POST", f"SigningRequests/{later}/Cancel", {})

    policy = organization.call("GET", "SigningPolicies")["signingPolicies"][0]["signingPolicyId"]
    held = [e["event"] for e in events("cs.config") if e["event"].get("entity_id") == policy] + [e["event"] for e in events("cs.jobs.default.normal") if e["event"].get("request_id") == request]
    check(len(held) >= 3 and all(e["header"]["min_reader_version"] >= 7 for e in held), f"an older daemon would not hold these events: {[e['header'] for e in held]}")


def uses_passkeys_in_a_browser():
    """Chromium's virtual authenticator enrolls, signs in, and approves on the decision page and on the request page."""
    organization = Organization.create()
    alice = Member(organization, "alice")
    organization.set_up_signing()
    organization.create_policy("release", "signing", quorum=1, approvers=["alice"], assurance="passkey")
    organization.call("PUT", "Organization", {"requireTwoFactor": True})
    requests = [organization.submit(unique_pe(), "release") for _ in range(2)]
    first_mail, _ = (invitation(request, alice.address) for request in requests)
    given = {"url": URL, "pictures": f"{RUN}/pages/passkeys", "address": alice.address, "password": PASSWORD, "token": first_mail.token}
    with subprocess.Popen(["node", f"{ROOT}/web/tests/passkeys.mjs"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, cwd=f"{ROOT}/web",
                          env=dict(os.environ, STORY=json.dumps(given))) as browser:
        check(browser.stdout.readline() == "enrolled\n", f"the enrollment failed; see {given['pictures']}")
        mails = [newest_invitation(request, alice.address) for request in requests]
        browser.communicate(json.dumps([{"page": f"/Web/{organization.id}/SigningRequests/{r}", "token": m.token, "code": m.approve} for r, m in zip(requests, mails, strict=True)]), timeout=280)
    check(browser.returncode == 0, f"the browser steps failed; see {given['pictures']}")
    for request in requests:
        organization.wait_final(request)


if __name__ == "__main__":
    run_scenario(globals())
