"""Tests `countersign setup init` and `setup install`, which need no server.
Usage: bundles.py BIN-FOLDER [TEST...]
SPDX-License-Identifier: Apache-2.0"""
import base64
import json
import re
import shutil
import unittest

from support import BIN, DAEMONS, ROOT, SetupTest, options, snapshot

SITE = """\
public_url: https://sign.example.com:8443
kafka:
  brokers: [kafka-1.example.com:9093, 192.0.2.7:9093]
mariadb:
  host: db.example.com
  administrator: {user: root, password_file: root.password}
redis:
  host: 127.0.0.1
mail:
  url: smtps://smtp.example.com:465
  from: Countersign <countersign@example.com>
timestamps:
  urls: http://tsa.example.com
  ca_file: system
pools:
  default:
    software_keys: true
"""
SECOND_POOL = "  release:\n    pkcs11: {module: /usr/lib/hsm.so, token: release, pin_file: hsm.pin}\n"


class Bundles(SetupTest):
    def setUp(self):
        super().setUp()
        (self.tmp / "root.password").write_text("root secret\n")
        (self.tmp / "hsm.pin").write_bytes("\ufeff1234 5678\r\n".encode())

    def role_options(self, role):
        return options(self.state / f"bundles/{role}/common.yaml") | options(self.state / f"bundles/{role}/{role}.yaml")

    def secrets(self, role):
        return snapshot(self.state / f"bundles/{role}/secrets/{role}")

    def registry(self):
        return json.loads(self.countersign("trust", "show", "--directory", "state/trust", "--json").stdout)

    def check_programs_accept_their_files(self):
        self.install()
        for program, role in [(role.split("-")[0], role) for role in DAEMONS] + [("migrate", "operator"), ("topics", "operator")]:
            self.run_program(BIN / f"countersign-{program}", "--config", self.etc / f"{role}.yaml", "--print-config")

    def test_generates_a_sasl_password_for_each_role(self):
        self.init(SITE.replace("kafka:\n", "kafka:\n  authentication: SCRAM-SHA-512\n  user: cs-ROLE\n  ca_file: system\n"
                                           "  administrator: {user: admin, password_file: root.password}\n"))
        roles = [role for role in [*DAEMONS, "operator"] if role != "keyd-default"]
        self.assertEqual(len({self.secrets(role)["kafka.password"] for role in roles}), len(roles))
        self.assertEqual(self.secrets("auditor")["kafka.password"], (self.state / "passwords/kafka-auditor").read_bytes())
        self.assertEqual(self.role_options("signer-default")["kafka.user"], "cs-signer-default")
        commands = self.countersign("setup", "servers", "--config", "state/bundles/operator/operator.yaml", "--print", "--only", "kafka").stdout
        self.assertIn("--allow-principal 'User:cs-signer-default'", commands)
        self.check_programs_accept_their_files()

    def test_gives_each_role_only_its_own_secrets(self):
        self.assertIn("offline", self.init(SITE).stdout)
        client = ["tls.key", "tls.pem"]
        expected = {"auditor": ["service.key", *client], "keyd-default": ["pin", "service.key"], "signer-default": ["service.key", *client],
                    "scheduler": ["mariadb.password", "service.key", *client],
                    "notifier": ["mariadb.password", "notifier.secret", "service.key", *client],
                    "gateway": ["accounts.key", "https.key", "https.pem", "mariadb.password", "service.key", *client],
                    "operator": ["accounts.sql", "mariadb.password", *client]}
        self.assertEqual({role.name: sorted(self.secrets(role.name)) for role in self.state.glob("bundles/*")}, expected)
        bundles = snapshot(self.state / "bundles")
        for role in expected:
            for name, secret in self.secrets(role).items():
                self.assertEqual([path for path, content in bundles.items() if secret in content], [f"{role}/secrets/{role}/{name}"])
        for name in ("trust/root.key", "tls/ca.key"):
            self.assertFalse([path for path, content in bundles.items() if (self.state / name).read_bytes() in content])
        self.assertEqual(self.state.stat().st_mode & 0o777, 0o700)

    def test_issues_certificates_that_openssl_accepts(self):
        self.init(SITE)
        for name, *demands in (("servers/kafka", "sslserver", "-verify_hostname", "kafka-1.example.com", "-verify_ip", "192.0.2.7"),
                               ("servers/kafka", "sslclient"), ("servers/mariadb", "sslserver", "-verify_hostname", "db.example.com"),
                               ("servers/https", "sslserver", "-verify_hostname", "sign.example.com"), ("clients/signer-default", "sslclient")):
            self.run_program("openssl", "verify", "-x509_strict", "-CAfile", "state/tls/ca.pem", "-purpose", *demands, f"state/tls/{name}.pem")
        self.run_program("openssl", "verify", "-CAfile", "state/tls/ca.pem", "-purpose", "sslserver", "state/tls/clients/gateway.pem", status=2)

    def test_renews_a_certificate_before_it_expires(self):
        self.init(SITE)
        key = self.secrets("auditor")["tls.key"]
        self.run_program("openssl", "req", "-x509", "-key", "state/tls/clients/auditor.key", "-subj", "/CN=auditor", "-days", "30",
                         "-CA", "state/tls/ca.pem", "-CAkey", "state/tls/ca.key", "-out", "state/tls/clients/auditor.pem")
        self.init(SITE)
        self.run_program("openssl", "x509", "-in", "state/bundles/auditor/secrets/auditor/tls.pem", "-checkend", 365 * 86400)
        self.assertEqual(self.secrets("auditor")["tls.key"], key)

    def test_uses_a_named_ca_and_keeps_its_key_out_of_the_bundles(self):
        self.make_certificate("ca.pem", "ca.key")
        (self.tmp / "both.pem").write_bytes((self.tmp / "ca.pem").read_bytes() + (self.tmp / "ca.key").read_bytes())
        self.init(SITE + "tls: {ca_certificate: both.pem, ca_key: both.pem}\n")
        self.run_program("openssl", "verify", "-CAfile", "ca.pem", "state/tls/clients/gateway.pem")
        key = (self.tmp / "ca.key").read_bytes()
        self.assertFalse([path for path, content in snapshot(self.state).items() if key in content])

    def test_changes_nothing_when_repeated_or_with_a_bom_and_crlf(self):
        self.init(SITE)
        before = snapshot(self.state)
        self.assertEqual(self.init("\ufeff" + SITE.replace("\n", "\r\n")).stdout.count(": unchanged"), 7)
        self.assertEqual(snapshot(self.state), before)

    def test_dry_run_writes_nothing(self):
        self.assertIn("Would create state/bundles/gateway/gateway.yaml", self.init(SITE, "--dry-run", "--kubernetes").stdout)
        self.countersign("setup", "--single-host", "site.yaml", "--root", self.root, "--dry-run")
        self.assertFalse(self.state.exists())
        self.init(SITE)
        before = snapshot(self.state)
        self.assertIn("keys for keyd-release, signer-release", self.init(SITE + SECOND_POOL, "--dry-run").stdout)
        self.assertIn("secrets/gateway/service.key", self.install("--dry-run").stdout)
        self.assertEqual(snapshot(self.state), before)
        self.assertFalse(self.root.exists())

    def test_keeps_all_secrets_for_a_new_pool_and_url(self):
        self.init(SITE)
        before = {role: self.secrets(role) for role in DAEMONS}
        self.init(SITE.replace("sign.example.com", "new.example.com") + SECOND_POOL)
        after = {role: self.secrets(role) for role in DAEMONS}
        self.assertNotEqual(before["gateway"].pop("https.pem"), after["gateway"].pop("https.pem"))
        self.assertEqual(before, after)
        self.assertEqual(self.role_options("notifier")["public_url"], "https://new.example.com:8443")
        self.assertEqual(self.role_options("scheduler")["topics.pools"], "default,release")
        self.assertEqual(self.secrets("keyd-release")["pin"], b"1234 5678")
        ports = [self.role_options(role)["health.listen"] for role in [*DAEMONS, "signer-release"] if role != "keyd-default"]
        self.assertEqual(len(set(ports)), 6)
        self.assertRegex(self.countersign("trust", "show", "--directory", "state/trust").stdout, r"(?s)version 2.*keyd of pool release.*minimum +release")

    def health_ports(self, *pools, more=""):
        """Runs `setup init` with these pools in this order, and returns their signers' ports."""
        self.init(SITE.split("  default:")[0] + "".join(f"  {pool}: {{software_keys: true}}\n" for pool in pools) + more)
        return [int(self.role_options(f"signer-{pool}")["health.listen"].split(":")[1]) for pool in pools]

    def test_keeps_health_ports_when_pools_change(self):
        self.assertEqual(self.health_ports("default", "release"), [9103, 9111])
        self.assertEqual(self.health_ports("added", "release", "default"), [9112, 9111, 9103])
        shutil.rmtree(self.state / "bundles/signer-release")
        self.assertEqual(self.health_ports("later", "default"), [9113, 9103])
        self.assertEqual(self.health_ports("release", "default"), [9111, 9103])

    def test_skips_a_health_port_that_an_option_uses(self):
        self.assertEqual(self.health_ports("default", "release", more="options:\n  gateway: {health.listen: '0.0.0.0:9111'}\n"), [9103, 9112])

    def test_rejects_an_invalid_recorded_health_port(self):
        self.init(SITE)
        (self.state / "health-ports.yaml").write_text("signer-default: 91o3\n")
        self.assertIn("health-ports.yaml: the port of signer-default is '91o3'", self.init(SITE, status=2).stderr)

    def test_uses_an_offline_root_key(self):
        passphrase = {"COUNTERSIGN_ROOT_PASSPHRASE": "correct horse battery"}
        self.countersign("trust", "init", "--directory", "state/trust", "--environment", "ceremony", "--root-key", "offline.key", **passphrase)
        before = snapshot(self.state / "trust")
        self.init(SITE)
        self.assertEqual(self.secrets("gateway")["service.key"], before["services/gateway.key"])
        self.assertEqual((self.state / "bundles/auditor/trust/registry.bin").read_bytes(), before["registry.bin"])
        self.assertRegex(self.init(SITE + SECOND_POOL, status=2).stderr, "keyd-release.*--root-key")
        self.assertIn("cannot be renamed", self.init(SITE + "environment: other\n", status=2).stderr)
        self.init(SITE + SECOND_POOL, "--root-key", "offline.key", **passphrase)
        self.assertFalse((self.state / "trust/root.key").exists())

    def test_refuses_a_missing_or_revoked_service_key(self):
        self.init(SITE)
        shown = self.countersign("trust", "show", "--directory", "state/trust").stdout
        self.countersign("trust", "revoke", re.search(r"service +(\w+) +scheduler", shown)[1], "--directory", "state/trust")
        self.assertIn("revoked", self.init(SITE, status=2).stderr)
        (self.state / "trust/services/scheduler.key").unlink()
        remedy = re.search(r"'countersign (trust add .*)'", self.init(SITE, status=2).stderr)[1]
        self.countersign(*remedy.split())
        self.init(SITE)

    def test_enrolls_the_first_administrator_once(self):
        site = SITE + "organization: {slug: acme, name: Acme, administrator: {name: Ada, email: ada@example.com}}\n"
        self.init(site)
        self.assertTrue((self.state / "organizations/acme/administrator.key").exists())
        self.countersign("trust", "administrator", "remove", "Ada", "--directory", "state/trust")
        before = self.registry()
        self.init(site)
        self.assertEqual(self.registry(), before)

    def test_passes_options_by_role(self):
        (self.tmp / "providers.yaml").write_text("providers: []\n")
        self.init(SITE + SECOND_POOL + """\
options:
  common: {log.level: debug}
  gateway: {accounts.providers: {file: providers.yaml}, limits: {connections: 50}, log.url: null}
  signer: {concurrency: 2}
  signer-release: {concurrency: 9}
""")
        gateway = self.role_options("gateway")
        self.assertEqual((gateway["log.level"], gateway["limits.connections"], gateway.get("log.url")), ("debug", "50", None))
        self.assertEqual(gateway["accounts.providers"], "/etc/countersign/secrets/gateway/accounts.providers")
        self.assertEqual(self.secrets("gateway")["accounts.providers"], b"providers: []\n")
        self.assertEqual([self.role_options(f"signer-{pool}")["concurrency"] for pool in ("default", "release")], ["2", "9"])
        self.init(SITE + SECOND_POOL)
        self.assertNotIn("accounts.providers", self.secrets("gateway"))

    def test_names_the_line_cause_and_remedy_of_an_error(self):
        self.make_certificate("a.pem", "a.key")
        self.make_certificate("b.pem", "b.key")
        for site, message in (
                (SITE.replace("brokers", "brokres"), r"3:3: unknown field 'kafka.brokres'; did you mean 'brokers'"),
                (SITE.replace("password_file: root.password", "password: hunter2"), r"6:\d+: .*put the value into a file"),
                (SITE.replace("root.password", "absent"), r"6:\d+: mariadb.administrator.password_file: cannot open 'absent'"),
                (SITE.replace("  host: 127.0.0.1", "  host: 127.0.0.1\n  port: 70000"), r"9:3: redis.port: expected a number from 1 to 65535"),
                (SITE.replace("https://", "http://"), r"1:1: public_url: http would expose .* use https"),
                (SITE.replace(":8443", "/path"), r"1:1: public_url: .* write https://HOST"),
                (SITE.replace("  from: Countersign <countersign@example.com>\n", ""), r"9:1: mail.from: this field is required; for example"),
                (SITE.replace("software_keys: true", "software_keys: false"), r"16:3: pools.default: set either"),
                (SITE.replace("default:", "../up:"), r"16:3: invalid pool name"),
                (SITE.replace("kafka:\n", "kafka:\n  principal: User:everyone\n"), r"3:3: kafka.principal: .* add the word ROLE"),
                (SITE.replace("mariadb:\n", "mariadb:\n  account_host: \"x'y\"\n"), r"5:3: mariadb.account_host: .* use only"),
                (SITE + "https: {certificate: a.pem, key: b.key}\n", r"18:9: https.certificate: .* the key does not belong"),
                (SITE + "options: {notifier: {smtp.password: hunter2}}\n", r"18:\d+: .* must hold no secrets"),
                (SITE + "options: {signer: {concurency: 2}}\n", r"18:\d+: .* did you mean 'concurrency'"),
                (SITE + "options: {common: {drain_timeout: soon}}\n", r"18:\d+: .* not a valid duration"),
                (SITE + "options: {signer-absent: {concurrency: 2}}\n", r"18:\d+: .* no such role"),
                (SITE + "\tredis: x\n", r"18:\d+: "), ("", r"\d+:\d+: expected fields")):
            with self.subTest(message):
                errors = self.init(site, status=2).stderr
                self.assertRegex(errors, f"site.yaml:{message}")
                self.assertNotIn("hunter2", errors)
                self.assertFalse(self.state.exists())

    def test_accepts_the_single_host_example(self):
        self.make_certificate("sign.example.com.pem", "sign.example.com.key")
        self.init((ROOT / "deploy/examples/site.yaml").read_text().replace("/etc/ssl/certs/ca-certificates.crt", "sign.example.com.pem"))
        self.install()
        self.assertEqual(self.role_options("gateway")["listen"], "0.0.0.0:443")
        self.assertIn("CAP_NET_BIND_SERVICE", (self.root / "etc/systemd/system/countersign-gateway.service.d/50-setup.conf").read_text())
        self.assertEqual(self.role_options("operator")["mariadb.user"], "root")

    def test_writes_the_kubernetes_example_as_secrets_and_values(self):
        for role in ("gateway", "scheduler", "notifier", "auditor", "signer-default", "operator"):
            self.make_certificate(f"strimzi/{role}.crt", f"strimzi/{role}.key", role)
        for name in ("strimzi/cluster-ca.crt", "mariadb-ca.pem", "redis-ca.pem", "timestamp-roots.pem"):
            shutil.copy(self.tmp / "strimzi/gateway.crt", self.tmp / name)
        for name in ("mariadb-root.password", "redis.password", "smtp.password", "s3.credentials"):
            (self.tmp / name).write_text(f"secret in {name}\n")
        example = (ROOT / "deploy/examples/site-kubernetes.yaml").read_text()
        self.init(example, "--kubernetes")
        documents = (self.state / "kubernetes/secrets.yaml").read_text().split("---\n")[1:]
        objects = {re.search(r"name: countersign-(.*)", text)[1]: {name: base64.b64decode(data) for name, data in re.findall(r'  (\S+): "(.*)"', text)}
                   for text in documents}
        self.assertEqual(sorted(objects.pop("trust")), ["ca.pem", "registry.bin", "root.pub"])
        self.assertEqual(objects, {role: self.secrets(role) for role in [*DAEMONS, "operator"]})
        self.assertEqual(objects["auditor"]["kafka.key"], (self.tmp / "strimzi/auditor.key").read_bytes())
        values = (self.state / "kubernetes/values.yaml").read_text()
        self.assertIn('acl.principal_format: "User:CN=NAME"', values)
        self.assertNotRegex(values, "secret in|listen|keyd.socket")
        self.check_programs_accept_their_files()
        self.init(example.replace("job_partitions: 12", "job_partitions: 20"))
        self.assertIn("partitions: 20", (self.state / "kubernetes/values.yaml").read_text())

    def test_documents_every_field(self):
        fields = re.findall(r'\{"([a-z0-9_.*]+)", (?!SECTION)[A-Z_]+\}', (ROOT / "cli/setup/site.c").read_text())
        documented = re.findall(r"(?m)^\| `([a-zA-Z0-9_.]+)` \|", (ROOT / "docs/reference/site-reference.md").read_text().split("## Daemon options")[0])
        self.assertEqual(sorted(documented), sorted(name.replace("*", "POOL") for name in fields))

    def test_install_keeps_keys_and_a_newer_registry(self):
        self.init(SITE + "artifacts: {directory: /var/lib/countersign/store}\n")
        self.install()
        store = self.root / "var/lib/countersign/store"
        self.assertEqual(store.stat().st_mode & 0o7777, 0o2770)
        self.assertIn(f'ReadWritePaths="{store}"', (self.root / "etc/systemd/system/countersign-signer@default.service.d/50-setup.conf").read_text())
        self.assertEqual({path.stat().st_mode & 0o777 for path in self.etc.glob("secrets/*/*")}, {0o400})
        shutil.copytree(self.state / "bundles/auditor", self.tmp / "old-bundle")
        self.countersign("trust", "rotate", "gateway", "--directory", "state/trust")
        self.init(SITE)
        before = snapshot(self.root)
        self.assertIn("--replace-keys", self.install(status=2).stderr)
        self.assertEqual(snapshot(self.root), before)
        self.install("--replace-keys")
        self.assertEqual((self.etc / "secrets/gateway/service.key").read_bytes(), (self.state / "trust/services/gateway.key").read_bytes())
        self.assertFalse(list(self.root.glob("etc/systemd/system/*/*")))
        self.countersign("setup", "install", "old-bundle", "--root", self.root)
        self.assertEqual((self.etc / "trust/registry.bin").read_bytes(), (self.state / "trust/registry.bin").read_bytes())

    def test_install_hides_the_key_daemons_options_from_other_users(self):
        self.init(SITE)
        self.install()
        modes = {path.stem: path.stat().st_mode & 0o777 for path in self.etc.glob("*.yaml")}
        self.assertEqual((modes.pop("keyd-default"), set(modes.values())), (0o640, {0o644}))

    def test_install_prepares_a_new_volume_but_not_a_used_store(self):
        self.init(SITE)
        store = self.root / "var/lib/countersign/artifacts"
        for folder, mode in (("lost+found", 0o2770), ("evidence", 0o755)):
            (store / folder).mkdir(parents=True)
            store.chmod(0o755)
            self.install()
            self.assertEqual(store.stat().st_mode & 0o7777, mode)

    def test_install_makes_the_key_daemons_spool_writable(self):
        spool = self.tmp / "spool"
        self.init(SITE + f"options: {{keyd: {{keyd.spool: {spool}}}}}\n")
        self.install()
        self.assertEqual(spool.stat().st_mode & 0o777, 0o700)
        self.assertIn(f'ReadWritePaths="{spool}"', (self.root / "etc/systemd/system/countersign-keyd@default.service.d/50-setup.conf").read_text())

    def test_install_refuses_another_installation(self):
        self.init(SITE)
        self.install()
        before = snapshot(self.root)
        shutil.rmtree(self.state)
        self.assertIn("restore that directory", self.countersign("setup", "--single-host", "site.yaml", "--root", self.root, status=2).stderr)
        self.init(SITE)
        self.assertIn("another root key", self.install("--replace-keys", status=2).stderr)
        self.assertIn("not a bundle", self.countersign("setup", "install", "state", "--root", self.root, status=2).stderr)
        self.assertEqual(snapshot(self.root), before)

    def test_install_keeps_a_handwritten_file(self):
        self.init(SITE)
        self.etc.mkdir(parents=True)
        (self.etc / "notifier.yaml").write_text("smtp.url: smtp://mine\n")
        self.assertIn("notifier.yaml was not written by setup", self.install(status=2).stderr)
        self.assertEqual(snapshot(self.etc), {"notifier.yaml": b"smtp.url: smtp://mine\n"})

    def test_upgrade_only_restarts_on_a_host_without_the_operator(self):
        self.init(SITE)
        self.countersign("setup", "install", "state/bundles/signer-default", "state/bundles/keyd-default", "--root", self.root)
        self.assertEqual(sorted(path.name for path in self.etc.glob("secrets/*")), ["keyd-default", "signer-default"])
        output = self.countersign("setup", "upgrade", "--root", self.root, "--systemctl", "false", "--dry-run").stdout
        self.assertIn("no operator's bundle", output)
        self.assertEqual(re.findall(r"restart (\S+)", output), ["countersign-keyd@default.service", "countersign-signer@default.service"])


if __name__ == "__main__":
    unittest.main()
