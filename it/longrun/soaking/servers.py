"""Clusters in which each host runs `spirula server` as a service, with the commands of docs/operate/server.md."""
from harness.checks import until
from harness.ports import listens

from .deployment import S3_PORT, Deployment
from .east import East
from .lab import PATIENCE
from .threads import each

UNIT, CONF, METRICS_PORT, MOST_MONITORS = "spirula", "/etc/ceph/server.conf", 9283, 5
# The limit sizes the caches. Larger ones would still be filling in the second hour.
MEMORY = "1G"
OWN_SETTINGS = {
    "exporter_addr": "0.0.0.0",
    "exporter_http_port": METRICS_PORT,
    # The monitors share the disks with the OSDs. By default, MON_DISK_LOW is raised when so small a disk is 70 % full.
    "mon_data_avail_warn": 10,
}


def mount_points(host):
    """Returns the directory of each disk by its device."""
    return {device: f"/mnt/disk{number}" for number, device in enumerate(host.disks(), 1)}


def directories(host):
    return [*mount_points(host).values()] or ["/srv/disk"]


def mount_empty(host, device):
    directory = mount_points(host)[device]
    host.run("mkfs.ext4", "-q", "-F", device)
    host.run("mount", "--mkdir", device, directory)
    host.run("chown", "ceph:", directory)


class Servers(Deployment):
    """The first host creates the cluster with a copy for each host, and the others join it with a token."""

    def create_monitors(self):
        """Starts the servers, which also have the OSDs and the gateways."""
        first, *others = self.hosts
        self.start_server(first, f"--layout copies={len(self.hosts)}")
        token = self.spirula("token", directories(first)[0]).strip()
        each(lambda host: self.start_server(host, f"--join {token}"), others)
        self.copy_client_files()
        self.connect()
        until("the servers have spread the monitors and the copies", self.has_grown, PATIENCE)
        self.disconnect()
        self.copy_client_files()

    def start_server(self, host, options):
        for device, directory in mount_points(host).items():
            host.append("/etc/fstab", f"{device} {directory} ext4 defaults 0 0\n")
            mount_empty(host, device)
        host.run("install", "-d", "-o", "ceph", "-g", "ceph", *directories(host))
        settings = self.settings | OWN_SETTINGS
        host.append(CONF, "[global]\n" + "".join(f"{name} = {value}\n" for name, value in settings.items()))
        variables = f'SPIRULA_DISKS="{" ".join(directories(host))}"\n'
        variables += f'SPIRULA_OPTIONS="--memory {MEMORY} --conf {CONF} {options}"\n'
        host.run("install", "-m", "600", "/dev/null", "/etc/default/spirula")
        host.append("/etc/default/spirula", variables)
        host.run("systemctl", "enable", "--now", UNIT)
        until(f"the server of {host.name} listens", lambda: listens(S3_PORT, host.address), PATIENCE, 1, host.journal)

    def copy_client_files(self):
        """Gives the clients, and the commands on each host, the current addresses of the monitors."""
        for host in self.hosts:
            host.run("sh", "-ec", f"cd {directories(host)[0]}; cp ceph.conf ceph.client.admin.keyring /etc/ceph")
        self.configure_clients()

    def monitors(self):
        return min(MOST_MONITORS, sum(len(directories(host)) for host in self.hosts))

    def has_grown(self):
        rules = {rule["rule_id"]: rule["steps"][-2]["type"] for rule in self.ask("osd crush rule dump")}
        pools = {(pool["size"], rules[pool["crush_rule"]]) for pool in self.ask("osd dump")["pools"]}
        is_spread = len(self.hosts) == 1 or pools == {(len(self.hosts), "host")}
        return is_spread and len(self.ask("status")["quorum"]) == self.monitors()

    def scrape_targets(self):
        """Returns the part of Prometheus's job that finds the servers."""
        return {"static_configs": [{"targets": [f"{host.address}:{METRICS_PORT}" for host in self.hosts]}]}


class EastServers(Servers, East):
    MDS_PREFIX = "on-"

    def __init__(self, directory, hosts):
        super().__init__(directory, hosts)
        self.gateways = self.mds_hosts = hosts

    def create_mds(self, host):
        """Does nothing, because each server starts an MDS as soon as there is a file system."""
