"""Tests `countersign doctor` and the readiness checks on a real installation, healthy and with faults.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""

import contextlib
import json
import os
import re
import shutil
import socket
import subprocess
from pathlib import Path

from support.custom_signer import option
from support.keyd_service import IS_ROOT, KeyDaemon
from support.manual import text_of
from world import ENV, ROOT, RUN, STACK, TMP, check, cli, http, ready, run_scenario, sql, stack, wait_until

BIN = ENV["COUNTERSIGN_BIN"]
DAEMONS = ("gateway", "scheduler", "notifier", "auditor", "signer")
# The quickstart's daemons get the servers' addresses from the stack, and their own identity from their files.
OVERRIDES = ("COUNTERSIGN_KAFKA_CERTIFICATE", "COUNTERSIGN_KAFKA_KEY", "COUNTERSIGN_PKCS11_MODULE", "COUNTERSIGN_PKCS11_ENVIRONMENT")
DAEMON_ENV = {name: value for name, value in (ENV | STACK).items() if name not in OVERRIDES}


def run(program, *arguments):
    return subprocess.run([f"{BIN}/{program}", *map(str, arguments)], capture_output=True, text=True, env=DAEMON_ENV, timeout=280, check=False)


def parse(p, status):
    check(p.returncode == status, f"exit status {p.returncode}, expected {status}\n{p.stdout}{p.stderr}")
    checks = json.loads(p.stdout)["checks"]
    check(all(c["remedy"] for c in checks if c["status"] in ("failed", "warning")), f"a problem has no remedy: {checks}")
    return checks


def doctor(daemon, *flags, status=1):
    """Returns one daemon's results by name."""
    p = run(f"countersign-{daemon}", "--config", f"{RUN}/config/{daemon}.yaml", "--doctor.timeout=120s", *flags, "doctor", "--json")
    return {c["name"]: c for c in parse(p, status)}


def check_failures(results, **expected):
    """Exactly the named checks failed, each with this text in its message."""
    failed = {name: c["message"] for name, c in results.items() if c["status"] == "failed"}
    check(failed.keys() == expected.keys() and all(text in failed[name] for name, text in expected.items()), f"expected {expected}, but got {failed}")


def health_address(daemon):
    port = re.search(rf"^health_{daemon}=(\d+)$", text_of(f"{RUN}/stack/ports"), re.M).group(1)
    return f"127.0.0.1:{port}"


@contextlib.contextmanager
def closed_port():
    """Holds a port on which nothing listens."""
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        yield s.getsockname()[1]


def unsigned_commands():
    return cli("events", "tail", "--topic", "cs.commands", "--from-beginning", "--until-end", "--json").stdout.count('"refused"')


def doctor_passes_a_healthy_installation():
    directory = Path(f"{TMP}/etc")
    directory.mkdir()
    (directory / "common.yaml").write_text("doctor.timeout: 120s\n")
    for daemon in DAEMONS:
        wait_until(f"the {daemon} is ready", 120, lambda daemon=daemon: ready(daemon)[0] == 200)
        (directory / f"{daemon}.yaml").write_text(text_of(f"{RUN}/config/{daemon}.yaml") + f"health.listen: {health_address(daemon)}\n")
    unsigned_before = unsigned_commands()
    checks = parse(run("countersign", "doctor", "--directory", directory, "--current-user", "--json", "--sign", "--policy", "test-signing"), 0)
    passed = {(c["role"], c["name"]) for c in checks if c["status"] == "ok"}
    shared, database = "configuration files registry kafka topics acls store", " mariadb schema grants clock cluster"
    expected = {"gateway": f"{shared}{database} redis pages accounts audit_log public_url readiness", "scheduler": f"{shared}{database} signing_certs",
                "notifier": f"{shared}{database} mail public_url", "auditor": shared,
                "signer": f"{shared} keyd_key keyd_state token timestamp clock", "client": "sign"}
    missing = {(role, name) for role, names in expected.items() for name in names.split()} - passed
    check(not missing, f"{missing} did not pass: {[c for c in checks if c['status'] != 'ok']}")
    request = re.search(r"[0-9a-f-]{36}", checks[-1]["message"]).group(0)
    check("Completed" in cli("status", request).stdout, "the sample was not signed")
    check(unsigned_commands() == unsigned_before, "a test of write permission left a record")


def doctor_names_each_fault():
    empty, key = Path(f"{TMP}/empty"), Path(f"{TMP}/open.key")
    empty.mkdir()
    shutil.copy(f"{RUN}/trust/services/notifier.key", key)
    key.chmod(0o644)
    with closed_port() as port:
        check_failures(doctor("gateway", f"--web.directory={empty}", "--redis.host=127.0.0.1", f"--redis.port={port}", f"--blob.directory={TMP}/missing",
                              f"--service.key={RUN}/trust/services/scheduler.key", "--mariadb.user=scheduler"),
                       pages="app.html", redis="", store="No such file", registry="as the key of scheduler", grants="INSERT on config_revisions")
        check_failures(doctor("notifier", f"--smtp.url=smtp://127.0.0.1:{port}", f"--service.key={key}", f"--blob.directory={empty}", "--mariadb.database=missing"),
                       mail="", registry="other users can access", store="missing or empty", mariadb="missing")
        check_failures(doctor("signer", f"--tsa.urls=http://127.0.0.1:{port}/", "--pkcs11.token=other", "--topics.pools=default,absent"),
                       timestamp=str(port), token="other", topics="absent")
    check(not os.path.exists(f"{TMP}/missing"), "the command created the artifact store")


def warns_about_a_policy_without_eligible_approvers():
    """The file is the manual's example. Ada owns its CI user."""
    example = re.search(r"```yaml\n(.*?)```", text_of(f"{ROOT}/docs/how-to/admin/organization.md"), re.S).group(1)
    example = example.replace("slug: acme", "slug: hello").replace("${CERTIFICATES}", "${COUNTERSIGN_CERTIFICATES}")
    for approver, expected in (("bob", False), ("ada", True)):
        path = Path(f"{TMP}/{approver}.yaml")
        path.write_text(example.replace("approvers: [bob]", f"approvers: [{approver}]"))
        p = cli("config", "diff", str(path), token=ENV["COUNTERSIGN_ADMIN_TOKEN"])
        check(("requests from 'ci' will fail" in p.stdout + p.stderr) == expected, p.stdout + p.stderr)


def doctor_tries_a_wrong_pin_once():
    """The key daemon service has its own user and its own copy of the HSM token."""
    keyd = KeyDaemon()
    shim = shutil.copy(f"{os.environ['COUNTERSIGN_BUILD']}/tests-bin/pkcs11_shim.so", TMP)
    logins = keyd.state / "calls.logins"
    flags = ["--doctor.timeout=100s", f"--pkcs11.module={shim}",
             f"--pkcs11.environment=SOFTHSM2_CONF={keyd.tokens}/softhsm2.conf CS_SHIM_MODULE={option('pkcs11.module')} CS_SHIM_COUNTER={keyd.state}/calls"]

    def keyd_doctor(*more, status=1, **user):
        return {c["name"]: c for c in parse(keyd.run(*flags, *more, "doctor", "--json", **user), status)}

    pin = keyd.pin.read_bytes()
    keyd.pin.write_text("wrong-pin")
    results = keyd_doctor(f"--keyd.state_directory={TMP}/missing")
    check(results["token"]["status"] == "skipped" and not logins.exists(), f"the PIN was tried although a rejection cannot be recorded: {results}")
    if IS_ROOT:
        check(keyd_doctor(status=0, uid=0)["token"]["status"] == "skipped" and not list(keyd.state.iterdir()), "root wrote into keyd's state directory")
    for _ in range(2):
        check_failures(keyd_doctor(), token="PIN")
        check(logins.stat().st_size == 1, f"{logins.stat().st_size} logins")
    keyd.pin.write_bytes(pin)
    resumed = keyd.run("resume", program="keys")
    check(resumed.returncode == 0, resumed.stderr)
    keyd.start()
    try:
        results = keyd_doctor(status=0)
    finally:
        keyd.stop()
    check({results[name]["status"] for name in ("token", "socket", "keyd_key", "keyd_state")} == {"ok"}, f"{results}")


def doctor_reports_servers_that_are_down():
    """These ports accept connections and never respond."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        port = silent.getsockname()[1]
        results = doctor("scheduler", f"--kafka.bootstrap=127.0.0.1:{port}", "--mariadb.socket=", "--mariadb.host=127.0.0.1", f"--mariadb.port={port}")
    check_failures(results, kafka=str(port), mariadb="")
    check({results[name]["status"] for name in ("topics", "acls", "schema", "grants")} == {"skipped"} and results["store"]["status"] == "ok", f"{results}")
    stack("down", "mariadb")
    try:
        check_failures(doctor("notifier"), mariadb="")
    finally:
        stack("up", "mariadb")
        for daemon in DAEMONS:
            wait_until(f"the {daemon} is ready", 120, lambda daemon=daemon: ready(daemon)[0] == 200)


@contextlib.contextmanager
def second_gateway(*flags):
    """Yields a function that waits until the gateway's /readyz has a status and contains a text."""
    with closed_port() as health, closed_port() as listen:
        addresses = [f"--health.listen=127.0.0.1:{health}", f"--listen=127.0.0.1:{listen}"]

    def wait_readyz(status, text):
        def matches():
            check(gateway.poll() is None, f"the gateway exited: {text_of(f'{TMP}/gateway.log')[-2000:]}")
            with contextlib.suppress(OSError):
                got, _, body = http("GET", f"http://127.0.0.1:{health}/readyz", token=None)
                return got == status and text in body.decode()
            return False
        wait_until(f"/readyz returns {status} with '{text}'", 120, matches)

    with open(f"{TMP}/gateway.log", "w") as log:
        gateway = subprocess.Popen([f"{BIN}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", *addresses, *flags], env=DAEMON_ENV, stdout=log, stderr=log)
    try:
        yield wait_readyz
    finally:
        gateway.terminate()
        gateway.wait(120)


def readiness_follows_pages_and_schema():
    pages = Path(f"{TMP}/pages")
    sql("UPDATE schema_version SET name='hidden' WHERE name='013_signed.sql'")
    restore = "UPDATE schema_version SET name='013_signed.sql' WHERE name='hidden'"
    try:
        with second_gateway(f"--web.directory={pages}") as wait_readyz:
            wait_readyz(503, "NOT pages")
            pages.symlink_to(f"{ROOT}/web/dist")
            wait_readyz(200, "NOT migrations: the database lacks 1 of")
            check_failures(doctor("gateway"), schema="013_signed.sql")
            sql(restore)
            wait_readyz(200, "ok migrations")
    finally:
        sql(restore)
    sql("CREATE OR REPLACE DATABASE no_schema; GRANT SELECT ON no_schema.* TO countersign_gateway")
    try:
        with second_gateway("--mariadb.database=no_schema") as wait_readyz:
            wait_readyz(503, "NOT schema")
    finally:
        sql("REVOKE SELECT ON no_schema.* FROM countersign_gateway; DROP DATABASE no_schema")


def doctor_finds_missing_acls():
    """On the installation with TLS and ACLs, the scheduler is given the notifier's certificate."""
    for daemon in DAEMONS:
        check(doctor(daemon, status=0)["acls"]["status"] == "ok", daemon)
    identity = [f"--{line.replace(': ', '=')}" for line in text_of(f"{RUN}/config/notifier.yaml").splitlines() if line.startswith(("kafka.certificate", "kafka.key"))]
    results = doctor("scheduler", *identity)
    check_failures(results, acls="WRITE on cs.events")
    denied = results["acls"]["message"]
    check("READ on cs.commands" in denied and "the group scheduler" in denied and "READ on cs.events" not in denied, denied)


if __name__ == "__main__":
    run_scenario(globals())
