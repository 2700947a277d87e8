#!/usr/bin/env python3
"""Tests what packages and containers need of every daemon: common.yaml, log formats, IPv6 and the doctor command.
It uses the minimal daemon of toy_daemon.c. CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import pwd
import re
import shutil
import socket
import subprocess
import tempfile
import unittest
import urllib.request
from pathlib import Path

BUILD = os.environ["COUNTERSIGN_BUILD"]
TOY = f"{BUILD}/tests-bin/toy_daemon"
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("COUNTERSIGN_")}


class Deployment(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="countersign-deployment-")))
        self.own, self.common = self.directory / "toy.yaml", self.directory / "common.yaml"
        self.own.write_text("needed: x\n")

    def toy(self, *arguments, config=True, prefix=(), **variables):
        command = [*prefix, TOY, *(["--config", self.own] if config else []), *arguments]
        return subprocess.run(command, capture_output=True, text=True, timeout=120, env=ENVIRONMENT | variables, check=False)

    def options(self, *arguments, **keywords):
        p = self.toy("--print-config", *arguments, **keywords)
        self.assertEqual(p.returncode, 0, p.stderr)
        return dict(re.findall(r'^(\S+): "(.*)"$', p.stdout, re.M))

    def doctor(self, *arguments, status):
        p = self.toy("doctor", "--json", *arguments)
        report = json.loads(p.stdout)
        self.assertEqual((p.returncode, report["ok"]), (status, status == 0), p.stdout)
        return {check["name"]: check for check in report["checks"]}

    def test_own_file_overrides_common_file(self):
        self.common.write_text("port: 1\npause: 3s\n")
        self.own.write_text("needed: x\nport: 2\n")
        options = self.options()
        self.assertEqual((options["port"], options["pause"]), ("2", "3s"))

    def test_variables_select_the_common_file(self):
        self.common.write_text("needed: x\nport: 1\n")
        other = self.directory / "other.yaml"
        other.write_text("port: 2\n")
        self.assertEqual(self.options(COUNTERSIGN_COMMON_CONFIG=str(other))["port"], "2")
        self.assertEqual(self.options(COUNTERSIGN_COMMON_CONFIG="")["port"], "1000")
        self.assertEqual(self.options(config=False, COUNTERSIGN_CONFIG_DIRECTORY=str(self.directory))["port"], "1")
        self.assertEqual(self.toy(COUNTERSIGN_COMMON_CONFIG=f"{other}.missing").returncode, 2)

    def test_skips_options_of_other_programs_only_in_the_common_file(self):
        others = "kafka.bootstrap: k:1\npublic_url: https://x\nmariadb.password_file: /missing\n"
        self.common.write_text(others)
        p = self.toy("--print-config")
        self.assertEqual((p.returncode, p.stderr), (0, ""))
        self.own.write_text(f"needed: x\n{others}")
        self.assertIn("public_url: unknown option", self.toy("--print-config").stderr)

    def test_reports_a_misspelled_common_option(self):
        self.common.write_text("port: 1\nkafka.bootstarp: k:1\n")
        message = "common.yaml:2: kafka.bootstarp: no program has this option; did you mean 'kafka.bootstrap'?"
        p = self.toy("--print-config")
        self.assertEqual(p.returncode, 0)
        self.assertIn(message, p.stderr)
        self.assertIn(message, self.doctor(status=1)["configuration"]["message"])

    def test_either_form_of_a_secret_overrides_the_other(self):
        self.common.write_text("password_file: /missing\n")
        self.assertEqual(self.options(COUNTERSIGN_PASSWORD="p")["password"], "********")
        self.common.write_text("password: p\n")
        self.assertIn("cannot open '/missing'", self.toy("--password_file=/missing").stderr)

    @unittest.skipUnless(os.geteuid() == 0, "only root can give a file to another user")
    def test_rejects_a_common_file_of_another_user(self):
        self.common.write_text("port: 1\n")
        os.chown(self.common, 61234, 61234)
        self.assertIn("belongs to another user", self.toy("--print-config").stderr)

    def test_ignores_kubernetes_service_variables(self):
        self.assertEqual(self.options(COUNTERSIGN_TOY_PORT="tcp://10.0.0.5:3306", COUNTERSIGN_PORT="7")["port"], "7")

    def test_log_format(self):
        self.assertEqual(json.loads(self.toy("--needed=refuse", "--log.format=json").stderr)["code"], "toy.refused")
        self.assertTrue(self.toy("--needed=refuse", "--log.format=journal").stderr.startswith("<3>error toy event="))
        self.assertEqual(self.toy("--log.format=xml").returncode, 2)

    def test_health_listens_on_ipv6(self):
        try:
            with socket.create_server(("::1", 0), family=socket.AF_INET6) as s:
                address = f"[::1]:{s.getsockname()[1]}"
        except OSError:
            self.skipTest("this machine has no IPv6")
        with subprocess.Popen([TOY, "--config", self.own, f"--health.listen={address}"], env=ENVIRONMENT, stderr=subprocess.PIPE, text=True) as p:
            try:
                self.assertIn("service.ready", p.stderr.readline())
                with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{address}/readyz", timeout=60) as response:
                    self.assertEqual(response.status, 200)
            finally:
                p.terminate()

    @unittest.skipUnless(os.geteuid() == 0 and shutil.which("setpriv"), "needs root and setpriv")
    def test_refuses_root_without_capabilities(self):
        p = self.toy("--needed=refuse", prefix=["setpriv", "--bounding-set=-setuid,-setgid", "--inh-caps=-all"])
        self.assertEqual(p.returncode, 2)
        self.assertIn("sandbox.root", p.stderr)

    def test_doctor_prints_one_line_with_the_remedy(self):
        p = self.toy("--needed=broken", "doctor")
        self.assertEqual(p.returncode, 1)
        self.assertRegex(p.stdout, r"(?m)^FAILED +thing +it is broken -> Repair it\.$")
        p = self.toy("doctor", "--needed", "a\nb\x1b[0m")
        self.assertEqual(p.returncode, 0)
        self.assertRegex(p.stdout, r"(?m)^ok +thing +it is a b<U\+001B>\[0m$")

    def test_doctor_survives_a_check_that_hangs_or_crashes(self):
        self.assertIn("did not finish", self.doctor("--needed=hanging", "--doctor.timeout=200ms", status=1)["thing"]["message"])
        checks = self.doctor("--needed=crashing", status=1)
        self.assertIn("crashed", checks["thing"]["message"])
        self.assertEqual(checks["files"]["status"], "ok")

    def test_doctor_reports_invalid_options(self):
        self.assertIn("not a valid integer", self.doctor("--port=many", status=1)["configuration"]["message"])

    def test_doctor_reports_certificates(self):
        key, request, certificate = (self.directory / name for name in ("key", "request", "certificate"))
        subprocess.run(["openssl", "req", "-newkey", "ed25519", "-nodes", "-subj", "/CN=toy", "-keyout", key, "-out", request], check=True, capture_output=True)
        flag = f"--toy.certificate={certificate}"
        self.assertEqual(self.doctor(flag, status=1)["files"]["status"], "failed")
        for days, expected in ((90, "ok"), (10, "warning"), (0, "failed")):
            subprocess.run(["openssl", "x509", "-req", "-in", request, "-key", key, "-days", str(days), "-out", certificate], check=True, capture_output=True)
            self.assertEqual(self.doctor(flag, status=int(expected == "failed"))["certificates"]["status"], expected)

    @unittest.skipUnless(os.geteuid() == 0 and shutil.which("unshare"), "needs root for a private /etc/passwd")
    def test_countersign_doctor_switches_to_the_daemon_user(self):
        """A script stands in for the gateway, and reports its user, its groups and whether it got root's API token."""
        if subprocess.run(["unshare", "--mount", "true"], check=False, capture_output=True).returncode != 0:
            self.skipTest("this machine allows no mount namespace")
        self.directory.chmod(0o755)
        client, gateway = shutil.copy(f"{BUILD}/bin/countersign", self.directory), self.directory / "countersign-gateway"
        gateway.write_text('#!/bin/sh\necho "{\\"checks\\": [{\\"name\\": \\"user\\", \\"status\\": \\"ok\\", \\"message\\": \\"$(id -u) $(id -G) $COUNTERSIGN_TOKEN\\"}]}"\n')
        gateway.chmod(0o755)
        (self.directory / "gateway.yaml").touch()
        (self.directory / "passwd").write_text(f"root:x:0:0::{pwd.getpwuid(0).pw_dir}:/bin/sh\ncountersign-gateway:x:61001:61001::/:/bin/false\n")
        (self.directory / "group").write_text("root:x:0:\ncountersign:x:61000:countersign-gateway\n")
        script = 'mount --bind passwd /etc/passwd && mount --bind group /etc/group && exec "$0" doctor --directory . --json'
        p = subprocess.run(["unshare", "--mount", "sh", "-c", script, client], cwd=self.directory, env=ENVIRONMENT | {"COUNTERSIGN_TOKEN": "secret"},
                           capture_output=True, text=True, check=False)
        self.assertEqual(p.returncode, 0, p.stdout + p.stderr)
        self.assertEqual(json.loads(p.stdout)["checks"][0]["message"].split(), ["61001", "61001", "61000"])


if __name__ == "__main__":
    unittest.main()
