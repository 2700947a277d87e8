"""Reads the metrics that deploy/prometheus and deploy/grafana query, and those documented for the daemons
(docs/reference/metrics.md).
SPDX-License-Identifier: Apache-2.0"""
import json, os, re

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "../.."))
EVERYWHERE = {"process_resident_memory_bytes": ("gauge", set()), "process_cpu_seconds_total": ("counter", set()), "process_open_fds": ("gauge", set()),
              "process_start_time_seconds": ("gauge", set()), "cs_trace_spans_total": ("counter", set()), "cs_trace_spans_dropped_total": ("counter", set()), "cs_ready": ("gauge", {"check"}), "up": ("gauge", set())}
SCRAPED = {"job", "instance", "daemon"}  # labels that prometheus.yml adds


def families():
    """Returns the metric families as {name: (type, labels)}."""
    found = dict(EVERYWHERE)
    with open(f"{ROOT}/docs/reference/metrics.md") as f:
        for name, kind, labels in re.findall(r"^\| `(\w+)` \| (\w+) \| ([\w, ]*?) ?\|", f.read(), re.M):
            found[name] = (kind, {l for l in labels.split(", ") if l})
    return found


def expositions():
    """{daemon: a text such as its /metrics has, with one series of each family}"""
    found = {}
    with open(f"{ROOT}/docs/reference/metrics.md") as f:
        for section in f.read().split("\n## ")[1:]:
            text = ""
            for name, kind, labels, prose in re.findall(r"^\| `(\w+)` \| (\w+) \| ([\w, ]*?) ?\| (.*) \|$", section, re.M):
                own = [f'{l}="x"' for l in labels.split(", ") if l]
                text += f"# HELP {name} {prose}\n# TYPE {name} {kind}\n"
                for suffix, more in (("_bucket", ['le="+Inf"']), ("_sum", []), ("_count", [])) if kind == "histogram" else (("", []),):
                    text += f"{name}{suffix}{{{','.join(own + more)}}} 1\n"
            found[section.split("\n", 1)[0]] = text
    return found


def series():
    """{name as it is asked for: labels}"""
    found = {}
    for name, (kind, labels) in families().items():
        if kind == "histogram":
            found |= {f"{name}_bucket": labels | {"le"}, f"{name}_sum": labels, f"{name}_count": labels}
        else:
            found[name] = labels
    return found


def alerts():
    """Returns the alert rules as [(alert, expression, whole text of the rule)]."""
    with open(f"{ROOT}/deploy/prometheus/alerts.yml") as f:
        rules = re.split(r"^      - alert: ", f.read(), flags=re.M)[1:]
    return [(r.split("\n", 1)[0].strip(), re.search(r"^        expr: (.*)$", r, re.M).group(1), r) for r in rules]


def panels():
    """Returns the dashboard's queries as [(panel, expression)]."""
    with open(f"{ROOT}/deploy/grafana/countersign.json") as f:
        board = json.load(f)
    asked = [(p["title"], t["expr"]) for p in board["panels"] for t in p.get("targets", [])]
    return asked + [(a["name"], a["expr"]) for a in board["annotations"]["list"]]


def as_asked(expression):
    """Returns the expression as Grafana would send it, with a short interval."""
    return expression.replace("$__rate_interval", "1m")
