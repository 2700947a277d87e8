"""Runs the commands of docs/tutorial/kubernetes.md as they are written. A comment before each block gives its name.
SPDX-License-Identifier: Apache-2.0"""
import os
import re

import yaml
from common import BIN, ROOT, check, run, step, tool_directory
from site_files import strimzi_secrets, write_site_files

PAGE = (ROOT / "docs/tutorial/kubernetes.md").read_text()
BLOCKS = dict(re.findall(r"<!-- ([\w-]+) -->\n```sh\n(.*?)```", PAGE, re.S))


class Tutorial:
    """A reader with an empty home directory, whose kubectl and helm reach only the test's cluster."""

    def __init__(self, home, cluster):
        check(len(BLOCKS) == PAGE.count("```sh"), "a shell block of the tutorial has no name")
        home.mkdir()
        self.cluster, self.directory, self.done = cluster, home / "countersign", set()
        self.environment = {"HOME": str(home), "KUBECONFIG": str(cluster.kubeconfig), "COUNTERSIGN_ROOT_PASSPHRASE": "a passphrase for this test",
                            "PATH": f"{BIN}:{tool_directory('helm')}:{cluster.programs}:{os.environ['PATH']}"}

    def run(self, *names, **variables):
        """Runs the named blocks, and returns the standard output of the last one."""
        for name in names:
            step(f"Tutorial: {name}")
            output = run("bash", "-euo", "pipefail", "-c", BLOCKS[name], cwd=ROOT if name == "collect" else self.directory, env=self.environment | variables)
            self.done.add(name)
        return output

    def edit(self, name, changes):
        """Merges `changes` into one of the reader's YAML files."""
        def merge(old, new):
            return old | {key: merge(old.get(key, {}), value) for key, value in new.items()} if isinstance(new, dict) else new
        path = self.directory / name
        path.write_text(yaml.safe_dump(merge(yaml.safe_load(path.read_text()), changes)))

    def prepare_site(self, tls):
        """Follows the tutorial until the site file is ready for editing. The test creates the Secrets in place of Strimzi."""
        self.run("collect")
        self.cluster.apply([{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "kafka"}},
                            *({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name, "namespace": "kafka"}, "stringData": files} for name, files in strimzi_secrets(tls).items())])
        self.run("certificates")
        write_site_files(self.directory, tls)

    def image_names(self):
        """Returns the names under which the reader pushes the two images."""
        production = yaml.safe_load((self.directory / "production.yaml").read_text())
        return re.search(r"docker://(\S+)", BLOCKS["push"])[1], production["signerDefaults"]["keydContainer"]["image"]

    def remove_features_without(self, kinds):
        """Turns off the features of production.yaml whose custom resource is not among `kinds`."""
        self.edit("production.yaml", {"signerDefaults": {"autoscaling": {"enabled": "ScaledObject" in kinds}},
                                      "podMonitor": {"enabled": "PodMonitor" in kinds}, "prometheusRule": {"enabled": "PrometheusRule" in kinds}})
