"""Tests the installed completion in real shells: bash and zsh on a terminal with the Tab key, and fish through its own
completion engine.
Usage: shells.py PROGRAM SHARE
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import pathlib
import pty
import re
import select
import subprocess
import sys

from played import PROGRAM, TMP, check

SHARE = sys.argv[2]
HOME = pathlib.Path(TMP.name)
(HOME / "setup file.exe").write_text("")
(HOME / "state.json").write_text(json.dumps({"profiles": {"production": {"url": "https://sign.example.com"}, "staging": {"url": "https://test.example.com"}}}))
ENV = {"PATH": f"{os.path.dirname(PROGRAM)}:/usr/bin:/bin", "HOME": TMP.name, "TERM": "dumb", "LANG": "C.UTF-8", "XDG_DATA_DIRS": SHARE,
       "COUNTERSIGN_SESSION_FILE": f"{HOME}/state.json"}

# What is typed, and what its last word becomes.
CASES = [("sub", "submit"), ("tru", "trust"), ("trust adm", "administrator"), ("trust administrator rem", "remove"), ("requests resu", "resubmit"),
         ("unfr", "unfreeze"), ("help audit ver", "verify"), ("--vers", "--version"), ("submit --proj", "--project"), ("requests --wai", "--waiting"), ("audit verify --witness-q", "--witness-quorum"),
         ("submit --url https://a:1 --param a=b --wa", "--wait"), ("submit set", "setup file.exe"), ("submit --wait set", "setup file.exe"),
         ("download x -o set", "setup file.exe"), ("submit --tls-ca-file=sta", "--tls-ca-file=state.json"), ("whoami --profile pro", "production"),
         ("whoami --profile=sta", "--profile=staging"), ("profiles remove sta", "staging"), ("completion z", "zsh"), ("status set", "set"), ("state", "state"), ("set", "setup")]


def read_until(terminal, pattern):
    seen = b""
    while not (found := re.search(pattern, seen)):
        check(select.select([terminal], [], [], 30)[0], f"the shell does not say {pattern}: {seen}")
        seen += os.read(terminal, 4096)
    return found


def at_a_terminal(shell, setup, cases):
    pid, terminal = pty.fork()
    if pid == 0:
        os.chdir(HOME)
        os.execvpe(shell[0], shell, ENV)
    os.write(terminal, f"{setup}; last() {{ echo \"<<${{@: -1}}>>\"; }}; PS1=rea'dy> '\n".encode())
    read_until(terminal, b"ready> ")
    for typed, expected in cases:
        os.write(terminal, f"countersign {typed}\t\x01last \n".encode())  # Ctrl-A: to the beginning of the line
        got = read_until(terminal, rb"(?s)<<([^<>]*)>>.*ready> ")[1].decode()
        check(got == expected, f"{shell[0]} ({setup}): '{typed}' became '{got}', not '{expected}'")
    os.close(terminal)
    os.waitpid(pid, 0)


def in_fish(setup, cases):
    script = f"{setup}; for typed in $argv; complete -C \"countersign $typed\"; echo ---; end"
    p = subprocess.run(["fish", "--no-config", "-c", script, "--", *(typed for typed, _ in cases)], capture_output=True, text=True, env=ENV, cwd=HOME, timeout=50, check=True)
    for (typed, expected), answer in zip(cases, p.stdout.split("---\n")[:-1], strict=True):
        got = [line.split("\t")[0] for line in answer.splitlines()] or typed.split()[-1:]
        check(got == [expected] and not p.stderr, f"fish ({setup}): '{typed}' gives {got}, not '{expected}' {p.stderr}")


BASH, ZSH = ["bash", "--norc", "-i"], ["zsh", "-f", "-i"]
at_a_terminal(BASH, "source /usr/share/bash-completion/bash_completion", CASES)
at_a_terminal(BASH, "source <(countersign completion bash)", CASES)
at_a_terminal(ZSH, f"bindkey -e; fpath=({SHARE}/zsh/vendor-completions $fpath); autoload compinit; compinit -u", CASES)
at_a_terminal(ZSH, "bindkey -e; autoload compinit; compinit -u; source <(countersign completion zsh)", CASES[:1])
in_fish(f"set fish_complete_path {SHARE}/fish/vendor_completions.d", CASES)
in_fish("countersign completion fish | source", CASES[:1])

p = subprocess.run([PROGRAM, "completion", "tcsh"], capture_output=True, text=True, check=False)
check(p.returncode == 64 and "bash, zsh and fish" in p.stderr and not p.stdout, p.stderr)
