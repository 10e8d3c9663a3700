"""The faults. Each one lasts until its alerts fire, and must end with HEALTH_OK."""
import contextlib
import re
import signal
import time

from harness.checks import expect, until
from harness.console import say
from harness.processes import run

from scrubs import await_pg_num

from . import servers
from .lab import PATIENCE, is_mounted

HOST_ALERTS = {"CephOSDHostDown", "CephMonDownQuorumAtRisk"}
# Each fault's alerts, and the prefix of the units of its host whose processes may end.
FAULTS = {
    "restart": (set(), "ceph"),
    "host": (HOST_ALERTS, "ceph"),
    "disk": ({"CephOSDDown"}, "ceph-osd"),
    "monitor": ({"CephMonDownQuorumAtRisk"}, "ceph-mon"),
    "mds": ({"CephFilesystemInsufficientStandby"}, "ceph-mds"),
    "gateway": ({"GatewayDown"}, "ceph-radosgw"),
    "pause": (HOST_ALERTS, None),
    "cut": (HOST_ALERTS, None),
    "pg_num": (set(), None),
}
# A host with one of the five monitors does not put the quorum at risk.
SERVER_ALERTS = {"CephOSDHostDown", "CephMonDown"}
SERVER_FAULTS = {
    "restart": (set(), servers.UNIT),
    "host": (SERVER_ALERTS, servers.UNIT),
    "disk": ({"CephOSDDown"}, ("osd.", "mon.")),
    "pause": (SERVER_ALERTS, None),
    "cut": (SERVER_ALERTS, None),
    "pg_num": (set(), None),
}
STOPPED = re.compile(r"^(.* (\S+) \S*Supervisor: stopped: .*)", re.MULTILINE)
SILENT_HOST = {"host", "pause", "cut"}
WHOLE_HOST = {"restart", *SILENT_HOST}


class Faults:
    """Each fault is a method that takes a host, and returns a context in which the fault is present."""

    KINDS = FAULTS

    def __init__(self, testbed, prometheus, rng):
        self.lab, self.cluster, self.zones = testbed.lab, testbed.east, testbed.zones
        self.prometheus, self.rng = prometheus, rng
        self.processes, self.unplanned = self.lab.processes(), []

    def targets(self, fault):
        special = {"mds": self.cluster.mds_hosts, "gateway": self.cluster.gateways, "pg_num": [None]}
        return special.get(fault, self.cluster.hosts)

    def inject(self, fault, host):
        """Returns the seconds from the end of the fault to HEALTH_OK."""
        alerts, victims = self.KINDS[fault]
        self.prometheus.await_silence(alerts)
        with self.ending([host] if victims else [], victims):
            with self.zones.disturbed([host] if fault in {"gateway", *WHOLE_HOST} else [], fault in SILENT_HOST):
                began = time.monotonic()
                with getattr(self, fault)(host):
                    if alerts:
                        self.prometheus.await_firing(alerts)
                        say(f"  {' and '.join(sorted(alerts))} after {time.monotonic() - began:.0f} s")
                began = time.monotonic()
                self.cluster.await_health()
                return time.monotonic() - began

    @contextlib.contextmanager
    def ending(self, hosts, prefix):
        """Returns a context in which some processes may end. systemd would hide the end of any other one."""
        self.note_ended()
        try:
            yield
        finally:
            self.note_ended(lambda name, unit: name in [host.name for host in hosts] and unit.startswith(prefix))

    def ended(self):
        """Returns the host and the name of each daemon that has ended since the last call."""
        before, self.processes = self.processes, self.lab.processes()
        return [daemon for daemon, _ in before.items() - self.processes.items()]

    def note_ended(self, is_planned=lambda host, unit: False):
        for host, unit in self.ended():
            if not is_planned(host, unit):
                self.unplanned.append(f"{unit} on {host} before {time.strftime('%H:%M:%S')}")
                say(f"WRONG: {unit} on {host} has ended")

    def check_processes(self):
        self.note_ended()
        expect(not self.unplanned, f"ended without a fault: {', '.join(self.unplanned)}")
        return f"none of {len(self.processes)} ended without a fault"

    def upgrade(self, package):
        hosts, version = self.cluster.hosts, run("dpkg-deb", "--field", package, "Version").strip()
        with self.ending(hosts, "ceph"), self.zones.disturbed(hosts):
            self.cluster.spirula("upgrade", hosts[0].copy(package), timeout=3 * PATIENCE)
            self.cluster.await_health()
            for host in hosts:
                installed = host.run("dpkg-query", "--show", "--showformat=${Version}", "spirula")
                expect(installed == version, f"{host.name} has version {installed}")
                expect(not {*host.daemons().values()} & {*self.processes.values()}, f"{host.name} has old processes")
        return f"all hosts run {version}"

    def restart(self, host):
        host.run("systemctl", "stop", *(units := host.daemons()))
        return undone_by(host.run, "systemctl", "start", *units)

    def host(self, host):
        host.cut_power()
        return undone_by(host.start)

    def disk(self, host):
        unit = self.rng.choice(sorted(unit for unit in host.daemons() if unit.startswith("ceph-osd")))
        kill(host, unit)
        return undone_by(self.replace_disk, host, unit.partition("@")[2])

    def replace_disk(self, host, osd):
        device = host.run("findmnt", "--noheadings", "--output=SOURCE", f"/var/lib/ceph/osd/ceph-{osd}").strip()
        host.run("umount", f"/var/lib/ceph/osd/ceph-{osd}")
        host.run("wipefs", "--all", device)
        self.cluster.spirula("replace-osd", osd, device)

    def monitor(self, host):
        return killed(host, f"ceph-mon@{host.name}")

    def mds(self, host):
        return killed(host, f"ceph-mds@{host.name}")

    def gateway(self, host):
        return killed(host, f"ceph-radosgw@rgw.{host.name}")

    def pause(self, host):
        host.signal_daemons(signal.SIGSTOP)
        return undone_by(host.signal_daemons, signal.SIGCONT)

    def cut(self, host):
        host.set_connected(False)
        return undone_by(host.set_connected, True)

    def pg_num(self, _):
        for pool, least in (("replicated", 8), ("coded", 8), ("files-meta", 16)):
            now = self.cluster.ask("osd pool get", pool=pool, var="pg_num")["pg_num"]
            say(f"  {pool}: from {now} to {(number := least if now > least else 2 * least)} PGs")
            self.cluster.command("osd pool set", pool=pool, var="pg_num", val=str(number))
        await_pg_num(self.cluster, self.cluster.make_room)
        return contextlib.nullcontext()


class ServerFaults(Faults):
    """The faults of hosts that run `spirula server`. A server restarts its failed daemons, and only its log tells."""

    KINDS = SERVER_FAULTS

    def __init__(self, testbed, prometheus, rng):
        super().__init__(testbed, prometheus, rng)
        self.failures = self.logged_failures()

    def logged_failures(self):
        return {(host.name, *found) for host in self.lab.hosts for found in STOPPED.findall(host.journal())}

    def ended(self):
        before, self.failures = self.failures, self.logged_failures()
        return super().ended() + [(host, daemon) for host, _, daemon in self.failures - before]

    def disk(self, host):
        host.fail_disk(device := self.rng.choice(host.disks()))
        return undone_by(self.replace_disk, host, device)

    def replace_disk(self, host, device):
        directory = servers.mount_points(host)[device]
        host.run("sh", "-c", f"until umount {directory}; do sleep 1; done")
        until(f"the server of {host.name} lets go of {directory}", lambda: not is_mounted(device), PATIENCE)
        servers.mount_empty(host, device)
        host.run("spirula", "replace-disk", directory)


def undone_by(function, *arguments):
    stack = contextlib.ExitStack()
    stack.callback(function, *arguments)
    return stack


def kill(host, unit):
    """Kills a daemon, and keeps systemd from starting it again."""
    host.run("sh", "-ec", f"systemctl kill --kill-whom=main --signal=KILL {unit}; systemctl stop {unit}")


def killed(host, unit):
    kill(host, unit)
    return undone_by(host.run, "systemctl", "start", unit)
