"""Writes the manual pages of the daemons and the operators' tools, from each program's --help.

Usage: man_pages.py BIN-DIRECTORY OUTPUT-DIRECTORY VERSION
SPDX-License-Identifier: Apache-2.0"""

import gzip
import pathlib
import re
import subprocess
import sys
from typing import NamedTuple


class Page(NamedTuple):
    summary: str
    description: str
    unit: str = ""  # the systemd unit that runs the program
    role: str = ""  # the name of its configuration file
    has_help: bool = True


PAGES = {
    "gateway": Page(
        "serve the Countersign API and web pages",
        "The gateway authenticates clients, stores uploaded artifacts and publishes signing requests. "
        "With the argument purge, it deletes artifacts whose retention has ended, and exits.",
        "countersign-gateway.service", "gateway"),
    "scheduler": Page(
        "track signing requests and count approvals",
        "The scheduler records each signing request, applies the approval rules and sends jobs to the signers.",
        "countersign-scheduler.service", "scheduler"),
    "notifier": Page(
        "send Countersign's mail and webhooks",
        "The notifier invites approvers, reports results and alerts administrators.",
        "countersign-notifier.service", "notifier"),
    "auditor": Page(
        "write the Countersign audit log",
        "The auditor appends every event to a log that can be verified offline, and serves proofs from it.",
        "countersign-auditor.service", "auditor"),
    "signer": Page(
        "inspect and sign artifacts",
        "The signer parses artifacts in a sandbox, requests signatures from the key daemon and adds timestamps.",
        "countersign-signer@POOL.service", "signer-POOL"),
    "keyd": Page(
        "use the signing keys in the HSM",
        "The key daemon holds the HSM's PIN. It verifies the evidence of each signing job before it uses a key.",
        "countersign-keyd@POOL.service", "keyd-POOL"),
    "parser": Page(
        "parse and write artifacts in a sandbox",
        "The signer, the key daemon and the gateway start this program. Do not run it yourself.", has_help=False),
    "digest": Page(
        "verify artifacts independently of the parser",
        "The signer, the key daemon and the gateway start this program in a sandbox. Do not run it yourself.", has_help=False),
    "keys": Page("manage signing keys in the HSM", "This tool creates and imports signing keys on a signer's machine."),
    "migrate": Page(
        "update the Countersign database schema",
        "The command up applies the missing migrations. The command grants gives the daemons' roles their privileges."),
    "topics": Page(
        "create and check Countersign's Kafka topics",
        "The commands apply and check work on topics. The commands acl apply and acl check work on access rules."),
    "recover": Page("rebuild Kafka from the audit log", "Follow the backup and restore runbook when you use this tool."),
    "backup": Page("back up and restore a Countersign installation", "countersign-backup.timer runs a backup every day."),
    "store": Page("move the Countersign artifact store", "This tool copies an existing artifact store to S3."),
    "admin": Page(
        "run the administrators' commands of countersign",
        "countersign starts this program for the commands that need the servers' libraries. "
        "It accepts the same commands and options as countersign.", has_help=False),
}


def escape(text: str) -> str:
    return "\\&" + text.replace("\\", "\\e").replace("-", "\\-")


def format_help(text: str) -> list[str]:
    """Converts the options of a --help text to a tagged list, and keeps the layout of the text before and after them."""
    option = re.compile(r"^  (--\S+)  (\(.*\))\n      (.*)\n", re.MULTILINE)
    lines = [".SH USAGE", ".nf", *map(escape, option.sub("", text).strip().splitlines()), ".fi"]
    if option.search(text):
        lines.append(".SH OPTIONS")
    for name, kind, description in option.findall(text):
        lines += [".TP", f"\\fB{escape(name)}\\fR {escape(kind)}", escape(description)]
    return lines


def format_page(program: pathlib.Path, page: Page, version: str) -> str:
    lines = [f'.TH {program.name.upper()} 8 "" "Countersign {version}" "Countersign Manual"', ".ad l", ".nh",
             ".SH NAME", f"{program.name} \\- {page.summary}", ".SH DESCRIPTION", escape(page.description)]
    if page.unit:
        lines += [".PP", escape(f"The unit {page.unit} runs this daemon with /etc/countersign/common.yaml and /etc/countersign/{page.role}.yaml.")]
    if page.has_help:
        lines += format_help(subprocess.run([program, "--help"], check=True, stdout=subprocess.PIPE, text=True).stdout)
    lines += [".SH SEE ALSO", ".BR countersign (1)", ".PP", "The manual is in share/doc/countersign/manual under the installation prefix."]
    return "\n".join(lines) + "\n"


def main() -> None:
    programs, output, version = sys.argv[1:]
    for name, page in PAGES.items():
        program = pathlib.Path(programs, f"countersign-{name}")
        if program.exists():
            path = pathlib.Path(output, "man8", f"{program.name}.8.gz")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(gzip.compress(format_page(program, page, version).encode(), mtime=0))


if __name__ == "__main__":
    main()
