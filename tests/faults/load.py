"""Runs clients of every kind concurrently. Each records its requests and the responses in
RUN/faults/history-NAME.jsonl.
SPDX-License-Identifier: Apache-2.0"""
import base64, hashlib, json, os, sys, threading, time, uuid

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, f"{ROOT}/tests/e2e")
from world import API, ENV, RUN, URL, Invitation, http, mails, multipart, unique_pe

ADMIN = ENV["COUNTERSIGN_ADMIN_TOKEN"]
PROJECT = 5  # cs.config.ENTITY_PROJECT
PEOPLE = ["alice@example.com", "bob@example.com", "carol@example.com"]
PATIENCE_S = 120  # how long a client goes on asking: more than any fault lasts; Load(patience=...) where one follows close behind another


def now_ms():
    return int(time.time() * 1000)


class Client(threading.Thread):
    """One client: does its work again and again until the load ends. A call without an answer, or with 5xx, is made again, as clients do."""

    def __init__(self, load, name, work):
        super().__init__(daemon=True, name=name)
        self.load, self.work, self.step, self.open = load, work, 0, []
        self.file = open(f"{RUN}/faults/history-{name}.jsonl", "a")

    def note(self, op, began, answer, error="", **more):
        row = {"client": self.name, "op": op, "begin_ms": began, "end_ms": now_ms(), "answer": answer, "request": "", "policy": "", "key": "", "sha256": "", "decision": "", "approver": "", "status": "", "error": error, **more}
        self.file.write(json.dumps(row) + "\n")
        self.file.flush()

    def call(self, op, method, url, body=None, headers=None, token="", read=None, **more):
        """One call, noted with what 'read' makes of its answer; (status or 0, headers, body)."""
        began = now_ms()
        try:
            status, h, content = http(method, url, body, headers, timeout=30, **({} if token == "" else {"token": token}))
        except Exception as e:  # refused, reset, cut, timed out: no answer
            self.note(op, began, 0, repr(e), **more)
            return 0, {}, b""
        found = read(content) if read and status in (200, 201) else {}
        self.note(op, began, status, "" if status < 400 else content[:300].decode(errors="replace"), **{**more, **found})
        return status, h, content

    def until(self, good, ask):
        """Asks until the answer's status is one of 'good'; None when the patience is over, or at an answer that asking again does not change."""
        end = time.monotonic() + self.load.patience
        while time.monotonic() < end:
            status, headers, content = ask()
            if status in good:
                return status, content
            if 400 <= status < 500 and status != 429:
                if status not in (409, 410):  # too late, or decided already: that happens
                    self.load.failures.append(f"{self.name}: {status} {content[:300].decode(errors='replace')}")
                return None
            time.sleep(0.2)
        self.load.failures.append(f"{self.name}: no answer of {good} within {self.load.patience} s")
        return None

    def submit(self, policy, headers=None, **fields):
        content, key = unique_pe(), uuid.uuid4().hex
        text = f"{self.name}, step {self.step}" + "ä" * (5000 if self.step % 5 == 4 else 0)
        body, h = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", policy), ("Description", text), *fields.items()], [("Artifact", f"{self.name}-{self.step}.exe", content)])
        got = self.until((201,), lambda: self.call("submit", "POST", f"{API}/SigningRequests", body, {**h, "Idempotency-Key": key}, policy=policy, key=key, sha256=hashlib.sha256(content).hexdigest(), description=text,
                                                   read=lambda b: {"request": json.loads(b)["signingRequestId"]}))
        if not got:
            return None
        request = json.loads(got[1])["signingRequestId"]
        self.load.accepted.append((time.monotonic(), request))
        if self.step % 4 == 3:  # a build that is run again
            self.until((201,), lambda: self.call("submit", "POST", f"{API}/SigningRequests", body, {**h, "Idempotency-Key": key}, policy=policy, key=key, sha256=hashlib.sha256(content).hexdigest(), description=text,
                                                 read=lambda b: {"request": json.loads(b)["signingRequestId"]}))
        return request

    def status(self, request):
        got = self.until((200,), lambda: self.call("status", "GET", f"{API}/SigningRequests/{request}", request=request, read=lambda b: {k: v for k, v in json.loads(b).items() if k in ("status", "description")}))
        return json.loads(got[1]) if got else None

    def final(self, request):
        end = time.monotonic() + self.load.patience
        while time.monotonic() < end:
            s = self.status(request)
            if s is None or s["isFinalStatus"]:
                return s
            time.sleep(0.3)
        self.load.failures.append(f"{self.name}: {request} has no final state after {self.load.patience} s: {s['status']}, {s['workflowStatus']}")
        return None

    def download(self, request):
        self.until((200,), lambda: self.call("download", "GET", f"{API}/SigningRequests/{request}/SignedArtifact", request=request, read=lambda b: {"sha256": hashlib.sha256(b).hexdigest()}))

    def decide(self, request, person, decision):
        end = time.monotonic() + self.load.patience
        while time.monotonic() < end:
            try:
                found = [m for m in mails(request, person) if "Code to approve" in m["text"]]
            except OSError:
                found = []
            if found:
                break
            s = self.status(request)
            if s is None or s["isFinalStatus"]:
                return
            time.sleep(0.3)
        else:
            self.load.failures.append(f"{self.name}: {person} got no invitation for {request} within {self.load.patience} s")
            return
        i = Invitation(found[-1])
        code = i.approve if decision == "approve" else i.deny
        self.until((200, 202), lambda: self.call("decide", "POST", f"{URL}/Api/v1/Decisions", {"token": i.token, "code": code}, token=None, request=request, decision=decision, approver=person))

    def run(self):
        while not self.load.stop.is_set():
            try:
                self.work(self)
            except Exception as e:
                self.load.failures.append(f"{self.name}: {e!r}")
            self.step += 1
        for request in self.open:
            self.final(request)
        self.file.close()


# --- what they do -------------------------------------------------------------------------------------------------------------------------


def build(client):
    """A build server: submits, waits, downloads."""
    request = client.submit("test-signing")
    if request and (client.final(request) or {}).get("status") == "Completed":
        client.download(request)


def hashes(client, keyed=True):
    digest = hashlib.sha256(uuid.uuid4().bytes).digest()
    payload = {"SignatureAlgorithm": "RsaPkcs1", "RsaHashAlgorithm": "2.16.840.1.101.3.4.2.1", "Base64EncodedHash": base64.b64encode(digest).decode(), "ProjectSlug": "hello", "SigningPolicySlug": "test-signing"}
    key = uuid.uuid4().hex if keyed else ""
    read = lambda b: (lambda j: {"request": j["signingRequestId"], "signature": hashlib.sha256(base64.b64decode(j["signature"])).hexdigest()})(json.loads(b))
    client.until((200,), lambda: client.call("hash", "POST", f"{API}/SigningRequests/SignHash", payload, {"Idempotency-Key": key} if key else {}, read=read, policy="test-signing", key=key, sha256=digest.hex()))


def wave(client):
    """Without an Idempotency-Key hashes are taken in together."""
    hashes(client, keyed=False)


def release(client):
    """Releases: approved, denied, canceled, left alone until they expire; by one person or by two."""
    what = ("approve", "two", "cancel", "deny", "expire")[client.step % 5]
    request = client.submit({"two": "two-person-signing", "expire": "short-signing"}.get(what, "release-signing"))
    if not request:
        return
    if what == "cancel":
        client.until((200, 202, 204), lambda: client.call("cancel", "POST", f"{API}/SigningRequests/{request}/Cancel", {}, request=request))
    for person in {"approve": PEOPLE[:1], "two": [PEOPLE[0], PEOPLE[2]], "deny": PEOPLE[1:2]}.get(what, []):
        client.decide(request, person, "deny" if what == "deny" else "approve")
    client.final(request)


def approved(client):
    """A release that one person approves."""
    request = client.submit("release-signing")
    if request:
        client.decide(request, PEOPLE[0], "approve")
        client.final(request)


def intake(client):
    """Submits about once a second whatever becomes of it, and looks for the ends when the load ends: intake is seen even while nothing is done."""
    request = client.submit("test-signing")
    if request:
        client.open.append(request)
    client.load.stop.wait(1)


def configure(client):
    """An administrator, who changes something about every two seconds: a new revision of the project."""
    everything = client.until((200,), lambda: client.call("look", "GET", f"{API}/Configuration", token=ADMIN))
    if everything:
        e = next(e for e in json.loads(everything[1])["entities"] if e["kind"] == PROJECT)
        change = {"kind": e["kind"], "id": e["id"], "revision": e["revision"] + 1, "body": e["body"]}
        client.until((200, 202), lambda: client.call("configure", "POST", f"{API}/Configuration", {"changes": [change], "people": []}, token=ADMIN, changes=[[e["id"], change["revision"]]]))
    client.load.stop.wait(2)


KINDS = {"build": build, "intake": intake, "hash": hashes, "wave": wave, "release": release, "approved": approved, "configure": configure}


class Load:
    """with Load(build=2, hash=1, release=2) as load: ..."""

    def __init__(self, patience=PATIENCE_S, **numbers):
        self.patience = patience
        os.makedirs(f"{RUN}/faults", exist_ok=True)
        self.stop, self.accepted, self.failures = threading.Event(), [], []
        self.clients = [Client(self, f"{kind}-{i}", KINDS[kind]) for kind, n in numbers.items() for i in range(n)]

    def __enter__(self):
        for c in self.clients:
            c.start()
        return self

    def since(self, moment):
        """How many submissions were answered 201 since then (monotonic)."""
        return sum(1 for at, _ in self.accepted if at >= moment)

    def end(self):
        """No new work; what was begun is finished."""
        self.stop.set()
        for c in self.clients:
            c.join(2 * self.patience)
            if c.is_alive():
                self.failures.append(f"{c.name} did not end")

    def __exit__(self, *_):
        self.end()
