"""Fault scenario: runs two gateways, two schedulers and one to eight signers on hosts that share no files, with the
artifacts in S3. Run it with tests/faults/run.
SPDX-License-Identifier: Apache-2.0"""

import collections
import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

from installation import DAEMONS, ENV, ROOT, RUN, STACK, end, wait_until
from links import port
from private_hosts import NETWORK, Balancer, Host, create_network
from scenarios import Failed, attempt, carried
from world import cli, sql, submit, unique_pe, wait_final

sys.path.insert(0, f"{ROOT}/tests/harness")
from minio_server import Minio

MOST_SIGNERS = 8
S3_PORT = 9000  # not an ephemeral port, which a client could take while the server is stopped
PATIENCE_S = 300


def read_options(daemon):
    lines = Path(f"{RUN}/config/{daemon}.yaml").read_text().splitlines()
    return dict(line.split(": ", 1) for line in lines if not line.startswith("#"))


def admit_other_hosts():
    """The development servers accept only clients on their own machine."""
    for daemon in ("gateway", "scheduler", "notifier"):
        account = f"{daemon}@'{NETWORK}.%'"
        sql(f"CREATE USER {account}; GRANT countersign_{daemon} TO {account}; SET DEFAULT ROLE countersign_{daemon} FOR {account}")
    subprocess.run(["redis-cli", "-p", str(port("redis")), "CONFIG", "SET", "protected-mode", "no"], check=True, capture_output=True)


class Cluster:
    """Moves the daemons of a new installation to separate hosts. The servers and the clients stay where they are."""

    def __init__(self, s3, cleanup):
        self.s3, self.cleanup = s3, cleanup
        self.server_ports = [s3.port, *(port(server) for server in ("kafka", "mariadb", "redis", "tsa", "smtp", "log"))]
        self.hosts, self.signers = [], []
        for daemon in DAEMONS:
            end(daemon)
        create_network()
        admit_other_hosts()
        self.fronts = [self.add_host(f"front-{number}") for number in (1, 2)]
        self.back = self.add_host("back")
        shutil.move(f"{RUN}/log", self.back.path(f"{RUN}/log"))
        self.balancer = cleanup.enter_context(contextlib.closing(Balancer(port("gateway"), self.fronts)))
        cleanup.enter_context(contextlib.closing(Balancer(port("log"), [self.back])))
        for host in self.fronts:
            self.start(host, "gateway")
            self.start(host, "scheduler")
        self.start(self.back, "notifier")
        self.start(self.back, "auditor")
        self.scale(1)
        for host in self.hosts:
            host.wait_until_ready()

    def add_host(self, name):
        self.hosts.append(self.cleanup.enter_context(contextlib.closing(Host(name, self.server_ports))))
        return self.hosts[-1]

    def start(self, host, daemon):
        """Gives the host only the files that the daemon's options name."""
        options = {name: value for name, value in read_options(daemon).items() if not name.startswith(("blob.", "auditor.use_counter"))}
        options |= self.s3.options()
        for value in options.values():
            if value.startswith(f"{RUN}/") and os.path.exists(value) and not host.path(value).exists():
                host.install(value)
        if daemon in ("gateway", "signer"):
            options["blob.spool"] = f"{RUN}/spool"
            host.path(f"{RUN}/spool").mkdir(exist_ok=True)
        options |= {
            "gateway": {"listen": f"{host.address}:{port('gateway')}", "tls.allow_plain": "true"},
            "auditor": {"log.listen": f"{host.address}:{port('log')}"},
            "signer": {"keyd.processes": "1"},
        }.get(daemon, {})
        host.start(daemon, options)

    def add_signer(self):
        """Each signer has its own copy of the HSM token, and its own record of the token's signing operations."""
        host = self.add_host(f"signer-{len(self.hosts) - 2}")
        host.install(STACK["SOFTHSM2_CONF"])
        host.install(re.search(r"tokendir *= *(.*)", Path(STACK["SOFTHSM2_CONF"]).read_text()).group(1))
        host.path(f"{RUN}/faults/uses.jsonl").touch()
        self.start(host, "signer")
        self.signers.append(host)

    def scale(self, count):
        while len(self.signers) < count:
            self.add_signer()
        while len(self.signers) > count:
            host = self.signers.pop(0)
            if (status := host.stop_daemons()["signer"]) != 0:
                raise Failed(f"the signer on {host.name} exited with {status}")
        for host in self.signers:
            host.wait_until_ready()

    def key_uses(self, host):
        path = host.path(f"{RUN}/faults/uses.jsonl")
        return [line for line in path.read_text().splitlines(keepends=True) if line.endswith("\n")] if path.exists() else []

    def restart_exited_daemons(self, host):
        """Does what a service manager does. A scheduler exits when it finds that another one has its partitions."""
        for daemon in [name for name, process in host.daemons.items() if process.poll() is not None]:
            self.start(host, daemon)

    def collect_evidence(self):
        """Puts the hosts' signing operations and a copy of the bucket where the invariant checker reads them."""
        Path(f"{RUN}/faults/uses.jsonl").write_text("".join(line for host in self.hosts for line in self.key_uses(host)))
        shutil.rmtree(f"{RUN}/blobs")  # the file store of the first start, which no host has used
        for key in self.s3.keys(prefix=""):
            path = Path(f"{RUN}/blobs/{key}")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(self.s3.get(key))


# --- What happens to the cluster ----------------------------------------------------------------------------------------


def complete_a_request():
    """Returns the seconds that a new request takes. The deadline is generous, because all hosts share one machine."""
    began = time.monotonic()
    request = wait_until("a submission", PATIENCE_S, lambda: attempt(lambda: submit(unique_pe())))
    status = wait_until(f"the end of {request}", PATIENCE_S, lambda: attempt(lambda: wait_final(request, 10)))
    if status["status"] != "Completed":
        raise Failed(f"{request} is {status['status']}: {status.get('failure')}")
    return time.monotonic() - began


def wait_for_signers(cluster, count):
    """Waits until that many signers have used a key since the call."""
    before = {host: len(cluster.key_uses(host)) for host in cluster.signers}
    wait_until(f"{count} signers use a key", PATIENCE_S, lambda: sum(len(cluster.key_uses(host)) > n for host, n in before.items()) >= count)


def assert_no_second_use(cluster):
    uses = collections.Counter(json.loads(line)["data"] for host in cluster.hosts for line in cluster.key_uses(host))
    if repeated := [data for data, count in uses.items() if count > 1]:
        raise Failed(f"the key signed {len(repeated)} of {len(uses)} digests twice, such as {repeated[0]}")


def scale(cluster, count, busy):
    cluster.scale(count)
    wait_for_signers(cluster, busy)
    assert_no_second_use(cluster)


def add_partitions(cluster):
    """Before, only four of the eight signers can have jobs."""
    command = [f"{ENV['COUNTERSIGN_BIN']}/countersign-topics", f"--kafka.bootstrap={ENV['COUNTERSIGN_KAFKA']}", "--topics.development=true"]
    subprocess.run([*command, f"--topics.job_partitions={MOST_SIGNERS}", "apply"], check=True, stdout=subprocess.DEVNULL, timeout=120)
    wait_for_signers(cluster, MOST_SIGNERS)
    assert_no_second_use(cluster)


def publish_registry(cluster):
    """No host can see the trust directory, and signers that start later get the old registry file."""
    old = Path(f"{RUN}/trust/registry.bin").read_bytes()
    cli("trust", "add", "--role", "signer", "--pool", "elsewhere", "--key", f"{RUN}/faults/elsewhere.key")
    version = json.loads(cli("trust", "publish", "--json").stdout)["version"]
    Path(f"{RUN}/trust/registry.bin").write_bytes(old)
    for host in cluster.hosts:
        for daemon in host.daemons:
            wait_until(f"the {daemon} on {host.name} has version {version}", 60, lambda h=host, d=daemon: f"\ncs_trust_registry_version {version}\n" in h.get(d, "/metrics"))


def cut_off(cluster, host, seconds):
    """The other hosts must complete a request while this one is disconnected."""
    began = time.monotonic()
    host.set_connected(False)
    try:
        complete_a_request()
        wait_until("the end of the outage", seconds + 5, lambda: time.monotonic() > began + seconds)
    finally:
        host.set_connected(True)

    def is_back():
        cluster.restart_exited_daemons(host)
        return all(host.get(daemon, "/readyz") for daemon in host.daemons)

    wait_until(f"{host.name} is ready again", 120, is_back)


def stop_s3(cluster, seconds):
    began = time.monotonic()
    cluster.s3.stop()
    try:
        wait_until("the end of the outage", seconds + 5, lambda: time.monotonic() > began + seconds)
    finally:
        cluster.s3.start()


def assert_all_completed(cluster):
    """The invariant checker accepts any final state, but no fault of this scenario may fail a request."""
    calls = [json.loads(line) for path in Path(f"{RUN}/faults").glob("history*.jsonl") for line in path.read_text().splitlines()]
    if failed := {call["request"] for call in calls if call["status"] == "Failed"}:
        raise Failed(f"{len(failed)} requests failed, such as {min(failed)}")
    if not all(cluster.balancer.connections.values()):
        raise Failed(f"a gateway had no clients: {cluster.balancer.connections}")
    return 0, 0.0


def several_hosts(context):
    outage_s = 60 if context.full else 20
    with contextlib.ExitStack() as cleanup:
        cluster = Cluster(cleanup.enter_context(Minio(f"{RUN}/s3", port=S3_PORT)), cleanup)

        def step(name, action, *arguments):
            def inject():
                began = time.monotonic()
                action(cluster, *arguments)
                took = complete_a_request()
                return carried(load, began), took

            context.run(name, inject)

        with context.load(build=2, hash=1, approved=1, patience=PATIENCE_S) as load:
            step("1 -> 4 signers", scale, 4, 4)
            step("trust publish", publish_registry)
            step("4 -> 8 signers", scale, MOST_SIGNERS, 4)
            step("4 -> 8 job partitions", add_partitions)
            step("8 -> 3 signers", scale, 3, 3)
            step("a signer's host is cut off", cut_off, cluster.signers[0], outage_s)
            step("a gateway's and scheduler's host is cut off", cut_off, cluster.fronts[0], outage_s)
            step("S3 stops for a minute", stop_s3, 60)
            step("3 -> 1 signers", Cluster.scale, 1)
        context.run("no request failed", lambda: assert_all_completed(cluster))
        cluster.collect_evidence()
        context.judge("all")
