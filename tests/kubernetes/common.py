"""Paths and small helpers that the Kubernetes tests share.
SPDX-License-Identifier: Apache-2.0"""
import os
import socket
import subprocess
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
HERE = ROOT / "tests/kubernetes"
BIN = Path(os.environ.get("COUNTERSIGN_BUILD", ROOT / "build/dev")).resolve() / "bin"
SKIPPED = 77  # The exit status that CTest reports as a skipped test.


def check(condition, text):
    if not condition:
        raise AssertionError(text)


def run(*command, **options):
    """Runs a command that must succeed, and returns its standard output."""
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, **options)
    check(done.returncode == 0, f"{' '.join(map(str, command))} exited with {done.returncode}:\n{done.stdout[-3000:]}{done.stderr[-3000:]}")
    return done.stdout


def wait_until(what, seconds, condition):
    """Calls `condition` until it returns a true value, and returns that value."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        check(time.monotonic() < deadline, f"timed out after {seconds} s while waiting until {what}")
        time.sleep(0.5)
    return value


def tool_directory(name):
    """Returns the directory of "helm" or of the "kubernetes" programs."""
    return Path(run(HERE / "tools", name).strip())


def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


def port_is_open(port):
    with socket.socket() as s:
        return s.connect_ex(("127.0.0.1", port)) == 0


def start(cleanup, log, *command, **options):
    """Starts a server that writes to the file `log`. The ExitStack `cleanup` stops it."""
    with open(log, "a") as output:
        process = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=output, stderr=output, **options)

    def stop():
        process.terminate()
        try:
            process.wait(20)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
    cleanup.callback(stop)
    return process


def step(text):
    print(f"{time.strftime('%H:%M:%S')} {text}", flush=True)
