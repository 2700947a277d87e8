"""Fault scenario: three brokers each hold every record, and two must acknowledge it. One broker may die at any time.
With two brokers down, the installation promises nothing. Run it with tests/faults/run.
SPDX-License-Identifier: Apache-2.0"""
import concurrent.futures, time

from installation import AGAIN_S, gone, kill_server, server_pid, start_server, wait_until
from scenarios import Failed, canary, carried
from world import API, http, multipart, unique_pe

BROKERS = ["kafka", "kafka-2", "kafka-3"]


def up_again():
    start_server("kafka")
    wait_until("all brokers", AGAIN_S, lambda: not any(gone(server_pid(b)) for b in BROKERS))


def one_dies(load, name):
    """Each leads a third of the partitions, and one of them the cluster: others take over, and nobody waits for the dead one."""
    began = time.monotonic()
    kill_server(name)
    try:
        took = canary(time.monotonic())
        wait_until("load without it", 60, lambda: load.since(began + took) > 0)
    finally:
        up_again()
    canary(time.monotonic())
    return carried(load, began), took


def answer(_):
    body, headers = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "nobody-takes-it.exe", unique_pe())])
    status, headers, text = http("POST", f"{API}/SigningRequests", body, headers, timeout=60)
    return status, headers.get("Retry-After"), text[:200]


def two_die(load, names, tries):
    """What one broker has may be lost with it, so it is not promised."""
    began = time.monotonic()
    for name in names:
        kill_server(name)
    try:
        with concurrent.futures.ThreadPoolExecutor(tries) as pool:
            answers = list(pool.map(answer, range(tries)))
    finally:
        up_again()
    took = canary(time.monotonic())
    wrong = [a for a in answers if a[0] != 503 or not a[1]]
    if wrong:
        raise Failed(f"{len(wrong)} of {tries} submissions were not answered 503 with Retry-After while two brokers were down, first {wrong[0]}")
    wait_until("load again", 60, lambda: load.since(began + 1) > 0)
    return carried(load, began), took


def brokers(context):
    with context.load(build=2, hash=1, release=1) as load:
        for i in range(context.runs):
            name = BROKERS[(i + context.random.randrange(3)) % 3]
            context.run(f"SIGKILL {name}", lambda n=name: one_dies(load, n))
        for _ in range(5 if context.full else 1):
            names = context.random.sample(BROKERS, 2)
            context.run(f"SIGKILL {' and '.join(names)}", lambda n=names: two_die(load, n, 20 if context.full else 6))
    context.judge("all")
