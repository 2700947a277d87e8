"""Follows docs/tutorial/first-production-install.md and docs/how-to/operate/packages.md in a clean Debian 12 under systemd-nspawn.

Usage: tutorial.py WORK-DIRECTORY. tests/packages/run prepares that directory: root/ is the clean system, and first/ and second/
hold two revisions of the packages. Kafka, the mail server and the TSA run outside the container, on the same loopback interface.
SPDX-License-Identifier: Apache-2.0"""

import re
import shutil
import ssl
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from support import ROOT, Approver, Browser, check, check_verified, run, start_servers, step, unique_executable, use_test_tsa, wait_for

WORK = Path(sys.argv[1])
SYSTEM = WORK / "root"
HOME = SYSTEM / "root"
HOST = "sign.example.com"
URL = f"https://{HOST}"
TUTORIAL = ROOT / "docs/tutorial/first-production-install.md"
HOW_TO = ROOT / "docs/how-to/operate/packages.md"
ROLES = ["gateway", "scheduler", "notifier", "auditor", "signer@default", "keyd@default"]
ENVIRONMENT = ["HOME=/root", "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "DEBIAN_FRONTEND=noninteractive", "COUNTERSIGN_ROOT_PASSPHRASE=typed at the prompt"]


class Machine:
    """The booted container."""

    def __init__(self):
        self.ran = set()
        self.nspawn = None
        self.init = None

    def boot(self):
        with (WORK / "console.log").open("a") as log:
            self.nspawn = subprocess.Popen(["systemd-nspawn", "--directory", SYSTEM, "--boot", "--register=no", "--keep-unit", "--console=passive",
                                            "--resolv-conf=off", "--link-journal=no"], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.init = wait_for("the container's systemd", self.find_init)
        wait_for("the end of the boot", lambda: re.search("running|degraded", self.shell("systemctl is-system-running", status=None)))

    def find_init(self):
        check(self.nspawn.poll() is None, f"systemd-nspawn exited: {(WORK / 'console.log').read_text()}")
        return run("pgrep", "--parent", str(self.nspawn.pid), "--exact", "systemd", status=None).strip()

    def power_off(self):
        self.nspawn.terminate()
        self.nspawn.wait(timeout=300)

    def shell(self, script, status=0):
        return run("nsenter", "--target", self.init, "--all", "--root", "--wd", "env", "-i", "-C", "/root", *ENVIRONMENT, "bash", "-ec", script,
                   status=status, stdin=subprocess.DEVNULL)

    def follow(self, page, name):
        """Runs the commands that follow the comment <!-- name --> in a page of the manual."""
        self.ran.add(name)
        return self.shell(marked_commands(page)[name])

    def process_ids(self):
        return [int(self.shell(f"systemctl show --property MainPID --value countersign-{role}")) for role in ROLES]

    def submit(self, name, policy="release-signing"):
        (HOME / name).write_bytes(unique_executable())
        return self.shell(f"countersign submit {name} --project viewer --policy {policy} 2> /dev/null").strip()

    def check_signed(self, request, chain="viewer-chain.pem"):
        self.shell(f"countersign wait {request} --timeout 600; countersign download {request} -o {request}.exe")
        check_verified(self.shell(f"osslsigncode verify -CAfile {chain} -TSA-CAfile /etc/ssl/certs/ca-certificates.crt -in {request}.exe"))


def marked_commands(page):
    return dict(re.findall(r"<!-- (\S+) -->\n```sh\n(.*?)```", page.read_text(), re.DOTALL))


def provide_packages(revision):
    for old in HOME.glob("*.deb"):
        old.unlink()
    for package in (WORK / revision).glob("*.deb"):
        shutil.copy(package, HOME)


def provide_prerequisites():
    """Provides what the tutorial expects to exist, and answers its prompts. Returns a TLS context that trusts the gateway."""
    tsa_root = start_servers(WORK / "servers", 25, "kafka", "mail", "tsa")
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={HOST}",
        "-addext", f"subjectAltName=DNS:{HOST}", "-days", "365", "-keyout", HOME / f"{HOST}.key", "-out", HOME / f"{HOST}.pem")
    trusted = SYSTEM / "usr/local/share/ca-certificates"
    trusted.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(tsa_root, trusted / "tsa.crt")
    shutil.copyfile(HOME / f"{HOST}.pem", trusted / "gateway.crt")
    (SYSTEM / "etc/hosts").write_text(f"127.0.0.1 localhost {HOST}\n")
    run("mount", "--bind", SYSTEM / "etc/hosts", "/etc/hosts")  # only in the test's mount namespace
    (SYSTEM / "etc/apt/apt.conf.d/test").write_text('APT::Get::Assume-Yes "true";\nBinary::apt::APT::Keep-Downloaded-Packages "true";\nDPkg::Options { "--force-unsafe-io"; };\n')
    (HOME / "viewer.exe").write_bytes(unique_executable())
    (SYSTEM / "tmp-site.yaml").write_text(use_test_tsa((ROOT / "deploy/examples/site.yaml").read_text()))
    editor = SYSTEM / "usr/local/bin/editor"
    editor.write_text('#!/bin/sh\ntest -s "$1" && cp /tmp-site.yaml "$1"\n')
    editor.chmod(0o755)
    provide_packages("first")
    return ssl.create_default_context(cafile=HOME / f"{HOST}.pem")


def check_nothing_runs_or_is_enabled(machine):
    running = machine.shell("systemctl list-units --no-legend --state=active,activating 'countersign*'")
    check(running == "", f"units are running:\n{running}")
    enabled = list(SYSTEM.glob("etc/systemd/system/*.wants/countersign*"))
    check(not enabled, f"units are enabled: {enabled}")


def install(machine):
    """Returns the first-run link."""
    step("Installing the packages")
    commands = marked_commands(TUTORIAL)
    check(len(commands) == TUTORIAL.read_text().count("```sh"), "the tutorial has commands without a name")
    check(len((commands["install"] + commands["setup"]).splitlines()) <= 5, "the tutorial needs more than five commands to the first-run link")
    machine.shell(f"test ! -e {ROOT}")
    machine.follow(TUTORIAL, "prepare")
    machine.follow(TUTORIAL, "install")
    check_nothing_runs_or_is_enabled(machine)
    step("Running countersign setup")
    link = machine.follow(TUTORIAL, "setup").splitlines()[-1]
    check(link.startswith(f"{URL}/setup#"), f"the setup's last line is not a first-run link: {link}")
    machine.shell("mv /var/lib/countersign-setup/trust/root.key offline-root.key")
    print(machine.follow(TUTORIAL, "doctor").splitlines()[-1])
    return link


def sign_first_file(machine, browser, approver):
    step("Signing after an approval")
    (HOME / "viewer-chain.pem").write_text(browser.create_certificate("viewer"))
    (HOME / "token.txt").write_text(browser.create_project("viewer"))
    pool = ThreadPoolExecutor()
    signing = pool.submit(machine.follow, TUTORIAL, "sign")
    wait_for("the request", lambda: signing.done() or browser.api("SigningRequests")["signingRequests"])
    check(not signing.done(), signing.done() and f"the command did not wait for an approval: {signing.result()}")
    approver.approve()
    signing.result()
    check_verified(machine.follow(TUTORIAL, "verify"))


def check_separation(machine, pool):
    step(f"Checking that only the key daemon can read the PIN of the pool {pool}")
    pin = f"/etc/countersign/secrets/keyd-{pool}/pin"
    check(machine.shell(f"runuser -u countersign-keyd -- cat {pin}").strip(), "the PIN is empty")
    for user in ("gateway", "signer", "scheduler", "notifier", "auditor"):
        for path in (pin, f"/var/lib/countersign-setup/bundles/keyd-{pool}/secrets/keyd-{pool}/pin", f"/var/lib/countersign/keyd-{pool}/."):
            output = machine.shell(f"runuser -u countersign-{user} -- cat {path}", status=1)
            check("Permission denied" in output, f"{user} reads {path}: {output}")
    for role, process in zip(ROLES, machine.process_ids(), strict=True):
        user = machine.shell(f"stat -c %U /proc/{process}").strip()
        check(user == f"countersign-{role.split('@')[0]}", f"{role} runs as {user}")


def sign_with_pkcs11(machine, browser, approver):
    step("Adding a pool with SoftHSM2, whose PKCS #11 module must work in the key daemon's sandbox")
    state = "/var/lib/countersign/keyd-hsm"
    machine.shell(f"""apt install softhsm2
        install -d -o countersign-keyd -g countersign-keyd -m 700 {state} {state}/tokens
        echo 'directories.tokendir = {state}/tokens' > {state}/softhsm2.conf
        (umask 077; echo 73519046 > hsm.pin)
        SOFTHSM2_CONF={state}/softhsm2.conf runuser -u countersign-keyd -- softhsm2-util --init-token --free --label countersign --so-pin 73519046 --pin 73519046""")
    pool = f"  hsm:\n    pkcs11: {{module: /usr/lib/softhsm/libsofthsm2.so, token: countersign, pin_file: hsm.pin, environment: SOFTHSM2_CONF={state}/softhsm2.conf}}\n"
    site = HOME / "site.yaml"
    site.write_text(site.read_text() + pool)
    machine.shell("countersign setup --single-host site.yaml --root-key offline-root.key")
    (HOME / "hsm-chain.pem").write_text(browser.create_certificate("hsm", pool="hsm"))
    browser.create_policy("hsm-signing", "hsm")
    request = machine.submit("hsm.exe", "hsm-signing")
    approver.approve(request)
    machine.check_signed(request, "hsm-chain.pem")


def run_timers(machine):
    step("Running the purge and backup units")
    machine.shell("systemctl is-active countersign-purge.timer; systemctl start countersign-purge.service")
    machine.follow(HOW_TO, "backup")
    machine.shell("systemctl start countersign-backup.service; countersign-backup check $(ls -d /var/backups/countersign/scheduled-* | tail -n 1)")


def upgrade(machine, approver):
    step("Upgrading while requests wait")
    waiting = [machine.submit(f"waiting-{i}.exe") for i in range(3)]
    for request in waiting:
        approver.wait_for_mail(request)
    before = machine.process_ids()
    provide_packages("second")
    machine.follow(HOW_TO, "upgrade-packages")
    check(machine.shell("dpkg-query --show --showformat '${Version}' countersign-signer").endswith("+2"), "the packages were not upgraded")
    check(machine.process_ids() == before, "the package upgrade restarted a daemon")

    # These stand for helper programs of a new version that the running daemons cannot work with.
    machine.shell("cd /usr/libexec/countersign; for p in parser digest; do mv countersign-$p $p.new; cp /bin/false countersign-$p; done")
    request = machine.submit("during-upgrade.exe")
    approver.approve(request)
    machine.check_signed(request)
    machine.shell("cd /usr/libexec/countersign; for p in parser digest; do mv $p.new countersign-$p; done")

    # One request waits for a signer, and the others for their approval.
    machine.shell("systemctl stop countersign-signer@default")
    approver.approve(waiting[0])
    machine.follow(HOW_TO, "upgrade-daemons")
    for role, old, new in zip(ROLES, before, machine.process_ids(), strict=True):
        check(new not in (0, old), f"setup upgrade did not restart {role}")
    for request in waiting[1:]:
        approver.approve(request)
    for request in waiting:
        machine.check_signed(request)
    machine.shell("countersign doctor")


def reboot(machine, approver):
    step("Rebooting")
    machine.power_off()
    machine.boot()
    request = machine.submit("after-reboot.exe")
    approver.approve(request)
    machine.check_signed(request)
    failed = machine.shell("systemctl list-units --no-legend --failed 'countersign*'")
    check(failed == "", f"units have failed:\n{failed}")


def purge_and_reinstall(machine, approver):
    step("Purging the packages, and installing them again")
    checksums = "find /etc/countersign /var/lib/countersign-setup /var/lib/countersign/keyd-default/keys /var/backups/countersign -type f -exec sha256sum {} + | sort"
    kept = machine.shell(checksums)
    machine.follow(HOW_TO, "purge")
    check_nothing_runs_or_is_enabled(machine)
    left = machine.shell("find /usr /lib/ -name '*countersign*'; find /proc -maxdepth 2 -name exe -lname '*countersign*' 2> /dev/null || true")
    check(left == "", f"files or processes remain:\n{left}")
    check(machine.shell(checksums) == kept, "purging changed keys, configuration files or backups")
    machine.follow(TUTORIAL, "install")
    machine.shell("countersign setup --single-host site.yaml")
    request = machine.submit("after-reinstall.exe")
    approver.approve(request)
    machine.check_signed(request)


def main():
    tls = provide_prerequisites()
    machine, browser, approver = Machine(), Browser(URL, tls), Approver(URL, tls)
    machine.boot()
    try:
        browser.create_organization(install(machine))
        sign_first_file(machine, browser, approver)
        check_separation(machine, "default")
        sign_with_pkcs11(machine, browser, approver)
        check_separation(machine, "hsm")
        run_timers(machine)
        upgrade(machine, approver)
        reboot(machine, approver)
        purge_and_reinstall(machine, approver)
        unused = (marked_commands(TUTORIAL) | marked_commands(HOW_TO)).keys() - machine.ran
        check(not unused, f"the test does not run these commands of the manual: {unused}")
    except Exception:
        print(machine.shell("journalctl --no-pager --lines 80 --unit 'countersign*'", status=None), flush=True)
        raise
    finally:
        machine.power_off()


if __name__ == "__main__":
    main()
