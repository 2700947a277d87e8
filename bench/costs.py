"""Measures what one request costs each component of an installation: processor time, records, statements and bytes.
Run it with bench/run.
SPDX-License-Identifier: Apache-2.0"""
import os
import time
from collections.abc import Callable
from pathlib import Path

import idle
from installed import Installation

DAEMONS = ("gateway", "scheduler", "signer", "notifier", "auditor")
SERVERS = ("kafka", "mariadb", "redis", "tsa")
SETTLE_S = 2  # auditor and notifier read in steps


def milliseconds(pids: set[int]) -> float:
    """Processor time so far, with that of children that have ended."""
    ticks = 0
    for pid in pids:
        try:
            ticks += sum(int(n) for n in Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[11:15])
        except OSError:
            continue
    return 1000 * ticks / os.sysconf("SC_CLK_TCK")


def is_keyd(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/exe").readlink().name == "countersign-keyd"
    except OSError:
        return False


def kib(folder: str, pattern: str = "*") -> float:
    return sum(f.stat().st_size for f in Path(folder).rglob(pattern) if f.is_file()) / 1024


def status(at: Installation, name: str) -> int:
    return int(at.sql(f"SHOW GLOBAL STATUS LIKE '{name}'")[0][1])


def commits(at: Installation) -> int:
    """Of transactions that wrote something."""
    return int(at.sql("SET GLOBAL innodb_monitor_enable='trx_rw_commits'; SELECT count FROM information_schema.innodb_metrics WHERE name='trx_rw_commits'")[0][0])


def so_far(at: Installation) -> dict[str, float]:
    pids = {name: idle.pids_of(at.run, f"pids/{name}") for name in DAEMONS} | {name: idle.pids_of(at.run, f"stack/pids/{name}") for name in SERVERS}
    pids["keyd"] = {pid for pid in pids["signer"] if is_keyd(pid)}
    pids["signer"] -= pids["keyd"]
    used = {name: milliseconds(of) for name, of in pids.items()}
    return used | {"all": sum(used.values()), "records": int(Path(at.run, "log/checkpoint").read_text().split("\n")[1]), "statements": status(at, "Questions"), "commits": commits(at),
                   "kafka_kib": kib(f"{at.run}/stack/kafka", "*.log"), "log_kib": kib(f"{at.run}/log/tile") + kib(f"{at.run}/log/bundles")}


def of_one(at: Installation, work: Callable[[], int]) -> dict[str, float]:
    """For each of the requests that 'work' makes, and says the number of."""
    time.sleep(SETTLE_S)
    before = so_far(at)
    done = work()
    time.sleep(SETTLE_S)
    return {name: (value - before[name]) / done for name, value in so_far(at).items()}
