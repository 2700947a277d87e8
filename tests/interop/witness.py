#!/usr/bin/env python3
"""Tests that third-party witnesses cosign our checkpoints.
Usage: witness.py BUILD-DIRECTORY [LITEWITNESS]
With one argument, the witness is tests/interop/witness (Go's sumdb code, following the C2SP documents). With the
path of a `litewitness` (filippo.io/torchwood/cmd/litewitness), that public implementation is tested too.
SPDX-License-Identifier: Apache-2.0"""
import os, shutil, socket, sqlite3, subprocess, sys, tempfile, time

HERE = os.path.dirname(os.path.abspath(__file__))
build = os.path.abspath(sys.argv[1])
litewitness = sys.argv[2] if len(sys.argv) > 2 else os.environ.get("LITEWITNESS", "")
started = []


def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


def start(argv, **more):
    p = subprocess.Popen(argv, text=True, **more)
    started.append(p)
    return p


def wait_port(port):
    end = time.monotonic() + 20
    while time.monotonic() < end:
        try:
            socket.create_connection(("127.0.0.1", port), 1).close()
            return
        except OSError:
            time.sleep(0.02)
    raise SystemExit(f"nothing listens on {port}")


class Log:
    """Our log, by its tool."""

    def __init__(self, directory, witnesses):
        self.p = start([f"{build}/tests-bin/witnessed_log", directory, witnesses], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.vkey = self.p.stdout.readline().strip()

    def ask(self, command, expected):
        self.p.stdin.write(command + "\n")
        self.p.stdin.flush()
        answer = self.p.stdout.readline().strip()
        if not answer.startswith(expected):
            raise SystemExit(f"FAILED: {command}: '{expected}' expected, got '{answer}'")
        print(f"  {command}: {answer}")

    def end(self):
        self.p.stdin.close()
        if self.p.wait(30) != 0:
            raise SystemExit("FAILED: the log's exit status")


def go_witness(tool, name, log_vkey):
    port = free_port()
    p = start([tool, "serve", name, f"{len(started):064x}", f"127.0.0.1:{port}", log_vkey], stdout=subprocess.PIPE)
    vkey = p.stdout.readline().strip()
    wait_port(port)
    return vkey, f"http://127.0.0.1:{port}/", p


def lite_witness(d, log_vkey):
    """The public witness: its key in an ssh-agent, its list of logs in SQLite."""
    agent, port = f"{d}/agent.sock", free_port()
    start(["ssh-agent", "-D", "-a", agent], stdout=subprocess.DEVNULL)
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{d}/witness-key"], check=True)
    end = time.monotonic() + 10
    while not os.path.exists(agent) and time.monotonic() < end:
        time.sleep(0.02)
    subprocess.run(["ssh-add", "-q", f"{d}/witness-key"], check=True, env={**os.environ, "SSH_AUTH_SOCK": agent})
    finger = subprocess.run(["ssh-keygen", "-lf", f"{d}/witness-key"], check=True, capture_output=True, text=True).stdout.split()[1]
    origin = log_vkey.split("+")[0]
    db = sqlite3.connect(f"{d}/lite.db")
    db.executescript("""CREATE TABLE log (origin TEXT PRIMARY KEY, tree_size INTEGER NOT NULL, tree_hash TEXT NOT NULL);
                        CREATE TABLE key (origin TEXT NOT NULL, key TEXT NOT NULL, FOREIGN KEY(origin) REFERENCES log(origin));""")
    db.execute("INSERT INTO log VALUES (?, 0, '47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=')", (origin,))
    db.execute("INSERT INTO key VALUES (?, ?)", (origin, log_vkey))
    db.commit()
    db.close()
    p = start([litewitness, "-name", "witness.example/lite", "-db", f"{d}/lite.db", "-ssh-agent", agent, "-listen", f"127.0.0.1:{port}", "-key", finger], stderr=subprocess.PIPE)
    for line in p.stderr:
        if "vkey=" in line:
            vkey = line.split("vkey=")[1].split()[0].strip('"')
            break
    else:
        raise SystemExit("litewitness does not say its key")
    wait_port(port)
    return vkey, f"http://127.0.0.1:{port}/", p


def main(d):
    tool = f"{d}/witness"
    subprocess.run(["go", "build", "-o", tool, "./witness"], cwd=HERE, check=True, env={**os.environ, "GOFLAGS": "-mod=readonly", "GOTOOLCHAIN": "local"})
    probe = Log(f"{d}/log", "")
    log_vkey = probe.vkey
    probe.end()
    shutil.rmtree(f"{d}/log")
    witnesses = [go_witness(tool, "witness.example/w1", log_vkey), go_witness(tool, "witness.example/w2", log_vkey)]
    if litewitness:
        witnesses.append(lite_witness(d, log_vkey))
    keys = [w[0] for w in witnesses]
    listed = ", ".join(f"{w[0]} {w[1]}" for w in witnesses)
    everybody = len(keys)

    def judged(path, n):
        subprocess.run([tool, "check", path, log_vkey, *keys[:n]], check=True)

    print("cosigned by all, round after round, small trees and large")
    log = Log(f"{d}/log", listed)
    for n in (1, 1, 5, 249, 1, 300, 1000):
        log.ask(f"add {n}", "size")
        log.ask(f"wait {everybody}", "cosigned")
        judged(f"{d}/log/checkpoint", everybody)
        judged(f"{d}/log/checkpoint.cosigned", everybody)
    log.end()

    print("after a restart the log does not know what they have seen: 409, and again")
    log = Log(f"{d}/log", listed)
    log.ask("add 7", "size")
    log.ask(f"wait {everybody}", "cosigned")
    judged(f"{d}/log/checkpoint", everybody)
    log.end()
    shutil.copytree(f"{d}/log", f"{d}/backup")

    print("one is away: the others go on")
    witnesses[1][2].kill()
    witnesses[1][2].wait()
    log = Log(f"{d}/log", listed)
    log.ask("add 3", "size")
    log.ask(f"wait {everybody - 1}", "cosigned")
    judged_keys = [k for i, k in enumerate(keys) if i != 1]
    subprocess.run([tool, "check", f"{d}/log/checkpoint", log_vkey, *judged_keys], check=True)
    log.end()

    print("a restored backup is contradicted")
    shutil.rmtree(f"{d}/log")
    shutil.move(f"{d}/backup", f"{d}/log")
    log = Log(f"{d}/log", listed)
    log.ask("wait 1", "contradicted")
    log.end()

    print("so is another log under the same key")
    shutil.rmtree(f"{d}/log")
    log = Log(f"{d}/log", listed)
    log.ask("fork 5000", "size")
    log.ask("wait 1", "contradicted")
    log.end()
    print("PASS")


with tempfile.TemporaryDirectory(prefix="countersign-witness-") as directory:
    try:
        main(directory)
    finally:
        for process in started:
            if process.poll() is None:
                process.kill()
                process.wait()
