"""Tests an installation whose artifact store is an S3 server (./quickstart --s3).
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""

import contextlib
import hashlib
import os
import signal
from pathlib import Path
from unittest import mock

import run
from api import uploads
from support.custom_signer import custom_signer
from world import (
    API,
    ORG,
    RUN,
    blobs,
    check,
    cli,
    decide,
    download,
    events,
    http,
    invitation,
    osslsigncode_accepts,
    post_file,
    ready,
    run_scenario,
    start,
    status_of,
    stop,
    submit,
    unique_pe,
    wait_final,
    wait_until,
    wait_workflow,
)


@contextlib.contextmanager
def unresponsive_s3():
    """Suspends the S3 server, so that it accepts connections but never responds."""
    server = int(Path(f"{RUN}/s3/pid").read_text())
    os.kill(server, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(server, signal.SIGCONT)


def wait_for_s3():
    for daemon in ("gateway", "scheduler", "signer"):
        wait_until(f"the {daemon} is ready", 90, lambda daemon=daemon: ready(daemon)[0] == 200)
    wait_until("the gateway accepts a file", 90, lambda: post_file(unique_pe())[0] == 201)


def approve(mail):
    status, body = decide(mail.token, mail.approve)
    check(status in (200, 202), f"approval: {status} {body}")


def verify_audit_log(request):
    wait_until("the request verifies in the audit log", 90, lambda: cli("audit", "verify", "--request", request, code=None).returncode == 0)
    check("PASS" in cli("audit", "verify").stdout, "the audit log does not verify")


def signs_after_an_approval_on_s3():
    content = unique_pe(2 << 20)
    request = submit(content, "release-signing")
    approve(invitation(request, "alice@example.com"))
    wait_final(request, expect="Completed")
    signed = download(request)
    osslsigncode_accepts(signed)
    status, _, part = http("GET", f"{API}/SigningRequests/{request}/SignedArtifact", headers={"Range": "bytes=100-199"})
    check(status == 206 and part == signed[100:200], f"range: {status}, {len(part)} bytes")
    for file in (content, signed):
        check(Path(f"{RUN}/s3/data/artifacts/{ORG}/{request}/{hashlib.sha256(file).hexdigest()}").exists(), "the bucket lacks an artifact")
    left = blobs() | {path for path in Path(f"{RUN}/spool").rglob("*") if path.is_file()}
    check(not left, f"files outside the bucket: {left}")
    verify_audit_log(request)


def waits_for_s3():
    """An approved request waits, and the scheduler still handles other requests."""
    approved, canceled = (submit(unique_pe(), "release-signing") for _ in range(2))
    mail = invitation(approved, "alice@example.com")
    wait_workflow(canceled, "WaitingForApproval")
    with unresponsive_s3():
        approve(mail)
        wait_until("the scheduler reports the store", 60, lambda: b"s3://artifacts" in ready("scheduler")[2])
        cli("cancel", canceled)
        wait_final(canceled, 120, expect="Canceled")
        check(not status_of(approved)["isFinalStatus"], "the request ended during the outage")
        status, _, body = post_file(unique_pe())
        check(status == 503, f"a submission during the outage: {status} {body}")
    wait_final(approved, 120, expect="Completed")
    wait_for_s3()
    osslsigncode_accepts(download(approved))
    verify_audit_log(approved)


def uses_a_key_once_across_an_s3_outage():
    """S3 stops between the signing operation and the write of its signature."""
    with custom_signer_that_pauses() as signer:
        request = submit(unique_pe())
        wait_until("the signer has a signature", 90, lambda: "failpoint" in signer.log.read_text())
        try:
            stop("s3")
            signer.process.send_signal(signal.SIGCONT)
            wait_until("the signer holds the signature", 90, lambda: "signature.not_stored_yet" in signer.log.read_text())
            check(list(Path(f"{RUN}/spool/signer").glob("*.pending")), "the signature is not in the spool")
        finally:
            signer.process.send_signal(signal.SIGCONT)
            start("s3")
        wait_final(request, 120, expect="Completed")
    wait_for_s3()
    osslsigncode_accepts(download(request))
    started = [e for e in events("cs.results") if e["type"].endswith("SigningStarted") and request in str(e)]
    check(len(started) == 1, f"the key was used {len(started)} times")


@contextlib.contextmanager
def custom_signer_that_pauses():
    """Only the scenario's signer gets the failpoint, and not the one that replaces it afterwards."""
    with contextlib.ExitStack() as stack:
        with mock.patch.dict(os.environ, CS_CRASH="signer.signature.before_kept:1:stop"):
            signer = stack.enter_context(custom_signer())
        signer.wait_readyz(200)
        yield signer


def resumes_uploads_on_s3():
    uploads.submits_before_its_file()
    uploads.resubmits_under_another_policy()
    run.serves_ranges()


def purges_artifacts_on_s3():
    run.purges_old_artifacts()


if __name__ == "__main__":
    run_scenario(globals())
