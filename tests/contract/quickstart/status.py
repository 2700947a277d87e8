"""Tests the `status` command of ./quickstart and deploy/dev/stack. It exits with 0 when everything runs. Otherwise it
exits with 3 and names what is not running. CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import os
import subprocess
import sys
import tempfile

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
ENV = {k: v for k, v in os.environ.items() if not k.startswith("COUNTERSIGN_") or k in ("COUNTERSIGN_DEPS", "COUNTERSIGN_BUILD")}


def expect(code, words, *command, **env):
    p = subprocess.run(command, capture_output=True, text=True, env=ENV | env, timeout=100)
    said = p.stdout + p.stderr
    if p.returncode != code or any(w not in said for w in words):
        sys.exit(f"{' '.join(command)}: exit {p.returncode}, expected {code} and {words}:\n{said}")


with tempfile.TemporaryDirectory(prefix="countersign-status-") as tmp:
    stack, directory = f"{ROOT}/deploy/dev/stack", f"{tmp}/stack"
    expect(3, ["countersign-gateway: not running", "countersign-auditor: not running"], f"{ROOT}/quickstart", "status", COUNTERSIGN_RUN=f"{tmp}/nothing")
    try:
        expect(0, [], stack, "up", directory, "redis")
        expect(0, ["redis: running"], stack, "status", directory, "redis")
        expect(3, ["redis: running", "kafka: not running", "not running: kafka mariadb mail tsa"], stack, "status", directory)
        with open(f"{directory}/pids/redis") as f:
            os.kill(int(f.read()), 9)
        expect(3, ["redis: not running"], stack, "status", directory, "redis")
    finally:
        expect(0, [], stack, "down", directory)
