"""Provides what the tests of `countersign setup` share. The first argument of a test is the folder of the programs.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
BIN = pathlib.Path(sys.argv.pop(1)).resolve()
ENV = {name: value for name, value in os.environ.items() if not name.startswith("COUNTERSIGN_") or name == "COUNTERSIGN_DEPS"}
ENV["COUNTERSIGN_CONFIG_DIRECTORY"] = "/nonexistent"
DAEMONS = ["auditor", "keyd-default", "signer-default", "scheduler", "notifier", "gateway"]


def options(path):
    """Reads a configuration file that setup wrote. Its values are also JSON strings."""
    lines = [line.split(": ", 1) for line in path.read_text().splitlines() if not line.startswith("#")]
    return {name: json.loads(value) for name, value in lines}


def snapshot(folder):
    """Returns the content of every file below a folder, by relative path."""
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


class SetupTest(unittest.TestCase):
    """Runs each test in a directory of its own, where the setup directory is `state`."""

    maxDiff = None

    def setUp(self):
        # The paths of Unix sockets below this directory are limited to 107 bytes.
        self.tmp = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="setup-", dir="/tmp")))
        self.state, self.root = self.tmp / "state", self.tmp / "root"
        self.etc = self.root / "etc/countersign"
        self.env = dict(ENV)

    def run_program(self, *argv, status=0, stdin="", **env):
        """Runs a program without a terminal, so that it cannot prompt, and checks its exit status."""
        result = subprocess.run([str(word) for word in argv], cwd=self.tmp, env=self.env | env, input=stdin, capture_output=True, text=True,
                                timeout=800, start_new_session=True, check=False)
        self.assertEqual(result.returncode, status, f"{argv}\n{result.stdout}{result.stderr}")
        return result

    def countersign(self, *words, **keywords):
        return self.run_program(BIN / "countersign", *words, **keywords)

    def init(self, site, *flags, **keywords):
        """Writes site.yaml from a text or a dictionary, and runs `setup init`."""
        self.write_site(site)
        return self.countersign("setup", "init", "site.yaml", "--directory", "state", *flags, **keywords)

    def write_site(self, site):
        (self.tmp / "site.yaml").write_bytes((site if isinstance(site, str) else json.dumps(site, indent=1)).encode())

    def install(self, *flags, **keywords):
        return self.countersign("setup", "install", *sorted(self.state.glob("bundles/*")), "--root", self.root, *flags, **keywords)

    def make_certificate(self, certificate, key, name="test"):
        (self.tmp / certificate).parent.mkdir(exist_ok=True)
        self.run_program("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
                         "-out", certificate, "-keyout", key)
