"""Runs the key daemon as a service, and signers that connect to it.

As root, the key daemon and the signers get two uids of their own and no capabilities, and the key daemon has no
network. As another user, all run under that user.
SPDX-License-Identifier: Apache-2.0"""

import contextlib
import os
import re
import shutil
import signal
import socket
import subprocess
from pathlib import Path

from support.custom_signer import CONFIG, Signer, option
from world import ENV, RUN, TMP, check, start, stop, wait_until

IS_ROOT = os.geteuid() == 0
WORKER_UID, KEYD_UID, OTHER_UID = (61001, 61002, 61003) if IS_ROOT else (os.geteuid(),) * 3
HOME = Path(TMP)
BIN = HOME / "bin"


def as_user(uid, group=None):
    """Returns the words that run a command under this uid."""
    groups = "--clear-groups" if group is None else f"--groups={group}"
    return ["setpriv", f"--reuid={uid}", f"--regid={uid}", groups, "--no-new-privs"] if IS_ROOT else []


def give(directory, uid):
    """Makes a directory and its contents private to this uid."""
    for path in [directory, *directory.rglob("*")]:
        os.chown(path, uid, -1)
    directory.chmod(0o700)


def install():
    """Copies the programs and the public files to where every uid can read them."""
    HOME.chmod(0o755)
    BIN.mkdir(mode=0o755)
    for name in ("signer", "keyd", "parser", "digest", "keys"):
        shutil.copy(f"{ENV['COUNTERSIGN_BIN']}/countersign-{name}", BIN)
    for name in ("trust.root", "trust.registry", "tsa.ca_file", "topics.file"):
        shutil.copy(option(name), HOME / name)
        (HOME / name).chmod(0o644)


class KeyDaemon:
    """A key daemon service with a copy of the installation's HSM token."""

    def __init__(self):
        install()
        self.secrets, self.state, self.tokens, run = (HOME / name for name in ("secrets", "state", "tokens", "run"))
        self.socket, self.pin, self.config, self.log = run / "socket", self.secrets / "pin", HOME / "keyd.yaml", HOME / "keyd.log"
        self.process = None
        for directory in (self.secrets, self.state, run):
            directory.mkdir()
        shutil.copy(option("pkcs11.pin_file"), self.pin)
        shutil.copy(option("keyd.key"), self.secrets / "service.key")
        shutil.copytree(re.search(r"tokendir\s*=\s*(\S+)", Path(f"{RUN}/stack/softhsm2.conf").read_text()).group(1), self.tokens)
        (self.tokens / "softhsm2.conf").write_text(f"directories.tokendir = {self.tokens}\n")
        for directory in (self.secrets, self.state, self.tokens, run):
            give(directory, KEYD_UID)
        run.chmod(0o755)
        self.config.write_text(f"""trust.root: {HOME}/trust.root
trust.registry: {HOME}/trust.registry
keyd.key: {self.secrets}/service.key
keyd.socket: {self.socket}
keyd.worker_user: "{WORKER_UID}"
keyd.state_directory: {self.state}
pkcs11.module: {option("pkcs11.module")}
pkcs11.token: {option("pkcs11.token")}
pkcs11.pin_file: {self.pin}
pkcs11.environment: SOFTHSM2_CONF={self.tokens}/softhsm2.conf
""")
        self.config.chmod(0o644)

    def run(self, *words, uid=KEYD_UID, program="keyd"):
        """Runs a command with the key daemon's configuration."""
        return subprocess.run([*as_user(uid), BIN / f"countersign-{program}", "--config", self.config, *words], capture_output=True, text=True, timeout=120)

    def start(self):
        """Starts the service, and waits for its notification as systemd does."""
        isolated = IS_ROOT and subprocess.run(["unshare", "--net", "true"], capture_output=True).returncode == 0
        address = HOME / "notify"
        address.unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notify, self.log.open("a") as log:
            notify.bind(str(address))
            address.chmod(0o666)
            notify.settimeout(60)
            command = [*(["unshare", "--net"] if isolated else []), *as_user(KEYD_UID), BIN / "countersign-keyd", "--config", self.config]
            self.process = subprocess.Popen(command, stdout=log, stderr=log, env=dict(os.environ, NOTIFY_SOCKET=str(address)), start_new_session=True)
            try:
                while b"READY=1" not in notify.recv(4096):
                    pass
            except TimeoutError:
                check(False, "the key daemon did not report READY=1")

    def stop(self, how=signal.SIGTERM):
        """Signals all processes of the service, as systemd does."""
        os.killpg(self.process.pid, how)
        status = self.process.wait(60)
        check(how != signal.SIGTERM or (status == 0 and not self.socket.exists()), f"the key daemon exited with {status}, or left its socket")

    def children(self):
        """Returns the process IDs of the key daemons that serve connections."""
        return [int(word) for word in subprocess.run(["ps", "-o", "pid=", "--ppid", str(self.process.pid)], capture_output=True, text=True).stdout.split()]

    def wait_ping(self, status, text=""):
        def matches():
            ping = self.run("ping")
            return ping.returncode == status and text in ping.stderr
        wait_until(f"ping exits with {status} and '{text}'", 60, matches)


class Worker(Signer):
    """A signer whose configuration has the key daemon's socket and none of its secrets."""

    def __init__(self, keyd, *flags):
        with socket.socket() as s:
            s.bind(("127.0.0.1", 0))
            self.port = s.getsockname()[1]
        home, self.log = HOME / f"worker-{self.port}", HOME / f"worker-{self.port}.log"
        (home / "blobs").mkdir(parents=True)
        shutil.copy(option("service.key"), home / "service.key")
        settings = dict(line.split(": ", 1) for line in CONFIG.read_text().splitlines() if ": " in line and not line.startswith(("#", "pkcs11.", "keyd.key", "signer.trusted_roots")))
        settings.update({name: HOME / name for name in ("trust.root", "trust.registry", "tsa.ca_file", "topics.file")})
        settings.update({"service.key": home / "service.key", "keyd.socket": keyd.socket, "keyd.processes": 2, "health.listen": f"127.0.0.1:{self.port}"})
        prefix = []
        if IS_ROOT:  # The store may lie below a directory that only root can enter.
            prefix = ["unshare", "--mount", "sh", "-c", 'mount --bind "$1" "$2" && shift 2 && exec "$@"', "sh", option("blob.directory"), home / "blobs"]
            settings["blob.directory"] = home / "blobs"
        (home / "signer.yaml").write_text("".join(f"{name}: {value}\n" for name, value in settings.items()))
        give(home, WORKER_UID)
        user = as_user(WORKER_UID, os.stat(option("blob.directory")).st_gid)
        with self.log.open("w") as out:
            self.process = subprocess.Popen([*prefix, *user, BIN / "countersign-signer", "--config", home / "signer.yaml", *flags], stdout=out, stderr=out)


@contextlib.contextmanager
def replace_signer():
    """Stops the installation's signer, and yields a list. The processes that a scenario adds to it are stopped at the end."""
    daemons = []
    stop("signer")
    try:
        yield daemons
    except AssertionError as e:
        raise AssertionError(f"{e}\n" + "\n".join(f"{d.log.name}:\n{d.log.read_text()[-2000:]}" for d in daemons if d.log.exists())) from e
    finally:
        for daemon in reversed(daemons):
            if daemon.process is not None:
                daemon.process.terminate()
                daemon.process.wait(60)
        start("signer")
