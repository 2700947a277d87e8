"""Measures how a backlog of thousands of files in one project affects the hash requests of another project, and
whether the queue information is accurate. Run it with bench/run.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import subprocess
import tempfile
import time
import urllib.request
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NamedTuple

import flows
from installed import ROOT, Installation, load_of, quickstart
from made import small_dll

PROJECT = """
    - slug: backlog
      name: Backlog
      artifact-configurations:
        - {slug: default, name: One library, default: true, xml: '<artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1"><pe-file><authenticode-sign/></pe-file></artifact-configuration>'}
      signing-policies:
        - {slug: test-signing, name: Test signing, certificate: test-rsa, quorum: 0, submitters: [ci]}
"""
QUEUED, SIGNING = 5, 6  # states of requests
KNOWN_AFTER = 500  # files, from which on the pace is asked for


class Told(NamedTuple):
    """What a queued request's status said, against what came of it."""
    position: float
    eta: float


def add_project(at: Installation) -> None:
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as f:
        f.write(Path(ROOT, "deploy/quickstart/organization.yaml").read_text().rstrip() + PROJECT)
        f.flush()
        subprocess.run([f"{at.env['COUNTERSIGN_BIN']}/countersign", "config", "apply", f.name, "--tokens-directory", f"{at.run}/tokens"], check=True, capture_output=True,
                       env=dict(os.environ, **at.env) | {"COUNTERSIGN_TOKEN": at.env["COUNTERSIGN_ADMIN_TOKEN"]})


def count(at: Installation, where: str) -> int:
    return int(at.sql(f"SELECT COUNT(*) FROM requests WHERE {where}")[0][0])


def wait_until(done: Callable[[], bool]) -> None:
    until = time.monotonic() + 1800
    while not done():
        if time.monotonic() > until:
            raise RuntimeError("the queue does not move")
        time.sleep(0.5)


def fill_queue(at: Installation, files: int) -> None:
    """They are inspected, and wait for a signer that signs files."""
    mark = uuid.uuid4().hex
    quickstart("stop", "signer")
    quickstart("start", "signer", env={"COUNTERSIGN_LANES": "fast"})
    try:
        with ThreadPoolExecutor(flows.IN_FLIGHT) as pool:
            list(pool.map(lambda i: flows.submit(at.env, {"ProjectSlug": "backlog", "SigningPolicySlug": "test-signing"}, f"{i}.dll", small_dll(f"{mark} {i}")), range(files)))
        wait_until(lambda: count(at, f"state IN ({QUEUED},{SIGNING})") >= files)
    finally:
        quickstart("stop", "signer")
        quickstart("start", "signer")


def ask_queue(at: Installation) -> Callable[[], Told]:
    """Asks about the request in the middle. The answer is a function for when that one is signed."""
    request = at.sql(f"SELECT request_id FROM requests WHERE state={QUEUED} ORDER BY queued_at_ms LIMIT 1 OFFSET {count(at, f'state={QUEUED}') // 2}")[0][0]
    with urllib.request.urlopen(urllib.request.Request(f"{at.api()}/SigningRequests/{request}", headers={"Authorization": f"Bearer {at.env['COUNTERSIGN_TOKEN']}"}), timeout=60) as answer:
        queue = json.load(answer)["queue"]
    asked_ms = int(time.time() * 1000)

    def afterwards() -> Told:
        ended_ms = int(at.sql(f"SELECT finished_at_ms FROM requests WHERE request_id='{request}'")[0][0])
        return Told(queue["position"] / count(at, f"lane='normal' AND finished_at_ms BETWEEN {asked_ms} AND {ended_ms}"), queue["etaSeconds"] * 1000 / (ended_ms - asked_ms))
    return afterwards


def measure(at: Installation, files: int, rounds: int, say: Callable[[str], None]) -> tuple[list[dict[str, Any]], list[dict[str, Any]], list[Told]]:
    """Hashes alone; hashes behind the files; what two of the files were told afterwards."""
    add_project(at)
    quiet = [load_of(at, "p256", 1, 2) for _ in range(rounds)]
    say(f"fairness: submitting {files} files")
    fill_queue(at, files)
    wait_until(lambda: count(at, f"state={QUEUED}") < files - KNOWN_AFTER)
    busy = []
    for i in range(rounds):
        say(f"fairness: round {i + 1} of {rounds}")
        busy.append(load_of(at, "p256", 1, 2))
    left = count(at, f"state={QUEUED}")
    if left < 4 * KNOWN_AFTER:
        raise RuntimeError(f"the {files} files were through before everything was measured: set BENCH_FILES higher")
    wait_until(lambda: count(at, f"state={QUEUED}") < left - 2 * KNOWN_AFTER)
    told = [ask_queue(at)]
    wait_until(lambda: count(at, f"state={QUEUED}") < left - 3 * KNOWN_AFTER)
    told.append(ask_queue(at))
    wait_until(lambda: count(at, f"state IN ({QUEUED},{SIGNING})") == 0)
    return quiet, busy, [afterwards() for afterwards in told]
