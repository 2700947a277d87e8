#!/usr/bin/env python3
"""Tests the alert rules and the dashboard. Every metric and label that they name must exist, every rule must state the
problem and the fix, and every metric must be shown somewhere. Prometheus's own tool must accept all files, and
confirm that the rules fire when they should (alerts_test.yml). CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import os, re, subprocess, sys, tempfile

from figures import ROOT, SCRAPED, alerts, as_asked, expositions, families, panels, series

NAME = re.compile(r"\b((?:cs|process)_[a-z_]+|up)\b(?:\{([^}]*)\})?")
wrong = []


def names_of(expression):
    """The names and labels in it; a name that is a pattern is every series that it matches."""
    for pattern in re.findall(r'__name__=~"([^"]*)"', expression):
        matched = [s for s in known if re.fullmatch(pattern, s)]
        if not matched:
            yield f"{{{pattern}}}", set()
        yield from ((m, set()) for m in matched)
    for name, matchers in NAME.findall(re.sub(r'\{__name__=~"[^"]*"\}', "", expression)):
        yield name, set(re.findall(r"(\w+)\s*[=!]", matchers))


known, used = series(), set()
for where, expression in [(f"alert {n}", e) for n, e, _ in alerts()] + [(f"panel {n}", e) for n, e in panels()]:
    labels = set()
    for name, matched in names_of(expression):
        if name not in known:
            wrong.append(f"{where}: there is no {name}")
            continue
        used.add(name)
        labels |= known[name]
        if matched - known[name] - SCRAPED:
            wrong.append(f"{where}: {name} has no label {', '.join(matched - known[name])}")
    for by in re.findall(r"\bby \(([\w, ]+)\)", expression):
        if set(by.split(", ")) - labels - SCRAPED:
            wrong.append(f"{where}: by ({by})")
for name, _, rule in alerts():
    for needed in ("severity: ", "summary: ", "description: "):
        if needed not in rule:
            wrong.append(f"alert {name} has no {needed.strip(': ')}")
for name in families():
    if not any(u == name or u.startswith(f"{name}_") for u in used):
        wrong.append(f"{name} is on no panel and in no alert: who looks at it?")

tools = subprocess.run([f"{ROOT}/tests/monitoring/prometheus"], capture_output=True, text=True)
if tools.returncode:
    sys.exit(tools.stderr)
promtool = f"{tools.stdout.strip()}/promtool"
with tempfile.TemporaryDirectory() as directory:
    with open(f"{directory}/panels.yml", "w") as f:  # rules of the panels' expressions: their syntax is checked like that of rules
        f.write("groups:\n  - name: panels\n    rules:\n")
        for i, (_, expression) in enumerate(panels()):
            f.write(f"      - record: panel:{i}\n        expr: {as_asked(expression)!r}\n")
    for args in (["check", "rules", f"{ROOT}/deploy/prometheus/alerts.yml"], ["check", "rules", f"{directory}/panels.yml"],
                 ["check", "config", "--syntax-only", f"{ROOT}/deploy/prometheus/prometheus.yml"], ["test", "rules", f"{ROOT}/tests/monitoring/alerts_test.yml"]):
        p = subprocess.run([promtool, *args], capture_output=True, text=True)
        if p.returncode:
            wrong.append(f"promtool {' '.join(args[:2])} {os.path.basename(args[2])}: {p.stdout}{p.stderr}")
for daemon, text in expositions().items():  # names, types and help by Prometheus' conventions
    p = subprocess.run([promtool, "check", "metrics"], input=text, capture_output=True, text=True)
    if p.returncode or not text:
        wrong.append(f"promtool check metrics, {daemon}: {p.stdout}{p.stderr}")
print("\n".join(wrong) or f"{len(alerts())} alerts and {len(panels())} expressions on panels name {len(used)} series that exist")
sys.exit(bool(wrong))
