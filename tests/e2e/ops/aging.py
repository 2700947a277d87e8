#!/usr/bin/env python3
"""Tests that long topics and wrong clocks do not fail requests, and that Kafka deletes expired records.
SPDX-License-Identifier: Apache-2.0"""

import contextlib
import os
import re
import subprocess
import time
import uuid
from collections.abc import Iterator
from pathlib import Path

from world import API, ENV, RUN, TMP, check, cli, decide, http, invitation, post_file, ready, run_scenario, start, status_of, stop, submit, unique_pe, wait_final, wait_until, wait_workflow

TOOLS = f"{os.environ['COUNTERSIGN_BUILD']}/tests-bin"
KAFKA = ENV["COUNTERSIGN_KAFKA"]
DAY_MS = 86_400_000


def write_leases(count: int, offset_ms: int) -> None:
    """Writes leases that are dated offset_ms from now."""
    first = int(time.time() * 1000) + offset_ms
    subprocess.run([f"{TOOLS}/write_leases", KAFKA, f"{RUN}/trust/services/scheduler.key", "quickstart", str(count), str(first), "0"], check=True, timeout=120)


def signer_log() -> str:
    return Path(f"{RUN}/logs/signer.log").read_text(errors="replace")


def queue_while_the_signer_is_stopped(count: int) -> list[str]:
    """Stops the signer and returns requests whose signing jobs wait in Kafka."""
    requests = [submit(unique_pe(), "release-signing") for _ in range(count)]
    mails = [invitation(r, "alice@example.com") for r in requests]
    stop("signer")
    for request, mail in zip(requests, mails, strict=True):
        check(decide(mail.token, mail.approve)[0] in (200, 202), "the approval was refused")
        wait_workflow(request, "Processing")
    return requests


@contextlib.contextmanager
def adjustable_clock(daemon: str, offset: str = "0") -> Iterator[Path]:
    """Restarts the daemon with a clock that is off by the seconds in the returned file."""
    file = Path(f"{TMP}/clock")
    file.write_text(offset)
    shim = {"LD_PRELOAD": f"{TOOLS}/clock_shim.so", "CS_CLOCK_FILE": str(file)}
    stop(daemon)
    try:
        os.environ.update(shim)
        try:
            start(daemon)
        finally:
            for name in shim:
                del os.environ[name]
        yield file
    finally:
        stop(daemon)
        start(daemon)


def signer_reads_only_recent_leases() -> None:
    """A starting signer skips most of a long cs.leases, and still sees a recent cancellation."""
    try:
        good, canceled = queue_while_the_signer_is_stopped(2)
        write_leases(12_000, -30_000)
        cli("cancel", canceled)
        wait_final(canceled, expect="Canceled")
        write_leases(1_200, -30_000)  # as many as a scheduler writes in ten minutes
    finally:
        start("signer")
    wait_final(good, expect="Completed")
    wait_until("the signer skips the canceled job", 60, lambda: f"event=job.canceled request={canceled}" in signer_log())
    read = int(re.findall(r"event=lease.history .*records=(\d+)", signer_log())[-1])
    check(read <= 6000, f"the signer read {read} records of cs.leases at start")


def lease_from_the_future_fails_no_request() -> None:
    """The only leases are from a scheduler whose clock is a year ahead. The job neither expires nor fails."""
    try:
        (request,) = queue_while_the_signer_is_stopped(1)
        stop("scheduler")
        start("signer")

        def outcome() -> list[str]:
            write_leases(1, 365 * DAY_MS)
            return re.findall(rf"event=job\.(failed|too_late|given_back|waits(?=.*keys\.lease_clock)) request={request}", signer_log())

        first = wait_until("the signer tries the job", 60, outcome)[0]
        check(first in ("waits", "given_back"), f"the signer logged job.{first}")
    finally:
        start("scheduler")
        start("signer")
    wait_final(request, 120, expect="Completed")


def wrong_signer_clock_fails_no_request() -> None:
    """An inspection that is dated ten minutes ahead would make the evidence contradict itself."""
    with adjustable_clock("signer", "+600") as clock:
        request = submit(unique_pe())
        status = wait_until("the request waits or ends", 60, lambda: (s := status_of(request)) and (s["isFinalStatus"] or "keys.lease_clock" in str(s)) and s)
        check(not status["isFinalStatus"], f"the request did not wait: {status}")
        clock.write_text("0")
        wait_final(request, 120, expect="Completed")


def wrong_gateway_clock_fails_no_request() -> None:
    """The gateway asks the client to retry. It accepts no request and no policy with a wrong time, and reports no deadline as passed."""
    pending = submit(unique_pe(), "release-signing")
    mail = invitation(pending, "alice@example.com")
    with adjustable_clock("gateway") as clock:
        clock.write_text("+600")
        wait_until("the gateway reports its clock", 30, lambda: b"ahead of the database" in ready("gateway")[2])
        policy = {"project": "hello", "slug": "wrong-clock", "name": "Wrong clock", "certificate": "test-rsa", "quorum": 0, "submitters": ["ci"]}
        for status, headers, body in (post_file(unique_pe()), http("POST", f"{API}/SigningPolicies", policy, token=ENV["COUNTERSIGN_ADMIN_TOKEN"])):
            check(status == 503 and "Retry-After" in headers and b"clock" in body, f"{status} {body!r}")
        clock.write_text("+900000")  # after the approval deadline
        check(decide(mail.token, mail.approve)[0] == 503, "the approver was not asked to try again")
        clock.write_text("0")
        wait_until("the gateway is ready", 60, lambda: ready("gateway")[0] == 200)
        check(decide(mail.token, mail.approve)[0] in (200, 202), "the approval was refused")
        wait_final(pending, expect="Completed")
        wait_final(submit(unique_pe()), expect="Completed")


def wrong_notifier_clock_fails_no_request() -> None:
    """The notifier creates no invitation until its clock is correct."""
    with adjustable_clock("notifier") as clock:
        clock.write_text("+600")
        request = submit(unique_pe(), "release-signing")
        wait_until("the notifier reports its clock", 60, lambda: b"ahead of the database" in ready("notifier")[2])
        clock.write_text("0")
        mail = invitation(request, "alice@example.com")
        check(decide(mail.token, mail.approve)[0] in (200, 202), "the approval was refused")
        wait_final(request, expect="Completed")


def retention_deletes_records() -> None:
    """A topic of an earlier release passes the check with a warning. After `apply`, it loses old records while it is in use."""
    topic = f"retention-{uuid.uuid4().hex}"
    Path(f"{TMP}/topics.yaml").write_text(f"replication: 1\nmin_insync: 1\ntopics:\n  - {{name: {topic}, partitions: 1, retention: 5s}}\n")

    def topics(verb: str, **environment: str) -> str:
        command = [f"{ENV['COUNTERSIGN_BIN']}/countersign-topics", f"--topics.file={TMP}/topics.yaml", f"--kafka.bootstrap={KAFKA}", verb]
        p = subprocess.run(command, capture_output=True, text=True, timeout=120, env={**os.environ, **environment}, check=False)
        check(p.returncode == 0, f"countersign-topics {verb}: {p}")
        return p.stdout + p.stderr

    def oldest_record_is_deleted() -> bool:
        subprocess.run([f"{TOOLS}/write_record", KAFKA, topic, "0", "record"], check=True, timeout=60)
        return int(subprocess.check_output([f"{TOOLS}/topic_range", KAFKA, topic], timeout=60).split()[0]) > 0

    topics("apply", CS_GUARD_OFF="topics-segments")  # creates it as earlier releases did
    check("segment.ms is 604800000" in topics("check"), "check does not warn about the missing segment.ms")
    check("segment.ms was 604800000, is now 1000" in topics("apply"), "apply did not set segment.ms")
    wait_until("check stops warning", 60, lambda: "warning" not in topics("check"))
    wait_until("Kafka deletes the oldest record", 120, oldest_record_is_deleted)


if __name__ == "__main__":
    run_scenario(globals())
