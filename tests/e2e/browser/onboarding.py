#!/usr/bin/env python3
"""Tests the path of a new company from an empty organization to its first signed file, in Chromium. This file prepares
the installation, and web/tests/founding.mjs has the browser steps.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import re
import subprocess
import uuid
from pathlib import Path

from api.accounts import mailed_link
from browser.pages import executable
from support.organization import require_signed_policies
from world import ENV, ROOT, RUN, TMP, URL, check, cli, fail, http, invitation, osslsigncode_accepts, run_scenario, wait_until


def founded(company):
    """What an operator does: the organisation, its first administrator, and the key that she signs with. (id, her token, her key, her invitation)"""
    token, key = f"{TMP}/admin.token", f"{TMP}/fay.key"
    gateway = [f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", "--organization", company]
    done = subprocess.run([*gateway, "--name", "New Ltd", "--administrator", "fay", "--administrator_name", "Fay Founder", "--administrator_email", f"fay@{company}.example", "--token_file", token, "bootstrap"], capture_output=True, text=True, check=False)
    check(done.returncode == 0, done.stdout + done.stderr)
    subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign", "trust", "administrator", "add", "--directory", f"{RUN}/trust", "--name", "Fay Founder", "--key", key, "--organization", company],
                   env={**ENV, "COUNTERSIGN_ROOT_PASSPHRASE_FILE": f"{RUN}/trust/root.passphrase"}, check=True, capture_output=True)
    link = subprocess.run([*gateway, "--user", "fay", "invite"], capture_output=True, text=True, check=True).stdout
    return re.search(r"^organization (\S+)$", done.stdout, re.M).group(1), Path(token).read_text().strip(), key, re.search(r"/account#\S+", link).group(0)


def comes_from_nothing_to_a_signed_file():
    """Two people are invited, a key is made and certified, a project and its policy set up: no file is edited, and no command typed but the administrator's signature."""
    company, program = f"new-{uuid.uuid4().hex[:6]}", executable()
    organization, token, key, invited = founded(company)

    def tell(chapter, **more):
        pictures = f"{RUN}/pages/{chapter}"
        given = {"url": URL, "pictures": pictures, "company": company, "file": program, "certificates": ENV["COUNTERSIGN_CERTIFICATES"], **more}
        p = subprocess.run(["node", f"{ROOT}/web/tests/founding.mjs", chapter], capture_output=True, text=True, timeout=280, cwd=f"{ROOT}/web", env=dict(os.environ, STORY=json.dumps(given)), check=False)
        if p.returncode != 0:
            fail(f"{p.stdout}{p.stderr}\npictures: {pictures}")
        return p.stdout.strip()

    def link(person):
        return f"/account#{mailed_link(f'{person}@{company}.example', 'You are invited to New Ltd')}"
    cookie = tell("is_welcome", links=[invited])
    tell("invites_two_people", cookie=cookie)
    tell("gets_a_certificate", cookie=cookie)
    api = f"{URL}/Api/v1/{organization}"
    for certificate in json.loads(http("GET", f"{api}/Certificates", token=token)[2])["certificates"]:
        require_signed_policies(company, certificate["chain"])
    tell("makes_a_project", cookie=cookie)
    draft = json.loads(http("GET", f"{api}/Drafts", token=token)[2])["drafts"][0]["draftId"]
    cli("policy", "sign", "--organization-id", organization, "--draft", draft, "--key", key, "--yes", token=token)
    tell("sends_a_file", links=[link("omar")])
    request = json.loads(http("GET", f"{api}/SigningRequests", token=token)[2])["signingRequests"][0]["signingRequestId"]
    mail = invitation(request, f"nina@{company}.example")
    tell("approves", links=[f"/decide#{mail.token}"], code=mail.approve)

    def signed():
        status, _, file = http("GET", f"{api}/SigningRequests/{request}/SignedArtifact", token=token)
        return file if status == 200 else None
    osslsigncode_accepts(wait_until("the signed file", 60, signed))
    tell("reads_what_happened", cookie=cookie)


if __name__ == "__main__":
    run_scenario(globals())
