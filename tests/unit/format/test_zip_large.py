"""Adds a file of more than 4 GiB to a small archive, which becomes zip64, and then removes it. Other tools must read
both archives, and memory use must stay constant.
Usage: test_zip_large.py ZIP_TOOL [--any-memory]
SPDX-License-Identifier: Apache-2.0"""
import os
import resource
import subprocess
import sys
import tempfile
import time
import zipfile
from pathlib import Path

TOOL, ANY_MEMORY = sys.argv[1], "--any-memory" in sys.argv
SIZE = (4 << 30) + 12345
MOST_KIB = 24 << 10  # windows of 1 MiB, and what every program has


def ask(*argv):
    started = time.monotonic()
    subprocess.run([TOOL, *map(str, argv)], check=True, env={**os.environ, "COUNTERSIGN_CONFINED": "1"})
    kib = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss
    print(f"{argv[0]}: {time.monotonic() - started:.1f} s, {kib} KiB", flush=True)
    assert ANY_MEMORY or kib <= MOST_KIB, kib


def judge(path, large):
    for tool in (["7z", "t"], ["bsdtar", "-tf"]):
        subprocess.run([*tool, path], check=True, stdout=subprocess.DEVNULL)
    with zipfile.ZipFile(path) as z:
        assert z.getinfo("large").file_size == large, z.getinfo("large")
        assert z.read("before") == z.read("behind") == b"words " * 99


with tempfile.TemporaryDirectory() as folder:
    here = Path(folder)
    with zipfile.ZipFile(here / "small.zip", "w") as z:
        z.writestr("before", b"words " * 99, zipfile.ZIP_DEFLATED)
        z.writestr("large", b"not yet")
        z.writestr("behind", b"words " * 99, zipfile.ZIP_DEFLATED)
    with open(here / "zeros", "wb") as f:
        f.truncate(SIZE)
    (here / "back").write_bytes(b"not yet")
    ask("list", here / "small.zip")
    ask("repack", here / "small.zip", here / "large.zip", f"large={here}/zeros")
    judge(here / "large.zip", SIZE)
    ask("list", here / "large.zip")
    ask("repack", here / "large.zip", here / "again.zip", f"large={here}/back")
    judge(here / "again.zip", 7)
    (here / "again.zip").unlink()
    ask("repack", here / "large.zip", here / "again.zip")
    subprocess.run(["cmp", here / "large.zip", here / "again.zip"], check=True)
