"""Runs a private Kubernetes control plane, and installs the custom resource definitions that the chart needs.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import secrets
import ssl
import subprocess
import urllib.request
from pathlib import Path

import yaml
from common import free_port, run, start, tool_directory, wait_until

# The Go modules that publish each definition. A file in the directory COUNTERSIGN_TEST_CRDS is used first.
PROMETHEUS_OPERATOR = "github.com/prometheus-operator/prometheus-operator@v0.85.0"
DEFINITIONS = {
    "ScaledObject": ("github.com/kedacore/keda/v2@v2.17.2", "config/crd/bases/keda.sh_scaledobjects.yaml"),
    "PodMonitor": (PROMETHEUS_OPERATOR, "example/prometheus-operator-crd/monitoring.coreos.com_podmonitors.yaml"),
    "PrometheusRule": (PROMETHEUS_OPERATOR, "example/prometheus-operator-crd/monitoring.coreos.com_prometheusrules.yaml"),
    "HTTPRoute": ("sigs.k8s.io/gateway-api@v1.3.0", "config/crd/standard/gateway.networking.k8s.io_httproutes.yaml"),
}


def find_definitions():
    """Returns the files of the available custom resource definitions by kind, and prints the kinds that are missing."""
    found = {}
    if directory := os.environ.get("COUNTERSIGN_TEST_CRDS"):
        found = {yaml.load(path.read_text(), yaml.CSafeLoader)["spec"]["names"]["kind"]: path for path in Path(directory).glob("*.yaml")}
    for kind, (module, path) in DEFINITIONS.items():
        if kind in found:
            continue
        done = subprocess.run(["go", "mod", "download", "-json", module], cwd="/", capture_output=True, text=True)
        if done.returncode == 0:
            found[kind] = Path(json.loads(done.stdout)["Dir"]) / path
        else:
            print(f"SKIPPED {kind}: Go cannot download {module}; put its definition into the directory COUNTERSIGN_TEST_CRDS", flush=True)
    return found


class ControlPlane:
    """etcd, the API server and the controller manager. With `address`, a node can join there, and a scheduler runs too."""

    def __init__(self, cleanup, directory, address=None):
        self.programs, self.token = tool_directory("kubernetes"), secrets.token_hex(16)
        self.kubeconfig = directory / "kubeconfig"
        host, port, etcd, peer = address or "127.0.0.1", free_port(), f"http://127.0.0.1:{free_port()}", f"http://127.0.0.1:{free_port()}"
        self.url = f"https://{host}:{port}"
        directory.mkdir()
        key, certificate = directory / "server.key", directory / "server.pem"
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", key, "-out", certificate, "-subj", "/CN=test cluster", "-addext", f"subjectAltName=IP:{host}")
        self.tls = ssl.create_default_context(cafile=certificate)
        (directory / "tokens.csv").write_text(f"{self.token},administrator,1,system:masters\n")
        start(cleanup, directory / "etcd.log", self.programs / "etcd", "--data-dir", directory / "etcd", "--listen-client-urls", etcd, "--advertise-client-urls", etcd, "--listen-peer-urls", peer)
        start(cleanup, directory / "apiserver.log", self.programs / "kube-apiserver", f"--etcd-servers={etcd}", "--bind-address=127.0.0.1", f"--advertise-address={host}", f"--secure-port={port}",
              f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}", f"--token-auth-file={directory}/tokens.csv", "--authorization-mode=RBAC", "--endpoint-reconciler-type=none",
              f"--service-account-key-file={certificate}", f"--service-account-signing-key-file={key}", "--service-account-issuer=https://kubernetes.default.svc",
              "--service-cluster-ip-range=10.96.0.0/24", "--kubelet-preferred-address-types=InternalIP")
        cluster = {"server": self.url, "certificate-authority-data": run("base64", "-w0", certificate)}
        self.credentials = json.dumps({"apiVersion": "v1", "kind": "Config", "current-context": "test", "clusters": [{"name": "test", "cluster": cluster}],
                                       "users": [{"name": "test", "user": {"token": self.token}}], "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]})
        self.kubeconfig.touch(0o600)
        self.kubeconfig.write_text(self.credentials)
        wait_until("the API server is ready", 600, self.is_ready)
        shared = [f"--kubeconfig={self.kubeconfig}", "--leader-elect=false", "--secure-port=0"]
        # An emulated node can miss its heartbeats, so no controller watches them.
        start(cleanup, directory / "controllers.log", self.programs / "kube-controller-manager", *shared, "--controllers=*,-node-lifecycle-controller")
        if address:
            start(cleanup, directory / "scheduler.log", self.programs / "kube-scheduler", *shared)

    def request(self, method, path, body=None):
        """Calls the API server directly, which costs much less than kubectl. Returns the response's text."""
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=self.tls))
        with opener.open(urllib.request.Request(self.url + path, body and json.dumps(body).encode(), headers, method=method), timeout=120) as response:
            return response.read().decode()

    def get(self, path):
        return json.loads(self.request("GET", path))

    def is_ready(self):
        try:
            return self.request("GET", "/readyz") == "ok"
        except OSError:
            return False

    def kubectl(self, *arguments, **options):
        return run(self.programs / "kubectl", "--kubeconfig", self.kubeconfig, "--cache-dir", self.kubeconfig.parent / "cache", *arguments, **options)

    def apply(self, objects, *flags):
        return self.kubectl("apply", "--filename", "-", *flags, input=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))

    def install_definitions(self, files):
        if files:
            self.kubectl("apply", "--server-side", *(f"--filename={path}" for path in files))
            self.kubectl("wait", "--for=condition=Established", "--timeout=300s", "crd", "--all")

    def pods(self):
        """Returns the pods in the namespace "countersign" by name."""
        return {pod["metadata"]["name"]: pod for pod in self.get("/api/v1/namespaces/countersign/pods")["items"]}
