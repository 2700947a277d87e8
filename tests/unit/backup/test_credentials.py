"""Checks that a backup contains no HSM credentials, however the signer's configuration names them.
SPDX-License-Identifier: Apache-2.0"""

import pathlib
import re
import subprocess
import sys
import tempfile
import types
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).parents[3] / "deploy/tools/backup"))
import backup

SECRET = "7391"  # too short to be searched for, so only the option can lead to it


class LeavesOutCredentials(unittest.TestCase):
    def take(self, files, links=()):
        """Backs up a configuration directory with these files; returns the copies and the report."""
        top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.etc = top / "etc"
        for name, text in {"trust/registry.bin": "registry", **files}.items():
            (self.etc / name).parent.mkdir(parents=True, exist_ok=True)
            (self.etc / name).write_text(text.replace("$ETC", str(self.etc)))
        for name, target in links:
            (self.etc / name).symlink_to(target)
        (top / "out").mkdir()
        installation = types.SimpleNamespace(configuration=str(self.etc), places={"trust": str(self.etc / "trust")})
        taking = backup.Taking(installation, str(top / "out"), None)
        taking.rest()
        copies = {str(p.relative_to(top / "out")): p.read_text() for p in (top / "out").rglob("*") if p.is_file()}
        self.assertEqual({name: backup.digest_of(str(top / "out" / name)) for name in copies}, taking.sums)
        self.assertEqual(copies["trust/registry.bin"], "registry")
        return copies, "\n".join(taking.left_out)

    def assert_no_secret(self, copies, secret=SECRET):
        self.assertEqual([name for name, text in copies.items() if secret in text.replace(str(self.etc), "")], [])

    def test_leaves_out_the_file_that_an_option_names(self):
        for text in ("pkcs11.pin_file: $ETC/hsm/a b\n",
                     "pkcs11.pin_file: '$ETC/hsm/a b'  # comment\npool: x\n",
                     "pkcs11:\n  token: t\n  pin_file:\n    $ETC/hsm/a b\n",
                     "pkcs11.pin_file: >-\n  $ETC/hsm/a b\npool: x\n",
                     'pkcs11: {pin_file: "$ETC/hsm/a b", token: t}\n',
                     "x-file: &file $ETC/hsm/a b\npkcs11.pin_file: *file\n",
                     "pkcs11.pin_file: hsm/a b\n",
                     "pkcs11.pin_file: /in/a/container/a b\n",
                     "softkeys.passphrase_file: $ETC/hsm/a b\r\n",
                     "pkcs11.environment_file: $ETC/hsm/a b\n",
                     "COUNTERSIGN_SIGNER_PKCS11_PIN_FILE=$ETC/hsm/a b\n"):
            with self.subTest(text):
                copies, report = self.take({"pools/second.conf": text, "hsm/a b": SECRET + "\n"})
                self.assert_no_secret(copies)
                self.assertIn("configuration/pools/second.conf", copies)
                self.assertIn("configuration/hsm/a b: left out", report)

    def test_leaves_out_links_and_copies_also_in_the_trust_directory(self):
        copies, _ = self.take({"unit": "ExecStart=countersign-signer --pkcs11.pin_file $ETC/link --pool=x\n", "trust/code": SECRET, "code.old": SECRET + "\n"},
                              links=[("link", "trust/code")])
        self.assert_no_secret(copies)

    def test_removes_a_pin_from_other_files(self):
        copies, report = self.take({"token.pin": "a-long-pin\n", "notes": "The PIN is a-long-pin.\n"})
        self.assert_no_secret(copies, "a-long-pin")
        self.assertIn("configuration/notes: copied without a PIN", report)

    def test_removes_environment_values_and_keeps_the_other_options(self):
        for text in (f"pkcs11.environment: CONF=$ETC/module.conf PASSWORD={SECRET}\n",
                     f'"pkcs11.environment": "CONF=$ETC/module.conf\n  PASSWORD={SECRET}"\n',
                     f"pkcs11:\n  environment: >\n    CONF=$ETC/module.conf\n\n    PASSWORD={SECRET}\n  token: t\n",
                     f"pkcs11:\n  environment:\n    CONF=$ETC/module.conf\n    PASSWORD={SECRET}\n",
                     f"pkcs11: {{environment: CONF=$ETC/module.conf PASSWORD={SECRET}, token: t}}\n",
                     f"x-words: &words CONF=$ETC/module.conf PASSWORD={SECRET}\npkcs11.environment: *words\n"):
            with self.subTest(text):
                copies, report = self.take({"signer.yaml": text + "pool: second\n", "module.conf": f"password = {SECRET}\n"})
                self.assert_no_secret(copies)
                options = yaml.safe_load(copies["configuration/signer.yaml"])
                self.assertEqual(options["pool"], "second")
                self.assertEqual(options.get("pkcs11.environment") or options["pkcs11"]["environment"], f"CONF={self.etc}/module.conf")
                self.assertIn("configuration/signer.yaml: copied without PASSWORD of pkcs11.environment", report)

    def test_removes_environment_values_outside_of_yaml(self):
        copies, _ = self.take({"signer.env": f"COUNTERSIGN_PKCS11_ENVIRONMENT=A={SECRET} B={SECRET}\n", "old.yaml": f"# pkcs11.environment: A={SECRET}\n"})
        self.assert_no_secret(copies)

    def test_copies_other_files_unchanged(self):
        files = {"signer.yaml": "pkcs11.pin_file:\npkcs11.environment:\npool: a=b\n", "gateway.yaml": "mariadb.password: x\n", "trust/services/keyd.key": "key"}
        copies, report = self.take(files)
        self.assertEqual({name: copies[f"configuration/{name}"] for name in files}, files)
        self.assertEqual(report, "")


class ProtectsServiceSecrets(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.secrets = {"secrets/gateway/mariadb.password": "hidden-1", "secrets/keyd-default/service.key": "hidden-2", "old.yaml": "smtp.password: hidden-3\n"}
        others = {"secrets/keyd-default/pin": SECRET, "secrets/keyd-default/vendor": f"login {SECRET}", "trust/root.pub": "root", "gateway.yaml": "mariadb.password_file: /x\n"}
        for name, text in (self.secrets | others).items():
            (self.top / "etc" / name).parent.mkdir(parents=True, exist_ok=True)
            (self.top / "etc" / name).write_text(text)

    def take(self, recipient=None):
        """Returns the contents of the backup's files."""
        out = self.top / "out"
        out.mkdir()
        installation = types.SimpleNamespace(configuration=str(self.top / "etc"), places={"trust": str(self.top / "etc/trust")})
        taking = backup.Taking(installation, str(out), None, recipient)
        taking.rest()
        taking.write_secrets()
        self.assertEqual(set(backup.files(str(out))), set(taking.sums))
        return {name: (out / name).read_bytes() for name in taking.sums}

    def run_from_runbook(self, part):
        runbook = (pathlib.Path(__file__).parents[3] / "docs/runbooks/backup-and-restore.md").read_text()
        command = re.search(rf"<!-- {part} -->\n```sh\n(.*?)```", runbook, re.S)[1]
        subprocess.run(["bash", "-euo", "pipefail", "-c", f"BACKUP=out SECRETS=plain\n{command}"], cwd=self.top, check=True, capture_output=True)

    def test_names_each_secret_that_is_not_encrypted(self):
        copies = self.take()
        self.assertIn(b"not encrypted", copies["SECRETS.txt"])
        self.assertEqual(set(re.findall(r"^  configuration/(.*)$", copies["SECRETS.txt"].decode(), re.M)), set(self.secrets))
        self.assertEqual([name for name, data in copies.items() if SECRET.encode() in data], [])

    def test_encrypts_secrets_and_still_leaves_out_the_pin(self):
        self.run_from_runbook("recipient")
        copies = self.take(str(self.top / "backup-recipient.pem"))
        self.assertEqual([name for name, data in copies.items() if b"hidden-" in data], [])
        self.assertIn("configuration/gateway.yaml", copies)
        (self.top / "plain").mkdir()
        self.run_from_runbook("decrypt")
        plain = self.top / "plain/configuration"
        self.assertEqual({name: (plain / name).read_text() for name in backup.files(str(plain))}, self.secrets)

    def test_refuses_an_invalid_certificate_before_it_copies_anything(self):
        with self.assertRaises(backup.Refused):
            backup.Taking(None, str(self.top), None, str(self.top / "etc/trust/root.pub"))


if __name__ == "__main__":
    unittest.main()
