"""Measures how a busy installation handles many requests, and how it handles one large request. Run it with bench/run.
SPDX-License-Identifier: Apache-2.0"""
import hashlib
import http.client
import os
import re
import socket
import subprocess
import tempfile
import threading
import time
import urllib.parse
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import archives
import costs
import idle
from installed import quickstart
from made import small_dll

RELEASE, IN_FLIGHT = 300, 32
BLOCK = os.urandom(1 << 20)


def form(fields: dict[str, str], name: str) -> tuple[str, bytes, bytes]:
    """Content type, and what stands before and behind the file of a multipart form."""
    edge = uuid.uuid4().hex
    texts = "".join(f'--{edge}\r\nContent-Disposition: form-data; name="{k}"\r\n\r\n{v}\r\n' for k, v in fields.items())
    head = f'{texts}--{edge}\r\nContent-Disposition: form-data; name="Artifact"; filename="{name}"\r\n\r\n'
    return f"multipart/form-data; boundary={edge}", head.encode(), f"\r\n--{edge}--\r\n".encode()


def submit(env: dict[str, str], fields: dict[str, str], name: str, content: bytes) -> bytes:
    """The answer; to a fast request that is the signed file."""
    where = urllib.parse.urlparse(env["COUNTERSIGN_URL"])
    connection = http.client.HTTPConnection(where.netloc, timeout=120)
    kind, head, tail = form(fields, name)
    while True:
        connection.request("POST", f"/Api/v1/{env['COUNTERSIGN_ORGANIZATION_ID']}/SigningRequests", head + content + tail, {"Authorization": f"Bearer {env['COUNTERSIGN_TOKEN']}", "Content-Type": kind})
        answer = connection.getresponse()
        text = answer.read()
        if answer.status in (200, 201):
            return text
        if answer.status not in (429, 503):
            raise RuntimeError(f"{name}: {answer.status} {text[:300]!r}")
        time.sleep(float(answer.headers["Retry-After"]))


def release(env: dict[str, str]) -> float:
    """Seconds for a release of small programs, each a request of its own."""
    mark = uuid.uuid4().hex
    files = [(f"{i}.dll", small_dll(f"{mark} {i}")) for i in range(RELEASE)]
    began = time.monotonic()
    with ThreadPoolExecutor(IN_FLIGHT) as pool:
        signed = list(pool.map(lambda f: submit(env, {"ProjectSlug": "hello", "SigningPolicySlug": "test-signing", "IsFastSigningRequest": "true"}, *f), files))
    took = time.monotonic() - began
    if any(len(s) <= len(f[1]) for s, f in zip(signed, files, strict=True)):
        raise RuntimeError("a file came back without a signature")
    return took


def releases(env: dict[str, str], run: str, authority: str, rounds: int, say: Callable[[str], None]) -> list[tuple[float, float]]:
    pairs = []
    with tempfile.TemporaryDirectory() as d:
        for i in range(rounds):
            say(f"releases: round {i + 1} of {rounds}")
            pairs.append((release(env), archives.by_hand(env, run, Path(d), authority, RELEASE)))
    return pairs


def synced(run: str, work: Callable[[], int]) -> float:
    """fsyncs of everything that the installation runs, for each of what 'work' does. The kernel counts them: strace would slow the load, and make more of them."""
    pids = ",".join(str(pid) for pid in idle.pids_of(run, "pids/*", "stack/pids/*"))
    events = "syscalls:sys_enter_fsync,syscalls:sys_enter_fdatasync"
    with subprocess.Popen(["perf", "stat", "-x,", "-e", events, "-p", pids, "--", "sh", "-c", "echo; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as p:
        counting = p.stdout is not None and p.stdout.readline() != ""
        done = work() if counting else 0
        time.sleep(costs.SETTLE_S)
        told = p.communicate("")[1]
    counts = re.findall(r"^(\d+),,syscalls:", told, re.M)
    if not counts:
        raise RuntimeError(f"perf counts no system calls here: {told[-300:]}")
    return sum(map(int, counts)) / done


@contextmanager
def slow_token(run: str, shim: str, ms: int) -> Iterator[Callable[[str, int], None]]:
    """Tokens take so much longer for each signature. Gives what starts a signer that has one, anew, with so many key daemons; 0 stops it."""
    def signer(name: str, processes: int) -> None:
        quickstart("stop", name)
        if processes > 0:
            quickstart("start", name, env={"COUNTERSIGN_SHIM": shim, "COUNTERSIGN_KEYD_PROCESSES": str(processes)})
    fault = Path(run, "shim.fault")
    fault.write_text(f"slow:{ms}")
    try:
        yield signer
    finally:
        fault.unlink()
        signer("signer-2", 0)
        signer("signer", 0)
        quickstart("start", "signer")


@contextmanager
def receiver(folder: str) -> Iterator[tuple[int, list[str]]]:
    """Takes what comes, hashes it and writes it to a new file on the same disk; durable before it answers."""
    listening = socket.create_server(("127.0.0.1", 0))
    seen: list[str] = []

    def serve() -> None:
        while True:
            try:
                connection, _ = listening.accept()
            except OSError:
                return
            left = int.from_bytes(connection.recv(8, socket.MSG_WAITALL), "big")
            digest, room = hashlib.sha256(), memoryview(bytearray(1 << 20))
            with open(f"{folder}/{len(seen)}", "wb") as f:
                while left > 0:
                    n = connection.recv_into(room[:min(left, len(room))])
                    digest.update(room[:n])
                    f.write(room[:n])
                    left -= n
                f.flush()
                os.fsync(f.fileno())
            seen.append(digest.hexdigest())
            connection.sendall(b"1")
            connection.close()
    thread = threading.Thread(target=serve)
    thread.start()
    try:
        yield listening.getsockname()[1], seen
    finally:
        listening.shutdown(socket.SHUT_RDWR)
        listening.close()
        thread.join()


def bare(port: int, size: int) -> float:
    with socket.create_connection(("127.0.0.1", port)) as s:
        began = time.monotonic()
        s.sendall(size.to_bytes(8, "big"))
        for _ in range(size >> 20):
            s.sendall(BLOCK)
        s.recv(1)
        return time.monotonic() - began


def uploaded(env: dict[str, str], size: int) -> float:
    """Seconds until a file of that size is accepted; it is canceled then."""
    where = urllib.parse.urlparse(env["COUNTERSIGN_URL"])
    kind, head, tail = form({"ProjectSlug": "hello", "SigningPolicySlug": "test-signing"}, "large.bin")
    first = uuid.uuid4().bytes * (1 << 16)
    path = f"/Api/v1/{env['COUNTERSIGN_ORGANIZATION_ID']}/SigningRequests"
    token = {"Authorization": f"Bearer {env['COUNTERSIGN_TOKEN']}"}
    connection = http.client.HTTPConnection(where.netloc, timeout=600)
    began = time.monotonic()
    connection.putrequest("POST", path)
    for k, v in {**token, "Content-Type": kind, "Content-Length": str(len(head) + size + len(tail))}.items():
        connection.putheader(k, v)
    connection.endheaders(head)
    connection.send(first)
    for _ in range((size >> 20) - 1):
        connection.send(BLOCK)
    connection.send(tail)
    answer = connection.getresponse()
    text = answer.read()
    took = time.monotonic() - began
    if answer.status != 201:
        raise RuntimeError(f"upload: {answer.status} {text[:300]!r}")
    connection.request("POST", answer.headers["Location"][len(f"{where.scheme}://{where.netloc}"):] + "/Cancel", b"", token)
    connection.getresponse().read()
    return took


def peak(run: str, size: int, env: dict[str, str]) -> float:
    """The gateway's peak MiB while it takes a file of that size."""
    pid = Path(run, "pids/gateway").read_text().strip()
    Path(f"/proc/{pid}/clear_refs").write_text("5")  # the peak counts from here on
    uploaded(env, size)
    found = re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())
    return int(found.group(1)) / 1024 if found else 0.0
