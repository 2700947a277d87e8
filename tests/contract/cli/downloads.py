"""Tests downloads that are interrupted, damaged or out of disk space. The output file must be complete and correct, or
absent. CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import hashlib, json, os, re, resource, signal

from played import *

CONTENT = bytes(range(256)) * 4000
ETAG = '"' + hashlib.sha256(CONTENT).hexdigest() + '"'


def run(answer, name, **kw):
    g = Gateway(answer)
    out = f"{TMP.name}/{name}"
    p = cli(g.url, "download", REQUEST, "-o", out, "--json", **kw)
    g.close()
    left = [f for f in os.listdir(TMP.name) if f.startswith(f"{name}.part")]
    check(not left, f"{name}: drafts are left: {left}")
    return p, g.calls, open(out, "rb").read() if os.path.exists(out) else None


def part(h):
    m = re.fullmatch(r"bytes=(\d+)-", h.headers.get("Range", ""))
    return int(m.group(1)) if m else 0


def resumes(h):
    at = part(h)
    if not at:
        h.cut(200, CONTENT[:300000], len(CONTENT), ETag=ETAG)
    else:
        h.send(206, CONTENT[at:], ETag=ETAG, Content_Range=f"bytes {at}-{len(CONTENT) - 1}/{len(CONTENT)}")


p, calls, got = run(resumes, "resumed")
check(p.returncode == 0 and got == CONTENT, f"cut once: exit {p.returncode}, {len(got or b'')} of {len(CONTENT)} bytes\n{p.stderr}")
check(len(calls) == 2 and calls[1][2].get("If-Range") == ETAG, f"it did not go on where it was: {calls}")
check(json.loads(p.stdout)["sha256"] == ETAG[1:-1] and json.loads(p.stdout)["size"] == len(CONTENT), p.stdout)

turns = iter([lambda h: h.cut(200, CONTENT[:300000], len(CONTENT)), lambda h: h.send(200, CONTENT)])
p, calls, got = run(lambda h: next(turns)(h), "again")
check(p.returncode == 0 and got == CONTENT, f"without an ETag it must begin anew: exit {p.returncode}, {len(got or b'')} bytes\n{p.stderr}")
check("Range" not in calls[1][2], "a part of an unknown file was asked for")

OTHER = os.urandom(200000)
OTHER_ETAG = '"' + hashlib.sha256(OTHER).hexdigest() + '"'
turns = iter([lambda h: h.cut(200, CONTENT[:300000], len(CONTENT), ETag=ETAG), lambda h: h.send(200, OTHER, ETag=OTHER_ETAG)])
p, calls, got = run(lambda h: next(turns)(h), "changed")
check(p.returncode == 0 and got == OTHER, f"another file the second time: exit {p.returncode}, {len(got or b'')} bytes\n{p.stderr}")

turns = iter([lambda h: h.cut(200, CONTENT[:300000], len(CONTENT), ETag=ETAG), lambda h: h.send(206, CONTENT[:5], ETag=ETAG, Content_Range=f"bytes 0-4/{len(CONTENT)}"), lambda h: h.send(200, CONTENT, ETag=ETAG)])
p, calls, got = run(lambda h: next(turns)(h), "wrong-part")
check(p.returncode == 0 and got == CONTENT, f"a part that was not asked for: exit {p.returncode}, {len(got or b'')} bytes\n{p.stderr}")

p, calls, got = run(lambda h: h.send(200, CONTENT[:-1] + b"!", ETag=ETAG), "damaged")
check(p.returncode == 6 and got is None, f"damaged on the way: exit {p.returncode}, file {got is not None}")
check(json.loads(p.stdout)["error"]["code"] == "download.sha256", p.stdout)

p, calls, got = run(lambda h: h.send(200, b"", ETag='"' + hashlib.sha256(b"").hexdigest() + '"'), "empty")
check(p.returncode == 0 and got == b"", f"an empty file: exit {p.returncode} {p.stderr}")


def little_room():
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (100000, 100000))


p, calls, got = run(lambda h: h.send(200, CONTENT, ETag=ETAG), "full", preexec_fn=little_room, restore_signals=False)
check(p.returncode == 2 and got is None and len(calls) == 1, f"no room: exit {p.returncode} after {len(calls)} tries, expected 2 after 1\n{p.stderr}")
check("large" in p.stderr and "full" in p.stderr, f"the message must say what and where: {p.stderr}")
