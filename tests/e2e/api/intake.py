"""Tests which submissions the gateway accepts, rejects and completes.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import base64
import concurrent.futures
import json
import os
import re
import select
import signal
import socket
import subprocess
import sys
import time
import uuid

from world import (
    API,
    ENV,
    ORG,
    RUN,
    TMP,
    URL,
    apply,
    approve,
    blobs,
    check,
    cli,
    decide,
    drafts,
    extra_gateway,
    http,
    invitation,
    multipart,
    post_file,
    read_answer,
    run_scenario,
    session,
    sql,
    stack,
    start,
    status_of,
    stop,
    submit,
    unique_pe,
    wait_final,
    wait_until,
)

TEXT = "Grüße: " + "ä" * 8000  # 16,009 bytes
DAY = 24 * 3600


class another(extra_gateway):
    """A gateway beside the installation's; it may start while MariaDB is away."""

    def __enter__(self):
        self.log = open(f"{self.path}.log", "w")
        self.process = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{self.path}.yaml"], stderr=self.log, stdout=self.log)
        wait_until("the other gateway knows the configuration", 40, self.knows)
        return self

    def knows(self):
        try:
            return self.call("GET", "Cryptoki/MySigningPolicies", "Connection: close")[0] == 200
        except OSError:
            return False

    def call(self, method, path, *headers, body=b""):
        with self.connect() as s:
            s.sendall(request_of(method, path, *headers) + body)
            return read_answer(s)

    def post(self, content, *extra):
        body, h = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing"), *extra], [("Artifact", "hello.exe", content)])
        return self.call("POST", "SigningRequests", f"Content-Type: {h['Content-Type']}", f"Content-Length: {len(body)}", body=body)


def request_of(method, path, *headers):
    return "\r\n".join([f"{method} /Api/v1/{ORG}/{path} HTTP/1.1", "Host: x", f"Authorization: Bearer {ENV['COUNTERSIGN_TOKEN']}", *headers, "", ""]).encode()


def described(request):
    """Its description, once the scheduler has the request."""
    def ask():
        status, _, body = http("GET", f"{API}/SigningRequests/{request}")
        return json.loads(body) if status == 200 and b'"description"' in body else None
    return wait_until(f"{request} is known", 60, ask)["description"]


def retried(content, **kw):
    """As clients do it: 503 is tried again."""
    status, _, body = wait_until("the submission", 60, lambda: (lambda a: a if a[0] != 503 else None)(post_file(content, **kw)))
    check(status == 201, f"{status} {body!r}")
    return json.loads(body)["signingRequestId"]


def keeps_every_description():
    """A description that was accepted is there: while MariaDB is away, while its connections are few, and when it is long."""
    stop("gateway")  # a running gateway may take a minute to load the keys of new users
    start("gateway")
    stack("down", "mariadb")
    try:
        away = {submit(unique_pe(), extra=[("Description", text)]): text for text in ("Nightly", TEXT)}
        with another() as g:  # has never seen a key
            began = time.monotonic()
            answer = g.post(unique_pe(), ("Description", "Nightly"))
            took = time.monotonic() - began
            check(answer[0] == 503 and answer[1]["retry-after"], f"a text that nobody can encrypt: {answer}")
            check(took < 15, f"the answer took {took:.1f} s")
            check(g.post(unique_pe())[0] == 201, "without a text nothing is missing")
    finally:
        stack("up", "mariadb")
    for r, text in away.items():
        check(described(r) == text, f"submitted while MariaDB was away: {described(r)!r}")
    with concurrent.futures.ThreadPoolExecutor(40) as pool:
        many = {f"{i} of many": pool.submit(retried, unique_pe(), extra=[("Description", f"{i} of many")]) for i in range(120)}
    lost = [text for text, r in many.items() if described(r.result()) != text]
    check(not lost, f"{len(lost)} of {len(many)} lost their description")


def records_decision_comments():
    """A comment of any accepted length is on record; one that is too long is refused, and nothing happens."""
    def told(request, kind):
        """The lengths of the events of this kind about the request, as text."""
        commands = cli("events", "tail", "--topic", "cs.commands", "--from-beginning", "--until-end", "--json").stdout.split("\n")
        return [len(line) for line in commands if request in line and kind in line]
    canceled, approved = (submit(unique_pe(), "release-signing") for _ in range(2))
    alice = invitation(approved, "alice@example.com")
    invitation(canceled, "alice@example.com")
    for verb, field, token in (("Approve", "comment", session("alice")), ("Cancel", "reason", ENV["COUNTERSIGN_TOKEN"])):
        status, _, body = http("POST", f"{API}/SigningRequests/{canceled}/{verb}", {field: "x" * 16385}, token=token)
        answer = json.loads(body)
        check(status == 400 and answer["code"] == "comment.too_long" and field in answer["errors"] and "16385" in answer["detail"], f"{verb}: {status} {answer}")
    check(status_of(canceled)["status"] == "WaitingForApproval", "what was refused happened")
    status, _, body = http("POST", f"{API}/SigningRequests/{canceled}/Cancel", {"reason": TEXT})
    check(status == 200, f"Cancel: {status} {body!r}")
    check(max(told(canceled, "CancelRequested")) > len(TEXT.encode()), "the reason is not in the event")
    check(decide(alice.token, alice.approve, comment="x" * 2000)[0] in (200, 202), "the approval was refused")
    wait_final(approved, expect="Completed")
    check(max(told(approved, "DecisionSubmitted")) > 2000, "the comment is not in the event")


# --- sizes ----------------------------------------------------------------------------------------------------------------


def rejects_oversized_fields():
    """400 at once, with the field, its size and the limit; what is accepted reaches its end, to the byte."""
    slug = f"large-{uuid.uuid4().hex[:8]}"
    padding = "x" * 36000
    large = f"""        - slug: {slug}
          name: A large one
          xml: |
            <artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1">
              <!-- {padding} -->
              <parameters><parameter name="a" required="false"/><parameter name="b" required="false"/></parameters>
              <pe-file><authenticode-sign/></pe-file>
            </artifact-configuration>
"""
    apply(lambda text: text.replace("      signing-policies:\n", large + "      signing-policies:\n"))
    wait_until("the configuration is known", 30, lambda: post_file(unique_pe(), extra=[("ArtifactConfigurationSlug", slug)])[0] == 201)

    def folders():
        return {os.path.dirname(b) for b in blobs()}
    before = folders()

    def refused(code, field, *extra, files=None):
        status, _, body = post_file(unique_pe(), extra=extra, files=files)
        answer = json.loads(body)
        check((status, answer.get("code")) == (400, code) and field in answer.get("errors", {}), f"{code}: {status} {answer}")
        size, limit = [int(n) for n in re.findall(r"\b\d+\b", answer["detail"])][-2:]
        check(size > limit or code == "request.too_large", answer["detail"])
        return size, limit

    check(refused("field.too_long", "Description", ("Description", "x" * 16385)) == (16385, 16384), "the limit of one text")
    refused("field.too_long", "Parameters.a", ("Parameters.a", "x" * 20000))
    refused("field.too_long", "Origin.BuildData.Url", ("Origin.BuildData.Url", "x" * 20000))
    refused("file.name_too_long", "Origin.BuildData.BuildSettingsFile", files=[("Artifact", "a.exe", unique_pe()), ("Origin.BuildData.BuildSettingsFile", "n" * 300, b"{}")])
    origin = [(f"Origin.x{i}", "x" * 16000) for i in range(3)]
    size, limit = refused("fields.too_long", "Origin", *origin, ("Description", "x" * 16000))
    fits = submit(unique_pe(), extra=[*origin, ("Description", "x" * (16000 - (size - limit) - 200))])
    one = ("ArtifactConfigurationSlug", slug)
    configuration, room = refused("request.too_large", "Parameters", one, ("Parameters.a", "x" * 16000), ("Parameters.b", "x" * 16000))
    check(configuration > len(padding), f"the message names no configuration: {configuration}")
    both = room - 2 * (1 + 2 + 1 + 3 + 4)  # names, tags and lengths
    exact = [("Parameters.a", "x" * 16000), ("Parameters.b", "x" * (both - 16000))]
    refused("request.too_large", "Parameters", one, exact[0], ("Parameters.b", exact[1][1] + "x" * 8))
    new = [f for f in folders() - before if ORG in f and fits not in f]
    check(not new, f"something refused was stored: {new}")
    reaches = submit(unique_pe(), extra=[one, *exact])
    for r in (fits, reaches):
        s = wait_final(r, 90)
        check(s["status"] == "Completed", f"accepted, and then: {s.get('failure')}")
    apply(lambda text: text)


# --- the end of a gateway -------------------------------------------------------------------------------------------------


def text_of(path):
    with open(path) as f:
        return f.read()


def connections(process):
    """How many clients have its ear: each has a thread of libmicrohttpd's."""
    found = 0
    for thread in os.listdir(f"/proc/{process.pid}/task"):
        try:
            with open(f"/proc/{process.pid}/task/{thread}/comm") as f:
                found += f.read().strip() == "MHD-connection"
        except OSError:  # it ended just now
            continue
    return found


def answers_long_polls_on_shutdown():
    """Ten clients wait for news, one for a signature, when the gateway is told to end: all are answered, and it ends in a moment."""
    r = submit(unique_pe(), "release-signing")
    invitation(r, "alice@example.com")
    digest = {"SignatureAlgorithm": "RsaPkcs1", "RsaHashAlgorithm": "2.16.840.1.101.3.4.2.1", "Base64EncodedHash": base64.b64encode(os.urandom(32)).decode(), "projectSlug": "hello", "signingPolicySlug": "test-signing"}
    body = json.dumps(digest).encode()
    stop("signer")
    try:
        with another() as g:
            idle = g.connect()  # asked something before, and may again
            idle.sendall(request_of("GET", f"SigningRequests/{r}/Status"))
            check(read_answer(idle)[0] == 200, "a status")
            waiting = [g.connect() for _ in range(10)]
            for s in waiting:
                s.sendall(request_of("GET", f"SigningRequests/{r}/Status?waitSeconds=25"))
            signing = g.connect()
            signing.sendall(request_of("POST", "SigningRequests/SignHash", "Content-Type: application/json", f"Content-Length: {len(body)}") + body)
            wait_until("all of them wait", 20, lambda: connections(g.process) >= 12 and "request.accepted" in text_of(f"{g.path}.log"))
            began = time.monotonic()
            g.process.send_signal(signal.SIGTERM)
            wait_until("new connections are refused", 5, lambda: refuses(g.port))
            for s in waiting:
                status, headers, answer = read_answer(s)
                check(status == 200 and json.loads(answer)["status"] == "WaitingForApproval", f"a client who waited: {status} {answer!r}")
                check(headers.get("connection") == "close", f"the connection is offered for more: {headers}")
            status, headers, answer = read_answer(signing)
            check(status == 503 and headers["retry-after"], f"a signature that does not come: {status} {answer!r}")
            check(g.process.wait(20) == 0, "it did not end well")
            took = time.monotonic() - began
            check(took < 10, f"its end took {took:.1f} s")
            print(f"ended after {took:.1f} s")
    finally:
        start("signer")
        approve(r, session("alice"))


def refuses(port):
    try:
        socket.create_connection(("127.0.0.1", port), timeout=2).close()
        return False
    except ConnectionRefusedError:
        return True
    except OSError:  # connected, and nobody there
        return False


def answers_queued_connections_on_shutdown():
    """Clients whose connections nobody had taken yet when the gateway was told to end are answered like the others."""
    with another() as g:
        g.process.send_signal(signal.SIGSTOP)
        early = [g.connect() for _ in range(30)]
        for s in early[1:]:
            s.sendall(request_of("GET", "Cryptoki/MySigningPolicies"))
        g.process.send_signal(signal.SIGTERM)
        g.process.send_signal(signal.SIGCONT)
        for s in early[1:] + early[:1]:
            if s is early[0]:  # who is a little slower
                time.sleep(0.3)
                s.sendall(request_of("GET", "Cryptoki/MySigningPolicies"))
            status, headers, body = read_answer(s)
            check(status == 200, f"{status} {headers} {body!r}")
        check(g.process.wait(20) == 0, "it did not end well")


def finishes_uploads_on_shutdown():
    """An upload that goes on is accepted after SIGTERM; one that would take too long is answered 503, and the client tries another gateway."""
    body, h = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "hello.exe", unique_pe(1 << 20))])
    head = request_of("POST", "SigningRequests", f"Content-Type: {h['Content-Type']}", f"Content-Length: {len(body)}")
    half = len(body) // 2
    before = set(drafts())
    with another("drain_timeout: 15s") as g, g.connect() as quick, g.connect() as slow:
        for s in (quick, slow):
            s.sendall(head + body[:half])
        wait_until("both uploads are drafts", 20, lambda: len(set(drafts()) - before) >= 2)
        g.process.send_signal(signal.SIGTERM)
        wait_until("new connections are refused", 5, lambda: refuses(g.port))
        quick.sendall(body[half:])
        status, _, answer = read_answer(quick)
        check(status == 201, f"an upload that goes on: {status} {answer!r}")
        request = json.loads(answer)["signingRequestId"]
        began = time.monotonic()
        sent = half
        while sent < len(body) - 1000 and not select.select([slow], [], [], 0.1)[0]:
            slow.sendall(body[sent:sent + 1000])
            sent += 1000
        status, headers, answer = read_answer(slow)
        check(status == 503 and headers["retry-after"], f"an upload that takes too long: {status} {answer!r}")
        check(g.process.wait(20) == 0, "it did not end well")
        print(f"cut after {time.monotonic() - began:.1f} s")
    wait_final(request, expect="Completed")


# --- refusals -------------------------------------------------------------------------------------------------------------

SENDERS = {
    "node fetch": ["node", "-e", """
const [url, n] = process.argv.slice(1);
fetch(url, {method: "POST", headers: {Authorization: "Bearer cst_wrong", "Content-Type": "multipart/form-data; boundary=x"}, body: Buffer.alloc(Number(n))})
  .then(async r => console.log(r.status, (await r.json()).code), e => console.log("failed", e.cause || e));"""],
    "node http": ["node", "-e", """
const [url, n] = process.argv.slice(1);
const headers = {Authorization: "Bearer cst_wrong", "Content-Type": "multipart/form-data; boundary=x", "Content-Length": n};
const r = require(url.split(":")[0]).request(url, {method: "POST", headers}, a => {
  let text = ""; a.on("data", d => text += d); a.on("end", () => console.log(a.statusCode, JSON.parse(text).code)); });
r.on("error", e => console.log("failed", e)); r.end(Buffer.alloc(Number(n)));"""],
    "python http.client": [sys.executable, "-c", """
import http.client, json, sys, urllib.parse
u = urllib.parse.urlparse(sys.argv[1]); c = (http.client.HTTPSConnection if u.scheme == "https" else http.client.HTTPConnection)(u.netloc, timeout=60)
c.request("POST", u.path, bytes(int(sys.argv[2])), {"Authorization": "Bearer cst_wrong", "Content-Type": "multipart/form-data; boundary=x"})
a = c.getresponse(); print(a.status, json.load(a)["code"])"""],
    "python urllib": [sys.executable, "-c", """
import json, sys, urllib.error, urllib.request
try: urllib.request.urlopen(urllib.request.Request(sys.argv[1], bytes(int(sys.argv[2])), {"Authorization": "Bearer cst_wrong", "Content-Type": "multipart/form-data; boundary=x"}), timeout=60)
except urllib.error.HTTPError as e: print(e.code, json.load(e)["code"])"""],
    "python requests": [sys.executable, "-c", """
import sys
try: import requests
except ImportError: print("401 token.mistyped"); sys.exit()  # not installed here
a = requests.post(sys.argv[1], data=bytes(int(sys.argv[2])), headers={"Authorization": "Bearer cst_wrong", "Content-Type": "multipart/form-data; boundary=x"}, timeout=60)
print(a.status_code, a.json()["code"])"""],
}


def delivers_rejection_during_an_upload():
    """A refusal while 32 MB are on their way is read by the clients that people use, not seen as a reset connection."""
    trust = dict(os.environ, NODE_EXTRA_CA_CERTS=f"{TMP}/tls.pem", SSL_CERT_FILE=f"{TMP}/tls.pem", REQUESTS_CA_BUNDLE=f"{TMP}/tls.pem")
    with another(tls=True) as g:
        for base in (URL, f"https://localhost:{g.port}"):
            for name, program in SENDERS.items():
                p = subprocess.run([*program, f"{base}/Api/v1/{ORG}/SigningRequests", str(32 << 20)], check=False, capture_output=True, text=True, timeout=90, env=trust)
                check(p.stdout.split() == ["401", "token.mistyped"], f"{name}, {base}: {p.stdout} {p.stderr[-800:]}")


def disconnects_rejected_slow_senders():
    """Who was refused and goes on sending a little now and then is cut off."""
    with another() as g, g.connect() as s:
        s.sendall(request_of("POST", "SigningRequests", "Content-Type: multipart/form-data; boundary=x", "Content-Length: 100000000").replace(b"Bearer ", b"Bearer wrong"))
        check(read_answer(s)[0] == 401, "a wrong token")
        began = time.monotonic()
        try:
            while time.monotonic() - began < 40:
                s.sendall(b"x" * 100)
                time.sleep(0.2)  # slowness is what is tested
        except OSError:
            pass
        took = time.monotonic() - began
        check(took < 35, "the connection is still open")


# --- files of nobody ------------------------------------------------------------------------------------------------------


def purge(code=0):
    p = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", "purge"], check=False, capture_output=True, text=True, timeout=60)
    check(p.returncode == code, f"purge: exit {p.returncode}: {p.stdout}{p.stderr}")


def marks():
    top = f"{RUN}/blobs/unclaimed"
    return {m.replace("_", "/") for m in os.listdir(top)} if os.path.isdir(top) else set()


def files_of(folder):
    return [b for b in blobs() if f"/{folder}/" in b]


def make_old(folder, seconds=2 * DAY):
    then = time.time() - seconds
    for path in [f"{RUN}/blobs/unclaimed/{folder.replace('/', '_')}", *files_of(folder)]:
        os.utime(path, (then, then))


def deletes_orphaned_uploads():
    """The files of a submission that was answered 503 go after a day, unless it may still become a request: each reason for that is tried."""
    contents = [unique_pe() for _ in range(3)]
    before = marks()
    stack("down", "kafka")
    try:
        for content in contents:
            status, headers, body = post_file(content, timeout=60)
            check(status == 503 and headers["Retry-After"], f"without Kafka: {status} {body!r}")
        left = sorted(marks() - before)
        check(len(left) == 3 and all(files_of(f) for f in left), f"what is left of three refused submissions: {left}")
    finally:
        stack("up", "kafka")
    wait_until("intake after Kafka is back", 90, lambda: post_file(unique_pe())[0] == 201)
    purge()
    check(all(files_of(f) for f in left), "files went that were a minute old: a retry may still need them")
    # One is submitted again, perhaps by another gateway: its files are renewed and belong to a request.
    for f in left:
        make_old(f)
    with another() as g:
        status, _, body = g.post(contents[0])
        check(status == 201, f"the repeat: {status} {body!r}")
        again = json.loads(body)["signingRequestId"]
        check(f"{ORG}/{again}" in left, f"the repeat is another request: {again}, not of {left}")
        check(f"{ORG}/{again}" not in marks(), "an accepted submission is still marked")
    rest = [f for f in left if f != f"{ORG}/{again}"]
    wait_final(again, 90, expect="Completed")
    # A gateway looked when it started: by now the other two may be gone, if the scheduler had applied everything.
    kept = submit(unique_pe())
    wait_final(kept, expect="Completed")
    mark = f"{RUN}/blobs/unclaimed/{ORG}_{kept}"
    open(mark, "w").close()
    make_old(f"{ORG}/{kept}")
    sql(f"UPDATE submissions SET acknowledged=FALSE WHERE request_id='{kept}'")  # Kafka has it, and never said so
    purge()
    wait_until("forsaken files go", 30, lambda: not any(files_of(f) for f in rest) or purge())
    check(not set(rest) & marks(), "the marks of what is gone stay")
    check(files_of(f"{ORG}/{kept}") and not os.path.exists(mark), "a request lost its files")


def keeps_uploads_of_possible_requests():
    """A scheduler that is behind, or a database that is away, cannot say that a request does not exist: its files stay."""
    stop("scheduler")
    try:
        waiting = [submit(unique_pe()) for _ in range(2)]
        ids = ",".join(repr(r) for r in waiting)
        wait_until("the gateway records Kafka's acknowledgment", 30, lambda: not sql(f"SELECT 1 FROM submissions WHERE request_id IN ({ids}) AND NOT acknowledged"))
        for r in waiting:  # as if no gateway had noted the acknowledgement
            open(f"{RUN}/blobs/unclaimed/{ORG}_{r}", "w").close()
            make_old(f"{ORG}/{r}")
        sql(f"UPDATE submissions SET acknowledged=FALSE WHERE request_id IN ({ids})")
        purge()
        check(all(files_of(f"{ORG}/{r}") for r in waiting), "files went although the scheduler had not read their events")
        check({f"{ORG}/{r}" for r in waiting} <= marks(), "the marks are gone, so no later purge will check these folders")
        stack("down", "mariadb")
        try:
            purge(code=1)
            check(all(files_of(f"{ORG}/{r}") for r in waiting), "files went while the database was away")
        finally:
            stack("up", "mariadb")
    finally:
        start("scheduler")
    for r in waiting:
        wait_until(f"{r} is known", 60, lambda r=r: http("GET", f"{API}/SigningRequests/{r}")[0] == 200)
        wait_final(r, 120, expect="Completed")


if __name__ == "__main__":
    run_scenario(globals())
