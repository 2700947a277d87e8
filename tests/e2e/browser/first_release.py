#!/usr/bin/env python3
"""Tests the path from an empty installation with default settings to a signed release, in Chromium. The administrator
uses only the browser and the mailbox. This file plays the CA, and web/tests/first_release.mjs has the browser steps.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import subprocess
from pathlib import Path

from world import ENV, ROOT, RUN, TMP, URL, check, cli, osslsigncode_accepts, run_scenario, unique_pe

PFX_PASSWORD = "grüne Wiese 7"
EXTENSIONS = "extendedKeyUsage=codeSigning\nkeyUsage=critical,digitalSignature\nbasicConstraints=critical,CA:false\n"


def create_pfx(folder: Path) -> None:
    """Writes company.pfx, as a CA would deliver it. The browser test reuses the file 'extensions' to answer a CSR."""
    ca = ENV["COUNTERSIGN_CERTIFICATES"]
    (folder / "extensions").write_text(EXTENSIONS)
    for command in (
        ["req", "-new", "-newkey", "rsa:3072", "-nodes", "-subj", "/CN=Acme Imported/O=Acme Corp", "-keyout", "pfx.key", "-out", "pfx.csr"],
        ["x509", "-req", "-in", "pfx.csr", "-CA", f"{ca}/ca.pem", "-CAkey", f"{ca}/ca.key", "-CAcreateserial", "-days", "400", "-extfile", "extensions", "-out", "pfx.pem"],
        ["pkcs12", "-export", "-inkey", "pfx.key", "-in", "pfx.pem", "-certfile", f"{ca}/ca.pem", "-passout", f"pass:{PFX_PASSWORD}", "-out", "company.pfx"],
    ):
        subprocess.run(["openssl", *command], cwd=folder, check=True, capture_output=True)


def signs_a_first_release_in_a_browser():
    folder = Path(TMP)
    create_pfx(folder)
    (folder / "viewer.exe").write_bytes(unique_pe())
    given = {"url": URL, "pictures": f"{RUN}/pages/first_release", "link": Path(f"{RUN}/setup-link").read_text().strip(), "mailbox": ENV["COUNTERSIGN_MAIL_URL"],
             "folder": TMP, "ca": ENV["COUNTERSIGN_CERTIFICATES"], "pfxPassword": PFX_PASSWORD, "path": f"{ENV['COUNTERSIGN_BIN']}:{os.environ['PATH']}"}
    done = subprocess.run(["node", f"{ROOT}/web/tests/first_release.mjs"], capture_output=True, text=True, timeout=850, cwd=f"{ROOT}/web", env=dict(os.environ, STORY=json.dumps(given)), check=False)
    check(done.returncode == 0, f"{done.stdout}{done.stderr}\npictures: {given['pictures']}")

    check("CN=Acme Corp" in osslsigncode_accepts((folder / "downloaded.exe").read_bytes()), "the release has another certificate")
    check("CN=Acme Imported" in osslsigncode_accepts((folder / "imported.exe").read_bytes()), "the imported key did not sign")
    check(cli("audit", "verify").stdout.rstrip().endswith("PASS"), "the audit log does not verify")


if __name__ == "__main__":
    run_scenario(globals())
