"""Starts, stops and uses one private installation for tests/aged/run.
SPDX-License-Identifier: Apache-2.0"""

import json
import os
import re
import shutil
import signal
import socket
import subprocess
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("COUNTERSIGN_BUILD", ROOT / "build/dev")).resolve()
DAEMONS = ("gateway", "scheduler", "signer", "notifier", "auditor")
PROGRAM = Path("/usr/lib/systemd/boot/efi/systemd-bootx64.efi")
POLL_S = 0.01
T = TypeVar("T")


class FailedError(Exception):
    """The installation did not behave as required."""


def check(condition: object, text: str) -> None:
    if not condition:
        raise FailedError(text)


def wait_until(what: str, ask: Callable[[], T | None], seconds: float = 300, pause: float = 0.2) -> T:
    end = time.monotonic() + seconds
    while not (answer := ask()):
        check(time.monotonic() < end, f"{what}: not within {seconds} s")
        time.sleep(pause)
    return answer


def http(method: str, url: str, body: object = None, headers: dict[str, str] | None = None) -> tuple[int, str, str]:
    """Returns the status, the body and the Set-Cookie header. The status is 0 if the server did not answer."""
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data, {"Content-Type": "application/json", **(headers or {})}, method=method)
    try:
        with urllib.request.urlopen(request, timeout=120) as answer:
            return answer.status, answer.read().decode(errors="replace"), answer.headers.get("Set-Cookie", "")
    except urllib.error.HTTPError as refusal:
        return refusal.code, refusal.read().decode(errors="replace"), ""
    except OSError as error:
        return 0, str(error), ""


class Installation:
    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.settings: dict[str, str] = {}  # the installation's env file
        self.extra_environment: dict[str, str] = {}  # for every program that is started
        self.children: dict[str, subprocess.Popen[bytes]] = {}

    def environment(self) -> dict[str, str]:
        return {**{k: v for k, v in os.environ.items() if not k.startswith("COUNTERSIGN_") or k == "COUNTERSIGN_DEPS"}, **self.extra_environment}

    def run(self, *command: str | Path, **environment: str) -> str:
        p = subprocess.run(command, env={**self.environment(), **environment}, cwd=ROOT, capture_output=True, text=True, timeout=1800, check=False)
        check(p.returncode == 0, f"{' '.join(map(str, command))} exited with {p.returncode}:\n{p.stdout[-2000:]}{p.stderr[-2000:]}")
        return p.stdout

    def quickstart(self, *words: str, **environment: str) -> None:
        self.run(ROOT / "quickstart", *words, COUNTERSIGN_RUN=str(self.directory), COUNTERSIGN_BUILD=str(BUILD), **environment)
        if words[0] in ("up", "start"):
            exported = self.run("bash", "-c", '. deploy/dev/outside-ci && . "$0" && . "$1" && env -0', self.directory / "stack/stack.env", self.directory / "env")
            self.settings = dict(line.split("=", 1) for line in exported.split("\0") if line.startswith(("COUNTERSIGN_", "STACK_")))

    def cli(self, *words: str | Path) -> str:
        log_key = (self.directory / "trust/log.vkey").read_text().strip()  # it changes with the auditor's key
        return self.run(BUILD / "bin/countersign", *words, **{**self.settings, "COUNTERSIGN_LOG_KEY": log_key})

    def gateway_command(self, *words: str) -> str:
        return self.run(BUILD / "bin/countersign-gateway", "--config", self.directory / "config/gateway.yaml", *words)

    def url(self, path: str, in_organization: bool = True) -> str:
        organization = f"{self.settings['COUNTERSIGN_ORGANIZATION_ID']}/" if in_organization else ""
        return f"{self.settings['COUNTERSIGN_URL']}/Api/v1/{organization}{path}"

    def api(self, method: str, path: str, body: object = None) -> Any:
        """Calls the API as the administrator."""
        status, text, _ = http(method, self.url(path), body, {"Authorization": f"Bearer {self.settings['COUNTERSIGN_ADMIN_TOKEN']}"})
        check(200 <= status < 300, f"{method} {path}: {status} {text}")
        return json.loads(text)

    def sql(self, statement: str) -> list[list[str]]:
        rows = self.run("mariadb", "--no-defaults", "-uroot", f"--socket={self.settings['STACK_MARIADB_SOCKET']}", "-NB", "countersign", "-e", statement)
        return [row.split("\t") for row in rows.splitlines()]

    def offsets(self, topic: str) -> list[tuple[int, int]]:
        """Returns the first and the next offset of each partition."""
        lines = self.run(BUILD / "tests-bin/topic_range", self.settings["COUNTERSIGN_KAFKA"], topic).splitlines()
        return [(int(first), int(end)) for first, end in map(str.split, lines)]

    def wait_for_the_auditor(self) -> None:
        """Waits until the audit log has every job and every event that Kafka has now."""
        topics = ("cs.events", "cs.inspections.default", "cs.jobs.default.fast", "cs.jobs.default.normal", "cs.jobs.default.bulk")
        ends = {(topic, str(partition)): end for topic in topics for partition, (_, end) in enumerate(self.offsets(topic))}

        def logged() -> bool:
            state = {(t, p): int(n) for t, p, n in re.findall(r"(?m)^offset (\S+) (\d+) (\d+)$", (self.directory / "log/state").read_text())}
            return all(state.get(place, 0) >= end for place, end in ends.items())

        wait_until("the auditor catches up", logged)

    def submit(self, policy: str) -> str:
        file = self.directory / f"{uuid.uuid4().hex}.exe"
        file.write_bytes(PROGRAM.read_bytes() + uuid.uuid4().bytes)
        request = self.cli("submit", file, "--project", "hello", "--policy", policy).strip()
        file.unlink()
        return request

    def wait_signed(self, request: str) -> None:
        self.cli("wait", request, "--timeout", "600")

    def approval_for(self, request: str) -> dict[str, str]:
        """Waits for Alice's mail and returns the body of her approval."""

        def find() -> dict[str, str] | None:
            for mail in json.loads(http("GET", f"{self.settings['COUNTERSIGN_MAIL_URL']}/api/email")[1]):
                found = re.search(r"(?ms)^Link: \S+#(\S+).*^Code to approve: (\S+)", mail.get("text") or "")
                if found and request in mail["text"] and mail["to"][0]["address"] == "alice@example.com":
                    return {"token": found[1], "code": found[2]}
            return None

        return wait_until(f"the approval mail for {request}", find)

    def approve(self, approval: dict[str, str]) -> None:
        status, text, _ = http("POST", self.url("Decisions", in_organization=False), approval)
        check(status in (200, 202), f"the approval was refused: {status} {text}")

    def log(self, name: str) -> str:
        return (self.directory / f"logs/{name}.log").read_text(errors="replace")

    def start(self, name: str, programs: Path = BUILD / "bin") -> float:
        """Starts a daemon and returns the seconds until it is ready. A scheduler must also have issued a lease."""
        kind = name.partition("-")[0]
        with socket.socket() as s:
            s.bind(("127.0.0.1", 0))
            health = f"127.0.0.1:{s.getsockname()[1]}"
        command = [f"{programs}/countersign-{kind}", "--config", f"{self.directory}/config/{kind}.yaml", f"--health.listen={health}"]
        began = time.monotonic()
        with (self.directory / f"logs/{name}.log").open("a") as log:
            child = self.children[name] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=self.environment())
        (self.directory / f"pids/{name}").write_text(str(child.pid))

        def ready() -> bool:
            check(child.poll() is None, f"{name} exited with {child.returncode}")
            if http("GET", f"http://{health}/readyz")[0] != 200:
                return False
            return kind != "scheduler" or bool(re.search(r"(?m)^cs_\w*leases\w*_total [1-9]", http("GET", f"http://{health}/metrics")[1]))

        wait_until(f"{name} is ready", ready, pause=POLL_S)
        return time.monotonic() - began

    def stop(self, name: str) -> None:
        child = self.children.pop(name, None)
        if child is None:
            self.quickstart("stop", name)
            return
        child.send_signal(signal.SIGTERM)
        check(child.wait(120) == 0, f"{name} exited with {child.returncode}")
        (self.directory / f"pids/{name}").unlink()

    def remove(self) -> None:
        self.quickstart("down")
        shutil.rmtree(self.directory, ignore_errors=True)
