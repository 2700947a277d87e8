"""Fault scenario: submits as many hash requests as the machine can sign, while a process dies and while the database
is restored from a backup. Run it with tests/faults/run.
SPDX-License-Identifier: Apache-2.0"""

import json
import os
import signal
import subprocess
import threading
import time
from pathlib import Path

from installation import DAEMONS, ENV, RUN, STACK, await_ready, dead, end, signal_to, start
from scenarios import Failed, canary, carried, die
from world import API, TMP, events, runbook, sql, wait_until

IN_FLIGHT = 64
BETWEEN = 3000  # signatures between two faults


class Crowd(threading.Thread):
    """Beside clients that write everything down: bench-load, which is quick and counts."""

    def __init__(self):
        super().__init__(daemon=True)
        self.ended, self.signed = threading.Event(), 0

    def run(self):
        token = Path(TMP, "ci.token")
        token.write_text(ENV["COUNTERSIGN_TOKEN"])
        body = json.dumps({"SignatureAlgorithm": "Ecdsa", "Base64EncodedHash": "HASH", "ProjectSlug": "hello", "SigningPolicySlug": "test-signing-p256"})
        while not self.ended.is_set():
            p = subprocess.run([f"{os.environ['COUNTERSIGN_BUILD']}/bin/bench-load", f"{API}/SigningRequests/SignHash", token, body, str(IN_FLIGHT), "1"], capture_output=True, text=True, timeout=120)
            self.signed += json.loads(p.stdout)["signed"]

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        self.join()

    def works(self):
        """Returns in the middle of its work."""
        wanted = self.signed + BETWEEN
        wait_until(f"{BETWEEN} signatures", 120, lambda: self.signed >= wanted)
        before = completed()
        wait_until("more of them", 60, lambda: completed() > before + IN_FLIGHT)


def completed():
    return int(sql("SELECT COUNT(*) FROM final_states")[0][0])


def kill(load, crowd, name):
    began = time.monotonic()
    crowd.works()
    again = die(name)
    wait_until(f"the death of {name}", 20, lambda: name not in DAEMONS or dead(name))
    restarted = time.monotonic()
    again()
    took = canary(restarted)
    return carried(load, began), took


def restore(load, crowd):
    """The backup is thousands of requests old, and was made while they came."""
    began = time.monotonic()
    place = {"BACKUP": f"{TMP}/backup-{time.time_ns()}", "MARIADB": f"--no-defaults -uroot --socket={STACK['STACK_MARIADB_SOCKET']}", "BLOBS": f"{RUN}/blobs", "LOG": f"{RUN}/log", "TRUST": f"{RUN}/trust"}
    crowd.works()
    runbook("backup-and-restore", "backup", **place)
    crowd.works()
    signal_to("scheduler", signal.SIGKILL)
    for name in ("gateway", "notifier"):
        end(name)
    runbook("backup-and-restore", "restore", **place)
    restarted = time.monotonic()
    for name in ("scheduler", "gateway", "notifier"):
        start(name)
    for name in ("scheduler", "gateway", "notifier"):
        await_ready(name, 120)
    took = canary(time.monotonic())
    print(f"full-load\tthe restored database had caught up after {time.monotonic() - restarted:.0f} s", flush=True)
    return carried(load, began), took


def once_each():
    """No key is announced for a request that has its signature, and no request has two."""
    done, again = set(), set()
    for e in events("cs.results"):
        if e["type"].endswith("SigningCompleted") and e["event"].get("signature"):
            (again if e["event"]["request_id"] in done else done).add(e["event"]["request_id"])
        elif e["type"].endswith("SigningStarted"):
            again |= {job["request_id"] for job in e["event"].get("jobs", [])} & done
    if again:
        raise Failed(f"{len(again)} of {len(done)} hashes were signed again when they had their signature: {min(again)}")
    return len(done), 0.0


def full_load(context):
    end("gateway")
    with Path(RUN, "config/gateway.yaml").open("a") as f:
        f.write("limits.requests_per_minute: 0\n")
    start("gateway")
    await_ready("gateway")
    with context.load(hash=2, wave=16) as load, Crowd() as crowd:
        for _ in range(context.runs):
            context.run("a database out of a backup", lambda: restore(load, crowd))
            for name in (*DAEMONS, "kafka", "mariadb", "redis"):
                context.run(f"SIGKILL {name}", lambda name=name: kill(load, crowd, name))
    context.run("each hash was signed once", once_each)
    context.judge("all", "--verify", "500")
