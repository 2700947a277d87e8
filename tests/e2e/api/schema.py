#!/usr/bin/env python3
"""Tests the API with calls that schemathesis generates from docs/openapi.yaml and sends as an administrator. It needs
its own installation, because it changes everything.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""

import json
import os
import pathlib
import re
import subprocess

from world import ENV, ORG, ROOT, TMP, URL, check, http, run_scenario, submit, unique_pe, wait_final

WANTED = "schemathesis==4.32.5"


def tool():
    """Its command, installed once."""
    at = f"{ENV.get('COUNTERSIGN_DEPS', f'{ROOT}/.run/deps')}/schemathesis"
    mark = f"{at}/.complete"
    if not os.path.exists(mark) or pathlib.Path(mark).read_text() != WANTED:
        subprocess.run(["/usr/bin/python3", "-m", "venv", "--clear", at], check=True)
        subprocess.run([f"{at}/bin/pip", "install", "--quiet", "--disable-pip-version-check", WANTED], check=True)
        with open(mark, "w") as f:
            f.write(WANTED)
    return f"{at}/bin/st"


def create(collection, body):
    status, _, response = http("POST", f"{URL}/Api/v1/{ORG}/{collection}", body, token=ENV["COUNTERSIGN_ADMIN_TOKEN"])
    check(status == 201, f"{collection}: {status} {response}")
    return json.loads(response)


def generated_calls_cause_no_server_error():
    """No call gets a server error, and the administrator's API token works until the end."""
    request = submit(unique_pe())
    wait_final(request, expect="Completed")
    # The generated calls use this user and token. With the administrator's own, they would soon lock themselves out.
    user = create("Users", {"slug": f"spare-{request[:8]}", "name": "Spare", "isCi": True, "responsible": "ada"})["userId"]
    token = create("Tokens", {"userId": user, "name": "spare"})["tokenId"]
    existing = {"organizationId": ORG, "requestId": request, "userId": user, "tokenId": token}  # all other IDs get the same response
    pathlib.Path(f"{TMP}/schemathesis.toml").write_text("[parameters]\n" + "".join(f'"path.{name}" = "{value}"\n' for name, value in existing.items()))
    p = subprocess.run([tool(), "--config-file", f"{TMP}/schemathesis.toml", "run", f"{ROOT}/docs/openapi.yaml", "--url", URL, "--header", f"Authorization: Bearer {ENV['COUNTERSIGN_ADMIN_TOKEN']}", "--checks", "not_a_server_error",
                        "--exclude-operation-id", "events",  # without an end
                        "--exclude-operation-id", "submitFromGitHub",  # this gateway would ask the real one
                        "--phases", "examples,coverage,fuzzing", "--max-examples", "30", "--seed", "15", "--continue-on-failure", "--warnings", "off", "--no-color"],
                       capture_output=True, text=True, cwd=TMP, timeout=840)
    ran = re.search(r"(\d+) generated", p.stdout)
    check(p.returncode == 0 and ran and int(ran.group(1)) > 1000, p.stdout[-6000:] + p.stderr[-2000:])
    check(http("GET", f"{URL}/Api/v1/{ORG}/Users", token=ENV["COUNTERSIGN_ADMIN_TOKEN"])[0] == 200, "the generated calls lost their access, so the later ones tested nothing")


if __name__ == "__main__":
    run_scenario(globals())
