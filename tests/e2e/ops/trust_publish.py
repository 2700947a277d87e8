#!/usr/bin/env python3
"""Tests `countersign trust publish`. Each scenario changes a copy of the trust directory, so that the daemons' own
registry file stays behind. Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""

import contextlib
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from world import ENV, ORG, ROOT, RUN, TMP, check, cli, events, extra_gateway, http, multipart, run_scenario, start, stop, submit, unique_pe, wait_final, wait_until

DAEMONS = ("gateway", "scheduler", "signer", "notifier", "auditor")
TRUST = f"{TMP}/trust"
REGISTRY = Path(f"{RUN}/trust/registry.bin")


@contextlib.contextmanager
def copied_trust_directory():
    """Afterward the installation's file gets the newest version, because later scenarios change that file."""
    shutil.copytree(f"{RUN}/trust", TRUST)
    try:
        yield
    finally:
        shutil.copy(f"{TRUST}/registry.bin", f"{REGISTRY}.new")
        os.rename(f"{REGISTRY}.new", REGISTRY)


def publish(*options, directory=TRUST, code=0):
    return cli("trust", "publish", "--directory", directory, "--wait", "60", *options, code=code)


def version_in(directory):
    return int(json.loads(cli("trust", "show", "--directory", directory, "--json").stdout)["version"])


def version_of(daemon):
    port = re.search(rf"^health_{daemon}=(\d+)$", Path(f"{RUN}/stack/ports").read_text(), re.M).group(1)
    metrics = http("GET", f"http://127.0.0.1:{port}/metrics", token=None)[2].decode()
    return int(re.search(r"^cs_trust_registry_version (\d+)$", metrics, re.M).group(1))


def wait_for_version(version):
    for daemon in DAEMONS:
        wait_until(f"the {daemon} has version {version}", 60, lambda d=daemon: version_of(d) == version)


def submit_to(gateway):
    body, headers = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")], [("Artifact", "hello.exe", unique_pe())])
    status, _, response = http("POST", f"http://127.0.0.1:{gateway.port}/Api/v1/{ORG}/SigningRequests", body, headers)
    check(status == 201, f"submit: {status} {response!r}")
    return json.loads(response)["signingRequestId"]


def assert_rejected(directory, text):
    before = len(events("cs.config"))
    result = publish(directory=directory, code=None)
    check(result.returncode != 0 and text in result.stderr, f"{directory}: exit {result.returncode}: {result.stderr}")
    check(len(events("cs.config")) == before, "a rejected registry reached cs.config")


def publishes_a_registry_to_every_daemon():
    """A gateway whose key only the published registry lists starts with the old file, and its request is signed."""
    operator = Path(f"{TMP}/operator.yaml")
    operator.write_text(f"kafka.bootstrap: {ENV['COUNTERSIGN_KAFKA']}\nmariadb.user: root\ntopics.job_partitions: 12\n")
    with copied_trust_directory():
        shutil.copytree(TRUST, f"{TMP}/fork")
        cli("trust", "add", "--directory", TRUST, "--role", "gateway", "--key", f"{TMP}/gateway.key")
        version = version_in(TRUST)
        output = publish("--config", str(operator)).stdout
        check(f"Published trust registry version {version}" in output and "A gateway has loaded it" in output, output)
        wait_for_version(version)
        with extra_gateway(f"service.key: {TMP}/gateway.key") as gateway:
            request = submit_to(gateway)
            wait_final(request, expect="Completed")
        check(f"keyd event=trust.changed version={version} from=worker" in Path(f"{RUN}/logs/signer.log").read_text(), "keyd did not log the new version")
        again = json.loads(publish("--json").stdout)
        check(again == {"environment": "quickstart", "version": version, "alreadyPublished": True, "recordedByGateway": True}, f"{again}")

        assert_rejected(f"{TMP}/fork", f"version {version} is already published")
        cli("trust", "add", "--directory", f"{TMP}/fork", "--role", "gateway", "--key", f"{TMP}/fork.key")
        assert_rejected(f"{TMP}/fork", "a different trust registry")
        cli("trust", "init", "--directory", f"{TMP}/other", "--environment", "quickstart", "--plain-root-key")
        assert_rejected(f"{TMP}/other", "another root key")
        wait_until("audit verify passes", 90, lambda: cli("audit", "verify", "--request", request, code=None).returncode == 0)


def starts_every_daemon_with_an_old_registry_file():
    """Every service key is rotated and published while all daemons are stopped. Their registry file lists none of the
    new keys."""
    with copied_trust_directory():
        for role in (*DAEMONS, "keyd"):
            cli("trust", "rotate", role, "--directory", TRUST)
        version = version_in(TRUST)
        for daemon in DAEMONS:
            stop(daemon)
        try:
            result = cli("trust", "publish", "--directory", TRUST, "--wait", "0")
            check("no gateway has recorded this version" in result.stderr, result.stderr)
            for name in ("log.vkey", *(f"services/{key}" for key in os.listdir(f"{TRUST}/services"))):
                shutil.copy(f"{TRUST}/{name}", f"{RUN}/trust/{name}")
        finally:
            for daemon in DAEMONS:
                start(daemon)
        wait_for_version(version)
        wait_final(submit(unique_pe()), expect="Completed")
        wait_until("a gateway records the registry", 60, lambda: json.loads(publish("--json").stdout)["recordedByGateway"])
        for daemon in DAEMONS:  # now MariaDB and the audit log demand the new version, too
            stop(daemon)
            start(daemon)
        wait_for_version(version)
        request = submit(unique_pe())
        wait_final(request, expect="Completed")
        wait_until("its receipt", 60, lambda: cli("receipt", request, "-o", f"{TMP}/receipt.json", code=None).returncode == 0)
        wait_until("audit verify passes", 90, lambda: cli("audit", "verify", code=None).returncode == 0)
        cli("audit", "show", request)


def publishes_only_with_the_operators_kafka_certificate():
    """The client "repair" may not read cs.config, like the operator of an earlier release. "auditor-reader" may not write it."""

    def publish_as(client, code=None):
        return publish("--kafka-certificate", f"{RUN}/stack/tls/{client}.pem", "--kafka-key", f"{RUN}/stack/tls/{client}.key", code=code)

    subprocess.run([f"{ROOT}/deploy/dev/certificates", f"{RUN}/stack/tls", "client", "repair"], check=True, capture_output=True)
    with copied_trust_directory():
        cli("trust", "add", "--directory", TRUST, "--role", "gateway", "--key", f"{TMP}/gateway.key")
        for client, advice in (("repair", "acl apply"), ("auditor-reader", "acl check")):
            result = publish_as(client)
            check(result.returncode != 0 and advice in result.stderr, f"{client}: exit {result.returncode}: {result.stderr}")
        check("Published" in publish_as("operator", code=0).stdout, "the operator could not publish")
        wait_for_version(version_in(TRUST))


if __name__ == "__main__":
    run_scenario(globals())
