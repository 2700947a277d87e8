#!/usr/bin/env python3
"""Attack test: sends two thousand malformed executables (pe_maker.py) to the parser alone and through a running
signer. Each must give an error with a stable code or a correct signature. Nothing may crash, grow or be left
behind. CS_ATTACK_SEED selects other files. Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
import concurrent.futures, os, re, subprocess, sys
from tally import Tally, FULL, uses
from pe_maker import by_chance, by_hand, files
from signer import *

BUILD = os.environ["COUNTERSIGN_BUILD"]
SEED = int(os.environ.get("CS_ATTACK_SEED", "1"))
COUNTER = f"{RUN}/shim.uses"
MOST_KIB, MOST_MS = 512 << 10, 10000
TYPED = re.compile(r"(pe|artifact_configuration|digest)\.[a-z0-9_]+")


def by_the_parser(d, cases, folder):
    os.makedirs(folder)
    paths = []
    for name, content in cases:
        paths.append(f"{folder}/{name}")
        with open(paths[-1], "wb") as f:
            f.write(content)
    for verb in ("inspect", "assemble"):
        for some in [paths[i:i + 200] for i in range(0, len(paths), 200)]:
            p = subprocess.run([f"{BUILD}/tests-bin/parser_host", f"{ENV['COUNTERSIGN_BIN']}/countersign-parser", verb, "60000", *some], capture_output=True, text=True, timeout=800)
            lines = [l.split("\t") for l in p.stdout.splitlines()]
            check(p.returncode == 0 and len(lines) == len(some) + 1, f"parser_host: exit {p.returncode} {p.stderr[-300:]}")
            for path, rc, code, message, ms in lines[:-1]:
                ok = (rc == "ok" or TYPED.fullmatch(code) is not None and message != "") and int(ms) <= MOST_MS
                d.attempt(f"{verb} of {os.path.basename(path)}: {rc} {code} {message} after {ms} ms", ok, code if rc != "ok" else "")
            d.attempt(f"{verb}: a child of {lines[-1][1]} KiB", int(lines[-1][1]) <= MOST_KIB)
    shutil.rmtree(folder)


def largest_kib(process):
    with open(f"/proc/{process}/status") as f:
        return int(re.search(r"VmHWM:\s+(\d+)", f.read()).group(1))


def one_request(case):
    """(name, what went wrong or "", code, whether it was signed)"""
    name, content = case
    body = content + (uuid.uuid4().bytes if not content else b"")  # an upload of nothing is refused by the gateway
    began = time.monotonic()
    s = wait_final(submit(body, name=f"{name}.exe", headers={"Idempotency-Key": uuid.uuid4().hex}), 120)
    took = time.monotonic() - began
    if s["status"] == "Completed":
        signed = download(s["signingRequestId"] if "signingRequestId" in s else s["id"])
        path = f"{TMP}/{name}.signed"
        with open(path, "wb") as f:
            f.write(signed)
        p = subprocess.run(["osslsigncode", "verify", "-CAfile", ENV["COUNTERSIGN_CA_FILE"], "-TSA-CAfile", ENV["COUNTERSIGN_TSA_CA_FILE"], "-in", path], capture_output=True, text=True)
        os.unlink(path)
        ok = p.returncode == 0 and "Signature verification: ok" in p.stdout
        return name, "" if ok else f"signed, and osslsigncode says {(p.stdout + p.stderr)[-300:]}", "", True, took
    code = s["failure"]["code"] if s.get("failure") else ""
    ok = s["status"] == "Failed" and TYPED.fullmatch(code) is not None and s["failure"]["message"]
    return name, "" if ok else f"{s['status']} {s.get('failure')}", code, False, took


def drafts():
    return sorted(os.path.join(p, f) for p, _, fs in os.walk(f"{RUN}/blobs") for f in fs if "tmp" in p or "draft" in p or f.startswith("."))


def through_a_signer(d, cases):
    with Signer("malformed") as s:
        wait_final(submit(unique_pe()), 60, expect="Completed")
        d.expected_uses += 1
        keyd = s.children()["countersign-keyd"]
        before, left = uses(COUNTER), drafts()
        signed = 0
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            for name, wrong, code, done, took in pool.map(one_request, cases):
                d.attempt(f"{name} through a signer: {wrong}", wrong == "", code)
                d.attempt(f"{name} through a signer: {took:.1f} s", took <= MOST_MS / 1000)
                signed += done
        d.expected_uses += signed
        d.attempt(f"{uses(COUNTER) - before} uses of the key for {signed} files", uses(COUNTER) - before == signed)
        d.attempt("the worker died", s.process.poll() is None)
        d.attempt("keyd died", s.children().get("countersign-keyd") == keyd)
        for process in (s.process.pid, *keyd):
            d.attempt(f"a process of {largest_kib(process)} KiB", largest_kib(process) <= MOST_KIB)
        wait_until("no draft is left", 20, lambda: set(drafts()) <= set(left))  # those of earlier tests may be swept meanwhile
        d.attempt("drafts are left", True)
        print(f"{len(cases)} files through a signer, {signed} of them signed", file=sys.stderr)


if __name__ == "__main__":
    d = Tally("malformed_pe", COUNTER)
    try:
        by_the_parser(d, files(2000 if FULL else 300, SEED), f"{TMP}/malformed")
        hand = list(by_hand())
        cases = list(files(2000, SEED)) if FULL else [(n, bytes(c)) for n, c in hand[::6] + [h for h in hand if h[0] == "bytes-after-the-table"]] + [(f"seed-{i}", by_chance(i)) for i in range(SEED, SEED + 24)]
        through_a_signer(d, cases)
    except AssertionError as e:
        d.failures.append(str(e))
    finally:
        clean_up()
    d.end(least=300)
