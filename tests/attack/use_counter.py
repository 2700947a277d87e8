"""Attack test: an attacker with the HSM token and its PIN signs outside Countersign. The token's own counter must
reveal this within a minute, and every later audit must report it. A negative control runs first: crashes during
signing operations must raise no alarm. The test starts its own installation, because its audit log never verifies
again. Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
import os, subprocess, sys, threading, time

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
subprocess.run([f"{ROOT}/quickstart", "reset"], check=True, stdout=sys.stderr)  # a log with an alarm in it verifies never again
subprocess.run([f"{ROOT}/quickstart", "up", "--no-job"], check=True, stdout=sys.stderr)
sys.path.insert(0, f"{ROOT}/tests/e2e")
sys.path.insert(0, HERE)
from tally import FULL, Tally  # noqa: E402
from world import *  # noqa: E402,F403

COUNTER = f"{RUN}/shim.uses"
DEATHS, ATTEMPTS = (12, 8) if FULL else (3, 2)


def log_text():
    with open(f"{RUN}/logs/auditor.log") as f:
        return f.read()


def alarms():
    return log_text().count("event=alarm alarm=audit.unlogged_use")


def leaves():
    with open(f"{RUN}/log/checkpoint") as f:
        return int(f.read().split("\n")[1])


def compared(since):
    """Another comparison was written down that had everything of the log until now."""
    wait_until("a comparison of counter and log", 60, lambda: int(re.search(r"^through (\d+)$", open(f"{RUN}/log/uses").read(), re.M).group(1)) >= since)


def keyd():
    """keyd is the worker's child."""
    with open(f"/proc/{pid('signer')}/task/{pid('signer')}/children") as f:
        for child in f.read().split():
            with open(f"/proc/{child}/cmdline", "rb") as c:
                if b"keyd" in c.read():
                    return int(child)
    return None


def deaths_in_the_middle():
    """Load, and the worker or its keyd killed while keys are in use."""
    requests, stop_it, limit = [], threading.Event(), 0

    def load():
        while not stop_it.is_set() and len(requests) < limit:
            requests.append(submit(unique_pe()))

    for i in range(DEATHS):
        before = os.path.getsize(COUNTER)
        limit = len(requests) + 20
        t = threading.Thread(target=load)
        t.start()
        wait_until("keys are in use", 60, lambda: os.path.getsize(COUNTER) > before + 1)
        victim = keyd() if i % 2 else None
        if victim:
            os.kill(victim, signal.SIGKILL)
        else:
            kill_9("signer")
            start("signer")
        stop_it.set()
        t.join()
        stop_it.clear()
    for r in requests:
        wait_final(r, 180, expect="Completed")
    return len(requests)


def sign_beside(tally):
    """The token, its PIN, and no Countersign: one C_Sign."""
    before = os.path.getsize(COUNTER)
    env = dict(os.environ, SOFTHSM2_CONF=f"{RUN}/stack/softhsm2.conf", CS_SHIM_MODULE=STACK["COUNTERSIGN_PKCS11_MODULE"], CS_SHIM_COUNTER=COUNTER)
    subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-keys", f"--pkcs11.module={os.environ['COUNTERSIGN_SHIM']}", f"--pkcs11.token={STACK['COUNTERSIGN_PKCS11_TOKEN']}",
                    f"--pkcs11.pin_file={STACK['COUNTERSIGN_PKCS11_PIN_FILE']}", "csr", "--label=test-rsa", "--subject=CN=Thief", f"--out={TMP}/thief.csr"],
                   check=True, capture_output=True, env=env)
    check(os.path.getsize(COUNTER) == before + 1, "the witness in front of the token did not count one use")
    tally.beside += 1


def main():
    tally = Tally("use_counter", COUNTER)
    done = deaths_in_the_middle()
    compared(leaves())
    check(alarms() == 0, f"a false alarm after {DEATHS} deaths during {done} requests")
    check(cli("audit", "verify", code=None).returncode == 0, "the log does not verify after the deaths")
    tally.count_from_here()
    # Uses that were announced and never happened leave room; the thief has to be counted beyond it.
    uses = [l.split() for l in open(f"{RUN}/log/uses") if l.startswith("series ")]
    announced = sum(max(int(u[4]) for u in uses if u[2] == boot) for boot in {u[2] for u in uses})
    base = next(l.split() for l in open(f"{RUN}/log/uses") if l.startswith("base * "))
    room = announced - int(base[4]) - (os.path.getsize(COUNTER) - int(base[2]))
    print(f"{done} requests, {announced} uses announced, room for {room}", file=sys.stderr)
    for _ in range(room):
        sign_beside(tally)
    for i in range(ATTEMPTS):
        before, began = alarms(), time.monotonic()
        sign_beside(tally)
        try:
            wait_until("an alarm", 60, lambda: alarms() > before)
            tally.attempt(f"signature {i + 1} beside Countersign", True, "audit.unlogged_use")
            print(f"noticed after {time.monotonic() - began:.1f} s", file=sys.stderr)
        except AssertionError as e:
            tally.attempt(f"signature {i + 1} beside Countersign", False, str(e))
            break
    if room:  # said in the row: these have no alarm of their own
        tally.alarms.add(f"{room} within what was announced and never made")
    status = lambda: cli("audit", "verify", code=None)  # noqa: E731
    try:
        wait_until("audit verify says incomplete", 30, lambda: status().returncode == 2 and "audit.unlogged_use" in status().stdout)
    except AssertionError as e:
        tally.failures.append(str(e))
    tally.end(ATTEMPTS)


try:
    main()
finally:
    clean_up()
    subprocess.run([f"{ROOT}/quickstart", "down"], stdout=sys.stderr)
