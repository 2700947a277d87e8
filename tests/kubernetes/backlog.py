#!/usr/bin/python3
"""Tests the metric and the query with which KEDA scales signer pools. Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import contextlib
import json
import re
import urllib.parse
from pathlib import Path

import common
import yaml
from rendering import PRODUCTION, find, pods, render
from world import ENV, ROOT, RUN, TMP, check, http, run_scenario, sql, start, stop, submit, unique_pe, wait_final, wait_until

POOLS = ("default", "spare")
METRIC = "cs_scheduler_unbegun_requests"
STATE_QUEUED, STATE_SIGNING = 5, 6


def fetch(port, path):
    """Returns the text of a successful response, or else ""."""
    try:
        status, _, body = http("GET", f"http://127.0.0.1:{port}{path}", token=None)
    except OSError:
        return ""
    return body.decode() if status == 200 else ""


def start_daemon(cleanup, kind, name, port, *flags):
    return common.start(cleanup, f"{RUN}/logs/{name}.log", f"{ENV['COUNTERSIGN_BIN']}/countersign-{kind}", "--config", f"{RUN}/config/{kind}.yaml",
                        f"--health.listen=127.0.0.1:{port}", f"--service.instance={name}", *flags)


def reports_the_backlog_of_an_idle_pool():
    stop("scheduler")
    start("scheduler")
    port = re.search(r"^health_scheduler=(\d+)$", Path(f"{RUN}/stack/ports").read_text(), re.M)[1]
    wait_until("the new scheduler reports an empty backlog", 120, lambda: f'{METRIC}{{pool="default",lane="inspections"}} 0' in fetch(port, "/metrics"))


def start_prometheus(cleanup, objects, schedulers):
    """Starts a Prometheus with the chart's rules, which scrapes `schedulers` (ports by pod name) as the PodMonitor
    describes. Returns a function that evaluates a query to a list of numbers."""
    directory = Path(TMP)
    pod_labels = {"__meta_kubernetes_pod_label_" + re.sub(r"\W", "_", name): value for name, value in pods(objects)["countersign-scheduler"]["metadata"]["labels"].items()}
    # The Prometheus operator adds the labels "namespace" and "pod" to every target of a PodMonitor.
    targets = [{"targets": [f"127.0.0.1:{port}"], "labels": pod_labels | {"__meta_kubernetes_pod_name": pod, "namespace": "countersign", "pod": pod}} for pod, port in schedulers.items()]
    (endpoint,) = find(objects, "PodMonitor", "countersign-daemons")["spec"]["podMetricsEndpoints"]
    relabelings = [{re.sub("([A-Z])", r"_\1", key).lower(): value for key, value in rule.items()} for rule in endpoint["relabelings"]]
    (directory / "rules.yml").write_text(yaml.safe_dump(find(objects, "PrometheusRule", "countersign-alerts")["spec"]))
    (directory / "prometheus.yml").write_text(yaml.safe_dump({"global": {"scrape_interval": "1s"}, "rule_files": ["rules.yml"],
                                                              "scrape_configs": [{"job_name": "podMonitor", "static_configs": targets, "relabel_configs": relabelings}]}))
    port = common.free_port()
    common.start(cleanup, f"{RUN}/logs/prometheus.log", common.run(f"{ROOT}/tests/monitoring/prometheus").strip() + "/prometheus", f"--config.file={directory}/prometheus.yml",
                 f"--storage.tsdb.path={directory}/data", f"--web.listen-address=127.0.0.1:{port}")
    wait_until("Prometheus is ready", 120, lambda: fetch(port, "/-/ready"))

    def evaluate(query):
        result = json.loads(fetch(port, "/api/v1/query?" + urllib.parse.urlencode({"query": query})))["data"]["result"]
        return [float(series["value"][1]) for series in result]
    return evaluate


def keda_query_measures_the_backlog():
    """Adds a pool's topics, so it needs an installation of its own."""
    objects = render(PRODUCTION, {"publicUrl": "https://sign.example.com", "artifacts": {"existingClaim": "artifacts"},
                                  "pools": {pool: {"partitions": 4, "signer": {}, "keyd": {}} for pool in POOLS}})
    queries = {pool: find(objects, "ScaledObject", f"countersign-signer-{pool}")["spec"]["triggers"][0]["metadata"]["query"] for pool in POOLS}
    pools_flag = f"--topics.pools={','.join(POOLS)}"
    common.run(f"{ENV['COUNTERSIGN_BIN']}/countersign-topics", f"--kafka.bootstrap={ENV['COUNTERSIGN_KAFKA']}", "--topics.development=true", pools_flag, "apply")
    ports = {f"countersign-scheduler-{suffix}": common.free_port() for suffix in "ab"}
    with contextlib.ExitStack() as cleanup:
        for daemon in ("scheduler", "signer"):
            stop(daemon)
            cleanup.callback(start, daemon)
        schedulers = {pod: start_daemon(cleanup, "scheduler", pod, port, pools_flag) for pod, port in ports.items()}
        # During a handover, two pods report the same backlog for a moment. Scraping each scheduler twice makes that permanent.
        evaluate = start_prometheus(cleanup, objects, ports | {f"{pod}-again": port for pod, port in ports.items()})

        def expect(what, default, spare):
            try:
                wait_until(what, 180, lambda: [evaluate(queries[pool]) for pool in POOLS] == [default, spare])
            except AssertionError:
                check(False, f"{what}: expected {default} and {spare}, but the series are {evaluate(METRIC)}")
        expect("both pools report 0 before their first request", [0], [0])
        wait_until("the targets have the labels that the alerts use", 60, lambda: evaluate('sum(up{job="countersign",daemon="scheduler",instance=~"countersign-.+"})') == [4])

        # A signer that only inspects leaves 16 jobs in Kafka and 4 in the scheduler's queue. Kafka lag would miss those 4.
        with contextlib.ExitStack() as inspector:
            start_daemon(inspector, "signer", "inspector", common.free_port(), "--lanes=")
            requests = [submit(unique_pe()) for _ in range(20)]
            states = f"SELECT state, COUNT(*) FROM requests WHERE state<={STATE_SIGNING} GROUP BY state ORDER BY state"
            wait_until("20 requests are inspected", 240, lambda: sum(int(n) for state, n in sql(states) if int(state) >= STATE_QUEUED) == 20)
        requests += [submit(unique_pe()) for _ in range(3)]
        expect("the backlog has 20 jobs and 3 inspections", [23], [0])

        (owner,) = wait_until("one scheduler reports", 60, lambda: (found := [pod for pod, port in ports.items() if METRIC + "{" in fetch(port, "/metrics")]) and len(found) == 1 and found)
        schedulers.pop(owner).terminate()
        wait_until("Prometheus has lost the first scheduler", 120, lambda: not evaluate(f'{METRIC}{{pod=~"{owner}.*"}}'))
        expect("the other scheduler reports the backlog", [23], [0])
        highest = evaluate(f"max_over_time(({queries['default']})[30m:1s])")
        check(highest == [23], f"the query counted a request twice: it reached {highest}")

        schedulers.popitem()[1].terminate()
        expect("the query has no value without a scheduler", [], [])
        start_daemon(cleanup, "scheduler", owner, ports[owner], pools_flag)
        start("signer")
        for request in requests:
            wait_final(request, seconds=240, expect="Completed")
        expect("the backlog is empty again", [0], [0])


if __name__ == "__main__":
    run_scenario(globals())
