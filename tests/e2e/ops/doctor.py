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

from support.custom_signer import option, shim_flags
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
    expected = {"gateway": f"{shared}{database} redis pages accounts audit_log public_url readiness", "scheduler": shared + database,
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
                       pages="app.html", redis="", store="No such file", registry="role", grants="INSERT on config_revisions")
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
    pin, logins = Path(f"{TMP}/pin"), Path(f"{TMP}/calls.logins")
    pin.write_text("wrong-pin")
    flags = [*shim_flags(f"CS_SHIM_COUNTER={TMP}/calls"), f"--pkcs11.pin_file={pin}"]
    results = doctor("signer", *flags, f"--keyd.state_directory={TMP}/missing")
    check(results["token"]["status"] == "skipped" and not logins.exists(), f"the PIN was tried although a rejection cannot be recorded: {results}")
    for _ in range(2):
        check_failures(doctor("signer", *flags), token="PIN")
        check(logins.stat().st_size == 1, f"{logins.stat().st_size} logins")
    shutil.copyfile(option("pkcs11.pin_file"), pin)
    resumed = run("countersign-keys", "--config", f"{RUN}/config/signer.yaml", *flags, "resume")
    check(resumed.returncode == 0, resumed.stderr)
    check(doctor("signer", *flags, status=0)["token"]["status"] == "ok", "the corrected PIN was not tried")


def doctor_reports_servers_that_are_down():
    """These ports accept connections and never respond."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        port = silent.getsockname()[1]
        results = doctor("scheduler", f"--kafka.bootstrap=127.0.0.1:{port}", "--mariadb.socket=", "--mariadb.host=127.0.0.1", f"--mariadb.port={port}")
    check_failures(results, kafka=str(port), mariadb="")
    check({results[name]["status"] for name in ("topics", "acls", "schema", "grants")} == {"skipped"} and results["store"]["status"] == "ok", f"{results}")
    stack("stop", "mariadb")
    try:
        check_failures(doctor("notifier"), mariadb="")
    finally:
        stack("start", "mariadb")


def readiness_follows_pages_and_schema():
    pages = Path(f"{TMP}/pages")
    with closed_port() as health, closed_port() as listen:
        pass

    def wait_readyz(status, text):
        def matches():
            with contextlib.suppress(OSError):
                got, _, body = http("GET", f"http://127.0.0.1:{health}/readyz", token=None)
                return got == status and text in body.decode()
            return False
        wait_until(f"/readyz returns {status} with '{text}'", 120, matches)

    flags = [f"--health.listen=127.0.0.1:{health}", f"--listen=127.0.0.1:{listen}", f"--web.directory={pages}"]
    sql("UPDATE schema_version SET name='hidden' WHERE name='013_signed.sql'; RENAME TABLE requests TO hidden_requests")
    with open(f"{TMP}/gateway.log", "w") as log:
        gateway = subprocess.Popen([f"{BIN}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", *flags], env=DAEMON_ENV, stdout=log, stderr=log)
    try:
        try:
            wait_readyz(503, "NOT pages")
            pages.symlink_to(f"{ROOT}/web/dist")
            wait_readyz(503, "ok pages")
            wait_readyz(503, "NOT schema")
        finally:
            sql("RENAME TABLE hidden_requests TO requests")
        wait_readyz(200, "NOT migrations: the database lacks 1 of")
        check_failures(doctor("gateway", *flags), schema="013_signed.sql")
    finally:
        sql("UPDATE schema_version SET name='013_signed.sql' WHERE name='hidden'")
        try:
            wait_readyz(200, "ok migrations")
        finally:
            gateway.terminate()
            gateway.wait(120)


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
