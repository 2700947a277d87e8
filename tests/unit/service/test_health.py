#!/usr/bin/env python3
"""Tests that a daemon's private port still responds when the daemon has more open files than select() can handle.
CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import os
import re
import signal
import socket
import subprocess
import sys
import urllib.request

TOY = f"{os.environ['COUNTERSIGN_BUILD']}/tests-bin/toy_daemon"
MANY = 1100  # select() ends at 1,024


def main():
    notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    notify.bind("")  # a name that the system chooses
    notify.settimeout(20)
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        port = s.getsockname()[1]
    many = [os.open("/dev/null", os.O_RDONLY) for _ in range(MANY)] + [notify.fileno()]  # no low number is left
    environment = dict(os.environ, NOTIFY_SOCKET="@" + notify.getsockname()[1:].decode())
    daemon = subprocess.Popen([TOY, "--needed=x", f"--health.listen=127.0.0.1:{port}"], pass_fds=many, env=environment)
    try:
        assert notify.recv(4096) == b"READY=1"
        for path in ("livez", "readyz", "metrics"):
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/{path}", timeout=10) as answer:
                text = answer.read().decode()
                assert answer.status == 200, f"{path}: {answer.status} {text}"
        files = int(re.search(r"^process_open_fds (\d+)$", text, re.M).group(1))
        assert files > MANY, f"only {files} files are open: nothing was tested"
    finally:
        daemon.send_signal(signal.SIGTERM)
        status = daemon.wait(20)
    assert status == 0, f"exit {status}"


try:
    main()
except (AssertionError, OSError) as e:
    sys.exit(f"with more than {MANY} files open: {e!r}")
