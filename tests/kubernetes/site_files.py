"""Creates the certificates and passwords that deploy/examples/site-kubernetes.yaml names.
SPDX-License-Identifier: Apache-2.0"""
import os
import secrets
import shutil

from common import ROOT, run

KAFKA_USERS = ("gateway", "scheduler", "notifier", "auditor", "signer-default", "operator")
SERVER_NAMES = ("kafka-kafka-bootstrap.kafka.svc", "mariadb.database.svc", "redis.database.svc", "smtp.example.com", "s3.example.com", "tsa.example.com", "sign.example.com")


def create_certificates(tls, *servers):
    """Creates a CA in the directory `tls`, a certificate for each Kafka user, and one for each of `servers`."""
    run(ROOT / "deploy/dev/certificates", tls, "client", *KAFKA_USERS)
    if servers:
        names = ",".join(["IP:127.0.0.1", *(f"DNS:{name}" for name in ("localhost", *SERVER_NAMES))])
        run(ROOT / "deploy/dev/certificates", tls, "server", *servers, env=dict(os.environ, CS_NAMES=names))


def write_site_files(directory, tls):
    """Writes the files that an operator puts beside the site file, except Strimzi's."""
    for name in ("mariadb-ca.pem", "redis-ca.pem", "timestamp-roots.pem"):
        shutil.copy(tls / "ca.pem", directory / name)
    for name in ("mariadb-root.password", "redis.password", "smtp.password", "hsm.pin"):
        (directory / name).write_text(secrets.token_hex(12) + "\n")
    (directory / "s3.credentials").write_text(f"[default]\naws_access_key_id = countersign\naws_secret_access_key = {secrets.token_hex(12)}\n")


def strimzi_secrets(tls):
    """Returns the contents of the Secrets that Strimzi would create, by name."""
    found = {user: {"user.crt": (tls / f"{user}.leaf.pem").read_text(), "user.key": (tls / f"{user}.key").read_text()} for user in KAFKA_USERS}
    return found | {"kafka-cluster-ca-cert": {"ca.crt": (tls / "ca.pem").read_text()}}
