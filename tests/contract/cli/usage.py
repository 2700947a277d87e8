"""Tests the help of groups and commands, aliases, and the suggestions for mistyped words, in both programs.
SPDX-License-Identifier: Apache-2.0"""
import json
import re
import subprocess

from played import PROGRAM, REQUEST, TMP, Gateway, check, cli, environment

gateway = Gateway(lambda h: h.send(200, {"signingRequests": [], "freezes": []}))


def run(program, *args):
    return subprocess.run([program, *args], capture_output=True, text=True, env=environment(gateway.url), cwd=TMP.name, timeout=50, check=False)


def overview_is_grouped_and_starts_with_submit(program):
    text = run(program, "--help").stdout
    check(text.split("\n\n")[1].startswith("Sign files:\n  submit "), text)
    check(len(re.findall(r"(?m)^[A-Z][a-z ]+:$", text)) > 5, f"no task headings: {text}")
    check(text == run(program, "help").stdout == run(program, "-h").stdout, "help, -h and --help differ")
    bare = run(program)
    check((bare.returncode, bare.stdout, bare.stderr) == (64, "", text), f"without arguments: {bare}")


def every_group_lists_its_commands(program):
    commands = re.findall(r"(?m)^## countersign (.+)$", run(program, "--print-commands-markdown").stdout)
    groups = {c.rpartition(" ")[0] for c in commands} - {""}
    check({"audit", "trust administrator", "users"} <= groups, f"groups: {groups}")
    for group in groups:
        words = group.split()
        p = run(program, *words, "--help")
        check(p.returncode == 0 and not p.stderr and p.stdout[0].isupper() and p.stdout == run(program, "help", *words).stdout, f"{group}: {p}")
        for command in commands:
            check(not command.startswith(f"{group} ") or f"\n  {command.removeprefix(group + ' ')}  " in p.stdout, f"{group} does not list {command}")
        if group not in commands:
            bare = run(program, *words)
            check((bare.returncode, bare.stderr) == (64, p.stdout), f"bare {group}: {bare}")


def own_options_precede_connection_options(program):
    for command, own, connection in (("submit", "project", "url"), ("events tail", "topic", "kafka"), ("audit list", "since", "log")):
        text = run(program, *command.split(), "--help").stdout
        places = [text.index(part) for part in ("\nExamples:", "\nOptions:", f"\n  --{own} ", "\n  --json", "\nConnection options:", f"\n  --{connection} ")]
        check(places == sorted(places), text)
    check("Connection options" not in run(program, "trust", "floor", "--help").stdout, "trust floor connects to nothing")


def unfreeze_is_thaw(program):
    for rest in (["--help"], ["sign", "--help"], [], ["submit", "missing.json"], ["organization"]):
        old, new = run(program, "thaw", *rest), run(program, "unfreeze", *rest)
        check((old.returncode, old.stdout, old.stderr) == (new.returncode, new.stdout, new.stderr), f"{old}\n{new}")
    check("Alias: countersign unfreeze" in run(program, "help", "unfreeze").stdout, "the help does not name the alias")
    check(run(program, "--complete", "unfreeze", "si").stdout.startswith("sign\t"), "the alias is not completed")


def mistyped_words_get_a_suggestion(program):
    for typed, meant in (("sumbit a.exe", "'submit'"), ("help sumbit", "'submit'"), ("audit verfy", "'audit verify'"), ("adit verify", "'audit'"), ("replay", "'audit replay'"),
                         ("trust administrator remvoe x", "'trust administrator remove'"), ("users disabel bob", "'users disable'"), ("thaw sing f", "'thaw sign'"),
                         ("unfreez", "'unfreeze'"), ("--verison", "--version"), ("submit a.exe --projcet x", "--project"), ("submit a.exe --out=x", "--output"),
                         ("submit a.exe -policy x", "--policy"), ("audit list --sinse 2026-01-01", "--since")):
        p = run(program, *typed.split())
        check(p.returncode == 64 and f"did you mean {meant}?" in p.stderr and len(p.stderr.splitlines()) == 2 and not p.stdout, f"{typed}: {p}")
    for typed in ("xyzzy", "audit xyzzy", "status x --xyzzy", "audit --trust root.pub"):
        p = run(program, *typed.split(), "--json")
        check(p.returncode == 64 == json.loads(p.stdout)["error"]["exitStatus"] and "did you mean" not in p.stderr and len(p.stderr.splitlines()) == 2, f"{typed}: {p}")
    p = run(program, "requests", "resubmt")
    check(p.returncode == 0 and "did you mean 'requests resubmit'?" in p.stderr, f"requests has always ignored extra words: {p}")


def rejected_tokens_get_one_message():
    message = "authentication failed: the API token is invalid, expired or revoked"
    for code in ("token.mistyped", "token.unknown"):
        older = Gateway(lambda h, code=code: h.send(401, {"code": code, "detail": "the text of an older gateway"}))
        p = cli(older.url, "status", REQUEST, "--json")
        check(p.stderr == f"countersign: {message}\n" and json.loads(p.stdout)["error"] == {"code": code, "message": message, "exitStatus": 5}, f"{p}")
        older.close()


for one in (PROGRAM, f"{PROGRAM}-admin"):
    overview_is_grouped_and_starts_with_submit(one)
    every_group_lists_its_commands(one)
    own_options_precede_connection_options(one)
    unfreeze_is_thaw(one)
    mistyped_words_get_a_suggestion(one)
rejected_tokens_get_one_message()
