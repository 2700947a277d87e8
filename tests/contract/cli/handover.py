"""Tests that countersign is small, describes every command, and delegates the commands that it does not contain. When
it is installed alone, it must name what to install. CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import re
import shutil
import subprocess

from played import PROGRAM, TMP, check

ALONE = shutil.copy(PROGRAM, TMP.name)
NOWHERE = f"{TMP.name}/nowhere"


def run(program, *args, path=NOWHERE):
    return subprocess.run([program, *args], capture_output=True, text=True, env={"PATH": path}, timeout=30, check=False)


dynamic = subprocess.run(["readelf", "-d", PROGRAM], capture_output=True, text=True, check=True).stdout
needed = set(re.findall(r"Shared library: \[lib(\w+)", dynamic)) - {"asan", "ubsan", "tsan"}
check("curl" in needed and needed <= {"c", "crypto", "curl", "jansson", "sodium", "uuid", "z"}, f"countersign needs {needed}")

for args in (["--help"], ["audit", "verify", "--help"], ["--version"]):
    alone = run(ALONE, *args)
    check(alone.returncode == 0 and alone.stdout == run(f"{PROGRAM}-admin", *args).stdout, f"{args}: the two programs differ")

with open(f"{TMP.name}/a b.ps1", "w") as f:
    f.write("Write-Host 1\n")
os.symlink(PROGRAM, f"{TMP.name}/link")
for program, path in ((PROGRAM, NOWHERE), (f"{TMP.name}/link", NOWHERE), (ALONE, os.path.dirname(PROGRAM))):
    p = run(program, "convert-script", f.name, "--out", f"{TMP.name}/out.ps1", path=path)
    check(p.returncode == 0 and os.path.exists(f"{TMP.name}/out.ps1"), f"{program}: {p.stderr}")
    os.remove(f"{TMP.name}/out.ps1")

p = run(ALONE, "audit", "verify", "--json")
check(p.returncode == 64 and "'audit verify' needs countersign-admin" in p.stderr and "--component admin" in json.loads(p.stdout)["error"]["message"], p.stderr)
with open(f"{ALONE}-admin", "w"):
    pass
p = run(ALONE, "top")
check(p.returncode == 64 and "cannot start" in p.stderr and "countersign-admin: Permission denied" in p.stderr, p.stderr)
p = run(ALONE, "sumbit", "--json")
check(p.returncode == 64 and "unknown command 'sumbit'" in json.loads(p.stdout)["error"]["message"], p.stdout)
