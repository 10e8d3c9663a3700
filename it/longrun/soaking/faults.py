"""The faults. Each one lasts until its alerts fire, and must end with HEALTH_OK."""
import contextlib
import re
import signal
import time

from harness.checks import expect, until
from harness.console import say

from scrubs import await_pg_num

from . import servers
from .lab import PATIENCE, is_mounted

# A host with one of the five monitors does not put the quorum at risk.
HOST_ALERTS = {"CephOSDHostDown", "CephMonDown"}
# Each fault's alerts, and the prefixes of the unit or the daemons of its host that may end.
FAULTS = {
    "restart": (set(), servers.UNIT),
    "host": (HOST_ALERTS, servers.UNIT),
    "disk": ({"CephOSDDown"}, ("osd.", "mon.")),
    "pause": (HOST_ALERTS, None),
    "cut": (HOST_ALERTS, None),
    "pg_num": (set(), None),
}
STOPPED = re.compile(r"^(.* (\S+) \S*Supervisor: stopped: .*)", re.MULTILINE)
SILENT_HOST = {"host", "pause", "cut"}
WHOLE_HOST = {"restart", *SILENT_HOST}


class Faults:
    """Each fault is a method that takes a host, and returns a context in which the fault is present."""

    def __init__(self, testbed, prometheus, rng):
        self.lab, self.cluster, self.zones = testbed.lab, testbed.east, testbed.zones
        self.prometheus, self.rng = prometheus, rng
        self.processes, self.failures, self.unplanned = self.lab.processes(), self.logged_failures(), []

    def targets(self, fault):
        return [None] if fault == "pg_num" else self.cluster.hosts

    def inject(self, fault, host):
        """Returns the seconds from the end of the fault to HEALTH_OK."""
        alerts, victims = FAULTS[fault]
        self.prometheus.await_silence(alerts)
        with self.ending([host] if victims else [], victims):
            with self.zones.disturbed([host] if fault in WHOLE_HOST else [], fault in SILENT_HOST):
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

    def logged_failures(self):
        """Returns the ends of daemons within the servers. A server restarts them, so only its log tells."""
        return {(host.name, *found) for host in self.lab.hosts for found in STOPPED.findall(host.journal())}

    def ended(self):
        """Returns the host and the name of each server or daemon that has ended since the last call."""
        before, self.processes = self.processes, self.lab.processes()
        known, self.failures = self.failures, self.logged_failures()
        units = [unit for unit, _ in before.items() - self.processes.items()]
        return units + [(host, daemon) for host, _, daemon in self.failures - known]

    def note_ended(self, is_planned=lambda host, unit: False):
        for host, unit in self.ended():
            if not is_planned(host, unit):
                self.unplanned.append(f"{unit} on {host} before {time.strftime('%H:%M:%S')}")
                say(f"WRONG: {unit} on {host} has ended")

    def check_processes(self):
        self.note_ended()
        expect(not self.unplanned, f"ended without a fault: {', '.join(self.unplanned)}")
        return f"none of {len(self.processes)} ended without a fault"

    def restart(self, host):
        host.run("systemctl", "stop", *(units := host.daemons()))
        return undone_by(host.run, "systemctl", "start", *units)

    def host(self, host):
        host.cut_power()
        return undone_by(host.start)

    def disk(self, host):
        host.fail_disk(device := self.rng.choice(host.disks()))
        return undone_by(self.replace_disk, host, device)

    def replace_disk(self, host, device):
        directory = servers.mount_points(host)[device]
        host.run("sh", "-c", f"until umount {directory}; do sleep 1; done")
        until(f"the server of {host.name} lets go of {directory}", lambda: not is_mounted(device), PATIENCE)
        servers.mount_empty(host, device)
        host.run("spirula", "replace-disk", directory)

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


def undone_by(function, *arguments):
    stack = contextlib.ExitStack()
    stack.callback(function, *arguments)
    return stack
