#!/usr/bin/python3
"""Runs a MinIO server on the loopback address for tests.
SPDX-License-Identifier: Apache-2.0

Python tests use the class Minio. C tests use minio.h, which runs this file as `minio_server.py DIRECTORY [--openid]`.
It then prints the server's URL, and stops the server when its standard input is closed.
"""

import base64
import http.server
import json
import os
import secrets
import socket
import subprocess
import sys
import threading
import time
import urllib.parse
from pathlib import Path
from xml.etree import ElementTree as ET

ROOT = Path(__file__).resolve().parents[2]
START_TIMEOUT_S = 120


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def write_credentials(path, key_id, secret, session_token=None):
    """Writes a file for blob.s3.credentials_file, and returns its path."""
    path.touch(0o600)
    token_line = f"aws_session_token = {session_token}\n" if session_token else ""
    path.write_text(f"[default]\naws_access_key_id = {key_id}\naws_secret_access_key = {secret}\n{token_line}")
    return path


class OpenIdProvider:
    """Publishes a signing key and issues tokens, as Kubernetes does for service accounts."""

    def __init__(self, directory):
        self.key = directory / "openid.key"
        subprocess.run(["openssl", "genrsa", "-out", self.key, "2048"], check=True, capture_output=True)
        modulus = subprocess.check_output(["openssl", "rsa", "-in", self.key, "-noout", "-modulus"], text=True).strip().split("=")[1]
        documents = {"/keys": {"keys": [{"kty": "RSA", "alg": "RS256", "kid": "1", "e": "AQAB", "n": base64url(bytes.fromhex(modulus))}]}}

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.send_header("Content-Type", "application/json")
                self.end_headers()
                self.wfile.write(json.dumps(documents.get(self.path, {})).encode())

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        documents["/configuration"] = {"issuer": self.url, "jwks_uri": f"{self.url}/keys"}
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def token(self, audience):
        """Returns a token that MinIO maps to its policy "readwrite"."""
        claims = {"iss": self.url, "sub": "system:serviceaccount:test:countersign", "aud": audience, "exp": int(time.time()) + 3600, "policy": "readwrite"}
        signed = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "RS256", "typ": "JWT", "kid": "1"}, claims))
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", self.key], input=signed.encode())
        return f"{signed}.{base64url(signature)}"


class Minio:
    """A server with the bucket "artifacts". A `with` block starts and stops it. A restart keeps the port and the objects.

    DIRECTORY/credentials holds the root user's key. With `openid`, DIRECTORY/token holds a web identity token that the
    server accepts, and DIRECTORY/foreign-token one for another audience. With `tls`, `ca_file` verifies the server.
    """

    bucket = "artifacts"

    def __init__(self, directory, *, openid=False, tls=False, port=None):
        self.directory = Path(directory)
        (self.directory / "data" / self.bucket).mkdir(parents=True, exist_ok=True)
        self.port = port or free_port()
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.port}"
        self.ca_file = self.create_certificate() if tls else None
        self.key_id, self.secret = "countersign-test", secrets.token_hex(20)
        self.credentials_file = write_credentials(self.directory / "credentials", self.key_id, self.secret)
        self.process = None
        self.environment = {
            "HOME": str(self.directory),
            "PATH": os.environ["PATH"],
            "MINIO_ROOT_USER": self.key_id,
            "MINIO_ROOT_PASSWORD": self.secret,
            "MINIO_UPDATE": "off",
            "MINIO_BROWSER": "off",
            "MINIO_CALLHOME_ENABLE": "off",
            "MINIO_CI_CD": "on",  # allows the root disk, and reserves less memory
        }
        if openid:
            provider = OpenIdProvider(self.directory)
            (self.directory / "token").write_text(provider.token("countersign"))
            (self.directory / "foreign-token").write_text(provider.token("other"))
            self.environment["MINIO_IDENTITY_OPENID_CONFIG_URL"] = f"{provider.url}/configuration"
            self.environment["MINIO_IDENTITY_OPENID_CLIENT_ID"] = "countersign"

    def create_certificate(self):
        folder = self.directory / "certs"
        folder.mkdir(exist_ok=True)
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=minio", "-addext", "subjectAltName=IP:127.0.0.1",
                        "-keyout", folder / "private.key", "-out", folder / "public.crt"], check=True, capture_output=True)
        return folder / "public.crt"

    def start(self):
        program = subprocess.check_output([ROOT / "tests/tools/minio"], text=True).strip()
        log = self.directory / "minio.log"
        with log.open("ab") as output:
            command = [program, "server", "--address", f"127.0.0.1:{self.port}", "--certs-dir", self.directory / "certs", self.directory / "data"]
            # The server must not outlive a test that is killed.
            self.process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command], env=self.environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        deadline = time.monotonic() + START_TIMEOUT_S
        while not self.is_ready():
            if self.process.poll() is not None or time.monotonic() > deadline:
                self.stop()
                raise RuntimeError(f"MinIO did not start:\n{log.read_text()[-2000:]}")
            time.sleep(0.1)
        return self

    def is_ready(self):
        try:
            self.request("GET", "/minio/health/cluster", signed=False)
            self.request("GET", f"/{self.bucket}?location=")
        except subprocess.CalledProcessError:
            return False
        return True

    def stop(self):
        if self.process is not None:
            self.process.kill()
            self.process.wait()
            self.process = None

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.stop()

    def request(self, method, path, body=None, *, signed=True, service="s3"):
        """Sends a request with curl, independently of the product's client, and returns the response. A query must be sorted."""
        command = ["curl", "--silent", "--fail-with-body", "--noproxy", "*", "--max-time", "120", "--request", method, self.url + path]
        if self.ca_file:
            command += ["--cacert", self.ca_file]
        if signed:
            command += ["--aws-sigv4", f"aws:amz:us-east-1:{service}", "--user", f"{self.key_id}:{self.secret}"]
            command += ["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"] if service == "s3" else []
        if body is not None:
            command += ["--data-binary", "@-"]
        return subprocess.check_output(command, input=body or b"")

    def get(self, key):
        return self.request("GET", f"/{self.bucket}/{urllib.parse.quote(key)}")

    def put(self, key, body):
        self.request("PUT", f"/{self.bucket}/{urllib.parse.quote(key)}", body)

    def delete(self, key):
        self.request("DELETE", f"/{self.bucket}/{urllib.parse.quote(key)}")

    def keys(self, prefix=""):
        """Returns the keys that begin with `prefix`, in order."""
        found = []
        while True:
            query = {"list-type": "2", "prefix": prefix, "start-after": found[-1] if found else ""}
            page = ET.fromstring(self.request("GET", f"/{self.bucket}?{urllib.parse.urlencode(query, quote_via=urllib.parse.quote)}"))
            found += [key.text for key in page.iterfind("{*}Contents/{*}Key")]
            if page.findtext("{*}IsTruncated") != "true":
                return found

    def restricted_credentials(self, name, policy):
        """Writes DIRECTORY/`name` with a temporary key that has only the permissions of the IAM `policy`, and returns its path."""
        form = urllib.parse.urlencode({"Action": "AssumeRole", "Version": "2011-06-15", "Policy": json.dumps(policy)})
        response = ET.fromstring(self.request("POST", "/", form.encode(), service="sts"))
        return write_credentials(self.directory / name, *(response.findtext(f".//{{*}}{field}") for field in ("AccessKeyId", "SecretAccessKey", "SessionToken")))

    def options(self, prefix=""):
        """Returns the options that select this server as the artifact store."""
        options = {"blob.s3.url": self.url, "blob.s3.bucket": self.bucket, "blob.s3.credentials_file": str(self.credentials_file)}
        if self.ca_file:
            options["blob.s3.ca_file"] = str(self.ca_file)
        return options | ({"blob.s3.prefix": prefix} if prefix else {})


def main():
    with Minio(sys.argv[1], openid="--openid" in sys.argv[2:]) as server:
        reader = {"Effect": "Allow", "Action": ["s3:GetObject"], "Resource": [f"arn:aws:s3:::{server.bucket}/*"]}
        server.restricted_credentials("read-only-credentials", {"Version": "2012-10-17", "Statement": [reader]})
        print(server.url, flush=True)
        sys.stdin.read()


if __name__ == "__main__":
    main()
