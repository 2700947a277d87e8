#!/usr/bin/python3
"""Tests the Helm chart without a cluster, with the values and Secrets that `countersign setup init` writes.
SPDX-License-Identifier: Apache-2.0"""
import base64
import os
import re
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

import yaml
from common import BIN, ROOT, SKIPPED, run
from rendering import CHART, OTHER_FEATURES, PRODUCTION, containers, find, helm, helm_program, pods, render
from site_files import KAFKA_USERS, create_certificates, write_site_files


def run_setup(directory, name, change=lambda site: None):
    """Runs `setup init` on the example site file after `change` has edited it. Returns the values file and the Secrets."""
    site = yaml.safe_load((ROOT / "deploy/examples/site-kubernetes.yaml").read_text())
    change(site)
    (directory / f"{name}.yaml").write_text(yaml.safe_dump(site))
    run(BIN / "countersign", "setup", "init", f"{name}.yaml", "--directory", name, "--kubernetes", cwd=directory, env={"COUNTERSIGN_ROOT_PASSPHRASE": "a passphrase for this test"})
    return directory / name / "kubernetes/values.yaml", list(yaml.safe_load_all((directory / name / "kubernetes/secrets.yaml").read_text()))


def use_volume_and_two_pools(site):
    del site["artifacts"], site["kafka"]["certificate"], site["kafka"]["key"]
    site["pools"]["release"] = site["pools"]["default"] | {"pkcs11": dict(site["pools"]["default"]["pkcs11"])}


def mount_volumes(root, objects, pod, container):
    """Creates below `root` what the container would see of its volumes. Paths in the configuration files get that prefix."""
    volumes = {v["name"]: v for v in pod["spec"].get("volumes", [])}
    for mount in container.get("volumeMounts", []):
        directory = root / mount["mountPath"].lstrip("/")
        directory.mkdir(parents=True, exist_ok=True)
        volume = volumes.get(mount["name"], {})
        if "configMap" in volume:
            source = find(objects, "ConfigMap", volume["configMap"]["name"])
            files = {name: text.replace('"/etc/countersign/', f'"{root}/etc/countersign/').encode() for name, text in source.get("data", {}).items()}
            files |= {name: base64.b64decode(text) for name, text in source.get("binaryData", {}).items()}
        elif "secret" in volume and mount["mountPath"].startswith("/etc/countersign/"):
            files = {name: base64.b64decode(text) for name, text in find(objects, "Secret", volume["secret"]["secretName"])["data"].items()}
        else:
            continue
        for name, content in files.items():
            (directory / name).write_bytes(content)
            (directory / name).chmod(0o600)


class ChartTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        tls, strimzi = cls.directory / "tls", cls.directory / "strimzi"
        create_certificates(tls)
        write_site_files(cls.directory, tls)
        strimzi.mkdir()
        shutil.copy(tls / "ca.pem", strimzi / "cluster-ca.crt")
        for user in KAFKA_USERS:
            shutil.copy(tls / f"{user}.leaf.pem", strimzi / f"{user}.crt")
            shutil.copy(tls / f"{user}.key", strimzi / f"{user}.key")
        cls.values, secrets = run_setup(cls.directory, "s3")
        cls.production = render(cls.values, PRODUCTION) + secrets
        cls.other = render(cls.values, OTHER_FEATURES) + secrets
        values, secrets = run_setup(cls.directory, "volume", use_volume_and_two_pools)
        cls.two_pools = render(values, PRODUCTION, {"artifacts": {"existingClaim": "artifacts"}, "pools": {"release": {"replicas": 0, "autoscaling": {"enabled": False}}}}) + secrets

    def test_passes_strict_lint(self):
        done = helm("lint", self.values, PRODUCTION)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_has_the_version_of_the_programs(self):
        version = re.search(r"project\(countersign VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
        self.assertEqual(yaml.safe_load((CHART / "Chart.yaml").read_text())["appVersion"], version)

    def check_configuration(self, objects, pod, container):
        """Has the container's program load its configuration, and checks that the container can reach every path in it."""
        found = re.search(r"(countersign[\w-]*) (?:setup servers )?--config (\S+)", " ".join(container["command"]))
        if not found:
            return set()
        program, config = found.groups()
        root = Path(tempfile.mkdtemp(dir=self.directory))
        mount_volumes(root, objects, pod, container)
        arguments = ["setup", "servers", "--config", f"{root}{config}", "--print"] if program == "countersign" else ["--config", f"{root}{config}", "--print-config"]
        run(BIN / program, *arguments, env={e["name"]: e.get("value", "pod-0") for e in container.get("env", [])})
        writable = [m["mountPath"] for m in container["volumeMounts"] if not m.get("readOnly")]
        options = yaml.safe_load(Path(f"{root}{config}").read_text())
        if program != "countersign-keyd":  # It reads only the trust files of common.yaml.
            options = yaml.safe_load((root / "etc/countersign/common.yaml").read_text()) | options
        for name, value in options.items():
            if str(value).startswith(str(root)):
                self.assertTrue(os.path.exists(value), f"{container['name']}: {name} is not mounted: {value}")
            elif str(value).startswith("/var/"):
                self.assertTrue(any(Path(value).is_relative_to(path) for path in writable), f"{container['name']}: {name} is not writable: {value}")
        return {Path(config).stem}

    def test_programs_accept_their_configuration(self):
        for objects in (self.production, self.other, self.two_pools):
            checked = set()
            for name, pod in pods(objects).items():
                for container in containers(pod):
                    with self.subTest(pod=name, container=container["name"]):
                        checked |= self.check_configuration(objects, pod, container)
            rendered = {Path(name).stem for o in objects if o["kind"] == "ConfigMap" for name in o.get("data", {}) if name.endswith(".yaml")}
            self.assertEqual(checked | {"common"}, rendered)

    def test_only_the_key_daemon_mounts_the_pin(self):
        with_pin = {o["metadata"]["name"] for o in self.two_pools if o["kind"] == "Secret" and "pin" in o["data"]}
        readers = set()
        for name, pod in pods(self.two_pools).items():
            volumes = {v["name"] for v in pod["spec"].get("volumes", []) if v.get("secret", {}).get("secretName") in with_pin}
            readers |= {(name, c["name"], c["securityContext"]["runAsUser"]) for c in containers(pod) for m in c.get("volumeMounts", []) if m["name"] in volumes}
        self.assertEqual(readers, {("countersign-signer-default", "keyd", 10002), ("countersign-signer-release", "keyd", 10002)})

    def test_key_daemon_is_a_sidecar_without_the_workers_credentials(self):
        pod = pods(self.other)["countersign-signer-default"]
        (keyd,), (worker,) = pod["spec"]["initContainers"], pod["spec"]["containers"]
        self.assertEqual(keyd["restartPolicy"], "Always")
        shared = {m["name"] for m in keyd["volumeMounts"]} & {m["name"] for m in worker["volumeMounts"]}
        self.assertEqual(shared, {"config", "trust", "keyd-socket"})

    def test_services_select_only_their_daemons(self):
        for service in (o for o in self.two_pools if o["kind"] == "Service"):
            selected = [name for name, pod in pods(self.two_pools).items() if service["spec"]["selector"].items() <= pod["metadata"]["labels"].items()]
            self.assertEqual(selected, [service["metadata"]["name"]])

    def test_each_pool_is_scaled_by_keda_or_by_hand(self):
        self.assertEqual([o["metadata"]["name"] for o in self.two_pools if o["kind"] == "ScaledObject"], ["countersign-signer-default"])
        self.assertEqual(find(self.two_pools, "ScaledObject", "countersign-signer-default")["spec"]["maxReplicaCount"], 12)
        self.assertNotIn("replicas", find(self.two_pools, "StatefulSet", "countersign-signer-default")["spec"])
        self.assertEqual(find(self.two_pools, "StatefulSet", "countersign-signer-release")["spec"]["replicas"], 0)

    def test_rules_are_those_of_the_alerts_file(self):
        self.assertEqual(find(self.production, "PrometheusRule", "countersign-alerts")["spec"], yaml.safe_load((ROOT / "deploy/prometheus/alerts.yml").read_text()))

    def test_rejects_wrong_values(self):
        for values, message in (
            ({"gateway": {"replica": 3}}, "replica"),
            ({"config": {"gateway": {"mariadb.password": "secret"}}}, "mariadb.password"),
            ({"config": {"gateway": {"listen": "0.0.0.0:80"}}}, "config.gateway sets listen"),
            ({"config": {"common": {"blob.s3.url": None}}}, "no artifact store"),
            ({"artifacts": {"existingClaim": "artifacts"}}, "remove one of them"),
            ({"pools": {"default": {"autoscaling": {"maxReplicas": 13}}}}, "only 12 partitions"),
            ({"pools": {"default": {"autoscaling": {"minReplicas": 0}}}}, "minReplicas"),
            ({"pools": {"extra": {"partitions": 4, "signer": {}, "keyd": {}}}}, "missing from topics.pools"),
            ({"keda": {"prometheusUrl": ""}}, "requires keda.prometheusUrl"),
            ({"networkPolicy": {"egress": {"signer": []}}}, "unknown role signer"),
        ):
            with self.subTest(values=values):
                done = helm("template", self.values, PRODUCTION, values)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(message, done.stderr)


if __name__ == "__main__":
    try:
        helm_program()
    except AssertionError as error:
        print(f"{error}\nHelm is not available; install Helm or micromamba")
        sys.exit(SKIPPED)
    unittest.main()
