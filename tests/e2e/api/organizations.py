#!/usr/bin/env python3
"""Tests how organizations are created: the first-run link, instance administrators, self-registration and bootstrap. It
also tests the list of a user's organizations. Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import json
import re
import subprocess
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from api.accounts import ADMIN, PASSWORD, Browser, mailed_link, mails_about, person
from support.organization import Organization
from world import API, ENV, ORG, ROOT, RUN, URL, check, cli, extra_gateway, http, run_scenario, sql, wait_until

GATEWAY = [f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml"]
INVITED = "You are invited to"


def gateway_command(*arguments, code=0):
    done = subprocess.run([*GATEWAY, *arguments], capture_output=True, text=True, check=False)
    check(done.returncode == code, f"{arguments} exited with {done.returncode}: {done.stdout}{done.stderr}")
    return (done.stdout if code == 0 else done.stderr).strip()


def new_organization(**fields):
    """Returns the body of a call that creates an organization with a random slug."""
    slug = f"org-{uuid.uuid4().hex[:8]}"
    return {"organizationName": f"Company {slug}", "organizationSlug": slug, "name": "Fay Founder", "slug": "fay", "email": f"fay@{slug}.example", **fields}


def signed_in(address, **options):
    browser = Browser()
    browser.me = browser.sign_in(address, **options)
    return browser


def use_link(token):
    """Sets the password with an invitation or a reset link, and signs in."""
    link = Browser().call("POST", "Accounts/Link", {"token": token, "password": PASSWORD})
    return signed_in(link["address"], organizationId=link["organizationId"])


def as_administrator(method, path, body=None):
    status, _, answer = http(method, f"{API}/{path}", body, token=ADMIN)
    check(status < 300, f"{method} {path}: {status} {answer}")
    return json.loads(answer)


def set_role(verb, slug):
    gateway_command("--organization", "hello", "--user", slug, f"{verb}-instance-administrator")


def check_audit_log():
    wait_until("audit verify passes", 120, lambda: cli("audit", "verify", code=None).returncode == 0)


class SecondGateway(extra_gateway):
    """Another gateway for an installation that has no API token yet."""

    def __enter__(self):
        self.log = Path(f"{self.path}.log").open("w")
        self.process = subprocess.Popen([GATEWAY[0], "--config", f"{self.path}.yaml"], stderr=self.log, stdout=self.log)
        return self


def logged_token(log):
    return wait_until(f"a first-run link in {log}", 120, lambda: re.findall(r"/setup#([\w.-]+)", Path(log).read_text()))[-1]


def first_run_link_works_once():
    """Needs an installation that `quickstart --empty` created."""
    check(Browser().call("GET", "Signup") == {"firstRun": True, "registration": False}, "the installation is not empty")
    with SecondGateway("registration.enabled: true") as second:
        urls = [URL, f"http://127.0.0.1:{second.port}"]
        links = [Path(f"{RUN}/setup-link").read_text().strip(), gateway_command("setup-link")]
        tokens = [link.split("#")[1] for link in links] + [logged_token(f"{RUN}/logs/gateway.log"), logged_token(f"{second.path}.log")]
        stored = str(sql("SELECT link_id, HEX(token_hash), email FROM signup_links"))
        for token in tokens:
            check(Browser().call("POST", "Signup/Link", {"token": token})["firstRun"], "the link is not a first-run link")
            check(token.split(".")[0] in stored and token.split(".")[1] not in stored, f"the database has {stored}")
        for wrong in (tokens[0][:-2], tokens[0][:36], "x", "ü" * 40):
            Browser().call("POST", "Signup", new_organization(token=wrong, password=PASSWORD), code=403)
        errors = Browser().call("POST", "Signup", new_organization(token=tokens[0], password="short", organizationSlug="A B", email="fay"), code=400)["errors"]
        check(set(errors) == {"password", "organizationSlug", "email"}, f"{errors}")
        Browser(urls[1]).call("POST", "Signup/Register", {"address": "early@example.com"}, code=409)

        bodies = [new_organization(token=tokens[i // 2 % 2], password=PASSWORD) for i in range(8)]
        with ThreadPoolExecutor(8) as pool:
            statuses = list(pool.map(lambda i: http("POST", f"{urls[i % 2]}/Api/v1/Signup", bodies[i], token=None)[0], range(8)))
    check(sorted(statuses) == [201] + [403] * 7, f"concurrent uses returned {statuses}")
    winner = bodies[statuses.index(201)]
    fay = wait_until("the sign-in", 60, lambda: http("POST", f"{URL}/Api/v1/Sessions", {"address": winner["email"], "password": PASSWORD}, token=None)[0] == 200 and signed_in(winner["email"]))
    check(fay.me["instanceAdministrator"] and fay.me["roles"] == ["global-administrator"], f"{fay.me}")
    for token in tokens:
        Browser().call("POST", "Signup/Link", {"token": token}, code=403)
    check("already has an organization" in gateway_command("setup-link", code=1), "setup-link does not explain its failure")

    again = subprocess.run([f"{ROOT}/quickstart", "up"], capture_output=True, text=True, check=False)
    check(again.returncode == 0 and "/setup#" not in again.stdout, again.stdout + again.stderr)
    check([o["organizationSlug"] for o in fay.call("GET", "Organizations")["organizations"]] == [winner["organizationSlug"]], "quickstart added an organization")
    check_audit_log()


def instance_administrator_creates_organizations():
    slug, address, _ = person()
    body = new_organization()
    browser = signed_in(address)
    browser.call("GET", "Organizations", code=403)
    browser.call("POST", "Organizations", body, code=403)
    set_role("grant", slug)
    created = browser.call("POST", "Organizations", body, code=201)["organizationId"]
    check(browser.call("POST", "Organizations", body, code=409)["code"] == "organization.exists", "the slug was used twice")

    def listed():
        return next(o for o in browser.call("GET", "Organizations")["organizations"] if o["organizationId"] == created)
    check(listed()["awaitsAdministrator"], f"{listed()}")
    mailed_link(body["email"], INVITED)
    browser.call("POST", f"Organizations/{created}/Invite", {}, code=202)
    fay = use_link(mailed_link(body["email"], INVITED, newer_than=1))
    check(fay.me["roles"] == ["global-administrator"] and not listed()["awaitsAdministrator"], f"{fay.me}")
    browser.call("POST", f"Organizations/{created}/Invite", {}, code=409)
    fay.call("GET", "Organizations", code=403)
    fay.call("POST", f"Organizations/{ORG}/Invite", {}, code=403)
    for path in ("Organization", "Users", "SigningRequests", "Activity"):
        browser.call("GET", f"{created}/{path}", code=403)
    changes = fay.call("GET", f"{created}/Organization/Activity")["changes"]
    check(len(changes) == 1 and changes[0]["by"]["userId"] == browser.me["userId"], f"the creation is recorded as {changes}")
    set_role("remove", slug)
    browser.call("GET", "Organizations", code=403)


def organization_administrator_cannot_gain_the_instance_role():
    slug, address, user = person()
    set_role("grant", slug)
    token = as_administrator("POST", "Tokens", {"name": "for-another-user", "userId": user})["token"]
    check(http("GET", f"{URL}/Api/v1/Organizations", token=token)[0] == 403, "an API token has the role")

    # The role survives a rename, the user's own password reset, and an operator's invitation.
    as_administrator("PUT", f"Users/{user}", {"name": f"Renamed {slug}"})
    Browser().call("POST", "Accounts/Reset", {"address": address}, code=202)
    use_link(mailed_link(address, "Choose a new password")).call("GET", "Organizations")
    use_link(gateway_command("--user", slug, "invite").split("#")[1]).call("GET", "Organizations")

    # The address is changed back before the link is used.
    as_administrator("PUT", f"Users/{user}", {"email": f"other-{address}"})
    Browser().call("POST", "Accounts/Reset", {"address": f"other-{address}"}, code=202)
    link = mailed_link(f"other-{address}", "Choose a new password")
    as_administrator("PUT", f"Users/{user}", {"email": address})
    use_link(link).call("GET", "Organizations", code=403)

    set_role("grant", slug)
    signed_in(address).call("GET", "Organizations")
    as_administrator("POST", f"Users/{user}/Invite", {"resetSecondFactor": True})
    use_link(mailed_link(address, INVITED, newer_than=1)).call("GET", "Organizations", code=403)


def lists_memberships_only_for_a_confirmed_address():
    """Also shows that bootstrap sends an invitation."""
    _, address, _ = person()
    other = Organization.create(name="Second Home", email=address)

    def organizations_of(browser):
        return [o["organizationId"] for o in browser.call("GET", "Me/Organizations")["organizations"]]
    here = signed_in(address)
    check(organizations_of(here) == [ORG], "an invitation that was not accepted is listed")
    there = use_link(mailed_link(address, f"{INVITED} Second Home"))
    check(organizations_of(here) == [ORG, other.id] and organizations_of(there) == [other.id, ORG], "the memberships are incomplete")

    curious = Organization.create(name="Curious", email=f"curious-{address}")
    browser = use_link(mailed_link(f"curious-{address}", INVITED))
    browser.call("PUT", f"{curious.id}/Users/{browser.me['userId']}", {"email": address})
    check(organizations_of(browser) == [curious.id], "an address that was only entered reveals memberships")


def registration_is_optional_confirmed_and_limited():
    body = new_organization(password=PASSWORD)
    address = body.pop("email")
    check(Browser().call("POST", "Signup/Register", {"address": address}, code=403)["code"] == "registration.off", "registration is on by default")
    with extra_gateway("registration.enabled: true") as gateway:
        visitor = Browser(f"http://127.0.0.1:{gateway.port}")
        check(visitor.call("GET", "Signup")["registration"], "registration is not offered")
        visitor.call("POST", "Signup/Register", {"address": "no address"}, code=400)
        for _ in range(3):
            visitor.call("POST", "Signup/Register", {"address": address}, code=202)
        visitor.call("POST", "Signup/Register", {"address": address.replace("@", "+again@")}, code=429)
        body["token"] = mailed_link(address, "Confirm your e-mail address", newer_than=2)
        check(not mails_about(address, INVITED) and visitor.call("POST", "Signup/Link", {"token": body["token"]})["address"] == address, "the link is for another address")
        Browser().call("POST", "Signup", body, code=403)  # this gateway does not allow registration
        visitor.call("POST", "Signup", body | {"email": "another@example.com"}, code=400)
        visitor.call("POST", "Signup", body | {"organizationSlug": "hello"}, code=409)
        visitor.call("POST", "Signup", body, code=201)
        visitor.call("POST", "Signup", body | {"organizationSlug": f"{body['organizationSlug']}-2"}, code=403)
        me = visitor.sign_in(address)
    check(me["roles"] == ["global-administrator"] and "instanceAdministrator" not in me, f"{me}")
    check_audit_log()


if __name__ == "__main__":
    run_scenario(globals())
