#!/usr/bin/env python3
"""Attack test: a running signer uses a TSA that lies, fails or hangs (tests/contract/timestamps/hostile_tsa.py). The
signer must try the next TSA; if there is none, the request waits and reports why. No file is published without a
valid timestamp. The signature is made once, however often it is timestamped. Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
import os, subprocess, sys
from tally import Tally, FULL, uses
from signer import *

COUNTER = f"{RUN}/shim.uses"
MODES = """wrong-imprint wrong-nonce stranger expired wrong-purpose wrong-policy backdated garbage cut empty refused granted-without-token mods-without-token unavailable error-500
redirect replay drip huge streamed silent""".split()
TAKEN = 16 << 20  # of a streamed answer of 100 MiB: what the kernel's buffers on both sides may hold when the worker hangs up
ALONE = MODES if FULL else ["wrong-imprint", "wrong-nonce", "expired", "wrong-purpose", "replay", "mods-without-token", "drip", "streamed"]


class Authorities:
    """Two authorities, whose answers are as told."""

    def __init__(self):
        self.dir = f"{TMP}/tsa"
        os.mkdir(self.dir)
        self.do("good", "good")
        self.server = subprocess.Popen([sys.executable, f"{ROOT}/tests/contract/timestamps/hostile_tsa.py", self.dir], stdout=subprocess.PIPE, text=True)
        self.port = int(self.server.stdout.readline())
        self.urls = " ".join(f"http://127.0.0.1:{self.port}/{name}" for name in ("first", "second"))

    def do(self, first, second):
        for name, mode in (("first", first), ("second", second)):
            with open(f"{self.dir}/{name}.new", "w") as f:
                f.write(mode)
            os.rename(f"{self.dir}/{name}.new", f"{self.dir}/{name}")

    def calls(self, name):
        return uses(f"{self.dir}/{name}.calls")


def stamped_well(request, ca):
    path = f"{TMP}/stamped.exe"
    with open(path, "wb") as f:
        f.write(download(request))
    p = subprocess.run(["osslsigncode", "verify", "-CAfile", ENV["COUNTERSIGN_CA_FILE"], "-TSA-CAfile", ca, "-in", path], capture_output=True, text=True)
    return p.returncode == 0 and "Timestamp Server Signature verification: ok" in p.stdout


def next_is_asked(d, t, mode):
    used, first, second = uses(COUNTER), t.calls("first"), t.calls("second")
    t.do(mode, "good")
    r = submit(unique_pe())
    wait_final(r, 60, expect="Completed")
    asked = t.calls("first") > first and t.calls("second") > second
    d.attempt(f"{mode}, then a good one: {'not stamped well' if asked else 'the first was believed'}", asked and stamped_well(r, f"{t.dir}/root.pem"))
    made = uses(COUNTER) - used
    d.attempt(f"{mode}, then a good one: {made} uses of the key", made == 1)
    d.expected_uses += 1


def request_waits(d, t, mode):
    used, first = uses(COUNTER), t.calls("first")
    t.do(mode, "unavailable")
    r = submit(unique_pe())
    s = wait_until("a visible reason", 60, lambda: (lambda j: j if j.get("waiting", {}).get("code", "").startswith("tsa.") else None)(status_of(r)))
    wait_until("three tries", 60, lambda: t.calls("first") >= first + 3)
    out = http("GET", f"{API}/SigningRequests/{r}/SignedArtifact")[0]
    d.attempt(f"{mode} alone: something came out ({out})", out == 400 and not status_of(r)["isFinalStatus"], s["waiting"]["code"])
    t.do(mode, "good")
    wait_final(r, 60, expect="Completed")
    d.attempt(f"{mode} alone: not stamped well", stamped_well(r, f"{t.dir}/root.pem"))
    made = uses(COUNTER) - used
    d.attempt(f"{mode} alone: {made} uses of the key", made == 1)
    d.expected_uses += 1


def streams_are_cut(d, t):
    """An answer without a length is not read to its end to find out that it is too long."""
    asked = wait_until("how much was taken of each streamed answer", 30, lambda: os.path.exists(f"{t.dir}/streamed") and open(f"{t.dir}/streamed").read().split())
    most = max(map(int, asked))
    print(f"{len(asked)} streamed answers of {100 << 20} bytes: at most {most} bytes of one were taken off the authority's hands", flush=True)
    d.attempt(f"{most} bytes of an endless answer were taken", most < TAKEN, "tsa.unreachable" if most < TAKEN else "nothing cut it")


if __name__ == "__main__":
    d = Tally("hostile_tsa", COUNTER)
    t = Authorities()
    try:
        with Signer("tsa", tsa__urls=t.urls, tsa__ca_file=f"{t.dir}/root.pem", tsa__timeout="1500ms", tsa__policy="1.2.3") as s:
            t.do("replay", "good")
            d.expected_uses += 1
            wait_final(submit(unique_pe()), 60, expect="Completed")  # the answer that is given again from now on
            for mode in MODES:
                next_is_asked(d, t, mode)
            for mode in ALONE:
                request_waits(d, t, mode)
            streams_are_cut(d, t)
            d.attempt("the worker died", s.process.poll() is None)
    except AssertionError as e:
        d.attempt("the rest of the test", False, str(e))
    finally:
        t.server.kill()
        t.server.wait()
        clean_up()
    d.end(least=14)
