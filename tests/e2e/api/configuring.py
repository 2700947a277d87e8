#!/usr/bin/env python3
"""Tests configuration changes while Kafka is unavailable, and what each gateway knows about them.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import base64
import json
import re
import urllib.request
import uuid

from api.accounts import Browser, invited
from world import (
    API,
    ENV,
    ORG,
    ROOT,
    RUN,
    TMP,
    URL,
    check,
    cli,
    decide,
    extra_gateway,
    http,
    invitation,
    post_file,
    ready,
    run_scenario,
    session,
    sql,
    stack,
    status_of,
    submit,
    unique_pe,
    wait_final,
    wait_until,
)

ADMIN = ENV["COUNTERSIGN_ADMIN_TOKEN"]


def text_of(path):
    with open(path, encoding="utf-8", errors="backslashreplace") as f:
        return f.read()


def metric(name):
    port = re.search(r"^health_gateway=(\d+)$", text_of(f"{RUN}/stack/ports"), re.M).group(1)
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=10) as r:
        found = re.search(rf"^{name} (\S+)$", r.read().decode(), re.M)
    return float(found.group(1)) if found else None


def apply_now(change, *options, code):
    """The quickstart's organisation, changed by a function of its text; the command line's exit status is judged."""
    with open(f"{TMP}/now.yaml", "w") as f:
        f.write(change(text_of(f"{ROOT}/deploy/quickstart/organization.yaml")))
    return cli("config", "apply", f"{TMP}/now.yaml", "--tokens-directory", f"{RUN}/tokens", *options, code=code, token=ADMIN)


def listed(token, port=None):
    """The status that a call with this token gets, at the installation's gateway or at another one."""
    url = API if port is None else f"http://127.0.0.1:{port}/Api/v1/{ORG}"
    return http("GET", f"{url}/SigningRequests?limit=1", token=token)[0]


def projects(port=None):
    url = API if port is None else f"http://127.0.0.1:{port}/Api/v1/{ORG}"
    return {e["slug"]: e["revision"] for e in json.loads(http("GET", f"{url}/Configuration", token=ADMIN)[2])["entities"] if e["kind"] == 5}


def changes_and_revokes_while_kafka_is_away():
    """A change is pending until Kafka has it, and gets there without anybody's help; a revocation counts at once, at every gateway."""
    apply_now(str, code=0)
    alice, ci = session("alice"), ENV["COUNTERSIGN_TOKEN"]

    def changed(t):
        t = t.replace("name: Hello\n", f"name: Hello {uuid.uuid4().hex[:6]}\n", 1)
        t = t.replace("{user: alice, name: alice}", "{user: alice, name: alice, revoked: true}")
        return t.replace("name: Build server, ci: true,", "name: Build server, ci: true, disabled: true,")
    with extra_gateway() as other:
        check([listed(t, p) for t in (alice, ci) for p in (None, other.port)] == [200] * 4, "the tokens must work first")
        before = projects()["hello"]
        stack("down", "kafka")
        try:
            p = apply_now(changed, "--timeout", "1", code=4)
            check("is waiting for Kafka to acknowledge" in p.stderr and "do not need to send them again" in p.stderr, p.stderr)
            wait_until("a revoked token and a disabled user open nothing, here and there", 5, lambda: [listed(t, p) for t in (alice, ci) for p in (None, other.port)] == [401] * 4)
            check(projects()["hello"] == before, "what Kafka does not have yet is shown as if it were in force")
            again = apply_now(changed, "--timeout", "1", code=2)
            check("saved and waiting for Kafka" in again.stderr, f"changed again meanwhile: {again.stderr}")
            wait_until("the metric counts what waits", 10, lambda: (metric("cs_gateway_changes_waiting") or 0) >= 3)
            wait_until("readiness counts it, too", 30, lambda: b"configuration changes are waiting" in ready("gateway")[2])
        except AssertionError:
            stack("up", "kafka")
            apply_now(str, code=None)
            raise
        stack("up", "kafka")
        wait_until("the change, here and there, without anybody's help", 90, lambda: [projects(p)["hello"] for p in (None, other.port)] == [before + 1] * 2)
        wait_until("nothing waits", 10, lambda: metric("cs_gateway_changes_waiting") == 0)
        check([listed(t, p) for t in (alice, ci) for p in (None, other.port)] == [401] * 4, "what was revoked works again")
        wait_until("the gateway is ready", 60, lambda: ready("gateway")[0] == 200)
        apply_now(str, code=0)
        wait_until("they work again", 10, lambda: [listed(t, p) for t in (alice, ci) for p in (None, other.port)] == [200] * 4)


def logs_each_call():
    """One line a call, which says who and what and from where; whatever somebody writes stays a value, and no secret gets there."""
    mark, path = uuid.uuid4().hex[:12], f"{RUN}/logs/gateway.log"

    def lines(log, text):
        return [line for line in text_of(log).split("\n") if text in line]

    def one(log, text):
        return wait_until(f"a call's line with {text}", 10, lambda: [line for line in lines(log, text) if " event=call " in line])[-1]
    r = submit(unique_pe(), "release-signing")
    line = one(path, f"request={r} method=POST")
    check(re.search(rf"event=call user=ci token=ci client=127\.0\.0\.1 request={r} method=POST path=/Api/v1/{ORG}/SigningRequests status=201 us=\d+ bytes=\d+$", line), line)
    http("GET", f"{URL}/{mark}/%0Auser=ada%20x%22?token=secret-{mark}", token=None)
    check(f'path="/{mark}/\\nuser=ada x\\"" status=404' in one(path, mark), f"{lines(path, mark)}")
    check(not lines(path, f"secret-{mark}"), "the query is in the log")
    http("GET", f"{API}/SigningRequests", token=f"cst_{mark}")
    wait_until("a refused call is logged, too", 10, lambda: lines(path, 'user="" token="" client=127.0.0.1 request="" method=GET path=/Api/v1/' + ORG + "/SigningRequests status=401"))
    alice = invitation(r, "alice@example.com")
    for url in (f"{URL}/decide%23{alice.token}", f"{URL}/decide/{alice.token}", f"{URL}/{alice.approve}"):  # links that a mail program spoiled
        http("GET", url, token=None)
    check(decide(alice.token, alice.approve)[0] in (200, 202), "the decision")
    one(path, "path=/Api/v1/Decisions status=20")
    for what in (alice.token, alice.approve, alice.deny, f"cst_{mark}"):
        check(not lines(path, what), f"the log has a secret: {lines(path, what)[:1]}")
    http("GET", f"{URL}/Api/healthz", token=None)
    with extra_gateway("trusted_proxies: 127.0.0.0/8") as proxied, extra_gateway("access_log: false") as silent:
        for g in (proxied, silent):
            http("GET", f"http://127.0.0.1:{g.port}/{mark}", headers={"X-Forwarded-For": "10.9.9.9, 203.0.113.7"}, token=None)
        check("client=203.0.113.7 " in one(proxied.log.name, mark), f"{lines(proxied.log.name, mark)}")
        http("GET", f"{URL}/{mark}x", headers={"X-Forwarded-For": "203.0.113.7"}, token=None)
        check("client=127.0.0.1 " in one(path, f"{mark}x"), "anybody says where he is")
        check(not lines(silent.log.name, "event=call"), "calls are logged that should not be")
    check(not lines(path, "healthz"), "health calls are logged")


def forgets_a_person():
    """Name, address and key are deleted, and with the key whatever he wrote; no mail waits for him, and his requests go on."""
    name, text = f"emil-{uuid.uuid4().hex[:8]}", "Emil's own words"
    policy = f"        - {{slug: {name}, name: Emil's, certificate: release, quorum: 1, approvers: [alice], submitters: [ci]}}\n"
    person = f"    - {{slug: {name}, name: Emil, email: {name}@example.com}}\n"

    def organization(person, token, submitters="[ci]"):
        return lambda t: t.replace("\n  tokens:\n", f"{person}\n  tokens:\n{token}", 1).rstrip() + "\n" + policy.replace("[ci]", submitters)
    apply_now(organization(person, f"    - {{user: {name}, name: {name}}}\n", f"[{name}]"), code=0)
    emil = session(name)
    status, _, body = post_file(unique_pe(), name, extra=[("Description", text)], token=emil)
    check(status == 201, body)
    r = json.loads(body)["signingRequestId"]
    user = sql(f"SELECT user_id FROM users_private WHERE email='{name}@example.com'")[0][0]
    alice = invitation(r, "alice@example.com")

    def shown():
        return json.loads(http("GET", f"{API}/SigningRequests/{r}", token=session("alice"))[2])
    check(shown()["description"] == text, f"{shown()}")

    b = Browser()
    b.sign_in(invited(name))
    b.call("PUT", "Me/Settings", {"timeZone": "Europe/Vienna"})

    said = apply_now(organization(person.replace("}", ", forgotten: true}"), ""), code=2).stderr
    check(said.count("'forgotten' must not have '") == 2, f"his name and address stay in the file: {said}")
    gone = f"    - {{slug: {name}, forgotten: true}}\n"
    robot = f"    - {{slug: {name}-ci, name: His, ci: true, responsible: {name}}}\n"
    for role, change in (("approvers", lambda t: organization(gone, "")(t).replace("approvers: [alice]", f"approvers: [{name}]")), ("responsible", organization(gone + robot, ""))):
        said = apply_now(change, code=2).stderr
        check(f"'{name}' was erased; name another user in '{role}'" in said, said)
    apply_now(organization(gone, ""), code=0)
    for table in ("users_private", "accounts", "settings"):
        check(sql(f"SELECT COUNT(*) FROM {table} WHERE user_id='{user}'") == [["0"]], f"{table} still knows him")
    check(shown()["description"] == "", f"{shown()}")
    e = next(e for e in json.loads(http("GET", f"{API}/Configuration", token=ADMIN)[2])["entities"] if e["id"] == user)
    body = base64.b64encode(base64.b64decode(e["body"]).replace(b"\x38\x01", b"")).decode()  # and no more disabled
    status, _, said = http("POST", f"{API}/Configuration", {"changes": [{"kind": e["kind"], "id": user, "revision": e["revision"] + 1, "body": body}], "people": []}, token=ADMIN)
    check(status == 400 and b"a user whose personal data is erased must also be disabled" in said, f"{status} {said!r}")
    check(listed(emil) == 401, "he still gets in")
    alice = invitation(r, "alice@example.com", newer_than=1)  # he was the policy's submitter: it has changed
    check(decide(alice.token, alice.approve)[0] in (200, 202), "approval")
    wait_until("his request is signed", 60, lambda: shown()["status"] == "Completed")
    wait_until("nobody tries to write to him", 60, lambda: sql(f"SELECT last_error FROM deliveries WHERE request_id='{r}' AND recipient_id='{user}' AND state<>'due'"))
    check("\n0 changes made" in "\n" + apply_now(organization(gone, ""), code=0).stdout, "he is forgotten again and again")


def refreezes_after_an_administrator_is_removed():
    """Two administrators thaw a protected key, and one of them is removed: it is frozen again, for everybody and without a restart, and can be thawed anew."""
    people = {f"{who} {uuid.uuid4().hex[:6]}": f"{TMP}/{who}.key" for who in ("Grace", "Edsger")}
    for who, key in people.items():
        cli("trust", "administrator", "add", "--name", who, "--organization", "hello", "--key", key)

    def frozen():
        return [f["revision"] for f in json.loads(http("GET", f"{API}/Freezes", token=ADMIN)[2])["freezes"] if f["frozen"] and f["name"] == "release"]

    def thaw(key):
        cli("thaw", "key", "release", "--key", ENV["COUNTERSIGN_ADMIN_KEY"], "--key", key, token=ADMIN)

    def approved(r):
        alice = invitation(r, "alice@example.com")
        check(decide(alice.token, alice.approve)[0] in (200, 202), "approval")
        return r
    (first, key), (_, other) = people.items()
    cli("freeze", "key", "release", "--reason", "a test", token=ADMIN)
    thaw(key)
    check(not frozen(), "it is thawed")
    wait_final(approved(submit(unique_pe(), "release-signing")), 90, expect="Completed")
    r = submit(unique_pe(), "release-signing")  # the gateway refuses new requests during a freeze
    try:
        cli("trust", "administrator", "remove", first)
        wait_until("the gateway says that it is frozen again", 30, frozen)
        approved(r)
        wait_until("no key is used for it", 60, lambda: "frozen" in json.dumps(status_of(r)))
    finally:
        thaw(other)
    wait_final(r, 90, expect="Completed")


if __name__ == "__main__":
    run_scenario(globals())
