#!/usr/bin/python3
"""Follows the Kubernetes tutorial on a real control plane without nodes. The API server validates every object, and the
real controllers create the pods in a restricted namespace. No container runs: the test reports each pod as successful.
SPDX-License-Identifier: Apache-2.0"""
import contextlib
import tempfile
import threading
from pathlib import Path

from common import check, step, wait_until
from control_plane import DEFINITIONS, ControlPlane, find_definitions
from rendering import OTHER_FEATURES, PRODUCTION, pods, render
from site_files import create_certificates
from tutorial import BLOCKS, Tutorial

APPS = "/apis/apps/v1/namespaces/countersign"
STRICT = ("--dry-run=server", "--validate=strict", "--warnings-as-errors")
NOT_RUN_HERE = {"build": "it installs packages on this machine", "push": "it needs a registry", "strimzi": "it needs Strimzi's operator",
                "doctor": "it needs a node", "link": "it needs a node", "sign": "it needs a node"}


def report_pods_as_successful(cluster, finished):
    """Replaces the kubelet's status reports, so that Helm's hooks and waits end."""
    while not finished.wait(0.5):
        with contextlib.suppress(OSError):  # A pod can be deleted in between.
            for name, pod in cluster.pods().items():
                if pod["status"]["phase"] == "Pending":
                    running = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": pod["metadata"]["creationTimestamp"]}]}
                    cluster.request("PATCH", f"/api/v1/namespaces/countersign/pods/{name}/status", {"status": running if pod["spec"]["restartPolicy"] == "Always" else {"phase": "Succeeded"}})


def validate_strictly(cluster, values, kinds):
    step("Validating the objects strictly")
    # "enforce" checks only pods. "warn" also checks the pod templates of Deployments and Jobs.
    cluster.kubectl("label", "namespace", "countersign", "pod-security.kubernetes.io/warn=restricted")
    shared_volume = {"artifacts": {"existingClaim": "artifacts"}, "config": {"common": {"blob.s3.url": None}}}
    for more in (PRODUCTION, OTHER_FEATURES, shared_volume):
        objects = [o for o in render(values, more) if o["kind"] in kinds or o["kind"] not in DEFINITIONS]
        # The API server accepts a pod only if its service account exists. The test pods are admitted later, by `helm test`.
        cluster.apply([o for o in objects if o["kind"] != "Pod"], *STRICT)
    signer = next(o for o in objects if o["kind"] == "StatefulSet" and "signer" in o["metadata"]["name"])
    keyd = pods([signer])["countersign-signer-default"]["spec"]["initContainers"][0]
    for field, message in (("allowPrivilegeEscalation", "PodSecurity"), ("misspelled", "unknown field")):
        keyd["securityContext"][field] = True
        try:
            cluster.apply([signer], *STRICT)
        except AssertionError as error:
            check(message in str(error), f"the negative control {field} failed for another reason: {error}")
        else:
            check(False, f"the API server accepted the negative control {field}")


def validate_strimzi_example(tutorial, kinds):
    if {"Kafka", "KafkaNodePool", "KafkaUser"} <= kinds:
        step("Validating strimzi.yaml")
        tutorial.cluster.kubectl("apply", "--namespace=kafka", f"--filename={tutorial.directory}/strimzi.yaml", *STRICT)
    else:
        print("SKIPPED strimzi.yaml: the directory COUNTERSIGN_TEST_CRDS lacks the definitions of Kafka, KafkaNodePool and KafkaUser")


def daemon_pods(cluster):
    """Returns the role and configuration checksum of each daemon's pod."""
    found = [pod["metadata"] for pod in cluster.pods().values() if pod["spec"]["restartPolicy"] == "Always"]
    return sorted((m["labels"]["countersign/role"], m["annotations"]["checksum/config"]) for m in found)


def upgrade_and_roll_back(tutorial, autoscaled):
    cluster = tutorial.cluster
    if autoscaled:  # KEDA's autoscaler would make the same call.
        cluster.request("PATCH", f"{APPS}/statefulsets/countersign-signer-default/scale", {"spec": {"replicas": 3}})
    roles = ["auditor", "gateway", "gateway", "notifier", "scheduler", "scheduler"] + ["signer-default"] * (3 if autoscaled else 1)
    wait_until(f"the pods are {roles}", 300, lambda: [role for role, _ in daemon_pods(cluster)] == roles)
    before = daemon_pods(cluster)

    def changed_roles():
        now = daemon_pods(cluster)
        return {role for role, _ in set(now) ^ set(before)} if len(now) == len(before) else None
    tutorial.edit("site-kubernetes.yaml", {"options": {"signer": {"concurrency": 8}, "gateway": {"limits.connections": 2000}}})
    tutorial.run("init", "secrets", "upgrade")
    wait_until("only the gateways and signers were replaced, and the pool kept its size", 300, lambda: changed_roles() == {"gateway", "signer-default"})
    tutorial.run("rollback")
    wait_until("all pods have their first configuration again", 300, lambda: daemon_pods(cluster) == before)


def main():
    definitions = find_definitions()
    with tempfile.TemporaryDirectory() as name, contextlib.ExitStack() as cleanup:
        directory = Path(name)
        step("Starting the control plane")
        cluster = ControlPlane(cleanup, directory / "cluster")
        cluster.install_definitions(definitions.values())
        finished = threading.Event()
        threading.Thread(target=report_pods_as_successful, args=(cluster, finished), daemon=True).start()
        cleanup.callback(finished.set)

        tutorial = Tutorial(directory / "home", cluster)
        create_certificates(directory / "tls")
        tutorial.prepare_site(directory / "tls")
        validate_strimzi_example(tutorial, set(definitions))
        tutorial.run("init", "namespace", "secrets")
        validate_strictly(cluster, tutorial.directory / "setup/kubernetes/values.yaml", set(definitions))
        tutorial.remove_features_without(definitions)
        tutorial.run("install")
        check(tutorial.run("test").count("Succeeded") == 5, "helm test did not run one pod for each role")
        not_run = dict(NOT_RUN_HERE)
        if "ScaledObject" in definitions:
            tutorial.run("pause", "resume")
        else:
            not_run |= dict.fromkeys(("pause", "resume"), "it needs KEDA's definitions")
        upgrade_and_roll_back(tutorial, "ScaledObject" in definitions)
        check(tutorial.done | set(not_run) == set(BLOCKS), f"no test runs these blocks of the tutorial: {set(BLOCKS) - tutorial.done - set(not_run)}")
        for block, reason in not_run.items():
            print(f"Not run: the tutorial's block '{block}', because {reason}")
    print("The chart installs, upgrades and rolls back on a real API server.")


if __name__ == "__main__":
    main()
