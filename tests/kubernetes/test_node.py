#!/usr/bin/python3
"""Follows the Kubernetes tutorial on a real kubelet under QEMU, until a signer pod has signed a file.

    tests/kubernetes/test_node.py IMAGE       IMAGE is the archive that deploy/container/build wrote

The test needs root. It keeps its logs in .run/kubernetes-node.
SPDX-License-Identifier: Apache-2.0"""
import contextlib
import ctypes
import http.cookiejar
import json
import os
import shutil
import ssl
import subprocess
import sys
import urllib.error
import urllib.request
from pathlib import Path

import network
import servers
from common import HERE, ROOT, check, run, step, tool_directory, wait_until
from control_plane import ControlPlane, find_definitions
from node import Node
from site_files import create_certificates
from tutorial import Tutorial

WORK = ROOT / ".run/kubernetes-node"
CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000
URL = "https://sign.example.com"
SIGNER, AUDITOR = "countersign-signer-default-0", "countersign-auditor-0"
SAMPLE = "/usr/lib/systemd/boot/efi/systemd-bootx64.efi"
PE_CONFIGURATION = '<artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1"><pe-file><authenticode-sign/></pe-file></artifact-configuration>'


class Browser:
    """Calls the API with a session, as the web application does."""

    def __init__(self, ca_file):
        self.csrf_token = ""
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()),
                                                  urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=ca_file)))

    def call(self, path, body=None):
        request = urllib.request.Request(f"{URL}/Api/v1/{path}", body and json.dumps(body).encode(), {"Content-Type": "application/json", "X-CSRF-Token": self.csrf_token})
        try:
            with self.opener.open(request, timeout=300) as response:
                result = json.load(response)
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{path} returned {error.code}: {error.read()}") from None
        self.csrf_token = result.get("csrfToken", self.csrf_token)
        return result


def add_hsm(node, site):
    """Puts SoftHSM and a token on a volume. It replaces the image with the vendor's library and the network HSM."""
    volume, pin = node.add_volume("hsm", "ReadWriteOnce", "hsm"), (site / "hsm.pin").read_text().strip()
    (volume / "tokens").mkdir()
    shutil.copy("/usr/lib/softhsm/libsofthsm2.so", volume / "libhsm.so")
    config = volume / "softhsm2.conf"
    config.write_text(f"directories.tokendir = {volume}/tokens\n")
    run("softhsm2-util", "--init-token", "--free", "--label", "countersign", "--so-pin", pin, "--pin", pin, env=dict(os.environ, SOFTHSM2_CONF=str(config)))
    config.write_text("directories.tokendir = /usr/lib/hsm/tokens\n")
    run("chown", "-R", "10002:10001", volume)


def adapt_to_test_servers(tutorial, ca_file):
    """Makes the edits that a reader would make for these servers and for one small node."""
    ca, small = {"file": str(ca_file)}, {"resources": {"requests": {"cpu": "50m"}}}
    tutorial.edit("site-kubernetes.yaml", {
        "timestamps": {"urls": [f"https://tsa.example.com:{servers.PORTS['tsa']}"]},
        "kafka": {"single_broker": True},
        "mail": {"ca_file": str(ca_file)},
        "artifacts": {"s3": {"url": f"https://s3.example.com:{servers.S3_PORT}", "path_style": True, "ca_file": str(ca_file)}},
        "options": {"common": {"kafka.session_timeout": "60s", "kafka.message_timeout": "60s", "doctor.timeout": "10m"},
                    "gateway": {"redis.timeout": "5s"}, "signer": {"tsa.tls_ca_file": ca, "tsa.intervals": "", "tsa.timeout": "60s"},
                    "keyd": {"pkcs11.environment": "SOFTHSM2_CONF=/usr/lib/hsm/softhsm2.conf"}}})
    tutorial.edit("production.yaml", {
        "podDefaults": small, "gateway": {"replicas": 1}, "scheduler": {"replicas": 1},
        "signerDefaults": {**small, "extraVolumes": [{"name": "hsm", "persistentVolumeClaim": {"claimName": "hsm"}}],
                           "keydContainer": {"extraVolumeMounts": [{"name": "hsm", "mountPath": "/usr/lib/hsm"}]}}})


def create_organization(link, ca_file, certificate_file):
    """Makes the calls behind the tutorial's steps in the browser. Returns the variables for the command line."""
    browser, password = Browser(ca_file), "a long password for this test"
    browser.call("Signup", {"token": link.split("#")[1], "organizationName": "Acme", "organizationSlug": "acme", "name": "Ada", "slug": "ada", "email": "ada@example.com", "password": password})

    def sign_in():
        with contextlib.suppress(AssertionError):  # The new account takes effect when the gateway has read it from Kafka.
            return browser.call("Sessions", {"address": "ada@example.com", "password": password})
    organization = wait_until("the administrator can sign in", 300, sign_in)["organizationId"]
    key_id = browser.call(f"{organization}/Keys", {"label": "test", "type": "ec-p256", "selfSigned": True})["keyId"]
    key = wait_until("the signer has generated the key", 600, lambda: (key := browser.call(f"{organization}/Keys/{key_id}"))["state"] != "asked" and key)
    check(key["state"] == "made", f"the key was not generated: {key}")
    certificate_file.write_text(key["certificate"])
    browser.call(f"{organization}/Certificates", {"slug": "test", "name": "Test", "key": key["label"], "chain": key["certificate"], "purpose": "test"})
    user = browser.call(f"{organization}/Users", {"slug": "builds", "name": "Builds", "isCi": True, "responsible": "ada"})["userId"]
    browser.call(f"{organization}/Projects", {"slug": "viewer", "name": "Viewer"})
    browser.call(f"{organization}/ArtifactConfigurations", {"project": "viewer", "slug": "default", "name": "Viewer", "xml": PE_CONFIGURATION, "default": True})
    browser.call(f"{organization}/SigningPolicies", {"project": "viewer", "slug": "test-signing", "name": "Test signing", "certificate": "test", "quorum": 0, "submitters": ["builds"]})
    token = browser.call(f"{organization}/Tokens", {"name": "builds", "userId": user})["token"]
    return {"COUNTERSIGN_URL": URL, "COUNTERSIGN_ORGANIZATION_ID": organization, "COUNTERSIGN_TOKEN": token, "COUNTERSIGN_TLS_CA_FILE": str(ca_file)}


def sign_a_file(tutorial, stack):
    link = tutorial.run("link").strip()
    step("Creating the organization, a key and a project")
    variables = create_organization(link, stack / "tls/ca.pem", WORK / "certificate.pem")
    shutil.copy(SAMPLE, tutorial.directory / "viewer.exe")
    tutorial.run("sign", **variables)
    report = run("osslsigncode", "verify", "-CAfile", WORK / "certificate.pem", "-TSA-CAfile", stack / "tsa/ca.pem", "-in", tutorial.directory / "viewer.signed.exe")
    check("Timestamp Server Signature verification: ok" in report, report)
    step("osslsigncode verified the signed file")


def check_key_daemon_is_separate(cluster):
    step("Checking the key daemon's user, its PIN and its shutdown")
    script = "id -u; if [ -r /etc/countersign/secrets/keyd-default/pin ]; then echo PIN; fi"
    seen = {name: cluster.kubectl("exec", SIGNER, "--container", name, "--", "sh", "-c", script).split() for name in ("signer", "keyd")}
    check(seen == {"signer": ["10001"], "keyd": ["10002", "PIN"]}, f"the containers report {seen}")
    # The finalizer keeps the pod's final status readable.
    path = f"/api/v1/namespaces/countersign/pods/{SIGNER}"
    cluster.request("PATCH", path, {"metadata": {"finalizers": ["example.com/test"]}})
    cluster.request("DELETE", path)
    status = wait_until("the signer pod has stopped", 600, lambda: (status := cluster.get(path)["status"])["phase"] != "Running" and status)
    worker, keyd = (status[field][0]["state"]["terminated"] for field in ("containerStatuses", "initContainerStatuses"))
    check(worker["exitCode"] == keyd["exitCode"] == 0 and worker["finishedAt"] <= keyd["finishedAt"], f"the worker ended with {worker}, and the key daemon with {keyd}")
    cluster.request("PATCH", path, {"metadata": {"finalizers": None}})


def check_auditor_rebuilds_its_log(cluster):
    step("Replacing the auditor's volume")
    cluster.kubectl("delete", f"persistentvolumeclaim/state-{AUDITOR}", f"pod/{AUDITOR}", "--timeout=10m")
    wait_until("the new auditor is ready", 900, lambda: any(s["ready"] for s in cluster.pods().get(AUDITOR, {}).get("status", {}).get("containerStatuses", [])))
    output = cluster.kubectl("logs", AUDITOR, "--container", "rebuild")
    check("the entries match a checkpoint" in output and " 0 missing" in output, output)


def check_purge_runs(cluster):
    step("Running the purge CronJob")
    cluster.kubectl("create", "job", "purge", "--from=cronjob/countersign-purge")
    cluster.kubectl("wait", "--for=condition=Complete", "--timeout=10m", "job/purge")


def save_pod_logs(cluster):
    kubectl = [cluster.programs / "kubectl", "--kubeconfig", cluster.kubeconfig, "--cache-dir", WORK / "cluster/cache", "--namespace=countersign", "--request-timeout=60s"]
    with open(WORK / "pods.log", "w") as log:
        for arguments in (["get", "pods,events"], *(["logs", pod, "--all-containers", "--prefix", "--ignore-errors"] for pod in cluster.pods())):
            subprocess.run([*kubectl, *arguments], stdout=log, stderr=log)


def install(cleanup, image, downloads):
    """Starts the servers and the node, and follows the tutorial until the chart is installed."""
    stack = WORK / "stack"
    network.create_network(WORK)
    names = network.NameServer()
    step("Starting the control plane and the servers")
    names.cluster = cluster = ControlPlane(cleanup, WORK / "cluster", network.HOST)
    cluster.install_definitions(downloads["definitions"].values())
    tutorial = Tutorial(WORK / "home", cluster)
    create_certificates(stack / "tls", *servers.SERVERS)
    tutorial.prepare_site(stack / "tls")
    servers.start_stack(cleanup, stack, tutorial.directory)
    servers.start_s3(cleanup, downloads["minio"], stack, tutorial.directory)
    servers.start_ingress(cleanup, stack)
    adapt_to_test_servers(tutorial, stack / "tls/ca.pem")
    tutorial.remove_features_without(downloads["definitions"])
    tutorial.run("init", "namespace", "secrets")

    step("Booting the node")
    node = Node(WORK / "node", downloads["root"], cluster)
    node.import_image(image, *tutorial.image_names())
    add_hsm(node, tutorial.directory)
    for name, mode in (("keyd", "ReadWriteOnce"), ("log-1", "ReadWriteOncePod"), ("log-2", "ReadWriteOncePod")):
        node.add_volume(name, mode)
    cluster.apply([{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "hsm"},
                    "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": "hsm", "resources": {"requests": {"storage": "1Gi"}}}}])
    node.boot(cleanup)
    cleanup.callback(save_pod_logs, cluster)
    tutorial.run("install")
    return tutorial


def enter_private_namespaces():
    """Moves this process into new network and mount namespaces. It must not have threads yet."""
    check(ctypes.CDLL(None).unshare(CLONE_NEWNET | CLONE_NEWNS) == 0, "cannot create namespaces; run this test as root")
    run("mount", "--make-rprivate", "/")


def main():
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    check(os.geteuid() == 0, "this test needs root")
    # The private network has no way out, so all downloads come first.
    downloads = {"definitions": find_definitions(), "root": run(HERE / "node-root").strip(), "minio": run(ROOT / "tests/tools/minio").strip()}
    for tool in ("helm", "kubernetes"):
        tool_directory(tool)
    run(ROOT / "deploy/dev/stack", "fetch", ROOT / ".run/fetched")
    enter_private_namespaces()
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(mode=0o700)
    step(f"The logs are in {WORK}")
    with contextlib.ExitStack() as cleanup:
        tutorial = install(cleanup, Path(sys.argv[1]).resolve(), downloads)
        sign_a_file(tutorial, WORK / "stack")
        tutorial.run("test", "doctor")
        check_purge_runs(tutorial.cluster)
        check_auditor_rebuilds_its_log(tutorial.cluster)
        check_key_daemon_is_separate(tutorial.cluster)
    shutil.rmtree(WORK / "node")
    print("The chart runs on a real kubelet, and its signer pod signed a file.")


if __name__ == "__main__":
    main()
