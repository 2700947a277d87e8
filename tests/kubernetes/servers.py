"""Starts the servers that deploy/examples/site-kubernetes.yaml names, inside the node test's private network.
SPDX-License-Identifier: Apache-2.0"""
import configparser
import os
import re
import shutil

from common import BIN, ROOT, port_is_open, run, start, wait_until

PORTS = {"kafka": 9093, "mariadb": 3306, "redis": 6379, "smtp": 465, "tsa": 3161}
S3_PORT = 9000
SERVERS = ("kafka", "mariadb", "redis", "mail", "tsa", "s3", "https")  # The names of their certificates.
# Like Strimzi's, this broker uses a certificate's whole subject as the principal.
KAFKA_SETTINGS = """advertised.listeners=SSL://kafka-kafka-bootstrap.kafka.svc:9093
ssl.principal.mapping.rules=DEFAULT
super.users=User:CN=kafka;User:CN=operator
broker.session.timeout.ms=30000
"""


def start_stack(cleanup, stack, site):
    """Starts Kafka, MariaDB, Redis, the mail server and the timestamp authority. They accept the passwords in the directory `site`."""
    (stack / "ports").write_text("".join(f"{name}={port}\n" for name, port in PORTS.items()))
    (stack / "kafka.extra.properties").write_text(KAFKA_SETTINGS)
    script, environment = ROOT / "deploy/dev/stack", dict(os.environ, COUNTERSIGN_BIN=str(BIN))
    cleanup.callback(run, script, "down", stack, env=environment)
    run(script, "up", stack, "--tls", "kafka", "mariadb", "redis", "mail", "tsa", env=environment)
    shutil.copy(stack / "tsa/ca.pem", site / "timestamp-roots.pem")
    # The setup Job must create the database, the roles and the accounts itself.
    socket = re.search(r"STACK_MARIADB_SOCKET=(\S+)", (stack / "stack.env").read_text())[1]
    run("mariadb", "--no-defaults", "-uroot", f"--socket={socket}", input=f"""
        DROP DATABASE countersign; DROP USER gateway@'%', scheduler@'%', notifier@'%';
        DROP ROLE countersign_gateway, countersign_scheduler, countersign_notifier;
        CREATE USER root@'%' IDENTIFIED BY '{(site / "mariadb-root.password").read_text().strip()}'; GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;""")
    run("redis-cli", "--tls", "--cacert", stack / "tls/ca.pem", "--cert", stack / "tls/gateway.pem", "--key", stack / "tls/gateway.key",
        "CONFIG", "SET", "tls-auth-clients", "no", "requirepass", (site / "redis.password").read_text().strip())


def start_s3(cleanup, minio, stack, site):
    """Starts MinIO with the site file's bucket and credentials."""
    credentials = configparser.ConfigParser()
    credentials.read(site / "s3.credentials")
    (stack / "s3/data/example-countersign").mkdir(parents=True)
    shutil.copy(stack / "tls/s3.pem", stack / "s3/public.crt")
    shutil.copy(stack / "tls/s3.key", stack / "s3/private.key")
    environment = {"HOME": str(stack / "s3"), "PATH": os.environ["PATH"], "MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "MINIO_CALLHOME_ENABLE": "off", "MINIO_SITE_REGION": "eu-central-1",
                   "MINIO_ROOT_USER": credentials["default"]["aws_access_key_id"], "MINIO_ROOT_PASSWORD": credentials["default"]["aws_secret_access_key"]}
    start(cleanup, stack / "logs/s3.log", minio, "server", "--address", f"127.0.0.1:{S3_PORT}", "--certs-dir", stack / "s3", stack / "s3/data", env=environment)
    wait_until("MinIO listens", 300, lambda: port_is_open(S3_PORT))


def start_ingress(cleanup, stack):
    """Terminates TLS for the public URL and forwards to the gateway's Service, as an ingress controller does."""
    (stack / "ingress.conf").write_text(f"foreground = yes\npid =\n[ingress]\naccept = 127.0.0.1:443\nconnect = countersign-gateway:8080\ndelay = yes\n"
                                        f"cert = {stack}/tls/https.pem\nkey = {stack}/tls/https.key\n")
    start(cleanup, stack / "logs/ingress.log", "stunnel4", stack / "ingress.conf")
