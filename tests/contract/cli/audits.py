"""Tests `countersign audit verify` on logs of two sizes: its memory use, its progress output and --since.
Usage: audits.py COUNTERSIGN BENCH-AUDIT [--any-memory]
SPDX-License-Identifier: Apache-2.0"""
import base64, os, pty, re, subprocess, sys, threading, time

from played import *

GENERATOR, ANY_MEMORY = sys.argv[2], "--any-memory" in sys.argv
MORE_KIB = 8 << 10  # what the larger log may take on top: twenty times the leaves, 60 MiB more of it


def log(leaves):
    d = f"{TMP.name}/{leaves}"
    os.mkdir(d)
    subprocess.run([GENERATOR, d, str(leaves)], check=True, capture_output=True)
    return d


def peak(pid, out):
    """Follows the process's peak (its own: rusage tells of what it was forked from), which only grows, to its end."""
    while True:
        try:
            with open(f"/proc/{pid}/status") as f:
                m = re.search(r"^VmHWM:\s+(\d+) kB$", f.read(), re.M)
        except OSError:
            return
        if not m:  # it has ended
            return
        out.append(int(m.group(1)))
        time.sleep(0.002)


def verify(d, *args, stderr=subprocess.PIPE):
    """(exit status, what it said, peak of its memory in KiB)"""
    p = subprocess.Popen([PROGRAM, "audit", "verify", "--log", f"{d}/log", "--trust", f"{d}/root.pub", *args], stdout=subprocess.PIPE, stderr=stderr, text=True, env=environment("http://127.0.0.1:1"))
    kib = []
    follower = threading.Thread(target=peak, args=(p.pid, kib))
    follower.start()
    out = p.stdout.read() + (p.stderr.read() if p.stderr else "")
    follower.join()
    return p.wait(), out, kib[-1] if kib else 0


def on_a_terminal(d):
    """The same, and what a person sees."""
    ours, theirs = pty.openpty()
    seen = []

    def read():
        try:
            while piece := os.read(ours, 65536):
                seen.append(piece)
        except OSError:  # the other end is closed
            pass
    reader = threading.Thread(target=read)
    reader.start()
    result = verify(d, stderr=theirs)
    os.close(theirs)
    reader.join()
    os.close(ours)
    return *result, b"".join(seen).decode()


# The peak does not grow with the log, and a person sees how far both readings are.
small, large = log(2000), log(40000)
status, said, small_kib = verify(small)
check(status == 0 and said.rstrip().endswith("PASS"), said)
check("of 2" not in said, f"without a terminal nothing moves: {said}")
status, said, large_kib, seen = on_a_terminal(large)
check(status == 0 and said.rstrip().endswith("PASS"), said)
print(f"2,000 leaves: {small_kib} KiB; 40,000 leaves: {large_kib} KiB")
check(ANY_MEMORY or large_kib - small_kib < MORE_KIB, f"memory grows with the log: {small_kib} KiB for 2,000 leaves, {large_kib} KiB for 40,000")
for reading in ("integrity", "authorization"):
    steps = [tuple(map(int, m)) for m in re.findall(rf"\r\x1b\[K{reading}: (\d+) of (\d+) leaves", seen)]
    check(steps and all(0 < done <= total and total > 40000 - 1 for done, total in steps), f"{reading}: {seen!r}")
    check([s[0] for s in steps] == sorted({s[0] for s in steps}), f"{reading} goes forward: {steps}")
check(seen.endswith("\r\x1b[K"), f"the line is cleared in the end: {seen[-80:]!r}")

# A checkpoint that was kept: the root of the first 256 leaves is a hash of the second level's tile.
with open(f"{small}/log/checkpoint") as f:
    origin, size, root, *signature = f.read().split("\n")
with open(next(os.path.join(d, name) for d, _, names in os.walk(f"{small}/log/tile/1") for name in names), "rb") as f:
    kept = base64.b64encode(f.read(32)).decode()


def checkpoint(name, size, root):
    with open(f"{TMP.name}/{name}", "w") as f:
        f.write("\n".join((origin, str(size), root, *signature)))
    return f"{TMP.name}/{name}"


garbage = f"{TMP.name}/garbage"
open(garbage, "w").write("nobody's checkpoint\n")
wrong = base64.b64encode(bytes(32)).decode()
for name, path, want, code in (("one that was kept", checkpoint("kept", 256, kept), 0, None), ("the newest", f"{small}/log/checkpoint", 0, None),
                               ("one of another history", checkpoint("forked", 256, wrong), 1, "audit.forked"), ("one of a longer log", checkpoint("longer", int(size) + 1, root), 1, "audit.rolled_back"),
                               ("none", garbage, 4, None), ("a file that is not there", f"{TMP.name}/nowhere", 4, None)):
    status, said, _ = verify(small, "--since", path, "--json")
    answer = json.loads(said)
    check(status == want == answer["exitStatus"], f"--since {name}: exit {status}, expected {want}: {said}")
    check((want == 0) == (answer["findings"] == []), said)
    check(code is None or answer["findings"][0]["code"] == code, f"--since {name}: {said}")
status, said, _ = verify(small, "--since")
check(status == 64 and "since" in said, f"--since without a value: exit {status}: {said}")
