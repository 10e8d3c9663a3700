"""A Prometheus with the configuration of docs/operate/metrics.md, and Ceph's rules with waiting times of 10 s."""
import json
import os
import re
import urllib.request

from harness.checks import until
from harness.ports import free_port, listens
from harness.processes import spawn

from .lab import PATIENCE

RULES = "/etc/prometheus/ceph/ceph_default_alerts.yml"
CLUSTER_SERIES = r".*:mon\..*;ceph_(cluster|daemon|health|mgr|mon_metadata|mon_quorum|num|osd|pg|pool|rbd).*"


def configuration(cluster):
    job = {
        "job_name": "ceph",
        "honor_labels": True,
        **cluster.scrape_targets(),
        "metric_relabel_configs": [
            dict(source_labels=["instance", "__name__"], regex=CLUSTER_SERIES, target_label="instance", replacement="")
        ],
    }
    intervals = {"scrape_interval": "5s", "evaluation_interval": "5s"}
    return json.dumps({"global": intervals, "rule_files": ["ceph.yml"], "scrape_configs": [job]})


class Prometheus:
    def __init__(self, cluster, directory):
        os.mkdir(directory)
        with open(RULES) as f:
            rules = re.sub(r"(?m)^(\s*for:).*", r"\1 10s", f.read())
        for name, text in (("ceph", rules), ("prometheus", configuration(cluster))):
            with open(f"{directory}/{name}.yml", "w") as f:
                f.write(text)
        self.port = free_port()
        options = ["--config.file=prometheus.yml", "--storage.tsdb.path=data"]
        options.append(f"--web.listen-address=127.0.0.1:{self.port}")
        self.process = spawn(f"{directory}/log", "prometheus", *options, cwd=directory)

    def firing(self):
        until("Prometheus listens", lambda: listens(self.port), PATIENCE)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://127.0.0.1:{self.port}/api/v1/alerts", timeout=60) as answer:
            return {a["labels"]["alertname"] for a in json.load(answer)["data"]["alerts"] if a["state"] == "firing"}

    def await_firing(self, alerts):
        until(f"{alerts} fire", lambda: alerts <= self.firing(), PATIENCE, explain=self.firing)

    def await_silence(self, alerts):
        until(f"{alerts} end", lambda: not alerts & self.firing(), PATIENCE, explain=self.firing)
