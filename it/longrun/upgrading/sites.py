"""The cluster east on three hosts and the cluster west on a fourth one, installed with the last release."""
import base64
import os
import re

from harness.checks import expect, until
from harness.console import say
from harness.ports import listens

from scrubs import deep_scrub
from soaking.deployment import S3_PORT, Deployment
from soaking.east import East
from soaking.lab import PATIENCE
from soaking.testbed import ONE_COPY, Testbed
from soaking.threads import each

KMS_KEY = "upgrade"
SETTINGS = {
    "osd_pool_default_pg_autoscale_mode": "off",
    "osd_pool_default_pg_num": 4,
    "osd_max_scrubs": 4,
    # All hosts share the processors, so any recovery slows the clients, and would by default stay at its lowest rate.
    "osd_recovery_client_delay": 1,
    "osd_recovery_pause_ratio": 0,
    "osd_max_backfills": 4,
    "rgw_crypt_require_ssl": "false",
    "rgw_crypt_s3_kms_encryption_keys": f"{KMS_KEY}={base64.b64encode(bytes(range(32))).decode()}",
}
VERSIONED_BUCKET = "versions"


class Sites(Testbed):
    def __init__(self, directory):
        super().__init__(directory, East, Deployment)
        self.east.settings, self.west.settings = SETTINGS, SETTINGS | ONE_COPY

    def create(self, package, cache):
        self.lab.create(cache)
        for host in self.lab.hosts:
            host.start()
        self.lab.enter()
        each(lambda host: install(host, package), self.lab.hosts)
        say("the package is installed")
        each(Deployment.create_monitors, self.clusters)
        say("the monitors run")
        each(Deployment.create_osds, self.clusters)
        say("the OSDs run")
        self.connect()
        each(lambda step: step(), [self.create_pools, self.create_zones])

    def create_pools(self):
        replicated, erasure_coded = ["replicated", "images", "files-meta", "files-data"], ["coded", "images-coded"]
        self.east.create_pools(dict.fromkeys(replicated, 4), dict.fromkeys(erasure_coded, 4))
        self.east.create_file_system()
        say("the pools and the file system exist")

    def create_zones(self):
        each(lambda cluster: each(lambda host: create_gateway(cluster, host), cluster.gateways), self.clusters)
        self.zones.start()
        self.zones.create(VERSIONED_BUCKET, versioned=True)
        say("the zones replicate")

    def reuse(self):
        self.lab.enter()
        self.connect()

    def await_redundancy(self):
        explain = self.east.why_not_redundant
        until("the cluster has recovered", lambda: not explain(), PATIENCE, 3, explain)

    def await_health(self):
        def explain():
            return self.east.command("health", detail="detail")

        until("HEALTH_OK", lambda: self.east.ask("health")["status"] == "HEALTH_OK", PATIENCE, 3, explain)

    def scrubs(self):
        def scrub_pools():
            return f"{sum(deep_scrub(cluster, PATIENCE) for cluster in self.clusters)} PGs are consistent"

        return {"deep scrub": scrub_pools, "scrub of the file system": self.east.scrub_files}

    def check_failures(self):
        """Finds the daemons that have ended with an error. systemd hides them, because it starts them again."""
        for host in self.lab.hosts:
            journal = host.run("journalctl", "--merge", "--identifier=systemd", errors="replace")
            failures = re.findall(r"(?:ceph-\w+@\S+|spirula\.service): Main process exited.*", journal)
            expect(not failures, f"{host.name}: {failures[:5]}")
        return "none has failed"


def install(host, package):
    host.install(package)
    if options := os.environ.get("SPIRULA_JAVA_OPTS"):
        host.append("/etc/default/ceph", f'SPIRULA_JAVA_OPTS="{options}"\n')


def create_gateway(cluster, host):
    name = f"client.rgw.{host.name}"
    caps = [word for kind in ("mon", "osd", "mgr") for word in (kind, "profile rgw")]
    host.run("install", "-o", "ceph-rgw", "-m", "600", "/dev/null", keyring := f"/etc/ceph/ceph.{name}.keyring")
    host.append(keyring, cluster.command("auth get-or-create", entity=name, caps=caps))
    host.run("systemctl", "enable", "--now", f"ceph-radosgw@rgw.{host.name}")
    until(f"the gateway of {host.name} listens", lambda: listens(S3_PORT, host.address), PATIENCE)
