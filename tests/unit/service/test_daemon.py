#!/usr/bin/env python3
"""Tests the behavior that all daemons share: options, health, metrics and signals. It tests a minimal daemon built on
lib/service, then the real ones. CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import itertools, os, re, shutil, signal, socket, subprocess, sys, tempfile, time, urllib.error, urllib.request

BUILD = os.environ["COUNTERSIGN_BUILD"]
TOY = f"{BUILD}/tests-bin/toy_daemon"
TMP = tempfile.mkdtemp(prefix="countersign-service-")
NUMBERS = itertools.count()
DAEMONS = ("gateway", "scheduler", "signer", "notifier", "auditor")


def check(condition, text):
    if not condition:
        raise AssertionError(text)


def until(what, ask, seconds=20):
    end = time.monotonic() + seconds
    while not (got := ask()):
        check(time.monotonic() < end, f"{what}: not within {seconds} s")
        time.sleep(0.02)
    return got


def run(*argv, program=TOY, **env):
    return subprocess.run([program, *argv], capture_output=True, text=True, timeout=30, env=dict(os.environ, **env))


def value(p, name):
    check(p.returncode == 0, f"exit {p.returncode}: {p.stderr}")
    return re.search(rf'^{re.escape(name)}: "(.*)"$', p.stdout, re.M).group(1)


def config(text):
    path = f"{TMP}/toy.yaml"
    with open(path, "w") as f:
        f.write(text)
    return path


def help_tells_everything():
    p = run("--help")
    check(p.returncode == 0, p.stderr)
    for part in ("--port  (integer, 1 to 65535, default 1000)", "--pause  (duration, 500ms to 1m, default 2s)", "--room  (size, 1KiB to 1MiB)", "--needed  (text, required)", "A secret.", "--health.listen"):
        check(part in p.stdout, f"--help does not say {part}:\n{p.stdout}")
    for name in DAEMONS:
        p = run("--help", program=f"{BUILD}/bin/countersign-{name}")
        check(p.returncode == 0 and f"usage: countersign-{name}" in p.stdout and "--drain_timeout  (duration, 100ms to 1h, default 30s)" in p.stdout, f"{name}: {p.stdout}{p.stderr}")


def later_sources_win():
    path = config("needed: file\nport: 1\nnested:\n  name: deep\n")
    check(value(run("--config", path, "--print-config"), "port") == "1", "the file")
    check(value(run("--config", path, "--print-config"), "nested.name") == "deep", "nested keys")
    check(value(run("--config", "/dev/null", "--needed=x", "--print-config"), "port") == "1000", "an empty file")
    check(value(run("--config", path, "--print-config", COUNTERSIGN_PORT="2"), "port") == "2", "the environment wins over the file")
    check(value(run("--config", path, "--print-config", COUNTERSIGN_PORT="2", COUNTERSIGN_TOY_PORT="3"), "port") == "3", "the daemon's own name wins")
    check(value(run("--config", path, "--print-config", "--port", "4", COUNTERSIGN_TOY_PORT="3"), "port") == "4", "the flag wins")
    check(value(run("--config", path, "--print-config", "--port=5"), "port") == "5", "--name=value")
    check(value(run("--config", path, "--print-config", COUNTERSIGN_NESTED_NAME="x"), "nested.name") == "x", "dots are underscores")


def secrets_stay_secret():
    p = run("--needed=x", "--print-config", COUNTERSIGN_PASSWORD="hunter2")
    check(value(p, "password") == "********" and "hunter2" not in p.stdout + p.stderr, p.stdout)
    p = run("--needed=x", "--password=hunter2", "--print-config")
    check(p.returncode == 2 and "use the configuration file or an environment variable" in p.stderr and "hunter2" not in p.stdout + p.stderr, f"{p.returncode} {p.stderr}")
    p = run("--print-config", "--config", "/dev/null", program=f"{BUILD}/bin/countersign-gateway", COUNTERSIGN_MARIADB_PASSWORD="hunter2",
            COUNTERSIGN_KAFKA_BOOTSTRAP="k:1", COUNTERSIGN_TRUST_ROOT="r", COUNTERSIGN_TRUST_REGISTRY="r", COUNTERSIGN_SERVICE_KEY="k", COUNTERSIGN_BLOB_DIRECTORY="b")
    check(value(p, "mariadb.password") == "********" and "hunter2" not in p.stdout + p.stderr, p.stdout)


def all_errors_at_once():
    path = config("port: many\nunknown: 1\nroom: 1\n")
    p = run("--config", path, "--pause=1ms", "--nothing=x", "--port", COUNTERSIGN_PORT="70000")
    check(p.returncode == 2, f"exit {p.returncode}")
    for part in (":1: port: 'many' is not a valid integer", ":2: unknown: unknown option", ":3: room: 1 is outside", "COUNTERSIGN_PORT: port: 70000 is outside", "flag: pause: 1 is outside",
                 "flag: nothing: unknown option", "flag: port: the option requires a value", "missing: needed: Nothing works without it."):
        check(part in p.stderr, f"{part} is not told:\n{p.stderr}")
    check(run("--config", f"{TMP}/none.yaml", "--needed=x").returncode == 2, "a configuration that is not there")
    check(run("--config", config("{"), "--needed=x").returncode == 2, "a configuration that is not YAML")
    for name in DAEMONS:
        p = run("--no_such_option=1", program=f"{BUILD}/bin/countersign-{name}")
        check(p.returncode == 2 and "no_such_option" in p.stderr and "missing: kafka.bootstrap" in p.stderr, f"{name}: {p.returncode} {p.stderr}")


class Daemon:
    def __init__(self, *argv):
        self.notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        path = f"{TMP}/notify-{next(NUMBERS)}"
        self.notify.bind(path)
        self.notify.settimeout(20)
        with socket.socket() as s:
            s.bind(("127.0.0.1", 0))
            self.port = s.getsockname()[1]
        self.p = subprocess.Popen([TOY, f"--health.listen=127.0.0.1:{self.port}", *argv], env=dict(os.environ, NOTIFY_SOCKET=path), stderr=subprocess.PIPE, text=True)

    def get(self, path):
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.port}{path}", timeout=10) as r:
                return r.status, r.read().decode()
        except urllib.error.HTTPError as e:
            return e.code, e.read().decode()

    def told(self):
        return self.notify.recv(4096).decode().strip()

    def ends(self, code):
        try:
            status = self.p.wait(20)
        except subprocess.TimeoutExpired:
            self.p.kill()
            check(False, f"it did not end within 20 s: {self.p.stderr.read()}")
        check(status == code, f"exit {status}, expected {code}")
        return self.p.stderr.read()


def health_and_a_drain():
    busy = f"{TMP}/busy"
    open(busy, "w").close()
    d = Daemon("--needed=x", f"--busy_file={busy}")
    check(d.told() == "READY=1", "READY=1 when it is ready")
    check(d.get("/livez")[0] == 200, "livez")
    status, text = d.get("/readyz")
    check(status == 200 and "ok thing" in text and "ok lifecycle" in text, text)
    status, text = d.get("/metrics")
    check(status == 200 and "toy_answer 42\n" in text and 'toy_calls_total{kind="a"} 5\n' in text, text)
    check("# HELP toy_answer The answer.\n# TYPE toy_answer gauge\n" in text, text)
    check('cs_ready{check="thing"} 1\n' in text and float(re.search(r"^process_resident_memory_bytes (\d+)$", text, re.M).group(1)) > 1 << 20, text)
    check(d.get("/else")[0] == 404, "another path")
    d.p.send_signal(signal.SIGHUP)
    check(d.get("/readyz")[0] == 200, "SIGHUP ends nothing")
    d.p.send_signal(signal.SIGTERM)
    check(d.told() == "STOPPING=1", "STOPPING=1 when the drain begins")
    status, text = d.get("/readyz")
    check(status == 503 and "NOT lifecycle: draining" in text, f"ready while draining: {status} {text}")
    check(d.get("/livez")[0] == 200 and d.p.poll() is None, "work in flight is finished first")
    os.remove(busy)
    check("service.stopped" in d.ends(0), "a drain that ended")


def stays_alive_during_a_slow_start():
    busy = f"{TMP}/starting"
    open(busy, "w").close()
    d = Daemon("--needed=slow", f"--busy_file={busy}")
    time.sleep(12)  # the duration is what is tested: a running daemon must tick every 10 s
    statuses = d.get("/livez")[0], d.get("/readyz")[0]
    os.remove(busy)
    check(d.told() == "READY=1", "the daemon did not finish its start")
    d.p.send_signal(signal.SIGTERM)
    d.ends(0)
    check(statuses == (200, 503), f"/livez and /readyz returned {statuses} during the start")


def not_ready_says_why():
    d = Daemon("--needed=broken")
    check(d.told() == "READY=1", "started")
    status, text = d.get("/readyz")
    check(status == 503 and "NOT thing: it is broken" in text, text)
    check('cs_ready{check="thing"} 0\n' in d.get("/metrics")[1], "the check is in the metrics")
    d.p.send_signal(signal.SIGINT)
    d.ends(0)


def a_second_signal_ends_it_at_once():
    busy = f"{TMP}/busy-for-ever"
    open(busy, "w").close()
    d = Daemon("--needed=x", f"--busy_file={busy}", "--drain_timeout=1h")
    d.told()
    d.p.send_signal(signal.SIGTERM)
    check(d.told() == "STOPPING=1", "draining")
    d.p.send_signal(signal.SIGTERM)
    check("a second signal" in d.ends(1), "the second signal")
    d = Daemon("--needed=x", f"--busy_file={busy}", "--drain_timeout=100ms")
    d.told()
    d.p.send_signal(signal.SIGTERM)
    check("did not finish within drain_timeout" in d.ends(1), "the deadline of the drain")


def a_failed_start_is_told():
    d = Daemon("--needed=refuse")
    said = d.ends(1)
    check("toy.refused" in said and "it does not want to" in said, said)
    d = Daemon("--needed=x", "--health.listen=nonsense")
    check("health.listen" in d.ends(1), "a port that cannot be")
    said = Daemon("--needed=x", "--trace.url=collector:4318").ends(1)
    check("trace.url" in said and "is not an http(s) URL" in said, said)


def spans_leave_the_machine_by_tls():
    said = Daemon("--needed=x", "--trace.url=http://collector.example.com:4318/v1/traces").ends(1)
    check("trace.plain" in said and "trace.allow_plain" in said, said)
    for url, more in (("http://127.0.0.1:1/v1/traces", []), ("https://collector.example.com/v1/traces", []), ("http://collector.example.com:4318/v1/traces", ["--trace.allow_plain=true"])):
        d = Daemon("--needed=x", f"--trace.url={url}", *more)
        check(d.told() == "READY=1", url)
        d.p.send_signal(signal.SIGTERM)
        d.ends(0)


try:
    for test in (help_tells_everything, later_sources_win, secrets_stay_secret, all_errors_at_once, health_and_a_drain, stays_alive_during_a_slow_start, not_ready_says_why, a_second_signal_ends_it_at_once, a_failed_start_is_told, spans_leave_the_machine_by_tls):
        try:
            test()
        except AssertionError as e:
            sys.exit(f"{test.__name__}: {e}")
        print(f"ok {test.__name__}")
finally:
    shutil.rmtree(TMP, ignore_errors=True)
