#!/usr/bin/env python3
"""Tests the activity of users, certificates, projects, policies and requests, and the administrators' mails about changes.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import concurrent.futures
import csv
import datetime
import hashlib
import json
import os
import subprocess
import urllib.parse
from pathlib import Path

from api.accounts import ADMIN, PASSWORD, Browser, mails_about, person, with_authenticator
from api.entities import call, policy, project, send, tag
from api.two_organizations import forget_failed_sign_ins
from browser.pages import people
from support.organization import Organization
from world import API, ORG, ROOT, RUN, TMP, URL, approve, check, cli, extra_gateway, findings, http, mails, multipart, run_scenario, session, sql, unique_pe, wait_final, wait_until

WINDOW_MS = 600_000


def entries(token=ADMIN, limit=200, **query):
    """Returns the entries of all pages, newest first."""
    found, cursor = [], ""
    while True:
        page = call("GET", f"AuditEvents?{urllib.parse.urlencode({**query, 'limit': limit, 'cursor': cursor})}", token=token)
        check(len(page["events"]) <= limit, f"a page has more than {limit} entries")
        found += page["events"]
        if not (cursor := page.get("next")):
            return found


def actions(**query):
    """Returns the names of the actions, oldest first."""
    return [e["action"] for e in reversed(entries(**query))]


def logged(slug, *options):
    return json.loads(cli("audit", "show", slug, "--json", *options, code=None).stdout or "{}").get("activity", [])


def wait_for_log_positions(**query):
    return wait_until("every entry has its position in the audit log", 90, lambda: (found := entries(log="true", **query)) and all("leaf" in e for e in found) and found)


def user_entry(user_id):
    return next(u for u in call("GET", "Users")["users"] if u["userId"] == user_id)


def user_with_token(*roles):
    """Returns the slug and an API token of a new user."""
    slug = f"u{tag()}"
    user = call("POST", "Users", {"slug": slug, "name": "Uma User", "email": f"{slug}@example.com", "roles": list(roles), "invite": False}, 201)
    return slug, call("POST", "Tokens", {"userId": user["userId"], "name": "own"}, 201)["token"]


def records_account_activity():
    slug, address, user_id = person()
    check(user_entry(user_id)["secondFactor"] is False and "lastSignInAt" not in user_entry(user_id), f"a new user: {user_entry(user_id)}")
    Browser().sign_in(address, "not the password", expect=401)
    browser, _, recovery = with_authenticator(address)
    check(user_entry(user_id)["secondFactor"] and "lastSignInAt" in user_entry(user_id), f"after a sign-in: {user_entry(user_id)}")
    Browser().sign_in(address, code="000000", expect=401)
    browser.call("POST", "Me/SecondFactor/Remove", {"code": recovery[0]})
    browser.call("PUT", "Me/Password", {"password": PASSWORD, "newPassword": "another three words"})
    browser.call("PUT", "Me", {"name": f"Petra {tag()}"})
    own = browser.call("GET", f"{ORG}/AuditEvents?entity={user_id}&type=sign-ins")["events"]
    check(len(own) == 3 and all(e["from"] for e in own), f"users see their own sign-ins: {own}")
    browser.call("DELETE", "Sessions")

    expected = ["configuration.changed", "invitation.sent", "password.set", "sign-in.failed", "sign-in.succeeded", "second-factor.added", "sign-in.failed", "second-factor.removed",
                "password.changed", "configuration.changed", "session.revoked"]
    wait_until("the invitation is listed", 60, lambda: "invitation.sent" in actions(entity=user_id))
    found = wait_for_log_positions(entity=user_id)
    check([e["action"] for e in reversed(found)] == expected, f"{[e['action'] for e in reversed(found)]}")
    check([e["detail"] for e in found if e["action"] == "sign-in.failed"] == ["second-factor", "password"], f"{found}")
    check([e["eventId"] for e in entries(entity=user_id, limit=2)] == [e["eventId"] for e in found], "small pages differ from one large page")
    check([e["eventId"] for e in entries(entity=user_id, **{"from": found[5]["at"], "to": found[2]["at"]})] == [e["eventId"] for e in found[2:6]], "a range includes both ends")
    check(len(call("GET", f"Users/{user_id}/Activity")["changes"]) == 2, "the older route lists only configuration changes")
    in_log = {e["leaf"]: e["action"] for e in logged(slug) if "action" in e}
    check(in_log == {e["leaf"]: e["action"] for e in found if e["type"] != "changes" and e["action"] != "invitation.sent"}, f"audit show: {in_log}")
    check(f"{slug}: password changed" in cli("audit", "show", slug).stdout, "audit show prints the activity")

    for query in ("type=logins", "from=yesterday", "from=2026-02-01&to=2026-01-01", "cursor=x", "entity=x", "limit=0", "user=unknown-user", "kind=Things"):
        check(call("GET", f"AuditEvents?{query}", code=400)["code"] == "query.value", query)
    for query in ("", f"entity={user_id}"):
        call("GET", f"AuditEvents?{query}", code=403, token=user_with_token()[1])
    Organization.create().call("GET", f"AuditEvents?entity={user_id}", expect=(403,))
    other_administrator = user_with_token("project-administrator")[1]
    check(set(actions(entity=user_id, token=other_administrator)) == {"configuration.changed"}, "a project administrator sees account activity")

    call("PUT", f"Users/{user_id}", {"forgotten": True})
    check(sql(f"SELECT COUNT(*) FROM activity WHERE subject_id='{user_id}' AND client<>''") == [["0"]], "an erased user's IP address is still stored")
    check(actions(entity=user_id)[:-1] == expected, "erasing a user keeps the entries")
    forget_failed_sign_ins()


def download(request, method="GET", file="SignedArtifact"):
    status, _, body = http(method, f"{API}/SigningRequests/{request}/{file}")
    check(status == 200, f"{method} {file}: {status}")
    return body


def records_request_activity():
    name = f"trail-{tag()}"
    reader, reader_token = user_with_token()
    project_id = project(name, readers=[reader])["id"]
    policy_id = policy(name, quorum=1, approvers=["alice"], assurance="session")["id"]
    signed, denied, canceled = (send(name) for _ in range(3))
    for request, verb in ((signed, "Approve"), (denied, "Deny")):
        wait_until("the request waits for approval", 60, lambda request=request: call("GET", f"SigningRequests/{request}")["status"] == "WaitingForApproval")
        check(approve(request, session("alice"), verb)[0] == 200, verb)
    call("POST", f"SigningRequests/{canceled}/Cancel", {})
    wait_final(signed, expect="Completed")
    download(signed, "HEAD", "UnsignedArtifact")
    digest = hashlib.sha256(download(signed)).hexdigest()
    freeze = call("POST", "Freezes", {"kind": "policy", "target": policy_id, "reason": "A test"})
    call("POST", f"Freezes/{freeze['id']}/Thaw", {})

    wait_until("the decisions are listed", 60, lambda: {"request.approved", "request.denied", "request.canceled"} <= set(actions(entity=policy_id)))
    check(actions(entity=signed) == ["request.submitted", "request.approved", "artifact.downloaded"], f"{actions(entity=signed)}")
    of_policy = wait_for_log_positions(entity=policy_id)
    check([(e["change"]["kind"]) for e in of_policy if "change" in e] == ["Freezes", "Freezes", "SigningPolicies"] and len(of_policy) == 10, f"{of_policy}")
    of_requests = {e["eventId"] for e in of_policy if "request" in e}
    check({e["eventId"] for e in entries(entity=project_id, limit=3) if "request" in e} == of_requests, "the project has its policy's requests")
    check({e["eventId"] for e in entries(entity=project_id, token=reader_token) if "request" in e} == of_requests, "the project's reader sees its requests")
    check(not [e for e in entries(entity=project_id, token=reader_token, type="downloads") if "from" in e], "a reader sees another user's IP address")
    since = {"from": of_policy[-1]["at"]}
    certificate = next(c["id"] for c in call("GET", "Certificates")["certificates"] if c["slug"] == "test-rsa")
    check({e["eventId"] for e in entries(entity=signed)} <= {e["eventId"] for e in entries(entity=certificate, **since)}, "the certificate has the signed request")
    check(actions(user="alice", type="decisions", **since) == ["request.approved", "request.denied"], "the approver's decisions")
    call("GET", f"AuditEvents?entity={signed}", code=403, token=user_with_token()[1])
    administrator = user_with_token("certificate-administrator")[1]
    check(not [e for e in entries(token=administrator, **since) if "request" in e], "a certificate administrator sees requests")

    check([line["what"] for line in call("GET", f"SigningRequests/{denied}/Timeline")["timeline"]][:2] == ["submitted", "inspected"], "a denied request keeps its inspection")
    check(any(f"request {denied}: alice denied" in e["text"] for e in logged("alice", "--whole")), "audit show --whole lists a user's decisions")
    mail = wait_until("the mail about the signed file", 60, lambda: [m for m in mails(signed) if "Signed:" in m["subject"]])[0]
    check(f"Signed file SHA-256: {digest}" in mail["text"], mail["text"])

    other = Organization.create()
    key = other.create_key(f"key-{tag()}")
    made = other.call("POST", "Certificates", {"slug": "own", "name": "Own", "key": key["label"], "chain": key["certificate"], "purpose": "test"})
    events = other.call("GET", f"AuditEvents?entity={made['id']}")["events"]
    check([(e["action"], e["by"]["slug"]) for e in events] == [("configuration.changed", "ada"), ("key.created", "ada")], f"{events}")


def windows_of(found):
    return len({int(datetime.datetime.fromisoformat(e[at]).timestamp() * 1000) // WINDOW_MS for e in found for at in ("at", "lastAt") if at in e})


def bounds_floods_in_the_audit_log():
    before = findings()
    slug, address, user_id = person()
    secret = f"typed-password-{tag()}"
    for i in range(8):
        Browser().sign_in(address, "not the password", expect=401)
        Browser().sign_in(f"{secret}-{i}", "x", expect=401)
    forget_failed_sign_ins()
    failed = entries(entity=user_id, type="sign-ins")
    check(sum(e["count"] for e in failed) == 8 and len(failed) <= 4 * windows_of(failed), f"{failed}")
    unknown = [e for e in entries(type="sign-ins", **{"from": datetime.datetime.fromtimestamp(datetime.datetime.fromisoformat(failed[-1]["at"]).timestamp() // 600 * 600, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")})
               if e.get("detail") == "unknown-account"]
    check(sum(e["count"] for e in unknown) >= 8 and len(unknown) <= 4 * windows_of(unknown) and not any("from" in e for e in unknown), f"{unknown}")

    name = f"flood-{tag()}"
    project(name)
    policy(name)
    request = send(name)
    wait_final(request, expect="Completed")
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        list(pool.map(download, [request] * 30))
    downloads = entries(entity=request, type="downloads")
    check(sum(e["count"] for e in downloads) == 30 and len(downloads) <= 2 * windows_of(downloads), f"{downloads}")

    sql(f"UPDATE activity SET publish_at_ms=1 WHERE subject_id IN ('{user_id}', '{request}') AND pending IS NOT NULL AND quota_id IS NULL")  # ends the window
    wait_until("the audit log counts every failed sign-in", 90, lambda: sum(e["count"] for e in logged(slug) if e.get("action") == "sign-in.failed") == 8)
    wait_for_log_positions(entity=request, type="downloads")
    check(secret not in cli("events", "tail", "--topic", "cs.commands", "--from-beginning", "--until-end", "--json").stdout + json.dumps(entries(type="sign-ins", **{"from": failed[-1]["at"]})),
          "text from the address field was recorded")
    check(findings() == before, "audit verify rejects the new events")
    cli("audit", "replay")


def holds_activity_for_an_old_scheduler():
    """A scheduler of the previous release would stop at the new event. A row that no gateway signed is never published."""
    slug, address, user_id = person()
    wait_for_log_positions(entity=user_id, type="accounts")
    owner = sql("SELECT owner FROM partition_owners WHERE partition_no=1")[0][0]
    sql(f"UPDATE partition_owners SET owner='{owner.split()[0]}' WHERE partition_no=1")
    try:
        Browser().sign_in(address)
        Browser().sign_in(address)
        name = f"old-{tag()}"
        project(name)
        policy(name)
        wait_final(send(name), expect="Completed")
        waiting = sql(f"SELECT event_id FROM activity WHERE subject_id='{user_id}' AND pending IS NOT NULL")
        check(len(waiting) == 2, f"entries were published to an old scheduler: {waiting}")
        sql(f"UPDATE activity SET pending=REPLACE(pending, 'password', 'passkeys') WHERE event_id='{waiting[0][0]}'")
    finally:
        sql(f"UPDATE partition_owners SET owner='{owner}' WHERE partition_no=1")
    wait_until("the rows are processed", 60, lambda: sql(f"SELECT COUNT(*) FROM activity WHERE subject_id='{user_id}' AND pending IS NOT NULL") == [["0"]])
    texts = wait_until("the sign-in is logged", 60, lambda: [e["text"] for e in logged(slug) if e.get("action") == "sign-in.succeeded"])
    check(texts == [f"{slug}: signed in (password)"], f"{texts}")


def expiring_chain(key):
    """Returns a certificate for the key that expires in 20 days."""
    base = f"{TMP}/{tag()}"
    Path(f"{base}.csr").write_text(key["request"])
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=Short CA", "-keyout", f"{base}.key", "-out", f"{base}.ca"], check=True, capture_output=True)
    Path(f"{base}.ext").write_text("keyUsage=digitalSignature\nextendedKeyUsage=codeSigning\n")
    leaf = subprocess.run(["openssl", "x509", "-req", "-in", f"{base}.csr", "-CA", f"{base}.ca", "-CAkey", f"{base}.key", "-days", "20", "-extfile", f"{base}.ext"], check=True, capture_output=True, text=True).stdout
    return leaf + Path(f"{base}.ca").read_text()


def mails_administrators_about_changes():
    _, address, user_id = person(["global-administrator"])
    name = f"many-{tag()}"

    def received(subject, text):
        return [m["text"] for m in mails_about(address, subject) if text in m["text"]]

    project(name)
    created = [policy(name, slug=f"p{i}") for i in range(20)]
    token = call("POST", "Tokens", {"userId": user_id, "name": name}, 201)
    call("DELETE", f"Tokens/{token['tokenId']}")
    draft = call("POST", "SigningPolicies", {"project": name, "slug": "guarded", "name": "Guarded", "certificate": "release", "quorum": 1, "approvers": ["alice"], "submitters": ["ci"]}, 202)["draftId"]
    label = f"key-{tag()}"
    key = Organization.quickstart().create_key(label)
    chain = expiring_chain(key)
    Organization.quickstart().allow_test_signing(chain)
    certificate = call("POST", "Certificates", {"slug": name, "name": name, "key": label, "chain": chain, "purpose": "test"}, 201)
    expiring = wait_until("the gateway accepts the key's new minimum", 60, lambda: Organization.quickstart().call("PUT", f"SigningPolicies/{created[0]['id']}", {"certificate": name}).get("id"))
    try:
        wait_until("the mail about the policies", 120, lambda: received("changes to signing policies", f"{name}/p19, created by Ada Administrator (ada)"))
        texts = received("", f"Signing policy: {name}/p")
        check(len(texts) <= 3 and all("Link: " in text for text in texts), f"{len(texts)} mails for 21 changes")
        texts = wait_until("the mail about the token", 120, lambda: received("API token", f"/{name}, "))
        check(len(texts) == 1 and texts[0].count(f"/{name}, ") == 1 and "/people?show=tokens" in texts[0] and token["token"] not in texts[0], f"{texts}")
        check("/activity" in wait_until("the mail about the draft", 120, lambda: received("Signature required", draft))[0], "the mail about the draft has no link")
        wait_until("the expiry warning, without a restart", 120, lambda: received(f"Certificate {name} expires", f"/certificates/{name}"))
    finally:
        call("DELETE", f"Drafts/{draft}")
        call("DELETE", f"SigningPolicies/{expiring}")
        call("DELETE", f"Certificates/{certificate['id']}")
    wait_until("the mail about the deleted certificate", 120, lambda: received("", f"Certificate: {name}, deleted"))
    check(not [m for m in mails_about("alice@example.com", "") if name in m["text"]], "a user without a role got the mail")

    # After an upgrade the notifier has no record of what it has processed.
    count = len(received("", name))
    sql("DELETE FROM notices WHERE notice_id IN ('changes', 'drafts') OR notice_id IN (SELECT event_id FROM config_revisions WHERE kind IN (3, 4, 7))")
    wait_until("the notifier polls again", 60, lambda: sql("SELECT COUNT(*) FROM notices WHERE notice_id='drafts'") == [["1"]])
    call("PUT", f"SigningPolicies/{created[1]['id']}", {"name": "Renamed"})
    text = wait_until("the mail about the new change", 120, lambda: received("", f"{name}/p1, changed"))[0]
    check(text.count(f": {name}/") == 1 and len(received("", name)) == count + 1, f"old changes were mailed again: {text}")
    call("PUT", f"Users/{user_id}", {"disabled": True})


def exports_activity_in_a_browser():
    slug, address, user_id = person(name="=1+1")
    Browser().sign_in(address, "not the password", expect=401)
    Browser().sign_in(address)
    project(slug)
    policy(slug, submitters=[slug, "ci"])
    token = call("POST", "Tokens", {"userId": user_id, "name": "laptop"}, 201)["token"]
    status, _, answer = http("POST", f"{API}/SigningRequests", *multipart([("ProjectSlug", slug), ("SigningPolicySlug", "signing")], [("Artifact", "hello.exe", unique_pe())]), token=token)
    check(status == 201, f"{status} {answer}")
    request = json.loads(answer)["signingRequestId"]
    wait_final(request, expect="Completed")
    download(request)
    call("POST", "Keys", {"label": f"a\u202eb-{tag()}", "type": "ec-p256"}, 202, token=call("POST", "Tokens", {"userId": call("PUT", f"Users/{user_id}", {"roles": ["certificate-administrator"]})["userId"], "name": "keys"}, 201)["token"])
    for i in range(105):  # more than one page of changes
        call("PUT", f"Users/{user_id}", {"name": f"=1+{i} {slug}"})
    expected = wait_for_log_positions(entity=user_id)

    directory = f"{RUN}/pages/activity"
    given = {"url": URL, "pictures": directory, "cookie": people("ada")["ada"]["cookie"], "slug": slug, "request": f"/Web/{ORG}/SigningRequests/{request}"}
    done = subprocess.run(["node", f"{ROOT}/web/tests/activity.mjs"], capture_output=True, text=True, timeout=280, cwd=f"{ROOT}/web", env=dict(os.environ, STORY=json.dumps(given)))
    check(done.returncode == 0, f"{done.stdout}{done.stderr}")
    as_csv, as_json = (Path(f"{directory}/activity.{suffix}").read_text(encoding="utf-8-sig") for suffix in ("csv", "json"))
    rows = list(csv.DictReader(as_csv.splitlines()))
    check({r["Event"]: int(r["Log"]) for r in rows} == {e["eventId"]: e["leaf"] for e in expected}, "the CSV file lacks entries or their audit entry numbers")
    check(not [cell for row in rows for cell in row.values() if cell.startswith("=")], "a cell is a formula")
    check("\u202e" not in as_csv + as_json and "U+202E" in as_csv, "an export has a bidirectional control character")
    check([(e["eventId"], e.get("key", {}).get("label")) for e in json.loads(as_json)["events"]] == [(e["eventId"], e.get("key", {}).get("label")) for e in expected], "the JSON file differs from the API")
    group = next(g for g in call("GET", "Groups")["groups"] if g["slug"] == f"of-{slug}")
    check(group["members"] == ["alice"], f"a member who was selected but not added is missing: {group}")
    call("PUT", f"Users/{user_id}", {"disabled": True})


def reports_audit_log_status():
    status = call("GET", "AuditLog")
    check(status["status"] == "Verified" and status["entries"] == int(status["checkpoint"].split("\n")[1]) > 0, f"{status}")
    check(datetime.datetime.fromisoformat(status["newestEntryAt"]) <= datetime.datetime.now(datetime.UTC), f"{status}")
    call("GET", "AuditLog", code=403, token=user_with_token()[1])

    copy = Path(f"{TMP}/log-copy")
    copy.mkdir()
    with extra_gateway(f"log.url: {copy}") as gateway:
        def status_of_copy():
            return Browser(f"http://127.0.0.1:{gateway.port}").call("GET", f"{ORG}/AuditLog", headers={"Authorization": f"Bearer {ADMIN}"})
        check(status_of_copy() == {"status": "Unavailable"}, "a log without a checkpoint")
        (copy / "checkpoint").write_text(status["checkpoint"].replace(f"\n{status['entries']}\n", "\n0\n", 1))
        check(status_of_copy() == {"status": "Invalid"}, "a checkpoint with a changed size")


if __name__ == "__main__":
    run_scenario(globals())
