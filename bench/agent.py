"""Measures how long a build agent needs from a git URL to an installed countersign. It builds the last commit with two
jobs and without ccache. Run it with bench/run.
SPDX-License-Identifier: Apache-2.0"""
import os
import resource
import subprocess
import tempfile
import time


def processor_s() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def from_git(root: str) -> tuple[float, float]:
    """Seconds by the clock, and of the processors."""
    with tempfile.TemporaryDirectory() as d:
        began, used = time.monotonic(), processor_s()
        subprocess.run(["git", "clone", "--quiet", f"file://{root}", f"{d}/source"], check=True)
        for command in ("cmake -B build -DCS_CLI_ONLY=ON", "cmake --build build -j2 --target cli", "cmake --install build --component cli --prefix ../prefix",
                        "../prefix/bin/countersign --version"):
            subprocess.run(command.split(), cwd=f"{d}/source", env=os.environ | {"CCACHE_DISABLE": "1"}, check=True, stdout=subprocess.DEVNULL)
        return time.monotonic() - began, processor_s() - used
