"""Fault scenario: the artifact store, database, broker and log each have a small file system, which the test fills up.
Run it with tests/faults/run.
SPDX-License-Identifier: Apache-2.0"""
import os, time

from installation import DAEMONS, RUN, await_ready, dead, gone, server_pid, start, start_server, wait_until
from scenarios import Failed, canary, carried
from small_disks import DISKS
from world import API, http, multipart, unique_pe

def fill(path):
    """Somebody else's file takes what is left."""
    with open(f"{path}/filler", "wb", buffering=0) as f:
        try:
            while True:
                f.write(bytes(1 << 16))
        except OSError:
            pass
        try:
            while True:
                f.write(bytes(512))
        except OSError:
            pass


def answer():
    body, headers = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "full.exe", unique_pe())])
    try:
        status, headers, text = http("POST", f"{API}/SigningRequests", body, headers, timeout=60)
    except OSError:
        return 0, "", ""
    return status, headers.get("Retry-After"), text[:300].decode(errors="replace")


def up_again():
    """What a supervisor does: a server or daemon that ended is started again."""
    for part in ("kafka", "mariadb"):
        if gone(server_pid(part)):
            start_server(part)
    for d in DAEMONS:
        if dead(d):
            start(d)
    for d in DAEMONS:
        await_ready(d, 60)


def full(load, disk, seconds):
    path = f"{RUN}/{DISKS[disk][0]}"
    began, answers = time.monotonic(), []
    fill(path)
    try:
        wait_until("the time without room", seconds + 90, lambda: answers.append(answer()) or time.monotonic() > began + seconds)
    finally:
        os.remove(f"{path}/filler")
    wrong = [a for a in answers if a[0] not in (201, 503, 507) or (a[0] in (503, 507) and not a[1])]
    if wrong:
        raise Failed(f"{len(wrong)} of {len(answers)} submissions were answered other than 201, or 503 or 507 with Retry-After: {wrong[0]}")
    if disk == "artifacts" and {a[0] for a in answers} != {507}:
        raise Failed(f"without room for artifacts a submission was answered {next(a for a in answers if a[0] != 507)}")
    if disk == "broker" and not [a for a in answers if a[0] != 201]:
        raise Failed("every submission was accepted: the disk was not full")
    print(f"disk-full\t{disk}: answered {', '.join(f'{s} {[a[0] for a in answers].count(s)} times' for s in sorted({a[0] for a in answers}))}", flush=True)
    freed = time.monotonic()
    up_again()
    took = canary(freed)
    return carried(load, began), took


def disk_full(context):
    with context.load(build=2, hash=1, release=1) as load:
        for _ in range(context.runs):
            for disk in DISKS:
                context.run(disk, lambda d=disk: full(load, d, 30 if context.full else 8))
    context.judge("all")
