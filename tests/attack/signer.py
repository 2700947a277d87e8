"""Replaces the installation's signer with one that has other options, for the duration of a 'with' block.
SPDX-License-Identifier: Apache-2.0"""
import os, re, subprocess, sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, f"{ROOT}/tests/e2e")
from world import *


RETRY_S = 0.25  # the attack tests' signers wait that long at first, not a second: the faults are many


class Signer:
    def __init__(self, name="attack", **options):
        self.options = {"retry.delay": f"{int(RETRY_S * 1000)}ms", **{k.replace("__", "."): v for k, v in options.items()}}
        self.log, self.config, self.process = f"{TMP}/{name}-signer.log", f"{TMP}/{name}-signer.yaml", None

    def __enter__(self):
        stop("signer")
        # The guard that was off when that file was written is not the one that is off now: children get today's by themselves.
        lines = [re.sub(r" CS_GUARD_OFF=\S+", "", l) for l in open(f"{RUN}/config/signer.yaml").read().splitlines() if l.split(":")[0] not in self.options]
        with open(self.config, "w") as f:
            f.write("\n".join(lines + [f"{k}: {v}" for k, v in self.options.items()]) + "\n")
        self.start()
        return self

    def start(self):
        log = open(self.log, "a")
        env = {k: v for k, v in os.environ.items() if not k.startswith("COUNTERSIGN_")}
        self.process = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-signer", "--config", self.config], stderr=log, stdout=log, env=env)

    def end(self):
        self.process.terminate()
        check(self.process.wait(60) == 0, "the signer did not drain")

    def restart(self):
        self.end()
        self.start()

    def children(self):
        """Returns the process ids by program name, such as {"countersign-keyd": [1234]}."""
        out = {}
        for line in subprocess.run(["ps", "-o", "pid=,args=", "--ppid", str(self.process.pid)], capture_output=True, text=True).stdout.splitlines():
            number, program = line.split()[:2]
            out.setdefault(os.path.basename(program), []).append(int(number))
        return out

    def said(self, pattern):
        return re.findall(pattern, open(self.log).read())

    def __exit__(self, *exc):
        try:
            if self.process.poll() is None:
                self.process.terminate()
                self.process.wait(60)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        start("signer")


def waiting(request, code, seconds=60):
    """Waits until the request is waiting with this reason code, and returns the reason as a user sees it."""
    return wait_until(f"{request} waits for {code}", seconds, lambda: (lambda j: j if j.get("waiting", {}).get("code") == code else None)(status_of(request)))
