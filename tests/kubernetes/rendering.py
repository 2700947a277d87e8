"""Renders the Helm chart, and finds objects in the result.
SPDX-License-Identifier: Apache-2.0"""
import functools
import json
import subprocess

import yaml
from common import ROOT, check, tool_directory

CHART = ROOT / "deploy/helm/countersign"
PRODUCTION = ROOT / "deploy/helm/examples/production.yaml"

# Values that enable what the production example leaves out.
OTHER_FEATURES = {
    "listenAddress": "[::]",
    "image": {"digest": "sha256:" + "0" * 64},
    "imagePullSecrets": [{"name": "registry"}],
    "artifacts": {"webIdentityAudience": "sts.example.com"},
    "config": {"common": {"blob.s3.role_arn": "arn:aws:iam::123456789012:role/countersign"},
               "gateway": {"blob.s3.credentials_file": None, "limits.artifact_bytes": 8589934592, "access_log": False}},
    "podDefaults": {"scratchSizeLimit": "20Gi", "nodeSelector": {"zone": "a"}, "tolerations": [{"key": "signing", "operator": "Exists"}], "podLabels": {"team": "release"},
                    "serviceAccount": {"annotations": {"example.com/role": "countersign"}}, "extraEnv": [{"name": "TZ", "value": "UTC"}]},
    "notifier": {"serviceAccount": {"name": "default"}},
    "pools": {"default": {"replicas": 3, "extraVolumes": [{"name": "hsm", "secret": {"secretName": "hsm-client"}}],
                          "keydContainer": {"extraVolumeMounts": [{"name": "hsm", "mountPath": "/etc/hsm", "readOnly": True}]}}},
    "httpRoute": {"enabled": True, "parentRefs": [{"name": "public", "namespace": "gateways"}]},
    "networkPolicy": {"egress": {"all": [{"ports": [{"port": 9093}]}], "signer-default": [{"to": [{"ipBlock": {"cidr": "192.0.2.7/32"}}]}]}},
}


@functools.cache
def helm_program():
    return tool_directory("helm") / "helm"


def helm(verb, *values):
    """Runs `helm template` or `helm lint`. Each of `values` is a file; the last one may be a dict."""
    command = [helm_program(), *(["lint", "--strict"] if verb == "lint" else ["template", "countersign"]), CHART, "--namespace", "countersign", "--kube-version", "1.30.0"]
    for value in values:
        command += ["--values", "-" if isinstance(value, dict) else value]
    return subprocess.run(command, input=json.dumps(values[-1]) if isinstance(values[-1], dict) else "", capture_output=True, text=True)


def render(*values):
    """Returns the chart's objects, including its hooks and tests."""
    done = helm("template", *values)
    check(done.returncode == 0, done.stderr)
    return [o for o in yaml.load_all(done.stdout, yaml.CSafeLoader) if o]


def find(objects, kind, name):
    found = [o for o in objects if o["kind"] == kind and o["metadata"]["name"] == name]
    check(len(found) == 1, f"found {len(found)} objects of the kind {kind} with the name {name}")
    return found[0]


def pods(objects):
    """Returns each pod or pod template by the name of its object."""
    found = {}
    for o in objects:
        if o["kind"] == "Pod":
            found[o["metadata"]["name"]] = o
        elif o["kind"] in ("Deployment", "StatefulSet", "Job", "CronJob"):
            found[o["metadata"]["name"]] = o["spec"].get("jobTemplate", o)["spec"]["template"]
    return found


def containers(pod):
    return pod["spec"].get("initContainers", []) + pod["spec"]["containers"]
