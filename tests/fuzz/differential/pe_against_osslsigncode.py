#!/usr/bin/env python3
"""Compares our Authenticode digests with osslsigncode's, on valid and malformed files from the attack tests'
generator. A file that we would sign must have the digest that osslsigncode would sign. Files that only one side
accepts are counted.
Usage: pe_against_osslsigncode.py PE_DIGEST [FILES [SEED]]
SPDX-License-Identifier: Apache-2.0"""
import collections, os, subprocess, sys, tempfile

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
sys.path.insert(0, f"{ROOT}/tests/attack")
from pe_maker import base, by_hand, files

tool, n, seed = sys.argv[1], int(sys.argv[2]) if len(sys.argv) > 2 else 200, int(sys.argv[3]) if len(sys.argv) > 3 else 1


def theirs(path, folder):
    """The digest at the end of what osslsigncode would sign; "-" when it refuses the file."""
    out = f"{folder}/signed-data"
    if os.path.exists(out):
        os.unlink(out)
    p = subprocess.run(["osslsigncode", "extract-data", "-h", "sha256", "-in", path, "-out", out], capture_output=True, timeout=60)
    if p.returncode != 0 or not os.path.exists(out):
        return "-"
    with open(out, "rb") as f:
        der = f.read()
    at = der.rfind(b"\x04\x20")
    return der[at + 2:at + 34].hex() if at >= 0 else "-"


seen, wrong = collections.Counter(), []
with tempfile.TemporaryDirectory() as folder:
    paths = []
    cases = list(files(n, seed)) + [(f"right-{i}-{wide}", bytes(base(wide, i % 9, b"o" * i))) for i in range(40) for wide in (False, True)]
    for name, content in cases:
        paths.append(f"{folder}/{name}")
        with open(paths[-1], "wb") as f:
            f.write(content)
    lines = []
    for i in range(0, len(paths), 200):
        lines += subprocess.run([tool, *paths[i:i + 200]], capture_output=True, text=True, check=True).stdout.splitlines()
    for line in lines:
        path, first, second = line.split("\t")
        third = theirs(path, folder)
        name = os.path.basename(path)
        if "-" not in (first, second) and first != second:
            wrong.append(f"{name}: our two implementations differ: {first} {second}")
        if first == "-" or second == "-":  # both must take it before we sign
            seen["only osslsigncode takes it" if third != "-" else "nobody takes it"] += 1
        elif third == "-":
            seen["only we take it"] += 1
        elif third != first:
            wrong.append(f"{name}: ours {first}, osslsigncode's {third}")
        else:
            seen["the same digest"] += 1
for w in wrong[:20]:
    print(w, file=sys.stderr)
print(f"{len(cases)} files, seed {seed}: " + ", ".join(f"{v} {k}" for k, v in seen.most_common()) + f", {len(wrong)} different")
sys.exit(1 if wrong or seen["the same digest"] < 80 else 0)
