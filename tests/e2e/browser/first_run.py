#!/usr/bin/env python3
"""Tests the first-run page, the menu and the organization switch in Chromium, on an installation that
`quickstart --empty` created. web/tests/first_run.mjs has the browser steps.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import subprocess
from pathlib import Path

from notices import webhooks
from world import ENV, ROOT, RUN, URL, check, run_scenario


def creates_and_switches_organizations_in_a_browser():
    with webhooks.Receiver(lambda _r, _n: (500, {}, "out of order")) as receiver, webhooks.notifier(webhooks.HERE):
        given = {"url": URL, "pictures": f"{RUN}/pages/first_run", "link": Path(f"{RUN}/setup-link").read_text().strip(), "mailbox": ENV["COUNTERSIGN_MAIL_URL"], "receiver": receiver.url}
        done = subprocess.run(["node", f"{ROOT}/web/tests/first_run.mjs"], capture_output=True, text=True, timeout=280, cwd=f"{ROOT}/web", env=dict(os.environ, STORY=json.dumps(given)), check=False)
    check(done.returncode == 0, f"{done.stdout}{done.stderr}\npictures: {given['pictures']}")


if __name__ == "__main__":
    run_scenario(globals())
