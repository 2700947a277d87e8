"""Tests the key daemon as a service of its own, and hourly limits in a pool with several signers.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""

import base64
import concurrent.futures
import json
import os
import signal
import subprocess
import sys
import uuid
from pathlib import Path

from ops.signer_setup import wait_for_reason
from support.custom_signer import Signer, option
from support.keyd_service import HOME, IS_ROOT, KEYD_UID, OTHER_UID, WORKER_UID, KeyDaemon, Worker, as_user, replace_signer
from world import (
    API,
    ENV,
    ROOT,
    RUN,
    apply,
    check,
    cli,
    download,
    gone,
    http,
    osslsigncode_accepts,
    run_scenario,
    start,
    status_of,
    stop,
    submit,
    unique_pe,
    wait_final,
    wait_until,
)

sys.path.insert(0, f"{ROOT}/bench")
from made import archive, small_dll

ADMIN = ENV["COUNTERSIGN_ADMIN_TOKEN"]
LIBRARIES = ("        - {slug: libraries, name: Libraries, xml: '<artifact-configuration xmlns=\"http://signpath.io/artifact-configuration/v1\"><zip-file><pe-file-set>"
             "<include path=\"*.dll\" max-matches=\"unbounded\"/><for-each><authenticode-sign description=\"Library\"/></for-each></pe-file-set></zip-file></artifact-configuration>'}\n")
# This client ignores the greeting and sends START. It prints the number of responses.
RAW_CLIENT = """
import socket, sys
s = socket.socket(socket.AF_UNIX)
s.connect(sys.argv[1])
f = s.makefile("rb")
f.read(int.from_bytes(f.read(4), "big"))
try:
    s.sendall(bytes([0, 0, 0, 2, 8, 8]))
    print(len(f.read(4)) // 4)
except OSError:
    print(0)
"""


def configure(policy=""):
    apply(lambda text: text.replace("        - slug: append\n", LIBRARIES + "        - slug: append\n", 1).rstrip() + f"\n{policy}")


def submit_archive(distinct, policy="test-signing"):
    """The archive also holds a copy of its first library, which has the same description and so needs no signature of its own."""
    files = {f"{i}.dll": small_dll(uuid.uuid4().hex) for i in range(distinct)}
    return submit(archive({**files, "copy.dll": files["0.dll"]}), policy, name="libraries.zip", extra=[("ArtifactConfigurationSlug", "libraries")])


def submit_hash(policy):
    payload = {"SignatureAlgorithm": "RsaPkcs1", "RsaHashAlgorithm": "2.16.840.1.101.3.4.2.1", "Base64EncodedHash": base64.b64encode(os.urandom(32)).decode()}
    key, names = {"Idempotency-Key": uuid.uuid4().hex}, f"projectSlug=hello&signingPolicySlug={policy}"
    status, _, body = http("POST", f"{API}/SigningRequests/SignHash?waitSeconds=0&{names}", payload, key)
    check(status in (200, 503), f"SignHash: {status} {body!r}")
    return json.loads(http("GET", f"{API}/SigningRequests/Repeat?{names}", headers=key)[2])["signingRequestId"]


def responses(keyd, uid):
    return int(subprocess.run([*as_user(uid), "/usr/bin/python3", "-c", RAW_CLIENT, keyd.socket], capture_output=True, check=True, timeout=120).stdout)


def check_users_are_separated(keyd):
    def reads(uid, path):
        return subprocess.run([*as_user(uid), "cat", path], capture_output=True).returncode == 0
    for secret in (keyd.pin, keyd.secrets / "service.key"):
        check(reads(KEYD_UID, secret) and not reads(WORKER_UID, secret), f"the worker can read {secret}")
    check(subprocess.run([*as_user(KEYD_UID), "ls", f"{option('blob.directory')}/evidence"], capture_output=True).returncode != 0, "keyd can read the artifact store")
    ping = keyd.run("ping", uid=OTHER_UID)
    check(ping.returncode == 1 and f"does not accept connections from uid {OTHER_UID}" in ping.stderr, ping.stderr)
    for uid in (OTHER_UID, KEYD_UID, 0):
        check(responses(keyd, uid) == 0, f"keyd served uid {uid}")


def key_daemon_serves_only_the_worker():
    with replace_signer() as daemons:
        keyd = KeyDaemon()
        daemons.append(keyd)
        keyd.start()
        check(responses(keyd, WORKER_UID) == 1, "keyd did not serve the worker's uid")
        if IS_ROOT:
            check_users_are_separated(keyd)
        keyd.stop()
        keyd.config.write_text(keyd.config.read_text().replace(f'"{WORKER_UID}"', f'"{WORKER_UID + 10}"'))
        keyd.start()
        check(responses(keyd, WORKER_UID) == 0, "keyd served a uid that keyd.worker_user does not name")


def signs_through_the_key_daemon_service():
    configure()
    with replace_signer() as daemons:
        keyd = KeyDaemon()
        worker = Worker(keyd)
        daemons.extend([keyd, worker])
        request = submit(unique_pe())
        worker.wait_readyz(503, "Check that countersign-keyd is running")
        keyd.wait_ping(1)
        keyd.start()
        keyd.wait_ping(0)
        wait_final(request, 120, expect="Completed")
        osslsigncode_accepts(download(request))
        wait_final(submit_archive(3), 120, expect="Completed")
        worker.wait_readyz(200, "ok keyd")
        wait_until("each of the two connections has a process", 60, lambda: len(keyd.children()) == 2)
        check((keyd.state / "pin.uses").exists() and len(list(keyd.secrets.iterdir())) == 2, "the state is not in keyd.state_directory")
        second = keyd.run()
        check(second.returncode == 1 and "another key daemon is using" in second.stderr, second.stderr)
        for how in (signal.SIGTERM, signal.SIGKILL):
            keyd.stop(how)
            request = submit(unique_pe())
            worker.wait_readyz(503, "NOT keyd")
            wait_for_reason(request, "keyd.unavailable")
            keyd.start()
            wait_final(request, 120, expect="Completed")
            worker.wait_readyz(200, "ok keyd")
    apply(lambda text: text)


def key_daemon_service_resumes_after_a_wrong_pin():
    with replace_signer() as daemons:
        keyd = KeyDaemon()
        worker = Worker(keyd)
        daemons.extend([keyd, worker])
        right = keyd.pin.read_bytes()
        for tool in ("countersign-keys", "countersign"):
            keyd.pin.write_text("incorrect")
            keyd.start()
            request = submit(unique_pe())
            wait_for_reason(request, "keys.pin_incorrect")
            check((keyd.state / "pin.refused").exists(), "the rejection is not in keyd.state_directory")
            keyd.pin.write_bytes(right)
            if tool == "countersign-keys":
                check(keyd.run("resume", program="keys").returncode == 0 and (keyd.state / "pin.resume").exists(), "resume wrote no file")
                check("test-rsa" in keyd.run("list", program="keys").stdout, "countersign-keys lists no key")
            else:  # The resume arrives while the service is down.
                keyd.stop()
                cli("keys", "resume", token=ADMIN)
                wait_until("the worker receives the resume", 60, lambda: "event=keys.resume " in worker.log.read_text())
                keyd.start()
            wait_final(request, 120, expect="Completed")
            keyd.stop()


def key_daemon_service_reports_and_survives_faults():
    with replace_signer() as daemons:
        keyd = KeyDaemon()
        daemons.append(keyd)
        keyd.start()
        workers = [Worker(keyd, "--keyd.timeout=5s") for _ in range(2)]
        daemons.extend(workers)
        wait_until("both workers are connected", 90, lambda: len(keyd.children()) == 4)

        hanging = keyd.children()
        for child in hanging:
            os.kill(child, signal.SIGSTOP)
        wait_final(submit(unique_pe()), 180, expect="Completed")
        wait_until("the service kills a process that hangs", 60, lambda: any(map(gone, hanging)))
        for child in set(hanging) & set(keyd.children()):
            os.kill(child, signal.SIGKILL)

        requests = [submit(unique_pe()) for _ in range(12)]
        wait_final(requests[0], 120, expect="Completed")
        keyd.stop()
        keyd.start()
        for request in requests:
            wait_final(request, 180, expect="Completed")

        keyd.state.chmod(0o500)
        keyd.wait_ping(1, "Set keyd.state_directory")
        workers[0].wait_readyz(503, "Set keyd.state_directory")
        keyd.state.chmod(0o700)
        workers[0].wait_readyz(200, "ok keyd")

        registry = HOME / "trust.registry"
        older, versions = registry.read_bytes(), keyd.log.read_text().count("event=keyd.registry")
        subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign", "trust", "add", "--directory", f"{RUN}/trust", "--role", "signer", "--pool", "default", "--key", HOME / "spare.key"],
                       check=True, capture_output=True, env=dict(ENV, COUNTERSIGN_ROOT_PASSPHRASE_FILE=f"{RUN}/trust/root.passphrase"))
        registry.write_bytes(Path(option("trust.registry")).read_bytes())
        wait_until("the service sees the new registry", 60, lambda: keyd.log.read_text().count("event=keyd.registry") > versions)
        wait_final(submit(unique_pe()), 120, expect="Completed")
        registry.write_bytes(older)
        keyd.wait_ping(1, "went back from version")
        check(responses(keyd, WORKER_UID) == 0, "a new process started with the older registry")


def hourly_limit_counts_for_the_whole_pool():
    """Each signer alone would allow six signatures. The allowance grows by one in ten minutes."""
    policy = f"limited-{uuid.uuid4().hex[:6]}"
    configure(f"        - {{slug: {policy}, name: {policy}, certificate: test-rsa, submitters: [ci], quorum: 0, hashes: true, signatures-per-hour: 6}}\n")
    with replace_signer() as signers:
        for state in (HOME / "first", HOME / "second"):
            state.mkdir()
            (state / f"{Path(option('pkcs11.pin_file')).name}.uses").write_text("since 0 0\n")
            signers.append(Signer([f"--keyd.state_directory={state}"], ENV["COUNTERSIGN_BIN"]))
        for signer in signers:
            signer.wait_readyz(200, "ok keyd")
        wait_final(submit_archive(4, policy), 120, expect="Completed")
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            requests = list(pool.map(submit_hash, [policy] * 12))

        def settle():
            wait_until("each request is signed or waits", 120, lambda: all(s["isFinalStatus"] or "waiting" in s for s in map(status_of, requests)))
            return [s for s in map(status_of, requests) if s["status"] != "Completed"]
        waiting = settle()
        check(len(waiting) == 10, f"{12 - len(waiting)} hashes were signed after an archive with four signatures")
        for s in waiting:
            check((s["workflowStatus"], s["waiting"]["code"]) == ("QueuedForProcessing", "keys.rate_limited"), f"{s}")
            check("the signing policy has reached its limit of 6 signatures per hour; the next signature is allowed in" in s["waiting"]["message"], f"{s}")
        stop("scheduler")
        start("scheduler")
        requests.append(submit_hash(policy))
        check(len(settle()) == 11, "a restart of the scheduler refilled the allowance")
        check(not any("keys.rate_limited" in signer.log.read_text() for signer in signers), "a job over the limit reached a signer")
        wait_final(submit(unique_pe()), 120, expect="Completed")
        for request in requests:
            if not status_of(request)["isFinalStatus"]:
                cli("cancel", request)
    apply(lambda text: text)


if __name__ == "__main__":
    run_scenario(globals())
