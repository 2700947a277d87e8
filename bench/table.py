"""Writes benchmark results into the tables of the documentation. A comment of the form <!-- BENCHMARK NAME UNIT -->
marks each row. The cells after the comment are replaced, and the others are kept.
SPDX-License-Identifier: Apache-2.0"""
import datetime
import os
import re
import ssl
from pathlib import Path
from typing import Any

MARK = re.compile(r"<!-- (\S+) (\S+) ?(.*?) -->")
MACHINE = re.compile(r"^(<!-- machine -->).*$", re.M)


def figure(value: float, unit: str, places: int = 3) -> str:
    digits = f"{value:,.0f}" if abs(value) >= 100 else f"{value:.{places}g}"
    return digits + (unit if unit in ("", "x") else f" {unit}")


def cells_of(result: dict[str, Any], name: str, unit: str) -> list[str]:
    """Of a goal: what was measured and what is wanted; the first one says what its ratio is of. Else the benchmark's own row."""
    if name in result.get("rows", {}):
        return [figure(value, unit) for value in result["rows"][name]]
    goal = result["goals"][name]
    close = figure(goal["ratio"], unit) == figure(goal["goal"], unit)
    measured = figure(goal["ratio"], unit, 4 if close else 3) + ("" if goal["pass"] else " **missed**")
    if unit == "x" and name == next(iter(result["goals"])):
        low, high = result["spread"]
        measured += f" ({figure(result['ours'], '')} against {figure(result['yardstick'], result['unit'])}; rounds {figure(low, '')} to {figure(high, '')})"
    return [measured, f"{'>=' if goal.get('at_least') else '<='} {figure(goal['goal'], unit)}"]


def row(line: str, results: dict[str, dict[str, Any]], failed: list[str]) -> str:
    mark = MARK.search(line)
    if not line.startswith("|") or mark is None or (mark[1] not in results and mark[1] not in failed):
        return line
    cells = line.split("|")
    at = next(i for i, cell in enumerate(cells) if mark[0] in cell) + 1
    new = cells_of(results[mark[1]], mark[2], mark[3]) if mark[1] in results else ["could not be measured"]
    cells[at:at + len(new)] = [f" {cell} " for cell in new]
    return "|".join(cells)


def machine() -> str:
    model = re.search(r"^model name\s*: (.*)$", Path("/proc/cpuinfo").read_text(), re.M)
    gib = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / (1 << 30)
    return f"{datetime.date.today()}: {os.cpu_count()} cores ({model[1] if model else 'of an unknown kind'}), {gib:.0f} GiB, {' '.join(ssl.OPENSSL_VERSION.split()[:2])}."


def fill(page: Path, results: dict[str, dict[str, Any]], failed: list[str]) -> None:
    text = "\n".join(row(line, results, failed) for line in page.read_text().split("\n"))
    page.write_text(MACHINE.sub(lambda m: m[1] + machine(), text))
