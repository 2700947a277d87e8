"""Measures the resources that a complete installation uses while it is idle. Run it with bench/run.
SPDX-License-Identifier: Apache-2.0"""
import glob
import os
import statistics
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

SETTLE_S = 5  # after a start


def pids_of(run: str, *parts: str) -> set[int]:
    """Returns the ids of the processes that the installation started, and of their descendants."""
    wanted = {int(Path(f).read_text()) for part in parts for f in glob.glob(f"{run}/{part}")}
    children: dict[int, list[int]] = {}
    for stat in glob.glob("/proc/[0-9]*/stat"):
        try:
            text = Path(stat).read_text()
        except OSError:
            continue
        children.setdefault(int(text.rsplit(")", 1)[1].split()[1]), []).append(int(text.split()[0]))
    todo = list(wanted)
    while todo:
        for c in children.get(todo.pop(), []):
            if c not in wanted:
                wanted.add(c)
                todo.append(c)
    return wanted


def cores(run: str, *parts: str, seconds: float = 10) -> float:
    """CPU seconds per second that these processes take."""
    tick = os.sysconf("SC_CLK_TCK")

    def used() -> float:
        total = 0
        for pid in pids_of(run, *parts):
            try:
                fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
            except OSError:
                continue
            total += int(fields[11]) + int(fields[12])
        return total / tick
    before = used()
    time.sleep(seconds)
    return (used() - before) / seconds


def leases(root: str, run: str, rounds: int, say: Callable[[str], None]) -> tuple[list[float], list[float]]:
    """Cores that everything takes with a scheduler and without one, in turns. Leases are all that a quiet one says, so they cost at most the difference."""
    having: list[float] = []
    lacking: list[float] = []
    for i in range(rounds):
        say(f"idle: round {i + 1} of {rounds}")
        having.append(cores(run, "pids/*", "stack/pids/*"))
        subprocess.run([f"{root}/quickstart", "stop", "scheduler"], check=True, capture_output=True)
        time.sleep(SETTLE_S)
        lacking.append(cores(run, "pids/*", "stack/pids/*"))
        subprocess.run([f"{root}/quickstart", "start", "scheduler"], check=True, capture_output=True)
        time.sleep(SETTLE_S)
    return having, lacking


def middle(having: list[float], lacking: list[float]) -> float:
    return statistics.median(a - b for a, b in zip(having, lacking, strict=True))
