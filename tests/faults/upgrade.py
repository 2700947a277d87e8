"""Fault scenario: a rolling upgrade and rollback under load, one daemon at a time. Daemons of this build run alongside
those of a simulated next build, whose events have fields that this build does not know. Run it with
tests/faults/run.
SPDX-License-Identifier: Apache-2.0"""
import sys, time

from installation import DAEMONS, ROOT, await_ready, end, start
from scenarios import Failed, canary, carried
from world import sql

sys.path.insert(0, f"{ROOT}/tests/attack")
from attacker import records

NEXT = b"\xc2\x3e\x04next"  # field 1000, length-delimited, as it stands in the bytes


def roll(load, daemon, environment):
    """Drained and started again as the other build; what it is asked meanwhile is answered by whoever comes back."""
    began = time.monotonic()
    status = end(daemon)
    if status not in (0, None):
        raise Failed(f"{daemon} ended with {status}")
    start(daemon, "", **environment)
    await_ready(daemon)
    took = canary(time.monotonic())
    return carried(load, began), took


def kept():
    """What this build does not know it passed on byte for byte: in the database, and (the oracle compares) in the log."""
    submitted = {r[3].decode(): r[4] for r in records("cs.commands") if b"cs.commands.RequestSubmitted" in r[4] and NEXT in r[4]}
    if len(submitted) < 3:
        raise Failed(f"only {len(submitted)} submissions were of the next build")
    stored = {request: bytes.fromhex(record) for request, record in sql("SELECT request_id, HEX(record) FROM requests")}
    changed = [request for request, envelope in submitted.items() if request in stored and envelope not in stored[request]]
    if changed:
        raise Failed(f"{len(changed)} of {len(submitted)} submissions are not kept as they were sent, first {changed[0]}")
    topics = [t for t in ("cs.commands", "cs.results", "cs.notices", "cs.events") if not any(NEXT in r[4] for r in records(t))]
    if topics:
        raise Failed(f"nobody of the next build wrote to {', '.join(topics)}")
    refused = [r for r in records("cs.quarantine") if NEXT in r[4]]
    if refused:
        raise Failed(f"{len(refused)} events of the next build are in quarantine")
    return len(submitted), 0.0


def upgrade(context):
    with context.load(build=2, hash=1, release=2) as load:
        for _ in range(context.runs):
            for environment, what in (({"CS_NEXT_SCHEMA": "1"}, "to the next build"), ({}, "back")):
                for daemon in context.random.sample(DAEMONS, len(DAEMONS)):
                    context.run(f"{daemon} {what}", lambda d=daemon, e=environment: roll(load, d, e))
    context.judge("all")
    context.run("unknown fields", kept)
