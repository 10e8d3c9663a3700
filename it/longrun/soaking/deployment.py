"""A cluster on hosts of the lab. Its methods create the separate daemons of release 0.2, with that one's programs."""
import os

from harness.checks import until
from harness.cluster import Cluster
from harness.local_cluster import LocalCluster

from .lab import PATIENCE
from .threads import each

S3_PORT = 7480
MODES = [f"ms_{who}{role}_mode" for who in ("", "mon_") for role in ("cluster", "service", "client")]
SETTINGS = dict.fromkeys(MODES, "secure") | {
    "osd_pool_default_pg_autoscale_mode": "off",
    "osd_pool_default_pg_num": 8,
    # By default, the space of deleted S3 objects would return only after the run.
    "rgw_gc_obj_min_wait": 300,
    "rgw_gc_processor_period": 60,
    # All hosts share the processors, so any recovery slows the clients, and would by default stay at its lowest rate.
    "osd_recovery_client_delay": 1,
    "osd_recovery_pause_ratio": 0,
    "osd_max_backfills": 4,
    # By default, the PG logs and their dups would still be growing in the second hour, and hide a leak of their size.
    "osd_max_pg_log_entries": 250,
    "osd_pg_log_dups_tracked": 500,
}
# The clients prefer the unencrypted mode, so the daemons have to refuse it.
CLIENT_CONF = """
[client]
keyring = {directory}/keyring
log file = {directory}/clients.log
admin socket = ""
ms client mode = crc secure
ms mon client mode = crc secure
rbd cache = false
"""


class Deployment(LocalCluster):
    """Each of `hosts` has a monitor and OSDs. `directory` gets the configuration and the key for clients."""

    kind = "spirula"
    why_unclean = Cluster.why_unclean

    def __init__(self, directory, hosts, gateways, settings=None):
        super().__init__(directory, timeout=PATIENCE)
        self.hosts, self.gateways, self.settings = hosts, gateways, SETTINGS | (settings or {})
        self.osds = []

    def spirula(self, *words, **options):
        return self.hosts[0].run("spirula", *words, **options)

    def json(self, *words):
        """Answers the commands that are polled without starting a process."""
        if words == ("pg", "dump", "pgs"):
            return self.ask("pg dump", dumpcontents=["pgs"])
        return self.ask(" ".join(words)) if words in (("status",), ("osd", "dump")) else super().json(*words)

    def connect(self):
        super().connect(rados_mon_op_timeout=str(PATIENCE), rados_osd_op_timeout=str(PATIENCE))
        self.osds = self.ask("osd ls")

    def create_monitors(self):
        first, *others = self.hosts
        self.spirula("bootstrap", first.address)
        for host in others:
            self.spirula("add-host", host.address)
        self.configure_clients()
        self.connect()
        for name, value in self.settings.items():
            self.command("config set", who="global", name=name, value=str(value))
        self.disconnect()
        each(lambda host: host.run("systemctl", "restart", f"ceph-mon@{host.name}"), self.hosts)
        self.connect()
        until("all monitors are back", lambda: len(self.ask("status")["quorum"]) == len(self.hosts), PATIENCE)
        self.disconnect()

    def configure_clients(self):
        os.makedirs(self.directory, exist_ok=True)
        first = self.hosts[0]
        shared = first.run("sed", "/^keyring/d", "/etc/ceph/ceph.conf")
        with open(self.conf, "w") as f:
            f.write(shared + CLIENT_CONF.format(directory=self.directory))
        with open(f"{self.directory}/keyring", "w") as f:
            f.write(first.run("cat", "/etc/ceph/ceph.client.admin.keyring"))

    def monitors(self):
        return len(self.hosts)

    def create_osds(self):
        each(lambda host: self.spirula("add-osd", host.name, *(host.disks() or ["/srv/osd"])), self.hosts)
