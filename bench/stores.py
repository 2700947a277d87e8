"""Compares an artifact store in S3 (MinIO on this machine) with one in a directory. Run it with bench/run.
SPDX-License-Identifier: Apache-2.0"""
import os
import re
import subprocess
import sys
import time
import urllib.request
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

import costs
import flows
import idle
from installed import ROOT, Installation, quickstart


class Measured(NamedTuple):
    """The results for one store."""
    seconds: list[float]  # for the large file, one per round
    server_seconds: float  # processor time of the S3 server, per large file
    small_mib: dict[str, float]  # peak memory of each daemon for the small file
    large_mib: dict[str, float]
    release_seconds: float  # for flows.RELEASE small files
    scheduler_ms: float  # time of the scheduler's thread, per small file


@contextmanager
def on_s3(at: Installation) -> Iterator[int]:
    """Restarts the daemons with an empty bucket as their store, and yields the server's process ID."""
    time.sleep(costs.SETTLE_S)  # the auditor must finish reading from the directory
    directory = f"{at.run}/minio"
    with subprocess.Popen([sys.executable, f"{ROOT}/tests/harness/minio_server.py", directory], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server:
        url = server.stdout.readline().strip() if server.stdout else ""
        if not url:
            raise RuntimeError("MinIO did not start")
        options = {"COUNTERSIGN_BLOB_S3_URL": url, "COUNTERSIGN_BLOB_S3_BUCKET": "artifacts", "COUNTERSIGN_BLOB_S3_CREDENTIALS_FILE": f"{directory}/credentials"}
        try:
            subprocess.run([f"{at.env['COUNTERSIGN_BIN']}/countersign-store", "mark"], check=True, capture_output=True,
                           env=at.stack | at.env | options | {"COUNTERSIGN_TRUST_ROOT": f"{at.run}/trust/root.pub", "COUNTERSIGN_BLOB_SPOOL": f"{at.run}/spool-mark"})
            for daemon in costs.DAEMONS:
                quickstart("stop", daemon)
                quickstart("start", daemon, env=options | {"COUNTERSIGN_BLOB_SPOOL": f"{at.run}/spool-{daemon}"})
            yield server.pid
        finally:
            for daemon in costs.DAEMONS:
                quickstart("stop", daemon)


def peak_mib(pid: int) -> float:
    try:
        found = re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())
    except OSError:
        return 0
    return int(found[1]) / 1024 if found else 0


def sign(at: Installation, path: Path) -> tuple[float, dict[str, float]]:
    """Returns the seconds from submission to the end of the download, and the peak memory of each daemon."""
    pids = {daemon: [int(Path(at.run, "pids", daemon).read_text())] for daemon in costs.DAEMONS}
    pids["keyd"] = [pid for pid in idle.pids_of(at.run, "pids/signer") if costs.is_keyd(pid)]
    with path.open("r+b") as f:  # new contents, so that no store or cache knows the file
        f.seek(-16, os.SEEK_END)
        f.write(uuid.uuid4().bytes)
    signed = path.with_name("signed.exe")
    os.sync()
    began = time.monotonic()
    p = subprocess.run([f"{at.env['COUNTERSIGN_BIN']}/countersign", "submit", path, "--policy", "test-signing", "-o", signed], check=False, capture_output=True, text=True, env=os.environ | at.env)
    seconds = time.monotonic() - began
    if p.returncode != 0 or signed.stat().st_size <= path.stat().st_size:
        raise RuntimeError(f"the request failed: {p.stderr[-500:]}")
    signed.unlink()
    return seconds, {name: max(map(peak_mib, of), default=0) for name, of in pids.items()}


def scheduler_seconds(at: Installation) -> float:
    """Returns the total time of the scheduler's batches, which includes its waits for the store."""
    ports = dict(line.split("=") for line in Path(at.run, "stack/ports").read_text().split())
    with urllib.request.urlopen(f"http://127.0.0.1:{ports['health_scheduler']}/metrics", timeout=30) as response:
        found = re.search(r"^cs_scheduler_batch_seconds_sum\S* (\S+)$", response.read().decode(), re.M)
    if found is None:
        raise RuntimeError("the scheduler does not report cs_scheduler_batch_seconds")
    return float(found[1])


def measure(at: Installation, files: tuple[Path, Path], rounds: int, say: Callable[[str], None], server: int | None = None) -> Measured:
    """Signs the small file, then the large file in each round, and then a release of small programs."""
    def server_ms() -> float:
        children = Path(f"/proc/{server}/task/{server}/children").read_text().split() if server else []
        return costs.milliseconds({int(pid) for pid in children})

    _, small_mib = sign(at, files[0])
    server_before, large = server_ms(), []
    for i in range(rounds):
        say(f"s3: {'S3' if server else 'directory'}, round {i + 1} of {rounds}")
        large.append(sign(at, files[1]))
    server_seconds = (server_ms() - server_before) / 1000 / rounds
    scheduler_before = scheduler_seconds(at)
    release_seconds = flows.release(at.env)
    scheduler_ms = (scheduler_seconds(at) - scheduler_before) * 1000 / flows.RELEASE
    return Measured([seconds for seconds, _ in large], server_seconds, small_mib, large[-1][1], release_seconds, scheduler_ms)
