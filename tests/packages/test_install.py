"""Installs a build into a temporary prefix, and checks the files, the options' defaults, the manual pages and the systemd units.

Usage: test_install.py BUILD-DIRECTORY. `./run-tests packages` tests the packages in a booted system.
SPDX-License-Identifier: Apache-2.0"""

import gzip
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import yaml
from support import ROOT, run

BUILD = sys.argv.pop(1)
TEMPORARY = tempfile.TemporaryDirectory()
PREFIX = Path(TEMPORARY.name).resolve() / "prefix"
DATA = PREFIX / "share/countersign"
UNITS = PREFIX / "lib/systemd/system"
needs_systemd = unittest.skipUnless(shutil.which("systemd-analyze"), "systemd-analyze is not installed")


def setUpModule():
    if not (ROOT / "web/dist/app.html").exists():
        run(ROOT / "deploy/dev/pages")
    run("cmake", "--install", BUILD, "--prefix", PREFIX)


def tearDownModule():
    TEMPORARY.cleanup()


def names(directory):
    return {path.name for path in directory.iterdir()}


def prefixed(words):
    return {f"countersign-{word}" for word in words.split()}


class Files(unittest.TestCase):
    def test_installs_only_the_product(self):
        self.assertEqual(names(PREFIX / "bin"), {"countersign"} | prefixed("admin gateway scheduler signer notifier auditor keys migrate topics recover backup store"))
        self.assertEqual(names(PREFIX / "libexec/countersign"), {"scheduled-backup"} | prefixed("keyd parser digest"))

    def test_copies_the_data_files_and_the_manual(self):
        self.assertEqual([path for path in PREFIX.rglob("*") if path.is_symlink()], [])
        self.assertEqual(names(DATA / "sql"), names(ROOT / "deploy/sql"))
        for name in ("web/app.html", "prometheus/alerts.yml", "grafana/countersign.json", "examples/site.yaml", "../doc/countersign/manual/README.md"):
            self.assertTrue((DATA / name).is_file(), name)

    def test_defaults_point_into_the_prefix(self):
        for program, option, path in (("gateway", "web.directory", "web"), ("topics", "topics.file", "kafka/topics.yaml"),
                                      ("topics", "acl.file", "kafka/acl.yaml"), ("migrate", "migrations", "sql")):
            required = re.findall(r"(?m)^  (--\S+)  \(.*, required\)$", run(PREFIX / f"bin/countersign-{program}", "--help"))
            printed = run(PREFIX / f"bin/countersign-{program}", "--print-config", *(f"{flag}=x" for flag in required), env={"COUNTERSIGN_COMMON_CONFIG": ""})
            self.assertEqual(yaml.safe_load(printed)[option], str(DATA / path))
            self.assertTrue((DATA / path).exists(), path)

    def test_every_program_has_a_manual_page(self):
        for program in (names(PREFIX / "bin") | names(PREFIX / "libexec/countersign")) - {"scheduled-backup"}:
            self.assertTrue(list(PREFIX.glob(f"share/man/man?/{program}.?.gz")), program)
        for program, option in (("gateway", "web.directory"), ("keyd", "keyd.socket")):
            self.assertIn(option, gzip.decompress((PREFIX / f"share/man/man8/countersign-{program}.8.gz").read_bytes()).decode())

    def test_each_file_belongs_to_one_debian_package(self):
        patterns = [line.split()[0].removeprefix("usr/") for path in ROOT.glob("deploy/debian/*.install") for line in path.read_text().splitlines()]
        packaged = run("bash", "-c", f"find {' '.join(patterns)} share/doc/countersign/copyright share/zsh/site-functions -type f", cwd=PREFIX).splitlines()
        self.assertEqual(sorted(packaged), sorted(str(path.relative_to(PREFIX)) for path in PREFIX.rglob("*") if path.is_file()))


class Units(unittest.TestCase):
    def test_run_installed_programs_as_declared_users(self):
        users = re.findall(r"(?m)^u (\S+)", "".join(path.read_text() for path in PREFIX.glob("lib/sysusers.d/*")))
        in_use = set()
        for unit in UNITS.glob("*.service"):
            program = Path(re.search(r"(?m)^ExecStart=(\S+)", unit.read_text())[1])
            self.assertTrue(program.is_relative_to(PREFIX) and os.access(program, os.X_OK), program)
            in_use.update(re.findall(r"(?m)^User=(.*)", unit.read_text()))
        self.assertEqual(in_use, set(users))
        self.assertEqual(in_use, prefixed("gateway scheduler notifier auditor signer keyd"))

    @needs_systemd
    def test_systemd_accepts_them(self):
        output = run("systemd-analyze", "verify", "--man=no", "--recursive-errors=no", *UNITS.iterdir())
        self.assertNotIn("countersign", output)

    @needs_systemd
    def test_are_hardened(self):
        for unit in UNITS.glob("*.service"):
            with self.subTest(unit.name):
                threshold = 26 if unit.name == "countersign-backup.service" else 18  # tenths of a point, on a scale of 10
                run("systemd-analyze", "security", "--offline=true", f"--threshold={threshold}", unit)


class ScheduledBackup(unittest.TestCase):
    """Runs the timer's script in a prefix whose countersign-backup only creates a directory and records its arguments."""

    OLD = ("scheduled-20200101T000000Z", "scheduled-20200102T000000Z", "scheduled-20200103T000000Z")
    DAMAGED = "scheduled-20200104T000000Z"  # a backup that is based on this one fails its check

    def back_up(self, keep, failing_command="none", old=OLD):
        prefix = Path(tempfile.mkdtemp(dir=TEMPORARY.name))
        self.backups = prefix / "backups"
        for directory in ("bin", "libexec/countersign", "backups/manual", *(f"backups/{name}" for name in old)):
            (prefix / directory).mkdir(parents=True)
        program = prefix / "bin/countersign-backup"
        program.write_text(f'#!/bin/sh\n[ "$1" != {failing_command} ] || exit 1\n[ "$1" = check ] || {{ mkdir "$2"; echo "$4" > "$2/previous"; }}\n'
                           f'[ "$1" != check ] || ! grep -q {self.DAMAGED} "$2/previous"\n')
        program.chmod(0o755)
        script = shutil.copy(PREFIX / "libexec/countersign/scheduled-backup", prefix / "libexec/countersign")
        return subprocess.run([script, self.backups, keep], capture_output=True).returncode

    def test_keeps_the_newest_backups_and_foreign_directories(self):
        self.assertEqual(self.back_up("2"), 0)
        *others, new = sorted(names(self.backups))
        self.assertEqual(others, ["manual", self.OLD[-1]])
        self.assertEqual((self.backups / new / "previous").read_text(), f"{self.backups / self.OLD[-1]}\n")

    def test_creates_a_full_backup_if_the_previous_one_is_damaged(self):
        self.assertEqual(self.back_up("1", old=(self.DAMAGED,)), 0)
        _, new, damaged = sorted(names(self.backups))
        self.assertEqual(((self.backups / new / "previous").read_text(), damaged), ("\n", f"{new}.damaged"))

    def test_keeps_only_the_newest_damaged_backup(self):
        self.assertEqual(self.back_up("1", "check", old=(self.OLD[0], f"{self.OLD[1]}.damaged")), 1)
        *others, damaged = sorted(names(self.backups))
        self.assertEqual((others, names(self.backups / damaged)), (["manual", self.OLD[0]], {"previous"}))

    def test_deletes_nothing_after_a_failure_or_a_bad_count(self):
        for keep, failing_command, status in (("1", "take", 1), ("1", "check", 1), ("0", "none", 64), ("x", "none", 64)):
            self.assertEqual(self.back_up(keep, failing_command), status)
            self.assertEqual({name for name in names(self.backups) if not name.endswith(".damaged")}, {"manual", *self.OLD})


unittest.main()
