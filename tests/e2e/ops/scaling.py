#!/usr/bin/env python3
"""Tests the procedure "Adding signers" of docs/how-to/operate/scaling.md under load. It is the short form of the fault
scenario several-hosts. Run it with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""

import collections
import json
import re
import subprocess
import sys
from pathlib import Path

from world import ENV, ROOT, RUN, TMP, check, events, run_scenario, wait_final, wait_until

sys.path.insert(0, f"{ROOT}/tests/faults")
from installation import extra
from load import Load, now_ms


def run_topics(verb, *options):
    command = [f"{ENV['COUNTERSIGN_BIN']}/countersign-topics", f"--kafka.bootstrap={ENV['COUNTERSIGN_KAFKA']}", "--topics.development=true", *options, verb]
    return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)


def refuses_other_topics():
    text = Path(f"{ROOT}/deploy/kafka/topics.yaml").read_text()
    file = Path(f"{TMP}/topics.yaml")
    file.write_text(re.sub(r"(?s)topics:\n.*", "topics:\n  - {name: cs.results, partitions: 64, retention: forever}\n", text))
    result = run_topics("apply", f"--topics.file={file}")
    check(result.returncode == 1 and "only job topics can grow" in result.stderr, f"{result}")


def completed_by(signer):
    return Path(signer.log).read_text().count("event=job.done")


def job_partitions():
    """An earlier run on this installation may have added some."""
    result = run_topics("check", "--topics.job_partitions=128")
    return int(re.search(r"cs.jobs.default.normal: the number of partitions is (\d+)", result.stderr).group(1))


def assert_each_signed_once(since_ms):
    """Write-ahead records are not counted: after a late lease, keyd writes a second one without having used the key."""
    calls = [json.loads(line) for path in Path(f"{RUN}/faults").glob("history*.jsonl") for line in path.read_text().splitlines()]
    requests = {call["request"] for call in calls if call["begin_ms"] >= since_ms and call["op"] in ("submit", "hash") and call["request"]}
    results = {record["event"]["header"]["event_id"]: record for record in events("cs.results")}.values()
    uses = collections.Counter(job["request_id"] for r in results if r["type"] == "cs.results.SignatureMade" for job in r["event"].get("jobs") or [r["event"]])
    for request in requests:
        wait_final(request, expect="Completed")
        check(uses[request] == 1, f"{request} used the key {uses[request]} times")
    return requests


def adds_signers_and_partitions_under_load():
    """The daemons use the new partitions without a restart, and each request is signed exactly once."""
    since_ms, old = now_ms(), job_partitions()
    scheduler_log = Path(f"{RUN}/logs/scheduler.log")
    with Load(build=3, hash=1) as load, extra("signer", "signer-scaling", "--keyd.processes=1", "--kafka.session_timeout=10s") as signer:
        wait_until("the second signer completes a job", 120, lambda: completed_by(signer))
        result = run_topics("apply", f"--topics.job_partitions={old + 4}")
        check(result.returncode == 0 and f"cs.jobs.default.normal: partitions raised from {old} to {old + 4}" in result.stdout, f"{result}")
        wait_until("the scheduler uses them", 60, lambda: f"topic=cs.jobs.default.normal before={old} " in scheduler_log.read_text())
        before = len(load.accepted)
        wait_until("more requests", 120, lambda: len(load.accepted) >= before + 30)
    check(not load.failures, f"{load.failures}")
    requests = assert_each_signed_once(since_ms)
    moved = {job["event"]["request_id"] for job in events("cs.jobs.default.normal") if job["partition"] >= old}
    check(moved & requests, "no job went to a new partition")
    refuses_other_topics()


if __name__ == "__main__":
    run_scenario(globals())
