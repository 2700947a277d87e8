"""Fault scenario: clients keep submitting while no signer runs, until thousands of hashes wait. Then signers start. It
checks memory, the reported figures, order and fairness. Run it with tests/faults/run.
SPDX-License-Identifier: Apache-2.0"""
import base64, json, os, re, subprocess, threading, time, urllib.request, uuid

from installation import AGAIN_S, DAEMONS, ENV, ROOT, RUN, await_ready, end, health, pid, start, wait_until
from scenarios import Failed, canary, carried
from world import API, apply, http, sql, status_of

MOST_MIB = 256
DISPLACED = 200  # how many of the same project may overtake one: what is in hand at once, with room


def resident_mib(name):
    with open(f"/proc/{pid(name)}/status") as f:
        return int(re.search(r"^VmRSS:\s+(\d+) kB", f.read(), re.M).group(1)) / 1024


def another_project():
    """One more project, whose few requests must not wait for the thousands of the first."""
    apply(lambda t: t.rstrip() + """
        - {slug: short-signing, name: Short, certificate: release, quorum: 1, approvers: [alice, bob], submitters: [ci], approval-time: 4s}
    - slug: other
      name: Other
      artifact-configurations:
        - slug: default
          name: One Windows executable
          default: true
          xml: |
            <artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1">
              <pe-file>
                <authenticode-sign/>
              </pe-file>
            </artifact-configuration>
      signing-policies:
        - {slug: test-signing, name: Test signing, certificate: test-p256, quorum: 0, submitters: [ci], hashes: true}
""")


def body(project, policy):
    return {"SignatureAlgorithm": "Ecdsa", "Base64EncodedHash": "HASH", "ProjectSlug": project, "SigningPolicySlug": policy}


def queued(project="hello"):
    return int(sql(f"SELECT COUNT(*) FROM requests r JOIN config_revisions c ON c.entity_id=r.project_id AND c.is_head WHERE r.lane='fast' AND r.state IN (5,6) AND c.slug='{project}'")[0][0])


def fill_queue(n):
    """Nobody waits for an answer: each call says so."""
    token = f"{RUN}/faults/ci.token"
    with open(os.open(token, os.O_CREAT | os.O_WRONLY | os.O_TRUNC, 0o600), "w") as f:
        f.write(ENV["COUNTERSIGN_TOKEN"])
    began = time.monotonic()
    while queued() < n:
        p = subprocess.run([f"{os.environ['COUNTERSIGN_BUILD']}/bin/bench-load", f"{API}/SigningRequests/SignHash?waitSeconds=0", token, json.dumps(body("hello", "test-signing-p256")), "32", "5"], capture_output=True, text=True, timeout=120)
        told = json.loads(p.stdout)
        if told["failed"]:
            raise Failed(f"{told['failed']} submissions were answered otherwise, last {told['last_bad']}")
        print(f"slow\t{queued()} of {n} hashes wait after {time.monotonic() - began:.0f} s", flush=True)
    return time.monotonic() - began


def figure(name, metric):
    with urllib.request.urlopen(f"http://127.0.0.1:{health(name)}/metrics", timeout=10) as r:
        return sum(float(v) for v in re.findall(rf"^{metric}(?:{{[^}}]*}})? (\S+)$", r.read().decode(), re.M))


def waiting_told():
    """What is told of the queue is what is in it."""
    return figure("scheduler", "cs_scheduler_waiting_requests") == int(sql("SELECT COUNT(*) FROM requests WHERE state=5")[0][0]) > 0


def others(n):
    """Requests of the other project; each one's seconds."""
    took = []
    for _ in range(n):
        began = time.monotonic()
        content = {**body("other", "test-signing"), "Base64EncodedHash": base64.b64encode(uuid.uuid4().bytes + uuid.uuid4().bytes).decode()}
        status, _, text = http("POST", f"{API}/SigningRequests/SignHash", content, timeout=90)
        if status != 200:
            raise Failed(f"the other project's hash: {status} {text[:200]}")
        took.append(time.monotonic() - began)
    return took


def overtaken():
    """The most that of one project's requests finished before one that was queued earlier."""
    rows = sql("SELECT r.queued_at_ms, f.at_ms FROM requests r JOIN final_states f USING (request_id) WHERE r.lane='fast' AND r.state=7 AND r.project_id=(SELECT entity_id FROM config_revisions WHERE slug='hello' AND is_head AND kind=(SELECT MIN(kind) FROM config_revisions WHERE slug='other')) ORDER BY r.queued_at_ms, r.request_id")
    ends = [int(row[1]) for row in rows]
    most, by_end = 0, sorted(range(len(ends)), key=lambda i: (ends[i], i))
    for place, i in enumerate(by_end):
        most = max(most, place - i, i - place)
    return most, len(ends)


class Eta:
    """What a request in the middle of the queue is told, and when it is really done."""

    def __init__(self):
        row = sql("SELECT request_id FROM requests WHERE state=5 AND lane='fast' ORDER BY queued_at_ms LIMIT 1 OFFSET %d" % (queued() // 2))
        self.request, self.told, self.asked, self.took = row[0][0], None, None, None

    def look(self):
        s = status_of(self.request)
        if self.told is None and s.get("queue") and s["queue"]["etaSeconds"] is not None:
            self.told, self.asked = s["queue"]["etaSeconds"], time.monotonic()
        if self.took is None and s["isFinalStatus"] and self.asked:
            self.took = time.monotonic() - self.asked
        return s["isFinalStatus"]


def backlog(load, n):
    began = time.monotonic()
    end("signer")
    try:
        fill_queue(n)
        wait_until("the figures of the queue", 60, waiting_told)
    finally:
        started = time.monotonic()
        start("signer")
    await_ready("signer")
    full = queued()
    wait_until("the first of the backlog is signed", 60, lambda: queued() < full)
    eta = Eta()
    most = {d: 0.0 for d in DAEMONS}

    def drained():
        eta.look()
        for d in DAEMONS:
            most[d] = max(most[d], resident_mib(d))
        return queued() == 0
    wait_until("the pace is known", 60, lambda: eta.look() or eta.told is not None)
    before = queued()
    took = others(10)
    after = queued()
    print(f"slow\tanother project's: {', '.join(f'{1000 * t:.0f}' for t in took)} ms, while {before} became {after}", flush=True)
    if after == 0:
        raise Failed(f"the backlog was through ({before} waited, {after} still do) before the other project's ten hashes: that shows nothing")
    wait_until("the end of the backlog", 60 + n, drained)
    seconds = time.monotonic() - started
    displaced, done = overtaken()
    print(f"slow\t{done} hashes signed in {seconds:.0f} s ({done / seconds:.0f} a second); another project's meanwhile: median {sorted(took)[5] * 1000:.0f} ms, longest {max(took) * 1000:.0f} ms; "
          f"one was told {eta.told} s and took {eta.took or 0:.0f} s; overtaken by {displaced} at most; memory {', '.join(f'{d} {m:.0f}' for d, m in most.items())} MiB", flush=True)
    for d, m in most.items():
        if m > MOST_MIB:
            raise Failed(f"{d} took {m:.0f} MiB")
    if displaced > DISPLACED:
        raise Failed(f"{displaced} requests of one project were overtaken or overtook")
    again = canary(time.monotonic())
    return carried(load, began), again


def slow(context):
    another_project()
    with context.load() as load:
        for _ in range(context.runs):
            n = 100000 if context.full else 3000
            context.run(f"{n} hashes queued without a signer", lambda: backlog(load, n))
    context.judge("all", "--verify", "500")
