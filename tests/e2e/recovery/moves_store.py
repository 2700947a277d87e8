#!/usr/bin/env python3
"""Tests moving a running installation to S3 and back, and restoring a lost bucket from a backup.
Run the scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from recovery.restores_all import Busy
from support.populate import DAEMONS
from world import ENV, ROOT, RUN, STACK, TMP, check, cli, download, run_scenario, sql, stop, submit, unique_pe, wait_final, wait_until

sys.path.insert(0, f"{ROOT}/tests/harness")
from minio_server import Minio


def run_tool(name, *arguments):
    p = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-{name}", *arguments], check=False, capture_output=True, text=True, timeout=280)
    check(p.returncode == 0, f"countersign-{name} {arguments}: exit {p.returncode}: {p.stdout}{p.stderr}")
    return p.stdout


def move(direction, options):
    flags = [f"--{name}={value}" for name, value in options.items()]
    return run_tool("store", "move", direction, *flags, f"--trust.root={RUN}/trust/root.pub", f"--blob.directory={RUN}/blobs", f"--blob.spool={TMP}", f"--journal={TMP}/{direction}", "--check_mode=false")


def stop_all():
    for daemon in DAEMONS:
        stop(daemon)


def start_all(options, daemons=DAEMONS):
    variables = {f"COUNTERSIGN_{name.upper().replace('.', '_')}": value for name, value in options.items()}
    for daemon in daemons:
        subprocess.run([f"{ROOT}/quickstart", "start", daemon], check=True, capture_output=True, timeout=150, env=os.environ | variables | {"COUNTERSIGN_BLOB_SPOOL": f"{TMP}/spool-{daemon}"})


def sign():
    request = submit(unique_pe())
    wait_final(request, expect="Completed")
    return request


def check_wrong_prefix_gets_no_marker(server):
    start_all(server.options("mistyped"), ["gateway"])
    log = Path(f"{RUN}/logs/gateway.log")
    wait_until("the gateway skips the marker", 90, lambda: "blob.mark_skipped" in log.read_text())
    stop("gateway")
    check(not server.keys("mistyped/.installation-"), "the gateway marked a wrong prefix")


def configuration_for_backup(options):
    """Returns a directory that has the S3 options in common.yaml, and operator.yaml in place of backup.cnf."""
    directory = Path(shutil.copytree(f"{RUN}/config", f"{TMP}/configuration"))
    with (directory / "common.yaml").open("a") as f:
        f.writelines(f"{name}: {value}\n" for name, value in options.items())
    (directory / "mariadb.password").write_text('a#b "c\\d\n')
    sql("""CREATE OR REPLACE USER backup_test@localhost IDENTIFIED BY 'a#b "c\\\\d'; GRANT ALL ON *.* TO backup_test@localhost""")
    (directory / "operator.yaml").write_text(f"kafka.bootstrap: unused\nmariadb.socket: {STACK['STACK_MARIADB_SOCKET']}\nmariadb.user: backup_test\nmariadb.password_file: {directory}/mariadb.password\n")
    return str(directory)


def moves_to_s3_restores_and_moves_back():
    signed = {request: download(request) for request in [sign()]}
    with Minio(f"{TMP}/minio") as server:
        options = server.options("first")
        try:
            with Busy() as busy:
                move("to-s3", options)
                sign()
            stop_all()
            check_wrong_prefix_gets_no_marker(server)
            move("to-s3", options)
            start_all(options)
            for request in [*busy.requests, sign()]:
                wait_final(request, expect="Completed")
                signed[request] = download(request)

            configuration = configuration_for_backup(options)
            run_tool("backup", "take", f"{TMP}/backup", "--configuration", configuration)
            run_tool("backup", "check", f"{TMP}/backup")
            stop_all()
            common = Path(configuration, "common.yaml")
            common.write_text(common.read_text().replace("prefix: first", "prefix: restored"))
            run_tool("backup", "restore", f"{TMP}/backup", "blobs", "--configuration", configuration)
            start_all(server.options("restored"))
            check(all(download(request) == content for request, content in signed.items()), "a signed file differs after the restore")
        finally:
            sql("DROP USER IF EXISTS backup_test@localhost")
            stop_all()
            try:
                move("to-directory", options)
            finally:
                start_all({})
    check(all(download(request) == content for request, content in signed.items()), "a signed file differs after the move back")
    sign()
    cli("audit", "verify")


if __name__ == "__main__":
    run_scenario(globals())
