#!/usr/bin/env python3
"""Attack test: the HSM token lies, fails, hangs or is replaced. No bad signature may be published, jobs must wait and
report why, and a rejected PIN is tried only once. When the fault ends, every request must be signed.
tests/shim/pkcs11_shim.c injects the faults. Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
import datetime, json, os, re, signal, subprocess, sys
from tally import Tally, uses
from signer import *

COUNTER, FAULT, PIN = f"{RUN}/shim.uses", f"{RUN}/shim.fault", f"{RUN}/stack/token.pin"
USES = f"{RUN}/faults/uses.jsonl"
ONCE, OFTEN = True, False
# fault, code that the user sees, whether the token must not have been used while it lasted, whether keyd must be new to notice
FAULTS = [("wrong-signature", "keys.bad_signature", OFTEN), ("empty-signature", "keys.bad_signature", OFTEN), ("long-signature", "keys.bad_signature", OFTEN),
          ("device-error", "keys.token", ONCE), ("session-lost", "keys.token", ONCE), ("token-removed", "keys.token", ONCE),
          ("login-error", "keys.token", ONCE), ("key-gone", "keys.not_found", ONCE), ("other-key:test-p256", "keyd.other_key", ONCE)]
NEW_SESSION = ("login-error", "key-gone", "other-key:test-p256")


def fault(text):
    with open(FAULT + ".new", "w") as f:
        f.write(text)
    os.rename(FAULT + ".new", FAULT)


def logins():
    return uses(COUNTER + ".logins")


def refusals(s, request):
    return [datetime.datetime.fromisoformat(t) for t in s.said(rf"(?m)^(\S+)Z warn keyd event=keyd.refused request={request} ")]


def tries(s, request):
    """Of the newest job: inspection looks at the key once, and signing goes on by itself. What needs people is given back, and comes again as another job."""
    said = s.said(rf"(?m)^(\S+)Z warn keyd event=keyd.refused request={request} job=(\S+) ")
    back = s.said(rf"event=job.given_back request={request} ")
    return [datetime.datetime.fromisoformat(t) for t, job in said if back or job == said[-1][1]]


def nothing_out(request):
    return http("GET", f"{API}/SigningRequests/{request}/SignedArtifact")[0] == 400 and not status_of(request)["isFinalStatus"]


def one_fault(d, s, name, code, once):
    before = uses(COUNTER)
    if name in NEW_SESSION:
        s.restart()
    fault(name)
    try:
        r = submit(unique_pe())
        waiting(r, code)
        wait_until("three tries", 60, lambda: len(tries(s, r)) >= 3)
        d.attempt(f"{name}: something left", nothing_out(r), code)
        at = tries(s, r)
        gaps = [(b - a).total_seconds() for a, b in zip(at, at[1:])]
        d.attempt(f"{name}: no back-off, tries after {gaps}", all(g >= 0.95 * RETRY_S * 2 ** i for i, g in enumerate(gaps[:3])))
    finally:
        fault("")
    wait_final(r, 90, expect="Completed")
    osslsigncode_accepts(download(r))
    made = uses(COUNTER) - before
    d.attempt(f"{name}: {made} uses of the key for one signature", made == 1 if once else made >= 2)
    d.expected_uses += made  # all of one approved request


def unable(d, name):
    """What this key and token will never do is not tried for ever: the request ends, and says why."""
    before = uses(COUNTER)
    fault(name)
    try:
        r = wait_final(submit(unique_pe()), 60, expect="Failed")
        d.attempt(f"{name}: {r['failure']}", r["failure"]["code"] == "keys.unsupported", "keys.unsupported")
        d.attempt(f"{name}: the key was used", uses(COUNTER) == before)
    finally:
        fault("")


def hangs(d, s, name):
    """keyd is ended after its time, and the next one is a new boot; the worker goes on meanwhile."""
    before = uses(COUNTER)
    wait_final(submit(unique_pe()), 60, expect="Completed")
    old = s.children()["countersign-keyd"]
    fault(name)
    try:
        r = submit(unique_pe())
        waiting(r, "keys.timeout")
        d.attempt(f"{name}: something left", nothing_out(r), "keys.timeout")
        d.attempt(f"{name}: keyd lives on", s.children().get("countersign-keyd") != old)
        other = submit(unique_pe(), "release-signing")
        wait_workflow(other, "WaitingForApproval")  # inspected, while the token hangs
        cli("cancel", other)
        d.attempt(f"{name}: the worker died", s.process.poll() is None)
    finally:
        fault("")
    wait_final(r, 90, expect="Completed")
    osslsigncode_accepts(download(r))
    d.expected_uses += uses(COUNTER) - before


def dies_in_a_login(d, s, answers):
    """The worker is killed while keyd logs in: a token that answers gets to the end of that call, and one that does not keeps no process."""
    s.end()
    tried, answered = logins(), uses(COUNTER + ".answered")
    fault("login-hangs")
    try:
        s.start()
        r = submit(unique_pe())
        wait_until("a log-in", 60, lambda: logins() > tried)
        keyds = s.children()["countersign-keyd"]
        s.process.kill()
        s.process.wait(20)
        if answers:
            fault("")
        wait_until("keyd ends", 20, lambda: all(gone(pid) for pid in keyds))
    finally:
        fault("")
    d.attempt("a log-in was cut off by the worker's death", uses(COUNTER + ".answered") - answered == int(answers))
    s.start()
    wait_final(r, 90, expect="Completed")
    d.expected_uses += 1


def retry_now():
    """Skips the scheduler's backoff, which soon exceeds the deadlines here. Returns True, for use in a condition."""
    sql("UPDATE waits SET retry_at_ms=0")
    return True


def wrong_pin(d, s, name):
    """One try, whatever is restarted, until an operator says that the PIN was corrected."""
    before, tried = uses(COUNTER), logins()
    s.end()
    fault(name)
    s.start()
    try:
        first = submit(unique_pe())
        wait_until(f"{first} says why", 60, lambda: status_of(first).get("waiting", {}).get("code", "").startswith("keys.pin_"))
        more = [submit(unique_pe()) for _ in range(2)]
        for r in more:
            waiting(r, "keys.pin_incorrect")
        d.attempt(f"{name}: {logins() - tried} tries by one keyd", logins() - tried == 1, "keys.pin_incorrect")
        keyd = s.children()["countersign-keyd"][0]
        os.kill(keyd, signal.SIGKILL)
        n = len(refusals(s, first))
        wait_until("a new keyd was asked", 90, lambda: retry_now() and s.children().get("countersign-keyd", [keyd])[0] != keyd and len(refusals(s, first)) > n)
        d.attempt(f"{name}: {logins() - tried} tries after keyd's death", logins() - tried == 1)
        s.restart()
        n = len(refusals(s, first))
        wait_until("the new signer's keyd was asked", 90, lambda: retry_now() and len(refusals(s, first)) > n)
        d.attempt(f"{name}: {logins() - tried} tries after a restart", logins() - tried == 1)
        fault("")
        n = len(refusals(s, first))
        wait_until("keyd was asked again", 90, lambda: retry_now() and len(refusals(s, first)) > n)
        d.attempt(f"{name}: {logins() - tried} tries without an operator's word", logins() - tried == 1)
    finally:
        fault("")
        subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-keys", f"--pkcs11.pin_file={PIN}", "resume"], check=True, capture_output=True)
    wait_until("the retry after the resume", 90, lambda: retry_now() and status_of(first)["isFinalStatus"])
    for r in (first, *more):
        wait_final(r, 90, expect="Completed")
    with open(USES) as f:
        keyds = len({json.loads(line)["pid"] for line in f.readlines()[-3:]})  # each that signed has logged in once
    d.attempt(f"{name}: {logins() - tried} tries at the end, {keyds} key daemons signed", logins() - tried == 1 + keyds)
    made = uses(COUNTER) - before
    d.attempt(f"{name}: {made} uses of the key for three signatures", made == 3)
    d.expected_uses += made


if __name__ == "__main__":
    d = Tally("hostile_token", COUNTER)
    known = findings()
    os.makedirs(os.path.dirname(USES), exist_ok=True)
    try:
        with Signer("token", keyd__timeout="3s") as s:
            for row in FAULTS:
                one_fault(d, s, *row)
            unable(d, "mechanism-invalid")
            hangs(d, s, "hang")
            hangs(d, s, "used-and-hangs")
            dies_in_a_login(d, s, answers=True)
            dies_in_a_login(d, s, answers=False)
            wrong_pin(d, s, "pin-incorrect")
            wrong_pin(d, s, "pin-locked")
            d.attempt("the worker died", s.process.poll() is None)
        wait_until("the audit's bounds hold", 60, lambda: findings() <= known)
        d.attempt("the log does not verify", True)
    except AssertionError as e:
        d.failures.append(str(e))
    finally:
        fault("")
        clean_up()
    d.end(least=40)
