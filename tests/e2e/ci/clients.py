"""Tests the REST API as its clients see it. run.py runs these scenarios.
SPDX-License-Identifier: Apache-2.0"""
import base64
import hashlib
import json
import os
import re
import select
import socket
import subprocess
import urllib.parse
import uuid
from http.client import HTTPConnection

from api.accounts import touch_every_account_route
from api.console_routes import touch_every_console_route
from api.entities import touch_every_entity_route
from api.uploads import touch_every_upload_route
from world import *


def pages(query, token, name="cursor"):
    """Every row of the list, page by page; 'before' is the former name of the cursor."""
    rows, cursor = [], ""
    for _ in range(100):
        status, _, body = http("GET", f"{API}/SigningRequests?{query}{cursor}", token=token)
        check(status == 200, f"the list: {status} {body!r}")
        page = json.loads(body)
        rows += page["signingRequests"]
        if "next" not in page:
            return rows
        cursor = f"&{name}={page['next']}"
    fail("the list has no end")


def lists_what_may_be_read():
    """The list: pages without loss, filters, and the same rule for who sees what as for one request."""
    project = "listed-" + uuid.uuid4().hex[:8]
    apply(lambda t: t.replace("  tokens:\n", "    - {slug: rita, name: Rita Reader, email: rita@example.com}\n    - {slug: nick, name: Nick Nobody, email: nick@example.com}\n    - {slug: sam, name: Sam Submitter, email: sam@example.com}\n\n  tokens:\n"
          + "".join(f"    - {{user: {u}, name: {u}}}\n" for u in ("rita", "nick", "sam"))).rstrip()
          + f"""
    - slug: {project}
      name: Listed
      readers: [rita]
      artifact-configurations:
        - {{slug: default, name: One, default: true, xml: '<artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1"><pe-file><authenticode-sign/></pe-file></artifact-configuration>'}}
      signing-policies:
        - {{slug: quick, name: Quick, certificate: test-rsa, quorum: 0, submitters: [ci, sam]}}
        - {{slug: asked, name: Asked, certificate: release, quorum: 1, approvers: [alice], submitters: [ci]}}
""")
    people = {who: session(who) for who in ("rita", "nick", "sam", "alice")} | {"ci": ENV["COUNTERSIGN_TOKEN"], "ada": ENV["COUNTERSIGN_ADMIN_TOKEN"]}

    def post(policy, content, who="ci"):
        body, h = multipart([("ProjectSlug", project), ("SigningPolicySlug", policy)], [("Artifact", "a.exe", content)])
        status, _, answer = http("POST", f"{API}/SigningRequests", body, h, token=people[who])
        check(status == 201, f"submit: {status} {answer!r}")
        return json.loads(answer)["signingRequestId"]
    contents = [unique_pe() for _ in range(5)]
    quick = [post("quick", c) for c in contents] + [post("quick", unique_pe(), "sam")]
    bad = post("quick", b"not an executable")
    asked = post("asked", unique_pe())
    for r in quick:
        wait_final(r, expect="Completed")
    wait_final(bad, expect="Failed")
    wait_workflow(asked, "WaitingForApproval")
    # Everything in the same millisecond: no page border loses or repeats one.
    everything = set(quick) | {bad, asked}
    sql(f"UPDATE requests SET submitted_at_ms=1700000000000 WHERE request_id IN ({','.join(repr(r) for r in everything)})")
    for limit, name in ((1, "cursor"), (2, "before"), (3, "cursor"), (7, "before"), (8, "cursor"), (100, "cursor")):
        rows = [r["signingRequestId"] for r in pages(f"projectSlug={project}&limit={limit}", people["ada"], name)]
        check(sorted(rows) == sorted(everything), f"pages of {limit}: {len(rows)} rows, {len(set(rows))} different, expected {len(everything)}")
    for who, want in (("ada", everything), ("ci", everything), ("rita", everything), ("sam", set(quick) | {bad}), ("alice", {asked}), ("nick", set())):
        rows = {r["signingRequestId"] for r in pages(f"projectSlug={project}", people[who])}
        alone = {r for r in everything if http("GET", f"{API}/SigningRequests/{r}", token=people[who])[0] == 200}
        check(rows == alone == want, f"{who} sees {len(rows)} in the list, {len(alone)} one by one, expected {len(want)}")
    check(not pages("", people["nick"]), "somebody without any role sees requests")
    digest = hashlib.sha256(contents[0]).hexdigest()
    for query, want in (("status=Failed", {bad}), ("status=waitingforapproval", {asked}), ("status=Failed,WaitingForApproval", {bad, asked}), ("signingPolicySlug=asked", {asked}),
                        ("status=Denied", set()), (f"sha256={digest}", {quick[0]}), (f"sha256={digest.upper()}&status=Completed", {quick[0]})):
        rows = {r["signingRequestId"] for r in pages(f"projectSlug={project}&{query}", people["ada"])}
        check(rows == want, f"{query}: {rows}, expected {want}")
    check(not pages("projectSlug=nope", people["ada"]), "an unknown project has requests")
    for query, field in (("limit=x", "limit"), ("limit=0", "limit"), ("limit=-1", "limit"), ("cursor=17", "cursor"), ("cursor=", "cursor"), ("before=x", "before"), ("sha256=abc", "sha256"), ("status=Nonsense", "status")):
        status, _, body = http("GET", f"{API}/SigningRequests?{query}")
        check(status == 400 and field in json.loads(body)["errors"], f"{query}: {status} {body!r}")
    for wait in ("x", "", "-1", "2.5", "60"):
        status, _, body = http("GET", f"{API}/SigningRequests/{bad}/Status?waitSeconds={wait}")
        check(status == 200, f"waitSeconds={wait}: {status} {body!r}")
    cli("cancel", asked)
    apply(lambda t: t)


def describes_every_answer():
    """The gateway serves its own description; every operation answers as it says. (So does every answer in the other scenarios: world.http() looks.)"""
    status, headers, body = http("GET", f"{URL}/Api/openapi.yaml", token=None)
    check(status == 200 and headers["Content-Type"] == "application/yaml" and body == open(f"{ROOT}/docs/openapi.yaml", "rb").read(), "the description is another one")
    check(http("HEAD", f"{URL}/api/OpenAPI.yaml/", token=None)[0] == 200, "HEAD of the description")
    # A judge that lets everything pass is none.
    good = status_of(submit(unique_pe()))
    url, json_type = f"{API}/SigningRequests/{good['signingRequestId']}", {"Content-Type": "application/json"}
    for what, code, h, document in (("a missing member", 200, json_type, {k: v for k, v in good.items() if k != "isFinalStatus"}), ("an unknown member", 200, json_type, {**good, "more": 1}),
                                    ("null instead of nothing", 200, json_type, {**good, "signedArtifactLink": None}), ("an unknown status", 200, json_type, {**good, "status": "Done"}),
                                    ("another status code", 418, json_type, good), ("503 without Retry-After", 503, json_type, {}), ("another type", 200, {"Content-Type": "text/html"}, good)):
        check(DESCRIPTION.judge("GET", url, code, h, json.dumps(document)), f"the description allows {what}")
    DESCRIPTION.seen.clear()
    ada, alice_token = ENV["COUNTERSIGN_ADMIN_TOKEN"], session("alice")
    apply(lambda t: t.rstrip() + "\n        - {slug: by-session, name: By session, certificate: test-rsa, quorum: 1, assurance: session, approvers: [alice, bob], submitters: [ci]}\n")

    def want(status, method, url, *args, **kw):
        got = http(method, url, *args, **kw)
        check(got[0] == status, f"{method} {url}: {got[0]}, expected {status}: {got[2][:300]!r}")
        return got[2]
    want(200, "GET", f"{URL}/Api/healthz", token=None)
    want(200, "GET", f"{URL}/Api/openapi.yaml", token=None)
    body, h = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "a.exe", unique_pe()), ("Origin.BuildData.BuildSettingsFile", "a.json", b"{}")])
    done = json.loads(want(201, "POST", f"{API}/SigningRequests/SubmitWithArtifact", body, h))["signingRequestId"]
    wait_final(done, expect="Completed")
    other, h2 = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "a.exe", unique_pe())])
    key = {"Idempotency-Key": uuid.uuid4().hex}
    want(201, "POST", f"{API}/SigningRequests", body, {**h, **key})
    want(422, "POST", f"{API}/SigningRequests", other, {**h2, **key})
    want(200, "GET", f"{API}/SigningRequests/Repeat?projectSlug=hello&signingPolicySlug=test-signing", headers=key)
    want(400, "GET", f"{API}/SigningRequests/Repeat?projectSlug=hello&signingPolicySlug=test-signing")
    want(200, "GET", f"{API}/SigningRequests/{done}/BuildSettingsFile")
    want(200, "GET", f"{API}/SigningRequests?limit=3&projectSlug=hello&status=Completed")
    want(200, "GET", f"{API}/SigningRequests/{done}?waitSeconds=1")
    want(200, "GET", f"{API}/SigningRequests/{done}/Status")
    want(200, "GET", f"{API}/SigningRequests/{done}/Contents")
    for what in ("SignedArtifact", "UnsignedArtifact"):
        want(200, "GET", f"{API}/SigningRequests/{done}/{what}")
        want(200, "HEAD", f"{API}/SigningRequests/{done}/{what}")
        want(206, "GET", f"{API}/SigningRequests/{done}/{what}", headers={"Range": "bytes=1-2"})
        want(416, "GET", f"{API}/SigningRequests/{done}/{what}", headers={"Range": "bytes=99999999-"})
    want(409, "POST", f"{API}/SigningRequests/{done}/Cancel", {})
    want(200, "GET", f"{API}/Cryptoki/MySigningPolicies")
    want(200, "GET", f"{API}/Configuration", token=ada)
    want(403, "GET", f"{API}/Configuration")
    want(400, "POST", f"{API}/Configuration", {"changes": [{"id": "x"}]}, token=ada)
    want(200, "POST", f"{API}/Configuration", {"changes": []}, token=ada)
    want(200, "POST", f"{API}/Configuration/Trial", {"changes": []}, token=ada)
    payload = {"SignatureAlgorithm": "RsaPkcs1", "RsaHashAlgorithm": "2.16.840.1.101.3.4.2.1", "Base64EncodedHash": base64.b64encode(uuid.uuid4().bytes * 2).decode(), "ProjectSlug": "hello", "SigningPolicySlug": "test-signing"}
    want(200, "POST", f"{API}/SigningRequests/SignHash", payload)
    want(400, "POST", f"{API}/SigningRequests/SignHash", {**payload, "Base64EncodedHash": "AA=="})
    want(400, "POST", f"{API}/SigningRequests/SignHash", b"{", {"Content-Type": "application/json"})
    by_session = [submit(unique_pe(), "by-session") for _ in range(2)]
    for r, verb in zip(by_session, ("Approve", "Deny")):
        wait_workflow(r, "WaitingForApproval")
        want(403, "POST", f"{API}/SigningRequests/{r}/{verb}", {})
        want(200, "POST", f"{API}/SigningRequests/{r}/{verb}", {"comment": "seen"}, token=alice_token)
        want(409, "POST", f"{API}/SigningRequests/{r}/{verb}", {}, token=alice_token)
    r = submit(unique_pe(), "two-person-signing", extra=[("Description", "Described"), ("Origin.BuildData.Url", "https://ci.example/1")])
    one, two, three = (invitation(r, f"{who}@example.com") for who in ("alice", "bob", "carol"))
    want(400, "GET", f"{API}/SigningRequests/{r}/SignedArtifact")
    want(200, "POST", f"{API}/SigningRequests/{r}/Resend", {})
    decisions = f"{URL}/Api/v1/Decisions"
    want(403, "POST", f"{decisions}/Preview", {"token": "nonsense"}, token=None)
    want(400, "POST", f"{decisions}/Preview", {}, token=None)
    want(403, "POST", decisions, {"token": one.token, "code": "0000-0000"}, token=None)
    want(400, "POST", decisions, {"token": one.token, "code": "?"}, token=None)
    want(200, "POST", decisions, {"token": one.token, "code": one.approve, "dryRun": True}, token=None)
    want(200, "POST", decisions, {"token": one.token, "code": one.approve, "comment": "fine"}, token=None)
    want(409, "POST", decisions, {"token": one.token, "code": one.approve}, token=None)
    for link in (one, two):
        shown = json.loads(want(200, "POST", f"{decisions}/Preview", {"token": link.token}, token=None))
        check(shown["description"] == "Described" and shown["decisions"][0]["comment"] == "fine", shown)
    want(200, "POST", f"{API}/SigningRequests/{r}/Cancel", {"reason": "enough"})
    wait_final(r, expect="Canceled")
    want(200, "POST", f"{decisions}/Preview", {"token": three.token}, token=None)
    want(401, "GET", f"{API}/SigningRequests", token=None)
    want(404, "GET", f"{URL}/Api/v1/nothing/here/at/all")
    want(405, "PUT", f"{API}/SigningRequests", b"")
    waits = submit(unique_pe(), "by-session")
    frozen = json.loads(want(200, "POST", f"{API}/Freezes", {"kind": "policy", "target": "hello/by-session", "reason": "described"}, token=ada))
    status, _, body = post_file(unique_pe(), "by-session")
    check((status, json.loads(body)["code"]) == (403, "signing.frozen"), f"a new one: {status} {body}")
    shown = wait_until("the status document says that it is frozen", 20, lambda: status_of(waits).get("frozen"))
    check(shown["reason"] == "described", shown)
    want(400, "POST", f"{API}/Freezes", {"kind": "nonsense", "reason": "x"}, token=ada)
    want(202, "POST", f"{API}/Keys/default/Resume", {}, token=ada)
    logged = submit(unique_pe())
    wait_final(logged, expect="Completed")
    wait_until("the receipt", 60, lambda: http("GET", f"{API}/SigningRequests/{logged}/Receipt")[0] == 200)
    want(200, "GET", f"{API}/SigningRequests/{logged}/Receipt")
    want(403, "POST", f"{API}/Freezes", {"kind": "policy", "target": "hello/by-session", "reason": "x"})
    want(200, "GET", f"{API}/Freezes", token=ada)
    want(200, "POST", f"{API}/Freezes/{frozen['id']}/Thaw", {"reason": "described"}, token=ada)
    want(409, "POST", f"{API}/Freezes/{frozen['id']}/Thaw", {"reason": "again"}, token=ada)
    want(200, "POST", f"{API}/SigningRequests/{waits}/Cancel", {})
    touch_every_account_route()
    touch_every_upload_route()
    touch_every_entity_route()
    touch_every_console_route(logged)
    operations = {o["operationId"] for item in DESCRIPTION.document["paths"].values() for verb, o in item.items() if verb != "parameters"}
    operations -= {"events", "beginWithProvider", "returnFromProvider", "redeemCode"}  # called at gateways of their own, or without an end
    operations -= {"submitFromGitHub", "getStatusForGitHub", "getSignedArtifactForGitHub"}  # github.py, at a gateway that asks a stand-in
    succeeded = {o for o, code in DESCRIPTION.seen if code < 300}
    check(succeeded == operations, f"never seen to succeed: {sorted(operations - succeeded)}")
    apply(lambda t: t)


def refuses_too_large_uploads():
    """413 that can be read, for one length and for chunks, whether the client listens while it sends or not; and not everything is read first."""
    before = set(drafts())  # jobs that wait for a key or an authority keep room for their signature
    limit, slack = 1 << 20, 48 << 20  # slack: what the gateway may drop, and what fits into two sockets
    begin, _ = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "a.exe", b"")], "x")
    begin = begin[:begin.rindex(b"\r\n--x--")]

    def head(path, *more):
        return "\r\n".join([f"POST /Api/v1/{ORG}/{path} HTTP/1.1", "Host: x", f"Authorization: Bearer {ENV['COUNTERSIGN_TOKEN']}", *more, "", ""]).encode()

    def chunk(data):
        return f"{len(data):x}\r\n".encode() + data + b"\r\n"
    multi, chunked = "Content-Type: multipart/form-data; boundary=x", "Transfer-Encoding: chunked"
    piece = bytes(64 * 1024)

    def expect_413(s, what):
        status, headers, body = read_answer(s)
        check(status == 413, f"{what}: {status} {body!r}")
        j = json.loads(body)
        check(j["status"] == 413 and "large" in j["detail"] and j["code"].endswith("too_large"), f"{what}: {j}")

    def sends_all_first(g, size, what, *more):
        """As simple clients do: everything is sent before anything is read."""
        with g.connect() as s:
            body = begin + bytes(size)
            if chunked in more:
                s.sendall(head("SigningRequests", multi, *more))
                for at in range(0, len(body), 50000):
                    s.sendall(chunk(body[at:at + 50000]))
                s.sendall(b"0\r\n\r\n")
            else:
                s.sendall(head("SigningRequests", multi, f"Content-Length: {len(body)}") + body)
            expect_413(s, what)

    def sends_for_ever(g, what, *headers, path="SigningRequests", first=b""):
        with g.connect() as s:
            s.sendall(head(path, *headers))
            sent, answer = 0, None
            data = chunk(piece) if chunked in headers else piece
            s.sendall(chunk(first) if chunked in headers and first else first)
            try:
                while sent < 4 * slack:
                    s.sendall(data)
                    sent += len(piece)
            except OSError:
                pass  # it closed at last; the answer lies in our socket
            expect_413(s, what)
            check(sent < limit + slack, f"{what}: {sent} bytes were taken before the connection was closed")
    for tls in (False, True):
        with extra_gateway(f"limits.artifact_bytes: {limit}", tls=tls) as g:
            how = "TLS, " if tls else ""
            sends_all_first(g, limit + 4096, f"{how}chunks, a little too much", chunked)
            sends_all_first(g, 6 << 20, f"{how}chunks, much too much", chunked)
            sends_all_first(g, 6 << 20, f"{how}one length")
            sends_all_first(g, limit + 4096, f"{how}one length, a little too much")
            sends_for_ever(g, f"{how}chunks without end", multi, chunked, first=begin)
            sends_for_ever(g, f"{how}text without end", multi, chunked, first=begin.replace(b"Artifact", b"Artefact"))
            sends_for_ever(g, f"{how}a length without end", multi, f"Content-Length: {1 << 40}", first=begin)
            sends_for_ever(g, f"{how}JSON without end", "Content-Type: application/json", chunked, path="SigningRequests/SignHash")
            with g.connect() as s:  # the gateway is as well as before
                body, h = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "a.exe", unique_pe())])
                s.sendall(head("SigningRequests", f"Content-Type: {h['Content-Type']}", f"Content-Length: {len(body)}") + body)
                status, _, body = read_answer(s)
                check(status == 201, f"{how}a small artifact after large ones: {status} {body!r}")
    with extra_gateway(f"limits.artifact_bytes: {limit}") as g, open(f"{TMP}/large", "wb") as f:
        f.truncate(200 << 20)
        for more in ([], ["-H", "Transfer-Encoding: chunked"], ["-H", "Expect:"]):
            p = subprocess.run(["curl", "-sS", "-w", "%{http_code}", "-H", f"Authorization: Bearer {ENV['COUNTERSIGN_TOKEN']}", *more, "-F", "ProjectSlug=hello", "-F", "SigningPolicySlug=test-signing",
                                "-F", f"Artifact=@{TMP}/large", f"http://127.0.0.1:{g.port}/Api/v1/{ORG}/SigningRequests"], capture_output=True, text=True, timeout=60)
            check(p.stdout.endswith("413") and "artifact.too_large" in p.stdout, f"curl {more}: {p.returncode} {p.stdout} {p.stderr}")
    wait_until("a refused upload leaves nothing behind", 10, lambda: set(drafts()) <= before)

def raw(method, path, *headers, body=b"", token=ENV["COUNTERSIGN_TOKEN"]):
    """The bytes of a request, for what urllib does not do."""
    lines = [f"{method} {path} HTTP/1.1", f"Host: {urllib.parse.urlparse(URL).netloc}", *([f"Authorization: Bearer {token}"] if token else []), *headers, "", ""]
    return "\r\n".join(lines).encode() + body


def connect():
    where = urllib.parse.urlparse(URL)
    return socket.create_connection((where.hostname, where.port), timeout=60)


def chunk(data):
    return f"{len(data):x}\r\n".encode() + data + b"\r\n"


def a_submission(content=None):
    body, h = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "a.exe", content or unique_pe())])
    return f"Content-Type: {h['Content-Type']}", body


def speaks_http_as_clients_do():
    """What the clients of rest-api.md do and urllib does not: chunks, 100-continue, other spellings of paths, two tokens in one header."""
    path = f"/Api/v1/{ORG}/SigningRequests"
    kind, body = a_submission()
    with connect() as s:
        s.sendall(raw("POST", path, kind, "Transfer-Encoding: chunked"))
        for at in range(0, len(body), 7777):
            s.sendall(chunk(body[at:at + 7777]))
        s.sendall(b"0\r\n\r\n")
        status, _, answer = read_answer(s)
        check(status == 201, f"a chunked upload: {status} {answer!r}")
        s.sendall(raw("GET", f"{path}/{json.loads(answer)['signingRequestId']}"))
        check(read_answer(s)[0] == 200, "the connection is of no use after a chunked upload")
    wait_final(json.loads(answer)["signingRequestId"], expect="Completed")
    kind, body = a_submission()
    with connect() as s:
        s.sendall(raw("POST", path, kind, f"Content-Length: {len(body)}", "Expect: 100-continue"))
        first = s.recv(1024)
        check(first.startswith(b"HTTP/1.1 100"), f"Expect: 100-continue was answered {first!r}")
        s.sendall(body)
        status, _, answer = read_answer(s)
        check(status == 201, f"after 100 Continue: {status} {answer!r}")
    with connect() as s:
        s.sendall(raw("POST", path, kind, f"Content-Length: {len(body)}", "Expect: 100-continue", token="cst_wrong"))
        status, _, answer = read_answer(s)
        check(status == 401, f"a wrong token was asked for its body first: {status}")
    for spelling in (f"/API/v1/{ORG}/SigningRequests", f"/api/v1/{ORG}/signingrequests/", f"/api/V1/{ORG}/SIGNINGREQUESTS/SubmitWithArtifact"):
        kind, body = a_submission()
        with connect() as s:
            s.sendall(raw("POST", spelling, kind, f"Content-Length: {len(body)}") + body)
            status, headers, answer = read_answer(s)
            check(status == 201, f"{spelling}: {status} {answer!r}")
            check(re.fullmatch(rf"{re.escape(URL)}/Api/v1/{ORG}/SigningRequests/[0-9a-f-]{{36}}", headers["location"]), f"Location: {headers}")
            s.sendall(raw("GET", spelling.replace("SubmitWithArtifact", "").replace("SIGNINGREQUESTS/", "SIGNINGREQUESTS") + "?limit=1"))
            check(read_answer(s)[0] == 200, f"the list at {spelling}")
    # A trusted build system's second token; jsign's last boundary without CRLF.
    kind, body = a_submission()
    with connect() as s:
        s.sendall(raw("POST", path, kind, f"Content-Length: {len(body) - 2}", token=ENV["COUNTERSIGN_TOKEN"] + ":tbs-token") + body[:-2])
        status, _, answer = read_answer(s)
        check(status == 201, f"Bearer api:tbs: {status} {answer!r}")
    status, _, answer = http("GET", f"{API}/SigningRequests", token=":" + ENV["COUNTERSIGN_TOKEN"])
    check(status == 401, f"an empty API token: {status}")


def answers_in_the_form_that_is_asked_for():
    """Problem documents, long polls, the decision page's headers."""
    for accept, want in ((None, "application/json"), ("*/*", "application/json"), ("application/json", "application/json"), ("application/problem+json", "application/problem+json"),
                         ("application/json, application/problem+json;q=0.9", "application/problem+json")):
        status, headers, body = http("GET", f"{API}/SigningRequests/{uuid.uuid4()}", headers={"Accept": accept} if accept else {})
        check(status == 403 and headers["Content-Type"] == want, f"Accept: {accept}: {status} {headers['Content-Type']}")
        check(json.loads(body)["error"] == json.loads(body)["message"] == json.loads(body)["detail"], body)
    r = submit(unique_pe(), "release-signing")
    alice = invitation(r, "alice@example.com")
    path = f"/Api/v1/{ORG}/SigningRequests/{r}/Status"
    with connect() as quick, connect() as patient:
        quick.sendall(raw("GET", f"{path}?waitSeconds=0"))
        check(json.loads(read_answer(quick)[2])["status"] == "WaitingForApproval", "a poll without a wait")
        patient.sendall(raw("GET", f"{path}?waitSeconds=25"))
        check(not select.select([patient], [], [], 1)[0], "waitSeconds was not waited for")
        check(decide(alice.token, alice.approve)[0] in (200, 202), "approval")
        status, _, body = read_answer(patient)
        check(status == 200 and json.loads(body)["status"] != "WaitingForApproval", f"the poll told no news: {body!r}")
    wait_final(r, expect="Completed")
    status, _, body = http("GET", f"{API}/SigningRequests/{r}/Status?waitSeconds=25")
    check(status == 200 and json.loads(body)["isFinalStatus"], "a poll on a finished request")
    status, headers, body = http("GET", f"{URL}/decide", token=None)
    policy = {d.split()[0]: d.split()[1:] for d in headers["Content-Security-Policy"].split(";")}
    check(status == 200 and b"<html" in body.lower(), f"the decision page: {status} {body[:200]!r}")
    check(policy["default-src"] == ["'none'"] and policy["script-src"] == ["'self'"] and policy["frame-ancestors"] == ["'none'"] and policy["base-uri"] == ["'none'"] and policy["form-action"] == ["'none'"], policy)
    check(not any(w in headers["Content-Security-Policy"] for w in ("unsafe-", "*", "http:", "https:")), policy)
    check(headers["Referrer-Policy"] == "no-referrer" and headers["X-Content-Type-Options"] == "nosniff" and headers["Cache-Control"] == "no-store", dict(headers))
    check(not re.search(rb"<script(?![^>]*\bsrc=)|\son[a-z]+=|javascript:", body), "the page has scripts that its own policy forbids")


def signs_a_file_in_one_call():
    """IsFastSigningRequest with a file: the signed file is the answer; the same call again finds it again."""
    content, fast = unique_pe(), [("IsFastSigningRequest", "true")]
    status, headers, body = post_file(content, extra=fast)
    check(status == 200 and headers["Content-Type"] == "application/octet-stream", f"a fast file: {status} {body[:300]!r}")
    osslsigncode_accepts(body)
    r = headers["Location"].rsplit("/", 1)[1]
    check(status_of(r)["status"] == "Completed" and download(r) == body, "the answer is not the request's signed artifact")
    status, headers, again = post_file(content, extra=fast)
    check(status == 200 and headers["Location"].endswith(r) and again == body, f"the same call again: {status} {headers['Location']}")
    status, _, body = post_file(b"not an executable " + uuid.uuid4().bytes, extra=fast)
    check(status == 400 and json.loads(body)["code"] == "pe.not_pe", f"a fast file that cannot be signed: {status} {body!r}")
    before = blobs()
    status, _, body = post_file(unique_pe(), "release-signing", extra=fast)
    check(status == 400 and json.loads(body)["code"] == "policy.needs_approval", f"a fast file under a policy with approval: {status} {body!r}")
    check(blobs() == before, "a refused fast file left a blob")


def mail_thread(request, to):
    """Subjects of somebody's mails about a request, after it was made sure that they are one thread."""
    found = mails(request, to)
    ids = [m["headers"]["message-id"] for m in found]
    check(len(set(ids)) == len(ids), f"two mails have one Message-ID: {ids}")
    roots = {(m["headers"].get("references"), m["headers"].get("in-reply-to")) for m in found}
    check(len(roots) <= 1 and all(a and a == b and request in a for a, b in roots), f"the mails of {request} to {to} are no thread: {roots}")
    return [m["subject"] for m in found]


def mails_every_ending():
    """Reminder, expired, denied and failed are really sent, each to whom it concerns, in one thread per request."""
    apply(lambda t: t.rstrip() + "\n        - {slug: soon, name: Soon, certificate: release, quorum: 1, approvers: [alice, bob], submitters: [ci], approval-time: 6s}\n")
    late = submit(unique_pe(), "soon", name="late.exe")
    denied = submit(unique_pe(), "release-signing", name="denied.exe")
    failed = submit(b"not an executable " + uuid.uuid4().bytes, "release-signing", name="failed.exe")
    bob = invitation(denied, "bob@example.com")
    check(decide(bob.token, bob.deny, comment="not this one")[0] == 200, "denial")
    for r, status in ((late, "Canceled"), (denied, "Denied"), (failed, "Failed")):
        wait_final(r, expect=status)

    def has(request, to, *beginnings):
        def ask():
            subjects = mail_thread(request, to)
            return all(any(s.startswith(f"[Countersign] {b}") for s in subjects) for b in beginnings) and subjects
        return wait_until(f"mails {beginnings} about {request} to {to}", 60, ask)
    has(late, "alice@example.com", "Approval required", "Approval reminder")
    has(late, "bob@example.com", "Approval required", "Approval reminder")
    has(late, "ada@example.com", "Expired")
    has(denied, "ada@example.com", "Denied")
    has(denied, "alice@example.com", "Approval required")
    has(failed, "ada@example.com", "Failed")
    check(not mails(failed, "alice@example.com"), "approvers heard of a file that nobody could sign")
    text = next(m["text"] for m in mails(failed, "ada@example.com"))
    check("pe.not_pe" in text and "failed.exe" in text, text)
    reminder = next(m for m in mails(late, "alice@example.com") if m["subject"].startswith("[Countersign] Approval reminder"))
    first = next(m for m in mails(late, "alice@example.com") if m["subject"].startswith("[Countersign] Approval required"))
    check(Invitation(reminder).__dict__ == Invitation(first).__dict__, "the reminder has other codes")
    apply(lambda t: t)


class Zeros:
    """A multipart body of any size that is never in memory."""

    def __init__(self, size):
        self.head, self.headers = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing"), ("Description", "")], [("Artifact", "zeros.exe", uuid.uuid4().bytes)])
        cut = self.head.rindex(b"\r\n--")
        self.parts = [self.head[:cut], size, self.head[cut:]]
        self.length = len(self.head) + size

    def __iter__(self):
        yield self.parts[0]
        piece = bytes(1 << 20)
        for at in range(0, self.parts[1], len(piece)):
            yield piece[:self.parts[1] - at]
        yield self.parts[2]


def needs_no_memory_for_large_files():
    """The gateway's resident memory does not depend on what is uploaded."""
    def resident():
        return int(re.search(r"^VmRSS:\s+(\d+) kB", open(f"/proc/{pid('gateway')}/status").read(), re.M).group(1)) * 1024

    def upload(size):
        z = Zeros(size)
        c = HTTPConnection(urllib.parse.urlparse(URL).netloc, timeout=250)
        c.request("POST", f"/Api/v1/{ORG}/SigningRequests", iter(z), {"Authorization": f"Bearer {ENV['COUNTERSIGN_TOKEN']}", "Content-Length": str(z.length), **z.headers})
        peak, r = resident(), c.getresponse()
        body = r.read()
        check(r.status == 201, f"{size} bytes: {r.status} {body!r}")
        request = json.loads(body)["signingRequestId"]
        wait_final(request, 200, expect="Failed")
        return max(peak, resident()), request
    small, _ = upload(1 << 20)
    large, request = upload(1 << 30)
    for path in blobs():  # a gigabyte of zeros is not worth keeping
        if request in path:
            os.remove(path)
    if b"__asan_init" in open(f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "rb").read():
        return  # AddressSanitizer keeps freed memory for a while
    check(large - small < 32 << 20, f"resident after 1 MiB: {small >> 20} MiB, after 1 GiB: {large >> 20} MiB")
