"""Runs the Countersign containers of deploy/compose/compose.yaml under bubblewrap, and signs a file after an approval.

Usage: containers.py WORK-DIRECTORY. tests/packages/run prepares that directory: image/ is the unpacked image, and compose.json is the
output of `docker-compose config`. Each container gets the user, command and volumes that the Compose file gives it. The servers
come from deploy/dev/stack instead of their images.
SPDX-License-Identifier: Apache-2.0"""

import json
import re
import shutil
import subprocess
import sys
import urllib.request
from pathlib import Path

from support import ROOT, Approver, Browser, check, check_verified, run, start_servers, step, unique_executable, use_test_tsa, wait_for

WORK = Path(sys.argv[1])
IMAGE = WORK / "image/rootfs"
PROCESS = json.loads((WORK / "image/config.json").read_text())["process"]
SERVICES = json.loads((WORK / "compose.json").read_text())["services"]
DAEMONS = ["keyd", "gateway", "scheduler", "notifier", "auditor", "signer"]
TRIAL = WORK / "trial"
URL = "http://localhost:8080"


def mount_source(volume):
    """Returns the directory of a volume. Like Docker, it copies the image's directory and its owner to a new volume."""
    mount_point = IMAGE / volume["target"].lstrip("/")
    mount_point.mkdir(parents=True, exist_ok=True)
    if volume["type"] == "bind":
        check(Path(volume["source"]) == ROOT / "deploy/compose", f"unexpected bind mount {volume}")
        return TRIAL
    source = WORK / f"volume-{volume['source']}"
    if not source.exists():
        run("cp", "-a", mount_point, source)
    return source


def container(name, *command):
    """Returns the command line that runs the service's own command, or another one, in the service's container."""
    service = SERVICES[name]
    check(service["read_only"] and service["cap_drop"] == ["ALL"] and "cap_add" not in service, f"{name} is writable or has capabilities")
    uid, gid = service["user"].split(":")
    words = ["bwrap", "--unshare-pid", "--unshare-ipc", "--as-pid-1", "--ro-bind", IMAGE, "/", "--proc", "/proc", "--dev", "/dev", "--chdir", "/", "--clearenv"]
    for variable in PROCESS["env"]:
        words += ["--setenv", *variable.split("=", 1)]
    for directory in service["tmpfs"]:
        words += ["--perms", "1777", "--tmpfs", directory]
    for volume in service["volumes"]:
        words += ["--ro-bind" if volume.get("read_only") else "--bind", mount_source(volume), volume["target"]]
    return [*words, "setpriv", "--reuid", uid, "--regid", gid, "--clear-groups", "--bounding-set=-all", "--inh-caps=-all", "--no-new-privs",
            *(command or service["command"])]


def check_image():
    check((PROCESS["user"]["uid"], PROCESS["user"]["gid"]) == (10001, 10001), f"the image's user is {PROCESS['user']}")
    privileged = run("find", IMAGE, "-type", "f", "-perm", "/6000")
    check(privileged == "", f"the image has set-user-ID or set-group-ID programs:\n{privileged}")
    for name in ("setup", "signer"):
        check(re.search(r"CapEff:\s+0+\n", run(*container(name, "cat", "/proc/self/status"))), f"{name} has capabilities")


def is_ready(port):
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/readyz", timeout=60):
        return True


def start_daemons():
    processes = []
    for name in DAEMONS:
        with (WORK / f"{name}.log").open("w") as log:
            processes.append(subprocess.Popen(container(name), stdout=log, stderr=log))

    def all_ready():
        check(all(process.poll() is None for process in processes), "a daemon exited")
        return all(is_ready(port) for port in range(9101, 9106))
    wait_for("the daemons", all_ready)


def sign_file(tsa_root):
    link = wait_for("the first-run link", lambda: re.search(rf"setup\.link.*({URL}/setup#[\w.-]+)", (WORK / "gateway.log").read_text()))[1]
    browser = Browser(URL)
    browser.create_organization(link)
    (WORK / "chain.pem").write_text(browser.create_certificate("viewer"))
    token = browser.create_project("viewer")
    (WORK / "viewer.exe").write_bytes(unique_executable())
    client = {"cwd": WORK, "env": {"COUNTERSIGN_URL": URL, "COUNTERSIGN_ORGANIZATION_ID": browser.organization, "COUNTERSIGN_TOKEN": token}}
    countersign = IMAGE / "usr/bin/countersign"
    request = json.loads(subprocess.check_output([countersign, "submit", "viewer.exe", "--project", "viewer", "--policy", "release-signing", "--json"], **client))
    Approver(URL).approve()
    run(countersign, "wait", request["signingRequestId"], "--timeout", "600", **client)
    run(countersign, "download", request["signingRequestId"], "-o", "signed.exe", **client)
    check_verified(run("osslsigncode", "verify", "-CAfile", "chain.pem", "-TSA-CAfile", tsa_root, "-in", "signed.exe", cwd=WORK))


def main():
    tsa_root = start_servers(WORK / "compose-servers", 1025, "kafka", "mariadb", "redis", "mail", "tsa")
    shutil.copytree(ROOT / "deploy/compose", TRIAL)
    shutil.copyfile(tsa_root, TRIAL / "tsa.pem")
    site = use_test_tsa((TRIAL / "site.yaml").read_text())
    (TRIAL / "site.yaml").write_text(site.replace("/etc/ssl/certs/ca-certificates.crt", "tsa.pem"))
    check_image()
    step("Running the setup container twice, as two runs of `docker compose up` do")
    run(*container("setup"))
    run(*container("setup"))
    step("Signing in the containers")
    try:
        start_daemons()
        sign_file(tsa_root)
    except Exception:
        print(run("tail", "-n", "15", *(WORK / f"{name}.log" for name in DAEMONS), status=None))
        raise
    find_pin = ("find", "/etc/countersign", "-name", "pin")
    holders = [name for name in DAEMONS if run(*container(name, *find_pin))]
    check(holders == ["keyd"], f"these containers have the PIN: {holders}")


if __name__ == "__main__":
    main()
