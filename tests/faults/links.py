"""Fault scenario: drops the packets between one daemon and one server, in one or both directions. The whole
installation runs in its own network namespace. A daemon's packets are identified by its group, and the replies by
their connection mark. Run it with tests/faults/run.
SPDX-License-Identifier: Apache-2.0"""
import os, re, subprocess, time

import installation
from installation import AGAIN_S, DAEMONS, RUN, STACK, await_ready, end, is_ready, start, wait_until
from scenarios import Failed, attempt, canary, carried
from surroundings import approved_by_mail
from world import API, http, submit, unique_pe, wait_final

FIRST_GROUP = 61000
LINKS = [("gateway", "kafka"), ("scheduler", "kafka"), ("signer", "kafka"), ("notifier", "kafka"), ("auditor", "kafka"), ("gateway", "mariadb"), ("scheduler", "mariadb"),
         ("notifier", "mariadb"), ("gateway", "redis"), ("gateway", "log"), ("signer", "tsa"), ("notifier", "smtp")]
WAYS = {"both": ("to", "from"), "to": ("to",), "from": ("from",)}


def port(server):
    with open(f"{RUN}/stack/ports") as f:
        ports = dict(line.strip().split("=") for line in f if "=" in line)
    return int(STACK["COUNTERSIGN_KAFKA_BOOTSTRAP"].rsplit(":", 1)[1] if server == "kafka" else ports[server])


def nft(rules):
    p = subprocess.run(["nft", "-f", "-"], input=rules, text=True, capture_output=True)
    if p.returncode:
        raise Failed(f"nft: {p.stderr.strip()[:300]}")


def mark_daemons():
    """Each daemon's processes get a group, and what they open is marked with it."""
    for i, d in enumerate(DAEMONS):
        installation.GROUPS[d] = FIRST_GROUP + i
        end(d)
        start(d)
    for d in DAEMONS:
        await_ready(d, 60)
    marks = "".join(f"meta skgid {g} ct direction original ct mark set {g}\n" for g in installation.GROUPS.values())
    nft(f"table inet links {{\nchain marks {{ type filter hook output priority -10;\n{marks}}}\nchain cuts {{ type filter hook output priority 0; }}\n}}\n")


def cut(daemon, server, ways):
    group, at = installation.GROUPS[daemon], port(server)
    rules = {"to": f"ct mark {group} ct direction original tcp dport {at} counter drop", "from": f"ct mark {group} ct direction reply tcp sport {at} counter drop"}
    nft("".join(f"add rule inet links cuts {rules[w]}\n" for w in WAYS[ways]))


def mend():
    """How many packets vanished."""
    listed = subprocess.run(["nft", "list", "chain", "inet", "links", "cuts"], check=True, capture_output=True, text=True).stdout
    nft("flush chain inet links cuts\n")
    return sum(int(n) for n in re.findall(r"counter packets (\d+)", listed))


def receipt(request):
    status, headers, _ = http("GET", f"{API}/SigningRequests/{request}/Receipt", timeout=60)
    return status, headers.get("Retry-After")


def receipts_without_log(request):
    """Only receipts ask the log: meanwhile they are answered 503, in time."""
    answer = receipt(request)
    if answer[0] != 503 or not answer[1]:
        raise Failed(f"a receipt without the log: {answer}")


def without(load, daemon, server, ways, seconds):
    began = time.monotonic()
    done = submit(unique_pe()) if server == "log" else None
    if done:
        wait_final(done, AGAIN_S, "Completed")
        wait_until("its receipt", AGAIN_S, lambda: receipt(done)[0] == 200)
    cut(daemon, server, ways)
    try:
        if done:
            receipts_without_log(done)
        wait_until("the time of the cut", seconds + 5, lambda: time.monotonic() > began + seconds)
    finally:
        vanished = mend()
    if vanished == 0:
        raise Failed("no packet of that link was on its way: nothing was cut")
    mended = time.monotonic()
    took = approved_by_mail(mended) if daemon == "notifier" else canary(mended)
    wait_until(f"{daemon} is ready", AGAIN_S, lambda: is_ready(daemon))
    if done:
        wait_until("the receipt again", AGAIN_S, lambda: receipt(done)[0] == 200)
    return carried(load, began), took


def network(context):
    """By itself: nobody restarts anything. Between cuts everything is well again, so that each is seen alone."""
    mark_daemons()
    with context.load(build=2, hash=1, approved=1) as load:
        for _ in range(context.runs):
            for i, (daemon, server) in enumerate(LINKS):
                for ways in WAYS if context.full else [list(WAYS)[(i + context.random.randrange(3)) % 3]]:
                    context.run(f"{daemon} - {server}, {ways}", lambda d=daemon, s=server, w=ways: without(load, d, s, w, 60 if context.full else 8))
    context.judge("all")
