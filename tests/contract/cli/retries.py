"""Tests that the command-line client waits out a 429, and submits in a CI job while the gateway's database is down.
CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""

import pathlib
import time

from played import REQUEST, TMP, Gateway, check, cli

LIMITED = {"code": "token.too_many_calls", "detail": "too many calls"}
BUILD = {"GITLAB_CI": "true", "CI_PIPELINE_ID": "1"}
FILE = pathlib.Path(TMP.name, "a.exe")
FILE.write_bytes(b"MZ")


def answer_normally(h):
    if h.command == "POST":
        h.send(201, {"signingRequestId": REQUEST, "status": "InProgress"})
    elif h.path.endswith(("SignedArtifact", "Receipt")):
        h.send(200, b"content")
    else:
        done = "known=" in h.path
        state = "Completed" if done else "Processing"
        h.send(200, {"signingRequestId": REQUEST, "status": state, "workflowStatus": state, "isFinalStatus": done})


def waits_out_a_429_on_every_call():
    limited_at = {}
    pauses = []

    def answer(h):
        call = (h.command, h.path.split("?")[0], "?" in h.path)
        if call not in limited_at:
            limited_at[call] = time.monotonic()
            h.send(429, LIMITED, Retry_After="1")
        else:
            pauses.append(time.monotonic() - limited_at[call])
            answer_normally(h)

    g = Gateway(answer)
    p = cli(g.url, "submit", str(FILE), "-o", f"{TMP.name}/signed.exe", "--receipt", f"{TMP.name}/receipt")
    check(p.returncode == 0 and pathlib.Path(TMP.name, "signed.exe").read_bytes() == b"content", f"exit {p.returncode}: {p.stderr}")
    check(len(pauses) == 5 and min(pauses) >= 1, f"submission, status, poll, download and receipt must each honor Retry-After: {pauses}")
    g.close()


def times_out_under_a_lasting_limit():
    g = Gateway(lambda h: h.send(429, LIMITED, Retry_After="3600"))
    p = cli(g.url, "wait", REQUEST, "--timeout", "1")
    check(p.returncode == 4 and "429" in p.stderr and len(g.calls) == 1, f"wait: exit {p.returncode} after {len(g.calls)} calls: {p.stderr}")
    p = cli(g.url, "submit", str(FILE))
    check(p.returncode == 2 and "too many calls" in p.stderr, f"submit must report a limit that outlasts its timeout: {p.returncode} {p.stderr}")
    g.close()


def submits_with_a_new_key_when_the_lookup_fails(status, body):
    g = Gateway(lambda h: h.send(status, body, Retry_After="30") if h.command == "GET" else answer_normally(h))
    p = cli(g.url, "submit", str(FILE), env=BUILD)
    check(p.returncode == 0 and p.stdout.strip() == REQUEST and "as a new request" in p.stderr, f"exit {p.returncode}: {p.stderr}")
    keys = [headers["Idempotency-Key"] for _, _, headers in g.calls]
    check(len(keys) == 2 and keys[0] != keys[1], f"the build's key may belong to a denied request: {keys}")
    g.close()


submits_with_a_new_key_when_the_lookup_fails(200, {"found": False, "unknown": True})
submits_with_a_new_key_when_the_lookup_fails(503, {"code": "try_later", "detail": "the database is unavailable"})
waits_out_a_429_on_every_call()
times_out_under_a_lasting_limit()
print("retries: ok")
