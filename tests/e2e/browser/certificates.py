"""Tests the certificate pages in Chromium. This file prepares the files, and web/tests/certificates.mjs has the browser steps.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import subprocess
import uuid

from api.certificate_import import P256, create_pfx
from browser.pages import people
from support.organization import Organization
from world import ENV, ROOT, RUN, TMP, URL, check, run_scenario


def run_steps(scenario, **inputs):
    """Runs the browser steps, and returns the organization's certificates by slug."""
    pictures = f"{RUN}/pages/{scenario}"
    given = {"url": URL, "pictures": pictures, "cookies": {name: p["cookie"] for name, p in people("ada", "dora").items()}, "folder": TMP, "ca": ENV["COUNTERSIGN_CERTIFICATES"], **inputs}
    done = subprocess.run(["node", f"{ROOT}/web/tests/certificates.mjs", scenario], check=False, capture_output=True, text=True, timeout=280, cwd=f"{ROOT}/web",
                          env=dict(os.environ, STORY=json.dumps(given)))
    check(done.returncode == 0, f"{done.stdout}{done.stderr}\npictures: {pictures}")
    return {c["slug"]: c for c in Organization.quickstart().call("GET", "Certificates")["certificates"]}


def imports_a_pfx_file_in_a_browser():
    """WebCrypto encrypts a file that the key daemon can read. A wrong password is shown at its field."""
    name, password = f"pfx-{uuid.uuid4().hex[:6]}", "Größe-密码"
    certificate = run_steps("imports_pfx", name=name, file=create_pfx(name, password, P256, ("-legacy",)), password=password)[name]
    check((certificate["purpose"], certificate["details"]["subject"]) == ("release", f"CN={name}"), f"{certificate}")


def creates_and_renews_certificates_in_a_browser():
    """The forms create a self-signed certificate and one from a CSR, and renew them with the same key and with a new one."""
    name = f"key-{uuid.uuid4().hex[:6]}"
    certificates = run_steps("creates_and_renews", name=name)
    check(certificates[name]["successor"] == f"{name}-next" and certificates[name]["revision"] == 3, f"{certificates[name]}")
    check(f"{name}-test" not in certificates, "the test certificate was not deleted")


if __name__ == "__main__":
    run_scenario(globals())
