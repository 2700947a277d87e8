"""Runs `countersign setup` against a private Kafka, MariaDB and Redis, and starts the daemons from the generated files.
Usage: installs.py BIN-FOLDER [TEST...]
SPDX-License-Identifier: Apache-2.0"""
import pathlib
import re
import shutil
import socket
import unittest

from support import BIN, DAEMONS, ROOT, SetupTest, snapshot

SYSTEMCTL = pathlib.Path(__file__).resolve().with_name("systemctl")
EXECUTABLES = sorted(pathlib.Path("/usr/lib/systemd/boot/efi").glob("systemd-boot*.efi"))


def unit(role):
    return f"countersign-{role.replace('-', '@', 1)}.service"


class Installs(SetupTest):
    def setUp(self):
        super().setUp()
        self.env |= {"TEST_ROOT": str(self.root), "TEST_BIN": str(BIN), "COUNTERSIGN_BIN": str(BIN)}
        self.folder = self.tmp / "stack"
        self.folder.mkdir()
        self.stack = {}
        self.control = ("--root", self.root, "--systemctl", SYSTEMCTL)
        self.addCleanup(self.run_program, ROOT / "deploy/dev/stack", "down", self.folder)
        self.addCleanup(self.stop_daemons)
        # The tests send no mail. This socket keeps other programs off the relay's port.
        self.relay = self.enterContext(socket.socket())
        self.relay.bind(("127.0.0.1", 0))
        (self.tmp / "pages").mkdir()
        for page in ("app.html", "decide.html"):
            (self.tmp / "pages" / page).write_text("<!doctype html><title>Test</title>")

    def stop_daemons(self):
        for path in self.root.glob("*.pid"):
            self.run_program(SYSTEMCTL, "stop", unit(path.stem))

    def start_servers(self, *words):
        self.run_program(ROOT / "deploy/dev/stack", "up", self.folder, *words)
        self.stack = dict(re.findall(r"(\w+)=(\S+)", (self.folder / "stack.env").read_text()))

    def port(self, name):
        return int(self.run_program(ROOT / "deploy/dev/port", self.folder / "ports", name).stdout)

    def sql(self, statements, user="root", **keywords):
        return self.run_program("mariadb", "--no-defaults", f"-u{user}", f"--socket={self.stack['STACK_MARIADB_SOCKET']}", "-N", stdin=statements, **keywords).stdout

    def plain_site(self):
        """Describes the servers without TLS. Its database does not exist yet."""
        options = {role: {"health.listen": f"127.0.0.1:{self.port(role)}"} for role in DAEMONS if role != "keyd-default"}
        options["gateway"]["web.directory"] = str(self.tmp / "pages")
        return {"public_url": f"http://localhost:{self.port('https')}",
                "kafka": {"brokers": f"127.0.0.1:{self.port('kafka')}", "single_broker": True},
                "mariadb": {"socket": self.stack.get("STACK_MARIADB_SOCKET"), "database": "fresh"},
                "redis": {"host": "127.0.0.1", "port": self.port("redis")},
                "mail": {"url": f"smtp://127.0.0.1:{self.relay.getsockname()[1]}", "from": "countersign@example.com"},
                "timestamps": {"urls": f"http://127.0.0.1:{self.port('tsa')}/", "ca_file": "stack/tsa/ca.pem"},
                "audit_log": {"url": f"http://127.0.0.1:{self.port('log')}"},
                "pools": {"default": {"software_keys": True}},
                "options": options}

    def servers(self, *flags, **keywords):
        return self.countersign("setup", "servers", "--config", "state/bundles/operator/operator.yaml", *flags, **keywords)

    def restarts(self):
        """Returns the units that were restarted since the last call."""
        calls = (self.root / "calls").read_text()
        (self.root / "calls").unlink()
        return re.findall(r"(?m)^restart (\S+)", calls)

    def test_starts_an_installation(self):
        self.start_servers("kafka", "mariadb", "redis", "tsa")
        self.init(self.plain_site())
        self.assertIn("the database does not exist", self.servers("--dry-run", "--only", "mariadb").stdout)
        self.assertEqual(self.sql("SHOW DATABASES LIKE 'fresh'"), "")
        self.servers()
        self.assertEqual(self.install("--systemctl", SYSTEMCTL).stdout.count(" is ready"), 5)
        self.assertLessEqual({f"enable {unit(role)}" for role in DAEMONS}, set((self.root / "calls").read_text().splitlines()))
        link = self.countersign("setup", "organization", "site.yaml", "--root", self.root).stdout.splitlines()[-1]
        self.assertRegex(link, f"^http://localhost:{self.port('https')}/.*#.")
        self.restarts()
        self.install("--systemctl", SYSTEMCTL)
        self.assertEqual(self.restarts(), [])
        self.assertIn(" 0 pending", self.run_program(BIN / "countersign-migrate", "--config", self.etc / "operator.yaml", "status").stdout)
        self.run_program(BIN / "countersign-topics", "--config", self.etc / "operator.yaml", "check")

    def encrypted_site(self):
        """Describes servers that use certificates of setup's private CA, and starts them."""
        self.start_servers("tsa", "token")
        site = self.plain_site()
        site["public_url"] = f"https://localhost:{self.port('https')}"
        site["audit_log"] = {"url": f"https://localhost:{self.port('log')}"}
        # The broker reaches its controller at 127.0.0.1, so its certificate needs both names.
        site["kafka"] |= {"brokers": [f"{host}:{self.port('kafka')}" for host in ("localhost", "127.0.0.1")], "tls": True, "job_partitions": 2}
        site["mariadb"] = {"host": "localhost", "port": self.port("mariadb"), "database": "fresh", "client_certificates": True,
                           "administrator": {"user": "dba", "password_file": "dba.password"}}
        site["redis"] |= {"host": "localhost", "client_certificates": True}
        site["organization"] = {"slug": "acme", "name": "Acme", "administrator": {"slug": "ada", "name": "Ada", "email": "ada@example.com"}}
        (self.tmp / "dba.password").write_text("dba's secret\n")
        self.write_site(site)
        state = self.root / "var/lib/countersign-setup"
        self.countersign("setup", "init", "site.yaml", "--directory", state)
        self.state = state
        tls = self.folder / "tls"
        shutil.copytree(state / "tls/servers", tls)
        for name in ("ca.pem", "ca.key"):
            shutil.copy(state / "tls" / name, tls)
        (tls / "issued").mkdir()
        for name, text in (("index.txt", ""), ("serial", "1000\n"), ("crlnumber", "1000\n")):
            (tls / name).write_text(text)
        self.run_program(ROOT / "deploy/dev/certificates", tls, "client", "unused")
        self.run_program(ROOT / "deploy/dev/certificates", tls, "revoke", "unused")  # The stack needs a revocation list.
        self.start_servers("kafka", "mariadb", "redis")
        self.sql("""CREATE USER dba@'%' IDENTIFIED BY "dba's secret"; GRANT ALL ON *.* TO dba@'%' WITH GRANT OPTION;
                    DROP ROLE countersign_gateway, countersign_scheduler, countersign_notifier""")
        return site

    def single_host(self, site, **keywords):
        self.write_site(site)
        return self.countersign("setup", "--single-host", "site.yaml", *self.control, **keywords)

    def sign_with(self, pool, site):
        """Adds a key in the pool to the starter organization.yaml, and signs a file with it."""
        folder = self.state / "organizations/acme"
        keys = (BIN / "countersign-keys", "--config", self.etc / f"keyd-{pool}.yaml", f"--label={pool}")
        self.run_program(*keys, "--type=ec-p256", "generate")
        self.run_program(*keys, "csr")
        self.make_certificate("issuer.pem", "issuer.key")
        (self.tmp / "extensions").write_text("extendedKeyUsage=codeSigning\nkeyUsage=critical,digitalSignature\nbasicConstraints=CA:false\n")
        leaf = self.run_program("openssl", "x509", "-req", "-in", f"{pool}.csr", "-CA", "issuer.pem", "-CAkey", "issuer.key", "-extfile", "extensions").stdout
        (self.tmp / "chain.pem").write_text(leaf + (self.tmp / "issuer.pem").read_text())
        (self.tmp / "organization.yaml").write_text((folder / "organization.yaml").read_text() + f"""\
  certificates:
    - {{slug: {pool}, name: Test {pool}, pool: {pool}, key: {pool}, chain: chain.pem, purpose: test}}
  projects:
    - slug: {pool}
      name: Project {pool}
      artifact-configurations:
        - slug: default
          name: Executable
          default: true
          xml: <artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1"><pe-file><authenticode-sign/></pe-file></artifact-configuration>
      signing-policies:
        - {{slug: test, name: Test, certificate: {pool}, quorum: 0, submitters: [ada]}}
""")
        client = dict(re.findall(r"^#   export (\w+)=(.*)", (folder / "organization.yaml").read_text(), re.M))
        self.assertEqual(client["COUNTERSIGN_URL"], site["public_url"])
        client |= {"COUNTERSIGN_TLS_CA_FILE": str(self.etc / "tls/ca.pem"), "COUNTERSIGN_TOKEN": (folder / "administrator.token").read_text().strip()}
        self.countersign("config", "apply", "organization.yaml", **client)
        self.countersign("submit", EXECUTABLES[0], "--project", pool, "--policy", "test", "-o", f"{pool}.exe", **client)
        self.run_program("osslsigncode", "verify", "-CAfile", "issuer.pem", "-TSA-CAfile", "stack/tsa/ca.pem", "-in", f"{pool}.exe")

    def test_installs_a_single_host_with_tls_and_acls(self):
        site = self.encrypted_site()
        self.assertIn("super.users", self.single_host(site, status=2).stderr)
        self.assertFalse(self.etc.exists())
        site["kafka"]["administrator"] = {"certificate": "stack/tls/kafka.pem", "key": "stack/tls/kafka.key"}
        output = self.single_host(site).stdout
        self.assertIn(f"The root key is {self.state}/trust/root.key", output)
        self.assertRegex(output.splitlines()[-1], f"^{site['public_url']}/account#.")
        self.sign_with("default", site)
        refusal = self.run_program(BIN / "countersign-topics", "--config", self.etc / "operator.yaml", "--topics.pools=other", "apply", status=1,
                                   COUNTERSIGN_KAFKA_CERTIFICATE=str(self.etc / "secrets/gateway/tls.pem"), COUNTERSIGN_KAFKA_KEY=str(self.etc / "secrets/gateway/tls.key"))
        self.assertRegex(refusal.stderr, "(?i)authoriz")

        self.restarts()
        before = snapshot(self.etc) | snapshot(self.state)
        self.assertIn("already exists", self.single_host(site).stdout)
        self.assertEqual((self.restarts(), snapshot(self.etc) | snapshot(self.state)), ([], before))

        site["pools"]["second"] = {"pkcs11": {"module": self.stack["COUNTERSIGN_PKCS11_MODULE"], "token": "countersign", "pin_file": "stack/token.pin",
                                              "environment": f"SOFTHSM2_CONF={self.stack['SOFTHSM2_CONF']}"}}
        site["options"]["signer-second"] = {"health.listen": f"127.0.0.1:{self.port('signer-second')}"}
        self.single_host(site)
        self.sign_with("second", site)

        self.restarts()
        self.sql("REVOKE SELECT ON fresh.requests FROM countersign_notifier")
        self.countersign("setup", "upgrade", *self.control)
        order = ["auditor", "keyd-default", "keyd-second", "signer-default", "signer-second", "scheduler", "notifier", "gateway"]
        self.assertEqual(self.restarts(), [unit(role) for role in order])
        self.assertIn("`requests`", self.sql("SHOW GRANTS FOR countersign_notifier"))

        with open(self.etc / "scheduler.yaml", "a", encoding="utf-8") as file:
            file.write('no_such_option: "1"\n')
        self.assertIn("journalctl -u countersign-scheduler", self.countersign("setup", "upgrade", *self.control, status=2).stderr)
        self.assertEqual(self.restarts()[-1], unit("scheduler"))

    def test_prints_commands_for_sasl_and_foreign_servers(self):
        self.start_servers("--tls", "--sasl", "kafka", "mariadb")
        site = self.plain_site()
        site["timestamps"]["ca_file"] = "stack/tls/ca.pem"
        site["mariadb"] = {"host": "localhost", "port": self.port("mariadb"), "database": "fresh", "ca_file": "stack/tls/ca.pem"}
        site["kafka"] = {"brokers": self.stack["STACK_KAFKA_SASL_SSL"], "single_broker": True, "ca_file": "stack/tls/ca.pem", "authentication": "PLAIN",
                         "user": "sasl", "password_file": "stack/kafka.password", "principal": "User:CN=ROLE", "acls": False}
        self.init(site)
        for _ in range(2):
            self.sql(self.servers("--print", "--only", "mariadb").stdout)
        migrate = (BIN / "countersign-migrate", f"--mariadb.socket={self.stack['STACK_MARIADB_SOCKET']}", "--mariadb.user=root")
        self.run_program(*migrate, "up")
        schemas = [self.sql(f"SELECT table_name, column_name, column_type FROM information_schema.columns WHERE table_schema = '{name}' "
                            "AND table_name <> 'schema_steps' ORDER BY 1, 2") for name in ("fresh", "countersign")]
        self.assertEqual(*schemas)
        self.run_program(*migrate, "--mariadb.database=fresh", "status")
        self.run_program(*migrate, "--mariadb.database=absent", "status", status=3)
        self.assertIn("countersign-migrate create", self.run_program(*migrate, "--mariadb.database=absent", "--migrate.wait=0s", "up", status=1).stderr)
        password = (self.state / "bundles/notifier/secrets/notifier/mariadb.password").read_text()
        login = ("mariadb", "--no-defaults", "-ucountersign-notifier", "-h127.0.0.1", f"-P{self.port('mariadb')}", "--ssl", "fresh", "-e")
        self.run_program(*login, "SELECT 1 FROM requests", MYSQL_PWD=password)
        self.run_program(*login, "DELETE FROM requests", MYSQL_PWD=password, status=1)

        output = self.servers().stdout
        self.assertEqual(output.count("skipped"), 2)
        self.assertIn("12 topics match", output)
        commands = self.servers("--print", "--only", "kafka").stdout
        self.assertRegex(commands, r"--allow-principal 'User:CN=signer-default' --operation WRITE .*--topic 'cs.results'")
        self.assertRegex(commands, r"--topic 'cs.jobs.default.fast' --partitions 12 ")
        self.assertLess(commands.rindex("kafka-acls.sh"), commands.index("kafka-topics.sh"))
        self.run_program("sh", "-n", stdin=commands)


if __name__ == "__main__":
    unittest.main()
