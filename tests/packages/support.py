"""Starts the servers for the package tests, and acts as the people who use the installation's web pages.

The tests run in a network namespace of their own, so the servers use their standard ports.
SPDX-License-Identifier: Apache-2.0"""

import json
import os
import re
import subprocess
import time
import urllib.error
import urllib.request
import uuid
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DEADLINE_S = 600
MAILBOX = "http://127.0.0.1:1080/api/email"
TSA_URL = "http://127.0.0.1:3180/"
PASSWORD = "correct horse battery staple 42"
APPROVER = "omar@example.com"
ONE_EXECUTABLE = """<artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1">
  <pe-file><authenticode-sign/></pe-file>
</artifact-configuration>"""


def step(text):
    print(f"==> {text}", flush=True)


def check(condition, message):
    if not condition:
        raise AssertionError(message)


def run(*command, status=0, **options):
    """Runs a command, checks its exit status unless 'status' is None, and returns its standard output and error."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=2 * DEADLINE_S, **options)
    check(status in (None, done.returncode), f"{command[-1]} exited with {done.returncode}:\n{done.stdout[-6000:]}")
    return done.stdout


def wait_for(what, probe):
    """Returns the first true result of probe(). A refused connection counts as false."""
    deadline = time.monotonic() + DEADLINE_S
    while time.monotonic() < deadline:
        try:
            if result := probe():
                return result
        except urllib.error.URLError:
            pass
        time.sleep(0.5)
    raise AssertionError(f"timed out waiting for {what}")


def start_servers(directory, smtp_port, *parts):
    """Starts parts of deploy/dev/stack. They end with the test's PID namespace. Returns the path of the TSA's root certificate."""
    directory.mkdir()
    (directory / "ports").write_text(f"kafka=9092\nkafka_controller=9093\nmariadb=3306\nredis=6379\nsmtp={smtp_port}\nmail_web=1080\ntsa=3180\n")
    run(ROOT / "deploy/dev/stack", "up", directory, *parts, env=os.environ | {"COUNTERSIGN_STACK_TCP": "yes"})
    return directory / "tsa/ca.pem"


def use_test_tsa(site):
    """Returns the text of a site.yaml in which the test's TSA replaces the public one."""
    changed, count = re.subn(r"(?m)^(  urls:) .*$", rf"\1 {TSA_URL}", site)
    check(count == 1, "site.yaml does not have exactly one line for the TSA's URLs")
    return changed


def unique_executable():
    return Path("/usr/lib/systemd/boot/efi/systemd-bootx64.efi").read_bytes() + uuid.uuid4().bytes


def mails_to(address):
    with urllib.request.urlopen(MAILBOX, timeout=60) as response:
        return [mail["text"].replace("\r", "") for mail in json.load(response) if mail["to"][0]["address"] == address]


class Browser:
    """Calls the API with a session cookie, as the web pages do."""

    def __init__(self, url, tls=None):
        self.url, self.tls, self.headers, self.organization = url, tls, {"Content-Type": "application/json"}, None

    def call(self, path, body=None):
        request = urllib.request.Request(f"{self.url}/Api/v1/{path}", None if body is None else json.dumps(body).encode(), self.headers)
        try:
            with urllib.request.urlopen(request, timeout=120, context=self.tls) as response:
                if cookie := response.headers["Set-Cookie"]:
                    self.headers["Cookie"] = cookie.split(";")[0]
                return json.load(response)
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{path}: {error.code} {error.read().decode()}") from None

    def api(self, path, body=None):
        return self.call(f"{self.organization}/{path}", body)

    def open_page(self, link):
        with urllib.request.urlopen(urllib.request.Request(link, headers={"Accept": "text/html"}), timeout=120, context=self.tls) as response:
            return response.read().decode()

    def create_organization(self, first_run_link):
        script = re.search(r'src="(/assets/[^"]+\.js)"', self.open_page(first_run_link))
        check(script and self.open_page(self.url + script[1]), "the gateway does not serve the web application")
        self.call("Signup", {"token": first_run_link.split("#")[1], "organizationName": "Example", "organizationSlug": "example",
                             "name": "Nina Novak", "slug": "nina", "email": "nina@example.com", "password": PASSWORD})
        session = self.call("Sessions", {"address": "nina@example.com", "password": PASSWORD})
        self.headers["X-CSRF-Token"] = session["csrfToken"]
        self.organization = session["organizationId"]

    def create_certificate(self, slug, pool="default"):
        """Has the pool create a key with a self-signed certificate, and returns the certificate as PEM."""
        key_id = self.api("Keys", {"label": slug, "pool": pool, "subject": "CN=Example Ltd", "selfSigned": True})["keyId"]
        key = wait_for("the new key", lambda: (found := self.api(f"Keys/{key_id}"))["state"] != "asked" and found)
        check("certificate" in key, f"the key has no certificate: {key}")
        self.api("Certificates", {"slug": slug, "name": slug, "pool": pool, "key": slug, "purpose": "test", "chain": key["certificate"]})
        return key["certificate"]

    def create_policy(self, slug, certificate):
        self.api("SigningPolicies", {"project": "viewer", "slug": slug, "name": slug, "certificate": certificate,
                                     "submitters": ["builds"], "approvers": ["omar"], "quorum": 1})

    def create_project(self, certificate):
        """Invites an approver, and creates the project viewer with the policy release-signing. Returns a CI user's API token."""
        self.api("Users", {"slug": "omar", "name": "Omar Okoye", "email": APPROVER})
        invitation = wait_for("the approver's invitation", lambda: mails_to(APPROVER))[0]
        Browser(self.url, self.tls).call("Accounts/Link", {"token": re.search(r"https?://\S+#(\S+)", invitation)[1], "password": PASSWORD})
        builds = self.api("Users", {"slug": "builds", "name": "Builds", "isCi": True, "responsible": "nina"})["userId"]
        self.api("Projects", {"slug": "viewer", "name": "Viewer"})
        self.api("ArtifactConfigurations", {"project": "viewer", "slug": "default", "name": "One executable", "xml": ONE_EXECUTABLE, "default": True})
        self.create_policy("release-signing", certificate)
        return self.api("Tokens", {"name": "builds", "userId": builds})["token"]


class Approver:
    """Approves signing requests with the link and the code of each approval mail."""

    def __init__(self, url, tls=None):
        self.browser, self.used = Browser(url, tls), set()

    def wait_for_mail(self, request=""):
        def unused():
            return [mail for mail in mails_to(APPROVER) if "Code to approve:" in mail and request in mail and mail not in self.used]
        return wait_for("an approval mail", unused)[0]

    def approve(self, request=""):
        mail = self.wait_for_mail(request)
        self.used.add(mail)
        self.browser.call("Decisions", {"token": re.search(r"(?m)^Link: \S+#(\S+)$", mail)[1], "code": re.search(r"(?m)^Code to approve: (\S+)$", mail)[1]})


def check_verified(output):
    """Checks the output of osslsigncode verify, which exits with 0 even if it cannot verify the timestamp."""
    check(re.search(r"(?m)^Signature verification: ok", output) and "Timestamp Server Signature verification: ok" in output, output)
