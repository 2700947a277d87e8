#!/usr/bin/env python3
"""Tests that the product reads the documents that PyYAML writes in the same way as PyYAML does. CTest runs it; see
CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""

import json
import os
import random
import subprocess
import sys
import tempfile

import yaml

BUILD = os.environ["COUNTERSIGN_BUILD"]
SOURCE = os.environ["COUNTERSIGN_SOURCE"]
FILES = ["deploy/quickstart/organization.yaml", "deploy/kafka/topics.yaml", "deploy/kafka/acl.yaml", "deploy/prometheus/alerts.yml", "docs/openapi.yaml"]
WORDS = [
    "",
    "a",
    "true",
    "No",
    "null",
    "~",
    "12",
    "0x1F",
    "1e3",
    "12:30",
    "2026-12-31",
    "- x",
    "a: b",
    "x #y",
    "#x",
    "*x",
    "&x",
    "!x",
    "%x",
    "@x",
    "`x`",
    "{x}",
    "[x]",
    "it's",
    'say "x"',
    "C:\\x",
    "${version}",
    "Müller",
    "日本語",
    "😀",
    " x ",
    "x\n",
    "x\ny\n",
    "\tx",
    '<a b="c">\n  <d/>\n</a>\n',
    "x" * 200,
    "a b " * 60,
]


class AsTyped(yaml.SafeLoader):
    """Converts nothing but null and merge keys: so does lib/yaml."""


AsTyped.yaml_implicit_resolvers = {
    first: [(tag, rule) for tag, rule in rules if tag in ("tag:yaml.org,2002:null", "tag:yaml.org,2002:merge")]
    for first, rules in yaml.SafeLoader.yaml_implicit_resolvers.items()
}


def tree(r, depth=0):
    kind = r.random()
    if depth == 4 or kind < 0.5:
        return r.choice([None, *WORDS])
    if kind < 0.75:
        return [tree(r, depth + 1) for _ in range(r.randrange(4))]
    return {r.choice(WORDS) + str(i): tree(r, depth + 1) for i in range(r.randrange(5))}


def main():
    r = random.Random(12)
    with tempfile.TemporaryDirectory(prefix="countersign-yaml-") as tmp:
        paths, wanted = [f"{SOURCE}/{f}" for f in FILES], []
        for path in paths:
            with open(path, "rb") as f:
                wanted.append(yaml.load(f, AsTyped))
        for i in range(600):
            value = tree(r)
            text = yaml.safe_dump(
                value,
                default_flow_style=r.choice([None, True, False]),
                default_style=r.choice([None, None, "'", '"', "|", ">"]),
                allow_unicode=r.random() < 0.7,
                width=r.choice([20, 80, 1000]),
                indent=r.choice([2, 4]),
                line_break=r.choice(["\n", "\r\n", "\r"]),
                explicit_start=r.random() < 0.3,
                sort_keys=False,
            )
            paths.append(f"{tmp}/{i}.yaml")
            with open(paths[-1], "wb") as f:
                f.write(text.encode(r.choice(["utf-8", "utf-8-sig", "utf-16", "utf-32"])))
            wanted.append(yaml.load(text, AsTyped))  # now and then it writes what it reads otherwise
        p = subprocess.run([f"{BUILD}/tests-bin/dump_yaml", *paths], capture_output=True, text=True, timeout=60, check=True)
        lines = p.stdout.splitlines()
        assert len(lines) == len(wanted), f"{len(lines)} answers to {len(wanted)} files"
        for path, line, want in zip(paths, lines, wanted, strict=True):
            if line.startswith("!") or json.loads(line) != want:
                with open(path, "rb") as f:
                    sys.exit(f"{path}: {f.read(3000)}\nis   {line[:3000]}\nnot  {json.dumps(want, ensure_ascii=False)[:3000]}")
    print(f"{len(wanted)} files are read alike")


if __name__ == "__main__":
    main()
