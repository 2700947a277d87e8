"""Defines the fault scenarios: what each does to the installation while clients are working. Every injection is one
run. A run fails if its fault did not trigger or if it carried no load. Run it with tests/faults/run.
SPDX-License-Identifier: Apache-2.0"""
import os, signal, socket, struct, subprocess, sys, threading, time, urllib.parse, uuid

from installation import AGAIN_S, DAEMONS, RUN, STACK, await_ready, dead, end, extra, failpoints, forget_mails, kill_server, log_of, server_pid, signal_to, start, start_server, wait_until
from world import API, ENV, ROOT, drafts, multipart, pid, submit, unique_pe, wait_final

sys.path.insert(0, f"{ROOT}/tests/attack")
from attacker import put_record, records

FIRES_S = 90  # a failpoint is reached within that time under load


class Failed(Exception):
    """Raised when a run does not show the expected behavior."""


def canary(since):
    """Checks recovery: a request must go from POST to Completed soon enough after the restart. Returns the time
    taken."""
    request = wait_until("a submission", AGAIN_S, lambda: attempt(lambda: submit(unique_pe())))
    wait_until(f"the end of {request}", AGAIN_S, lambda: attempt(lambda: wait_final(request, AGAIN_S, "Completed")))
    took = time.monotonic() - since
    if took > AGAIN_S:
        raise Failed(f"working again only after {took:.1f} s")
    return took


def attempt(ask):
    try:
        return ask()
    except (AssertionError, OSError):
        return None


def carried(load, since):
    """Waits until a submission made since then got 201, and returns their number. Responses to calls made during the
    fault may still be outstanding."""
    if not attempt(lambda: wait_until("load", AGAIN_S, lambda: load.since(since) > 0)):
        raise Failed("no load: no submission was answered 201 in this run")
    return load.since(since)


# --- crash-matrix ---------------------------------------------------------------------------------------------------------------------------


def crash(load, daemon, point, nth, also=None):
    """The daemon dies at its failpoint, when it comes there for the n-th time, and is started again; so does whoever dies with it."""
    began, told = time.monotonic(), log_of(daemon).count(f"failpoint {point}\n")
    status = end(daemon)
    if status not in (0, None):
        raise Failed(f"{daemon} did not end with 0 before the run but with {status}")
    process = start(daemon, f"{point}:{nth}")
    try:
        wait_until("the failpoint", FIRES_S, lambda: process.poll() is not None or log_of(daemon).count(f"failpoint {point}\n") > told)
    except AssertionError:
        raise Failed(f"{point} was not reached {nth} times in {FIRES_S} s") from None
    if log_of(daemon).count(f"failpoint {point}\n") == told:
        raise Failed(f"{daemon} ended by itself with {process.returncode}")
    again = die(also) if also else None
    if point.startswith("signer.keyd"):  # the worker lives; a new one has the switch no more
        process.kill()
    process.wait(20)
    restarted = time.monotonic()
    if again:
        again()
    start(daemon)
    await_ready(daemon)
    took = canary(restarted)
    return carried(load, began), took


def die(name):
    """Kills the daemon with SIGKILL, and returns a function that starts it again."""
    if name in DAEMONS:
        signal_to(name, signal.SIGKILL)
        return lambda: (start(name), await_ready(name))
    kill_server(name)
    return lambda: start_server(name)


def reached():
    """The load has no archives: deaths between their levels are e2e_signs_same_archive_after_a_crash_at_any_step'."""
    return {daemon: [p for p in of if not p.startswith("signer.level.")] for daemon, of in failpoints().items()}


def crash_matrix(context):
    points = {daemon: [p for p in of if context.wants(p)] for daemon, of in reached().items()}
    for daemon in [d for d in DAEMONS if points[d]]:
        forget_mails()  # the mail server gets slow with thousands of them
        with context.load(build=8, hash=2, wave=2, release=2) as load:
            for point in points[daemon]:
                for i in range(context.runs):
                    nth = context.random.randint(1, 3)
                    context.run(f"{point}:{nth}", lambda p=point, n=nth, d=daemon: crash(load, d, p, n))
        context.judge(daemon)


def double_fault(context):
    with context.load(build=3, hash=1, release=2) as load:
        for _ in range(context.runs):
            daemon = context.random.choice(DAEMONS)
            point, nth = context.random.choice(reached()[daemon]), context.random.randint(1, 3)
            also = context.random.choice([d for d in DAEMONS if d != daemon] + ["kafka", "mariadb"])
            context.run(f"{point}:{nth} and SIGKILL {also}", lambda: crash(load, daemon, point, nth, also))
    context.judge("all")


# --- servers and signals --------------------------------------------------------------------------------------------------------------------


def drain_once(load, daemon):
    """SIGTERM: it ends with 0 in its time; what was asked on an open connection is answered."""
    began = time.monotonic()
    status = end(daemon, 40)
    if status not in (0, None):
        raise Failed(f"exit {status}")
    restarted = time.monotonic()
    start(daemon)
    await_ready(daemon)
    took = canary(restarted)
    return carried(load, began), took


def drain(context):
    with context.load(build=3, hash=1, release=2) as load:
        for i in range(context.runs):
            for daemon in DAEMONS:
                context.run(f"SIGTERM {daemon}", lambda d=daemon: drain_once(load, d))
    context.judge("all")


def kill_broker(load):
    began = time.monotonic()
    kill_server("kafka")
    start_server("kafka")
    took = canary(time.monotonic())
    return carried(load, began), took


def broker_restart(context):
    with context.load(build=3, hash=1, release=2) as load:
        for i in range(context.runs):
            context.run("SIGKILL kafka", lambda: kill_broker(load))
    context.judge("all")


def kill_database(load):
    began = time.monotonic()
    kill_server("mariadb")
    start_server("mariadb")
    took = canary(time.monotonic())
    return carried(load, began), took


def freeze_database(load, seconds):
    """A database that hangs; intake goes on meanwhile: a submission in three seconds and more."""
    began = time.monotonic()
    process = server_pid("mariadb")
    os.kill(process, signal.SIGSTOP)
    try:
        wait_until(f"{seconds // 3} submissions while the database hangs", seconds + 30, lambda: load.since(began + 1) >= seconds // 3 and time.monotonic() > began + seconds)
    finally:
        os.kill(process, signal.SIGCONT)
    took = canary(time.monotonic())
    return carried(load, began), took


def database(context):
    with context.load(build=3, hash=1, release=2) as load:
        for i in range(context.runs):
            context.run("SIGKILL mariadb", lambda: kill_database(load))
        context.run("SIGSTOP mariadb", lambda: freeze_database(load, 60 if context.full else 10))
    context.judge("all")


def flush_redis(load):
    began = time.monotonic()
    subprocess.run(["redis-cli", "-h", STACK["COUNTERSIGN_REDIS_HOST"], "-p", STACK["COUNTERSIGN_REDIS_PORT"], "FLUSHALL"], check=True, capture_output=True)
    took = canary(time.monotonic())
    wait_until("load", 30, lambda: load.since(began) > 0)
    return carried(load, began), took


def kill_redis(load):
    began = time.monotonic()
    kill_server("redis")
    try:
        took = canary(time.monotonic())
        wait_until("load", 30, lambda: load.since(began) > 0)
    finally:
        start_server("redis")
    return carried(load, began), took


def redis(context):
    with context.load(build=3, hash=1, release=2) as load:
        for i in range(context.runs):
            context.run("FLUSHALL", lambda: flush_redis(load))
            context.run("SIGKILL redis", lambda: kill_redis(load))
    context.judge("all")


# --- zombies, and daemons that come and go --------------------------------------------------------------------------------------------------


def owned(path):
    with open(path, errors="replace") as f:
        return sum("event=partition.owned" in line for line in f)


def sleep_too_long(load, daemon):
    """It sleeps beyond its session and its lease, another one takes over, it wakes up."""
    began = time.monotonic()
    with extra(daemon, f"{daemon}-2") as second:
        wait_until("the second one is ready", 60, second.is_ready)
        before = owned(second.log)
        signal_to(daemon, signal.SIGSTOP)
        try:
            if daemon == "scheduler":
                wait_until("the second one owns every partition", 60, lambda: owned(second.log) >= before + 2)
            canary(time.monotonic() + AGAIN_S)  # the second one does the work, once it has all of it
        finally:
            signal_to(daemon, signal.SIGCONT)
        woke = time.monotonic()
        # It may have ended, saying that somebody else owns what it had; or it gave up what it lost and joined again.
        wait_until("the sleeper ends or is ready again", 60, lambda: dead(daemon) or attempt(lambda: await_ready(daemon, 1)) is not None)
        canary(woke)
    if dead(daemon):
        start(daemon)
    await_ready(daemon)
    return carried(load, began), time.monotonic() - woke


def zombie(context):
    with context.load(build=3, hash=1, release=2) as load:
        for i in range(context.runs):
            for daemon in ("scheduler", "signer"):
                context.run(f"SIGSTOP {daemon}", lambda d=daemon: sleep_too_long(load, d))
    context.judge("all")


def storm(load, seconds, most):
    """Signers come and go every five seconds."""
    began, others = time.monotonic(), []
    try:
        while time.monotonic() < began + seconds:
            turn = time.monotonic()
            if others:
                while others:
                    others.pop().__exit__()
            else:
                others = [extra("signer", f"signer-{i + 2}").__enter__() for i in range(most - 1)]
            left = turn + 5 - time.monotonic()
            wait_until("five seconds of load", 60, lambda: time.monotonic() > turn + 5 and load.since(turn) > 0) if left > 0 else None
    finally:
        for o in others:
            o.__exit__()
    ended = time.monotonic()
    took = canary(ended)
    n = carried(load, began)
    print(f"scale-storm\t{n / (ended - began):.1f} submissions a second meanwhile", flush=True)
    return n, took


def scale_storm(context):
    with context.load(build=4, hash=2, release=2) as load:
        for i in range(context.runs):
            context.run("1 <-> 8 signers" if context.full else "1 <-> 3 signers", lambda: storm(load, 600 if context.full else 40, 8 if context.full else 3))
    context.judge("all")


# --- uploads --------------------------------------------------------------------------------------------------------------------------------


def cut_upload(rng):
    """A submission whose connection ends at a random byte; whether anything was answered with 201."""
    body, headers = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "cut-off.exe", unique_pe())])
    address = urllib.parse.urlsplit(API)
    head = f"POST {address.path}/SigningRequests HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {ENV['COUNTERSIGN_TOKEN']}\r\nContent-Type: {headers['Content-Type']}\r\nContent-Length: {len(body)}\r\n\r\n"
    whole = head.encode() + body
    with socket.create_connection((address.hostname, address.port), timeout=30) as s:
        s.sendall(whole[:rng.randint(1, len(whole) - 1)])
        if rng.random() < 0.5:
            s.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # reset, not closed


def slow_senders(n, end):
    """That many connections which send a byte now and then until 'end' is set."""
    address = urllib.parse.urlsplit(API)
    sockets = [socket.create_connection((address.hostname, address.port), timeout=30) for _ in range(n)]
    head = f"POST {address.path}/SigningRequests HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {ENV['COUNTERSIGN_TOKEN']}\r\nContent-Type: multipart/form-data; boundary=x\r\nContent-Length: 100000\r\n\r\n--x\r\n".encode()
    try:
        for i, s in enumerate(sockets):
            s.sendall(head[:len(head) - i % 50])
        end.wait()
    finally:
        for s in sockets:
            s.close()


def cut_uploads(load, context, n):
    began, crashed = time.monotonic(), set(drafts())  # killed daemons left some, which are removed later
    for _ in range(n):
        cut_upload(context.random)
    wait_until("every cut upload is cleaned away", 90, lambda: set(drafts()) <= crashed)
    submitted = [r for r in records("cs.commands") if b"cut-off.exe" in r[4]]
    if submitted:
        raise Failed(f"{len(submitted)} requests of uploads that were cut")
    took = canary(time.monotonic())
    return carried(load, began), took


def beside_slow_senders(load, n):
    """Others are served while hundreds of senders dawdle."""
    began, over = time.monotonic(), threading.Event()
    thread = threading.Thread(target=slow_senders, args=(n, over))
    thread.start()
    try:
        took = canary(time.monotonic())
        wait_until("load beside the slow senders", 60, lambda: load.since(began + took) > 3)
    finally:
        over.set()
        thread.join()
    return carried(load, began), took


def upload(context):
    with context.load(build=2, hash=1, release=1) as load:
        for i in range(context.runs):
            context.run("uploads cut", lambda: cut_uploads(load, context, 1000 if context.full else 60))
            context.run("slow senders", lambda: beside_slow_senders(load, 500 if context.full else 100))
    context.judge("all")


# --- poison ---------------------------------------------------------------------------------------------------------------------------------


def poison_record(rng, everything):
    """(topic, key, value) that no reader can take, some of it made of what there is."""
    topic, key, value = rng.choice(["cs.commands", "cs.results", "cs.notices", "cs.events", "cs.jobs.default.normal", "cs.inspections.default"]), uuid.uuid4().hex, b""
    kind = rng.choice(["random", "truncated", "changed", "other-topic", "largest", "empty"])
    good = rng.choice(everything)
    if kind == "random":
        value = rng.randbytes(rng.randint(1, 5000))
    elif kind == "truncated":
        topic, value = good[0], good[4][:rng.randint(1, len(good[4]) - 1)]
    elif kind == "changed":
        at = rng.randrange(len(good[4]))
        topic, value = good[0], good[4][:at] + bytes([good[4][at] ^ (1 << rng.randrange(8))]) + good[4][at + 1:]
    elif kind == "other-topic":
        topic, value = rng.choice([t for t in ("cs.commands", "cs.results", "cs.notices") if t != good[0]]), good[4]
    elif kind == "largest":
        value = rng.randbytes(60 * 1024)
    return topic, key, value


def poison_once(load, context, n):
    began = time.monotonic()
    processes = {d: pid(d) for d in DAEMONS}
    everything = [r for r in records("cs.commands", "cs.results", "cs.notices") if len(r[4]) > 100]
    for _ in range(n):
        put_record(*poison_record(context.random, everything))
    took = canary(time.monotonic())
    for d, before in processes.items():
        if dead(d) or pid(d) != before:
            raise Failed(f"{d} died of it")
    return carried(load, began), took


def poison(context):
    with context.load(build=2, hash=1, release=2) as load:
        wait_until("records to take apart", 60, lambda: load.since(0) > 5)
        for i in range(context.runs):
            n = 1000 if context.full else 60
            context.run(f"{n} records that nobody can take", lambda: poison_once(load, context, n))
    context.judge("all")
