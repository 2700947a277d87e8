#!/usr/bin/env python3
"""Tests user preferences and overviews: notifications, substitute approvers, the comparison with the previous release,
and stuck requests.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import datetime
import json
import uuid

from api.accounts import ADMIN, Browser, apply_policies, invited, person
from world import API, ORG, URL, check, cli, http, invitation, mails, post_file, run_scenario, session, submit, unique_pe, wait_final, wait_until, wait_workflow


def signed_in(who):
    b = Browser()
    b.sign_in(invited(who))
    return b


def in_days(n):
    return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=n)).strftime("%Y-%m-%dT%H:%M:%S.000Z")


def waiting(policy, **more):
    r = submit(unique_pe(), policy, **more)
    wait_workflow(r, "WaitingForApproval")
    return r


def honors_notification_preferences():
    """Levels are honoured, also for one policy; whoever is away is not asked while another approver is; whoever can sign in is taken to the request."""
    name = uuid.uuid4().hex[:6]
    apply_policies(*(f"slug: {kind}-{name}, name: {kind}, certificate: test-rsa, quorum: {quorum}, approvers: [alice, bob], submitters: [ci], assurance: {assurance}"
                     for kind, quorum, assurance in (("click", 1, "session"), ("both", 2, "session"), ("coded", 1, "email-token"))))
    alice, bob = signed_in("alice"), signed_in("bob")
    me = {b: b.call("PUT", "Me/Settings", {}) for b in (alice, bob)}
    policy = {p["signingPolicySlug"]: p["signingPolicyId"] for p in alice.call("GET", f"{ORG}/SigningPolicies")["signingPolicies"]}
    check(me[alice]["settings"] == {"mails": "all", "policyMails": {}}, f"{me[alice]}")

    # Whoever has an account is taken to the request, with what its mail gives; the codes work there, too.
    r = waiting(f"click-{name}")
    letter = next(m for m in wait_until("a mail to Alice", 60, lambda: mails(r, "alice@example.com")))
    check(f"Link: {URL}/Web/{ORG}/SigningRequests/{r}#{invitation(r, 'alice@example.com').token}" in letter["text"], letter["text"])
    bob.call("POST", f"{ORG}/SigningRequests/{r}/Approve", {})
    wait_until("Alice hears of the end", 60, lambda: any(m["subject"].startswith("[Countersign] Approved") for m in mails(r, "alice@example.com")))

    # No mails, but the codes that a policy wants, and all about one policy.
    answer = alice.call("PUT", "Me/Settings", {"mails": "none", "timeZone": "Europe/Vienna", "policyMails": {policy[f"both-{name}"]: "all"}})
    check(answer["settings"] == {"mails": "none", "timeZone": "Europe/Vienna", "policyMails": {policy[f"both-{name}"]: "all"}}, f"{answer}")
    quiet, loud, coded = (waiting(f"{kind}-{name}") for kind in ("click", "both", "coded"))
    for request, to in ((quiet, "bob"), (loud, "alice"), (coded, "alice")):
        invitation(request, f"{to}@example.com")
    check(not mails(quiet, "alice@example.com"), "Alice wanted no mails")
    status, _, _ = http("POST", f"{API}/SigningRequests/{quiet}/Resend", {}, token=ADMIN)
    check(status == 200, f"{status}")
    invitation(quiet, "alice@example.com")  # an operator means it

    # Alice is away, and Bob stands in: where one approval is enough only he is asked, and knows why.
    away = {"awayFrom": in_days(-1), "awayUntil": in_days(3)}
    for wrong, field in (({**away, "substituteId": me[alice]["userId"]}, "substituteId"), ({**away, "substituteId": person()[2]}, "substituteId"), (away, "substituteId"),
                         ({"awayFrom": in_days(-3), "awayUntil": in_days(-1), "substituteId": me[bob]["userId"]}, "awayUntil"), ({"mails": "some"}, "mails"), ({"timeZone": "<b>"}, "timeZone")):
        check(list(alice.call("PUT", "Me/Settings", wrong, code=400)["errors"]) == [field], f"{wrong}")
    alice.call("PUT", "Me/Settings", {**away, "substituteId": me[bob]["userId"]})
    bob.call("PUT", "Me/Settings", {"mails": "none"})
    one, two = waiting(f"click-{name}"), waiting(f"both-{name}")
    invitation(one, "bob@example.com")
    check("You are the substitute for Alice Approver (alice), who is out of office until" in mails(one, "bob@example.com")[0]["text"], mails(one, "bob@example.com")[0]["text"])
    invitation(two, "alice@example.com")  # hers is needed
    check(not mails(one, "alice@example.com") and not mails(two, "bob@example.com"), "Alice is away, and Bob wanted no mails")
    asked = {a["name"]: a.get("awayUntil") for a in bob.call("GET", f"{ORG}/SigningRequests/{one}")["approvals"]["asked"]}
    check(asked == {"Alice Approver": away["awayUntil"], "Bob Approver": None}, f"{asked}")

    # Everybody has a name of their own.
    check(alice.call("PUT", "Me", {"name": "bob approver"}, code=409)["code"] == "name.taken", "Alice calls herself Bob")
    check(alice.call("PUT", "Me", {"name": "Alice A. Approver"})["name"] == "Alice A. Approver", "her name")
    alice.call("PUT", "Me", {"name": "Alice Approver"})
    for b in (alice, bob):
        b.call("PUT", "Me/Settings", {})
    check(http("PUT", f"{URL}/Api/v1/Me", {"name": "X"}, token=session("alice"))[0] == 403, "a token renames nobody")

    # A token says when it was used.
    def used():
        return next(t for t in alice.call("GET", f"{ORG}/Tokens")["tokens"] if t["name"] == "alice" and t["userId"] == me[alice]["userId"]).get("lastUsedAt")
    check(wait_until("the token's last use", 60, used) > in_days(-1), "it was used just now")


def compares_with_the_last_release():
    """A request is compared with the release before it: of the same name but for numbers, by a certificate for the same purpose, and only one that the reader may see."""
    name = uuid.uuid4().hex[:6]
    slug, address, _ = person()
    apply_policies(f"slug: open-{name}, name: Open, certificate: test-rsa, quorum: 1, approvers: [alice, bob], submitters: [ci], assurance: session",
                   f"slug: closed-{name}, name: Closed, certificate: test-rsa, quorum: 1, approvers: [{slug}], submitters: [ci]", users=f"    - {{slug: {slug}, name: Petra Person, email: {address}}}\n")
    alice = signed_in("alice")

    def released(file, commit):
        status, _, body = post_file(unique_pe(), f"open-{name}", name=file, extra=[("Origin.RepositoryData.CommitId", commit)])
        check(status == 201, f"{body}")
        r = json.loads(body)["signingRequestId"]
        wait_until("both are asked", 60, lambda: len(alice.call("GET", f"{ORG}/SigningRequests/{r}").get("approvals", {}).get("asked", [])) == 2)
        alice.call("POST", f"{ORG}/SigningRequests/{r}/Approve", {})
        wait_final(r, expect="Completed")
        return r
    first = released(f"Setup{name}-3.1.2.exe", "8b1e77c")
    released(f"Other{name}-9.exe", "ffffff")
    r = waiting(f"closed-{name}", name=f"setup{name}_3.2.exe")
    contents = alice.call("GET", f"{ORG}/SigningRequests/{r}/Contents")
    last = contents["lastSigned"]
    check(last["signingRequestId"] == first and last["origin"]["repositoryData"]["commitId"] == "8b1e77c" and last["items"][0]["willBeSigned"], f"{last}")
    check(contents["certificate"]["name"] == "Test (RSA)" and contents["items"][0]["path"] == f"setup{name}_3.2.exe", f"{contents}")

    # Who approves under one policy, and sees nothing of the other.
    letter = invitation(r, address)
    status, _, body = http("POST", f"{URL}/Api/v1/Decisions/Preview", {"token": letter.token}, token=None)
    check(status == 200 and "lastSigned" not in json.loads(body), f"{body}")
    lines = wait_until("every line's place in the log", 60, lambda: (lambda t: t if all("logIndex" in line for line in t) else None)(alice.call("GET", f"{ORG}/SigningRequests/{first}/Timeline?log=true")["timeline"]))
    check([line["what"] for line in lines] == ["submitted", "inspected", "asked", "asked", "approved", "authorized", "signed"], f"{lines}")
    places = [line["logIndex"] for line in lines]
    check(len(set(places)) == len(places), f"{places}")  # events of different topics reach the log in any order
    check(all(f" {place} " in cli("audit", "show", first).stdout.replace(",", "") + " " for place in (places[0], places[-1])), "the audit tells the same places")


def shows_what_is_stuck():
    """What does not go on by itself, with the cause, to those who may see it."""
    name = uuid.uuid4().hex[:6]
    apply_policies(f"slug: stuck-{name}, name: Stuck, certificate: test-rsa, quorum: 1, approvers: [bob], submitters: [ci], assurance: session")
    r = waiting(f"stuck-{name}")

    def stuck(token):
        return {row["signingRequestId"]: row for row in json.loads(http("GET", f"{API}/SigningRequests?stuck=true", token=token)[2])["signingRequests"]}
    check(r not in stuck(ADMIN), "it waits for people, and is not stuck")
    cli("freeze", "policy", f"hello/stuck-{name}", "--reason", "a test", token=ADMIN)
    check(stuck(ADMIN)[r]["frozen"]["reason"] == "a test", f"{stuck(ADMIN)}")
    b = Browser()
    b.sign_in(person()[1])
    check(r not in [row["signingRequestId"] for row in b.call("GET", f"{ORG}/SigningRequests?stuck=true")["signingRequests"]], "a stranger sees it")
    cli("thaw", "policy", f"hello/stuck-{name}", token=ADMIN)
    check(r not in stuck(ADMIN), "it goes on")


if __name__ == "__main__":
    run_scenario(globals())
