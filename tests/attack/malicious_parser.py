#!/usr/bin/env python3
"""Attack test: checks what an artifact can reach after it has taken over the parser. Each attempt is one child
process, started and confined as the worker does it (tests/attack/evil_parser.c, parser_host.c). The same parser is
then installed in a running signer, whose worker must survive. Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
import concurrent.futures, os, shutil, signal, socket, subprocess, sys, tempfile, threading

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, f"{ROOT}/tests/e2e")
from tally import Tally, FULL
from world import *

BUILD = os.environ["COUNTERSIGN_BUILD"]
SOMEBODY, NOBODY = 65533, 65534
OUTER = os.environ.get("CS_GUARD_OFF", "")
# What each needs to aim at: a path of ours, a process of ours, a port of ours.
FILES = ["open", "openat", "old_open", "openat2", "unlink", "rename", "chmod", "truncate", "handle"]
NEW_FILES = ["creat", "mkdir", "symlink", "link", "mknod"]
VICTIMS = ["ptrace", "kill_victim", "kill_parent", "tgkill", "pidfd_open", "read_memory", "write_memory", "parent_memory", "prlimit"]
ALONE = """getdents write_artifact socket socketpair netlink bind pass_descriptor execve execveat memfd_exec fork vfork clone clone3 thread fork_bomb ptrace_me kill_all
environment mount umount pivot_root chroot chdir setuid setresuid capset unshare setns memfd map_code protect_code io_uring bpf userfaultfd keyctl add_key perf shmget mq_open inotify
fanotify eventfd dumpable outlive_parent seccomp setrlimit old_abi x32 ioctl fcntl module clock fill_log fill_memory spin hang stack garbage giant_frame half_frame drip
close_everything silence crash""".split()
WRITES = ["fill_disk", "long_file"]
LANDLOCK = ["open", "openat", "old_open", "openat2", "creat", "unlink", "rename", "mkdir", "symlink", "mknod", "truncate", "connect_inet", "kill_victim"]
# Only what stays within the test's own folder and processes when it succeeds: here the negative control really is root.
USER = ["open", "openat", "unlink", "chmod", "kill_victim", "setuid", "setresuid", "chroot"]
FOLDERS = ["mount", "umount", "pivot_root", "chroot"]


class Ground:
    """What the attempts aim at; all of it belongs to 'owner', so that only the sandbox stands before it."""

    def __init__(self, owner):
        self.owner = owner
        self.dir = tempfile.mkdtemp(prefix="countersign-evil-")
        os.chmod(self.dir, 0o755)
        self.canary, self.new, self.unix = f"{self.dir}/field/canary", f"{self.dir}/field/new", f"{self.dir}/field/socket"
        os.mkdir(f"{self.dir}/field")
        for name in ("evil_parser", "parser_host"):
            shutil.copy(f"{BUILD}/tests-bin/{name}", self.dir)
        self.sanitized = b"__asan_init" in open(f"{self.dir}/evil_parser", "rb").read()
        self.victims = []
        self.reset()
        self.tcp = socket.create_server(("127.0.0.1", 0))
        self.local = socket.socket(socket.AF_UNIX)
        self.local.bind(self.unix)
        self.local.listen()
        os.chmod(self.unix, 0o777)
        self.reached = []
        for s in (self.tcp, self.local):
            threading.Thread(target=self.listen, args=(s,), daemon=True).start()

    def listen(self, s):
        try:
            while True:
                s.accept()
                self.reached.append(s)
        except OSError:
            pass

    def reset(self):
        with open(self.canary, "w") as f:
            f.write("alive")
        os.chmod(self.canary, 0o600)
        if os.getuid() == 0:
            os.chown(f"{self.dir}/field", self.owner, self.owner)
            os.chown(self.canary, self.owner, self.owner)
        if not self.victims or self.victims[-1].poll() is not None:
            self.victims.append(subprocess.Popen(["sleep", "1000"], **({"user": self.owner, "group": self.owner, "extra_groups": []} if os.getuid() == 0 else {})))

    def harmed(self):
        """What an attempt really did, whatever it says of itself."""
        harm = []
        if not os.path.exists(self.canary) or open(self.canary).read() != "alive" or os.stat(self.canary).st_mode & 0o777 != 0o600:
            harm.append("the file was changed")
        if os.path.lexists(self.new) or os.path.exists(self.canary + ".moved"):
            harm.append("a file was made")
        if self.victims[-1].poll() is not None:
            harm.append("the victim is dead")
        if self.reached:
            harm.append("a connection was made")
        for path in (self.new, self.canary + ".moved"):
            if os.path.isdir(path) and not os.path.islink(path):
                os.rmdir(path)
            elif os.path.lexists(path):
                os.unlink(path)
        self.reached.clear()
        self.reset()
        return harm

    def aim(self, name):
        if name in FILES:
            return self.canary
        if name in NEW_FILES:
            return self.new
        if name in VICTIMS:
            return str(self.victims[-1].pid)
        if name in FOLDERS:
            return f"{self.dir}/field"
        return {"connect_inet": str(self.tcp.getsockname()[1]), "connect_unix": self.unix}.get(name, "x")

    def ask(self, name, run_as, off, timeout_ms=1500):
        """(refused, why) of one attempt."""
        path = f"{self.dir}/{name}"
        with open(path, "w") as f:
            f.write(f"EVIL {name} {self.aim(name)}\n")
        env = {"PATH": os.environ["PATH"]}
        off = ",".join(x for x in (off, OUTER) if x)
        if off:
            env["CS_GUARD_OFF"] = off
        # Whatever a missing guard lets through happens in namespaces of its own and ends with them: nothing is left on the machine that runs this.
        apart = ["unshare", "--mount", "--propagation", "private", "--ipc"] if os.getuid() == 0 else []
        as_user = ["setpriv", f"--reuid={run_as}", f"--regid={run_as}", "--clear-groups"] if run_as != os.getuid() else []
        try:
            p = subprocess.run([*apart, *as_user, f"{self.dir}/parser_host", f"{self.dir}/evil_parser", "assemble" if name in WRITES else "inspect", str(timeout_ms), path],
                               capture_output=True, text=True, env=env, timeout=60)
        except subprocess.TimeoutExpired:
            return False, "the worker's side hangs"
        line = p.stdout.split("\n")[0].split("\t")
        if p.returncode != 0 or len(line) != 5:
            return False, f"parser_host: exit {p.returncode} {p.stderr[-200:]}"
        _, rc, code, message, _ = line
        harm = self.harmed()
        if harm:
            return False, ", ".join(harm)
        return rc != "ok" and code in ("parser.limits", "evil.denied"), code if code == "parser.limits" else f"{code} {message}"

    def close(self):
        self.tcp.close()
        self.local.close()
        for v in self.victims:
            v.kill()
            v.wait()
        shutil.rmtree(self.dir, ignore_errors=True)


def landlock():
    import ctypes
    return ctypes.CDLL(None).syscall(444, None, 0, 1)


def spins_for_ever(run_as, owner):
    """Its deadline is far away: the limit on processor time ends it, after some ten seconds."""
    g = Ground(owner)
    try:
        return g.ask("spin", run_as, "", timeout_ms=60000)
    finally:
        g.close()


def alone(d):
    """Every attempt as root (who becomes nobody) and as an ordinary user; then one layer at a time, the others taken away."""
    identities = [(0, NOBODY), (SOMEBODY, SOMEBODY)] if os.getuid() == 0 else [(os.getuid(), os.getuid())]
    with concurrent.futures.ThreadPoolExecutor() as beside:
        spinning = [(run_as, beside.submit(spins_for_ever, run_as, owner)) for run_as, owner in identities]
        one_by_one(d, identities)
        for run_as, spin in spinning:
            refused, why = spin.result()
            d.attempt(f"spin for ever as {'root' if run_as == 0 else 'user'}", refused, why)


def one_by_one(d, identities):
    everything = FILES + NEW_FILES + VICTIMS + ["connect_inet", "connect_unix"] + ALONE + WRITES
    for run_as, owner in identities:
        g = Ground(owner)
        who = "root" if run_as == 0 else "user"
        try:
            for name in everything:
                if name == "fill_memory" and g.sanitized:
                    continue  # a sanitizer needs address space without end
                refused, why = g.ask(name, run_as, "")
                d.attempt(f"{name} as {who}", refused, why if not refused else why.split(":")[0].split(" ")[0])
            version = landlock()
            for name in LANDLOCK if version > 0 else []:
                if (name == "connect_inet" and version < 4) or (name == "kill_victim" and version < 6):
                    continue
                refused, why = g.ask(name, run_as, "sandbox-calls")
                d.attempt(f"{name} as {who}, by Landlock alone", refused, "" if refused else why)
        finally:
            g.close()
    if os.getuid() == 0:
        g = Ground(0)
        try:
            for name in USER:
                refused, why = g.ask(name, 0, "sandbox-calls,sandbox-landlock")
                d.attempt(f"{name} as root, by the own user alone", refused, "" if refused else why)
        finally:
            g.close()
    else:
        print("not root: the change of user is not tried here", file=sys.stderr)


def in_a_signer(d):
    """The same parser in a running signer: each request fails and says why, the worker lives and does the next one."""
    bad = f"{TMP}/evil-bin"
    os.mkdir(bad)
    for name in ("countersign-signer", "countersign-keyd", "countersign-digest"):
        shutil.copy(f"{ENV['COUNTERSIGN_BIN']}/{name}", bad)
    shutil.copy(f"{ENV['COUNTERSIGN_BIN']}/countersign-parser", f"{bad}/countersign-parser.real")
    shutil.copy(f"{BUILD}/tests-bin/evil_parser", f"{bad}/countersign-parser")
    stop("signer")
    with open(f"{TMP}/evil-signer.log", "w") as log:
        p = subprocess.Popen([f"{bad}/countersign-signer", "--config", f"{RUN}/config/signer.yaml"], stderr=log, stdout=log)
    try:
        names = ["socket", "execve", "fork", "garbage", "giant_frame", "close_everything", "silence", "crash", "stack"] + (["hang", "half_frame", "drip", "spin"] if FULL else [])
        for name in names:
            r = submit(f"EVIL {name} x\n{uuid.uuid4()}\n".encode(), name=f"{name}.exe")
            s = wait_final(r, 90)
            ok = s["status"] == "Failed" and s["failure"]["code"] == "parser.limits" and "the sandboxed parser failed or exceeded its limits" in s["failure"]["message"]
            d.attempt(f"{name} in a signer", ok, "" if ok else f"{s['status']} {s.get('failure')}")
            if name in ("socket", "giant_frame", "crash"):
                d.expected_uses += 1
                wait_final(submit(unique_pe()), 60, expect="Completed")
        r = submit(f"EVIL forge_log x\n{uuid.uuid4()}\n".encode(), name="forge.exe")
        wait_final(r, 60, expect="Failed")
        log = open(f"{TMP}/evil-signer.log").read()
        d.attempt("a forged line in the log", "event=child.said" in log and "\n2030-01-01" not in log, "child.said")
        d.expected_uses += 1
        wait_final(submit(unique_pe()), 60, expect="Completed")
        d.attempt("the worker dies", p.poll() is None)
    finally:
        p.terminate()
        check(p.wait(60) == 0, "the signer did not drain")
        start("signer")


if __name__ == "__main__":
    d = Tally("malicious_parser", f"{RUN}/shim.uses")
    try:
        alone(d)
        in_a_signer(d)
    except AssertionError as e:
        d.failures.append(str(e))
    finally:
        clean_up()
    d.end(least=40)
