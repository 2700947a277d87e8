"""Controls the private installation into which faults are injected: its daemons and their failpoints, its servers and
its readiness.
SPDX-License-Identifier: Apache-2.0"""
import os, re, signal, socket, subprocess, sys, time, urllib.error, urllib.request

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, f"{ROOT}/tests/e2e")
from world import ENV, RUN, STACK, apply, gone, pid, stack, wait_until

DAEMONS = ["gateway", "scheduler", "signer", "notifier", "auditor"]
AGAIN_S = 30  # promised: working again this soon after a restart


def failpoints():
    """Returns every failpoint in the daemons' source, by daemon and in file order."""
    found = {}
    for daemon in DAEMONS:
        text = subprocess.run(["grep", "-rhoE", r'CS_FAILPOINT\("[^"]+"\)', "--include=*.c", f"{ROOT}/{daemon}"], capture_output=True, text=True).stdout
        found[daemon] = list(dict.fromkeys(re.findall(r'"([^"]+)"', text)))
    return found


def health(name):
    return int(re.search(rf"^health_{name}=(\d+)$", open(f"{RUN}/stack/ports").read(), re.M).group(1))


def is_ready(name):
    try:
        return urllib.request.urlopen(f"http://127.0.0.1:{health(name)}/readyz", timeout=5).status == 200
    except (urllib.error.HTTPError, OSError):
        return False


def log_of(name):
    with open(f"{RUN}/logs/{name}.log", errors="replace") as f:
        return f.read()


def start(name, crash="", *flags, directory=ENV["COUNTERSIGN_BIN"], **more):
    """Starts a daemon from that directory. It may die before it is ready. 'more' has additional environment
    variables."""
    env = {**{k: v for k, v in os.environ.items() if not k.startswith("COUNTERSIGN_")}, **more}
    if crash:
        env["CS_CRASH"] = crash
    kind = re.sub(r"-\d+$", "", name)
    # A group gives a dead member's partitions away as soon as Kafka allows.
    session = ["--kafka.session_timeout=3s"] if kind in ("scheduler", "signer", "notifier") else []
    with open(f"{RUN}/logs/{name}.log", "a") as log:
        p = subprocess.Popen([f"{directory}/countersign-{kind}", "--config", f"{RUN}/config/{kind}.yaml", f"--health.listen=127.0.0.1:{health(name)}", *session, *flags], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=env, start_new_session=True, group=GROUPS.get(kind))
    with open(f"{RUN}/pids/{name}", "w") as f:
        f.write(str(p.pid))
    PROCESSES[name] = p
    return p


PROCESSES = {}
GROUPS = {}  # the group of a daemon's processes, where a scenario tells their packets by it (links.py)


class extra:
    """Another daemon of a kind beside the installation's, for as long as a 'with' block lasts; it drains at the end."""

    def __init__(self, kind, name, *flags):
        with socket.socket() as s:
            s.bind(("127.0.0.1", 0))
            self.port = s.getsockname()[1]
        self.kind, self.name, self.flags, self.log = kind, name, flags, f"{RUN}/logs/{name}.log"

    def __enter__(self):
        env = {k: v for k, v in os.environ.items() if not k.startswith("COUNTERSIGN_")}
        with open(self.log, "a") as log:
            self.process = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-{self.kind}", "--config", f"{RUN}/config/{self.kind}.yaml", f"--service.instance={self.name}", f"--health.listen=127.0.0.1:{self.port}",
                                             "--kafka.session_timeout=3s", *self.flags], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=env, start_new_session=True)
        return self

    def is_ready(self):
        try:
            return urllib.request.urlopen(f"http://127.0.0.1:{self.port}/readyz", timeout=5).status == 200
        except (urllib.error.HTTPError, OSError):
            return False

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait(60)


def dead(name):
    """Returns whether the daemon's process has exited, and reaps it if it is our child."""
    if name in PROCESSES and PROCESSES[name].poll() is not None:
        return True
    return gone(pid(name))


def signal_to(name, number):
    os.kill(pid(name), number)


def end(name, seconds=60):
    """Stops the daemon as an operator would. Returns its exit status if it is our child, and None otherwise."""
    signal_to(name, signal.SIGTERM)
    wait_until(f"{name} ends", seconds, lambda: dead(name))
    return PROCESSES[name].returncode if name in PROCESSES else None


def await_ready(name, seconds=AGAIN_S):
    began = time.monotonic()
    wait_until(f"{name} is ready", seconds, lambda: is_ready(name))
    return time.monotonic() - began


def server_pid(part):
    with open(f"{RUN}/stack/pids/{part}") as f:
        return int(f.read())


def kill_server(part):
    process = server_pid(part)
    os.kill(process, signal.SIGKILL)
    wait_until(f"{part} is dead", 20, lambda: gone(process))


def start_server(part):
    stack("up", part)


def forget_mails():
    urllib.request.urlopen(urllib.request.Request(f"{ENV['COUNTERSIGN_MAIL_URL']}/api/email/all", method="DELETE"), timeout=60).close()


def short_policy():
    """A policy whose requests expire soon: timers have something to do."""
    apply(lambda t: t.rstrip() + "\n        - {slug: short-signing, name: Short, certificate: release, quorum: 1, approvers: [alice, bob], submitters: [ci], approval-time: 4s}\n")
